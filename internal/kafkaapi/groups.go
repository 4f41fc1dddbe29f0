// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

const (
	opListGroups  = "ListGroups"
	opOffsetFetch = "OffsetFetch"

	// maxGroups is the number of groups in one request.
	maxGroups = 500
	// firstWithManyGroups is the version of OffsetFetch in Kafka 3.0 (KIP-709).
	firstWithManyGroups = 8
	// offsetsTopic stores the groups. The leaders of its partitions are their coordinators.
	offsetsTopic = "__consumer_offsets"
)

// ConsumerGroup is a group of any type with its progress.
type ConsumerGroup struct {
	Name string
	// Members is -1 if the number is unknown, as for active share groups and streams groups.
	Members int
	// Committed has the next offset to read, by topic and partition.
	Committed map[string]map[int32]int64

	// kind is Kafka's type of the group in lower case. It is empty before Kafka 3.8.
	kind string
}

// commit notes an offset. Brokers return -1 for none.
func (g *ConsumerGroup) commit(topic string, partition int32, offset int64) {
	if offset >= 0 {
		g.Committed = SetPartition(g.Committed, topic, partition, offset)
	}
}

// groupError returns the error that a response has for a group. One that was deleted meanwhile has no offsets,
// nor has a topic that was deleted.
func groupError[Code ~int16](name string, found bool, code Code) error {
	if c := sarama.KError(code); c == sarama.ErrGroupIDNotFound || c == sarama.ErrUnknownTopicOrPartition {
		return nil
	}
	return outcome(opOffsetFetch, Entity{Type: EntityGroup, Name: name}, found, code, nil)
}

// ConsumerGroups returns the groups that have committed offsets. With an error, it returns those that it could
// read, and there may be others. Each broker lists the groups that it coordinates, so no FindCoordinator is
// needed, which would create the topic __consumer_offsets.
func (c *Client) ConsumerGroups(ctx context.Context) (all []*ConsumerGroup, err error) {
	c.repeat(ctx, func() bool {
		all, err = c.readGroups(ctx)
		return isTemporary(err) ||
			hasCode(err, sarama.ErrOffsetsLoadInProgress, sarama.ErrConsumerCoordinatorNotAvailable, sarama.ErrNotCoordinatorForConsumer)
	})
	return all, cmp.Or(c.checkGroupsListed(ctx), err)
}

func hasCode(err error, codes ...sarama.KError) bool {
	rejected, ok := errors.AsType[*Error](err)
	return ok && slices.Contains(codes, sarama.KError(rejected.Code))
}

// checkGroupsListed returns an error in the two cases in which ListGroups leaves out groups without one: the
// principal lacks DESCRIBE on Cluster, or no broker coordinates them.
func (c *Client) checkGroupsListed(ctx context.Context) error {
	may, err := c.mayDescribeCluster(ctx)
	if err != nil {
		return err
	}
	if !may {
		return newError(opListGroups, Entity{}, int16(sarama.ErrClusterAuthorizationFailed), "", nil)
	}

	described, err := c.requestTopics(ctx, transport.Target{}, []string{offsetsTopic})
	for _, p := range described[0].Partitions { // none if the principal may not describe the topic
		if p.Leader < 0 {
			return fmt.Errorf("partition %d of %s has %w", p.Partition, offsetsTopic, ErrNoLeader)
		}
	}
	return err
}

// mayDescribeCluster tries a request that needs the permission if brokers do not report permissions.
func (c *Client) mayDescribeCluster(ctx context.Context) (bool, error) {
	may, err := c.transport.MayDescribeCluster(ctx)
	if !errors.Is(err, ErrUnsupported) {
		return may, err
	}

	cluster, err := c.Cluster(ctx)
	if err != nil {
		return false, err
	}
	err = c.DescribeLogDirs(ctx, cluster.BrokerIDs()[:1], nil)[0].Err
	if errors.Is(err, ErrNotAuthorized) {
		return false, nil
	}
	return err == nil, err
}

func (c *Client) readGroups(ctx context.Context) ([]*ConsumerGroup, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}

	groups, errs := make([][]*ConsumerGroup, len(cluster.Brokers)), make([]error, len(cluster.Brokers))
	var reading sync.WaitGroup
	for i, broker := range cluster.Brokers {
		reading.Go(func() { groups[i], errs[i] = c.groupsAt(ctx, transport.ToBroker(broker.ID)) })
	}
	reading.Wait()

	return slices.Concat(groups...), cmp.Or(errs...)
}

// groupsAt reads the groups of one coordinator.
func (c *Client) groupsAt(ctx context.Context, to transport.Target) ([]*ConsumerGroup, error) {
	groups, err := c.listGroups(ctx, to)
	if err != nil {
		return nil, err
	}

	perRequest := 1
	if c.transport.Offers(offsetFetchMessage(nil).Key, firstWithManyGroups) {
		perRequest = maxGroups
	}
	shares := selectGroups(groups, func(g *ConsumerGroup) bool { return g.kind == "share" })
	others := selectGroups(groups, func(g *ConsumerGroup) bool { return g.kind != "share" })
	err = cmp.Or(
		inChunks(ctx, to, others, perRequest, c.fetchCommitted),
		inChunks(ctx, to, shares, maxGroups, c.fetchShareOffsets),
	)

	// The number of members only completes a message, so it may stay unknown.
	groups = selectGroups(groups, func(g *ConsumerGroup) bool { return len(g.Committed) > 0 })
	active := selectGroups(groups, func(g *ConsumerGroup) bool { return g.Members != 0 })
	classic := selectGroups(active, func(g *ConsumerGroup) bool { return g.kind == "" || g.kind == "classic" })
	consumers := selectGroups(active, func(g *ConsumerGroup) bool { return g.kind == "consumer" })
	_ = inChunks(ctx, to, classic, maxGroups, c.countClassicMembers)
	_ = inChunks(ctx, to, consumers, maxGroups, c.countConsumerMembers)

	return groups, err
}

func selectGroups(all []*ConsumerGroup, matches func(*ConsumerGroup) bool) []*ConsumerGroup {
	return slices.DeleteFunc(slices.Clone(all), func(g *ConsumerGroup) bool { return !matches(g) })
}

// groupsRequest sends one request, and completes the groups from its response.
type groupsRequest func(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error

// inChunks sends a request for each chunk of groups. It continues after a group that the principal may not read.
func inChunks(ctx context.Context, to transport.Target, groups []*ConsumerGroup, size int, send groupsRequest) error {
	var denied error
	for chunk := range slices.Chunk(groups, size) {
		err := send(ctx, to, chunk)
		if err != nil && !errors.Is(err, ErrNotAuthorized) {
			return err
		}
		denied = cmp.Or(denied, err)
	}
	return denied
}

func (c *Client) listGroups(ctx context.Context, to transport.Target) ([]*ConsumerGroup, error) {
	response, err := transport.Send(ctx, c.transport, transport.Request[*sarama.ListGroupsResponse]{
		Message: listGroupsMessage(&sarama.ListGroupsRequest{}), To: to,
	})
	if err != nil {
		return nil, err
	}

	var groups []*ConsumerGroup
	for _, name := range slices.Sorted(maps.Keys(response.Groups)) {
		data := response.GroupsData[name]
		group := &ConsumerGroup{Name: name, Members: -1, kind: strings.ToLower(data.GroupType)}
		if data.GroupState == "Empty" {
			group.Members = 0
		}
		groups = append(groups, group)
	}
	return groups, outcome(opListGroups, Entity{}, true, response.Err, nil)
}

func (c *Client) fetchCommitted(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	request := &sarama.OffsetFetchRequest{}
	for _, group := range groups {
		request.Groups = append(request.Groups, sarama.OffsetFetchRequestGroup{GroupId: group.Name})
	}
	response, err := transport.Send(ctx, c.transport, transport.Request[*sarama.OffsetFetchResponse]{
		Message: offsetFetchMessage(request), MinVersion: 2, To: to, Entities: len(groups),
	})
	if err != nil {
		return err
	}
	if request.Version < firstWithManyGroups {
		response.Groups = []sarama.OffsetFetchResponseGroup{{GroupId: groups[0].Name, Blocks: response.Blocks, Err: response.Err}}
	}

	for _, group := range groups {
		found, ok := find(response.Groups, func(g sarama.OffsetFetchResponseGroup) bool { return g.GroupId == group.Name })
		err = cmp.Or(err, groupError(group.Name, ok, found.Err))
		for topic, partitions := range found.Blocks {
			for partition, block := range partitions {
				err = cmp.Or(err, groupError(group.Name, true, block.Err))
				group.commit(topic, partition, block.Offset)
			}
		}
	}
	return err
}

func groupNames(groups []*ConsumerGroup) []string {
	return convert(groups, func(g *ConsumerGroup) string { return g.Name })
}

func (c *Client) countClassicMembers(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	names := groupNames(groups)
	response, err := transport.Send(ctx, c.transport, transport.Request[*sarama.DescribeGroupsResponse]{
		Message: describeGroupsMessage(&sarama.DescribeGroupsRequest{Groups: names}), To: to, Entities: len(names),
	})
	if err != nil {
		return err
	}

	for _, described := range response.Groups {
		if i := slices.Index(names, described.GroupId); i >= 0 && described.ErrorCode == 0 && described.State != "Dead" {
			groups[i].Members = len(described.Members)
		}
	}
	return nil
}

// countConsumerMembers is for groups with the protocol of KIP-848, which DescribeGroups reports as dead.
func (c *Client) countConsumerMembers(ctx context.Context, to transport.Target, groups []*ConsumerGroup) error {
	names := groupNames(groups)
	response, err := transport.Send(ctx, c.transport, transport.Request[*sarama.ConsumerGroupDescribeResponse]{
		Message: consumerGroupDescribeMessage(&sarama.ConsumerGroupDescribeRequest{GroupIDs: names}), To: to, Entities: len(names),
	})
	if err != nil {
		return err
	}

	for _, described := range response.Groups {
		if i := slices.Index(names, described.GroupID); i >= 0 && described.ErrorCode == sarama.ErrNoError {
			groups[i].Members = len(described.Members)
		}
	}
	return nil
}
