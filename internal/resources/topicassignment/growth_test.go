// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// growths returns the CreatePartitions requests that were writes.
func (b bench) growths() []*kmsg.CreatePartitionsRequest {
	var all []*kmsg.CreatePartitionsRequest
	for _, q := range b.rec.RequestsOf(keyCreatePartitions) {
		if body := q.Body.(*kmsg.CreatePartitionsRequest); !body.ValidateOnly {
			all = append(all, body)
		}
	}
	return all
}

// limitsPartitions rejects all new partitions, like a service with a limit.
func (b bench) limitsPartitions() {
	b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != keyCreatePartitions {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 1, kerr.PolicyViolation.Code, "Partition limit reached"))
	})
}

// Kafka's rejection of new partitions is an error of the plan, in the broker's words.
func TestRejectedPartitionsAreAnErrorOfThePlan(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.limitsPartitions()
	for name, config := range map[string]values{"partitions": computed(topic, 20, 1), "assignment": explicit(topic, slices.Repeat(lists{{1}}, 20))} {
		e := b.tf.Plan(r, config).Diagnostics.One(t)
		if e.Path != name {
			t.Errorf("The error is at %s", e.Path)
		}
		mentions(t, e, topic, "POLICY_VIOLATION", "Partition limit reached")
	}
	if n := len(b.rec.Writes()); n > 0 {
		t.Errorf("%d writes by a plan", n)
	}
	b.has(topic, lists{{1}})
}

// The provider's plan_validation turns a rejection into an error, which is the default, or into a
// warning. With off, no request is sent.
func TestPlanValidationAppliesToNewPartitions(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}})
	b.limitsPartitions()
	config := computed(topic, 20, 1)
	b.tf.Provider["plan_validation"] = "warn"
	for _, r := range []*acctest.Resource{b.imported(topic), b.tf.Resource(typeName)} {
		p := b.tf.Plan(r, config)
		p.Diagnostics.NoErrors(t)
		w := warned(t, p.Diagnostics, "Kafka rejected new partitions")
		mentions(t, w, topic, "POLICY_VIOLATION", "Partition limit reached")
		if w.Path != "partitions" {
			t.Errorf("The warning is at %s", w.Path)
		}
	}
	b.tf.Provider["plan_validation"] = "off"
	b.rec.Reset()
	b.tf.Plan(b.imported(topic), config).Diagnostics.NoErrors(t)
	b.quiet()
}

// If a quota on controller mutations (KIP-599) is exhausted, the plan is not validated and
// succeeds.
func TestExhaustedQuotaDoesNotFailThePlan(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.rec.Next(keyCreatePartitions, testbed.EditAnswer(func(answer kmsg.Response) {
		answer.(*kmsg.CreatePartitionsResponse).Topics[0].ErrorCode = kerr.ThrottlingQuotaExceeded.Code
	}))
	b.tf.Plan(r, computed(topic, 2, 1)).Diagnostics.NoErrors(t)
}

// New partitions are created on the planned brokers, the first of them leads, and no data moves.
func TestNewPartitionsAreCreatedInPlace(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2}, {2, 3}})
	r := b.imported(topic)
	want := lists{{1, 2}, {2, 3}, {5, 3}, {4, 2}}
	b.tf.Apply(r, explicit(topic, want))
	b.sends(nil)
	b.has(topic, want)
	b.led(topic)
}

// Partitions are added while the replication factor falls. Kafka creates new partitions only with
// as many replicas as the others have now. They begin with the planned replicas, so a plan that is
// made before apply has finished leads to the same ones.
func TestPartitionsAreAddedWhileTheReplicationFactorFalls(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}, {2, 3, 1}})
	r := b.imported(topic)
	config := computed(topic, 5, 2)
	p := b.tf.Plan(r, config)
	want := listsOf(t, p.After["assignment"])
	b.rec.Next(keyReassign, testbed.CloseConnection()) // the first request to reassign partitions is lost
	b.tf.ApplyPlan(p).NoErrors(t)
	grown := b.growths()
	if len(grown) != 1 {
		t.Fatalf("%d CreatePartitions:\n%s", len(grown), b.rec)
	}
	for i, a := range grown[0].Topics[0].Assignment {
		if !slices.Equal(a.Replicas[:2], want[2+i]) || len(a.Replicas) != 3 {
			t.Errorf("Partition %d was created as %v and is to be %v", 2+i, a.Replicas, want[2+i])
		}
	}
	b.spread(want, 5, 2)
	b.has(topic, want)
	b.tf.Empty(r, config)
}

// Partitions are added while the replication factor rises, to a topic whose partitions have
// different numbers of replicas. Apply tries each number until Kafka accepts one.
func TestPartitionsAreAddedToAnUnevenTopic(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.topic(lists{{1}, {2}, {3}})
	b.reassign(topic, map[int32][]int32{1: {2, 3}, 2: {3, 1, 2}})
	b.has(topic, lists{{1}, {2, 3}, {3, 1, 2}})
	r := b.imported(topic)
	config := computed(topic, 5, 3)
	p := b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	want := listsOf(t, p.After["assignment"])
	b.spread(want, 5, 3)
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, want)
	b.led(topic)
	b.tf.Empty(r, config)
}

// Partitions are added only when no partition is being moved, because they would get the number of
// replicas of the reassignment.
func TestNewPartitionsWaitForReassignments(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	topic := b.held(lists{{1, 2}})
	r := b.imported(topic)
	b.tf.Apply(r, explicit(topic, lists{{1, 3}}).With("wait_for_completion", false))
	want := lists{{1, 3}, {4, 2}}
	b.tf = b.tf.Accepting("key_order:" + topic)
	p := b.tf.Plan(r, explicit(topic, want))
	p.Diagnostics.NoErrors(t)
	b.rec.Reset()
	done := b.background(p)
	b.waitFor("apply to read the reassignments", func() error { return b.asked(keyList, 3) })
	if n := b.rec.Count(keyCreatePartitions); n > 0 {
		t.Errorf("%d CreatePartitions while a reassignment is in progress", n)
	}
	b.release(topic)
	(<-done).NoErrors(t)
	b.has(topic, want)
	inState(t, r, want, false)
}
