// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// resourceBlock returns the HCL of an assignment.
func resourceBlock(name, topic string, replicas lists) string {
	var text strings.Builder
	fmt.Fprintf(&text, "resource \"kafka_topic_assignment\" %q {\n  topic = %q\n  skip_checks = [\"rack_spread\"]\n  assignment = {\n", name, topic)
	for p, list := range replicas {
		fmt.Fprintf(&text, "    %d = [%s]\n", p, strings.Trim(strings.Join(strings.Fields(fmt.Sprint(list)), ", "), "[]"))
	}
	return text.String() + "  }\n}\n"
}

// The provider's process is killed during an update and a create. The next plan shows both again
// and names the partitions that are being moved. The next apply waits for them, finishes and
// removes the throttle. The same happens after Ctrl-C.
func TestAccTopicAssignment_killed(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	replicas, want := lists{{1, 2}, {1, 2}}, lists{{3, 1}, {3, 1}}
	updated, created := b.topic(replicas), b.topic(replicas)
	for _, topic := range []string{updated, created} {
		b.cluster.Produce(t, topic, 2, 16<<20)
	}
	w := cli.New(t)
	configured := func(throttle int, blocks ...string) {
		w.Write("main.tf", cli.ProviderBlock(b.rec.BootstrapServers(), fmt.Sprintf("reassignment = { throttle_bytes_per_second = %d, max_moves_per_broker = 4 }", throttle))+strings.Join(blocks, "\n"))
	}
	configured(100_000, resourceBlock("updated", updated, replicas))
	w.Run("apply", "-no-color", "-auto-approve").Succeeds()

	both := []string{resourceBlock("updated", updated, want), resourceBlock("created", created, want)}
	configured(100_000, both...)
	running := w.Start("apply", "-no-color", "-auto-approve")
	b.inFlight(updated, 0, 1)
	b.inFlight(created, 0, 1)
	running.KillProviders()
	running.Wait().Exits(cli.Failed)
	b.inFlight(updated, 0, 1)
	if left := b.throttleKeys(); !strings.Contains(left, "100000") || !strings.Contains(left, "0:3") {
		t.Errorf("A killed apply has left\n%s", left)
	}
	w.Run("plan", "-no-color", "-detailed-exitcode").Exits(cli.Changes).Says("1 to add, 1 to change, 0 to destroy",
		"New replica assignment of topic \""+updated, "New replica assignment of topic \""+created, "Partitions [0, 1] are already being moved to these replicas").SaysNot("must be replaced")

	running = w.Start("apply", "-no-color", "-auto-approve")
	seen := b.rec.Count(keyList)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, seen+20) })
	running.Interrupt()
	running.Wait().Exits(cli.Failed).Says("The apply was interrupted", "Partitions [0, 1] are still being moved and continue in Kafka, throttled")
	w.Run("plan", "-no-color", "-detailed-exitcode").Exits(cli.Changes).Says("1 to add, 1 to change, 0 to destroy").SaysNot("must be replaced", "tainted")

	configured(50_000_000, both...)
	w.Run("apply", "-no-color", "-auto-approve").Succeeds().Says("1 added, 1 changed")
	for _, topic := range []string{updated, created} {
		b.has(topic, want)
		b.led(topic)
	}
	b.untouched()
	w.Run("plan", "-no-color", "-detailed-exitcode").Exits(cli.NoChanges)
}
