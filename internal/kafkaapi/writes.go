// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

// PartitionWrites has the facts about the latest records of a partition.
type PartitionWrites struct {
	ID, Leader int32
	Start, End int64
	// Local is the first offset on the leader's disk, 0 before Kafka 3.5. Newest is one of the records from there on.
	Local int64
	// FirstRecent is the first record with a timestamp in the window or after it.
	FirstRecent history.Stamp
	// Newest is the first record with the highest timestamp. Brokers before Kafka 3.0 do not report it.
	Newest history.Stamp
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
	batches *batching.Batcher[selection, TopicWrites]
}

// NewWriteReader returns a reader for which records are recent if they are at most window old.
func (c *Leaders) NewWriteReader(window time.Duration) *WriteReader {
	send := func(ctx context.Context, selected []selection) []TopicWrites {
		return c.readWrites(ctx, selected, window)
	}
	return &WriteReader{batches: c.newOffsetsBatcher(send)}
}

// Read returns a result for each topic, in the same order. If the call names partitions, it reads only these.
func (r *WriteReader) Read(ctx context.Context, topics []string, only ...int32) []TopicWrites {
	found, errs := r.batches.DoAll(ctx, selections(topics, only))
	for i, err := range errs {
		found[i].Err = cmp.Or(err, found[i].Err)
	}
	return found
}

// readWrites repeats the requests while a leader has just changed.
func (c *Leaders) readWrites(ctx context.Context, selected []selection, window time.Duration) []TopicWrites {
	var found []TopicWrites
	c.repeat(ctx, func() (again bool) {
		topics := c.describeSelected(ctx, selected)
		answers := writeAnswers{
			local:  c.askSpecial(ctx, topics, earliestLocal, earliestLocalVersion),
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
	local, start, end, recent, newest map[int32]*leaderCall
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
		local, localErr := blockOf(a.local[p.Leader], topic.Name, p.Partition)
		if errors.Is(localErr, ErrUnsupported) {
			localErr = nil
		}

		if err := cmp.Or(startErr, endErr, recentErr, newestErr, localErr); err != nil {
			found.Err = cmp.Or(found.Err, err)
			continue
		}
		found.Partitions = append(found.Partitions, PartitionWrites{
			ID: p.Partition, Leader: p.Leader, Start: start.Offset, End: end.Offset, Local: local.Offset,
			FirstRecent: stampOf(recent), Newest: stampOf(newest),
		})
	}
	return found
}

func stampOf(block sarama.OffsetResponseBlock) history.Stamp {
	if block.Offset < 0 || block.Timestamp <= 0 {
		return history.Stamp{}
	}
	return history.Stamp{Offset: block.Offset, Time: time.UnixMilli(block.Timestamp)}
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
	// IsTransactional says that it has begun or ended a transaction there.
	IsTransactional bool
}

// Producers returns those that a leader remembers, by partition (DescribeProducers 61).
func (c *Client) Producers(ctx context.Context, leader int32, topic string, partitions []int32) (map[int32][]Producer, error) {
	states, err := c.describeProducers(ctx, leader, topic, partitions)

	producers := make(map[int32][]Producer, len(states))
	for id, ofPartition := range states {
		producers[id] = convert(ofPartition, func(p sarama.ProducerState) Producer {
			return Producer{
				Last: time.UnixMilli(p.LastTimestamp), Records: int64(p.LastSequence) + 1,
				IsTransactional: p.CoordinatorEpoch >= 0 || p.CurrentTxnStartOffset >= 0,
			}
		})
	}
	return producers, err
}
