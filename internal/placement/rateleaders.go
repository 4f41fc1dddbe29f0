// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// evenLedRates levels the bytes per second that brokers receive as leaders. The totals, the topics
// and the bytes that brokers lead stay clear of the limits at which a plan would change leaders.
func (l *leadership) evenLedRates() {
	h := rateHandover{leadership: l, rates: l.ledRates(), bytes: l.ledBytes(), bySize: l.ledBySize()}
	h.rates.level(rateAim, h.transfer)
}

// ledRates returns the bytes per second that each broker receives as a leader.
func (l *leadership) ledRates() gauge {
	rates := make([]int64, len(l.facts.ids))
	for p := range l.lists {
		rates[l.leader(p)] += l.facts.rates[p]
	}
	return l.facts.newGauge(l.shares, rates, 0)
}

// rateHandover levels the rates of a leadership.
type rateHandover struct {
	*leadership
	rates, bytes gauge
	bySize       []bySize // the partitions that each broker leads
}

// noPartition stands for the second partition of an exchange that has only one.
const noPartition = -1

// transfer hands over the partition, or exchanges the two, that level two brokers best. It reports
// whether there were any.
func (h rateHandover) transfer(from, to int) bool {
	busy := h.offers(from, to)
	if len(busy) == 0 {
		return false
	}

	quiet := h.offers(to, from)
	if h.totals.staysWithin(from, to, 1, h.facts.precision()/2) {
		quiet = slices.Insert(quiet, 0, noPartition)
	}

	levelling := h.rates.levelling(from, to)
	bestGain, bestBusy, bestQuiet := 0.0, noPartition, noPartition
	for _, p := range busy {
		ideal := h.rate(p) - int64(levelling)
		at, _ := slices.BinarySearchFunc(quiet, ideal, func(q int, rate int64) int { return cmp.Compare(h.rate(q), rate) })

		// The bytes may rule out the nearest partners, so a few on each side are tried.
		const few = 4
		for _, q := range quiet[max(at-few, 0):min(at+few, len(quiet))] {
			if gain := gainOf(h.rate(p)-h.rate(q), levelling); gain > bestGain && h.keepsBytes(p, q, from, to) {
				bestGain, bestBusy, bestQuiet = gain, p, q
			}
		}
	}
	if !isWorthATransfer(bestGain, levelling) {
		return false
	}

	h.shift(bestBusy, from, to)
	if bestQuiet != noPartition {
		h.shift(bestQuiet, to, from)
	}
	return true
}

// offers returns the partitions that one broker can hand over to another, the quietest first.
func (h rateHandover) offers(from, to int) (partitions []int) {
	for _, p := range h.bySize[from] {
		if h.canHandOver(int(p), from, to) {
			partitions = append(partitions, int(p))
		}
	}
	slices.SortFunc(partitions, func(x, y int) int { return cmp.Or(cmp.Compare(h.rate(x), h.rate(y)), x-y) })
	return partitions
}

func (h rateHandover) rate(p int) int64 {
	if p == noPartition {
		return 0
	}
	return h.facts.rates[p]
}

// keepsBytes reports whether an exchange leaves the bytes that two brokers lead short of lopsided, by
// a tolerance for growth.
func (h rateHandover) keepsBytes(busy, quiet, from, to int) bool {
	net := h.facts.bytes(busy)
	if quiet != noPartition {
		net -= h.facts.bytes(quiet)
	}
	return h.bytes.staysWithin(from, to, net, lopsidedMargin)
}

func (h rateHandover) shift(p, from, to int) {
	h.handOver(p, to)
	h.bySize[from].remove(p)
	h.bySize[to].insert(p)

	h.rates.transfer(from, to, h.facts.rates[p])
	h.bytes.transfer(from, to, h.facts.bytes(p))
}
