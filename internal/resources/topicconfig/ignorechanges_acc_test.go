// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// With ignore_changes, Terraform hides a write-only map from the plan, but not from the apply.
func TestAccTopicConfig_ignoredWriteOnlyMap(t *testing.T) {
	b := newBench(t, nil)
	w := cli.New(t)
	write := func(flush, secrets string, version int, ignored string) {
		w.Write("main.tf", cli.ProviderBlock(b.cluster.BootstrapServers())+resourceBlock("test", b.topic, configs{"flush.ms": flush},
			"sensitive_config_wo = "+secrets,
			fmt.Sprintf("sensitive_config_wo_version = %d", version),
			fmt.Sprintf("lifecycle { ignore_changes = [%s] }", ignored)))
	}

	write("1000", `{ "segment.ms" = "3600001" }`, 1, "sensitive_config_wo")
	w.Run("apply", "-auto-approve").Succeeds()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	t.Log("Another change neither adds nor removes a secret.")
	write("2000", `{ "flush.messages" = "77777" }`, 1, "sensitive_config_wo")
	w.Run("apply", "-auto-approve").Succeeds()
	b.has(configs{"flush.ms": "2000", "segment.ms": "3600001"})

	t.Log("A new version writes the secrets that the plan names.")
	write("2000", `{ "segment.ms" = "3600002", "flush.messages" = "77777" }`, 2, "sensitive_config_wo")
	w.Run("apply", "-auto-approve").Succeeds()
	b.has(configs{"flush.ms": "2000", "segment.ms": "3600002"})

	t.Log("A single ignored element looks like a removed one in the plan. Apply keeps the secret.")
	write("2000", `{ "segment.ms" = "3600002" }`, 2, `sensitive_config_wo["segment.ms"]`)
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says("Remove sensitive_config_wo from ignore_changes")
	b.has(configs{"flush.ms": "2000", "segment.ms": "3600002"})
}
