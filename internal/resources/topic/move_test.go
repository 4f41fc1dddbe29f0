// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

func TestAccTopic_moved(t *testing.T) {
	for from, other := range map[string]string{
		"kafka_topic_config":     "kafka_topic_assignment",
		"kafka_topic_assignment": "kafka_topic_config",
	} {
		t.Run(from, func(t *testing.T) {
			b, w := newBench(t), cli.New(t)
			w.NeedsTerraform(8, "moved blocks between resource types")
			b.Cluster.CreateTopic(t, b.topic, 2, 1, nil)
			w.Write("provider.tf", cli.ProviderBlock(b.Requests.BootstrapServers()))
			w.Write("main.tf", fmt.Sprintf(`
resource "kafka_topic_config" "test" {
  topic  = %[1]q
  config = { "retention.ms" = "-1" }
}
resource "kafka_topic_assignment" "test" {
  topic      = %[1]q
  partitions = 2
}
`, b.topic))
			w.Run("apply", "-auto-approve").Succeeds()

			b.Requests.Reset()
			w.Write("main.tf", fmt.Sprintf(`
resource "kafka_topic" "test" {
  name       = %q
  partitions = 2
  config     = { "retention.ms" = "-1" }
}
moved {
  from = %s.test
  to   = kafka_topic.test
}
removed {
  from = %s.test
  lifecycle { destroy = false }
}
`, b.topic, from, other))
			w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 0 changed, 0 destroyed")
			w.Run("destroy", "-auto-approve").Exits(1).Says("protected from deletion")
			b.ExpectNoWrites()
		})
	}
}

func TestAccTopic_movedWithSensitiveConfigs(t *testing.T) {
	b, w := newBench(t), cli.New(t)
	w.NeedsTerraform(8, "moved blocks between resource types")
	b.Cluster.CreateTopic(t, b.topic, 1, 1, nil)
	w.Write("provider.tf", cli.ProviderBlock(b.Cluster.BootstrapServers()))
	w.Write("main.tf", `
resource "kafka_topic_config" "test" {
  topic            = "`+b.topic+`"
  sensitive_config = { "flush.ms" = "987654321" }
}
`)
	w.Run("apply", "-auto-approve").Succeeds()

	w.Write("main.tf", `
resource "kafka_topic" "test" { name = "`+b.topic+`" }
moved {
  from = kafka_topic_config.test
  to   = kafka_topic.test
}
`)
	w.Run("plan").Exits(1).Says("sensitive configs", "flush.ms").SaysNot("987654321")
}
