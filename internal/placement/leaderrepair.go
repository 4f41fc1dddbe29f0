// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"slices"
	"sort"
)

// repairedOr returns a repair if that is enough, and otherwise the large reorder.
func (l *leadership) repairedOr(evened *leadership) *leadership {
	if l.facts.options.SkipsRepair {
		return evened
	}
	if repaired := l.repaired(); repaired.canReplace(evened, l) {
		return repaired
	}
	return evened
}

// repaired returns a copy with each topic within its limit and the totals within the tolerance, as far
// as the usual slack allows. It hands over the smallest partitions that it can, because the leaders of
// the others may have been chosen for write rates, which a plan does not know.
func (l *leadership) repaired() *leadership {
	l = l.clone()
	for topic, partitions := range l.partitions {
		for _, offered := range l.facts.smallestFirst(partitions) {
			l.spreadTopic(topic, offered)
		}
	}

	all := make([]int, len(l.lists))
	for p := range all {
		all[p] = p
	}
	rounds := l.facts.smallestFirst(all)

	if !l.isTolerable() {
		l.evenTotalsWith(rounds[0], usualSlack, anyGain)
	}

	// If partitions with data have to help, the repair goes on until the totals are even. At the edge of
	// the tolerance, the next new topic would need another one.
	if !l.isTolerable() {
		for _, offered := range rounds[1:] {
			l.evenTotalsWith(offered, usualSlack, anyGain)
		}
	}
	return l
}

// smallestFirst returns growing parts of ascending partitions: the empty ones, then those with 1, 2, 4
// and so on more, and at last all. A search takes the shortest chain, whatever the sizes are, so each
// part has to be used up before the next one is offered.
func (r *rebalancer) smallestFirst(partitions []int) (parts [][]int) {
	empty := sort.Search(len(partitions), func(i int) bool { return r.bytes(partitions[i]) > 0 })
	for more := 0; empty+more < len(partitions); more = max(2*more, 1) {
		parts = append(parts, partitions[:empty+more])
	}
	return append(parts, partitions)
}

// canReplace reports whether a repair is enough. Otherwise the reorder is a large one, which also evens
// out the bytes. Both leaderships are made from before.
func (l *leadership) canReplace(evened, before *leadership) bool {
	// One huge partition makes each order lopsided. That must not leave a broker with only the smallest
	// partitions if it needs most of its leaders, as after a demotion.
	needsMost := func(b int) bool { return -before.totals.offset(b, 0) > l.facts.options.Tolerance+lopsidedMargin }
	mayBeLopsided := evened.isLopsided() && !slices.ContainsFunc(l.shares.brokers, needsMost)

	return l.isTolerable() && l.isBetter(before) && l.handsOverLittle(before) && (mayBeLopsided || !l.isLopsided())
}

// handsOverLittle reports whether the partitions with a new leader have at most a tenth of the bytes that
// a broker should lead on average.
func (l *leadership) handsOverLittle(before *leadership) bool {
	var handedOver, total float64
	for p := range l.lists {
		total += float64(l.facts.bytes(p))
		if l.leader(p) != before.leader(p) {
			handedOver += float64(l.facts.bytes(p))
		}
	}
	return handedOver <= total/float64(len(l.shares.brokers))/10
}
