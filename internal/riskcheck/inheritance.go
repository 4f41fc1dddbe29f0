// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// describedTopic has the facts about one topic whose configs change.
type describedTopic struct {
	// configs has the error if the other fields could not be read.
	configs     kafkaapi.EntityConfigs
	partitions  kafkaapi.TopicDescription
	inheritance risk.Inheritance
}

// markDenied marks the findings about an inherited value that only a permission would show.
func (t describedTopic) markDenied(findings []risk.Finding) []risk.Finding {
	hidesDefaults := t.inheritance.DeniesBrokers && len(t.inheritance.Down) == 0
	for i, f := range findings {
		findings[i].IsDenied = f.IsDenied || hidesDefaults && f.HasUnknown
	}
	return findings
}

// TopicConfigs returns a topic with the values of each broker that has a replica. The description of a topic has the
// defaults of the broker that answers, but each replica uses those of its own broker.
func (f *Facts) TopicConfigs(ctx context.Context, c *TopicConfigs) (topic describedTopic) {
	entity := c.Entity
	if c.Present != nil {
		topic.configs = *c.Present
	} else {
		topic.configs = f.kafka.PrefetchedConfigs(ctx, entity, kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: risk.LayerKeys()})
	}
	if topic.configs.Err != nil {
		return topic
	}

	topic.partitions = c.readPartitions(ctx, f)
	all, offline := brokersOf(topic.partitions)
	if errors.Is(topic.partitions.Err, kafkaapi.ErrNotAuthorized) {
		cluster, _ := f.kafka.Cluster(ctx)
		all = cluster.BrokerIDs()
	}

	inheritance, down := f.BrokersOf(ctx, topic.configs, all)
	inheritance.Planned, inheritance.Others = c.edit(), c.earlier.edits(entity.Name)
	inheritance.Down, inheritance.DeniesBrokers = down, f.deniesBrokers.Load()
	inheritance = inheritance.After(c.assumed()).Before(c.earlier.written.reaching(entity.Name))
	inheritance.Arrivals, inheritance.Lists = arrivals(ctx, f, c, entity.Name), replicasOf(topic.partitions)

	like := inheritance.Brokers[slices.Min(slices.Collect(maps.Keys(inheritance.Brokers)))]
	for _, id := range down {
		inheritance.AddDownBroker(id, like, slices.Contains(offline, id))
	}

	topic.inheritance = inheritance
	return topic
}

// ConfigDialect returns how the cluster treats configs and quotas. Call it after a request has succeeded.
func (f *Facts) ConfigDialect() risk.ConfigDialect {
	return risk.ConfigDialect(f.kafka.ConfigDialect())
}

// brokersOf returns the brokers with a replica of a topic, and those with a replica of an offline partition.
func brokersOf(topic kafkaapi.TopicDescription) (all, offline []int32) {
	for _, p := range topic.Partitions {
		all = append(all, p.Replicas...)
		if p.Leader >= 0 {
			all = append(all, p.Leader) // some platforms hide the replicas
		} else {
			offline = append(offline, p.Replicas...)
		}
	}
	return all, offline
}

// replicasOf returns the replicas of each partition.
func replicasOf(topic kafkaapi.TopicDescription) map[int32][]int32 {
	replicas := make(map[int32][]int32, len(topic.Partitions))
	for _, p := range topic.Partitions {
		replicas[p.Partition] = p.Replicas
	}
	return replicas
}

// brokerLayers has the values that topics inherit from one broker.
type brokerLayers struct {
	risk.Layers
	Err    error
	IsDown bool
	// OfTopic says that the broker has described a topic and not itself. That lacks some values which the topic overrides.
	OfTopic bool
}

// BrokersOf returns a topic with the values of those brokers that answer, and the IDs of the others.
func (f *Facts) BrokersOf(
	ctx context.Context, described kafkaapi.EntityConfigs, ids []int32,
) (inheritance risk.Inheritance, down []int32) {
	base := layersOf(described)
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))

	found := make([]brokerLayers, len(ids))
	var reading sync.WaitGroup
	for i, id := range ids {
		reading.Go(func() { found[i] = f.layersAt(ctx, described.Entity, base, id) })
	}
	reading.Wait()

	inheritance = risk.Inheritance{Topic: described.Entity.Name, Own: base[risk.TopicLevel], Brokers: map[int32]risk.Layers{}}
	inheritance.Dialect = f.ConfigDialect()
	for i, id := range ids {
		if found[i].IsDown {
			down = append(down, id)
		} else {
			inheritance.Brokers[id] = completed(found[i].Layers, base)
		}
	}
	if len(inheritance.Brokers) == 0 {
		inheritance.Brokers[risk.AnyBroker] = base
	}
	return inheritance, down
}

// layersAt returns the values that a topic inherits from a broker. base has the values of the topic at any broker.
func (f *Facts) layersAt(ctx context.Context, topic kafkaapi.Entity, base risk.Layers, id int32) brokerLayers {
	found := f.sharedLayers(ctx, topic, id)

	base[risk.TopicLevel] = nil
	if found.OfTopic && slices.ContainsFunc(risk.LayerKeys(), func(key string) bool { return base.Has(key) && !found.Has(key) }) {
		found = f.readLayers(ctx, id, topic, risk.LayerKeys())
	}
	return found
}

// sharedLayers asks each broker once in a plan. One that may not describe itself describes the topic instead, which
// needs no permission on the cluster.
func (f *Facts) sharedLayers(ctx context.Context, topic kafkaapi.Entity, id int32) brokerLayers {
	return f.brokerLayers.Of(id).Value(func() brokerLayers {
		found := f.readLayers(ctx, id, kafkaapi.BrokerEntity(id), nil)
		if errors.Is(found.Err, kafkaapi.ErrNotAuthorized) {
			f.deniesBrokers.Store(true)
		}
		if found.Err != nil && !found.IsDown {
			found = f.readLayers(ctx, id, topic, risk.LayerKeys())
		}
		return found
	})
}

// readLayers has a broker describe itself or a topic.
func (f *Facts) readLayers(ctx context.Context, id int32, entity kafkaapi.Entity, keys []string) brokerLayers {
	options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: keys, At: &id}
	described := f.kafka.DescribeConfigs(ctx, []kafkaapi.Entity{entity}, options)[0]

	layers := layersOf(described)
	layers[risk.TopicLevel] = nil
	isDown := errors.Is(described.Err, kafkaapi.ErrBrokerUnavailable)
	return brokerLayers{Layers: layers, Err: described.Err, IsDown: isDown, OfTopic: entity.Type == kafkaapi.EntityTopic && !isDown}
}

// completed returns the layers of a broker with the values of base for the configs that the broker does not report.
func completed(layers, base risk.Layers) risk.Layers {
	for _, key := range risk.LayerKeys() {
		if layers.Has(key) {
			continue
		}
		for level := risk.BrokerLevel; level <= risk.StaticLevel; level++ {
			if value, isSet := base[level][key]; isSet {
				layers = layers.With(level, key, value)
			}
		}
	}
	return layers
}
