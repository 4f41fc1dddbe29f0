// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opReassign = api{
		name: "AlterPartitionReassignments", key: 45, acl: "ALTER", onCluster: true, forwarded: true,
	}
	opListReassignments = api{
		name: "ListPartitionReassignments", key: 46, acl: "DESCRIBE", onCluster: true, forwarded: true,
	}
	opElectLeaders = api{
		name: "ElectLeaders", key: 43, newest: 2, acl: "ALTER", onCluster: true, forwarded: true,
	}
)

// TopicPartitions has partitions by topic.
type TopicPartitions map[string][]int32

// PartitionsOf returns all partitions of the topics.
func PartitionsOf(topics []TopicDescription) TopicPartitions {
	all := TopicPartitions{}
	for _, t := range topics {
		for _, p := range t.Partitions {
			all[t.Name] = append(all[t.Name], p.Partition)
		}
	}
	return all
}

// Reassignment is the progress of a partition whose replicas are being reassigned.
type Reassignment struct {
	// Replicas has the new replicas, followed by those that will be removed.
	Replicas, Adding, Removing []int32
}

// Target returns the replicas that the partition will have when the reassignment is completed.
func (r Reassignment) Target() []int32 {
	return slices.DeleteFunc(slices.Clone(r.Replicas), func(id int32) bool { return slices.Contains(r.Removing, id) })
}

// Former returns the replicas that the partition had before the reassignment. Their order may have been
// another one.
func (r Reassignment) Former() []int32 {
	return slices.DeleteFunc(slices.Clone(r.Replicas), func(id int32) bool { return slices.Contains(r.Adding, id) })
}

// AllReassignments returns the partitions of the cluster that are being reassigned, by topic and
// partition (ListPartitionReassignments 46, KIP-455, Kafka 2.4). Without DESCRIBE on Cluster it returns
// ErrNotAuthorized. The response is never older than the call.
func (c *Client) AllReassignments(ctx context.Context) (map[string]map[int32]Reassignment, error) {
	result, err := c.reassignments.Do(ctx, struct{}{})
	all := make(map[string]map[int32]Reassignment, len(result.all)) // The callers of one request may change theirs.
	for topic, partitions := range result.all {
		all[topic] = maps.Clone(partitions)
		c.moves.sawMove(topic)
	}
	if err = cmp.Or(err, result.err); err == nil {
		c.moves.sawList(time.Now())
	}
	return all, err
}

type reassignmentsResult struct {
	all map[string]map[int32]Reassignment
	err error
}

// SetPartition adds a value to a map by topic and partition, which may be nil, and returns the map.
func SetPartition[V any](all map[string]map[int32]V, topic string, partition int32, value V) map[string]map[int32]V {
	if all == nil {
		all = map[string]map[int32]V{}
	}
	if all[topic] == nil {
		all[topic] = map[int32]V{}
	}
	all[topic][partition] = value
	return all
}

// joinPartitions returns each partition once.
func joinPartitions(callers []TopicPartitions) TopicPartitions {
	all := TopicPartitions{}
	for _, of := range callers {
		for topic, partitions := range of {
			all[topic] = append(all[topic], partitions...)
		}
	}
	for topic, partitions := range all {
		slices.Sort(partitions)
		all[topic] = slices.Compact(partitions)
	}
	return all
}

// sendToController repeats a request while the whole response has a temporary error.
func (c *Client) sendToController[Response any](
	ctx context.Context, message transport.Message[Response], entities int, check func(Response) error,
) (response Response, err error) {
	request := transport.Request[Response]{
		Message: message, To: transport.ToController, Entities: entities,
		Misdirected: func(r Response) bool { return hasCode(check(r), sarama.ErrNotController) },
	}
	c.repeat(ctx, func() bool {
		response, err = c.transport.Send(ctx, request)
		if err == nil {
			err = check(response)
		}
		if isTemporary(err) {
			c.transport.MarkOutdated()
		}
		return isTemporary(err)
	})
	return response, err
}

// reassignment gives a partition other replicas. Nil cancels the reassignment in progress.
type reassignment struct {
	topic     string
	partition int32
	replicas  []int32
}

// maxReassignments in a request. Each of them is one record of KRaft.
const maxReassignments = 500

// Reassign starts reassignments (AlterPartitionReassignments 45, KIP-455). It gets the new replicas by
// topic and partition, the preferred leader first. Nil replicas cancel a reassignment. It returns the
// errors of rejected partitions. The others have been started, not completed.
func (c *Client) Reassign(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	return c.reassign(ctx, replicas, false)
}

// ReassignKeepingCounts is Reassign for lists that must be as long as the present ones. Since Kafka 4.1, the controller
// rejects the others (KIP-860), see IsOtherCount. Older versions accept them.
func (c *Client) ReassignKeepingCounts(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	return c.reassign(ctx, replicas, true)
}

// IsOtherCount reports whether an error of ReassignKeepingCounts says that the partition has another number of replicas.
func IsOtherCount(err error) bool {
	rejection, isRejection := errors.AsType[*Error](err)
	return isRejection && rejection.Code == kerr.InvalidReplicationFactor.Code
}

func (c *Client) reassign(ctx context.Context, replicas map[string]map[int32][]int32, keepsCounts bool) map[string]map[int32]error {
	var todo []reassignment
	for _, topic := range slices.Sorted(maps.Keys(replicas)) {
		c.forgetPrefetched(Topic(topic))
		c.moves.sawMove(topic)
		for _, p := range slices.Sorted(maps.Keys(replicas[topic])) {
			todo = append(todo, reassignment{topic, p, replicas[topic][p]})
		}
	}
	w := c.reassignWriter(keepsCounts)
	var errs map[string]map[int32]error
	for part := range slices.Chunk(todo, maxReassignments) {
		for i, err := range w.run(ctx, part) {
			if err != nil {
				errs = SetPartition(errs, part[i].topic, part[i].partition, err)
			}
		}
	}
	return errs
}

// reassignWriter sends frames, because sarama does not export the error of a partition: a rejected
// reassignment would count as started.
func (c *Client) reassignWriter(keepsCounts bool) writer[reassignment, *kmsg.AlterPartitionAssignmentsResponse] {
	return writer[reassignment, *kmsg.AlterPartitionAssignmentsResponse]{
		client: c, errorOf: reassignError,
		request: func(todo []reassignment) transport.Request[*kmsg.AlterPartitionAssignmentsResponse] {
			return reassignRequest(todo, keepsCounts)
		},
		// Sending the same replicas again changes nothing. A cancel that finds no reassignment was made
		// by the earlier try.
		repeated: func(r reassignment, code int16) bool {
			return r.replicas == nil && code == kerr.NoReassignmentInProgress.Code
		},
	}
}

func reassignRequest(todo []reassignment, keepsCounts bool) transport.Request[*kmsg.AlterPartitionAssignmentsResponse] {
	r := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	r.AllowReplicationFactorChange = !keepsCounts
	for _, change := range todo {
		partition := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: change.partition, Replicas: change.replicas}
		if last := len(r.Topics) - 1; last >= 0 && r.Topics[last].Topic == change.topic {
			r.Topics[last].Partitions = append(r.Topics[last].Partitions, partition)
			continue
		}
		r.Topics = append(r.Topics, kmsg.AlterPartitionAssignmentsRequestTopic{Topic: change.topic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{partition}})
	}
	return transport.Request[*kmsg.AlterPartitionAssignmentsResponse]{
		Message: newFrame[*kmsg.AlterPartitionAssignmentsResponse](opReassign, r), To: transport.ToController, Entities: len(todo), Write: true,
	}
}

func reassignError(r reassignment, _ int, response *kmsg.AlterPartitionAssignmentsResponse) error {
	if response.ErrorCode != 0 {
		return outcome(opReassign, Topic(r.topic), true, response.ErrorCode, response.ErrorMessage)
	}
	t, _ := find(response.Topics, func(t kmsg.AlterPartitionAssignmentsResponseTopic) bool { return t.Topic == r.topic })
	p, ok := find(t.Partitions, func(p kmsg.AlterPartitionAssignmentsResponseTopicPartition) bool { return p.Partition == r.partition })
	return outcome(opReassign, Topic(r.topic), ok, p.ErrorCode, p.ErrorMessage)
}

// listReassignments sends one request for all callers. It is a frame, because sarama cannot ask for all
// partitions: throttles would be removed that the topics of other principals still need.
func (c *Client) listReassignments(ctx context.Context, callers []struct{}) []reassignmentsResult {
	message := newFrame[*kmsg.ListPartitionReassignmentsResponse](opListReassignments, kmsg.NewPtrListPartitionReassignmentsRequest())
	response, err := c.sendToController(ctx, message, 0, func(r *kmsg.ListPartitionReassignmentsResponse) error {
		return outcome(opListReassignments, Entity{}, true, r.ErrorCode, r.ErrorMessage)
	})
	result := reassignmentsResult{err: err}
	if err == nil {
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				result.all = SetPartition(result.all, t.Topic, p.Partition, Reassignment{Replicas: p.Replicas, Adding: p.AddingReplicas, Removing: p.RemovingReplicas})
			}
		}
	}
	return slices.Repeat([]reassignmentsResult{result}, len(callers))
}

// ElectPreferredLeaders makes the first replica of each partition its leader (ElectLeaders 43,
// KIP-460). It returns the errors of partitions by topic: ErrPreferredLeaderNotAvailable if the first
// replica is down or not in sync. A partition that it already leads is a success.
func (c *Client) ElectPreferredLeaders(ctx context.Context, of TopicPartitions) (map[string]map[int32]error, error) {
	if len(of) == 0 {
		return nil, nil
	}
	message := electLeadersMessage(&sarama.ElectLeadersRequest{Type: sarama.PreferredElection, TopicPartitions: of})
	// Electing again changes nothing, so the request is repeated like a read if its response is lost.
	response, err := c.sendToController(ctx, message, len(of), wholeElectionError)
	if err != nil {
		return nil, err
	}
	return electionErrors(response), nil
}

// AwaitPreferredLeaders waits until all live brokers show that the first replica of each partition
// leads it, at most 30 seconds. Brokers learn of an election one after the other.
func (c *Client) AwaitPreferredLeaders(ctx context.Context, of TopicPartitions) {
	c.awaitTopics(ctx, slices.Sorted(maps.Keys(of)), func(d TopicDescription) bool {
		isPending := func(p PartitionDescription) bool {
			return slices.Contains(of[d.Name], p.Partition) && p.Leader != p.PreferredLeader()
		}
		return errors.Is(d.Err, ErrUnknownTopic) || d.Err == nil && !slices.ContainsFunc(d.Partitions, isPending)
	})
}

// wholeElectionError returns the error of the whole request. With ZooKeeper, a broker that is not the controller
// reports that for each partition instead.
func wholeElectionError(response *sarama.ElectLeadersResponse) error {
	var codes []sarama.KError
	for _, partitions := range response.ReplicaElectionResults {
		for _, p := range partitions {
			codes = append(codes, p.ErrorCode)
		}
	}

	code := response.ErrorCode
	if slices.Equal(slices.Compact(codes), []sarama.KError{sarama.ErrNotController}) {
		code = sarama.ErrNotController
	}
	return outcome(opElectLeaders, Entity{}, true, code, nil)
}

func electionErrors(response *sarama.ElectLeadersResponse) map[string]map[int32]error {
	var errs map[string]map[int32]error
	for topic, partitions := range response.ReplicaElectionResults {
		for partition, p := range partitions {
			if err := outcome(opElectLeaders, Topic(topic), true, p.ErrorCode, p.ErrorMessage); err != nil && p.ErrorCode != sarama.ErrElectionNotNeeded {
				errs = SetPartition(errs, topic, partition, err)
			}
		}
	}
	return errs
}

func electLeadersMessage(r *sarama.ElectLeadersRequest) transport.Message[*sarama.ElectLeadersResponse] {
	send := func(call transport.Call) (*sarama.ElectLeadersResponse, error) {
		r.Version, r.TimeoutMs = call.Version, int32(call.Timeout.Milliseconds())
		return call.Broker.ElectLeaders(r)
	}
	throttle := func(r *sarama.ElectLeadersResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) }
	return newMessage(opElectLeaders, send, throttle)
}

func (c *Client) newReassignmentsBatcher() *batching.Batcher[struct{}, reassignmentsResult] {
	return c.newBatcher(opListReassignments, c.listReassignments)
}
