// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opDescribeGroups        = api{name: "DescribeGroups", key: 15, newest: 5, acl: "DESCRIBE"}
	opConsumerGroupDescribe = api{name: "ConsumerGroupDescribe", key: 69, newest: 1, acl: "DESCRIBE"}
)

// streamsAssignor is the assignor of a Kafka Streams application with the classic protocol.
const streamsAssignor = "stream"

// describeMembers completes the groups that may have members. Each type of group has a request of its own. A group
// that cannot be described keeps ReadsUnknown, and the others are still of use, so there is no error.
func (c *Client) describeMembers(ctx context.Context, to transport.Target, groups []*ConsumerGroup) {
	describe := func(send groupsRequest, kinds ...string) {
		active := selectGroups(groups, func(g *ConsumerGroup) bool { return g.Members != 0 && slices.Contains(kinds, g.kind) })
		_ = inChunks(ctx, to, active, maxGroups, send)
	}

	describe(c.describeClassicGroups, "", "classic")
	describe(c.describeConsumerGroups, "consumer")
	describe(c.describeShareGroups, "share")
	describe(c.describeStreamsGroups, "streams")
}

func groupsByName(groups []*ConsumerGroup) map[string]*ConsumerGroup {
	byName := make(map[string]*ConsumerGroup, len(groups))
	for _, group := range groups {
		byName[group.Name] = group
	}
	return byName
}

// described notes that a broker has described the group.
func (g *ConsumerGroup) described(state string, members int) {
	g.State, g.Members, g.ReadsUnknown = state, members, false
}

// addMember notes the host and the subscription of a member. Brokers write a host as "name/10.0.0.1" or "/10.0.0.1".
func (g *ConsumerGroup) addMember(host string, subscribed []string) {
	address := host[strings.LastIndex(host, "/")+1:]
	if !slices.Contains(g.Hosts, address) {
		g.Hosts = append(g.Hosts, address)
	}

	for _, topic := range subscribed {
		g.assign(topic, nil)
	}
}

// assign notes that members read a topic. Members of a share group may have the same partitions.
func (g *ConsumerGroup) assign(topic string, partitions []int32) {
	if g.Reads == nil {
		g.Reads = map[string][]int32{}
	}

	all := g.Reads[topic]
	for _, partition := range partitions {
		if at, found := slices.BinarySearch(all, partition); !found {
			all = slices.Insert(all, at, partition)
		}
	}
	g.Reads[topic] = all
}

func (c *Client) describeClassicGroups(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	request := &sarama.DescribeGroupsRequest{Groups: groupNames(groups)}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeGroupsResponse]{
		Message: describeGroupsMessage(request), To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}

	byName := groupsByName(groups)
	for _, described := range response.Groups {
		group := byName[described.GroupId]
		if group == nil || described.ErrorCode != 0 || described.State == "Dead" {
			continue
		}

		group.described(described.State, len(described.Members))
		group.Streams = described.Protocol == streamsAssignor
		for _, member := range described.Members {
			group.addMember(member.ClientHost, nil)
			if described.ProtocolType == "consumer" { // Connect and Schema Registry use groups for other purposes
				group.addClassicTopics(member)
			}
		}
	}
	return nil
}

// addClassicTopics decodes what a member has told the coordinator. The topics come first in every version of the
// format, so they are of use even if sarama does not know the rest.
func (g *ConsumerGroup) addClassicTopics(member *sarama.GroupMemberDescription) {
	subscription, err := member.GetMemberMetadata()
	if subscription == nil || err != nil && len(subscription.Topics) == 0 {
		g.ReadsUnknown = true
	} else {
		for _, topic := range subscription.Topics {
			g.assign(topic, nil)
		}
	}

	if assignment, _ := member.GetMemberAssignment(); assignment != nil {
		for topic, partitions := range assignment.Topics {
			g.assign(topic, partitions)
		}
	}
}

// describeConsumerGroups is for groups with the protocol of KIP-848, which DescribeGroups reports as dead.
func (c *Client) describeConsumerGroups(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	request := &sarama.ConsumerGroupDescribeRequest{GroupIDs: groupNames(groups)}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.ConsumerGroupDescribeResponse]{
		Message: consumerGroupDescribeMessage(request), To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}

	byName := groupsByName(groups)
	for _, described := range response.Groups {
		group := byName[described.GroupID]
		if group == nil || described.ErrorCode != sarama.ErrNoError {
			continue
		}

		group.described(described.GroupState, len(described.Members))
		for _, member := range described.Members {
			group.addMember(member.ClientHost, member.SubscribedTopicNames)
			// Only the assignments show the topics of a regular expression.
			for _, t := range slices.Concat(member.Assignment.TopicPartitions, member.TargetAssignment.TopicPartitions) {
				group.assign(t.TopicName, t.Partitions)
			}
		}
	}
	return nil
}

func describeGroupsMessage(r *sarama.DescribeGroupsRequest) transport.Message[*sarama.DescribeGroupsResponse] {
	send := func(call transport.Call) (*sarama.DescribeGroupsResponse, error) {
		r.Version = call.Version
		return call.Broker.DescribeGroups(r)
	}
	throttle := func(r *sarama.DescribeGroupsResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) }
	return newMessage(opDescribeGroups, send, throttle)
}

func consumerGroupDescribeMessage(
	r *sarama.ConsumerGroupDescribeRequest,
) transport.Message[*sarama.ConsumerGroupDescribeResponse] {
	send := func(call transport.Call) (*sarama.ConsumerGroupDescribeResponse, error) {
		r.Version = call.Version
		return call.Broker.ConsumerGroupDescribe(r)
	}
	throttle := func(r *sarama.ConsumerGroupDescribeResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opConsumerGroupDescribe, send, throttle)
}
