// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// maxLag is how far the metadata of a broker can be behind.
const maxLag = 3 * time.Second

// A move off broker 2 ends as the apply begins that empties this broker.
func TestLateEndOfAMoveKeepsTheNumberOfReplicas(t *testing.T) {
	t.Parallel()

	for name, m := range map[string]struct{ from, to []int32 }{
		"replaced": {[]int32{2}, []int32{0}},
		"removed":  {[]int32{0, 2}, []int32{0}},
		"added":    {[]int32{2}, []int32{2, 0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := dice{rand.New(rand.NewPCG(1, 0))}
			c := emptyCluster(d)
			c.lag, c.brokers = maxLag, []*broker{newBroker(d, 0), newBroker(d, 1), newBroker(d, 2)}
			p := c.addPartition("topic-0", 0, m.from, mib)

			o := newOperator(t, d, c)
			o.goal.toEmpty = []int32{2}
			plan, r := o.plan()
			c.completeForeignMove(p, m.to, time.Duration(len(placement.Added(m.to, m.from)))*time.Minute)
			said := o.applyPlan(plan, r, 0)

			time.Sleep(time.Minute) // the executor's goroutines end
			if len(said) > 0 || len(c.violations) > 0 || len(p.replicas) != len(m.to) || c.hasReplicas(2) {
				t.Errorf("%s: %s after %s with %v", name, p, said, c.violations)
			}
		})
	}
}

// endMoveOfOthers lets another tool replace, add or remove a replica, and returns when Kafka has completed that.
func (c *cluster) endMoveOfOthers(d dice) {
	unlock := c.look()
	p := oneOf(d, c.partitions...)
	to := d.list(c, min(max(len(p.replicas)+oneOf(d, 0, 0, -1, 1), 1), 3))
	lacksRoom := func(id int32) bool { return c.brokers[id].leastFree() < 2*p.size }
	isPossible := p.move == nil && len(c.unwellBrokers())+len(c.downBrokers()) == 0 && !slices.ContainsFunc(to, lacksRoom)
	unlock()

	if isPossible {
		c.completeForeignMove(p, to, d.seconds(0, 5))
	}
}

// completeForeignMove makes a reassignment whose copies take a given time.
func (c *cluster) completeForeignMove(p *partition, to []int32, takes time.Duration) {
	c.change(func() {
		c.beginForeignMove(p, to, &move{began: time.Now(), foreign: true})
		c.settle(p, time.Now())
		for _, id := range p.adding {
			p.logs[id].stuck = time.Now().Add(takes + time.Second)
		}
		if p.move == nil {
			takes = 0
		}
	})
	time.Sleep(takes)

	c.change(func() {
		c.counts["moves that end just before an apply"]++
		for _, id := range p.adding {
			r := p.logs[id]
			r.dir.volume.free -= p.size - r.bytes
			r.bytes, r.stuck = p.size, time.Time{}
		}
		p.inSync, p.changed = slices.Concat(p.inSync, placement.Added(p.inSync, p.adding)), time.Now()
	})
}
