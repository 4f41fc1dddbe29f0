// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Taking back an interrupted raise of the replication factor only cancels the copies.
func TestRevertKeepsTheCompleteReplicas(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	before := lists{{1, 2}, {1, 2}, {2, 1}, {1, 2}}
	topic := b.held(before)
	r := b.imported(topic)
	three := computed(topic, 4, 3).With("placement", among(1, 2, 3))
	b.interrupted(b.tf.Plan(r, three), topic, 0, 1, 2, 3)

	// The cancellation discards what broker 3 has, so this list needs whole copies.
	again := b.tf.Plan(r, explicit(topic, lists{{1, 3}, {1, 3}, {2, 3}, {1, 3}}))
	mentions(t, warned(t, again.Diagnostics, "New replica assignment"), "Apply copies 4 replicas, 12 MiB", "deletes 4 replicas, 12 MiB")

	p := b.tf.Plan(r, three.With("replication_factor", 2))
	planned(t, p, acctest.Update, before)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "No data is copied", "are cancelled")
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, before)
}

func TestFewerReplicasSayWhatIsDeleted(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}, {2, 3, 1}})
	r := b.imported(topic)
	b.tf.Plan(r, computed(topic, 2, 1)).Diagnostics.NoErrors(t) // it has no records

	b.fill(topic, 2)
	warning := b.tf.Plan(r, computed(topic, 2, 2)).Diagnostics.OneWarning(t)
	mentions(t, warning, "deletes 2 replicas, 6.1 MiB")
	if !strings.Contains(warning.Summary, topic) {
		t.Errorf("Terraform would fold this warning with those of other topics: %s", warning)
	}

	for _, config := range []values{
		computed(topic, 2, 1),
		explicit(topic, lists{{1}, {2}}),
		computed(topic, 2, 1).With("placement", acctest.Unknown),
	} {
		mentions(t, b.tf.Plan(r, config).Diagnostics.One(t), "one replica", "Risk: outage:"+topic)
	}
}
