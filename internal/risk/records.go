// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
)

// Records has the facts about the records of a topic.
type Records struct {
	Partitions []Partition
	// Internal says that Kafka keeps its own data in the topic.
	Internal bool
	// Groups are those with an offset for the topic, or with members that read it.
	Groups []Group
	// MarkersNotRead says that Partition.EndsWithMarker is unknown.
	MarkersNotRead bool

	// NotRead says why offsets or needed sizes are unknown, and GroupsNotRead why groups may be missing. Both
	// have the remedy, and are empty if everything was read.
	NotRead, GroupsNotRead Reason
}

// Partition has the facts about one partition.
type Partition struct {
	ID       int32
	Replicas []int32
	Offline  bool
	// Start is the offset of the first record, and End the one after the last.
	Start, End int64
	// Kept is the offset of the first record that is at most as old as Loss.MaxAge at this partition, -1 if there is none.
	Kept int64
	// KeptSoon is Kept for Loss.MaxAgeSoon.
	KeptSoon int64
	// Recent is the offset of the first record that was at most CommitDelay old when the groups were read, -1 if that
	// is unknown or there is none.
	Recent int64
	// Local is the offset of the first record on the leader's disk, -1 if it is unknown. Records before it are only in
	// tiered storage.
	Local int64
	// Bytes is the size of the largest replica, -1 if it is unknown. See Records.WithTieredSizes.
	Bytes int64
	// EndsWithMarker says that the last offset is the end of a transaction, and no record.
	EndsWithMarker bool
}

// Count returns the number of offsets in use. Compaction and transactions leave gaps, so there may be fewer records.
func (r Records) Count() int64 {
	var count int64
	for _, p := range r.Partitions {
		count += max(p.End-p.Start, 0)
	}
	return count
}

// only returns the facts about the records before an offset in each partition, with their share of its size.
func (r Records) only(end func(Partition) int64) Records {
	all := r.Partitions
	r.Partitions = nil
	for _, p := range all {
		cut := min(end(p), p.End)
		if cut <= p.Start {
			continue
		}
		if p.Bytes > 0 {
			p.Bytes = int64(float64(p.Bytes) * float64(cut-p.Start) / float64(p.End-p.Start))
		}
		p.End = cut
		r.Partitions = append(r.Partitions, p)
	}
	return r
}

// amount returns "up to 1,204,311 records (about 3.2 GiB)".
func (r Records) amount() string {
	text := "up to " + display.Count(r.Count(), "record")

	var bytes int64
	for _, p := range r.Partitions {
		if p.Bytes < 0 {
			return text
		}
		bytes += p.Bytes
	}
	return fmt.Sprintf("%s (about %s)", text, display.Bytes(bytes))
}

// HasRemote reports whether some records are known to be only in tiered storage.
func (r Records) HasRemote() bool {
	return slices.ContainsFunc(r.Partitions, func(p Partition) bool { return p.Local > p.Start })
}

// WithTieredSizes returns the records with sizes that include tiered storage. Brokers report only local sizes, so it
// takes the other records to be as large as those in the leaders' logs. Without any, the size is unknown.
func (r Records) WithTieredSizes(logs []history.Log) Records {
	sizes := make(map[int32]float64, len(logs))
	for i, size := range history.RecordSizes(logs) {
		sizes[logs[i].Partition] = size
	}

	r.Partitions = slices.Clone(r.Partitions)
	for i, p := range r.Partitions {
		switch size, isRead := sizes[p.ID]; {
		case p.End == p.Start || p.Local >= 0 && p.Local <= p.Start:
		case p.Local < 0 || !isRead:
			r.Partitions[i].Bytes = -1
		default:
			r.Partitions[i].Bytes = int64(history.Log{Start: p.Start, End: p.End}.BytesFrom(p.Start, size))
		}
	}
	return r
}
