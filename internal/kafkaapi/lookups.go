// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// lookup asks for the offset of a partition at a timestamp, or at a negative one such as sarama.OffsetOldest.
type lookup struct {
	topic     string
	partition int32
	at        int64
}

// leaderCall has the responses of one broker to ListOffsets. err is that of the lookups which have none.
type leaderCall struct {
	response sarama.OffsetResponse
	err      error
}

// askLeaders requests the offsets of the topics that have a time, from all leaders at once.
func (c *Leaders) askLeaders(ctx context.Context, topics []TopicDescription, times map[string]int64) map[int32]*leaderCall {
	return askEach(ctx, lookupsByLeader(topics, times), c.askLeader)
}

func lookupsByLeader(topics []TopicDescription, times map[string]int64) map[int32][]lookup {
	byLeader := map[int32][]lookup{}
	for _, topic := range topics {
		at, asked := times[topic.Name]
		for _, p := range topic.Partitions {
			if asked && p.Leader >= 0 {
				byLeader[p.Leader] = append(byLeader[p.Leader], lookup{topic.Name, p.Partition, at})
			}
		}
	}
	return byLeader
}

// askEach sends each broker its lookups, all at once.
func askEach(
	ctx context.Context, byBroker map[int32][]lookup, ask func(context.Context, int32, []lookup, *sarama.OffsetResponse) error,
) map[int32]*leaderCall {
	calls := map[int32]*leaderCall{}
	var sending sync.WaitGroup
	for broker, lookups := range byBroker {
		call := &leaderCall{}
		calls[broker] = call
		sending.Go(func() { call.err = ask(ctx, broker, lookups, &call.response) })
	}
	sending.Wait()
	return calls
}

const (
	// logEnd is the time of a lookup for the end of the log on the disk. sarama.OffsetNewest gives the high watermark.
	logEnd = math.MinInt64 + iota
	// replicaStart is that for the first offset of any replica. Only the leader answers sarama.OffsetOldest.
	replicaStart
	// logMaxTimestamp is maxTimestamp for the whole log, including the records that are not yet replicated.
	logMaxTimestamp
)

// debuggingReplica gets the end of the log for sarama.OffsetNewest, and an answer from followers. It needs the same permission as a consumer.
const debuggingReplica = -2

// askLeader sends lookups to one broker, and repeats those that its reader of tiered storage has rejected.
func (c *Leaders) askLeader(ctx context.Context, leader int32, lookups []lookup, into *sarama.OffsetResponse) error {
	direct, remote := c.splitRemote(ctx, lookups)
	if err := c.listOffsets(ctx, leader, direct, into); err != nil {
		return err
	}
	if err := c.listRemoteOffsets(ctx, leader, remote, into); err != nil {
		return err
	}

	// The time for repetitions begins now, because thousands of remote lookups can take longer than a timeout.
	for pauses := c.transport.NewBackoff(); ; {
		lookups = rejectedOf(lookups, into)
		if len(lookups) == 0 || !pauses.Left() {
			return nil
		}
		if err := pauses.Wait(ctx); err != nil {
			return err
		}
		if err := c.listRemoteOffsets(ctx, leader, lookups, into); err != nil {
			return err
		}
	}
}

// listOffsets sends the lookups in one request, and adds the response to into.
func (c *Leaders) listOffsets(ctx context.Context, leader int32, lookups []lookup, into *sarama.OffsetResponse) error {
	if len(lookups) == 0 {
		return nil
	}
	if err := c.silenceOf(leader); err != nil {
		return err
	}

	var request sarama.OffsetRequest
	for _, l := range lookups {
		switch l.at {
		case logEnd:
			request.SetReplicaID(debuggingReplica)
			l.at = sarama.OffsetNewest
		case replicaStart:
			request.SetReplicaID(debuggingReplica)
			l.at = sarama.OffsetOldest
		}
		request.AddBlock(l.topic, l.partition, l.at, 1)
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.OffsetResponse]{
		Message: listOffsetsMessage(&request), MinVersion: 1, To: transport.ToBroker(leader), Entities: len(topicsOfLookups(lookups)),
	})
	if err != nil {
		if !slices.ContainsFunc(lookups, func(l lookup) bool { return l.at >= 0 }) {
			c.noteSilence(leader, err)
		} else if _, isSilent := SilentBroker(err); isSilent { // a lookup without a search shows whether the broker hangs
			_ = c.listOffsets(ctx, leader, []lookup{{lookups[0].topic, lookups[0].partition, sarama.OffsetNewest}}, &sarama.OffsetResponse{})
		}
		return err
	}

	for _, l := range lookups {
		into.Blocks = SetPartition(into.Blocks, l.topic, l.partition, response.GetBlock(l.topic, l.partition))
	}
	return nil
}

func topicsOfLookups(lookups []lookup) []string {
	names := convert(lookups, func(l lookup) string { return l.topic })
	slices.Sort(names)
	return slices.Compact(names)
}

func sameTime(topics []TopicDescription, at int64) map[string]int64 {
	times := make(map[string]int64, len(topics))
	for _, topic := range topics {
		times[topic.Name] = at
	}
	return times
}

// blockOf returns the answer about one partition. call is nil if it has no leader.
func blockOf(call *leaderCall, topic string, partition int32) (sarama.OffsetResponseBlock, error) {
	if call == nil {
		return sarama.OffsetResponseBlock{}, fmt.Errorf("partition %d has %w", partition, ErrNoLeader)
	}

	block := call.response.GetBlock(topic, partition)
	if block == nil && call.err != nil {
		return sarama.OffsetResponseBlock{}, call.err
	}
	return orZero(block), outcome(opListOffsets, Topic(topic), block != nil, orZero(block).Err, nil)
}

func listOffsetsMessage(r *sarama.OffsetRequest) transport.Message[*sarama.OffsetResponse] {
	send := func(call transport.Call) (*sarama.OffsetResponse, error) {
		r.Version = call.Version
		return call.Broker.GetAvailableOffsets(r)
	}
	throttle := func(r *sarama.OffsetResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) }
	return newMessage(opListOffsets, send, throttle)
}

// askSpecial is askLeaders for a special timestamp.
func (c *Leaders) askSpecial(ctx context.Context, topics []TopicDescription, at int64, version int16) map[int32]*leaderCall {
	return c.askEachSpecial(ctx, lookupsByLeader(topics, sameTime(topics, at)), version)
}

// askEachSpecial is askEach for lookups of one special timestamp. It sends frames, because sarama does not have their version.
func (c *Leaders) askEachSpecial(ctx context.Context, byBroker map[int32][]lookup, version int16) map[int32]*leaderCall {
	return askEach(ctx, byBroker, func(ctx context.Context, broker int32, lookups []lookup, into *sarama.OffsetResponse) error {
		if err := c.silenceOf(broker); err != nil {
			return err
		}

		request := specialRequest(lookups)
		message := newFrame[*kmsg.ListOffsetsResponse](opListOffsets, request)
		message.MaxVersion = version
		response, err := c.transport.Send(ctx, transport.Request[*kmsg.ListOffsetsResponse]{
			Message: message, MinVersion: version, To: transport.ToBroker(broker), Entities: len(request.Topics),
		})
		if err == nil {
			*into = asSarama(response)
		} else if lookups[0].at != maxTimestamp { // only that one may search tiered storage
			c.noteSilence(broker, err)
		}
		return err
	})
}

func specialRequest(lookups []lookup) *kmsg.ListOffsetsRequest {
	request := kmsg.NewPtrListOffsetsRequest()

	byTopic := map[string][]kmsg.ListOffsetsRequestTopicPartition{}
	for _, l := range lookups {
		switch l.at {
		case logMaxTimestamp:
			request.ReplicaID, l.at = debuggingReplica, maxTimestamp
		case latestTiered:
			request.ReplicaID = debuggingReplica
		}

		asked := kmsg.NewListOffsetsRequestTopicPartition()
		asked.Partition, asked.Timestamp = l.partition, l.at
		byTopic[l.topic] = append(byTopic[l.topic], asked)
	}

	for _, topic := range topicsOfLookups(lookups) {
		request.Topics = append(request.Topics, kmsg.ListOffsetsRequestTopic{Topic: topic, Partitions: byTopic[topic]})
	}
	return request
}

func asSarama(response *kmsg.ListOffsetsResponse) sarama.OffsetResponse {
	var converted sarama.OffsetResponse
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			block := &sarama.OffsetResponseBlock{Err: sarama.KError(p.ErrorCode), Offset: p.Offset, Timestamp: p.Timestamp, LeaderEpoch: p.LeaderEpoch}
			converted.Blocks = SetPartition(converted.Blocks, topic.Topic, p.Partition, block)
		}
	}
	return converted
}
