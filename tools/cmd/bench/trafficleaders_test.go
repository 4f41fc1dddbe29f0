// SPDX-License-Identifier: MPL-2.0

package main

import (
	"slices"
	"testing"
)

func TestLeadersWithoutCopiesMeetTheirGoals(t *testing.T) {
	cases := slices.DeleteFunc(leaderCases(), func(c leaderCase) bool { return c.name == caseLargeTrigger })
	figures, err := measureLeaders(cases, trafficSeeds)
	if err != nil {
		t.Fatal(err)
	}

	for i, c := range cases {
		none, exact, stored := medianOf(figures[3*i].Busiest), medianOf(figures[3*i+1].Busiest), medianOf(figures[3*i+2].Busiest)
		goal := min(max(0.04, exact+0.02), none)
		if c.hasBurst {
			goal = none + 0.02
		}
		if stored >= goal {
			t.Errorf("%s: the busiest leader is %.3f above its share, want less than %.3f", c.name, stored, goal)
		}
	}
}
