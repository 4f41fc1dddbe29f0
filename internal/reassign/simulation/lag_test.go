// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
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
			o, p := emptyingWithLag(t, m.from)
			plan, r := o.plan()
			o.completeForeignMove(p, m.to, time.Duration(len(placement.Added(m.to, m.from)))*time.Minute)
			said := o.applyPlan(plan, r, 0)

			time.Sleep(time.Minute) // the executor's goroutines end
			if len(said) > 0 || len(o.violations) > 0 || len(p.replicas) != len(m.to) || o.hasReplicas(2) {
				t.Errorf("%s: %s after %s with %v", name, p, said, o.violations)
			}
		})
	}
}

// Another tool adds a replica right after the reading of the apply, and no broker shows that before the submission.
func TestControllerKeepsTheNumberOfReplicas(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		o, p := emptyingWithLag(t, []int32{2})
		o.guardsCounts = true
		plan, r := o.plan()
		time.AfterFunc(time.Millisecond, func() { o.completeForeignMove(p, []int32{2, 0}, 0) })
		said := o.applyPlan(plan, r, 0)

		time.Sleep(time.Minute) // the executor's goroutines end
		if len(said) > 0 || len(o.violations) > 0 || len(p.replicas) != 2 || o.hasReplicas(2) {
			t.Errorf("%s after %s with %v", p, said, o.violations)
		}
	})
}

// emptyingWithLag returns an operator who empties broker 2 of three, and the only partition.
func emptyingWithLag(t *testing.T, replicas []int32) (*operator, *partition) {
	t.Helper()
	d := dice{rand.New(rand.NewPCG(1, 0))}
	c := emptyCluster(d)
	c.lag, c.awaited = maxLag, kafkaapi.AwaitsNew
	c.brokers = []*broker{newBroker(d, 0), newBroker(d, 1), newBroker(d, 2)}

	o := newOperator(t, d, c)
	o.goal.toEmpty = []int32{2}
	return o, c.addPartition("topic-0", 0, replicas, mib)
}

// pauseBetweenApplies waits at least until all brokers show the throttled replicas of the last apply.
func (c *cluster) pauseBetweenApplies(d time.Duration) { time.Sleep(max(d, c.lag)) }

// endMoveOfOthers lets another tool replace, add or remove a replica, and returns when Kafka has completed that.
func (c *cluster) endMoveOfOthers(d dice) {
	unlock := c.look()
	p := oneOf(d, c.partitions...)
	to := d.list(c, min(max(len(p.replicas)+oneOf(d, 0, 0, -1, 1), 1), 3))
	lacksRoom := func(id int32) bool { return c.brokers[id].leastFree() < 2*p.size }
	isPossible := p.move == nil && len(c.unwellBrokers())+len(c.downBrokers()) == 0 && !slices.ContainsFunc(to, lacksRoom)
	onlyReorders := len(to) == len(p.replicas) && len(placement.Added(p.replicas, to)) == 0
	unlock()

	if isPossible && !onlyReorders {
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
		p.endCopies()
	})
}

// endCopies gives the new replicas of a partition all its bytes, and takes them in sync.
func (p *partition) endCopies() {
	for _, id := range p.adding {
		r := p.logs[id]
		r.dir.volume.free -= p.size - r.bytes
		r.bytes, r.stuck = p.size, time.Time{}
	}
	p.inSync, p.changed = slices.Concat(p.inSync, placement.Added(p.inSync, p.adding)), time.Now()
}
