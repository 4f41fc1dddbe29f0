// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// outcome is how the job of one topic ended.
type outcome struct {
	reassign.Outcome
	job reassign.Job
	err error
}

// awaitOutcome waits until the executor has ended a job.
func awaitOutcome(job reassign.Job, started reassign.Started) outcome {
	result, err := started.Wait()
	return outcome{Outcome: result, job: job, err: err}
}

// notStarted returns the outcome of a job that the executor never got.
func notStarted(job reassign.Job, err error) outcome {
	o := outcome{Throttle: job.Throttle, job: job, err: err}
	for _, move := range job.Moves {
		if move.InFlight {
			o.InFlight = append(o.InFlight, move.Partition)
		} else {
			o.Waiting = append(o.Waiting, move.Partition)
		}
	}
	return o
}

// problems returns why the job failed, except for an interruption. A topic that was deleted or moved meanwhile is no
// problem, and neither is a disk that has become too full for an optional move: the next round starts from the
// cluster as it is then.
func (o outcome) problems() (texts []string) {
	add := func(text string) {
		texts = append(texts, fmt.Sprintf("Topic %q: %s", o.job.Topic, display.Sentence(text)))
	}

	if _, isGone := errors.AsType[*reassign.GoneError](o.err); isGone {
		return nil
	}
	if stalled, isStalled := errors.AsType[*reassign.StalledError](o.err); isStalled {
		add(reassign.StopText(o.err) + stallAdvice(stalled))
	} else if o.err != nil && diagnostics.Interruption(o.err) == "" {
		add(explain(o.err))
	}

	rejected := maps.Clone(o.Rejected)
	maps.DeleteFunc(rejected, func(p int32, err error) bool {
		obstacle, isObstacle := errors.AsType[*reassign.ObstacleError](err)
		lacksSpace := isObstacle && obstacle.Check == reassign.CheckDiskSpace && o.job.Optional[p]
		return lacksSpace || errors.Is(err, reassign.ErrMoved) || errors.Is(err, kafkaapi.ErrUnknownTopic)
	})
	if len(rejected) > 0 {
		add(rejected.Error() + ". " + diagnostics.Remedy(rejected))
	}

	if len(o.Kept) > 0 {
		add(display.Capitalize((&reassign.NotCancelledError{Reasons: o.Kept}).Error()))
	}
	return texts
}

// stallAdvice returns the sentences that the balance adds to the reason of a stall, each after a blank.
func stallAdvice(stalled *reassign.StalledError) string {
	if stalled.IsStarved {
		return ""
	}
	return " If a broker is down or has a failed disk, repair it and bring it back. " +
		"If it is gone for good, stop it and add it to brokers_to_empty."
}

// outcomes are those of all jobs of a round.
type outcomes []outcome

// rates returns the throttle rates that are left: those of noted that the jobs were not given, and those that they
// did not remove. It returns nil if there are none.
func (all outcomes) rates(noted, given throttle.Rates) throttle.Rates {
	left := throttle.Rates{}
	for id, rates := range noted {
		if _, wasGiven := given[id]; !wasGiven {
			left[id] = rates
		}
	}
	for _, o := range all {
		maps.Copy(left, o.Throttle)
	}

	if len(left) == 0 {
		return nil
	}
	return left
}

// begun returns the partitions whose moves were submitted.
func (all outcomes) begun() map[overview.PartitionID]bool {
	begun := map[overview.PartitionID]bool{}
	for _, o := range all {
		for _, p := range slices.Concat(o.Done, o.InFlight, o.Restored) {
			begun[overview.PartitionID{Topic: o.job.Topic, Number: p}] = true
		}
	}
	return begun
}

// addRunning adds the targets of the reassignments that go on in Kafka.
func (all outcomes) addRunning(moving map[string][]int32) {
	for _, o := range all {
		for _, move := range o.job.Moves {
			if slices.Contains(o.InFlight, move.Partition) {
				moving[overview.PartitionID{Topic: o.job.Topic, Number: move.Partition}.String()] = move.To
			}
		}
	}
}

// diagnostics returns the warnings about disks, and at most one other warning and one error for all topics.
func (all outcomes) diagnostics() (diags diag.Diagnostics) {
	var warnings, problems []string
	interruption := ""
	for _, o := range all {
		warnings = append(warnings, o.Warnings...)
		problems = append(problems, o.problems()...)
		diags.Append(runstate.DiskWarnings(o.Outcome)...)

		if diagnostics.Interruption(o.err) != "" {
			interruption = reassign.StopText(o.err) + " "
		}
	}

	if len(warnings) > 0 {
		diags.AddWarning(throttleSummary, strings.Join(warnings, "\n\n")) // each may have a command to run
	}
	switch {
	case len(problems) > 0:
		diags.AddError(failureSummary, firstOf(problems)+all.rateAdvice()+"\n\n"+interruption+all.progress())
	case interruption != "":
		diags.AddError(failureSummary, interruption+all.progress())
	}
	return diags
}

// rateAdvice returns the paragraph for a first apply whose copies starve, or "". It names the brokers of all topics,
// because a copy with another rate on one of them counts as that of another tool.
func (all outcomes) rateAdvice() string {
	starves := slices.ContainsFunc(all, func(o outcome) bool {
		stalled, isStalled := errors.AsType[*reassign.StalledError](o.err)
		return isStalled && stalled.IsStarved && o.job.Creates
	})
	rates := all.rates(nil, nil)
	if !starves || rates == nil {
		return ""
	}
	return fmt.Sprintf("\n\nThe balance has no state yet, and recognizes its running copies only by their rate. So also run this "+
		"for each of brokers %s, with the new throttle_bytes_per_second as RATE:\n\n"+
		"  kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type brokers --entity-name ID "+
		"--add-config leader.replication.throttled.rate=RATE,follower.replication.throttled.rate=RATE", display.IDs(slices.Sorted(maps.Keys(rates))))
}

// progress counts the partitions of each stage.
func (all outcomes) progress() string {
	var done, inFlight, restored, waiting int
	for _, o := range all {
		done += len(o.Done)
		inFlight += len(o.InFlight)
		restored += len(o.Restored)
		waiting += len(o.Waiting) + len(o.Rejected)
	}

	parts := []string{fmt.Sprintf("%d done", done)}
	if inFlight > 0 {
		parts = append(parts, fmt.Sprintf("%d still being moved by Kafka", inFlight))
	}
	if restored > 0 {
		parts = append(parts, fmt.Sprintf("%d cancelled and back on the previous replicas", restored))
	}
	if waiting > 0 {
		parts = append(parts, fmt.Sprintf("%d not started", waiting))
	}

	text := "Partitions: " + strings.Join(parts, ", ") + ". The next apply continues"
	if slices.ContainsFunc(all, func(o outcome) bool { return o.Throttle != nil }) {
		text += ", and removes the throttle"
	}
	return text + "."
}

// firstOf returns the first texts as paragraphs, and counts the others.
func firstOf(texts []string) string {
	const shown = 10

	text := strings.Join(texts[:min(len(texts), shown)], "\n\n")
	if more := len(texts) - shown; more > 0 {
		text += fmt.Sprintf("\n\nThere are %d more like these.", more)
	}
	return text
}
