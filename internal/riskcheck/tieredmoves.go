// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// tieredLeaders judges the tiered topics with a retention.bytes in which a new replica leads at once. It leaves out a
// topic whose configs cannot be read.
//
// It reads the topics itself, because MovedTopics leaves out the moves between equal brokers. That reader has
// asked the brokers already.
func tieredLeaders(ctx context.Context, f *Facts, m *Moves) []risk.Finding {
	if !f.kafka.OverestimatesTieredLogs() {
		return nil
	}

	moves := withoutMoves(m.ByTopic, func(move risk.Move) bool { return !move.IsCopy || !move.Leads || move.FollowsFirst })
	var entities []kafkaapi.Entity
	for _, topic := range slices.Sorted(maps.Keys(moves)) {
		entities = append(entities, kafkaapi.Topic(topic))
	}

	limited := map[string][]risk.Move{}
	options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: risk.TieredLimitKeys()}
	for _, described := range f.kafka.DescribeConfigs(ctx, entities, options) {
		if described.Err != nil {
			continue
		}

		// The new leader applies the retention, so its defaults count, and not those of the broker that has answered.
		name, base := described.Entity.Name, layersOf(described)
		topic := risk.Inheritance{Own: base[risk.TopicLevel], Brokers: map[int32]risk.Layers{}, Others: m.earlier.edits(name)}
		for _, move := range moves[name] {
			topic.Brokers[move.To] = completed(f.sharedLayers(ctx, described.Entity, move.To).Layers, base)
		}
		if topic.HasTieredLimit(moves[name][0].Request) {
			limited[name] = moves[name]
		}
	}

	return judgeEach(limited, func(name string, moves []risk.Move) []risk.Finding {
		var partitions []int32
		for _, move := range moves {
			partitions = append(partitions, move.Partition)
		}
		return risk.TieredMove(name, f.Records(ctx, name, partitions...), moves[0].OfBalance)
	})
}

// HasTieredLimit reports whether a topic is tiered, and has a retention.bytes at one of the brokers or may have one there.
// described has risk.TieredLimitKeys.
func (f *Facts) HasTieredLimit(ctx context.Context, described kafkaapi.EntityConfigs, brokers []int32) bool {
	own := risk.Inheritance{Own: described.OwnValues(), Brokers: map[int32]risk.Layers{risk.AnyBroker: {}}}
	if !own.MayInheritTieredLimit() {
		return own.HasTieredLimit("")
	}

	topic, down := f.BrokersOf(ctx, described, brokers)
	return len(down) > 0 || topic.HasTieredLimit("")
}

// LimitedReplicas reports for each replica whether it can overestimate its log as the leader. That holds for
// HasTieredLimit at its broker, and for a topic whose configs cannot be read.
func (f *Facts) LimitedReplicas(ctx context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	if len(replicas) == 0 || !f.kafka.OverestimatesTieredLogs() {
		return nil
	}

	byTopic := map[kafkaapi.Entity][]kafkaapi.Replica{}
	for _, r := range replicas {
		byTopic[kafkaapi.Topic(r.Topic)] = append(byTopic[kafkaapi.Topic(r.Topic)], r)
	}

	limited := map[kafkaapi.Replica]bool{}
	options := kafkaapi.DescribeConfigsOptions{Keys: risk.TieredLimitKeys()}
	for _, described := range f.kafka.DescribeConfigs(ctx, slices.Collect(maps.Keys(byTopic)), options) {
		for _, r := range byTopic[described.Entity] {
			limited[r] = described.Err != nil || f.HasTieredLimit(ctx, described, []int32{r.Broker})
		}
	}
	return limited
}
