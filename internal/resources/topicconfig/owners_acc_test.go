// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The topic keeps the declared configs when its resource is renamed, replaced, moved or removed.
func TestAccTopicConfig_renamedResourceKeepsConfigs(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder := testbed.Record(t, cluster)
	block := cli.ProviderBlock(recorder.BootstrapServers())
	declared := map[string]string{"retention.ms": "3600000", "cleanup.policy": "compact"}
	w.Write("main.tf", block+resourceBlock("first", topic, declared))
	w.Run("apply", "-auto-approve").Succeeds()

	t.Log("Two resources for one topic are an error of the plan.")
	w.Write("main.tf", block+resourceBlock("first", topic, declared)+resourceBlock("second", topic, map[string]string{}))
	recorder.Reset()
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says(fmt.Sprintf("Error: Two resources own the configs of topic %q", topic))
	if writes := recorder.Writes(); len(writes) != 0 {
		t.Errorf("%d writes after a failed plan", len(writes))
	}

	t.Log("A rename without a moved block is a create and a destroy, in any order.")
	w.Write("main.tf", block+resourceBlock("renamed", topic, declared))
	w.Run("apply", "-auto-approve").Succeeds().Says("1 added, 0 changed, 1 destroyed")
	expectConfigs(t, admin, topic, declared)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	t.Log("With create_before_destroy, the destroy comes last and must not reset the new configs.")
	w.Write("main.tf", block+resourceBlock("renamed", topic, declared, "lifecycle {\n    create_before_destroy = true\n  }"))
	w.Run("apply", "-auto-approve", "-replace=kafka_topic_config.renamed").Succeeds().Says("1 added, 0 changed, 1 destroyed",
		fmt.Sprintf("Warning: The configs of topic %q were left as they are", topic), "moved block").SaysNot("move to another resource")
	expectConfigs(t, admin, topic, declared)

	t.Log("A rename with a moved block is no change.")
	w.Write("main.tf", block+resourceBlock("moved", topic, declared)+
		"moved {\n  from = kafka_topic_config.renamed\n  to   = kafka_topic_config.moved\n}\n")
	recorder.Reset()
	w.Run("apply", "-auto-approve").Succeeds().Says("has moved to", "0 added, 0 changed, 0 destroyed")
	expectTraffic(t, recorder, 0, 0)

	t.Log("A removed block removes the resource from state and does not change the topic.")
	w.Write("main.tf", block+"removed {\n  from = kafka_topic_config.moved\n  lifecycle {\n    destroy = false\n  }\n}\n")
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 0 changed, 0 destroyed")
	if state := w.State(); len(state) != 0 {
		t.Errorf("State still has %v", state)
	}
	expectConfigs(t, admin, topic, declared)
	expectTraffic(t, recorder, 0, 0)
}

// Applying a saved plan makes exactly the changes it showed. Changes that were made outside
// Terraform in the meantime are in the next plan.
func TestAccTopicConfig_savedPlan(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	block := cli.ProviderBlock(cluster.BootstrapServers())
	w.Write("main.tf", block+resourceBlock("saved", topic, map[string]string{"retention.ms": "3600000", "segment.ms": "86400000"}))
	w.Run("apply", "-auto-approve").Succeeds()
	w.Write("main.tf", block+resourceBlock("saved", topic, map[string]string{"retention.ms": "7200000", "segment.ms": "86400000"}))
	w.Run("plan", "-out=plan.out").Succeeds().Says("Plan: 0 to add, 1 to change, 0 to destroy")

	setConfigs(t, cluster, topic, map[string]string{"max.message.bytes": "2097152", "retention.ms": "5000000", "segment.ms": "43200000"})
	w.Run("apply", "plan.out").Succeeds()
	expectConfigs(t, admin, topic, map[string]string{"retention.ms": "7200000", "max.message.bytes": "2097152", "segment.ms": "43200000"})

	w.Run("plan", "-detailed-exitcode").Exits(cli.Changes).Says(
		`- "max.message.bytes" = "2097152"`, `~ "segment.ms" = "43200000" -> "86400000"`, "Plan: 0 to add, 1 to change, 0 to destroy",
	).SaysNot(`~ "retention.ms"`)
}

// A replacement by -replace or a taint never resets the topic's configs. Even for a moment, the
// inherited retention could let Kafka delete records.
func TestAccTopicConfig_replaceResetsNothing(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	topic := cluster.UniqueTopic(t, 1, 1)
	recorder := testbed.Record(t, cluster)
	declared := map[string]string{"retention.ms": "-1", "cleanup.policy": "compact"}
	w.Write("main.tf", cli.ProviderBlock(recorder.BootstrapServers())+resourceBlock("kept", topic, declared))
	w.Run("apply", "-auto-approve").Succeeds()

	recorder.Reset()
	w.Run("apply", "-auto-approve", "-replace=kafka_topic_config.kept").Succeeds().Says("1 added, 0 changed, 1 destroyed")
	w.Run("taint", "kafka_topic_config.kept").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds().Says("1 added, 0 changed, 1 destroyed")
	if writes := recorder.Writes(); len(writes) != 0 {
		t.Errorf("%d writes, expected none:\n%s", len(writes), recorder)
	}
	expectConfigs(t, cluster.Admin(t), topic, declared)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	t.Log("The next destroy resets the configs.")
	w.Run("apply", "-destroy", "-auto-approve").Succeeds()
	expectConfigs(t, cluster.Admin(t), topic, map[string]string{})
}

// If the first element of a list is removed and only the first instance is applied, two instances have
// the configs of one topic in state.
func TestAccTopicConfig_countAfterTarget(t *testing.T) {
	t.Parallel()
	w := cli.New(t)
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	topics := []string{cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1), cluster.UniqueTopic(t, 1, 1)}
	write := func(topics ...string) {
		w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+fmt.Sprintf(`
locals { topics = ["%s"] }
resource "kafka_topic_config" "all" {
  count  = length(local.topics)
  topic  = local.topics[count.index]
  config = { "retention.ms" = "-1" }
}
`, strings.Join(topics, `", "`)))
	}
	write(topics...)
	w.Run("apply", "-auto-approve").Succeeds()
	write(topics[1:]...)
	w.Run("apply", "-auto-approve", "-target=kafka_topic_config.all[0]").Succeeds()
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says("State has the configs of topic", "terraform state rm")
	w.Run("state", "rm", "kafka_topic_config.all[1]").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds()
	declared := map[string]string{"retention.ms": "-1"}
	for i, want := range []map[string]string{{}, declared, declared} {
		expectConfigs(t, admin, topics[i], want)
	}
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}
