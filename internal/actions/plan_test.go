// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A missing topic is not an error of the plan, because the same apply may create it.
func TestPlanNamesMissingTopics(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	topic, missing := h.topic(1), testbed.UniqueName(t)

	for _, name := range []string{electLeaders, cancelReassignment} {
		h.Walk().PlanAction(name, values{"topics": []string{topic, missing}}).OneWarning(t).Expect(t, missing, "does not exist")
		h.Walk().PlanAction(name, values{"topics": []string{topic}}).None(t)
		h.Walk().PlanAction(name, values{"topics": acctest.Unknown}).None(t)
	}
	h.ExpectNoWrites()
}

// listReassignment lets the brokers seem to move a topic from broker 1 to broker 2. A real reassignment would end at
// once, and the shared brokers must not be throttled.
func (h harness) listReassignment(topic string) {
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != kmsg.ListPartitionReassignments.Int16() {
			return testbed.Forward()
		}
		return testbed.Answer(&kmsg.ListPartitionReassignmentsResponse{Topics: []kmsg.ListPartitionReassignmentsResponseTopic{{
			Topic: topic,
			Partitions: []kmsg.ListPartitionReassignmentsResponseTopicPartition{
				{Replicas: []int32{2, 1}, AddingReplicas: []int32{2}, RemovingReplicas: []int32{1}},
			},
		}}})
	})
}

func TestPlanListsTheReassignmentsToCancel(t *testing.T) {
	h := newHarness(t, testbed.Shared(t))
	topic := h.topic(1)
	h.listReassignment(topic)

	for _, config := range []values{nil, {"topics": []string{topic}}} {
		h.Walk().PlanAction(cancelReassignment, config).OneWarning(t).Expect(t, topic+"-0 stays on [1] instead of [2]")
	}
	h.ExpectNoWrites()
}

func TestPlanFailsIfThePlatformLacksTheRequest(t *testing.T) {
	for name, platform := range map[string]platformprofile.Profile{electLeaders: platformprofile.Redpanda, cancelReassignment: platformprofile.MSKServerless} {
		h := newHarness(t, testbed.Shared(t))
		h.Requests.Imitate(platform)
		h.Walk().PlanAction(name, nil).One(t).Expect(t, "support")
	}

	h := newHarness(t, testbed.Shared(t))
	h.Requests.Imitate(platformprofile.EventHubs)
	h.Walk().PlanAction(waitForReassignments, nil).One(t).Expect(t, "support", "ListPartitionReassignments")
	h.Walk().PlanAction(unregisterBroker, values{"broker_id": absentBroker}).One(t).Expect(t, "support", "UnregisterBroker")
}
