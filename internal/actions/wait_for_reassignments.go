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
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// WaitForReassignments is kafka_wait_for_reassignments.
type WaitForReassignments struct{ base[waitConfig] }

var _ action.ActionWithModifyPlan = (*WaitForReassignments)(nil)

type waitConfig struct {
	Topics  []string     `tfsdk:"topics"`
	Until   types.String `tfsdk:"until"`
	Timeout types.String `tfsdk:"timeout"`
}

const (
	waitFailure = "Cannot wait for reassignments"

	untilReassigned = "reassigned"
	untilInSync     = "in_sync"
)

// NewWaitForReassignments returns an unconfigured kafka_wait_for_reassignments.
func NewWaitForReassignments() action.Action {
	return &WaitForReassignments{base[waitConfig]{
		typeName: "kafka_wait_for_reassignments", failure: waitFailure, do: waitForReassignments,
		lacks: func(ctx context.Context, kafka *kafkaapi.Client) bool {
			_, err := kafka.AllReassignments(ctx)
			return errors.Is(err, kafkaapi.ErrUnsupported)
		},
		unsupported: unsupported("ListPartitionReassignments", "Kafka 2.4 or later"),
	}}
}

// Schema returns the attributes.
func (*WaitForReassignments) Schema(_ context.Context, _ action.SchemaRequest, resp *action.SchemaResponse) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Waits until no partition is being reassigned, and shows the copied bytes, the rate and the time left.",
		Attributes: map[string]schema.Attribute{
			attrTopics: topicsAttribute("Names of the topics. Default: all topics."),
			"until": schema.StringAttribute{
				Optional: true,
				MarkdownDescription: "Condition that ends the wait. `reassigned`: no reassignment is in progress. " +
					"`in_sync`: in addition, all replicas are in sync. Default: `reassigned`.",
				Validators: []validator.String{shared.OneOf(untilReassigned, untilInSync)},
			},
			"timeout": schema.StringAttribute{
				Optional:            true,
				MarkdownDescription: "Maximum time to wait. A duration such as `30m` or `48h`. Default: `24h`.",
				Validators:          []validator.String{shared.Rule(checkTimeout)},
			},
		},
	}
}

func checkTimeout(at path.Path, text string) diag.Diagnostic {
	if d, err := time.ParseDuration(text); err == nil && d > 0 {
		return nil
	}
	return diag.NewAttributeErrorDiagnostic(at, "Invalid timeout", fmt.Sprintf("timeout is %q. Set a positive duration such as 30m.", text))
}

// ModifyPlan checks that the cluster lists reassignments, and that the named topics exist.
func (w *WaitForReassignments) ModifyPlan(ctx context.Context, req action.ModifyPlanRequest, resp *action.ModifyPlanResponse) {
	config, ok := w.beginPlan(ctx, req, resp)
	if !ok {
		return
	}

	resp.Diagnostics.Append(mayFail(config.check(ctx, w.run.Kafka))...)
}

// check returns an error for each named topic that cannot be described. It also validates values that were
// unknown to the schema's validators.
func (c waitConfig) check(ctx context.Context, kafka *kafkaapi.Client) (diags diag.Diagnostics) {
	if len(c.Topics) > 0 {
		_, diags = describeTopics(ctx, kafka, c.Topics, waitFailure)
	}
	if !c.Until.IsNull() {
		diags.Append(shared.OneOf(untilReassigned, untilInSync)(path.Root("until"), c.Until.ValueString()))
	}
	if !c.Timeout.IsNull() {
		diags.Append(checkTimeout(path.Root("timeout"), c.Timeout.ValueString()))
	}
	return diags
}

func (c waitConfig) timeout() time.Duration {
	if d, err := time.ParseDuration(c.Timeout.ValueString()); err == nil {
		return d
	}
	return shared.CopyTimeout
}

func waitForReassignments(ctx context.Context, run *runstate.Run, config waitConfig, p *progress) diag.Diagnostics {
	diags := config.check(ctx, run.Kafka)
	if diags.HasError() {
		return diags
	}

	w := &waiter{kafka: run.Kafka, topics: config.Topics, inSync: config.Until.ValueString() == untilInSync}
	limited, cancel := context.WithTimeout(ctx, config.timeout())
	defer cancel()

	switch last, err := w.wait(limited, p); {
	case err != nil && errors.Is(limited.Err(), context.DeadlineExceeded):
		diags.AddError(waitFailure, fmt.Sprintf("Timed out after %s. %s Nothing was cancelled. "+
			"Find the cause with terraform-provider-kafka status, or increase timeout.", config.timeout(), display.Sentence(last)))
	case err != nil:
		diags.AddError(waitFailure, diagnostics.Explain(err, ""))
	case w.inSync:
		diags.Append(w.warnOfHiddenTopics(ctx)...)
		p.report("No reassignment is in progress, and all replicas are in sync")
	default:
		p.report("No reassignment is in progress")
	}
	return diags
}

// waiter is the state of one wait.
type waiter struct {
	kafka *kafkaapi.Client
	// topics is nil for all topics.
	topics []string
	inSync bool

	meter overview.Meter
	// snapshot is the last one that was read without an error.
	snapshot overview.Snapshot
}

// wait polls until nothing is pending, and returns its last message. After the first reading it outlasts
// errors, because brokers and controllers may restart during a wait of hours.
func (w *waiter) wait(ctx context.Context, p *progress) (last string, err error) {
	last = "Reading the reassignments"
	p.report("%s", last)

	err = poll.Until(ctx, time.Second, 5*time.Second, func() (bool, error) {
		pending, err := w.pending(ctx)
		if err != nil {
			if w.snapshot.At.IsZero() || ctx.Err() != nil || errors.Is(err, kafkaapi.ErrNotAuthorized) {
				return false, err
			}
			pending = "Waiting: " + diagnostics.Reason(err, nil)
		}

		if pending != "" && pending != last {
			last = pending
			p.report("%s", last)
		}
		return pending == "", nil
	})
	return last, err
}

// pending describes the reassignments in progress. If there are none, replicas that should be in sync
// and are not are an error.
func (w *waiter) pending(ctx context.Context) (string, error) {
	s, err := overview.Read(ctx, w.kafka)
	if err != nil {
		return "", err
	}
	if s.MovingErr != nil {
		return "", s.MovingErr
	}
	maps.DeleteFunc(s.Moving, func(topic string, _ map[int32]kafkaapi.Reassignment) bool { return !w.selects(topic) })
	w.snapshot = s

	if moves, sum := w.meter.Measure(s); len(moves) > 0 {
		return sum.String() + downTargets(moves, s.LiveBrokers()), nil
	}
	if !w.inSync {
		return "", nil
	}

	// One broker is no proof: it may lag, and it lists a killed broker as in sync for some seconds.
	return "", w.kafka.CheckViews(ctx, w.checkInSync)
}

func (w *waiter) selects(topic string) bool {
	return w.topics == nil || slices.Contains(w.topics, topic)
}

// checkInSync returns an error that names the under-replicated partitions.
func (w *waiter) checkInSync(v kafkaapi.View) error {
	var names []string
	for _, p := range (overview.Snapshot{Topics: v.Topics}).UnderReplicated() {
		if w.selects(p.Topic) {
			names = append(names, fmt.Sprintf("%s-%d on %s", p.Topic, p.Partition, display.IDs(p.OutOfSync)))
		}
	}

	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("replicas of %s are not in sync: %s", display.Count(len(names), "partition"), display.Names(names))
}

// downTargets returns the end of a message about brokers that should get replicas and are down.
func downTargets(moves []overview.Move, live []int32) string {
	var down []int32
	for _, m := range moves {
		down = append(down, placement.Added(live, m.Adding)...)
	}

	if len(down) == 0 {
		return ""
	}
	slices.Sort(down)
	return fmt.Sprintf(". The target brokers %s are down", display.IDs(slices.Compact(down)))
}

func (w *waiter) warnOfHiddenTopics(ctx context.Context) (diags diag.Diagnostics) {
	if w.topics != nil {
		return nil
	}

	if err := w.kafka.CheckDescribesAllTopics(ctx, w.snapshot.UnlistedTopics()); err != nil {
		diags.AddWarning("Hidden topics may be out of sync",
			"The action checked only the replicas of topics that the principal may describe: "+diagnostics.Explain(err, ""))
	}
	return diags
}
