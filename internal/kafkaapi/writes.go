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
	At time.Time
	// Delay is the time from the lookup of FirstRecent to At. The window of that lookup began so much earlier.
	Delay time.Duration
	Err   error
}

// WriteReader reads the timestamps of the latest records (ListOffsets 2). Concurrent calls share requests.
type WriteReader struct {
	batches *batching.Batcher[selection, TopicWrites]
}

// NewWriteReader returns a reader for which records are recent if they are at most window old.
func (c *Leaders) NewWriteReader(window time.Duration) *WriteReader {
	// A leader that ignores debuggingReplica may answer all other lookups, so its silence is remembered apart.
	debugging := c.NewLeaders(c.askAgainAfter)
	send := func(ctx context.Context, selected []selection) []TopicWrites {
		return c.readWrites(ctx, selected, window, debugging)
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
func (c *Leaders) readWrites(ctx context.Context, selected []selection, window time.Duration, debugging *Leaders) []TopicWrites {
	var found []TopicWrites
	c.repeat(ctx, func() (again bool) {
		topics := c.describeSelected(ctx, selected)
		answers := writeAnswers{
			local:   c.askSpecial(ctx, topics, earliestLocal, earliestLocalVersion),
			start:   c.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetOldest)),
			end:     c.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetNewest)),
			askedAt: time.Now().Truncate(time.Millisecond), // the precision of timestamps
		}
		answers.recent = c.askLeaders(ctx, topics, sameTime(topics, answers.askedAt.Add(-window).UnixMilli()))
		answers.newest = c.askSpecial(ctx, topics, maxTimestamp, maxTimestampVersion)
		debugging.askForUnreplicated(ctx, topics, answers)

		found = convert(topics, answers.of)
		for i, topic := range topics {
			again = again || len(topic.Partitions) > 0 && isNewLeader(found[i].Err)
		}
		return again
	})
	return found
}

// unreplicatedLookups is the most that askForUnreplicated sends for a partition. It needs another one if a record has
// arrived during the lookup.
const unreplicatedLookups = 3

// askForUnreplicated completes answers.newest. A consumer gets no record for the highest timestamp while that record is
// above the high watermark, which on a busy topic is most of the time. debuggingReplica gets it, but not every platform
// has that ID, so an error leaves the first answer.
func (c *Leaders) askForUnreplicated(ctx context.Context, topics []TopicDescription, answers writeAnswers) {
	calls := answers.newest
	for range unreplicatedLookups {
		topics = answers.withoutNewest(topics, calls)
		calls = c.askSpecial(ctx, topics, logMaxTimestamp, maxTimestampVersion)

		for _, topic := range topics {
			for _, p := range topic.Partitions {
				if block, err := blockOf(calls[p.Leader], topic.Name, p.Partition); err == nil {
					answers.newest[p.Leader].response.Blocks[topic.Name][p.Partition] = &block
				}
			}
		}
	}
}

// writeAnswers has the responses of the leaders, by their IDs.
type writeAnswers struct {
	local, start, end, recent, newest map[int32]*leaderCall
	// askedAt is the end of the window of recent.
	askedAt time.Time
}

// withoutNewest returns the topics with only the partitions that have local records, and an empty answer in calls.
func (a writeAnswers) withoutNewest(topics []TopicDescription, calls map[int32]*leaderCall) []TopicDescription {
	return convert(topics, func(topic TopicDescription) TopicDescription {
		left := TopicDescription{Name: topic.Name}
		for _, p := range topic.Partitions {
			writes, writesErr := a.ofPartition(topic.Name, p)
			block, err := blockOf(calls[p.Leader], topic.Name, p.Partition)
			if writesErr == nil && err == nil && block.Offset < 0 && writes.End > max(writes.Start, writes.Local) {
				left.Partitions = append(left.Partitions, p)
			}
		}
		return left
	})
}

func (a writeAnswers) of(topic TopicDescription) TopicWrites {
	now := time.Now()
	found := TopicWrites{At: now, Delay: now.Sub(a.askedAt), Err: topic.Err}
	for _, p := range topic.Partitions {
		writes, err := a.ofPartition(topic.Name, p)
		if found.Err = cmp.Or(found.Err, err); err == nil {
			found.Partitions = append(found.Partitions, writes)
		}
	}
	return found
}

func (a writeAnswers) ofPartition(topic string, p PartitionDescription) (PartitionWrites, error) {
	start, startErr := blockOf(a.start[p.Leader], topic, p.Partition)
	end, endErr := blockOf(a.end[p.Leader], topic, p.Partition)
	recent, recentErr := blockOf(a.recent[p.Leader], topic, p.Partition)
	newest, newestErr := blockOf(a.newest[p.Leader], topic, p.Partition)
	if errors.Is(newestErr, ErrUnsupported) {
		newestErr = nil
	}
	local, localErr := blockOf(a.local[p.Leader], topic, p.Partition)
	if errors.Is(localErr, ErrUnsupported) {
		localErr = nil
	}

	return PartitionWrites{
		ID: p.Partition, Leader: p.Leader, Start: start.Offset, End: end.Offset, Local: local.Offset,
		FirstRecent: stampOf(recent), Newest: stampOf(newest),
	}, cmp.Or(startErr, endErr, recentErr, newestErr, localErr)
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
