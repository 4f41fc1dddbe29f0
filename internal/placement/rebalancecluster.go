// SPDX-License-Identifier: MPL-2.0

package placement

import "math"

// Topic is a topic of a cluster to balance.
type Topic struct {
	// Assignment has the target of each partition that is moving.
	Assignment Assignment
	// Sizes are the bytes of one replica of each partition. A size that is negative or missing is
	// unknown.
	Sizes []int64
	// Rates are the bytes per second that are written to each partition. A rate that is negative or
	// missing is unknown, and counts as the mean of the topic. In [RebalanceCluster], rates never
	// cause a change. If the sizes do, and the scope is [Everything], rates choose among the moves
	// and leaders.
	Rates []float64
	// Keep makes the topic count as load without changing it, even on brokers that are not listed.
	Keep bool
	// Moving are the numbers of the partitions with a reassignment in progress. They count as load
	// and do not change.
	Moving []int
	// Unhealthy are the brokers whose replica is not healthy, by partition. A replica on a broker
	// of Options.Down is unhealthy without an entry.
	Unhealthy map[int][]int32
}

// size returns the bytes of one replica of the partition, or -1 if they are unknown.
func (t Topic) size(partition int) int64 {
	if partition >= len(t.Sizes) {
		return -1
	}
	return max(t.Sizes[partition], -1)
}

// Options steer [RebalanceCluster]. Start with [DefaultOptions].
type Options struct {
	// MaxBytes limits the bytes to copy. The replicas of a larger partition never move. A limit that is
	// enough for the result without a limit gives that result.
	MaxBytes int64
	// Tolerance is the fraction of its share by which the load of a broker may differ from it.
	Tolerance float64
	// Cordoned are the ids of brokers that get no new replicas. They keep theirs if they are listed.
	// A list with such a broker changes only if the change removes the broker from it.
	Cordoned []int32
	// Down are the ids of brokers that are not live. They get no new replicas and no more leaders,
	// and keep their replicas if they are listed.
	Down []int32
	// Faulty are the ids of live brokers that count as down, for example with a failed disk. Only
	// Topic.Unhealthy says which of their replicas are unhealthy.
	Faulty []int32
	// Demoted are the ids of brokers that lead no partition that has another healthy replica. No
	// replica moves because of them.
	Demoted []int32
	// Capacity is the size of each broker's disks in bytes. Brokers are filled to the same share of
	// it. If it is empty, they get equal bytes. Otherwise it needs each listed broker that is
	// neither cordoned nor down, or the error is a *MissingCapacityError.
	Capacity map[int32]int64
	// Completion is the rule of the cluster for partitions with unhealthy replicas.
	Completion Completion

	// Room limits the bytes that each broker gains. A broker without an entry has no limit. The other
	// brokers divide the bytes that a broker has no room for.
	Room map[int32]Room
	// Scope limits the kinds of changes.
	Scope Scope
	// EqualLeaders makes Capacity steer only the bytes. Brokers lead equal shares, as far as their
	// replicas allow.
	EqualLeaders bool
	// NegligibleBytes is a distance from a broker's share of the bytes that is within any tolerance.
	// If it is set, a call that has work also evens out the numbers of replicas with empty
	// partitions. A call that copies data may copy this many bytes more for that.
	NegligibleBytes int64
	// AvoidWithoutRack gives a live broker without a rack no new replica while others have racks. It
	// keeps its replicas, and the racks of their partitions are not repaired.
	AvoidWithoutRack bool
	// EndsDemotion says that the call gives brokers their leaders back. As in a demotion, a change of
	// the leaders is then no reason to move empty partitions.
	EndsDemotion bool
	// SkipsRepair makes each change of the leaders a large reorder. It is for a first balance, in which
	// no leader has been chosen for write rates yet.
	SkipsRepair bool
}

// Scope says which kinds of changes [RebalanceCluster] makes.
type Scope int

const (
	// Everything empties and demotes brokers, repairs racks, and evens out bytes and leaders.
	Everything Scope = iota
	// EmptyAndDemote moves only the replicas of brokers that are not listed, and takes leaders only
	// from demoted brokers.
	EmptyAndDemote
	// DemoteOnly moves no replica, and takes leaders only from demoted brokers.
	DemoteOnly
)

const defaultTolerance = 0.1

// DefaultOptions returns options with a tolerance of 10 % and no limit on the bytes.
func DefaultOptions() Options {
	return Options{MaxBytes: math.MaxInt64, Tolerance: defaultTolerance}
}

// RebalanceCluster returns assignments of all topics with bytes and preferred leaders that are even
// over the brokers. Each partition keeps its number of replicas and at least its number of racks.
//
// It first moves the replicas that cannot stay: those on brokers that are not listed, duplicates,
// and those of partitions that are on too few racks. Other replicas move only if the bytes or the
// leaders of a broker differ from its share by more than the tolerance. The package documentation
// has the steps and the guarantees.
//
// Partitions of unknown size count as empty. They move only if they cannot stay, and so do
// partitions with an unhealthy replica. The errors are a *MissingCapacityError, or name the topic
// and wrap a *TooFewBrokersError or *InvalidTargetError.
func RebalanceCluster(topics map[string]Topic, brokers []Broker, options Options) (map[string]Assignment, error) {
	r, current, err := newRebalancer(topics, brokers, options)
	if err != nil {
		return nil, err
	}

	result, err := r.rebalance(current)
	if err != nil {
		return nil, err
	}
	return r.byTopic(result.next), nil
}
