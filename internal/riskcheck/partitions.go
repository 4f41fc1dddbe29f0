// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Growth is a topic that gets more partitions.
type Growth struct {
	alone
	Topic string
	// Added and Total are numbers of partitions. Both are 0 if the plan does not know them.
	Added, Total int
	// Placed describes the replicas of the new partitions, and may be empty.
	Placed string
}

func keyOrder(ctx context.Context, f *Facts, g Growth) []risk.Finding {
	records := f.Records(ctx, g.Topic)
	if g.Total == 0 {
		return risk.UnknownPartitions(g.Topic, records)
	}

	// The policy only adds a sentence, so it may stay unknown.
	users, policy := usersOf(ctx, f, g.Topic), f.TopicConfig(ctx, g.Topic, risk.CleanupPolicy).Value
	findings := users.WithConsumers(risk.NewPartitions(g.Topic, g.Added, g.Total, policy, records))
	if len(findings) > 0 && g.Placed != "" && !f.settings.Policy.Fails(findings[0]) { // in an error, it would bury the risk
		findings[0].Detail += "\n\n" + g.Placed
	}
	return findings
}

func grownInternalTopic(_ context.Context, _ *Facts, g Growth) []risk.Finding {
	return risk.InternalGrowth(g.Topic, g.Added, g.Total)
}

func grownUnderStreams(ctx context.Context, f *Facts, g Growth) []risk.Finding {
	if g.Total == 0 {
		return nil
	}
	return usersOf(ctx, f, g.Topic).Growth(g.Topic)
}

// DownReplicas has the new partitions of a topic if some get a replica on a broker that is down.
type DownReplicas struct {
	alone
	Topic string
	// Partitions count the replicas on live brokers as in sync.
	Partitions []risk.ReplicaCount
	// Minimum is the declared min.insync.replicas, or 0.
	Minimum int64
}

func newUnderMinimum(ctx context.Context, f *Facts, d DownReplicas) []risk.Finding {
	if d.Minimum == 0 {
		config := f.TopicConfig(ctx, d.Topic, risk.MinInSync)
		if config.Err != nil {
			question := fmt.Sprintf("whether the new partitions of topic %q have enough live replicas", d.Topic)
			return []risk.Finding{risk.NotChecked(risk.Outage, d.Topic, question, notRead(config.Err))}
		}
		d.Minimum, _ = configset.Integer(config.Value)
	}
	return risk.NewUnderMinimum(d.Partitions, d.Minimum)
}

// readConfig is one config of a topic, or the reason why it is missing.
type readConfig struct {
	Value string
	Err   error
}

// TopicConfig returns one config as any broker describes it for a topic.
func (f *Facts) TopicConfig(ctx context.Context, topic, key string) readConfig {
	described := f.kafka.PrefetchedConfigs(ctx, kafkaapi.Topic(topic), kafkaapi.DescribeConfigsOptions{Keys: []string{key}})
	config, _ := kafkaapi.FindConfig(described.Configs, key)
	return readConfig{config.Value, described.Err}
}
