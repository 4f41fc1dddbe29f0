// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opStreamsGroupDescribe = api{name: "StreamsGroupDescribe", key: 89, acl: "DESCRIBE"}

// describeStreamsGroups reads the members and topics of streams groups (StreamsGroupDescribe 89, KIP-1071). It sends
// a frame, because sarama does not have the request.
func (c *Client) describeStreamsGroups(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	r := kmsg.NewPtrStreamsGroupDescribeRequest()
	r.Groups = groupNames(groups)
	response, err := c.transport.Send(ctx, transport.Request[*kmsg.StreamsGroupDescribeResponse]{
		Message: newFrame[*kmsg.StreamsGroupDescribeResponse](opStreamsGroupDescribe, r), To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}

	byName := groupsByName(groups)
	for _, described := range response.Groups {
		if group := byName[described.Group]; group != nil && described.ErrorCode == 0 {
			group.addStreamsMembers(described)
		}
	}
	return nil
}

// addStreamsMembers notes the topics of the topology. A task is one partition of all inputs of a subtopology.
func (g *ConsumerGroup) addStreamsMembers(described kmsg.StreamsGroupDescribeResponseGroup) {
	g.described(described.State, len(described.Members))
	if g.Members == 0 {
		return
	}

	tasks := map[string][]int32{}
	for _, member := range described.Members {
		g.addMember(member.ClientHost, nil)
		for _, active := range member.Assignment.ActiveTasks {
			tasks[active.SubtopologyID] = append(tasks[active.SubtopologyID], active.Partitions...)
		}
	}

	if described.Topology == nil || len(described.Topology.Subtopologies) == 0 {
		g.ReadsUnknown = true
		return
	}
	name := func(t kmsg.TopicInfo) string { return t.Topic }
	for _, sub := range described.Topology.Subtopologies {
		repartitions := convert(sub.RepartitionSourceTopics, name)
		for _, topic := range slices.Concat(sub.SourceTopics, repartitions) {
			g.assign(topic, tasks[sub.SubtopologyID])
		}
		g.StreamsTopics = slices.Concat(g.StreamsTopics, repartitions, convert(sub.StateChangelogTopics, name))
	}
}
