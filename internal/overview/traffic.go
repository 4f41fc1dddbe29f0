// SPDX-License-Identifier: MPL-2.0

package overview

import (
	"fmt"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// PartitionID names a partition.
type PartitionID struct {
	Topic  string
	Number int32
}

func (id PartitionID) String() string { return fmt.Sprintf("%s-%d", id.Topic, id.Number) }

// Traffic has the bytes per second that are written to partitions. A partition without an entry has an unknown rate.
type Traffic map[PartitionID]float64

// BrokerTraffic has the bytes per second that a broker writes to all its replicas, and to those that it leads.
type BrokerTraffic struct{ In, AsLeader float64 }

// ByBroker adds up the known rates. A replica that is out of sync counts too, because it has to copy as much.
func (t Traffic) ByBroker(topics []kafkaapi.TopicDescription) map[int32]BrokerTraffic {
	brokers := map[int32]BrokerTraffic{}
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			rate, isKnown := t[PartitionID{topic.Name, p.Partition}]
			if !isKnown {
				continue
			}

			for _, id := range p.Replicas {
				b := brokers[id]
				if b.In += rate; id == p.Leader {
					b.AsLeader += rate
				}
				brokers[id] = b
			}
		}
	}
	return brokers
}

// TrafficMeter measures write rates over successive readings. The zero value is ready to use.
//
// The growth of a leader's log is the bytes that were written to it, whatever the timestamps of the records are, and
// whichever replicas are being copied. Only retention and compaction falsify it. For an interval in which they have
// removed records, the meter multiplies the growth of the end offset by the size of a record.
type TrafficMeter struct {
	// KeepsAll makes the rates cover all readings, and not only those of the last half minute.
	KeepsAll bool

	at   time.Time
	logs map[kafkaapi.Replica]leaderLog
	// intervals are the times between the readings that count, oldest first.
	intervals []interval
}

// leaderLog is the log of a partition's leader in one reading.
type leaderLog struct {
	bytes int64
	kafkaapi.LogRange
	hasRange bool
}

type interval struct {
	start, end time.Time
	// changes has the partitions whose logs have changed, and those that were not measured.
	changes map[PartitionID]change
}

// change is the growth of one log. Of bytes and records, one may be missing.
type change struct {
	bytes, records       int64
	hasBytes, hasRecords bool
}

// Record adds a reading. Only the time, the topics and the log directories of the snapshot count. ranges may lack
// any partition.
func (m *TrafficMeter) Record(s Snapshot, ranges map[kafkaapi.Replica]kafkaapi.LogRange) {
	logs := leaderLogs(s, ranges)
	if m.logs != nil && s.At.After(m.at) {
		m.intervals = append(m.intervals, interval{start: m.at, end: s.At, changes: changesOf(m.logs, logs)})
	}
	m.at, m.logs = s.At, logs

	for !m.KeepsAll && len(m.intervals) > 1 && s.At.Sub(m.intervals[0].start) > rateWindow {
		m.intervals = m.intervals[1:]
	}
}

func leaderLogs(s Snapshot, ranges map[kafkaapi.Replica]kafkaapi.LogRange) map[kafkaapi.Replica]leaderLog {
	sizes, logs := kafkaapi.SizesOf(s.LogDirs), map[kafkaapi.Replica]leaderLog{}
	for _, topic := range s.Topics {
		for _, p := range topic.Partitions {
			leader := kafkaapi.Replica{Topic: topic.Name, Partition: p.Partition, Broker: p.Leader}
			if bytes, isShown := sizes[leader]; isShown {
				offsets, hasRange := ranges[leader]
				logs[leader] = leaderLog{bytes: bytes, LogRange: offsets, hasRange: hasRange}
			}
		}
	}
	return logs
}

// changesOf compares two readings. The logs of two brokers differ, so an interval with a new leader says nothing.
func changesOf(before, after map[kafkaapi.Replica]leaderLog) map[PartitionID]change {
	changes := map[PartitionID]change{}
	for leader := range before {
		if _, isShown := after[leader]; !isShown {
			changes[PartitionID{leader.Topic, leader.Partition}] = change{}
		}
	}

	for leader, now := range after {
		switch was, isShown := before[leader]; {
		case !isShown:
			changes[PartitionID{leader.Topic, leader.Partition}] = change{}
		case was != now:
			changes[PartitionID{leader.Topic, leader.Partition}] = changeOf(was, now)
		}
	}
	return changes
}

func changeOf(was, now leaderLog) change {
	c := change{bytes: now.bytes - was.bytes}
	c.hasBytes = c.bytes >= 0

	if was.hasRange && now.hasRange {
		c.records = now.End - was.End
		c.hasRecords = c.records >= 0 // a re-created topic begins at 0
		c.hasBytes = c.hasBytes && now.Start == was.Start
	}
	return c
}

// Traffic returns the mean rates of the readings that count, or nil before the second reading.
func (m *TrafficMeter) Traffic() Traffic {
	if len(m.intervals) == 0 {
		return nil
	}

	sizes, traffic := m.recordSizes(), Traffic{}
	for leader, log := range m.logs {
		id := PartitionID{leader.Topic, leader.Partition}
		recordSize := sizes.of(id, log)

		var bytes, seconds float64
		for _, i := range m.intervals {
			switch c, hasChanged := i.changes[id]; {
			case !hasChanged:
			case c.hasBytes:
				bytes += float64(c.bytes)
			case c.hasRecords && (recordSize > 0 || c.records == 0):
				bytes += float64(c.records) * recordSize
			default:
				continue
			}
			seconds += i.end.Sub(i.start).Seconds()
		}

		if seconds > 0 {
			traffic[id] = bytes / seconds
		}
	}
	return traffic
}

// recordSizes has the growth of logs, from which the size of a record follows.
type recordSizes struct {
	// ofPartitions and ofTopics have the intervals in which a log has lost no records.
	ofPartitions map[PartitionID]change
	ofTopics     map[string]change
	// ofPurged has the growth in the intervals in which a log has lost records and has not shrunk. DeleteRecords moves
	// the first offset at once, but frees only whole segments. A deleted segment can make this sum too low.
	ofPurged map[PartitionID]change
}

func (m *TrafficMeter) recordSizes() recordSizes {
	sizes := recordSizes{ofPartitions: map[PartitionID]change{}, ofTopics: map[string]change{}, ofPurged: map[PartitionID]change{}}
	for _, i := range m.intervals {
		for id, c := range i.changes {
			switch {
			case c.hasRecords && c.hasBytes:
				sizes.ofPartitions[id], sizes.ofTopics[id.Topic] = sizes.ofPartitions[id].plus(c), sizes.ofTopics[id.Topic].plus(c)
			case c.hasRecords && c.bytes >= 0:
				sizes.ofPurged[id] = sizes.ofPurged[id].plus(c)
			}
		}
	}
	return sizes
}

func (c change) plus(more change) change {
	return change{bytes: c.bytes + more.bytes, records: c.records + more.records}
}

// of returns the bytes of one new record of a partition, or 0 if nothing shows them. The stored records come last,
// because compaction leaves gaps between their offsets, and purged records still count in the size.
func (s recordSizes) of(id PartitionID, log leaderLog) float64 {
	stored := change{bytes: log.bytes, records: log.End - log.Start}
	for _, c := range []change{s.ofPartitions[id], s.ofPurged[id], s.ofTopics[id.Topic], stored} {
		if c.bytes > 0 && c.records > 0 {
			return float64(c.bytes) / float64(c.records)
		}
	}
	return 0
}
