// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestDescribeTopics(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic, absent := cluster.UniqueTopic(t, 3, 2), testbed.UniqueName(t)

	found := client.DescribeTopics(ctx, []string{topic, absent, topic})

	for _, i := range []int{0, 2} {
		d := found[i]
		if d.Err != nil || d.Name != topic || len(d.ID) != 22 || len(d.Partitions) != 3 {
			t.Fatalf("described as %+v", d)
		}
		for p, described := range d.Partitions {
			if described.Partition != int32(p) || len(described.Replicas) != 2 || !slices.Contains(described.Replicas, described.Leader) ||
				len(described.InSyncReplicas) == 0 {
				t.Errorf("partition %d is %+v", p, described)
			}
		}
	}
	if !errors.Is(found[1].Err, ErrUnknownTopic) {
		t.Errorf("an absent topic gives %v", found[1].Err)
	}
	// Brokers create missing topics by default.
	if n := len(recorder.Writes()); n != 0 {
		t.Errorf("%d writes:\n%s", n, recorder)
	}
	// One request for all, and one to each broker for the absent topic.
	if found := client.DescribeTopics(ctx, nil); len(found) != 0 || recorder.Count(keyMetadata) != 1+len(cluster.Brokers()) {
		t.Errorf("no names bring %d topics and %d requests", len(found), recorder.Count(keyMetadata))
	}
}

// Right after a topic was created, some brokers do not know it yet. It exists if one broker knows it.
func TestNewTopicThatSomeBrokersDoNotKnow(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 2, 1)
	unknown := testbed.EditAnswer(func(a kmsg.Response) {
		described := &a.(*kmsg.MetadataResponse).Topics[0]
		described.ErrorCode, described.Partitions = kerr.UnknownTopicOrPartition.Code, nil
	})
	recorder.Next(keyMetadata, unknown)
	recorder.Next(keyMetadata, unknown)
	if d := client.DescribeTopics(ctx, []string{topic})[0]; d.Err != nil || len(d.Partitions) != 2 {
		t.Errorf("got %+v:\n%s", d, recorder)
	}
}

// Otherwise an export right after the create of many topics would leave some of them out.
func TestTopicNamesOfTopicsThatSomeBrokersDoNotKnow(t *testing.T) {
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	none := testbed.EditAnswer(func(a kmsg.Response) { a.(*kmsg.MetadataResponse).Topics = nil })
	recorder.Next(keyMetadata, none)
	recorder.Next(keyMetadata, none)
	if names, err := client.TopicNames(testContext(t)); err != nil || !slices.Contains(names, topic) {
		t.Errorf("%s is not among %v, %v:\n%s", topic, names, err, recorder)
	}
}

// A data source without topics would make Terraform destroy the resources of a for_each.
func TestFailedBrokerIsNotAClusterWithoutTopics(t *testing.T) {
	client, _, recorder := recordedClient(t, 0)
	// Metadata has had a code for the whole response since Kafka 4.0.
	for name, code := range map[string]int16{"Kafka 4.0": kerr.UnknownServerError.Code, "Kafka 3.9": 0} {
		recorder.Next(keyMetadata, ownAnswer(func(a *kmsg.MetadataResponse) { a.ErrorCode = code }))
		if topics, err := client.AllTopics(testContext(t)); err == nil {
			t.Errorf("%s: got %d topics and no error", name, len(topics))
		}
	}
}

// An empty listing would remove all resources from state.
func TestListingFailsIfNoBrokerAnswers(t *testing.T) {
	client, _ := sharedClient(t)
	var answers atomic.Int32
	list := func(context.Context, transport.Target) (map[string]bool, error) {
		if answers.Add(-1) >= 0 {
			return map[string]bool{"found": true}, nil
		}
		return nil, fmt.Errorf("%w: connection refused", ErrBrokerUnavailable)
	}
	if found, err := client.atAllBrokers(testContext(t), list); !errors.Is(err, ErrBrokerUnavailable) {
		t.Errorf("without any answer: %v, %v", found, err)
	}
	answers.Store(1)
	if found, err := client.atAllBrokers(testContext(t), list); err != nil || !found["found"] {
		t.Errorf("with one answer: %v, %v", found, err)
	}
}

func TestTopicIDs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		raw := [16]byte(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "id"))
		if id := topicID(raw); rawTopicID(id) != raw || (id == "") != (raw == [16]byte{}) {
			t.Fatalf("%v is %q", raw, id)
		}
	})
}

// Another tool deletes the topic and creates it again right before the request.
func TestDeletionSparesATopicThatWasRecreated(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := cluster.UniqueTopic(t, 1, 1)
	before := client.DescribeTopics(ctx, []string{topic})[0]
	recreate := sync.OnceFunc(func() {
		cluster.DeleteTopic(t, topic)
		cluster.CreateTopic(t, topic, 1, 1, nil)
	})
	recorder.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(kmsg.DeleteTopics) {
			recreate()
		}
		return testbed.Forward()
	})
	err := client.DeleteTopic(ctx, topic, before.ID)
	after := client.DescribeTopics(ctx, []string{topic})[0]
	var recreated *RecreatedError
	if !errors.As(err, &recreated) || recreated.Was != before.ID || recreated.Is != after.ID || after.Err != nil {
		t.Errorf("got %v, and the new topic is %+v", err, after)
	}
}
