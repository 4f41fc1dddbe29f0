// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The configuration that terraform query generates imports each kind of object and changes nothing.
func TestAccQuery(t *testing.T) {
	w := cli.New(t)
	w.NeedsTerraform(14, "list resources")
	cluster := testbed.Shared(t)
	name := testbed.UniqueName(t)

	owner := cli.New(t)
	owner.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+fmt.Sprintf(`
resource "kafka_topic" "with_config" {
  name                = "%[1]s.one"
  partitions          = 2
  replication_factor  = 1
  config              = { "retention.ms" = "604800000" }
  deletion_protection = false
}
resource "kafka_topic" "plain" {
  name                = "%[1]s.two"
  partitions          = 1
  replication_factor  = 3
  deletion_protection = false
}
resource "kafka_acl" "read" {
  resource_type                = "Topic"
  resource_name                = "%[1]s."
  resource_pattern_type_filter = "Prefixed"
  acl_principal                = "User:%[1]s"
  acl_host                     = "*"
  acl_operation                = "Read"
  acl_permission_type          = "Allow"
}
resource "kafka_user_scram_credential" "user" {
  username            = %[1]q
  scram_mechanism     = "SCRAM-SHA-256"
  password_wo         = "correct horse battery staple"
  password_wo_version = 1
}
resource "kafka_quota" "user" {
  entity_type = "user"
  entity_name = %[1]q
  config      = { producer_byte_rate = 1000000 }
}
`, name))
	owner.Run("apply", "-auto-approve").Succeeds()
	defer owner.Run("destroy", "-auto-approve")

	w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers()))
	for resource, filter := range map[string]string{
		"kafka_topic":                 "name_prefix",
		"kafka_acl":                   "resource_name_prefix",
		"kafka_user_scram_credential": "username_prefix",
		"kafka_quota":                 "entity_name_prefix",
	} {
		w.Write(resource+".tfquery.hcl", fmt.Sprintf(`
list %q "found" {
  provider         = kafka
  include_resource = true
  config {
    %s = %q
  }
}
`, resource, filter, name))
	}
	w.Run("query", "-generate-config-out=generated.tf").Succeeds().Says(name+".one", name+".two", "Allow User:"+name+" Read Topic")
	w.Run("apply", "-auto-approve").Succeeds().Says("5 imported, 0 added, 0 changed, 0 destroyed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}

// Kafka hides the value of a secret, so a generated configuration cannot declare it.
func TestAccQuery_secretOfABroker(t *testing.T) {
	w := cli.New(t)
	w.NeedsTerraform(14, "list resources")
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Brokers: 1}))
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"my.plugin.password": "canary-plugin"})
	w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers()))
	w.Write("brokers.tfquery.hcl", "list \"kafka_broker_config\" \"found\" {\n  provider = kafka\n}\n")
	w.Run("query", "-generate-config-out=generated.tf").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds().Says("2 imported")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	if found := h.Configs(acctest.Broker(1)); len(found) != 1 {
		t.Errorf("The broker has the configs %v, want the secret", found)
	}
}
