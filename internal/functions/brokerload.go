// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

var (
	loadResult = types.ObjectType{AttrTypes: map[string]attr.Type{
		"replicas": types.Int64Type,
		"leaders":  types.Int64Type,
		"bytes":    types.Int64Type,
	}}
	brokerResult = types.ObjectType{AttrTypes: map[string]attr.Type{
		"before":        loadResult,
		"after":         loadResult,
		"bytes_to_copy": types.Int64Type,
	}}
)

var brokerLoad = pureFunction{
	name: "broker_load",
	definition: function.Definition{
		Summary: "Computes the load of each broker before and after reassignments",
		MarkdownDescription: "Returns an object for each broker that has a replica before or after the change, keyed by broker ID.\n\n" +
			"- `before`, `after`: Objects with the numbers of `replicas`, preferred `leaders` and `bytes`.\n" +
			"- `bytes_to_copy`: Size of the replicas that are new on the broker.\n\n" +
			"The module of [Balance a cluster](../guides/balance-a-cluster.md) prints the result as a table.",
		Parameters: []function.Parameter{
			topicsParameter(),
			function.MapParameter{
				Name:        "assignments",
				ElementType: assignmentArgument,
				MarkdownDescription: "New assignments by topic name, for example the result of `rebalance_cluster` or " +
					"`reassignment_json_decode`. Topics and partitions that are missing stay as they are.",
			},
		},
		Return: function.MapReturn{ElementType: brokerResult},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		topics, err := topicsOf(arguments[0])
		if err != nil {
			return nil, badArgument(0, err)
		}

		changed, assignments := maps.Clone(topics), elements(arguments[1])
		for _, name := range slices.Sorted(maps.Keys(assignments)) {
			if _, ok := topics[name]; !ok {
				return nil, badArgument(1, fmt.Errorf("topic %s is not in topics; add it there, or remove it here", name))
			}
			if changed[name], err = reassigned(topics[name], assignments[name]); err != nil {
				return nil, badArgument(1, fmt.Errorf("topic %s: %w", name, err))
			}
		}
		return loadsValue(topics, changed), nil
	},
}

// reassigned returns the topic with the replicas of an element of assignments.
func reassigned(topic placement.Topic, assignment attr.Value) (placement.Topic, error) {
	lists, err := replicasOf(assignment)
	if err != nil {
		return topic, err
	}

	topic.Assignment = slices.Clone(topic.Assignment)
	for _, p := range slices.Sorted(maps.Keys(lists)) {
		if problems := placement.CheckReplicas(int(p), lists[p]); len(problems) > 0 {
			return topic, errors.New(problems[0].String())
		}

		switch n := len(topic.Assignment); {
		case int(p) < n:
			topic.Assignment[p] = lists[p]
		case int(p) == n:
			topic.Assignment = append(topic.Assignment, lists[p])
		default:
			return topic, fmt.Errorf("partition %d is missing; number new partitions without gaps", n)
		}
	}
	return topic, nil
}

func loadsValue(topics, changed map[string]placement.Topic) attr.Value {
	toCopy := map[int32]int64{}
	for name, topic := range topics {
		for p, replicas := range topic.Assignment {
			for _, id := range placement.Added(replicas, changed[name].Assignment[p]) {
				toCopy[id] += max(topic.Sizes[p], 0)
			}
		}
	}

	before, after := placement.Loads(topics), placement.Loads(changed)
	brokers := map[string]attr.Value{}
	for _, id := range slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after)) {
		brokers[strconv.Itoa(int(id))] = types.ObjectValueMust(brokerResult.AttrTypes, map[string]attr.Value{
			"before":        loadValue(before[id]),
			"after":         loadValue(after[id]),
			"bytes_to_copy": types.Int64Value(toCopy[id]),
		})
	}
	return types.MapValueMust(brokerResult, brokers)
}

func loadValue(load placement.Load) attr.Value {
	return types.ObjectValueMust(loadResult.AttrTypes, map[string]attr.Value{
		"replicas": types.Int64Value(load.Replicas),
		"leaders":  types.Int64Value(load.Leaders),
		"bytes":    types.Int64Value(load.Bytes),
	})
}
