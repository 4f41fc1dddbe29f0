// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

func (t NewTopic) usesDefaultCounts() bool {
	return t.Assignment == nil && (t.Partitions == 0 || t.ReplicationFactor == 0)
}

func (t NewTopic) withCountsOf(defaults NewTopic) NewTopic {
	if t.usesDefaultCounts() {
		t.Partitions = cmp.Or(t.Partitions, defaults.Partitions)
		t.ReplicationFactor = cmp.Or(t.ReplicationFactor, defaults.ReplicationFactor)
	}
	return t
}

// WithDefaultCounts returns the topic with the defaults of the cluster for the counts that are 0. It takes them from
// a validation if it can, because that needs no permission on the cluster.
func (c *Client) WithDefaultCounts(ctx context.Context, t NewTopic) (NewTopic, error) {
	if !t.usesDefaultCounts() {
		return t, nil
	}

	defaults, err := c.ValidateTopic(ctx, t)
	if errors.Is(err, ErrNotAuthorized) {
		return c.withDefaultCountsOfStandIn(ctx, t, err)
	}
	if errors.Is(err, ErrNotValidated) || err == nil && (defaults.Partitions <= 0 || defaults.ReplicationFactor <= 0) {
		defaults, err = c.defaultCounts(ctx)
	}
	return t.withCountsOf(defaults), err
}

// withDefaultCountsOfStandIn is WithDefaultCounts for a principal that may not create the topic. It returns denied if
// it finds no defaults.
func (c *Client) withDefaultCountsOfStandIn(ctx context.Context, t NewTopic, denied error) (NewTopic, error) {
	defaults, err := c.ValidateStandIn(ctx, t)
	if err != nil || defaults.Partitions <= 0 || defaults.ReplicationFactor <= 0 {
		defaults, err = c.defaultCounts(ctx)
	}
	if err != nil {
		return t, denied
	}
	return t.withCountsOf(defaults), nil
}

// defaultCounts returns a topic with the default counts in the configs of the controller, or with KRaft of a broker.
func (c *Client) defaultCounts(ctx context.Context) (NewTopic, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return NewTopic{}, err
	}

	request := newConfigsRequest(BrokerEntity(cluster.ControllerID), DescribeConfigsOptions{})
	described := c.describeConfigs(ctx, []configsRequest{request})[0]
	numbers := map[string]int64{}
	for _, config := range described.Configs {
		numbers[config.Name], _ = strconv.ParseInt(config.Value, 10, 32)
	}
	return NewTopic{
		Partitions:        int32(numbers["num.partitions"]),
		ReplicationFactor: int16(numbers["default.replication.factor"]),
	}, described.Err
}

// createWithCounts creates topics on a cluster that does not know default counts in requests. It
// sends those of the controller.
func (c *Client) createWithCounts(ctx context.Context, todo []creation) ([]error, error) {
	// Without the defaults, the request fails as unsupported.
	defaults, _ := c.defaultCounts(ctx)
	todo = slices.Clone(todo)
	for i, t := range todo {
		todo[i].NewTopic = t.withCountsOf(defaults)
	}
	response, err := transport.Send(ctx, c.transport, creationRequest(todo))
	if err != nil {
		return nil, err
	}
	return c.creationWriter().errors(todo, response), nil
}
