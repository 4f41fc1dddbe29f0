// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// applying is one call of Apply. Its Private has the notes of an earlier apply. New facts replace
// them, so an apply that fails early loses nothing.
type applying struct {
	operation
	// before has the replicas in state, nil on create; wanted has those to reach.
	before, wanted placement.Assignment
	// now is the topic as it was read last.
	now snapshot
	// wait is false if apply returns when Kafka has accepted the reassignments.
	wait bool
	// byCount: the cluster assigns the replicas, see clusterAssigns.
	byCount bool
}

// Apply gives a topic the planned replicas and returns the new state. After an error these are the
// replicas that the topic has got so far, and the next apply completes the rest. After a failed
// create, the resource must not store it: the next apply is then the same create.
func (p *Part) Apply(ctx context.Context, change Change) (Result, diag.Diagnostics) {
	plan := change.Planned
	if declared := change.Config.PartitionCount(); declared > 0 && declared == plan.Partitions.ValueInt32() { // they differ with ignore_changes
		change.Private.GrewFrom = 0
	}
	if !change.ChangesReplicas() {
		return Result{Fields: plan, Private: change.Private}, nil // only settings of the provider change, such as skip_checks
	}
	return p.applyBesideBalance(ctx, change)
}

func (p *Part) apply(ctx context.Context, change Change) (Result, diag.Diagnostics) {
	plan, state := change.Planned, change.State

	// Steps that are planned as completed must be completed, even if wait_for_completion is false.
	completes := !plan.ReassignmentPending.IsUnknown() && !plan.ReassignmentPending.ValueBool()
	a := &applying{wait: plan.WaitForCompletion.ValueBool() || completes}
	a.operation, _ = p.newOperation(ctx, change)
	if change.hasReplicas() {
		a.before = assignmentOf(state.Assignment)
	}

	if !a.prepare(ctx) {
		return a.unchanged(), a.diags
	}
	if a.byCount {
		result := a.applyCount(ctx)
		return result, a.diags
	}

	elect := change.Private.Elect
	if !a.hasReplicas() {
		elect = electAfterCreate(ctx, p.kafka, a.now, a.wanted)
	}
	elect, err := a.reconcile(ctx, elect)
	if errors.Is(err, kafkaapi.ErrReplicaLists) && plan.Assignment.IsUnknown() && a.changesOnlyCount(a.now) {
		result := a.applyCount(ctx)
		return result, a.diags
	}
	return a.result(elect, err), a.diags
}

// unchanged returns the state after an apply that has not changed the topic.
func (a *applying) unchanged() Result {
	if a.State == nil {
		return Result{}
	}
	return Result{Fields: *a.State, Private: a.Private}
}

// prepare reads the topic, decides on the replicas to reach, and reports whether that is possible.
// It runs the checks of the plan again, because the cluster may have changed since. Nothing is written
// yet.
func (a *applying) prepare(ctx context.Context) bool {
	if a.kafka == nil {
		a.diags.AddError(a.failure(), a.run.Offline)
	}
	if a.diags.HasError() {
		return false
	}
	expected, read := a.before, readConfirmed
	if !a.hasReplicas() {
		expected, read = a.declared.assignment, readNew
	}
	var err error
	a.now, err = read(ctx, a.kafka, a.Topic, expected)
	if (err == nil || a.now.isUnlisted(err)) && (a.Planned.Assignment.IsUnknown() || a.now.hidden) && a.clusterAssigns(a.now) {
		a.byCount = true
		a.recheckCount(ctx)
		return !a.diags.HasError()
	}

	a.wanted = assignmentOf(a.Planned.Assignment)
	if err == nil && (!a.hasReplicas() || a.Planned.Assignment.IsUnknown()) {
		a.wanted, err = a.chooseReplicas(ctx, a.Topic, a.declared, a.now.layout())
	}
	switch {
	case errors.Is(err, kafkaapi.ErrUnknownTopic):
		a.diags.AddError(a.failure(), diagnostics.TopicMissing(a.Topic))
		return false
	case err != nil:
		a.fail(err)
		return false
	case a.hasReplicas() && a.isOutdated(a.now, a.before, a.wanted):
		return false
	}
	c, ok := a.compare(ctx, a.now, a.wanted, a.before)
	a.now.ofEarlierCreate = c.ofEarlierCreate
	if ok && c.reassigns() {
		if may, err := a.kafka.MayAlterCluster(ctx); err == nil && !may {
			a.diags.AddError(a.failure(), "Moving replicas needs ALTER on Cluster, which the principal of this provider lacks. "+a.effect()+" Grant it, or connect as another principal.")
		}
	}
	if ok {
		a.recheck(ctx, c)
	}
	if !a.diags.HasError() && len(c.changed()) > 0 {
		a.run.MarkWritten(runstate.AssignmentKey(a.Topic))
		a.warnOfRaisedMinimum(c)
	}
	return !a.diags.HasError()
}

func (a *applying) failure() string {
	return fmt.Sprintf("Cannot change the replicas of topic %q", a.Topic)
}

func (a *applying) fail(err error) { a.diags.AddError(a.failure(), explain(err)) }

// result returns the new state. elect are the partitions whose election is pending.
func (a *applying) result(elect []int32, err error) Result {
	replicas := a.wanted
	switch {
	case err == nil:
	case !a.hasReplicas() && a.now.restsAt(a.wanted) && len(a.now.Moving) == 0:
		// An error would lose the state, and with it the pending election.
		a.diags.AddWarning(fmt.Sprintf("Leaders of topic %q were not elected", a.Topic), explain(err)+" The next apply tries again.")
	default:
		a.fail(err)
		replicas = a.now.reached(a.wanted, a.before)
	}
	private := a.Private
	private.setBrokers(a.now.brokers)
	private.TopicID, private.Elect, private.Former = a.now.ID, elect, a.now.stillMoving(private.Former)
	private.Reassigning = len(a.now.movingTo(replicas)) > 0
	fields := a.Planned
	fields.setAssignment(replicas)
	fields.ReassignmentPending = private.pending()
	if err == nil && a.wait {
		fields.ReassignmentPending = types.BoolValue(false)
	}
	return Result{Fields: fields, Private: private}
}

// reconcile gives the topic the wanted replicas in five steps:
//
//  1. cancel the reassignments of an earlier apply that are no longer wanted
//  2. wait for those of other tools
//  3. add partitions
//  4. reassign partitions
//  5. elect preferred leaders, also of the given partitions
//
// It returns the partitions whose election is pending.
func (a *applying) reconcile(ctx context.Context, elect []int32) ([]int32, error) {
	cancelled, err := a.cancelEarlier(ctx)
	elect = a.ifElecting(union(elect, cancelled))
	if err == nil {
		err = a.waitForOthers(ctx)
	}
	if err == nil {
		err = a.addPartitions(ctx)
	}
	if err != nil {
		return elect, err
	}
	moved, err := a.reassign(ctx)
	touched := union(elect, moved)
	var stopped *stoppedError
	switch {
	case errors.As(err, &stopped):
		return a.now.withoutPreferredLeader(a.ifElecting(touched)), err
	case !a.wait && len(moved) > 0:
		return a.ifElecting(touched), err
	}
	a.waitInSync(ctx, touched)
	elect, electErr := a.elect(ctx, a.ifElecting(touched))
	return elect, errors.Join(electErr, err)
}

// ifElecting returns the partitions, or none if elect_preferred_leaders is false.
func (a *applying) ifElecting(partitions []int32) []int32 {
	if !a.Planned.ElectPreferredLeaders.ValueBool() {
		return nil
	}
	return partitions
}

// cancelEarlier cancels reassignments of an earlier apply to replicas that are no longer wanted.
// Kafka 4.3 and 4.4 get stuck if a running reassignment is replaced. It returns the partitions,
// because their leader may have changed.
func (a *applying) cancelEarlier(ctx context.Context) ([]int32, error) {
	partitions := a.now.movedByEarlierApply(a.wanted, a.before)
	if len(partitions) == 0 {
		return nil, nil
	}
	moves := make([]reassign.Move, 0, len(partitions))
	for _, p := range partitions {
		moves = append(moves, reassign.Move{Partition: p, From: a.now.Moving[p].Former(), To: a.now.target[p], InFlight: true})
	}
	outcome, err := a.execute(ctx, reassign.Job{Moves: moves, CancelNow: true, KeepHealthy: !a.skips(checkUnhealthy)})
	return partitions, unfinished(err, describe(outcome))
}

// waitForOthers waits until no other tool moves partitions to other replicas than wanted.
func (a *applying) waitForOthers(ctx context.Context) error {
	partitions := a.now.movingElsewhere(a.wanted)
	err := a.pollUntilStable(ctx, func() bool { return len(a.now.movingElsewhere(a.wanted)) == 0 })
	return unfinished(err, "another tool is still moving partitions "+display.IDs(partitions))
}

// addPartitions adds partitions when nothing is being moved: during a reassignment they would get
// its number of replicas.
func (a *applying) addPartitions(ctx context.Context) error {
	if len(a.wanted) <= len(a.now.target) {
		return nil
	}
	if err := a.pollUntilStable(ctx, func() bool { return len(a.now.Moving) == 0 }); err != nil {
		moving := display.IDs(slices.Sorted(maps.Keys(a.now.Moving)))
		return unfinished(err, "partitions "+moving+" are still being moved, and partitions can be added only after that")
	}
	request := func() error { return requestPartitions(ctx, a.kafka, a.now, a.wanted, false) }
	if err := a.kafka.AwaitBrokers(ctx, request); err != nil {
		return err
	}
	err := a.poll(ctx, func() bool { return len(a.now.target) >= len(a.wanted) })
	return unfinished(err, "the brokers do not list the new partitions yet")
}

// requestPartitions adds the partitions that the topic lacks, or only validates the request. Kafka
// expects as many replicas as one of the existing partitions has, and does not say which: if these
// differ, each number is tried.
func requestPartitions(ctx context.Context, kafka Kafka, s snapshot, wanted placement.Assignment, validateOnly bool) error {
	if len(wanted) <= len(s.replicas) {
		return nil
	}
	var first error
	for _, count := range replicaCounts(s.replicas) {
		replicas := newReplicas(s, wanted, count, kafka.CordonedBrokers(ctx)...)
		err := kafka.AddPartitions(ctx, kafkaapi.NewPartitions{Topic: s.Name, Count: int32(len(wanted)), Replicas: replicas}, validateOnly)
		if err == nil || !errors.Is(err, kafkaapi.ErrInvalidReplicas) {
			return err
		}
		if first == nil {
			first = err
		}
	}
	return first
}

// newReplicas returns count replicas for each new partition: the first ones of those that are
// wanted, filled up with other brokers if there are too few. A reassignment then corrects the
// number. If a plan is made in between, it leads to the same replicas.
func newReplicas(s snapshot, wanted placement.Assignment, count int, cordoned ...int32) [][]int32 {
	added := wanted[len(s.replicas):].Clone()
	if slices.ContainsFunc(added, func(replicas []int32) bool { return len(replicas) < count }) {
		more, err := computeReplicas(s.Name, declaration{replicationFactor: count}, wanted, s.brokers, cordoned...)
		for i := range added {
			switch {
			case len(added[i]) >= count:
			case err == nil:
				added[i] = more[len(s.replicas)+i]
			default: // the live brokers are too few, and the reassignment removes the others again
				added[i] = slices.Concat(added[i], placement.Added(slices.Concat(added[i], cordoned), union(slices.Concat(s.replicas...), nil)))
			}
		}
	}
	for i, replicas := range added {
		added[i] = replicas[:min(count, len(replicas))]
	}
	return added
}

// replicaCounts returns the numbers of replicas that partitions have, that of partition 0 first.
func replicaCounts(replicas placement.Assignment) []int {
	counts := map[int]bool{}
	for _, list := range replicas {
		counts[len(list)] = true
	}
	first := len(replicas.Replicas(0))
	delete(counts, first)
	return append([]int{first}, slices.Sorted(maps.Keys(counts))...)
}

// reassign has the executor move partitions and remove the throttle that earlier applies left. It
// returns the partitions that were moved or are being moved. The error is a *stoppedError if the
// executor gave up, a reassign.RejectedError if reassignments could not be started, or both.
func (a *applying) reassign(ctx context.Context) ([]int32, error) {
	moves := a.now.movesTo(a.wanted, a.before, a.Private.Former)
	for i, move := range moves {
		moves[i].IsForeign = a.isForeign(move)
	}

	outcome, err := a.execute(ctx, reassign.Job{
		Moves:          moves,
		OnInterruption: reassign.Interruption(a.Planned.OnInterruption.ValueString()),
		Detach:         !a.wait,
		Creates:        !a.hasReplicas(),
		AnyDisk:        a.skips(checkDiskSpace),
		AnyHealth:      a.skips(checkUnhealthy),
		AnyBroker:      a.skips(checkOfflineBroker),
	})
	if len(moves) > 0 {
		a.run.ApplyFacts().Expire() // they may have the former replicas
	}
	a.Private.Unthrottle, a.Private.Former = false, map[int32][]int32{}
	for _, move := range moves {
		if slices.Contains(outcome.InFlight, move.Partition) && !move.IsForeign {
			a.Private.Former[move.Partition] = move.From
		}
	}
	if err != nil {
		err = &stoppedError{cause: err, state: describe(outcome)}
	}
	if len(outcome.Rejected) > 0 {
		err = errors.Join(err, withSkipAdvice(outcome.Rejected))
	}
	return union(outcome.Done, outcome.InFlight), err
}

// execute runs a job of the executor, and takes over the throttle that is left, the executor's last read
// of the topic, and the reassignments that Kafka accepted after it.
func (a *applying) execute(ctx context.Context, job reassign.Job) (reassign.Outcome, error) {
	job.Topic, job.TopicID, job.Throttle = a.Topic, a.now.ID, a.Private.Throttle
	job.Declared = a.Private.Declared
	outcome, err := a.run.Executor.Run(ctx, job)
	a.diags.Append(throttleWarnings(a.Topic, outcome.Warnings)...)
	a.diags.Append(runstate.DiskWarnings(outcome)...)
	a.Private.Throttle = outcome.Throttle
	if next, readErr := newSnapshot(outcome.TopicState, a.now.brokers, a.now.registered); readErr == nil && next.Name != "" {
		a.now = next
	}
	for _, p := range outcome.InFlight {
		if !a.now.isMoving(p) && int(p) < len(a.now.target) {
			a.now.Moving[p], a.now.target[p] = kafkaapi.Reassignment{Replicas: a.wanted[p]}, a.wanted[p]
		}
	}
	return outcome, err
}

// Unthrottle removes the throttle that earlier applies left on a topic. Rates that running reassignments need stay,
// with a warning that says how to remove them.
func (p *Part) Unthrottle(ctx context.Context, topic string, private Private) diag.Diagnostics {
	if p.kafka == nil {
		return nil
	}
	outcome, err := p.run.Executor.Run(ctx, reassign.Job{Topic: topic, TopicID: private.TopicID, Throttle: private.Throttle})
	var gone *reassign.GoneError
	if err != nil && !errors.As(err, &gone) {
		outcome.Warnings = append(outcome.Warnings, "It was not removed: "+explain(err))
	}
	return throttleWarnings(topic, outcome.Warnings)
}

func throttleWarnings(topic string, texts []string) (diags diag.Diagnostics) {
	for _, text := range texts {
		diags.AddWarning(fmt.Sprintf("Replication throttle of topic %q", topic), text)
	}
	return diags
}

const (
	// inSyncTimeout is how long replicas may need to be in sync after their reassignment.
	inSyncTimeout = 10 * time.Second
	// electionTimeout is how long brokers may need to show an elected leader.
	electionTimeout = 5 * time.Second
)

// waitInSync warns if replicas are not in sync some time after their reassignment.
func (a *applying) waitInSync(ctx context.Context, partitions []int32) {
	ctx, cancel := context.WithTimeout(ctx, inSyncTimeout)
	defer cancel()
	if err := a.poll(ctx, func() bool { return len(a.now.notInSync(a.wanted, partitions)) == 0 }); err != nil {
		a.diags.AddWarning(fmt.Sprintf("Replicas of topic %q are not in sync", a.Topic),
			fmt.Sprintf("The replicas are as declared, but some of partitions %s are not in sync yet. If this persists, check the logs of their brokers.",
				display.IDs(a.now.notInSync(a.wanted, partitions))))
	}
}

// elect elects the preferred leader of those partitions that have another one. It returns the
// partitions whose election is pending, because the request has failed or the provider has held it back.
func (a *applying) elect(ctx context.Context, partitions []int32) ([]int32, error) {
	partitions = a.now.withoutPreferredLeader(partitions)
	if len(partitions) == 0 {
		return nil, nil
	}
	elections, err := a.run.Executor.Elect(ctx, a.now.elections(partitions), nil)
	if _, answered := errors.AsType[*kafkaapi.Error](err); !answered && errors.Is(err, kafkaapi.ErrUnsupported) {
		a.diags.AddWarning(fmt.Sprintf("Leaders of topic %q were not elected", a.Topic),
			"The replicas are as declared, but this cluster does not support ElectLeaders, which Kafka has since version 2.2. Set elect_preferred_leaders = false.")
		return nil, nil
	}

	var pending []int32
	for _, rejected := range slices.Concat(elections.Rejected, elections.Unknown) {
		next := "Kafka elects the preferred leader when it can."
		if errors.Is(rejected.Err, reassign.ErrOutOfSync) {
			pending, next = append(pending, rejected.Partition), "Apply again when that replica is in sync."
		}
		a.diags.AddWarning(fmt.Sprintf("No preferred leader for partition %d of topic %q", rejected.Partition, a.Topic),
			diagnostics.Explain(rejected.Err, "The replicas are as declared. "+next))
	}

	elected := elections.Elected[a.Topic]
	if err = withHeld(err, elections.Held); err != nil {
		return placement.Added(elected, partitions), err
	}
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	if err := a.poll(ctx, func() bool { return len(a.now.withoutPreferredLeader(elected)) == 0 }); err != nil {
		tflog.Info(ctx, "brokers do not show the elected leaders yet", map[string]any{"topic": a.Topic, "error": err.Error()})
	}
	return pending, nil
}

// poll reads the topic into a.now until done returns true. All topics of the apply share the reads.
func (a *applying) poll(ctx context.Context, done func() bool) error {
	if done() {
		return nil
	}
	_, err := a.run.Executor.Run(ctx, reassign.Job{Topic: a.Topic, TopicID: a.now.ID, Until: func(state kafkaapi.TopicState) (bool, error) {
		next, err := newSnapshot(state, a.now.brokers, a.now.registered)
		if err != nil {
			return false, nil //nolint:nilerr // the description is incomplete, and the next one may be complete
		}
		a.now = next
		return done(), nil
	}})
	return err
}

// pollUntilStable is poll for the end of reassignments: two reads in a row must agree, see confirm.
func (a *applying) pollUntilStable(ctx context.Context, done func() bool) error {
	if done() {
		return nil
	}
	var earlier snapshot
	return a.poll(ctx, func() bool {
		agree := earlier.agrees(a.now)
		earlier = a.now
		return agree && done()
	})
}
