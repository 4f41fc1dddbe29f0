// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const clusterBalance = "kafka_cluster_balance"

var emptyBroker3 = values{"brokers_to_empty": []any{3}}

// newBalance returns a provider that sees only the topics with the name of the first one as their prefix. That has
// two partitions on broker 3.
func newBalance(t *testing.T) (h harness, topic string) {
	t.Helper()
	h, topic = newHarness(t), testbed.UniqueName(t)
	h.Requests.Imitate(testbed.OnlyTopics(topic))
	h.Cluster.CreateTopicOn(t, topic, []int32{3}, []int32{3})
	return h, topic
}

func TestBalanceWithTheACLsOfTheGuide(t *testing.T) {
	h, topic := newBalance(t)
	r := h.Resource(clusterBalance)
	h.Plan(r, emptyBroker3).Diagnostics.One(t).Expect(t, "Grant DESCRIBE on Cluster")

	// The plan shows the moves, and the apply fails before it writes.
	planning := set(t, planOnly, clusterBalance, topic)
	h.grant(planning...)
	p := h.Plan(r, emptyBroker3)
	p.Diagnostics.OneWarning(t).Expect(t, "2 replicas", "ALTER on Cluster")
	h.ApplyPlan(p).One(t).Expect(t, "ALTER on Cluster", "Nothing was written")
	h.untouched()

	applying := set(t, apply, clusterBalance, topic)
	h.grant(slices.DeleteFunc(slices.Clone(applying), func(acl string) bool { return slices.Contains(planning, acl) })...)

	// No replica moves without its throttle.
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 50_000_000}
	h.ApplyPlan(h.Plan(r, emptyBroker3)).One(t).Expect(t, "ALTER_CONFIGS", "2 not started")
	if s := h.Cluster.Spread(t, topic); s.Replicas[3] != 2 {
		t.Fatalf("The replicas are %v", s.Lists)
	}

	delete(h.Provider, "reassignment")
	h.Apply(r, emptyBroker3)
	h.Cluster.Revoke(t, h.user, "ALTER on Cluster")
	h.Empty(r, emptyBroker3)
}

func TestBalanceWithAThrottle(t *testing.T) {
	h, topic := newBalance(t)
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 50_000_000}
	h.grant(slices.Concat(set(t, throttled, clusterBalance, topic), set(t, apply, clusterBalance, topic))...)

	r := h.Resource(clusterBalance)
	h.Apply(r, emptyBroker3)
	h.Empty(r, emptyBroker3)
	h.ExpectConfigs(acctest.Topic(topic), map[string]string{})
}

// A broker with replicas of a hidden topic is not taken for empty.
func TestBalanceWithAHiddenTopic(t *testing.T) {
	h, topic := newBalance(t)
	hidden := topic + ".hidden"
	h.Cluster.CreateTopicOn(t, hidden, []int32{3})
	h.Cluster.Produce(t, hidden, 1, 1)
	h.grant(onTopic("DESCRIBE", topic), "ALTER on Cluster")

	r := h.Resource(clusterBalance)
	p := h.Plan(r, emptyBroker3)
	p.Diagnostics.OneWarning(t).Expect(t, "Replicas remain on broker 3", hidden, onTopic("DESCRIBE", "*"), onTopic("DESCRIBE_CONFIGS", topic))
	h.ApplyPlan(p).Warning(t, "The balance falls short").Expect(t, "Replicas remain on broker 3")

	if s := h.Cluster.Spread(t, topic); s.Replicas[3] != 1 {
		t.Errorf("The replicas are %v", s.Lists)
	}
	p = h.Plan(r, emptyBroker3)
	p.Expect(t, acctest.NoOp, "balanced", true)
	p.Diagnostics.OneWarning(t).Expect(t, "Replicas remain on broker 3", hidden)
}

// Broker 3 leads two busy partitions of each topic, and the other brokers lead as many idle ones.
func TestTriggerWithFewRights(t *testing.T) {
	h, prefix := newHarness(t), testbed.UniqueName(t)
	h.Requests.Imitate(testbed.OnlyTopics(prefix))
	readable, unreadable := prefix+".readable", prefix+".unreadable"
	for _, topic := range []string{readable, unreadable} {
		h.Cluster.CreateTopicOn(t, topic, []int32{3, 1, 2}, []int32{3, 2, 1}, []int32{1, 2, 3}, []int32{1, 3, 2}, []int32{2, 1, 3}, []int32{2, 3, 1})
		h.Cluster.ProduceRecords(t, topic, 2, testbed.Records{Count: 100, Bytes: 1000})
	}
	r, triggered := h.Resource(clusterBalance), values{"write_rate_trigger": "1"}

	h.grant(onTopic("DESCRIBE", readable), onTopic("DESCRIBE_CONFIGS", readable), onTopic("DESCRIBE", unreadable), "DESCRIBE on Cluster")
	p := h.Plan(r, triggered)
	p.Diagnostics.OneWarning(t).Expect(t, "write rates", "ALTER on Cluster")
	h.ApplyPlan(p).One(t).Expect(t, "ALTER on Cluster", "Nothing was written")
	h.untouched()

	h.grant("ALTER on Cluster")
	h.Apply(r, triggered).Warning(t, "Write rates of the leaders").Expect(t, onTopic("DESCRIBE_CONFIGS", unreadable))

	lists := h.Cluster.Spread(t, prefix).Lists
	for topic, stays := range map[string]bool{readable: false, unreadable: true} {
		if lists[topic+"-0"][0] == 3 != stays || lists[topic+"-1"][0] == 3 != stays {
			t.Errorf("Want broker 3 to keep only the busy partitions of %s: %v", unreadable, lists)
		}
	}
}
