// SPDX-License-Identifier: MPL-2.0

// Package topic is the resource kafka_topic: a topic with its partitions, replicas and configs.
//
//	resource.go           the methods that Terraform calls
//	schema.go             the attributes, the identity, and the state of other providers
//	lifecycle.go          creates, changes and deletes the topic
//	validate.go           lets brokers validate a new topic, and factor.go a new replication factor
//	described.go          checks a new topic that brokers did not validate
//	protection.go         deletion_protection, and tainted.go for a tainted resource
//	replacement.go        what other resources have declared for a replaced topic
//	latedeletion.go       keeps a replacement from deleting a topic whose name would stay taken
//	move.go               moved blocks from kafka_topic_config and kafka_topic_assignment
//	datasource_topic.go   the data source kafka_topic
//	datasource_topics.go  the data source kafka_topics
//	list.go               the list resource
//
// The packages assignment and configs manage its replicas and configs, as in kafka_topic_assignment and
// kafka_topic_config.
package topic

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	typeName              = "kafka_topic"
	attrName              = "name"
	attrPartitions        = "partitions"
	attrReplicationFactor = "replication_factor"
	attrConfig            = "config"
)

var (
	_ resource.ResourceWithConfigure      = (*Resource)(nil)
	_ resource.ResourceWithIdentity       = (*Resource)(nil)
	_ resource.ResourceWithImportState    = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan     = (*Resource)(nil)
	_ resource.ResourceWithUpgradeState   = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig = (*Resource)(nil)
)

// Resource is kafka_topic.
type Resource struct {
	run      *runstate.Run
	replicas *assignment.Part
	configs  *configs.Part
}

// New returns an unconfigured resource.
func New() resource.Resource { return &Resource{} }

// Metadata returns the type name.
func (r *Resource) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = typeName
}

// Configure takes the provider's client.
func (r *Resource) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	if run, ok := req.ProviderData.(*runstate.Run); ok {
		r.run = run
		r.replicas = assignment.New(run)
		r.configs = &configs.Part{Run: run, Rules: configs.TopicRules(run), Type: typeName, Optional: true}
	}
}

// ValidateConfig rejects replicas that no topic can have, and timeouts that are not positive.
func (r *Resource) ValidateConfig(ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse) {
	var config model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(config.Validate()...)
	resp.Diagnostics.Append(shared.CheckTimeouts(config.Timeouts)...)
}

// ImportState takes a topic's name, as id or as identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	shared.ImportByTopic(ctx, typeName, attrName, req, resp)
	resp.Diagnostics.Append(configs.ImportState(ctx, resp.Private)...)
}

// ModifyPlan plans a create, an update, a replacement or a destroy.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	var config, plan, state model
	exists := !req.State.Raw.IsNull()
	if exists {
		resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
		resp.Diagnostics.Append(r.run.CheckPrior(ctx, runstate.TopicKey(state.Name.ValueString()), typeName)...)
	}
	if req.Plan.Raw.IsNull() {
		resp.Diagnostics.Append(r.planDestroy(ctx, state.former())...)
		return
	}

	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	if resp.Diagnostics.Append(diags...); resp.Diagnostics.HasError() {
		return
	}

	if config.AdoptExisting.IsNull() {
		plan.AdoptExisting = state.AdoptExisting // to remove it changes nothing
	}
	change := plan.change(config)
	change.Owner = shared.PlannedOwner(ctx, typeName, req, resp)

	has, wants := state.Partitions.ValueInt32(), config.PartitionCount()
	switch {
	case !exists:
		plan.ID = plan.Name
		plan.replicaFields, diags = r.planCreate(ctx, config.topic(), change, req.Private, resp.Private)
		resp.Diagnostics.Append(diags...)
	case !plan.Name.Equal(state.Name):
		resp.Diagnostics.Append(r.planRename(ctx, state.former(), plan.Name)...)
		resp.Diagnostics.Append(r.risksOfSuccessor(ctx, config.topic(), resp.Diagnostics)...)
		if mayNeedName(state.Name.ValueString(), plan.Name.ValueString()) {
			resp.Diagnostics.Append(r.warnOfLateDeletion(ctx, state.Name.ValueString())...)
		}
	case wants > 0 && wants < has:
		resp.Diagnostics.Append(r.planFewerPartitions(ctx, state.former(), has, wants, private.GrewFrom)...)
		resp.Diagnostics.Append(r.risksOfSuccessor(ctx, config.topic(), resp.Diagnostics)...)
		resp.RequiresReplace.Append(path.Root(attrPartitions))
		if !runstate.IsInvalid(resp.Diagnostics) {
			resp.Diagnostics.Append(r.reportReplacement(ctx, state.Name.ValueString())...)
			resp.Diagnostics.Append(r.warnOfLateDeletion(ctx, state.Name.ValueString())...)
		}
	default:
		change.State, change.Private = &state.replicaFields, private
		plan.ID, plan.TopicID = state.ID, state.TopicID
		request := configsOf(config, plan, state, req.Private, resp.Private)
		plan.replicaFields, plan.configFields, diags = r.planUpdate(ctx, change, request)
		resp.Diagnostics.Append(diags...)
	}

	if change.State == nil { // also for a replacement, because Terraform drops the warnings of its second plan
		resp.Diagnostics.Append(r.configs.CheckSlips(config.topic().Request(), nil, resp.Diagnostics)...)
	}
	if exists {
		resp.Diagnostics.Append(state.former().Remember(ctx, resp.Private)...)
	}
	shared.SetPlan(ctx, plan, state, req, resp)
}

// Create creates the topic with its partitions, replicas and configs in one request.
func (r *Resource) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	var config, plan model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Create, shared.DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}

	request := configsOf(config, plan, model{}, resp.Private, resp.Private)
	request.Creates = true
	if resp.Diagnostics.Append(r.configs.RecheckSlips(ctx, request, nil)...); resp.Diagnostics.HasError() {
		return
	}

	result, fields, diags := r.createTopic(limited, config.topic(), plan.replicaFields, request)
	resp.Diagnostics.Append(diags...)
	if diags.HasError() {
		return
	}

	plan.replicaFields, plan.configFields = result.Fields, fields
	plan.TopicID = shared.TextOrNull(result.Private.TopicID)
	ctx = context.WithoutCancel(ctx) // after an interrupt, the state must be stored too
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrName), plan.Name)...)
	resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
}

// Update changes partitions, replicas and configs. After an error, state has the changes that were
// made.
func (r *Resource) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var config, plan, state model
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(shared.ForgetOwner(ctx, resp.Private)...)
	resp.Diagnostics.Append(former{}.Remember(ctx, resp.Private)...)

	config.Name = plan.Name // another one has no effect with ignore_changes
	change := plan.change(config)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	private.Declared, _ = plan.Declared()
	change.State, change.Private = &state.replicaFields, private
	resp.Diagnostics.Append(diags...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Update, shared.CopyTimeout, &resp.Diagnostics)
	defer cancel()
	if resp.Diagnostics.HasError() {
		return
	}

	request := configsOf(config, plan, state, req.Private, resp.Private)
	result, fields, diags := r.updateTopic(limited, state.TopicID.ValueString(), change, request)
	resp.Diagnostics.Append(diags...)

	plan.replicaFields, plan.configFields = result.Fields, fields
	ctx = context.WithoutCancel(ctx) // after an interrupt, the state must be stored too
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrName), plan.Name)...)
	resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
}

// Read refreshes state. A topic that was deleted removes the resource from state.
func (r *Resource) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var state model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(resp.Identity.SetAttribute(ctx, path.Root(attrName), state.Name)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	if resp.Diagnostics.Append(diags...); resp.Diagnostics.HasError() {
		return
	}

	name := state.Name.ValueString()
	private.Declared, _ = state.Declared()
	result, exists, diags := r.replicas.Refresh(ctx, name, state.replicaFields, private)
	resp.Diagnostics.Append(diags...)
	var values *configs.Values
	if exists && !diags.HasError() {
		request := configsOf(state, model{}, state, req.Private, resp.Private)
		request.RemovesThrottle = result.Private.Reassigning || result.Private.Unthrottle
		values, diags = r.configs.Refresh(ctx, request)
		resp.Diagnostics.Append(diags...)
	}

	switch {
	case resp.Diagnostics.HasError():
	case values == nil && state.ID.IsNull():
		resp.Diagnostics.AddError(fmt.Sprintf("Cannot import topic %q", name), diagnostics.TopicMissing(name))
	case values == nil:
		resp.State.RemoveResource(ctx)
	default:
		resp.Diagnostics.Append(r.checkState(state.former(), state.TopicID.ValueString(), result.Private.TopicID)...)
		refreshed := state
		refreshed.replicaFields, refreshed.configFields = result.Fields, values.Fields
		refreshed.TopicID = shared.TextOrNull(result.Private.TopicID)
		refreshed.setDefaults()
		shared.SetRefreshed(ctx, refreshed, state, resp)
		resp.Diagnostics.Append(assignment.WritePrivate(ctx, resp.Private, result.Private)...)
	}
}

// Delete deletes the topic, and removes the throttle of its last reassignment from the brokers.
func (r *Resource) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	var state model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	private, diags := assignment.ReadPrivate(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	ctx, cancel := shared.WithTimeout(ctx, state.Timeouts.Delete, shared.DefaultTimeout, &resp.Diagnostics)
	defer cancel()
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.awaitReplaceable(ctx, state.Name.ValueString(), req.Private)...)
	}
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, needsNameKey, false)...) // after an error, the state keeps it
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(r.deleteTopic(ctx, state.former(), state.TopicID.ValueString())...)
	}
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(postponed(ctx, req.Private)...)
	}
	if !resp.Diagnostics.HasError() && state.ReassignmentPending.ValueBool() {
		resp.Diagnostics.Append(r.replicas.Unthrottle(ctx, state.Name.ValueString(), private)...)
	}
}
