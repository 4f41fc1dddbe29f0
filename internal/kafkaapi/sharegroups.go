// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opShareGroupDescribe = api{name: "ShareGroupDescribe", key: 77, acl: "DESCRIBE"}
	opShareOffsets       = api{name: "DescribeShareGroupOffsets", key: 90, acl: "DESCRIBE"}
)

// fetchShareOffsets reads the first offsets that share groups have not acknowledged (DescribeShareGroupOffsets 90,
// KIP-932). It sends a frame, because sarama does not have the request.
func (c *Client) fetchShareOffsets(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	r := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
	for _, group := range groups {
		r.Groups = append(r.Groups, kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group.Name})
	}
	response, err := c.transport.Send(ctx, transport.Request[*kmsg.DescribeShareGroupOffsetsResponse]{
		Message: newFrame[*kmsg.DescribeShareGroupOffsetsResponse](opShareOffsets, r), To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}

	for _, group := range groups {
		found, ok := find(response.Groups, func(g kmsg.DescribeShareGroupOffsetsResponseGroup) bool { return g.GroupID == group.Name })
		err = cmp.Or(err, groupError(group.Name, ok, found.ErrorCode))
		for _, t := range found.Topics {
			for _, p := range t.Partitions {
				err = cmp.Or(err, groupError(group.Name, true, p.ErrorCode))
				group.commit(t.Topic, p.Partition, p.StartOffset)
			}
		}
	}
	return err
}

// describeShareGroups reads the members of share groups (ShareGroupDescribe 77, KIP-932). It sends a frame, because
// sarama does not have the request.
func (c *Client) describeShareGroups(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	r := kmsg.NewPtrShareGroupDescribeRequest()
	r.GroupIDs = groupNames(groups)
	response, err := c.transport.Send(ctx, transport.Request[*kmsg.ShareGroupDescribeResponse]{
		Message: newFrame[*kmsg.ShareGroupDescribeResponse](opShareGroupDescribe, r), To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}

	byName := groupsByName(groups)
	for _, described := range response.Groups {
		group := byName[described.GroupID]
		if group == nil || described.ErrorCode != 0 {
			continue
		}

		group.described(described.GroupState, len(described.Members))
		for _, member := range described.Members {
			group.addMember(member.ClientHost, member.SubscribedTopicNames)
			for _, t := range member.Assignment.TopicPartitions {
				group.assign(t.Topic, t.Partitions)
			}
		}
	}
	return nil
}
