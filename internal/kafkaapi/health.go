// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Condition says whether a replica is a good copy of its partition.
type Condition int

// The conditions of a replica. If several apply, a replica has the first one.
const (
	// Healthy means that none of the others applies.
	Healthy Condition = iota
	// BrokerDown means that its broker is fenced, or that the cluster does not list it.
	BrokerDown
	// Offline means that Metadata lists the replica as offline, or that its broker does not show it in an online log
	// directory.
	Offline
	// OutOfSync means that it is not among the replicas in sync.
	OutOfSync
)

// Health has the facts that decide, with the description of a partition, which of its replicas are healthy.
type Health struct {
	// live is nil if the brokers are unknown.
	live map[int32]bool
	dirs map[int32][]LogDir
}

// NewHealth takes the registered brokers, and responses to a DescribeLogDirs that asked for all partitions to judge.
// A fact that is missing decides nothing: brokers may be nil, and responses may lack brokers or have errors.
func NewHealth(brokers []Broker, responses []BrokerLogDirs) Health {
	h := Health{dirs: make(map[int32][]LogDir, len(responses))}
	if len(brokers) > 0 {
		h.live = make(map[int32]bool, len(brokers))
	}

	for _, b := range brokers {
		h.live[b.ID] = !b.Fenced
	}
	for _, response := range responses {
		if response.Err == nil {
			h.dirs[response.Broker] = response.Dirs
		}
	}
	return h
}

// Of returns the condition of a partition's replica on a broker. It is the provider's one definition of a healthy
// replica.
func (h Health) Of(topic string, p PartitionDescription, broker int32) Condition {
	switch {
	case h.live != nil && !h.live[broker]:
		return BrokerDown
	case slices.Contains(p.OfflineReplicas, broker):
		return Offline
	case h.isLost(topic, p, broker):
		return Offline
	case !slices.Contains(p.InSyncReplicas, broker):
		return OutOfSync
	}
	return Healthy
}

// Unhealthy returns the brokers of a partition whose replicas are not healthy, in the order of its replicas.
func (h Health) Unhealthy(topic string, p PartitionDescription) []int32 {
	var brokers []int32
	for _, id := range p.Replicas {
		if h.Of(topic, p, id) != Healthy {
			brokers = append(brokers, id)
		}
	}
	return brokers
}

// Why returns a clause that says why a replica is not healthy, such as "broker 3 is down". It is empty for a healthy
// replica.
func (h Health) Why(topic string, p PartitionDescription, broker int32) string {
	failed := h.offlineDirs(broker)

	switch condition := h.Of(topic, p, broker); {
	case condition == BrokerDown:
		return fmt.Sprintf("broker %d is down", broker)
	case condition == OutOfSync:
		return fmt.Sprintf("the replica on broker %d is not in sync", broker)
	case condition == Healthy:
		return ""
	case len(failed) > 0:
		return fmt.Sprintf("the replica on broker %d is offline, and the log directory %s of that broker has failed",
			broker, display.OneLine(strings.Join(failed, " and ")))
	case slices.Contains(p.OfflineReplicas, broker):
		return fmt.Sprintf("the replica on broker %d is offline", broker)
	}
	return fmt.Sprintf("no log directory of broker %d has the replica", broker)
}

// isLost reports whether a broker lacks a replica that it should have. Kafka 4.4 does not always know the directory
// of a replica. If that directory fails, the replica of an idle partition stays in sync.
//
// A broker creates the log of a new replica a moment after Metadata lists it. So a missing log counts only next to a
// failed directory, or if the replica is said to be in sync with one that has data.
func (h Health) isLost(topic string, p PartitionDescription, broker int32) bool {
	if _, shown := h.size(topic, p.Partition, broker); shown || len(h.dirs[broker]) == 0 {
		return false
	}
	if len(h.offlineDirs(broker)) > 0 {
		return true
	}

	return slices.Contains(p.InSyncReplicas, broker) && slices.ContainsFunc(p.Replicas, func(other int32) bool {
		size, _ := h.size(topic, p.Partition, other)
		return size > 0
	})
}

// size returns the bytes of a replica in an online directory. An incomplete copy from another directory does not count.
func (h Health) size(topic string, partition, broker int32) (bytes int64, shown bool) {
	for _, dir := range h.dirs[broker] {
		if size, has := dir.Sizes[topic][partition]; has && dir.Err == nil && !dir.Future[topic][partition] {
			return size, true
		}
	}
	return 0, false
}

func (h Health) offlineDirs(broker int32) []string {
	var paths []string
	for _, dir := range h.dirs[broker] {
		if dir.Err != nil {
			paths = append(paths, dir.Path)
		}
	}
	return paths
}

// Awaited says which replicas must be in sync before the controller completes a reassignment.
type Awaited int

// The rules of Kafka's controllers.
const (
	// AwaitsNew is the rule of KRaft up to Kafka 3.7: the new replicas, and at least one. It is assumed for other brokers.
	AwaitsNew Awaited = iota
	// AwaitsAllIfFewer is the rule since Kafka 4.3: the new replicas, and all if their number goes down.
	AwaitsAllIfFewer
	// AwaitsAll is the rule with ZooKeeper, and of KRaft from Kafka 3.8 (KAFKA-15665) to 4.2.
	AwaitsAll
)

// Awaited returns the rule of the cluster's controller. No response names it, so it follows from requests that came
// with the same releases. Call it after a request has succeeded.
func (c *Client) Awaited() Awaited {
	const apiProduce, produceOf38 = 0, 11

	switch {
	case !c.transport.IsKRaft() && c.Abilities().HasZooKeeper:
		return AwaitsAll
	case !c.transport.IsKRaft():
		return AwaitsNew
	case c.transport.Offers(opDescribeLogDirs.key, firstWithCordons):
		return AwaitsAllIfFewer
	case c.transport.Offers(apiProduce, produceOf38):
		return AwaitsAll
	}
	return AwaitsNew
}
