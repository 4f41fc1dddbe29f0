// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// The share of broker 4 grows when it has replicas, because its four disks look like one while they are empty. With the
// first limit, the planner's portions take 344 MiB back and forth. Seed 911060 of an earlier model had this cluster.
func TestBalanceEndsAlthoughMovesChangeTheShares(t *testing.T) {
	t.Parallel()

	for i, maxBytes := range []int64{453459591, 1, 50 * mib, 180 * mib, 300 * mib, 350 * mib, 500 * mib, 0} {
		synctest.Test(t, func(t *testing.T) {
			d := dice{rand.New(rand.NewPCG(uint64(i), 0))}
			o := newOperator(t, d, newClusterWithChangingShares(d))
			o.goal.maxBytes, o.settings = maxBytes, reassign.Settings{MaxMovesPerBroker: 2, StallTimeout: time.Minute}

			o.finish()
			time.Sleep(time.Minute) // the executor's goroutines end
			if len(o.violations) > 0 {
				t.Errorf("With max_bytes = %d: %v", maxBytes, o.violations)
			}
		})
	}
}

func newClusterWithChangingShares(d dice) *cluster {
	const disk = 651955280

	c := emptyCluster(d)
	c.speed, c.deleteDelay, c.lag = 16*mib, time.Minute, 0
	for id, totals := range [][]int64{{disk, disk}, {disk}, {disk, disk, disk}, {disk, disk, disk}, slices.Repeat([]int64{disk / 2}, 4)} {
		b := &broker{id: int32(id), rack: []string{"a", "b", "c", "a", "a"}[id]}
		for i, total := range totals {
			b.dirs = append(b.dirs, &directory{path: fmt.Sprint("/data/", i), volume: newVolume(total)})
		}
		c.brokers = append(c.brokers, b)
	}
	c.brokers[3].dirs[2].volume = c.brokers[3].dirs[1].volume

	for _, p := range []struct {
		topic    string
		size     int64
		replicas []int32
		dirs     []int
	}{
		{"topic-0", 4938418, []int32{2, 1}, []int{0, 0}},
		{"topic-0", 2518840, []int32{4, 2}, []int{3, 1}},
		{"topic-0", 4915219, []int32{1, 2}, []int{0, 0}},
		{"topic-0", 46144469, []int32{4, 2}, []int{0, 1}},
		{"topic-1", 179784971, []int32{0}, []int{0}},
		{"topic-1", 84634122, []int32{1}, []int{0}},
		{"topic-1", 2886989, []int32{3}, []int{2}},
		{"topic-1", 308673890, []int32{0}, []int{0}},
		{"topic-1", 41645188, []int32{2}, []int{0}},
		{"topic-1", 970254, []int32{0}, []int{1}},
		{"topic-2", 183624498, []int32{3, 2}, []int{2, 2}},
	} {
		added := c.addPartition(p.topic, int32(len(c.topics[p.topic])), p.replicas, p.size)
		for i, id := range p.replicas {
			added.logs[id].moveTo(c.brokers[id].dirs[p.dirs[i]])
		}
	}
	return c
}

func (r *replica) moveTo(dir *directory) {
	r.dir.replicas, r.dir.volume.free = r.dir.replicas-1, r.dir.volume.free+r.bytes
	dir.replicas, dir.volume.free = dir.replicas+1, dir.volume.free-r.bytes
	r.dir = dir
}

// measure has the replicas on brokers to empty, the racks that partitions lack, and the sum of the squared bytes of the
// brokers, each divided by its true capacity. The first difference decides which of two is lower.
type measure [3]float64

func (o *operator) measure() (m measure) {
	defer o.look()()

	bytes := make([]float64, len(o.brokers))
	for _, p := range o.partitions {
		m[1] += float64(len(p.target()) - o.countRacks(p.target()))
		for _, id := range p.target() {
			bytes[id] += float64(p.size)
			if !o.goal.stays(id) {
				m[0]++
			}
		}
	}

	for _, b := range o.brokers {
		m[2] += bytes[b.id] * bytes[b.id] / float64(o.capacity(b))
	}
	return m
}

// capacity returns the bytes of the volumes of a broker. Brokers with directories of the same sizes share the largest.
func (o *operator) capacity(b *broker) (largest int64) {
	isAlike := func(x, y *directory) bool { return x.volume.total == y.volume.total && !y.failed }
	for _, other := range o.brokers {
		if other != b && (other.down || !o.goal.stays(other.id) || !slices.EqualFunc(b.dirs, other.dirs, isAlike)) {
			continue
		}

		total := int64(0)
		for _, v := range other.volumes() {
			total += v.total
		}
		largest = max(largest, total)
	}
	return largest
}

// checkProgress fails if an apply copies data after one that has not lowered the measure. If each broker has one
// directory, ten may follow.
func (o *operator) checkProgress(before measure, r *review) {
	if !r.isUnchanged || r.resumes {
		o.lastApplies = 0
		return
	}

	after := o.measure()
	if r.copied == 0 || o.lastApplies == 0 && slices.Compare(after[:], before[:]) < 0 {
		return
	}

	hasSeveralDirs := slices.ContainsFunc(o.brokers, func(b *broker) bool { return len(b.dirs) > 1 })
	if o.lastApplies > 10 || o.lastApplies > 0 && hasSeveralDirs {
		o.fail("all but the last applies lower the measure", r.shown)
	}
	o.lastApplies++
}
