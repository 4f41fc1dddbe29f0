// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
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

// noteUnknownMoves says that no check sees the moves of an update with an unknown value. The apply judges a create, but
// not an update. No stored fact proves a harm, so this is a note.
func (p *operation) noteUnknownMoves(ctx context.Context) {
	if !p.hasReplicas() || !p.run.ChecksRisks() || !p.Config.mayMove(*p.State) {
		return
	}

	question := fmt.Sprintf("whether topic %q keeps enough replicas, also during a copy, "+
		"or whether its partitions inherit harmful configs from new brokers", p.Topic)
	reason := p.Config.firstUnknown(ctx) + " is not known until the apply. Set it to a value that is known at plan."
	p.diags.Append(p.run.Report(risk.NotChecked(risk.Outage, p.Topic, question, risk.Reason{Text: reason}).AsNote())...)
}

// mayMove reports whether a configuration declares other replicas for the partitions in state, or unknown ones.
func (f Fields) mayMove(state Fields) bool {
	differs := func(declared, stored attr.Value) bool { return !declared.IsNull() && !declared.Equal(stored) }
	return differs(f.Assignment, state.Assignment) || differs(f.Placement, state.Placement) ||
		differs(f.ReplicationFactor, state.ReplicationFactor) && f.ReplicationFactor.ValueInt32() != brokerDefault
}
