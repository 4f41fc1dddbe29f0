// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestOutageAndLockoutByBrokerConfigs(t *testing.T) {
	h := newHarness(t)

	for key, c := range map[string]struct{ value, risk string }{
		"log.index.size.max.bytes":               {"10", "outage"},
		"log.flush.interval.ms":                  {"-1", "outage"},
		"log.cleaner.io.max.bytes.per.second":    {"50", "outage"},
		"listener.name.external.max.connections": {"1", "outage"},
		"max.connections.per.ip.overrides":       {"127.0.0.1:0", "lockout"},
	} {
		h.Plan(h.Resource(typeName), ofBroker(1, configs{key: c.value})).Diagnostics.One(t).Expect(t, key, "Risk: "+c.risk+":broker/1")
	}

	h.Plan(h.Resource(typeName), ofDefault(configs{"message.max.bytes": "10"})).Diagnostics.One(t).Expect(t, "Risk: outage:broker/default")
	h.Destroy(h.Create(typeName, ofBroker(1, configs{"log.flush.interval.ms": "9000", "log.roll.ms": "3600000"}))).None(t)
}

func TestDefaultIndexBelowThatOfStoredRecords(t *testing.T) {
	h := newHarness(t)
	inherits, overrides := h.Cluster.UniqueTopic(t, 1, 1), testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, overrides, 1, 1, configs{"segment.index.bytes": "10485760"})
	h.Cluster.Produce(t, inherits, 1, 1<<20)
	h.Cluster.Produce(t, overrides, 1, 1<<20)

	said := h.Plan(h.Resource(typeName), ofDefault(configs{"log.index.size.max.bytes": "2048"})).Diagnostics
	said.Errors().Expect(t, "log.index.size.max.bytes", "Risk: outage:"+inherits)
	if strings.Contains(said.String(), overrides) {
		t.Errorf("%s", said)
	}
}

func TestIndexOfOneBrokerConcernsOnlyItsTopics(t *testing.T) {
	h := newHarness(t)
	here, elsewhere := h.Cluster.AssignedTopic(t, []int32{1}), h.Cluster.AssignedTopic(t, []int32{2})

	said := h.Plan(h.Resource(typeName), ofBroker(1, configs{"log.index.size.max.bytes": "2048"})).Diagnostics.String()
	if !strings.Contains(said, here) || strings.Contains(said, elsewhere) {
		t.Errorf("%s", said)
	}
}

func TestRefreshWarnsOfAValueThatStopsTheStart(t *testing.T) {
	h := newHarness(t)
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		r := h.Resource(typeName)
		h.Accepting("outage:"+objectOf(entity)).Apply(r, declare(entity, configs{"log.flush.interval.ms": "-1"}))
		h.WaitFor("the warning", func(context.Context) error {
			if said := h.Walk().Refresh(r).String(); !strings.Contains(said, "keep brokers from starting") {
				return fmt.Errorf("the refresh says %q", said)
			}
			return nil
		})
		h.Destroy(r)
	}
}

func TestOutageByAnInheritedValue(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	ofTopic := h.Create("kafka_topic_config", values{"topic": topic, "config": configs{"max.message.bytes": "2000000"}})
	ofFirst := h.Create(typeName, ofBroker(1, configs{"message.max.bytes": "2000000"}))
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"message.max.bytes": "10"})
	defer h.ResetBrokerConfigs()

	h.Plan(ofFirst, nil).Diagnostics.Stop(t, "outage:broker/1").Expect(t, "Configs of broker 1", "-> 10 B")
	h.Accepting("outage:broker/1").Destroy(ofFirst)
	h.Plan(ofTopic, nil).Diagnostics.Stop(t, "outage:"+topic).Expect(t, "-> 10 B")
	h.Plan(h.Resource("kafka_topic"), values{"name": topic + "-new"}).Diagnostics.Stop(t, "outage:"+topic+"-new")
}

func TestDefaultMinInSyncNamesTheTopicsThatInheritIt(t *testing.T) {
	h := newHarness(t)
	inherits, overrides := h.Cluster.UniqueTopic(t, 1, 1), testbed.UniqueName(t)
	h.Cluster.CreateTopic(t, overrides, 1, 1, configs{minInSyncReplicas: "1"})

	said := h.Plan(h.Resource(typeName), ofDefault(configs{minInSyncReplicas: "2"})).Diagnostics
	if testbed.Has(testbed.EligibleLeaders) { // Kafka sets the cluster default itself
		said = said.BesidesWarning(t, "will be overwritten", minInSyncReplicas)
	}
	note := said.OneWarning(t)
	note.Expect(t, minInSyncReplicas, inherits, "has 1 replica")
	if note.Contains(overrides) || note.Contains("Risk:") {
		t.Errorf("%s", note)
	}
}

// checkMinInSyncAboveThoseInSync needs a topic with three replicas, of which one is down.
func checkMinInSyncAboveThoseInSync(t *testing.T, h *acctest.Harness, topic string) {
	t.Helper()
	producer := h.Cluster.Client(t, kgo.DisableIdempotentWrite(), kgo.RecordRetries(0))
	produce := func(ctx context.Context) error {
		return producer.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
	}
	h.WaitFor("a record to be accepted", produce)

	all := configs{minInSyncReplicas: "3"}
	h.Plan(h.Resource(typeName), ofDefault(all).With("unmanaged_keys", []string{"*"})).Diagnostics.
		Stop(t, "outage:broker/default").Expect(t, topic)
	h.Accepting("outage:"+topic).Apply(h.Resource("kafka_topic_config"), values{"topic": topic, "config": all}).
		Expect(t, "partition 0 has 3 replicas (2 in sync)", "Risk: outage:"+topic)

	h.WaitFor("a record to be rejected", func(ctx context.Context) error {
		if err := produce(ctx); !errors.Is(err, kerr.NotEnoughReplicas) {
			return fmt.Errorf("the result is %w", err)
		}
		return nil
	})
}
