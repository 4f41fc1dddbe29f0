// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/IBM/sarama"
)

const (
	// MaxClusterAge is how old the list of live brokers may be. It is read again earlier if a broker
	// fails.
	MaxClusterAge = time.Minute
	// MinClusterAge is how old it may be for a decision. Many decisions cost one request a second.
	MinClusterAge = time.Second
)

// Broker is a broker of the cluster.
type Broker struct {
	ID int32
	// Address is the advertised host:port.
	Address string
	// Rack is empty if the broker has none.
	Rack string
	// Fenced is set if the broker is down.
	Fenced bool
}

// Cluster is the cluster's id and its live brokers.
type Cluster struct {
	ID string
	// ControllerID is the id that brokers return. With KRaft, this is a random live broker.
	ControllerID int32
	// Brokers are in order of their ids.
	Brokers []Broker
}

// BrokerIDs returns the ids of the live brokers, ascending.
func (c Cluster) BrokerIDs() []int32 {
	ids := make([]int32, 0, len(c.Brokers))
	for _, b := range c.Brokers {
		ids = append(ids, b.ID)
	}
	return ids
}

func (c Cluster) broker(id int32) (_ Broker, isLive bool) {
	i := slices.IndexFunc(c.Brokers, func(b Broker) bool { return b.ID == id })
	if i < 0 {
		return Broker{}, false
	}
	return c.Brokers[i], true
}

// ClusterInfo is everything in a response to DescribeCluster.
type ClusterInfo struct {
	Cluster
	// Registered has all brokers, including those that are down if ListsFenced.
	Registered []Broker
	// ListsFenced is set since Kafka 4.0.
	ListsFenced bool
	// operations are those that the principal may perform on Cluster, if askedOperations (KIP-430).
	operations      int32
	askedOperations bool
	// via is the address that described it.
	via string
}

// Cluster describes the cluster. The result is not older than maxAge.
func (c *Client) Cluster(ctx context.Context, maxAge time.Duration) (ClusterInfo, error) {
	if c.outdated.Load() {
		maxAge = min(maxAge, MinClusterAge)
	}
	if known, _ := c.known.Last(); !known.askedOperations && c.wantsOperations.Load() {
		maxAge = 0
	}
	return c.known.Get(ctx, maxAge)
}

// MarkOutdated makes the next request list the live brokers again, because one has failed.
func (c *Client) MarkOutdated() { c.outdated.Store(true) }

const (
	// firstFenced is the first version of DescribeCluster that lists registered brokers which are
	// down (KIP-1073, Kafka 4.0).
	firstFenced = 2
	// brokerEndpoints asks for brokers, not for controllers (KIP-919).
	brokerEndpoints = 1
	// aclAlter is the bit of ALTER in a set of authorized operations
	// (org.apache.kafka.common.acl.AclOperation).
	aclAlter = 1 << 7
	// aclDescribe is that of DESCRIBE.
	aclDescribe = 1 << 8
	// noOperations stands in a response for a set of authorized operations that was not requested.
	noOperations = math.MinInt32
)

// describeCluster requests authorized operations only if they are needed. Otherwise, a principal
// without DESCRIBE on Cluster would show up as denied in the brokers' audit log.
func (c *Client) describeCluster(ctx context.Context, cn *conn) (ClusterInfo, error) {
	r := &sarama.DescribeClusterRequest{
		EndpointType:                       brokerEndpoints,
		IncludeFencedBrokers:               true,
		IncludeClusterAuthorizedOperations: c.wantsOperations.Load(),
	}
	info := ClusterInfo{operations: noOperations, askedOperations: r.IncludeClusterAuthorizedOperations}
	response, err := cn.roundTrip(ctx, describeClusterMessage(r), 0)
	if errors.Is(err, ErrUnsupported) || err == nil && response.Err == sarama.ErrUnsupportedVersion {
		return info, info.describeByMetadata(ctx, cn)
	}
	if err != nil {
		return info, err
	}
	if response.Err != sarama.ErrNoError {
		return info, fmt.Errorf("DescribeCluster: %s", CodeName(int16(response.Err)))
	}
	info.ID, info.ControllerID, info.operations = response.ClusterID, response.ControllerID, response.ClusterAuthorizedOperations
	for _, b := range response.Brokers {
		info.add(b.BrokerID, b.Host, b.Port, b.Rack, b.IsFenced)
	}
	info.ListsFenced = response.Version >= firstFenced
	return info, info.check()
}

// describeByMetadata is for clusters without DescribeCluster, before Kafka 2.8.
func (i *ClusterInfo) describeByMetadata(ctx context.Context, cn *conn) error {
	// Null, and in version 0 also an empty list, stands for all topics.
	response, err := cn.roundTrip(ctx, MetadataMessage([]string{}), 1)
	if err != nil {
		return err
	}
	i.ID, i.ControllerID = TextOf(response.ClusterID), response.ControllerID
	for _, b := range response.Brokers {
		i.Registered = append(i.Registered, Broker{ID: b.ID(), Address: b.Addr(), Rack: b.Rack()})
	}
	return i.check()
}

func describeClusterMessage(r *sarama.DescribeClusterRequest) Message[*sarama.DescribeClusterResponse] {
	return Message[*sarama.DescribeClusterResponse]{
		Key:        60,
		MaxVersion: 2,
		Send: func(call Call) (*sarama.DescribeClusterResponse, error) {
			r.Version = call.Version
			return call.Broker.DescribeCluster(r)
		},
		Throttle: func(r *sarama.DescribeClusterResponse) time.Duration { return Milliseconds(r.ThrottleTimeMs) },
	}
}

// MetadataMessage asks for the live brokers and these topics, nil for all. It creates no topic.
func MetadataMessage(topics []string) Message[*sarama.MetadataResponse] {
	return Message[*sarama.MetadataResponse]{
		Key:        3,
		MaxVersion: 11,
		Send: func(call Call) (*sarama.MetadataResponse, error) {
			return call.Broker.GetMetadata(&sarama.MetadataRequest{Version: call.Version, Topics: topics})
		},
		Throttle: func(r *sarama.MetadataResponse) time.Duration { return Milliseconds(r.ThrottleTimeMs) },
	}
}

func (i *ClusterInfo) add(id int32, host string, port int32, rack *string, fenced bool) {
	address := net.JoinHostPort(host, strconv.Itoa(int(port)))
	i.Registered = append(i.Registered, Broker{ID: id, Address: address, Rack: TextOf(rack), Fenced: fenced})
}

// check sorts the brokers by id and finds the live ones. A cluster that is just starting may have none, which is
// an error.
func (i *ClusterInfo) check() error {
	slices.SortFunc(i.Registered, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	i.Brokers = slices.DeleteFunc(slices.Clone(i.Registered), func(b Broker) bool { return b.Fenced })
	if len(i.Brokers) == 0 {
		return errors.New("the broker returned no live brokers")
	}
	return nil
}

// MayAlterCluster reports whether the principal has ALTER on Cluster (KIP-430). Before Kafka 2.8 it
// returns ErrUnsupported.
func (c *Client) MayAlterCluster(ctx context.Context) (bool, error) {
	return c.may(ctx, aclAlter)
}

// MayDescribeCluster is MayAlterCluster for DESCRIBE.
func (c *Client) MayDescribeCluster(ctx context.Context) (bool, error) {
	return c.may(ctx, aclDescribe)
}

func (c *Client) may(ctx context.Context, operation int32) (bool, error) {
	c.wantsOperations.Store(true)
	facts, err := c.Cluster(ctx, MaxClusterAge)
	unsupported := facts.askedOperations && facts.operations == noOperations
	if err == nil && !unsupported && facts.operations&operation == 0 {
		// The same apply may have granted it a moment ago.
		facts, err = c.Cluster(ctx, MinClusterAge)
	}
	if err == nil && facts.operations == noOperations {
		err = fmt.Errorf("authorized operations: %w", ErrUnsupported)
	}
	return err == nil && facts.operations&operation != 0, err
}
