// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/IBM/sarama"
)

// ErrNoDefaultCounts means that a new topic leaves a count to the cluster, and the cluster's default is not known.
var ErrNoDefaultCounts = errors.New("the provider could not read the cluster's default numbers of partitions and replicas")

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
// a validation if it can, because that needs no permission on the cluster. Confluent Server is an exception.
// A principal that may not create the topic validates the stand-in. If it finds no defaults, it gets the denial.
func (c *Client) WithDefaultCounts(ctx context.Context, t NewTopic) (NewTopic, error) {
	if !t.usesDefaultCounts() {
		return t, nil
	}

	defaults, err := c.ValidateTopic(ctx, t)
	// If a topic has a constraint, no check would notice that the controller's default has fewer replicas than the brokers'.
	needsBrokers := c.Abilities().HasConstraints || errors.Is(err, ErrNotValidated)

	var denied error
	if !needsBrokers && errors.Is(err, ErrNotAuthorized) {
		denied = err
		defaults, err = c.ValidateStandIn(ctx, t)
		needsBrokers = err != nil
	}
	if needsBrokers || err == nil && (defaults.Partitions <= 0 || defaults.ReplicationFactor <= 0) {
		defaults, err = c.defaultCounts(ctx)
	}

	if t = t.withCountsOf(defaults); err == nil && t.usesDefaultCounts() {
		err = ErrNoDefaultCounts
	}
	if err != nil {
		return t, cmp.Or(denied, err)
	}
	return t, nil
}

// defaultCounts returns a topic with the default counts in the configs of the controller, or with KRaft of a broker.
func (c *Client) defaultCounts(ctx context.Context) (NewTopic, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return NewTopic{}, err
	}

	request := newConfigsRequest(BrokerEntity(cluster.ControllerID), DescribeConfigsOptions{})
	described := c.describeConfigs(ctx, []configsRequest{request})[0]
	if _, isRejected := errors.AsType[*Error](described.Err); isRejected && !errors.Is(described.Err, ErrNotAuthorized) {
		return NewTopic{}, ErrNoDefaultCounts // the platform hides the configs of brokers
	}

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
	if err := c.checkOffered(ctx, opCreateTopics); err != nil {
		return nil, err
	}

	defaults, _ := c.defaultCounts(ctx) // a topic that has its counts does not need them
	todo = slices.Clone(todo)
	for i, t := range todo {
		todo[i].NewTopic = t.withCountsOf(defaults)
	}

	var response *sarama.CreateTopicsResponse
	if complete := slices.DeleteFunc(slices.Clone(todo), creation.usesDefaultCounts); len(complete) > 0 {
		var err error
		if response, err = c.transport.Send(ctx, creationRequest(complete)); err != nil {
			return nil, err
		}
	}
	return convert(todo, func(t creation) error {
		if t.usesDefaultCounts() {
			return ErrNoDefaultCounts
		}
		return creationError(t, 0, response)
	}), nil
}
