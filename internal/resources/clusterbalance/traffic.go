// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const (
	// lookupTimeout limits each reading of offsets, because lookups in tiered storage can be slow.
	lookupTimeout = 10 * time.Second

	measuringTime = 30 * time.Second
	// readingInterval is short, because the meter needs an interval in which a log has lost no segment.
	readingInterval = 5 * time.Second

	// hotFactor times its share is the most that a broker leads without being hot. Two measurements can differ by almost
	// as much.
	hotFactor = 1.1
)

// readStoredRates returns the rates that ratesOf finds in the logs, and describes the first lookup that has failed.
func readStoredRates(
	ctx context.Context, kafka Kafka, topics []kafkaapi.TopicDescription, ratesOf func([]history.Log, time.Time) []float64,
) (rates overview.Traffic, failure string) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	// A partition without a leader gets no records, and its error would hide those of others.
	topics = partitionsWhere(topics, func(_ string, p kafkaapi.PartitionDescription) bool { return p.Leader >= 0 })

	rates, now := overview.Traffic{}, time.Now()
	for t, found := range kafka.History(ctx, topics) {
		// Another resource of the apply may have just deleted the topic.
		if found.Err != nil && !errors.Is(found.Err, kafkaapi.ErrUnknownTopic) {
			tflog.Warn(ctx, "write rates are unknown", map[string]any{"topic": topics[t].Name, "error": found.Err.Error()})
			failure = cmp.Or(failure, lookupReason(fmt.Sprintf("topic %q", topics[t].Name), found.Err))
		}

		for i, rate := range ratesOf(found.Logs, now) {
			if rate != history.Unknown {
				rates[overview.PartitionID{Topic: topics[t].Name, Number: found.Logs[i].Partition}] = rate
			}
		}
	}
	return rates, failure
}

// partitionsWhere returns the topics that have selected partitions, with only those.
func partitionsWhere(
	topics []kafkaapi.TopicDescription, selects func(topic string, p kafkaapi.PartitionDescription) bool,
) (selected []kafkaapi.TopicDescription) {
	for _, t := range topics {
		t.Partitions = slices.DeleteFunc(slices.Clone(t.Partitions), func(p kafkaapi.PartitionDescription) bool { return !selects(t.Name, p) })
		if len(t.Partitions) > 0 {
			selected = append(selected, t)
		}
	}
	return selected
}

// measureRates watches the logs grow for measuringTime. It ends at the first reading that fails, or in which one of the
// needed brokers reports no sizes, and describes that.
func measureRates(ctx context.Context, kafka Kafka, needed []int32) (rates overview.Traffic, failure string) {
	meter, start := overview.TrafficMeter{KeepsAll: true}, time.Now()
	ticks := time.Tick(readingInterval)

	for {
		isLast := time.Since(start) >= measuringTime
		s, err := overview.Read(ctx, kafka)
		if err != nil {
			return nil, measuringReason("the topics", err)
		}
		for _, b := range s.LogDirs {
			if b.Err != nil && slices.Contains(needed, b.Broker) {
				return nil, measuringReason(fmt.Sprint("the sizes on broker ", b.Broker), b.Err)
			}
		}

		if meter.Record(s, kafka.LogRanges(ctx, s.Topics)); isLast {
			return meter.Traffic(), ""
		}

		select {
		case <-ticks:
		case <-ctx.Done():
			return nil, measuringReason("the topics", ctx.Err())
		}
	}
}

// addPausedRates gives each partition that has not grown its stored rate, or 0 if that is unknown. Its producer may only
// pause. The stored rate is the damped one, so that a short burst does not count as traffic of the whole day.
func addPausedRates(ctx context.Context, kafka Kafka, topics []kafkaapi.TopicDescription, rates overview.Traffic) (paused int, failure string) {
	topics = partitionsWhere(topics, func(topic string, p kafkaapi.PartitionDescription) bool {
		return rates[overview.PartitionID{Topic: topic, Number: p.Partition}] == 0
	})
	stored, failure := readStoredRates(ctx, kafka, topics, history.DampedRates)

	for _, t := range topics {
		for _, p := range t.Partitions {
			id := overview.PartitionID{Topic: t.Name, Number: p.Partition}
			rates[id] = stored[id]
			paused++
		}
	}
	return paused, failure
}

// ledRates has the bytes per second that each broker leads, and the share of each one that should lead.
type ledRates struct{ led, shares map[int32]float64 }

// ledRates judges the present leaders.
func (w *work) ledRates(rates overview.Traffic) ledRates {
	l := ledRates{led: map[int32]float64{}}
	for p := range w.partitions {
		l.led[p.Leader] += rates[p.id()]
	}

	// The planner has accepted the same brokers and options, so there is no error.
	l.shares, _ = placement.LeaderShares(w.plannerTopics(w.next, nil), w.listedBrokers(), w.options)
	total := 0.0
	for id := range l.shares {
		total += l.led[id]
	}
	for id := range l.shares {
		l.shares[id] *= total
	}
	return l
}

// hotBrokers returns the brokers that lead more than hotFactor allows, ascending.
func (l ledRates) hotBrokers() []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.shares)), func(id int32) bool { return l.led[id] <= hotFactor*l.shares[id] })
}
