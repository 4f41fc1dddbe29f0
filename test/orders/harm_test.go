// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// values has the configs that are set on one entity. In a change, an empty value is a reset.
type values map[*config]string

// world has the configs of all entities. It never changes.
type world map[acctest.Entity]values

func (w world) with(e acctest.Entity, change values) world {
	own := values{}
	maps.Copy(own, w[e])
	maps.Copy(own, change)
	maps.DeleteFunc(own, func(_ *config, value string) bool { return value == "" })

	w = maps.Clone(w)
	w[e] = own
	return w
}

// difference returns the change from some values to others.
func difference(from, to values) values {
	change := values{}
	for _, c := range configs {
		if from[c] != to[c] {
			change[c] = to[c]
		}
	}
	return change
}

// effective returns the values that the replica of a topic has on a broker.
func (w world) effective(topic string, broker int32) values {
	own, ofBroker := w[acctest.Topic(topic)], w[acctest.Broker(int(broker))]
	ofCluster, static := w[acctest.ClusterDefault], w[serverProperties(broker)]

	all := values{}
	for _, c := range configs {
		all[c] = cmp.Or(own[c], ofBroker[c], ofCluster[c], static[c], c.builtIn)
	}
	return all
}

func (v values) number(c *config) int64 {
	n, _ := strconv.ParseInt(v[c], 10, 64)
	return n
}

func (v values) retention(c *config) int64 {
	if v.number(c) < 0 || !strings.Contains(v[policy], "delete") {
		return math.MaxInt64
	}
	return v.number(c)
}

// compactsAfter returns the age at which compaction reaches a record.
func (v values) compactsAfter() int64 {
	if !strings.Contains(v[policy], "compact") {
		return math.MaxInt64
	}
	return v.number(compactionLag)
}

// state is the cluster at one moment.
type state struct {
	configs world
	topics  layout
}

type damage string

const (
	oldRecords   damage = "old records"
	beyondSize   damage = "records beyond size"
	formerValues damage = "former values"
	withoutKey   damage = "records without key"
	largeRecords damage = "large records"
	fullBatches  damage = "full batches"
	acks         damage = "acks"
)

// harm is a damage to one replica. Without a topic, it is one to the broker.
type harm struct {
	damage
	partitionID
	broker int32
}

func (h harm) String() string {
	if h.topic == "" {
		return fmt.Sprintf("%s on broker %d", h.damage, h.broker)
	}
	return fmt.Sprintf("%s of %s-%d on broker %d", h.damage, h.topic, h.number, h.broker)
}

// isNamedBy reports whether the ID of a risk stands for the harm. A limit that stops producers whatever their records
// are can have the ID of the resource that sets it.
func (h harm) isNamedBy(id string) bool {
	switch h.damage {
	case fullBatches, acks:
		return id == "outage:"+h.topic || id == fmt.Sprint("outage:broker/", h.broker) || id == "outage:broker/default"
	case largeRecords:
		return id == "outage:"+h.topic
	default:
		return id == "data_loss:"+h.topic
	}
}

// harms returns each harm that a change from one state to another does to a replica or a broker.
func harms(from, to state) (found []harm) {
	for broker := range int32(liveBrokers) {
		if rejectsBatches(from.configs.effective("", broker), to.configs.effective("", broker)) {
			found = append(found, harm{damage: fullBatches, broker: broker})
		}
	}

	for _, t := range to.topics {
		for number, p := range t.partitions {
			id := partitionID{t.name, int32(number)}
			for _, broker := range p.replicas {
				for _, d := range damages(from, to, id, broker) {
					found = append(found, harm{d, id, broker})
				}
			}
		}
	}
	return found
}

// arrives reports whether a broker gets a replica of a partition, or becomes its leader.
func arrives(before, after partition, broker int32) bool {
	return !slices.Contains(before.replicas, broker) || broker == after.leader() && broker != before.leader()
}

// sourceOf returns the broker with the former values of a replica. Clients knew the values of the leader, so those count
// if the partition arrives at a broker.
func sourceOf(from, to state, id partitionID, broker int32) int32 {
	if before := from.topics.partition(id); arrives(before, to.topics.partition(id), broker) {
		return before.leader()
	}
	return broker
}

// damages judges one replica. Each replica deletes by itself, but only a leader rejects records. A limit that rejects
// full batches is that damage alone, whatever the size of the stored records.
func damages(from, to state, id partitionID, broker int32) (found []damage) {
	if broker == downBroker {
		return nil
	}

	p, source := to.topics.partition(id), sourceOf(from, to, id, broker)
	was, will := from.configs.effective(id.topic, source), to.configs.effective(id.topic, broker)
	leads := broker == p.leader()
	lacksReplicas := func(v values) bool { return int64(len(p.inSync())) < min(v.number(minInSync), int64(len(p.replicas))) }

	for d, happens := range map[damage]bool{
		oldRecords:   will.retention(retentionMs) < min(was.retention(retentionMs), p.oldest.Milliseconds()),
		beyondSize:   will.retention(retentionBytes) < min(was.retention(retentionBytes), p.bytes()),
		formerValues: will.compactsAfter() < min(was.compactsAfter(), p.oldest.Milliseconds()),
		withoutKey:   was.compactsAfter() == math.MaxInt64 && will.compactsAfter() < math.MaxInt64,
		largeRecords: leads && !rejectsBatches(was, will) && will.number(maxBytes) < min(was.number(maxBytes), p.recordBytes),
		fullBatches:  (leads || source == broker) && rejectsBatches(was, will),
		acks:         leads && lacksReplicas(will) && !lacksReplicas(was),
	} {
		if happens {
			found = append(found, d)
		}
	}
	return found
}

func rejectsBatches(was, will values) bool {
	return will.number(maxBytes) < min(was.number(maxBytes), 16<<10)
}
