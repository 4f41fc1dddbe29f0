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
	topics, only := []string{limits.Topic}, limits.Partitions()
	switch {
	case limits.NeedsSizes():
		return limits.Findings(f.Producers(ctx, limits, sizedWrites(ctx, f, topics, only...)[limits.Topic]))
	case limits.NeedsWrites():
		return limits.Findings(f.Producers(ctx, limits, f.Writes(ctx, topics, only...)[limits.Topic]))
	default:
		return nil
	}
}

// sizedWrites is Facts.Writes with the sizes of the partitions.
func sizedWrites(ctx context.Context, f *Facts, topics []string, only ...int32) map[string]risk.Writes {
	found, logs := f.Writes(ctx, topics, only...), f.Logs(ctx, topics, only...)
	for name, writes := range found {
		found[name] = writes.WithSizes(logs[name])
	}
	return found
}

// producers has the producers that a leader remembers.
type producers struct {
	byPartition map[int32][]kafkaapi.Producer
	err         error
}

// Producers returns the writes of a topic with the producers of the partitions in which its limits need them.
func (f *Facts) Producers(ctx context.Context, limits risk.RecordLimits, writes risk.Writes) risk.Writes {
	writes.Partitions = slices.Clone(writes.Partitions)
	for leader, ids := range limits.NeedProducers(writes) {
		found := f.producers.Of(selectionOf(limits.Topic, ids)).Value(func() producers {
			byPartition, err := f.kafka.Producers(ctx, leader, limits.Topic, ids)
			return producers{byPartition, err}
		})
		for i, p := range writes.Partitions {
			if p.Leader != leader {
				continue
			}

			writes.Partitions[i].ProducersNotRead = found.err != nil // most principals of plans lack READ, and the doubt stays a note
			for _, producer := range found.byPartition[p.ID] {
				writes.Partitions[i].Producers = append(writes.Partitions[i].Producers, risk.Producer(producer))
			}
		}
	}
	return writes
}
