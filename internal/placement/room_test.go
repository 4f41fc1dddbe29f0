// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

type rooms = map[int32]placement.Room

// withRandomRoom returns the scene with a limit for half of the brokers. A third of these are full.
func (s scene) withRandomRoom(random *rand.Rand) scene {
	var total int64
	for _, load := range placement.Loads(s.topics) {
		total += load.Bytes
	}

	s.options.Room = rooms{}
	for _, b := range s.brokers {
		if share := 1 + total/int64(len(s.brokers)); random.IntN(2) == 0 {
			toLimit := max(random.Int64N(share)-share/3, 0)
			s.options.Room[b.ID] = placement.Room{ToLimit: toLimit, ToFull: toLimit + random.Int64N(share)}
		}
	}
	return s
}

// gained returns the bytes that each broker has more in next.
func (s scene) gained(next scene) map[int32]int64 {
	gained := map[int32]int64{}
	before, after := placement.Loads(s.topics), placement.Loads(next.topics)
	for _, b := range s.brokers {
		gained[b.ID] = after[b.ID].Bytes - before[b.ID].Bytes
	}
	return gained
}

// roomAfter returns the room that is left in next.
func (s scene) roomAfter(next scene) rooms {
	left, gained := maps.Clone(s.options.Room), s.gained(next)
	for id, room := range left {
		left[id] = placement.Room{ToLimit: max(room.ToLimit-gained[id], 0), ToFull: max(room.ToFull-gained[id], 0)}
	}
	return left
}

// checkRoom fails the test if a broker gains more than its room. The replicas that have to leave a
// broker are excused.
func (s scene) checkRoom(t *testing.T, next scene) {
	t.Helper()
	var forced int64
	for name, topic := range s.topics {
		for p, before := range topic.Assignment {
			if len(placement.Added(idsOf(s.brokers), before)) > 0 {
				forced += topic.Sizes[p] * int64(copiesOf(before, next.topics[name].Assignment[p]))
			}
		}
	}

	gained := s.gained(next)
	for id, room := range s.options.Room {
		if forced -= max(gained[id]-room.ToLimit, 0); forced < 0 {
			t.Fatalf("broker %d gains %d bytes with %+v", id, gained[id], room)
		}
	}
}

// resourceScene returns an unwell scene with some of the options that only the resource sets.
func resourceScene(random *rand.Rand) scene {
	s := unwellScene(random)
	if random.IntN(3) > 0 {
		s = s.withRandomRoom(random)
	}
	s.options.EqualLeaders = random.IntN(2) == 0
	s.options.NegligibleBytes = []int64{0, 1, 1000}[random.IntN(3)]
	s.options.Scope = []placement.Scope{placement.EmptyAndDemote, placement.DemoteOnly, 0, 0, 0, 0}[random.IntN(6)]
	return s
}

func callsFor(s scene) int {
	if s.options.MaxBytes < math.MaxInt64 {
		return 400
	}
	return 2
}

func TestRebalanceClusterKeepsItsPromisesWithTheOptionsOfTheResource(t *testing.T) {
	forSeeds(t, 400, func(t *testing.T, random *rand.Rand) {
		s := resourceScene(random)
		s, _ = s.settled(t, callsFor(s))

		for _, shortfall := range s.plan(t).Shortfalls {
			if len(shortfall.Reasons) == 0 || shortfall.Reasons[0].String() == "" || shortfall.Reasons[0] == placement.ByBudget {
				t.Fatalf("a plan without changes has the shortfall %#v", shortfall)
			}
		}
	})
}

func TestABudgetThatIsEnoughChangesNothing(t *testing.T) {
	check := func(t *testing.T, s scene) {
		t.Helper()
		s.options.MaxBytes = math.MaxInt64
		unlimited := s.applied(t)
		if _, s.options.MaxBytes = s.copiedFor(unlimited); !s.applied(t).equal(unlimited) {
			t.Fatalf("a budget of %d bytes changes the result", s.options.MaxBytes)
		}
	}

	forSeeds(t, 100, func(t *testing.T, random *rand.Rand) { check(t, resourceScene(random)) })

	// There is little work, and most partitions are larger than all of it.
	forSeeds(t, 300, func(t *testing.T, random *rand.Rand) {
		s := on("aaaa", topics{})
		for i := range 12 {
			s.topics[fmt.Sprint("t", i)] = repeated(1, 1+random.Int64N(100), ids(1+random.Int32N(4)))
		}
		check(t, s.applied(t).resized(random, 0.3))
	})
}

func wantShortfalls(t *testing.T, s scene, want ...placement.Shortfall) {
	t.Helper()
	if got := s.plan(t).Shortfalls; len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		t.Errorf("got the shortfalls %v, want %v", got, want)
	}
}

func shortfall(kind placement.ShortfallKind, reason placement.Reason, brokers ...int32) placement.Shortfall {
	return placement.Shortfall{Kind: kind, Brokers: brokers, Reasons: []placement.Reason{reason}}
}

func bytesOf(s scene) (bytes []int64) {
	for _, b := range s.brokers {
		bytes = append(bytes, placement.Loads(s.topics)[b.ID].Bytes)
	}
	return bytes
}

func TestOtherBrokersDivideWhatABrokerHasNoRoomFor(t *testing.T) {
	s := on("aaaa", topics{"a": repeated(100, 10, ids(1), ids(2))})
	s.options.Room = rooms{4: {ToLimit: 100, ToFull: 1000}}

	after, _ := s.settled(t, 2)
	if got := bytesOf(after); !slices.Equal(got, []int64{300, 300, 300, 100}) {
		t.Errorf("the brokers have %v bytes", got)
	}
	wantShortfalls(t, s,
		shortfall(placement.UnevenBytes, placement.ByRoom, 1, 2, 3, 4),
		shortfall(placement.UnevenLeaders, placement.ByRoom, 1, 2, 3, 4))
}

func TestAFullBrokerOnlySends(t *testing.T) {
	s := on("aa", topics{"large": repeated(400, 8, ids(1)), "small": repeated(400, 1, ids(2))})
	s.topics["empty"] = repeated(600, 0, ids(1, 2), ids(2, 1)) // These make up for uneven leaders.
	s.options.Room = rooms{1: {ToFull: 100}}

	after, _ := s.settled(t, 2)
	if !after.topics["small"].Assignment.Equal(s.topics["small"].Assignment) || !after.isWithinTolerance() {
		t.Errorf("the brokers have %v, and broker 1 gets %d replicas",
			placement.Loads(after.topics), Replicas(after.topics["small"].Assignment, racksOf(s.brokers))[1])
	}
}

func TestRacksAreRepairedAsFarAsThereIsRoom(t *testing.T) {
	s := on("ababc", topics{"a": repeated(40, 10, ids(1, 2, 3), ids(2, 3, 4), ids(3, 4, 1), ids(4, 1, 2))})
	s.options.Room, s.options.Tolerance = rooms{5: {ToLimit: 255, ToFull: 1000}}, 0.3

	after, _ := s.settled(t, 2)
	if got := bytesOf(after)[4]; got != 250 {
		t.Errorf("the only broker of rack c has %d bytes, want 250", got)
	}
	wantShortfalls(t, s, shortfall(placement.TooFewRacks, placement.ByRoom, 5))
}

func TestEmptyingUsesTheRoomInOrder(t *testing.T) {
	for name, c := range map[string]struct {
		racks string
		room  rooms
		want  []int64
	}{
		"below the limit":    {"abb", rooms{2: {ToLimit: 20, ToFull: 500}}, []int64{100, 20, 80}},
		"below a full disk":  {"abb", rooms{2: {ToFull: 30}, 3: {ToLimit: 10, ToFull: 70}}, []int64{100, 30, 70}},
		"racks come first":   {"aab", rooms{3: {}}, []int64{50, 50, 100}},
		"no broker has room": {"abb", rooms{2: {}, 3: {}}, []int64{100, 50, 50}},
	} {
		s := on(c.racks, topics{"a": repeated(10, 10, ids(9, 1))})
		s.options.Room = c.room

		if after, _ := s.settled(t, 2); !slices.Equal(bytesOf(after), c.want) {
			t.Errorf("%s: got %v, want %v", name, bytesOf(after), c.want)
		}
	}
}
