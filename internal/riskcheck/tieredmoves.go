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
		name := described.Entity.Name
		var leaders []int32
		for _, move := range moves[name] {
			leaders = append(leaders, move.To)
		}

		// Only the edits of the same request count, because others may be planned or written later.
		isOfOther := func(e risk.Edit) bool { return e.Request != moves[name][0].Request }
		edits := slices.DeleteFunc(slices.Clone(m.earlier.edits(name)), isOfOther)
		if described.Err == nil && f.IsLimited(ctx, described, leaders, edits...) {
			limited[name] = moves[name]
		}
	}

	return judgeEach(limited, func(name string, moves []risk.Move) []risk.Finding {
		var partitions []int32
		for _, move := range moves {
			partitions = append(partitions, move.Partition)
		}
		return risk.TieredMove(name, f.Records(ctx, name, partitions...), moves)
	})
}

// IsLimited reports whether a topic is tiered and has a retention.bytes at one of some brokers, after some edits. A new
// leader applies its own defaults. A topic whose configs cannot be read counts as limited. described has risk.TieredLimitKeys.
func (f *Facts) IsLimited(ctx context.Context, described kafkaapi.EntityConfigs, brokers []int32, edits ...risk.Edit) bool {
	if described.Err != nil {
		return true
	}

	base := layersOf(described)
	topic := risk.Inheritance{Own: base[risk.TopicLevel], Brokers: map[int32]risk.Layers{risk.AnyBroker: base}}
	if len(edits) > 0 || topic.MayInheritTieredLimit() {
		var down []int32
		if topic, down = f.BrokersOf(ctx, described, brokers); len(down) > 0 {
			topic.Brokers[risk.AnyBroker] = base // the broker that has described the topic stands in for them
		}
	}

	topic.Others = edits
	return topic.HasTieredLimit()
}

// LimitedReplicas returns the replicas for whose brokers IsLimited holds. It also reads the topics before a broker has
// shown Kafka 3.9, because those brokers may be the first ones of a rolling upgrade.
func (f *Facts) LimitedReplicas(ctx context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	if len(replicas) == 0 || !f.kafka.MayHaveTieredLogs() {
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
			if f.IsLimited(ctx, described, []int32{r.Broker}) {
				limited[r] = true
			}
		}
	}
	return limited
}
