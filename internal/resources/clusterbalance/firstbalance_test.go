// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"slices"
	"testing"
)

// The brokers lead 4, 3 and 2 partitions with data, and broker 1 also three empty ones.
func TestOnlyACreateMakesALargeReorder(t *testing.T) {
	for creates, want := range map[bool][]int{true: {3, 3, 3}, false: {4, 3, 2}} {
		c := &busyCluster{described: onBrokers(3, 0)}
		c.add("hot", 4, 0, 1, 2, 3).add("hot", 3, 0, 2, 3, 1).add("hot", 2, 0, 3, 1, 2).add("empty", 3, 0, 1, 2, 3)
		for _, empty := range c.topics[9:] {
			empty.sizes[0] = 0
		}

		newApply := func(g goal) *applying {
			a := c.applying(g)
			a.creates = creates
			return a
		}
		c.apply(t, newApply, defaults()).expect(t)
		c.expectNoWork(t, defaults())
		if led := c.hotLeaders(); !slices.Equal(led, want) {
			t.Errorf("If creates is %t, the brokers lead %v of the partitions with data, want %v", creates, led, want)
		}
	}
}
