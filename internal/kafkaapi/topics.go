// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"maps"
	"slices"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opMetadata = api{name: "Metadata", key: 3, acl: "DESCRIBE"}

// TopicDescription is a topic and its partitions.
type TopicDescription struct {
	Name string
	// ID is the topic's id as Kafka writes it, in base64. It is empty before Kafka 2.8.
	ID string
	// Internal is set for topics in which Kafka keeps its own data, such as __consumer_offsets.
	Internal bool
	// Partitions are in order of their number.
	Partitions []PartitionDescription
	// Err is ErrUnknownTopic if no live broker knows the topic, or why it could not be described.
	Err error
}

// Partition returns a partition by its number. It has no replicas if the topic does not have it.
func (t TopicDescription) Partition(number int32) PartitionDescription {
	if number >= 0 && int(number) < len(t.Partitions) && t.Partitions[number].Partition == number {
		return t.Partitions[number] // the usual case needs no search
	}
	if p, ok := find(t.Partitions, func(p PartitionDescription) bool { return p.Partition == number }); ok {
		return p
	}
	return PartitionDescription{Partition: number, Leader: -1}
}

// HidesReplicas reports whether the cluster shows leaders but no replicas, as Azure Event Hubs does.
func (t TopicDescription) HidesReplicas() bool {
	return slices.ContainsFunc(t.Partitions, func(p PartitionDescription) bool { return p.Leader >= 0 }) &&
		!slices.ContainsFunc(t.Partitions, func(p PartitionDescription) bool { return len(p.Replicas) > 0 })
}

// PartitionDescription is a partition of a topic. During a reassignment, Replicas has the old and
// the new ones.
type PartitionDescription struct {
	Partition int32
	// Leader is -1 if there is none.
	Leader         int32
	Replicas       []int32
	InSyncReplicas []int32
	// OfflineReplicas are on a broker that is down, or in a log directory that has failed.
	OfflineReplicas []int32
}

// PreferredLeader returns the first replica, -1 if there is none.
func (p PartitionDescription) PreferredLeader() int32 {
	if len(p.Replicas) == 0 {
		return -1
	}
	return p.Replicas[0]
}

// DescribeTopics returns a description of each topic, in the same order (Metadata 3). It never
// creates a topic.
func (c *Client) DescribeTopics(ctx context.Context, names []string) []TopicDescription {
	all, errs := c.topics.DoAll(ctx, names)
	for i, err := range errs {
		if err != nil {
			all[i] = TopicDescription{Name: names[i], Err: err}
		}
	}
	return all
}

// maxNames in a Metadata request. The response for a topic is small compared with that for its
// configs.
const maxNames = 1000

// describeTopics repeats the request for topics that are not ready.
func (c *Client) describeTopics(ctx context.Context, names []string) []TopicDescription {
	found := make(map[string]TopicDescription, len(names))
	todo := slices.Compact(slices.Sorted(slices.Values(names)))
	c.repeat(ctx, func() bool {
		var again []string
		described, _ := c.requestTopics(ctx, transport.Target{}, todo)
		for _, d := range described {
			if found[d.Name] = d; isTemporary(d.Err) {
				again = append(again, d.Name)
			}
		}
		todo = again
		return len(todo) > 0
	})
	c.confirmMissing(ctx, found)
	return convert(names, func(name string) TopicDescription { return found[name] })
}

// confirmMissing asks all live brokers for the topics that do not exist. Right after a topic was
// created, some brokers do not know it yet.
func (c *Client) confirmMissing(ctx context.Context, found map[string]TopicDescription) {
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(found)), func(name string) bool { return !errors.Is(found[name].Err, ErrUnknownTopic) })
	if len(missing) == 0 {
		return
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		for _, name := range missing {
			found[name] = TopicDescription{Name: name, Err: err}
		}
	}

	describe := func(ctx context.Context, broker int32) []TopicDescription {
		described, _ := c.requestTopics(ctx, transport.ToBroker(broker), missing)
		return described
	}
	for described := range askBrokers(ctx, cluster, len(cluster.Brokers), describe) {
		for _, d := range described {
			if d.Err == nil {
				found[d.Name] = d
			}
		}
		if !slices.ContainsFunc(missing, func(name string) bool { return found[name].Err != nil }) {
			return
		}
	}
}

// requestTopics sends one request. It returns a result for each name, each with err if the request failed.
func (c *Client) requestTopics(ctx context.Context, to transport.Target, names []string) (all []TopicDescription, err error) {
	if len(names) == 0 {
		return nil, nil // an empty list would request all topics
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.MetadataResponse]{
		Message: transport.MetadataMessage(names), To: to, Entities: len(names),
	})
	byName := map[string]sarama.TopicMetadata{}
	if err == nil {
		for _, t := range response.Topics {
			byName[t.Name] = *t
		}
	}
	for _, name := range names {
		t, ok := byName[name]
		d := TopicDescription{Name: name, Err: err}
		if d.Err == nil {
			d.Err = outcome(opMetadata, Topic(name), ok, t.Err, nil)
		}
		if d.Err == nil {
			d = topicOf(t)
		}
		all = append(all, d)
	}
	return all, err
}

func topicOf(t sarama.TopicMetadata) TopicDescription {
	d := TopicDescription{Name: t.Name, ID: topicID(t.Uuid), Internal: t.IsInternal, Partitions: make([]PartitionDescription, 0, len(t.Partitions))}
	for _, p := range t.Partitions {
		d.Partitions = append(d.Partitions, PartitionDescription{
			Partition: p.ID, Leader: p.Leader, Replicas: p.Replicas, InSyncReplicas: p.Isr, OfflineReplicas: p.OfflineReplicas,
		})
	}
	slices.SortFunc(d.Partitions, func(a, b PartitionDescription) int { return cmp.Compare(a.Partition, b.Partition) })
	return d
}

// topicID returns a topic's id as Kafka writes it. It is empty for the zero id, which brokers send if a
// topic has none.
func topicID(id [16]byte) string {
	if id == [16]byte{} {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(id[:])
}

// rawTopicID is the inverse of topicID.
func rawTopicID(id string) (raw [16]byte) {
	_, _ = base64.RawURLEncoding.Decode(raw[:], []byte(id))
	return raw
}

// AllTopics describes all topics that the principal may describe, in order of their names.
func (c *Client) AllTopics(ctx context.Context) ([]TopicDescription, error) {
	all, err := c.describeAllTopics(ctx, transport.Target{})
	return slices.SortedFunc(maps.Values(all), func(a, b TopicDescription) int { return cmp.Compare(a.Name, b.Name) }), err
}

// describeAllTopics asks one broker (Metadata 3). For 5000 topics this takes it about 20 ms.
func (c *Client) describeAllTopics(ctx context.Context, to transport.Target) (map[string]TopicDescription, error) {
	response, err := c.transport.Send(ctx, transport.Request[*sarama.MetadataResponse]{
		Message: transport.MetadataMessage(nil), To: to,
	})
	if err == nil && len(response.Brokers) == 0 {
		// A broker that fails returns no topics either. Before version 13, the response has no code.
		err = errors.New("the broker returned neither brokers nor topics")
	}
	if err != nil {
		return nil, err
	}
	all := make(map[string]TopicDescription, len(response.Topics))
	for _, t := range response.Topics {
		if t.Err == sarama.ErrNoError {
			all[t.Name] = topicOf(*t)
		}
	}
	return all, nil
}

// TopicNames returns the names of all topics that the principal may describe, in order.
func (c *Client) TopicNames(ctx context.Context) ([]string, error) {
	topics, err := c.atAllBrokers(ctx, c.describeAllTopics)
	return slices.Sorted(maps.Keys(topics)), err
}

func (c *Client) newTopicBatcher() *batching.Batcher[string, TopicDescription] {
	b := c.newBatcher(opMetadata, c.describeTopics)
	b.Fit = atMost[string](maxNames)
	return b
}
