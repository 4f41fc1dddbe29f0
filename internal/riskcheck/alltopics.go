// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// AllTopics returns the topics of the cluster, sorted, and why some may be missing. Metadata leaves out the topics that
// the principal may not describe, but the log directories show them.
func (f *Facts) AllTopics(ctx context.Context) (names []string, reason risk.Reason) {
	found := f.allTopics.Value(func() topicNames {
		listed := f.topicNames(ctx)
		sizes, err := f.PartitionSizes(ctx)
		names := slices.AppendSeq(slices.Clone(listed.names), maps.Keys(sizes))
		slices.Sort(names)
		return topicNames{f.withoutCreated(ctx, slices.Compact(names)), cmp.Or(listed.notRead, notRead(err))}
	})
	return found.names, found.notRead
}

// allTopicConfigs has the results of AllTopicConfigs.
type allTopicConfigs struct {
	own     map[string]risk.Values
	notRead risk.Reason
}

// AllTopicConfigs returns the configs that each topic does not inherit, and why some topics may be missing.
func (f *Facts) AllTopicConfigs(ctx context.Context) (own map[string]risk.Values, reason risk.Reason) {
	found := f.allTopicConfigs.Value(func() allTopicConfigs {
		names, reason := f.AllTopics(ctx)
		found := allTopicConfigs{make(map[string]risk.Values, len(names)), reason}

		options := kafkaapi.DescribeConfigsOptions{Keys: risk.LayerKeys()}
		for _, topic := range f.kafka.DescribeConfigs(ctx, topicEntities(names), options) {
			if topic.Err == nil {
				found.own[topic.Entity.Name] = ownValues(topic)
			} else if !errors.Is(topic.Err, kafkaapi.ErrUnknownTopic) {
				found.notRead = cmp.Or(found.notRead, notRead(topic.Err))
			}
		}
		return found
	})
	return found.own, found.notRead
}

// ownValues counts Confluent's tiering as a topic's own even if it is inherited, because brokers have another name for it.
func ownValues(topic kafkaapi.EntityConfigs) risk.Values {
	own := topic.OwnValues()
	for _, config := range topic.Configs {
		if config.Name == risk.ConfluentTiering {
			own[config.Name] = config.Value
		}
	}
	return own
}

func topicEntities(names []string) []kafkaapi.Entity {
	entities := make([]kafkaapi.Entity, len(names))
	for i, name := range names {
		entities[i] = kafkaapi.Topic(name)
	}
	return entities
}

// AllPartitions returns the topics of AllTopics with their replicas, by name. Each has its own error.
func (f *Facts) AllPartitions(ctx context.Context) map[string]kafkaapi.TopicDescription {
	return f.allPartitions.Value(func() map[string]kafkaapi.TopicDescription {
		names, _ := f.AllTopics(ctx)

		topics := make(map[string]kafkaapi.TopicDescription, len(names))
		for i, topic := range f.kafka.DescribeTopics(ctx, names) {
			topics[names[i]] = topic
		}
		return topics
	})
}
