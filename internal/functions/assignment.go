// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// anyTopic stands for the topic name, by which package placement chooses between equally good assignments.
// The functions do not know the topic, so they return the same assignment for all topics.
const anyTopic = ""

// maxReplicas limits the memory of a result with few partitions and a mistyped replication factor.
const maxReplicas = 1_000_000

var spreadReplicas = pureFunction{
	name: "spread_replicas",
	definition: function.Definition{
		Summary: "Computes the replica assignment of a new topic",
		MarkdownDescription: "Returns an assignment with the replicas of each partition on as many racks as possible, and with replicas and preferred " +
			"leaders that are even over the brokers.\n\n" +
			"The same arguments always give the same assignment, so the first partition of each topic gets the same brokers. If you have many topics with few " +
			"partitions, declare `partitions` and `replication_factor` in `kafka_topic` instead.",
		Parameters: []function.Parameter{
			function.NumberParameter{Name: "partitions", MarkdownDescription: "Number of partitions. At most 250,000."},
			function.NumberParameter{Name: "replication_factor", MarkdownDescription: "Number of replicas of each partition. At most the number of brokers. " +
				"All partitions together have at most 1,000,000 replicas."},
			brokersParameter(),
		},
		Return: function.MapReturn{ElementType: assignmentResult.ElemType},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		brokers, err := brokersOf(arguments[2])
		if err != nil {
			return nil, badArgument(2, err)
		}
		partitions, ok := int32Of(arguments[0])
		if !ok || partitions < 1 || partitions > placement.MaxPartitions {
			return nil, badArgument(0, fmt.Errorf("partitions is %s, and has to be a number from 1 to %d", arguments[0], placement.MaxPartitions))
		}
		replicas, ok := int32Of(arguments[1])
		if !ok || replicas < 1 || int(replicas) > len(brokers) {
			return nil, badArgument(1, fmt.Errorf("replication_factor is %s, and has to be a number from 1 to %d, the number of brokers", arguments[1], len(brokers)))
		}
		if all := int64(partitions) * int64(replicas); all > maxReplicas {
			return nil, badArgument(1, fmt.Errorf("the topic would have %d replicas, and the maximum is %d; lower it, or lower partitions", all, maxReplicas))
		}
		a, err := placement.Spread(anyTopic, int(partitions), int(replicas), brokers)
		if err != nil {
			return nil, badArgument(2, err)
		}
		return assignmentValue(a), nil
	},
}

var rebalance = pureFunction{
	name: "rebalance",
	definition: function.Definition{
		Summary: "Balances the replicas of one topic over brokers",
		MarkdownDescription: "Returns an assignment with replicas and preferred leaders that are even over the brokers. It moves as few replicas as possible, and an even " +
			"assignment stays as it is.\n\n" +
			"Replicas on brokers that are not listed move to listed ones. Replicas in the same rack move if another rack has none.\n\n" +
			"The function counts replicas. To balance the bytes of all topics, use `rebalance_cluster`.",
		Parameters: []function.Parameter{assignmentParameter(), brokersParameter()},
		Return:     function.MapReturn{ElementType: assignmentResult.ElemType},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		a, err := assignmentOf(arguments[0])
		if err != nil {
			return nil, badArgument(0, err)
		}
		brokers, err := brokersOf(arguments[1])
		if err != nil {
			return nil, badArgument(1, err)
		}
		balanced, err := placement.Rebalance(anyTopic, a, brokers)
		if err != nil {
			return nil, placementError(err, 0, 1)
		}
		return assignmentValue(balanced), nil
	},
}

// placementError returns an error about the argument with the brokers if there are too few, and
// about the one with the assignment otherwise.
func placementError(err error, assignment, brokers int64) *function.FuncError {
	if _, ok := errors.AsType[*placement.TooFewBrokersError](err); ok {
		return badArgument(brokers, err)
	}
	return badArgument(assignment, err)
}

var replaceBroker = pureFunction{
	name: "replace_broker",
	definition: function.Definition{
		Summary: "Replaces a broker in a replica assignment",
		MarkdownDescription: "Returns the assignment with one broker in place of another, in the same position of each list. It is an error if a partition has " +
			"replicas on both brokers.",
		Parameters: []function.Parameter{
			assignmentParameter(),
			function.NumberParameter{Name: "old", MarkdownDescription: "ID of the broker to replace."},
			function.NumberParameter{Name: "new", MarkdownDescription: "ID of the broker that takes its place."},
		},
		Return: function.MapReturn{ElementType: assignmentResult.ElemType},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		a, err := assignmentOf(arguments[0])
		if err != nil {
			return nil, badArgument(0, err)
		}
		var ids [2]int32
		for i, name := range []string{"old", "new"} {
			id, ok := int32Of(arguments[i+1])
			if !ok {
				return nil, badArgument(int64(i+1), fmt.Errorf("%s is %s, which is not a broker ID", name, arguments[i+1]))
			}
			ids[i] = id
		}
		replaced, err := placement.ReplaceBroker(a, ids[0], ids[1])
		if err != nil {
			return nil, badArgument(2, err)
		}
		return assignmentValue(replaced), nil
	},
}

var checkAssignment = pureFunction{
	name: "check_assignment",
	definition: function.Definition{
		Summary: "Lists the mistakes in a replica assignment",
		MarkdownDescription: "Returns a message for each mistake in the assignment, or an empty list. It finds missing partitions, brokers that are listed twice or " +
			"do not exist, partitions with different numbers of replicas, and partitions on fewer racks than possible. Use it in a `precondition` or " +
			"a `check` block.",
		Parameters: []function.Parameter{assignmentParameter(), brokersParameter()},
		Return:     function.ListReturn{ElementType: types.StringType},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		brokers, err := brokersOf(arguments[1])
		if err != nil {
			return nil, badArgument(1, err)
		}
		messages := []attr.Value{}
		a, err := assignmentOf(arguments[0])
		if err != nil {
			return types.ListValueMust(types.StringType, append(messages, types.StringValue("Invalid assignment: "+err.Error()+"."))), nil
		}
		for _, problem := range placement.Check(a, brokers) {
			messages = append(messages, types.StringValue(problem.String()))
		}
		return types.ListValueMust(types.StringType, messages), nil
	},
}
