// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestSavedDemotionCopiesNoNewTopic(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("a", 6, 1, 2, 3)
	r, demoted := h.Create(typeName, values{}), values{"demoted": []any{2}}

	p := h.Plan(r, demoted)
	p.Diagnostics.Expect(t, "No replica is copied")
	h.Cluster.Produce(t, h.topic("b", 3, 1), 3, partitionBytes)

	h.applyWithoutCopies(p, 2)
	h.Plan(r, demoted).Diagnostics.Expect(t, "Apply copies")
}

// applyWithoutCopies applies a plan that demotes a broker, after the cluster has become uneven.
func (h harness) applyWithoutCopies(p *acctest.Plan, demoted int32) {
	h.t.Helper()
	before := h.spread()

	said := h.ApplyPlan(p)
	said.NoErrors(h.t)
	said.Warning(h.t, "The balance needs another apply")
	if after := h.spread(); after.CopiesSince(before) > 0 || after.Leaders[demoted] > 0 {
		h.t.Errorf("The replicas were %v and are %v, with the leaders %v", before.Lists, after.Lists, after.Leaders)
	}
}

func TestTopicThatRefillsAnEmptiedBroker(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	topic := h.topic("a", 4, 1, 2)
	resources := []*acctest.Resource{
		h.Create(typeName, values{"brokers_to_empty": []any{3}}),
		h.Create("kafka_topic_assignment", values{"topic": topic, "replication_factor": 2}),
	}
	configs := []values{{"brokers_to_empty": []any{3}}, {"topic": topic, "replication_factor": 3}}

	for _, order := range [][]int{{0, 1}, {1, 0}} {
		walk := h.Walk()
		var said acctest.Diagnostics
		for _, i := range order {
			walk.Refresh(resources[i]).NoErrors(t)
			said = append(said, walk.Plan(resources[i], configs[i]).Diagnostics...)
		}

		said.NoErrors(t)
		said.Expect(t, "brokers_to_empty")
	}
}

// Broker 4 dies while it gets replicas. Later it comes back between a plan and its apply.
func loseTarget(h harness) {
	topic := h.topic("a", 4, 1, 2)
	h.Cluster.Produce(h.t, topic, 4, partitionBytes)
	r := h.Create(typeName, values{"cordoned": []any{3, 4}})

	h.interrupt(r, values{"cordoned": []any{3}}, topic)
	h.Cluster.TakeDown(h.t, 4)

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": fast, "stall_timeout": "10s"}
	emptied := values{"cordoned": []any{3}, "brokers_to_empty": []any{4}}
	h.Apply(r, emptied)
	h.expectSpread(counts{1: 4, 2: 4}, nil)
	h.expectNoChanges(r, emptied)

	demoted := values{"cordoned": []any{3}, "demoted": []any{2}}
	p := h.Plan(r, demoted)
	p.Diagnostics.Expect(h.t, "No replica is copied")
	h.Cluster.Repair(h.t, 4)
	h.applyWithoutCopies(p, 2)

	h.Apply(r, demoted)
	if replicas := h.spread().Replicas; replicas[4] == 0 {
		h.t.Errorf("After the next apply, the replicas are %v", replicas)
	}
	h.expectNoThrottle(topic)
}

// Another tool moves a partition slowly. The balance has no work at first, and then moves of its own.
func keepOtherThrottle(h harness) {
	const rate = 20_000
	other := h.topic("other", 1, 1)
	h.Cluster.Produce(h.t, other, 1, 2*partitionBytes)
	h.topic("small", 1, 3)

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": fast}
	r := h.Create(typeName, values{})
	h.moveWithThrottle(other, 0, 1, 2, rate)
	h.expectNoChanges(r, values{})

	h.Apply(r, values{"brokers_to_empty": []any{3}})
	if replicas := h.spread().Replicas; replicas[3] > 0 {
		h.t.Errorf("The replicas are %v", replicas)
	}
	for entity, configs := range throttleOf(other, 0, 1, 2, rate) {
		h.ExpectConfigs(entity, configs)
	}

	h.Cluster.DeleteTopic(h.t, other)
	h.ResetBrokerConfigs()
}

// Another tool moves the only partition off broker 3. The first apply waits for that, and leaves the tool's rate.
func awaitOtherTool(h harness) {
	const rate = 300_000
	topic := h.topic("other", 1, 3)
	h.Cluster.Produce(h.t, topic, 1, 2*partitionBytes)
	h.moveWithThrottle(topic, 0, 3, 1, rate)

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": fast}
	r, emptied := h.Resource(typeName), values{"brokers_to_empty": []any{3}}
	h.Apply(r, emptied).Expect(h.t, "Apply waits for 1 reassignment", "leaves their throttle")

	if replicas := h.spread().Replicas; replicas[3] > 0 {
		h.t.Errorf("The replicas are %v", replicas)
	}
	for _, id := range []int{1, 3} {
		h.ExpectConfigs(acctest.Broker(id), throttleOf(topic, 0, 3, 1, rate)[acctest.Broker(id)])
	}
	h.expectNoChanges(r, emptied)
	h.ResetBrokerConfigs()
}
