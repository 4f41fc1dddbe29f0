// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// aroundBusiest returns another goal: the busiest partitions get their brokers first, and the steps for
// sizes then place the others around them. It reports whether that promises less traffic on the busiest
// broker than the known goal has, for about spare more bytes to copy than the goal of the sizes.
func (r *rebalancer) aroundBusiest(current, bySizes, known Assignment, spare int64) (Assignment, bool) {
	isFree := func(p int) bool { return r.pinnedBy(p, current[p]) == noReason }
	busy := r.busiest(isFree)
	if len(busy) == 0 {
		return nil, false
	}

	rules := r.newReplicaRules(current, bySizes, isFree, spare)
	choices := r.bestChoices(busy, isFree, known, r.openLeaders, rules)
	if choices == nil {
		return nil, false
	}

	pinned, start := *r, slices.Clone(current)
	pinned.list = slices.Clone(r.list)
	for i, p := range busy {
		start[p], pinned.list[p].keep = choices[i], true
	}
	goal := pinned.settled(start)
	if r.spreadsEmptyPartitions(current, goal) {
		goal = pinned.withEmptyPartitionsSpread(current, goal)
	}

	// The busy partitions may have brought the bytes within the tolerance, where those steps do not begin.
	l := pinned.newLayout(goal)
	byteMover{layout: l, aim: rules.byteAim, slack: usualSlack, exchangeRatio: cheapExchange}.run()
	return l.lists, rules.allowsGoal(l)
}

// replicaRules are the busyRules for replicas. They keep the limits of the goal of the sizes.
type replicaRules struct {
	current Assignment
	bySizes *layout
	// byteAim is the distance from their targets that the bytes may reach.
	byteAim float64

	// taken has the partitions that are not free, and the choices so far.
	taken *layout
	// bytes has the current replicas, changed by the choices so far.
	bytes gauge
	// room is left on each broker after the copies of those choices, before any replica leaves.
	room []int64
	// spare are the bytes that further choices may add to the copies.
	spare float64
}

func (r *rebalancer) newReplicaRules(current, bySizes Assignment, isFree func(p int) bool, spare int64) *replicaRules {
	l := r.newLayout(bySizes)
	rules := &replicaRules{
		current: current,
		bySizes: l,
		byteAim: max(r.rateByteAim(), l.bytes.deviation()),
		taken:   l.clone(),
		bytes:   l.bytes,
		room:    slices.Clone(r.limit),
		spare:   float64(spare),
	}
	rules.bytes.load = r.bytesOf(current)
	for b, bytes := range rules.bytes.load {
		rules.room[b] -= bytes
	}

	for p, replicas := range bySizes {
		for _, b := range replicas {
			if isFree(p) {
				rules.taken.count(p, int(b), -1)
			}
		}
	}
	return rules
}

// choices returns the list in the goal of the sizes, and those with one other broker. Those with the fewest
// copies come first.
func (c *replicaRules) choices(p int) [][]int32 {
	l := c.bySizes
	list := l.lists[p]

	choices := [][]int32{list}
	for i, from := range list {
		for _, to := range l.shares.brokers {
			if l.mayShiftTraffic(int(from), to) && l.facts.canMove(list, int(from), to) {
				choices = append(choices, slices.Replace(slices.Clone(list), i, i+1, int32(to)))
			}
		}
	}
	slices.SortStableFunc(choices, func(x, y []int32) int { return int(copies(c.current[p], x) - copies(c.current[p], y)) })
	return choices
}

func (c *replicaRules) take(p int, brokers []int32) bool {
	c.count(p, brokers, 1)

	facts := c.taken.facts
	return c.spare >= 0 && !slices.ContainsFunc(brokers, func(broker int32) bool {
		b := int(broker)
		isTooFull := c.taken.bytes.offset(b, 0) > c.byteAim
		if slices.Contains(c.current[p], broker) {
			return isTooFull
		}
		return isTooFull || c.taken.aboveShare(b, facts.topicOf[p]) > usualSlack || c.room[b] < 0
	})
}

func (c *replicaRules) release(p int, brokers []int32) { c.count(p, brokers, -1) }

// count makes a choice, or undoes it if n is -1.
func (c *replicaRules) count(p int, brokers []int32, n int32) {
	facts := c.taken.facts
	for _, b := range brokers {
		c.taken.count(p, int(b), n)
		if !slices.Contains(c.current[p], b) {
			c.room[b] -= int64(n) * facts.space(p)
			c.spare -= float64(int64(n) * facts.bytes(p))
			c.addBytes(int(b), int64(n)*facts.bytes(p))
		}
	}
	for _, b := range c.current[p] {
		if !slices.Contains(brokers, b) {
			c.addBytes(int(b), -int64(n)*facts.bytes(p))
		}
	}
}

// addBytes changes the bytes of a broker. Quiet replicas have to fill what it then lacks to its target, so
// a copy from a full broker to an empty one adds nothing to all copies.
func (c *replicaRules) addBytes(b int, bytes int64) {
	c.spare += max(-c.bytes.surplus(b), 0)
	c.bytes.load[b] += bytes
	c.spare -= max(-c.bytes.surplus(b), 0)
}

// allowsGoal reports whether the quiet replicas have made up for the busy ones: in bytes, room and topics.
func (c *replicaRules) allowsGoal(goal *layout) bool {
	if goal.bytes.deviation() > max(c.byteAim, goal.facts.rateByteLimit()) {
		return false
	}

	for p, replicas := range goal.lists {
		topic := goal.facts.topicOf[p]
		for _, b := range Added(c.current[p], replicas) {
			isCrowded := goal.aboveShare(int(b), topic) > max(usualSlack, c.bySizes.aboveShare(int(b), topic))
			if isCrowded || goal.bytes.load[b] > c.bySizes.ceiling[b] {
				return false
			}
		}
	}
	return true
}
