// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// maxElections is how many partitions one request elects. KRaft writes at most 10,000 records for a request.
const maxElections = 1000

// Elections is the result of Elect.
type Elections struct {
	// Elected has Count partitions. Brokers may not show their leaders yet.
	Elected kafkaapi.TopicPartitions
	Count   int
	// Rejected keep their leaders. Unknown are rejected because Kafka does not know them, for example
	// because their topic has just been deleted.
	Rejected, Unknown []RejectedElection
}

// RejectedElection is a partition whose first replica Kafka has not made its leader.
type RejectedElection struct {
	Topic     string
	Partition int32
	Err       error
}

func (r RejectedElection) String() string { return fmt.Sprintf("%s-%d", r.Topic, r.Partition) }

// ErrWasOutOfSync is the reason why Elect has not asked Kafka for the election of a follower of a limited topic.
var ErrWasOutOfSync = fmt.Errorf("%w, because it was not in sync when the provider checked it", kafkaapi.ErrPreferredLeaderNotAvailable)

// Election is a partition whose first replica is to lead it.
type Election struct {
	Topic string
	kafkaapi.PartitionDescription
}

func (e Election) handover() handover {
	return newHandover(e.Topic, e.PartitionDescription, e.PreferredLeader())
}

// Elect makes the first replicas of partitions their leaders, each as soon as it is ready for that. An error comes with
// the result of the other elections. It has a *FollowerError, or is that of a whole request.
func (e *Executor) Elect(ctx context.Context, elections []Election) (Elections, error) {
	result := Elections{Elected: kafkaapi.TopicPartitions{}}
	var late lateFollowers

	isFirst := true
	err := poll.Until(ctx, lastPoll/3, lastPoll, func() (bool, error) {
		if !isFirst {
			e.describeAgain(ctx, elections)
		}
		isFirst = false

		var handovers []handover
		for _, election := range elections {
			if election.Leader != election.PreferredLeader() {
				handovers = append(handovers, election.handover())
			}
		}
		waits := e.followers.check(ctx, handovers)

		ready := kafkaapi.TopicPartitions{}
		elections = slices.DeleteFunc(elections, func(election Election) bool {
			switch w := waits[election.handover().follower]; {
			case w.isLimited && w.wasOutOfSync: // Kafka would elect it as soon as it is in sync
				result.add(election.Topic, election.Partition, ErrWasOutOfSync)
			case w.isReady():
				ready[election.Topic] = append(ready[election.Topic], election.Partition)
			case w.err != nil:
				late = append(late, RejectedElection{Topic: election.Topic, Partition: election.Partition, Err: w.err})
			default:
				return false
			}
			return true
		})
		return len(elections) == 0, result.request(ctx, e.kafka, ready)
	})

	if err == nil && len(late) > 0 {
		err = late
	}
	return result, err
}

// describeAgain updates elections that wait, because Kafka elects the replica that is first by now. A deleted
// partition has no replica to wait for.
func (e *Executor) describeAgain(ctx context.Context, elections []Election) {
	topics := map[string]kafkaapi.TopicState{}
	for _, election := range elections {
		topics[election.Topic] = kafkaapi.TopicState{}
	}
	for _, state := range e.kafka.DescribeTopicStates(ctx, slices.Sorted(maps.Keys(topics))) {
		topics[state.Name] = state
	}

	for i, election := range elections {
		if state := topics[election.Topic]; state.Err == nil || errors.Is(state.Err, kafkaapi.ErrUnknownTopic) {
			elections[i].PartitionDescription = state.Partition(election.Partition)
		}
	}
}

// lateFollowers is the error of the partitions whose first replica was not ready in time.
type lateFollowers []RejectedElection

func (late lateFollowers) Error() string {
	partitions := map[string][]string{}
	for _, r := range late {
		partitions[r.Err.Error()] = append(partitions[r.Err.Error()], r.String())
	}

	var sentences []string
	for _, reason := range slices.Sorted(maps.Keys(partitions)) {
		sentences = append(sentences, fmt.Sprintf("The provider has not changed the leader of %s, because %s", display.Names(partitions[reason]), reason))
	}
	return strings.Join(sentences, ". ")
}

func (late lateFollowers) Unwrap() error { return late[0].Err }

// request has Kafka elect the leaders of partitions, and adds the outcomes.
func (e *Elections) request(ctx context.Context, kafka Kafka, partitions kafkaapi.TopicPartitions) error {
	for _, batch := range batchesOf(partitions) {
		rejected, err := kafka.ElectPreferredLeaders(ctx, batch)
		if err != nil {
			return err
		}

		for _, topic := range slices.Sorted(maps.Keys(batch)) {
			for _, p := range batch[topic] {
				e.add(topic, p, rejected[topic][p])
			}
		}
	}
	return nil
}

func (e *Elections) add(topic string, partition int32, err error) {
	switch {
	case err == nil:
		e.Elected[topic] = append(e.Elected[topic], partition)
		e.Count++
	case errors.Is(err, kafkaapi.ErrUnknownTopic):
		e.Unknown = append(e.Unknown, RejectedElection{Topic: topic, Partition: partition, Err: err})
	default:
		e.Rejected = append(e.Rejected, RejectedElection{Topic: topic, Partition: partition, Err: err})
	}
}

// batchesOf splits partitions into requests.
func batchesOf(partitions kafkaapi.TopicPartitions) (batches []kafkaapi.TopicPartitions) {
	count := 0
	for _, topic := range slices.Sorted(maps.Keys(partitions)) {
		for _, p := range partitions[topic] {
			if count%maxElections == 0 {
				batches = append(batches, kafkaapi.TopicPartitions{})
			}
			last := batches[len(batches)-1]
			last[topic] = append(last[topic], p)
			count++
		}
	}
	return batches
}
