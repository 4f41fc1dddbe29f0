// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// MinInSync is the config with the number of replicas that a producer with acks=all needs.
const MinInSync = "min.insync.replicas"

// Replication has the partitions that a change of min.insync.replicas applies to.
type Replication struct {
	Partitions []ReplicaCount
	// Capped says that a partition never needs more replicas in sync than it has, as since Kafka 3.7 (KAFKA-15583).
	Capped bool
	// Unread says why partitions are missing.
	Unread Reason
}

// ReplicaCount has the number of replicas of a partition.
type ReplicaCount struct {
	Topic            string
	Partition        int32
	Replicas, InSync int64
	// Leader is the broker whose min.insync.replicas counts.
	Leader int32
}

// rejects reports whether a partition rejects producers with acks=all.
func (r Replication) rejects(p ReplicaCount, minimum int64) bool {
	if r.Capped {
		minimum = min(minimum, p.Replicas)
	}
	return p.InSync < minimum
}

// RaisesMinInSync reports whether the rules need ConfigChange.Replication.
func (c ConfigChange) RaisesMinInSync() bool {
	was, will := c.minInSync()
	return will > was
}

func (c ConfigChange) minInSync() (was, will int64) {
	was, _ = configset.Integer(c.was(MinInSync))
	will, _ = configset.Integer(c.will(MinInSync))
	return max(was, 1), will
}

func (c ConfigChange) minInSyncAt(leader int32) (was, will int64) {
	if own, isKnown := c.atLeaders[leader]; isKnown {
		return own.minInSync()
	}
	return c.minInSync()
}

// WithMinimums returns the change of a topic with the min.insync.replicas of the brokers that lead its partitions. It
// shows the highest value to which one of them is raised.
func (c Inheritance) WithMinimums(change ConfigChange, partitions []ReplicaCount) ConfigChange {
	if _, exists := change.Was[MinInSync]; !exists || !c.Planned.Changes(MinInSync) {
		return change
	}
	change.Was, change.Will, change.atLeaders = maps.Clone(change.Was), maps.Clone(change.Will), map[int32]ConfigChange{}

	for _, p := range partitions {
		_, isSeen := change.atLeaders[p.Leader]
		if _, isKnown := c.Brokers[p.Leader]; isSeen || !isKnown {
			continue
		}

		own := c.change(p.Leader, []Edit{c.Planned})
		_, shown := change.minInSync()
		_, will := own.minInSync()
		if len(change.atLeaders) == 0 || own.RaisesMinInSync() && (will > shown || !change.RaisesMinInSync()) {
			change.Was[MinInSync], change.Will[MinInSync] = own.was(MinInSync), own.will(MinInSync)
		}
		change.atLeaders[p.Leader] = own
	}
	return change
}

// tooFewInSync: a leader rejects producers with acks=all, their default, while too few replicas are in sync.
func tooFewInSync(c ConfigChange) (Effect, bool) {
	if !c.RaisesMinInSync() {
		return valueUnknown, c.will(MinInSync) == Unknown
	}

	r := c.Replication
	_, will := c.minInSync()
	stopped := c.partitionsWith(func(p ReplicaCount) bool {
		before, after := c.minInSyncAt(p.Leader)
		return r.rejects(p, after) && !r.rejects(p, before)
	})
	above := c.partitionsWith(func(p ReplicaCount) bool { return p.Replicas < will })
	equal := c.partitionsWith(func(p ReplicaCount) bool { return p.Replicas == will })

	switch {
	case stopped != "":
		return Effect{Reason: "Kafka rejects producers with acks=all (NOT_ENOUGH_REPLICAS), because " + stopped +
			". Bring enough replicas in sync before you set this value."}, true
	case r.Unread.IsSet():
		return Effect{Reason: r.Unread.Text, unchecked: true, isDenied: r.Unread.IsDenied}, true
	case above != "":
		return Effect{Harmless: true, summary: needsAllReplicas, Reason: "For a partition, this is above its replica count: " + above +
			". Producers with acks=all fail while one replica is down or a new one is copied. " + whileTheseReplicas}, true
	default:
		return Effect{Harmless: true, summary: needsAllReplicas, Reason: "This equals the replica count: " + equal + ". " +
			restartStopsProducers + " " + whileTheseReplicas}, equal != ""
	}
}

const (
	needsAllReplicas      = "Producers will need every replica in sync"
	restartStopsProducers = "The restart of one broker stops producers with acks=all."
	whileTheseReplicas    = "This holds only while the partition has these replicas."
	whileThisMinimum      = "This holds only while the partition has this minimum."
)

// partitionsWith describes the first partitions that match. For a broker, it takes one of each topic.
func (c ConfigChange) partitionsWith(matches func(ReplicaCount) bool) string {
	const shown = 5
	found := slices.DeleteFunc(slices.Clone(c.Replication.Partitions), func(p ReplicaCount) bool { return !matches(p) })
	total := len(found)
	if c.OfBroker {
		found = slices.CompactFunc(found, func(a, b ReplicaCount) bool { return a.Topic == b.Topic })
	}

	var texts []string
	for _, p := range found[:min(shown, len(found))] {
		text := fmt.Sprintf("partition %d", p.Partition)
		if c.OfBroker {
			text += fmt.Sprintf(" of topic %q", p.Topic)
		}
		texts = append(texts, fmt.Sprintf("%s has %s (%d in sync)", text, display.Count(p.Replicas, "replica"), p.InSync))
	}

	if more := total - len(texts); more > 0 {
		texts = append(texts, "and the same holds for "+display.Count(more, "more partition"))
	}
	return strings.Join(texts, ", ")
}

// Copy judges a partition that gets a new replica. A reassignment lifts the cap of Replication at its start,
// before the new replica is in sync.
func Copy(p ReplicaCount, minimum int64) []Finding {
	if p.Replicas >= minimum {
		return nil
	}
	return []Finding{Harm(Outage, p.Topic, failsDuringCopy(p.Topic),
		fmt.Sprintf("min.insync.replicas is %d, but partition %d has %s. Until its new replica is complete, Kafka rejects "+
			"producers with acks=all (NOT_ENOUGH_REPLICAS), and consumers get no new records. To avoid this, first set "+
			"min.insync.replicas = %d in an apply of its own, without the change of replicas. Raise it again when the copy is complete.",
			minimum, p.Partition, display.Count(p.Replicas, "replica"), p.Replicas))}
}

func failsDuringCopy(topic string) string {
	return fmt.Sprintf("Producers to topic %q will fail during the copy", topic)
}

// FewerReplicas judges a partition that loses replicas and keeps at least the minimum. That stops no producer now,
// because the provider rejects a change that deletes a healthy replica and keeps an unhealthy one.
func FewerReplicas(p ReplicaCount, minimum int64) []Finding {
	if p.Replicas != minimum || minimum == 1 {
		return nil
	}
	return []Finding{Note(needsAllReplicas, fmt.Sprintf("Topic %q: partition %d keeps %s, which equals min.insync.replicas. %s %s",
		p.Topic, p.Partition, display.Count(p.Replicas, "replica"), restartStopsProducers, whileThisMinimum))}
}

// OneReplica judges partitions that go down to one replica. partitions lists their numbers.
func OneReplica(topic, partitions string, records Records) []Finding {
	switch {
	case records.Count() > 0:
		return []Finding{Harm(Outage, topic, fmt.Sprintf("Topic %q will have only one replica", topic),
			fmt.Sprintf("The topic has records, and partitions %s go down to one replica. Each restart of its broker then stops "+
				"their producers and consumers, and a failed disk loses their records. Keep at least 2 replicas.", partitions))}
	case records.NotRead.IsSet():
		return []Finding{NotChecked(Outage, topic, fmt.Sprintf("whether topic %q, which goes down to one replica, has records", topic), records.NotRead)}
	}
	return nil
}

// NewUnderMinimum judges new partitions, whose replicas on brokers that are down are not in sync.
func NewUnderMinimum(partitions []ReplicaCount, minimum int64) []Finding {
	i := slices.IndexFunc(partitions, func(p ReplicaCount) bool { return p.InSync < min(minimum, p.Replicas) })
	if i < 0 {
		return nil
	}

	p := partitions[i]
	return []Finding{Harm(Outage, p.Topic, fmt.Sprintf("New partitions of topic %q will reject producers", p.Topic),
		fmt.Sprintf("min.insync.replicas is %d, but the new partition %d has only %s on a live broker. Kafka rejects producers "+
			"with acks=all (NOT_ENOUGH_REPLICAS). Wait until the brokers are back, and plan again.",
			minimum, p.Partition, display.Count(p.InSync, "replica")))}
}
