// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	// With configuredRate, the copy of a partition of movedBytes takes ten minutes.
	configuredRate = mib
	movedBytes     = 600 * mib
)

// besideOrders runs a test with a balance in state, and the partition of a topic on brokers 0 and 1.
func besideOrders(t *testing.T, test func(*testing.T, *operator, *partition)) {
	t.Helper()
	onFourBrokers(t, func(t *testing.T, c *cluster) {
		o := newOperator(t, dice{c.random}, c)
		o.settings = reassign.Settings{ThrottleBytesPerSecond: configuredRate, MaxMovesPerBroker: 1, StallTimeout: time.Minute}
		o.goal.tolerance, o.onInterruption = 1, reassign.Continue
		orders := c.addPartition("orders", 0, []int32{0, 1}, movedBytes)
		o.planAndApply(0).NoErrors(t)

		test(t, o, orders)
	})
}

// addReplica gives a partition one more replica in the same way as the resource of its topic.
func (c *cluster) addReplica(p *partition, id int32) {
	c.change(func() { c.beginThrottledMove(p, append(slices.Clone(p.replicas), id), configuredRate) })
}

// leaveOwnMove begins a move as a killed apply of the balance leaves it.
func (c *cluster) leaveOwnMove(p *partition, to []int32) {
	c.change(func() {
		c.beginThrottledMove(p, to, configuredRate)
		p.move.foreign, p.move.rate = false, 0
	})
}

func (o *operator) expectEmptyPlan() {
	o.t.Helper()
	if plan, _ := o.plan(); plan.Action != acctest.NoOp {
		o.t.Errorf("The plan is not empty: %s", plan.Diagnostics)
	}
}

func TestBalanceResumesAMoveWithItsRateThatKeepsTheCount(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		o.leaveOwnMove(orders, []int32{0, 2})

		plan, r := o.plan()
		if shown := plan.Diagnostics.String(); !strings.Contains(shown, "waits for 1 reassignment") || strings.Contains(shown, "Another tool") {
			t.Errorf("The plan shows %s", shown)
		}
		o.applyPlan(plan, r, 0).NoErrors(t)
		if o.checkNoThrottle(); orders.move != nil {
			t.Errorf("The apply has not waited for %s", orders)
		}
	})
}

func TestBalanceResumesANotedMoveAfterAChangeOfTheRate(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		o.goal.toEmpty = []int32{1}
		o.planAndApply(time.Minute).One(t).Expect(t, "1 still being moved")

		o.goal.toEmpty, o.settings.ThrottleBytesPerSecond = nil, 2*configuredRate
		o.planAndApply(0).NoErrors(t)
		if o.checkNoThrottle(); orders.move != nil {
			t.Errorf("The apply has not waited for %s", orders)
		}
	})
}

func TestBalanceLeavesTheMoveOfATopicAlone(t *testing.T) {
	for name, g := range map[string]goal{
		"no goal":                    {},
		"a follower is demoted":      {demoted: []int32{1}},
		"the new replica is demoted": {demoted: []int32{2}},
		"another broker is emptied":  {toEmpty: []int32{3}},
		"the topic is in keep":       {demoted: []int32{0}, keep: []string{"orders"}},
	} {
		t.Run(name, func(t *testing.T) {
			besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
				o.addReplica(orders, 2)
				o.expectEmptyPlan()

				o.goal = g
				if o.planAndApply(0).NoErrors(t); orders.move == nil || o.apply.writes > 0 {
					t.Errorf("%s after %d writes", orders, o.apply.writes)
				}
				o.expectEmptyPlan()
			})
		})
	}
}

// Broker 0 sends both copies, and the limit is one.
func TestMoveOfATopicTakesNoSlotOfTheBalance(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		var small *partition
		o.change(func() { small = o.addPartition("small", 0, []int32{0, 3}, mib) })
		o.addReplica(orders, 2)

		o.goal.toEmpty = []int32{3}
		if o.planAndApply(0).NoErrors(t); orders.move == nil || o.hasReplicas(3) {
			t.Errorf("%s and %s", orders, small)
		}
	})
}

// withDelayedGoals runs a test for each goal that must wait for the move of orders from brokers 0 and 1 to brokers 0, 1 and 2.
func withDelayedGoals(t *testing.T, test func(*testing.T, *operator, *partition)) {
	t.Helper()
	for name, g := range map[string]goal{
		"the leader is demoted":       {tolerance: 1, demoted: []int32{0}},
		"a former replica is emptied": {tolerance: 1, toEmpty: []int32{1}},
		"the new replica is emptied":  {tolerance: 1, toEmpty: []int32{2}},
	} {
		t.Run(name, func(t *testing.T) {
			besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
				o.addReplica(orders, 2)
				o.goal = g
				test(t, o, orders)
			})
		})
	}
}

func (o *operator) expectGoalWith(p *partition, replicas int) {
	o.t.Helper()
	if p.move != nil || len(p.replicas) != replicas || slices.Contains(o.goal.demoted, p.leader) ||
		slices.ContainsFunc(o.goal.toEmpty, o.hasReplicas) {
		o.t.Errorf("The goal %+v ends with %s", o.goal, p)
	}
	o.expectEmptyPlan()
}

func TestBalanceWorksAfterAMoveThatDelaysItsGoal(t *testing.T) {
	withDelayedGoals(t, func(t *testing.T, o *operator, orders *partition) {
		plan, r := o.plan()
		plan.Diagnostics.Expect(t, "1 partition of a broker to empty or demote", "Apply waits for them")
		o.applyPlan(plan, r, 0).NoErrors(t)
		o.expectGoalWith(orders, 3)
	})
}

func TestAwaitedMoveOfATopicMayBeCancelled(t *testing.T) {
	withDelayedGoals(t, func(t *testing.T, o *operator, orders *partition) {
		o.change(func() { o.at(o.now.Add(time.Minute), func() { o.endMove(orders, orders.adding) }) })

		o.planAndApply(0).NoErrors(t)
		o.expectGoalWith(orders, 2)
	})
}

func TestInterruptedBalanceCancelsNoMoveOfATopic(t *testing.T) {
	withDelayedGoals(t, func(t *testing.T, o *operator, orders *partition) {
		o.onInterruption = reassign.Cancel
		if o.planAndApply(time.Minute).One(t).Expect(t, "interrupted"); orders.move == nil || o.apply.writes > 0 {
			t.Errorf("%s after %d writes", orders, o.apply.writes)
		}
	})
}

// A move with another rate is that of another tool, for which a demotion does not wait.
func TestDemotionDoesNotWaitForAMoveWithAnotherRate(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		o.change(func() { o.beginThrottledMove(orders, []int32{0, 1, 2}, configuredRate/2) })

		o.goal.demoted = []int32{0}
		if o.planAndApply(0).OneWarning(t).Expect(t, "Leaders remain on demoted broker 0"); orders.move == nil {
			t.Errorf("The apply has waited for %s", orders)
		}
	})
}

// Terraform applies ten resources at a time, so the moves of many topics begin one after the other.
func TestDemotionOutlastsTheMovesOfManyTopics(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		all := []*partition{orders}
		o.change(func() {
			for i := range 5 {
				next := o.addPartition(fmt.Sprint("later-", i), 0, []int32{0, 1}, movedBytes)
				o.addPartition("even", int32(i), []int32{2, 3}, movedBytes) // the balance then has nothing to copy
				o.at(o.now.Add(time.Duration(i+1)*9*time.Minute), func() {
					o.beginThrottledMove(next, append(slices.Clone(next.replicas), 3-int32(i%2)), configuredRate)
					next.move.rate, next.rests = 0, false // the end of an earlier move must not lift its rate
				})
				all = append(all, next)
			}
		})
		o.addReplica(orders, 2)
		orders.move.rate = 0

		o.goal.demoted = []int32{0}
		o.planAndApply(0).NoErrors(t)
		for _, p := range all {
			if p.leader == 0 || len(p.replicas) != 3 {
				t.Errorf("The apply ends with %s", p)
			}
		}
	})
}

// The move of the topic begins during the one copy that max_bytes allows.
func TestDemotionWaitsAlthoughALimitIsReached(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		o.change(func() {
			for number := range int32(2) {
				o.addPartition("large", number, []int32{3}, 100*mib)
			}
			o.at(o.now.Add(30*time.Second), func() {
				o.beginThrottledMove(orders, append(slices.Clone(orders.replicas), 2), configuredRate)
			})
		})

		o.goal = goal{tolerance: 1, demoted: []int32{0}, toEmpty: []int32{3}, maxBytes: 150 * mib}
		if o.planAndApply(0).NoErrors(t); orders.leader == 0 || len(orders.replicas) != 3 || !o.hasReplicas(3) {
			t.Errorf("The apply ends with %s", orders)
		}
	})
}

// Broker 0 has restarted, so broker 1 leads. The resource of the topic elects the first replica when its move has ended.
func TestDemotionWaitsForAMoveWhoseFirstReplicaIsDemoted(t *testing.T) {
	besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
		o.change(func() { o.setDown(o.brokers[0], true) })
		o.change(func() { o.setDown(o.brokers[0], false) })
		o.pauseBetweenApplies(time.Minute)
		if o.addReplica(orders, 2); orders.leader != 1 {
			t.Fatalf("After the restart: %s", orders)
		}

		o.goal.demoted = []int32{0}
		if o.planAndApply(0).NoErrors(t); orders.replicas[0] == 0 {
			t.Errorf("The apply ends with %s", orders)
		}
		o.expectGoalWith(orders, 3)
	})
}

func TestPlanSaysThatLeadersRemainOnlyIfTheyDo(t *testing.T) {
	ofTopic := func(o *operator, orders *partition) { o.addReplica(orders, 2) }
	ofBalance := func(o *operator, orders *partition) { o.leaveOwnMove(orders, []int32{0, 2}) }
	ofAnotherTool := func(to ...int32) func(*operator, *partition) {
		return func(o *operator, orders *partition) {
			o.change(func() { o.beginThrottledMove(orders, to, configuredRate/2) })
		}
	}

	for name, tt := range map[string]struct {
		begin  func(*operator, *partition)
		goal   goal
		remain bool
		// awaitsCopy is set if the only other replica of the target is not in sync at the time of the plan.
		awaitsCopy bool
	}{
		"a topic's move":                   {ofTopic, goal{}, false, false},
		"a topic's move with a cordon":     {ofTopic, goal{cordoned: []int32{1}}, true, false},
		"a topic's move, and a limit":      {ofTopic, goal{toEmpty: []int32{1}, maxBytes: 1}, false, false},
		"its own move":                     {ofBalance, goal{}, false, true},
		"its own move with a cordon":       {ofBalance, goal{cordoned: []int32{0}}, true, true},
		"another tool's move":              {ofAnotherTool(0, 1, 2), goal{}, true, false},
		"another tool's move that empties": {ofAnotherTool(0, 2), goal{toEmpty: []int32{1}}, false, true},
		"the same for a topic in keep":     {ofAnotherTool(0, 2), goal{toEmpty: []int32{1}, keep: []string{"orders"}}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			besideOrders(t, func(t *testing.T, o *operator, orders *partition) {
				tt.begin(o, orders)
				o.goal = tt.goal
				o.goal.tolerance, o.goal.demoted = 1, []int32{0}

				plan, r := o.plan()
				applied := o.applyPlan(plan, r, 0)
				if applied.NoErrors(t); (orders.leader == 0) != tt.remain {
					t.Errorf("The apply ends with %s", orders)
				}
				for _, said := range []acctest.Diagnostics{plan.Diagnostics, applied} {
					if strings.Contains(said.String(), "Leaders remain") != tt.remain {
						t.Errorf("With %s, the provider has said: %s", orders, said)
					}
				}
				if strings.Contains(plan.Diagnostics.String(), "still lead") != tt.awaitsCopy || strings.Contains(applied.String(), "still lead") {
					t.Errorf("The plan has said: %s\nThe apply has said: %s", plan.Diagnostics, applied)
				}
			})
		})
	}
}
