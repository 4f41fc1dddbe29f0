// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"pgregory.net/rapid"
)

// change is a random call of placement.Change. The current assignment contains brokers that are
// gone.
type change struct {
	topic   string
	current placement.Assignment
	target  placement.Target
}

func (c change) run(t failer) placement.Assignment {
	t.Helper()
	got, err := placement.Change(c.topic, c.current, c.target)
	return must(t, got, err)
}

func (c change) goal() Goal {
	return Goal{Replicas: c.target.ReplicationFactor, Racks: racksOf(c.target.Brokers), Spread: c.target.Racks == placement.RacksSpread}
}

func changeGen(brokers, partitions int, modes ...placement.RackMode) *rapid.Generator[change] {
	return rapid.Custom(func(t *rapid.T) change {
		cluster := brokersGen(1, brokers).Draw(t, "cluster")
		ids := append(idsOf(cluster), 100, 101) // two brokers that are gone
		n := rapid.IntRange(1, partitions).Draw(t, "current partitions")
		return change{
			topic:   topicGen().Draw(t, "topic"),
			current: assignmentGen(ids, n, 4).Draw(t, "current"),
			target: placement.Target{
				Partitions:        n + rapid.IntRange(0, 2).Draw(t, "more partitions"),
				ReplicationFactor: rapid.IntRange(1, len(cluster)).Draw(t, "rf"),
				Brokers:           cluster, Allowed: idsOf(cluster),
				Racks: rapid.SampledFrom(modes).Draw(t, "racks"),
			},
		}
	})
}

var allModes = []placement.RackMode{placement.RacksPrefer, placement.RacksSpread, placement.RacksIgnore}

func TestChangeIsCorrectAndStable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(10, 30, allModes...).Draw(t, "change")
		before := c.current.Clone()
		got := c.run(t)
		racks := racksOf(c.target.Brokers)
		none(t, "form", Malformed(got, racks, c.target.Partitions, c.target.ReplicationFactor))
		if c.target.Racks == placement.RacksSpread {
			none(t, "racks", TooFewRacks(got, racks))
		}
		if !satisfied(got, c.target) {
			t.Fatalf("satisfied(%v) = false", got)
		}
		if !c.run(t).Equal(got) {
			t.Fatalf("a second call returns another assignment")
		}
		if !c.current.Equal(before) {
			t.Fatalf("Change modified its argument: %v, was %v", c.current, before)
		}
		c.current = got
		if !c.run(t).Equal(got) {
			t.Fatalf("an assignment that satisfies the target changed: %v", got)
		}
	})
}

func TestChangeNeedsTheFewestCopies(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(7, 8, allModes...).Draw(t, "change")
		goal := c.goal()
		if c.target.Racks == placement.RacksIgnore {
			for id := range goal.Racks {
				goal.Racks[id] = ""
			}
		}
		got := c.run(t)
		if copies, least := Copies(c.current, got), goal.LeastCopies(c.current); copies != least {
			t.Fatalf("%d copies, the least is %d: %v -> %v", copies, least, c.current, got)
		}
	})
}

func TestChangeIsAsEvenAsBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(5, 3, placement.RacksPrefer).Draw(t, "change")
		got := c.run(t)
		racks := racksOf(c.target.Brokers)
		choices, free := make([][][]int32, len(got)), make([]bool, len(got))
		for p, list := range got {
			var old []int32
			if p < len(c.current) {
				old = c.current[p]
			}
			choices[p] = c.goal().Sets(old)
			free[p] = len(old) == 0 || !slices.Contains(list, old[0])
		}
		if least, s := LeastSquares(choices, racks), Squares(Replicas(got, racks)); s != least {
			t.Fatalf("replica squares %d, brute force finds %d: %v -> %v", s, least, c.current, got)
		}
		if least, s := LeastLeaderSquares(got, free, racks), Squares(Leaders(got, racks)); s != least {
			t.Fatalf("leader squares %d, brute force finds %d: %v -> %v", s, least, c.current, got)
		}
	})
}

func TestChangeKeepsTheOrderAndTheLeader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(8, 12, allModes...).Draw(t, "change")
		got := c.run(t)
		for p, old := range c.current {
			mayStay := slices.Contains(c.target.Allowed, old[0])
			if mayStay && got[p][0] != old[0] {
				t.Fatalf("partition %d: leader %d left: %v -> %v", p, old[0], old, got[p])
			}
			if !mayStay {
				continue // a new first replica comes from anywhere in the list
			}
			var last = -1
			for _, id := range got[p] {
				if at := slices.Index(old, id); at >= 0 && at < last {
					t.Fatalf("partition %d: order lost: %v -> %v", p, old, got[p])
				} else if at >= 0 {
					last = at
				}
			}
		}
	})
}

func TestRemovingABrokerMovesOnlyItsReplicas(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cluster := brokersGen(4, 10).Draw(t, "cluster")
		current := assignmentGen(idsOf(cluster), rapid.IntRange(1, 40).Draw(t, "n"), 3).Draw(t, "current")
		gone := rapid.SampledFrom(idsOf(cluster)).Draw(t, "gone")
		allowed := slices.DeleteFunc(idsOf(cluster), func(id int32) bool { return id == gone })
		moved, err := placement.Change("t", current, placement.Target{Brokers: cluster, Allowed: allowed})
		got := must(t, moved, err)
		for p, old := range current {
			at := slices.Index(old, gone)
			if at < 0 && !slices.Equal(old, got[p]) {
				t.Fatalf("partition %d had nothing on %d: %v -> %v", p, gone, old, got[p])
			}
			if at > 0 {
				want := slices.Clone(old)
				want[at] = got[p][at]
				if !slices.Equal(want, got[p]) || slices.Contains(old, got[p][at]) {
					t.Fatalf("partition %d: more than broker %d replaced: %v -> %v", p, gone, old, got[p])
				}
			}
		}
	})
}

// satisfied reports whether Change would return the assignment unchanged.
func satisfied(current placement.Assignment, target placement.Target) bool {
	changed, err := placement.Change("", current, target)
	return err == nil && changed.Equal(current)
}

func TestPartitionsThatSatisfyTheTargetStay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(8, 20, allModes...).Draw(t, "change")
		got := c.run(t)
		alone := c.target
		alone.Partitions = 1
		for p, list := range c.current {
			if satisfied(placement.Assignment{list}, alone) && !slices.Equal(list, got[p]) {
				t.Fatalf("partition %d satisfied the target: %v -> %v", p, list, got[p])
			}
		}
	})
}

func TestPartlyAppliedChangeHasTheSameResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(9, 20, allModes...).Draw(t, "change")
		want := c.run(t)
		half := c.current.Clone()
		for p := range half {
			if rapid.Bool().Draw(t, "arrived") {
				half[p] = want[p]
			}
		}
		c.current = half
		if got := c.run(t); !got.Equal(want) {
			t.Fatalf("from %v to %v, first result %v", half, got, want)
		}
	})
}

func TestFencedBrokersGetNoNewReplicas(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := changeGen(9, 20, allModes...).Draw(t, "change")
		spare := len(c.target.Brokers) - c.target.ReplicationFactor
		c.target.Avoid = rapid.Permutation(idsOf(c.target.Brokers)).Draw(t, "fenced")[:rapid.IntRange(0, spare).Draw(t, "n")]
		want := c.run(t)
		half := c.current.Clone()
		for p, list := range want {
			for _, id := range list {
				if slices.Contains(c.target.Avoid, id) && (p >= len(half) || !slices.Contains(half[p], id)) {
					t.Fatalf("partition %d: a new replica on the fenced broker %d: %v", p, id, list)
				}
			}
		}
		for p := range half {
			if rapid.Bool().Draw(t, "arrived") {
				half[p] = want[p]
			}
		}
		c.current = half
		if got := c.run(t); !got.Equal(want) {
			t.Fatalf("from %v to %v, first result %v", half, got, want)
		}
	})
}

// New partitions are created before replicas are added, with the present replication factor.
func TestAddedPartitionsDoNotChangeTheResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(1, 9).Draw(t, "cluster")
		now := rapid.IntRange(1, len(brokers)).Draw(t, "rf now")
		target := placement.Target{
			Partitions:        rapid.IntRange(2, 30).Draw(t, "partitions"),
			ReplicationFactor: rapid.IntRange(now, len(brokers)).Draw(t, "rf"),
			Brokers:           brokers,
		}
		ids := idsOf(brokers)
		current := make(placement.Assignment, rapid.IntRange(1, target.Partitions).Draw(t, "now"))
		for p := range current {
			current[p] = slices.Clone(rapid.Permutation(ids).Draw(t, "list")[:now])
		}
		changed, err := placement.Change("t", current, target)
		want := must(t, changed, err)
		half := current.Clone()
		for _, list := range want[len(current):] {
			half = append(half, list[:now])
		}
		changed, err = placement.Change("t", half, target)
		if got := must(t, changed, err); !got.Equal(want) {
			t.Fatalf("from %v to %v, first result %v", half, got, want)
		}
	})
}

// If the replication factor is lowered at the same time, new partitions are created with as many
// replicas as the old ones still have.
func TestAddedPartitionsWithSurplusReplicasDoNotChangeTheResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(2, 9).Draw(t, "cluster")
		now := rapid.IntRange(2, len(brokers)).Draw(t, "rf now")
		target := placement.Target{
			Partitions:        rapid.IntRange(2, 20).Draw(t, "partitions"),
			ReplicationFactor: rapid.IntRange(1, now-1).Draw(t, "rf"),
			Brokers:           brokers,
		}
		current := make(placement.Assignment, rapid.IntRange(1, target.Partitions).Draw(t, "now"))
		for p := range current {
			current[p] = slices.Clone(rapid.Permutation(idsOf(brokers)).Draw(t, "list")[:now])
		}
		changed, err := placement.Change("t", current, target)
		want := must(t, changed, err)
		changed, err = placement.Change("t", want, placement.Target{ReplicationFactor: now, Brokers: brokers})
		larger := must(t, changed, err)
		half := slices.Concat(current, larger[len(current):])
		for p := len(current); p < len(half); p++ {
			if !slices.Equal(half[p][:target.ReplicationFactor], want[p]) {
				t.Fatalf("partition %d: %v does not begin with %v", p, half[p], want[p])
			}
		}
		changed, err = placement.Change("t", half, target)
		if got := must(t, changed, err); !got.Equal(want) {
			t.Fatalf("from %v to %v, first result %v", half, got, want)
		}
	})
}
