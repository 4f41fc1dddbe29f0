// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

const (
	// busiestCount is the number of partitions whose combinations a search tries.
	busiestCount = 12
	// searchSteps is the number of choices that a search looks at. It bounds the time on many brokers.
	searchSteps = 200_000
)

// busyRules say where the traffic of a partition may go: to its replicas, or to its leader.
type busyRules interface {
	// choices returns the sets of brokers that may get the traffic, the preferred ones first.
	choices(p int) [][]int32
	// take notes a choice, and reports whether all choices so far are allowed. release undoes it.
	take(p int, brokers []int32) bool
	release(p int, brokers []int32)
}

// busiest returns the free partitions with the highest rates, the highest first. It returns none if they
// have less than half of the traffic of the free ones, because single transfers then get close enough.
func (r *rebalancer) busiest(isFree func(p int) bool) []int {
	var busy []int
	var others int64
	for p, rate := range r.rates {
		if rate == 0 || !isFree(p) {
			continue
		}

		at, _ := slices.BinarySearchFunc(busy, rate, func(q int, rate int64) int { return cmp.Compare(rate, r.rates[q]) })
		if busy = slices.Insert(busy, at, p); len(busy) > busiestCount {
			others, busy = others+r.rates[busy[busiestCount]], busy[:busiestCount]
		}
	}

	for _, p := range busy {
		others -= r.rates[p]
	}
	if others > 0 {
		return nil
	}
	return busy
}

// busySearch tries the combinations of choices for a few busy partitions, by branch and bound. A transfer
// between two brokers cannot replace that, because the best result may need changes on three at once.
type busySearch struct {
	facts   *rebalancer
	rules   busyRules
	busy    []int
	choices [][][]int32 // for each of busy

	rates gauge // of the partitions that are not free, and of those in chosen
	// bound is the offset that each broker of a better combination stays below.
	bound        float64
	chosen, best [][]int32
	steps        int
}

// bestChoices returns a choice for each busy partition that makes the busiest broker clearly less busy
// than it is with the known brokers of each partition. It returns nil if it finds none. The other free
// partitions do not count, because transfers can spread them afterwards.
func (r *rebalancer) bestChoices(busy []int, isFree func(p int) bool, known Assignment, s shares, rules busyRules) [][]int32 {
	load := make([]int64, len(r.ids))
	for p, brokers := range known {
		if !isFree(p) || slices.Contains(busy, p) {
			addTo(load, brokers, r.rates[p])
		}
	}

	search := busySearch{facts: r, rules: rules, busy: busy, rates: r.newGauge(s, load, 0)}
	search.bound = search.rates.peak() - minGap
	for _, p := range busy {
		addTo(load, known[p], -r.rates[p])
		search.choices = append(search.choices, rules.choices(p))
	}

	search.extend(search.rates.peak())
	return search.best
}

// extend tries the choices of the next partition, those with the least busy brokers first. peak is the
// highest offset so far.
func (s *busySearch) extend(peak float64) {
	next := len(s.chosen)
	if next == len(s.busy) {
		s.best, s.bound = slices.Clone(s.chosen), peak-minGap
		return
	}

	p, choices := s.busy[next], slices.Clone(s.choices[next])
	rate := s.facts.rates[p]
	slices.SortStableFunc(choices, func(x, y []int32) int { return cmp.Compare(s.peakWith(x, rate), s.peakWith(y, rate)) })
	s.steps += len(choices)

	for _, brokers := range choices {
		// No combination has all brokers below their shares, so a bound of 0 ends the search.
		with := max(peak, s.peakWith(brokers, rate), 0)
		if with >= s.bound || s.steps > searchSteps {
			return
		}

		if s.rules.take(p, brokers) {
			addTo(s.rates.load, brokers, rate)
			s.chosen = append(s.chosen, brokers)
			s.extend(with)
			s.chosen = s.chosen[:next]
			addTo(s.rates.load, brokers, -rate)
		}
		s.rules.release(p, brokers)
	}
}

// peakWith returns the highest offset of some brokers after they get a rate.
func (s *busySearch) peakWith(brokers []int32, rate int64) float64 {
	peak := -1.0
	for _, b := range brokers {
		peak = max(peak, s.rates.offset(int(b), rate))
	}
	return peak
}

// peak returns the highest offset.
func (g gauge) peak() float64 {
	peak := -1.0
	for _, b := range g.brokers {
		peak = max(peak, g.offset(b, 0))
	}
	return peak
}

func addTo(load []int64, brokers []int32, amount int64) {
	for _, b := range brokers {
		load[b] += amount
	}
}
