// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
)

// connectsFromTerraform runs Terraform itself at level TRACE, with an ephemeral password, a CA
// certificate that is known only at apply, and secrets in the environment. At the end it uses a
// wrong password. No output, file or log shows a secret.
func (h *secured) connectsFromTerraform(t *testing.T) {
	w := cli.New(t)
	clearEnvironment(t)
	topic := h.UniqueTopic(t, 1, 3)
	w.Write("ca.pem", string(h.Authority.PEM()))
	// The example in the documentation, with the addresses of this cluster.
	example, err := os.ReadFile("../../examples/connections/apache-kafka-scram/main.tf")
	if err != nil {
		t.Fatal(err)
	}
	block := strings.NewReplacer(`"kafka-1.example.com:9093", "kafka-2.example.com:9093"`, `"`+strings.Join(h.Servers(t, listeners.SecureSASL), `", "`)+`"`,
		`file("ca.pem")`, "terraform_data.authority.output", `"terraform"`, strconv.Quote(listeners.User), "# ephemeral", "ephemeral").Replace(string(example))
	w.Write("main.tf", block+fmt.Sprintf(`
resource "terraform_data" "authority" {
  input = file("ca.pem")
}

resource "kafka_topic_config" "this" {
  topic  = %q
  config = { "max.message.bytes" = "2000000" }
}
`, topic))
	w.Setenv("TF_LOG", "TRACE")
	log := func(name string) { w.Setenv("TF_LOG_PATH", w.Path(name)) }

	log("apply.log")
	w.Setenv("TF_VAR_kafka_password", listeners.Password)
	// Variables of another mechanism are not used, and not shown.
	w.Setenv("KAFKA_SASL_OAUTHBEARER_CLIENT_SECRET", listeners.ClientSecret)
	w.Setenv("KAFKA_TLS_CLIENT_KEY_PASSPHRASE", passphrase)
	planned := w.Run("plan", "-out=plan").Succeeds()
	applied := w.Run("apply", "plan").Succeeds()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	log("refused.log")
	w.Setenv("TF_VAR_kafka_password", "canary-wrong")
	refused := w.Run("plan").Exits(cli.Failed)
	refused.Says(`the broker rejected user "alice" with SCRAM-SHA-512`, "Correct sasl.password")

	secrets := []string{listeners.Password, listeners.ClientSecret, passphrase, "canary-wrong"}
	w.ScanFile("plan").Hides(topic, secrets...)
	w.ScanFile("terraform.tfstate").Hides(topic, secrets...)
	w.ScanFile("apply.log").Hides("kafka_topic_config.this", secrets...)
	w.ScanFile("refused.log").Hides("the broker rejected user", secrets...)
	w.ScanFile("apply.log").Shows("Kafka request")
	for _, result := range []*cli.Result{planned, applied, refused} {
		for _, secret := range secrets {
			if strings.Contains(result.Text(), secret) {
				t.Errorf("Terraform shows %s", secret)
			}
		}
	}
}

// failsOnce checks that a wrong password is one error for 300 resources, not 300 errors.
func (h *secured) failsOnce(t *testing.T) {
	w := cli.New(t)
	clearEnvironment(t)
	w.Write("main.tf", cli.ProviderBlock(h.Servers(t, listeners.SASL), fmt.Sprintf(`sasl = { mechanism = "PLAIN", username = %q }`, listeners.User))+`
resource "kafka_topic_config" "this" {
  count  = 150
  topic  = "fails-once-${count.index}"
  config = { "retention.ms" = "3600000" }
}

resource "kafka_topic_assignment" "this" {
  count              = 147
  topic              = "fails-once-${count.index}"
  replication_factor = 3
}

resource "kafka_broker_config" "this" {
  count     = 3
  broker_id = count.index + 1
  config    = { "log.cleaner.backoff.ms" = "16000" }
}

resource "terraform_data" "dependent" {
  depends_on = [kafka_topic_config.this, kafka_topic_assignment.this, kafka_broker_config.this]
}
`)
	reason := `the broker rejected user "alice" with PLAIN`
	fails := func(command ...string) *cli.Result {
		t.Helper()
		r := w.Run(command...).Exits(cli.Failed).Says("Cannot connect to Kafka: authentication failed", reason, "Correct KAFKA_SASL_PASSWORD")
		if n := strings.Count(r.Text(), reason); n != 1 {
			t.Errorf("terraform %s: %d errors say that the password is wrong", command[0], n)
		}
		return r
	}
	short := func(r *cli.Result) {
		t.Helper()
		if lines := strings.Count(r.Stdout+r.Stderr, "\n"); lines >= 40 || strings.Count(r.Stdout+r.Stderr, "Error: ") != 1 {
			t.Errorf("%d lines:\n%s%s", lines, r.Stdout, r.Stderr)
		}
	}
	w.Setenv("KAFKA_SASL_PASSWORD", listeners.Password)
	w.Run("plan", "-out=plan").Succeeds()
	w.Setenv("KAFKA_SASL_PASSWORD", "canary-wrong")
	short(fails("plan"))
	// Nothing is written, and the state does not claim so: the apply of a saved plan has an error
	// before it creates a resource.
	fails("apply", "plan").SaysNot("Creating...")
	if state := w.State(); len(state) > 0 {
		t.Errorf("%d resources are in state, such as %s", len(state), state[0].Address)
	}

	w.Write("terraform.tfstate", stateOfTopics(t, 150))
	short(fails("plan"))
	short(fails("refresh"))
	short(fails("destroy", "-auto-approve"))
	if n := len(w.State()); n != 150 {
		t.Errorf("%d resources are left in state", n)
	}
}

// stateOfTopics returns a state file with n instances of kafka_topic_config.this.
func stateOfTopics(t *testing.T, n int) string {
	t.Helper()
	type object map[string]any
	instances := make([]object, n)
	for i := range instances {
		instances[i] = object{"index_key": i, "schema_version": 0, "attributes": object{
			"topic": fmt.Sprintf("fails-once-%d", i), "config": object{"retention.ms": "3600000"}, "on_destroy": "reset", "sensitive_keys": []string{},
		}}
	}
	host := cmp.Or(os.Getenv("TF_ACC_PROVIDER_HOST"), "registry.terraform.io")
	state, err := json.Marshal(object{"version": 4, "terraform_version": "1.11.4", "serial": 9, "lineage": "test", "resources": []object{{
		"mode": "managed", "type": "kafka_topic_config", "name": "this", "provider": `provider["` + host + `/kafka-layout/kafka"]`, "instances": instances,
	}}})
	if err != nil {
		t.Fatal(err)
	}
	return string(state)
}
