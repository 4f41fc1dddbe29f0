// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"fmt"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	electLeaders    = "kafka_elect_leaders"
	keyMetadata     = 3
	keyElectLeaders = 43
)

// After the action, all brokers show the preferred leader. Partitions that have it need no request.
func TestElectLeaders(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	topic, other := h.topicLedBySecond(), h.topicLedBySecond()

	messages, diags := h.Invoke(electLeaders, values{"topics": []string{topic}})
	diags.None(t)
	expectMessage(t, messages, "Elected the preferred leaders of 1 partition")
	for _, broker := range h.Cluster.Brokers() {
		if p, err := h.partition(t.Context(), broker.ID, topic); err != nil || p.Leader != 2 {
			t.Errorf("Broker %d shows the leader %d (%v), want 2", broker.ID, p.Leader, err)
		}
	}
	asked := map[int]bool{}
	for _, r := range h.Requests.Requests() {
		switch r.Key {
		case keyElectLeaders:
			clear(asked)
		case keyMetadata:
			asked[r.Broker] = true
		}
	}
	if len(asked) != len(h.Cluster.Brokers()) {
		t.Errorf("After the election, only the brokers %v were asked for the leader", asked)
	}
	if p, err := h.partition(t.Context(), 1, other); err != nil || p.Leader != 1 {
		t.Errorf("The leader of a topic that is not selected is %d (%v)", p.Leader, err)
	}

	_, diags = h.Invoke(electLeaders, values{"topics": []string{topic}})
	diags.None(t)
	if n := h.Requests.Count(keyElectLeaders); n != 1 {
		t.Errorf("%d elections, want one:\n%s", n, h.Requests)
	}
}

func TestElectLeadersOfInvalidTopics(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	_, diags := h.Invoke(electLeaders, values{"topics": []string{"a/b"}})
	if d := diags.One(t); d.Path != `topics["a/b"]` || !d.Contains("not a valid topic name") {
		t.Errorf("An invalid name: %s", d)
	}
	missing := testbed.UniqueName(t)
	_, diags = h.Invoke(electLeaders, values{"topics": []string{h.topic(1), missing}})
	if d := diags.One(t); d.Path != fmt.Sprintf("topics[%q]", missing) || !d.Contains("does not exist") {
		t.Errorf("A missing topic: %s", d)
	}
	_, diags = h.Invoke(electLeaders, values{"topics": []string{}})
	diags.None(t)
	if n := h.Requests.Count(keyElectLeaders); n != 0 {
		t.Errorf("%d elections, want none", n)
	}
}
