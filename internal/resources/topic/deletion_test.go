// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

func TestDeletableTopicIsDeletedWithAWarning(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 2}
	r := b.Create(kafkaTopic, config)
	b.Provider["deletable_topics"] = []string{"other-*"}
	b.Plan(r, nil).Diagnostics.One(t).Expect(t, "protected from deletion", "deletable_topics")

	b.Provider["deletable_topics"] = []string{b.topic[:5] + "*"}
	b.Empty(r, config)
	b.Walk().Replace(r, config).Diagnostics.NoErrors(t)
	b.Apply(r, config.With("partitions", 1)).Warning(t, "All records").Expect(t, b.topic, "deletable_topics")
	r.ExpectState(t, "deletion_protection", true)
	b.Destroy(r).OneWarning(t).Expect(t, b.topic, "deletable_topics")
	b.expectSize(t, 0, 0)
}

func TestPatternDoesNotMakeAnInternalTopicDeletable(t *testing.T) {
	b := newBench(t)
	r := b.Upgrade(kafkaTopic, 0, `{"id": "__consumer_offsets", "name": "__consumer_offsets"}`)
	b.Provider["deletable_topics"] = []string{"*", "__*"}
	b.Provider["accept_risks"] = []string{"outage:__consumer_offsets", "unread_data_loss:__consumer_offsets"}
	b.Walk().Plan(r, nil).Diagnostics.One(t).Expect(t, "protected from deletion")

	b.Cluster.Commit(t, b.topic, b.Cluster.UniqueTopic(t, 1, 1), 0) // so that the topic exists and has records
	b.Provider["deletable_topics"] = []string{"__consumer_offsets"}
	said := b.Walk().Plan(r, nil).Diagnostics
	said.NoErrors(t)
	said.Warning(t, "All records").Expect(t, "deletable_topics")
}

// Until the former resource is planned, the new one looks like a tainted one.
func TestRenamedResourceIsNotTakenForATaintedOne(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	former := b.Create(kafkaTopic, config)
	for _, next := range []values{nil, config.With("name", b.topic+"-2")} {
		w := b.Walk()
		w.Refresh(former).None(t)
		said := slices.Concat(w.Plan(b.Resource(kafkaTopic), config).Diagnostics, w.Plan(former, next).Diagnostics)
		said.One(t).Expect(t, "already exists", "moved block")
	}
}

func TestAccTopic_tainted(t *testing.T) {
	b, w := newBench(t), cli.New(t)
	w.Write("main.tf", cli.ProviderBlock(b.Cluster.BootstrapServers())+`
resource "kafka_topic" "test" {
  name                = "`+b.topic+`"
  deletion_protection = false
}
`)
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("taint", "kafka_topic.test").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds().Says("All records", "1 added, 0 changed, 1 destroyed")

	w.Run("taint", "kafka_topic.test").Succeeds()
	w.Run("destroy", "-auto-approve").Succeeds()
	b.expectSize(t, 0, 0)
}

func TestAccTopic_terraformTest(t *testing.T) {
	b, w := newBench(t), cli.New(t)
	w.NeedsTerraform(6, "terraform test")
	w.Setenv("KAFKA_DELETABLE_TOPICS", "other,"+b.topic[:5]+"*")
	w.Write("main.tf", cli.ProviderBlock(b.Cluster.BootstrapServers())+`resource "kafka_topic" "test" { name = "`+b.topic+`" }`)
	w.Write("main.tftest.hcl", `
run "create" {
  assert {
    condition     = kafka_topic.test.deletion_protection
    error_message = "The topic is not protected."
  }
}
`)
	for range 2 {
		w.Run("test").Succeeds().Says("1 passed")
		b.expectSize(t, 0, 0)
	}
}
