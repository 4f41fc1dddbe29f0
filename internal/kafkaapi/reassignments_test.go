// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Rejected partitions have the error of the broker, the others are reassigned.
func TestMovePartitions(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}, {1, 2}, {1, 2}, {1, 2}})

	results := client.Reassign(ctx, map[string]map[int32][]int32{
		topic: {0: {3, 1}, 1: {1, 99}, 2: {2, 2}, 3: {}, 7: {1, 2}}, topic + "-absent": {0: {1}},
	})

	rejected := results[topic]
	for p, says := range map[int32]string{1: "99", 2: testbed.ByMode("more than once", "Duplicate replica"), 3: "", 7: "UNKNOWN_TOPIC_OR_PARTITION"} {
		var e *Error
		if !errors.As(rejected[p], &e) || !strings.Contains(e.Error(), says) || p != 7 && !errors.Is(e, ErrInvalidReplicas) && p != 3 || p != 3 && e.Message == "" {
			t.Errorf("partition %d is rejected with %v", p, rejected[p])
		}
	}
	if rejected[0] != nil {
		t.Errorf("the good one gives %v", rejected[0])
	}
	if got := results[topic+"-absent"]; !errors.Is(got[0], ErrUnknownTopic) {
		t.Errorf("an absent topic gives %v", got)
	}
	waitReplicas(ctx, t, client, topic, [][]int32{{3, 1}, {1, 2}, {1, 2}, {1, 2}})
	if client.transport.Offers(opReassign.key, 1) {
		counted := client.ReassignKeepingCounts(ctx, map[string]map[int32][]int32{topic: {1: {1, 2, 3}, 2: {2, 1}, 3: {1, 99}}})[topic]
		if !IsOtherCount(counted[1]) || counted[2] != nil || IsOtherCount(counted[3]) {
			t.Errorf("lists that must keep their length give %v", counted)
		}
	}
	// A cancel without a reassignment.
	none := reassignOne(ctx, client, topic, map[int32][]int32{0: nil})
	if !errors.Is(none[0], ErrNoReassignment) {
		t.Errorf("a cancel of nothing gives %v", none)
	}
}

// More partitions than fit into one request. With ZooKeeper, so many moves keep the controller from other tests for
// minutes. Most partitions do not exist there, and their errors show that they were sent.
func TestMoveManyPartitions(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	const many = maxReassignments + 20
	existing := testbed.ByMode[int32](many, 20)
	topic := cluster.UniqueTopic(t, existing, 1)
	moves, want := map[int32][]int32{}, make([][]int32, many)
	for p := range want {
		want[p] = []int32{int32(p%3) + 1}
		moves[int32(p)] = want[p]
	}

	rejected := reassignOne(ctx, client, topic, moves)
	for p := range moves {
		if err := rejected[p]; p < existing && err != nil || p >= existing && !errors.Is(err, ErrUnknownTopic) {
			t.Fatalf("partition %d of %d gives %v", p, existing, err)
		}
	}
	waitReplicas(ctx, t, client, topic, want[:existing])
}

// Electing a leader that leads already is a success (ELECTION_NOT_NEEDED).
func TestElectPreferredLeaders(t *testing.T) {
	ctx := testContext(t)
	client, cluster := sharedClient(t)
	topic := placed(ctx, t, client, cluster, [][]int32{{1, 2, 3}})
	reassignOne(ctx, client, topic, map[int32][]int32{0: {2, 1, 3}})
	waitReplicas(ctx, t, client, topic, [][]int32{{2, 1, 3}})
	for range 2 {
		rejected, err := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {0}})
		if err != nil || len(rejected) > 0 {
			t.Fatalf("got %v, %v", rejected, err)
		}
	}
	for client.DescribeTopics(ctx, []string{topic})[0].Partitions[0].Leader != 2 {
		if ctx.Err() != nil {
			t.Fatal("broker 2 does not lead")
		}
	}
	rejected, err := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {9}, topic + "-absent": {0}})
	if err != nil || !errors.Is(rejected[topic][9], ErrUnknownTopic) || !errors.Is(rejected[topic+"-absent"][0], ErrUnknownTopic) {
		t.Errorf("unknown partitions give %v, %v", rejected, err)
	}
	if rejected, err := client.ElectPreferredLeaders(ctx, nil); rejected != nil || err != nil {
		t.Errorf("nothing gives %v, %v", rejected, err)
	}
}

// Temporary errors are retried: another controller, or its quota for changes (KIP-599).
func TestTemporaryErrorsOfTopicRequestsAreRetried(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}})

	recorder.Next(keyCreatePartitions, ownAnswer(func(a *kmsg.CreatePartitionsResponse) {
		one := kmsg.NewCreatePartitionsResponseTopic()
		one.Topic, one.ErrorCode = topic, kerr.ThrottlingQuotaExceeded.Code
		a.Topics = append(a.Topics, one)
	}))
	recorder.Next(keyReassign, ownAnswer(func(a *kmsg.AlterPartitionAssignmentsResponse) { a.ErrorCode = kerr.NotController.Code }))
	if err := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: 2, Replicas: [][]int32{{2, 3}}}, false); err != nil {
		t.Fatalf("got %v:\n%s", err, recorder)
	}
	if rejected := reassignOne(ctx, client, topic, map[int32][]int32{0: {2, 1}}); len(rejected) > 0 {
		t.Fatalf("got %v:\n%s", rejected, recorder)
	}
	recorder.Next(keyListMoves, ownAnswer(func(a *kmsg.ListPartitionReassignmentsResponse) { a.ErrorCode = kerr.NotController.Code }))
	if _, err := client.AllReassignments(ctx); err != nil {
		t.Error(err)
	}
	recorder.Next(keyElectLeaders, ownAnswer(func(a *kmsg.ElectLeadersResponse) { a.ErrorCode = kerr.NotController.Code }))
	if _, err := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {0}}); err != nil {
		t.Error(err)
	}
	waitReplicas(ctx, t, client, topic, [][]int32{{2, 1}, {2, 3}})

	// A validation that the quota rejects is not repeated.
	recorder.Next(keyCreatePartitions, ownAnswer(func(a *kmsg.CreatePartitionsResponse) {
		one := kmsg.NewCreatePartitionsResponseTopic()
		one.Topic, one.ErrorCode = topic, kerr.ThrottlingQuotaExceeded.Code
		a.Topics = append(a.Topics, one)
	}))
	if err := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: 3}, true); !errors.Is(err, ErrNotValidated) {
		t.Error(err)
	}
}

// An error of the whole response is never an empty result.
func TestErrorOfAWholeResponseIsReported(t *testing.T) {
	ctx := testContext(t)
	client, cluster, recorder := recordedClient(t, 0)
	topic := placed(ctx, t, client, cluster, [][]int32{{1}})
	denied := kerr.ClusterAuthorizationFailed.Code
	permission := func(err error) string {
		var e *Error
		if !errors.As(err, &e) || !errors.Is(err, ErrNotAuthorized) {
			return "none: " + errText(err)
		}
		return e.Permission
	}
	recorder.Next(keyListMoves, ownAnswer(func(a *kmsg.ListPartitionReassignmentsResponse) { a.ErrorCode = denied }))
	if _, err := client.AllReassignments(ctx); permission(err) != "DESCRIBE on Cluster" {
		t.Error(permission(err))
	}
	recorder.Next(keyReassign, ownAnswer(func(a *kmsg.AlterPartitionAssignmentsResponse) { a.ErrorCode = denied }))
	if rejected := reassignOne(ctx, client, topic, map[int32][]int32{0: {2}}); permission(rejected[0]) != "ALTER on Cluster" {
		t.Error(permission(rejected[0]))
	}
	recorder.Next(keyElectLeaders, ownAnswer(func(a *kmsg.ElectLeadersResponse) { a.ErrorCode = denied }))
	if _, err := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {0}}); permission(err) != "ALTER on Cluster" {
		t.Error(permission(err))
	}
	recorder.Next(int16(kmsg.DescribeLogDirs), ownAnswer(func(a *kmsg.DescribeLogDirsResponse) { a.ErrorCode = denied }))
	if b := client.DescribeLogDirs(ctx, []int32{1}, TopicPartitions{topic: {0}})[0]; permission(b.Err) != "" || !errors.Is(b.Err, ErrUnsupported) {
		t.Errorf("A principal that may describe the cluster gets %v", b.Err)
	}
}

// Kafka accepts a reassignment to a broker that is down. It can be listed and cancelled.
func TestReassignmentToABrokerThatIsDown(t *testing.T) {
	ctx := testContext(t)
	cluster := testbed.Own(t, testbed.Options{})
	client := plainClient(t, Options{BootstrapServers: cluster.BootstrapServers()})
	topic := placed(ctx, t, client, cluster, [][]int32{{1, 2}, {3, 1}})
	cluster.TakeDown(t, 3)
	brokers, complete, err := client.registeredBrokers(ctx, 0) // a broker can stop within the second that a list is kept
	if err != nil || !complete || len(brokers) != 3 || brokers[1].Fenced || !brokers[2].Fenced || brokers[2].Rack == "" {
		t.Errorf("got %+v, %v", brokers, err)
	}
	if rejected := reassignOne(ctx, client, topic, map[int32][]int32{0: {1, 3}}); len(rejected) > 0 {
		t.Fatal(rejected)
	}
	moves, err := client.AllReassignments(ctx)
	move := moves[topic][0]
	if err != nil || len(moves) != 1 || len(moves[topic]) != 1 || !slices.Equal(move.Target(), []int32{1, 3}) ||
		!slices.Equal(move.Adding, []int32{3}) || !slices.Equal(move.Removing, []int32{2}) {
		t.Errorf("got %+v, %v", moves, err)
	}
	if state := client.PrefetchedTopicState(ctx, topic); state.Err != nil || state.MovesErr != nil || !slices.Equal(state.Moving[0].Target(), []int32{1, 3}) {
		t.Errorf("got %+v", state)
	}
	rejected, err := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {1}})
	if err != nil || !errors.Is(rejected[topic][1], ErrPreferredLeaderNotAvailable) {
		t.Errorf("got %v, %v", rejected, err)
	}
	dirs := client.DescribeLogDirs(ctx, []int32{1, 3}, TopicPartitions{topic: {0}})
	if dirs[0].Err != nil || dirs[1].Err == nil {
		t.Errorf("got %+v", dirs)
	}
	if rejected := reassignOne(ctx, client, topic, map[int32][]int32{0: nil}); len(rejected) > 0 {
		t.Fatal(rejected)
	}
	waitReplicas(ctx, t, client, topic, [][]int32{{1, 2}, {3, 1}})
}

// The caller that releases throttles deletes those of its own topics.
func TestCallersMayChangeTheReassignments(t *testing.T) {
	client, fake := fakeClient(t, kfake.NumBrokers(1))
	fake.ControlKey(keyListMoves, func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := request.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		response.Topics = []kmsg.ListPartitionReassignmentsResponseTopic{{Topic: "orders", Partitions: make([]kmsg.ListPartitionReassignmentsResponseTopicPartition, 1)}}
		return response, nil, true
	})
	var callers sync.WaitGroup
	for range 20 {
		callers.Go(func() {
			all, err := client.AllReassignments(testContext(t))
			if err != nil || len(all["orders"]) != 1 {
				t.Errorf("got %v, %v", all, err)
			}
			delete(all["orders"], 0)
		})
	}
	callers.Wait()
}

func TestReassignErrors(t *testing.T) {
	text := "no such broker"
	response := &kmsg.AlterPartitionAssignmentsResponse{Topics: []kmsg.AlterPartitionAssignmentsResponseTopic{{
		Topic: "orders", Partitions: []kmsg.AlterPartitionAssignmentsResponseTopicPartition{{Partition: 0}, {Partition: 1, ErrorCode: kerr.InvalidReplicaAssignment.Code, ErrorMessage: &text}},
	}}}
	var errs []error
	for i, r := range []reassignment{{topic: "orders"}, {topic: "orders", partition: 1}, {topic: "audit"}} {
		errs = append(errs, reassignError(r, i, response))
	}
	var e *Error
	if errs[0] != nil || !errors.As(errs[1], &e) || e.Message != text || !errors.Is(errs[2], errMissing) {
		t.Errorf("got %v", errs)
	}
}

func TestTargetHasTheReplicasAfterTheReassignment(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ids := rapid.SliceOfDistinct(rapid.Int32Range(0, 20), rapid.ID[int32]).Draw(t, "ids")
		target := rapid.IntRange(0, len(ids)).Draw(t, "target")
		r := Reassignment{Replicas: slices.Clone(ids), Removing: slices.Clone(ids[target:])}
		if got := r.Target(); !slices.Equal(got, ids[:target]) || !slices.Equal(r.Replicas, ids) {
			t.Fatalf("the target of %+v is %v", r, got)
		}
	})
}

func TestOnlyFailedElectionsAreErrors(t *testing.T) {
	text := "The preferred leader was not available."
	response := &sarama.ElectLeadersResponse{ReplicaElectionResults: map[string]map[int32]*sarama.PartitionResult{
		"orders": {0: {}, 1: {ErrorCode: sarama.ErrElectionNotNeeded}, 2: {ErrorCode: sarama.ErrPreferredLeaderNotAvailable, ErrorMessage: &text}},
		"audit":  {0: {}},
	}}
	got := electionErrors(response)
	var e *Error
	if len(got) != 1 || len(got["orders"]) != 1 || !errors.As(got["orders"][2], &e) || e.Message != text || !errors.Is(e, ErrPreferredLeaderNotAvailable) {
		t.Errorf("got %v", got)
	}
}

func TestJoiningPartitionsDoesNotChangeTheRequests(t *testing.T) {
	t.Parallel()
	questions := []TopicPartitions{{"a": {2, 0}}, nil, {"a": {1, 2}, "b": {0}}}
	want := TopicPartitions{"a": {0, 1, 2}, "b": {0}}
	if got := joinPartitions(questions); !maps.EqualFunc(got, want, slices.Equal[[]int32]) {
		t.Errorf("got %v, want %v", got, want)
	}
	if !slices.Equal(questions[0]["a"], []int32{2, 0}) {
		t.Errorf("a request was changed: %v", questions[0])
	}
}
