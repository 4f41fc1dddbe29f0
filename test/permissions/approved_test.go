// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// pair returns two changes of which each alters the facts of the other. name is that of a user, and of a topic with
// three replicas and a new record. It may accept the risks of its set-up.
type pair func(t *testing.T, h *acctest.Harness, name string) [2]resourceChange

func renamed(h *acctest.Harness, typeName string, config values) [2]resourceChange {
	return [2]resourceChange{{h.Create(typeName, config), nil}, {h.Resource(typeName), config}}
}

func producerRate(entity values, rate int) values {
	return values{"entity": entity, "config": values{"producer_byte_rate": rate}}
}

var pairs = map[string]pair{
	"fewer replicas and a higher minimum": func(_ *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		return [2]resourceChange{
			{h.Resource(topicAssignment), values{"topic": name, "replication_factor": 2}},
			{h.Resource(topicConfig), ofTopic(name, configs{"min.insync.replicas": "3"})},
		}
	},
	"more replicas and a higher minimum": func(t *testing.T, h *acctest.Harness, _ string) [2]resourceChange {
		name := h.Cluster.UniqueTopic(t, 1, 1)
		return [2]resourceChange{
			{h.Resource(topicAssignment), values{"topic": name, "replication_factor": 2}},
			{h.Resource(topicConfig), ofTopic(name, configs{"min.insync.replicas": "2"})},
		}
	},
	"a renamed short retention": func(t *testing.T, h *acctest.Harness, _ string) [2]resourceChange {
		name := h.Cluster.UniqueTopic(t, 1, 1)
		h.Cluster.ProduceAged(t, name, 0, 1, 48*time.Hour)
		h.Cluster.ProduceAged(t, name, 0, 1, 0)
		h.Provider["accept_risks"] = []string{"data_loss:" + name}
		return renamed(h, topicConfig, ofTopic(name, configs{"retention.ms": "86400000"}))
	},
	"a renamed low quota": func(_ *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		h.Provider["accept_risks"] = []string{"outage:quota/user=" + name}
		return renamed(h, "kafka_quota", producerRate(values{"user": name}, 100))
	},
	"a client keeps the former quota of its user": func(_ *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		h.Provider["accept_risks"] = []string{"outage:quota/user=" + name}
		user := values{"user": name}
		return [2]resourceChange{
			{h.Create("kafka_quota", producerRate(user, 100)), producerRate(user, 1_000_000)},
			{h.Resource("kafka_quota"), producerRate(user.With("client_id", "app"), 100)},
		}
	},
	"a renamed Deny": func(t *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		h.Cluster.Grant(t, name, onTopic("WRITE", name))
		h.Provider["accept_risks"] = []string{"outage:" + name}
		return renamed(h, "kafka_acl", allowing(name, "Write", "Topic", name).With("acl_permission_type", "Deny"))
	},
	"a new Allow and its Deny": func(_ *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		return [2]resourceChange{
			{h.Resource("kafka_acl"), allowing(name, "All", "Topic", name)},
			{h.Resource("kafka_acl"), allowing(name, "Write", "Topic", name).With("acl_permission_type", "Deny")},
		}
	},
	"a renamed protected credential": func(_ *testing.T, h *acctest.Harness, name string) [2]resourceChange {
		h.Provider["protected_principals"] = []string{"User:" + name}
		return renamed(h, "kafka_user_scram_credential", credentialOf(name))
	},
}

func TestApprovedChangesPassInBothOrders(t *testing.T) {
	for title, prepare := range pairs {
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(title, order), func(t *testing.T) {
				h := acctest.NewHarness(t, own.Cluster(t))
				name := h.Cluster.UniqueTopic(t, 1, 3)
				h.Cluster.ProduceAged(t, name, 0, 1, 0)
				both := prepare(t, h, name)
				delete(h.Provider, "accept_risks")

				h.Provider["fail_on_risks"] = []string{"outage", "lockout"}
				h.Provider["accept_risks"] = strings.Fields(verdictOf(t, h.Terraform, both[:], false))
				h.ApplyTogether([]*acctest.Resource{both[0].resource, both[1].resource}, []values{both[0].config, both[1].config}, []int{0, 1}, order)

				h.Empty(both[1].resource, both[1].config)
				for _, change := range both {
					if change.config != nil {
						h.Accepting("*:*").Destroy(change.resource)
					}
				}
			})
		}
	}
}

func TestReplicasBelowAMinimumOfTheSameApplyGetAWarning(t *testing.T) {
	h := acctest.NewHarness(t, own.Cluster(t))
	name := h.Cluster.UniqueTopic(t, 1, 3)
	fewer := values{"topic": name, "replication_factor": 2}
	minimum := h.Plan(h.Resource(topicConfig), ofTopic(name, configs{"min.insync.replicas": "3"}))
	replicas := h.Plan(h.Resource(topicAssignment), fewer.With("topic", acctest.Unknown))

	w := h.ApplyWalk()
	w.Apply(minimum, nil).NoErrors(t)
	w.Apply(replicas, fewer).Warning(t, fmt.Sprintf("Topic %q gets fewer replicas", name)).Expect(t, "Partition 0 gets 2 replicas")
}
