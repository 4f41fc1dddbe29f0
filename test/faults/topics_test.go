// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	// declaredTopics are the topics that kafka_topic creates. existingTopics were created outside
	// Terraform; other resources manage their configs and replicas.
	declaredTopics, existingTopics = 3, 3

	// otherKey is a config of existing topics that belongs to another tool.
	otherKey = "segment.ms"
)

func (w *world) declared(i int) string { return w.name(i) + "-declared" }
func (w *world) existing(i int) string { return w.name(i) + "-existing" }

// shape is the partitions and replicas of a topic.
type shape struct {
	partitions, factor int
	configs            owner
	droppedConfig      bool
}

// owner manages the configs of a topic.
type owner int

const (
	inTopic    owner = iota // config of the kafka_topic
	inResource              // a kafka_topic_config that depends on the kafka_topic
	unmanaged
)

func configsOf(e acctest.Entity) string { return "configs of " + e.String() }
func partitionsOf(topic string) string  { return "partitions of topic " + topic }
func factorOf(topic string) string      { return "replication factor of topic " + topic }
func replicasOf(topic string) string    { return "replicas of topic " + topic }

// topicConfigs has no retention of a purge, which would stop each plan of a topic that has dropped its config.
func (w *world) topicConfigs() map[string]string {
	return w.some(map[string]string{
		"retention.ms": w.one("7200000", "10800000"), "cleanup.policy": w.one("delete", "compact"), "max.message.bytes": w.one("100000", "200000"), "segment.bytes": w.one("1048576", "2097152"),
	})
}

// newTopics declares topics.
func (w *world) newTopics() []declaration {
	var all []declaration
	before := w.topics
	w.topics = map[string]shape{}
	for i := range declaredTopics {
		if w.chance(25) {
			continue
		}
		name := w.declared(i)
		to := shape{partitions: 1 + w.random.IntN(3), factor: 1 + w.random.IntN(3), configs: owner(w.random.IntN(3))}
		if was, exists := before[name]; exists {
			if was.configs == inResource && to.configs == inTopic {
				to.configs = inResource // the plan would ask for a removed block
			}
			to.droppedConfig = to.configs != inTopic && (was.configs == inTopic || was.droppedConfig)
			// Fewer partitions replace the topic, which resets the configs that another resource manages.
			if to.configs != inTopic || w.keepsPartitions || w.chance(75) {
				to.partitions = max(to.partitions, was.partitions)
			}
			if w.chance(60) {
				to.factor = was.factor
			}
		}
		w.topics[name] = to
		topic := declaration{
			address: fmt.Sprintf("kafka_topic.t%d", i),
			config:  values{"name": name, "partitions": to.partitions, "replication_factor": to.factor, "deletion_protection": false},
			want:    facts{partitionsOf(name): strconv.Itoa(to.partitions), factorOf(name): strconv.Itoa(to.factor), replicasOf(name): anything, configsOf(acctest.Topic(name)): anything},
		}
		topic.droppedConfig = to.droppedConfig
		config := w.topicConfigs()
		managed := facts{configsOf(acctest.Topic(name)): text(config)}
		switch to.configs {
		case inTopic:
			topic.config["config"] = config
			maps.Copy(topic.want, managed)
		case inResource:
			all = append(all, declaration{address: fmt.Sprintf("kafka_topic_config.t%d", i), config: values{"topic": name, "config": config}, needs: topic.address, want: managed})
		}
		all = append(all, topic)
	}
	return all
}

// existingConfig keeps the config that belongs to another tool.
func (w *world) existingConfig(i int) (values, facts) {
	config := w.topicConfigs()
	shown := maps.Clone(config)
	shown[otherKey] = "3600000"
	return values{"topic": w.existing(i), "config": config, "unmanaged_keys": []string{otherKey}}, facts{configsOf(acctest.Topic(w.existing(i))): text(shown)}
}

func (w *world) existingAssignment(i int) (values, facts) {
	name := w.existing(i)
	if factor := 1 + w.random.IntN(3); w.chance(50) {
		return values{"topic": name, "replication_factor": factor}, facts{factorOf(name): strconv.Itoa(factor), replicasOf(name): anything}
	}
	replicas, shown := map[string]any{}, []string{}
	factor := 1 + w.random.IntN(3)
	for p := range 2 {
		var list []any
		for _, broker := range w.random.Perm(3)[:factor] {
			list = append(list, broker+1)
		}
		replicas[strconv.Itoa(p)] = list
		shown = append(shown, fmt.Sprintf("%d:%v", p, list))
	}
	return values{"topic": name, "assignment": replicas, "skip_checks": []string{"rack_spread"}}, facts{factorOf(name): strconv.Itoa(factor), replicasOf(name): strings.Join(shown, " ")}
}
