// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const assignmentType = "kafka_topic_assignment"

// lists are the replicas of the partitions from 0 on.
type lists = [][]int32

type partition = kmsg.MetadataResponseTopicPartition

var moveCases = []testCase{
	{name: "declared lists", run: declaredListsAreApplied, needs: reassignments, instead: movesAreRejected},
	{name: "more and fewer replicas", run: factorChanges, needs: reassignments, instead: movesAreRejected},
}

var unhealthyCases = []testCase{
	{name: "a stopped broker", run: withStoppedBroker, needs: reassignments, instead: movesAreRejected},
	{name: "a replica out of sync", run: withReplicaOutOfSync, needs: reassignments, instead: movesAreRejected},
	{name: "what the controller completes", run: planKnowsTheController, needs: reassignments, instead: movesAreRejected},
}

// declaredListsAreApplied copies records with a throttle, while a producer writes.
func declaredListsAreApplied(h *harness) {
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 50_000_000}
	topic, target := h.Cluster.AssignedTopic(h, lists{{1, 2}, {1, 2}, {2, 1}}...), lists{{3, 1}, {2, 1}, {2, 1}}
	h.Cluster.Produce(h, topic, 3, 1<<20)
	producer := h.Cluster.StartProducer(h, topic, 3)

	r := h.Resource(assignmentType)
	h.Apply(r, withLists(topic, target))
	h.expectPartitions(topic, func(p partition) bool {
		want := target[p.Partition]
		return slices.Equal(p.Replicas, want) && p.Leader == want[0] && len(p.ISR) == len(want)
	})
	h.Empty(r, withLists(topic, target))
	producer.ExpectNoLoss(h)

	if !h.wrote(kmsg.IncrementalAlterConfigs) {
		h.Errorf("The apply set no throttle:\n%s", h.Requests)
	}
	for _, e := range []acctest.Entity{acctest.Topic(topic), acctest.Broker(1), acctest.Broker(2), acctest.Broker(3)} {
		h.ExpectConfigs(e, configs{})
	}
}

func factorChanges(h *harness) {
	topic := h.Cluster.AssignedTopic(h, lists{{1}, {2}, {3}}...)
	producer := h.Cluster.StartProducer(h, topic, 3)

	r := h.Resource(assignmentType)
	for _, factor := range []int{3, 2} {
		h.Apply(r, withFactor(topic, factor))
		h.expectPartitions(topic, func(p partition) bool { return len(p.Replicas) == factor && len(p.ISR) == factor })
		h.Empty(r, withFactor(topic, factor))
	}
	producer.ExpectNoLoss(h)
}

func movesAreRejected(h *harness) {
	topic := h.Cluster.AssignedTopic(h, lists{{1, 2}}...)
	h.Plan(h.Resource(assignmentType), withFactor(topic, 3)).Diagnostics.One(h).Expect(h, "cannot move replicas", "2.4")
	h.ExpectNoWrites()
}

func withStoppedBroker(h *harness) {
	keepsHealthyReplicas(h, "broker 3 is down", func() { h.Cluster.TakeDown(h.T, 3) })
}

func withReplicaOutOfSync(h *harness) {
	keepsHealthyReplicas(h, "broker 3 is not in sync", func() { h.Cluster.HoldOutOfSync(h, 3) })
}

// keepsHealthyReplicas goes from three replicas to two, while a fault makes those on broker 3 unhealthy.
// The controller of Kafka 3.7 would delete a healthy replica if the provider asked for it.
func keepsHealthyReplicas(h *harness, reason string, fault func()) {
	h.Provider["reassignment"] = values{"stall_timeout": "1m"} // ends a reassignment that waits for broker 3
	before := lists{{3, 1, 2}, {1, 3, 2}, {2, 1, 3}}
	topic := h.Cluster.AssignedTopic(h, before...)
	producer := h.Cluster.StartProducer(h, topic, 3)
	r := h.Create(assignmentType, withFactor(topic, 3))
	saved := h.updates(r.Copy(), withFactor(topic, 2))

	defer h.Cluster.Repair(h, 3)
	fault()
	h.Cluster.WaitOutOfSync(h, 3, topic)

	// The saved plan keeps broker 3 for some partitions, and deletes nothing.
	h.ApplyPlan(saved).Errors().Expect(h, "unhealthy_replica", reason)
	if h.wrote(kmsg.AlterPartitionAssignments) {
		h.Fatalf("The saved plan has submitted a reassignment:\n%s", h.Requests)
	}

	declared := withLists(topic, lists{{1, 2}, {1, 3}, {2, 1}})
	h.Plan(r.Copy(), declared).Diagnostics.One(h).Expect(h, "unhealthy_replica", reason, "[1]")
	h.expectPartitions(topic, func(p partition) bool { return slices.Equal(p.Replicas, before[p.Partition]) })

	h.Apply(r, withFactor(topic, 2))
	h.expectPartitions(topic, func(p partition) bool {
		return len(p.Replicas) == 2 && !slices.Contains(p.Replicas, 3) && len(p.ISR) == 2
	})
	producer.ExpectNoLoss(h)
}

// planKnowsTheController replaces a healthy replica next to one whose broker is down. That costs no
// copy, but some controllers wait for the broker. The plan must fail on exactly those.
func planKnowsTheController(h *harness) {
	h.Provider["reassignment"] = values{"stall_timeout": "1m"}
	topic, target := h.Cluster.AssignedTopic(h, lists{{1, 3}}...), lists{{2, 3}}
	defer h.Cluster.Repair(h, 3)
	h.Cluster.TakeDown(h.T, 3)
	h.Cluster.WaitOutOfSync(h, 3, topic)

	plan := h.Plan(h.Resource(assignmentType), withLists(topic, target))
	if len(plan.Diagnostics.Errors()) == 0 {
		h.Log("The controller completes the reassignment")
		h.ApplyPlan(plan).NoErrors(h)
		h.expectPartitions(topic, func(p partition) bool { return slices.Equal(p.Replicas, target[0]) })
		return
	}

	h.Log("The controller waits for broker 3")
	plan.Diagnostics.One(h).Expect(h, "unhealthy_replica", "broker 3 is down")
	var request kadm.AlterPartitionAssignmentsReq
	request.Assign(topic, 0, target[0])
	if _, err := kadm.NewClient(h.Client).AlterPartitionAssignments(h.Context(), request); err != nil {
		h.Fatal(err)
	}

	h.expectPartitions(topic, func(p partition) bool { return slices.Contains(p.ISR, 2) })
	h.Cluster.UniqueTopic(h, 1, 1) // the controller handles its events in order
	h.expectPartitions(topic, func(p partition) bool { return len(p.Replicas) == 3 })
}

func withFactor(topic string, factor int) values {
	return values{"topic": topic, "replication_factor": factor}
}

func withLists(topic string, replicas lists) values {
	assignment := values{}
	for i, list := range replicas {
		assignment[strconv.Itoa(i)] = list
	}
	return values{"topic": topic, "assignment": assignment}
}

// wrote reports whether the provider has sent a write of this kind.
func (h *harness) wrote(key kmsg.Key) bool {
	for _, q := range h.Requests.Writes() {
		if q.Key == key.Int16() {
			return true
		}
	}
	return false
}

// expectPartitions waits until all partitions of a topic are as expected.
func (h *harness) expectPartitions(topic string, isExpected func(partition) bool) {
	h.Helper()
	h.WaitFor("the partitions of topic "+topic, func(ctx context.Context) error {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
		response, err := request.RequestWith(ctx, h.Client.Broker(1)) // no case stops it
		if err != nil {
			return err
		}
		if len(response.Topics[0].Partitions) == 0 {
			return fmt.Errorf("error code %d", response.Topics[0].ErrorCode)
		}

		for _, p := range response.Topics[0].Partitions {
			if !isExpected(p) {
				return fmt.Errorf("partition %d has leader %d, replicas %v and %v in sync", p.Partition, p.Leader, p.Replicas, p.ISR)
			}
		}
		return nil
	})
}
