// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// newFineCluster returns a cluster that can become even: it has many similar partitions and large disks. Its last broker
// is empty, and may be larger than the others.
func newFineCluster(d dice) *cluster {
	c := emptyCluster(d)
	c.speed = 16 * mib
	addBroker := func(total int64) {
		dir := &directory{path: "/data/0", volume: newVolume(total)}
		c.brokers = append(c.brokers, &broker{id: int32(len(c.brokers)), dirs: []*directory{dir}})
	}

	for range 3 {
		addBroker(40_000 * mib)
	}
	for topic := range 8 { // a burst to a larger topic could need more than maxApplies
		factor := oneOf(d, 1, 2, 2, 2)
		for number := range int32(5 + d.IntN(4)) {
			c.addPartition(fmt.Sprint("topic-", topic), number, d.list(c, factor), 20*mib+d.Int64N(20*mib))
		}
	}
	addBroker(oneOf[int64](d, 40_000, 40_000, 60_000) * mib)
	return c
}

// checkTolerance fails if the plan is empty and a broker is outside the tolerance, although nothing limits the balance.
// It does not read the warnings, because a wrong planner would also give a wrong reason.
func (c *cluster) checkTolerance(g goal) {
	staying := slices.DeleteFunc(slices.Clone(c.brokers), func(b *broker) bool { return !g.stays(b.id) })
	bytes, replicas, leaders := map[int32]float64{}, map[int32]float64{}, map[int32]float64{}
	var all, oneOfEach, largest, capacity float64
	for _, p := range c.partitions {
		size := float64(p.size)
		oneOfEach, largest = oneOfEach+size, max(largest, size)
		leaders[p.leader]++
		for _, id := range p.replicas {
			bytes[id], all = bytes[id]+size, all+size
			replicas[id]++
		}
	}
	for _, b := range staying {
		capacity += float64(b.dirs[0].volume.total)
	}

	tolerance := cmp.Or(g.tolerance, 0.1)
	share := func(b *broker) float64 { return all * float64(b.dirs[0].volume.total) / capacity }
	limits := func(b *broker) bool {
		v := b.dirs[0].volume
		lacksRoom := float64(v.limit()-v.used()) < oneOfEach
		isTooCoarse := largest > tolerance*share(b) || share(b) > oneOfEach
		return b.down || len(b.dirs) > 1 || b.rack != staying[0].rack || lacksRoom || isTooCoarse
	}
	if c.holdsReplicas(g) || slices.ContainsFunc(staying, limits) {
		return
	}

	c.counts["balances that nothing limits"]++
	mean := float64(len(c.partitions)) / float64(len(staying))

	// A small disk can be even with fewer replicas than its broker would have to lead.
	lacksReplicas := func(b *broker) bool { return mean-replicas[b.id] > max(tolerance*mean, 1) }
	limitsLeaders := len(g.demoted) > 0 || slices.ContainsFunc(staying, lacksReplicas)

	for _, b := range staying {
		hasEvenBytes := math.Abs(bytes[b.id]-share(b)) <= max(tolerance*share(b), mib)
		hasEvenLeaders := limitsLeaders || math.Abs(leaders[b.id]-mean) <= max(tolerance*mean, 1)
		if !hasEvenBytes || !hasEvenLeaders {
			c.violate("a balance that nothing limits ends within its tolerance", fmt.Sprintf(
				"with the goal %+v, broker %d has %.0f bytes for a share of %.0f, and %.0f leaders for a share of %.1f",
				g, b.id, bytes[b.id], share(b), leaders[b.id], mean))
		}
	}
}

// holdsReplicas reports whether the goal or the state of a partition keeps replicas where they are.
func (c *cluster) holdsReplicas(g goal) bool {
	isHeld := func(p *partition) bool {
		return p.move != nil || len(p.inSync) < len(p.replicas) || g.maxBytes > 0 && p.size > g.maxBytes
	}
	return len(g.keep)+len(g.cordoned) > 0 || slices.ContainsFunc(g.toEmpty, c.hasReplicas) || slices.ContainsFunc(c.partitions, isHeld)
}
