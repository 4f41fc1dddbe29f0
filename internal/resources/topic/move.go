// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topicassignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/topicconfig"
)

var _ resource.ResourceWithMoveState = (*Resource)(nil)

// MoveState supports moved blocks from the resources that manage a part of a topic. The refresh that follows reads
// the other part.
func (r *Resource) MoveState(ctx context.Context) []resource.StateMover {
	var ofConfigs, ofReplicas resource.SchemaResponse
	topicconfig.New().Schema(ctx, resource.SchemaRequest{}, &ofConfigs)
	topicassignment.New().Schema(ctx, resource.SchemaRequest{}, &ofReplicas)

	return []resource.StateMover{
		{SourceSchema: &ofConfigs.Schema, StateMover: moveConfigs},
		{SourceSchema: &ofReplicas.Schema, StateMover: moveReplicas},
	}
}

func moveConfigs(ctx context.Context, req resource.MoveStateRequest, resp *resource.MoveStateResponse) {
	if req.SourceTypeName != "kafka_topic_config" || req.SourceState == nil {
		return
	}
	name := moveAttributes(ctx, slices.Collect(maps.Keys(configs.Attributes("topic"))), req, resp)

	var sensitive []string
	resp.Diagnostics.Append(req.SourceState.GetAttribute(ctx, path.Root("sensitive_keys"), &sensitive)...)
	if len(sensitive) > 0 {
		resp.Diagnostics.AddError(fmt.Sprintf("Cannot move the sensitive configs of topic %q", name),
			fmt.Sprintf("kafka_topic has no sensitive maps, so plans would show the values of %s. "+
				"Keep the kafka_topic_config, or declare these configs in its config and apply before you move it.",
				display.AllNames(sensitive)))
	}
}

func moveReplicas(ctx context.Context, req resource.MoveStateRequest, resp *resource.MoveStateResponse) {
	if req.SourceTypeName == "kafka_topic_assignment" && req.SourceState != nil {
		moveAttributes(ctx, slices.Collect(maps.Keys(assignment.Attributes())), req, resp)
	}
}

// moveAttributes writes the state of a protected topic with these attributes of the source, and returns its name.
// Private state has the same keys in all three resources, so a pending reassignment continues.
func moveAttributes(ctx context.Context, attributes []string, req resource.MoveStateRequest, resp *resource.MoveStateResponse) string {
	for _, attribute := range attributes {
		var value attr.Value
		resp.Diagnostics.Append(req.SourceState.GetAttribute(ctx, path.Root(attribute), &value)...)
		resp.Diagnostics.Append(resp.TargetState.SetAttribute(ctx, path.Root(attribute), value)...)
	}

	var state model
	resp.Diagnostics.Append(resp.TargetState.Get(ctx, &state)...)
	resp.Diagnostics.Append(req.SourceState.GetAttribute(ctx, path.Root("topic"), &state.Name)...)
	state.setDefaults()

	resp.Diagnostics.Append(resp.TargetState.Set(ctx, state)...)
	resp.Diagnostics.Append(resp.TargetIdentity.SetAttribute(ctx, path.Root(attrName), state.Name)...)
	if req.SourcePrivate != nil {
		resp.TargetPrivate = req.SourcePrivate
	}
	return state.Name.ValueString()
}
