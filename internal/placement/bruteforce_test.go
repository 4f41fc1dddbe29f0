// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"maps"
	"slices"
)

// Goal describes the assignment that each partition should get.
type Goal struct {
	// Replicas is the number of replicas of each partition.
	Replicas int
	// Racks are the brokers that may have replicas, with their racks.
	Racks map[int32]string
	// Spread requires min(replicas, racks) racks. Without it, only new replicas use as many racks
	// as possible.
	Spread bool
}

// Sets returns all sets of brokers that a partition can have after the fewest copies. Of these it
// returns the ones that are the most even over the racks. A preferred leader that may stay does
// stay.
func (g Goal) Sets(list []int32) [][]int32 {
	var best [][]int32
	bestCopies, bestRacks := -1, -1
	for _, set := range g.subsets() {
		if g.Spread && len(TooFewRacks([][]int32{set}, g.Racks)) > 0 || g.dropsLeader(list, set) {
			continue
		}
		copies, racks := copiesOf(list, set), g.rackSquares(set)
		if best == nil || copies < bestCopies || copies == bestCopies && racks < bestRacks {
			best, bestCopies, bestRacks = nil, copies, racks
		}
		if copies == bestCopies && racks == bestRacks {
			best = append(best, set)
		}
	}
	return best
}

// LeastCopies returns the smallest number of copies that reaches the goal.
func (g Goal) LeastCopies(assignment [][]int32) int {
	n := 0
	for _, list := range assignment {
		n += copiesOf(list, g.Sets(list)[0])
	}
	return n
}

func (g Goal) dropsLeader(list, set []int32) bool {
	if len(list) == 0 {
		return false
	}
	_, mayStay := g.Racks[list[0]]
	return mayStay && !slices.Contains(set, list[0])
}

func (g Goal) rackSquares(set []int32) int {
	sum := 0
	for _, n := range perRack(set, g.Racks) {
		sum += n * n
	}
	return sum
}

// subsets returns all sets of brokers of the right size.
func (g Goal) subsets() [][]int32 {
	brokers := slices.Sorted(maps.Keys(g.Racks))
	var out [][]int32
	for mask := range 1 << len(brokers) {
		var set []int32
		for i, id := range brokers {
			if mask>>i&1 == 1 {
				set = append(set, id)
			}
		}
		if len(set) == g.Replicas {
			out = append(out, set)
		}
	}
	return out
}

// LeastSquares tries all combinations of one set per partition and returns the smallest sum of
// squared counts.
func LeastSquares(choices [][][]int32, racks map[int32]string) int {
	best := -1
	chosen := make([][]int32, len(choices))
	var try func(p int)
	try = func(p int) {
		if p == len(choices) {
			if s := Squares(Replicas(chosen, racks)); best < 0 || s < best {
				best = s
			}
			return
		}
		for _, set := range choices[p] {
			chosen[p] = set
			try(p + 1)
		}
	}
	try(0)
	return best
}

// LeastLeaderSquares returns the smallest sum of squared leader counts if any replica of a free
// partition can be its preferred leader.
func LeastLeaderSquares(assignment [][]int32, free []bool, racks map[int32]string) int {
	choices := make([][][]int32, len(assignment))
	for p, list := range assignment {
		choices[p] = [][]int32{list[:1]}
		if free[p] {
			choices[p] = nil
			for _, id := range list {
				choices[p] = append(choices[p], []int32{id})
			}
		}
	}
	return LeastSquares(choices, racks)
}

// Spreads returns all sets of brokers on as many racks as possible, regardless of copies.
func (g Goal) Spreads() [][]int32 {
	var out [][]int32
	for _, set := range g.subsets() {
		if len(TooFewRacks([][]int32{set}, g.Racks)) == 0 {
			out = append(out, set)
		}
	}
	return out
}
