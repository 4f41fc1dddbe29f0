// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// repeats is how often a test runs a plan whose result must not depend on the order of Terraform's requests.
const repeats = 3

func aclBlock(label, user string) string {
	return fmt.Sprintf(`
resource "kafka_acl" %q {
  acl_principal       = "User:%s"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "orders"
}
`, label, user)
}

// The guesses of runstate.Command are right for this CLI. TestAccTerraformTest has those for terraform test.
func TestAccGuesses(t *testing.T) {
	w, user := cli.New(t), testbed.UniqueName(t)
	w.Setenv("TF_LOG_PROVIDER", "DEBUG")
	w.Write("main.tf", cli.ProviderBlock(testbed.Shared(t).BootstrapServers())+aclBlock("a", user))
	run := func(args ...string) *cli.Result {
		return w.Run(args...).Succeeds().Says("several_plans=false").SaysNot("several_plans=true")
	}

	plan := run("plan", "-out=plan").SaysNot("expects=apply")
	apply := run("apply", "plan")
	run("plan", "-refresh-only").SaysNot("expects=apply")
	run("destroy", "-auto-approve")

	if runstate.AnnouncesApply(w.TerraformVersion()) {
		plan.Says("expects=plan")
		apply.Says("expects=apply")
	}
}

// A plan that allows deferred changes looks like an apply.
func TestPlanThatLooksLikeAnApplyIsValidated(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	invalid := map[string]string{"max.message.bytes": "large"}
	for typeName, config := range map[string]values{
		"kafka_topic":        {"name": testbed.UniqueName(t), "config": invalid},
		"kafka_topic_config": {"topic": h.Cluster.UniqueTopic(t, 1, 1), "config": invalid},
	} {
		h.ApplyWalk().Plan(h.Resource(typeName), config).Diagnostics.One(t).Expect(t, "max.message.bytes")
	}
}

// Terraform turns the error of a data source in a check block into a warning.
func TestAccCheckBlockDoesNotHideAFailedConnection(t *testing.T) {
	w := cli.New(t)
	w.Write("main.tf", cli.ProviderBlock([]string{nowhere})+`
resource "terraform_data" "first" {}
resource "kafka_topic" "orders" {
  name       = "orders"
  depends_on = [terraform_data.first]
}
check "cluster" {
  data "kafka_cluster" "this" {}
  assert {
    condition     = data.kafka_cluster.this.id != ""
    error_message = "The cluster has no id."
  }
}
`)
	for range repeats {
		w.Run("plan").Exits(cli.Failed).Says("Error: Cannot connect to Kafka: connection refused")
	}
}

func TestNoResourceIsPlannedWithoutAConnection(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": []string{nowhere}})
	for typeName, config := range map[string]values{
		"kafka_quota":                 {"entity_type": "user", "config": values{"producer_byte_rate": 1000}},
		"kafka_user_scram_credential": {"username": "alice", "scram_mechanism": "SCRAM-SHA-256", "password": "secret"},
	} {
		tf.Plan(tf.Resource(typeName), config).Diagnostics.One(t).Expect(t, "connection refused")
	}
}

// An ACL was imported under a second address, and the block of the first one is removed.
func TestAccObjectThatIsTwiceInStateStopsThePlan(t *testing.T) {
	w, user := cli.New(t), testbed.UniqueName(t)
	block := cli.ProviderBlock(testbed.Shared(t).BootstrapServers())
	w.Write("main.tf", block+aclBlock("a", user))
	w.Run("apply", "-auto-approve").Succeeds()
	w.Write("main.tf", block+aclBlock("b", user))
	w.Run("import", "kafka_acl.b", "User:"+user+"|*|Read|Allow|Topic|orders|Literal").Succeeds()

	for range repeats {
		w.Run("plan").Exits(cli.Failed).Says("Error: State has the ACL", "terraform state rm")
	}
	w.Run("plan", "-refresh=false").Exits(cli.Failed).Says("Error: State has the ACL")

	w.Run("state", "rm", "kafka_acl.a").Succeeds()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	w.Run("destroy", "-auto-approve").Succeeds()
}

// Without a moved block, Terraform plans the destroy and the create in any order.
func TestRenameIsAWarningInBothOrders(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"entity_type": "user", "entity_name": testbed.UniqueName(t), "config": values{"producer_byte_rate": 1000}}
	former := h.Create("kafka_quota", config)
	defer h.Destroy(former)

	w := h.Walk()
	w.Plan(former, nil).Diagnostics.None(t)
	w.Plan(h.Resource("kafka_quota"), config).Diagnostics.OneWarning(t).Expect(t, "moved block")

	w = h.Walk()
	w.Plan(h.Resource("kafka_quota"), config).Diagnostics.None(t)
	w.Plan(former, nil).Diagnostics.OneWarning(t).Expect(t, "moved block")
}
