// SPDX-License-Identifier: MPL-2.0

package overview

import (
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Broker 2 copies partitions of 600 bytes from broker 1. The size of partition 2 is unknown.
func TestMeter(t *testing.T) {
	type sizes = map[int32]int64
	dirs := func(broker int32, of sizes) kafkaapi.BrokerLogDirs {
		return kafkaapi.BrokerLogDirs{Broker: broker, Dirs: []kafkaapi.LogDir{{Sizes: map[string]sizes{"orders": of}}}}
	}
	orders := kafkaapi.TopicDescription{Name: "orders", Partitions: []kafkaapi.PartitionDescription{{Leader: 1}, {Partition: 1, Leader: 1}}}

	var meter Meter
	for _, step := range []struct {
		name   string
		second int64
		moving []int32
		copied sizes
		want   string
	}{
		{"first reading", 0, []int32{0}, sizes{0: 400}, "Moving 1 partition: 400 B of 600 B copied"},
		{"rate", 10, []int32{0}, sizes{0: 500}, "Moving 1 partition: 500 B of 600 B copied, 10 B/s, about 10s left"},
		{"next partition", 20, []int32{1}, sizes{0: 600, 1: 0}, "Moving 1 partition: 0 B of 600 B copied, 10 B/s, about 1m0s left"},
		{"no estimate", 30, []int32{1, 2}, sizes{1: 100}, "Moving 2 partitions (1 of unknown size): 100 B of 600 B copied, 10 B/s"},
		{"stalled", 90, []int32{1}, sizes{1: 100}, "Moving 1 partition: 100 B of 600 B copied, 0 B/s"},
		{"no sizes", 95, []int32{2}, nil, "Moving 1 partition of unknown size"},
		{"done", 100, nil, nil, "No reassignment is in progress"},
		{"after a pause", 110, []int32{0}, nil, "Moving 1 partition: 0 B of 600 B copied"},
	} {
		s := Snapshot{
			At:      time.Unix(step.second, 0),
			Topics:  []kafkaapi.TopicDescription{orders},
			LogDirs: []kafkaapi.BrokerLogDirs{dirs(1, sizes{0: 600, 1: 600}), dirs(2, step.copied)},
		}
		for _, p := range step.moving {
			s.Moving = kafkaapi.SetPartition(s.Moving, "orders", p, kafkaapi.Reassignment{Adding: []int32{2}})
		}

		if _, got := meter.Measure(s); got.String() != step.want {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
}
