// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// breakTies chooses the first of all equally balanced assignments by rank. For each partition in
// turn, a slot gets the broker with the lowest rank from which the others can still be balanced.
// The result depends only on the set of possible assignments, not on the order of moves. This is
// why a partly applied change has the same result. All replicas are fixed afterwards.
func (b *balancer) breakTies(r *ranking) {
	for i := range b.partitions {
		keys := r.of(b.partitions[i].number)
		for len(b.partitions[i].slots) > 0 {
			b.fix(i, b.placeByRank(i, keys))
		}
	}
}

// fix turns a slot into a replica that does not move.
func (b *balancer) fix(i, slot int) {
	b.unregister(i)
	p := &b.partitions[i]
	p.fixed = append(slices.Clone(p.fixed), p.slots[slot])
	p.slots = slices.Delete(p.slots, slot, slot+1)
	b.register(i)
}

// candidate is a broker that a slot can have.
type candidate struct{ slot, broker int }

// placeByRank gives one slot of the partition the broker with the lowest rank that any of its slots
// can have. It returns the slot.
func (b *balancer) placeByRank(i int, keys []uint64) int {
	p := &b.partitions[i]
	perRack := b.countRacks(p)
	candidates := make([]candidate, 0, len(b.load))
	for s, at := range p.slots {
		candidates = append(candidates, candidate{s, at})
		for to := range b.load {
			if b.mayMove(p, perRack, at, to) {
				candidates = append(candidates, candidate{s, to})
			}
		}
	}
	for {
		best := 0
		for o, c := range candidates {
			if keys[c.broker] < keys[candidates[best].broker] {
				best = o
			}
		}
		c := candidates[best]
		from := p.slots[c.slot]
		if c.broker == from {
			return c.slot
		}
		before, after := b.exchange(from, c.broker)
		if after != nil && b.apply(movesAlong(before), []move{{from, c.broker, &slotRef{i, c.slot}}}, movesAlong(after)) {
			return c.slot
		}
		candidates[best] = candidates[len(candidates)-1]
		candidates = candidates[:len(candidates)-1]
	}
}

// Values in the results of search.
const (
	unreached = -1
	goal      = -2
)

// exchange returns the brokers that other slots pass along before and after a slot moves from one broker
// to another, so that the brokers stay balanced. after is nil if that is impossible, and has one
// broker if nothing else has to move.
func (b *balancer) exchange(at, to int) (before, after []int) {
	back := b.search(b.lessLoaded(at, b.load[at]), to)
	if back[to] != unreached {
		return nil, follow(back, to)
	}
	toAt, source := b.search([]int{at}, everyBroker), at // the most loaded broker whose slots can move to at, directly or through others
	for i, next := range toAt {
		if next != unreached && b.load[i] > b.load[source] {
			source = i
		}
	}
	if back = b.search(b.lessLoaded(at, b.load[source]), to); back[to] != unreached {
		return follow(toAt, source), follow(back, to)
	}
	return nil, nil
}

// lessLoaded returns the broker at and all brokers with less than the given load.
func (b *balancer) lessLoaded(at, load int) []int {
	brokers := append(make([]int, 0, len(b.load)), at)
	for i, l := range b.load {
		if i != at && l < load {
			brokers = append(brokers, i)
		}
	}
	return brokers
}

// everyBroker lets a search go on as long as it reaches brokers.
const everyBroker = -1

// search follows the links backwards from the goals. For each broker it returns the next one on a
// shortest chain to a goal, the constant goal for a goal itself, or unreached. It stops at the wanted
// broker, so brokers that are farther from the goals can stay unreached.
func (b *balancer) search(goals []int, wanted int) []int {
	next := slices.Repeat([]int{unreached}, len(b.load))
	for _, g := range goals {
		next[g] = goal
	}
	for queue := goals; len(queue) > 0; queue = queue[1:] {
		if wanted != everyBroker && next[wanted] != unreached {
			break
		}

		to := queue[0]
		for from, links := range b.links {
			if links[to] > 0 && next[from] == unreached {
				next[from] = to
				queue = append(queue, from)
			}
		}
	}
	return next
}

// follow returns the brokers from the first one to its goal.
func follow(next []int, first int) []int {
	chain := []int{first}
	for next[first] != goal {
		first = next[first]
		chain = append(chain, first)
	}
	return chain
}
