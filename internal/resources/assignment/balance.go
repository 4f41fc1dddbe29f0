// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// declaresBrokers reports whether a configuration says where replicas are, and not only how many.
func (f Fields) declaresBrokers() bool { return !f.Assignment.IsNull() || !f.Placement.IsNull() }

// followsBalance reports whether kafka_cluster_balance has moved the topic since the plan, in this apply, and the
// configuration leaves the choice of brokers to it. Terraform applies the two in any order.
func (p *Part) followsBalance(change Change) bool {
	return !change.Config.declaresBrokers() && p.run.IsRebalanced(change.Topic)
}

// besideBalance returns the errors and warnings of a plan, with regard to a kafka_cluster_balance of the same
// configuration. Call it after the brokers were read: the balance marks a topic before it moves it.
func (p *Part) besideBalance(change Change, diags diag.Diagnostics) diag.Diagnostics {
	switch {
	case change.Topic == "":
		return diags
	case change.Config.declaresBrokers():
		return append(diags, p.run.ClaimBrokers(change.Topic, change.Owner)...)
	case p.followsBalance(change):
		return nil // they are about the former replicas, and Apply checks the present ones
	}
	return diags
}

// claimGains warns if a change gives replicas or leaders to brokers that a kafka_cluster_balance of the same
// configuration keeps them from.
func (p *operation) claimGains(held, wanted placement.Assignment) {
	if p.run.Command.IsApplying() {
		return
	}

	var gains runstate.Gains
	for partition, replicas := range wanted {
		before := held.Replicas(partition)
		gains.Replicas = union(gains.Replicas, placement.Added(before, replicas))
		if len(replicas) > 0 && (len(before) == 0 || before[0] != replicas[0]) {
			gains.Leaders = union(gains.Leaders, replicas[:1])
		}
	}
	p.diags.Append(p.run.ClaimGains(p.Topic, p.Owner, gains)...)
}

// claimNewTopic is claimGains for a topic that is created. Without declared brokers, Kafka may choose any live one.
func (p *operation) claimNewTopic(ctx context.Context) {
	lists, canRead := p.declared.assignment, p.kafka != nil && !p.run.Command.IsApplying()
	if lists == nil && canRead && p.Config.declaresBrokers() {
		planned, _ := p.NewTopic(ctx, p.Topic, p.Config) // the validation of the topic reports an error
		lists = planned.Assignment
	}
	if lists != nil || !canRead {
		p.claimGains(nil, lists)
		return
	}

	brokers, _, _ := p.kafka.CachedBrokers(ctx)
	live := placement.Added(fenced(brokers), idsOf(brokers))
	p.diags.Append(p.run.ClaimGains(p.Topic, p.Owner, runstate.Gains{Candidates: live})...)
}

// applyBesideBalance changes the replicas when kafka_cluster_balance is not moving them.
//
// If the balance has moved them, the planned lists would move them back. The declared counts then apply to the
// present replicas. Terraform accepts only the planned lists as the result, so state has those until the next refresh.
func (p *Part) applyBesideBalance(ctx context.Context, change Change) (Result, diag.Diagnostics) {
	if p.run.Kafka == nil {
		return p.apply(ctx, change)
	}

	end, err := p.run.Begin(ctx, runstate.AssignmentKey(change.Topic))
	if err != nil {
		failed := applying{Part: p, Change: change}
		failed.diags.AddError(fmt.Sprintf("Cannot change the replicas of topic %q", change.Topic), explain(err))
		return failed.unchanged(), failed.diags
	}
	defer end()

	if !change.hasReplicas() || !p.followsBalance(change) {
		return p.apply(ctx, change)
	}

	former, withoutLists := change.State.Assignment, *change.State
	withoutLists.Assignment = types.MapNull(replicaLists)
	change.State = &withoutLists

	result, diags := p.apply(ctx, change)
	result.Fields.Assignment = valueOr(result.Fields.Assignment, former)
	if !diags.HasError() {
		result.Fields = result.Fields.AsPlanned(change.Planned)
		result.Fields.ReassignmentPending = valueOr(change.Planned.ReassignmentPending, result.Fields.ReassignmentPending)
	}
	return result, diags
}
