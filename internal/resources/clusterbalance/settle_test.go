// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"testing"
	"time"
)

func TestListInDoubtMovesOnlyAfterTheLag(t *testing.T) {
	healthy := onBrokers(4, 1, []int32{1, 3})
	outOfSync := healthy
	outOfSync.lagging = []int32{1}
	withLogsOn := func(ids ...int32) reading {
		r := healthy.reading()
		r.LogDirs = onBrokers(4, 1, ids).reading().LogDirs
		return r
	}

	for name, r := range map[string]reading{
		"no sign":         healthy.reading(),
		"out of sync":     outOfSync.reading(),
		"a missing log":   withLogsOn(1),
		"a further log":   withLogsOn(1, 2, 3),
		"uneven replicas": onBrokers(4, 1, []int32{1, 3}, []int32{1}).reading(),
	} {
		var d doubts
		start := time.Now()

		for _, age := range []time.Duration{0, maxLag - time.Millisecond, maxLag} {
			g := emptying(3)
			g.Demoted = []int32{1}
			c := newCluster(r, g.keep)
			d = d.after(c, start.Add(age))
			unsettled := c.markUnsettled(r.Topics, d, start.Add(age))

			w, err := decide(c, g, nil)
			if err != nil {
				t.Fatal(err)
			}
			if waits := name != "no sign" && age < maxLag; waits != (unsettled > 0) || waits != (len(w.moves) == 0) {
				t.Errorf("%s, after %s: %d partitions are unsettled, and %d move", name, age, unsettled, len(w.moves))
			}
		}
	}
}

func TestAnotherListIsUnsettledAgain(t *testing.T) {
	first, second := onBrokers(3, 1, []int32{1, 3}, []int32{1}).reading(), onBrokers(3, 1, []int32{2, 3}, []int32{1}).reading()
	now, keep := time.Now(), defaults().keep
	d := doubts{}.after(newCluster(first, keep), now.Add(-maxLag))

	for i, r := range []reading{first, second} {
		c := newCluster(r, keep)
		if unsettled := c.markUnsettled(second.Topics, d.after(c, now), now); unsettled != 1 {
			t.Errorf("Reading %d has %d unsettled partitions", i, unsettled)
		}
	}
}
