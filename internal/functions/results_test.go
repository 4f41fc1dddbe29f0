// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"fmt"
	"reflect"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// brokersGen draws brokers that all have a rack, or none.
func brokersGen(from, to int) *rapid.Generator[object] {
	return rapid.Custom(func(t *rapid.T) object {
		names := rapid.SampledFrom([][]any{{nil}, {"a", "b"}, {"a", "b", "c"}}).Draw(t, "racks")
		brokers := object{}
		for i := range rapid.IntRange(from, to).Draw(t, "brokers") {
			brokers[strconv.Itoa(i*7)] = rapid.SampledFrom(names).Draw(t, "rack")
		}
		return brokers
	})
}

// check_assignment finds nothing wrong with the result of any function.
func TestResultsPassCheckAssignment(t *testing.T) {
	provider := acctest.New(t, nil).Start()
	rapid.Check(t, func(t *rapid.T) {
		call := func(name string, arguments ...any) any {
			t.Helper()
			result, err := provider.Call(name, arguments...)
			if err != nil {
				t.Fatalf("%s(%v): %v", name, arguments, err)
			}
			return result
		}
		check := func(assignment any, brokers object) any {
			t.Helper()
			if faults := call("check_assignment", assignment, brokers); !reflect.DeepEqual(faults, list{}) {
				t.Fatalf("%v on %v: %v", assignment, brokers, faults)
			}
			return assignment
		}
		replicas := rapid.IntRange(1, 3).Draw(t, "replicas")
		before, after := brokersGen(replicas, 7).Draw(t, "before"), brokersGen(replicas, 7).Draw(t, "after")
		topics, assignments := object{}, object{}
		for i := range rapid.IntRange(1, 4).Draw(t, "topics") {
			name, partitions := fmt.Sprint("topic-", i), rapid.IntRange(1, 8).Draw(t, "partitions")
			assignment := check(call("spread_replicas", partitions, replicas, before), before)
			check(call("rebalance", assignment, after), after)

			renamed := object{"1000": before["0"]}
			for id, rack := range before {
				if id != "0" {
					renamed[id] = rack
				}
			}
			check(call("replace_broker", assignment, 0, 1000), renamed)

			sizes := object{}
			for p := range partitions {
				sizes[strconv.Itoa(p)] = rapid.Int64Range(0, 1e12).Draw(t, "size")
			}
			topics[name], assignments[name] = object{"assignment": assignment, "sizes": sizes}, assignment
		}
		balanced, _ := call("rebalance_cluster", topics, after).(object)
		if len(balanced) != len(topics) {
			t.Fatalf("%d of %d topics", len(balanced), len(topics))
		}
		for _, assignment := range balanced {
			check(assignment, after)
		}
		if decoded := call("reassignment_json_decode", call("reassignment_json_encode", assignments)); !reflect.DeepEqual(decoded, any(assignments)) {
			t.Fatalf("%v was encoded and decoded to %v", assignments, decoded)
		}
	})
}
