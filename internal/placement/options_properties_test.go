// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/bits"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// scene is the input of one call of RebalanceCluster.
type scene struct {
	topics  map[string]placement.Topic
	brokers []placement.Broker
	options placement.Options
}

// randomScene returns a cluster with 3 to 8 brokers. Some may be empty, and racks may differ in size.
func randomScene(random *rand.Rand) scene {
	s := scene{topics: map[string]placement.Topic{}, options: placement.DefaultOptions()}
	racks := 1 + random.IntN(3)
	for i := range 3 + random.IntN(6) {
		s.brokers = append(s.brokers, placement.Broker{ID: int32(i), Rack: fmt.Sprint(i % racks)})
	}

	used, sizes := 3+random.IntN(len(s.brokers)-2), random.IntN(4)
	for i := range 1 + random.IntN(15) {
		topic := placement.Topic{Assignment: make(placement.Assignment, 1+random.IntN(16))}
		replicas, sorted, usual := 1+random.IntN(3), random.IntN(3) == 0, int64(1)<<random.IntN(13)/4
		for p := range topic.Assignment {
			for _, b := range random.Perm(used)[:replicas] {
				topic.Assignment[p] = append(topic.Assignment[p], int32(b))
			}
			if sorted { // few brokers lead
				slices.Sort(topic.Assignment[p])
			}
			topic.Sizes = append(topic.Sizes, []int64{500, random.Int64N(1000), usual, usual + random.Int64N(1+usual/10)}[sizes])
		}
		s.topics[fmt.Sprint("topic-", i)] = topic
	}
	return s
}

// steeredScene returns a random scene with some of the options, and sometimes a broker to empty.
func steeredScene(random *rand.Rand) scene {
	s := randomScene(random)
	if len(s.brokers) > 3 && random.IntN(3) == 0 {
		s.brokers = s.brokers[1:]
	}
	if len(s.brokers) > 3 && random.IntN(3) == 0 {
		s.options.Cordoned = []int32{random.Int32N(int32(len(s.brokers)))}
	}
	if random.IntN(2) == 0 {
		s.options.MaxBytes = random.Int64N(5000)
	}
	s.options.Tolerance = []float64{0, 0.02, 0.1, 0.1, 0.3}[random.IntN(5)]

	first := s.topics["topic-0"]
	first.Keep = random.IntN(2) == 0
	s.topics["topic-0"] = first
	return s
}

var seedFactor = flag.Uint64("seeds", 1, "factor for the number of seeded clusters")

func forSeeds(t *testing.T, n uint64, test func(t *testing.T, random *rand.Rand)) {
	t.Helper()
	var seed uint64
	defer func() {
		if t.Failed() {
			t.Logf("seed %d", seed)
		}
	}()
	if most, err := strconv.ParseUint(os.Getenv("SIMULATION_RUNS"), 10, 64); err == nil {
		n = min(n, most) // for make test-quick
	}
	for ; seed < n**seedFactor; seed++ {
		test(t, rand.New(rand.NewPCG(seed, 0)))
	}
}

// applied returns the scene after one call.
func (s scene) applied(t *testing.T) scene {
	t.Helper()
	got, err := placement.RebalanceCluster(s.topics, s.brokers, s.options)
	if err != nil {
		t.Fatal(err)
	}

	next := s
	next.topics = maps.Clone(s.topics)
	for name, topic := range s.topics {
		topic.Assignment = got[name]
		next.topics[name] = topic
	}
	if len(s.options.Room) > 0 {
		next.options.Room = s.roomAfter(next)
	}
	return next
}

func (s scene) assignments() map[string]placement.Assignment {
	all := map[string]placement.Assignment{}
	for name, topic := range s.topics {
		all[name] = topic.Assignment
	}
	return all
}

func (s scene) equal(other scene) bool {
	return maps.EqualFunc(s.assignments(), other.assignments(), placement.Assignment.Equal)
}

// copiedFor returns the number and the size of the replicas that are new in next.
func (s scene) copiedFor(next scene) (replicas int, size int64) {
	for name, topic := range s.topics {
		for p, before := range topic.Assignment {
			n := copiesOf(before, next.topics[name].Assignment[p])
			replicas, size = replicas+n, size+int64(n)*topic.Sizes[p]
		}
	}
	return replicas, size
}

// leaderLimit returns the most partitions that a broker may lead. By Hall's theorem, the replicas force
// more than the share plus one only if a set of brokers has too many partitions to itself.
func leaderLimit(a placement.Assignment, racks map[int32]string) int {
	limit := (len(a)+len(racks)-1)/len(racks) + 1
	if slices.Max(slices.Collect(maps.Values(Leaders(a, racks)))) <= limit {
		return limit
	}

	var candidates []uint
	for _, replicas := range a {
		mask := uint(1) << replicas[0]
		for _, id := range replicas {
			if _, listed := racks[id]; listed {
				mask |= 1 << id
			}
		}
		candidates = append(candidates, mask)
	}

	for brokers := uint(1); brokers < 1<<9; brokers++ {
		enclosed, n := 0, bits.OnesCount(brokers)
		for _, mask := range candidates {
			if mask&^brokers == 0 {
				enclosed++
			}
		}
		limit = max(limit, (enclosed+n-1)/n)
	}
	return limit
}

// crowdedTopics describes the topics of which a listed broker leads too many partitions.
func (s scene) crowdedTopics() (found []string) {
	racks := racksOf(s.brokers)
	for name, topic := range s.topics {
		limit := leaderLimit(topic.Assignment, racks)
		for id, n := range Leaders(topic.Assignment, racks) {
			if n > limit && !topic.Keep && racks[id] != "" {
				found = append(found, fmt.Sprintf("broker %d leads %d of %s, limit %d", id, n, name, limit))
			}
		}
	}
	return found
}

// checkStep fails the test if the change to next breaks a promise of RebalanceCluster.
func (s scene) checkStep(t *testing.T, next scene) {
	t.Helper()
	s.checkRoom(t, next)
	if s.options.Scope == placement.Everything && s.hasOnlyFreeLeaders() && !next.needsItsLeaders() {
		none(t, "leaders", next.crowdedTopics())
	}
	if _, size := s.copiedFor(next); size > s.options.MaxBytes {
		t.Fatalf("%d bytes are copied, the limit is %d", size, s.options.MaxBytes)
	}

	for name, topic := range s.topics {
		if topic.Keep && !topic.Assignment.Equal(next.topics[name].Assignment) {
			t.Fatalf("the kept topic %s has changed", name)
		}
		for p, before := range topic.Assignment {
			after := next.topics[name].Assignment[p]
			if fault := cmp.Or(s.faultOf(before, after), s.healthFaultOf(topic, p, after)); fault != "" {
				t.Fatalf("%s/%d: %v -> %v %s", name, p, before, after, fault)
			}
		}
	}
}

func (s scene) faultOf(before, after []int32) string {
	racks := racksOf(s.brokers)
	unlisted := func(id int32) bool { return racks[id] == "" }
	countRacks := func(list []int32) int { return len(perRack(slices.DeleteFunc(slices.Clone(list), unlisted), racks)) }
	changed := func(id int32) bool { return slices.Contains(before, id) != slices.Contains(after, id) }

	switch {
	case len(after) != len(before) || len(slices.Compact(slices.Sorted(slices.Values(after)))) != len(before):
		return "changes the number of replicas"
	case countRacks(after) < countRacks(before):
		return "loses a rack"
	case slices.ContainsFunc(after, func(id int32) bool { return unlisted(id) && changed(id) }):
		return "adds a broker that is not listed"
	case !slices.Equal(before, after) && overlap(after, s.options.Cordoned):
		return "is a new list with a cordoned broker"
	case !slices.ContainsFunc(before, unlisted) && slices.ContainsFunc(slices.Concat(s.options.Cordoned, s.options.Down), changed):
		return "changes a broker that is cordoned or down"
	case overlap(placement.Added(before, after), s.options.Down):
		return "adds a broker that is down"
	case len(placement.CheckChange(placement.Assignment{before}, placement.Assignment{after}, s.brokers, nil)) > 0 && !slices.ContainsFunc(before, unlisted):
		return "fails the checks of a plan"
	}
	return ""
}

// settled applies and checks results until one changes nothing. It also returns the bytes of all copies.
func (s scene) settled(t *testing.T, calls int) (last scene, copied int64) {
	t.Helper()
	for range calls {
		next := s.applied(t)
		s.checkStep(t, next)
		if next.equal(s) {
			return s, copied
		}
		_, size := s.copiedFor(next)
		s, copied = next, copied+size
	}
	t.Fatalf("call %d still changes the assignments, with %+v", calls, s.options)
	return s, copied
}

func TestRebalanceClusterKeepsItsPromisesWithOptions(t *testing.T) {
	forSeeds(t, 200, func(t *testing.T, random *rand.Rand) {
		s, calls := steeredScene(random), 2
		if s.options.MaxBytes < math.MaxInt64 {
			calls = 400
		}
		s, _ = s.settled(t, calls)

		for name, topic := range s.topics {
			for p := range topic.Assignment {
				if !topic.Keep && topic.Sizes[p] <= s.options.MaxBytes && !overlap(topic.Assignment[p], s.options.Cordoned) {
					none(t, name, Malformed(topic.Assignment[p:p+1], racksOf(s.brokers), 1, 0))
				}
			}
		}
	})
}

// grownScene returns ten topics of 12 partitions on brokers 1 to 3, and an empty broker 4.
func grownScene(replicas int, size func(topic int) int64) scene {
	s := scene{topics: map[string]placement.Topic{}, options: placement.DefaultOptions()}
	for id := range int32(4) {
		s.brokers = append(s.brokers, placement.Broker{ID: id + 1, Rack: "a"})
	}
	for i := range 10 {
		var topic placement.Topic
		for p := range int32(12) {
			topic.Assignment = append(topic.Assignment, []int32{p%3 + 1, (p+1)%3 + 1, (p+2)%3 + 1}[:replicas])
			topic.Sizes = append(topic.Sizes, size(i))
		}
		s.topics[fmt.Sprint("t", i)] = topic
	}
	return s
}

func TestRebalanceClusterGivesANewBrokerAPartOfEachTopic(t *testing.T) {
	for sizes, size := range map[string]func(int) int64{
		"equal":     func(int) int64 { return 1e9 },
		"different": func(topic int) int64 { return 1e9 * int64(10+topic) },
		"empty":     func(int) int64 { return 0 },
	} {
		for replicas := 1; replicas <= 3; replicas++ {
			s, _ := grownScene(replicas, size).settled(t, 2)
			for name, topic := range s.topics {
				if n := Replicas(topic.Assignment, racksOf(s.brokers))[4]; n == 0 || n > 3*replicas+1 {
					t.Errorf("%s sizes: broker 4 has %d of the %d replicas of %s", sizes, n, 12*replicas, name)
				}
			}
		}
	}
}

func TestRebalanceClusterReachesTheToleranceInSteps(t *testing.T) {
	forSeeds(t, 20, func(t *testing.T, random *rand.Rand) {
		s := grownScene(1+random.IntN(3), func(int) int64 { return random.Int64N(1e6) })
		s.options.Tolerance = []float64{0.02, 0.1}[random.IntN(2)]
		_, atOnce := s.settled(t, 2)

		s.options.MaxBytes = atOnce / 4
		s, inSteps := s.settled(t, 7)
		if float64(inSteps) > 1.1*float64(atOnce) {
			t.Fatalf("%d bytes are copied in steps, %d at once", inSteps, atOnce)
		}

		stored, _ := loads(s.topics, s.assignments(), s.brokers)
		mean := float64(stored[1]+stored[2]+stored[3]+stored[4]) / 4
		for _, n := range stored {
			if math.Abs(float64(n)-mean) > s.options.Tolerance*mean {
				t.Fatalf("the bytes are %v with a tolerance of %v", stored, s.options.Tolerance)
			}
		}
	})
}

// Here a move is worthwhile only after the leaders have changed. One apply has to do both.
func TestRebalanceClusterLeavesNoMoveForTheNextPlan(t *testing.T) {
	assignment := placement.Assignment{
		{4, 1, 3}, {6, 0, 4}, {0, 1, 2}, {3, 4, 5}, {4, 5, 0}, {4, 3, 2}, {3, 5, 6}, {2, 4, 1}, {5, 4, 6}, {2, 0, 1}, {3, 0, 6},
	}
	s := scene{
		topics:  map[string]placement.Topic{"orders": {Assignment: assignment, Sizes: make([]int64, len(assignment))}},
		options: placement.Options{MaxBytes: math.MaxInt64, Cordoned: []int32{1}},
	}
	for id := range int32(8) {
		s.brokers = append(s.brokers, placement.Broker{ID: id, Rack: "a"})
	}

	s.settled(t, 2)
}
