// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	cancelReassignment = "kafka_cancel_reassignment"
	keyReassign        = 45

	throttledLeaders   = "leader.replication.throttled.replicas"
	throttledFollowers = "follower.replication.throttled.replicas"
	leaderRate         = "leader.replication.throttled.rate"
)

// isMoving reports whether the topic is being reassigned.
func (h harness) isMoving(topic string) bool {
	h.t.Helper()
	moving, err := h.admin.ListPartitionReassignments(h.t.Context(), kadm.TopicsSet{topic: {0: {}}})
	if err != nil {
		h.t.Fatal(err)
	}
	return len(moving[topic]) > 0
}

// expectReplicas fails the test unless the partition has these replicas and is not being reassigned.
func (h harness) expectReplicas(topic string, want ...int32) {
	h.t.Helper()
	if p, err := h.partition(h.t.Context(), 1, topic); err != nil || !slices.Equal(p.Replicas, want) || h.isMoving(topic) {
		h.t.Errorf("%s has the replicas %v (%v), moving: %t, want %v", topic, p.Replicas, err, h.isMoving(topic), want)
	}
}

// Broker 3 is down, so reassignments to it do not end. The tests run one after the other.
func TestActionsWithABrokerDown(t *testing.T) {
	h := newHarness(t, testbed.Own(t, testbed.Options{}))
	ledByThree, onlyOnThree := h.topic(3, 1), h.topic(3)
	if err := h.Cluster.Stop(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	h.WaitFor("another leader", func(ctx context.Context) error {
		if p, err := h.partition(ctx, 1, ledByThree); err != nil || p.Leader != 1 {
			return fmt.Errorf("the leader is %d: %w", p.Leader, err)
		}
		return nil
	})
	run := func(name string, test func(h harness)) {
		t.Run(name, func(t *testing.T) {
			h := h
			h.t, h.Harness = t, h.For(t)
			test(h)
		})
	}
	run("cancel", cancelOneTopic)
	run("cancel all", cancelAllTopics)
	run("hidden throttle", cancelWithoutDescribeConfigs)
	run("interrupt", interruptCancellation)
	run("last replica in sync", func(h harness) { keepLastReplica(h, onlyOnThree) })
	run("elect", func(h harness) { electAll(h, ledByThree) })
}

// A cancellation restores the former replicas and removes the throttle of the reassignment. Other
// topics, and a rate that another tool has set, stay as they are.
func cancelOneTopic(h harness) {
	topic, other := h.topic(1, 2), h.topic(1, 2)
	throttle := acctest.Change{throttledLeaders: "0:1,0:2", throttledFollowers: "0:2"}
	for _, name := range []string{topic, other} {
		h.reassign(name, 3, 1)
		h.ChangeConfigs(acctest.Topic(name), throttle)
	}
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{leaderRate: "5000000"})
	defer h.ChangeConfigs(acctest.Broker(1), acctest.Change{leaderRate: nil})

	messages, diags := h.Invoke(cancelReassignment, values{"topics": []string{topic}})
	diags.NoErrors(h.t)
	diags.Expect(h.t, "Broker 1 has a leader.replication.throttled.rate of 5.0 MB/s (5000000 bytes per second). It stays")
	expectMessage(h.t, messages, fmt.Sprintf("Cancelled the reassignments of partitions [0] of topic %q", topic))
	h.expectReplicas(topic, 1, 2)
	h.ExpectConfigs(acctest.Topic(topic), map[string]string{})
	h.ExpectConfigs(acctest.Topic(other), map[string]string{throttledLeaders: "0:1,0:2", throttledFollowers: "0:2"})
	if !h.isMoving(other) {
		h.t.Error("The reassignment of a topic that is not selected was cancelled")
	}
	_, diags = h.Invoke(cancelReassignment, values{"topics": []string{other}})
	diags.NoErrors(h.t)
}

// Without topics, all reassignments are cancelled. The configured rates are those of this provider.
func cancelAllTopics(h harness) {
	topics := []string{h.topic(1, 2), h.topic(2, 1), h.topic(1)}
	for _, name := range topics {
		h.reassign(name, 1, 3)
	}
	h.ChangeConfigs(acctest.Topic(topics[0]), acctest.Change{throttledLeaders: "0:1,0:2"})
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{leaderRate: "5000000"})
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": 5_000_000}
	_, diags := h.Invoke(cancelReassignment, nil)
	diags.None(h.t)
	h.ExpectConfigs(acctest.Topic(topics[0]), map[string]string{})
	h.ExpectConfigs(acctest.Broker(2), map[string]string{})
	for _, name := range topics {
		if h.isMoving(name) {
			h.t.Errorf("%s is still being reassigned", name)
		}
	}
	messages, diags := h.Invoke(cancelReassignment, nil)
	diags.None(h.t)
	expectMessage(h.t, messages, "No reassignment is in progress")
}

// A principal that may not read configs cannot remove a throttle. Warnings name the topic and the
// brokers that may still have one.
func cancelWithoutDescribeConfigs(h harness) {
	topic := h.topic(1, 2)
	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{throttledLeaders: "0:1,0:2"})
	h.reassign(topic, 1, 3)
	defer h.Requests.Intercept(func(r testbed.Request) testbed.Verdict {
		if r.Key != int16(kmsg.DescribeConfigs) {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(answer kmsg.Response) {
			for i := range answer.(*kmsg.DescribeConfigsResponse).Resources {
				resource := &answer.(*kmsg.DescribeConfigsResponse).Resources[i]
				resource.Configs, resource.ErrorCode = nil, kerr.ClusterAuthorizationFailed.Code
				if resource.ResourceType == kmsg.ConfigResourceTypeTopic {
					resource.ErrorCode = kerr.TopicAuthorizationFailed.Code
				}
			}
		})
	})()
	_, diags := h.Invoke(cancelReassignment, values{"topics": []string{topic}})
	diags.NoErrors(h.t)
	diags.Expect(h.t, fmt.Sprintf("whether topic %q still has throttled replicas", topic), fmt.Sprintf("DESCRIBE_CONFIGS on Topic %q", topic),
		"Broker 1 may still have a replication throttle rate", "Broker 2 may still", "DESCRIBE_CONFIGS on Cluster")
	h.ExpectConfigs(acctest.Topic(topic), map[string]string{throttledLeaders: "0:1,0:2"})
}

// An interrupted action completes the topics that it has begun, with their throttles, and names the
// others.
func interruptCancellation(h harness) {
	const topics = 15
	var names []string
	for range topics {
		name := h.topic(1, 2)
		h.ChangeConfigs(acctest.Topic(name), acctest.Change{throttledLeaders: "0:1"})
		h.reassign(name, 1, 3)
		names = append(names, name)
	}
	ctx, interrupt := context.WithCancel(h.t.Context())
	defer interrupt()
	h.Context = ctx
	stop := h.Requests.Intercept(func(r testbed.Request) testbed.Verdict {
		if r.Key == keyReassign {
			interrupt()
		}
		return testbed.Verdict{}
	})
	_, diags := h.Invoke(cancelReassignment, values{"topics": names})
	stop()
	h.Context = nil
	diags.One(h.t).Expect(h.t, "The action was interrupted after", "of 15 topics", "continue")
	moving := 0
	for _, name := range names {
		if h.isMoving(name) {
			moving++
			continue
		}
		h.ExpectConfigs(acctest.Topic(name), map[string]string{})
	}
	if moving < 5 || moving == topics {
		h.t.Errorf("%d of %d topics are still being reassigned", moving, topics)
	}
	_, diags = h.Invoke(cancelReassignment, values{"topics": names})
	diags.None(h.t)
}

// A cancellation that would leave a partition without a leader is not made.
func keepLastReplica(h harness, onlyOnThree string) {
	h.reassign(onlyOnThree, 1)
	_, diags := h.Invoke(cancelReassignment, values{"topics": []string{onlyOnThree}})
	diags.One(h.t).Expect(h.t, onlyOnThree, "none of its former replicas [3] is alive and in sync", "They continue in Kafka")
	if !h.isMoving(onlyOnThree) {
		h.t.Error("The reassignment was cancelled")
	}
	for _, r := range h.Requests.RequestsOf(keyReassign) {
		for _, topic := range r.Body.(*kmsg.AlterPartitionAssignmentsRequest).Topics {
			if topic.Topic == onlyOnThree {
				h.t.Errorf("A cancellation was sent: %s", r)
			}
		}
	}
}

// Without topics, all partitions are elected. A warning names those whose preferred leader is down.
func electAll(h harness, ledByThree string) {
	other := h.topicLedBySecond()
	_, diags := h.Invoke(electLeaders, nil)
	diags.NoErrors(h.t)
	diags.Warning(h.t, "Broker 3 cannot lead its partitions").Expect(h.t, "1 partition: "+ledByThree+"-0", "down, or its replicas are not in sync, for example during a reassignment", "Start the broker")
	if p, err := h.partition(h.t.Context(), 1, other); err != nil || p.Leader != 2 {
		h.t.Errorf("The leader is %d (%v), want 2", p.Leader, err)
	}
}
