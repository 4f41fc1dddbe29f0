// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ReplicaChange is a planned change of the replicas of a topic, as far as min.insync.replicas matters for it.
type ReplicaChange struct {
	Topic string
	// Brokers have replicas before or after the change.
	Brokers []int32
	// Copied are partitions that get a new replica, with the replicas that they have. Shrunk are those that lose
	// replicas, with those that they keep. Added are new ones. One with the lowest count is enough for each.
	Copied, Shrunk, Added []ReplicaCount

	// Request is the request to plan a resource that made the change. If that resource also manages the configs,
	// Declared is its min.insync.replicas, and Waits says that it completes the copies before it raises it.
	Request  string
	Declared int64
	Waits    bool
}

// Replicas judges a change of replicas with the present min.insync.replicas, and with the earlier edits.
func (c Inheritance) Replicas(change ReplicaChange, capped bool) []Finding {
	present, _ := c.highestMinimum(change, nil)

	var findings []Finding
	for _, p := range change.Copied {
		findings = append(findings, Copy(p, present)...)
	}

	highest, by := c.highestMinimum(change, c.Others)
	return append(findings, change.raised(present, highest, by, capped)...)
}

// Together judges the planned edit of min.insync.replicas together with the earlier edits, and with the earlier
// changes of replicas. The risk is that of the topic, whichever resource is planned last.
func (c Inheritance) Together(replication Replication, changes []ReplicaChange) []Finding {
	findings := c.tooFewTogether(c.AtRisk(replication))
	for _, change := range changes {
		without, _ := c.highestMinimum(change, c.Others)
		highest, by := c.highestMinimum(change, c.allEdits())
		if c.followsWrites() {
			without, highest = c.minimumsOfWrite(change)
		}
		findings = append(findings, change.raised(without, highest, by, replication.Capped)...)
	}
	return findings
}

// minimumsOfWrite returns the higher one of the minimums with and without the earlier writes, and that of the result.
func (c Inheritance) minimumsOfWrite(change ReplicaChange) (from, to int64) {
	former, _ := c.highestMinimum(change, nil)
	present, _ := c.Now().highestMinimum(change, nil)
	to, _ = c.Now().highestMinimum(change, []Edit{c.Planned})
	return max(former, present), to
}

// Minimum returns the highest min.insync.replicas of some brokers before all edits, and 0 if it is unknown.
func (c Inheritance) Minimum(brokers []int32) int64 {
	highest, _ := c.highestMinimum(ReplicaChange{Brokers: brokers}, nil)
	return highest
}

func (c Inheritance) minimum(broker int32, edits []Edit) int64 {
	minimum, _ := configset.Integer(c.value(broker, MinInSync, edits))
	return minimum
}

// highestMinimum returns the highest min.insync.replicas that a leader may have during a change of replicas, and the
// edits that lead to it.
func (c Inheritance) highestMinimum(change ReplicaChange, edits []Edit) (highest int64, by []Edit) {
	own, _ := configset.Integer(c.Own[MinInSync])
	if change.Declared > 0 && change.Declared <= max(own, 1) {
		return change.Declared, nil // the resource writes it before it changes replicas
	}

	edits = slices.DeleteFunc(slices.Clone(edits), func(e Edit) bool {
		return e.Request == change.Request && change.Waits && (change.Declared > 0 || own == 1)
	})
	for _, id := range c.brokerIDs() {
		if id != AnyBroker && !slices.Contains(change.Brokers, id) {
			continue
		}
		for _, some := range combinations(edits, id) {
			if minimum := c.minimum(id, some); minimum > highest {
				highest, by = minimum, some
			}
		}
	}
	return highest, by
}

// raised judges the partitions that have enough replicas for one minimum and too few for a higher one. The messages
// leave out the higher one, which may be a sensitive value.
func (r ReplicaChange) raised(from, to int64, by []Edit, capped bool) []Finding {
	isBetween := func(count int64) bool { return from <= count && count < to }
	raises := "The planned change of " + placesOf(by) + " raises min.insync.replicas above that"
	const rejects = "Kafka then rejects producers with acks=all (NOT_ENOUGH_REPLICAS)."

	var findings []Finding
	if i := slices.IndexFunc(r.Copied, func(p ReplicaCount) bool { return isBetween(p.Replicas) }); i >= 0 {
		findings = append(findings, Harm(Outage, r.Topic, failsDuringCopy(r.Topic), fmt.Sprintf(
			"Partition %d has %s until its new one is complete. %s, and may take effect during the copy. %s "+
				"Apply the replicas first, and min.insync.replicas when the copy is complete.",
			r.Copied[i].Partition, display.Count(r.Copied[i].Replicas, "replica"), raises, rejects)))
	}

	if i := slices.IndexFunc(r.Added, func(p ReplicaCount) bool { return p.InSync < p.Replicas && isBetween(p.InSync) }); i >= 0 {
		findings = append(findings, Harm(Outage, r.Topic, fmt.Sprintf("New partitions of topic %q will reject producers", r.Topic),
			fmt.Sprintf("The new partition %d has only %s on a live broker. %s. %s Wait until the brokers are back, and plan again.",
				r.Added[i].Partition, display.Count(r.Added[i].InSync, "replica"), raises, rejects)))
	}

	if i := slices.IndexFunc(r.Shrunk, func(p ReplicaCount) bool { return isBetween(p.Replicas) }); i >= 0 {
		text := fmt.Sprintf("Topic %q: partition %d keeps %s. %s. ",
			r.Topic, r.Shrunk[i].Partition, display.Count(r.Shrunk[i].Replicas, "replica"), raises)
		if capped {
			findings = append(findings, Note(needsAllReplicas, text+restartStopsProducers))
		} else {
			findings = append(findings, Harm(Outage, r.Topic, tooFewSummary(r.Topic), text+rejects+" Keep more replicas."))
		}
	}
	return findings
}

func tooFewSummary(topic string) string { return fmt.Sprintf("Producers to topic %q will fail", topic) }

// tooFewTogether returns a finding if a partition has too few replicas in sync for several edits, and each of them is
// needed for that.
func (c Inheritance) tooFewTogether(r Replication) []Finding {
	for _, p := range r.Partitions {
		if _, isKnown := c.Brokers[p.Leader]; !isKnown {
			continue
		}
		rejects := func(edits []Edit) bool { return r.rejects(p, c.minimum(p.Leader, edits)) }

		for _, others := range combinations(c.Others, p.Leader)[1:] {
			edits := with(others, c.Planned)
			if object, addsUp := c.objectTogether(edits, rejects); addsUp {
				return []Finding{Harm(Outage, object, tooFewSummary(c.Topic), fmt.Sprintf(
					"Partition %d has %s (%d in sync). Together, the planned changes of %s raise min.insync.replicas above that. "+
						"Kafka then rejects producers with acks=all (NOT_ENOUGH_REPLICAS). Bring enough replicas in sync first.",
					p.Partition, display.Count(p.Replicas, "replica"), p.InSync, placesOf(edits)))}
			}
		}
	}
	return nil
}

// objectTogether returns the object of the risk if a partition rejects producers after several edits, and no other
// check reports that.
func (c Inheritance) objectTogether(edits []Edit, rejects func([]Edit) bool) (object string, addsUp bool) {
	if !c.followsWrites() {
		return c.Topic, rejects(edits) && !rejects(nil) && needsEach(edits, rejects)
	}

	// An earlier write that does the harm alone has passed while a second one hid it. A plan names its entity.
	object = c.Topic
	for _, e := range c.Others {
		if e.Level == BrokerLevel && rejects([]Edit{e}) {
			object = fmt.Sprint(ofBrokers, e.Broker)
		}
	}
	return object, rejects(edits) && !rejects([]Edit{c.Planned})
}

// needsEach reports whether a condition fails as soon as one of the edits is left out.
func needsEach(edits []Edit, holds func([]Edit) bool) bool {
	for i := range edits {
		if holds(slices.Concat(edits[:i], edits[i+1:])) {
			return false
		}
	}
	return true
}
