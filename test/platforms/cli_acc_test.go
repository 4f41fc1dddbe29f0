// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
)

// The CLI also compares the plan with the result, and repeats the plan in the apply.
func TestAccTopicThroughTerraform(t *testing.T) {
	for _, platform := range []platformprofile.Profile{
		platformprofile.ConfluentServer, platformprofile.EventHubs, platformprofile.MSKServerless, platformprofile.Redpanda,
	} {
		t.Run(platform.Name, func(t *testing.T) {
			h, w := newHarness(t, platform), cli.New(t)
			login := ""
			if needsLogin(platform) {
				login = `sasl = { mechanism = "PLAIN", username = "terraform", password = "any" }`
			}

			apply := func(partitions int32, retention, summary string) {
				t.Helper()
				w.Write("main.tf", cli.ProviderBlock(h.Requests.BootstrapServers(), login)+fmt.Sprintf(`
resource "kafka_topic" "test" {
  name                = %q
  partitions          = %d
  replication_factor  = 3
  config              = { "retention.ms" = %q }
  deletion_protection = false
}`, h.topic, partitions, retention))
				w.Run("apply", "-auto-approve").Succeeds().Says(summary)
				h.Cluster.WaitTopic(t, h.topic, partitions)
			}

			retention := "604800001"
			apply(1, retention, "1 added, 0 changed")
			if limitsOf[platform.Name].config == (failure{}) {
				retention = "604800002"
			}
			apply(2, retention, "0 added, 1 changed")
			if got := h.Configs(acctest.Topic(h.topic))["retention.ms"]; got != retention {
				t.Errorf("retention.ms is %q, want %q", got, retention)
			}

			w.Run("plan").Succeeds().Says("No changes")
			w.Run("destroy", "-auto-approve").Succeeds().Says("1 destroyed")
			h.expectNoTopic(t)
		})
	}
}
