// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func (b bench) hasNoRates(ids ...int32) {
	b.t.Helper()
	for _, id := range ids {
		if got := b.ratesOf(id); len(got) > 0 {
			b.t.Errorf("Broker %d has %v", id, got)
		}
	}
}

// hurry lets the copy of a topic from broker 1 to broker 2 end, and then restores the rates.
func (b bench) hurry(topic, rate string) {
	b.t.Helper()
	b.setRates(1, "1000000000")
	b.setRates(2, "1000000000")
	b.has(topic, lists{{1, 2}})
	b.setRates(1, rate)
	b.setRates(2, rate)
}

func TestThrottleIsNoDriftOfDeclaredLists(t *testing.T) {
	for name, c := range map[string]struct{ declared, running [2]string }{
		"entries": {[2]string{"0:5", ""}, [2]string{"0:5,0:1", "0:2"}},
		"stars":   {[2]string{"*", "*"}, [2]string{"*", "*"}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.unlimited()
			b.throttledTo(100_000)
			topic, r := testbed.UniqueName(t), b.tf.Resource("kafka_topic")
			config := values{
				"name": topic, "assignment": mapOf(lists{{1}}), "wait_for_completion": false, "deletion_protection": false,
				"config": values{leaderList: c.declared[0], followerList: c.declared[1]},
			}
			b.tf.Apply(r, config)
			defer b.cluster.DeleteTopic(t, topic)
			b.cluster.Produce(t, topic, 1, 10_000_000)

			config = config.With("assignment", mapOf(lists{{1, 2}}))
			b.tf.Apply(r, config)
			b.showsLists(topic, c.running[0], c.running[1])
			planned(t, b.tf.Plan(r, config), acctest.NoOp, lists{{1, 2}})

			b.hurry(topic, "100000")
			b.tf.Apply(r, config)
			b.hasNoRates(1, 2)
			b.tf.Empty(r, config)
		})
	}
}

func TestThrottleSurvivesTheListsOfAnotherResource(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	b.throttledTo(100_000)
	topic := b.topic(lists{{1}})
	b.cluster.Produce(t, topic, 1, 10_000_000)
	replicas, moved := b.imported(topic), explicit(topic, lists{{1, 2}}).With("wait_for_completion", false)
	b.tf.Apply(replicas, moved)
	b.showsLists(topic, "0:1", "0:2")

	configs, empty := b.tf.Resource("kafka_topic_config"), values{"topic": topic, "config": values{leaderList: "", followerList: ""}}
	b.tf.Apply(configs, empty)
	b.showsLists(topic, "0:1", "0:2")
	b.tf.Empty(configs, empty)

	b.hurry(topic, "100000")
	b.tf.Apply(replicas, moved)
	b.hasNoRates(1, 2)
	b.tf.Empty(configs, empty)

	b.setLists(topic, "0:1", "")
	if p := b.tf.Plan(configs, empty); p.Action != acctest.Update {
		t.Errorf("An entry without a reassignment gives a %s", p.Action)
	}
}
