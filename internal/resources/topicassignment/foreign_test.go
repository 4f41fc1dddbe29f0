// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Another tool moves the topic. Refresh keeps the last replicas with a warning and without a diff.
// A change is an error that names the partition. With skip_checks apply waits for the other
// reassignment and then starts its own.
func TestReassignmentByAnotherToolIsNotOverwritten(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	replicas := lists{{1, 2}, {2, 3}}
	topic := b.held(replicas)
	r := b.imported(topic)
	b.reassign(topic, map[int32][]int32{0: {1, 3}})

	unchanged := b.tf.Plan(r, explicit(topic, replicas))
	planned(t, unchanged, acctest.NoOp, replicas)
	inState(t, r, replicas, false)
	if r.State()["replication_factor"] != int64(2) {
		t.Errorf("The replication factor includes the replica that is being added: %v", r.State()["replication_factor"])
	}
	mentions(t, b.tf.Walk().Refresh(r).OneWarning(t), topic, "0: adding [3], removing [2]")

	want := lists{{1, 2}, {2, 5}}
	config := explicit(topic, want).With("skip_checks", []string{"rack_spread"})
	e := b.tf.Plan(r, config).Diagnostics.One(t)
	mentions(t, e, topic, "partition 0: adding [3], removing [2]", "kafka_cancel_reassignment", "foreign_reassignment")
	b.quiet()

	p := b.tf.Plan(r, config.With("skip_checks", []string{"rack_spread", "foreign_reassignment"}))
	planned(t, p, acctest.Update, want)
	b.rec.Reset() // the requests of the plans must not count as those of the apply
	done := b.background(p)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, 3) })
	if sent := b.submitted(); len(sent) > 0 {
		t.Errorf("Submitted %v although another tool is moving the topic", sent)
	}
	b.release(topic)
	(<-done).NoErrors(t)
	b.has(topic, want)
	inState(t, r, want, false)
}

// An import during a reassignment cannot know who has started it. State gets the former replicas. So a
// configuration with other replicas is an error, and one with the new replicas waits for them.
func TestImportDuringAReassignment(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	former, want := lists{{1, 2}, {2, 3}}, lists{{1, 3}, {2, 3}}
	topic := b.held(former)
	b.reassign(topic, map[int32][]int32{0: {1, 3}})
	r := b.imported(topic)
	inState(t, r, former, false)
	b.tf.Empty(r, computed(topic, 2, 2))
	elsewhere := explicit(topic, lists{{1, 5}, {2, 3}}).With("skip_checks", []string{"rack_spread"})
	mentions(t, b.tf.Plan(r, elsewhere).Diagnostics.One(t), topic, "partition 0: adding [3], removing [2]", "foreign_reassignment")

	p := b.tf.Plan(r, explicit(topic, want))
	planned(t, p, acctest.Update, want)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "Partitions [0] are already being moved to these replicas")
	done := b.background(p)
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(nil)
	inState(t, r, want, false)
}

// Apply does not submit a reassignment to the same replicas again.
func TestReassignmentToTheSameReplicasIsNotRepeated(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}, {2, 3}})
	r := b.imported(topic)
	want := lists{{1, 3}, {2, 3}}
	b.reassign(topic, map[int32][]int32{0: {1, 3}})
	p := b.tf.Plan(r, explicit(topic, want))
	planned(t, p, acctest.Update, want)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "Partitions [0] are already being moved to these replicas")
	b.rec.Reset()
	done := b.background(p)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, 3) })
	select {
	case early := <-done:
		t.Fatalf("Apply did not wait for the reassignment:\n%s", early)
	case <-time.After(100 * time.Millisecond):
	}
	b.release(topic)
	(<-done).NoErrors(t)
	b.sends(nil)
	b.has(topic, want)
	inState(t, r, want, false)
}

// Reassignments of an earlier apply that the new plan contradicts are cancelled before their
// partitions are moved.
func TestContradictingReassignmentIsCancelledFirst(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 3}, {2, 3}})
	r := b.imported(topic)
	away := explicit(topic, lists{{1, 2}, {2, 3}}).With("wait_for_completion", false)
	b.tf.Apply(r, away)
	inState(t, r, lists{{1, 2}, {2, 3}}, true)
	b.rec.Reset()
	back := lists{{3, 1}, {2, 3}}
	p := b.tf.Plan(r, explicit(topic, back))
	planned(t, p, acctest.Update, back)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "An earlier apply is still moving partitions [0]")
	b.tf.ApplyPlan(p).NoErrors(t)
	requests := b.rec.RequestsOf(keyReassign)
	if len(requests) != 2 || replicasOf(requests[0])[0] != nil || !slices.Equal(replicasOf(requests[1])[0], []int32{3, 1}) {
		t.Fatalf("Not a cancel and then the new list:\n%s", b.rec)
	}
	b.has(topic, back)
	b.led(topic)

	// The plan restores the replicas from before a reassignment that still runs. Its cancellation
	// may be all that is needed, apart from the order and the leader.
	b.tf.Apply(r, explicit(topic, lists{{3, 2}, {2, 3}}).With("wait_for_completion", false).With("skip_checks", []string{"rack_spread"}))
	b.tf.Apply(r, explicit(topic, back))
	b.has(topic, back)
	b.led(topic)
	inState(t, r, back, false)
}
