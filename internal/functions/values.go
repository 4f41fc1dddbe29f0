// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// The types of an assignment. Arguments have numbers instead of int32, because the framework asks
// the user to report a bug if a number is not an int32.
var (
	assignmentArgument = types.MapType{ElemType: types.ListType{ElemType: types.NumberType}}
	assignmentResult   = types.MapType{ElemType: types.ListType{ElemType: types.Int32Type}}
)

// badArgument returns an error about an argument. Terraform adds the name of the parameter in front
// and a full stop at the end. It has one line, because it can quote a name from a file.
func badArgument(position int64, err error) *function.FuncError {
	return function.NewArgumentFuncError(position, display.OneLine(strings.TrimSuffix(err.Error(), ".")))
}

func brokersParameter() function.Parameter {
	return function.MapParameter{
		Name: "brokers", ElementType: types.StringType,
		MarkdownDescription: "Rack of each broker that may have replicas, keyed by broker ID. Use `null` for a broker without a rack.",
	}
}

func assignmentParameter() function.Parameter {
	return function.MapParameter{
		Name: "assignment", ElementType: assignmentArgument.ElemType,
		MarkdownDescription: "Broker IDs of the replicas of each partition, keyed by partition number, as in the attribute `assignment` of `kafka_topic`.",
	}
}

// brokersOf reads a brokers argument.
func brokersOf(value attr.Value) ([]placement.Broker, error) {
	var brokers []placement.Broker
	racks := elements(value)
	for _, key := range slices.Sorted(maps.Keys(racks)) {
		id, ok := parseID(key)
		if !ok {
			return nil, fmt.Errorf("%q is not a broker ID; the keys of brokers are IDs, as in { 1 = \"rack-a\", 2 = \"rack-b\" }", key)
		}
		rack, _ := racks[key].(types.String)
		brokers = append(brokers, placement.Broker{ID: id, Rack: rack.ValueString()})
	}
	if len(brokers) == 0 {
		return nil, fmt.Errorf("brokers is empty; list at least one broker, as in { 1 = \"rack-a\" }")
	}
	return brokers, nil
}

// assignmentOf reads the assignment of a whole topic.
func assignmentOf(value attr.Value) (placement.Assignment, error) {
	lists, err := replicasOf(value)
	if err != nil {
		return nil, err
	}
	a := make(placement.Assignment, len(lists))
	for p := range a {
		replicas, ok := lists[int32(p)]
		if !ok {
			return nil, fmt.Errorf("partition %d is missing; the keys of an assignment are all partition numbers from 0 up", p)
		}
		a[p] = replicas
	}
	return a, nil
}

// replicasOf reads the replicas of some partitions of a topic.
func replicasOf(value attr.Value) (map[int32][]int32, error) {
	partitions := map[int32][]int32{}
	lists := elements(value)
	for _, key := range slices.Sorted(maps.Keys(lists)) {
		p, ok := parseID(key)
		if !ok {
			return nil, fmt.Errorf("%q is not a partition number; the keys of an assignment are numbers, as in { 0 = [1, 2], 1 = [2, 3] }", key)
		}
		list, _ := lists[key].(types.List)
		if list.IsNull() {
			return nil, fmt.Errorf("the replicas of partition %d are null; list broker IDs", p)
		}
		replicas := make([]int32, 0, len(list.Elements()))
		for _, element := range list.Elements() {
			id, ok := int32Of(element)
			if !ok {
				return nil, fmt.Errorf("partition %d lists %s, which is not a broker ID", p, element)
			}
			replicas = append(replicas, id)
		}
		partitions[p] = replicas
	}
	return partitions, nil
}

// assignmentValue is the inverse of assignmentOf.
func assignmentValue(a placement.Assignment) attr.Value {
	partitions := make(map[int32][]int32, len(a))
	for p, replicas := range a {
		partitions[int32(p)] = replicas
	}
	return replicasValue(partitions)
}

// replicasValue is the inverse of replicasOf.
func replicasValue(partitions map[int32][]int32) attr.Value {
	lists := make(map[string]attr.Value, len(partitions))
	for p, replicas := range partitions {
		ids := make([]attr.Value, 0, len(replicas))
		for _, id := range replicas {
			ids = append(ids, types.Int32Value(id))
		}
		lists[strconv.Itoa(int(p))] = types.ListValueMust(types.Int32Type, ids)
	}
	return types.MapValueMust(assignmentResult.ElemType, lists)
}

// elements returns the elements of a map. It returns none for null.
func elements(value attr.Value) map[string]attr.Value {
	m, _ := value.(types.Map)
	return m.Elements()
}

// parseID returns the broker ID or partition number in the key of a map. It rejects other spellings
// such as 01, because two keys could then mean the same.
func parseID(key string) (int32, bool) {
	n, err := strconv.ParseInt(key, 10, 32)
	return int32(n), err == nil && n >= 0 && strconv.FormatInt(n, 10) == key
}

// int32Of returns a number that is a whole number from 0 up.
func int32Of(value attr.Value) (int32, bool) {
	number, ok := value.(types.Number)
	if !ok || number.IsNull() || !number.ValueBigFloat().IsInt() {
		return 0, false
	}
	n, _ := number.ValueBigFloat().Int64()
	return int32(n), n >= 0 && n <= math.MaxInt32
}
