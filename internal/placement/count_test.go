// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"fmt"
	"maps"
	"slices"
)

// The property tests check results with simple code of their own: this file counts, and bruteforce_test.go tries all
// possible assignments. An assignment is a slice of broker lists by partition, and racks maps each broker to its rack.

// Replicas returns the number of replicas on each broker, also on brokers without a rack in racks.
func Replicas(assignment [][]int32, racks map[int32]string) map[int32]int {
	n := map[int32]int{}
	for id := range racks {
		n[id] = 0
	}
	for _, list := range assignment {
		for _, id := range list {
			n[id]++
		}
	}
	return n
}

// Leaders returns the number of preferred leaders on each broker.
func Leaders(assignment [][]int32, racks map[int32]string) map[int32]int {
	firsts := make([][]int32, 0, len(assignment))
	for _, list := range assignment {
		if len(list) > 0 {
			firsts = append(firsts, list[:1])
		}
	}
	return Replicas(firsts, racks)
}

// Gap returns the largest count minus the smallest.
func Gap(counts map[int32]int) int {
	all := slices.Collect(maps.Values(counts))
	return slices.Max(all) - slices.Min(all)
}

// Squares returns the sum of the squared counts. The smaller it is, the more even are the counts.
func Squares(counts map[int32]int) int {
	sum := 0
	for _, n := range counts {
		sum += n * n
	}
	return sum
}

// Copies returns the number of replicas that a change copies. New partitions are empty and need no
// copies.
func Copies(before, after [][]int32) int {
	n := 0
	for p := range min(len(before), len(after)) {
		n += copiesOf(before[p], after[p])
	}
	return n
}

func copiesOf(before, after []int32) int {
	n := 0
	for _, id := range after {
		if !slices.Contains(before, id) {
			n++
		}
	}
	return n
}

// Malformed returns the problems in the form of an assignment: the number of partitions or replicas,
// a broker twice in a list, or a broker that is not in racks. If replicas is 0, any number of
// replicas but zero is right.
func Malformed(assignment [][]int32, racks map[int32]string, partitions, replicas int) []string {
	var found []string
	if len(assignment) != partitions {
		found = append(found, fmt.Sprintf("%d partitions, want %d", len(assignment), partitions))
	}
	for p, list := range assignment {
		if len(list) == 0 || replicas != 0 && len(list) != replicas {
			found = append(found, fmt.Sprintf("partition %d: %d replicas, want %d", p, len(list), replicas))
		}
		for i, id := range list {
			if _, ok := racks[id]; !ok {
				found = append(found, fmt.Sprintf("partition %d: broker %d is not allowed", p, id))
			}
			for _, other := range list[:i] {
				if other == id {
					found = append(found, fmt.Sprintf("partition %d: broker %d twice", p, id))
				}
			}
		}
	}
	return found
}

// TooFewRacks returns the partitions that are on fewer racks than min(replicas, racks).
func TooFewRacks(assignment [][]int32, racks map[int32]string) []string {
	all := map[string]bool{}
	for _, rack := range racks {
		all[rack] = true
	}
	var found []string
	for p, list := range assignment {
		want := min(len(list), len(all))
		if got := len(perRack(list, racks)); got < want {
			found = append(found, fmt.Sprintf("partition %d: %d racks, want %d", p, got, want))
		}
	}
	return found
}

// UnevenRacks returns the partitions that have at least two more replicas in one rack than in
// another one with a free broker.
func UnevenRacks(assignment [][]int32, racks map[int32]string) []string {
	size := map[string]int{}
	for _, rack := range racks {
		size[rack]++
	}
	var found []string
	for p, list := range assignment {
		have := perRack(list, racks)
		for full, n := range have {
			for poor, room := range size {
				if n-have[poor] >= 2 && have[poor] < room {
					found = append(found, fmt.Sprintf("partition %d: %d in rack %q, %d in %q", p, n, full, have[poor], poor))
				}
			}
		}
	}
	slices.Sort(found)
	return found
}

func perRack(list []int32, racks map[int32]string) map[string]int {
	n := map[string]int{}
	for _, id := range list {
		n[racks[id]]++
	}
	return n
}
