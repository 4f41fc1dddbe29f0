// SPDX-License-Identifier: MPL-2.0

package actions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/action"
	"github.com/hashicorp/terraform-plugin-framework/action/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// CancelReassignment is kafka_cancel_reassignment.
type CancelReassignment struct {
	base[cancelReassignmentConfig]
}

var _ action.ActionWithModifyPlan = (*CancelReassignment)(nil)

type cancelReassignmentConfig struct {
	Topics []string `tfsdk:"topics"`
}

const cancelReassignmentFailure = "Cannot cancel reassignments"

// NewCancelReassignment returns an unconfigured kafka_cancel_reassignment.
func NewCancelReassignment() action.Action {
	return &CancelReassignment{base[cancelReassignmentConfig]{
		typeName: "kafka_cancel_reassignment", failure: cancelReassignmentFailure, do: cancelReassignments,
		lacks:       func(_ context.Context, kafka *kafkaapi.Client) bool { return !kafka.Abilities().Reassigns },
		unsupported: unsupported("AlterPartitionReassignments", "Kafka 2.4 or later"),
	}}
}

// Schema returns the attributes.
func (*CancelReassignment) Schema(_ context.Context, _ action.SchemaRequest, resp *action.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Cancels partition reassignments in progress, like `kafka-reassign-partitions.sh --cancel`.",
		Attributes: map[string]schema.Attribute{
			attrTopics: topicsAttribute("Names of the topics. Default: all topics that the principal may describe."),
		},
	}
}

// ModifyPlan lists the reassignments that the action would cancel now.
func (c *CancelReassignment) ModifyPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) {
	config, ok := c.beginPlan(ctx, req, resp)
	if !ok {
		return
	}

	moving, problems := reassignmentsOf(ctx, c.run.Kafka, config.Topics)
	resp.Diagnostics.Append(mayFail(problems)...)

	var effects []string
	for _, topic := range slices.Sorted(maps.Keys(moving)) {
		for _, partition := range slices.Sorted(maps.Keys(moving[topic])) {
			r := moving[topic][partition]
			effects = append(effects, fmt.Sprintf("%s-%d stays on %s instead of %s",
				topic, partition, display.IDs(r.Former()), display.IDs(r.Target())))
		}
	}
	if len(effects) > 0 {
		resp.Diagnostics.AddWarning("Reassignments will be cancelled", fmt.Sprintf(
			"The action cancels the reassignments of %s in %s: %s. It also cancels those that start after this plan.",
			display.Count(len(effects), "partition"), display.Count(len(moving), "topic"), display.Names(effects)))
	}
}

const (
	// cancelTogether is how many topics are cancelled at the same time. Their requests are shared.
	cancelTogether = 10
	// cancelTimeout limits the cancellation for one topic, which usually takes a second.
	cancelTimeout = 30 * time.Second
)

// cancelReassignments cancels the reassignments of topics and removes their throttles. An interrupt
// leaves the topics that it has not begun as they are.
func cancelReassignments(ctx context.Context, run *runstate.Run, config cancelReassignmentConfig, p *progress) diag.Diagnostics {
	moving, diags := reassignmentsOf(ctx, run.Kafka, config.Topics)
	if diags.HasError() {
		return diags
	}
	if len(moving) == 0 {
		p.report("No reassignment is in progress")
		return diags
	}
	topics := slices.Sorted(maps.Keys(moving))
	p.report("Cancelling the reassignments of %s", display.Count(len(topics), "topic"))
	results, skipped := make([]diag.Diagnostics, len(topics)), make([]bool, len(topics))
	var cancelling errgroup.Group
	cancelling.SetLimit(cancelTogether)
	for i, topic := range topics {
		cancelling.Go(func() error {
			if skipped[i] = ctx.Err() != nil; !skipped[i] {
				results[i] = cancelTopic(ctx, run, topic, moving[topic], p)
			}
			return nil
		})
	}
	_ = cancelling.Wait() // the errors are in the diagnostics
	var left []string
	for i, topic := range topics {
		diags.Append(results[i]...)
		if skipped[i] {
			left = append(left, topic)
		}
	}
	if len(left) > 0 {
		diags.AddError(cancelReassignmentFailure, fmt.Sprintf("The action was interrupted after %d of %d topics. The reassignments of these topics continue: %s. Run the action again to cancel them.",
			len(topics)-len(left), len(topics), display.Names(left)))
	}
	return diags
}

// reassignmentsOf returns the reassignments in progress by topic and partition.
func reassignmentsOf(ctx context.Context, kafka *kafkaapi.Client, names []string) (map[string]map[int32]kafkaapi.Reassignment, diag.Diagnostics) {
	topics, diags := describeTopics(ctx, kafka, names, cancelReassignmentFailure)
	if diags.HasError() {
		return nil, diags
	}
	all, err := kafka.AllReassignments(ctx)
	if err != nil {
		diags.AddError(cancelReassignmentFailure, diagnostics.Explain(err, ""))
	}
	moving := map[string]map[int32]kafkaapi.Reassignment{}
	for _, t := range topics {
		if partitions := all[t.Name]; partitions != nil {
			moving[t.Name] = partitions
		}
	}
	return moving, diags
}

// cancelTopic cancels the reassignments of one topic and removes their throttle. It completes both
// after an interrupt: otherwise the throttle would stay.
func cancelTopic(ctx context.Context, run *runstate.Run, topic string, moving map[int32]kafkaapi.Reassignment, p *progress) diag.Diagnostics {
	ctx, end := context.WithTimeoutCause(context.WithoutCancel(ctx), cancelTimeout, fmt.Errorf("the brokers did not show the outcome within %s", cancelTimeout))
	defer end()
	job, rates := reassign.Job{Topic: topic, CancelNow: true}, throttle.Rates{}
	for partition, r := range moving {
		job.Moves = append(job.Moves, reassign.Move{Partition: partition, From: r.Former(), To: r.Target(), InFlight: true})
		for _, id := range r.Replicas {
			rates[id] = [2]int64{} // it may have a rate
		}
	}
	outcome, err := run.Executor.Run(ctx, job)
	var diags diag.Diagnostics
	if err != nil {
		remedy := ""
		if partly := new(reassign.NotCancelledError); errors.As(err, &partly) {
			remedy = "They continue in Kafka. Run the action again when this is corrected."
		}
		diags.AddError(fmt.Sprintf("Cannot cancel reassignments of topic %q", topic), diagnostics.Explain(err, remedy))
	}
	cancelled := slices.Sorted(slices.Values(slices.Concat(outcome.Restored, outcome.Done)))
	if len(cancelled) == 0 {
		return diags
	}
	p.report("Cancelled the reassignments of partitions %s of topic %q", display.IDs(cancelled), topic)
	// A job without reassignments removes the throttles that earlier ones have left: the throttled
	// replicas of the topic, and the rates of its brokers if they are the configured ones.
	outcome, err = run.Executor.Run(ctx, reassign.Job{Topic: topic, Throttle: rates})
	if err != nil {
		outcome.Warnings = append(outcome.Warnings, "The provider could not remove the replication throttle. "+diagnostics.Explain(err, ""))
	}
	for _, text := range outcome.Warnings {
		diags.AddWarning(fmt.Sprintf("Replication throttle of topic %q", topic), text)
	}
	return diags
}
