// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// fakeTopic is a topic of a fakeCluster.
type fakeTopic struct {
	configs    risk.Values
	partitions []fakePartition
	// isHidden says that Terraform may not describe the topic. The log directories still show it.
	isHidden, isInternal bool
}

type fakePartition struct {
	// replicas are 1, 2 and 3 by default. Those on live brokers are in sync, and the first of them leads.
	replicas []int32
	// ages has the age of the timestamp at each offset, from 0 on.
	ages []time.Duration
	// recordBytes is 100 by default.
	recordBytes int64
	// local is the first offset that is not only in tiered storage.
	local int64
	// deletedAt has the records that followers have deleted, by broker.
	deletedAt      map[int32]int64
	endsWithMarker bool
	producers      []kafkaapi.Producer
}

func (p fakePartition) end() int64   { return int64(len(p.ages)) }
func (p fakePartition) bytes() int64 { return (p.end() - p.local) * cmp.Or(p.recordBytes, 100) }

// firstWithin returns the offset of the first record that is at most so old, or -1.
func (p fakePartition) firstWithin(maxAge time.Duration) int64 {
	return int64(slices.IndexFunc(p.ages, func(age time.Duration) bool { return age <= maxAge }))
}

// topic returns a topic, or the error of a request about it.
func (c *fakeCluster) topic(r request, name string) (*fakeTopic, error) {
	switch topic, err := c.topics[name], c.send(r); {
	case err != nil:
		return nil, err
	case topic == nil && c.hidesUnknown, topic != nil && topic.isHidden:
		return nil, deniedFor(name)
	case topic == nil:
		return nil, kafkaapi.ErrUnknownTopic
	default:
		return topic, nil
	}
}

func (c *fakeCluster) describe(r request, name string) kafkaapi.TopicDescription {
	topic, err := c.topic(r, name)
	if err != nil {
		return kafkaapi.TopicDescription{Name: name, Err: err}
	}

	described := kafkaapi.TopicDescription{Name: name, Internal: topic.isInternal}
	for i, p := range topic.partitions {
		inSync := slices.DeleteFunc(slices.Clone(p.replicas), func(id int32) bool { return c.brokers[id].isDown })
		described.Partitions = append(described.Partitions, kafkaapi.PartitionDescription{
			Partition: int32(i), Replicas: p.replicas, InSyncReplicas: inSync, Leader: append(slices.Clip(inSync), -1)[0],
		})
	}
	return described
}

// askLeaders calls read for each selected partition with a leader. The description has an error if there are others.
func (c *fakeCluster) askLeaders(
	r request, name string, only []int32, read func(kafkaapi.PartitionDescription, fakePartition),
) kafkaapi.TopicDescription {
	described := c.describe(r, name)
	described.Partitions = slices.DeleteFunc(described.Partitions, func(p kafkaapi.PartitionDescription) bool {
		return len(only) > 0 && !slices.Contains(only, p.Partition)
	})
	for _, p := range described.Partitions {
		if p.Leader < 0 {
			described.Err = kafkaapi.ErrNoLeader
		} else {
			read(p, c.topics[name].partitions[p.Partition])
		}
	}
	return described
}

func (c *fakeCluster) TopicNames(context.Context) ([]string, error) {
	if err := c.send(readTopicNames); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.topics)), func(name string) bool { return c.topics[name].isHidden }), nil
}

func (c *fakeCluster) AllTopics(ctx context.Context) ([]kafkaapi.TopicDescription, error) {
	names, err := c.TopicNames(ctx)
	return c.DescribeTopics(ctx, names), err
}

func (c *fakeCluster) DescribeTopics(_ context.Context, names []string) []kafkaapi.TopicDescription {
	var topics []kafkaapi.TopicDescription
	for _, name := range names {
		topics = append(topics, c.describe(readPartitions, name))
	}
	return topics
}

func (c *fakeCluster) DescribeAllReplicas(_ context.Context, brokers []int32) []kafkaapi.BrokerLogDirs {
	var all []kafkaapi.BrokerLogDirs
	for _, id := range brokers {
		var dir kafkaapi.LogDir
		err := c.send(readSizes)
		for name, topic := range c.topics {
			for i, p := range topic.partitions {
				if err == nil && slices.Contains(p.replicas, id) {
					dir.Sizes = kafkaapi.SetPartition(dir.Sizes, name, int32(i), p.bytes())
				}
			}
		}
		all = append(all, kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{dir}, Err: err})
	}
	return all
}

func (c *fakeCluster) EndsWithMarker(_ context.Context, topic string, partitions []kafkaapi.PartitionDescription) (map[int32]bool, error) {
	if err := c.send(readProducers); err != nil {
		return nil, err
	}

	ends := map[int32]bool{}
	for _, p := range partitions {
		ends[p.Partition] = c.topics[topic].partitions[p.Partition].endsWithMarker
	}
	return ends, nil
}

func (c *fakeCluster) Producers(_ context.Context, _ int32, topic string, partitions []int32) (map[int32][]kafkaapi.Producer, error) {
	if err := c.send(readProducers); err != nil {
		return nil, err
	}

	producers := map[int32][]kafkaapi.Producer{}
	for _, id := range partitions {
		producers[id] = c.topics[topic].partitions[id].producers
	}
	return producers, nil
}

func (c *fakeCluster) FirstOffsetsAt(_ context.Context, broker int32, topic string, partitions []int32) (map[int32]int64, error) {
	if err := c.send(readFollowers); err != nil {
		return nil, err
	}

	first := map[int32]int64{}
	for _, id := range partitions {
		first[id] = c.topics[topic].partitions[id].deletedAt[broker]
	}
	return first, nil
}

type fakeOffsets struct{ *fakeCluster }

func (c *fakeCluster) NewOffsetReader() offsetReader { return fakeOffsets{c} }

func (o fakeOffsets) read(r request, topic string, only []int32, first func(fakePartition) int64) kafkaapi.TopicOffsets {
	found := kafkaapi.TopicOffsets{First: map[int32]int64{}, End: map[int32]int64{}}
	found.TopicDescription = o.askLeaders(r, topic, only, func(at kafkaapi.PartitionDescription, p fakePartition) {
		found.First[at.Partition], found.End[at.Partition] = first(p), p.end()
	})
	return found
}

func (o fakeOffsets) All(_ context.Context, topic string, only ...int32) kafkaapi.TopicOffsets {
	return o.read(readOffsets, topic, only, func(fakePartition) int64 { return 0 })
}

func (o fakeOffsets) NewerThan(_ context.Context, topic string, maxAge int64, only ...int32) kafkaapi.TopicOffsets {
	return o.read(readOffsetsByTime, topic, only, func(p fakePartition) int64 { return p.firstWithin(time.Duration(maxAge) * time.Millisecond) })
}

func (o fakeOffsets) Since(_ context.Context, topic string, since time.Time, only ...int32) kafkaapi.TopicOffsets {
	return o.read(readOffsetsByTime, topic, only, func(p fakePartition) int64 { return p.firstWithin(time.Since(since)) })
}

func (o fakeOffsets) Local(_ context.Context, topic string, only ...int32) kafkaapi.TopicOffsets {
	return o.read(readLocalOffsets, topic, only, func(p fakePartition) int64 { return p.local })
}

func (o fakeOffsets) Partitions(_ context.Context, topic string) kafkaapi.TopicDescription {
	return o.describe(readPartitions, topic)
}

// eachTopic is a topicReader that reads one topic after the other.
type eachTopic[Fact any] func(topic string, only []int32) Fact

func (read eachTopic[Fact]) Read(_ context.Context, topics []string, only ...int32) []Fact {
	var found []Fact
	for _, topic := range topics {
		found = append(found, read(topic, only))
	}
	return found
}

func (c *fakeCluster) NewWriteReader(window time.Duration) topicReader[kafkaapi.TopicWrites] {
	return eachTopic[kafkaapi.TopicWrites](func(topic string, only []int32) kafkaapi.TopicWrites {
		found := kafkaapi.TopicWrites{At: c.now.Add(c.delay), Delay: c.delay}
		found.Err = c.askLeaders(readWrites, topic, only, func(at kafkaapi.PartitionDescription, p fakePartition) {
			writes := kafkaapi.PartitionWrites{ID: at.Partition, Leader: at.Leader, End: p.end(), Local: p.local}
			if first := p.firstWithin(window); first >= 0 {
				writes.FirstRecent = history.Stamp{Offset: first, Time: c.now.Add(-p.ages[first])}
			}
			if p.end() > 0 {
				age := slices.Min(p.ages)
				writes.Newest = history.Stamp{Offset: p.firstWithin(age), Time: c.now.Add(-age)}
			}
			found.Partitions = append(found.Partitions, writes)
		}).Err
		return found
	})
}

func (c *fakeCluster) NewLogReader() topicReader[kafkaapi.TopicLogs] {
	return eachTopic[kafkaapi.TopicLogs](func(topic string, only []int32) (found kafkaapi.TopicLogs) {
		var logs []history.Log
		described := c.askLeaders(readLogs, topic, only, func(at kafkaapi.PartitionDescription, p fakePartition) {
			logs = append(logs, history.Log{Partition: at.Partition, End: p.end(), Local: p.local, Bytes: p.bytes()})
		})
		return kafkaapi.TopicLogs{Logs: logs, Err: described.Err}
	})
}
