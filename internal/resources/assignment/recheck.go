// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// takesOver reports whether the apply has to judge its change: it is the create of a resource for a topic that was there before.
func (a *applying) takesOver(ctx context.Context) bool {
	return a.State == nil && !a.diags.HasError() && !a.run.HasCreated(ctx, a.Topic)
}

// recheck runs the risk checks of the plan on the change that a create is about to make. It records the moves of each
// change for the checks of later writes.
func (a *applying) recheck(ctx context.Context, c comparison) {
	if a.diags.HasError() {
		return
	}

	write, moves := runstate.Write{Kind: runstate.Takeover, Effect: a.effect()}, a.movesOf(ctx, c)
	if a.takesOver(ctx) {
		write.Changes = a.takenOver(ctx, c, moves)
	}
	a.diags.Append(a.run.RecheckMoves(ctx, write, moves)...)
}

// takenOver returns the changes of a create for the risk checks. moves may be nil.
func (a *applying) takenOver(ctx context.Context, c comparison, moves *riskcheck.Moves) []riskcheck.Change {
	changes := a.growth(len(c.target), len(c.wanted))
	if moves != nil {
		changes = append(changes, moves)
	}
	if !a.skips(checkMinInSync) {
		changes = append(changes, a.minInSyncChange(ctx, c))
	}
	if change, down := a.downReplicas(c); len(down) > 0 {
		changes = append(changes, change)
	}
	if change, applies := a.lastReplica(c.held, func(partition int) int { return len(c.wanted[partition]) }); applies {
		changes = append(changes, change)
	}
	return changes
}

// warnOfRaisedMinimum warns if a partition gets fewer replicas than a min.insync.replicas of this apply. A plan with
// unknown values has not shown that.
func (a *applying) warnOfRaisedMinimum(c comparison) {
	below := c.fewerReplicas(c.presentMinInSync)
	if len(below) == 0 || a.skips(checkMinInSync) {
		return
	}

	detail := fmt.Sprintf("Partition %d gets %s, and this apply has raised min.insync.replicas to more than that. "+
		"Kafka cannot keep that many copies of a record.", below[0], display.Count(len(c.wanted[below[0]]), "replica"))
	if copied := a.replicaChange(c).Copied; len(copied) > 0 && copied[0].Replicas < int64(c.presentMinInSync) {
		detail += fmt.Sprintf(" While it copies partition %d, Kafka rejects producers with acks=all (NOT_ENOUGH_REPLICAS).", copied[0].Partition)
	}
	a.diags.AddWarning(fmt.Sprintf("Topic %q gets fewer replicas than min.insync.replicas", a.Topic),
		detail+" Declare more replicas, or a lower minimum.")
}

// recheckCount is recheck for a change without replica lists.
func (a *applying) recheckCount(ctx context.Context) {
	if a.takesOver(ctx) {
		changes := a.growth(len(a.now.Partitions), a.declared.partitions)
		a.diags.Append(a.run.RecheckRisks(ctx, runstate.Write{Kind: runstate.Takeover, Changes: changes})...)
	}
}

func (a *applying) growth(present, wanted int) []riskcheck.Change {
	if wanted <= present {
		return nil
	}
	return []riskcheck.Change{riskcheck.Growth{Topic: a.Topic, Added: wanted - present, Total: wanted}}
}
