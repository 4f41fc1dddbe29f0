// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// review returns the warning of a plan with changes, its risks and its errors.
func (r *Resource) review(ctx context.Context, g goal, e earlier, b bound, isTriggered bool) diag.Diagnostics {
	c, isRefreshed, err := r.readForPlan(ctx, g, e)
	if err != nil {
		return diag.Diagnostics{readFailure(err)}
	}

	w, err := decide(c, g, e.rates)
	var reason string
	if err == nil {
		w, reason, err = b.cut(w)
	}
	if err != nil {
		return diag.Diagnostics{impossible(err)}
	}
	if reason != "" {
		w.shortfalls = []string{"The last refresh found less work than there is now. Plan with a refresh to see all of it."}
	}

	w.findInterimLists(ctx, r.run.PlanFacts())
	facts := r.conditionsOf(ctx, w, isTriggered)
	facts.limit = b.text(g, e.creates, isRefreshed)
	diags := diag.Diagnostics{w.summary(facts)}
	diags.Append(r.run.CheckDisks(w.diskCopies())...)
	for _, change := range w.risks(ctx, w.movedPartitions(ctx)) {
		diags.Append(r.run.CheckRisks(ctx, change)...)
	}
	return diags
}

// readForPlan returns the cluster as the refresh has seen it, because that bounds the apply. Without a refresh, it
// reads the cluster.
func (r *Resource) readForPlan(ctx context.Context, g goal, e earlier) (c *cluster, isRefreshed bool, err error) {
	if refreshed := r.run.Plan().Balance.Load(); refreshed != nil {
		c, err = readRest(ctx, r.kafka(), refreshed.Snapshot, g, e)
		return c, true, err
	}
	c, err = readCluster(ctx, r.kafka(), g, e)
	return c, false, err
}

// conditionsOf reads the rates and the permission with which the work would be done.
func (r *Resource) conditionsOf(ctx context.Context, w *work, isTriggered bool) conditions {
	c := conditions{throttle: r.run.Reassignment.ThrottleBytesPerSecond, isThrottleUnknown: r.run.ThrottleUnknown, isTriggered: isTriggered}
	c.isDenied = (w.isPending() || isTriggered) && isDenied(ctx, r.kafka())

	if c.throttle > 0 && len(w.jobs()) > 0 {
		c.limits = throttle.ReadLimits(ctx, r.kafka(), w.wellBrokers(), c.throttle, w.earlierApply())
	}
	return c
}

// earlierApply returns the signs of an interrupted apply whose throttle rates the next one takes over.
func (w *work) earlierApply() (e throttle.EarlierApply) {
	if len(w.rates) > 0 {
		e.Noted = w.rates
	}

	resumed := map[int32]bool{}
	for p := range w.partitions {
		if w.resumes(p) {
			e.Moves = append(e.Moves, p.moveTo(p.target))
		}
		if w.resumes(p) || p.topic.hasLeftThrottle {
			for _, id := range p.Replicas {
				resumed[id] = true
			}
		}
	}
	e.Resumed = w.brokersWhere(func(b *broker) bool { return resumed[b.id] })
	return e
}

const deniedText = "Moving replicas and electing leaders needs ALTER on Cluster, which the principal of this provider lacks."

// isDenied reports whether the principal is known to lack ALTER on Cluster.
func isDenied(ctx context.Context, kafka Kafka) bool {
	may, err := kafka.MayAlterCluster(ctx)
	return err == nil && !may
}

// unknownMoves returns the warning of a plan that cannot compute the moves.
func (r *Resource) unknownMoves(isTriggered bool) (diags diag.Diagnostics) {
	reason := "An attribute of " + typeName + " is not known yet."
	if r.run.Kafka == nil {
		reason = r.run.Offline
	}

	detail := reason + " The apply may copy any amount of data up to max_bytes. To see the moves first, apply the resources " +
		"that the value depends on with -target, and plan again."
	if isTriggered {
		detail += "\n\n" + triggerText
	}
	diags.AddWarning("Moves of the balance are not known until the apply", detail)
	return diags
}

// impossible returns an error of the planner as a diagnostic.
func impossible(err error) diag.Diagnostic {
	const summary = "The declared balance is impossible"

	if _, ok := errors.AsType[*placement.MissingCapacityError](err); ok {
		return diag.NewAttributeErrorDiagnostic(path.Root(attrCapacity), summary, display.Sentence(err.Error()))
	}
	return diag.NewErrorDiagnostic(summary,
		display.Sentence(display.Capitalize(err.Error()))+" List fewer brokers in brokers_to_empty and cordoned, or add a broker.")
}

// movedPartitions returns the partitions that inherit the configs of other brokers, or nil if there are none.
func (w *work) movedPartitions(ctx context.Context) *riskcheck.Moves {
	byTopic, request := map[string][]risk.Move{}, runstate.PlanToken(ctx)
	for p := range w.partitions {
		for _, move := range w.judgedMoves(p) {
			move.Request, move.OfBalance = request, true
			byTopic[p.topic.Name] = append(byTopic[p.topic.Name], move)
		}
	}

	if len(byTopic) == 0 {
		return nil
	}
	return &riskcheck.Moves{ByTopic: byTopic}
}

// risks returns the moves, which may be nil, and the change of each topic that gets a copy, for the risk checks.
func (w *work) risks(ctx context.Context, moves *riskcheck.Moves) (changes []riskcheck.Change) {
	if moves != nil {
		changes = append(changes, moves) // first, because its check asks all brokers at the same time
	}

	for _, t := range w.topics {
		copied := slices.DeleteFunc(slices.Clone(t.partitions), func(p *partition) bool { return len(w.copies(p)) == 0 })
		if len(copied) == 0 {
			continue
		}

		fewest := slices.MinFunc(copied, func(a, b *partition) int { return len(a.Replicas) - len(b.Replicas) })
		count := risk.ReplicaCount{Topic: t.Name, Partition: fewest.Partition, Replicas: int64(len(fewest.Replicas))}
		change := &riskcheck.Replicas{Minimum: t.minInSync}
		change.Topic, change.Copied, change.Request = t.Name, []risk.ReplicaCount{count}, runstate.PlanToken(ctx)
		for _, p := range copied {
			change.Brokers = append(append(change.Brokers, p.Replicas...), w.copies(p)...)
		}
		if t.configsErr != nil { // the one warning of the plan names these topics
			change.NotRead, change.IsExplained = riskcheck.ReasonOf(t.configsErr, explain(t.configsErr)), true
		}
		changes = append(changes, change)
	}
	return changes
}
