// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// nextPortion returns the part of the goal that one call copies. It returns the current assignment if
// the calls would go round in circles, which can happen if the budget splits an exchange.
//
// A portion has to end the work, repair a partition, or lead to a more even cluster within a few
// calls. None of these can happen without end.
func (r *rebalancer) nextPortion(current, goal Assignment, repairs []repair) Assignment {
	// The second half of an exchange follows in the next call or soon after. Each call costs a search.
	const calls = 10

	next := r.withinBudget(current, goal, repairs)
	isRepaired := func(fix repair) bool { return copies(current[fix.partition], next[fix.partition]) > 0 }
	if sameBrokers(next, goal) || sameBrokers(current, next) || slices.ContainsFunc(repairs, isRepaired) {
		return next
	}

	before, later := r.newLayout(current), next
	for range calls {
		if r.newLayout(later).isMoreEven(before) {
			return next
		}

		goal, _ = r.chooseReplicas(later, nil)
		if later = r.withinBudget(later, goal, nil); sameBrokers(later, goal) {
			return next
		}
	}
	return current
}

// isMoreEven compares the bytes outside the tolerance, then the leaders outside it, then all bytes.
func (l *layout) isMoreEven(other *layout) bool {
	if mine, others := l.bytes.excess(), other.bytes.excess(); mine != others {
		return mine < others
	}
	return cmp.Or(
		cmp.Compare(l.bestLeaders().totals.excess(), other.bestLeaders().totals.excess()),
		cmp.Compare(l.bytes.excessOver(0), other.bytes.excessOver(0)),
	) < 0
}

// withinBudget returns an assignment between the current one and the goal that copies at most
// MaxBytes. A new replica takes the place of an old one in its list.
//
// Repairs come first, the largest first. The changes that make the bytes more even follow, then all
// others. Their order mixes sizes and topics, so that each portion is a sample of the whole.
func (r *rebalancer) withinBudget(current, goal Assignment, repairs []repair) Assignment {
	b := budget{facts: r, current: current, goal: goal, lists: slices.Clone(current), left: r.options.MaxBytes}
	b.bytes = r.newGauge(r.open, r.bytesOf(current), 0)

	// A part of the goal may lack the moves that make room for its copies. Replicas that cannot stay
	// may go as far above a limit as they do in the goal.
	if r.bytesToCopy(current, goal) > b.left {
		b.ceiling, b.forcedCeiling = r.ceilings(b.bytes.load), r.ceilings(r.bytesOf(goal))
	}

	for _, fix := range repairs {
		b.spend(fix.partition)
	}

	var changes []int
	for p := range current {
		if copies(b.lists[p], goal[p]) > 0 {
			changes = append(changes, p)
		}
	}
	slices.SortFunc(changes, func(x, y int) int { return cmp.Compare(scramble(uint64(x)), scramble(uint64(y))) })

	for _, p := range changes {
		if b.evensBytes(p) {
			b.spend(p)
		}
	}
	for _, p := range changes {
		b.spend(p)
	}
	return b.lists
}

// budget changes an assignment towards a goal while bytes are left.
type budget struct {
	facts                *rebalancer
	current, goal, lists Assignment
	bytes                gauge
	left                 int64
	// ceiling has the most bytes of each broker, and forcedCeiling those for a replica that cannot
	// stay. Both are nil if the budget is enough for the whole goal.
	ceiling, forcedCeiling []int64
}

// spend gives the partition its goal if the remaining bytes allow it. A partition that needs more
// than the whole budget gets as many of its new replicas as fit.
func (b *budget) spend(p int) {
	size, wanted := b.facts.bytes(p), copies(b.lists[p], b.goal[p])
	possible := wanted
	if size > 0 {
		possible = min(wanted, b.left/size)
	}
	if possible == 0 || possible < wanted && wanted <= b.facts.options.MaxBytes/size {
		return
	}

	next := b.lists[p]
	for range possible {
		next = b.facts.replaceOne(p, next, b.goal[p])
	}
	if b.facts.cordoned.hasAny(next) || !b.facts.isSafe(p, b.current[p], next) || !b.hasRoom(p, next) {
		return
	}

	for i := range next {
		b.bytes.load[b.lists[p][i]] -= size
		b.bytes.load[next[i]] += size
	}
	b.lists[p], b.left = next, b.left-possible*size
}

// hasRoom reports whether the new brokers of a list have room for their replicas.
func (b *budget) hasRoom(p int, next []int32) bool {
	if b.ceiling == nil {
		return true
	}

	ceiling := b.ceiling
	if len(b.facts.listedOnce(b.lists[p])) < len(next) {
		ceiling = b.forcedCeiling
	}
	return !slices.ContainsFunc(Added(b.lists[p], next), func(to int32) bool {
		return b.bytes.load[to]+b.facts.bytes(p) > ceiling[to]
	})
}

// evensBytes reports whether the goal of the partition makes the bytes more even.
func (b *budget) evensBytes(p int) bool {
	half, gain := b.facts.bytes(p)/2, 0.0
	for _, from := range Added(b.goal[p], b.lists[p]) {
		gain += b.bytes.offset(int(from), -half)
	}
	for _, to := range Added(b.lists[p], b.goal[p]) {
		gain -= b.bytes.offset(int(to), half)
	}
	return gain > 0
}

// replaceOne returns the list with one more broker of the goal. The new one is in the rack with the
// fewest of the others, so the partition loses no rack.
func (r *rebalancer) replaceOne(p int, replicas, goal []int32) []int32 {
	at := 0
	for i := range replicas {
		if r.urgency(p, replicas, goal, i) > r.urgency(p, replicas, goal, at) {
			at = i
		}
	}

	others := r.listedOnce(slices.Concat(replicas[:at], replicas[at+1:]))
	out := slices.Clone(replicas)
	out[at] = slices.MinFunc(Added(replicas, goal), func(x, y int32) int {
		return cmp.Or(r.inRackOf(int(x), others)-r.inRackOf(int(y), others), int(x-y))
	})
	return out
}

// urgency ranks the replica at a place of the list for its removal. It is 0 if the replica stays.
func (r *rebalancer) urgency(p int, replicas, goal []int32, at int) int {
	b := replicas[at]
	isDuplicate := slices.Index(replicas, b) < at
	switch {
	case !isDuplicate && slices.Contains(goal, b):
		return 0
	case r.cordoned[b]:
		return 5
	case r.isUnhealthy(p, b):
		return 4
	case isDuplicate || !r.keeps[b]:
		return 3
	case r.inRackOf(int(b), replicas) > 1:
		return 2
	}
	return 1
}

// bytesToCopy returns the bytes of the replicas that are new in after.
func (r *rebalancer) bytesToCopy(before, after Assignment) (sum int64) {
	for p := range before {
		sum += r.bytes(p) * copies(before[p], after[p])
	}
	return sum
}

// copiesData reports whether after has a new replica of a partition that is not known to be empty.
func (r *rebalancer) copiesData(before, after Assignment) bool {
	for p := range before {
		if r.sizes[p] != 0 && copies(before[p], after[p]) > 0 {
			return true
		}
	}
	return false
}

// sameBrokers reports whether after has no new replica.
func sameBrokers(before, after Assignment) bool {
	return slices.EqualFunc(before, after, func(x, y []int32) bool { return copies(x, y) == 0 })
}

// copies returns the number of brokers that are new in after.
func copies(before, after []int32) int64 {
	var n int64
	for _, id := range after {
		if !slices.Contains(before, id) {
			n++
		}
	}
	return n
}
