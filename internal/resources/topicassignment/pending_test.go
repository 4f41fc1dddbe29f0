// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// With wait_for_completion = false, apply returns when Kafka has accepted the reassignments.
// Refresh shows them as pending without a diff while they run. When they are done, the next apply
// elects the preferred leaders.
func TestApplyReturnsBeforeTheReassignmentEnds(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	want := lists{{3, 1}}
	config := explicit(topic, want).With("wait_for_completion", false)
	p := b.tf.Plan(r, config)
	planned(t, p, acctest.Update, want)
	if p.After["reassignment_pending"] != acctest.Unknown {
		t.Errorf("Pending is planned as %v", p.After["reassignment_pending"])
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	inState(t, r, want, true)
	if got := b.moving(topic); len(got) != 1 {
		t.Fatalf("%v are moving", got)
	}
	b.tf.Empty(r, config)
	inState(t, r, want, true)
	// Another attribute changes while a reassignment runs: pending stays as planned, and no request
	// is sent.
	b.rec.Reset()
	b.tf.Apply(r, config.With("timeouts", values{"update": "1h"}))
	b.quiet()
	inState(t, r, want, true)

	b.release(topic)
	b.has(topic, want)
	p = b.tf.Plan(r, config)
	if p.Action == acctest.NoOp { // Kafka may have elected the preferred leader by itself
		inState(t, r, want, false)
	} else {
		planned(t, p, acctest.Update, want)
		if p.Before["reassignment_pending"] != true || p.After["reassignment_pending"] != false {
			t.Errorf("Pending goes from %v to %v", p.Before["reassignment_pending"], p.After["reassignment_pending"])
		}
		b.tf.ApplyPlan(p).NoErrors(t)
	}
	b.led(topic)
	b.tf.Empty(r, config.With("timeouts", nil))
}

// Without waiting, an apply is done when Kafka has accepted the reassignments. It is no error if
// the topic cannot be read afterwards.
func TestApplyWithoutWaitingSurvivesAFailedRead(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	p := b.tf.Plan(r, explicit(topic, lists{{3, 1}}).With("wait_for_completion", false))
	b.rec.Reset()
	stop := b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyList || b.rec.Count(keyReassign) == 0 {
			return testbed.Forward()
		}
		answer := q.Body.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
		answer.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return testbed.Answer(answer)
	})
	b.tf.ApplyPlan(p).NoErrors(t)
	stop()
	inState(t, r, lists{{3, 1}}, true)
	b.release(topic)
	b.has(topic, lists{{3, 1}})
}

// After a change of the order without waiting, the election is pending. A plan shows it, and the
// next apply completes it.
func TestPendingElectionIsDoneByTheNextApply(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}})
	r := b.imported(topic)
	want := lists{{3, 1, 2}}
	config := explicit(topic, want).With("wait_for_completion", false)
	b.tf.Apply(r, config)
	inState(t, r, want, true)
	b.has(topic, want)
	b.rec.Reset()
	p := b.tf.Plan(r, config)
	planned(t, p, acctest.Update, want)
	if p.Before["reassignment_pending"] != true || p.After["reassignment_pending"] != false {
		t.Errorf("Pending goes from %v to %v", p.Before["reassignment_pending"], p.After["reassignment_pending"])
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	b.sends(nil)
	b.led(topic)
	inState(t, r, want, false)
	b.tf.Empty(r, config)
}

// Turning wait_for_completion on completes the pending steps.
func TestWaitForCompletionFinishesPendingSteps(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	want := lists{{3, 1}}
	b.tf.Apply(r, explicit(topic, want).With("wait_for_completion", false))
	p := b.tf.Plan(r, explicit(topic, want))
	planned(t, p, acctest.Update, want)
	if p.After["reassignment_pending"] != false {
		t.Errorf("Pending is planned as %v", p.After["reassignment_pending"])
	}
	b.rec.Reset()
	done := b.background(p)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, 3) })
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(nil)
	b.has(topic, want)
	b.led(topic)
	inState(t, r, want, false)
}

// The request to elect leaders fails as a whole. The update ends with an error, state has the
// replicas and the pending election, and the next apply completes it.
func TestFailedElectionIsRepeatedByTheNextApply(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}})
	r := b.imported(topic)
	want := lists{{2, 1, 3}}
	p := b.tf.Plan(r, explicit(topic, want))
	stop := b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyElectLeaders {
			return testbed.Forward()
		}
		answer := q.Body.ResponseKind().(*kmsg.ElectLeadersResponse)
		answer.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return testbed.Answer(answer)
	})
	mentions(t, b.tf.ApplyPlan(p).One(t), topic, "CLUSTER_AUTHORIZATION_FAILED", "ALTER on Cluster")
	b.has(topic, want)
	stop()
	inState(t, r, want, true)
	b.tf.Apply(r, explicit(topic, want))
	b.led(topic)
	inState(t, r, want, false)
	// A create has all replicas in place, so there is a warning instead, and the election is
	// pending.
	other := b.topic(lists{{1, 2, 3}})
	created := b.tf.Resource(typeName)
	p = b.tf.Plan(created, explicit(other, want))
	stop = b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyElectLeaders {
			return testbed.Forward()
		}
		answer := q.Body.ResponseKind().(*kmsg.ElectLeadersResponse)
		answer.ErrorCode = kerr.ClusterAuthorizationFailed.Code
		return testbed.Answer(answer)
	})
	diags := b.tf.ApplyPlan(p)
	stop()
	diags.NoErrors(t)
	mentions(t, warned(t, diags, "Leaders of topic"), "ALTER on Cluster", "tries again")
	inState(t, created, want, true)
	b.tf.Apply(created, explicit(other, want))
	b.led(other)
	inState(t, created, want, false)
}

// A create that is interrupted leaves no state, and the next create waits for its reassignments.
func TestCreateWaitsForReassignmentsOfAnInterruptedOne(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.tf.Resource(typeName)
	want := lists{{1, 3}}
	p := b.tf.Plan(r, explicit(topic, want))
	ctx, interrupt := context.WithCancel(t.Context())
	b.tf.Context = ctx
	done := b.background(p)
	b.waits()
	interrupt()
	mentions(t, (<-done).One(t), topic, "interrupted", "Partitions [0] are still being moved", "next apply")
	b.tf.Context = nil
	if r.Exists() {
		t.Error("State has a create that failed")
	}
	again := b.tf.Plan(r, explicit(topic, want))
	mentions(t, warned(t, again.Diagnostics, "New replica assignment"), "Partitions [0] are already being moved to these replicas")
	b.rec.Reset()
	done = b.background(again)
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(nil)
	b.has(topic, want)
	inState(t, r, want, false)
}

// An update was killed. State has the old replicas, and the reassignments continue. The next plan
// computes the same change and names them, and apply waits for them.
func TestUpdateWaitsForReassignmentsOfAKilledOne(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1}, {2}, {3}})
	r := b.imported(topic)
	config := values{"topic": topic, "replication_factor": 2}
	first := b.tf.Plan(r, config)
	want := listsOf(t, first.After["assignment"])
	b.reassign(topic, map[int32][]int32{0: want[0], 1: want[1]}) // as a killed apply had submitted them
	p := b.tf.Plan(r, config)
	planned(t, p, acctest.Update, want)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "Partitions [0, 1] are already being moved to these replicas", "copies 1 replica,")
	b.rec.Reset()
	done := b.background(p)
	b.waitFor("the rest to be submitted", func() error { return b.asked(keyReassign, 1) })
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(map[int32][]int32{2: want[2]})
	b.has(topic, want)
	inState(t, r, want, false)
}

// The timeouts block ends an update with an error that names the running reassignments. State has
// the new replicas as pending.
func TestTimedOutUpdateNamesItsReassignments(t *testing.T) {
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	want := lists{{1, 3}}
	config := explicit(topic, want).With("timeouts", values{"update": "3s"})
	p := b.tf.Plan(r, config)
	mentions(t, b.tf.ApplyPlan(p).One(t), topic, "Timed out (see the timeouts block)", "Partitions [0] are still being moved", "next apply")
	inState(t, r, want, true)
	b.release(topic)
	b.has(topic, want)
	b.tf.Apply(r, config)
	b.led(topic)
	inState(t, r, want, false)
}
