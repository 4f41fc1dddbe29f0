// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Elector has the request of an election; *kafkaapi.Client implements it.
type Elector interface {
	ElectPreferredLeaders(ctx context.Context, of kafkaapi.TopicPartitions) (map[string]map[int32]error, error)
}

// maxElections is how many partitions one request elects. KRaft writes at most 10,000 records for a request.
const maxElections = 1000

// Elections is the result of Elect.
type Elections struct {
	// Elected has Count partitions. Brokers may not show their leaders yet.
	Elected kafkaapi.TopicPartitions
	Count   int
	// Rejected are in order of their topics. Unknown are rejected because Kafka does not know them, for example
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

// Elect makes the first replicas of partitions their leaders. If a whole request fails, it returns the
// error with the result of the earlier ones.
func Elect(ctx context.Context, kafka Elector, partitions kafkaapi.TopicPartitions) (Elections, error) {
	result := Elections{Elected: kafkaapi.TopicPartitions{}}
	for _, batch := range batchesOf(partitions) {
		rejected, err := kafka.ElectPreferredLeaders(ctx, batch)
		if err != nil {
			return result, err
		}

		for _, topic := range slices.Sorted(maps.Keys(batch)) {
			for _, p := range batch[topic] {
				result.add(topic, p, rejected[topic][p])
			}
		}
	}
	return result, nil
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
