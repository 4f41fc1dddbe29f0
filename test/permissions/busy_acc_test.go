// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// plans is how often a verdict must repeat, because the brokers' answers about a busy topic change all the time.
const plans = 10

func TestAccProducerOfABusyTopicKeepsItsACL(t *testing.T) {
	cluster := own.Cluster(t)
	topic := cluster.BusyTopic(t, 0)

	w := cli.New(t)
	w.Write("main.tf", cli.ProviderBlock(cluster.BootstrapServers())+fmt.Sprintf(`
resource "kafka_acl" "shop" {
  acl_principal       = "User:%[1]s"
  acl_operation       = "Write"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = %[1]q
}
`, topic))
	w.Run("apply", "-auto-approve").Succeeds()

	for range plans {
		w.Run("plan", "-destroy").Exits(cli.Failed).Says("Risk: outage:"+topic).SaysNot("in the future", "hour ago", "minutes ago")
	}

	w.AcceptRisks("outage:" + topic)
	w.Run("destroy", "-auto-approve").Succeeds()
}

func TestUserOfABusyTopicHasOneVerdict(t *testing.T) {
	h, user := newHarness(t), testbed.UniqueName(t)
	topic := h.Cluster.BusyTopic(t, 0)
	credential := h.applied("kafka_user_scram_credential", credentialOf(user))
	h.appliedForNow(allowing(user, "Write", "Topic", topic))
	h.becomePlanUser()

	denial := allowing(user, "Write", "Topic", topic).With("acl_permission_type", "Deny")
	quota := func(rate int) values {
		return values{"entity": values{"user": user}, "config": values{"producer_byte_rate": rate}}
	}
	for range plans {
		h.Plan(credential, nil).Diagnostics.Stop(t, "outage:"+topic).Expect(t, "will lose their login")
		h.Plan(h.Resource("kafka_acl"), denial).Diagnostics.Stop(t, "outage:"+topic).Expect(t, "adds an ACL that denies")
		h.admin.Plan(h.admin.Resource("kafka_quota"), quota(10_000_000)).Diagnostics.None(t)
	}
}

func TestTimestampsOfABusyTopicHaveOneVerdict(t *testing.T) {
	testbed.Needs(t, testbed.StricterDefaults)
	const after, before = "message.timestamp.after.max.ms", "message.timestamp.before.max.ms"
	const minute, day = "60000", "86400000"
	h := newHarness(t)

	t.Run("ahead", func(t *testing.T) {
		topic := h.Cluster.BusyTopic(t, -5*time.Hour)
		limit := func(ms string) values { return values{"topic": topic, "config": configs{after: ms}} }
		for range plans {
			h.admin.Plan(h.admin.Resource(topicConfig), limit(minute)).Diagnostics.Stop(t, "outage:"+topic).Expect(t, "5 hours ahead")
			h.admin.Plan(h.admin.Resource(topicConfig), limit(day)).Diagnostics.NoErrors(t)
		}
	})

	t.Run("old", func(t *testing.T) {
		topic := h.Cluster.BusyTopic(t, 48*time.Hour)
		limit := values{"topic": topic, "config": configs{before: day}, "unmanaged_keys": []string{after}}
		for range plans {
			h.admin.Plan(h.admin.Resource(topicConfig), limit).Diagnostics.OneWarning(t).Expect(t, "is 2 days old")
		}
	})
}
