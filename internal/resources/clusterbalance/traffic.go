// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
)

// traffic has the write rates of the last day.
type traffic struct {
	// rates are those of history.Rates, and damped those of history.DampedRates.
	rates, damped overview.Traffic
	isIdle        bool
	// failure describes the first lookup that has failed. The rates of its partitions are missing.
	failure string
}

// readTraffic returns the rates that it can read before the context ends.
func readTraffic(ctx context.Context, kafka Kafka, topics []kafkaapi.TopicDescription) *traffic {
	// A partition without a leader gets no records, and its error would hide those of others.
	topics = slices.Clone(topics)
	for i, described := range topics {
		topics[i].Partitions = slices.DeleteFunc(slices.Clone(described.Partitions), func(p kafkaapi.PartitionDescription) bool { return p.Leader < 0 })
	}

	read, now := &traffic{rates: overview.Traffic{}, damped: overview.Traffic{}, isIdle: true}, time.Now()
	for t, found := range kafka.History(ctx, topics) {
		// Another resource of the apply may have just deleted the topic.
		if found.Err != nil && !errors.Is(found.Err, kafkaapi.ErrUnknownTopic) {
			tflog.Warn(ctx, "write rates are unknown", map[string]any{"topic": topics[t].Name, "error": found.Err.Error()})
			read.failure = cmp.Or(read.failure, lookupReason(fmt.Sprintf("topic %q", topics[t].Name), found.Err))
		}

		damped := history.DampedRates(found.Logs, now)
		for i, rate := range history.Rates(found.Logs, now) {
			if rate != history.Unknown {
				id := overview.PartitionID{Topic: topics[t].Name, Number: found.Logs[i].Partition}
				read.rates[id], read.damped[id], read.isIdle = rate, damped[i], read.isIdle && rate == 0
			}
		}
	}
	return read
}

// shortLogs returns the topics with traffic whose logs cover less than history.DampedSpan, sorted.
func (t *traffic) shortLogs() (topics []string) {
	for id, rate := range t.rates {
		if rate != t.damped[id] {
			topics = append(topics, id.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
