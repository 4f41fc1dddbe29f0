// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	failureSummary  = "Cannot balance the cluster"
	throttleSummary = "Replication throttle of the balance"

	// maxRounds limits how often one apply moves replicas. One round is enough unless partitions were moving before, or
	// other resources have changed topics meanwhile. A round that waits for the resource of a topic does not count,
	// because Terraform starts only a few resources at a time.
	maxRounds = 3
)

// applying is one create or update.
type applying struct {
	run            *runstate.Run
	kafka          Kafka
	goal           goal
	onInterruption reassign.Interruption
	bound          bound
	// isTriggered: write_rate_trigger has a new value.
	isTriggered bool

	// earlier has the rates, the reassignments and the notes that this or an earlier apply has left.
	earlier
	// hasSeenOthers: another tool or resource has been moving a partition, so unknown rates may be its own.
	hasSeenOthers bool
	// doubts are those of the last reading, so that the apply waits only once for a list that stays in doubt.
	doubts doubts
	// reviewed is the finding of the last reading, if the apply has succeeded.
	reviewed *reviewed
	// copied are the bytes of the moves so far, and moved has their topics.
	copied int64
	moved  map[string]bool
	// keepsRacks: a round has left all partitions on as many racks, so the plan may not have announced fewer.
	keepsRacks bool
	// cutBy says why the bound has kept the apply from a part of the work, if it has.
	cutBy string
	// storedRates are read once, before the first copy.
	storedRates overview.Traffic
	diags       diag.Diagnostics
}

// balance moves replicas until the goal, max_bytes or the bound is reached, and then elects the leaders. A new trigger
// comes last. It decides again after each round, so its last reading shows what is left.
func (a *applying) balance(ctx context.Context) {
	w := a.decide(ctx)
	if w != nil && (w.isPending() || a.isTriggered) && isDenied(ctx, a.kafka) {
		a.diags.AddError(failureSummary, deniedText+" "+runstate.NothingWritten+" Grant it, or connect as another principal.")
		return
	}

	if w != nil && len(w.cancellations) > 0 {
		if a.runJobs(ctx, w.cancelJobs()); a.diags.HasError() {
			return
		}
		w = a.decide(ctx)
	}

	for round := 0; w != nil && round < maxRounds; {
		part := a.nextPart(w)
		if part == nil {
			break
		}
		if !part.followsTopic() {
			round++
		}

		a.run.ApplyFacts().AskSilentBrokers()
		a.run.ApplyFacts().Expire() // the facts may still have the replicas from before the last round
		part.findInterimLists(ctx, a.run.ApplyFacts().Recent())
		if a.diags.Append(a.obstacles(ctx, part)...); a.diags.HasError() {
			break
		}
		if a.move(ctx, a.withRates(ctx, part)); ctx.Err() != nil && a.diags.HasError() {
			return
		}
		w = a.decide(ctx)
	}
	if w == nil {
		return
	}

	// After a failed move, the other partitions still get their leaders.
	if a.elect(ctx, w); a.diags.HasError() {
		return
	}

	var report diag.Diagnostic
	if a.isTriggered {
		t := a.trigger(ctx, w)
		if err := ctx.Err(); err != nil && !a.diags.HasError() {
			a.diags.AddError(failureSummary, "The apply has ended during the work for write_rate_trigger, so that value is not used up. "+explain(err))
		}
		if a.diags.HasError() {
			return
		}
		w, report = t.last, t.report()
	}

	a.warnOfRest(w)
	a.diags.Append(report)
	a.reviewed = newReviewed(w.cluster)
	a.reviewed.Bytes = w.bytesToCopy()
}

// private returns the private state after the apply. On a quiet cluster, the next refresh finds the same, so a check for
// drift shows none.
func (a *applying) private() private {
	return private{Throttle: a.rates, Moving: a.moving, Reviewed: a.reviewed, Demotion: a.demotion}
}

// decide reads the cluster and returns all its work, or nil after an error.
func (a *applying) decide(ctx context.Context) *work {
	w, problem := a.readWork(ctx)
	a.diags.Append(problem)
	return w
}

// readWork is decide for a caller that may go on after an error.
func (a *applying) readWork(ctx context.Context) (*work, diag.Diagnostic) {
	c, err := a.readSettled(ctx)
	if err != nil {
		return nil, readFailure(err)
	}
	a.moving, a.hasSeenOthers = c.ownMoves(), a.hasSeenOthers || c.hasForeignMoves()

	w, err := decide(c, a.goal, a.rates)
	if err != nil {
		return nil, impossible(err)
	}
	a.demotion = w.presentNotes()
	return w, nil
}

// nextPart returns the work of the next round, or nil if there is none. The first round that copies data may take a
// part of the work. A later one takes all copies or none, so the plan's bytes are not used up for moves that it never had.
func (a *applying) nextPart(w *work) *work {
	if a.diags.HasError() || len(w.cancellations) > 0 {
		return nil
	}
	if w.bytesToCopy() > a.goal.MaxBytes-a.copied {
		return a.demotions(w)
	}
	if a.copied > 0 && w.bytesToCopy() > a.bound.mostBytes()-a.copied {
		a.cutBy = a.bound.exceededText()
		return a.demotions(w)
	}

	if a.keepsRacks && w.preview.FewerRacks > 0 {
		a.cutBy = "The next moves leave partitions on fewer racks, which a plan has to show first."
		return a.demotions(w)
	}
	a.keepsRacks = w.preview.FewerRacks == 0

	part, reason, err := a.bound.cut(w)
	if err != nil {
		a.diags.Append(impossible(err))
		return nil
	}
	// The first round waits for others in any case, because the plan may have announced that.
	part.skipsOthers = reason != "" && a.copied > 0
	if a.cutBy = reason; len(part.jobs())+len(part.waitJobs()) == 0 {
		return nil
	}
	return part
}

// demotions returns the work that takes the leaders from demoted brokers without a copy, or nil if there is none.
func (a *applying) demotions(w *work) *work {
	g := w.goal
	g.Scope = placement.DemoteOnly

	part, err := decide(w.cluster, g, w.rates)
	if err != nil {
		a.diags.Append(impossible(err))
		return nil
	}
	part.skipsOthers = true
	if len(part.moves) == 0 && !part.followsTopic() {
		return nil
	}
	return part
}

// obstacles returns the errors that a plan would have for the moves of a round. These can differ from the planned
// ones, so their risks stop the apply.
func (a *applying) obstacles(ctx context.Context, w *work) diag.Diagnostics {
	moves := w.movedPartitions(ctx)
	write := runstate.Write{Kind: runstate.ComputedMoves, Changes: w.risks(ctx, moves), Effect: a.effect()}
	return append(a.run.CheckDisks(w.diskCopies()), a.run.RecheckMoves(ctx, write, moves)...)
}

// effect says in a sentence what the earlier rounds have moved.
func (a *applying) effect() string {
	if len(a.moved) == 0 {
		return "The balance has moved nothing."
	}
	return fmt.Sprintf("The balance has moved partitions of %s, and copied %s.",
		display.TopicList(slices.Sorted(maps.Keys(a.moved))), display.Bytes(a.copied))
}

// move makes the moves of a round, and then waits for those of other tools and resources.
func (a *applying) move(ctx context.Context, w *work) {
	if a.await(ctx, w.countJobs()); a.diags.HasError() {
		return
	}

	a.demotion = w.notesDuringMoves()
	if a.submit(ctx, w); a.diags.HasError() {
		return
	}
	a.demotion = w.notesAfterMoves()

	a.await(ctx, w.waitJobs())
}

// submit runs the jobs of some work, and records what they have moved and left. It reports whether a move has begun.
func (a *applying) submit(ctx context.Context, w *work) (hasBegun bool) {
	results := a.runMoves(ctx, w.jobs(), w.rates)

	begun := results.begun()
	for p := range w.moves {
		if begun[p.id()] {
			a.copied += max(p.size, 0) * int64(len(w.copies(p)))
			a.moved[p.topic.Name] = true
		}
	}

	// A later round may never come, because of max_bytes or growing logs.
	if jobs := w.secondJobs(results); len(jobs) > 0 && ctx.Err() == nil {
		a.runMoves(ctx, jobs, nil)
	}
	return len(begun) > 0
}

// runMoves is runJobs that notes the moves and the rates which are left. given are the rates that the jobs are to remove.
func (a *applying) runMoves(ctx context.Context, jobs []reassign.Job, given throttle.Rates) outcomes {
	results := a.runJobs(ctx, jobs)
	results.addRunning(a.moving)
	a.rates = results.rates(a.rates, given)
	return results
}

// await runs jobs that change no topic, so it takes no lock.
func (a *applying) await(ctx context.Context, jobs []reassign.Job) {
	if len(jobs) == 0 {
		return
	}

	var results outcomes
	for i, started := range a.run.Executor.Start(ctx, jobs...) {
		results = append(results, awaitOutcome(jobs[i], started))
	}
	a.diags.Append(results.diagnostics()...)
}

// runJobs gives the jobs of all topics to the executor at once, and waits for them. It begins when no other resource
// of the apply is changing the replicas of these topics. If one has changed them since the reading, the executor
// rejects the moves, and the next round decides again.
func (a *applying) runJobs(ctx context.Context, jobs []reassign.Job) outcomes {
	results := make(outcomes, len(jobs))
	unlocks, err := a.lockTopics(ctx, jobs)
	if err != nil {
		for i, job := range jobs {
			results[i] = notStarted(job, err)
		}
		a.diags.Append(results.diagnostics()...)
		return results
	}

	for i, job := range jobs {
		jobs[i].OnInterruption, jobs[i].Creates, jobs[i].OnlyKnownRates = a.onInterruption, a.creates, a.hasSeenOthers
		jobs[i].SkipsOffline = true // the elections of all topics would wait for that broker
		a.run.MarkRebalanced(job.Topic)
	}

	var running sync.WaitGroup
	for i, started := range a.run.Executor.Start(ctx, jobs...) {
		running.Go(func() {
			defer unlocks[i]()
			results[i] = awaitOutcome(jobs[i], started)
		})
	}
	running.Wait()

	a.diags.Append(results.diagnostics()...)
	return results
}

// lockTopics takes the lock of each job's topic, or none after an error. Other resources hold one at a time.
func (a *applying) lockTopics(ctx context.Context, jobs []reassign.Job) (unlocks []func(), err error) {
	for _, job := range jobs {
		unlock, err := a.run.Begin(ctx, runstate.AssignmentKey(job.Topic))
		if err != nil {
			for _, unlock := range unlocks {
				unlock()
			}
			return nil, err
		}
		unlocks = append(unlocks, unlock)
	}
	return unlocks, nil
}

// elect makes the first replicas of partitions their leaders, and waits until all brokers show that. The work gets the
// new leaders.
func (a *applying) elect(ctx context.Context, w *work) {
	elections, err := a.run.Executor.Elect(ctx, w.elections(), nil)
	if failure := diagnostics.ExplainElections(elections.Held, err); failure != "" {
		a.diags.AddError(failureSummary, "Some leaders were not elected. "+display.Capitalize(failure))
	} else if elections.Count > 0 {
		a.kafka.AwaitPreferredLeaders(ctx, elections.Elected)
	}
	for p := range w.partitions {
		if slices.Contains(elections.Elected[p.topic.Name], p.Partition) {
			p.Leader = p.target[0]
		}
	}

	var reasons []string
	for _, rejected := range elections.Rejected {
		reasons = append(reasons, fmt.Sprintf("Partition %s: %s", rejected, display.Sentence(rejected.Err.Error())))
	}
	if len(reasons) > 0 {
		a.diags.AddWarning("Some leaders were not elected", firstOf(reasons)+"\n\nThe next apply tries again.")
	}
}

// warnOfRest warns if the cluster is not as declared. State says balanced = true until the next refresh, because
// Terraform accepts no other result than the planned one.
func (a *applying) warnOfRest(w *work) {
	if len(w.moves)+len(w.cancellations) == 0 {
		// No wait follows for a move that has begun during the last round.
		if shortfalls := slices.Concat(w.shortfalls, w.demotedLeaders(w.demotesAfterWait)); len(shortfalls) > 0 {
			a.diags.AddWarning(shortfallSummary, strings.Join(shortfalls, "\n\n"))
		}
		return
	}

	reason := cmp.Or(a.cutBy, "Topics, sizes or the free disk space have changed during the apply.")
	if w.bytesToCopy() > a.goal.MaxBytes-a.copied {
		reason = fmt.Sprintf("This apply has copied %s, and the next moves would exceed max_bytes.", display.Bytes(a.copied))
	}

	if w.preview.Replicas > 0 {
		reason += fmt.Sprintf(" The next plan has to copy %s in %s%s.",
			display.Bytes(w.bytesToCopy()), display.Count(w.preview.Replicas, "replica"), w.purposesText())
	}

	var notEmpty []int32
	for _, l := range w.loads() {
		if l.before.Replicas > 0 && slices.Contains(a.goal.toEmpty, l.id) {
			notEmpty = append(notEmpty, l.id)
		}
	}
	if len(notEmpty) > 0 {
		reason += fmt.Sprintf(" Replicas remain on %s.", brokerList(notEmpty))
	}
	paragraphs := append([]string{reason + " Apply again until the plan is empty."}, w.fullDisks()...)
	a.diags.AddWarning("The balance needs another apply", strings.Join(paragraphs, "\n\n"))
}
