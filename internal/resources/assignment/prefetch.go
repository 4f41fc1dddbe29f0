// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// topicConfigs reads the configs that the checks of one operation need, each at most once.
type topicConfigs struct {
	minInSync func() (kafkaapi.Config, error)
	throttled func() throttle.Throttled
}

func newTopicConfigs(ctx context.Context, kafka Kafka, topic string) topicConfigs {
	return topicConfigs{
		minInSync: sync.OnceValues(func() (kafkaapi.Config, error) { return describeMinInSync(ctx, kafka, topic) }),
		throttled: sync.OnceValue(func() throttle.Throttled { return throttle.ReadThrottled(ctx, kafka, topic) }),
	}
}

// prefetch starts the reads for the review of a copy that do not depend on the topic's replicas, so that they share a
// round trip with those. The checks report their errors. wanted is nil if the plan does not know the replicas.
func (p *operation) prefetch(ctx context.Context, before, wanted placement.Assignment) (await func()) {
	var reading sync.WaitGroup
	if wanted != nil && !addsReplicas(before, wanted) {
		return reading.Wait
	}

	reading.Go(func() { p.kafka.CordonedBrokers(ctx) })
	if p.run.ChecksRisks() && !p.skips(checkMinInSync) {
		reading.Go(func() { _, _ = p.configs.minInSync() })
	}
	if p.run.Reassignment.ThrottleBytesPerSecond == 0 {
		reading.Go(func() { p.configs.throttled() })
	}
	return reading.Wait
}

// addsReplicas reports whether an existing partition gets a new broker.
func addsReplicas(before, wanted placement.Assignment) bool {
	for partition, replicas := range before {
		if len(placement.Added(replicas, wanted.Replicas(partition))) > 0 {
			return true
		}
	}
	return false
}
