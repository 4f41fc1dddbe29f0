// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestUnregisterBroker(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	const name = "kafka_unregister_broker"
	h, absent := newHarness(t), values{"broker_id": 99}
	all := set(t, invoke, name, "*")
	h.grant(append(all, "DESCRIBE on Cluster")...) // ALTER includes it

	_, said := h.Invoke(name, absent)
	said.OneWarning(t).Expect(t, "Broker 99 is not registered")

	for _, missing := range all {
		h.Cluster.Revoke(t, h.user, missing)
		_, said = h.Invoke(name, absent)
		said.One(t).Expect(t, "Grant "+missing)
		h.grant(missing)
	}

	topic := h.Cluster.UniqueTopic(t, 1, 3)
	deny := kadm.NewACLs().Deny("User:" + h.user).Topics(topic).ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDescribe)
	if created, err := h.Cluster.Admin(t).CreateACLs(t.Context(), deny); err != nil || created[0].Err != nil {
		t.Fatal(created, err)
	}
	h.grant(onTopic("READ", topic)) // brokers that show this ACL also have the one before

	h.Requests.Reset()
	_, said = h.Invoke(name, absent)
	said.One(t).Expect(t, "cannot prove", onTopic("DESCRIBE", topic))
	h.untouched()
}

func TestWaitWarnsOfHiddenTopics(t *testing.T) {
	h := newHarness(t)
	h.grant("DESCRIBE on Cluster")

	_, said := h.Invoke("kafka_wait_for_reassignments", values{"until": "in_sync", "timeout": "2m"})
	said.OneWarning(t).Expect(t, "Hidden topics may be out of sync", onTopic("DESCRIBE", "*"))
}
