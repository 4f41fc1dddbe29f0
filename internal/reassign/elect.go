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
	// Held are those whose follower was not ready within Settings.StallTimeout, or when an error ended the wait.
	Held HeldError
}

// RejectedElection is a partition whose first replica Kafka has not made its leader.
type RejectedElection struct {
	Topic     string
	Partition int32
	Err       error
}

func (r RejectedElection) String() string { return fmt.Sprintf("%s-%d", r.Topic, r.Partition) }

// ErrOutOfSync is the reason why Elect has not asked Kafka for the election of a follower of a limited topic.
var ErrOutOfSync = fmt.Errorf("%w, because it was not in sync when the provider checked it", kafkaapi.ErrPreferredLeaderNotAvailable)

// Election is a partition whose first replica is to lead it.
type Election struct {
	Topic string
	kafkaapi.PartitionDescription
}

func (e Election) handover() handover {
	h := newHandover(e.Topic, e.PartitionDescription, e.PreferredLeader())
	h.needsSync = true
	return h
}

// Elect makes the first replicas of partitions their leaders, each as soon as it is ready for that. report may be nil, and gets
// a sentence when a wait begins. The error is that of the context or of a whole request, and comes with the result so far.
func (e *Executor) Elect(ctx context.Context, elections []Election, report func(string)) (Elections, error) {
	result := Elections{Elected: kafkaapi.TopicPartitions{}}
	var waiting HeldError

	err := poll.Until(ctx, lastPoll/3, lastPoll, func() (bool, error) {
		if len(waiting) > 0 {
			e.describeAgain(ctx, elections)
		}

		var handovers []handover
		for _, election := range elections {
			if election.Leader != election.PreferredLeader() {
				handovers = append(handovers, election.handover())
			}
		}
		reasons := e.followers.check(ctx, handovers, report)

		ready := kafkaapi.TopicPartitions{}
		waiting = nil
		elections = slices.DeleteFunc(elections, func(election Election) (isDecided bool) {
			follower := kafkaapi.Replica{Topic: election.Topic, Partition: election.Partition, Broker: election.PreferredLeader()}
			rejected := RejectedElection{Topic: election.Topic, Partition: election.Partition, Err: reasons[follower]}

			switch {
			case rejected.Err == nil:
				ready[election.Topic] = append(ready[election.Topic], election.Partition)
			case errors.Is(rejected.Err, ErrOutOfSync):
				result.Rejected = append(result.Rejected, rejected)
			case isLate(rejected.Err):
				result.Held = append(result.Held, rejected)
			default:
				waiting = append(waiting, rejected)
				return false
			}
			return true
		})
		return len(waiting) == 0, result.request(ctx, e.kafka, ready)
	})

	result.Held = append(result.Held, waiting...)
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

// HeldError has the partitions whose first replica was not ready. Its text has whole sentences.
type HeldError []RejectedElection

func (held HeldError) Error() string {
	partitions := map[string][]string{}
	for _, r := range held {
		partitions[r.Err.Error()] = append(partitions[r.Err.Error()], r.String())
	}

	var sentences []string
	for _, reason := range slices.Sorted(maps.Keys(partitions)) {
		sentences = append(sentences, fmt.Sprintf("The provider has not changed the leader of %s, because %s.", display.Names(partitions[reason]), reason))
	}
	return strings.Join(sentences, " ")
}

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
