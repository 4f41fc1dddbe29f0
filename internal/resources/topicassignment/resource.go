// SPDX-License-Identifier: MPL-2.0

// Package topicassignment is the resource kafka_topic_assignment: the partitions and replicas of an
// existing topic. The work is done by the package assignment; this package has the schema, the
// identity and the import.
package topicassignment

import (
	"context"
	"fmt"
	"maps"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	typeName  = "kafka_topic_assignment"
	attrTopic = "topic"
)

var (
	_ resource.ResourceWithConfigure      = (*Resource)(nil)
	_ resource.ResourceWithIdentity       = (*Resource)(nil)
	_ resource.ResourceWithImportState    = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan     = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig = (*Resource)(nil)
)

// Resource is kafka_topic_assignment. The part is nil before the provider is configured.
type Resource struct {
	run  *runstate.Run
	part *assignment.Part
}

type model struct {
	Topic types.String `tfsdk:"topic"`
	assignment.Fields
	Timeouts timeouts.Value `tfsdk:"timeouts"`
}

// New returns a resource that is not configured.
func New() resource.Resource { return &Resource{} }

// Metadata sets the type name.
func (r *Resource) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = typeName
}

// Schema returns the topic, the attributes of the part and the timeouts.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Manages the partition count and the replica assignment of an existing topic. Either list the brokers of " +
			"each partition (`assignment`), or declare the counts you need, and the provider chooses brokers so that as " +
			"few replicas as possible move. Use it for a topic that is created outside Terraform, for example by an application. To create the topic, use `kafka_topic`.",
		Attributes: map[string]schema.Attribute{
			attrTopic: schema.StringAttribute{
				Required:            true,
				PlanModifiers:       []planmodifier.String{stringplanmodifier.RequiresReplace()},
				Validators:          []validator.String{shared.TopicName},
				MarkdownDescription: "Name of an existing topic. Changing it replaces the resource, not the topic.",
			},
		},
		Blocks: map[string]schema.Block{"timeouts": timeouts.Block(ctx, timeouts.Opts{
			Create: true, CreateDescription: shared.CopyDescription("a create"),
			Update: true, UpdateDescription: shared.CopyDescription("an update"),
		})},
	}
	maps.Copy(resp.Schema.Attributes, assignment.Attributes())
}

// IdentitySchema identifies the resource by the name of its topic.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{attrTopic: "Name of the topic."})
}

// Configure connects the resource to the cluster of the provider.
func (r *Resource) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	if run, ok := req.ProviderData.(*runstate.Run); ok {
		r.run, r.part = run, assignment.New(run)
	}
}

// ValidateConfig rejects a configuration that no topic can have, and one that declares nothing.
func (r *Resource) ValidateConfig(ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse) {
	var config model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(shared.CheckTimeouts(config.Timeouts)...)
	resp.Diagnostics.Append(config.Validate()...)
	if !config.Declares() {
		resp.Diagnostics.AddError("No replicas declared", "Set assignment, or at least one of partitions, replication_factor and placement.")
	}
}

// ModifyPlan plans the replicas.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	if req.Plan.Raw.IsNull() {
		return // a destroy changes no replicas
	}
	var config, plan, state model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	change := assignment.Change{
		Owner: shared.PlannedOwner(ctx, typeName, req, resp),
		Topic: plan.Topic.ValueString(), Config: config.Fields, Planned: plan.Fields,
	}
	if !req.State.Raw.IsNull() {
		resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
		if state.Topic.Equal(plan.Topic) {
			change.State, change.Private = &state.Fields, private
		}
	}
	if resp.Diagnostics.HasError() {
		return
	}
	plan.Fields, diags = r.part.Plan(ctx, change)
	resp.Diagnostics.Append(diags...)
	if change.State != nil {
		part := &riskcheck.TopicPart{Topic: change.Topic, Resource: typeName, Manages: "replicas"}
		resp.Diagnostics.Append(r.run.CheckRisks(ctx, part)...)
	}
	resp.Diagnostics.Append(resp.Plan.Set(ctx, plan)...)
}

// Create gives an existing topic the declared replicas. After an error there is no state, so
// nothing is tainted: the next apply is the same create and continues.
func (r *Resource) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	var config, plan model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrTopic), plan.Topic)...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Create, shared.CopyTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}
	result, diags := r.part.Apply(limited, assignment.Change{Topic: plan.Topic.ValueString(), Config: config.Fields, Planned: plan.Fields})
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	plan.Fields = result.Fields
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
}

// Update gives the topic the planned replicas. After an error, state has the replicas that the
// topic has got so far.
func (r *Resource) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var config, plan, state model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrTopic), plan.Topic)...)
	resp.Diagnostics.Append(shared.ForgetOwner(ctx, resp.Private)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Update, shared.CopyTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}
	result, diags := r.part.Apply(limited, assignment.Change{
		Topic: plan.Topic.ValueString(), Config: config.Fields, Planned: plan.Fields, State: &state.Fields, Private: private,
	})
	resp.Diagnostics.Append(diags...)
	plan.Fields = result.Fields
	ctx = context.WithoutCancel(ctx) // after an interrupt, the state must be stored too
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
}

// Read refreshes state. A topic that was deleted removes the resource from state.
func (r *Resource) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var state model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrTopic), state.Topic)...) // required also if the topic is deleted
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	topic, imported := state.Topic.ValueString(), state.Partitions.IsNull()
	result, exists, diags := r.part.Refresh(ctx, topic, state.Fields, private)
	resp.Diagnostics.Append(diags...)
	switch {
	case !exists && imported:
		resp.Diagnostics.AddError(fmt.Sprintf("Cannot import the replicas of topic %q", topic), diagnostics.TopicMissing(topic))
	case !exists:
		resp.State.RemoveResource(ctx)
	case !resp.Diagnostics.HasError():
		refreshed := state
		refreshed.Fields = result.Fields
		shared.SetRefreshed(ctx, refreshed, state, resp)
		resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
	}
}

// ImportState imports the replicas of a topic by its name.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	shared.ImportByTopic(ctx, typeName, attrTopic, req, resp)
}

// Delete removes the resource from state, and the throttle of its last reassignment from Kafka. The topic and its
// replicas stay.
func (r *Resource) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	var state model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	if state.ReassignmentPending.ValueBool() {
		resp.Diagnostics.Append(r.part.Unthrottle(ctx, state.Topic.ValueString(), private)...)
	}
}

// NewList returns the list resource kafka_topic_assignment.
func NewList() list.ListResource {
	return shared.NewTopicList(typeName, "Lists topics, to manage only their partitions and replicas.", attrTopic)
}
