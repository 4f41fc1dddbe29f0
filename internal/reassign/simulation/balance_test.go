// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestBalanceKeepsItsInvariants(t *testing.T) {
	runSeeds(t, simulateBalance, "submissions", "elections", "interrupts", "copies above 90 %", "bounded applies",
		"applies after a broker joined", "moves while a broker is not well", "throttles of another tool", "cancellations",
		"ways out", "empty plans", "moves that end just before an apply", "balances that nothing limits", "triggers with rates",
		"followers that are behind", "copies behind a leaving replica")
}

// goal is the configuration of kafka_cluster_balance.
type goal struct {
	toEmpty, cordoned, demoted []int32
	keep                       []string
	// maxBytes and tolerance are not declared if they are 0.
	maxBytes  int64
	tolerance float64
	// trigger is not declared if it is 0.
	trigger int
}

func (g goal) values() acctest.Values {
	timeout := applyTimeout.String()
	values := acctest.Values{"timeouts": acctest.Values{"create": timeout, "update": timeout}}
	for name, ids := range map[string][]int32{"brokers_to_empty": g.toEmpty, "cordoned": g.cordoned, "demoted": g.demoted} {
		if len(ids) > 0 {
			values[name] = slices.Compact(slices.Sorted(slices.Values(ids)))
		}
	}

	if len(g.keep) > 0 {
		values["keep"] = g.keep
	}
	if g.maxBytes > 0 {
		values["max_bytes"] = g.maxBytes
	}
	if g.tolerance > 0 {
		values["tolerance"] = g.tolerance
	}
	if g.trigger > 0 {
		values["write_rate_trigger"] = fmt.Sprint(g.trigger)
	}
	return values
}

// copiesLike reports whether two goals differ at most in the demoted brokers and the trigger.
func (g goal) copiesLike(other goal) bool {
	g.demoted, g.trigger = other.demoted, other.trigger
	return fmt.Sprint(g.values()) == fmt.Sprint(other.values())
}

// operator runs Terraform with a balance.
type operator struct {
	*cluster
	dice
	t         *testing.T
	terraform *acctest.Terraform
	resource  *acctest.Resource

	settings       reassign.Settings
	onInterruption reassign.Interruption
	// goal is the configuration, applied the goal in state.
	goal, applied goal
	// lastApplies counts the applies with copies, from the first one that has not lowered the measure.
	lastApplies int
}

func newOperator(t *testing.T, d dice, c *cluster) *operator {
	t.Helper()
	o := &operator{cluster: c, dice: d, t: t, terraform: acctest.New(t, acctest.Values{})}
	o.terraform.NewServer = func() acctest.Server { return newServer(o.cluster, o.settings) }
	o.resource = o.terraform.Resource("kafka_cluster_balance")
	o.onInterruption = oneOf(d, reassign.Continue, reassign.Continue, reassign.Cancel)
	o.settings = reassign.Settings{
		ThrottleBytesPerSecond: oneOf[int64](d, 0, 50*mib),
		MaxMovesPerBroker:      oneOf(d, 1, 2, 5),
		StallTimeout:           d.seconds(40, 120),
	}
	return o
}

// simulateBalance runs a few applies while the goal and the cluster change. Then it applies until the plan is empty.
func simulateBalance(t *testing.T, d dice) *cluster {
	newCluster := newUnevenCluster
	if d.oneIn(10) {
		newCluster = newFineCluster
	}

	o := newOperator(t, d, newCluster(d))
	o.isTiered = len(o.partitions)%3 == 0
	for range 1 + d.IntN(3) {
		o.editGoal()
		o.runWithSurprises()

		o.pauseBetweenApplies(d.seconds(2, 90))
		if d.oneIn(2) {
			o.change(func() { o.surprise(d) })
			time.Sleep(d.seconds(10, 20))
		}
	}

	o.change(o.endFaults)
	o.finish()
	return o.cluster
}

func (o *operator) editGoal() {
	one := o.list(o.cluster, 1)
	switch o.IntN(12) {
	case 0, 1:
		o.goal.toEmpty = one
		if o.isTiered { // some partitions then lose all their replicas
			o.goal.toEmpty = slices.Clone(oneOf(o.dice, o.partitions...).replicas)
		}
	case 2:
		o.goal.toEmpty = o.downBrokers()
	case 3:
		o.goal.cordoned = one
	case 4, 5:
		o.goal.demoted = oneOf(o.dice, one, one, nil)
	case 6:
		o.goal.keep = []string{"topic-0"}
	case 7:
		o.goal.maxBytes = 300*mib + o.Int64N(500*mib)
	case 8:
		o.goal.tolerance = oneOf(o.dice, 0.02, 0.5, 1)
	case 9, 10:
		o.goal.trigger++
	}
}

// runWithSurprises plans and applies. The cluster may change in between, and the apply may meet faults or an interrupt.
func (o *operator) runWithSurprises() {
	plan, r := o.plan()
	if !hasChanges(plan) {
		return
	}

	if o.oneIn(2) {
		r.isUnchanged, r.isDrift = false, false
		o.change(func() { o.surprise(o.dice) })
		time.Sleep(o.seconds(10, 20))
	}

	if o.oneIn(4) {
		r.isUnchanged, r.isDrift = false, false
		o.endMoveOfOthers(o.dice)
	}

	interruptAfter := time.Duration(0)
	switch o.IntN(10) {
	case 0:
		interruptAfter = o.seconds(0, 20) + time.Duration(1+o.IntN(999))*time.Millisecond
	case 1:
		o.change(func() { o.addFaults(o.dice, 4) })
	case 2:
		o.change(func() {
			o.events, o.hasFaults = slices.Insert(o.events, 0, event{o.now.Add(o.seconds(1, 5)), o.loseTarget}), true
		})
	}
	o.applyPlan(plan, r, interruptAfter)
}

func hasChanges(plan *acctest.Plan) bool {
	return plan.Action == acctest.Create || plan.Action == acctest.Update
}

// plan refreshes and plans.
func (o *operator) plan() (*acctest.Plan, *review) {
	r := o.newReview(o.goal)
	r.isInState = o.resource.Exists()
	r.isBounded = r.isInState && o.goal.copiesLike(o.applied)
	r.isDrift = r.isBounded && slices.Equal(o.goal.demoted, o.applied.demoted) && o.goal.trigger == o.applied.trigger

	o.terraform.Context = o.t.Context()
	plan := o.terraform.Plan(o.resource, o.goal.values().With("on_interruption", string(o.onInterruption)))
	r.shown = plan.Diagnostics
	o.traceState("Plan of %+v with %+v: %q\n%s", o.goal, o.settings, plan.Action, plan.Diagnostics)
	return plan, r
}

// planAndApply applies a new plan at once.
func (o *operator) planAndApply(interruptAfter time.Duration) acctest.Diagnostics {
	plan, r := o.plan()
	return o.applyPlan(plan, r, interruptAfter)
}

// applyPlan applies a saved plan, and returns its errors and warnings.
func (o *operator) applyPlan(plan *acctest.Plan, r *review, interruptAfter time.Duration) acctest.Diagnostics {
	a := &apply{settings: o.settings, onInterruption: o.onInterruption, interruptAfter: interruptAfter, review: r}
	o.beginBalance(a)

	ctx, interrupt := context.WithCancel(o.t.Context())
	defer interrupt()
	if interruptAfter > 0 {
		defer time.AfterFunc(interruptAfter, interrupt).Stop()
	}

	o.terraform.Context = ctx
	said := o.withoutReport(o.terraform.ApplyPlan(plan))
	if len(said.Errors()) == 0 {
		o.applied = o.goal
	}

	o.traceState("Apply:\n%s", said)
	o.endBalance(said)

	if r.isSteady && len(said) == 0 {
		time.Sleep(2*time.Second + o.lag) // until then, a broker can show a throttle that the apply has removed
		stored := o.resource.Raw()
		if next, _ := o.plan(); next.Action != acctest.NoOp {
			o.fail("a warning names what is left", next.Diagnostics)
		} else if o.resource.Raw() != stored {
			o.fail("a refresh after an apply finds no drift", next.Diagnostics)
		}
	}
	return said
}

// withoutReport removes the report of a new trigger, which each successful apply of one must have, and no other.
func (o *operator) withoutReport(said acctest.Diagnostics) acctest.Diagnostics {
	rest := slices.DeleteFunc(slices.Clone(said), func(d acctest.Diagnostic) bool { return d.Summary == "Write rates of the leaders" })
	if isDue := o.goal.trigger != o.applied.trigger && len(said.Errors()) == 0; isDue != (len(said)-len(rest) == 1) {
		o.fail("only the successful apply of a new trigger reports the rates", said)
	}

	if strings.Contains(said.String(), "Each broker leads") {
		o.change(func() { o.counts["triggers with rates"]++ })
	}
	return rest
}
