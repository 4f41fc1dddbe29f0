// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opOffsetFetch = api{name: "OffsetFetch", key: 9, newest: 8, acl: "DESCRIBE"}
	opListGroups  = api{name: "ListGroups", key: 16, newest: 5, acl: "DESCRIBE", onCluster: true}
)

const (
	// maxGroups is the number of groups in one request.
	maxGroups = 500
	// firstWithManyGroups is the version of OffsetFetch in Kafka 3.0 (KIP-709).
	firstWithManyGroups = 8
	// offsetsTopic stores the groups. The leaders of its partitions are their coordinators.
	offsetsTopic = "__consumer_offsets"
)

// ConsumerGroup is a group of any type, with its members and its progress.
type ConsumerGroup struct {
	Name string
	// ProtocolType is "consumer", "share", "streams", "connect" or the like. It is empty for a group that only
	// stores offsets.
	ProtocolType string
	// State is Kafka's name, such as "Stable" or "Empty". It is empty if it is unknown.
	State string
	// Committed has the next offset to read, by topic and partition.
	Committed map[string]map[int32]int64

	// Members is -1 if the number is unknown.
	Members int
	// Hosts has the IP addresses of the members, each once.
	Hosts []string
	// Reads has the topics that members subscribe to or are assigned now, each with its assigned partitions.
	Reads map[string][]int32
	// ReadsUnknown says that members may read topics that are not in Reads. Brokers do not show the topics of a
	// classic group during a rebalance, nor those of a group that they fail to describe.
	ReadsUnknown bool

	// Streams says that the group is a Kafka Streams application. With the classic protocol, only its members show that.
	Streams bool
	// StreamsTopics has the changelog and repartition topics of a streams group (KIP-1071) with members.
	StreamsTopics []string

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

// ConsumerGroups returns all groups, with or without offsets. With an error, it returns those that it could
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

	return c.checkCoordinators(ctx, offsetsTopic)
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
	if c.transport.Offers(opOffsetFetch.key, firstWithManyGroups) {
		perRequest = maxGroups
	}
	shares := selectGroups(groups, func(g *ConsumerGroup) bool { return g.kind == "share" })
	others := selectGroups(groups, func(g *ConsumerGroup) bool { return g.kind != "share" })
	err = cmp.Or(
		inChunks(ctx, to, others, perRequest, c.fetchCommitted),
		inChunks(ctx, to, shares, maxGroups, c.fetchShareOffsets),
	)

	c.describeMembers(ctx, to, groups)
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
	response, err := c.transport.Send(ctx, transport.Request[*sarama.ListGroupsResponse]{
		Message: listGroupsMessage(&sarama.ListGroupsRequest{}), To: to,
	})
	if err != nil {
		return nil, err
	}

	var groups []*ConsumerGroup
	for _, name := range slices.Sorted(maps.Keys(response.Groups)) {
		data := response.GroupsData[name]
		group := &ConsumerGroup{
			Name:         name,
			ProtocolType: response.Groups[name],
			State:        data.GroupState,
			kind:         strings.ToLower(data.GroupType),
		}
		group.Streams = group.kind == "streams"
		if group.State != "Empty" {
			group.Members, group.ReadsUnknown = -1, true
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
	response, err := c.transport.Send(ctx, transport.Request[*sarama.OffsetFetchResponse]{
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

func offsetFetchMessage(r *sarama.OffsetFetchRequest) transport.Message[*sarama.OffsetFetchResponse] {
	send := func(call transport.Call) (*sarama.OffsetFetchResponse, error) {
		r.Version = call.Version
		return call.Broker.FetchOffset(r)
	}
	throttle := func(r *sarama.OffsetFetchResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) }
	return newMessage(opOffsetFetch, send, throttle)
}

func listGroupsMessage(r *sarama.ListGroupsRequest) transport.Message[*sarama.ListGroupsResponse] {
	send := func(call transport.Call) (*sarama.ListGroupsResponse, error) {
		r.Version = call.Version
		return call.Broker.ListGroups(r)
	}
	throttle := func(r *sarama.ListGroupsResponse) time.Duration { return transport.Milliseconds(r.ThrottleTime) }
	return newMessage(opListGroups, send, throttle)
}
