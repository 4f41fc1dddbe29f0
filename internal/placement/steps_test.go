// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"reflect"
	"slices"
	"testing"
)

// Like those of decisions_test.go, these tests check single steps, whose faults later steps would hide.

// sized returns a topic whose partitions have one replica, with these ascending sizes and on these brokers.
func sized(sizes []int64, brokers ...int32) Topic {
	topic := singles(0, brokers...)
	topic.Sizes = sizes
	return topic
}

func withRoom(broker int32, bytes int64) func(*Options) {
	return func(o *Options) { o.Room = map[int32]Room{broker: {ToLimit: bytes}} }
}

func allAreFree(int) bool { return true }

func TestABusyPartitionTriesTheFewestCopiesFirst(t *testing.T) {
	r, current := factsOf(t, "aaa", singles(10, 2), nil)
	got := r.newReplicaRules(current, Assignment{{0}}, allAreFree, 0).choices(0)
	if want := [][]int32{{2}, {0}, {1}}; !reflect.DeepEqual(got, want) {
		t.Errorf("the choices are %v, want %v", got, want)
	}
}

func TestAFullBrokerExchangesReplicasOnlyAsALastResort(t *testing.T) {
	for name, c := range map[string]struct {
		room            int64
		ratio           float64
		anyCounts, want bool
	}{
		"with room":              {room: 100, ratio: anyExchange, want: true},
		"exchanges are excluded": {room: 100},
		"full":                   {ratio: anyExchange},
		"full, as a last resort": {ratio: anyExchange, anyCounts: true, want: true},
	} {
		r, current := factsOf(t, "aa", sized([]int64{10, 10, 30, 30}, 1, 1, 0, 0), withRoom(0, c.room))
		m := byteMover{layout: r.newLayout(current), slack: usualSlack, exchangeRatio: c.ratio, anyCounts: c.anyCounts}
		if got := m.exchangeTwo(0, 1); got != c.want || m.bytes.isEven() != c.want {
			t.Errorf("%s: exchanged is %t, with the bytes %v", name, got, m.bytes.load)
		}
	}
}

func TestEmptyPartitionsSpreadWithAnyWorkButADemotion(t *testing.T) {
	for name, c := range map[string]struct {
		next, demoted []int32
		want          bool
	}{
		"no work":               {next: []int32{0, 1}},
		"another leader":        {next: []int32{1, 0}, want: true},
		"a demotion":            {next: []int32{1, 0}, demoted: []int32{0}},
		"a demotion and a copy": {next: []int32{2, 0}, demoted: []int32{0}, want: true},
	} {
		r, current := factsOf(t, "aaa", Topic{Assignment: Assignment{{0, 1}}}, func(o *Options) { o.NegligibleBytes, o.Demoted = 1, c.demoted })
		if got := r.spreadsEmptyPartitions(current, Assignment{c.next}); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
	}
}

// Broker 0 leads all partitions, and broker 1 could lead half of them later.
func TestUnevenLeadersNameEachTemporaryCause(t *testing.T) {
	topic := Topic{Assignment: slices.Repeat(Assignment{{0, 1}}, 40), Sizes: slices.Repeat([]int64{10}, 40)}
	topic.Unhealthy = map[int][]int32{39: {1}}
	for p := range 39 {
		topic.Moving = append(topic.Moving, p)
	}

	plan, err := PlanCluster(map[string]Topic{"t": topic}, []Broker{{ID: 0}, {ID: 1}}, DefaultOptions())
	want := slices.Sorted(slices.Values([]Reason{ByHealth, ByMoving}))
	if err != nil || len(plan.Shortfalls) != 1 || !slices.Equal(plan.Shortfalls[0].Reasons, want) {
		t.Errorf("got %v and the error %v, want the reasons %v", plan.Shortfalls, err, want)
	}
}

// Broker 0 gives away a busy replica of 10 bytes, and gets a quiet one.
func TestAnExchangeForRatesNeedsRoomOnlyIfItAddsBytes(t *testing.T) {
	for _, c := range []struct {
		quiet, room int64
		want        bool
	}{{10, 1, true}, {12, 1, false}, {12, 12, true}} {
		topic := sized([]int64{10, 10, c.quiet}, 0, 0, 1)
		topic.Rates = []float64{1, 1, 0}
		r, current := factsOf(t, "aa", topic, withRoom(0, c.room))

		m := rateMover{layout: r.newLayout(current), current: current, rates: r.received(current), baseCost: 1, most: 100, byteAim: 1}
		if got := m.bestExchange(0, 0, 1, rateMove{}); (got.score > 0) != c.want || c.want && got.cost != 10+c.quiet {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestARepairWithoutRoomIsNotReportedAsMade(t *testing.T) {
	for room, want := range map[int64]int{9: 0, 10: 1} {
		r, current := factsOf(t, "aab", Topic{Assignment: Assignment{{0, 1}}, Sizes: []int64{10}}, withRoom(2, room))
		repairs, _, err := r.findRepairs(current)
		if next, made := r.repaired(current, repairs); err != nil || len(made) != want || r.rackCount(next[0]) != 1+want {
			t.Errorf("with room for %d of 10 bytes: %v after %v, with the error %v", room, next, made, err)
		}
	}
}

func TestCeilingsChangeTheSharesOnlyIfTheTotalFits(t *testing.T) {
	r, _ := factsOf(t, "aa", singles(10, 0), nil)
	for ceilings, want := range map[[2]int64]float64{{60, 90}: 50, {20, 90}: 20, {0, 100}: 0, {20, 30}: 50} {
		if got := r.open.withinCeilings(ceilings[:], 100).of(0, 100); math.Round(got) != want {
			t.Errorf("with the ceilings %v, broker 0 gets %v of 100 bytes, want %v", ceilings, got, want)
		}
	}
}

func TestASearchOfALongListYieldsItsPartAndNothingElse(t *testing.T) {
	var topic Topic
	var all, part bySize
	for p := range int32(2 * longList) {
		topic.Assignment, topic.Sizes, all = append(topic.Assignment, []int32{0}), append(topic.Sizes, int64(p)), append(all, p)
		if p%3 == 0 {
			part = append(part, p)
		}
	}
	r, _ := factsOf(t, "a", topic, nil)

	got := slices.Compact(slices.Sorted(r.nearestOf(all, part, 100)))
	if !slices.EqualFunc(got, part, func(x int, y int32) bool { return x == int(y) }) {
		t.Errorf("got %v, want each third partition", got)
	}

	sample := slices.Collect(r.someNearest(all, 100))
	if len(sample) > longList/2 || !slices.Equal(sample[:3], []int{100, 101, 99}) || slices.Max(sample) < 450 || slices.Min(sample) > 15 {
		t.Errorf("the sample is %v, want a few from the ideal to both ends", sample)
	}
	if first := slices.Collect(r.nearest(all, 100))[:len(sample)]; !slices.Equal(first, sample) {
		t.Errorf("the search begins with %v, want the sample", first)
	}
}

// The bytes are even, and stay within the tolerance if only small partitions move to broker 1.
func TestMovesForLeadersCorrectTheBytesThatTheyShift(t *testing.T) {
	sizes := slices.Concat(slices.Repeat([]int64{1}, 30), slices.Repeat([]int64{10}, 37))
	brokers := slices.Concat(slices.Repeat([]int32{0}, 47), slices.Repeat([]int32{1}, 20))
	r, current := factsOf(t, "aa", sized(sizes, brokers...), nil)

	l := leaderMover{slack: anySlack, anyBytes: true}.run(r.newLayout(current))
	if !l.replicas.isEven() || l.bytes.deviation() > 0.03 {
		t.Errorf("the brokers have %v partitions and %v bytes", l.replicas.load, l.bytes.load)
	}
}

// Brokers 1 and 2 each lack a leader. Broker 0 can hand one to each of them, directly or through another broker.
func TestLeadersTakeTheShortestChain(t *testing.T) {
	lists := Assignment{{0, 1}, {0, 2}, {0, 1}, {0, 1}, {1, 2}, {2, 1}}
	r, current := factsOf(t, "aaa", Topic{Assignment: lists}, nil)
	l := r.leadershipOf(current)
	if l.evenTotals(usualSlack, anyGain); !slices.Equal(l.totals.load, []int64{2, 2, 2}) || !l.lists[4:].Equal(lists[4:]) {
		t.Errorf("%v becomes %v", lists, l.lists)
	}
}

func TestLedBytesAreLopsidedBeyondHalfOfTheShare(t *testing.T) {
	for small, want := range map[int64]bool{49: true, 51: false} {
		r, current := factsOf(t, "aa", sized([]int64{small, 200 - small}, 0, 1), nil)
		if got := r.leadershipOf(current).isLopsided(); got != want {
			t.Errorf("with %d bytes for a share of 100: %t, want %t", small, got, want)
		}
	}
}

func TestATransferEndsAtTheAimOrAtATarget(t *testing.T) {
	for name, c := range map[string]struct {
		load                   []int64
		aim, levelling, needed float64
	}{
		"both reach their targets":      {[]int64{140, 260}, 0, 40, 40},
		"the aim needs less":            {[]int64{140, 260}, 0.11, 40, 30},
		"the receiver would go above":   {[]int64{140, 280}, 0, 35, 20},
		"the sender would go below":     {[]int64{120, 200}, 0, 40, 20},
		"both are above their targets":  {[]int64{160, 320}, 0, 40, 40},
		"only the receiver is far away": {[]int64{100, 260}, 0.13, 10, 4},
	} {
		g := gauge{load: c.load, target: []float64{100, 300}}
		if levelling, needed := g.levelling(0, 1), g.needed(0, 1, c.aim); levelling != c.levelling || math.Round(needed) != c.needed {
			t.Errorf("%s: %v levels them and %v is needed, want %v and %v", name, levelling, needed, c.levelling, c.needed)
		}
	}
}

func TestABudgetGoesFirstToTheMovesThatEvenOut(t *testing.T) {
	for helpful := range 4 {
		brokers, goal := []int32{1, 1, 1, 1, 0}, singles(0, 0, 0, 0, 0, 0).Assignment
		brokers[helpful], goal[helpful][0] = 0, 1
		r, current := factsOf(t, "aa", sized([]int64{10, 10, 10, 10, 100}, brokers...), func(o *Options) { o.MaxBytes = 10 })
		if got := r.bytesOf(r.withinBudget(current, goal, nil)); !slices.Equal(got, []int64{100, 40}) {
			t.Errorf("if partition %d helps, the bytes are %v", helpful, got)
		}
	}
}

func TestLayoutsCompareByBytesOutsideTheToleranceThenByLeaders(t *testing.T) {
	r, _ := factsOf(t, "aa", sized([]int64{0, 0, 2, 2, 98, 98}, 0, 0, 0, 0, 0, 0), nil)
	bestFirst := [][]int32{{0, 1, 0, 1, 0, 1}, {1, 1, 0, 0, 0, 1}, {0, 0, 0, 1, 0, 1}, {0, 1, 1, 1, 0, 0}}
	for i, x := range bestFirst {
		for j, y := range bestFirst {
			if got := r.newLayout(singles(0, x...).Assignment).isMoreEven(r.newLayout(singles(0, y...).Assignment)); got != (i < j) {
				t.Errorf("%v is more even than %v: %t", x, y, got)
			}
		}
	}
}
