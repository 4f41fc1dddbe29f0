// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// terraform plan -minimal-refresh plans a changed resource, refreshes it, and plans it again.
func TestChangeIsPlannedTwice(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := h.Cluster.UniqueTopic(t, 1, 1)
	config := func(bytes string) acctest.Values {
		return acctest.Values{"topic": name, "config": map[string]string{"max.message.bytes": bytes}}
	}
	quota := func(rate float64) acctest.Values {
		return acctest.Values{"entity_type": "user", "entity_name": name, "config": acctest.Values{"producer_byte_rate": rate}}
	}
	topicConfig, userQuota := h.Create("kafka_topic_config", config("1000000")), h.Create("kafka_quota", quota(1000))
	defer h.Destroy(userQuota)
	w := h.Walk()
	for _, refreshed := range []bool{false, true} {
		if refreshed {
			w.Refresh(topicConfig).None(t)
			w.Refresh(userQuota).None(t)
		}
		w.Plan(topicConfig, config("2000000")).Diagnostics.None(t)
		w.Plan(userQuota, quota(2000)).Diagnostics.None(t)
	}

	w.Plan(h.Resource("kafka_quota"), quota(3000)).Diagnostics.One(t).Expect(t, "Two resources own")
}

// Since version 1.12, terraform test configures a provider of the test file once, for all plans and applies
// of the file.
func TestAccTerraformTest(t *testing.T) {
	w, cluster, name := cli.New(t), testbed.Shared(t), testbed.UniqueName(t)
	w.Write("main.tf", fmt.Sprintf(`
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}
variable "users" { default = ["a", "b"] }
variable "retention" { default = "3600000" }
resource "kafka_topic" "orders" {
  name                = %[1]q
  partitions          = 1
  replication_factor  = 1
  config              = { "retention.ms" = var.retention }
  deletion_protection = false
}
resource "kafka_quota" "user" {
  count       = length(var.users)
  entity_type = "user"
  entity_name = "%[1]s-${var.users[count.index]}"
  config      = { producer_byte_rate = 1000 }
}
`, name))
	w.Write("orders.tftest.hcl", fmt.Sprintf("provider \"kafka\" {\n  bootstrap_servers = [%q]\n}\n", cluster.BootstrapServers()[0])+`
run "plan" {
  command = plan
}
run "create" {}
run "change" {
  variables {
    users     = ["b"]
    retention = "7200000"
  }
  assert {
    condition     = kafka_topic.orders.config["retention.ms"] == "7200000"
    error_message = "The topic has not changed."
  }
}
`)
	w.Run("test").Succeeds().Says("3 passed, 0 failed")
	topics, err := cluster.Admin(t).ListTopics(t.Context())
	if err != nil || topics.Has(name) {
		t.Errorf("The test has left its topic: %v", err)
	}
	for _, user := range []string{name + "-a", name + "-b"} {
		quotas, err := cluster.Admin(t).DescribeClientQuotas(t.Context(), true, []kadm.DescribeClientQuotaComponent{{Type: "user", MatchName: &user}})
		if err != nil || len(quotas) > 0 {
			t.Errorf("The test has left the quotas %v: %v", quotas, err)
		}
	}
}

// The changes of one run add up, and no run affects a later one. Terraform connects as ANONYMOUS, and each of the two
// ACLs lets it describe a topic.
func TestAccRunsOfTerraformTestAreSeparatePlans(t *testing.T) {
	w, name := cli.New(t), testbed.UniqueName(t)
	w.NeedsTerraform(12, "several plans in one process")
	cluster := testbed.Own(t, testbed.Options{Brokers: 1, Authorizer: true})
	cluster.Grant(t, "ANONYMOUS", "DESCRIBE on Cluster") // without it, the provider can tell that it is a super user

	w.Write("main.tf", fmt.Sprintf(`
terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}
variable "operations" { default = ["Read", "Describe"] }
variable "topics" { default = [] }
resource "kafka_acl" "own" {
  for_each            = toset(var.operations)
  acl_principal       = "User:ANONYMOUS"
  acl_operation       = each.key
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = %[1]q
}
resource "kafka_topic" "new" {
  for_each = toset(var.topics)
  name     = "%[1]s-${each.key}"
}
`, name))

	w.AcceptRisks("lockout:user/ANONYMOUS") // an error would skip the later runs
	const lockout, collision = "Risk: lockout:user/ANONYMOUS", "collides with another new topic"
	runs := []struct{ name, variables, want string }{
		{"only_read", `operations = ["Read"]`, ""},
		{"only_describe", `operations = ["Describe"]`, ""},
		{"neither", `operations = []`, lockout},
		{"read_again", `operations = ["Read"]`, ""},
		{"dot", `topics = ["a.b"]`, ""},
		{"underscore", `topics = ["a_b"]`, ""},
		{"both_names", `topics = ["c.d", "c_d"]`, collision},
	}
	file := fmt.Sprintf("provider \"kafka\" {\n  bootstrap_servers = [%q]\n}\n", cluster.BootstrapServers()[0])
	file += "run \"create\" {}\n"
	for _, run := range runs {
		file += fmt.Sprintf("run %q {\n  command = plan\n  variables {\n    %s\n  }\n}\n", run.name, run.variables)
	}
	w.Write("plans.tftest.hcl", file)

	reported := map[string]string{}
	for line := range strings.Lines(w.Run("test", "-json").Exits(cli.Failed).Says("7 passed, 1 failed").Stdout) {
		var message struct {
			Run        string `json:"@testrun"`
			Diagnostic struct{ Summary, Detail string }
		}
		if json.Unmarshal([]byte(line), &message) == nil {
			reported[message.Run] += message.Diagnostic.Summary + message.Diagnostic.Detail
		}
	}
	for _, run := range runs {
		for _, text := range []string{lockout, collision} {
			if got := strings.Contains(reported[run.name], text); got != (text == run.want) {
				t.Errorf("Run %s says %q: %t\n%s", run.name, text, got, reported[run.name])
			}
		}
	}
}
