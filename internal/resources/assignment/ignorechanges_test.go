// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

func TestUnmet(t *testing.T) {
	l := layout{
		replicas: placement.Assignment{{1, 2}, {2, 1}},
		brokers:  []kafkaapi.Broker{{ID: 1, Rack: "a"}, {ID: 2, Rack: "a"}, {ID: 3, Rack: "b"}},
	}
	for name, c := range map[string]struct {
		declared declaration
		want     string
	}{
		"nothing declared": {declaration{}, ""},
		"all met":          {declaration{partitions: 2, replicationFactor: 2, brokers: []int32{1, 2, 3}}, ""},
		"more partitions":  {declaration{partitions: 3}, "partitions"},
		"fewer replicas":   {declaration{replicationFactor: 1}, "replication_factor"},
		"other brokers":    {declaration{brokers: []int32{2, 3}}, "placement"},
		"too few brokers":  {declaration{brokers: []int32{3}}, "placement"},
		"spread racks":     {declaration{racks: placement.RacksSpread}, "placement"},
	} {
		if got := strings.Join(l.unmet("orders", c.declared), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
