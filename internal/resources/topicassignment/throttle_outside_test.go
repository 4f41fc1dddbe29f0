// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestRatesOfADeletedTopicAreNamed(t *testing.T) {
	b := newBench(t)
	b.unlimited()
	topic := b.topic(lists{{1}})
	b.fill(topic, 1)
	b.throttledTo(100_000)
	r := b.imported(topic)
	b.tf.Apply(r, explicit(topic, lists{{2}}).With("wait_for_completion", false))

	b.cluster.DeleteTopic(t, topic)
	b.rec.Reset()
	mentions(t, b.tf.Walk().Refresh(r).OneWarning(t), topic, "--entity-name 1 --delete-config", "--entity-name 2", followerRate)
	b.quiet()
}

// Another apply removes the entries of its completed partitions when it has moved the last one.
func TestThrottleOfAnUnfinishedTopicIsNoChange(t *testing.T) {
	b := newBench(t)
	topic := b.held(lists{{1}, {2}})
	r := b.imported(topic)
	b.setLists(topic, "0:1,1:2", "0:3,1:3")
	b.reassign(topic, map[int32][]int32{0: {3}})
	planned(t, b.tf.Plan(r, computed(topic, 2, 1)), acctest.NoOp, lists{{1}, {2}})
}

func TestThrottleWarningSaysThatAStarStays(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.setLists(topic, "0:1", "*")
	mentions(t, warned(t, b.tf.Apply(r, computed(topic, 1, 1)), "Apply removes the throttle"), `"*" stays`)
	b.showsLists(topic, "", "*")
}

func TestThrottleWarningSaysThatRatesOfAnotherToolStay(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1}})
	r := b.imported(topic)
	b.setLists(topic, "0:1", "0:1")
	b.setRates(1, "50000000")

	warning := warned(t, b.tf.Apply(r, computed(topic, 1, 1)), "Apply removes the throttle")
	mentions(t, warning, "the provider's own rates", "Rates that another tool has left stay")
	b.showsLists(topic, "", "")
	if got := b.ratesOf(1)[followerRate]; got != "50000000" {
		t.Errorf("The rate of the other tool is %q", got)
	}
}
