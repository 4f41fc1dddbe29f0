// SPDX-License-Identifier: MPL-2.0

package transport

import (
	"context"
	"slices"

	"github.com/IBM/sarama"
)

// Responds reports whether a broker at this address processes a request. Unlike Send, it also tries
// a broker that the cluster does not list as live.
func (c *Client) Responds(ctx context.Context, address string) bool {
	ctx, end, err := c.begin(ctx)
	if err != nil {
		return false
	}
	defer end()

	cn, err := c.connection(ctx, address)
	if err == nil {
		_, err = cn.roundTrip(ctx, MetadataMessage([]string{}), 1)
	}
	return c.release(cn, err) == nil
}

// IsRegistered reports whether the target lists a broker. Before Kafka 4.0, it lists only live ones.
func (c *Client) IsRegistered(ctx context.Context, at Target, id int32) (bool, error) {
	r := &sarama.DescribeClusterRequest{EndpointType: brokerEndpoints, IncludeFencedBrokers: true}
	response, err := c.Send(ctx, Request[*sarama.DescribeClusterResponse]{Message: describeClusterMessage(r), To: at})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(response.Brokers, func(b *sarama.DescribeClusterBroker) bool { return b.BrokerID == id }), nil
}
