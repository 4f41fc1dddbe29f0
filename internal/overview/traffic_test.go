// SPDX-License-Identifier: MPL-2.0

package overview

import (
	"maps"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// logState is the log of the leader of orders-0 in one reading. A negative end means that the offsets were not read.
type logState struct {
	leader            int32
	bytes, start, end int64
}

// measure reads a partition on the brokers 1 and 2 once a second. The follower copies a gigabyte each time.
func measure(states ...logState) (*TrafficMeter, Snapshot) {
	meter, s := &TrafficMeter{}, Snapshot{}
	for i, state := range states {
		sizeOn := func(broker int32, bytes int64) kafkaapi.BrokerLogDirs {
			return kafkaapi.BrokerLogDirs{Broker: broker, Dirs: []kafkaapi.LogDir{{Sizes: kafkaapi.SetPartition(nil, "orders", 0, bytes)}}}
		}
		partition := kafkaapi.PartitionDescription{Leader: state.leader, Replicas: []int32{1, 2}}
		s = Snapshot{
			At:      time.Unix(int64(i), 0),
			Topics:  []kafkaapi.TopicDescription{{Name: "orders", Partitions: []kafkaapi.PartitionDescription{partition}}},
			LogDirs: []kafkaapi.BrokerLogDirs{sizeOn(state.leader, state.bytes), sizeOn(3-state.leader, int64(i)<<30)},
		}

		ranges := map[kafkaapi.Replica]kafkaapi.LogRange{}
		if state.end >= 0 {
			ranges[kafkaapi.Replica{Topic: "orders", Broker: state.leader}] = kafkaapi.LogRange{Start: state.start, End: state.end}
		}
		meter.Record(s, ranges)
	}
	return meter, s
}

func TestWriteRates(t *testing.T) {
	const unknown = -1

	for name, c := range map[string]struct {
		states []logState
		want   float64
	}{
		"one reading":          {[]logState{{1, 100, 0, 10}}, unknown},
		"idle":                 {[]logState{{1, 100, 0, 10}, {1, 100, 0, 10}}, 0},
		"growing":              {[]logState{{1, 100, 0, 10}, {1, 300, 0, 20}, {1, 300, 0, 20}}, 100},
		"without offsets":      {[]logState{{1, 100, 0, -1}, {1, 300, 0, -1}, {1, 50, 0, -1}}, 200},
		"shrunk, no offsets":   {[]logState{{1, 100, 0, -1}, {1, 50, 0, -1}}, unknown},
		"retention":            {[]logState{{1, 1000, 0, 100}, {1, 500, 70, 120}}, 200},
		"retention, same size": {[]logState{{1, 1000, 0, 100}, {1, 1000, 20, 120}}, 200},
		"retention, idle":      {[]logState{{1, 1000, 0, 100}, {1, 0, 100, 100}}, 0},
		"compaction":           {[]logState{{1, 1000, 0, 9000}, {1, 1200, 0, 9020}, {1, 400, 0, 9060}}, 300},
		"a new leader":         {[]logState{{1, 100, 0, 10}, {2, 9000, 0, 20}, {2, 9100, 0, 30}}, 100},
		"re-created":           {[]logState{{1, 1000, 0, 100}, {1, 10, 0, 1}}, unknown},
	} {
		meter, _ := measure(c.states...)
		got, isKnown := meter.Traffic()[PartitionID{"orders", 0}]
		if !isKnown {
			got = unknown
		}
		if got != c.want {
			t.Errorf("%s: %v bytes per second, want %v", name, got, c.want)
		}
	}
}

// DeleteRecords moves the first offset, and the deleted records stay in the size of the log until their segment goes.
func TestWriteRatesOfPurgedLogs(t *testing.T) {
	for name, c := range map[string]struct {
		states []logState
		want   float64
	}{
		"in every interval":     {[]logState{{1, 9000, 898, 900}, {1, 9100, 908, 910}, {1, 9400, 938, 940}}, 200},
		"a segment goes":        {[]logState{{1, 9000, 898, 900}, {1, 9100, 908, 910}, {1, 50, 938, 940}}, 200},
		"offsets that lag":      {[]logState{{1, 9000, 898, 900}, {1, 9200, 900, 901}, {1, 9200, 918, 920}}, 100},
		"no record is left":     {[]logState{{1, 9000, 900, 900}, {1, 9100, 910, 910}}, 100},
		"an exact interval":     {[]logState{{1, 9000, 0, 900}, {1, 9100, 0, 910}, {1, 9110, 29, 940}}, 200},
		"shrunk in all of them": {[]logState{{1, 9000, 0, 900}, {1, 8000, 120, 920}, {1, 7000, 240, 940}}, 200},
	} {
		meter, _ := measure(c.states...)
		if got := meter.Traffic()[PartitionID{"orders", 0}]; got != c.want {
			t.Errorf("%s: %v bytes per second, want %v", name, got, c.want)
		}
	}
}

// Other producers may write the other partitions, with other sizes.
func TestPurgedLogComesBeforeItsTopic(t *testing.T) {
	purged, other := PartitionID{"orders", 0}, PartitionID{"orders", 1}
	meter := TrafficMeter{intervals: []interval{{changes: map[PartitionID]change{
		purged: {bytes: 100, records: 10, hasRecords: true},
		other:  {bytes: 500, records: 10, hasRecords: true, hasBytes: true},
	}}}}

	sizes := meter.recordSizes()
	if own, ofTopic := sizes.of(purged, leaderLog{}), sizes.of(PartitionID{"orders", 2}, leaderLog{}); own != 10 || ofTopic != 50 {
		t.Errorf("A record has %v bytes in the purged log, and %v in one without growth", own, ofTopic)
	}
}

func TestRatesAreThoseOfTheLastHalfMinute(t *testing.T) {
	states := []logState{{1, 0, 0, 0}}
	for i := range int64(40) {
		states = append(states, logState{1, 1e9 + 100*i, 0, 1 + i})
	}

	meter, s := measure(states...)
	want := map[int32]BrokerTraffic{1: {In: 100, AsLeader: 100}, 2: {In: 100}}
	if got := meter.Traffic().ByBroker(s.Topics); !maps.Equal(got, want) {
		t.Errorf("The brokers have %v", got)
	}
}

func TestCopiesAreNoTraffic(t *testing.T) {
	meter, s := measure(logState{1, 100, 0, -1}, logState{1, 100, 0, 10})
	if got := meter.Traffic().ByBroker(s.Topics); !maps.Equal(got, map[int32]BrokerTraffic{1: {}, 2: {}}) {
		t.Errorf("A partition whose follower catches up has the traffic %v", got)
	}
}
