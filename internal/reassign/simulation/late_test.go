// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"slices"
	"testing"
	"time"
)

// A partition goes from [0, 1] to [0, 2]. The list of reassignments hangs until a timeout is over, but the reason for that
// timeout has ended long before. The stall timeout is 120 seconds.
func TestTimeWithoutAReadingDoesNotCount(t *testing.T) {
	for name, tt := range map[string]struct {
		size int64
		down []int32
		// outage and hang have the first and the last second.
		outage, hang [2]int
	}{
		"the move ends":                       {size: 40 * mib, hang: [2]int{5, 40}},
		"the move ends in a long hang":        {size: 200 * mib, hang: [2]int{30, 200}},
		"the target of a copy comes back":     {size: 900 * mib, down: []int32{2}, outage: [2]int{5, 100}, hang: [2]int{90, 145}},
		"the sources of a copy come back":     {size: 900 * mib, down: []int32{0, 1}, outage: [2]int{5, 100}, hang: [2]int{90, 145}},
		"the sources come back before a copy": {size: mib, down: []int32{0, 1}, outage: [2]int{0, 90}, hang: [2]int{80, 135}},
	} {
		t.Run(name, func(t *testing.T) {
			onFourBrokers(t, func(t *testing.T, c *cluster) {
				start := c.now.Add(time.Second)
				second := func(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }

				c.addPartition("orders", 0, []int32{0, 1}, tt.size)
				c.at(second(tt.hang[0]), func() { c.listHangs = second(tt.hang[1]) })
				for _, id := range tt.down {
					c.at(second(tt.outage[0]), func() { c.setDown(c.brokers[id], true) })
					c.at(second(tt.outage[1]), func() { c.setDown(c.brokers[id], false) })
				}
				slices.SortStableFunc(c.events, func(a, b event) int { return a.at.Compare(b.at) })
				time.Sleep(time.Until(start))

				if err := c.applyThrottled(t, 0, 1, &resource{topic: "orders", wanted: [][]int32{{0, 2}}}); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
