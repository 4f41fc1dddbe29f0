// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A user with all rights on a topic and none on the cluster can manage it, with a warning in each refresh.
func TestTopicWithoutDescribeOnCluster(t *testing.T) {
	h := newHarness(t)
	for name, replicas := range map[string]values{
		"replicas of the brokers' choice": {},
		"declared numbers":                {"partitions": 2, "replication_factor": 1},
		"declared replicas":               {"assignment": assignmentOf(on(1), on(2))},
	} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			topic := testbed.UniqueName(t)
			h.grant(onTopic("ALL", topic))
			config := values{"name": topic, "config": configs{"flush.ms": "1000"}}
			maps.Copy(config, replicas)
			r := h.Resource("kafka_topic")
			h.ApplyPlan(h.Plan(r, config)).None(t)
			if state := r.State(); state["assignment"] == nil || state["topic_id"] == nil {
				t.Errorf("The state lacks values: %v", state)
			}
			h.warnsAndKeeps(t, r, topic, config)
		})
	}
}

// State of Mongey/kafka has the numbers of partitions and replicas, and no assignment.
func TestTopicOfAnotherProviderWithoutDescribeOnCluster(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 2, 1)
	h.grant(onTopic("ALL", topic))
	r := h.Upgrade("kafka_topic", 0, fmt.Sprintf(`{"id": %q, "name": %q, "partitions": 2, "replication_factor": 1, "config": {}}`, topic, topic))
	h.warnsAndKeeps(t, r, topic, values{"name": topic, "partitions": 2, "replication_factor": 1, "config": configs{}})
}

// warnsAndKeeps fails the test unless a refresh only warns, and the plan after it is empty.
func (h harness) warnsAndKeeps(t testing.TB, r *acctest.Resource, topic string, config values) {
	t.Helper()
	w := h.Walk()
	w.Refresh(r).OneWarning(t).Expect(t, topic, "DESCRIBE on Cluster", "last known replicas")
	if p := w.Plan(r, config); p.Action != acctest.NoOp || len(p.Diagnostics) > 0 {
		t.Errorf("The plan is a %s:\nbefore %v\nafter  %v\n%s", p.Action, p.Before, p.After, p.Diagnostics)
	}
}
