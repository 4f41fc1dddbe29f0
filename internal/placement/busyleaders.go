// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// aroundBusiest returns a copy in which the busiest partitions get their leaders first, and the others
// then even out the totals. It reports whether that promises less traffic for the busiest leader.
func (l *leadership) aroundBusiest() (*leadership, bool) {
	rules := leaderRules{l.clone()}
	isFree := func(p int) bool { return len(rules.choices(p)) > 1 }
	busy := l.facts.busiest(isFree)
	if len(busy) == 0 {
		return nil, false
	}

	leaders := make(Assignment, len(l.lists))
	for p, replicas := range l.lists {
		if leaders[p] = replicas[:1]; isFree(p) {
			rules.release(p, leaders[p])
		}
	}
	choices := l.facts.bestChoices(busy, isFree, leaders, l.shares, rules)
	if choices == nil {
		return nil, false
	}

	pinned := l.clone()
	for i, p := range busy {
		pinned.handOver(p, int(choices[i][0]))
	}
	pinned.mayLead = func(p int, b int32) bool { return !slices.Contains(busy, p) && l.mayLead(p, b) }
	pinned = pinned.evened()
	pinned.mayLead = l.mayLead

	aim := l.facts.precision() / 2
	return pinned, pinned.crowding() <= l.crowding() && pinned.totals.excessOver(aim) <= l.totals.excessOver(aim)
}

// leaderRules are the busyRules for leaders. The totals and counts of taken have the partitions that are
// not free, and the choices so far.
type leaderRules struct{ taken *leadership }

// choices returns the leader, and then the other replicas that may lead.
func (c leaderRules) choices(p int) (choices [][]int32) {
	replicas := c.taken.lists[p]
	for i, b := range replicas {
		if i == 0 || c.taken.canLead(p, b) {
			choices = append(choices, replicas[i:i+1])
		}
	}
	return choices
}

func (c leaderRules) take(p int, leader []int32) bool {
	l, b := c.taken, int(leader[0])
	l.count(p, b, 1)

	hasTooMany := l.totals.surplus(b) > 0 && l.totals.isBeyond(b, 0, l.facts.precision()/2)
	return l.shares.has(b) && !hasTooMany && l.aboveShare(b, l.facts.topicOf[p]) <= usualSlack
}

func (c leaderRules) release(p int, leader []int32) { c.taken.count(p, int(leader[0]), -1) }
