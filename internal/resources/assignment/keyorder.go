// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// reportNewPartitions reports the risks to the order of keys and to applications. placed describes the replicas of
// the new partitions, and may be empty.
func (p *operation) reportNewPartitions(ctx context.Context, added, total int, placed string) {
	if !p.run.ChecksRisks() {
		return
	}

	// The policy only adds a sentence, so it may stay unknown.
	const key = "cleanup.policy"
	described := p.run.Kafka.PrefetchedConfigs(ctx, kafkaapi.Topic(p.Topic), kafkaapi.DescribeConfigsOptions{Keys: []string{key}})
	policy, _ := kafkaapi.FindConfig(described.Configs, key)

	finding := risk.NewPartitions(p.Topic, added, total, policy.Value, p.run.Facts().Records(ctx, p.Topic))
	findings := p.run.Facts().Users(ctx, p.Topic).WithGrowth(p.Topic, finding)
	if placed != "" && !slices.ContainsFunc(findings, p.run.Risks.Fails) { // in an error, it would bury the risk
		findings[0].Detail += "\n\n" + placed
	}
	p.diags.Append(p.run.Report(findings...)...)
}

// reportUnknownReplicas reports the risk to the order of keys while a value that decides on replicas is unknown.
func (p *operation) reportUnknownReplicas(ctx context.Context) {
	if p.Creates || p.Topic == "" || !p.run.ChecksRisks() {
		return
	}

	wanted := int(p.Config.PartitionCount())
	switch {
	case wanted == 0 && (p.Config.Partitions.IsUnknown() || p.Config.Assignment.IsUnknown()):
		p.diags.Append(p.run.Report(risk.UnknownPartitions(p.Topic, p.run.Facts().Records(ctx, p.Topic))...)...)
	case wanted > 0:
		if current := p.currentPartitions(ctx); current > 0 && wanted > current {
			p.reportNewPartitions(ctx, wanted-current, wanted, "")
		}
	}
}

// currentPartitions returns 0 for a topic that does not exist yet.
func (p *operation) currentPartitions(ctx context.Context) int {
	if p.State != nil {
		return int(p.State.Partitions.ValueInt32())
	}
	return len(p.run.Kafka.DescribeTopics(ctx, []string{p.Topic})[0].Partitions)
}
