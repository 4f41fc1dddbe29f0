// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// judgeLimits reads the facts that lower limits on records need, and returns their findings.
func judgeLimits(ctx context.Context, f *Facts, limits risk.RecordLimits) []risk.Finding {
	switch {
	case limits.NeedsSizes():
		return limits.Findings(f.Producers(ctx, limits.Topic, sizedWrites(ctx, f, limits.Topic)[limits.Topic]))
	case limits.NeedsWrites():
		return limits.Findings(f.Producers(ctx, limits.Topic, f.Writes(ctx, limits.Topic)[limits.Topic]))
	default:
		return nil
	}
}

// sizedWrites is Facts.Writes with the sizes of the partitions. It reads the sizes first, so that records which arrive
// in between cannot raise the bytes per offset.
func sizedWrites(ctx context.Context, f *Facts, topics ...string) map[string]risk.Writes {
	if len(topics) == 0 {
		return nil
	}

	sizes, err := f.PartitionSizes(ctx)
	found := f.Writes(ctx, topics...)
	for name, writes := range found {
		found[name] = writes.WithSizes(sizes[name], notRead(err))
	}
	return found
}

// Producers returns the writes of a topic with the producers of the partitions that need them.
func (f *Facts) Producers(ctx context.Context, topic string, writes risk.Writes) risk.Writes {
	writes.Partitions = slices.Clone(writes.Partitions)
	for i, p := range writes.Partitions {
		if !p.NeedsProducers(writes.At) {
			continue
		}

		producers, err := f.kafka.Producers(ctx, kafkaapi.Replica{Topic: topic, Partition: p.ID, Broker: p.Leader})
		if err != nil {
			break // most principals of plans lack READ, and the doubt stays a note
		}
		for _, producer := range producers {
			writes.Partitions[i].Producers = append(writes.Partitions[i].Producers, risk.Producer(producer))
		}
	}
	return writes
}
