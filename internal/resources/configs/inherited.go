// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// EditOf returns the part of a planned change that adds up with those of other resources. ok is false if it has none.
func EditOf(ctx context.Context, planned Planned) (edit risk.Edit, ok bool) {
	edit = risk.Edit{Set: risk.Values{}, Request: runstate.PlanToken(ctx)}
	if id, isNamed := planned.Entity.BrokerID(); isNamed {
		edit.Level, edit.Broker = risk.BrokerLevel, id
	} else if planned.Entity == kafkaapi.ClusterDefault() {
		edit.Level = risk.DefaultLevel
	}

	for _, key := range risk.AddingKeys() {
		name := nameAt(planned.Entity, key)
		value, isSet := planned.Change.Set[name]

		switch {
		case isSet && edit.Level != risk.TopicLevel && strings.Contains(value, "${"):
			edit.Set[key] = risk.Unknown // only the broker knows the value of a config provider
		case isSet:
			edit.Set[key] = configset.Trim(value)
		case slices.Contains(planned.Change.Delete, name):
			edit.Reset = append(edit.Reset, key)
		}
		if slices.Contains(planned.Hidden, name) {
			edit.Hidden = append(edit.Hidden, key)
		}
	}
	return edit, len(edit.Set)+len(edit.Reset) > 0
}

// nameAt returns the name that a config of topics has for a topic or a broker.
func nameAt(entity kafkaapi.Entity, key string) string {
	if entity.Type == kafkaapi.EntityBroker {
		return risk.BrokerKey(key)
	}
	return key
}

// LayersOf returns the values of a described topic or broker by level. The synonyms show those that are overridden.
func LayersOf(described kafkaapi.EntityConfigs) risk.Layers {
	layers, effective := risk.Layers{{}, {}, {}, {}}, valuesOf(described.Configs)
	add := func(source kafkaapi.Source, key, value string) {
		if _, isSet := layers[levelOf(source)][key]; !isSet {
			layers[levelOf(source)][key] = value
		}
	}

	for _, key := range risk.LayerKeys() {
		name := nameAt(described.Entity, key)
		config, _ := kafkaapi.FindConfig(described.Configs, name)
		if effective[name] != "" || levelOf(config.Source) != risk.StaticLevel {
			add(config.Source, key, effective[name])
		}
		for _, synonym := range config.Synonyms {
			add(synonym.Source, key, milliseconds(synonym.Name, synonym.Value))
		}
		if value, hasDefault := topicDefaults[key]; hasDefault {
			add(kafkaapi.SourceDefault, key, value)
		}
	}

	// The controller elects leaders, and never reads the configs of a node that is only a broker.
	if effective["process.roles"] == "broker" {
		delete(layers[risk.BrokerLevel], "unclean.leader.election.enable")
	}
	return layers
}

func levelOf(source kafkaapi.Source) risk.Level {
	switch source {
	case kafkaapi.SourceDynamicTopic:
		return risk.TopicLevel
	case kafkaapi.SourceDynamicBroker:
		return risk.BrokerLevel
	case kafkaapi.SourceDynamicDefaultBroker:
		return risk.DefaultLevel
	default:
		return risk.StaticLevel
	}
}

// topicInheritance returns a topic with the values of each broker that has a replica. The description of a topic has
// the defaults of the broker that answers, but each replica uses those of its own broker.
func topicInheritance(
	ctx context.Context, run *runstate.Run, described kafkaapi.EntityConfigs, topic kafkaapi.TopicDescription, edit risk.Edit,
) risk.Inheritance {
	var all, offline []int32
	for _, p := range topic.Partitions {
		all = append(all, p.Replicas...)
		if p.Leader >= 0 {
			all = append(all, p.Leader) // some platforms hide the replicas
		} else {
			offline = append(offline, p.Replicas...)
		}
	}
	if errors.Is(topic.Err, kafkaapi.ErrNotAuthorized) {
		cluster, _ := run.Kafka.Cluster(ctx)
		all = cluster.BrokerIDs()
	}

	inheritance, down := inheritanceAt(ctx, run, described, all)
	inheritance.Planned = edit
	for _, id := range down {
		inheritance.AddDownBroker(id, LayersOf(described), slices.Contains(offline, id))
	}
	return inheritance
}

// inheritanceAt returns a topic with the values of those brokers that answer, and the IDs of the others.
func inheritanceAt(
	ctx context.Context, run *runstate.Run, described kafkaapi.EntityConfigs, ids []int32,
) (inheritance risk.Inheritance, down []int32) {
	base := LayersOf(described)
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))

	found := make([]riskcheck.BrokerLayers, len(ids))
	var reading sync.WaitGroup
	for i, id := range ids {
		reading.Go(func() { found[i] = brokerLayers(ctx, run, described.Entity, base, id) })
	}
	reading.Wait()

	inheritance = risk.Inheritance{Topic: described.Entity.Name, Own: base[risk.TopicLevel], Brokers: map[int32]risk.Layers{}}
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

// brokerLayers asks each broker once in a plan. One that may not describe itself describes the topic instead, which
// needs no permission on the cluster. base has the values of the topic at any broker.
func brokerLayers(ctx context.Context, run *runstate.Run, topic kafkaapi.Entity, base risk.Layers, id int32) riskcheck.BrokerLayers {
	read := func(entity kafkaapi.Entity, keys []string) (riskcheck.BrokerLayers, error) {
		options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: keys, At: &id}
		described := run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{entity}, options)[0]

		layers := LayersOf(described)
		layers[risk.TopicLevel] = nil
		isDown := errors.Is(described.Err, kafkaapi.ErrBrokerUnavailable)
		return riskcheck.BrokerLayers{Layers: layers, IsDown: isDown, OfTopic: entity == topic && !isDown}, described.Err
	}

	found := run.Facts().BrokerLayers.Of(id).Value(func() riskcheck.BrokerLayers {
		found, err := read(kafkaapi.BrokerEntity(id), nil)
		if err != nil && !found.IsDown {
			found, _ = read(topic, risk.LayerKeys())
		}
		return found
	})

	base[risk.TopicLevel] = nil
	if found.OfTopic && slices.ContainsFunc(risk.LayerKeys(), func(key string) bool { return base.Has(key) && !found.Has(key) }) {
		found, _ = read(topic, risk.LayerKeys())
	}
	return found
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

// CheckReplicas judges a planned change of replicas with the min.insync.replicas of each of its brokers, and with the
// changes that other resources plan for it. minimum is that config as any broker describes it for the topic.
func CheckReplicas(ctx context.Context, run *runstate.Run, change risk.ReplicaChange, minimum kafkaapi.Config) []risk.Finding {
	change.Request = runstate.PlanToken(ctx)
	earlier := run.Facts().PlanReplicas(change)

	described := kafkaapi.EntityConfigs{Entity: kafkaapi.Topic(change.Topic), Configs: []kafkaapi.Config{minimum}}
	edits := earlier.Edits(change.Topic)

	asked := change.Brokers
	if described.Entity.Own(minimum) && len(edits) == 0 {
		asked = nil
	}
	inheritance, _ := inheritanceAt(ctx, run, described, asked)
	inheritance.Others = edits
	return inheritance.Replicas(change, run.Kafka.CapsMinInSync())
}
