// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

type (
	object = map[string]any
	list   = []any
)

func ids(n ...int64) list {
	out := list{}
	for _, id := range n {
		out = append(out, id)
	}
	return out
}

// racks are three brokers in three racks.
var racks = object{"1": "a", "2": "b", "3": "c"}

func TestFunctions(t *testing.T) {
	provider := acctest.New(t, nil).Start()
	for name, c := range map[string]struct {
		function  string
		arguments []any
		want      any
	}{
		"spread": {"spread_replicas", []any{3, 2, racks}, object{"0": ids(1, 2), "1": ids(2, 3), "2": ids(3, 1)}},
		"spread, no racks": {
			"spread_replicas", []any{2, 1, object{"1": nil, "2": ""}}, object{"0": ids(1), "1": ids(2)},
		},
		"rebalance an even assignment": {"rebalance", []any{object{"0": ids(1, 2), "1": ids(2, 1)}, object{"1": nil, "2": nil}}, object{"0": ids(1, 2), "1": ids(2, 1)}},
		"rebalance for a new broker":   {"rebalance", []any{object{"0": ids(1), "1": ids(2), "2": ids(1)}, racks}, object{"0": ids(3), "1": ids(2), "2": ids(1)}},
		"replace":                      {"replace_broker", []any{object{"0": ids(1, 2), "1": ids(3, 1)}, 1, 4}, object{"0": ids(4, 2), "1": ids(3, 4)}},
		"replace a broker that has no replicas": {
			"replace_broker", []any{object{"0": ids(1, 2)}, 3, 4}, object{"0": ids(1, 2)},
		},
		"check a good assignment": {"check_assignment", []any{object{"0": ids(1, 2), "1": ids(3, 1)}, racks}, list{}},
		"check a bad assignment": {
			"check_assignment", []any{object{"0": ids(1, 1), "1": ids(7, 1)}, racks},
			list{
				"Broker 1 is listed twice. Partition 0 can have only one replica on each broker.",
				"Broker 7 does not exist. Partition 1 lists it, but the cluster's brokers are [1, 2, 3]. Use one of these, or start the broker first.",
			},
		},
		"check an assignment with a gap": {
			"check_assignment", []any{object{"0": ids(1), "2": ids(2)}, racks},
			list{"Invalid assignment: partition 1 is missing; the keys of an assignment are all partition numbers from 0 up."},
		},
		"balance a cluster": {
			"rebalance_cluster", []any{object{
				"large": object{"assignment": object{"0": ids(1)}, "sizes": object{"0": 5e9}},
				"small": object{"assignment": object{"0": ids(1), "1": ids(1)}, "sizes": object{"0": 2.5e9, "1": 2.5e9}},
			}, object{"1": nil, "2": nil}},
			object{"large": object{"0": ids(2)}, "small": object{"0": ids(1), "1": ids(1)}},
		},
		"empty a broker, with unknown sizes": {
			"rebalance_cluster", []any{object{
				"a": object{"assignment": object{"0": ids(1), "1": ids(3)}, "sizes": nil},
				"b": object{"assignment": object{"0": ids(2)}, "sizes": object{"0": nil}},
			}, object{"1": nil, "2": nil}},
			object{"a": object{"0": ids(1), "1": ids(2)}, "b": object{"0": ids(2)}},
		},
		"encode": {
			"reassignment_json_encode", []any{object{"b": object{"10": ids(2, 1), "9": ids(1)}, "a.b": object{"0": ids(3)}}},
			`{"version":1,"partitions":[{"topic":"a.b","partition":0,"replicas":[3]},{"topic":"b","partition":9,"replicas":[1]},{"topic":"b","partition":10,"replicas":[2,1]}]}`,
		},
		"encode nothing": {"reassignment_json_encode", []any{object{}}, `{"version":1,"partitions":[]}`},
		"decode": {
			"reassignment_json_decode",
			[]any{`{"partitions":[{"topic":"a","partition":1,"replicas":[3,1],"log_dirs":["any","/data"]},{"topic":"a","partition":0,"replicas":[2]}],"version":1}`},
			object{"a": object{"0": ids(2), "1": ids(3, 1)}},
		},
		"decode without a version": {
			"reassignment_json_decode",
			[]any{`{"partitions":[{"topic":"a","partition":0,"replicas":[2]}]}`},
			object{"a": object{"0": ids(2)}},
		},
		"decode the output of --execute": {
			"reassignment_json_decode",
			[]any{"Current partition replica assignment\n\n{\"version\":1,\"partitions\":[{\"topic\":\"a\",\"partition\":0,\"replicas\":[2]}]}\n\nSave this to use as the --reassignment-json-file option during rollback\n"},
			object{"a": object{"0": ids(2)}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := provider.Call(c.function, c.arguments...)
			if err != nil || !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %v, %v, want %v", got, err, c.want)
			}
		})
	}
}

// Each bad argument is an error about its parameter.
func TestBadArguments(t *testing.T) {
	provider := acctest.New(t, nil).Start()
	good := object{"0": ids(1, 2)}
	topic := func(assignment any) object { return object{"orders": object{"assignment": assignment}} }
	sized := func(sizes any) object {
		return object{"orders": object{"assignment": object{"0": ids(1)}, "sizes": sizes}}
	}
	for _, c := range []struct {
		function        string
		arguments       []any
		parameter, want string
	}{
		{"spread_replicas", []any{0, 1, racks}, "partitions", "partitions is 0"},
		{"spread_replicas", []any{1.5, 1, racks}, "partitions", "partitions is 1.5"},
		{"spread_replicas", []any{250001, 1, racks}, "partitions", "from 1 to 250000"},
		{
			"spread_replicas", []any{200001, 5, object{"1": nil, "2": nil, "3": nil, "4": nil, "5": nil}},
			"replication_factor", "1000005 replicas, and the maximum is 1000000",
		},
		{"spread_replicas", []any{1, 4, racks}, "replication_factor", "replication_factor is 4, and has to be a number from 1 to 3, the number of brokers"},
		{"spread_replicas", []any{1, -1, racks}, "replication_factor", "replication_factor is -1"},
		{"spread_replicas", []any{1, 1, object{}}, "brokers", "brokers is empty"},
		{"spread_replicas", []any{1, 1, object{"01": "a"}}, "brokers", `"01" is not a broker ID`},
		{"spread_replicas", []any{1, 1, nil}, "brokers", "null"},
		{"rebalance", []any{object{}, racks}, "assignment", "at least one partition"},
		{"rebalance", []any{object{"0": ids()}, racks}, "assignment", "no partition has replicas"},
		{"rebalance", []any{object{"a": ids(1)}, racks}, "assignment", `"a" is not a partition number`},
		{"rebalance", []any{object{"1": ids(1)}, racks}, "assignment", "partition 0 is missing"},
		{"rebalance", []any{object{"0": nil}, racks}, "assignment", "partition 0 are null"},
		{"rebalance", []any{object{"0": list{nil}}, racks}, "assignment", "partition 0 lists <null>, which is not a broker ID"},
		{"rebalance", []any{object{"0": list{1.5}}, racks}, "assignment", "partition 0 lists 1.5"},
		{"rebalance", []any{object{"0": list{5e9}}, racks}, "assignment", "partition 0 lists 5000000000"},
		{"rebalance", []any{good, object{"1": "a"}}, "brokers", "partition 0 needs 2 replicas on different brokers, and only 1 broker can hold them: [1]"},
		{"rebalance", []any{good, object{"b-1": "a"}}, "brokers", `"b-1" is not a broker ID`},
		{"replace_broker", []any{object{"7": ids(1)}, 1, 2}, "assignment", "partition 0 is missing"},
		{"replace_broker", []any{good, -1, 3}, "old", "old is -1"},
		{"replace_broker", []any{good, 1, 2.5}, "new", "new is 2.5"},
		{"replace_broker", []any{good, 1, 2}, "new", "partition 0 has replicas on broker 1 and on broker 2: one cannot replace the other"},
		{"check_assignment", []any{good, object{"": "a"}}, "brokers", `"" is not a broker ID`},
		{"rebalance_cluster", []any{object{"orders": nil}, racks}, "topics", "topic orders: it is null"},
		{"rebalance_cluster", []any{topic(nil), racks}, "topics", "topic orders: its assignment is null"},
		{"rebalance_cluster", []any{sized(object{"0": -5}), racks}, "topics", "topic orders: the size of partition 0 is -5"},
		{"rebalance_cluster", []any{sized(object{"0": 1.5}), racks}, "topics", "topic orders: the size of partition 0 is 1.5"},
		{"rebalance_cluster", []any{sized(object{"7": 1}), racks}, "topics", `topic orders: sizes has the key "7"`},
		{"rebalance_cluster", []any{topic(object{"1": ids(1)}), racks}, "topics", "topic orders: partition 0 is missing"},
		{"rebalance_cluster", []any{topic(object{"0": ids()}), racks}, "topics", "topic orders: partition 0 has no replicas"},
		{"rebalance_cluster", []any{topic(good), object{"1": "a"}}, "brokers", "topic orders: partition 0 needs 2 replicas"},
		{"rebalance_cluster", []any{topic(good), object{"x": "a"}}, "brokers", `"x" is not a broker ID`},
		{"reassignment_json_encode", []any{object{"orders": object{"x": ids(1)}}}, "assignments", `topic orders: "x" is not a partition number`},
		{"reassignment_json_encode", []any{object{"orders": object{"0": ids(1, 1)}}}, "assignments", "topic orders: Broker 1 is listed twice"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[1,null]}]}`}, "json", "topic a: partition 0 has null"},
		{"reassignment_json_decode", []any{"Heading\n{\"partitions\":[\n{},]}"}, "json", "line 3, column 4"},
		{"reassignment_json_decode", []any{`{"partitions":[{"replicas":["1"]}]}`}, "json", `line 1, column 31: "partitions.0.replicas.0" needs a whole number`},
		{"reassignment_json_decode", []any{`{"partitions":[{"topic":"a\n::error::b"}]}`}, "json", "topic a ::error::b"},
		{"reassignment_json_decode", []any{""}, "json", "no JSON object"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[`}, "json", "the text ends too early"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":"all"}`}, "json", "not the JSON of kafka-reassign-partitions.sh"},
		{"reassignment_json_decode", []any{`{"version":1,"topics":[{"topic":"a"}]}`}, "json", `no "partitions"`},
		{"reassignment_json_decode", []any{`{"version":2,"partitions":[]}`}, "json", "version 2"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[]} {"version":1,"partitions":[]}`}, "json", "more than one JSON object"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[1]},{"topic":"a","partition":0,"replicas":[2]}]}`}, "json", "topic a: partition 0 is listed twice"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[]}]}`}, "json", "topic a: Partition 0 has no replicas"},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[{"topic":"a","replicas":[1]}]}`}, "json", `topic a: "partition" is missing`},
		{"reassignment_json_decode", []any{`{"version":1,"partitions":[{"partition":0,"replicas":[1]}]}`}, "json", `no "topic"`},
	} {
		_, err := provider.Call(c.function, c.arguments...)
		var failed *acctest.FunctionError
		if !errors.As(err, &failed) || failed.Parameter != c.parameter || !strings.Contains(failed.Text, c.want) || strings.HasSuffix(failed.Text, ".") {
			t.Errorf("%s(%v): got %v, want an error about %s with %q", c.function, c.arguments, err, c.parameter, c.want)
		}
	}
}
