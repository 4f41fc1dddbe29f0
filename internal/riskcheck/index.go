// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func topicIndex(ctx context.Context, f *Facts, c *TopicConfigs) []risk.Finding {
	if !c.edit().ChangesIndex() {
		return nil
	}
	return c.withTopic(ctx, f, func(topic describedTopic) []risk.Finding {
		if !topic.inheritance.LowersIndex() {
			return nil
		}

		sizes, err := f.PartitionSizes(ctx)
		findings := topic.inheritance.SmallerIndex(sizedPartitions(topic.partitions, sizes[c.Entity.Name]))
		if reason := cmp.Or(notRead(err), unknownSize(c.Entity, topic.partitions)); reason.IsSet() {
			findings = append(findings, risk.IndexNotRead(c.Entity.Name, c.Entity.String(), reason))
		}
		return findings
	}, risk.IndexNotRead)
}

func inheritedIndex(ctx context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	if c.Err != nil || !c.edit().ChangesIndex() {
		return nil // brokerOutage reports the error
	}
	if !c.inheritance.LowersIndex() && len(c.topicsWith(risk.Edit.ChangesIndex)) == 0 {
		return nil
	}

	topics, reason := f.AllTopicConfigs(ctx) // the reason includes that of the sizes
	sizes, _ := f.PartitionSizes(ctx)
	findings := c.forEach(ctx, f, topics, func(topic risk.Inheritance) []risk.Finding {
		described := f.AllPartitions(ctx)[topic.Topic]
		return onItsBrokers(topic, described).SmallerIndex(sizedPartitions(described, sizes[topic.Topic]))
	})

	for _, name := range slices.Sorted(maps.Keys(topics)) {
		if unknown := unknownSize(c.Entity, f.AllPartitions(ctx)[name]); unknown.IsSet() && c.of(ctx, f, name, topics[name]).LowersIndex() {
			reason = cmp.Or(reason, unknown)
			break
		}
	}
	if reason.IsSet() {
		findings = append(findings, risk.IndexNotRead(c.object(), "all topics", reason))
	}
	return findings
}

// unknownSize names the first partition without a leader that the configs of an entity reach. Only stale replicas report its size.
func unknownSize(changed kafkaapi.Entity, topic kafkaapi.TopicDescription) risk.Reason {
	broker, isOfBroker := changed.BrokerID()
	for _, p := range topic.Partitions {
		if p.Leader < 0 && (!isOfBroker || slices.Contains(p.Replicas, broker)) {
			return notRead(fmt.Errorf("partition %d of topic %q has %w", p.Partition, topic.Name, kafkaapi.ErrNoLeader))
		}
	}
	return risk.Reason{}
}

// sizedPartitions returns the partitions that have a size. They have no replicas if the topic could not be described.
func sizedPartitions(topic kafkaapi.TopicDescription, sizes map[int32]int64) []risk.Partition {
	replicas := replicasOf(topic)

	var partitions []risk.Partition
	for _, id := range slices.Sorted(maps.Keys(sizes)) {
		partitions = append(partitions, risk.Partition{ID: id, Replicas: replicas[id], Bytes: sizes[id]})
	}
	return partitions
}
