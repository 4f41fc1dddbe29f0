// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const mib = 1 << 20

// cluster is the true state. Its time advances in steps of a second when somebody looks at it.
type cluster struct {
	mu     sync.Mutex
	random *rand.Rand
	now    time.Time
	// events are the faults to come, in order.
	events []event

	brokers    []*broker
	topics     map[string][]*partition
	partitions []*partition
	configs    map[kafkaapi.Entity]*history[map[string]string]
	awaited    kafkaapi.Awaited
	// guardsCounts: the controller rejects another number of replicas on request, as since Kafka 4.1.
	guardsCounts bool
	// isTiered: all topics are tiered, and have a retention.bytes.
	isTiered bool
	// speed is how many bytes a replica copies in a second without a throttle.
	speed int64
	// deletions are the removed logs that still take space, oldest first. deleteDelay is file.delete.delay.ms.
	deletions   []deletion
	deleteDelay time.Duration

	// lag is how far the broker is behind that answers Metadata and describes the configs of topics.
	lag time.Duration
	// These are the times until which requests fail or are slow.
	listFails, listHangs, metadataFails, writesAreSlow, responsesAreLost time.Time

	// growth has, for each second so far, the sum of the bytes that the apply cannot foresee.
	growth []int64
	// meddled: another tool has moved a partition.
	meddled bool
	// hasFaults: the scenario has drawn a fault.
	hasFaults bool

	apply      *apply
	violations map[string]string
	counts     map[string]int
	// story has the steps of the seed, if the test runs only one.
	story []string
}

type event struct {
	at time.Time
	do func()
}

type broker struct {
	id   int32
	rack string
	dirs []*directory
	down bool
	// returned is when it last came back.
	returned time.Time
	// silent is the time until which it does not describe its log directories.
	silent time.Time
	// reportedTo is the last apply that has read its space, and reported is when.
	reportedTo *apply
	reported   time.Time
	// reshuffled is when its choice of directories last changed for a reason that no apply can foresee.
	reshuffled time.Time
}

// replica is the log of a partition on a broker.
type replica struct {
	dir   *directory
	bytes int64
	// created is zero if the log is older than the simulation.
	created time.Time
	// share is how many bytes it may copy in this second if it is not in sync.
	share int64
	// stuck is the time until which it does not fetch.
	stuck time.Time
	// unnoticed: its directory has failed and Kafka keeps it in sync. Kafka 4.4 can do that for an idle partition.
	unnoticed bool
}

type partition struct {
	topic                              string
	number, leader                     int32
	replicas, inSync, adding, removing []int32
	logs                               map[int32]*replica
	size                               int64
	// written is how many bytes producers write in a second, burst how many more until burstEnd.
	written, burst int64
	burstEnd       time.Time

	described history[kafkaapi.PartitionDescription]
	// changed is when its leader or the health of a replica last changed.
	changed time.Time
	// meddled is when another tool last began to move it, and taken are the replicas that this move removes.
	meddled time.Time
	taken   []int32
	// move is the reassignment in progress, cancelled the last one that was cancelled.
	move, cancelled *move
	// ended is when its last move ended, and endedIn the apply that knew of that move.
	ended   time.Time
	endedIn *apply
	// isReleaseChecked: the simulation has checked that the throttle of that move is gone.
	isReleaseChecked bool
	// rests: nothing happens to it until an event or a request. That only saves time.
	rests bool
}

// move is a reassignment in progress.
type move struct {
	began time.Time
	// foreign: another tool has started it. throttled: an apply with a throttle has.
	foreign, throttled bool
	// byBalance: a balance has started it. isNoted: the private state of the balance has it.
	byBalance, isNoted bool
	// rate is the throttle that another tool has set for it, or 0.
	rate int64
	// known is the last apply that has started it, or was told of it.
	known *apply
	// missing is what the new replicas lack. idle and notCloser are when they last received nothing, and when
	// missing last did not fall.
	missing         int64
	idle, notCloser time.Time
	// closer is when missing last fell.
	closer time.Time
}

// wasListed reports whether an apply can know of the reassignment when it starts a copy.
func (m *move) wasListed() bool { return !m.foreign || time.Since(m.began) > pollAge }

// history has the values of something that brokers learn of late.
type history[T any] struct {
	times  []time.Time
	values []T
}

func (h *history[T]) add(at time.Time, value T) {
	h.times, h.values = append(h.times, at), append(h.values, value)
}

func (h *history[T]) at(when time.Time) (value T) {
	for i, v := range slices.Backward(h.times) {
		if !v.After(when) {
			return h.values[i]
		}
	}
	return value
}

// look brings the cluster to the present, and locks it until the result is called.
func (c *cluster) look() (unlock func()) {
	c.mu.Lock()
	for time.Since(c.now) >= time.Second {
		c.now = c.now.Add(time.Second)
		c.growth = append(c.growth, c.growth[len(c.growth)-1])

		c.deleteLogs()

		happened := false
		for len(c.events) > 0 && !c.events[0].at.After(c.now) {
			c.events[0].do()
			c.events, happened = c.events[1:], true
		}
		c.shareRates()
		c.checkEndedMoves()
		for _, p := range c.partitions {
			if happened || !p.rests {
				c.replicate(p)
				c.settle(p, c.now)
				c.checkThrottle(p)
			}
		}
	}
	return c.mu.Unlock
}

// change changes the cluster now, and lets the controller react.
func (c *cluster) change(do func()) {
	defer c.look()()

	do()
	for _, p := range c.partitions {
		c.settle(p, time.Now())
	}
}

// isOnline reports whether a broker can read and write its replica.
func (c *cluster) isOnline(p *partition, id int32) bool {
	return !c.brokers[id].down && p.logs[id] != nil && !p.logs[id].dir.failed
}

func (c *cluster) isHealthy(p *partition, id int32) bool {
	return c.isOnline(p, id) && slices.Contains(p.inSync, id)
}

// replicate lets producers write and followers fetch for a second.
func (c *cluster) replicate(p *partition) {
	received, missing := false, int64(0)
	if p.leader >= 0 && c.isOnline(p, p.leader) {
		written := c.writtenNow(p)
		p.size += written
		c.growth[len(c.growth)-1] += written * int64(len(p.replicas))

		for _, id := range p.replicas {
			copied := c.fetch(p, id)
			if slices.Contains(p.adding, id) && p.logs[id] != nil {
				received, missing = received || copied > 0, missing+p.size-p.logs[id].bytes
			}
		}
	}

	if m := p.move; m != nil {
		if !received {
			m.idle = c.now
		}
		if !received || missing >= m.missing {
			m.notCloser = c.now
		} else {
			m.closer = c.now
		}
		m.missing = missing
	}
}

// fetch returns how many bytes a replica that is not in sync has copied.
func (c *cluster) fetch(p *partition, id int32) int64 {
	r := p.logs[id]
	if !c.isOnline(p, id) || c.now.Before(r.stuck) && id != p.leader {
		return 0
	}

	bytes, inSync := p.size-r.bytes, slices.Contains(p.inSync, id)
	if !inSync {
		bytes = min(bytes, r.share)
	}
	r.bytes, r.dir.volume.free = r.bytes+bytes, r.dir.volume.free-bytes
	if inSync {
		return 0
	}

	if !slices.Contains(p.adding, id) || !p.move.wasListed() {
		c.growth[len(c.growth)-1] += bytes
	}
	if r.bytes == p.size {
		p.inSync, p.changed = append(slices.Clone(p.inSync), id), c.now
	}
	return bytes
}

// settle does the work of the controller: it shrinks the replicas in sync, completes a reassignment and elects a leader.
func (c *cluster) settle(p *partition, now time.Time) {
	var offline []int32
	for _, id := range p.replicas {
		if p.logs[id] == nil && !c.brokers[id].down {
			c.createLog(p, id)
		}

		r := p.logs[id]
		isOffline := !c.isOnline(p, id) && (c.brokers[id].down || !r.unnoticed)
		if isOffline {
			offline = append(offline, id)
		}
		lags := r != nil && now.Before(r.stuck) && id != p.leader
		if (isOffline || lags) && len(p.inSync) > 1 && slices.Contains(p.inSync, id) {
			p.inSync, p.changed = placement.Added([]int32{id}, p.inSync), now
		}
	}

	if p.move != nil && c.canComplete(p) {
		c.endMove(p, p.removing)
	}

	if !slices.Contains(p.inSync, p.leader) || slices.Contains(offline, p.leader) {
		leader := int32(-1)
		if i := slices.IndexFunc(p.replicas, func(id int32) bool { return p.mayLead(id, offline) }); i >= 0 {
			leader = p.replicas[i]
		}
		if leader != p.leader {
			p.leader, p.changed = leader, now
		}
	}

	last := p.described.at(now)
	if last.Leader != p.leader || !slices.Equal(last.Replicas, p.replicas) || !slices.Equal(last.InSyncReplicas, p.inSync) ||
		!slices.Equal(last.OfflineReplicas, offline) {
		p.described.add(now, kafkaapi.PartitionDescription{
			Partition: p.number, Leader: p.leader, Replicas: p.replicas, InSyncReplicas: p.inSync, OfflineReplicas: offline,
		})
	}

	p.rests = p.move == nil && p.written == 0 && !now.Before(p.burstEnd) && !c.hasLaggingReplica(p)
}

func (p *partition) mayLead(id int32, offline []int32) bool {
	return slices.Contains(p.inSync, id) && !slices.Contains(offline, id)
}

// hasLaggingReplica reports whether a replica could catch up, or is about to fall out of sync.
func (c *cluster) hasLaggingReplica(p *partition) bool {
	return slices.ContainsFunc(p.former(), func(id int32) bool {
		return c.isOnline(p, id) && (!slices.Contains(p.inSync, id) || c.now.Before(p.logs[id].stuck))
	})
}

func (c *cluster) awaitsAll(adding, removing []int32) bool {
	return c.awaited == kafkaapi.AwaitsAll || c.awaited == kafkaapi.AwaitsAllIfFewer && len(adding) < len(removing)
}

func (c *cluster) canComplete(p *partition) bool {
	if len(p.adding)+len(p.removing) == 0 {
		return true // Kafka applies a new order at once, whichever replicas are in sync.
	}

	target := p.target()
	lagging := placement.Added(p.inSync, target)
	if c.awaitsAll(p.adding, p.removing) {
		return len(lagging) == 0
	}
	return len(lagging) < len(target) && len(placement.Added(p.inSync, p.adding)) == 0
}

func (p *partition) target() []int32 { return placement.Added(p.removing, p.replicas) }
func (p *partition) former() []int32 { return placement.Added(p.adding, p.replicas) }

// beginMove accepts a reassignment.
func (c *cluster) beginMove(p *partition, to []int32, m *move) {
	p.adding, p.removing = placement.Added(p.replicas, to), placement.Added(to, p.replicas)
	p.replicas, p.move = slices.Concat(to, p.removing), m
}

// endMove completes or cancels a reassignment, and deletes the replicas that go.
func (c *cluster) endMove(p *partition, gone []int32) {
	for _, id := range gone {
		c.removeLog(p, id)
	}
	p.replicas, p.inSync = placement.Added(gone, p.replicas), placement.Added(gone, p.inSync)
	c.liftRates(p.move)
	p.ended, p.endedIn, p.isReleaseChecked = c.now, p.move.known, false
	p.adding, p.removing, p.move = nil, nil, nil
}

// hasJustLost reports whether another tool has removed a replica too late for the last poll. Kafka has no conditional
// submission, so a list that keeps this replica makes a copy that no client has foreseen.
func (c *cluster) hasJustLost(p *partition, ids ...int32) bool {
	return placement.HasAny(p.taken, ids) && time.Since(p.meddled) <= pollAge+c.lag
}

// beginForeignMove accepts a reassignment of another tool.
func (c *cluster) beginForeignMove(p *partition, to []int32, m *move) {
	c.beginMove(p, to, m)
	c.trace("Another tool moves %s", p)
	p.changed, p.meddled, p.taken, c.meddled = c.now, c.now, p.removing, true
	for _, id := range slices.Concat(p.adding, p.removing) {
		c.brokers[id].reshuffled = c.now
	}
}
