// SPDX-License-Identifier: MPL-2.0

package placement_test

import "testing"

var threeRacks = map[int32]string{1: "a", 2: "b", 3: "c", 4: "a", 5: "b", 6: "c"}

func TestCheckerFindsFaults(t *testing.T) {
	correct := [][]int32{{1, 2, 3}, {2, 3, 4}, {6, 4, 5}}
	twoRacks := map[int32]string{1: "a", 2: "a", 3: "a", 4: "b", 5: "b"}
	for _, c := range []struct {
		name string
		got  []string
		want int
	}{
		{"correct: form", Malformed(correct, threeRacks, 3, 3), 0},
		{"correct: racks", TooFewRacks(correct, threeRacks), 0},
		{"correct: even racks", UnevenRacks(correct, threeRacks), 0},
		{"partition missing", Malformed(correct[:2], threeRacks, 3, 3), 1},
		{"replica missing", Malformed([][]int32{{1, 2}}, threeRacks, 1, 3), 1},
		{"empty list, any number", Malformed([][]int32{{}}, threeRacks, 1, 0), 1},
		{"broker twice", Malformed([][]int32{{1, 2, 1}}, threeRacks, 1, 3), 1},
		{"broker unknown", Malformed([][]int32{{1, 2, 99}}, threeRacks, 1, 3), 1},
		{"two in one rack", TooFewRacks([][]int32{{1, 4, 2}}, threeRacks), 1},
		{"all in one rack", TooFewRacks([][]int32{{1, 2}, {1, 4}}, twoRacks), 1},
		{"3 + 1 over two racks", UnevenRacks([][]int32{{1, 2, 3, 4}}, twoRacks), 1},
		{"3 + 2 where the other rack is full", UnevenRacks([][]int32{{1, 2, 3, 4, 5}}, twoRacks), 0},
	} {
		if len(c.got) != c.want {
			t.Errorf("%s: %v, want %d findings", c.name, c.got, c.want)
		}
	}
}

func TestCheckerCounts(t *testing.T) {
	assignment := [][]int32{{1, 2}, {1, 3}, {1, 2}}
	racks := map[int32]string{1: "", 2: "", 3: "", 4: ""}
	if got := Gap(Replicas(assignment, racks)); got != 3 {
		t.Errorf("replica gap %d, want 3 (broker 4 has none)", got)
	}
	if got := Gap(Leaders(assignment, racks)); got != 3 {
		t.Errorf("leader gap %d, want 3", got)
	}
	if got := Squares(Replicas(assignment, racks)); got != 9+4+1 {
		t.Errorf("squares %d, want 14", got)
	}
	if got := Copies(assignment, [][]int32{{2, 1}, {1, 4}, {3, 4}, {1, 2}}); got != 3 {
		t.Errorf("copies %d, want 3 (order and new partitions are free)", got)
	}
}

func TestBruteForceOnKnownCases(t *testing.T) {
	racks := map[int32]string{1: "a", 2: "a", 3: "b"}
	kept := Goal{Replicas: 2, Racks: racks}
	if got := kept.LeastCopies([][]int32{{1, 2}}); got != 0 {
		t.Errorf("a full partition copies %d, want 0", got)
	}
	spread := Goal{Replicas: 2, Racks: racks, Spread: true}
	if got := spread.LeastCopies([][]int32{{1, 2}, {1, 3}}); got != 1 {
		t.Errorf("one partition in one rack copies %d, want 1", got)
	}
	if got := spread.Sets([]int32{1, 2}); len(got) != 1 || got[0][1] != 3 {
		t.Errorf("sets %v, want only 1 and 3: the leader stays", got)
	}
	if got := LeastSquares([][][]int32{{{1}, {2}}, {{1}}, {{1}, {3}}}, racks); got != 3 {
		t.Errorf("least squares %d, want 3", got)
	}
	free := []bool{true, false}
	if got := LeastLeaderSquares([][]int32{{1, 2}, {1, 3}}, free, racks); got != 2 {
		t.Errorf("least leader squares %d, want 2", got)
	}
}
