// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestValidateTopicCreatesNothing(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	existing := cluster.UniqueTopic(t, 1, 1)
	fresh := testbed.UniqueName(t)

	// They share requests, and a rejected one does not disturb the others.
	errs := make([]error, 4)
	var validating sync.WaitGroup
	for i, topic := range []NewTopic{
		{Name: fresh, Configs: map[string]string{"retention.ms": "1000", "cleanup.policy": "compact"}},
		{Name: fresh + "-bad", Configs: map[string]string{"retention.ms": "1000", "segment.mss": "1"}},
		{Name: existing},
		{Name: "a b!"},
	} {
		validating.Go(func() { _, errs[i] = client.ValidateTopic(ctx, topic) })
	}
	validating.Wait()

	if errs[0] != nil {
		t.Errorf("a good topic gives %v", errs[0])
	}
	var rejected *Error
	if !errors.As(errs[1], &rejected) || !errors.Is(rejected, ErrInvalidConfig) || rejected.Key != "segment.mss" ||
		rejected.Message != "Unknown topic config name: segment.mss" || rejected.Operation != "CreateTopics" {
		t.Errorf("an unknown key gives %+v", errs[1])
	}
	if !errors.Is(errs[2], ErrTopicExists) || errs[2].Error() != "TOPIC_ALREADY_EXISTS: Topic '"+existing+"' already exists." {
		t.Errorf("an existing topic gives %v", errs[2])
	}
	if !errors.As(errs[3], &rejected) || rejected.CodeName != "INVALID_TOPIC_EXCEPTION" || rejected.Message == "" {
		t.Errorf("a malformed name gives %v", errs[3])
	}
	// When this later topic exists, an earlier one would also exist.
	if _, err := client.CreateTopic(ctx, NewTopic{Name: fresh + "-real"}); err != nil {
		t.Fatal(err)
	}
	waitTopics(ctx, t, client, []string{fresh + "-real"})
	if d := client.DescribeTopics(ctx, []string{fresh})[0]; !errors.Is(d.Err, ErrUnknownTopic) {
		t.Errorf("the trial left a topic: %+v", d)
	}
}

func TestCreateTopicFollowsTheController(t *testing.T) {
	// Without KRaft, only the controller creates topics.
	client, fake := fakeClient(t, kfake.SeedTopics(1, "orders"))
	var nodes []int32
	fake.ControlKey(int16(kmsg.CreateTopics), func(request kmsg.Request) (kmsg.Response, error, bool) {
		nodes = append(nodes, fake.CurrentNode())
		response := request.ResponseKind().(*kmsg.CreateTopicsResponse)
		topic := kmsg.NewCreateTopicsResponseTopic()
		topic.Topic, topic.ErrorCode = "new", kerr.NotController.Code
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})

	if _, err := client.CreateTopic(testContext(t), NewTopic{Name: "new"}); err != nil {
		t.Error(err)
	}
	if len(nodes) != 1 || nodes[0] != 2 {
		t.Errorf("asked nodes %v first, the controller is 2", nodes)
	}
	if d := client.DescribeTopics(testContext(t), []string{"new"})[0]; d.Err != nil {
		t.Errorf("the topic was not created: %v", d.Err)
	}
}

func TestOldBrokersGetCountsForNewTopics(t *testing.T) {
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V2_2_0()),
		kfake.BrokerConfigs(map[string]string{"num.partitions": "4", "default.replication.factor": "2"}))
	var counts [][2]int
	fake.ControlKey(int16(kmsg.CreateTopics), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		topic := request.(*kmsg.CreateTopicsRequest).Topics[0]
		counts = append(counts, [2]int{int(topic.NumPartitions), int(topic.ReplicationFactor)})
		if topic.NumPartitions > 0 {
			return nil, nil, false
		}
		response := request.ResponseKind().(*kmsg.CreateTopicsResponse)
		rejected := kmsg.NewCreateTopicsResponseTopic()
		rejected.Topic, rejected.ErrorCode = topic.Topic, kerr.InvalidPartitions.Code
		response.Topics = append(response.Topics, rejected)
		return response, nil, true
	})

	_, err := client.CreateTopic(testContext(t), NewTopic{Name: "new"})

	if err != nil || !slices.Equal(counts, [][2]int{{4, 2}}) {
		t.Errorf("got %v with counts %v", err, counts)
	}
}

func TestCreateTopicWithCountsAssignmentAndConfigs(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	counted, assigned := testbed.UniqueName(t)+"-counted", testbed.UniqueName(t)+"-assigned"
	admin := cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopics(context.Background(), counted, assigned) })
	assignment := [][]int32{{3, 1}, {2, 3}}

	for _, topic := range []NewTopic{
		{Name: counted, Partitions: 3, ReplicationFactor: 2, Configs: map[string]string{"retention.ms": "1000"}},
		{Name: assigned, Assignment: assignment},
	} {
		if _, err := client.CreateTopic(ctx, topic); err != nil {
			t.Fatal(err)
		}
	}
	found := waitTopics(ctx, t, client, []string{counted, assigned})
	if p := found[0].Partitions; len(p) != 3 || len(p[0].Replicas) != 2 {
		t.Errorf("the partitions are %+v, want 3 with 2 replicas", p)
	}
	waitStored(t, cluster, counted, map[string]string{"retention.ms": "1000"})
	waitReplicas(ctx, t, client, assigned, assignment)
}

// A request with more than 10,000 topics, partitions and configs is rejected as a whole.
func TestCreationsStayBelowKafkasLimit(t *testing.T) {
	large := creation{Partitions: 4000, Configs: map[string]string{"retention.ms": "1"}}
	if n := fitCreations([]creation{large, large, large}); n != 2 {
		t.Errorf("%d topics with 4000 partitions are in one request, want 2", n)
	}
	if n := fitCreations([]creation{{Partitions: 20_000}, large}); n != 1 {
		t.Errorf("A topic that is too large is in a request with %d topics", n)
	}
	if n := fitCreations(make([]creation, 1000)); n != maxEntities {
		t.Errorf("%d topics are in one request, want %d", n, maxEntities)
	}
}

// layoutOf returns the replicas of each partition.
func layoutOf(ctx context.Context, t *testing.T, client *Client, topic string) [][]int32 {
	t.Helper()
	d := client.DescribeTopics(ctx, []string{topic})[0]
	if d.Err != nil {
		t.Fatal(d.Err)
	}
	var lists [][]int32
	for _, p := range d.Partitions {
		lists = append(lists, p.Replicas)
	}
	return lists
}

// waitReplicas waits until a topic has these replicas and no reassignment.
func waitReplicas(ctx context.Context, t *testing.T, client *Client, topic string, want [][]int32) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		got := layoutOf(ctx, t, client, topic)
		moving, err := client.AllReassignments(ctx)
		if err == nil && len(moving[topic]) == 0 && reflect.DeepEqual(got, want) {
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("topic %q is %v and not %v; %v are moving, %v", topic, got, want, moving[topic], err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// reassignOne reassigns partitions of one topic.
func reassignOne(ctx context.Context, c *Client, topic string, replicas map[int32][]int32) map[int32]error {
	return c.Reassign(ctx, map[string]map[int32][]int32{topic: replicas})[topic]
}

// placed creates a topic with these replicas.
func placed(ctx context.Context, t *testing.T, client *Client, cluster *testbed.Cluster, lists [][]int32) string {
	t.Helper()
	topic := cluster.UniqueTopic(t, int32(len(lists)), 1)
	moves := map[int32][]int32{}
	for p, list := range lists {
		moves[int32(p)] = list
	}
	if rejected := reassignOne(ctx, client, topic, moves); len(rejected) > 0 {
		t.Fatal(rejected)
	}
	waitReplicas(ctx, t, client, topic, lists)
	return topic
}

func TestAddPartitions(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	lists := [][]int32{{1, 2}, {2, 3}}
	wanted, anywhere, same, short, unknown := placed(ctx, t, client, cluster, lists), placed(ctx, t, client, cluster, lists),
		placed(ctx, t, client, cluster, lists), placed(ctx, t, client, cluster, lists), placed(ctx, t, client, cluster, lists)
	for _, validateOnly := range []bool{true, false} {
		for _, tt := range []struct {
			added NewPartitions
			says  string
			want  error
		}{
			{NewPartitions{Topic: wanted, Count: 4, Replicas: [][]int32{{3, 1}, {1, 3}}}, "", nil},
			{NewPartitions{Topic: anywhere, Count: 3}, "", nil},
			{NewPartitions{Topic: same, Count: 2}, "INVALID_PARTITIONS: Topic already has 2 partition", ErrInvalidReplicas},
			{NewPartitions{Topic: short, Count: 3, Replicas: [][]int32{{1}}}, testbed.ByMode("not consistent with previous partitions", "Inconsistent replication factor"), ErrInvalidReplicas},
			{NewPartitions{Topic: unknown, Count: 3, Replicas: [][]int32{{1, 99}}}, testbed.ByMode("no such broker is registered", "Unknown broker"), ErrInvalidReplicas},
			{NewPartitions{Topic: wanted + "-absent", Count: 3}, "UNKNOWN_TOPIC_OR_PARTITION", ErrUnknownTopic},
		} {
			err := client.AddPartitions(ctx, tt.added, validateOnly)
			if !errors.Is(err, tt.want) || err != nil && !strings.Contains(err.Error(), tt.says) {
				t.Errorf("validate only %t: %q gives %v, want %q", validateOnly, tt.added.Topic, err, tt.says)
			}
		}
		if validateOnly {
			waitReplicas(ctx, t, client, wanted, lists)
		}
	}
	waitReplicas(ctx, t, client, wanted, [][]int32{{1, 2}, {2, 3}, {3, 1}, {1, 3}})
	if got := layoutOf(ctx, t, client, anywhere); len(got) != 3 || len(got[2]) != 2 {
		t.Errorf("placed by the cluster: %v", got)
	}
	waitReplicas(ctx, t, client, same, lists)
}

// Kafka rejects each topic of a shared request by itself.
func TestRejectedTopicDoesNotStopOthers(t *testing.T) {
	client, _ := sharedClient(t)
	name := testbed.UniqueName(t)
	one := func(name string, factor int16) creation {
		return creation{Name: name, Partitions: 1, ReplicationFactor: factor, created: new(atomic.Bool), inherited: new([]string)}
	}
	errs := client.sendCreations(testContext(t), []creation{one(name, 1), one(name+"-rejected", 99), one(name+"-other", 1)})
	if errs[0] != nil || errs[1] == nil || errs[2] != nil {
		t.Errorf("The errors are %v, want one for the second topic", errs)
	}
}
