// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const typeName = "kafka_cluster_balance"

var (
	_ resource.ResourceWithConfigure      = (*Resource)(nil)
	_ resource.ResourceWithIdentity       = (*Resource)(nil)
	_ resource.ResourceWithImportState    = (*Resource)(nil)
	_ resource.ResourceWithModifyPlan     = (*Resource)(nil)
	_ resource.ResourceWithValidateConfig = (*Resource)(nil)
)

// Resource is kafka_cluster_balance. The run is nil before the provider is configured.
type Resource struct {
	run *runstate.Run
	// simulated is nil in the provider.
	simulated Kafka
}

const privateKey = "balance"

// private is stored in private state. Its size depends on the brokers, and only during a move or a maintenance on the topics.
type private struct {
	// Throttle has the rates that an apply set and did not remove.
	Throttle throttle.Rates `json:"throttle,omitzero"`
	// Moving has the target of each reassignment that an apply has left running, by topic and partition.
	Moving map[string][]int32 `json:"moving,omitempty"`
	// Reviewed is the finding of the last refresh, or the last one of an apply that has succeeded after it.
	Reviewed *reviewed `json:"reviewed,omitempty"`
	// Demotion has the orders to restore when a broker is no longer demoted.
	Demotion demotion `json:"demotion,omitzero"`
}

// earlier returns the signs of the balance's own reassignments, and the notes of a demotion.
func (r *Resource) earlier(noted private, creates bool) earlier {
	return earlier{
		rates: noted.Throttle, moving: noted.Moving, demotion: noted.Demotion,
		throttle: r.run.Reassignment.ThrottleBytesPerSecond, creates: creates,
	}
}

// New returns a resource that is not configured.
func New() resource.Resource { return &Resource{} }

// Metadata sets the type name. The identity changes if the provider connects to another cluster.
func (r *Resource) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = typeName
	resp.ResourceBehavior.MutableIdentity = true
}

// Configure connects the resource to the cluster of the provider.
func (r *Resource) Configure(_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse) {
	r.run, _ = req.ProviderData.(*runstate.Run)
}

// ValidateConfig rejects invalid capacities and timeouts.
func (r *Resource) ValidateConfig(ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse) {
	var config model
	if resp.Diagnostics.Append(req.Config.Get(ctx, &config)...); resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(config.checkCapacity()...)
	resp.Diagnostics.Append(shared.CheckTimeouts(config.Timeouts)...)
}

// ModifyPlan reports the work of the apply and its problems. It changes no attribute: the default of balanced
// plans true.
func (r *Resource) ModifyPlan(ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse) {
	if req.Plan.Raw.IsNull() {
		return // a destroy changes nothing
	}

	var plan, state model
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	if !req.State.Raw.IsNull() {
		resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	}
	noted, diags := shared.ReadPrivate[private](ctx, req.Private, privateKey)
	resp.Diagnostics.Append(diags...)
	resp.Diagnostics.Append(r.run.ClaimBalance(shared.PlannedOwner(ctx, typeName, req, resp), plan.keep(), plan.closed())...)

	if req.State.Raw.IsNull() {
		noted = private{} // a replacement gets the private state of the former resource, and its apply does not
	}
	e := r.earlier(noted, req.State.Raw.IsNull())

	switch {
	case resp.Diagnostics.HasError():
	case !needsApply(plan, state):
		if refreshed := r.run.Plan().Balance.Load(); refreshed != nil {
			resp.Diagnostics.Append(refreshed.Shortfall...)
		}
	case r.run.Kafka == nil || !plan.isKnown(ctx):
		resp.Diagnostics.Append(r.unknownMoves(plan.hasNewTrigger(state))...)
	case r.run.ChecksRisks(): // otherwise the apply follows at once, and makes the same checks
		resp.Diagnostics.Append(r.review(ctx, plan.goal(), e, boundOf(noted, plan, state), plan.hasNewTrigger(state))...)
	}
}

// needsApply reports whether an apply has to look at the cluster. It does not if only the timeouts change. The
// state of a create is the zero value.
func needsApply(plan, state model) bool {
	return !state.Balanced.ValueBool() || !plan.hasGoalOf(state) || plan.hasNewTrigger(state)
}

// Create balances the cluster. After an error there is no state, so nothing is tainted: the next apply is the same
// create. It continues, and finds the throttle of this one at the topics.
func (r *Resource) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	var plan model
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Create, shared.CopyTimeout, &resp.Diagnostics)
	defer cancel()

	r.identify(limited, resp.Identity, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}

	a := r.newApplying(plan, model{}, r.earlier(private{}, true), bound{})
	a.balance(limited)
	if resp.Diagnostics.Append(a.diags...); resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, privateKey, a.private())...)
}

func (r *Resource) newApplying(plan, state model, e earlier, b bound) *applying {
	return &applying{
		run: r.run, kafka: r.kafka(), goal: plan.goal(), onInterruption: plan.onInterruption(), earlier: e, bound: b, moved: map[string]bool{},
		isTriggered: plan.hasNewTrigger(state),
	}
}

// Update balances the cluster. After an error, state keeps the former goal and trigger, and says that work is pending.
func (r *Resource) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	var plan, state model
	resp.Diagnostics.Append(req.Plan.Get(ctx, &plan)...)
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	resp.Diagnostics.Append(shared.ForgetOwner(ctx, resp.Private)...)
	noted, diags := shared.ReadPrivate[private](ctx, req.Private, privateKey)
	resp.Diagnostics.Append(diags...)
	limited, cancel := shared.WithTimeout(ctx, plan.Timeouts.Update, shared.CopyTimeout, &resp.Diagnostics)
	defer cancel()

	r.identify(limited, resp.Identity, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}

	if needsApply(plan, state) {
		a := r.newApplying(plan, state, r.earlier(noted, false), boundOf(noted, plan, state))
		a.balance(limited)
		noted = a.private()
		resp.Diagnostics.Append(a.diags...)
	}
	if resp.Diagnostics.HasError() {
		plan = state
		plan.Balanced = types.BoolValue(false)
	}

	ctx = context.WithoutCancel(ctx) // after an interrupt, the state must be stored too
	resp.Diagnostics.Append(resp.State.Set(ctx, plan)...)
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, privateKey, noted)...)
}

// Read sets balanced for the goal in state, and notes the bound of the next apply.
func (r *Resource) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var state model
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	noted, diags := shared.ReadPrivate[private](ctx, req.Private, privateKey)
	resp.Diagnostics.Append(diags...)

	r.identify(ctx, resp.Identity, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}

	snapshot, err := overview.Read(ctx, r.kafka())
	var c *cluster
	if err == nil {
		c, err = readRest(ctx, r.kafka(), snapshot, state.goal(), r.earlier(noted, false))
	}
	if err != nil {
		resp.Diagnostics.Append(readFailure(err))
		return
	}
	noted.Moving, noted.Reviewed = c.ownMoves(), newReviewed(c)

	// The plan reports an impossible goal, because the configuration may have corrected it.
	w, err := decide(c, state.goal(), noted.Throttle)
	isBalanced := err == nil && !w.isPending()
	if err == nil {
		noted.Reviewed.Bytes, noted.Demotion = w.bytesToCopy(), w.presentNotes()
	}

	refreshed := &runstate.RefreshedBalance{Snapshot: snapshot}
	if isBalanced && len(w.shortfalls) > 0 {
		refreshed.Shortfall.Append(w.summary(conditions{}))
	}
	r.run.Plan().Balance.Store(refreshed)

	resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root(attrBalanced), isBalanced)...)
	resp.Diagnostics.Append(shared.WritePrivate(ctx, resp.Private, privateKey, noted)...)
}

// identify sets the identity to the ID of the cluster.
func (r *Resource) identify(ctx context.Context, identity *tfsdk.ResourceIdentity, diags *diag.Diagnostics) {
	id, err := r.clusterID(ctx)
	if err != nil {
		diags.Append(readFailure(err))
		return
	}
	diags.Append(identity.SetAttribute(ctx, path.Root(attrClusterID), id)...)
}

func (r *Resource) clusterID(ctx context.Context) (string, error) {
	if err := r.run.Connected(); err != nil {
		return "", err
	}
	cluster, err := r.kafka().Cluster(ctx)
	return cluster.ID, err
}

// ImportState rejects an import. Kafka does not store the goal, so there is nothing to read.
func (r *Resource) ImportState(_ context.Context, _ resource.ImportStateRequest, resp *resource.ImportStateResponse) {
	resp.Diagnostics.AddError("The balance needs no import", fmt.Sprintf(
		"%s has no object in Kafka. Remove the import and apply. "+
			"On a balanced cluster, that changes nothing, unless write_rate_trigger has a value.", typeName))
}

// Delete changes nothing in Kafka. It names the throttle rates that an interrupted apply has left.
func (r *Resource) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	noted, diags := shared.ReadPrivate[private](ctx, req.Private, privateKey)
	resp.Diagnostics.Append(diags...)

	if commands := noted.Throttle.RemoveCommands(); len(commands) > 0 {
		resp.Diagnostics.AddWarning(throttleSummary, "An earlier apply did not remove its throttle, and a destroy changes "+
			"nothing in Kafka. When no reassignment needs the rates, run:\n\n  "+strings.Join(commands, "\n  "))
	}
}
