// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// withEvenRates returns the goal with more even bytes per second that brokers receive. copied are the
// bytes that the sizes alone copy, and spare are those that the result may copy beyond them.
func (r *rebalancer) withEvenRates(current, goal Assignment, copied, spare int64) Assignment {
	m := rateMover{layout: r.newLayout(goal), current: current, rates: r.received(goal)}
	m.spent = r.bytesToCopy(current, goal) - copied
	m.baseCost = 1 + float64(copied)/100/float64(len(r.open.brokers))

	m.most, m.byteAim = usualSpare(copied, spare), r.rateByteAim()
	m.rates.level(rateAim, m.transfer)

	m.most, m.byteAim, m.anyCounts = spare, r.rateByteLimit(), true
	m.rates.level(defaultTolerance, m.transfer)
	return m.lists
}

// received returns the bytes per second that each broker receives.
func (r *rebalancer) received(a Assignment) gauge {
	rates := make([]int64, len(r.ids))
	for p, replicas := range a {
		addTo(rates, replicas, r.rates[p])
	}
	return r.newGauge(r.openLeaders, rates, 0)
}

// rateByteAim is the distance from their targets that the bytes may reach for even rates.
func (r *rebalancer) rateByteAim() float64 { return 2.5 * r.fineAim() }

// rateByteLimit is that distance if a broker is still far from its share of the rates.
func (r *rebalancer) rateByteLimit() float64 { return r.precision() * 3 / 4 }

// mayShiftTraffic reports whether a broker may take a busy replica from another. Busy partitions grow, so
// a broker that has no room for its share gets none of them.
func (l *layout) mayShiftTraffic(from, to int) bool {
	return !l.wasFull[to] && l.shares.weights[to] >= l.facts.open.weights[to] && l.shares.has(from)
}

// rateMover levels the rates of a layout. It takes the moves that gain most for the bytes that they
// add to the copies. A move adds none if it only changes where a new replica goes.
type rateMover struct {
	*layout
	current Assignment
	rates   gauge

	// spent are the bytes that the moves have added to the copies, and most is their limit.
	spent, most int64
	// baseCost counts for each move, so that a few busy partitions win over many that cost nothing.
	baseCost float64
	// byteAim is the distance from their targets that the bytes may reach.
	byteAim float64
	// anyCounts allows moves that make the numbers of replicas uneven.
	anyCounts bool
}

// rateMove moves a busy replica to another broker, and maybe a quiet one back.
type rateMove struct {
	busy, quiet int // quiet is noPartition if no replica comes back
	cost        int64
	score       float64
}

// transfer makes the best move between two brokers, and reports whether there was one.
func (m *rateMover) transfer(from, to int) bool {
	if !m.mayShiftTraffic(from, to) {
		return false
	}

	best, tooLarge := m.bestMove(from, to)
	if !m.wasFull[from] {
		for _, single := range tooLarge {
			best = m.bestExchange(single.busy, from, to, best)
		}
	}
	if best.score == 0 {
		return false
	}

	m.shift(best.busy, from, to)
	if best.quiet != noPartition {
		m.shift(best.quiet, to, from)
	}
	m.spent += best.cost
	return true
}

// bestMove returns the best move of one replica. It also returns a few better ones that only an
// exchange allows, because of the bytes, the numbers of replicas or the cost.
func (m *rateMover) bestMove(from, to int) (best rateMove, tooLarge []rateMove) {
	const few = 8 // Each of them costs a search.

	levelling, keepsCounts := m.rates.levelling(from, to), m.anyCounts || m.keepsCounts(from, to)
	for _, partition := range m.movable[from] {
		p := int(partition)
		if !isWorthATransfer(gainOf(m.facts.rates[p], levelling), levelling) {
			continue
		}

		move := m.scored(p, noPartition, from, to, levelling)
		if move.score <= best.score || !m.fits(p, to) || !m.allows(p, from, to, usualSlack) {
			continue
		}
		if keepsCounts && m.spent+move.cost <= m.most && m.bytes.staysWithin(from, to, m.facts.bytes(p), m.byteAim) {
			best = move
		} else {
			tooLarge = append(tooLarge, move)
		}
	}

	slices.SortStableFunc(tooLarge, func(x, y rateMove) int { return cmp.Compare(y.score, x.score) })
	return best, tooLarge[:min(few, len(tooLarge))]
}

// bestExchange returns the best exchange of a busy replica for one of a similar size, or else best.
func (m *rateMover) bestExchange(busy, from, to int, best rateMove) rateMove {
	levelling := m.rates.levelling(from, to)
	for quiet := range m.facts.someNearest(m.movable[to], float64(m.facts.bytes(busy))) {
		move := m.scored(busy, quiet, from, to, levelling)
		if move.score <= best.score || m.spent+move.cost > m.most {
			continue
		}

		net := m.facts.bytes(busy) - m.facts.bytes(quiet)
		hasRoom := m.facts.space(quiet) <= m.room(from) || net >= 0
		if hasRoom && m.bytes.staysWithin(from, to, net, m.byteAim) && m.allows(quiet, to, from, usualSlack) {
			best = move
		}
	}
	return best
}

// scored returns a move with its cost and score. The score is 0 if it gains too little.
func (m *rateMover) scored(busy, quiet, from, to int, levelling float64) rateMove {
	move, rate := rateMove{busy: busy, quiet: quiet, cost: m.costOf(busy, from, to)}, m.facts.rates[busy]
	if quiet != noPartition {
		move.cost, rate = move.cost+m.costOf(quiet, to, from), rate-m.facts.rates[quiet]
	}

	if gain := gainOf(rate, levelling); isWorthATransfer(gain, levelling) {
		move.score = gain / (float64(max(move.cost, 0)) + m.baseCost)
	}
	return move
}

// costOf returns the bytes that a move adds to the copies. They are negative if it undoes a copy.
func (m *rateMover) costOf(p, from, to int) (cost int64) {
	if !slices.Contains(m.current[p], int32(to)) {
		cost += m.facts.bytes(p)
	}
	if !slices.Contains(m.current[p], int32(from)) {
		cost -= m.facts.bytes(p)
	}
	return cost
}

func (m *rateMover) shift(p, from, to int) {
	m.move(p, from, to)
	m.rates.transfer(from, to, m.facts.rates[p])
}
