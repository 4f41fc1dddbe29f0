// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Broker is a broker that can have replicas. Rack is its broker.rack, or "" if it has none.
type Broker struct {
	ID   int32
	Rack string
}

func idsOf(brokers []Broker) []int32 {
	ids := make([]int32, len(brokers)) // not nil, which would allow all brokers
	for i, b := range brokers {
		ids[i] = b.ID
	}
	return ids
}

// Assignment lists the brokers of each partition of a topic. The index is the partition, and the
// first broker of a list is the preferred leader.
type Assignment [][]int32

// Clone returns a copy that shares no memory with the assignment.
func (a Assignment) Clone() Assignment {
	out, all := slices.Clone(a), slices.Concat(a...) // one array is faster to allocate and to scan
	for p, replicas := range out {
		if n := len(replicas); n > 0 {
			out[p], all = all[:n:n], all[n:]
		} else {
			out[p] = slices.Clone(replicas)
		}
	}
	return out
}

// Equal reports whether both assignments have the same lists in the same order.
func (a Assignment) Equal(b Assignment) bool {
	return slices.EqualFunc(a, b, slices.Equal[[]int32])
}

// Replicas returns the list of a partition, or nil if there is no such partition.
func (a Assignment) Replicas(partition int) []int32 {
	if partition < len(a) {
		return a[partition]
	}
	return nil
}

// RackMode is the meaning of racks for an assignment.
type RackMode string

const (
	// RacksPrefer puts new replicas on as many racks as possible, and moves no replica because of
	// its rack.
	RacksPrefer RackMode = ""
	// RacksSpread also moves replicas of partitions that are on fewer racks than possible.
	RacksSpread RackMode = "spread"
	// RacksIgnore treats all brokers as one rack.
	RacksIgnore RackMode = "ignore"
)

// maxReplicationFactor is the largest replication factor of Kafka's protocol, which has an int16
// for it.
const maxReplicationFactor = math.MaxInt16

// MaxPartitions limits the memory that a typo in the partition count can take, also on a broker with
// ZooKeeper that only validates it. No real topic comes near it. Terraform's form of an assignment
// takes about 2 KiB for a partition with three replicas.
const MaxPartitions = 250_000

// ErrAboveMaximum means that a topic would get more than [MaxPartitions].
var ErrAboveMaximum = invalidTarget("more than the maximum of %d", MaxPartitions)

// CheckGrowth returns [ErrAboveMaximum] if a topic gets partitions and then has too many.
func CheckGrowth(current, wanted int) error {
	if wanted > max(current, MaxPartitions) {
		return fmt.Errorf("%d partitions are %w", wanted, ErrAboveMaximum)
	}
	return nil
}

// Target lists the requirements of an assignment.
type Target struct {
	// Partitions is the partition count. 0 keeps the current one. A count below the current one is
	// an error.
	Partitions int
	// ReplicationFactor is the number of replicas of each partition. 0 keeps the current number of
	// each partition and gives new partitions the most frequent one, or the largest of equally
	// frequent ones.
	ReplicationFactor int
	// Brokers are all known brokers, in any order.
	Brokers []Broker
	// Allowed are the ids of the brokers that may have replicas. Nil allows all of them, and also
	// lets a replica stay on a broker that is not among Brokers.
	Allowed []int32
	// Avoid are the ids of brokers that get no new replicas, such as fenced ones. Their present
	// replicas stay.
	Avoid []int32
	// Down are the ids of those avoided or unlisted brokers that are expected back. A new partition gets a replica
	// on them if it would otherwise have too few replicas, or fewer racks.
	Down []int32
	// Copies says by partition which replicas to drop first. Its Replicas are needed only during a reassignment, with
	// the former ones in their order.
	Copies map[int]Copies
	Racks  RackMode
}

// allows reports whether a replica may stay on the broker.
func (t Target) allows(id int32) bool { return t.Allowed == nil || slices.Contains(t.Allowed, id) }

// resolve sets the partition count if it is 0, and returns an error if no assignment can satisfy
// the target.
func (t Target) resolve(current Assignment) (Target, error) {
	if t.Partitions == 0 {
		t.Partitions = len(current)
	}
	if t.Partitions < len(current) {
		return t, &FewerPartitionsError{Current: len(current), Wanted: t.Partitions}
	}
	if t.Partitions <= 0 {
		return t, invalidTarget("a topic needs at least one partition")
	}
	if err := CheckGrowth(len(current), t.Partitions); err != nil {
		return t, err
	}
	if t.ReplicationFactor < 0 || t.ReplicationFactor > maxReplicationFactor {
		return t, invalidReplicationFactor(t.ReplicationFactor)
	}
	seen := make(map[int32]bool, len(t.Brokers))
	for _, b := range t.Brokers {
		if b.ID < 0 {
			return t, invalidTarget("broker id %d is negative", b.ID)
		}
		if seen[b.ID] {
			return t, invalidTarget("broker %d is listed more than once", b.ID)
		}
		seen[b.ID] = true
	}
	return t, nil
}

// replicaCounts returns the number of replicas that each partition should have, new partitions
// included.
func (t Target) replicaCounts(current Assignment) ([]int, error) {
	usual := t.ReplicationFactor
	if usual == 0 {
		usual = mostFrequentCount(current)
	}
	out := make([]int, t.Partitions)
	for p := range out {
		out[p] = usual
		if n := len(current.Replicas(p)); t.ReplicationFactor == 0 && n > 0 {
			out[p] = n
		}
		if out[p] == 0 {
			return nil, invalidTarget("the replication factor is missing, and no partition has replicas to take it from")
		}
	}
	return out, nil
}

// mostFrequentCount returns the most frequent number of replicas, or the largest of equally
// frequent ones. Partitions without replicas do not count.
func mostFrequentCount(current Assignment) int {
	partitions := map[int]int{}
	for _, replicas := range current {
		if len(replicas) > 0 {
			partitions[len(replicas)]++
		}
	}
	best := 0
	for _, n := range slices.Sorted(maps.Keys(partitions)) {
		if partitions[n] >= partitions[best] {
			best = n
		}
	}
	return best
}

// FewerPartitionsError means that the target has fewer partitions than the topic. Kafka cannot
// remove partitions.
type FewerPartitionsError struct{ Current, Wanted int }

func (e *FewerPartitionsError) Error() string {
	return fmt.Sprintf("the topic has %s and cannot have %d: Kafka cannot remove partitions", display.Count(e.Current, "partition"), e.Wanted)
}

// TooFewBrokersError means that a partition needs more brokers than may have its replicas.
type TooFewBrokersError struct {
	Partition int
	Wanted    int
	// Brokers are the ids of the brokers that may have a replica of the partition, ascending.
	Brokers []int32
}

func (e *TooFewBrokersError) Error() string {
	return fmt.Sprintf("partition %d needs %s on different brokers, and only %s can hold them: %s",
		e.Partition, display.Count(e.Wanted, "replica"), display.Count(len(e.Brokers), "broker"), display.IDs(e.Brokers))
}

// InvalidTargetError means that no cluster could satisfy the target.
type InvalidTargetError struct{ Reason string }

func (e *InvalidTargetError) Error() string { return e.Reason }

func invalidTarget(format string, args ...any) error {
	return &InvalidTargetError{Reason: fmt.Sprintf(format, args...)}
}

func invalidReplicationFactor(n int) error {
	return invalidTarget("replication factor %d is not between 1 and %d", n, maxReplicationFactor)
}
