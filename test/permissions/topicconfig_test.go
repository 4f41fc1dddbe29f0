// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func ofTopic(topic string, config configs) values { return values{"topic": topic, "config": config} }

// A user that can only describe can plan. One warning for all topics names the permission that
// apply needs.
func TestTopicConfigDescribeOnly(t *testing.T) {
	h := newHarness(t)
	topics := []string{h.Cluster.UniqueTopic(t, 1, 1), h.Cluster.UniqueTopic(t, 1, 1)}
	var resources []*acctest.Resource
	for _, topic := range topics {
		resources = append(resources, h.applied(topicConfig, ofTopic(topic, configs{"flush.ms": "1000"})))
		h.grant(onTopic("DESCRIBE_CONFIGS", topic))
	}
	w := h.Walk()
	var said acctest.Diagnostics
	for i, topic := range topics {
		w.Refresh(resources[i]).None(t)
		p := w.Plan(resources[i], ofTopic(topic, configs{"flush.ms": "2000"}))
		if p.Action != acctest.Update {
			t.Fatalf("The plan is a %s:\n%s", p.Action, p.Diagnostics)
		}
		said = append(said, p.Diagnostics...)
	}
	warning := said.OneWarning(t)
	warning.Expect(t, "Kafka did not validate this plan", onTopic("ALTER_CONFIGS", topics[0]), "only the apply needs")
	h.Empty(resources[0], ofTopic(topics[0], configs{"flush.ms": "1000"}))
	h.untouched()
}

// Without DESCRIBE_CONFIGS, refresh and import fail and name it, and the state does not change.
func TestTopicConfigNotToBeSeen(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	r := h.applied(topicConfig, ofTopic(topic, configs{"flush.ms": "1000"}))
	for name, granted := range map[string][]string{"no rights": nil, "may describe the topic": {onTopic("DESCRIBE", topic), "DESCRIBE on Cluster"}} {
		t.Run(name, func(t *testing.T) {
			h := h.For(t)
			if granted != nil {
				h.grant(granted...)
			}
			h.keeps(r, func() {
				h.Walk().Refresh(r).One(t).Expect(t, topic, "missing permission: "+onTopic("DESCRIBE_CONFIGS", topic), "Grant "+onTopic("DESCRIBE_CONFIGS", topic))
			})
			fresh := h.Resource(topicConfig)
			p := h.Walk().Plan(fresh, ofTopic(topic, configs{"flush.ms": "1000"}))
			p.Diagnostics.One(t).Expect(t, topic, onTopic("DESCRIBE_CONFIGS", topic))
			h.Walk().Import(fresh, topic).One(t).Expect(t, topic, onTopic("DESCRIBE_CONFIGS", topic))
			h.untouched()
		})
	}
}

// A missing permission is never reported as a missing topic, nor the other way round.
func TestTopicConfigOfAbsentTopic(t *testing.T) {
	h := newHarness(t)
	topic := testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, topic, 1, 1, nil)
	r := h.applied(topicConfig, ofTopic(topic, configs{"flush.ms": "1000"}))
	h.Cluster.DeleteTopic(t, topic)
	h.keeps(r, func() {
		h.Walk().Refresh(r).One(t).Expect(t, onTopic("DESCRIBE_CONFIGS", topic))
	})
	h.grant(onTopic("DESCRIBE_CONFIGS", topic))
	w := h.Walk()
	w.Refresh(r).None(t)
	if r.Exists() {
		t.Error("The topic is gone and its configs are still in state")
	}
	p := w.Plan(r, ofTopic(topic, configs{"flush.ms": "1000"}))
	p.Diagnostics[:1].OneWarning(t).Expect(t, topic, "does not exist")
	p.Diagnostics[1:].OneWarning(t).Expect(t, "did not validate", onTopic("CREATE", topic), mayValidate)
	if p.Action != acctest.Create {
		t.Errorf("The plan is a %s", p.Action)
	}
	h.untouched()
}

// Without ALTER_CONFIGS, apply fails at once and names it, and neither the state nor the topic
// changes.
func TestTopicConfigNotToBeAltered(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	r := h.applied(topicConfig, ofTopic(topic, configs{"flush.ms": "1000"}))
	h.grant(onTopic("DESCRIBE_CONFIGS", topic))
	p := h.Plan(r, ofTopic(topic, configs{"flush.ms": "2000"}))
	h.Requests.Reset()
	h.keeps(r, func() {
		h.ApplyPlan(p).One(t).Expect(t, topic, "TOPIC_AUTHORIZATION_FAILED", "missing permission: "+onTopic("ALTER_CONFIGS", topic))
	})
	if n := len(h.Requests.Writes()); n != 1 {
		t.Errorf("A refusal is final, and %d writes were sent:\n%s", n, h.Requests)
	}
	h.admin.Empty(r, ofTopic(topic, configs{"flush.ms": "1000"}))
	h.keeps(r, func() {
		h.ApplyPlan(h.Plan(r, nil)).One(t).Expect(t, topic, onTopic("ALTER_CONFIGS", topic))
	})
}

// With ALTER_CONFIGS, which includes DESCRIBE_CONFIGS, there are no warnings.
func TestTopicConfigFullRights(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.grant(onTopic("ALTER_CONFIGS", topic))
	r := h.Resource(topicConfig)
	for _, value := range []string{"1000", "2000"} {
		if said := h.Apply(r, ofTopic(topic, configs{"flush.ms": value})); len(said) > 0 {
			t.Errorf("It says:\n%s", said)
		}
	}
	h.Empty(r, ofTopic(topic, configs{"flush.ms": "2000"}))
	h.Walk().Import(h.Resource(topicConfig), topic).None(t)
	if said := h.Destroy(r); len(said) > 0 {
		t.Errorf("It says:\n%s", said)
	}
}
