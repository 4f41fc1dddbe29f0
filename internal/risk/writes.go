// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// RecentWindow is how long a record counts as recent.
const RecentWindow = time.Hour

// Writes has the facts about the latest records of a topic. Kafka does not say when it received a record. It has
// only timestamps, which producers may set as they like.
type Writes struct {
	// Partitions are those that could be read, and NotRead says why others are missing, with the remedy.
	Partitions []PartitionWrites
	NotRead    string
	// At is the time of the reading.
	At time.Time
	// SizesNotRead says why PartitionWrites.Bytes may be missing, with the remedy.
	SizesNotRead string
}

// WithSizes returns a copy with the bytes of each partition, and the reason why some may be missing.
func (w Writes) WithSizes(bytes map[int32]int64, notRead string) Writes {
	w.Partitions, w.SizesNotRead = slices.Clone(w.Partitions), notRead
	for i, p := range w.Partitions {
		w.Partitions[i].Bytes = bytes[p.ID]
	}
	return w
}

// PartitionWrites has the facts about one partition.
type PartitionWrites struct {
	ID, Leader int32
	// Start is the offset of the first record, and End the one after the last.
	Start, End int64
	// FirstRecent is the first record whose timestamp is in RecentWindow or in the future.
	FirstRecent Stamp
	// Newest is the first record with the highest timestamp. Brokers before Kafka 3.0 do not report it.
	Newest Stamp
	// Producers are the idempotent ones. They are read only if NeedsProducers says so, and if the principal may.
	Producers []Producer
	// Bytes is the size of the largest replica, 0 if it is unknown. Writes.WithSizes sets it.
	Bytes int64
}

// leastRecordSize returns a size that the stored records certainly have on average. After DeleteRecords, which Kafka
// Streams sends all the time, the first segment still has the bytes of records before the start offset.
func (p PartitionWrites) leastRecordSize(segmentBytes int64) int64 {
	least := p.Bytes / max(p.End, 1)
	if segmentBytes > 0 {
		least = max(least, (p.Bytes-segmentBytes)/max(p.End-p.Start, 1))
	}
	return least
}

// Producer has the last timestamp of a producer in a partition, and the number of its records there.
type Producer struct {
	Last    time.Time
	Records int64
}

// Stamp is the place and the timestamp of a record. Its zero value stands for no record.
type Stamp struct {
	Offset int64
	Time   time.Time
}

// Recent reports whether the topic got a record in the last hour. A timestamp that is more than an hour ahead does
// not show that.
func (w Writes) Recent() bool { return !w.last().IsZero() }

// MaybeRecent reports whether the topic is Recent, or the facts leave a doubt: a partition was not read, or a
// timestamp far in the future hides later ones.
func (w Writes) MaybeRecent() bool {
	return w.Recent() || w.NotRead != "" ||
		slices.ContainsFunc(w.Partitions, func(p PartitionWrites) bool { return !p.FirstRecent.Time.IsZero() })
}

// LastWrite completes "The topic got a record" for a Recent topic: "2 minutes ago".
func (w Writes) LastWrite() string {
	age := w.At.Sub(w.last())
	if age < -time.Second {
		return "with a timestamp " + roughly(-age) + " ahead"
	}
	return roughly(age) + " ago"
}

// last returns the highest known timestamp within RecentWindow of now, or the zero time.
func (w Writes) last() time.Time {
	var last time.Time
	for _, p := range w.Partitions {
		for _, at := range []time.Time{p.FirstRecent.Time, p.Newest.Time} {
			if w.At.Sub(at).Abs() <= RecentWindow && !at.IsZero() && at.After(last) {
				last = at
			}
		}
	}
	return last
}

// roughly returns a duration in its largest unit: "3 hours".
func roughly(d time.Duration) string {
	for _, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute} {
		if d >= unit {
			return display.Duration(d.Round(unit).Milliseconds())
		}
	}
	return display.Duration(max(d.Round(time.Second), time.Second).Milliseconds())
}
