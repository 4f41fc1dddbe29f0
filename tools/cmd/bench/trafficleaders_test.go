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

	for _, f := range figures {
		if before, after := medianOf(f.Before), medianOf(f.After); before <= 0.1 || after >= 0.04 {
			t.Errorf("%s: the busiest leader goes from %.3f to %.3f above its share, want from over 0.1 to less than 0.04", f.Case, before, after)
		}
	}
}
