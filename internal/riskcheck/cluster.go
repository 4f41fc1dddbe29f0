// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// cluster has the methods of kafkaapi.Leaders that the readers call. None of them writes. Tests have a cluster in memory.
type cluster interface {
	Cluster(ctx context.Context) (kafkaapi.Cluster, error)
	Features(ctx context.Context) (map[string]int16, error)
	Identity(ctx context.Context) kafkaapi.Identity
	ACLDialect() kafkaapi.ACLDialect
	ConfigDialect() kafkaapi.ConfigDialect
	CapsMinInSync() bool
	ForgetsTopicConfigs() (may, certainly bool)
	DropsRetentionHours() (may, certainly bool)
	OverestimatesTieredLogs() bool
	MayHaveTieredLogs() bool

	DescribeConfigs(ctx context.Context, entities []kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs
	PrefetchedConfigs(ctx context.Context, entity kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) kafkaapi.EntityConfigs
	AllACLs(ctx context.Context) ([]kafkaapi.ACL, error)
	ScramSnapshot(ctx context.Context) (kafkaapi.ScramLookup, error)
	AllQuotas(ctx context.Context) (allQuotas, error)

	TopicNames(ctx context.Context) ([]string, error)
	AllTopics(ctx context.Context) ([]kafkaapi.TopicDescription, error)
	DescribeTopics(ctx context.Context, names []string) []kafkaapi.TopicDescription
	DescribeAllReplicas(ctx context.Context, brokers []int32) []kafkaapi.BrokerLogDirs
	FirstOffsetsAt(ctx context.Context, broker int32, topic string, partitions []int32) (map[int32]int64, error)
	NewOffsetReader() offsetReader
	NewWriteReader(window time.Duration) topicReader[kafkaapi.TopicWrites]
	NewLogReader() topicReader[kafkaapi.TopicLogs]

	ConsumerGroups(ctx context.Context) ([]*kafkaapi.ConsumerGroup, error)
	Producers(ctx context.Context, leader int32, topic string, partitions []int32) (map[int32][]kafkaapi.Producer, error)
	EndsWithMarker(ctx context.Context, topic string, partitions []kafkaapi.PartitionDescription) (map[int32]bool, error)
	TransactionalIDs(ctx context.Context) (map[int32][]string, error)
	LastTransactions(ctx context.Context, coordinator int32, ids []string) ([]kafkaapi.Transaction, error)
	MayDescribeTransactionalID(ctx context.Context, id string) (bool, error)
}

// offsetReader has the methods of kafkaapi.OffsetReader.
type offsetReader interface {
	Partitions(ctx context.Context, topic string) kafkaapi.TopicDescription
	All(ctx context.Context, topic string, only ...int32) kafkaapi.TopicOffsets
	NewerThan(ctx context.Context, topic string, maxAge int64, only ...int32) kafkaapi.TopicOffsets
	Since(ctx context.Context, topic string, since time.Time, only ...int32) kafkaapi.TopicOffsets
	Local(ctx context.Context, topic string, only ...int32) kafkaapi.TopicOffsets
}

// topicReader returns a fact for each topic, in the same order.
type topicReader[Fact any] interface {
	Read(ctx context.Context, topics []string, only ...int32) []Fact
}

// realCluster is a client that returns its readers as interfaces.
type realCluster struct{ *kafkaapi.Leaders }

func (c realCluster) NewOffsetReader() offsetReader { return c.Leaders.NewOffsetReader() }

func (c realCluster) NewWriteReader(window time.Duration) topicReader[kafkaapi.TopicWrites] {
	return c.Leaders.NewWriteReader(window)
}

func (c realCluster) NewLogReader() topicReader[kafkaapi.TopicLogs] { return c.Leaders.NewLogReader() }
