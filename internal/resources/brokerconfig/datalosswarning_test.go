// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const week = "7 days" // the default retention of brokers

// oldTopic returns a topic on all brokers with records that Kafka's default retention deletes. A new one keeps their
// segment. The provider sees no other topic.
func (h harness) oldTopic() string {
	topic := h.topicOn(1, 2, 3)
	h.Requests.Imitate(testbed.OnlyTopics(topic))
	old, recent := &kgo.Record{Topic: topic, Key: []byte("old"), Timestamp: time.Now().Add(-tenDays)}, &kgo.Record{Topic: topic, Key: []byte("new")}
	if err := h.Cluster.Client(h.t).ProduceSync(h.t.Context(), old, recent).FirstErr(); err != nil {
		h.t.Fatal(err)
	}
	return topic
}

// Topics inherit retention and cleanup from their brokers. A reset or a destroy can also lower
// them.
func TestChangeThatMayDeleteRecordsStops(t *testing.T) {
	for name, c := range map[string]struct {
		before, after any // after is nil for a destroy
		lines         []string
	}{
		"lowered":             {configs{}, configs{"log.retention.ms": "3600000"}, []string{"log.retention.ms: " + week + " -> 1 hour"}},
		"reset":               {configs{"log.retention.ms": "-1"}, configs{}, []string{"log.retention.ms: unlimited -> " + week}},
		"destroyed":           {configs{"log.cleanup.policy": "compact", "log.retention.ms": "-1"}, nil, []string{"log.retention.ms: unlimited -> " + week, "log.cleanup.policy: compact -> delete"}},
		"size":                {configs{}, configs{"log.retention.bytes": "10"}, []string{"log.retention.bytes: unlimited -> 10 B"}},
		"compacted":           {configs{}, configs{"log.cleanup.policy": "compact"}, []string{"log.cleanup.policy: delete -> compact", "rejects new records without a key"}},
		"raised":              {configs{}, configs{"log.retention.ms": "604800001"}, nil},
		"destroyed to longer": {configs{"log.retention.ms": "3600000"}, nil, nil},
		"another config":      {configs{"log.retention.ms": "3600000"}, configs{"log.retention.ms": "3600000", "log.segment.bytes": "104857600"}, nil},
	} {
		for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
			t.Run(name+"/"+entity.String(), func(t *testing.T) {
				h := newHarness(t)
				h.Provider["plan_validation"] = "off" // saves requests: the risk does not depend on them
				r := h.Create(typeName, declare(entity, c.before))
				topic := h.oldTopic()
				var config values
				if c.after != nil {
					config = declare(entity, c.after)
				}
				// The size is so small that it is also a slip of the entity.
				said := h.Accepting("unread_data_loss:"+objectOf(entity)).Plan(r, config).Diagnostics
				if c.lines == nil {
					withoutReturning(said).None(t)
					return
				}
				got := said.Stop(t, "data_loss:"+topic)
				got.Expect(t, "Records of topic \""+topic)
				got.Expect(t, c.lines...)
				if n := strings.Count(got.Detail, " -> "); n != strings.Count(strings.Join(c.lines, ""), " -> ") {
					t.Errorf("%d differences in %q, want those of %q", n, got.Detail, c.lines)
				}
				if entity == acctest.ClusterDefault {
					got.Expect(t, "(broker 1, broker 2, broker 3)")
				}
			})
		}
	}
}

func TestDataLossIgnoresBrokersThatOverrideTheDefault(t *testing.T) {
	h := newHarness(t)
	h.Provider["plan_validation"] = "off"
	loss := "data_loss:" + h.oldTopic()
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": "-1"})
	h.Plan(h.Resource(typeName), ofDefault(configs{"log.retention.ms": "3600000"})).Diagnostics.Stop(t, loss).
		Expect(t, "log.retention.ms: "+week+" -> 1 hour (broker 2, broker 3)")

	said := h.Accepting("overwrite:broker/1").Plan(h.Resource(typeName), ofBroker(1, configs{})).Diagnostics
	said.Warning(t, "Undeclared configs of broker 1")
	said.Stop(t, loss).Expect(t, "log.retention.ms: unlimited -> "+week)
}

func TestDataLossShowsNoSensitiveValue(t *testing.T) {
	h := newHarness(t)
	h.Provider["plan_validation"] = "off"
	topic := h.oldTopic()
	got := h.Plan(h.Resource(typeName), values{"broker_id": 1, "sensitive_config": configs{"log.retention.ms": "3612345"}}).Diagnostics.Stop(t, "data_loss:"+topic)
	got.Expect(t, "log.retention.ms: (sensitive value) -> (sensitive value)")
	if strings.Contains(got.String(), "3612345") {
		t.Errorf("%s", got)
	}
}
