// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// labelOfSecrets is a text that the logs must contain, so that the search for secrets is known to
// work.
const labelOfSecrets = "canary_of_logs"

// secretBroker writes a configuration of broker 1 with a plain config and two write-only secrets
// from ephemeral variables.
func secretBroker(w *cli.Workspace, block, delay, password, jaas string, version int) {
	w.Setenv("TF_VAR_password", password)
	w.Setenv("TF_VAR_jaas", jaas)
	w.Write("main.tf", block+fmt.Sprintf(`
variable "password" {
  type      = string
  sensitive = true
  ephemeral = true
}
variable "jaas" {
  type      = string
  sensitive = true
}
resource "kafka_broker_config" %q {
  broker_id                   = 1
  config                      = { "log.segment.delete.delay.ms" = %q }
  sensitive_config            = { %q = var.jaas }
  sensitive_config_wo         = { %q = var.password }
  sensitive_config_wo_version = %d
}
`, labelOfSecrets, delay, jaasConfig, storePassword, version))
}

// No output, log, error, plan file or state file contains a write-only secret, also after a
// rotation and after a rejected value.
func TestAccBrokerConfig_secrets(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t)
	block := cli.ProviderBlock(h.Requests.BootstrapServers())
	w.Setenv("TF_LOG", "TRACE")
	w.Setenv("TF_LOG_PATH", w.Path("trace.log"))
	jaas := "com.example.Module required password=" + otherSecret + ";"

	secretBroker(w, block, "864000001", topSecret, jaas, 1)
	plan := w.Run("plan", "-out=plan.out").Succeeds().Says("(sensitive value)", "(write-only attribute)", storePassword)
	w.Scan(plan).Hides("864000001", topSecret, otherSecret)
	w.ScanFile("plan.out").Hides("864000001", topSecret)
	w.Scan(w.Run("show", "-json", "plan.out").Succeeds()).Hides("864000001", topSecret)
	w.Scan(w.Run("apply", "plan.out").Succeeds()).Hides(labelOfSecrets, topSecret, otherSecret)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "864000001", storePassword: acctest.Hidden, jaasConfig: acctest.Hidden})
	w.ScanFile("terraform.tfstate").Hides("864000001", topSecret)

	h.Requests.Reset()
	secretBroker(w, block, "864000001", topSecret+"-rotated", jaas, 1)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	h.ExpectNoWrites()
	secretBroker(w, block, "864000001", topSecret+"-rotated", jaas, 2)
	w.Scan(w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 1 changed, 0 destroyed")).Hides(labelOfSecrets, topSecret, otherSecret)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: topSecret + "-rotated"})

	w.Write("main.tf", strings.Replace(block+`
variable "password" {
  type      = string
  ephemeral = true
}
resource "kafka_broker_config" "LABEL" {
  broker_id                   = 1
  sensitive_config_wo         = { "ssl.client.auth" = var.password }
  sensitive_config_wo_version = 3
}
`, "LABEL", labelOfSecrets, 1))
	refused := w.Run("plan").Exits(cli.Failed).Says("Invalid value (sensitive value) for configuration ssl.client.auth")
	w.Scan(refused).Hides(labelOfSecrets, topSecret, otherSecret)
	w.Write("main.tf", block)
	w.Scan(w.Run("apply", "-auto-approve").Succeeds().Says("1 destroyed")).Hides(labelOfSecrets, topSecret, otherSecret)
	h.ExpectConfigs(acctest.Broker(1), configs{})
	w.ScanFile("trace.log").Hides("kafka_broker_config."+labelOfSecrets, topSecret, otherSecret)
}

// The configuration that terraform plan -generate-config-out writes for a broker and for the
// cluster default plans no change.
func TestAccBrokerConfig_generatedConfig(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "86400000", "listener.name.external.max.connections": "500"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.segment.bytes": "104857600"})
	w.Write("main.tf", cli.ProviderBlock(h.Requests.BootstrapServers())+`
import {
  to = kafka_broker_config.one
  id = "1"
}
import {
  to = kafka_broker_config.defaults
  id = "default"
}
`)
	w.Run("plan", "-generate-config-out=generated.tf").Succeeds().Says("Plan: 2 to import, 0 to add, 0 to change, 0 to destroy")
	generated, err := os.ReadFile(w.Path("generated.tf"))
	if err != nil || strings.Count(string(generated), `resource "kafka_broker_config"`) != 2 {
		t.Fatalf("Terraform generated (%v):\n%s", err, generated)
	}
	w.Run("apply", "-auto-approve").Succeeds().Says("2 imported, 0 added, 0 changed, 0 destroyed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	h.ExpectNoWrites()
}

// Each broker of a for_each is written at that broker. A broker that is not declared keeps its
// configs.
func TestAccBrokerConfig_forEach(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(3), acctest.Change{"log.segment.delete.delay.ms": "3000000"})
	write := func(brokers string) {
		w.Write("main.tf", cli.ProviderBlock(h.Requests.BootstrapServers())+`
resource "kafka_broker_config" "each" {
  for_each  = toset([`+brokers+`])
  broker_id = tonumber(each.key)
  config    = { "log.segment.delete.delay.ms" = "${1000000 + tonumber(each.key)}" }
}
`)
	}
	write(`"1", "2"`)
	w.Run("apply", "-auto-approve").Succeeds().Says("2 added, 0 changed, 0 destroyed")
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "1000001"})
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "1000002"})
	h.ExpectConfigs(acctest.Broker(3), configs{"log.segment.delete.delay.ms": "3000000"})
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	write(`"2"`)
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 0 changed, 1 destroyed")
	h.ExpectConfigs(acctest.Broker(1), configs{})
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "1000002"})
}

// An unreachable broker does not change the exit code of an unchanged configuration. The plan names
// it.
func TestAccBrokerConfig_brokerDown(t *testing.T) {
	w := cli.New(t)
	h := newHarness(t)
	block := cli.ProviderBlock(h.Requests.BootstrapServers(), `request_timeout = "3s"`)
	write := func(delay string) {
		w.Write("main.tf", block+fmt.Sprintf(`
resource "kafka_broker_config" "each" {
  for_each  = toset(["1", "2"])
  broker_id = tonumber(each.key)
  config    = { "log.segment.delete.delay.ms" = each.key == "2" ? %q : "1000001" }
}
`, delay))
	}
	write("1000002")
	w.Run("apply", "-auto-approve").Succeeds()
	if err := h.Requests.Refuse(2); err != nil {
		t.Fatal(err)
	}
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges).Says("Warning: The configs of broker 2 could not be refreshed", h.Requests.Address(2))
	write("2000002")
	w.Run("plan", "-detailed-exitcode").Exits(cli.Failed).Says("Error: Cannot change the configs of broker 2", h.Requests.Address(2))
	w.Run("apply", "-auto-approve").Exits(cli.Failed)
	if err := h.Requests.Heal(2); err != nil {
		t.Fatal(err)
	}
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 1 changed, 0 destroyed")
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "2000002"})
}
