// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
	"testing"
)

// The tests of this file pin single decisions of RebalanceCluster. Later steps correct most wrong ones, so
// the tests of whole calls would notice only more copies, and only in rare clusters.

// factsOf returns the facts for the brokers from 0 up, one for each letter of racks, so that ids are
// indexes. The sizes of the topic's partitions must ascend.
func factsOf(t *testing.T, racks string, topic Topic, change func(o *Options)) (*rebalancer, Assignment) {
	t.Helper()
	var brokers []Broker
	for id, rack := range racks {
		brokers = append(brokers, Broker{ID: int32(id), Rack: string(rack)})
	}

	options := DefaultOptions()
	if change != nil {
		change(&options)
	}
	r, current, err := newRebalancer(map[string]Topic{"t": topic}, brokers, options)
	if err != nil {
		t.Fatal(err)
	}
	return r, current
}

// singles returns a topic whose partitions have one replica, on these brokers.
func singles(size int64, brokers ...int32) Topic {
	topic := Topic{Sizes: slices.Repeat([]int64{size}, len(brokers))}
	for _, b := range brokers {
		topic.Assignment = append(topic.Assignment, []int32{b})
	}
	return topic
}

func TestABudgetForOneReplicaReplacesTheMostUrgentOne(t *testing.T) {
	for name, c := range map[string]struct {
		racks               string
		list, goal, want    []int32
		cordoned, unhealthy []int32
	}{
		"on a broker to empty": {racks: "aaaa", list: []int32{0, 4}, goal: []int32{1, 2}, want: []int32{0, 1}},
		"a duplicate":          {racks: "aaaa", list: []int32{0, 1, 1}, goal: []int32{1, 2, 3}, want: []int32{0, 1, 2}},
		"in a crowded rack":    {racks: "abbac", list: []int32{0, 1, 2}, goal: []int32{3, 1, 4}, want: []int32{0, 1, 4}},
		"unhealthy": {
			racks: "aaaa", list: []int32{0, 4, 1}, unhealthy: []int32{1}, goal: []int32{0, 2, 3}, want: []int32{0, 4, 2},
		},
		"cordoned": {racks: "aaaa", list: []int32{4, 0}, cordoned: []int32{0}, goal: []int32{1, 2}, want: []int32{4, 1}},
		"none if a cordoned one would stay": {
			racks: "aaaa", list: []int32{0, 1}, cordoned: []int32{0, 1}, goal: []int32{2, 3}, want: []int32{0, 1},
		},
	} {
		topic := Topic{Assignment: Assignment{c.list}, Sizes: []int64{10}, Unhealthy: map[int][]int32{0: c.unhealthy}}
		r, current := factsOf(t, c.racks, topic, func(o *Options) { o.MaxBytes, o.Cordoned = 10, c.cordoned })
		if got := r.withinBudget(current, Assignment{c.goal}, nil)[0]; !slices.Equal(got, c.want) {
			t.Errorf("%s: %v becomes %v, want %v", name, c.list, got, c.want)
		}
	}
}

func TestALargeReplicaLeavesRoomForTheSmallOnes(t *testing.T) {
	// Broker 1 lacks 4 replicas and 400 bytes. Three more of 10 bytes have to fit beside the first.
	topic := singles(10, 0, 0, 0, 0, 0, 0, 0, 0)
	topic.Sizes[6], topic.Sizes[7] = 360, 380
	r, current := factsOf(t, "aa", topic, nil)
	if got := r.newLayout(current).affordable(0, 1, 0); got != 370 {
		t.Errorf("the broker can afford %v bytes, want 370", got)
	}
}

func TestAGoalAroundBusyPartitionsKeepsTheLimitsOfTheSizes(t *testing.T) {
	counts := func(first, second int) Assignment {
		return singles(0, slices.Concat(slices.Repeat([]int32{0}, first), slices.Repeat([]int32{1}, second))...).Assignment
	}
	for name, c := range map[string]struct {
		partitions, second int
		room               int64
		want               bool
	}{
		"one above the share":   {40, 21, math.MaxInt64, true},
		"two above the share":   {80, 42, math.MaxInt64, false},
		"without room for that": {40, 21, 205, false},
		"with uneven bytes":     {10, 6, math.MaxInt64, false},
	} {
		topic := Topic{Assignment: counts(c.partitions, 0), Sizes: slices.Repeat([]int64{10}, c.partitions)}
		r, current := factsOf(t, "aa", topic, func(o *Options) { o.Room = map[int32]Room{1: {ToLimit: c.room}} })

		rules := r.newReplicaRules(current, counts(c.partitions/2, c.partitions/2), func(int) bool { return true }, 0)
		if got := rules.allowsGoal(r.newLayout(counts(c.partitions-c.second, c.second))); got != c.want {
			t.Errorf("%s: allowed is %t, want %t", name, got, c.want)
		}
	}
}

func TestOnlyABrokerWithRoomForItsShareGetsBusyReplicas(t *testing.T) {
	for room, want := range map[int64]bool{0: false, 10: false, 20: true} {
		r, current := factsOf(t, "aa", singles(10, 0, 0, 0, 0), func(o *Options) { o.Room = map[int32]Room{1: {ToLimit: room}} })
		if got := r.newLayout(current).mayShiftTraffic(0, 1); got != want {
			t.Errorf("with room for %d of 20 bytes: %t, want %t", room, got, want)
		}
	}
}

func TestAMoveForRatesKeepsTheBudgetAndTheBytes(t *testing.T) {
	topic := singles(10, 0, 0, 1, 1)
	topic.Rates = []float64{1, 1, 0, 0}
	r, current := factsOf(t, "aa", topic, nil)

	for name, c := range map[string]struct {
		spent   int64
		byteAim float64
		want    bool
	}{
		"within both":     {10, 0.5, true},
		"budget is spent": {11, 0.5, false},
		"bytes get worse": {10, 0.4, false},
	} {
		m := rateMover{layout: r.newLayout(current), current: current, rates: r.received(current), baseCost: 1, anyCounts: true}
		m.spent, m.most, m.byteAim = c.spent, 20, c.byteAim
		if best, _ := m.bestMove(0, 1); (best.score > 0) != c.want {
			t.Errorf("%s: got %+v, want a move: %t", name, best, c.want)
		}
	}
}

func TestATopicInTheLayoutCountsTheReplicasThatItLacks(t *testing.T) {
	r, _ := factsOf(t, "aa", Topic{Assignment: Assignment{{0, 2}}, Sizes: []int64{10}}, nil)
	if l := r.newLayout(Assignment{{0}}); l.bytes.target[1] != 10 || l.replicas.target[1] != 1 || l.topicTotals[0] != 2 {
		t.Errorf("the targets are %v bytes and %v replicas, and the topic has %v", l.bytes.target, l.replicas.target, l.topicTotals)
	}
}

func TestPartitionsOfEqualSizeAlternateBetweenTopics(t *testing.T) {
	topic := singles(10, slices.Repeat([]int32{1}, 20)...)
	r, _, err := newRebalancer(map[string]Topic{"a": topic, "b": topic}, plainBrokers(1), DefaultOptions())
	if err != nil {
		t.Fatal(err)
	}

	for i, p := range r.list {
		if p.topic != i%2 || p.number != i/2 {
			t.Fatalf("place %d has partition %d of topic %d", i, p.number, p.topic)
		}
	}
}

func TestSearchesBySizeBeginAtTheIdeal(t *testing.T) {
	topic := singles(0, 0, 0, 0, 0, 0)
	topic.Sizes = []int64{10, 20, 50, 60, 200}
	r, _ := factsOf(t, "a", topic, nil)

	if got := slices.Collect(r.nearest(bySize{0, 1, 2, 3, 4}, 40)); !slices.Equal(got, []int{2, 3, 1, 0, 4}) {
		t.Errorf("the order is %v", got)
	}

	large, small, ok := r.find(exchange{
		larges: bySize{1, 2, 3, 4}, possible: bySize{1, 2, 3, 4}, smalls: bySize{0}, ideal: 50, most: 200, ratio: 1,
		allowSmall: func(int) bool { return true }, allowLarge: func(int, int) bool { return true },
	})
	if !ok || large != 3 || small != 0 {
		t.Errorf("got the partitions %d and %d, want those that differ by 50 bytes", large, small)
	}
}

func TestReplicasThatMustLeaveGetTheRoomBeforeRacks(t *testing.T) {
	topic := Topic{Assignment: Assignment{{0, 3}, {0, 1}}, Sizes: []int64{10, 20}}
	r, current := factsOf(t, "aab", topic, func(o *Options) { o.Room = map[int32]Room{2: {ToLimit: 20}} })
	repairs, _, err := r.findRepairs(current)
	if got := r.inOrderOfNeed(repairs); err != nil || len(got) != 2 || got[0].partition != 0 {
		t.Errorf("the order is %+v, with the error %v", got, err)
	}
}

func TestARepairAvoidsABrokerAtTheLimitOfTheTopic(t *testing.T) {
	// Each broker's share is 2 replicas. Broker 0 has one more, but fewer bytes.
	topic := singles(1, 0, 0, 0, 2)
	topic.Sizes[3] = 100
	r, current := factsOf(t, "aa", topic, nil)
	current[3] = nil

	m := repairer{layout: r.newLayout(current), reserved: make([]int64, 3)}
	if at, below := m.rankOf(3, 0), m.rankOf(3, 1); at[3] != 1 || below[3] != 0 {
		t.Errorf("the ranks are %v at the limit and %v below it", at, below)
	}
}

func TestRoomDoesNotOverflow(t *testing.T) {
	r, _ := factsOf(t, "aa", singles(10, 0, 1), func(o *Options) {
		o.Room = map[int32]Room{0: {ToLimit: math.MaxInt64}, 1: {ToLimit: 5, ToFull: 7}}
	})
	if !slices.Equal(r.limit, []int64{math.MaxInt64, 15}) || !slices.Equal(r.full, []int64{math.MaxInt64, 17}) {
		t.Errorf("the limits are %v and %v", r.limit, r.full)
	}
}

func TestAReplicaThatDoesNotFitIsExplainedByTheRoom(t *testing.T) {
	topic := singles(10, 1, 0, 0)
	topic.Sizes[1], topic.Sizes[2] = 30, 30
	for room, want := range map[int64]Reason{29: ByRoom, 30: ByLargePartitions} {
		r, current := factsOf(t, "aa", topic, func(o *Options) { o.Room = map[int32]Room{1: {ToLimit: room}} })
		e := explainer{facts: r, next: current, bytes: r.newGauge(r.open, r.bytesOf(current), 0)}
		if got := e.obstacle(2, 0, []int{1}); got != want {
			t.Errorf("with room for %d of 30 bytes: %q, want %q", room, got, want)
		}
	}
}

func TestMovingPartitionsThatDoNotExistAreIgnored(t *testing.T) {
	topic := singles(10, 0, 0)
	topic.Moving = []int{-1, 1, 2}
	if r, _ := factsOf(t, "a", topic, nil); r.list[0].moving || !r.list[1].moving {
		t.Errorf("got %+v, want only the second partition to be moving", r.list)
	}
}

func TestMovesForLeadersReportWhetherAReplicaHasMoved(t *testing.T) {
	r, current := factsOf(t, "aa", singles(0, 0, 0, 0, 0), nil)
	l := r.newLayout(current)
	for _, want := range []bool{true, false} {
		moved := leaderMover{slack: usualSlack}.moveAll(l, l.bestLeaders())
		if moved != want || !slices.Equal(l.replicas.load, []int64{2, 2}) {
			t.Errorf("moved is %t with the replicas %v, want %t and 2 each", moved, l.replicas.load, want)
		}
	}
}
