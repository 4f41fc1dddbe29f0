// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// operation is one call of Plan or Apply.
type operation struct {
	*Part
	Change
	declared declaration
	configs  topicConfigs
	diags    diag.Diagnostics
	// moves has the partitions that a plan gives the values of other brokers, or is nil.
	moves *riskcheck.Moves
}

// newOperation returns known = false while a value that decides on replicas is unknown.
func (p *Part) newOperation(ctx context.Context, change Change) (o operation, known bool) {
	o = operation{Part: p, Change: change, configs: newTopicConfigs(ctx, p.kafka, change.Topic)}
	o.declared, known, o.diags = change.Config.declaration(ctx)
	return o, known
}

// Plan returns the planned fields, and errors and warnings about the change.
func (p *Part) Plan(ctx context.Context, change Change) (Fields, diag.Diagnostics) {
	planned, moves, diags := p.PlanBeforeConfigs(ctx, change)
	return planned, append(diags, p.CheckMoves(ctx, moves)...)
}

// PlanBeforeConfigs is Plan for a resource that writes the configs of the topic before it moves replicas. It must plan
// those configs next, and then pass the moves to CheckMoves.
func (p *Part) PlanBeforeConfigs(ctx context.Context, change Change) (Fields, *riskcheck.Moves, diag.Diagnostics) {
	plan, known := p.newOperation(ctx, change)
	if plan.diags.HasError() {
		return change.Planned, nil, plan.diags
	}
	if change.Topic != "" && change.Config.Declares() {
		plan.diags.Append(p.run.Claim(runstate.AssignmentKey(change.Topic), change.Owner)...)
	}
	if change.State != nil && change.Config.ReplicationFactor.ValueInt32() == brokerDefault && !change.State.ReplicationFactor.IsNull() {
		plan.Planned.ReplicationFactor = change.State.ReplicationFactor
	}
	switch {
	case !known:
		plan.setUnknown()
		plan.reportUnknownReplicas(ctx)
		plan.noteUnknownMoves(ctx)
		plan.reportUnknownLastReplica(ctx)
	case change.State != nil && change.keepsReplicas(plan.declared):
		state := change.State
		plan.Planned.Assignment, plan.Planned.ReassignmentPending = state.Assignment, state.ReassignmentPending
		plan.Planned.Partitions, plan.Planned.ReplicationFactor = state.Partitions, state.ReplicationFactor
	case !change.hasReplicas():
		plan.create(ctx)
	default:
		plan.update(ctx)
	}
	// Terraform accepts only the configured -1 or the number in state.
	if declared := change.Config.ReplicationFactor; declared.ValueInt32() == brokerDefault && change.State != nil &&
		(change.State.ReplicationFactor.IsNull() || !plan.Planned.ReplicationFactor.Equal(change.State.ReplicationFactor)) {
		plan.Planned.ReplicationFactor = declared
	}
	return plan.Planned, plan.moves, p.besideBalance(change, plan.diags)
}

// hasReplicas reports whether state has the topic's replicas. State that another provider wrote has
// none until the first refresh.
func (c Change) hasReplicas() bool { return c.State != nil && !c.State.Assignment.IsNull() }

// keepsReplicas reports whether a configuration leaves the replicas as they are: it declares none, or
// only the numbers that state has without replicas.
func (c Change) keepsReplicas(d declaration) bool {
	if !c.Config.Declares() {
		return true
	}
	same := func(declared int, now types.Int32) bool { return declared == 0 || declared == int(now.ValueInt32()) }
	return !c.hasReplicas() && d.assignment == nil && c.Config.Placement.IsNull() &&
		same(d.partitions, c.State.Partitions) && same(d.replicationFactor, c.State.ReplicationFactor)
}

// setUnknown plans the replicas as known after apply. Configured values stay.
func (p *operation) setUnknown() {
	if p.Config.Assignment.IsNull() {
		p.Planned.Assignment = types.MapUnknown(replicaLists)
	}
	if p.Config.Partitions.IsNull() {
		p.Planned.Partitions = types.Int32Unknown()
	}
	if p.Config.ReplicationFactor.IsNull() {
		p.Planned.ReplicationFactor = types.Int32Unknown()
	}
	p.Planned.ReassignmentPending = types.BoolUnknown()
}

// create plans for a topic without state. Replicas that the provider computes are unknown, because
// there is no private state with the brokers, from which Terraform's two plans could be made. A
// warning lists the replicas that apply would choose now.
func (p *operation) create(ctx context.Context) {
	p.setUnknown()
	if p.declared.assignment != nil {
		p.Planned.setAssignment(p.declared.assignment)
	}

	switch {
	case p.Topic == "":
	case p.Creates:
		p.warnOfNewTopic(ctx)
		p.claimNewTopic(ctx)
	default:
		p.review(ctx, nil, nil)
	}
}

// update plans from configuration, state and private state alone, and then checks the result.
func (p *operation) update(ctx context.Context) {
	before, brokers := assignmentOf(p.State.Assignment), p.Private.brokers()
	wanted, err := p.chooseReplicas(ctx, p.Topic, p.declared, p.Private.layout(before))
	var tooFew *placement.TooFewBrokersError
	switch {
	case len(brokers) == 0 && errors.As(err, &tooFew): // no refresh has stored the brokers, so apply computes the replicas
		p.setUnknown()
		p.review(ctx, before, nil)
		return
	case err != nil:
		p.rejectDeclaration(err, before, brokers)
		return
	}
	p.warnOfIgnored(wanted)
	changes := !wanted.Equal(before)
	p.Planned.setAssignment(wanted)
	p.Planned.ReassignmentPending = plannedPending(changes, p.Planned.WaitForCompletion, p.State.ReassignmentPending, p.Private)
	if p.Private.Unthrottle && p.Planned.WaitForCompletion.ValueBool() && p.run.Once("removes a throttle") {
		p.diags.AddWarning("Apply removes the throttle of an earlier reassignment", fmt.Sprintf("First seen at topic %q: its config %s names replicas "+
			"that are not being moved any more, or its brokers still have the provider's own rates. Apply removes them. A value of \"*\" stays. "+
			"Rates that another tool has left stay, but with throttle_bytes_per_second, apply can take them for its own.",
			p.Topic, strings.Join(kafkaapi.ThrottledReplicasKeys(), " or ")))
	}
	if changes {
		p.review(ctx, before, wanted)
	} else if p.Private.Reassigning && p.Planned.WaitForCompletion.ValueBool() {
		p.reviewRunningMoves(ctx, wanted)
	}
}

// plannedPending returns the planned reassignment_pending. Apply completes pending steps unless it
// does not wait for reassignments.
func plannedPending(changes bool, wait types.Bool, was types.Bool, private Private) types.Bool {
	switch {
	case wait.IsUnknown() && (changes || was.ValueBool()):
		return types.BoolUnknown()
	case wait.ValueBool():
		return types.BoolValue(false)
	case changes:
		return types.BoolUnknown()
	default:
		return types.BoolValue(was.ValueBool() && private.Reassigning)
	}
}

// review checks a change with the brokers, and shows its cost. before has the replicas in state, nil on
// create. wanted is nil if the plan does not know the replicas. Then it lists those that apply would
// choose now.
func (p *operation) review(ctx context.Context, before, wanted placement.Assignment) {
	if p.kafka == nil || p.diags.HasError() {
		return
	}
	defer p.prefetch(ctx, before, wanted)()

	s, err := readConfirmed(ctx, p.kafka, p.Topic, before)
	switch {
	case errors.Is(err, kafkaapi.ErrUnknownTopic):
		p.warnOfMissingTopic()
		return // there is nothing to check yet
	case (err == nil || s.isUnlisted(err)) && p.clusterAssigns(s):
		p.planCount(ctx, s)
		return
	case p.deniesMoves(ctx, s):
		p.rejectMoves("It denies ListPartitionReassignments, although the principal has ALTER and DESCRIBE on Cluster.")
		return
	case s.isUnlisted(err):
		p.diags.AddWarning(fmt.Sprintf("Cannot list the reassignments of topic %q", p.Topic), explain(err)+" The plan assumes that none is in progress.")
	case err != nil:
		p.diags.AddError(fmt.Sprintf("Cannot read the replicas of topic %q", p.Topic), explain(err))
		return
	}
	showAll := wanted == nil && p.declared.assignment == nil
	if wanted == nil {
		if wanted, err = p.chooseReplicas(ctx, p.Topic, p.declared, s.layout()); err != nil {
			p.rejectDeclaration(err, s.target, s.brokers)
			return
		}
	} else if p.isOutdated(s, before, wanted) {
		return
	}
	p.check(ctx, s, wanted, before, showAll)
}

// warnOfMissingTopic warns for a new resource. A refresh removes any other one from the state.
func (p *operation) warnOfMissingTopic() {
	if p.State == nil {
		p.diags.Append(p.run.WarnMissingTopic(p.Topic)...)
	}
}

// describeTopic reads the topic for a plan that has unknown values, and so no review. It warns if the topic is missing.
func (p *operation) describeTopic(ctx context.Context) kafkaapi.TopicDescription {
	topic := p.kafka.DescribeTopics(ctx, []string{p.Topic})[0]
	if errors.Is(topic.Err, kafkaapi.ErrUnknownTopic) {
		p.warnOfMissingTopic()
	}
	return topic
}

// check adds the errors and warnings about a planned change.
func (p *operation) check(ctx context.Context, s snapshot, wanted, before placement.Assignment, showAll bool) {
	c, ok := p.compare(ctx, s, wanted, before)
	if !ok {
		return
	}
	p.checkRunningMoves(c)
	p.warnOfOverfills(c)
	p.claimGains(c.held, wanted)
	p.moves = p.movesOf(ctx, c)
	p.warnOfMinInSync(ctx, c)
	p.warnOfNewPartitions(ctx, c)
	p.reportLastReplica(ctx, c.held, func(partition int) int { return len(wanted[partition]) })

	err := p.validateNewPartitions(ctx, s, wanted)
	if errors.Is(err, kafkaapi.ErrReplicaLists) && p.changesOnlyCount(s) {
		p.planCount(ctx, s)
		return
	}
	if p.reportValidation(ctx, err); runstate.IsInvalid(p.diags) {
		return
	}
	p.warnOfCost(ctx, c, showAll)
	if c.state == nil && p.Planned.ElectPreferredLeaders.ValueBool() {
		if partitions := electAfterCreate(ctx, p.kafka, s, wanted); len(partitions) > 0 {
			p.diags.AddWarning(fmt.Sprintf("Leaders of topic %q change", p.Topic),
				fmt.Sprintf("Partitions %s have the declared replicas, but the first one is not their leader. Apply elects it.", display.IDs(partitions)))
		}
	}
	if unknown := unknownBrokersText(p.declared, s.brokers); unknown != "" && s.registered {
		p.diags.AddAttributeWarning(path.Root(attrPlacement), fmt.Sprintf("Unknown brokers may hold replicas of topic %q", p.Topic), unknown+" The other brokers get the replicas.")
	}
	p.warnOfMissingRacks(c)
	if c.reassigns() {
		if may, err := p.kafka.MayAlterCluster(ctx); err == nil && !may {
			p.diags.Append(p.run.WarnReadOnly(kafkaapi.Topic(p.Topic), "ALTER on Cluster", "")...)
		}
	}
}

// validateNewPartitions has the brokers validate the partitions that are added, unless the
// provider's plan_validation turns that off.
func (p *operation) validateNewPartitions(ctx context.Context, s snapshot, wanted placement.Assignment) error {
	if p.run.PlanValidation == runstate.ValidationOff || len(s.Moving) > 0 {
		return nil // during a reassignment, Kafka expects as many replicas as that has
	}
	return requestPartitions(ctx, p.kafka, s, wanted, true)
}

// reportValidation reports the result of a validation of new partitions.
func (p *operation) reportValidation(ctx context.Context, err error) {
	if err == nil {
		return
	}
	err = p.kafka.BlameAwayBrokers(ctx, err)
	if waits := p.WarnOfAwayBrokers(p.Topic, err); waits != nil {
		p.diags.Append(waits...)
		return
	}
	if diagnostics.IsNotValidated(err) {
		p.diags.Append(p.run.NotValidated("new partitions", kafkaapi.Topic(p.Topic), err)...)
		return
	}
	at, summary := p.partitionsPath(), diagnostics.ValidationSummary(fmt.Sprintf("new partitions of topic %q", p.Topic), err)
	var rejected *kafkaapi.Error
	if p.run.PlanValidation == runstate.ValidationWarn && errors.As(err, &rejected) {
		p.diags.AddAttributeWarning(at, summary, explain(err))
		return
	}
	p.diags.AddAttributeError(at, summary, explain(err))
}

// rejectDeclaration reports a declaration that no replicas can satisfy, on the attribute that
// causes the error.
func (p *operation) rejectDeclaration(err error, current placement.Assignment, brokers []kafkaapi.Broker) {
	if fewer, ok := errors.AsType[*placement.FewerPartitionsError](err); ok {
		p.diags.AddAttributeError(p.partitionsPath(), fmt.Sprintf("Topic %q cannot have fewer partitions", p.Topic),
			fmt.Sprintf("The topic has %s, and the configuration declares %d. Kafka cannot remove partitions, and kafka_topic_assignment never re-creates a topic. "+
				"Declare at least %d, or copy the data to a new topic.", display.Count(fewer.Current, "partition"), fewer.Wanted, fewer.Current))
		return
	}
	if IsTooManyPartitions(err) {
		p.diags.AddAttributeError(p.partitionsPath(), fmt.Sprintf("Too many new partitions for topic %q", p.Topic), explain(err))
		return
	}
	at := path.Root(attrPlacement)
	if p.declared.replicationFactor > 0 {
		at = path.Root(attrReplicationFactor)
	} else if p.declared.brokers == nil {
		at = path.Root(attrPartitions)
	}
	detail := fmt.Sprintf("%s. The topic has %s now.", display.Capitalize(err.Error()), display.Count(len(current), "partition"))
	if tooFew, ok := errors.AsType[*placement.TooFewBrokersError](err); ok {
		if unknown := unknownBrokersText(p.declared, brokers); unknown != "" {
			detail += " " + unknown
		}
		detail += " " + tooFewRemedy(tooFew, p.declared, layout{replicas: current, brokers: brokers}.down())
	}
	p.diags.AddAttributeError(at, fmt.Sprintf("The replicas declared for topic %q are impossible", p.Topic), detail)
}

// partitionsPath returns the attribute that declares the number of partitions.
func (p *operation) partitionsPath() path.Path {
	if p.declared.assignment != nil {
		return path.Root(attrAssignment)
	}
	return path.Root(attrPartitions)
}

// unknownBrokersText names the declared brokers that the cluster does not have. It is empty if
// there are none.
func unknownBrokersText(d declaration, brokers []kafkaapi.Broker) string {
	unknown := slices.DeleteFunc(slices.Clone(d.brokers), func(id int32) bool { _, known := findBroker(brokers, id); return known })
	if len(unknown) == 0 {
		return ""
	}
	return fmt.Sprintf("placement.brokers names %s, but the brokers of the cluster are %s.", display.IDs(unknown), display.IDs(idsOf(brokers)))
}

func placementBrokers(brokers []kafkaapi.Broker) []placement.Broker {
	all := make([]placement.Broker, 0, len(brokers))
	for _, b := range brokers {
		all = append(all, placement.Broker{ID: b.ID, Rack: b.Rack})
	}
	return all
}

func idsOf(brokers []kafkaapi.Broker) []int32 {
	ids := make([]int32, 0, len(brokers))
	for _, b := range brokers {
		ids = append(ids, b.ID)
	}
	return ids
}

// fenced returns the brokers that are down.
func fenced(brokers []kafkaapi.Broker) []int32 {
	return idsOf(slices.DeleteFunc(slices.Clone(brokers), func(b kafkaapi.Broker) bool { return !b.Fenced }))
}
