// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// reportNewPartitions reports the risks to the order of keys and to applications. placed describes the replicas of
// the new partitions, and may be empty.
func (p *operation) reportNewPartitions(ctx context.Context, added, total int, placed string) {
	p.diags.Append(p.run.CheckRisks(ctx, riskcheck.Growth{Topic: p.Topic, Added: added, Total: total, Placed: placed})...)
}

// reportUnknownReplicas reports the risk to the order of keys while a value that decides on replicas is unknown.
func (p *operation) reportUnknownReplicas(ctx context.Context) {
	if p.Creates || p.Topic == "" || !p.run.ChecksRisks() {
		return
	}

	wanted := int(p.Config.PartitionCount())
	switch {
	case wanted == 0 && (p.Config.Partitions.IsUnknown() || p.Config.Assignment.IsUnknown()):
		p.diags.Append(p.run.CheckRisks(ctx, riskcheck.Growth{Topic: p.Topic})...)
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
	return len(p.describeTopic(ctx).Partitions)
}
