// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Stamp is the place and the timestamp of a record. Its zero value stands for no record.
type Stamp struct {
	Offset int64
	Time   time.Time
}

// PartitionWrites has the facts about the latest records of a partition.
type PartitionWrites struct {
	ID, Leader int32
	Start, End int64
	// FirstRecent is the first record with a timestamp in the window or after it.
	FirstRecent Stamp
	// Newest is the first record with the highest timestamp. Brokers before Kafka 3.0 do not report it.
	Newest Stamp
}

// TopicWrites has the partitions that could be read. Err says why others are missing.
type TopicWrites struct {
	Partitions []PartitionWrites
	// At is a time after the brokers answered.
	At  time.Time
	Err error
}

// WriteReader reads the timestamps of the latest records (ListOffsets 2). Concurrent calls share requests.
type WriteReader struct {
	batches batching.Batcher[string, TopicWrites]
}

// NewWriteReader returns a reader for which records are recent if they are at most window old.
func (c *Client) NewWriteReader(window time.Duration) *WriteReader {
	return &WriteReader{batches: batching.Batcher[string, TopicWrites]{
		Doing:   waiting[string](opListOffsets),
		Workers: 1,
		Start:   c.transport.Start,
		Send:    func(ctx context.Context, names []string) []TopicWrites { return c.readWrites(ctx, names, window) },
		Fit:     atMost[string](maxNames),
		Key:     func(name string) any { return name }, // a request can name a partition only once
	}}
}

// Read returns a result for each topic, in the same order.
func (r *WriteReader) Read(ctx context.Context, topics []string) []TopicWrites {
	found, errs := r.batches.DoAll(ctx, topics)
	for i, err := range errs {
		found[i].Err = cmp.Or(err, found[i].Err)
	}
	return found
}

// readWrites repeats the requests while a leader has just changed.
func (c *Client) readWrites(ctx context.Context, names []string, window time.Duration) []TopicWrites {
	var found []TopicWrites
	c.repeat(ctx, func() (again bool) {
		topics := c.DescribeTopics(ctx, names)
		answers := writeAnswers{
			start:  c.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetOldest)),
			end:    c.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetNewest)),
			recent: c.askLeaders(ctx, topics, sameTime(topics, time.Now().Add(-window).UnixMilli())),
			newest: c.askSpecial(ctx, topics, maxTimestamp, maxTimestampVersion),
		}

		found = convert(topics, answers.of)
		for i, topic := range topics {
			again = again || len(topic.Partitions) > 0 && isNewLeader(found[i].Err)
		}
		return again
	})
	return found
}

func sameTime(topics []TopicDescription, at int64) map[string]int64 {
	times := make(map[string]int64, len(topics))
	for _, topic := range topics {
		times[topic.Name] = at
	}
	return times
}

// writeAnswers has the responses of the leaders, by their IDs.
type writeAnswers struct {
	start, end, recent, newest map[int32]*leaderCall
}

func (a writeAnswers) of(topic TopicDescription) TopicWrites {
	found := TopicWrites{At: time.Now(), Err: topic.Err}
	for _, p := range topic.Partitions {
		start, startErr := blockOf(a.start[p.Leader], topic.Name, p.Partition)
		end, endErr := blockOf(a.end[p.Leader], topic.Name, p.Partition)
		recent, recentErr := blockOf(a.recent[p.Leader], topic.Name, p.Partition)
		newest, newestErr := blockOf(a.newest[p.Leader], topic.Name, p.Partition)
		if errors.Is(newestErr, ErrUnsupported) {
			newestErr = nil
		}

		if err := cmp.Or(startErr, endErr, recentErr, newestErr); err != nil {
			found.Err = cmp.Or(found.Err, err)
			continue
		}
		found.Partitions = append(found.Partitions, PartitionWrites{
			ID: p.Partition, Leader: p.Leader, Start: start.Offset, End: end.Offset,
			FirstRecent: stampOf(recent), Newest: stampOf(newest),
		})
	}
	return found
}

// blockOf returns the answer about one partition. call is nil if it has no leader.
func blockOf(call *leaderCall, topic string, partition int32) (sarama.OffsetResponseBlock, error) {
	if call == nil {
		return sarama.OffsetResponseBlock{}, fmt.Errorf("partition %d has %w", partition, ErrNoLeader)
	}
	if call.err != nil {
		return sarama.OffsetResponseBlock{}, call.err
	}

	block := call.response.GetBlock(topic, partition)
	return orZero(block), outcome(opListOffsets, Topic(topic), block != nil, orZero(block).Err, nil)
}

func stampOf(block sarama.OffsetResponseBlock) Stamp {
	if block.Offset < 0 || block.Timestamp <= 0 {
		return Stamp{}
	}
	return Stamp{Offset: block.Offset, Time: time.UnixMilli(block.Timestamp)}
}

const (
	// maxTimestamp asks for the record with the highest timestamp (KIP-734).
	maxTimestamp        = -3
	maxTimestampVersion = 7
)

// askSpecial is askLeaders for a special timestamp. It sends frames, because sarama does not have their version.
func (c *Client) askSpecial(ctx context.Context, topics []TopicDescription, at int64, version int16) map[int32]*leaderCall {
	calls := map[int32]*leaderCall{}

	var sending sync.WaitGroup
	for leader, request := range specialRequests(topics, at) {
		call := &leaderCall{}
		calls[leader] = call
		sending.Go(func() {
			message := newFrame[*kmsg.ListOffsetsResponse](opListOffsets, request)
			message.MaxVersion = version
			response, err := transport.Send(ctx, c.transport, transport.Request[*kmsg.ListOffsetsResponse]{
				Message: message, MinVersion: version, To: transport.ToBroker(leader), Entities: len(request.Topics),
			})
			if call.err = err; err == nil {
				call.response = asSarama(response)
			}
		})
	}
	sending.Wait()
	return calls
}

func specialRequests(topics []TopicDescription, at int64) map[int32]*kmsg.ListOffsetsRequest {
	requests := map[int32]*kmsg.ListOffsetsRequest{}
	for _, topic := range topics {
		byLeader := map[int32][]kmsg.ListOffsetsRequestTopicPartition{}
		for _, p := range topic.Partitions {
			if p.Leader >= 0 {
				asked := kmsg.NewListOffsetsRequestTopicPartition()
				asked.Partition, asked.Timestamp = p.Partition, at
				byLeader[p.Leader] = append(byLeader[p.Leader], asked)
			}
		}

		for leader, partitions := range byLeader {
			if requests[leader] == nil {
				requests[leader] = kmsg.NewPtrListOffsetsRequest()
			}
			requests[leader].Topics = append(requests[leader].Topics, kmsg.ListOffsetsRequestTopic{Topic: topic.Name, Partitions: partitions})
		}
	}
	return requests
}

func asSarama(response *kmsg.ListOffsetsResponse) *sarama.OffsetResponse {
	converted := &sarama.OffsetResponse{}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			block := &sarama.OffsetResponseBlock{Err: sarama.KError(p.ErrorCode), Offset: p.Offset, Timestamp: p.Timestamp}
			converted.Blocks = SetPartition(converted.Blocks, topic.Topic, p.Partition, block)
		}
	}
	return converted
}

// Producer has the last timestamp of an idempotent producer in a partition, and the number of its records there.
type Producer struct {
	Last    time.Time
	Records int64
}

// Producers returns those that the leader of a partition remembers (DescribeProducers 61).
func (c *Client) Producers(ctx context.Context, leader Replica) ([]Producer, error) {
	states, err := c.describeProducers(ctx, leader.Broker, leader.Topic, []int32{leader.Partition})
	return convert(states[leader.Partition], func(p sarama.ProducerState) Producer {
		return Producer{Last: time.UnixMilli(p.LastTimestamp), Records: int64(p.LastSequence) + 1}
	}), err
}
