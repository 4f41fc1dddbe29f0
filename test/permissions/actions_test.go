// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// invoke is the heading of the guide with the ACLs of actions.
const invoke = "Actions"

// actions has a configuration for each action that needs all ACLs of its set.
var actions = map[string]func(h harness, topic string) values{
	"kafka_elect_leaders": func(h harness, topic string) values {
		replicas := h.replicas(topic)
		h.reassign(topic, replicas[1], replicas[0]) // the leader stays
		return values{"topics": []string{topic}}
	},
	"kafka_cancel_reassignment": func(h harness, topic string) values {
		h.reassignSlowly(topic)
		return values{"topics": []string{topic}}
	},
	"kafka_wait_for_reassignments": func(_ harness, topic string) values {
		return values{"topics": []string{topic}, "until": "in_sync"}
	},
	"kafka_set_log_level": func(harness, string) values {
		return values{"broker_ids": []any{1}, "levels": values{"kafka.request.logger": "INFO"}}
	},
}

// With exactly the ACLs of the guide, an action succeeds. Without any one of them, it names the
// missing one.
func TestActions(t *testing.T) {
	for name := range actions {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.Provider["reassignment"] = values{"throttle_bytes_per_second": configuredRate}
			defer h.ResetBrokerConfigs()
			h.invokeWithout(name, -1)
			for i := range set(t, invoke, name, "") {
				h.invokeWithout(name, i)
			}
		})
	}
}

// invokeWithout invokes an action without one ACL of its set, or with all if without is -1.
func (h harness) invokeWithout(name string, without int) {
	h.t.Helper()
	topic, missing := h.Cluster.UniqueTopic(h.t, 1, 2), ""
	config, all := actions[name](h, topic), set(h.t, invoke, name, topic)
	h.grant(all...)
	if without >= 0 {
		missing = all[without]
		h.Cluster.Revoke(h.t, h.user, missing)
		if describes, alters := implied(missing); alters {
			h.grant(describes) // the missing one includes it
		}
	}
	_, said := h.Invoke(name, config)
	if without < 0 {
		said.NoErrors(h.t)
	}
	for _, one := range all {
		if names(said, one) != (one == missing) {
			h.t.Errorf("Without %q, the diagnostics are:\n%s", missing, said)
		}
	}
	// A reassignment that continues would need its rates, and the next one could not remove them.
	_, said = h.admin.Invoke("kafka_cancel_reassignment", values{"topics": []string{topic}})
	said.NoErrors(h.t)
}

// replicas returns those of partition 0.
func (h harness) replicas(topic string) []int32 {
	h.t.Helper()
	topics, err := h.Cluster.Admin(h.t).ListTopics(h.t.Context(), topic)
	if err != nil || topics.Error() != nil {
		h.t.Fatal(err, topics.Error())
	}
	return topics[topic].Partitions[0].Replicas
}

// reassign submits new replicas of partition 0.
func (h harness) reassign(topic string, replicas ...int32) {
	h.t.Helper()
	var request kadm.AlterPartitionAssignmentsReq
	request.Assign(topic, 0, replicas)
	responses, err := h.Cluster.Admin(h.t).AlterPartitionAssignments(h.t.Context(), request)
	if err != nil || responses.Error() != nil {
		h.t.Fatal(err, responses.Error())
	}
}

// configuredRate is the throttle of the provider, in bytes per second.
const configuredRate = 1_000_000

// reassignSlowly begins a reassignment that does not end during the test. Its leaders have the
// configured rate, and its follower a lower one.
func (h harness) reassignSlowly(topic string) {
	h.t.Helper()
	h.Cluster.Produce(h.t, topic, 1, 4<<20)
	former := h.replicas(topic)
	third := 6 - former[0] - former[1] // the brokers are 1, 2 and 3
	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{
		"leader.replication.throttled.replicas":   fmt.Sprintf("0:%d,0:%d", former[0], former[1]),
		"follower.replication.throttled.replicas": fmt.Sprintf("0:%d", third),
	})
	for _, id := range former {
		h.ChangeConfigs(acctest.Broker(int(id)), acctest.Change{"leader.replication.throttled.rate": fmt.Sprint(configuredRate)})
	}
	h.ChangeConfigs(acctest.Broker(int(third)), acctest.Change{"follower.replication.throttled.rate": "1000"})
	h.reassign(topic, former[0], third)
}
