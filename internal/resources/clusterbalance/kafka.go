// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// Kafka has the requests that the balance and its executor send. *kafkaapi.Client implements it, and so does the
// cluster of package simulation.
type Kafka interface {
	overview.Kafka
	reassign.Kafka

	Abilities() kafkaapi.Abilities
	Awaited() kafkaapi.Awaited
	OverestimatesTieredLogs() bool
	MayAlterCluster(ctx context.Context) (bool, error)
	History(ctx context.Context, topics []kafkaapi.TopicDescription) []kafkaapi.TopicLogs
	LogRanges(ctx context.Context, topics []kafkaapi.TopicDescription) map[kafkaapi.Replica]kafkaapi.LogRange
	FirstOffsets(ctx context.Context, replicas []kafkaapi.Replica) (map[kafkaapi.Replica]int64, error)
	DescribeTopics(ctx context.Context, names []string) []kafkaapi.TopicDescription
	WithConfiguredCordons(ctx context.Context, responses []kafkaapi.BrokerLogDirs) []kafkaapi.BrokerLogDirs
	AwaitPreferredLeaders(ctx context.Context, of kafkaapi.TopicPartitions)
}

// NewOn returns a resource that sends its requests to kafka instead of the client of the provider.
func NewOn(kafka Kafka) *Resource { return &Resource{simulated: kafka} }

// kafka returns the cluster. Call it only if the run is connected.
func (r *Resource) kafka() Kafka {
	if r.simulated != nil {
		return r.simulated
	}
	return r.run.Kafka
}
