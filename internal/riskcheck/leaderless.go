// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// MinimumWrite is a write of min.insync.replicas that an apply is about to send. Its plan cannot know a later outage.
type MinimumWrite struct {
	alone
	Entity kafkaapi.Entity
}

// forgottenLeaders judges the configs of a plan with its shared facts, and a MinimumWrite with a new reading.
func forgottenLeaders(ctx context.Context, f *Facts, change Change) []risk.Finding {
	var entity kafkaapi.Entity
	var writes bool
	reason := notRead
	describe := func() kafkaapi.TopicDescription { return f.kafka.DescribeTopics(ctx, []string{entity.Name})[0] }

	switch c := change.(type) {
	case MinimumWrite:
		entity, writes, reason = c.Entity, true, notReadBeforeWrite
	case *BrokerConfigs:
		entity, writes = c.Entity, c.plansMinimum()
	case *TopicConfigs:
		entity, writes = c.Entity, c.plansMinimum()
		describe = func() kafkaapi.TopicDescription { return c.readPartitions(ctx, f) }
	}
	if !writes {
		return nil
	}

	topics, err := f.reachedByMinimum(ctx, entity, describe)
	if err != nil && !errors.Is(err, kafkaapi.ErrUnknownTopic) {
		return []risk.Finding{risk.LeadersNotRead(entity.Name, entity.String(), reason(err))}
	}

	offline := withoutReplicaInSync(topics)
	maps.DeleteFunc(offline, func(topic string, _ []risk.Partition) bool { return f.hasCreated(ctx, topic) })
	return risk.ForgottenLeaders(entity.String(), offline)
}

// notReadBeforeWrite is notRead without the advice to run the apply again, because the write does not wait for that.
func notReadBeforeWrite(err error) risk.Reason {
	reason := notRead(err)
	switch {
	case errors.Is(err, context.Canceled): // an interrupt also ends the write
		return reason
	case errors.Is(err, context.DeadlineExceeded):
		reason.Text = "the brokers did not respond in time."
	case !reason.IsDenied:
		reason.Text = diagnostics.Reason(err, nil)
	}
	return reason.With(`The write goes ahead. If a partition stays without a leader, see the guide "If a disk is lost".`)
}

// plansMinimum reports whether the change is that of a plan, and writes min.insync.replicas. An unknown value may
// turn out to be the present one.
func (c Configs) plansMinimum() bool {
	return c.Written == nil && slices.Contains(c.Change.Keys(), risk.MinInSync) && c.Change.Set[risk.MinInSync] != risk.Unknown
}

// reachedByMinimum returns the topics whose eligible leader replicas a write erases. describe reads the entity if it is a topic.
func (f *Facts) reachedByMinimum(
	ctx context.Context, entity kafkaapi.Entity, describe func() kafkaapi.TopicDescription,
) ([]kafkaapi.TopicDescription, error) {
	switch features, err := f.kafka.Features(ctx); {
	case features[kafkaapi.FeatureEligibleLeaderReplicas] == 0:
		return nil, err
	case entity == kafkaapi.ClusterDefault():
		return f.kafka.AllTopics(ctx)
	case entity.Type == kafkaapi.EntityTopic:
		topic := describe()
		return []kafkaapi.TopicDescription{topic}, topic.Err
	default:
		return nil, nil // Kafka rejects the config for a single broker
	}
}

// withoutReplicaInSync returns the offline partitions by topic. A leader that lacks the client's listener also shows as
// none, but stays in sync.
func withoutReplicaInSync(topics []kafkaapi.TopicDescription) map[string][]risk.Partition {
	offline := map[string][]risk.Partition{}
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			if len(p.Replicas) > 0 && p.Leader < 0 && len(p.InSyncReplicas) == 0 {
				offline[topic.Name] = append(offline[topic.Name], risk.Partition{ID: p.Partition, Replicas: p.Replicas})
			}
		}
	}
	return offline
}
