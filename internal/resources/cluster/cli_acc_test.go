// SPDX-License-Identifier: MPL-2.0

package cluster_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// withExamples creates the topics and the ACL that the examples read. kafka_topics is read in the same
// apply, right after the topics were created.
const withExamples = `
resource "kafka_topic" "orders" {
  name       = "orders"
  partitions = 2
  config     = { "retention.ms" = "864000000" }
}

resource "kafka_topic" "invoices" {
  name = "billing.invoices"
}

resource "kafka_acl" "orders" {
  acl_principal                = "User:shop"
  acl_operation                = "Write"
  acl_permission_type          = "Allow"
  resource_type                = "Topic"
  resource_name                = "ord"
  resource_pattern_type_filter = "Prefixed"
}

data "kafka_topics" "after" {
  depends_on = [kafka_topic.orders, kafka_topic.invoices]
}

output "created" {
  value = { for name, topic in data.kafka_topics.after.topics : name => topic.partitions }
}
`

func TestAccDataSources_examples(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{Brokers: 1, Authorizer: true})
	w := cli.New(t)
	w.FailOnRisks()
	w.Write("provider.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	w.Write("main.tf", withExamples)
	w.Run("apply", "-auto-approve").Succeeds()

	examples, err := filepath.Glob("../../../examples/data-sources/*/data-source.tf")
	if err != nil || len(examples) == 0 {
		t.Fatalf("The examples are %q (%v)", examples, err)
	}
	for _, example := range examples {
		text, err := os.ReadFile(example)
		if err != nil {
			t.Fatal(err)
		}
		w.Write(filepath.Base(filepath.Dir(example))+".tf", string(text))
	}
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 0 changed, 0 destroyed")

	var outputs map[string]struct{ Value any }
	if err := json.Unmarshal([]byte(w.Run("output", "-json").Succeeds().Stdout), &outputs); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]any{
		"created":                   map[string]any{"orders": 2.0, "billing.invoices": 1.0},
		"live_brokers":              1.0,
		"bytes":                     map[string]any{"billing.invoices": 0.0},
		"partitions_without_leader": []any{},
		"remaining_bytes":           map[string]any{},
		"retention":                 "864000000",
		"writers":                   []any{"Allow User:shop"},
	} {
		if got := outputs[name].Value; !reflect.DeepEqual(got, want) {
			t.Errorf("The output %s is %v, want %v", name, got, want)
		}
	}
	if free, _ := outputs["free_bytes"].Value.(map[string]any)["1"].(float64); free <= 0 {
		t.Errorf("The output free_bytes is %v", outputs["free_bytes"].Value)
	}
}
