// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const overestimate = "KAFKA-20732"

var sizeLimit = configs{"retention.bytes": "1073741824"}

// expectNote fails the test unless the plan passes, and has one note that names exactly these topics, or none without topics.
func (h harness) expectNote(plan *acctest.Plan, topics ...string) {
	h.t.Helper()
	plan.Diagnostics.NoErrors(h.t)

	var notes acctest.Diagnostics
	for _, d := range plan.Diagnostics {
		if d.Contains(overestimate) {
			notes = append(notes, d)
		}
	}
	if len(topics) == 0 || !testbed.Has(testbed.TieredOverestimate) {
		notes.None(h.t)
		return
	}
	notes.OneWarning(h.t).Expect(h.t, "A move can delete the oldest records", "set for: "+strings.Join(topics, ", ")+". ")
}

func TestPlanNotesANewReplicaThatLeadsAtOnce(t *testing.T) {
	h := newHarness(t)
	limited, unlimited := h.create("limited", with(tiered, sizeLimit)), h.create("unlimited", tiered)
	local := h.create("local", with(plain, sizeLimit))

	assign := func(of topic, replicas ...int32) *acctest.Plan {
		return h.Walk().Plan(h.Resource("kafka_topic_assignment"), values{"topic": of.name, "assignment": values{"0": replicas}})
	}
	h.expectNote(assign(limited, 2, 1), limited.name)
	h.expectNote(assign(limited, 1, 2))
	h.expectNote(assign(unlimited, 2, 1))
	h.expectNote(assign(local, 2, 1))

	t.Log("The configs that a kafka_topic plans count, because it writes them first.")
	move := func(of topic, own configs) *acctest.Plan {
		return h.Walk().Plan(of.resource, of.config.With("placement", values{"brokers": []int32{2}}).With("config", own))
	}
	h.expectNote(move(limited, limited.configs), limited.name)
	h.expectNote(move(limited, tiered))
	h.expectNote(move(unlimited, limited.configs), unlimited.name)
	h.expectNote(move(local, limited.configs), local.name)

	t.Log("A balance has one note for all its topics, and its apply has none.")
	second := h.create("second", limited.configs)
	plan := h.Walk().Plan(h.Resource("kafka_cluster_balance"), values{"brokers_to_empty": []int32{1}})
	h.expectNote(plan, limited.name, second.name)

	applied := h.ApplyPlan(plan)
	if applied.NoErrors(t); strings.Contains(applied.String(), overestimate) {
		t.Errorf("The apply says:\n%s", applied)
	}
	if s := h.Cluster.Spread(t, h.prefix); s.Replicas[2] != 4 {
		t.Errorf("The brokers have the replicas %v", s.Replicas)
	}
}
