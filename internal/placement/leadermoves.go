// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// withRoomForLeaders returns a layout in which some order of the lists gives even leaders, as far as
// the bytes allow. It returns l itself if no replica has to move for that. Most clusters need moves
// only for partitions with one replica, or for empty ones.
func (l *layout) withRoomForLeaders() *layout {
	if l.facts.hasBrokerDown() {
		return l // The broker will lead its share again when it is back.
	}

	for !l.facts.toleratesLeaders(l.facts.leadersOf(l.lists)) {
		next := l.afterLeaderMoves()
		if next == nil {
			break
		}
		l = next
	}
	return l
}

// afterLeaderMoves returns a layout with clearly better leaders and bytes that are as even, or nil.
func (l *layout) afterLeaderMoves() *layout {
	before := l.bestLeaders().totals
	if l.facts.toleratesLeaders(before.load) {
		return nil
	}

	for _, m := range []leaderMover{
		{slack: usualSlack},
		{slack: usualSlack, anyBytes: true},
		{slack: anySlack, anyBytes: true},
	} {
		if m.anyBytes && l.facts.leadersDifferFromBytes() {
			break // A small broker would trade its large replicas for small ones, only to lead more.
		}

		next := m.run(l)
		after := next.bestLeaders().totals
		isEnough := !m.anyBytes || after.isEven()
		if isEnough && after.isWorthAChange(before) && next.hasBytesAsEven(l) {
			return next
		}
	}
	return nil
}

func (l *layout) hasBytesAsEven(before *layout) bool {
	if before.hasEvenBytes() {
		return l.hasEvenBytes()
	}
	return len(l.bytes.outliers()) <= len(before.bytes.outliers()) && l.bytes.deviation() <= before.bytes.deviation()+minGap
}

// bestLeaders returns the most even leaders that the replicas allow. The result does not depend on the
// present order of the lists, on demotions, or on replicas that are unhealthy for a while.
func (l *layout) bestLeaders() *leadership {
	r, a := l.facts, l.lists.Clone()
	isFree := make([]bool, len(a))
	leaders, weights := make([]float64, len(r.ids)), r.openLeaders.weights
	for p, replicas := range a {
		frozen := r.frozenBy(p, replicas)
		if isFree[p] = frozen == noReason || frozen == ByMoving; isFree[p] {
			// The broker with the fewest leaders so far comes first. One without a share comes last.
			slices.SortFunc(replicas, func(x, y int32) int {
				return cmp.Or(cmp.Compare((leaders[x]+1)/weights[x], (leaders[y]+1)/weights[y]), int(x-y))
			})
		}
		leaders[replicas[0]]++
	}

	best := r.newLeadership(a, r.openLeaders, func(p int, _ int32) bool { return isFree[p] })
	best.evenTotals(anySlack, anyGain)
	return best
}

// leaderMover gives brokers with few leaders a replica of small partitions that others lead.
type leaderMover struct {
	slack int
	// anyBytes allows moves that make the bytes uneven. Other moves then have to correct them.
	anyBytes bool
}

// run returns a copy of the layout after the moves. The bytes need no further move in it.
func (m leaderMover) run(l *layout) *layout {
	// A correction of the bytes can take leaders away again, but fewer each time.
	const rounds = 4

	r, aim := l.facts, min(max(l.bytes.deviation(), l.facts.fineAim()), l.facts.looseAim())
	l = l.clone()
	for range rounds {
		leaders := l.bestLeaders()
		if r.toleratesLeaders(leaders.totals.load) || !m.moveAll(l, leaders) || !m.anyBytes {
			break
		}
		l = l.levelled(aim)
	}
	return l.withEvenBytes(r.fineAim())
}

// moveAll moves replicas in place, and reports whether it has moved one.
func (m leaderMover) moveAll(l *layout, leaders *leadership) (moved bool) {
	totals, led := leaders.totals, leaders.ledBySize()
	totals.level(l.facts.precision()/4, func(from, to int) bool {
		if leaders.price(from, 0)-leaders.price(to, 1) <= anyGain {
			return false
		}

		p, ok := l.smallest(l.facts.nearest(led[from], -1), to, m.slack, func(p int) bool { return m.source(l, p, to) >= 0 })
		if ok {
			l.move(p, m.source(l, p, to), to)
			led[from].remove(p)
			totals.load[from]--
			totals.load[to]++
		}
		moved = moved || ok
		return ok
	})
	return moved
}

// source returns the broker that should give its replica of a partition to another broker, or -1 if none can.
func (m leaderMover) source(l *layout, p, to int) int {
	r, best := l.facts, -1
	if r.pinnedBy(p, l.lists[p]) != noReason {
		return best
	}

	for _, replica := range l.lists[p] {
		b := int(replica)
		if !r.accepts[b] || !l.canMove(p, b, to) || !m.anyBytes && !l.keepsBytes(p, b, to) {
			continue
		}
		if best < 0 || cmp.Or(cmp.Compare(l.replicas.offset(b, 0), l.replicas.offset(best, 0)), best-b) > 0 {
			best = b
		}
	}
	return best
}
