// SPDX-License-Identifier: MPL-2.0

package placement

import "iter"

// withEvenCounts returns a copy whose numbers of replicas and leaders are clear of the edge of the
// tolerance, if small replicas are enough for that. It is for a plan that copies bytes anyway.
func (l *layout) withEvenCounts(copied int64) *layout {
	// Counts are no goal of their own, so they may add only a little to the copies.
	const percentForReplicas = 3

	l = l.clone()
	aim := l.facts.precision() / 2
	l.evenReplicas(aim, copied/100*percentForReplicas)

	if leaders := l.bestLeaders(); leaders.totals.deviation() > aim && !l.facts.hasBrokerDown() {
		leaderMover{slack: usualSlack}.moveAll(l, leaders)
	}
	return l.withEvenBytes(l.facts.fineAim())
}

// spreadsEmptyPartitions reports whether a call has work, to which it can add moves that cost nothing.
// A demotion and its end do not count, because they must move no replica.
func (r *rebalancer) spreadsEmptyPartitions(current, next Assignment) bool {
	if r.options.NegligibleBytes <= 0 || r.options.Scope != Everything || r.hasBrokerDown() {
		return false
	}
	return !sameBrokers(current, next) || r.demoted.size() == 0 && !r.options.EndsDemotion && !next.Equal(current)
}

// withEmptyPartitionsSpread returns the goal with even numbers of replicas, as far as empty partitions
// allow. Left where they are, they would have to move when they have data.
func (r *rebalancer) withEmptyPartitionsSpread(current, goal Assignment) Assignment {
	l := r.newLayout(goal)
	if l.replicas.isEven() {
		return goal
	}

	allowance := int64(0)
	if r.bytesToCopy(current, goal) > 0 {
		allowance = r.options.NegligibleBytes
	}
	l.evenReplicas(r.precision()/2, allowance)
	if sameBrokers(goal, l.lists) {
		return goal
	}
	return r.settled(l.lists)
}

// evenReplicas moves the smallest replicas in place, until the counts are within the aim or the
// allowance of bytes is spent.
func (l *layout) evenReplicas(aim float64, allowance int64) {
	l.replicas.level(aim, l.skippingRepeats(func(from, to int) bool {
		if l.wasFull[to] || l.replicas.levelling(from, to) < 1 || !l.replicas.areOpposite(from, to) {
			return false
		}

		// If the smallest replica would make the bytes uneven, all would.
		affordable := l.facts.between(l.movable[from], -1, float64(allowance))
		if len(affordable) == 0 || !l.keepsBytes(int(affordable[0]), from, to) {
			return false
		}

		cheap := l.facts.someNearest(affordable, -1)
		canMove := func(p int) bool { return l.keepsBytes(p, from, to) && l.canMove(p, from, to) }
		p, ok := l.smallest(cheap, to, usualSlack, canMove)
		if ok {
			l.move(p, from, to)
			allowance -= l.facts.bytes(p)
		}
		return ok
	}))
}

// smallest returns the first of the ascending partitions that a broker can take. It prefers one of up to
// twice the size if that keeps the broker within its share of the topic.
func (l *layout) smallest(partitions iter.Seq[int], to, slack int, can func(p int) bool) (best int, ok bool) {
	for p := range partitions {
		if ok && l.facts.sizes[p] > 2*l.facts.sizes[best] {
			break
		}

		switch above := l.aboveShare(to, l.facts.topicOf[p]); {
		case above < noSlack && can(p):
			return p, true
		case !ok && above < slack && can(p):
			best, ok = p, true
		}
	}
	return best, ok
}

// keepsBytes reports whether a move leaves the bytes of two brokers almost as even as a balance does.
// A balance ends just inside its aim, so without half an aim more, hardly any replica could move.
func (l *layout) keepsBytes(p, from, to int) bool {
	return l.bytes.staysWithin(from, to, l.facts.bytes(p), 1.5*l.facts.fineAim())
}
