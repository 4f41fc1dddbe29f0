// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// withRates returns the scene with a rate for each partition, or without any if rate is nil.
func (s scene) withRates(rate func(topic string) float64) scene {
	s.topics = maps.Clone(s.topics)
	for _, name := range slices.Sorted(maps.Keys(s.topics)) {
		topic := s.topics[name]
		topic.Rates = nil
		for range topic.Assignment {
			if rate != nil {
				topic.Rates = append(topic.Rates, rate(name))
			}
		}
		s.topics[name] = topic
	}
	return s
}

func (s scene) withRandomRates(random *rand.Rand) scene {
	return s.withRates(func(string) float64 {
		odd := []float64{0, -1, math.NaN(), math.Inf(1)}
		if random.IntN(5) == 0 {
			return odd[random.IntN(len(odd))]
		}
		return math.Exp(2 * random.NormFloat64())
	})
}

// checkRates compares the result of a call with rates to that of the sizes alone.
func (s scene) checkRates(t *testing.T, byRates scene) {
	t.Helper()
	s, byRates = s.withRates(nil), byRates.withRates(nil)
	bySizes := s.applied(t)
	s.checkStep(t, byRates)

	_, planned := s.copiedFor(bySizes)
	if _, copied := s.copiedFor(byRates); copied > planned+planned/5 {
		t.Fatalf("rates copy %d bytes, and sizes %d", copied, planned)
	}
	if bySizes.equal(s) != byRates.equal(s) {
		t.Fatal("rates decide whether there is work")
	}
	if bySizes.applied(t).equal(bySizes) && !byRates.applied(t).equal(byRates) {
		t.Fatalf("the next plan has work, with %+v", s.options)
	}
}

func TestRatesStayWithinAllBoundsAndLeaveNoWork(t *testing.T) {
	forSeeds(t, 400, func(t *testing.T, random *rand.Rand) {
		s := resourceScene(random)
		s.checkRates(t, s.withRandomRates(random).applied(t))
	})
}

func TestRatesKeepAClusterWithinTheTolerance(t *testing.T) {
	forSeeds(t, 30, func(t *testing.T, random *rand.Rand) {
		s := fineScene(random)
		if after := s.withRandomRates(random).applied(t); !after.isWithinTolerance() {
			t.Fatalf("bytes are %.3f from their share, and leaders %.3f", after.byteDistance(), after.leaderDistance())
		}
	})
}

func TestAnIdleClusterHasTheResultOfTheSizes(t *testing.T) {
	forSeeds(t, 50, func(t *testing.T, random *rand.Rand) {
		s := resourceScene(random)
		if !s.withRates(func(string) float64 { return float64(-random.IntN(2)) }).applied(t).equal(s.applied(t)) {
			t.Fatal("rates of 0 and unknown ones change the result")
		}
	})
}

func TestANewBrokerGetsItsShareOfSmallBusyTopics(t *testing.T) {
	for replicas := 1; replicas <= 3; replicas++ {
		s := grownScene(replicas, func(int) int64 { return 1e9 })
		for _, name := range []string{"a", "b", "c", "d"} {
			busy := ringOfThree(3, 1e7)
			for p := range busy.Assignment {
				busy.Assignment[p] = busy.Assignment[p][:replicas]
			}
			busy.Rates = []float64{5e4, -1, 5e4}
			s.topics[name] = busy
		}

		after, busy := s.applied(t), topics{}
		for _, name := range []string{"a", "b", "c", "d"} {
			busy[name] = after.topics[name]
		}
		for _, b := range s.brokers {
			if load := placement.Loads(busy)[b.ID]; load.Replicas != int64(3*replicas) || load.Leaders != 3 {
				t.Errorf("with %d replicas, broker %d has %+v of the busy topics", replicas, b.ID, load)
			}
		}
	}
}
