// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// NewExecutor returns the executor for a run that is connected.
func (r *Run) NewExecutor() *reassign.Executor {
	return reassign.New(r.Kafka, r.Reassignment).WithTiers(tiers{r})
}

// tiers answers with the facts of the apply, so that the executor and the risk checks agree on the limited topics.
type tiers struct{ run *Run }

func (t tiers) facts() *riskcheck.Facts { return t.run.ApplyFacts().Recent() }

func (t tiers) LimitedReplicas(ctx context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	return t.facts().LimitedReplicas(ctx, replicas)
}

func (t tiers) TieredOffsets(ctx context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	return t.facts().TieredOffsets(ctx, replicas)
}
