// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// balancer places slots on brokers and moves them until the brokers have equal load. A slot is a
// replica that may move; to balance leaders, it is the leadership of a partition.
type balancer struct {
	c          *cluster
	rack       []int // the rack of each broker, 0 for all if racks do not matter
	load       []int
	partitions []partition
	at         [][]slotRef // the registered slots on each broker

	// links[from][to] is the number of registered slots that may move from one broker to another.
	links [][]int32
}

// partition is a partition with slots.
type partition struct {
	number  int
	slots   []int // the broker of each slot, -1 before fill
	places  []int // the index of each slot in the list of its broker, while the partition is registered
	fixed   []int // the brokers of the replicas that do not move
	brokers set   // the brokers of all replicas
	allowed set   // the brokers that the slots may use
}

type slotRef struct{ partition, slot int }

// newBalancer returns a balancer without slots. load is the load of each broker from replicas that
// do not move. With racks, a slot moves only if its partition stays as even over the racks.
func newBalancer(c *cluster, load []int, withRacks bool) *balancer {
	n := len(c.ids)
	b := &balancer{c: c, rack: c.rack, load: load, at: make([][]slotRef, n), links: make([][]int32, n)}
	for i := range n {
		b.links[i] = make([]int32, n)
	}
	if !withRacks {
		b.rack = make([]int, n)
	}
	return b
}

// add adds a partition. The loads must already contain its fixed replicas and the slots that are on
// a broker.
func (b *balancer) add(number int, fixed, slots []int, allowed set) {
	p := partition{number: number, fixed: fixed, slots: slots, allowed: allowed, brokers: make(set, len(b.c.ids))}
	for _, broker := range slices.Concat(fixed, slots) {
		if broker >= 0 {
			p.brokers[broker] = true
		}
	}
	b.partitions = append(b.partitions, p)
}

// fill puts each slot on the best broker (see better). None has a broker yet. It registers all partitions.
// Each partition must have enough brokers.
func (b *balancer) fill(r *ranking) {
	for i := range b.partitions {
		p := &b.partitions[i]
		keys := r.of(p.number)
		for s := range p.slots {
			perRack := b.countRacks(p)
			best := -1
			for t := range p.allowed.members() {
				if !p.brokers[t] && (best < 0 || b.better(t, best, perRack, keys)) {
					best = t
				}
			}
			b.put(p, s, best)
		}
		b.register(i)
	}
}

// better reports whether broker x is a better place than y: fewer replicas of the partition in its
// rack, then less load, then the lower rank.
func (b *balancer) better(x, y int, perRack []int, keys []uint64) bool {
	return cmp.Or(
		cmp.Compare(perRack[b.rack[x]], perRack[b.rack[y]]),
		cmp.Compare(b.load[x], b.load[y]),
		cmp.Compare(keys[x], keys[y]),
	) < 0
}

// balance moves slots until no chain of moves leads from a broker to one with at least two less.
// The sum of the squared loads is then minimal, as in every minimum-cost flow with convex costs.
func (b *balancer) balance() {
	stuck := make(set, len(b.load)) // brokers whose slots cannot move to a less loaded broker
	for {
		from := b.mostLoaded(stuck)
		if from < 0 {
			return
		}
		if b.unload(from) {
			clear(stuck)
		} else {
			stuck[from] = true
		}
	}
}

// mostLoaded returns the most loaded broker that has slots and is not excluded. It returns -1 if no
// other broker has at least two less.
func (b *balancer) mostLoaded(excluded set) int {
	best, lowest := -1, 0
	for i, l := range b.load {
		if len(b.at[i]) > 0 && !excluded[i] && (best < 0 || l > b.load[best]) {
			best = i
		}
		if b.load[lowest] > l {
			lowest = i
		}
	}
	if best >= 0 && b.load[best] < b.load[lowest]+2 {
		return -1
	}
	return best
}

// unload moves one slot from the broker, by the shortest chain to the least loaded broker with at
// least two less. If that chain is not possible, it tries the next broker.
func (b *balancer) unload(from int) bool {
	previous := slices.Repeat([]int{unreached}, len(b.load))
	previous[from] = goal
	queue := []int{from}
	for i := 0; i < len(queue); i++ {
		for t, links := range b.links[queue[i]] {
			if links > 0 && previous[t] == unreached {
				previous[t] = queue[i]
				queue = append(queue, t)
			}
		}
	}
	slices.SortStableFunc(queue, func(x, y int) int { return cmp.Compare(b.load[x], b.load[y]) })
	for _, to := range queue {
		if b.load[to] > b.load[from]-2 {
			return false
		}
		chain := follow(previous, to)
		slices.Reverse(chain)
		if b.apply(movesAlong(chain)) {
			return true
		}
	}
	return false
}

// move moves a slot from one broker to another: a certain slot, or any slot that can if slot is
// nil.
type move struct {
	from, to int
	slot     *slotRef
}

// movesAlong lists the pairs of neighbours in a chain of brokers.
func movesAlong(chain []int) []move {
	var out []move
	for i := 0; i+1 < len(chain); i++ {
		out = append(out, move{from: chain[i], to: chain[i+1]})
	}
	return out
}

// apply makes all moves or none. Moves of one partition can exclude each other.
func (b *balancer) apply(chains ...[]move) bool {
	var done []move
	for _, m := range slices.Concat(chains...) {
		ref, ok := b.find(m)
		if !ok {
			for _, d := range slices.Backward(done) {
				b.move(*d.slot, d.from)
			}
			return false
		}
		b.move(ref, m.to)
		done = append(done, move{m.from, m.to, &ref})
	}
	return true
}

// find returns a slot that can move as m says.
func (b *balancer) find(m move) (slotRef, bool) {
	candidates := b.at[m.from]
	if m.slot != nil {
		candidates = []slotRef{*m.slot}
	}
	for _, ref := range candidates {
		p := &b.partitions[ref.partition]
		if p.slots[ref.slot] == m.from && p.allowed[m.to] && b.mayMove(p, b.countRacks(p), m.from, m.to) {
			return ref, true
		}
	}
	return slotRef{}, false
}

// countRacks returns the number of replicas of the partition in each rack.
func (b *balancer) countRacks(p *partition) []int {
	perRack := make([]int, b.c.racks)
	for _, broker := range p.fixed {
		perRack[b.rack[broker]]++
	}
	for _, broker := range p.slots {
		if broker >= 0 {
			perRack[b.rack[broker]]++
		}
	}
	return perRack
}

// mayMove reports whether a slot of the partition may move between two brokers. The second must be allowed, have no
// replica of the partition, and be in the same rack or in one with fewer of its replicas. perRack is from countRacks.
func (b *balancer) mayMove(p *partition, perRack []int, from, to int) bool {
	return p.allowed[to] && !p.brokers[to] && (b.rack[to] == b.rack[from] || perRack[b.rack[to]] < perRack[b.rack[from]])
}

// register makes the slots of the partition available for moves.
func (b *balancer) register(i int) {
	p := &b.partitions[i]
	p.places = p.places[:0]
	for s, from := range p.slots {
		p.places = append(p.places, len(b.at[from]))
		b.at[from] = append(b.at[from], slotRef{i, s})
	}
	b.addLinks(p, 1)
}

// unregister takes the slots of the partition out again. A partition must not be registered while
// its replicas change.
func (b *balancer) unregister(i int) {
	p := &b.partitions[i]
	for s, from := range p.slots {
		list := b.at[from]
		last := list[len(list)-1]
		list[p.places[s]], b.partitions[last.partition].places[last.slot] = last, p.places[s]
		b.at[from] = list[:len(list)-1]
	}
	b.addLinks(p, -1)
}

// addLinks adds n to the links from the broker of each slot to the brokers that the slot may move to.
func (b *balancer) addLinks(p *partition, n int32) {
	perRack := b.countRacks(p)
	for _, from := range p.slots {
		links := b.links[from]
		for to := range links {
			if b.mayMove(p, perRack, from, to) {
				links[to] += n
			}
		}
	}
}

// put moves a slot of a partition that is not registered. The slot may have no broker yet.
func (b *balancer) put(p *partition, slot, to int) {
	if from := p.slots[slot]; from >= 0 {
		p.brokers[from] = false
		b.load[from]--
	}
	p.slots[slot] = to
	p.brokers[to] = true
	b.load[to]++
}

// move moves a slot of a registered partition.
func (b *balancer) move(ref slotRef, to int) {
	b.unregister(ref.partition)
	b.put(&b.partitions[ref.partition], ref.slot, to)
	b.register(ref.partition)
}
