// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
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
// work as it is if those do not fit on the disks, would exceed the bytes that are left, or have a risk: neither an error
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
	if rated.bytesToCopy() > min(a.goal.MaxBytes, a.bound.mostBytes())-a.copied || a.run.CheckDisks(rated.diskCopies()).HasError() {
		return w
	}
	if !a.replaceMoves(ctx, w, rated) {
		return w
	}
	return rated
}

// replaceMoves reports whether the rated work has no risk in the topics in which it differs from the plain one. The
// checks of later writes then count its moves instead.
func (a *applying) replaceMoves(ctx context.Context, plain, rated *work) bool {
	topics := rated.differingTopics(plain)
	if slices.ContainsFunc(topics, func(t *topic) bool { return t.configsErr != nil }) {
		return false
	}

	plain, rated = plain.only(topics), rated.only(topics)
	other := riskcheck.Alternative{Former: plain.movedPartitions(ctx), Moves: rated.movedPartitions(ctx), AllowsNotes: true}
	other.Changes = rated.risks(ctx, other.Moves)

	findings, err := a.run.ApplyFacts().ReplaceMoves(ctx, other)
	return err == nil && len(findings) == 0
}

// differingTopics returns the topics that get other lists than with other work for the same reading.
func (w *work) differingTopics(other *work) []*topic {
	differs := func(p *partition) bool { return !slices.Equal(w.next(p), other.next(p)) }
	return slices.DeleteFunc(slices.Clone(w.topics), func(t *topic) bool { return !slices.ContainsFunc(t.partitions, differs) })
}

// only returns the work of some topics, for the risk checks.
func (w *work) only(topics []*topic) *work {
	c := *w.cluster
	c.topics = topics
	return &work{cluster: &c, moves: w.moves}
}
