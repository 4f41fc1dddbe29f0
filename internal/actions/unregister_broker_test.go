// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	unregisterBroker = "kafka_unregister_broker"
	absentBroker     = 99
)

// editResponses changes the responses of brokers. No write reaches the shared cluster, even if a check fails.
func (h harness) editResponses(edit func(broker int, response kmsg.Response)) {
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		switch {
		case q.IsWrite():
			return testbed.Answer(q.Body.ResponseKind())
		case q.Key == kmsg.ApiVersions.Int16():
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) { edit(q.Broker, response) })
	})
}

// editPartition changes partition 0 of a topic in the metadata of one broker.
func (h harness) editPartition(at int, topic string, edit func(*kmsg.MetadataResponseTopicPartition)) {
	h.editResponses(func(broker int, response kmsg.Response) {
		if metadata, ok := response.(*kmsg.MetadataResponse); ok && broker == at {
			for _, t := range metadata.Topics {
				if *t.Topic == topic {
					edit(&t.Partitions[0])
				}
			}
		}
	})
}

// expectNotUnregistered fails the test unless the plan warns, and the action fails without a write.
func (h harness) expectNotUnregistered(id int, says ...string) {
	h.t.Helper()
	config := values{"broker_id": id}
	h.Walk().PlanAction(unregisterBroker, config).OneWarning(h.t).Expect(h.t, says...)

	_, diags := h.ApplyWalk().Invoke(unregisterBroker, config)
	diags.One(h.t).Expect(h.t, append(says, "Nothing was changed")...)
	h.ExpectNoWrites()
}

func TestUnregisterAsksEveryBroker(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	topic := newHarness(t, testbed.Shared(t)).topic(1)
	for broker := 1; broker <= 3; broker++ {
		h := newHarness(t, testbed.Shared(t))
		h.editPartition(broker, topic, func(p *kmsg.MetadataResponseTopicPartition) { p.Replicas = []int32{1, absentBroker} })
		h.expectNotUnregistered(absentBroker, "has 1 replica: "+topic+"-0")
	}
}

func TestUnregisterRejectsAFencedBrokerThatRuns(t *testing.T) {
	testbed.Needs(t, testbed.FencedBrokers)
	h := newHarness(t, testbed.Shared(t))
	h.editResponses(func(_ int, response kmsg.Response) {
		switch r := response.(type) {
		case *kmsg.DescribeClusterResponse:
			for i, b := range r.Brokers {
				r.Brokers[i].IsFenced = b.NodeID == 3
			}
		case *kmsg.MetadataResponse:
			r.Topics = nil
			r.Brokers = slices.DeleteFunc(r.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == 3 })
		}
	})
	h.expectNotUnregistered(3, "is fenced, but still running at "+h.Requests.Address(3))
}

func TestUnregisterWarnsOfAnUnknownBroker(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	_, diags := newHarness(t, testbed.Shared(t)).Invoke(unregisterBroker, values{"broker_id": absentBroker})
	diags.OneWarning(t).Expect(t, "Broker 99 is not registered", "check broker_id")
}

func TestUnregisterNeedsAnID(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	for _, config := range []values{nil, {}, {"broker_id": -1}} {
		_, diags := h.ApplyWalk().Invoke(unregisterBroker, config)
		diags.One(t).Expect(t, "broker_id")
	}
	h.ExpectNoWrites()
}

func TestUnregisterNamesTheKafkaThatHasIt(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	h.Requests.Imitate(platformprofile.EventHubs)
	h.Walk().PlanAction(unregisterBroker, values{"broker_id": absentBroker}).One(t).Expect(t, "UnregisterBroker", "Kafka 3.3 or later with KRaft")
}
