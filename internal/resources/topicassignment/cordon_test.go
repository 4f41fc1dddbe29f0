// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// cordon cordons all log directories of a broker until the test ends.
func (b bench) cordon(id int32) {
	b.t.Helper()
	b.setCordon(id, kadm.SetConfig)
	b.t.Cleanup(func() { b.setCordon(id, kadm.DeleteConfig) })
}

// setCordon returns when the next heartbeat of the broker has informed the controller.
func (b bench) setCordon(id int32, op kadm.IncrementalOp) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(b.t.Context()), time.Minute)
	defer cancel()
	responses, err := b.admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: op, Name: "cordoned.log.dirs", Value: new("*")}}, id)
	if err != nil || responses[0].Err != nil {
		b.t.Fatal(responses, err)
	}

	request := kmsg.NewPtrCreateTopicsRequest()
	request.ValidateOnly = true
	request.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: "cordoned", NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{id}}},
	}}
	err = poll.Until(ctx, 50*time.Millisecond, 200*time.Millisecond, func() (bool, error) {
		response, err := request.RequestWith(ctx, b.client)
		return err == nil && (response.Topics[0].ErrorCode != 0) == (op == kadm.SetConfig), err
	})
	if err != nil {
		b.t.Fatal(err)
	}
}

func TestCordonedBrokerGetsNoReplicas(t *testing.T) {
	testbed.Needs(t, testbed.Cordons)
	b := newBench(t)
	topic, resident := b.topic(lists{{1}, {2}, {1}}), b.topic(lists{{3, 1}})
	r, onCordoned := b.imported(topic), b.imported(resident)
	b.cordon(3) // the only broker of its rack, and therefore the first choice

	b.tf.Apply(r, computed(topic, 6, 3))
	created := b.tf.Resource("kafka_topic")
	b.tf.Apply(created, values{
		"name": topic + "-new", "partitions": 3, "replication_factor": 3,
		"placement": values{"racks": "spread"}, "deletion_protection": false,
	})
	for _, resource := range []*acctest.Resource{r, created} {
		if got := listsOf(t, resource.State()["assignment"]); slices.Contains(slices.Concat(got...), 3) {
			t.Errorf("The replicas are %v", got)
		}
	}
	b.tf.Empty(created, values{"name": topic + "-new", "placement": values{"racks": "spread"}, "deletion_protection": false})
	b.tf.Destroy(created)
	mentions(t, b.tf.Plan(r, computed(topic, 6, 5)).Diagnostics.One(t), "Brokers [3] are cordoned")

	t.Log("Replicas may stay on the broker or leave it. Kafka rejects every new list that has it.")
	b.tf.Empty(onCordoned, computed(resident, 1, 2))
	reordered := explicit(resident, lists{{1, 3}})
	for _, config := range []values{reordered, explicit(resident, lists{{3, 1}, {1, 3}}), computed(resident, 1, 3)} {
		mentions(t, b.tf.Plan(onCordoned, config).Diagnostics.One(t), resident, "Broker 3 is cordoned")
	}
	skipped := b.tf.Plan(onCordoned, reordered.With("skip_checks", []any{"cordoned_broker"}))
	mentions(t, b.tf.ApplyPlan(skipped).One(t), "INVALID_REPLICA_ASSIGNMENT", "cordoned.log.dirs")
	b.tf.Apply(onCordoned, values{"topic": resident, "placement": among(1, 2)})

	for _, element := range b.tf.Read("kafka_brokers", values{})["brokers"].([]any) {
		broker := element.(map[string]any)
		dir := broker["log_dirs"].([]any)[0].(map[string]any)
		if want := broker["id"] == int64(3); broker["cordoned"] != want || dir["cordoned"] != want {
			t.Errorf("kafka_brokers has %v", broker)
		}
	}
}

func TestSpaceOfCordonedDirectoriesDoesNotCount(t *testing.T) {
	testbed.Needs(t, testbed.Cordons)
	b := newBench(t)
	topic := b.topic(lists{{1}})
	b.fill(topic, 1)
	b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyDescribeLogDirs || q.Broker != 3 {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			response.(*kmsg.DescribeLogDirsResponse).Dirs = []kmsg.DescribeLogDirsResponseDir{
				{Dir: "/full", TotalBytes: 1 << 40, UsableBytes: 1},
				{Dir: "/cordoned", TotalBytes: 1 << 40, UsableBytes: 1 << 40, IsCordoned: true},
			}
		})
	})
	mentions(t, b.tf.Plan(b.imported(topic), explicit(topic, lists{{3}})).Diagnostics.One(t), "too little disk space")
}

// A broker of Kafka 4.4 that has loaded its cordon from a metadata snapshot does not show it in DescribeLogDirs. The
// proxy imitates that.
func TestCordonThatTheBrokerHides(t *testing.T) {
	testbed.Needs(t, testbed.Cordons)
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.cordon(3)
	defer b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyDescribeLogDirs {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(answer kmsg.Response) { answer.(*kmsg.DescribeLogDirsResponse).Dirs[0].IsCordoned = false })
	})()

	b.rejectedUnlessSkipped(r, explicit(topic, lists{{1, 3}}), "cordoned_broker", "assignment[0]", "Broker 3 is cordoned")
}
