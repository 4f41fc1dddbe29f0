// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// newUnevenCluster returns a healthy cluster for the balance. Its last brokers may be new, and its topics are older
// than its racks.
func newUnevenCluster(d dice) *cluster {
	c := emptyCluster(d)
	c.speed, c.guardsCounts = 16*mib, d.oneIn(3)

	racks := oneOf(d, 0, 0, 2, 3)
	for id := range int32(3 + d.IntN(2)) {
		c.brokers = append(c.brokers, newBroker(d, id))
		if racks > 0 && !d.oneIn(15) {
			c.brokers[id].rack = fmt.Sprint("rack-", int(id)%racks)
		}
	}
	for range 1 + d.IntN(3) {
		c.addTopic(d)
	}

	c.sizeVolumes(d)
	for range d.IntN(3) {
		c.addBroker(d)
	}
	if like := oneOf(d, c.brokers...); d.oneIn(5) {
		c.addEqualDisks(d, like.dirs[0].volume.total/2).rack = like.rack
	}

	if d.oneIn(4) {
		for _, p := range c.partitions {
			p.written, p.rests = oneOf(d, 0, 0, p.size/2000, p.size/300), false
		}
	}
	return c
}

// addTopic creates a topic on the live brokers. It may be empty.
func (c *cluster) addTopic(d dice) {
	name, factor, isEmpty := fmt.Sprint("topic-", len(c.topics)), 1+d.IntN(3), d.oneIn(8)
	for number := range int32(1 + d.IntN(8)) {
		live := slices.DeleteFunc(d.list(c, len(c.brokers)), func(id int32) bool { return c.brokers[id].down })
		size := d.size()
		if isEmpty {
			size = 0
		}

		if len(live) > 0 {
			c.addPartition(name, number, live[:min(factor, len(live))], size)
		}
	}
}

// sizeVolumes makes the volumes large, or equal with the fullest one nearly full, or each of another size.
func (c *cluster) sizeVolumes(d dice) {
	var volumes []*volume
	fullest := int64(mib)
	for _, b := range c.brokers {
		for _, v := range b.volumes() {
			volumes, fullest = append(volumes, v), max(fullest, v.used())
		}
	}

	kind, equal := d.IntN(4), fullest*100/int64(80+d.IntN(19))
	for _, v := range volumes {
		switch kind {
		case 0:
			v.resize(20 * fullest)
		case 1:
			v.resize(equal)
		case 2:
			v.resize(max(v.used(), 20*mib) * 100 / int64(30+d.IntN(69)))
		default: // other files take a part of the volume
			v.resize(2 * equal)
			v.free -= d.Int64N(v.free)
		}
	}
}

// addBroker adds an empty broker with the rack and the volumes of another one. One of its volumes may be small.
func (c *cluster) addBroker(d dice) {
	like, b := oneOf(d, c.brokers...), newBroker(d, int32(len(c.brokers)))
	b.rack = like.rack
	if like.rack != "" {
		b.rack = oneOf(d, like.rack, like.rack, like.rack, "new-rack", "")
	}

	for _, v := range b.volumes() {
		v.resize(oneOf(d, like.dirs...).volume.total / oneOf[int64](d, 1, 1, 1, 9))
	}
	c.brokers = append(c.brokers, b)
}

// surprise changes the cluster in a way that happens between a plan and its apply.
func (c *cluster) surprise(d dice) {
	oneOf(d, c.addBroker, c.loseBroker, c.restartBrokers, c.changeRack, c.addTopic, c.grow, c.moveWithThrottle)(d)
}

// loseBroker stops a broker for good, unless another one is down.
func (c *cluster) loseBroker(d dice) {
	if len(c.downBrokers()) == 0 {
		c.setDown(oneOf(d, c.brokers...), true)
	}
}

// loseTarget stops a broker that is getting a replica, for good.
func (c *cluster) loseTarget() {
	i := slices.IndexFunc(c.partitions, func(p *partition) bool { return len(p.adding) > 0 })
	if i >= 0 && len(c.downBrokers()) == 0 {
		c.setDown(c.brokers[c.partitions[i].adding[0]], true)
	}
}

func (c *cluster) restartBrokers(dice) {
	for _, id := range c.downBrokers() {
		c.setDown(c.brokers[id], false)
	}
}

func (c *cluster) downBrokers() (ids []int32) {
	for _, b := range c.brokers {
		if b.down {
			ids = append(ids, b.id)
		}
	}
	return ids
}

func (c *cluster) changeRack(d dice) {
	if b := oneOf(d, c.brokers...); !b.down {
		b.rack = oneOf(d, "rack-0", "rack-1", "rack-2", "")
	}
}

// grow lets the partitions of a topic grow within a few seconds, as far as their volumes have room.
func (c *cluster) grow(d dice) {
	for _, p := range c.topics[oneOf(d, c.partitions...).topic] {
		bytes := d.size()
		for _, r := range p.logs {
			bytes = min(bytes, max(r.dir.volume.free, 0)/10)
		}
		p.burst, p.burstEnd = bytes, c.now.Add(2*time.Second)
	}
}

// moveWithThrottle moves a replica as kafka-reassign-partitions.sh does with --throttle. The copy takes minutes.
// That tool starts nothing while another reassignment is in progress.
func (c *cluster) moveWithThrottle(d dice) {
	p := oneOf(d, c.partitions...)
	others := placement.Added(p.replicas, d.list(c, len(c.brokers)))
	isMoving := func(p *partition) bool { return p.move != nil }
	if len(others) == 0 || p.size < mib || len(c.downBrokers()) > 0 || slices.ContainsFunc(c.partitions, isMoving) {
		return
	}

	c.beginThrottledMove(p, append(slices.Clone(p.replicas[1:]), others[0]), p.size/400)
	c.counts["throttles of another tool"]++
}

// beginThrottledMove starts a reassignment with one new replica and a throttle, without the balance.
func (c *cluster) beginThrottledMove(p *partition, to []int32, bytesPerSecond int64) {
	m := &move{began: time.Now(), foreign: true, rate: bytesPerSecond}
	c.beginForeignMove(p, to, m)

	var leaders []string
	for _, id := range p.former() {
		leaders = append(leaders, p.entry(id))
	}
	lists := map[string]string{leaderList: strings.Join(leaders, ","), followerList: p.entry(p.adding[0])}
	c.alter(kafkaapi.Alteration{Entity: kafkaapi.Topic(p.topic), Set: lists})

	rate := strconv.FormatInt(m.rate, 10)
	for _, id := range p.replicas {
		c.alter(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(id), Set: map[string]string{leaderRate: rate, followerRate: rate}})
	}
}

// endFaults stops the producers and drops the faults to come. Brokers that are down stay down.
func (c *cluster) endFaults() {
	c.events = nil
	for _, p := range c.partitions {
		p.written = 0
	}
	for _, b := range c.brokers {
		b.silent = slices.MinFunc([]time.Time{b.silent, c.now}, time.Time.Compare)
	}
}

// isQuiet reports whether only an apply will change the cluster, apart from copies that an earlier one has begun.
func (c *cluster) isQuiet() bool {
	isBusy := func(p *partition) bool {
		isMovedByOthers := p.move != nil && p.move.foreign && p.move.idle.Before(c.now)
		return p.written > 0 || isNow(p.burstEnd) || isMovedByOthers || p.leader >= 0 && c.hasLaggingReplica(p)
	}
	isSilent := func(b *broker) bool { return isNow(b.silent) }

	return len(c.events) == 0 && !slices.ContainsFunc(c.partitions, isBusy) && !slices.ContainsFunc(c.brokers, isSilent) &&
		!slices.ContainsFunc([]time.Time{c.listFails, c.listHangs, c.metadataFails, c.writesAreSlow, c.responsesAreLost}, isNow)
}
