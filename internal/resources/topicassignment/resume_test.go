// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A create stores no state after an interrupt. Its running partition ends, and the next create has a higher throttle.
func TestInterruptedCreateKeepsItsThrottleItsOwn(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic, r := b.topic(lists{{1}, {1}}), b.tf.Resource(typeName)
	for _, p := range []int32{0, 0, 0, 1, 1, 1, 1} { // the smaller one goes first
		b.fillPartition(topic, p)
	}
	config := explicit(topic, lists{{2}, {3}})

	b.reassignment(values{"throttle_bytes_per_second": 100_000, "max_moves_per_broker": 1})
	b.interrupted(b.tf.Plan(r, config), topic, 0)
	b.setLists(topic, "", "") // lets Kafka complete the partition now
	b.has(topic, lists{{2}, {1}})
	b.setLists(topic, "0:1", "0:2")

	b.throttledTo(50_000_000)
	p := b.tf.Plan(r, config.With("timeouts", values{"create": "2m"}))
	diags := b.tf.ApplyPlan(p)
	diags.NoErrors(t)
	if text := p.Diagnostics.String() + diags.String(); strings.Contains(text, "set outside") || strings.Contains(text, "already has a") {
		t.Errorf("The provider does not know its own rate:\n%s", text)
	}
	mentions(t, warned(t, diags, "Replication throttle of topic"), "100 kB/s", "interrupted apply", "50 MB/s")
	b.has(topic, lists{{2}, {3}})
	b.untouched()
}

// The next create wants other replicas for the running partition. Its throttle shows who has started it.
func TestInterruptedCreateKnowsItsRunningMove(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic, r := b.topic(lists{{1}}), b.tf.Resource(typeName)
	b.cluster.Produce(t, topic, 1, 20_000_000)
	b.throttledTo(100_000)
	b.interrupted(b.tf.Plan(r, explicit(topic, lists{{2}})), topic, 0)

	back := explicit(topic, lists{{1}})
	b.throttledTo(200_000)
	mentions(t, b.tf.Plan(r, back).Diagnostics.One(t), "Another tool, or an interrupted apply", "foreign_reassignment")

	b.throttledTo(100_000)
	p := b.tf.Plan(r, back)
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "An earlier apply is still moving partitions [0]")
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, lists{{1}})
	b.untouched()
}

// Producers write one burst during the copy. Making up for it takes longer than stall_timeout.
func TestCopyCatchesUpAfterABurst(t *testing.T) {
	testbed.Slow(t, "it copies 100 MB under a throttle")
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1}})
	b.cluster.Produce(t, topic, 1, 40_000_000)
	b.reassignment(values{"throttle_bytes_per_second": 1_000_000, "stall_timeout": "40s"})

	r := b.imported(topic)
	done := b.background(b.tf.Plan(r, explicit(topic, lists{{2}}).With("on_interruption", "cancel")))
	b.waits()
	measured := b.rec.Count(keyDescribeLogDirs)
	b.waitFor("two measurements", func() error { return b.asked(keyDescribeLogDirs, measured+4) })
	if moving := b.moving(topic); fmt.Sprint(moving) != "[0]" {
		t.Fatalf("Before the burst, %v are being moved", moving)
	}
	b.cluster.Produce(t, topic, 1, 60_000_000)

	(<-done).NoErrors(t)
	b.has(topic, lists{{2}})
	b.untouched()
}
