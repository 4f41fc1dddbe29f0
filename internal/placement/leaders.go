// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// leaderOrder hands the leadership of partitions to their other replicas. Unlike balancer, it knows the
// topics, and a handover depends on the other partitions of the topic.
type leaderOrder struct {
	r          *rebalancer
	a          Assignment
	partitions [][]int // of each topic, none if it is kept
	limits     []int32 // the most partitions of each topic that a broker should lead
	counts     topicCounts
	totals     []int64
	led        [][]int // the partitions that each broker may hand over in this step
}

func newLeaderOrder(r *rebalancer, a Assignment) *leaderOrder {
	l := &leaderOrder{r: r, a: a.Clone(), partitions: make([][]int, r.topics), counts: r.newTopicCounts(), totals: r.leadersOf(a)}
	for i, p := range r.list {
		if !p.keep {
			l.partitions[p.topicIndex] = append(l.partitions[p.topicIndex], i)
			l.counts[l.leader(i)][p.topicIndex]++
		}
	}

	brokers := max(r.keeps.size(), 1)
	for _, partitions := range l.partitions {
		l.limits = append(l.limits, int32((len(partitions)+brokers-1)/brokers+1))
	}
	return l
}

// even returns the assignment with the leaders of each topic within their limit, and with totals that
// are as even as the limits allow.
func (l *leaderOrder) even() Assignment {
	l.spreadTopics()
	l.evenTotals()
	return l.a
}

// tolerable is like even, but leaves totals alone that are within the tolerance or would change little.
func (l *leaderOrder) tolerable() Assignment {
	l.spreadTopics()
	before := only(l.r.keeps, l.totals)
	if l.r.isEven(before) {
		return l.a
	}

	spread := l.a.Clone()
	l.evenTotals()
	if !l.r.isWorthwhile(before, only(l.r.keeps, l.totals)) {
		return spread
	}
	return l.a
}

// isAtLimit reports whether the limit of a topic keeps a broker from leading another of its partitions.
func (l *leaderOrder) isAtLimit() bool {
	for topic, partitions := range l.partitions {
		isFull := func(b int32) bool { return l.counts[b][topic] >= l.limits[topic] }
		for _, p := range partitions {
			if slices.ContainsFunc(l.a[p][1:], isFull) {
				return true
			}
		}
	}
	return false
}

func (l *leaderOrder) spreadTopics() {
	for topic := range l.partitions {
		l.spreadTopic(topic)
	}
}

func (l *leaderOrder) leader(p int) int { return int(l.a[p][0]) }

// offer sets the partitions that search may use.
func (l *leaderOrder) offer(partitions []int) {
	l.led = make([][]int, len(l.totals))
	for _, p := range partitions {
		b := l.leader(p)
		l.led[b] = append(l.led[b], p)
	}
}

// spreadTopic takes leaders from the brokers that are above the limit of the topic, until no chain of
// handovers leads from one of them to a broker with at least two less.
func (l *leaderOrder) spreadTopic(topic int) {
	count, limit := func(b int) int32 { return l.counts[b][topic] }, l.limits[topic]
	if !slices.ContainsFunc(l.partitions[topic], func(p int) bool { return count(l.leader(p)) > limit }) {
		return
	}

	l.offer(l.partitions[topic])
	always := func(_, _, _ int) bool { return true }
	belowShare := func(b int) bool { return count(b) < limit-1 }
	for changed := true; changed; {
		changed = false
		for from := range l.led {
			if count(from) <= limit {
				continue
			}

			reached, via := l.search(from, always, belowShare)
			to := slices.MinFunc(reached, func(x, y int) int { return cmp.Compare(count(x), count(y)) })
			if count(to) <= count(from)-2 {
				l.handOver(to, via)
				changed = true
			}
		}
	}
}

// evenTotals hands over leaders until no chain within the limits leads from a broker to one with at
// least two less.
func (l *leaderOrder) evenTotals() {
	l.offer(slices.Concat(l.partitions...))
	for l.unloadBrokers() { // a handover can make room in a topic for a broker that was stuck
	}
}

// unloadBrokers takes leaders from the broker with the most until each is stuck. It reports whether a
// leader has changed.
func (l *leaderOrder) unloadBrokers() (changed bool) {
	byTotal := func(x, y int) int { return cmp.Compare(l.totals[x], l.totals[y]) }
	remaining := slices.Collect(l.r.keeps.members())

	// A search of all partitions is slow, so it ends at the first broker with fewer leaders than this.
	enough := int64(average(only(l.r.keeps, l.totals)))
	for len(remaining) > 0 {
		from := slices.MaxFunc(remaining, byTotal)
		isGoal := func(b int) bool { return l.totals[b] < min(enough, l.totals[from]-1) }
		reached, via := l.search(from, l.hasRoom, isGoal)
		to := slices.MinFunc(reached, byTotal)
		if l.totals[to] > l.totals[from]-2 {
			remaining = Added(reached, remaining)
			continue
		}

		if !isGoal(to) {
			enough = (l.totals[from] + l.totals[to]) / 2
		}
		l.handOver(to, via)
		changed = true
	}
	return changed
}

// hasRoom reports whether a handover keeps the topic within its limit, or at least makes it no worse.
func (l *leaderOrder) hasRoom(p, from, to int) bool {
	topic := l.r.list[p].topicIndex
	return l.counts[to][topic] < max(l.limits[topic], l.counts[from][topic])
}

// search returns the brokers that chains of handovers reach, nearest first and up to the first goal.
// via has the partition that each of them would take over.
func (l *leaderOrder) search(start int, allowed func(p, from, to int) bool, isGoal func(int) bool) (reached, via []int) {
	reached, via = []int{start}, slices.Repeat([]int{unreached}, len(l.led))
	for i := 0; i < len(reached) && len(reached) < len(via); i++ {
		from := reached[i]
		for _, p := range l.led[from] {
			for _, id := range l.a[p][1:] {
				to := int(id)
				if to == start || via[to] != unreached || !l.r.keeps[to] || !allowed(p, from, to) {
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

// handOver makes the handovers of the chain that ends at the broker. The new and the old leader swap
// places in the list.
func (l *leaderOrder) handOver(to int, via []int) {
	for via[to] != unreached {
		p := via[to]
		from, i := l.leader(p), slices.Index(l.a[p], int32(to))
		l.a[p][0], l.a[p][i] = l.a[p][i], l.a[p][0]

		l.counts.move(l.r.list[p].topicIndex, from, to)
		l.totals[from]--
		l.totals[to]++

		// The search has passed over the partitions before p, so the next one tries them last.
		at := slices.Index(l.led[from], p)
		l.led[from] = append(l.led[from][at+1:], l.led[from][:at]...)
		l.led[to] = append(l.led[to], p)
		to = from
	}
}
