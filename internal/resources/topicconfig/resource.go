// SPDX-License-Identifier: MPL-2.0

// Package topicconfig is the resource kafka_topic_config: all configs that are set on an existing
// topic.
package topicconfig

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

const attrTopic = "topic"

type model struct {
	Topic types.String `tfsdk:"topic"`
	configs.Standalone
}

// Entity returns the topic.
func (m *model) Entity() (kafkaapi.Entity, bool) {
	return kafkaapi.Topic(m.Topic.ValueString()), !m.Topic.IsUnknown() && !m.Topic.IsNull()
}

var (
	_ resource.ResourceWithConfigure      = (*Resource)(nil)
	_ resource.ResourceWithIdentity       = (*Resource)(nil)
	_ resource.ResourceWithImportState    = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan     = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig = (*Resource)(nil)
)

// Resource is kafka_topic_config.
type Resource struct {
	configs.Resource[model, *model]
}

// New returns an unconfigured resource.
func New() resource.Resource {
	return &Resource{configs.Resource[model, *model]{
		Type: "kafka_topic_config", IdentityAttribute: attrTopic, IdentityDescription: "Name of the topic.", Rules: configs.TopicRules,
	}}
}

// ImportState takes a topic's name, as id or as identity.
func (r *Resource) ImportState(ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	shared.ImportByTopic(ctx, r.Type, attrTopic, req, resp)
	resp.Diagnostics.Append(configs.ImportState(ctx, resp.Private)...)
}

// Schema returns the attributes.
func (r *Resource) Schema(ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = configs.Schema(ctx, "topic", map[string]schema.Attribute{
		attrTopic: schema.StringAttribute{
			Required:      true,
			PlanModifiers: []planmodifier.String{stringplanmodifier.RequiresReplace()},
			Validators:    []validator.String{shared.TopicName},
			MarkdownDescription: "Name of an existing topic. Changing it replaces the resource, not the topic. `on_destroy` applies " +
				"to the configs of the former topic.",
		},
	})
	resp.Schema.MarkdownDescription = "Manages all configs that are set on an existing topic. It never creates or deletes the topic. " +
		"Use it for a topic that is created outside Terraform, for example by an application. To create the topic, use `kafka_topic`."
}

// NewList returns the list resource kafka_topic_config.
func NewList() list.ListResource {
	return shared.NewTopicList("kafka_topic_config", "Lists topics, to manage only their configs.", attrTopic)
}
