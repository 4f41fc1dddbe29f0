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

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

// TopicLogs has the logs of the partitions that could be read. Err says why others are missing.
type TopicLogs struct {
	Logs []history.Log
	Err  error
}

// LogReader reads the offsets and sizes of logs on their leaders, without history.Log.First. Concurrent calls share
// requests.
type LogReader struct {
	batches *batching.Batcher[selection, TopicLogs]
}

// NewLogReader returns a reader that repeats its requests while a leader has just changed.
func (c *Leaders) NewLogReader() *LogReader {
	send := func(ctx context.Context, selected []selection) (found []TopicLogs) {
		c.repeat(ctx, func() (again bool) {
			topics := c.describeSelected(ctx, selected)
			found = c.readLogs(ctx, topics, nil)
			for i, topic := range topics {
				again = again || len(topic.Partitions) > 0 && isNewLeader(found[i].Err)
			}
			return again
		})
		return found
	}

	return &LogReader{batches: c.newOffsetsBatcher(send)}
}

// newOffsetsBatcher joins the calls of a reader that asks for the offsets of topics.
func (c *Client) newOffsetsBatcher[Result any](send func(context.Context, []selection) []Result) *batching.Batcher[selection, Result] {
	return &batching.Batcher[selection, Result]{
		Doing:   waiting[selection](opListOffsets),
		Workers: 1,
		Start:   c.transport.Start,
		Send:    send,
		Fit:     atMost[selection](maxNames),
		Key:     func(s selection) any { return s.topic }, // a request can name a partition only once
	}
}

// Read returns a result for each topic, in the same order. If the call names partitions, it reads only these.
func (r *LogReader) Read(ctx context.Context, topics []string, only ...int32) []TopicLogs {
	found, errs := r.batches.DoAll(ctx, selections(topics, only))
	for i, err := range errs {
		found[i].Err = cmp.Or(err, found[i].Err)
	}
	return found
}

// History returns the logs of the topics with their first records of the last history.Period, in the same order. When
// the context ends, it returns those that it has read. It asks again for a topic while one of its leaders has just changed.
func (c *Client) History(ctx context.Context, topics []TopicDescription) []TopicLogs {
	leaders, since := c.NewLeaders(0), sameTime(topics, time.Now().Add(-history.Period).UnixMilli())
	all := leaders.readLogs(ctx, topics, since)

	c.repeat(ctx, func() (again bool) {
		var failed []int
		var selected []selection
		for i, topic := range topics {
			if isNewLeader(all[i].Err) {
				only := convert(topic.Partitions, func(p PartitionDescription) int32 { return p.Partition })
				failed, selected = append(failed, i), append(selected, selection{topic: topic.Name, only: only})
			}
		}
		if len(failed) == 0 || ctx.Err() != nil {
			return false
		}

		described := c.describeSelected(ctx, selected)
		for i, found := range leaders.readLogs(ctx, described, since) {
			if ctx.Err() == nil {
				all[failed[i]] = found
			}
			again = again || len(described[i].Partitions) > 0 && isNewLeader(found.Err)
		}
		return again
	})
	return all
}

// readLogs asks each leader on its own, so that one which hangs does not hold up the others. since has a timestamp for
// each topic, or is nil.
func (c *Leaders) readLogs(ctx context.Context, topics []TopicDescription, since map[string]int64) []TopicLogs {
	byLeader := map[int32]*leaderLogs{}
	var reading sync.WaitGroup
	for leader, led := range splitByLeader(topics) {
		read := &leaderLogs{}
		byLeader[leader] = read
		reading.Go(func() { *read = c.readLeaderLogs(ctx, leader, led, since) })
	}
	reading.Wait()

	return convert(topics, func(topic TopicDescription) TopicLogs {
		found := TopicLogs{Err: topic.Err}
		for _, p := range topic.Partitions {
			log, err := orZero(byLeader[p.Leader]).of(Replica{Topic: topic.Name, Partition: p.Partition, Broker: p.Leader})
			if found.Err = cmp.Or(found.Err, err); err == nil {
				found.Logs = append(found.Logs, log)
			}
		}
		return found
	})
}

// splitByLeader returns for each broker the topics with only the partitions that it leads.
func splitByLeader(topics []TopicDescription) map[int32][]TopicDescription {
	all := map[int32][]TopicDescription{}
	for _, topic := range topics {
		led := map[int32][]PartitionDescription{}
		for _, p := range topic.Partitions {
			if p.Leader >= 0 {
				led[p.Leader] = append(led[p.Leader], p)
			}
		}
		for leader, partitions := range led {
			all[leader] = append(all[leader], TopicDescription{Name: topic.Name, Partitions: partitions})
		}
	}
	return all
}

// leaderLogs has the responses of one leader. Its zero value stands for a partition without one.
type leaderLogs struct {
	local, start, end, first *leaderCall
	sizes                    map[Replica]int64
	// err ended the reading.
	err error
}

// readLeaderLogs reads the sizes after the first offsets and before the last ones. Segments that go and records that
// arrive in between can then only lower the bytes per offset.
func (c *Leaders) readLeaderLogs(ctx context.Context, leader int32, topics []TopicDescription, since map[string]int64) leaderLogs {
	var read leaderLogs
	read.local = c.askSpecial(ctx, topics, earliestLocal, earliestLocalVersion)[leader]
	if err := read.local.err; err != nil && !errors.Is(err, ErrUnsupported) {
		return leaderLogs{err: err}
	}
	read.start = c.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetOldest))[leader]

	dirs := c.DescribeLogDirs(ctx, []int32{leader}, PartitionsOf(topics))
	if err := dirs[0].Err; err != nil {
		return leaderLogs{err: fmt.Errorf("sizes of partitions: %w", err)}
	}
	read.sizes = SizesOf(dirs)

	read.end = c.askLeaders(ctx, topics, sameTime(topics, endOf(topics)))[leader]
	read.first = c.askLeaders(ctx, topics, since)[leader]
	return read
}

// endOf returns the lookup for the last offsets that the sizes of the logs include. Since Kafka 3.7, the high watermark
// stands still below min.insync.replicas, while producers with acks=1 add bytes (KIP-966).
func endOf(topics []TopicDescription) int64 {
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			if len(p.InSyncReplicas) < len(p.Replicas) {
				return logEnd
			}
		}
	}
	return sarama.OffsetNewest
}

func (l leaderLogs) of(leader Replica) (history.Log, error) {
	if l.err != nil {
		return history.Log{}, l.err
	}

	start, startErr := blockOf(l.start, leader.Topic, leader.Partition)
	end, endErr := blockOf(l.end, leader.Topic, leader.Partition)
	local, localErr := blockOf(l.local, leader.Topic, leader.Partition)
	if errors.Is(localErr, ErrUnsupported) { // this Kafka is older than tiered storage
		localErr = nil
	}
	log := history.Log{Partition: leader.Partition, Start: start.Offset, End: end.Offset, Local: local.Offset, Bytes: l.sizes[leader]}

	err := cmp.Or(startErr, endErr, localErr)
	if err != nil || l.first == nil {
		return log, err
	}
	first, err := blockOf(l.first, leader.Topic, leader.Partition)
	log.First = stampOf(first)
	return log, err
}
