// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// outcome is the result of one call.
type outcome struct {
	next Assignment
	// goal has the brokers that each partition would get without a budget, in no particular order.
	goal Assignment
	// blocked has the reason for each partition that keeps a replica that cannot stay.
	blocked map[int]Reason
}

// rebalance returns the result of one call.
//
// Partitions that are larger than the budget never move, which steers the search elsewhere. A budget
// that is enough for the unlimited result must not change it, so that result is tried first.
func (r *rebalancer) rebalance(current Assignment) (outcome, error) {
	if len(current) > 0 && r.bytes(len(current)-1) > r.options.MaxBytes {
		unlimited := *r
		unlimited.options.MaxBytes = math.MaxInt64
		result, err := unlimited.bySizes(current)
		if err != nil {
			return outcome{}, err
		}
		if r.bytesToCopy(current, result.next) <= r.options.MaxBytes {
			return unlimited.byRates(current, result, r.options.MaxBytes), nil
		}
	}

	result, err := r.bySizes(current)
	if err != nil {
		return outcome{}, err
	}
	return r.byRates(current, result, r.options.MaxBytes), nil
}

// bySizes chooses the brokers of each partition, cuts the copies to the budget, and then chooses the
// leaders.
func (r *rebalancer) bySizes(current Assignment) (outcome, error) {
	repairs, blocked, err := r.findRepairs(current)
	if err != nil {
		return outcome{}, err
	}

	goal, repairs := r.chooseReplicas(current, repairs)
	next := r.nextPortion(current, goal, repairs)
	if !sameBrokers(current, next) && r.isSettledWithoutRestrictions(current) {
		goal, next = current, current
	}
	next = r.choosePreferredLeaders(current, next)

	if r.spreadsEmptyPartitions(current, next) {
		if spread := r.withEmptyPartitionsSpread(current, goal); !sameBrokers(goal, spread) {
			goal, next = spread, r.choosePreferredLeaders(current, r.nextPortion(current, spread, repairs))
		}
	}
	return outcome{next: next, goal: goal, blocked: blocked}, nil
}

// chooseReplicas returns the brokers of each partition, and the repairs for which there was room. It
// ends only where a second call would move nothing, and it does not look at demoted brokers, so that
// a demotion copies no data.
func (r *rebalancer) chooseReplicas(current Assignment, repairs []repair) (goal Assignment, made []repair) {
	// Two or three passes are usual. The limit only guards against passes that undo each other.
	const passes = 10

	goal, made = r.repaired(current, repairs)
	if r.options.Scope != Everything {
		return goal, made
	}

	isOnlyRepair := len(made) > 0 && r.toleratesBytes(r.bytesOf(current))
	for range passes {
		start := r.newLayout(goal)
		goal = start.balanced(isOnlyRepair).lists
		if len(r.options.Room) == 0 || sameBrokers(current, goal) {
			break
		}

		// The moves may have made room on a full broker, or for the repair of more racks.
		repairs, _, _ = r.findRepairs(goal) // the errors are those of current, which has none
		next, more := r.repaired(goal, repairs)
		if len(more) == 0 && (start.wasFull.size() == 0 || sameBrokers(start.lists, goal)) {
			break
		}
		isOnlyRepair = r.toleratesBytes(r.bytesOf(goal))
		goal, made = next, append(made, more...)
	}
	return goal, made
}

// settled returns a goal after the moves that a second call would make in it.
func (r *rebalancer) settled(goal Assignment) Assignment {
	repairs, _, _ := r.findRepairs(goal) // the errors are those of the call, which has none
	goal, _ = r.chooseReplicas(goal, repairs)
	return goal
}

// balanced returns a layout with even bytes, and with replicas that allow even leaders.
func (l *layout) balanced(isOnlyRepair bool) *layout {
	if isOnlyRepair {
		// The user only wants to empty a broker. With racks, a perfect balance copies much more.
		l = l.withEvenBytes(l.facts.looseAim())
	}
	if even := l.withEvenBytes(l.facts.fineAim()); even != l {
		l = even.withEvenCounts(l.facts.bytesToCopy(l.lists, even.lists))
	}
	return l.withRoomForLeaders()
}

// isSettledWithoutRestrictions reports whether no replica would move without Room, NegligibleBytes and
// AvoidWithoutRack. They steer the search, and so it can find moves in a cluster that had none, but
// they are meant to prevent work. For example, brokers without a rack have their share in a cluster
// that gets its racks broker by broker, and a repair of racks would be premature there.
func (r *rebalancer) isSettledWithoutRestrictions(current Assignment) bool {
	// The second search doubles the time, so it is left out where it would repeat the first one.
	bytes := r.newGauge(r.open, r.bytesOf(current), 0)
	isSmall := func(b int) bool { return r.isNegligible(bytes.target[b] * bytes.tolerance) }
	if r.rackless.size() == 0 && !r.isShortOfRoom(bytes) && !slices.ContainsFunc(bytes.brokers, isSmall) {
		return false
	}

	plain, err := r.withoutRestrictions(current)
	if err != nil {
		return false
	}
	repairs, _, err := plain.findRepairs(current)
	if err != nil {
		return false
	}

	goal, repairs := plain.chooseReplicas(current, repairs)
	return sameBrokers(current, plain.nextPortion(current, goal, repairs))
}
