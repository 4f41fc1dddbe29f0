// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Terraform itself: an import block with a change in one saved plan, an empty second plan, fewer
// partitions as an error with exit code 1, an outdated saved plan, and a destroy that keeps the
// topic.
func TestAccTopicAssignment_cli(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}, {2}, {3}})
	w := cli.New(t)
	configured := func(partitions, replicas int) {
		w.Write("main.tf", fmt.Sprintf(`%s
import {
  to = kafka_topic_assignment.test
  id = %q
}

resource "kafka_topic_assignment" "test" {
  topic              = %q
  partitions         = %d
  replication_factor = %d
}
`, cli.ProviderBlock(b.rec.BootstrapServers()), topic, topic, partitions, replicas))
	}
	configured(12, 3)
	w.Run("plan", "-no-color", "-out=grow.tfplan").Succeeds().Says("1 to import, 0 to add, 1 to change, 0 to destroy", "New replica assignment of topic", "Records with the same key")
	w.Run("apply", "-no-color", "grow.tfplan").Succeeds().Says("1 imported", "1 changed")
	var replicas lists
	for p := range 12 {
		d := b.describe(topic).Partitions[int32(p)]
		replicas = append(replicas, d.Replicas)
	}
	b.spread(replicas, 12, 3)
	w.Run("plan", "-no-color", "-detailed-exitcode").Exits(0)

	configured(6, 3)
	w.Run("plan", "-no-color").Exits(1).Says("cannot have fewer partitions", "12 partitions", "declares 6")

	configured(12, 2)
	w.Run("plan", "-no-color", "-out=shrink.tfplan").Succeeds().Says("0 to add, 1 to change, 0 to destroy")
	b.reassign(topic, map[int32][]int32{0: {5, 4, 3}})
	replicas[0] = []int32{5, 4, 3}
	b.has(topic, replicas)
	b.rec.Reset()
	w.Run("apply", "-no-color", "shrink.tfplan").Exits(1).Says("brokers have changed", "Nothing was written").SaysNot("inconsistent")
	b.quiet()

	w.Run("destroy", "-no-color", "-auto-approve").Succeeds().Says("1 destroyed")
	b.has(topic, replicas)
}

// Terraform writes the configuration of an imported topic, with both the assignment and the numbers
// that follow from it. That configuration is valid and plans no change.
func TestAccTopicAssignment_generatedConfig(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}})
	w := cli.New(t)
	w.Write("main.tf", fmt.Sprintf("%s\nimport {\n  to = kafka_topic_assignment.test\n  id = %q\n}\n", cli.ProviderBlock(b.rec.BootstrapServers()), topic))
	w.Run("plan", "-no-color", "-generate-config-out=generated.tf").Succeeds().Says("1 to import, 0 to add, 0 to change, 0 to destroy")
	generated, err := os.ReadFile(w.Path("generated.tf"))
	if err != nil || !strings.Contains(string(generated), "assignment ") || !strings.Contains(string(generated), "partitions ") {
		t.Fatalf("Terraform generated (%v):\n%s", err, generated)
	}
	w.Run("apply", "-no-color", "-auto-approve").Succeeds().Says("1 imported, 0 added, 0 changed, 0 destroyed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	b.quiet()
}

// An error about one partition has the path of its replicas. Only Terraform itself tests that:
// configurations write the keys as numbers, and Terraform panics on a path with a string key.
func TestAccTopicAssignment_listsByNumber(t *testing.T) {
	testbed.Needs(t, testbed.FencedBrokers)
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}, {2}})
	w := cli.New(t)
	for lists, says := range map[string]string{
		"{ 0 = [1], 1 = [99] }":   "Broker 99 does not exist",
		"{ 0 = [1], 1 = [2, 2] }": "Broker 2 is listed twice",
		"{ 0 = [1], 1 = [] }":     "at least one replica",
		"{ 0 = [1], 1 = [-1] }":   "a number from 0 up",
		"{ 0 = [1], 7 = [2] }":    `Invalid partition "7"`,
	} {
		w.Write("main.tf", fmt.Sprintf("%s\nresource \"kafka_topic_assignment\" \"test\" {\n  topic      = %q\n  assignment = %s\n}\n",
			cli.ProviderBlock(b.rec.BootstrapServers()), topic, lists))
		w.Run("plan", "-no-color").Exits(1).Says(says, "with kafka_topic_assignment.test").SaysNot("panic")
	}
}

func TestAccTopicAssignment_ignoredAssignment(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic, w := b.topic(lists{{1}}), cli.New(t)
	declare := func(attributes string) {
		w.Write("main.tf", cli.ProviderBlock(b.rec.BootstrapServers())+fmt.Sprintf(`
resource "kafka_topic_assignment" "test" {
  topic = %q
  %s
  lifecycle { ignore_changes = [assignment] }
}
`, topic, attributes))
	}

	declare("partitions = 1")
	w.Run("apply", "-auto-approve").Succeeds().SaysNot("ignore_changes prevents")
	declare("partitions = 2\nreplication_factor = 2\nplacement = { brokers = [2, 3] }")
	w.Run("plan").Succeeds().Says("ignore_changes prevents", topic, "partitions and replication_factor and placement")
}
