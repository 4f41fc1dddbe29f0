// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"os"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestAccTopic_examples(t *testing.T) {
	w, cluster := cli.New(t), testbed.Shared(t)
	w.FailOnRisks()
	w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	t.Cleanup(func() { // the cluster may serve more than one run
		_, _ = cluster.Admin(t).DeleteTopics(context.Background(), "orders", "billing.invoices", "web.clicks")
	})
	example := func(name string) string {
		text, err := os.ReadFile("../../../examples/resources/kafka_topic/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	w.Write("topic.tf", example("resource-01-basic.tf"))
	w.Write("many.tf", example("resource-02-many-topics.tf"))
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Succeeds()

	t.Log("A removed block forgets a topic, and an import with a generated configuration changes nothing.")
	w.Write("topic.tf", example("resource-03-removed.tf"))
	w.Run("apply", "-auto-approve").Succeeds().Says("0 destroyed")
	w.Write("topic.tf", example("import-by-string-id.tf"))
	w.Run("plan", "-generate-config-out=generated.tf").Succeeds().Says("1 to import, 0 to add, 0 to change, 0 to destroy")
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Succeeds()

	w.Write("many.tf", "")
	w.Write("topic.tf", "")
	w.Remove("generated.tf")
	w.Run("plan").Exits(1).Says(`Topic "orders" is protected from deletion`, `Topic "web.clicks" is protected from deletion`)
}

const inModule = `
resource "kafka_topic" "counted" {
  count               = var.topics
  name                = "${var.prefix}-${count.index}"
  deletion_protection = var.protected
}
variable "topics" {}
variable "prefix" {}
variable "protected" {}
`

// Every way to lose a topic fails when it is planned, and names the topic.
func TestAccTopic_protection(t *testing.T) {
	w, prefix := cli.New(t), testbed.UniqueName(t)
	w.Write("provider.tf", cli.ProviderBlock(testbed.Shared(t).BootstrapServers()))
	if err := os.Mkdir(w.Path("topics"), 0o700); err != nil {
		t.Fatal(err)
	}
	w.Write("topics/main.tf", inModule+"\nterraform {\n  required_providers {\n    kafka = { source = \"kafka-layout/kafka\" }\n  }\n}\n")
	module := func(topics, protected string) string {
		return "module \"topics\" {\n  source = \"./topics\"\n  topics = " + topics + "\n  prefix = \"" + prefix + "\"\n  protected = " + protected + "\n}\n"
	}
	w.Write("main.tf", module("2", "true"))
	w.Run("get").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds()
	last := `Topic "` + prefix + `-1" is protected from deletion`
	w.Run("destroy", "-auto-approve").Exits(1).Says(last)
	w.Run("destroy", "-auto-approve", "-refresh=false").Exits(1).Says(last)
	w.Run("apply", "-auto-approve", "-replace=module.topics.kafka_topic.counted[1]").Exits(1).Says(last)
	w.Write("main.tf", module("1", "true"))
	w.Run("apply", "-auto-approve").Exits(1).Says(last)
	w.Write("main.tf", "")
	w.Run("apply", "-auto-approve").Exits(1).Says(last)

	w.Write("main.tf", module("2", "false"))
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 2 changed, 0 destroyed")
	w.Run("apply", "-auto-approve", "-replace=module.topics.kafka_topic.counted[1]").Succeeds().Says("1 added, 0 changed, 1 destroyed")
	w.Run("destroy", "-auto-approve").Succeeds().Says("2 destroyed")
}

// With create_before_destroy, Terraform creates the new topic while the former one has the name. The
// apply fails and keeps the former topic, so that a plan without the change is empty.
func TestAccTopic_createBeforeDestroy(t *testing.T) {
	w, name := cli.New(t), testbed.UniqueName(t)
	w.NeedsTerraform(11, "providers that tell an apply from a plan")
	w.Write("provider.tf", cli.ProviderBlock(testbed.Shared(t).BootstrapServers()))
	declare := func(partitions string) {
		w.Write("main.tf", "resource \"kafka_topic\" \"test\" {\n  name = \""+name+"\"\n  partitions = "+partitions+
			"\n  deletion_protection = false\n  lifecycle {\n    create_before_destroy = true\n  }\n}\n")
	}
	declare("2")
	w.Run("apply", "-auto-approve").Succeeds()
	declare("1")
	w.Run("apply", "-auto-approve").Exits(1).Says("already exists", "create_before_destroy")
	declare("2")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	w.Run("destroy", "-auto-approve").Succeeds()
}

// Terraform applies ignore_changes to the configuration of a plan, but not to the one of an apply.
func TestAccTopic_ignoreChanges(t *testing.T) {
	h, w, name := acctest.NewHarness(t, testbed.Shared(t)), cli.New(t), testbed.UniqueName(t)
	w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers())+`
variable "protected" {}
resource "kafka_topic" "test" {
  name                = "`+name+`"
  config              = { "retention.ms" = "86400000" }
  deletion_protection = var.protected
  lifecycle {
    ignore_changes = [config]
  }
}
`)
	w.Run("apply", "-auto-approve", "-var=protected=true").Succeeds()
	changed := map[string]string{"retention.ms": "31536000000", "segment.bytes": "1048576"}
	outside := acctest.Change{"retention.ms": "31536000000", "segment.bytes": "1048576"}
	h.ChangeConfigs(acctest.Topic(name), outside)
	w.Run("apply", "-auto-approve", "-var=protected=false").Succeeds().Says("0 added, 1 changed, 0 destroyed")
	h.ExpectConfigs(acctest.Topic(name), changed)
	w.Run("plan", "-detailed-exitcode", "-var=protected=false").Exits(cli.NoChanges)
	w.Run("destroy", "-auto-approve", "-var=protected=false").Succeeds()
}

// No apply stores that a configuration has accepted partitions from outside Terraform. The error about a lower number
// points to the guide, which has the command that deletes the topic.
func TestAccTopic_fewerPartitionsAfterGrowth(t *testing.T) {
	b, w := newBench(t), cli.New(t)
	w.Write("main.tf", cli.ProviderBlock(b.Cluster.BootstrapServers())+`
variable "partitions" {}
resource "kafka_topic" "test" {
  name                = "`+b.topic+`"
  partitions          = var.partitions
  deletion_protection = false
}
`)
	w.Run("apply", "-auto-approve", "-var=partitions=2").Succeeds()
	b.addPartitions(t, 4)
	w.Run("plan", "-detailed-exitcode", "-var=partitions=4").Exits(cli.NoChanges)
	w.Run("apply", "-auto-approve", "-var=partitions=4").Succeeds()
	w.Run("apply", "-auto-approve", "-var=partitions=3").Exits(1).Says("has more partitions than declared", `the guide "Troubleshooting"`)
	w.Run("destroy", "-auto-approve", "-var=partitions=3", "-refresh=false", "-target=kafka_topic.test").Succeeds()
	w.Run("apply", "-auto-approve", "-var=partitions=3").Succeeds()
	b.expectSize(t, 3, 1)
}
