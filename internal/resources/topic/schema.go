// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"maps"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework-validators/int32validator"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

type (
	replicaFields = assignment.Fields
	configFields  = configs.Fields
)

type model struct {
	ID                 types.String `tfsdk:"id"`
	Name               types.String `tfsdk:"name"`
	TopicID            types.String `tfsdk:"topic_id"`
	DeletionProtection types.Bool   `tfsdk:"deletion_protection"`
	AdoptExisting      types.Bool   `tfsdk:"adopt_existing"`
	replicaFields
	configFields
	Timeouts timeouts.Value `tfsdk:"timeouts"`
}

// former is the topic in state. Without a value, as in state of another provider, it is protected.
func (m model) former() former {
	return former{Name: m.Name.ValueString(), Protected: m.DeletionProtection.IsNull() || m.DeletionProtection.ValueBool()}
}

func (m model) topic() declaredTopic {
	return declaredTopic{Name: m.Name.ValueString(), Replicas: m.replicaFields, Configs: m.configFields}
}

// change returns the planned change of the replicas.
func (m model) change(config model) assignment.Change {
	return assignment.Change{Topic: m.Name.ValueString(), Config: config.replicaFields, Planned: m.replicaFields, MinInSync: m.MinInSync()}
}

// configsOf returns the request for the configs.
func configsOf(config, plan, state model, private shared.PrivateReader, remember shared.PrivateWriter) configs.Request {
	request := config.topic().Request()
	request.Plan.Fields, request.State.Fields, request.Private, request.Remember = plan.configFields, state.configFields, private, remember
	return request
}

// Schema returns the attributes of a topic, its replicas and its configs.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	all := map[string]schema.Attribute{
		"id":       schema.StringAttribute{Computed: true, MarkdownDescription: "Name of the topic."},
		"topic_id": schema.StringAttribute{Computed: true, MarkdownDescription: "ID that Kafka gave the topic. It is null before Kafka 2.8."},
		attrName: schema.StringAttribute{
			Required: true, PlanModifiers: []planmodifier.String{stringplanmodifier.RequiresReplace()}, Validators: []validator.String{shared.TopicName},
			MarkdownDescription: "Name of the topic. Kafka cannot rename a topic: a new name deletes the topic and creates another one.",
		},
		"deletion_protection": schema.BoolAttribute{
			Optional: true, Computed: true, Default: booldefault.StaticBool(true),
			MarkdownDescription: "Whether a plan that deletes or replaces the topic fails. The value in the state counts: to delete a topic, apply `false` first, " +
				"or name the topic in `deletable_topics` of the provider. Default: `true`.",
		},
		"adopt_existing": schema.BoolAttribute{
			Optional: true, Computed: true, DeprecationMessage: "It has no effect. To manage an existing topic, use an import block.",
			MarkdownDescription: "Has no effect. It is accepted in configurations that were written for another provider.",
		},
	}
	maps.Copy(all, assignment.Attributes())
	maps.Copy(all, configs.Attributes("topic"))
	config, _ := all[attrConfig].(schema.MapAttribute)
	config.Computed = true
	config.MarkdownDescription += " Without this attribute, the provider shows the configs and does not change them."
	count, _ := all[attrPartitions].(schema.Int32Attribute)
	count.MarkdownDescription = "Number of partitions. After an increase, records with the same key may go to a different partition. A lower number deletes the topic and " +
		"creates it again, which `deletion_protection` prevents. With KRaft, one apply can add at most 10,000 partitions to a topic. " +
		"A new topic must have slightly fewer: at most 9,997 if it has two configs. " +
		"Default: `num.partitions` of the active controller for a new topic, later the partitions that the topic has."
	factor, _ := all[attrReplicationFactor].(schema.Int32Attribute)
	factor.Validators = []validator.Int32{int32validator.Between(-1, 32767), int32validator.NoneOf(0)}
	factor.MarkdownDescription = "Number of replicas of each partition. `-1` means the same as no value. Default: `default.replication.factor` of the active controller for a new topic, " +
		"later the replicas that each partition has."
	all[attrConfig], all[attrPartitions], all[attrReplicationFactor] = config, count, factor
	resp.Schema = schema.Schema{
		Version:             1,
		MarkdownDescription: "Manages a topic: its partitions, its replicas and its configs.",
		Attributes:          all,
		Blocks:              shared.TimeoutsBlock(ctx, "the topic", true),
	}
}

// IdentitySchema identifies a topic by its name.
func (r *Resource) IdentitySchema(_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse) {
	resp.IdentitySchema = shared.Identity(map[string]string{attrName: "Name of the topic."})
}

// UpgradeState fills in the defaults that the state of Mongey/kafka and armitageee/kafka lacks. The
// first refresh reads the rest.
func (r *Resource) UpgradeState(ctx context.Context) map[int64]resource.StateUpgrader {
	return shared.UpgradeState(ctx, r, func(state *model) {
		state.setDefaults()
		if state.Config.IsNull() { // Mongey/kafka creates a topic with config = {} like that
			state.Config = types.MapValueMust(types.StringType, nil)
		}
	})
}

// setDefaults sets the attributes that the state of an import or of another provider lacks.
func (m *model) setDefaults() {
	m.ID = m.Name
	if m.DeletionProtection.IsNull() {
		m.DeletionProtection = types.BoolValue(true)
	}
	m.SetDefaults()
}
