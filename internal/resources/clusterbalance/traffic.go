// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// trafficTimeout limits the reading of the rates. Lookups in tiered storage can be slow.
const trafficTimeout = 10 * time.Second

// readTraffic returns the write rates of the last day, without those that it cannot read in time. It returns nil for a
// cluster that got no records.
func readTraffic(ctx context.Context, kafka Kafka, topics []kafkaapi.TopicDescription) overview.Traffic {
	ctx, cancel := context.WithTimeout(ctx, trafficTimeout)
	defer cancel()

	traffic, isIdle, now := overview.Traffic{}, true, time.Now()
	for t, found := range kafka.History(ctx, topics) {
		if found.Err != nil {
			tflog.Warn(ctx, "write rates are unknown", map[string]any{"topic": topics[t].Name, "error": found.Err.Error()})
		}
		for i, rate := range history.Rates(found.Logs, now) {
			if rate != history.Unknown {
				traffic[overview.PartitionID{Topic: topics[t].Name, Number: found.Logs[i].Partition}] = rate
				isIdle = isIdle && rate == 0
			}
		}
	}

	if isIdle {
		return nil
	}
	return traffic
}

// withTraffic returns the same work with the moves and leaders that also even out the write rates. It returns the
// work as it is if those do not fit on the disks, would exceed the bytes that are left, or be stopped: neither an error
// nor the progress of the apply may depend on a rate.
func (a *applying) withTraffic(ctx context.Context, w *work) *work {
	if w.bytesToCopy() == 0 || w.options.Scope != placement.Everything {
		return w
	}
	if !a.hasMeasured {
		a.traffic, a.hasMeasured = readTraffic(ctx, a.kafka, w.snapshot.Topics), true
	}
	if len(a.traffic) == 0 {
		return w
	}

	g := w.goal
	g.traffic = a.traffic
	rated, err := decide(w.cluster, g, w.rates)
	if err != nil || rated.hasDropped || rated.bytesToCopy() == 0 {
		return w
	}
	if rated.bytesToCopy() > min(a.goal.MaxBytes, a.bound.mostBytes())-a.copied || a.obstacles(ctx, rated).HasError() {
		return w
	}
	return rated
}
