// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// CopiesOf returns the replicas of a partition of the topic, with their health.
func CopiesOf(health kafkaapi.Health, topic kafkaapi.TopicState, p kafkaapi.PartitionDescription) placement.Copies {
	copies := placement.Copies{Replicas: p.Replicas, Adding: topic.Moving[p.Partition].Adding}

	for _, id := range p.Replicas {
		switch condition := health.Of(topic.Name, p, id); {
		case condition == kafkaapi.OutOfSync && slices.Contains(copies.Adding, id):
			copies.CatchingUp = append(copies.CatchingUp, id)
		case condition != kafkaapi.Healthy:
			copies.Unhealthy = append(copies.Unhealthy, id)
		}
	}
	return copies
}

// CompletionOf returns the rule by which the cluster of a topic completes reassignments.
func CompletionOf(topic kafkaapi.TopicState) placement.Completion {
	switch topic.Awaited {
	case kafkaapi.AwaitsAll:
		return placement.AllInSync
	case kafkaapi.AwaitsAllIfFewer:
		return placement.AllInSyncIfFewer
	}
	return placement.NewInSync
}

// HealthProblem returns why a partition must not be moved to the wanted replicas now, or "" if it may. The text
// names the unhealthy replicas and their reasons. It calls the partition "it", so that several can share one text.
func HealthProblem(health kafkaapi.Health, topic kafkaapi.TopicState, p kafkaapi.PartitionDescription, wanted []int32) string {
	copies := CopiesOf(health, topic, p)
	why := func(brokers []int32) string {
		reasons := make([]string, 0, len(brokers))
		for _, id := range slices.Sorted(slices.Values(brokers)) {
			reasons = append(reasons, health.Why(topic.Name, p, id))
		}
		return strings.Join(reasons, ", and ")
	}

	kept := copies.KeptUnhealthy(wanted)
	switch copies.Judge(wanted, CompletionOf(topic)) {
	case placement.NoHealthyReplica:
		return "Kafka cannot complete the change, because it has no healthy replica to copy from or to keep: " +
			why(copies.Unhealthy)
	case placement.LosesHealthyReplica:
		return fmt.Sprintf("it would go from %s to %d and keep an unhealthy one: %s",
			display.Count(int64(len(copies.Healthy())), "healthy replica"), len(wanted)-len(kept), why(kept))
	case placement.WaitsForUnhealthyReplica:
		return "Kafka completes this change only when the replicas that stay are in sync: " + why(kept)
	}
	return ""
}
