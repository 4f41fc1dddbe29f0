// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	// maxApplies is more than the smallest max_bytes needs for the largest cluster.
	maxApplies = 40
	// maxWays is how often the operator follows advice. A cluster can have several problems.
	maxWays = 6
	// patience is how many failures in a row the operator puts down to a cluster that is not quiet.
	patience = 10
)

// finish applies until the plan is empty, while nothing else changes the cluster. After two failures in a row, the
// operator takes one of the ways out that the messages name. That takes longer beside a slow copy of another tool.
func (o *operator) finish() {
	var said acctest.Diagnostics
	failures, excused, ways := 0, 0, 0

	for range maxApplies {
		time.Sleep(2 * time.Minute)
		plan, r := o.plan()
		if plan.Action == acctest.NoOp {
			o.checkEmptyPlan(r)
			return
		}

		if said = plan.Diagnostics; hasChanges(plan) {
			before := o.measure()
			said = slices.Concat(said, o.applyPlan(plan, r, 0))
			o.checkProgress(before, r)
		}
		switch {
		case len(said.Errors()) == 0:
			failures, excused = 0, 0
		case r.isUnchanged:
			failures++
		default:
			failures, excused = 0, excused+1
		}

		named := o.waysOut(said.String())
		if failures < 2 && (excused < patience || len(named) == 0) {
			continue
		}
		if len(named) == 0 {
			o.fail("an error names a way out", said)
			return
		}
		if failures, excused, ways = 0, 0, ways+1; ways > maxWays {
			o.fail("the way out works", said)
			return
		}

		o.lastApplies = 0
		o.change(func() {
			o.counts["ways out"]++
			oneOf(o.dice, named...)()
		})
	}
	o.fail("repeated applies end in an empty plan", said)
}

func (o *operator) fail(invariant string, said acctest.Diagnostics) {
	defer o.look()()
	o.violate(invariant, fmt.Sprintf("the goal %+v gets %s", o.goal, said))
}

// These match the advice that the operator understands.
var (
	adviceToGiveUp    = regexp.MustCompile(`(?i)add (it|them|the broker) to brokers_to_empty`)
	adviceToStart     = regexp.MustCompile(`(?i)bring it back|start it|start the broker`)
	adviceToFree      = regexp.MustCompile(`(?i)free disk space`)
	adviceToListFewer = regexp.MustCompile(`(?i)list fewer brokers`)
	adviceToWait      = regexp.MustCompile(`see the timeouts block`)
	adviceToRaise     = regexp.MustCompile(`To copy faster, raise`)
)

// waysOut returns the actions that a text advises, and that change something.
func (o *operator) waysOut(text string) (ways []func()) {
	defer o.look()()

	unwell := o.unwellBrokers()
	if adviceToGiveUp.MatchString(text) && slices.ContainsFunc(unwell, o.goal.stays) {
		ways = append(ways, func() { o.goal.toEmpty = slices.Concat(o.goal.toEmpty, unwell) })
	}
	if adviceToStart.MatchString(text) && len(unwell) > 0 {
		ways = append(ways, o.repairBrokers)
	}
	if adviceToFree.MatchString(text) {
		ways = append(ways, o.enlargeVolumes)
	}
	if adviceToListFewer.MatchString(text) && len(o.goal.toEmpty)+len(o.goal.cordoned) > 0 {
		ways = append(ways, func() { o.goal.toEmpty, o.goal.cordoned = nil, nil })
	}
	if adviceToWait.MatchString(text) && slices.ContainsFunc(o.partitions, o.isSlowlyEmptiedByOthers) {
		ways = append(ways, o.outwaitSlowMoves)
	}
	if adviceToWait.MatchString(text) && adviceToRaise.MatchString(text) {
		ways = append(ways, o.raiseRates)
	}
	return ways
}

// raiseRates raises the rates of another tool, which also slow the copies of the balance.
func (o *operator) raiseRates() {
	for _, p := range o.partitions {
		if p.move != nil && p.move.rate > 0 {
			o.liftRates(p.move)
			p.move.rate = liftedRate
		}
	}
}

// outwaitSlowMoves stands for a longer timeout: the copies of another tool end, which can take days.
func (o *operator) outwaitSlowMoves() {
	for _, p := range o.partitions {
		if o.isSlowlyEmptiedByOthers(p) && !slices.ContainsFunc(p.adding, o.isDown) {
			p.endCopies()
		}
	}
}

// repairBrokers starts all brokers, with working disks.
func (o *operator) repairBrokers() {
	for _, id := range o.unwellBrokers() {
		for _, dir := range o.brokers[id].dirs {
			dir.failed = false
		}
		o.setDown(o.brokers[id], false)
	}

	for _, p := range o.partitions {
		for _, r := range p.logs {
			r.unnoticed = false
		}
	}
}

// enlargeVolumes gives each volume room for all partitions.
func (o *operator) enlargeVolumes() {
	all := int64(0)
	for _, p := range o.partitions {
		all += p.size
	}

	for _, b := range o.brokers {
		for _, v := range b.volumes() {
			v.resize(max(v.total, 2*(v.used()+all)))
		}
	}
}
