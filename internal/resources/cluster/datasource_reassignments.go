// SPDX-License-Identifier: MPL-2.0

package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

type reassignments struct {
	Reassignments []reassignment `tfsdk:"reassignments"`
}

type reassignment struct {
	Topic          string      `tfsdk:"topic"`
	Partition      int32       `tfsdk:"partition"`
	Replicas       []int32     `tfsdk:"replicas"`
	Adding         []int32     `tfsdk:"adding"`
	Removing       []int32     `tfsdk:"removing"`
	CopiedBytes    types.Int64 `tfsdk:"copied_bytes"`
	RemainingBytes types.Int64 `tfsdk:"remaining_bytes"`
}

// NewReassignments returns the data source kafka_reassignments.
func NewReassignments() datasource.DataSource {
	return &shared.DataSource[reassignments]{
		TypeName: "kafka_reassignments", Definition: reassignmentsSchema, Name: func(reassignments) string { return "the reassignments" }, Fetch: fetchReassignments,
	}
}

// reassignmentsSchema returns the attributes of a reassignment.
func reassignmentsSchema() schema.Schema {
	ids := func(description string) schema.Attribute {
		return schema.ListAttribute{ElementType: types.Int32Type, Computed: true, MarkdownDescription: description}
	}
	unknown := " It is null if the partition has no leader, or if the principal lacks `DESCRIBE` on the topic."
	return schema.Schema{
		MarkdownDescription: "Reads the reassignments that are in progress in the cluster, including those of other tools.",
		Attributes: map[string]schema.Attribute{"reassignments": schema.ListNestedAttribute{
			Computed: true, MarkdownDescription: "Partitions whose replicas are being reassigned, sorted by topic and partition.",
			NestedObject: schema.NestedAttributeObject{Attributes: map[string]schema.Attribute{
				"topic":           schema.StringAttribute{Computed: true, MarkdownDescription: "Name of the topic."},
				"partition":       schema.Int32Attribute{Computed: true, MarkdownDescription: "Number of the partition."},
				"replicas":        ids("Broker IDs of all current replicas: the new ones, followed by those in `removing`."),
				"adding":          ids("Broker IDs of the replicas that are being added."),
				"removing":        ids("Broker IDs of the replicas that Kafka removes at the end."),
				"copied_bytes":    schema.Int64Attribute{Computed: true, MarkdownDescription: "Bytes that the replicas in `adding` already have." + unknown},
				"remaining_bytes": schema.Int64Attribute{Computed: true, MarkdownDescription: "Bytes that are still to be copied to the replicas in `adding`." + unknown},
			}},
		}},
	}
}

func fetchReassignments(ctx context.Context, kafka *kafkaapi.Client, m reassignments) (reassignments, error) {
	moving, err := kafka.AllReassignments(ctx)
	if err != nil {
		return m, err
	}
	partitions := kafkaapi.TopicPartitions{}
	for topic, all := range moving {
		partitions[topic] = slices.Sorted(maps.Keys(all))
	}
	sizes, err := kafka.ReplicaSizes(ctx, partitions)
	if err != nil {
		return m, err
	}
	m.Reassignments = []reassignment{}
	for _, t := range kafka.DescribeTopics(ctx, slices.Sorted(maps.Keys(partitions))) {
		// A topic may have been deleted a moment ago, or the principal may not describe it.
		if t.Err != nil && !errors.Is(t.Err, kafkaapi.ErrUnknownTopic) && !errors.Is(t.Err, kafkaapi.ErrNotAuthorized) {
			return m, t.Err
		}
		for _, p := range partitions[t.Name] {
			found := moving[t.Name][p]
			r := reassignment{Topic: t.Name, Partition: p, Replicas: found.Replicas, Adding: found.Adding, Removing: found.Removing}
			r.CopiedBytes, r.RemainingBytes = progress(kafkaapi.Replica{Topic: t.Name, Partition: p, Broker: t.Partition(p).Leader}, found.Adding, sizes)
			m.Reassignments = append(m.Reassignments, r)
		}
	}
	return m, nil
}

// progress returns how many bytes the new replicas have and lack, compared with the leader. Both are
// null if the size of the leader is unknown.
func progress(leader kafkaapi.Replica, adding []int32, sizes map[kafkaapi.Replica]int64) (copied, remaining types.Int64) {
	has, lacks := overview.Copied(leader, adding, sizes)
	return types.Int64PointerValue(has), types.Int64PointerValue(lacks)
}
