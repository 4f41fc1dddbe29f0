// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"slices"
	"time"
)

// records is how many a partition has.
const records = 20

type topic struct {
	name       string
	partitions []partition
}

// partition is led by its first replica. Half of its records are new, and the others are the oldest.
type partition struct {
	replicas []int32
	// offline are the replicas that are not in sync. One that only lags would look like the end of a move, for which the
	// provider waits.
	offline     []int32
	oldest      time.Duration
	recordBytes int64
}

func (p partition) leader() int32 { return p.replicas[0] }

func (p partition) bytes() int64 { return records * p.recordBytes }

func (p partition) inSync() []int32 {
	return slices.DeleteFunc(slices.Clone(p.replicas), func(id int32) bool { return slices.Contains(p.offline, id) })
}

// partitionID names a partition.
type partitionID struct {
	topic  string
	number int32
}

// moves has the replicas that some partitions get.
type moves map[partitionID][]int32

// layout has all topics with their replicas. It never changes once a run has begun.
type layout []topic

func (l layout) indexOf(name string) int {
	return slices.IndexFunc(l, func(t topic) bool { return t.name == name })
}

func (l layout) partition(id partitionID) partition {
	return l[l.indexOf(id.topic)].partitions[id.number]
}

func (l layout) changesWith(all moves) bool {
	for id, replicas := range all {
		if !slices.Equal(l.partition(id).replicas, replicas) {
			return true
		}
	}
	return false
}

func (l layout) with(all moves) layout {
	l = slices.Clone(l)
	for id, replicas := range all {
		t := &l[l.indexOf(id.topic)]
		t.partitions = slices.Clone(t.partitions)
		t.partitions[id.number].replicas = replicas
	}
	return l
}
