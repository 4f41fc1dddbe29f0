// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// CheckMoves reports the risks of the configs that partitions inherit from other brokers. moves may be nil.
func (p *Part) CheckMoves(ctx context.Context, moves *riskcheck.Moves) diag.Diagnostics {
	if moves == nil {
		return nil
	}
	return p.run.CheckRisks(ctx, moves)
}

// movesOf describes a change to the checks of the configs that its partitions inherit from other brokers. It returns nil
// if no partition does.
func (p *operation) movesOf(ctx context.Context, c comparison) *riskcheck.Moves {
	var moves []risk.Move
	cancelled := c.movedByEarlierApply(c.wanted, c.state)
	for i, described := range c.Partitions {
		from := c.held.Replicas(i)
		if slices.Contains(cancelled, described.Partition) {
			from = c.formerReplicas(described.Partition, c.state, p.Private.Former) // a cancellation restores their order
		}
		moves = append(moves, risk.MovesOf(described.Partition, described.Leader, from, c.wanted.Replicas(i), described.InSyncReplicas)...)
	}
	if len(moves) == 0 {
		return nil
	}

	request := runstate.PlanToken(ctx)
	for i := range moves {
		moves[i].Request = request
		if p.skips(checkMinInSync) {
			moves[i].Replicas = 0
		}
	}
	return &riskcheck.Moves{ByTopic: map[string][]risk.Move{p.Topic: moves}}
}
