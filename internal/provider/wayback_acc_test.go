// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// portableResources are valid for this provider and for Mongey/kafka.
const portableResources = `
resource "kafka_topic" "test" {
  name               = %[1]q
  partitions         = 2
  replication_factor = 1
  config             = { "cleanup.policy" = "compact" }
}
resource "kafka_acl" "test" {
  acl_principal       = "User:%[1]s"
  acl_host            = "*"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = %[1]q
}
resource "kafka_quota" "test" {
  entity_type = "user"
  entity_name = %[1]q
  config      = { "consumer_byte_rate" = 4000000 }
}
resource "kafka_user_scram_credential" "test" {
  username        = %[1]q
  scram_mechanism = "SCRAM-SHA-256"
  password        = "canary-password"
}
`

// After an apply, the commands of the guide lead to a state in the format of Mongey/kafka. If
// MONGEY_PROVIDER_DIR names a directory with the binary of that provider, it must plan no change.
func TestAccGoBackAfterAnApply(t *testing.T) {
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("did not run: the commands of the guide need jq")
	}
	w, cluster, name := cli.New(t), testbed.Shared(t), testbed.UniqueName(t)
	config := cli.ProviderBlock(cluster.BootstrapServers(), "tls_enabled = false") + fmt.Sprintf(portableResources, name)
	w.Write("main.tf", config)
	w.Run("apply", "-auto-approve").Succeeds()
	defer cluster.DeleteTopic(t, name)

	w.Write("back.tfstate", convertAsInGuide(t, w.Path("terraform.tfstate")))
	w.Run("state", "push", "back.tfstate").Succeeds()
	w.Write("main.tf", strings.Replace(config, "kafka-layout/kafka", "Mongey/kafka", 1))
	w.Run("state", "replace-provider", "-auto-approve", "kafka-layout/kafka", "mongey/kafka").Succeeds()
	expectFormerFormat(t, w.Path("terraform.tfstate"))

	if dir := os.Getenv("MONGEY_PROVIDER_DIR"); dir != "" {
		w.ConfigureCLI(fmt.Sprintf("provider_installation {\n  dev_overrides {\n    \"mongey/kafka\" = %q\n  }\n}\n", dir))
		w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	}
}

// convertAsInGuide returns the output of the guide's jq command for a state file.
func convertAsInGuide(t *testing.T, file string) string {
	t.Helper()
	guide, err := os.ReadFile("../../templates/guides/move-from-another-provider.md")
	filter := regexp.MustCompile(`jq '([^']+)'`).FindSubmatch(guide)
	if filter == nil {
		t.Fatalf("The guide has no jq command (%v)", err)
	}

	converted, err := exec.CommandContext(t.Context(), "jq", string(filter[1]), file).CombinedOutput()
	if err != nil {
		t.Fatalf("jq: %v\n%s", err, converted)
	}
	return string(converted)
}

func expectFormerFormat(t *testing.T, file string) {
	t.Helper()
	var state struct {
		Resources []struct {
			Type      string
			Instances []struct {
				Version           int `json:"schema_version"`
				Identity, Private json.RawMessage
			}
		}
	}
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &state)
	}
	versions := map[string]int{"kafka_topic": 0, "kafka_acl": 1, "kafka_quota": 0, "kafka_user_scram_credential": 0}
	if err != nil || len(state.Resources) != len(versions) {
		t.Fatalf("The state has %d resources (%v), want %d", len(state.Resources), err, len(versions))
	}

	for _, r := range state.Resources {
		if i := r.Instances[0]; i.Version != versions[r.Type] || i.Identity != nil || i.Private != nil {
			t.Errorf("%s has schema version %d, identity %s and private state %s", r.Type, i.Version, i.Identity, i.Private)
		}
	}
}
