// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"reflect"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// withReplicas returns the configuration of a kafka_topic_assignment with these replicas.
func withReplicas(topic string, lists ...[]any) values {
	return values{"topic": topic, "assignment": assignmentOf(lists...)}
}

func assignmentOf(lists ...[]any) map[string]any {
	assignment := map[string]any{}
	for p, list := range lists {
		assignment[strconv.Itoa(p)] = list
	}
	return assignment
}

// on returns the brokers of one partition.
func on(ids ...int64) []any {
	var list []any
	for _, id := range ids {
		list = append(list, id)
	}
	return list
}

// newAssignment returns a topic with one replica on broker 1, and a resource that was imported with
// all permissions.
func newAssignment(t testing.TB) (h harness, topic string, r *acctest.Resource) {
	t.Helper()
	h = newHarness(t)
	topic = h.Cluster.UniqueTopic(t, 1, 1)
	r = h.applied(topicAssignment, withReplicas(topic, on(1)))
	return h, topic, r
}

// Without ALTER on the cluster, a plan that moves replicas warns and names it, and apply fails
// before it writes anything.
func TestAssignmentWithoutAlterOnCluster(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("ALTER", topic), onTopic("DESCRIBE_CONFIGS", topic), "DESCRIBE on Cluster")
	wanted := withReplicas(topic, on(2), on(3))
	p := h.Plan(r, wanted)
	p.Diagnostics.NoErrors(t)
	warning := p.Diagnostics.Warning(t, "Kafka did not validate this plan")
	warning.Expect(t, topic, "ALTER on Cluster")
	h.untouched()
	h.keeps(r, func() {
		h.ApplyPlan(p).One(t).Expect(t, topic, "ALTER on Cluster", "Nothing was written")
	})
	h.untouched()
	h.admin.Empty(r, withReplicas(topic, on(1)))
	// A plan that only adds partitions needs no ALTER on the cluster and has no warning.
	p = h.Plan(r, withReplicas(topic, on(1), on(3)))
	p.Diagnostics.NoErrors(t)
	if names(p.Diagnostics, warning.Summary) {
		t.Errorf("Nothing moves:\n%s", p.Diagnostics)
	}
	h.ApplyPlan(p).NoErrors(t)
	h.admin.Empty(r, withReplicas(topic, on(1), on(3)))
}

// A different order of the same replicas also needs ALTER on the cluster.
func TestAssignmentOrderWithoutAlterOnCluster(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 2)
	r := h.applied(topicAssignment, withReplicas(topic, on(1, 2)))
	h.grant(onTopic("DESCRIBE", topic), "DESCRIBE on Cluster")
	p := h.Plan(r, withReplicas(topic, on(2, 1)))
	p.Diagnostics.NoErrors(t)
	p.Diagnostics.Warning(t, "Kafka did not validate this plan").Expect(t, topic, "ALTER on Cluster")
	h.keeps(r, func() { h.ApplyPlan(p).One(t).Expect(t, "ALTER on Cluster", "Nothing was written") })
	h.untouched()
}

// Without ALTER on the topic, the brokers do not validate new partitions. The plan warns, and apply
// fails.
func TestAssignmentWithoutAlterOnTopic(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("DESCRIBE", topic), "ALTER on Cluster")
	p := h.Plan(r, withReplicas(topic, on(1), on(2)))
	p.Diagnostics.NoErrors(t)
	p.Diagnostics.Warning(t, "Kafka did not validate this plan").Expect(t, topic, onTopic("ALTER", topic), "only the apply needs")
	h.keeps(r, func() {
		h.ApplyPlan(p).One(t).Expect(t, topic, "TOPIC_AUTHORIZATION_FAILED", "missing permission: "+onTopic("ALTER", topic))
	})
	h.admin.Empty(r, withReplicas(topic, on(1)))
}

// Without ALTER on the topic, a plan that adds partitions and moves others changes nothing.
func TestAssignmentGrowthRefusedBeforeMoves(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("DESCRIBE", topic), "ALTER on Cluster")
	p := h.Plan(r, withReplicas(topic, on(2), on(3)))
	p.Diagnostics.NoErrors(t)
	h.keeps(r, func() { h.ApplyPlan(p).One(t).Expect(t, onTopic("ALTER", topic)) })
	h.admin.Empty(r, withReplicas(topic, on(1)))
}

// Without DESCRIBE on the topic, refresh and plan fail. The topic is not treated as deleted.
func TestAssignmentNotToBeSeen(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant("ALTER on Cluster", onTopic("DESCRIBE_CONFIGS", topic))
	check := func(topic string) {
		t.Helper()
		h.keeps(r, func() {
			h.Walk().Refresh(r).One(t).Expect(t, topic, "missing permission: "+onTopic("DESCRIBE", topic), "Grant "+onTopic("DESCRIBE", topic))
		})
		fresh := h.Resource(topicAssignment)
		h.Walk().Plan(fresh, withReplicas(topic, on(1))).Diagnostics.One(t).Expect(t, topic, onTopic("DESCRIBE", topic))
		h.Walk().Plan(fresh, values{"topic": topic, "replication_factor": 2}).Diagnostics.One(t).Expect(t, topic, onTopic("DESCRIBE", topic))
		h.Walk().Import(fresh, topic).One(t).Expect(t, topic, onTopic("DESCRIBE", topic))
		h.untouched()
	}
	check(topic)
	h.Cluster.DeleteTopic(t, topic)
	check(topic) // Kafka reports hidden and deleted topics in the same way
	h.grant(onTopic("DESCRIBE", topic))
	h.Walk().Refresh(r).None(t)
	if r.Exists() {
		t.Error("The topic is deleted, but its assignment is still in the state")
	}
}

// Without DESCRIBE on the cluster, a refresh keeps the last known assignment and warns. A plan with
// changes warns, and apply fails.
func TestAssignmentWithoutDescribeOnCluster(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("DESCRIBE", topic), onTopic("ALTER", topic))
	w := h.Walk()
	h.keeps(r, func() {
		w.Refresh(r).OneWarning(t).Expect(t, topic, "DESCRIBE on Cluster", "last known replicas")
	})
	p := w.Plan(r, withReplicas(topic, on(2)))
	p.Diagnostics.NoErrors(t)
	p.Diagnostics.Warning(t, "Cannot list the reassignments of topic").Expect(t, topic, "DESCRIBE on Cluster")
	h.keeps(r, func() { h.ApplyPlan(p).One(t).Expect(t, topic, "DESCRIBE on Cluster") })
	h.Walk().Import(h.Resource(topicAssignment), topic).OneWarning(t).Expect(t, topic, "DESCRIBE on Cluster")
	h.untouched()

	t.Log("Kafka chooses the replicas of new partitions, which needs no list of reassignments.")
	grown := values{"topic": topic, "partitions": 2}
	h.Apply(r, grown)
	h.admin.Empty(r, grown)
}

// A user that can only describe can refresh, import and plan. One warning for all topics names the
// permissions that apply needs.
func TestAssignmentDescribeOnly(t *testing.T) {
	h, topic, r := newAssignment(t)
	other := h.Cluster.UniqueTopic(t, 1, 1)
	s := h.applied(topicAssignment, withReplicas(other, on(1)))
	h.grant(onTopic("DESCRIBE", topic), onTopic("DESCRIBE", other), "DESCRIBE on Cluster")
	h.appliedForNow(allowing(h.user, "Describe", "Group", "*")) // the hidden group of another test would add a note
	h.Empty(r, withReplicas(topic, on(1)))
	imported := h.Resource(topicAssignment)
	h.Walk().Import(imported, topic).None(t)
	if got := imported.State()["assignment"]; !reflect.DeepEqual(got, any(assignmentOf(on(1)))) {
		t.Errorf("The imported assignment is %v", got)
	}
	w := h.Walk()
	said := w.Plan(r, withReplicas(topic, on(2), on(3))).Diagnostics
	said.NoErrors(t)
	for _, acl := range []string{onTopic("DESCRIBE_CONFIGS", topic), onTopic("ALTER", topic)} {
		if !names(said, acl) {
			t.Errorf("It does not name %s:\n%s", acl, said)
		}
	}

	// An unchecked risk is reported for each topic, so that each can be accepted alone.
	said = w.Plan(s, withReplicas(other, on(2), on(3))).Diagnostics
	if len(said) != 2 {
		t.Fatalf("Want the unchecked risk and the forecast:\n%s", said)
	}
	said[:1].OneWarning(t).Expect(t, "was not checked", "Risk: outage:"+other)
	said[1:].OneWarning(t).Expect(t, "New replica assignment of topic", other)
	h.untouched()
}

// Adding partitions needs no permission for configs, and sends no write to them.
func TestAssignmentWithoutConfigs(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("ALTER", topic), "DESCRIBE on Cluster")
	h.Apply(r, withReplicas(topic, on(1), on(2)))
	for _, q := range h.Requests.Writes() {
		if q.Key != int16(kmsg.CreatePartitions) {
			t.Errorf("A write that is none of new partitions: %s", q)
		}
	}
	h.admin.Empty(r, withReplicas(topic, on(1), on(2)))
}

// With all permissions, there are no warnings when partitions are added, replicas move and leaders
// are elected.
func TestAssignmentFullRights(t *testing.T) {
	h, topic, r := newAssignment(t)
	h.grant(onTopic("ALTER", topic), onTopic("DESCRIBE_CONFIGS", topic), "ALTER on Cluster", `DESCRIBE on Group "*"`)
	said := h.Apply(r, withReplicas(topic, on(2, 1), on(3, 2)))
	for _, d := range said {
		for _, word := range []string{"ALTER", "DESCRIBE", "ermission"} {
			if d.Contains(word) {
				t.Errorf("It says:\n%s", d)
			}
		}
	}
	h.Empty(r, withReplicas(topic, on(2, 1), on(3, 2)))
}
