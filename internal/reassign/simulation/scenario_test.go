// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// faultTime is the time in which faults begin.
const faultTime = 4 * time.Minute

// dice draws the random values of a scenario.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// seconds returns a duration between two numbers of seconds.
func (d dice) seconds(from, to int) time.Duration {
	return time.Duration(from+d.IntN(to-from+1)) * time.Second
}

func oneOf[T any](d dice, values ...T) T { return values[d.IntN(len(values))] }

// list returns so many different brokers.
func (d dice) list(c *cluster, n int) (ids []int32) {
	for _, id := range d.Perm(len(c.brokers))[:n] {
		ids = append(ids, int32(id))
	}
	return ids
}

// emptyCluster returns a cluster without brokers.
func emptyCluster(d dice) *cluster {
	return &cluster{
		random:      rand.New(rand.NewPCG(d.Uint64(), 0)),
		now:         time.Now(),
		topics:      map[string][]*partition{},
		configs:     map[kafkaapi.Entity]*history[map[string]string]{},
		awaited:     oneOf(d, kafkaapi.AwaitsNew, kafkaapi.AwaitsAllIfFewer, kafkaapi.AwaitsAll),
		speed:       4 * mib,
		deleteDelay: oneOf(d, time.Second, time.Minute, time.Minute),
		lag:         oneOf(d, 0, 30*time.Millisecond, 500*time.Millisecond, maxLag),
		growth:      []int64{0},
		violations:  map[string]string{},
		counts:      map[string]int{},
	}
}

// newCluster returns a healthy cluster for the executor. A calm one has large disks and no producers.
func newCluster(d dice, calm bool) *cluster {
	c := emptyCluster(d)
	for id := range int32(4 + d.IntN(2)) {
		c.brokers = append(c.brokers, newBroker(d, id))
	}
	for topic := range 1 + d.IntN(3) {
		for number := range int32(1 + d.IntN(5)) {
			p := c.addPartition(fmt.Sprint("topic-", topic), number, d.list(c, 1+d.IntN(3)), d.size())
			if !calm {
				p.written, p.rests = oneOf[int64](d, 0, 0, 0, 0, 0, mib/8, mib, c.speed+mib/2), false
			}
		}
	}

	isTight := !calm && d.oneIn(2)
	for _, b := range c.brokers {
		for _, v := range b.volumes() {
			if used := v.used(); isTight && d.oneIn(2) {
				v.resize(used + oneOf[int64](d, 0, 1000*mib) + 1 + d.Int64N(500*mib))
				v.free = min(v.free, 1+d.Int64N(500*mib)) // the rest has other files
			}
		}
	}
	if isTight && d.oneIn(3) {
		c.addEqualDisks(d, 100*mib+d.Int64N(400*mib))
	}
	return c
}

// addEqualDisks adds an empty broker whose directories all report the same sizes. They may be on one volume.
func (c *cluster) addEqualDisks(d dice, total int64) *broker {
	b, isShared := &broker{id: int32(len(c.brokers))}, d.oneIn(4)
	for i := range 2 + d.IntN(3) {
		b.dirs = append(b.dirs, &directory{path: fmt.Sprint("/data/", i), volume: newVolume(total)})
		if isShared {
			b.dirs[i].volume = b.dirs[0].volume
		}
	}

	c.brokers = append(c.brokers, b)
	c.counts["brokers with equal empty disks"]++
	return b
}

// crowd fills the volumes of a broker to about 90 %.
func (b *broker) crowd(d dice) {
	for _, v := range b.volumes() {
		v.resize(v.used() + 1000*mib)
		v.free = v.total * int64(5+d.IntN(15)) / 100
	}
}

// newBroker returns a broker whose first directory is never cordoned and never fails.
func newBroker(d dice, id int32) *broker {
	b := &broker{id: id}
	for i := range 1 + d.IntN(3) {
		dir := &directory{path: fmt.Sprint("/data/", i), volume: newVolume(1<<40 + int64(i)), cordoned: i > 0 && d.oneIn(6)}
		if i > 0 && d.oneIn(4) {
			dir.volume = b.dirs[i-1].volume
		}
		b.dirs = append(b.dirs, dir)
	}
	return b
}

// size returns the bytes of a partition.
func (d dice) size() int64 { return d.Int64N(oneOf[int64](d, 8, 100, 300) * mib) }

func (c *cluster) addPartition(topic string, number int32, replicas []int32, size int64) *partition {
	p := &partition{
		topic: topic, number: number, leader: replicas[0], replicas: replicas, inSync: replicas,
		logs: map[int32]*replica{}, size: size,
	}

	c.settle(p, c.now.Add(-time.Hour))
	for _, r := range p.logs {
		r.bytes, r.created, r.dir.volume.free = size, time.Time{}, r.dir.volume.free-size
	}
	c.topics[topic], c.partitions = append(c.topics[topic], p), append(c.partitions, p)
	return p
}

// addFaults draws fewer than so many faults.
func (c *cluster) addFaults(d dice, limit int) {
	faults := []func(dice, time.Time){
		c.stopBroker, c.crashBroker, c.pauseBroker, c.silenceBroker, c.failDirectory, c.holdReplica, c.writeBurst, c.failReads,
		c.delayList, c.disturbWrites, c.meddle, c.copyToTightDisk,
	}
	for range d.IntN(limit) {
		c.hasFaults = true
		oneOf(d, faults...)(d, c.now.Add(d.seconds(1, int(faultTime.Seconds())>>d.IntN(4))))
	}
	slices.SortStableFunc(c.events, func(a, b event) int { return a.at.Compare(b.at) })
}

func (c *cluster) at(when time.Time, do func()) { c.events = append(c.events, event{when, do}) }

func (c *cluster) stopBroker(d dice, when time.Time) { c.stop(d, oneOf(d, c.brokers...), when) }

func (c *cluster) stop(d dice, b *broker, when time.Time) {
	c.at(when, func() { c.setDown(b, true) })
	c.at(when.Add(oneOf(d, d.seconds(5, 50), d.seconds(50, 200), time.Hour)), func() { c.setDown(b, false) })
}

// crashBroker kills a broker. It counts as alive until its session with the controller has expired.
func (c *cluster) crashBroker(d dice, when time.Time) {
	b, fenced := oneOf(d, c.brokers...), when.Add(d.seconds(9, 30))
	c.silence(b, when, fenced)
	c.hold(b, when, fenced)
	c.stop(d, b, fenced)
}

// pauseBroker freezes a broker like a long garbage collection.
func (c *cluster) pauseBroker(d dice, when time.Time) {
	b, until := oneOf(d, c.brokers...), when.Add(d.seconds(5, 40))
	c.silence(b, when, until)
	c.hold(b, when, until)
}

func (c *cluster) setDown(b *broker, down bool) {
	b.down, b.returned = down, c.now
	for _, p := range c.partitions {
		p.changed = c.now
	}
}

func (c *cluster) failDirectory(d dice, when time.Time) {
	b, unnoticed := oneOf(d, c.brokers...), d.oneIn(2)
	if len(b.dirs) == 1 {
		return
	}

	dir := oneOf(d, b.dirs[1:]...)
	c.at(when, func() {
		dir.failed, b.reshuffled = true, c.now
		for _, p := range c.partitions {
			if r := p.logs[b.id]; r != nil && r.dir == dir {
				r.unnoticed, p.changed = unnoticed && p.written == 0, c.now
			}
		}
	})
}

// holdReplica lets the replicas of a broker fall out of sync, for a moment or for long.
func (c *cluster) holdReplica(d dice, when time.Time) {
	c.hold(oneOf(d, c.brokers...), when, when.Add(oneOf(d, d.seconds(2, 20), d.seconds(60, 400))))
}

func (c *cluster) hold(b *broker, from, until time.Time) {
	c.at(from, func() {
		for _, p := range c.partitions {
			if r := p.logs[b.id]; r != nil {
				r.stuck = until
			}
		}
	})
}

// writeBurst writes to a whole topic, for a few seconds, what takes minutes to copy.
func (c *cluster) writeBurst(d dice, when time.Time) {
	topic, until := oneOf(d, c.partitions...).topic, when.Add(d.seconds(1, 10))
	c.at(when, func() {
		for _, p := range c.topics[topic] {
			p.burst, p.burstEnd = 20*c.speed, until
		}
	})
}

func (c *cluster) failReads(d dice, when time.Time) {
	which, until := oneOf(d, &c.listFails, &c.listFails, &c.metadataFails), when.Add(d.seconds(2, 30))
	c.at(when, func() { *which = until })
}

// delayList holds back the list of reassignments like a controller that is being replaced.
func (c *cluster) delayList(d dice, when time.Time) {
	until := when.Add(d.seconds(2, 60))
	c.at(when, func() { c.listHangs = until })
}

// silenceBroker makes a broker unreachable for the provider, for a moment or for longer than any stall_timeout.
func (c *cluster) silenceBroker(d dice, when time.Time) {
	c.silence(oneOf(d, c.brokers...), when, when.Add(oneOf(d, d.seconds(2, 60), d.seconds(2, 60), 10*time.Minute)))
}

func (c *cluster) silence(b *broker, from, until time.Time) {
	c.at(from, func() {
		if until.After(b.silent) {
			b.silent = until
		}
	})
}

func (c *cluster) disturbWrites(d dice, when time.Time) {
	which, until := oneOf(d, &c.writesAreSlow, &c.responsesAreLost), when.Add(d.seconds(10, 90))
	c.at(when, func() { *which = until })
}

// meddle lets another tool move those partitions of a topic that are at rest. Soon afterwards, reads may fail.
func (c *cluster) meddle(d dice, when time.Time) {
	for _, p := range c.topics[oneOf(d, c.partitions...).topic] {
		to := d.list(c, 1+d.IntN(3))
		c.at(when, func() {
			if p.move == nil {
				c.beginForeignMove(p, to, &move{began: c.now, foreign: true})
			}
		})
	}

	if d.oneIn(2) {
		c.failReads(d, when.Add(d.seconds(3, 20)))
	}
}

// copyToTightDisk lets another tool add a replica on the broker with the least free space, if it fits there.
func (c *cluster) copyToTightDisk(d dice, when time.Time) {
	p := oneOf(d, c.partitions...)
	c.at(when, func() {
		b := slices.MinFunc(c.brokers, func(a, b *broker) int { return cmp.Compare(a.leastFree(), b.leastFree()) })
		if p.move == nil && !slices.Contains(p.replicas, b.id) && p.size <= b.leastFree() {
			c.beginForeignMove(p, append(slices.Clone(p.replicas), b.id), &move{began: c.now, foreign: true})
		}
	})
}

func (b *broker) leastFree() int64 {
	return slices.MinFunc(b.volumes(), func(a, b *volume) int { return cmp.Compare(a.free, b.free) }).free
}
