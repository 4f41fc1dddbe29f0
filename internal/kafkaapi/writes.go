// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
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
