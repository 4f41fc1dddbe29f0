// SPDX-License-Identifier: MPL-2.0

package main

import (
	"maps"
	"slices"
	"testing"
)

func TestRatesMeetTheirGoals(t *testing.T) {
	figures, err := measureTraffic(trafficCases()[:2], trafficSeeds)
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range figures {
		most, hasGoal := map[string]float64{"exact": 0.04, "noisy": 0.09}[f.Rates]
		if hasGoal && (max(f.In, f.LeaderIn) > most || f.Bytes > 0.03 || f.Copied > 1.05) {
			t.Errorf("got %+v, want traffic within %.2f, bytes within 0.03 and at most 1.05 copied", f, most)
		}
		if !hasGoal && min(f.In, f.LeaderIn) < 0.09 {
			t.Errorf("the sizes alone give %+v, so the clusters do not test the rates", f)
		}
	}
}

func TestABalanceMakesTheBusiestLeaderNoBusier(t *testing.T) {
	c := trafficCase{brokers: 6, used: 6, partitions: 300}
	harmed := func(r reading) (seeds []int) {
		for seed := range 100 {
			in, after, err := c.balance(seed, r)
			if err != nil {
				t.Fatal(err)
			}

			_, was := trafficOf(in.topics)
			_, is := trafficOf(after)
			if slices.Max(slices.Collect(maps.Values(is))) > 1.05*slices.Max(slices.Collect(maps.Values(was))) {
				seeds = append(seeds, seed)
			}
		}
		return seeds
	}

	if seeds := harmed(reading{of: exactRates}); len(seeds) > 0 {
		t.Errorf("the busiest leader is over 5 %% busier with the seeds %v", seeds)
	}
	if len(harmed(reading{of: noRates})) == 0 {
		t.Error("the sizes alone harm no cluster, so the clusters do not test the rates")
	}
}
