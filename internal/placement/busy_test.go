// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"fmt"
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
)

// busyScene returns 3 or 4 brokers, after one was added or before another one is emptied. Of the 60 or
// 120 partitions, 4 to 12 have a whole number as their rate, and the others are idle.
func busyScene(random *rand.Rand) (s scene, replicas int) {
	s = on("aaaa"[:3+random.IntN(2)], topics{})
	used := len(s.brokers) - 1
	if random.IntN(4) == 0 {
		used += 2
	}
	replicas = 1 + random.IntN(len(s.brokers)-1)

	count, partitions := []int{1, 2, 5}[random.IntN(3)], 60*(1+random.IntN(2))
	spread := []float64{0, 0.1, 0.5}[random.IntN(3)]
	for p := range partitions {
		var list []int32
		for i := range replicas {
			list = append(list, int32(1+(p+i)%used))
		}

		name := fmt.Sprint("t", p*count/partitions)
		topic := s.topics[name]
		topic.Assignment, topic.Rates = append(topic.Assignment, list), append(topic.Rates, 0)
		topic.Sizes = append(topic.Sizes, int64(2e6*(1+spread*(2*random.Float64()-1))))
		s.topics[name] = topic
	}

	for _, p := range random.Perm(partitions)[:4+random.IntN(9)] {
		s.topics[fmt.Sprint("t", p*count/partitions)].Rates[p%(partitions/count)] = math.Round(math.Pow(30, random.Float64()))
	}
	return s, replicas
}

// brokerRates has the rate of each of up to four brokers, by its id less one.
type brokerRates [4]int

func (r brokerRates) busiest() int { return slices.Max(r[:]) }

// busyPartition has a rate, and the sets of brokers that may get it, with one bit for each broker.
type busyPartition struct {
	rate int
	sets []uint
}

// leastBusiest returns the lowest rate of the busiest broker among all combinations of the sets. It
// drops only those that have already reached a known result.
func leastBusiest(partitions []busyPartition, known int) int {
	slices.SortFunc(partitions, func(x, y busyPartition) int { return y.rate - x.rate })

	reachable := map[brokerRates]bool{{}: true}
	for _, p := range partitions {
		next := map[brokerRates]bool{}
		for before := range reachable {
			for _, set := range p.sets {
				rates := before
				for b := range rates {
					rates[b] += p.rate * int(set>>b&1)
				}
				if rates.busiest() < known {
					next[rates] = true
				}
			}
		}
		reachable = next
	}

	for rates := range reachable {
		known = min(known, rates.busiest())
	}
	return known
}

// traffic returns the rates that the brokers receive, in all and as leaders.
func (s scene) traffic() (in, led brokerRates) {
	for _, topic := range s.topics {
		for p, list := range topic.Assignment {
			led[list[0]-1] += int(topic.Rates[p])
			for _, id := range list {
				in[id-1] += int(topic.Rates[p])
			}
		}
	}
	return in, led
}

// busyPartitions returns the partitions with traffic, each with the sets for its list.
func (s scene) busyPartitions(sets func(list []int32) []uint) (busy []busyPartition) {
	for _, topic := range s.topics {
		for p, rate := range topic.Rates {
			if rate > 0 {
				busy = append(busy, busyPartition{int(rate), sets(topic.Assignment[p])})
			}
		}
	}
	return busy
}

// checkSpread fails if the busy partitions have cost the even bytes, the even leaders or the limit of a topic.
func (s scene) checkSpread(t *testing.T, after scene) {
	t.Helper()
	bySizes := s.withRates(nil).applied(t)
	if after.byteDistance() > max(0.075, bySizes.byteDistance()) || after.leaderDistance() > s.options.Tolerance {
		t.Fatalf("bytes are %.3f from their share, and leaders %.3f", after.byteDistance(), after.leaderDistance())
	}

	racks := racksOf(s.brokers)
	for name, topic := range after.topics {
		limit := (len(topic.Assignment)*len(topic.Assignment[0])+len(racks)-1)/len(racks) + 1
		before, without := Replicas(s.topics[name].Assignment, racks), Replicas(bySizes.topics[name].Assignment, racks)
		for id, n := range Replicas(topic.Assignment, racks) {
			if n > max(limit, before[id], without[id]) {
				t.Fatalf("broker %d has %d replicas of %s, and the limit is %d", id, n, name, limit)
			}
		}
	}
}

// The exhaustive search knows no limit on copies, bytes or topics, so the planner cannot always reach it.
func TestFewBusyPartitionsEndNearTheBestResult(t *testing.T) {
	const cases, allowedMisses = 100, 5

	var missedIn, missedLed []string
	for seed := range uint64(cases) {
		s, replicas := busyScene(rand.New(rand.NewPCG(seed, 0)))
		after := s.applied(t)
		s.checkRates(t, after)
		s.checkSpread(t, after)

		anyBrokers := func([]int32) (sets []uint) {
			for set := range uint(1) << len(s.brokers) {
				if bits.OnesCount(set) == replicas {
					sets = append(sets, set)
				}
			}
			return sets
		}
		anyReplica := func(list []int32) (sets []uint) {
			for _, id := range list {
				sets = append(sets, 1<<(id-1))
			}
			return sets
		}

		in, led := after.traffic()
		if best := leastBusiest(after.busyPartitions(anyBrokers), in.busiest()); 100*in.busiest() > 105*best {
			missedIn = append(missedIn, fmt.Sprintf("seed %d: %v for %d", seed, in, best))
		}
		if best := leastBusiest(after.busyPartitions(anyReplica), led.busiest()); 100*led.busiest() > 105*best {
			missedLed = append(missedLed, fmt.Sprintf("seed %d: %v for %d", seed, led, best))
		}
	}

	t.Logf("of %d cases, %d miss the best bytes in by more than 5 %%, and %d the best leaders", cases, len(missedIn), len(missedLed))
	if len(missedIn) > allowedMisses || len(missedLed) > allowedMisses {
		t.Errorf("bytes in: %q\nas leader: %q", missedIn, missedLed)
	}
}

func TestBusyPartitionsAreDividedEvenlyWithoutMoreCopies(t *testing.T) {
	topic := repeated(60, 2e6, ids(1), ids(2))
	topic.Rates = make([]float64, 60)
	for p, rate := range map[int]float64{4: 16, 10: 8, 22: 3, 36: 1, 44: 1, 52: 1, 7: 18, 13: 7, 31: 2, 39: 1, 47: 1, 59: 1} {
		topic.Rates[p] = rate
	}

	s := on("aaa", topics{"t": topic})
	after := s.applied(t)
	in, _ := after.traffic()
	if copies, _ := s.copiedFor(after); in != (brokerRates{20, 20, 20}) || copies != 20 {
		t.Errorf("the brokers get %v after %d copies, want 20 each after 20 copies", in, copies)
	}
}
