// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
)

// RecentWindow is how long a record counts as recent.
const RecentWindow = time.Hour

// Writes has the facts about the latest records of a topic. Kafka does not say when it received a record. It has
// only timestamps, which producers may set as they like.
type Writes struct {
	// Partitions are those that could be read, and NotRead says why others are missing, with the remedy.
	Partitions []PartitionWrites
	NotRead    Reason
	// At is the time of the reading.
	At time.Time
	// Delay is the time from the lookup of PartitionWrites.FirstRecent to At. RecentWindow counts from that lookup.
	Delay time.Duration
	// SizesNotRead says why PartitionWrites.Bytes may be missing, with the remedy.
	SizesNotRead Reason
}

// Logs has the logs of a topic on their leaders. NotRead says why some are missing, with the remedy.
type Logs struct {
	Partitions []history.Log
	NotRead    Reason
}

// WithSizes returns a copy with the bytes of each partition, and with the offsets that they belong to.
func (w Writes) WithSizes(logs Logs) Writes {
	byID := make(map[int32]history.Log, len(logs.Partitions))
	for _, log := range logs.Partitions {
		byID[log.Partition] = log
	}

	w.Partitions, w.SizesNotRead = slices.Clone(w.Partitions), logs.NotRead
	for i, p := range w.Partitions {
		if log, isRead := byID[p.ID]; isRead {
			p.Start, p.Local, p.End, p.Bytes = log.Start, log.Local, max(p.End, log.End), log.Bytes
			w.Partitions[i] = p
		}
	}
	return w
}

// observed has the facts about one partition, and the time at which they were read.
type observed struct {
	PartitionWrites
	readAt time.Time
	delay  time.Duration
	// recordSize is the partition's element of history.RecordSizes.
	recordSize float64
}

func (w Writes) observe() []observed {
	logs := make([]history.Log, len(w.Partitions))
	for i, p := range w.Partitions {
		logs[i] = p.log()
	}

	all := make([]observed, len(logs))
	for i, size := range history.RecordSizes(logs) {
		all[i] = observed{PartitionWrites: w.Partitions[i], readAt: w.At, delay: w.Delay, recordSize: size}
	}
	return all
}

func (p observed) writes() Writes {
	return Writes{Partitions: []PartitionWrites{p.PartitionWrites}, At: p.readAt, Delay: p.delay}
}

// hidesRecordSize reports whether the partition may be in use, and no local record of the topic shows a size.
func (p observed) hidesRecordSize() bool {
	return p.recordSize == history.Unknown && p.isOnlyRemote() && p.writes().MaybeRecent()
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
	// Producers are the idempotent ones. They are read only if RecordLimits.NeedProducers names the partition.
	// ProducersNotRead says that this has failed.
	Producers        []Producer
	ProducersNotRead bool
	// Local is that of history.Log.
	Local int64
	// Bytes is the size on the leader's disk, 0 if it is unknown. Writes.WithSizes sets it.
	Bytes int64
}

// isOnlyRemote reports whether the partition has records, and all of them only in tiered storage.
func (p PartitionWrites) isOnlyRemote() bool { return p.Local > p.Start && p.Local >= p.End }

func (p PartitionWrites) log() history.Log {
	return history.Log{Partition: p.ID, Start: p.Start, Local: p.Local, End: p.End, Bytes: p.Bytes}
}

// Producer has the last timestamp of a producer in a partition, and the number of its records there.
type Producer struct {
	Last    time.Time
	Records int64
	// IsTransactional says that it has begun or ended a transaction there.
	IsTransactional bool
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
	return w.Recent() || w.NotRead.IsSet() ||
		slices.ContainsFunc(w.Partitions, func(p PartitionWrites) bool { return !p.FirstRecent.Time.IsZero() })
}

// LastWrite completes "The topic got a record" for a Recent topic: "2 minutes ago".
func (w Writes) LastWrite() string {
	hidesLast := func(p PartitionWrites) bool { return !p.FirstRecent.Time.IsZero() && !w.isRecent(p.Newest.Time) }

	switch age := w.At.Sub(w.last()); {
	case age < -time.Second:
		return "with a timestamp " + roughly(-age) + " ahead"
	case w.NotRead.IsSet() || slices.ContainsFunc(w.Partitions, hidesLast):
		return "in the last hour"
	default:
		return roughly(age) + " ago"
	}
}

// isRecent reports whether a timestamp is no older than the cut-off that the brokers got, and at most RecentWindow ahead.
// On a busy topic, the first such record is older than RecentWindow by the time they have answered.
func (w Writes) isRecent(at time.Time) bool {
	age := w.At.Sub(at)
	return !at.IsZero() && age <= RecentWindow+w.Delay && age >= -RecentWindow
}

// last returns the highest known timestamp that is recent, or the zero time.
func (w Writes) last() time.Time {
	var last time.Time
	for _, p := range w.Partitions {
		for _, at := range []time.Time{p.FirstRecent.Time, p.Newest.Time} {
			if w.isRecent(at) && at.After(last) {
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
