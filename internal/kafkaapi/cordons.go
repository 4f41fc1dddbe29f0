// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// firstWithCordons is the first version of DescribeLogDirs with cordoned directories (KIP-1066, Kafka 4.3).
const firstWithCordons = 5

// IsCordoned reports whether all online directories are cordoned, so that the broker accepts no replicas.
func (b BrokerLogDirs) IsCordoned() bool {
	return slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return d.Cordoned }) &&
		!slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return !d.Cordoned && d.Err == nil })
}

// CordonedBrokers returns the brokers that are known to be cordoned, ascending. The result may be up to a minute
// old. A broker whose directories cannot be read does not count: Kafka still rejects its replicas.
func (c *Client) CordonedBrokers(ctx context.Context) []int32 {
	ids, _ := c.cordoned.Get(ctx, transport.MaxClusterAge)
	return ids
}

func (c *Client) describeCordons(ctx context.Context) (ids []int32, err error) {
	cluster, err := c.Cluster(ctx)
	if err != nil || !c.transport.Offers(opDescribeLogDirs.key, firstWithCordons) {
		return nil, err
	}

	for _, broker := range c.WithConfiguredCordons(ctx, c.DescribeLogDirs(ctx, cluster.BrokerIDs(), nil)) {
		if broker.IsCordoned() {
			ids = append(ids, broker.Broker)
		}
	}
	return ids, nil
}

// WithConfiguredCordons returns the responses with the cordons that the configs of their brokers have. After a restart,
// a broker of Kafka 4.4 shows no cordon in DescribeLogDirs, although the controller still rejects its replicas.
// Without DESCRIBE_CONFIGS on Cluster, the responses stay as they are.
func (c *Client) WithConfiguredCordons(ctx context.Context, responses []BrokerLogDirs) []BrokerLogDirs {
	const key = "cordoned.log.dirs"
	if !c.transport.Offers(opDescribeLogDirs.key, firstWithCordons) {
		return responses
	}

	var brokers []Entity
	for _, response := range responses {
		if response.Err == nil {
			brokers = append(brokers, BrokerEntity(response.Broker))
		}
	}

	configured := map[Entity]string{}
	for _, described := range c.DescribeConfigs(ctx, brokers, DescribeConfigsOptions{Keys: []string{key}}) {
		config, _ := FindConfig(described.Configs, key)
		configured[described.Entity] = config.Value
	}

	return convert(responses, func(response BrokerLogDirs) BrokerLogDirs {
		paths := convert(strings.Split(configured[BrokerEntity(response.Broker)], ","), strings.TrimSpace)
		response.Dirs = convert(response.Dirs, func(dir LogDir) LogDir {
			dir.Cordoned = dir.Cordoned || slices.Contains(paths, "*") || dir.Path != "" && slices.Contains(paths, dir.Path)
			return dir
		})
		return response
	})
}
