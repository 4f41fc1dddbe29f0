// SPDX-License-Identifier: MPL-2.0

package quota_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestOutageAndLockoutByQuotas(t *testing.T) {
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	of := func(entity values, key string, rate any) values {
		return values{"entity": entity, "config": values{key: rate}}
	}
	plan := func(config values) acctest.Diagnostics { return h.Plan(h.Resource(kafkaQuota), config).Diagnostics }
	user, client := values{"user": name}, values{"client_id": name}

	plan(of(client, "producer_byte_rate", 10)).Stop(t, "outage:quota/client-id="+name).Expect(t, "producer_byte_rate")
	plan(of(client, "controller_mutation_rate", 0.001)).None(t)
	h.Provider["client_id"] = name
	plan(of(client, "controller_mutation_rate", 0.001)).One(t).Expect(t, "its own quota", "Risk: lockout:")

	t.Log("After a destroy, the client has the quota of its user.")
	h.Provider["accept_risks"] = []string{"outage:quota/user=" + name}
	tiny := h.Create(kafkaQuota, of(user, "consumer_byte_rate", 10))
	exception := h.Create(kafkaQuota, of(user.With("client_id", "web"), "consumer_byte_rate", 1_000_000))
	id := "outage:quota/user=" + name + "_client-id=web"
	h.Plan(exception, nil).Diagnostics.Stop(t, id).Expect(t, "Quota of", "10 bytes per second")
	h.Accepting(id).Destroy(exception)
	h.Destroy(tiny).None(t)
}

func TestApplyJudgesOnlyQuotasThatThePlanHasNotSeen(t *testing.T) {
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	entity := values{"user": name}
	rates := func(producer, consumer int) values {
		return values{"entity": entity, "config": values{"producer_byte_rate": producer, "consumer_byte_rate": consumer}}
	}
	r := h.Create(kafkaQuota, rates(1000, 1000))
	approved := h.Accepting("outage:quota/user="+name).Plan(r, rates(10, 2000))
	h.Apply(r.Copy(), rates(1000, 3000))

	h.ApplyPlan(approved).OneWarning(t).Expect(t, "Apply replaced", "consumer_byte_rate = 3000")

	t.Log("The create of a replacement is judged against the quotas before its destroy.")
	h.ApplyPlan(h.Walk().Replace(r, rates(10, 2000))).NoErrors(t)
	h.Empty(r, rates(10, 2000))
}

func TestEntryForAnUnknownEntityPassesOnlyThePlan(t *testing.T) {
	const placeholder, id = "outage:quota/user=unknown", "outage:quota/user=alice"
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	t.Cleanup(cluster.Close)
	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs()})
	r, tiny := tf.Resource(kafkaQuota), values{"producer_byte_rate": 10}
	nameless, final := declare(values{"user": acctest.Unknown}, tiny), declare(values{"user": "alice"}, tiny)

	tf.Plan(r, nameless).Diagnostics.Stop(t, placeholder)
	p := tf.Accepting(placeholder).Plan(r, nameless)
	tf.Accepting(placeholder).ApplyWalk().Apply(p, final).Stop(t, id).Expect(t, "Nothing was written")
	if found := tf.List(kafkaQuota, nil, false); len(found) > 0 {
		t.Errorf("The stopped apply has written %v", found)
	}

	tf.Accepting(id).ApplyWalk().Apply(p, final).NoErrors(t)
	tf.Empty(r, final)
}

func TestOutageAndLockoutByQuotasOfZero(t *testing.T) {
	testbed.Needs(t, testbed.ZeroQuotas)
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	h.Provider["client_id"] = name
	plan := func(part, name, key string) acctest.Diagnostics {
		return h.Plan(h.Resource(kafkaQuota), values{"entity": values{part: name}, "config": values{key: 0}}).Diagnostics
	}

	plan("ip", "<default>", "connection_creation_rate").One(t).Expect(t, "Risk: lockout:quota/ip=<default>")
	plan("ip", "127.0.0.62", "connection_creation_rate").None(t)
	plan("client_id", name, "controller_mutation_rate").One(t).Expect(t, "Risk: lockout:")
	plan("client_id", name, "producer_byte_rate").One(t).Expect(t, "Risk: outage:")
	plan("client_id", name, "request_percentage").OneWarning(t).Expect(t, "one second")
}
