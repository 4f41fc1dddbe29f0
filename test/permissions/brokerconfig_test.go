// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// These configs do not affect the tests. The cluster default uses a different one, because a config
// of a broker would override it.
const (
	jitter       = "log.roll.jitter.ms"
	flushDefault = "log.flush.interval.messages"
)

// ofBrokers are the entities of kafka_broker_config. Both need permissions on the cluster.
var ofBrokers = map[string]struct {
	id      string
	declare func(value string) values
}{
	"one broker": {"2", func(value string) values { return values{"broker_id": 2, "config": configs{jitter: value}} }},
	"cluster default": {"default", func(value string) values {
		return values{"cluster_default": true, "config": configs{flushDefault: value}}
	}},
}

// eachOfBrokers runs a test for both entities, each with its own user and an applied resource.
func eachOfBrokers(t *testing.T, test func(h harness, r *acctest.Resource, id string, declare func(value string) values)) {
	for name, of := range ofBrokers {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			test(h, h.applied(brokerConfig, of.declare("7000")), of.id, of.declare)
		})
	}
}

// A user that can only describe can plan. One warning names the permission that apply needs.
func TestBrokerConfigDescribeOnly(t *testing.T) {
	eachOfBrokers(t, func(h harness, r *acctest.Resource, _ string, declare func(string) values) {
		h.grant("DESCRIBE_CONFIGS on Cluster")
		p := h.Plan(r, declare("8000"))
		if p.Action != acctest.Update {
			h.t.Fatalf("The plan is a %s:\n%s", p.Action, p.Diagnostics)
		}
		p.Diagnostics.OneWarning(h.t).Expect(h.t, "Kafka did not validate this plan", "ALTER_CONFIGS on Cluster", "only the apply needs")
		h.Empty(r, declare("7000"))
		h.untouched()
	})
}

// Topics and brokers need different permissions, and a plan that lacks both has one warning.
func TestDescribeOnlyOfTopicsAndBrokers(t *testing.T) {
	h := newHarness(t)
	h.grant("DESCRIBE_CONFIGS on Cluster")
	w := h.Walk()
	said := map[string]acctest.Diagnostics{}
	for range 2 {
		topic := h.Cluster.UniqueTopic(t, 1, 1)
		h.grant(onTopic("DESCRIBE_CONFIGS", topic))
		r := h.applied(topicConfig, ofTopic(topic, configs{"flush.ms": "1000"}))
		said[topicConfig] = append(said[topicConfig], w.Plan(r, ofTopic(topic, configs{"flush.ms": "2000"})).Diagnostics...)
	}
	for _, of := range ofBrokers {
		r := h.applied(brokerConfig, of.declare("7000"))
		said[brokerConfig] = append(said[brokerConfig], w.Plan(r, of.declare("8000")).Diagnostics...)
	}
	said[topicConfig].OneWarning(t).Expect(t, "ALTER_CONFIGS on Topic")
	said[brokerConfig].None(t)
}

// Without DESCRIBE_CONFIGS, refresh and import fail and name it, and the state does not change.
func TestBrokerConfigNotToBeSeen(t *testing.T) {
	eachOfBrokers(t, func(h harness, r *acctest.Resource, id string, declare func(string) values) {
		h.grant("DESCRIBE on Cluster")
		h.keeps(r, func() {
			h.Walk().Refresh(r).One(h.t).Expect(h.t, "missing permission: DESCRIBE_CONFIGS on Cluster", "Grant DESCRIBE_CONFIGS on Cluster")
		})
		fresh := h.Resource(brokerConfig)
		h.Walk().Plan(fresh, declare("7000")).Diagnostics.One(h.t).Expect(h.t, "DESCRIBE_CONFIGS on Cluster")
		h.Walk().Import(fresh, id).One(h.t).Expect(h.t, "DESCRIBE_CONFIGS on Cluster")
		h.untouched()
	})
}

// Without ALTER_CONFIGS, apply fails at once and names it, and neither the state nor the brokers
// change.
func TestBrokerConfigNotToBeAltered(t *testing.T) {
	eachOfBrokers(t, func(h harness, r *acctest.Resource, _ string, declare func(string) values) {
		h.grant("DESCRIBE_CONFIGS on Cluster")
		p := h.Plan(r, declare("8000"))
		h.Requests.Reset()
		h.keeps(r, func() {
			h.ApplyPlan(p).One(h.t).Expect(h.t, "CLUSTER_AUTHORIZATION_FAILED", "missing permission: ALTER_CONFIGS on Cluster")
		})
		if n := len(h.Requests.Writes()); n != 1 {
			h.t.Errorf("A refusal is final, and %d writes were sent:\n%s", n, h.Requests)
		}
		h.admin.Empty(r, declare("7000"))
		h.keeps(r, func() { h.ApplyPlan(h.Plan(r, nil)).One(h.t).Expect(h.t, "ALTER_CONFIGS on Cluster") })
	})
}

// With ALTER_CONFIGS, which includes DESCRIBE_CONFIGS, there are no warnings.
func TestBrokerConfigFullRights(t *testing.T) {
	eachOfBrokers(t, func(h harness, r *acctest.Resource, id string, declare func(string) values) {
		h.admin.Destroy(r)
		h.grant("ALTER_CONFIGS on Cluster")
		if said := h.Apply(r, declare("8000")); len(said) > 0 {
			h.t.Errorf("It says:\n%s", said)
		}
		h.Empty(r, declare("8000"))
		h.Walk().Import(h.Resource(brokerConfig), id).None(h.t)
		if said := h.Destroy(r); len(said) > 0 {
			h.t.Errorf("It says:\n%s", said)
		}
	})
}
