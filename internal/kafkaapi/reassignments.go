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

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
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
func sendToController[Response any](
	ctx context.Context, c *Client, message transport.Message[Response], entities int, check func(Response) error,
) (response Response, err error) {
	c.repeat(ctx, func() bool {
		response, err = transport.Send(ctx, c.transport, transport.Request[Response]{Message: message, To: transport.ToController, Entities: entities})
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
	var todo []reassignment
	for _, topic := range slices.Sorted(maps.Keys(replicas)) {
		c.forgetPrefetched(Topic(topic))
		c.moves.sawMove(topic)
		for _, p := range slices.Sorted(maps.Keys(replicas[topic])) {
			todo = append(todo, reassignment{topic, p, replicas[topic][p]})
		}
	}
	w := c.reassignWriter()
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

// ElectPreferredLeaders makes the first replica of each partition its leader (ElectLeaders 43,
// KIP-460). It returns the errors of partitions by topic: ErrPreferredLeaderNotAvailable if the first
// replica is down or not in sync. A partition that it already leads is a success.
func (c *Client) ElectPreferredLeaders(ctx context.Context, of TopicPartitions) (map[string]map[int32]error, error) {
	if len(of) == 0 {
		return nil, nil
	}
	message := electLeadersMessage(&sarama.ElectLeadersRequest{Type: sarama.PreferredElection, TopicPartitions: of})
	// Electing again changes nothing, so the request is repeated like a read if its response is lost.
	response, err := sendToController(ctx, c, message, len(of), func(r *sarama.ElectLeadersResponse) error {
		return outcome(opElectLeaders, Entity{}, true, r.ErrorCode, nil)
	})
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
