// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestReplacedTopicLacksWhatOthersDeclared(t *testing.T) {
	t.Parallel()
	for typeName, declared := range map[string]values{
		"kafka_topic_config":     {"config": values{"retention.ms": "-1"}},
		"kafka_topic_assignment": {"partitions": 2},
	} {
		for _, topicFirst := range []bool{true, false} {
			t.Run(fmt.Sprint(typeName, ", topic first: ", topicFirst), func(t *testing.T) {
				b := newBench(t)
				config, ofPart := values{"name": b.topic, "deletion_protection": false}, declared.With("topic", b.topic)
				topic := b.Create(kafkaTopic, config)
				t.Cleanup(func() { _, _ = b.admin.DeleteTopic(context.Background(), b.topic) })
				part := b.Create(typeName, ofPart)

				w := b.Walk()
				w.Refresh(topic).NoErrors(t)
				w.Refresh(part).NoErrors(t)
				var said acctest.Diagnostics
				if !topicFirst {
					w.Plan(part, ofPart).Diagnostics.None(t)
				}
				replacement := w.Replace(topic, config)
				if topicFirst {
					said = w.Plan(part, ofPart).Diagnostics
				}

				slices.Concat(replacement.Diagnostics, said, b.ApplyPlan(replacement)).
					OneWarning(t).Expect(t, typeName, b.topic, "second apply", "replace_triggered_by")
			})
		}
	}
}

func TestFewerPartitionsNameTheConfigsInThePlan(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 2, "deletion_protection": false}
	ofConfigs := values{"topic": b.topic, "config": values{"retention.ms": "-1"}}
	topic := b.Create(kafkaTopic, config)
	t.Cleanup(func() { _, _ = b.admin.DeleteTopic(context.Background(), b.topic) })
	configs := b.Create("kafka_topic_config", ofConfigs)

	w := b.Walk()
	w.Plan(configs, ofConfigs).Diagnostics.None(t)
	w.Plan(topic, config.With("partitions", 1)).Diagnostics.Warning(t, "Replaced topic").Expect(t, "kafka_topic_config")
}

// Only the CLI shows that the destroy of a replacement gets the private state of its second plan.
func TestAccTopic_replaceBesideItsConfigs(t *testing.T) {
	w, cluster, name := cli.New(t), testbed.Shared(t), testbed.UniqueName(t)
	t.Cleanup(func() { _, _ = cluster.Admin(t).DeleteTopics(context.Background(), name) })
	w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	w.Write("main.tf", fmt.Sprintf(`
resource "kafka_topic_config" "first" {
  topic  = %[1]q
  config = { "retention.ms" = "-1" }
}
resource "kafka_topic" "second" {
  name                = %[1]q
  deletion_protection = false
  depends_on          = [kafka_topic_config.first]
}
import {
  to = kafka_topic.second
  id = %[1]q
}`, name))
	cluster.CreateTopic(t, name, 1, 1, nil)
	w.Run("apply", "-auto-approve").Succeeds().SaysNot("second apply")

	w.Run("plan", "-replace=kafka_topic.second", "-out=plan").Succeeds()
	w.Run("apply", "plan").Succeeds().Says("kafka_topic_config declares", "second apply")
}

func TestProtectionDoesNotHideRisks(t *testing.T) {
	t.Parallel()
	u := newInUse(t)
	config := u.config.With("deletion_protection", true)
	u.Apply(u.resource, config)
	stopsProducers := config.With("config", values{"max.message.bytes": "1"})

	for _, p := range []*acctest.Plan{
		u.Plan(u.resource, nil), u.Plan(u.resource, config.With("name", u.name+"-2")), u.Walk().Replace(u.resource, config),
	} {
		p.Diagnostics.Errors().Expect(t, "is protected from deletion", "Risk: data_loss:"+u.name)
	}
	u.Plan(u.resource, stopsProducers.With("name", u.name+"-2")).Diagnostics.Expect(t, "is protected", "Risk: outage:"+u.name+"-2")
}
