// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	failureSummary  = "Cannot balance the cluster"
	throttleSummary = "Replication throttle of the balance"

	// maxRounds limits how often one apply moves replicas. One round is enough unless partitions were moving before, or
	// other resources have changed topics meanwhile.
	maxRounds = 3
	// maxElections is how many partitions one request elects. KRaft writes at most 10,000 records for a request.
	maxElections = 1000
)

// applying is one create or update.
type applying struct {
	run            *runstate.Run
	kafka          Kafka
	goal           goal
	onInterruption reassign.Interruption
	// creates: there is no state, so an interrupted apply before this one has noted no rates.
	creates bool

	// rates are the throttle rates that this or an earlier apply has set and not removed.
	rates throttle.Rates
	// copied are the bytes of the moves so far.
	copied int64
	diags  diag.Diagnostics
}

// balance moves replicas until the goal or max_bytes is reached, and then elects the leaders. It decides again
// after each round, so its last reading shows what is left.
func (a *applying) balance(ctx context.Context) {
	w := a.decide(ctx)
	if w != nil && w.isPending() && isDenied(ctx, a.kafka) {
		a.diags.AddError(failureSummary, deniedText+" Nothing was written. Grant it, or connect as another principal.")
		return
	}

	for round := 0; w != nil && round < maxRounds && a.mayMove(ctx, w); round++ {
		if a.move(ctx, w); ctx.Err() != nil && a.diags.HasError() {
			return
		}
		w = a.decide(ctx)
	}
	if w == nil {
		return
	}

	// After a failed move, the other partitions still get their leaders.
	if a.elect(ctx, w.elections()); !a.diags.HasError() {
		a.warnOfRest(w)
	}
}

// decide reads the cluster and returns the work, or nil after an error.
func (a *applying) decide(ctx context.Context) *work {
	c, err := readSettled(ctx, a.kafka, a.goal.keep)
	if err != nil {
		a.diags.Append(readFailure(err))
		return nil
	}

	w, err := decide(c, a.goal, a.rates)
	if err != nil {
		a.diags.Append(impossible(err))
		return nil
	}
	return w
}

// mayMove reports whether a round has moves that are within max_bytes, and that a plan would accept. The moves can
// differ from those of the plan, so fail_on_risks holds for them as well.
func (a *applying) mayMove(ctx context.Context, w *work) bool {
	if a.diags.HasError() || len(w.jobs()) == 0 || w.bytesToCopy() > a.goal.MaxBytes-a.copied {
		return false
	}

	a.diags.Append(w.fullDisks()...)
	for _, finding := range w.risks(ctx, a.run) {
		if a.run.Risks.Fails(finding) {
			a.diags.AddError(finding.Summary, finding.Detail+
				"\n\nfail_on_risks stops the moves that this apply has computed. Plan again.\n\nRisk: "+finding.ID())
		}
	}
	return !a.diags.HasError()
}

// move gives the jobs of all topics to the executor at once, and waits for them.
func (a *applying) move(ctx context.Context, w *work) {
	jobs := w.jobs()
	results := make(outcomes, len(jobs))

	var running sync.WaitGroup
	for i, job := range jobs {
		job.OnInterruption, job.Creates = a.onInterruption, a.creates
		running.Go(func() { results[i] = a.execute(ctx, job) })
	}
	running.Wait()

	a.copied += w.bytesToCopy()
	a.rates = results.rates(a.rates, w.rates)
	a.diags.Append(results.diagnostics()...)
}

// execute runs the job of a topic when no other resource of the apply is changing its replicas. If one has changed
// them since the reading, the executor rejects the moves, and the next round decides again.
func (a *applying) execute(ctx context.Context, job reassign.Job) outcome {
	end, err := a.run.Begin(ctx, runstate.AssignmentKey(job.Topic))
	if err != nil {
		return notStarted(job, err)
	}
	defer end()

	a.run.MarkRebalanced(job.Topic)
	result, err := a.run.Executor.Run(ctx, job)
	return outcome{Outcome: result, topic: job.Topic, err: err}
}

// elect makes the first replicas of partitions their leaders, and waits until all brokers show that.
func (a *applying) elect(ctx context.Context, partitions kafkaapi.TopicPartitions) {
	elected := kafkaapi.TopicPartitions{}
	var reasons []string

	for _, batch := range batchesOf(partitions) {
		rejected, err := a.kafka.ElectPreferredLeaders(ctx, batch)
		if err != nil {
			a.diags.AddError(failureSummary, "The leaders were not elected. "+explain(err))
			return
		}

		for _, topic := range slices.Sorted(maps.Keys(batch)) {
			for _, p := range batch[topic] {
				if err := rejected[topic][p]; err == nil {
					elected[topic] = append(elected[topic], p)
				} else if !errors.Is(err, kafkaapi.ErrUnknownTopic) {
					reasons = append(reasons, fmt.Sprintf("Partition %s-%d: %s", topic, p, display.Sentence(err.Error())))
				}
			}
		}
	}

	if len(elected) > 0 {
		a.kafka.AwaitPreferredLeaders(ctx, elected)
	}
	if len(reasons) > 0 {
		a.diags.AddWarning("Some leaders were not elected", firstOf(reasons)+"\n\nThe next apply tries again.")
	}
}

// batchesOf splits partitions into requests.
func batchesOf(partitions kafkaapi.TopicPartitions) (batches []kafkaapi.TopicPartitions) {
	count := 0
	for _, topic := range slices.Sorted(maps.Keys(partitions)) {
		for _, p := range partitions[topic] {
			if count%maxElections == 0 {
				batches = append(batches, kafkaapi.TopicPartitions{})
			}
			last := batches[len(batches)-1]
			last[topic] = append(last[topic], p)
			count++
		}
	}
	return batches
}

// warnOfRest warns if the cluster is not as declared. State says balanced = true until the next refresh, because
// Terraform accepts no other result than the planned one.
func (a *applying) warnOfRest(w *work) {
	if len(w.moves) == 0 {
		if len(w.shortfalls) > 0 {
			a.diags.AddWarning(shortfallSummary, strings.Join(w.shortfalls, "\n\n"))
		}
		return
	}

	reason := "Topics or sizes have changed during the apply."
	if w.bytesToCopy() > a.goal.MaxBytes-a.copied {
		reason = fmt.Sprintf("This apply has copied %s, and the next moves would exceed max_bytes.", display.Bytes(a.copied))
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
	a.diags.AddWarning("The balance needs another apply", reason+" Apply again until the plan is empty.")
}
