// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

var opListOffsets = api{name: "ListOffsets", key: 2, newest: 6, acl: "DESCRIBE"}

// offsetsThreshold is the number of topics that Terraform plans at a time.
const offsetsThreshold = 10

// ErrNoLeader means that the offsets of a topic are unknown because a partition is offline.
var ErrNoLeader = errors.New("no leader")

// TopicOffsets is a topic with offsets by partition. Err is set if any of them is unknown.
type TopicOffsets struct {
	TopicDescription
	// First has the offset of the first record that was asked for, and -1 if no record is new enough.
	First map[int32]int64
	// End has the offset after the last record that consumers can read.
	End map[int32]int64
}

// OffsetReader reads the offsets of topics for one plan (ListOffsets 2). Concurrent calls share requests, and
// after ten calls with the same question it fetches the answers for the other topics. A call that names partitions reads
// only these.
type OffsetReader struct {
	client  *Leaders
	batches batching.Batcher[offsetsRequest, TopicOffsets]

	mu sync.Mutex
	// prefetched has a prefetch for each cut-off.
	prefetched map[cutOff]*batching.Prefetch[TopicOffsets]
}

type offsetsRequest struct {
	selection
	cutOff
}

// cutOff says which record of a partition is the first to ask for.
type cutOff struct {
	// maxAge is in milliseconds, or one of the constants below.
	maxAge int64
	// at is the time from which the age counts back. If it is zero, that is the time of the request.
	at time.Time
}

const (
	anyAge = -1 - iota
	onlyLocal
	noOffsets
)

const (
	// earliestLocal asks for the first offset that the leader has on its own disk (KIP-405).
	earliestLocal        = -4
	earliestLocalVersion = 8
)

// NewOffsetReader returns a reader that has fetched nothing yet.
func (c *Leaders) NewOffsetReader() *OffsetReader {
	return &OffsetReader{
		client:     c,
		prefetched: map[cutOff]*batching.Prefetch[TopicOffsets]{},
		batches: batching.Batcher[offsetsRequest, TopicOffsets]{
			Doing:   waiting[offsetsRequest](opListOffsets),
			Workers: 1,
			Start:   c.transport.Start,
			Send:    c.readOffsets,
			Fit:     atMost[offsetsRequest](maxNames),
			Key:     func(r offsetsRequest) any { return r.topic }, // a request can name a partition only once
		},
	}
}

// All returns the range of all records of a topic.
func (r *OffsetReader) All(ctx context.Context, topic string, only ...int32) TopicOffsets {
	return r.read(ctx, offsetsRequest{selection{topic, only}, cutOff{maxAge: anyAge}})
}

// NewerThan returns the first records whose timestamps are at most so many milliseconds old, without End.
func (r *OffsetReader) NewerThan(ctx context.Context, topic string, maxAge int64, only ...int32) TopicOffsets {
	return r.read(ctx, offsetsRequest{selection{topic, only}, cutOff{maxAge: maxAge}})
}

// Since is NewerThan for the first records whose timestamps are not before a fixed time.
func (r *OffsetReader) Since(ctx context.Context, topic string, since time.Time, only ...int32) TopicOffsets {
	return r.read(ctx, offsetsRequest{selection{topic, only}, cutOff{at: since}})
}

// Local returns the first records that are on the disks of the leaders, without End. Earlier ones are only in tiered
// storage. The error is ErrUnsupported before Kafka 3.5.
func (r *OffsetReader) Local(ctx context.Context, topic string, only ...int32) TopicOffsets {
	return r.read(ctx, offsetsRequest{selection{topic, only}, cutOff{maxAge: onlyLocal}})
}

// Partitions returns a topic without offsets.
func (r *OffsetReader) Partitions(ctx context.Context, topic string) TopicDescription {
	return r.read(ctx, offsetsRequest{selection{topic: topic}, cutOff{maxAge: noOffsets}}).TopicDescription
}

func (r *OffsetReader) read(ctx context.Context, request offsetsRequest) TopicOffsets {
	if len(request.only) == 0 {
		if found, ok := r.prefetch(request.cutOff).Take(ctx, request.topic); ok {
			return found
		}
	}

	found, err := r.batches.Do(ctx, request)
	found.Err = cmp.Or(err, found.Err)
	return found
}

func (r *OffsetReader) prefetch(first cutOff) *batching.Prefetch[TopicOffsets] {
	fetch := func(ctx context.Context, names []string) map[string]TopicOffsets {
		if first.maxAge >= 0 { // reads of tiered storage are too slow to send them for topics that nobody has asked for
			tiered := r.client.mayBeTiered(ctx, names)
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return tiered[name] })
		}

		requests := convert(names, func(name string) offsetsRequest { return offsetsRequest{selection{topic: name}, first} })
		responses := make(map[string]TopicOffsets, len(names))
		for _, found := range r.client.readOffsets(ctx, requests) {
			responses[found.Name] = found // also errors, or each topic would wait for the same timeout again
		}
		return responses
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.prefetched[first] == nil {
		r.prefetched[first] = r.client.newTopicPrefetch(offsetsThreshold, maxNames, fetch)
	}
	return r.prefetched[first]
}

// readOffsets repeats the requests for topics whose leaders have just changed.
func (c *Leaders) readOffsets(ctx context.Context, requests []offsetsRequest) []TopicOffsets {
	found := make(map[string]TopicOffsets, len(requests))
	todo := requests
	c.repeat(ctx, func() bool {
		var again []offsetsRequest
		for i, offsets := range c.requestOffsets(ctx, todo) {
			found[offsets.Name] = offsets
			if len(offsets.Partitions) > 0 && isNewLeader(offsets.Err) {
				again = append(again, todo[i])
			}
		}
		todo = again
		return len(todo) > 0
	})

	return convert(requests, func(r offsetsRequest) TopicOffsets { return found[r.topic] })
}

// isNewLeader reports whether an error is that of a broker which is not ready to lead a partition.
func isNewLeader(err error) bool {
	return isTemporary(err) || hasCode(err, sarama.ErrOffsetNotAvailable, sarama.ErrUnknownTopicOrPartition)
}

// requestOffsets sends one Metadata, and then asks each leader.
func (c *Leaders) requestOffsets(ctx context.Context, requests []offsetsRequest) []TopicOffsets {
	topics := c.describeSelected(ctx, convert(requests, func(r offsetsRequest) selection { return r.selection }))

	var localTopics []TopicDescription
	firstTimes, endTimes := map[string]int64{}, map[string]int64{}
	for i, r := range requests {
		switch r.maxAge {
		case noOffsets:
		case onlyLocal:
			localTopics = append(localTopics, topics[i])
		case anyAge:
			firstTimes[r.topic], endTimes[r.topic] = sarama.OffsetOldest, sarama.OffsetNewest
		default:
			firstTimes[r.topic] = max(cmp.Or(r.at, time.Now()).UnixMilli()-r.maxAge, 0)
		}
	}
	first, end := c.askLeaders(ctx, topics, firstTimes), c.askLeaders(ctx, topics, endTimes)
	local := c.askSpecial(ctx, localTopics, earliestLocal, earliestLocalVersion)

	all := make([]TopicOffsets, len(topics))
	for i, topic := range topics {
		found := TopicOffsets{TopicDescription: topic}
		switch maxAge := requests[i].maxAge; {
		case found.Err != nil, maxAge == noOffsets:
		case maxAge == onlyLocal:
			found.First, found.Err = offsetsOf(topic, local)
		default:
			found.First, found.Err = offsetsOf(topic, first)
		}
		if _, asked := endTimes[topic.Name]; asked && found.Err == nil {
			found.End, found.Err = offsetsOf(topic, end)
		}
		all[i] = found
	}
	return all
}

func offsetsOf(topic TopicDescription, calls map[int32]*leaderCall) (map[int32]int64, error) {
	offsets := make(map[int32]int64, len(topic.Partitions))
	for _, p := range topic.Partitions {
		block, err := blockOf(calls[p.Leader], topic.Name, p.Partition)
		if err != nil {
			return nil, err
		}
		offsets[p.Partition] = block.Offset
	}
	return offsets, nil
}
