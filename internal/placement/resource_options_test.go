// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

func ringOfThree(n int, size int64) placement.Topic {
	return repeated(n, size, ids(1, 2, 3), ids(2, 3, 1), ids(3, 1, 2))
}

func TestANarrowScopeChangesOnlyItsPartitions(t *testing.T) {
	allowed := map[placement.Scope][]placement.ShortfallKind{
		placement.EmptyAndDemote: {placement.NotEmptied, placement.NotDemoted, placement.AlmostFull},
		placement.DemoteOnly:     {placement.NotDemoted},
	}

	forSeeds(t, 200, func(t *testing.T, random *rand.Rand) {
		s := resourceScene(random)
		s.options.Scope = []placement.Scope{placement.EmptyAndDemote, placement.DemoteOnly}[random.IntN(2)]

		plan := s.plan(t)
		for name, topic := range s.topics {
			for p, before := range topic.Assignment {
				after, leaving := plan.Assignments[name][p], placement.Added(idsOf(s.brokers), before)
				if s.options.Scope == placement.DemoteOnly || len(leaving) == 0 {
					if copiesOf(before, after) > 0 || !slices.Equal(before, after) && !slices.Contains(s.options.Demoted, before[0]) {
						t.Fatalf("%v becomes %v with %+v", before, after, s.options)
					}
				} else if dropped := placement.Added(slices.Concat(after, leaving, s.options.Cordoned), before); len(dropped) > 0 {
					t.Fatalf("%v becomes %v with %+v", before, after, s.options)
				}
			}
		}

		for _, shortfall := range plan.Shortfalls {
			if !slices.Contains(allowed[s.options.Scope], shortfall.Kind) {
				t.Fatalf("scope %d has the shortfall %v", s.options.Scope, shortfall)
			}
		}
	})
}

func TestEqualLeadersIgnoreTheCapacity(t *testing.T) {
	s := on("aaa", topics{"a": ringOfThree(30, 100)})
	s.options.Capacity = map[int32]int64{1: 40_000, 2: 10_000, 3: 10_000}
	byCapacity := s.applied(t)
	if leaders := placement.Loads(byCapacity.topics)[1].Leaders; leaders != 20 {
		t.Fatalf("without EqualLeaders, the large broker leads %d", leaders)
	}

	byCapacity.options.EqualLeaders = true
	if after, _ := byCapacity.settled(t, 2); placement.Loads(after.topics)[1].Leaders != 10 {
		t.Errorf("the brokers have %v", placement.Loads(after.topics))
	}
}

func TestEqualLeadersCopyLittleForASmallBroker(t *testing.T) {
	forSeeds(t, 20, func(t *testing.T, random *rand.Rand) {
		s := grownScene(1, func(int) int64 { return 1e6 + random.Int64N(1e7) })
		s.options.Capacity = map[int32]int64{1: 4e9, 2: 4e9, 3: 4e9, 4: 1e9}
		s, _ = s.settled(t, 2)

		s.options.EqualLeaders = true
		if _, copied := s.settled(t, 2); copied > bytesOf(s)[3]/5 {
			t.Fatalf("%d bytes are copied, and the small broker had %d", copied, bytesOf(s)[3])
		}
		wantShortfalls(t, s)
	})
}

func TestNegligibleBytesAreWithinTheTolerance(t *testing.T) {
	s := on("aaa", topics{"a": repeated(12, 0, ids(1, 2), ids(2, 3), ids(3, 1))})
	for p := 0; p < 12; p += 3 {
		s.topics["a"].Sizes[p] = 100
	}
	if s.applied(t).equal(s) {
		t.Fatal("nothing moves even without NegligibleBytes")
	}

	s.options.NegligibleBytes = 1000
	if !s.applied(t).equal(s) {
		t.Error("400 bytes cause a change")
	}
	wantShortfalls(t, s)
}

func TestEmptyPartitionsAreSpreadOnlyWithOtherWork(t *testing.T) {
	s := on("aaaaaa", topics{"a": ringOfThree(60, 0)})
	onlyLeaders, _ := s.settled(t, 2)

	s.options.NegligibleBytes = 1 << 20
	after, _ := s.settled(t, 2)
	if replicas := Replicas(after.topics["a"].Assignment, racksOf(s.brokers)); Gap(replicas) > 2 || !after.isWithinTolerance() {
		t.Errorf("the brokers have %v", placement.Loads(after.topics))
	}

	onlyLeaders.options.NegligibleBytes = 1 << 20
	if !onlyLeaders.applied(t).equal(onlyLeaders) {
		t.Error("a cluster with even leaders changes")
	}
	onlyLeaders.options.Demoted = ids(1)
	if replicas, _ := onlyLeaders.copiedFor(onlyLeaders.applied(t)); replicas > 0 {
		t.Errorf("a demotion moves %d replicas", replicas)
	}
}

// withoutRack returns the scene with one broker that has no rack.
func (s scene) withoutRack(at int) scene {
	s.brokers = slices.Clone(s.brokers)
	s.brokers[at].Rack = ""
	return s
}

func TestABrokerWithoutRackGetsNoReplica(t *testing.T) {
	forSeeds(t, 300, func(t *testing.T, random *rand.Rand) {
		s := resourceScene(random)
		at := random.IntN(len(s.brokers))
		s = s.withoutRack(at)
		s.options.AvoidWithoutRack, s.options.MaxBytes = true, math.MaxInt64

		after, id := s.applied(t), s.brokers[at].ID
		s.checkRoom(t, after)
		for name, topic := range s.topics {
			for p, before := range topic.Assignment {
				next := after.topics[name].Assignment[p]
				if slices.Contains(before, id) != slices.Contains(next, id) && !slices.Contains(s.options.Cordoned, id) {
					t.Fatalf("%v becomes %v, and broker %d has no rack", before, next, id)
				}
			}
		}
		if !after.applied(t).equal(after) {
			t.Fatal("the second call changes the result")
		}
	})
}

func TestAvoidWithoutRackGivesABalancedClusterNoWork(t *testing.T) {
	forSeeds(t, 200, func(t *testing.T, random *rand.Rand) {
		s := randomScene(random)
		s = s.withoutRack(random.IntN(len(s.brokers))).applied(t)

		s.options.AvoidWithoutRack = true
		if !s.applied(t).equal(s) {
			t.Fatal("the cluster changes")
		}
	})
}

func TestANewBrokerWithoutRack(t *testing.T) {
	s := on("abcd", topics{"a": ringOfThree(30, 10)}).withoutRack(3)
	s.options.AvoidWithoutRack = true
	if !s.applied(t).equal(s) {
		t.Error("an even cluster changes")
	}
	wantShortfalls(t, s)

	s.brokers = s.brokers[1:]
	wantShortfalls(t, s, shortfall(placement.NotEmptied, placement.ByMissingRack, 1))

	crowded := on("aabbc", topics{"a": repeated(8, 10, ids(1, 2), ids(2, 1), ids(3, 4), ids(4, 3))}).withoutRack(4)
	crowded.options.AvoidWithoutRack = true
	none(t, "racks", TooFewRacks(crowded.applied(t).topics["a"].Assignment, racksOf(crowded.brokers[:4])))
}
