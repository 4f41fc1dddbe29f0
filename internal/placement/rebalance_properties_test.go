// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"pgregory.net/rapid"
)

func TestRebalanceIsCorrectAndStable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(4, 10).Draw(t, "cluster")
		ids := append(idsOf(brokers), 100)
		current := assignmentGen(ids, rapid.IntRange(1, 40).Draw(t, "n"), 4).Draw(t, "current")
		before := current.Clone()
		balanced, err := placement.Rebalance("t", current, brokers)
		got := must(t, balanced, err)
		racks := racksOf(brokers)
		none(t, "form", Malformed(got, racks, len(current), 0))
		none(t, "racks", TooFewRacks(got, racks))
		for p := range current {
			if len(got[p]) != len(current[p]) {
				t.Fatalf("partition %d: replica count changed: %v -> %v", p, current[p], got[p])
			}
		}
		if !current.Equal(before) {
			t.Fatalf("Rebalance modified its argument")
		}
		balanced, err = placement.Rebalance("t", got, brokers)
		if again := must(t, balanced, err); !again.Equal(got) {
			t.Fatalf("an even assignment changed: %v -> %v", got, again)
		}
	})
}

func TestRebalanceIsEvenOverRacksOfEqualSize(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := evenBrokersGen().Draw(t, "cluster")
		rf := rapid.IntRange(1, min(4, len(brokers))).Draw(t, "rf")
		current := make(placement.Assignment, rapid.IntRange(1, 60).Draw(t, "n"))
		for p := range current {
			current[p] = slices.Clone(rapid.Permutation(idsOf(brokers)).Draw(t, "list")[:rf])
		}
		balanced, err := placement.Rebalance("t", current, brokers)
		got := must(t, balanced, err)
		if gap := Gap(Replicas(got, racksOf(brokers))); gap > 1 {
			t.Fatalf("replica gap %d", gap)
		}
		if gap := Gap(Leaders(got, racksOf(brokers))); gap > 1 {
			t.Fatalf("leader gap %d", gap)
		}
	})
}

// This is true without racks only.
func TestRebalanceMovesOnlyTheSurplus(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(4, 8).Draw(t, "cluster")
		for i := range brokers {
			brokers[i].Rack = ""
		}
		current := assignmentGen(idsOf(brokers), rapid.IntRange(1, 30).Draw(t, "n"), 3).Draw(t, "current")
		balanced, err := placement.Rebalance("t", current, brokers)
		got := must(t, balanced, err)
		before, after := Replicas(current, racksOf(brokers)), Replicas(got, racksOf(brokers))
		surplus := 0
		for id, n := range before {
			surplus += max(0, n-after[id])
		}
		if copies := Copies(current, got); copies != surplus {
			t.Fatalf("%d copies, the surplus is %d: %v -> %v", copies, surplus, current, got)
		}
	})
}

func TestRebalanceIsAsEvenAsBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(3, 5).Draw(t, "cluster")
		rf := rapid.IntRange(1, 3).Draw(t, "rf")
		current := make(placement.Assignment, rapid.IntRange(1, 4).Draw(t, "n"))
		choices, free := make([][][]int32, len(current)), make([]bool, len(current))
		racks := racksOf(brokers)
		for p := range current {
			current[p] = slices.Clone(rapid.Permutation(idsOf(brokers)).Draw(t, "list")[:rf])
			choices[p], free[p] = Goal{Replicas: rf, Racks: racks}.Spreads(), true
		}
		balanced, err := placement.Rebalance("t", current, brokers)
		got := must(t, balanced, err)
		if least, s := LeastSquares(choices, racks), Squares(Replicas(got, racks)); s != least {
			t.Fatalf("replica squares %d, brute force finds %d: %v -> %v", s, least, current, got)
		}
		if least, s := LeastLeaderSquares(got, free, racks), Squares(Leaders(got, racks)); s != least {
			t.Fatalf("leader squares %d, brute force finds %d: %v -> %v", s, least, current, got)
		}
	})
}
