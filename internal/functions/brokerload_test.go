// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestBrokerLoad(t *testing.T) {
	provider := acctest.New(t, nil).Start()
	topics := object{
		"a": object{"assignment": object{"0": ids(1, 2), "1": ids(2, 3)}, "sizes": object{"0": 100, "1": 10}},
		"b": object{"assignment": object{"0": ids(2)}, "sizes": nil},
	}
	load := func(replicas, leaders, bytes int64) object {
		return object{"replicas": replicas, "leaders": leaders, "bytes": bytes}
	}

	got, err := provider.Call("broker_load", topics, object{"a": object{"0": ids(2, 4), "2": ids(4, 3)}})
	want := object{
		"1": object{"before": load(1, 1, 100), "after": load(0, 0, 0), "bytes_to_copy": int64(0)},
		"2": object{"before": load(3, 2, 110), "after": load(3, 3, 110), "bytes_to_copy": int64(0)},
		"3": object{"before": load(1, 0, 10), "after": load(2, 0, 10), "bytes_to_copy": int64(0)},
		"4": object{"before": load(0, 0, 0), "after": load(2, 1, 100), "bytes_to_copy": int64(100)},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}

	for want, assignments := range map[string]object{
		"topic c is not in topics":          {"c": object{"0": ids(1)}},
		"topic b: partition 1 is missing":   {"b": object{"2": ids(1)}},
		"topic b: Broker 1 is listed twice": {"b": object{"0": ids(1, 1)}},
		`topic b: "x" is not a partition`:   {"b": object{"x": ids(1)}},
	} {
		_, err := provider.Call("broker_load", topics, assignments)
		if err == nil || !strings.Contains(err.Error(), `"assignments" parameter: `+want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
