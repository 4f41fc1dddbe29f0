// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// hold is the reason why the replicas of a partition stay on their brokers for now. A goal outlives such a reason,
// so it is no error: the apply moves the other partitions, and a later one moves these.
type hold int

const (
	notHeld hold = iota
	heldByMove
	heldByPermission
	heldByHealth
	heldByNoSource
	heldByLeader
	heldBySize
	heldByBrokers
	heldByLag
)

// holdTexts follow the name of a partition.
var holdTexts = map[hold]string{
	heldByMove: "keeps the target of its reassignment. Apply again when that has ended. " +
		"To cancel it, see the page of the action kafka_cancel_reassignment.",
	heldByPermission: `is hidden from the principal of this provider. Grant DESCRIBE on Topic "*".`,
	heldByHealth:     "cannot move safely while it has an unhealthy replica (unhealthy_replica)",
	heldByNoSource:   "has no healthy replica to copy from (unhealthy_replica)",
	heldByLeader:     "has a leader whose replica is offline, and Kafka copies only from the leader",
	heldBySize:       "has an unknown size, so it could exceed max_bytes or fill a disk. Check its brokers.",
	heldByBrokers: "has too few other brokers that accept replicas. Add, start or uncordon a broker, " +
		"or lower the replication factor.",
	heldByLag: "may have just been reassigned, so its replicas are not certain yet. Apply again.",
}

// lacksRack reports whether a live broker has no rack although one that stays in the cluster has.
func (w *work) lacksRack(b *broker) bool {
	return b.isLive && b.rack == "" && len(w.racks) > 0 &&
		slices.ContainsFunc(w.listedBrokers(), func(other placement.Broker) bool { return other.Rack != "" })
}

// accepting returns the brokers that may get replicas.
func (w *work) accepting() []int32 {
	return w.brokersWhere(func(b *broker) bool {
		isListed := slices.Contains(w.options.Cordoned, b.id) || slices.Contains(w.goal.toEmpty, b.id)
		return b.trouble == "" && !isListed && !w.lacksRack(b)
	})
}

func (w *work) findHolds() map[*partition]hold {
	accepting := w.accepting()

	holds := map[*partition]hold{}
	for p := range w.partitions {
		if reason := w.holdOf(p, accepting); reason != notHeld {
			holds[p] = reason
		}
	}
	return holds
}

// holdOf returns why a partition cannot move. accepting are the brokers that may get replicas.
func (w *work) holdOf(p *partition, accepting []int32) hold {
	switch {
	case p.topic.isKept:
		return notHeld // the planner knows this reason itself
	case p.topic.isHidden:
		return heldByPermission
	case p.isMoving:
		return heldByMove
	case p.isUnsettled:
		return heldByLag
	case !p.isOn(w.goal.toEmpty):
		return notHeld // the planner moves it only if its replicas are healthy and its size is known
	case len(p.unhealthy) > 0 && len(p.unhealthy) == len(p.Replicas):
		return heldByNoSource
	case w.health.Of(p.topic.Name, p.PartitionDescription, p.Leader) == kafkaapi.Offline:
		return heldByLeader
	case w.isTooUnhealthy(p):
		return heldByHealth
	case p.size < 0:
		return heldBySize
	case len(placement.Added(w.goal.toEmpty, p.target))+len(placement.Added(p.target, accepting)) < len(p.target):
		return heldByBrokers
	}
	return notHeld
}

// isTooUnhealthy reports whether Kafka would wait for an unhealthy replica that stays.
// A replica on a broker that the cluster does not list also holds its partition if there are racks, because its rack
// is unknown.
func (w *work) isTooUnhealthy(p *partition) bool {
	if len(p.unhealthy) == 0 {
		return false
	}

	staying := placement.Added(w.goal.toEmpty, p.unhealthy)
	hasUnknownRack := len(w.racks) > 0 && slices.ContainsFunc(staying, func(id int32) bool { return !w.brokers[id].isListed })
	return hasUnknownRack || len(staying) > 0 && w.completion == placement.AllInSync
}
