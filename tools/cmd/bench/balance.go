// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Names of the subjects that compare kafka_cluster_balance with the module. The size of the first two is the number
// of partitions of a simulated cluster.
const (
	largeByResource  = "partitions, with the resource"
	largeByModule    = "partitions, with the module"
	smallByResource  = "small topics, with the resource"
	smallByModule    = "small topics, with the module"
	throttledBalance = "small topics, throttled"
	wideByResource   = "small topics, 50 moves per broker, with the resource"
	wideByModule     = "small topics, 50 moves per broker, with the module"
)

const (
	fiftyMoves      = "reassignment = { max_moves_per_broker = 50 }"
	highThrottle    = "reassignment = { throttle_bytes_per_second = 104857600 }"
	balanceResource = `resource "kafka_cluster_balance" "this" {}`
	balanceModule   = `module "balance" { source = "./balance" }`
)

func balanceSubjects() []subject {
	return []subject{
		{name: largeByResource, resources: balanceResource, balances: true, simulated: true},
		{name: largeByModule, resources: balanceModule, balances: true, simulated: true},
		{name: smallByResource, resources: balanceResource, balances: true, cleanUp: deleteTopics},
		{name: smallByModule, resources: balanceModule, balances: true, cleanUp: deleteTopics},
		{name: throttledBalance, resources: balanceResource, settings: highThrottle, balances: true, cleanUp: deleteTopics},
		{name: wideByResource, resources: balanceResource, settings: fiftyMoves, balances: true, cleanUp: deleteTopics},
		{name: wideByModule, resources: balanceModule, settings: fiftyMoves, balances: true, cleanUp: deleteTopics},
	}
}

// topicsFor returns the number of topics of a simulated cluster: 1,700 for 20,000 partitions.
func topicsFor(partitions int) int { return max(partitions*17/200, 1) }

// prepareBalance installs the module in a workspace, and creates the topics to move on real brokers.
func (c course) prepareBalance(ctx context.Context, workspace string) error {
	if c.subject.resources == balanceModule {
		if err := os.CopyFS(filepath.Join(workspace, "balance"), os.DirFS("examples/modules/balance")); err != nil {
			return err
		}
		if _, err := terraform(ctx, workspace, step{args: []string{"get"}}); err != nil {
			return err
		}
	}
	if c.subject.simulated {
		return nil
	}

	client, err := connect(c.servers)
	if err != nil {
		return err
	}
	defer client.Close()
	return unbalancedTopics(ctx, client, c.size)
}

// unbalancedTopics creates topics with one replica and one record on brokers 1 and 2, as if broker 3 were new.
func unbalancedTopics(ctx context.Context, client *kgo.Client, count int) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	var records []*kgo.Record
	for i := range count {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = fmt.Sprintf("%s%05d", newTopic, i), -1, -1
		topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{int32(i%2 + 1)}}}

		request.Topics = append(request.Topics, topic)
		records = append(records, &kgo.Record{Topic: topic.Topic, Value: []byte("x")})
	}

	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	for _, topic := range response.Topics {
		if err := kerr.ErrorForCode(topic.ErrorCode); err != nil {
			return fmt.Errorf("make topic %s: %w", topic.Topic, err)
		}
	}

	if err := settle(ctx, client, count); err != nil {
		return err
	}
	return client.ProduceSync(ctx, records...).FirstErr()
}
