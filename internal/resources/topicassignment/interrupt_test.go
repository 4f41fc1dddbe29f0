// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// interrupted applies a plan, interrupts it while these partitions are being moved, and returns its
// one error.
func (b bench) interrupted(p *acctest.Plan, topic string, moving ...int32) acctest.Diagnostic {
	b.t.Helper()
	ctx, interrupt := context.WithCancel(b.t.Context())
	b.tf.Context = ctx
	defer func() { b.tf.Context = nil }()
	done := b.background(p)
	b.inFlight(topic, moving...)
	seen := b.rec.Count(keyList)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, seen+6) })
	interrupt()
	return (<-done).One(b.t)
}

// After Ctrl-C, apply submits no more reassignments, and those in progress continue. The error says
// so. The next apply finishes the work and elects the preferred leaders.
func TestReassignmentsContinueAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.reassignment(values{"max_moves_per_broker": 2})
	replicas, want := lists{{1, 2}, {1, 2}, {1, 2}, {1, 2}}, lists{{3, 1}, {3, 1}, {3, 1}, {3, 1}}
	topic := b.held(replicas)
	r := b.imported(topic)
	e := b.interrupted(b.tf.Plan(r, explicit(topic, want)), topic, 0, 1)
	mentions(t, e, topic, "The apply was interrupted", "Partitions [0, 1] are still being moved and continue in Kafka", "next apply", "[2, 3] were not started")
	b.inFlight(topic, 0, 1)
	inState(t, r, lists{{3, 1}, {3, 1}, {1, 2}, {1, 2}}, true)
	again := b.tf.Plan(r, explicit(topic, want))
	planned(t, again, acctest.Update, want)
	mentions(t, warned(t, again.Diagnostics, "New replica assignment"), "Partitions [0, 1] are already being moved to these replicas", "copies 2 replicas")
	b.rec.Reset()
	done := b.background(again)
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(map[int32][]int32{2: {3, 1}, 3: {3, 1}})
	b.has(topic, want)
	b.led(topic)
	inState(t, r, want, false)
}

// After Ctrl-C with on_interruption = "cancel", finished partitions stay, and those that are being
// moved get their previous replicas. Apply restores their order, which a cancellation alone would
// lose. The other partitions do not change. The same is true if replicas are only added.
func TestReassignmentsAreCancelledAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.reassignment(values{"max_moves_per_broker": 2})
	replicas := lists{{3, 1}, {3, 1}, {3, 1}, {3, 1}, {3, 1}}
	for name, to := range map[string][]int32{"swap": {1, 2}, "increase": {1, 2, 3}} {
		t.Run(name, func(t *testing.T) {
			b := b
			b.t, b.tf = t, b.tf.For(t)
			topic := b.topic(replicas)
			for p := int32(1); p < 5; p++ {
				b.fillPartition(topic, p)
			}
			b.hold(topic)
			r := b.imported(topic)
			want := lists{to, to, to, to, to}
			config := explicit(topic, want).With("on_interruption", "cancel")
			e := b.interrupted(b.tf.Plan(r, config), topic, 1, 2)
			mentions(t, e, topic, "The apply was interrupted", "partitions [1, 2] were cancelled", "previous replicas", "Partitions [0] are done", "[3, 4] were not started")
			left := lists{to, {3, 1}, {3, 1}, {3, 1}, {3, 1}}
			b.at(topic, left)
			inState(t, r, left, name == "increase") // the former leader of partition 0 still has a replica, so an election is pending
			b.release(topic)
			b.rec.Reset()
			b.tf.Apply(r, config)
			b.has(topic, want)
			b.led(topic)
			inState(t, r, want, false)
		})
	}
}

// The first apply is interrupted, and its reassignment continues. The second one cancels it and
// restores the order of the replicas, which the first one has noted.
func TestCancellationRestoresTheOrderFromAnEarlierApply(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{3, 1}})
	r := b.imported(topic)
	want := lists{{1, 2}}
	b.interrupted(b.tf.Plan(r, explicit(topic, want)), topic, 0)
	inState(t, r, want, true)
	e := b.interrupted(b.tf.Plan(r, explicit(topic, want).With("on_interruption", "cancel")), topic, 0)
	mentions(t, e, "partitions [0] were cancelled")
	b.at(topic, lists{{3, 1}})
	inState(t, r, lists{{3, 1}}, false)
}

// A create that times out leaves no tainted resource. With on_interruption = "cancel" nothing has
// changed, and the next plan is the same create.
func TestTimedOutCreateIsNotInState(t *testing.T) {
	b := newBench(t)
	topic := b.held(lists{{3, 1}})
	r := b.tf.Resource(typeName)
	config := explicit(topic, lists{{1, 2}}).With("timeouts", values{"create": "3s"}).With("on_interruption", "cancel")
	mentions(t, b.tf.ApplyPlan(b.tf.Plan(r, config)).One(t), topic, "Timed out (see the timeouts block)", "partitions [0] were cancelled")
	b.at(topic, lists{{3, 1}})
	if r.Exists() {
		t.Error("State has a create that failed")
	}
	again := b.tf.Plan(r, config)
	planned(t, again, acctest.Create, lists{{1, 2}})
	if text := again.Diagnostics.String(); strings.Contains(text, "being moved") {
		t.Errorf("The plan mentions reassignments in progress: %s", text)
	}
	b.release(topic)
	b.tf.ApplyPlan(again).NoErrors(t)
	b.has(topic, lists{{1, 2}})
}

// A create timed out, its reassignment ended later, and there is no state. The next create finds
// all replicas in place, and only elects the preferred leader.
func TestCreateElectsLeadersAfterAnInterruptedOne(t *testing.T) {
	b := newBench(t)
	for name, config := range map[string]func(topic string) values{
		"explicit": func(topic string) values { return explicit(topic, lists{{3, 1}}) },
		"computed": func(topic string) values {
			return computed(topic, 1, 2).With("placement", among(1, 3)).With("wait_for_completion", false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := b
			b.t, b.tf = t, b.tf.For(t)
			topic := b.held(lists{{1, 2}})
			r := b.tf.Resource(typeName)
			first := explicit(topic, lists{{3, 1}}).With("timeouts", values{"create": "3s"})
			mentions(t, b.tf.ApplyPlan(b.tf.Plan(r, first)).One(t), topic, "Partitions [0] are still being moved")
			b.release(topic)
			b.has(topic, lists{{3, 1}})
			if leader := b.describe(topic).Partitions[0].Leader; leader != 1 {
				t.Fatalf("Broker %d leads already", leader)
			}
			b.rec.Reset()
			p := b.tf.Plan(r, config(topic))
			mentions(t, warned(t, p.Diagnostics, "Leaders of topic"), topic, "Partitions [0]")
			b.tf.ApplyPlan(p).NoErrors(t)
			b.sends(nil)
			b.led(topic)
			inState(t, r, lists{{3, 1}}, false)
		})
	}
}

// inFlight returns when exactly these partitions are being moved.
func (b bench) inFlight(topic string, partitions ...int32) {
	b.t.Helper()
	b.waitFor("partitions to move", func() error { return same(b.moving(topic), partitions) })
}

// at fails the test unless the topic has these replicas now and no partition is being moved.
func (b bench) at(topic string, want lists) {
	b.t.Helper()
	if moving := b.moving(topic); len(moving) > 0 {
		b.t.Errorf("%v are moving", moving)
	}
	for p, detail := range b.describe(topic).Partitions {
		if err := same(detail.Replicas, want[p]); err != nil {
			b.t.Errorf("Partition %d: %v", p, err)
		}
	}
}
