// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// withEvenBytes returns a layout whose bytes are within the aim of their targets, as far as possible.
// It returns l itself if that is within the tolerance, or if no other layout is much better.
func (l *layout) withEvenBytes(aim float64) *layout {
	for !l.hasEvenBytes() {
		next := l.levelled(aim)
		if !next.bytes.isWorthAChange(l.bytes) {
			break
		}
		l = next
	}
	return l
}

// hasEvenBytes reports whether the bytes are within the tolerance of the shares, or of the shares
// that the room allows.
func (l *layout) hasEvenBytes() bool {
	return len(l.facts.byteOutliers(l.bytes)) == 0 || l.facts.toleratesBytes(l.bytes.load)
}

// levelled returns a copy with more even bytes. It makes the moves with the best side effects first,
// and gives up a rule only for a result that the tolerance needs.
func (l *layout) levelled(aim float64) *layout {
	best := l.clone()
	best.spreadTopics(aim)
	byteMover{layout: best, aim: aim, slack: noSlack}.run()
	byteMover{layout: best, aim: aim, slack: usualSlack, exchangeRatio: cheapExchange}.run()

	for _, m := range []byteMover{
		{slack: usualSlack},
		{slack: usualSlack, anyCounts: true},
		{slack: anySlack, anyCounts: true},
	} {
		outliers := len(best.bytes.outliers())
		if outliers == 0 {
			break
		}

		m.layout, m.aim, m.exchangeRatio, m.anyOvershoot = best.clone(), l.facts.looseAim(), anyExchange, true
		m.run()
		if len(m.bytes.outliers()) < outliers || m.bytes.deviation() < best.bytes.deviation()-defaultTolerance {
			best = m.layout
		}
	}
	return best
}

// spreadTopics levels the bytes with moves that also make a topic more even, the largest partitions
// first. A new broker thus gets its share of each topic, and no more.
func (l *layout) spreadTopics(aim float64) {
	n := len(l.facts.ids)
	untried := slices.Repeat([]int32{math.MaxInt32}, n*n) // for each pair, the partitions below this one

	l.bytes.level(aim, func(from, to int) bool {
		if l.room(to) == 0 || !l.bytes.areOpposite(from, to) || !l.keepsCounts(from, to) {
			return false
		}

		candidates := l.facts.between(l.movable[from], 0, l.affordable(from, to, aim))
		end, _ := slices.BinarySearch(candidates, untried[from*n+to])
		for _, p := range slices.Backward(candidates[:end]) {
			untried[from*n+to] = p
			if l.spreads(l.facts.topicOf[p], from, to) && l.canMove(int(p), from, to) {
				l.move(int(p), from, to)
				return true
			}
		}
		return false
	})
}

// affordable returns the largest replica that a broker can take, if it is to have room left for its
// share of the replicas. It assumes that these are small, like a quarter of those of the sender.
func (l *layout) affordable(from, to int, aim float64) float64 {
	partitions := l.movable[from]
	if len(partitions) == 0 {
		return 0
	}

	small := float64(l.facts.sizes[partitions[len(partitions)/4]])
	room := -l.bytes.surplus(to) - small*max(-l.replicas.surplus(to)-1, 0)
	return min(l.bytes.needed(from, to, aim), max(room, small))
}

// spreads reports whether a move brings both brokers closer to their share of a topic. Topics with
// few replicas are left for later: their moves can even out the numbers of replicas.
func (l *layout) spreads(topic, from, to int) bool {
	total := l.topicTotals[topic]
	if total <= int64(len(l.shares.brokers)) {
		return false
	}

	surplus := float64(l.counts.of(from, topic)) - l.shares.of(from, total)
	deficit := l.shares.of(to, total) - float64(l.counts.of(to, topic))
	return surplus > 0 && deficit > 0 && max(surplus, deficit) >= 1
}

// keepsCounts reports whether a move leaves the numbers of replicas of two brokers near their shares.
func (l *layout) keepsCounts(from, to int) bool {
	return l.replicas.staysWithin(from, to, 1, l.facts.precision())
}

// An exchange copies both replicas and gains only their difference. With a large one that is twice
// the size of the small one, it copies three times its gain.
const (
	cheapExchange = 2
	anyExchange   = 1
)

// byteMover levels the bytes of a layout under a set of rules.
type byteMover struct {
	*layout
	aim   float64
	slack int
	// anyCounts allows moves that make the numbers of replicas uneven.
	anyCounts bool
	// anyOvershoot allows large transfers after which the emptier of two brokers is the fuller one.
	// They gain little, so a small change of the sizes could reverse them.
	anyOvershoot bool
	// exchangeRatio is the least ratio of the sizes in an exchange. 0 allows no exchange.
	exchangeRatio float64
}

func (m byteMover) run() {
	m.bytes.level(m.aim, m.skippingRepeats(func(from, to int) bool {
		return m.room(to) > 0 && (m.moveOne(from, to) || m.exchangeTwo(from, to))
	}))
}

// moveOne moves one replica. If several have to move to even out the numbers of replicas, it takes
// one of their average size.
func (m byteMover) moveOne(from, to int) bool {
	if !m.anyCounts && !m.wasFull[from] && !m.keepsCounts(from, to) {
		return false
	}

	moves := max(math.Floor(m.replicas.levelling(from, to)), 1)
	ideal := min(m.bytes.needed(from, to, m.aim), m.bytes.levelling(from, to)/moves)
	most := min(m.most(from, to), float64(m.room(to)))
	fitting := m.facts.between(m.movable[from], 0, most)
	candidates := m.facts.nearestOf(fitting, m.facts.between(m.movableTo(from, to), 0, most), ideal)
	if m.slack == noSlack { // A perfect spread is not worth a detour, a size that fits badly, or a long search.
		if !m.bytes.areOpposite(from, to) {
			return false
		}
		candidates = m.facts.someNearest(m.facts.between(fitting, ideal/2, ideal*2), ideal)
	}

	for p := range candidates {
		if m.fits(p, to) && m.allows(p, from, to, m.slack) {
			m.move(p, from, to)
			return true
		}
	}
	return false
}

// exchangeTwo exchanges a large replica for a small one, so that the numbers of replicas stay. The
// large one makes the room for the small one. A full broker has to wait for that room, so it gets
// plain moves until only an exchange helps.
func (m byteMover) exchangeTwo(from, to int) bool {
	if m.exchangeRatio == 0 || m.wasFull[from] && !m.anyCounts {
		return false
	}

	large, small, ok := m.facts.find(exchange{
		larges:     m.facts.between(m.movable[from], 0, float64(m.room(to))),
		possible:   m.facts.between(m.movableTo(from, to), 0, float64(m.room(to))),
		smalls:     m.movableTo(to, from),
		ideal:      m.bytes.needed(from, to, m.aim),
		most:       m.most(from, to),
		ratio:      m.exchangeRatio,
		allowSmall: func(small int) bool { return m.allows(small, to, from, m.slack) },
		allowLarge: func(large, small int) bool {
			if m.facts.topicOf[large] == m.facts.topicOf[small] {
				return m.facts.canMove(m.lists[large], from, to)
			}
			return m.allows(large, from, to, m.slack)
		},
	})
	if ok {
		m.move(large, from, to)
		m.move(small, to, from)
	}
	return ok
}

// most returns the largest transfer between two brokers. They must end up clearly more even, and the
// receiver less full than the sender was.
func (m byteMover) most(from, to int) float64 {
	levelling := m.bytes.levelling(from, to)
	room := (m.bytes.offset(from, 0) - m.bytes.offset(to, 0)) * m.bytes.target[to]
	// At the full amount, the two brokers would only swap places, and the next transfer could undo it.
	const margin = 0.95
	overshoot := margin * min(2*levelling, room)
	if !m.anyOvershoot {
		overshoot = min(overshoot, m.facts.precision()*min(m.bytes.target[from], m.bytes.target[to]))
	}
	return max(levelling, overshoot)
}
