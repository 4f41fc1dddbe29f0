// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type values = acctest.Values

func TestMain(m *testing.M) { testbed.Main(m) }

// harness adds the replicas and leaders of topics with one partition.
type harness struct {
	*acctest.Harness
	t     testing.TB
	admin *kadm.Client
}

func newHarness(t testing.TB, cluster *testbed.Cluster) harness {
	t.Helper()
	return harness{acctest.NewHarness(t, cluster), t, cluster.Admin(t)}
}

// topic creates a topic with these replicas, led by the first one.
func (h harness) topic(replicas ...int32) string {
	h.t.Helper()
	name := testbed.UniqueName(h.t)
	request := kmsg.NewPtrCreateTopicsRequest()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, -1, -1
	topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}}
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(h.t.Context(), h.Client)
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil {
		h.t.Fatalf("Create topic %s: %v", name, err)
	}
	h.t.Cleanup(func() { _, _ = h.admin.DeleteTopic(context.Background(), name) })
	h.Cluster.WaitTopic(h.t, name, 1)
	return name
}

// reassign submits new replicas without the provider.
func (h harness) reassign(topic string, replicas ...int32) {
	h.t.Helper()
	var request kadm.AlterPartitionAssignmentsReq
	request.Assign(topic, 0, replicas)
	responses, err := h.admin.AlterPartitionAssignments(h.t.Context(), request)
	if err == nil {
		err = responses.Error()
	}
	if err != nil {
		h.t.Fatalf("Reassign %s to %v: %v", topic, replicas, err)
	}
}

// topicLedBySecond creates a topic that broker 2 should lead, and that broker 1 leads.
func (h harness) topicLedBySecond() string {
	h.t.Helper()
	name := h.topic(1, 2)
	h.reassign(name, 2, 1) // a new order does not change the leader
	h.WaitFor("the new order", func(ctx context.Context) error {
		if p, err := h.partition(ctx, 1, name); err != nil || p.Replicas[0] != 2 || p.Leader != 1 {
			return fmt.Errorf("the partition is %+v: %w", p, err)
		}
		return nil
	})
	return name
}

// partition returns the partition as one broker shows it.
func (h harness) partition(ctx context.Context, broker int, topic string) (kmsg.MetadataResponseTopicPartition, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	response, err := request.RequestWith(ctx, h.Client.Broker(broker))
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil {
		return kmsg.MetadataResponseTopicPartition{}, err
	}
	return response.Topics[0].Partitions[0], nil
}

// expectMessage fails the test unless one of the progress messages contains the text.
func expectMessage(t testing.TB, messages []string, text string) {
	t.Helper()
	if !slices.ContainsFunc(messages, func(m string) bool { return strings.Contains(m, text) }) {
		t.Errorf("No message contains %q: %q", text, messages)
	}
}
