// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// cluster has the facts of one reading.
type cluster struct {
	// brokers are those that are live or have replicas, by ID.
	brokers map[int32]*broker
	// topics are in order of their names. The hidden ones come last.
	topics []*topic
	health kafkaapi.Health
	dirs   reassign.LogDirs
	racks  reassign.Racks
	// snapshot also has the brokers that are down and have no replica, if the cluster lists them.
	snapshot overview.Snapshot
	// cancellations are the reassignments that count as cancelled, in order of their topics.
	cancellations []cancellation
	// completion says which replicas a reassignment waits for.
	completion placement.Completion
	// elects: the cluster elects leaders on request.
	elects bool
	// overestimates: a new leader can overestimate a tiered log.
	overestimates bool
	// demotion has the notes of earlier applies.
	demotion demotion
	// isFirst: the balance has no state yet.
	isFirst bool
}

type broker struct {
	id int32
	// rack is only known if isListed. Before Kafka 4.0, the cluster does not list a broker that is down.
	rack     string
	isListed bool
	isLive   bool
	// trouble says why the broker cannot take replicas, as in "is down". It is empty if the broker is well.
	trouble    string
	isCordoned bool
	// volume is the bytes of its disks, -1 if they are unknown. volumeIfSeparate counts equal, empty directories as disks.
	volume, volumeIfSeparate int64
	dirs                     []kafkaapi.LogDir
}

type topic struct {
	// TopicState has only the name if isHidden.
	kafkaapi.TopicState
	partitions []*partition
	isKept     bool
	isHidden   bool
	// configs are those of reading.configs, and ownConfigs those of them that are set on the topic.
	configs    kafkaapi.EntityConfigs
	ownConfigs map[string]string
	// hasLeftThrottle: it lists throttled replicas of partitions that are not being moved.
	hasLeftThrottle bool
	// minInSync is unknown if configsErr is set.
	minInSync  kafkaapi.Config
	configsErr error
}

type partition struct {
	kafkaapi.PartitionDescription
	topic *topic
	// former and target are the replicas before and after a reassignment in progress. Otherwise they are the same.
	former, target []int32
	isMoving       bool
	// isOwn: an apply of the balance has begun its reassignment.
	isOwn bool
	// isOfTopic: the resource of its topic seems to have begun its reassignment.
	isOfTopic bool
	// isUnsettled: the brokers may show replicas that it no longer has.
	isUnsettled bool
	// size is that of one replica, -1 if it is unknown.
	size      int64
	unhealthy []int32
}

func (p *partition) String() string { return p.id().String() }

func (p *partition) id() overview.PartitionID {
	return overview.PartitionID{Topic: p.topic.Name, Number: p.Partition}
}

func (p *partition) replicaOn(id int32) kafkaapi.Replica {
	return kafkaapi.Replica{Topic: p.topic.Name, Partition: p.Partition, Broker: id}
}

// moveTo returns the reassignment that ends with these replicas.
func (p *partition) moveTo(next []int32) reassign.Move {
	return reassign.Move{Topic: p.topic.Name, Partition: p.Partition, From: p.former, To: next, InFlight: p.isMoving}
}

// isThrottled reports whether the topic lists a replica of the partition as throttled.
func (p *partition) isThrottled() bool {
	return throttle.LeftOn(p.topic.ownConfigs, func(other int32) bool { return other != p.Partition })
}

// isHealthy reports whether a broker has a good copy of the partition, or has none yet.
func (p *partition) isHealthy(id int32) bool { return !slices.Contains(p.unhealthy, id) }

// endsHealthy is isHealthy for the end of a reassignment, when its new replicas are in sync.
func (p *partition) endsHealthy(id int32) bool {
	return p.isHealthy(id) || !slices.Contains(p.former, id)
}

// isOn reports whether one of the brokers has a replica of the partition, or is getting one.
func (p *partition) isOn(ids []int32) bool { return placement.HasAny(p.target, ids) }

func newCluster(r reading, keep configset.Globs) *cluster {
	c := &cluster{brokers: map[int32]*broker{}, health: kafkaapi.NewHealth(r.Brokers, r.LogDirs), elects: r.elects}
	c.dirs, c.racks, c.snapshot = reassign.LogDirsOf(r.LogDirs), reassign.RacksOf(r.Brokers), r.Snapshot
	c.overestimates = r.overestimates
	c.completion = reassign.CompletionOf(kafkaapi.TopicState{Awaited: r.awaited})
	for _, b := range r.Brokers {
		c.brokers[b.ID] = newBroker(b, r.LogDirs)
	}

	for _, described := range r.Topics {
		t := c.newTopic(kafkaapi.TopicState{TopicDescription: described, Moving: r.Moving[described.Name], Awaited: r.awaited})
		t.isKept = keep.Match(t.Name)
		t.setConfigs(r.configs[t.Name])
		c.topics = append(c.topics, t)
	}
	for _, name := range r.hidden {
		c.topics = append(c.topics, c.newHiddenTopic(name))
	}

	c.matchBrokersToReplicas()
	c.findUnknownLoads()
	return c
}

func newBroker(listed kafkaapi.Broker, responses []kafkaapi.BrokerLogDirs) *broker {
	b := &broker{id: listed.ID, rack: listed.Rack, isListed: true, isLive: !listed.Fenced, volume: -1}
	i := slices.IndexFunc(responses, func(response kafkaapi.BrokerLogDirs) bool { return response.Broker == b.id })

	switch {
	case listed.Fenced || i < 0:
		b.trouble = "is down"
		return b
	case responses[i].Err != nil:
		b.trouble = "does not report its log directories"
		return b
	}

	b.dirs, b.isCordoned = responses[i].Dirs, responses[i].IsCordoned()
	if slices.ContainsFunc(b.dirs, func(dir kafkaapi.LogDir) bool { return dir.Err != nil }) {
		b.trouble = "has a failed log directory"
		return b
	}
	if len(b.dirs) == 0 || slices.ContainsFunc(b.dirs, func(dir kafkaapi.LogDir) bool { return dir.TotalBytes <= 0 }) {
		return b
	}

	b.volume, b.volumeIfSeparate = reassign.Capacity(b.dirs)
	return b
}

// matchBrokersToReplicas adds the brokers that only replica lists name, and removes those that are down and have no
// replica.
func (c *cluster) matchBrokersToReplicas() {
	inUse := map[int32]bool{}
	for p := range c.partitions {
		for _, id := range p.Replicas {
			inUse[id] = true
		}
	}

	maps.DeleteFunc(c.brokers, func(id int32, b *broker) bool { return !b.isLive && !inUse[id] })
	for id := range inUse {
		if c.brokers[id] == nil {
			c.brokers[id] = &broker{id: id, trouble: "is down", volume: -1}
		}
	}
}

func (c *cluster) newTopic(state kafkaapi.TopicState) *topic {
	t := &topic{TopicState: state}
	for _, described := range state.Partitions {
		if len(described.Replicas) == 0 {
			continue // for a moment while partitions are added
		}

		p := &partition{PartitionDescription: described, topic: t, former: described.Replicas, target: described.Replicas}
		if move, isMoving := state.Moving[p.Partition]; isMoving {
			p.former, p.target, p.isMoving = move.Former(), move.Target(), true
		}

		p.unhealthy = c.health.Unhealthy(t.Name, described)
		p.size = c.sizeOf(p)
		t.partitions = append(t.partitions, p)
	}
	return t
}

// sizeOf returns the bytes of the largest replica in sync, or -1. The others may be incomplete, so they count only
// for a partition without a leader, which does not move.
func (c *cluster) sizeOf(p *partition) int64 {
	replicas := p.InSyncReplicas
	if p.Leader < 0 {
		replicas = p.Replicas
	}

	size := int64(-1)
	for _, id := range replicas {
		size = max(size, c.brokers[id].sizeOf(p.topic.Name, p.Partition))
	}
	return size
}

// findUnknownLoads marks the brokers that would look emptier than they are, because the size of one of their
// replicas is unknown.
func (c *cluster) findUnknownLoads() {
	for p := range c.partitions {
		for _, id := range p.InSyncReplicas {
			if b := c.brokers[id]; p.size < 0 && b != nil && b.trouble == "" {
				b.trouble = "does not report the size of partition " + p.String()
			}
		}
	}
}

func (t *topic) setConfigs(described kafkaapi.EntityConfigs) {
	t.configs = described
	if !t.isKept { // the throttle of a kept topic is no work of the balance
		t.ownConfigs = described.OwnValues()
		t.hasLeftThrottle = throttle.LeftOn(t.ownConfigs, func(p int32) bool { _, isMoving := t.Moving[p]; return isMoving })
	}

	t.minInSync, _ = kafkaapi.FindConfig(described.Configs, keyMinInSync) // a cluster without this config has no minimum

	// Another resource of the apply may have just created or deleted the topic.
	if !errors.Is(described.Err, kafkaapi.ErrUnknownTopic) {
		t.configsErr = described.Err
	}
}

// newHiddenTopic returns a topic as the log directories show it. Its leaders are unknown, so the brokers of its
// partitions take turns at the head of the lists, and the planner sees no reason to move other leaders.
func (c *cluster) newHiddenTopic(name string) *topic {
	t := &topic{isHidden: true}
	t.Name = name

	found := map[int32]*partition{}
	for _, b := range c.sortedBrokers() {
		for _, dir := range b.dirs {
			for number, size := range dir.Sizes[name] {
				p := cmp.Or(found[number], &partition{topic: t})
				if !slices.Contains(p.Replicas, b.id) {
					p.Replicas = append(p.Replicas, b.id)
				}
				p.Partition, p.Leader, p.size = number, -1, max(p.size, size)
				found[number] = p
			}
		}
	}

	for _, number := range slices.Sorted(maps.Keys(found)) {
		p := found[number]
		first := (len(c.topics) + int(number)) % len(p.Replicas)
		p.target = slices.Concat(p.Replicas[first:], p.Replicas[:first])
		p.former = p.target
		t.partitions = append(t.partitions, p)
	}
	return t
}

// sizeOf returns the bytes of the broker's replica of a partition, or -1 if it shows none. The broker may be nil.
func (b *broker) sizeOf(topic string, partition int32) int64 {
	largest := int64(-1)
	if b == nil {
		return largest
	}

	for _, dir := range b.dirs {
		if size, has := dir.Sizes[topic][partition]; has {
			largest = max(largest, size)
		}
	}
	return largest
}

// partitions yields the partitions of all topics.
func (c *cluster) partitions(yield func(*partition) bool) {
	for _, t := range c.topics {
		for _, p := range t.partitions {
			if !yield(p) {
				return
			}
		}
	}
}

func (c *cluster) sortedBrokers() []*broker {
	return slices.SortedFunc(maps.Values(c.brokers), func(a, b *broker) int { return cmp.Compare(a.id, b.id) })
}

// brokersWhere returns the IDs of the brokers that meet a condition, ascending.
func (c *cluster) brokersWhere(meets func(*broker) bool) (ids []int32) {
	for _, b := range c.sortedBrokers() {
		if meets(b) {
			ids = append(ids, b.id)
		}
	}
	return ids
}

// volumes returns the known sizes of the brokers' disks, or nil unless all brokers that are well report them.
//
// Directories with the same total and free bytes count as one volume, and so do the empty disks of a new broker.
// Brokers whose directories have the same sizes therefore all get the largest result among them. A broker to empty
// does not count for the others, because its disks look like one when it is empty.
func (c *cluster) volumes(toEmpty []int32, size func(*broker) int64) map[int32]int64 {
	volumes := map[int32]int64{}
	for id, b := range c.brokers {
		if b.volume <= 0 && b.trouble == "" {
			return nil
		}
		for _, other := range c.brokers {
			isPeer := other == b || !slices.Contains(toEmpty, other.id)
			if isPeer && b.volume > 0 && slices.EqualFunc(b.dirs, other.dirs, haveSameSize) {
				volumes[id] = max(volumes[id], size(other))
			}
		}
	}
	return volumes
}

func haveSameSize(a, b kafkaapi.LogDir) bool { return a.TotalBytes == b.TotalBytes }
