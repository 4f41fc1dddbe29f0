// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opDescribeProducers = api{name: "DescribeProducers", key: 61, newest: 0, acl: "READ"}

// EndsWithMarker reports for each partition whether the last write of an idempotent producer was the end of a
// transaction (DescribeProducers 61, Kafka 2.8). Brokers do not remember the writes of other producers.
func (c *Client) EndsWithMarker(ctx context.Context, topic string, partitions []PartitionDescription) (map[int32]bool, error) {
	byLeader := map[int32][]int32{}
	for _, p := range partitions {
		byLeader[p.Leader] = append(byLeader[p.Leader], p.Partition)
	}

	all := map[int32]bool{}
	for leader, ids := range byLeader {
		found, err := c.describeProducers(ctx, leader, topic, ids)
		if err != nil {
			return nil, err
		}
		for id, producers := range found {
			all[id] = lastWroteMarker(producers)
		}
	}
	return all, nil
}

func (c *Client) describeProducers(
	ctx context.Context, leader int32, topic string, partitions []int32,
) (map[int32][]sarama.ProducerState, error) {
	request := &sarama.DescribeProducersRequest{
		Topics: []sarama.DescribeProducersRequestTopic{{Name: topic, PartitionIndexes: partitions}},
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeProducersResponse]{
		Message: describeProducersMessage(request), To: transport.ToBroker(leader), Entities: 1,
	})
	if err != nil {
		return nil, err
	}

	described, _ := find(response.Topics, func(t sarama.DescribeProducersResponseTopic) bool { return t.Name == topic })
	states := make(map[int32][]sarama.ProducerState, len(partitions))
	for _, id := range partitions {
		p, ok := find(described.Partitions, func(p sarama.DescribeProducersResponsePartition) bool { return p.PartitionIndex == id })
		if err := outcome(opDescribeProducers, Topic(topic), ok, p.ErrorCode, p.ErrorMessage); err != nil {
			return nil, err
		}
		states[id] = p.ActiveProducers
	}
	return states, nil
}

// lastWroteMarker reports whether the producer that wrote last has ended a transaction. Only a marker gives a producer
// the epoch of a coordinator.
func lastWroteMarker(producers []sarama.ProducerState) bool {
	if len(producers) == 0 {
		return false
	}

	last := slices.MaxFunc(producers, func(a, b sarama.ProducerState) int { return cmp.Compare(a.LastTimestamp, b.LastTimestamp) })
	return last.CoordinatorEpoch >= 0 && last.CurrentTxnStartOffset < 0
}

func describeProducersMessage(r *sarama.DescribeProducersRequest) transport.Message[*sarama.DescribeProducersResponse] {
	send := func(call transport.Call) (*sarama.DescribeProducersResponse, error) {
		r.Version = call.Version
		return call.Broker.DescribeProducers(r)
	}
	throttle := func(r *sarama.DescribeProducersResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDescribeProducers, send, throttle)
}
