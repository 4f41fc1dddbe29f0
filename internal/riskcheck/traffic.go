// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Traffic watches all topics for risk.TrafficWindow, so that a plan waits once however many topics it changes.
func (f *Facts) Traffic(ctx context.Context) risk.Traffic {
	return f.traffic.Value(func() risk.Traffic {
		traffic := risk.Traffic{Began: time.Now()}
		from := f.kafka.EndOffsets(ctx)
		before, beforeErr := f.kafka.ReplicaSizes(ctx, kafkaapi.EveryReplica())

		select {
		case <-time.After(risk.TrafficWindow):
		case <-ctx.Done():
		}

		after, afterErr := f.kafka.ReplicaSizes(ctx, kafkaapi.EveryReplica())
		traffic.Lasted, traffic.SizesNotRead = time.Since(traffic.Began), notRead(cmp.Or(beforeErr, afterErr))

		for leader, end := range f.kafka.EndOffsets(ctx) {
			start, hasLed := from[leader]
			flow := risk.Flow{Leader: leader.Broker, From: start, End: end}
			if size, isKnown := before[leader]; isKnown {
				flow.Size, flow.Bytes = size, max(after[leader]-size, 0)
			}
			if hasLed && end >= start {
				traffic.Flows = kafkaapi.SetPartition(traffic.Flows, leader.Topic, leader.Partition, flow)
			}
		}
		return traffic
	})
}
