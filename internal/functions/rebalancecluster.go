// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

var rebalanceCluster = pureFunction{
	name: "rebalance_cluster",
	definition: function.Definition{
		Summary: "Balances the replicas of all topics over brokers",
		MarkdownDescription: "Returns the assignment of each topic, with bytes and preferred leaders that are even over the brokers. " +
			"Use it if you want to review exact lists. The resource `kafka_cluster_balance` has the same planner, and also knows " +
			"which replicas are healthy. See [Balance a cluster](../guides/balance-a-cluster.md).\n\n" +
			"If the bytes and the leaders of each broker are within `tolerance` of its share, no replica moves to even them out, " +
			"so topics can grow without a change in each plan. Otherwise, replicas move from full brokers to empty ones. Brokers copy about as " +
			"much data as the full ones store above their share. They copy more if they have to exchange large replicas for small " +
			"ones, which keeps the numbers of replicas even. If racks, the options or large partitions prevent a result within " +
			"`tolerance`, replicas move only if the load of a broker changes by more than `tolerance`.\n\n" +
			"Moves put at most its even share of a topic's replicas on a broker, rounded up, plus one, as far as racks and `tolerance` " +
			"allow. The same limit applies to the leaders of a topic, as far as its replicas and `tolerance` allow. Only a " +
			"[large reorder](../resources/cluster_balance.md#which-leaders-change) also evens out the bytes that each broker leads. " +
			"A change of leaders copies no data.\n\n" +
			"Replicas on brokers that are not listed move to listed ones. This empties a broker before you remove it. Brokers that are down keep their " +
			"replicas if you list them.\n\n" +
			"Each partition stays on as many racks as before. If all brokers have a rack, replicas in the same rack move if another rack has none.\n\n" +
			optionsDescription,
		Parameters: []function.Parameter{topicsParameter(), brokersParameter()},
		VariadicParameter: function.DynamicParameter{
			Name:                "options",
			AllowNullValue:      true,
			MarkdownDescription: "At most one object with any of `keep`, `max_bytes`, `tolerance`, `cordoned`, `demoted`, `capacity` and `moving`.",
		},
		Return: function.MapReturn{ElementType: assignmentResult},
	},
	run: func(arguments []attr.Value) (attr.Value, *function.FuncError) {
		topics, err := topicsOf(arguments[0])
		if err != nil {
			return nil, badArgument(0, err)
		}
		brokers, err := brokersOf(arguments[1])
		if err != nil {
			return nil, badArgument(1, err)
		}
		options, err := optionsOf(arguments[2])
		if err != nil {
			return nil, badArgument(2, err)
		}

		for name, topic := range topics {
			topic.Keep, topic.Moving = options.keep.Match(name), options.moving[name]
			topics[name] = topic
		}
		balanced, err := placement.RebalanceCluster(topics, brokers, options.Options)
		if missing := new(placement.MissingCapacityError); errors.As(err, &missing) {
			return nil, badArgument(2, err)
		}
		if err != nil {
			return nil, placementError(err, 0, 1)
		}
		assignments := make(map[string]attr.Value, len(balanced))
		for name, a := range balanced {
			assignments[name] = assignmentValue(a)
		}
		return types.MapValueMust(assignmentResult, assignments), nil
	},
}

func topicsParameter() function.Parameter {
	return function.MapParameter{
		Name: "topics",
		ElementType: types.ObjectType{AttrTypes: map[string]attr.Type{
			"assignment": assignmentArgument,
			"sizes":      types.MapType{ElemType: types.NumberType},
		}},
		MarkdownDescription: "Topics by name, for example `topics` of the data source `kafka_topics`. `assignment` has the broker IDs of the replicas of each " +
			"partition, and `sizes` the bytes of one replica of each partition. Both are keyed by partition number. Replicas of unknown size " +
			"count as empty, and move only if their broker is not listed.",
	}
}

// topicsOf reads a topics argument.
func topicsOf(value attr.Value) (map[string]placement.Topic, error) {
	topics := map[string]placement.Topic{}
	objects := elements(value)
	for _, name := range slices.Sorted(maps.Keys(objects)) {
		topic, err := topicOf(objects[name])
		if err != nil {
			return nil, fmt.Errorf("topic %s: %w", name, err)
		}
		topics[name] = topic
	}
	return topics, nil
}

// topicOf reads an element of topics. A size that is null or missing is unknown.
func topicOf(value attr.Value) (placement.Topic, error) {
	object, _ := value.(types.Object)
	if object.IsNull() {
		return placement.Topic{}, fmt.Errorf("it is null; set assignment and sizes")
	}
	assignment := object.Attributes()["assignment"]
	if assignment.IsNull() {
		return placement.Topic{}, fmt.Errorf("its assignment is null; list the broker IDs of each partition")
	}
	a, err := assignmentOf(assignment)
	if err != nil {
		return placement.Topic{}, err
	}
	topic := placement.Topic{Assignment: a, Sizes: slices.Repeat([]int64{-1}, len(a))}
	for key, element := range elements(object.Attributes()["sizes"]) {
		if element.IsNull() {
			continue
		}
		p, ok := parseID(key)
		if !ok || int(p) >= len(a) {
			return placement.Topic{}, fmt.Errorf("sizes has the key %q, which is not a partition of the assignment", key)
		}
		number, _ := element.(types.Number)
		size, accuracy := number.ValueBigFloat().Int64()
		if size < 0 || accuracy != big.Exact {
			return placement.Topic{}, fmt.Errorf("the size of partition %d is %s, and has to be a whole number of bytes", p, element)
		}
		topic.Sizes[p] = size
	}
	return topic, nil
}
