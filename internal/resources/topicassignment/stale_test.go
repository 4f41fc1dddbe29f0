// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// rejectedWhole applies a saved plan, which must fail with these texts before any write.
func (b bench) rejectedWhole(p *acctest.Plan, says ...string) {
	b.t.Helper()
	b.rec.Reset()
	mentions(b.t, b.tf.ApplyPlan(p).One(b.t), append(says, "or its brokers have changed", "Nothing was written", "Plan again")...)
	b.quiet()
}

// Another tool has moved the topic or added partitions since the plan.
func TestPlanIsOutdatedIfTheTopicHasChanged(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}})
	r := b.imported(topic)
	config := values{"topic": topic, "replication_factor": 3}
	p := b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	b.reassign(topic, map[int32][]int32{1: {5, 3}})
	b.has(topic, lists{{1, 2}, {5, 3}})
	b.rejectedWhole(p, topic, "Partition 1 has the replicas [5, 3]", "made from [2, 3]")

	p = b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	if _, err := b.admin.UpdatePartitions(t.Context(), 3, topic); err != nil {
		t.Fatal(err)
	}
	b.cluster.WaitTopic(t, topic, 3)
	b.rejectedWhole(p, topic, "3 partitions", "made from 2")
	b.tf.Apply(r, config)
	b.tf.Empty(r, config)
}

// Another tool has given the topic the planned replicas since the plan. Apply succeeds.
func TestPlanSucceedsIfTheTopicHasItsReplicasAlready(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}})
	r := b.imported(topic)
	want := lists{{1, 3}, {2, 1}}
	p := b.tf.Plan(r, explicit(topic, want))
	b.reassign(topic, map[int32][]int32{1: {2, 1}})
	b.has(topic, lists{{1, 2}, {2, 1}})
	b.rec.Reset()
	b.tf.ApplyPlan(p).NoErrors(t)
	b.sends(map[int32][]int32{0: {1, 3}})
	b.has(topic, want)
}

// The topic was deleted and re-created with the same lists since the plan.
func TestPlanIsOutdatedIfTheTopicWasRecreated(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	replicas := lists{{1, 2}}
	topic := b.topic(replicas)
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, lists{{1, 3}}))
	p.Diagnostics.NoErrors(t)
	b.cluster.DeleteTopic(b.t, topic)
	b.create(topic, replicas)
	b.rejectedWhole(p, topic, "was deleted and re-created")
}

// A broker that gets replicas went down since the plan, or has another rack. Other brokers do not
// matter.
func TestPlanIsOutdatedIfItsBrokersHaveChanged(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}})
	r := b.imported(topic)
	config := explicit(topic, lists{{1, 5}, {2, 3}})
	p := b.tf.Plan(r, config)
	other := b.tf.Plan(r.Copy(), explicit(topic, lists{{1, 3}, {2, 3}}))
	p.Diagnostics.NoErrors(t)
	t.Cleanup(func() { setRacks(t, b.cluster, map[int]string{5: "rack-b"}) })
	b.cluster.TakeDown(t, 5)
	b.rejectedWhole(p, topic, "broker 5", "which is down")
	setRacks(t, b.cluster, map[int]string{5: "another"})
	b.rejectedWhole(p, topic, "broker 5", `was in rack "rack-b" and is in "another"`)
	b.tf.ApplyPlan(other).NoErrors(t)
	b.has(topic, lists{{1, 3}, {2, 3}})
}

// A broker that gets replicas was removed from the cluster since the plan: it was stopped and
// unregistered. Afterwards it is unknown.
func TestPlanIsOutdatedIfItsBrokerWasRemoved(t *testing.T) {
	testbed.Slow(t, "it stops a broker")
	b := newBench(t)
	topic := b.topic(lists{{1, 2}})
	r := b.imported(topic)
	config := explicit(topic, lists{{1, 5}})
	p := b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	b.stopped(5)
	request := kmsg.NewPtrUnregisterBrokerRequest()
	request.BrokerID = 5
	if answer, err := request.RequestWith(t.Context(), b.client); err != nil || answer.ErrorCode != 0 {
		t.Fatalf("Unregister broker 5: %v, %+v", err, answer)
	}
	b.cluster.EachBroker(t, "that broker 5 is gone", func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.NewPtrDescribeClusterRequest()
		request.IncludeFencedBrokers = true // those that are down, but registered
		answer, err := broker.Request(ctx, request)
		if err == nil && len(answer.(*kmsg.DescribeClusterResponse).Brokers) != 4 {
			err = fmt.Errorf("%d brokers", len(answer.(*kmsg.DescribeClusterResponse).Brokers))
		}
		return err
	})
	b.rejectedWhole(p, topic, "broker 5", "was removed from the cluster")
	mentions(t, b.tf.Plan(r, config).Diagnostics.One(t), "Broker 5 does not exist", "[1, 2, 3, 4]")
}
