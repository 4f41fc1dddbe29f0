// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"math"
	"slices"
)

// choosePreferredLeaders returns next with the preferred leaders first. Without a copy of data or a
// demotion, lists change only for a clearly better result, and as few as that needs.
func (r *rebalancer) choosePreferredLeaders(current, next Assignment) Assignment {
	fit := r.withFitLeaders(current, next)
	if r.options.Scope != Everything {
		return fit
	}

	l := r.leadershipOf(fit)
	if r.copiesData(current, next) || !fit.Equal(next) {
		l = l.evened()
	}

	// The large reorder decides whether there is work, so the repair gives no settled cluster a plan.
	for !l.isTolerable() || l.crowding() > 0 || l.isLopsided() {
		evened := l.evened()
		if !evened.isBetter(l) {
			break
		}

		l = l.repairedOr(evened)
	}
	return l.lists
}

// leadershipOf returns the leadership in which each healthy replica of a list that may change can lead.
func (r *rebalancer) leadershipOf(a Assignment) *leadership {
	mayLead := func(p int, b int32) bool { return r.frozenBy(p, a[p]) == noReason && !r.isUnhealthy(p, b) }
	return r.newLeadership(a, r.leadingShares(), mayLead)
}

// leadingShares returns the shares of the brokers that should lead.
func (r *rebalancer) leadingShares() shares { return r.leaderSharesOf(r.leading) }

// withFitLeaders returns next with another leader for each partition whose leader is demoted, and
// for each changed partition whose leader is unhealthy.
func (r *rebalancer) withFitLeaders(current, next Assignment) Assignment {
	next = next.Clone()
	leaders := r.leadersOf(next)
	for p, replicas := range next {
		first := replicas[0]
		mustBeHealthy := r.isUnhealthy(p, first) && !slices.Equal(current[p], replicas)
		if !r.demoted[first] && !mustBeHealthy || r.frozenBy(p, replicas) != noReason {
			continue
		}

		best := slices.MinFunc(replicas, func(x, y int32) int {
			return cmp.Or(r.unfitness(p, x)-r.unfitness(p, y), cmp.Compare(leaders[x], leaders[y]))
		})
		if r.unfitness(p, best) < r.unfitness(p, first) && !r.isUnhealthy(p, best) {
			replicas[slices.Index(replicas, best)], replicas[0] = first, best
			leaders[first]--
			leaders[best]++
		}
	}
	return next
}

// unfitness ranks a replica as the leader of its partition. 0 is the best.
func (r *rebalancer) unfitness(p int, broker int32) int {
	switch {
	case r.isUnhealthy(p, broker):
		return 3
	case r.demoted[broker]:
		return 2
	case !r.keeps[broker]:
		return 1
	}
	return 0
}

// isTolerable reports whether the totals are within the tolerance.
func (l *leadership) isTolerable() bool {
	return l.totals.isEven() || l.facts.newGauge(l.facts.allLeaders, l.totals.load, 0).isEven()
}

// lopsidedMargin is added to the tolerance for the bytes that brokers lead. A few large partitions
// decide these, so they vary much more than counts. With the default tolerance, leaders change only
// if a broker leads half as many bytes more, or fewer, than its share.
const lopsidedMargin = 0.4

// isLopsided reports whether the bytes that brokers lead are far outside the tolerance.
func (l *leadership) isLopsided() bool {
	bytes := l.ledBytes()
	return slices.ContainsFunc(bytes.brokers, func(b int) bool {
		return math.Abs(bytes.offset(b, 0)) > l.facts.options.Tolerance+lopsidedMargin && !l.facts.isNegligible(bytes.surplus(b))
	})
}

// isBetter reports whether the leaders are worth a change. The tolerance of the totals comes first,
// then the limits of the topics, then the bytes.
func (l *leadership) isBetter(before *leadership) bool {
	switch crowding, was := l.crowding(), before.crowding(); {
	case l.isTolerable() != before.isTolerable():
		return l.isTolerable()
	case crowding != was:
		return crowding < was
	case !l.isTolerable():
		return l.totals.isWorthAChange(before.totals)
	}
	return before.isLopsided() && l.ledBytes().deviation() <= max(l.facts.options.Tolerance, defaultTolerance)
}

// evened returns a copy with each topic within its limit, even totals, and even bytes that brokers lead.
func (l *leadership) evened() *leadership {
	l = l.clone()
	for topic := range l.partitions {
		l.spreadTopic(topic, l.partitions[topic])
	}
	l.evenTotals(usualSlack, anyGain)

	if !l.isTolerable() && l.canReachTolerance() {
		for slack := usualSlack + 1; !l.isTolerable() && slack <= 2*len(l.lists); slack += (slack + 1) / 2 {
			l.evenTotals(slack, toleranceGain)
		}
	}

	l.evenLedBytes()
	return l
}

// canReachTolerance reports whether the totals can be within the tolerance without the limits of the topics.
func (l *leadership) canReachTolerance() bool {
	l = l.clone()
	l.evenTotals(anySlack, toleranceGain)
	return l.isTolerable()
}

// ledBytes returns the size of the partitions that each broker leads.
func (l *leadership) ledBytes() gauge {
	bytes := make([]int64, len(l.facts.ids))
	for p := range l.lists {
		bytes[l.leader(p)] += l.facts.bytes(p)
	}
	return l.facts.newGauge(l.shares, bytes, 0)
}

// pairsInTwoLists returns, for each broker, those with which it has at least two partitions in common.
func (l *leadership) pairsInTwoLists() []bitSet {
	once, twice := newBitSets(len(l.facts.ids)), newBitSets(len(l.facts.ids))
	for _, replicas := range l.lists {
		for _, x := range replicas {
			for _, y := range replicas {
				if once[x].has(int(y)) {
					twice[x].add(int(y))
				}
				once[x].add(int(y))
			}
		}
	}
	return twice
}

// evenLedBytes exchanges the leadership of large partitions for that of small ones, so that the totals stay.
func (l *leadership) evenLedBytes() {
	// No plan depends on these bytes until they are lopsided, so a closer aim would only change more lists.
	const aim = 0.02

	bytes, led := l.ledBytes(), l.ledBySize()
	handOver := func(p, from, to int) {
		l.handOver(p, to)
		bytes.transfer(from, to, l.facts.bytes(p))
		led[from].remove(p)
		led[to].insert(p)
	}

	// An exchange needs two partitions that both brokers have. In a large cluster, few pairs have them.
	inTwoLists := l.pairsInTwoLists()
	bytes.level(aim, func(from, to int) bool {
		if !inTwoLists[from].has(to) {
			return false
		}

		large, small, ok := l.facts.find(exchange{
			larges:     led[from],
			possible:   led[from],
			smalls:     led[to],
			ideal:      bytes.needed(from, to, aim),
			most:       bytes.levelling(from, to),
			ratio:      cheapExchange,
			allowSmall: func(small int) bool { return l.canHandOver(small, to, from) },
			allowLarge: func(large, _ int) bool { return l.canHandOver(large, from, to) },
		})
		if ok {
			handOver(large, from, to)
			handOver(small, to, from)
		}
		return ok
	})
}
