// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// revertBesideBalance interrupts the throttled copy of a third replica, and reverts the edit. The balance has no depends_on.
func revertBesideBalance(h harness, w *cli.Workspace) {
	topic := h.topic("a", 1, 1, 2)
	h.Cluster.Produce(h.t, topic, 1, 4*partitionBytes)

	w.FailOnRisks()
	declare := func(factor int) {
		throttle := fmt.Sprintf("reassignment = { throttle_bytes_per_second = %d }", slow)
		w.Write("main.tf", cli.ProviderBlock(h.Requests.BootstrapServers(), throttle)+fmt.Sprintf(`
resource "kafka_topic_assignment" "this" {
  topic              = %q
  replication_factor = %d
}

resource "kafka_cluster_balance" "this" {
  tolerance = 1
}
`, topic, factor))
	}

	declare(2)
	w.Run("apply", "-auto-approve").Succeeds()
	before := h.spread()

	declare(3)
	applying := w.Start("apply", "-auto-approve")
	h.waitForCopy(topic)
	applying.Interrupt()
	applying.Wait().Exits(cli.Failed).Says("interrupted")

	declare(2)
	w.Run("apply", "-auto-approve").Succeeds().Says("0 to add, 1 to change").SaysNot("Apply waits for")
	if after := h.spread(); !slices.Equal(after.Lists[topic+"-0"], before.Lists[topic+"-0"]) {
		h.t.Errorf("The replicas were %v and are %v", before.Lists, after.Lists)
	}
	h.expectNoThrottle(topic)
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
}
