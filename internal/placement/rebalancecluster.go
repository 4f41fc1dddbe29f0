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
	// Keep makes the topic count as load without changing it, even on brokers that are not listed.
	Keep bool
	// Moving are the numbers of the partitions with a reassignment in progress. They count as load
	// and do not change.
	Moving []int
	// Unhealthy are the brokers whose replica is not healthy, by partition. A replica on a broker
	// of Options.Down is unhealthy without an entry.
	Unhealthy map[int][]int32
}

// Options steer [RebalanceCluster]. Start with [DefaultOptions].
type Options struct {
	// MaxBytes limits the bytes to copy. The replicas of a larger partition never move.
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
}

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

// outcome is the result of one call.
type outcome struct {
	next Assignment
	// goal has the brokers that each partition would get without a budget, in no particular order.
	goal Assignment
	// blocked has the reason for each partition that keeps a replica that cannot stay.
	blocked map[int]Reason
}

// rebalance chooses the brokers of each partition, cuts the copies to the budget, and then chooses
// the leaders.
func (r *rebalancer) rebalance(current Assignment) (outcome, error) {
	repairs, blocked, err := r.findRepairs(current)
	if err != nil {
		return outcome{}, err
	}

	goal := r.chooseReplicas(current, repairs)
	next := r.nextPortion(current, goal, repairs)
	return outcome{next: r.choosePreferredLeaders(current, next), goal: goal, blocked: blocked}, nil
}

// chooseReplicas returns the brokers of each partition. It ends only where a second call would move
// nothing, and it does not look at demoted brokers, so that a demotion copies no data.
func (r *rebalancer) chooseReplicas(current Assignment, repairs []repair) Assignment {
	l := r.newLayout(r.repaired(current, repairs))
	if len(repairs) > 0 && r.tolerates(r.bytesOf(current)) {
		// The user only wants to empty a broker. With racks, a perfect balance copies much more.
		l = l.withEvenBytes(r.looseAim())
	}
	if even := l.withEvenBytes(r.fineAim()); even != l {
		l = even.withEvenCounts(r.bytesToCopy(l.lists, even.lists))
	}
	return l.withRoomForLeaders().lists
}
