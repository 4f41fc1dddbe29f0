// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// Brokers 0 and 1 are emptied. An interrupted apply leaves a move to brokers 2 and 3, and broker 3 goes down.
// The next apply has another copy from broker 0 to broker 2, and a limit of one.
func TestMoveThatCannotEndKeepsItsSlotWhileItCopies(t *testing.T) {
	for name, tt := range map[string]struct {
		size    int64
		isStuck bool
	}{
		"it has copied all that it can":           {size: 100 * mib},
		"it copies for longer than stall_timeout": {size: 2000 * mib},
		"nothing arrives":                         {size: 2000 * mib, isStuck: true},
	} {
		t.Run(name, func(t *testing.T) {
			onFourBrokers(t, func(t *testing.T, c *cluster) {
				o := newOperator(t, dice{c.random}, c)
				o.settings = reassign.Settings{ThrottleBytesPerSecond: 50 * mib, MaxMovesPerBroker: 1, StallTimeout: time.Minute}
				o.goal.toEmpty, o.onInterruption = []int32{0, 1}, reassign.Continue
				stranded := c.addPartition("first", 0, []int32{0, 1}, tt.size)
				o.planAndApply(5 * time.Second)

				var next *partition
				c.change(func() {
					c.setDown(c.brokers[3], true)
					next = c.addPartition("second", 0, []int32{0}, 10*mib)
					if tt.isStuck {
						stranded.logs[2].stuck = c.now.Add(2 * applyTimeout)
					}
				})
				c.pauseBetweenApplies(time.Minute)

				said := o.planAndApply(0)
				if len(said.Errors()) > 0 || stranded.move == nil || !slices.Equal(next.replicas, []int32{2}) {
					t.Errorf("%s and %s after %s", stranded, next, said)
				}
			})
		})
	}
}

// Broker 1 keeps its replica, and could become the leader that sends the copy.
func TestBrokerThatComesBackDuringAMoveGetsItsRate(t *testing.T) {
	onFourBrokers(t, func(t *testing.T, c *cluster) {
		c.awaited = kafkaapi.AwaitsNew
		c.addPartition("orders", 0, []int32{0, 1}, 200*mib)
		c.change(func() { c.setDown(c.brokers[1], true) })
		back := c.now.Add(30 * time.Second)
		c.at(back, func() { c.setDown(c.brokers[1], false) })

		err := c.applyThrottled(t, 1_000_000, 1, &resource{topic: "orders", wanted: [][]int32{{0, 1, 2}}})
		if rate := c.configsOf(kafkaapi.BrokerEntity(1), back.Add(measureAge))[leaderRate]; err != nil || rate != "1000000" {
			t.Errorf("Broker 1 had the rate %q: %v", rate, err)
		}
	})
}
