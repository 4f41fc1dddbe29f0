// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// rateAim is the distance from the shares of the traffic at which moves and handovers end. Measured
// rates are off by more than that.
const rateAim = 0.02

// The fractions by which rates may raise the copied bytes. The first is usually enough, because some
// busy partitions are small. The second is only for brokers that are still far from their share, and
// it is less than the quarter by which an apply may exceed its plan.
const (
	usualExtraCopies = 0.03
	mostExtraCopies  = 0.2
)

// rate returns the bytes per second of the partition, and whether they are known.
func (t Topic) rate(partition int) (float64, bool) {
	if partition >= len(t.Rates) {
		return 0, false
	}
	rate := t.Rates[partition]
	return rate, rate >= 0 && !math.IsInf(rate, 0)
}

// ratesOrMean returns the rate of each partition. An unknown one is the mean of the known ones.
func (t Topic) ratesOrMean() []float64 {
	mean, known := 0.0, 0.0
	for p := range t.Assignment {
		if rate, ok := t.rate(p); ok {
			known++
			mean += (rate - mean) / known
		}
	}

	rates := slices.Repeat([]float64{mean}, len(t.Assignment))
	for p := range rates {
		if rate, ok := t.rate(p); ok {
			rates[p] = rate
		}
	}
	return rates
}

// findRates fills the column of the rates, unless no partition has any traffic.
func (r *rebalancer) findRates(topics map[string]Topic) {
	// Only the ratios matter. At this scale they are exact enough, and no sum overflows.
	const scale = 1 << 32

	byTopic, highest := make([][]float64, len(r.names)), 0.0
	for t, name := range r.names {
		byTopic[t] = topics[name].ratesOrMean()
		for _, rate := range byTopic[t] {
			highest = max(highest, rate)
		}
	}
	if highest == 0 {
		return
	}

	r.rates = make([]int64, len(r.list))
	for i, p := range r.list {
		r.rates[i] = int64(byTopic[p.topic][p.number] / highest * scale)
	}
}

// byRates returns a result like the one of the sizes, with more even traffic. It copies at most
// maxBytes. The steps for sizes run again after those for rates, so the next plan finds no work.
func (r *rebalancer) byRates(current Assignment, result outcome, maxBytes int64) outcome {
	if r.rates == nil || r.options.Scope != Everything || result.next.Equal(current) {
		return result
	}

	// A part of the goal has used up the budget, and the next apply measures again.
	if copied := r.bytesToCopy(current, result.next); copied > 0 && sameBrokers(result.next, result.goal) {
		maxBytes = min(maxBytes, copied+int64(mostExtraCopies*float64(copied)))
		if goal, ok := r.replicasByRates(current, result.goal, copied, maxBytes-copied); ok {
			result.goal, result.next = goal, r.choosePreferredLeaders(current, r.withinBudget(current, goal, nil))
		}
	}

	result.next = r.leadersByRates(result.next)
	return result
}

// replicasByRates returns a goal with more even traffic than that of the sizes, and whether there is one
// that copies at most spare bytes more. Transfers come first, because they are enough for most clusters.
func (r *rebalancer) replicasByRates(current, bySizes Assignment, copied, spare int64) (Assignment, bool) {
	levelled := func(goal Assignment) (Assignment, bool) {
		goal = r.settled(r.withEvenRates(current, goal, copied, spare))
		return goal, r.bytesToCopy(current, goal) <= copied+spare && sameBrokers(r.withinBudget(current, goal, nil), goal)
	}

	best, found := levelled(bySizes)
	if !found {
		best = bySizes
	}

	for _, try := range []struct {
		above float64
		spare int64
	}{{rateAim, usualSpare(copied, spare)}, {2 * rateAim, spare}} {
		peak := r.received(best).peak()
		if peak <= try.above {
			break
		}

		goal, ok := r.aroundBusiest(current, bySizes, best, try.spare)
		if !ok {
			continue
		}
		if goal, ok = levelled(goal); ok && r.received(goal).peak() < peak {
			best, found = goal, true
		}
	}
	return best, found
}

// usualSpare returns the part of the spare bytes that rates use before a broker proves to need more.
func usualSpare(copied, spare int64) int64 {
	return min(int64(usualExtraCopies*float64(copied)), spare)
}

// leadersByRates returns the lists in an order that evens out the traffic of the leaders.
func (r *rebalancer) leadersByRates(a Assignment) Assignment {
	levelled := func(l *leadership) *leadership {
		l.evenLedRates()
		return r.leadershipOf(r.choosePreferredLeaders(l.lists, l.lists))
	}

	best := levelled(r.leadershipOf(a))
	peak := best.ledRates().peak()
	if peak <= rateAim {
		return best.lists
	}

	if other, ok := best.aroundBusiest(); ok {
		if other = levelled(other); other.ledRates().peak() < peak {
			return other.lists
		}
	}
	return best.lists
}

// gainOf returns how much more even two loads are after a transfer, if another transfer would level
// them. It is the decrease of their squared distance, and positive only below twice that transfer.
func gainOf(transfer int64, levelling float64) float64 {
	return float64(transfer) * (2*levelling - float64(transfer))
}

// isWorthATransfer reports whether a gain is at least a hundredth of what levelling would gain. Many
// smaller ones would change many lists for nothing.
func isWorthATransfer(gain, levelling float64) bool { return gain > levelling*levelling/100 }
