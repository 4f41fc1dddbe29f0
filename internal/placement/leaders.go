// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// leadership hands the preferred leadership of partitions to their other replicas, which copies no
// data. The new and the old leader swap places in the list.
type leadership struct {
	facts  *rebalancer
	lists  Assignment
	shares shares
	// mayLead reports whether a broker with a share may take over a partition.
	mayLead func(p int, broker int32) bool

	partitions [][]int // of each topic
	totals     gauge
	counts     topicCounts

	// led are the partitions that search may use, by their leader.
	led [][]int
}

// newLeadership returns the leadership of a copy of the assignment.
func (r *rebalancer) newLeadership(a Assignment, s shares, mayLead func(p int, broker int32) bool) *leadership {
	l := &leadership{
		facts:      r,
		lists:      a.Clone(),
		shares:     s,
		mayLead:    mayLead,
		partitions: r.partitionsByTopic(),
		totals:     r.newGauge(s, r.leadersOf(a), 0),
		counts:     r.newTopicCounts(),
	}
	for p := range a {
		l.counts.add(l.leader(p), r.topicOf[p], 1)
	}
	return l
}

func (l *leadership) clone() *leadership {
	c := *l
	c.lists, c.totals, c.counts, c.led = l.lists.Clone(), l.totals.clone(), l.counts.clone(), nil
	return &c
}

func (l *leadership) leader(p int) int { return int(l.lists[p][0]) }

func (l *leadership) canLead(p int, broker int32) bool {
	return l.shares.has(int(broker)) && l.mayLead(p, broker)
}

// handOver makes another replica the leader of a partition.
func (l *leadership) handOver(p, to int) {
	from, at := l.leader(p), slices.Index(l.lists[p], int32(to))
	l.lists[p][0], l.lists[p][at] = l.lists[p][at], l.lists[p][0]

	l.count(p, from, -1)
	l.count(p, to, 1)
}

// count adds n times the leadership of a partition to the counts of a broker.
func (l *leadership) count(p, broker int, n int32) {
	l.totals.load[broker] += int64(n)
	l.counts.add(broker, l.facts.topicOf[p], n)
}

// aboveShare returns by how many leaders a broker exceeds its share of a topic, rounded up.
func (l *leadership) aboveShare(broker, topic int) int {
	return l.counts.of(broker, topic) - l.shares.roundedUp(broker, int64(len(l.partitions[topic])))
}

// hasRoom reports whether a handover keeps the topic within the slack, or at least makes it no worse.
func (l *leadership) hasRoom(p, from, to, slack int) bool {
	topic := l.facts.topicOf[p]
	return l.aboveShare(to, topic) < max(slack, l.aboveShare(from, topic))
}

// canHandOver reports whether a broker has a replica of a partition, may lead it, and stays within its
// limit of the topic.
func (l *leadership) canHandOver(p, from, to int) bool {
	return slices.Contains(l.lists[p], int32(to)) && l.canLead(p, int32(to)) && l.hasRoom(p, from, to, usualSlack)
}

// crowding measures how far brokers are above their limits of the topics.
func (l *leadership) crowding() int {
	sum := 0
	for _, b := range l.shares.brokers {
		for topic := range l.partitions {
			if l.counts.of(b, topic) > usualSlack {
				above := max(l.aboveShare(b, topic)-usualSlack, 0)
				sum += above * above
			}
		}
	}
	return sum
}

// spreadTopic takes leaders from the brokers that are above the limit of the topic, until no chain of
// handovers of the offered partitions leads from one of them to a broker with at least two less.
func (l *leadership) spreadTopic(topic int, offered []int) {
	above := func(b int) int { return l.aboveShare(b, topic) }
	if !slices.ContainsFunc(l.shares.brokers, func(b int) bool { return above(b) > usualSlack }) {
		return
	}

	l.offer(offered)
	for changed := true; changed; {
		changed = false
		for _, from := range l.shares.brokers {
			if above(from) <= usualSlack {
				continue
			}

			reached, via := l.search(from, anySlack, func(b int) bool { return above(b) < 0 })
			to := slices.MinFunc(reached, func(x, y int) int { return above(x) - above(y) })
			if above(to) <= above(from)-2 {
				l.follow(to, via)
				changed = true
			}
		}
	}
}

// outsidePrice is the part of a price that stands for a total outside the tolerance.
const outsidePrice = 1e6

// price returns the cost of the last leader of a broker, after a change of its total. It rises with
// each leader. Handovers to a lower price therefore end at the most even totals, and these are within
// the tolerance if any are.
func (l *leadership) price(b int, change int64) float64 {
	g := l.totals
	price := g.offset(b, change) - 0.5/g.target[b]
	switch {
	case g.offset(b, change) > 0 && g.isBeyond(b, change, g.tolerance):
		return price + outsidePrice
	case g.offset(b, change-1) < 0 && g.isBeyond(b, change-1, g.tolerance):
		return price - outsidePrice
	}
	return price
}

// The least gain of a handover, to make the totals as even as possible, or only to get them within
// the tolerance.
const (
	anyGain       = 1e-7
	toleranceGain = outsidePrice / 2
)

// evenTotals hands over leaders until no chain within the slack gains more than the given price.
func (l *leadership) evenTotals(slack int, gain float64) {
	l.evenTotalsWith(slices.Concat(l.partitions...), slack, gain)
}

// evenTotalsWith is evenTotals with only the offered partitions.
func (l *leadership) evenTotalsWith(offered []int, slack int, gain float64) {
	l.offer(offered)
	for l.unload(slack, gain) { // a handover can make room in a topic for a broker that was stuck
	}
}

// unload takes leaders from the broker with the highest price until each is stuck. It reports whether a
// leader has changed.
func (l *leadership) unload(slack int, gain float64) (changed bool) {
	byLast := func(x, y int) int { return cmp.Compare(l.price(x, 0), l.price(y, 0)) }
	byNext := func(x, y int) int { return cmp.Compare(l.price(x, 1), l.price(y, 1)) }
	remaining := slices.DeleteFunc(slices.Clone(l.shares.brokers), func(b int) bool { return l.totals.target[b] == 0 })

	// A search of all partitions is slow, so it ends at the first broker whose offset is below this.
	enough := 0.0
	for len(remaining) > 0 {
		from := slices.MaxFunc(remaining, byLast)
		gains := func(b int) bool { return l.price(from, 0)-l.price(b, 1) > gain }
		if !gains(slices.MinFunc(l.shares.brokers, byNext)) {
			break
		}

		isGoal := func(b int) bool { return gains(b) && l.totals.offset(b, 1) <= enough }
		reached, via := l.search(from, slack, isGoal)
		to := reached[len(reached)-1]
		if !isGoal(to) {
			to = slices.MinFunc(reached, byNext)
			if !gains(to) {
				remaining = Added(reached, remaining)
				continue
			}
			enough = (l.totals.offset(from, 0) + l.totals.offset(to, 0)) / 2
		}

		l.follow(to, via)
		changed = true
	}
	return changed
}

// offer sets the partitions that search may use.
func (l *leadership) offer(partitions []int) {
	l.led = make([][]int, len(l.facts.ids))
	for _, p := range partitions {
		if len(l.lists[p]) > 1 {
			l.led[l.leader(p)] = append(l.led[l.leader(p)], p)
		}
	}
}

// search returns the brokers that chains of handovers reach, nearest first and up to the first goal.
// via has the partition that each of them would take over.
func (l *leadership) search(start, slack int, isGoal func(int) bool) (reached, via []int) {
	reached, via = []int{start}, slices.Repeat([]int{unreached}, len(l.led))
	for i := 0; i < len(reached) && len(reached) < len(l.shares.brokers); i++ {
		from := reached[i]
		for _, p := range l.led[from] {
			for _, b := range l.lists[p][1:] {
				to := int(b)
				if to == start || via[to] != unreached || !l.canLead(p, b) || !l.hasRoom(p, from, to, slack) {
					continue
				}

				reached, via[to] = append(reached, to), p
				if isGoal(to) {
					return reached, via
				}
			}
		}
	}
	return reached, via
}

// follow makes the handovers of the chain that ends at the broker.
func (l *leadership) follow(to int, via []int) {
	for via[to] != unreached {
		p := via[to]
		from := l.leader(p)
		l.handOver(p, to)

		// The search has passed over the partitions before p, so the next one tries them last.
		at := slices.Index(l.led[from], p)
		l.led[from] = append(l.led[from][at+1:], l.led[from][:at]...)
		l.led[to] = append(l.led[to], p)
		to = from
	}
}

// ledBySize returns the partitions that each broker leads.
func (l *leadership) ledBySize() []bySize {
	led := make([]bySize, len(l.facts.ids))
	for p := range l.lists {
		led[l.leader(p)] = append(led[l.leader(p)], int32(p))
	}
	return led
}
