// SPDX-License-Identifier: MPL-2.0

package main

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
)

func TestRatesMeetTheirGoals(t *testing.T) {
	cases := slices.DeleteFunc(trafficCases(), func(c trafficCase) bool { return c.name != caseUsualTraffic && c.name != caseLongLogs })
	figures, err := measureTraffic(cases, trafficSeeds)
	if err != nil {
		t.Fatal(err)
	}

	for rows := range slices.Chunk(figures, 3) {
		none, exact, stored := rows[0], rows[1], rows[2]
		for _, f := range []trafficFigure{exact, stored} {
			in, leaderIn := medianOf(f.In), medianOf(f.LeaderIn)
			if slices.Max(f.Bytes) > 0.03 || slices.Max(f.Copied) > 1.05 {
				t.Errorf("got %+v, want bytes within 0.03 and at most 1.05 copied", f)
			}
			if in >= medianOf(none.In) || leaderIn >= medianOf(none.LeaderIn)/2 {
				t.Errorf("got %+v, which is not clearly better than %+v", f, none)
			}

			// Logs of an hour do not show the mean rate, so only longer ones have this goal.
			hasGoal := f.Rates == exactRates || f.Case == caseLongLogs
			if hasGoal && (max(in, leaderIn) > 0.04 || slices.Max(f.Loss) > 0.02) {
				t.Errorf("got %+v, want medians within 0.04 and no loss above 0.02", f)
			}
		}
	}
}

func TestTheSimulatedLogsShowABackfill(t *testing.T) {
	var traffic day
	for minute := range traffic {
		traffic[minute] = 1
	}
	traffic.backfill()

	now := time.Unix(1e9, 0)
	for minutes, want := range map[int]float64{60: 17_500, minutesPerDay: 1687.5, 7 * minutesPerDay: 1687.5} {
		if got := history.Rates([]history.Log{traffic.log(1000, minutes, now)}, now)[0]; math.Abs(got-want) > 1 {
			t.Errorf("a log of %d minutes has the rate %.1f, want %.1f", minutes, got, want)
		}
	}
}

func TestABalanceMakesTheBusiestLeaderNoBusier(t *testing.T) {
	c := trafficCases()[0]
	c.brokers, c.topics, c.sigma = c.used, 10, 1
	harmed := func(source rateSource) (seeds []int) {
		for seed := range 100 {
			cluster, err := c.build(seeded(seed))
			if err != nil {
				t.Fatal(err)
			}
			after, err := cluster.balanced(source)
			if err != nil {
				t.Fatal(err)
			}

			_, was := trafficOf(cluster.topics)
			_, is := trafficOf(after)
			if slices.Max(slices.Collect(maps.Values(is))) > 1.05*slices.Max(slices.Collect(maps.Values(was))) {
				seeds = append(seeds, seed)
			}
		}
		return seeds
	}

	if seeds := harmed(exactRates); len(seeds) > 0 {
		t.Errorf("the busiest leader is over 5 %% busier with the seeds %v", seeds)
	}
	if len(harmed(noRates)) == 0 {
		t.Error("the sizes alone harm no cluster, so the clusters do not test the rates")
	}
}
