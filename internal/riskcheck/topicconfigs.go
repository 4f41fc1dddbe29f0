// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// TopicConfigs is a change of the configs of a topic that exists.
type TopicConfigs struct {
	Configs
	// Replicas is the planned replication factor if the apply completes the copies before it raises
	// min.insync.replicas, otherwise 0.
	Replicas int
	// Present has the configs of the topic with their synonyms, if the resource has just read them.
	Present *kafkaapi.EntityConfigs

	earlier    earlierChanges
	topic      lazy.Cell[describedTopic]
	partitions lazy.Cell[kafkaapi.TopicDescription]
	moves      lazy.Cell[movedTopics]
}

func (c *TopicConfigs) record(f *Facts) {
	if c.concerns(risk.Names()...) {
		c.earlier = f.planTopicEdit(c.Entity.Name, c.edit()).forWrite(c.Written)
	}
}

func (c *TopicConfigs) offline(reason risk.Reason) []risk.Finding {
	if !c.concerns(risk.DataLoss) {
		return nil
	}
	return []risk.Finding{risk.LossNotChecked(c.Entity.Name, c.Entity.String(), reason).Quietly()}
}

// readPartitions reads them once for all checks.
func (c *TopicConfigs) readPartitions(ctx context.Context, f *Facts) kafkaapi.TopicDescription {
	return c.partitions.Value(func() kafkaapi.TopicDescription { return f.offsets().Partitions(ctx, c.Entity.Name) })
}

// withTopic reads the topic once for all checks. It calls unread with the reason if that fails, and neither function if
// the topic does not exist.
func (c *TopicConfigs) withTopic(
	ctx context.Context, f *Facts, read func(describedTopic) []risk.Finding, unread func(object, title string, reason risk.Reason) risk.Finding,
) []risk.Finding {
	topic := c.topic.Value(func() describedTopic { return f.TopicConfigs(ctx, c) })

	switch err := topic.configs.Err; {
	case err == nil:
		return topic.markDenied(read(topic))
	case errors.Is(err, kafkaapi.ErrUnknownTopic):
		return nil
	default:
		return []risk.Finding{unread(c.Entity.Name, c.Entity.String(), c.explain(err))}
	}
}

func topicLoss(ctx context.Context, f *Facts, c *TopicConfigs) []risk.Finding {
	if !c.concerns(risk.DataLoss) {
		return nil
	}
	return c.withTopic(ctx, f, func(topic describedTopic) []risk.Finding {
		return judgeLoss(ctx, f, topic.inheritance.Loss())
	}, risk.LossNotChecked)
}

func topicOutage(ctx context.Context, f *Facts, c *TopicConfigs) []risk.Finding {
	if !risk.MayStopTopic(c.Change.Set, c.Change.Delete) {
		return nil
	}
	return c.withTopic(ctx, f, func(topic describedTopic) []risk.Finding {
		present := risk.Replication{Partitions: replicaCounts(topic.partitions), Capped: f.kafka.CapsMinInSync()}
		together := topic.inheritance.Together(present, c.earlier.ofTopics[c.Entity.Name].replicas)

		present.Unread = notRead(topic.partitions.Err)
		topic.inheritance.Planned.Set = reported(topic.inheritance.Planned.Set, valuesOf(topic.configs.Configs))
		return append(topic.inheritance.Outage(withFactor(present, int64(c.Replicas))), together...)
	}, outageNotRead)
}

func outageNotRead(object, title string, reason risk.Reason) risk.Finding {
	return risk.ConfigsNotRead(risk.Outage, object, title, reason)
}

func topicLimits(ctx context.Context, f *Facts, c *TopicConfigs) []risk.Finding {
	if !risk.ConcernsLimits(c.Change.Keys()) {
		return nil
	}
	return c.withTopic(ctx, f, func(topic describedTopic) []risk.Finding {
		return judgeLimits(ctx, f, topic.inheritance.RecordLimits())
	}, risk.LimitsNotRead)
}

func topicOfConnect(ctx context.Context, f *Facts, c *TopicConfigs) []risk.Finding {
	if !slices.Contains(c.Change.Keys(), risk.CleanupPolicy) || !risk.MayBeOfConnect(c.Entity.Name) {
		return nil
	}
	return c.withTopic(ctx, f, func(topic describedTopic) []risk.Finding {
		changes := topic.inheritance.TopicChanges()
		i := slices.IndexFunc(changes, risk.ConfigChange.EndsPureCompaction)
		if i < 0 {
			return nil
		}

		workers, reason := connectGroups(ctx, f)
		findings := risk.ConnectOutage(c.Entity.Name, changes[i], workers)
		if len(findings) == 0 && reason.IsSet() {
			return []risk.Finding{connectNotRead(c.Entity.Name, c.Entity.String(), reason)}
		}
		return findings
	}, connectNotRead)
}

func connectNotRead(object, title string, reason risk.Reason) risk.Finding {
	return risk.NotChecked(risk.Outage, object, "whether Kafka Connect needs "+title+" compacted", reason)
}

// withFactor returns the partitions after their copies to a replication factor, or as they are for 0.
func withFactor(r risk.Replication, factor int64) risk.Replication {
	if factor == 0 {
		return r
	}

	r.Partitions = slices.Clone(r.Partitions)
	for i, p := range r.Partitions {
		r.Partitions[i].Replicas, r.Partitions[i].InSync = factor, min(factor, p.InSync+max(0, factor-p.Replicas))
	}
	return r
}

// reported returns the values without those that the platform drops, because it does not have the config.
func reported(values risk.Values, described map[string]string) risk.Values {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(key, _ string) bool {
		_, exists := described[key]
		return !exists && len(described) > 0
	})
	return values
}

// replicaCounts returns the counts of a topic's partitions, none if the platform hides them.
func replicaCounts(topic kafkaapi.TopicDescription) []risk.ReplicaCount {
	var counts []risk.ReplicaCount
	for _, p := range topic.Partitions {
		if len(p.Replicas) > 0 {
			counts = append(counts, risk.ReplicaCount{
				Topic:     topic.Name,
				Partition: p.Partition,
				Replicas:  int64(len(p.Replicas)),
				InSync:    int64(len(p.InSyncReplicas)),
				Leader:    p.Leader,
			})
		}
	}
	return counts
}
