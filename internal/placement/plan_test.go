// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

type topics = map[string]placement.Topic

// repeated returns a topic whose n partitions have one size, and these lists in turn.
func repeated(n int, size int64, lists ...[]int32) placement.Topic {
	topic := placement.Topic{Sizes: slices.Repeat([]int64{size}, n)}
	for p := range n {
		topic.Assignment = append(topic.Assignment, lists[p%len(lists)])
	}
	return topic
}

// on returns a scene with the brokers from 1 up, one for each letter of racks.
func on(racks string, all topics) scene {
	s := scene{topics: all, options: placement.DefaultOptions()}
	for i, rack := range racks {
		s.brokers = append(s.brokers, placement.Broker{ID: int32(i + 1), Rack: string(rack)})
	}
	return s
}

func (s scene) with(change func(o *placement.Options)) scene {
	change(&s.options)
	return s
}

func ids(brokers ...int32) []int32 { return brokers }

func TestPlanClusterBytes(t *testing.T) {
	disks := func(o *placement.Options) { o.Capacity = map[int32]int64{1: 4000, 2: 4000, 3: 1000} }
	for name, c := range map[string]struct {
		scene
		bytes  []int64
		copied int64
	}{
		"equal counts need exchanges": {
			on("aa", topics{"large": repeated(20, 8, ids(1)), "small": repeated(20, 1, ids(2))}), []int64{90, 90}, 90,
		},
		"disks that are equally full stay": {
			on("aaa", topics{"a": repeated(48, 100, ids(1), ids(2)), "b": repeated(6, 100, ids(3))}).with(disks),
			[]int64{2400, 2400, 600}, 0,
		},
		"a small disk is relieved": {
			on("aaa", topics{"a": repeated(54, 100, ids(1), ids(2), ids(3))}).with(disks), []int64{2400, 2400, 600}, 1200,
		},
		"a cordoned broker leaves the list with the broker to empty": {
			on("aaa", topics{"a": repeated(2, 10, ids(3, 4))}).with(func(o *placement.Options) { o.Cordoned = ids(3) }),
			[]int64{20, 20, 0, 0}, 40,
		},
		"a broker that is down is emptied, whatever Kafka waits for": {
			on("aa", topics{"a": repeated(2, 10, ids(3, 1))}).with(func(o *placement.Options) {
				o.Down, o.Completion = ids(3), placement.AllInSync
			}),
			[]int64{20, 20, 0}, 20,
		},
	} {
		after := c.applied(t)
		var bytes []int64
		for i := range c.bytes {
			bytes = append(bytes, placement.Loads(after.topics)[int32(i+1)].Bytes)
		}
		if _, copied := c.copiedFor(after); !slices.Equal(bytes, c.bytes) || copied != c.copied {
			t.Errorf("%s: got %v with copies of %d, want %v and %d", name, bytes, copied, c.bytes, c.copied)
		}
	}
}

func TestRebalanceClusterSpreadsTheLargestTopic(t *testing.T) {
	ring := func(replicas int32) (lists [][]int32) {
		for p := range int32(6) {
			lists = append(lists, ids(1+p, 1+(p+1)%6, 1+(p+2)%6)[:replicas])
		}
		return lists
	}
	s := on("abcabcabc", topics{"clicks": repeated(24, 10e9, ring(2)...)})
	for i := range 40 {
		s.topics[fmt.Sprint("t", i)] = repeated(12, 1e9, ring(3)...)
	}

	s, _ = s.settled(t, 2)
	for id, n := range Replicas(s.topics["clicks"].Assignment, racksOf(s.brokers)) {
		if n < 5 || n > 6 {
			t.Errorf("broker %d has %d of 48 replicas", id, n)
		}
	}
}

func TestRebalanceClusterWeighsLeadersBySize(t *testing.T) {
	s := on("aa", topics{})
	for i := range 20 {
		s.topics[fmt.Sprint("large-", i)], s.topics[fmt.Sprint("small-", i)] = repeated(1, 9, ids(1, 2)), repeated(1, 1, ids(2, 1))
	}

	s, copied := s.settled(t, 2)
	led := map[int32]int64{}
	for _, topic := range s.topics {
		led[topic.Assignment[0][0]] += topic.Sizes[0]
	}
	if led[1] != 100 || copied > 0 || s.leaderDistance() > 0 {
		t.Errorf("the brokers lead %v bytes, after copies of %d", led, copied)
	}
}

func TestPlanClusterExplainsShortfalls(t *testing.T) {
	type options = placement.Options
	short := func(kind placement.ShortfallKind, reason placement.Reason, brokers ...int32) placement.Shortfall {
		return placement.Shortfall{Kind: kind, Brokers: brokers, Reasons: []placement.Reason{reason}}
	}
	bytes := func(reason placement.Reason, brokers ...int32) placement.Shortfall {
		return short(placement.UnevenBytes, reason, brokers...)
	}
	left := func(reason placement.Reason) placement.Shortfall { return short(placement.NotEmptied, reason, 4) }
	one := func(topic placement.Topic) topics { return topics{"a": topic} }

	skewed, leaving := repeated(4, 10, ids(1)), repeated(2, 10, ids(4, 1))
	kept, moving, unhealthy, stuck := skewed, skewed, skewed, leaving
	kept.Keep, moving.Moving = true, []int{0, 1, 2, 3}
	unhealthy.Unhealthy = map[int][]int32{0: {1}, 1: {1}, 2: {1}, 3: {1}}
	stuck.Unhealthy = map[int][]int32{0: {1}}

	for name, c := range map[string]struct {
		scene
		want placement.Shortfall
	}{
		"keep":      {on("aa", one(kept)), bytes(placement.ByKeep, 1, 2)},
		"moving":    {on("aa", one(moving)), bytes(placement.ByMoving, 1, 2)},
		"unhealthy": {on("aa", one(unhealthy)), bytes(placement.ByHealth, 1, 2)},
		"budget":    {on("aa", one(skewed)).with(func(o *options) { o.MaxBytes = 10 }), bytes(placement.ByBudget, 1, 2)},
		"oversize":  {on("aa", one(skewed)).with(func(o *options) { o.MaxBytes = 9 }), bytes(placement.ByOversize, 1, 2)},
		"large":     {on("aa", one(repeated(3, 10, ids(1)))), bytes(placement.ByLargePartitions, 1, 2)},
		"racks":     {on("aab", one(repeated(8, 10, ids(1, 3), ids(3, 2)))), bytes(placement.ByRacks, 1, 2, 3)},
		"cordon": {
			on("aaa", one(repeated(6, 10, ids(1, 3)))).with(func(o *options) { o.Cordoned = ids(3) }),
			bytes(placement.ByCordon, 1, 2),
		},
		"every broker has every partition": {
			on("aa", one(repeated(6, 10, ids(1, 2)))).with(func(o *options) { o.Capacity = map[int32]int64{1: 100, 2: 400} }),
			bytes(placement.ByReplicationFactor, 1, 2),
		},
		"unknown sizes": {
			on("aa", one(repeated(4, -1, ids(1)))), short(placement.UnevenLeaders, placement.ByUnknownSize, 1, 2),
		},
		"leaders around a demoted broker": {
			on("aaaa", one(repeated(16, 10, ids(1, 2), ids(2, 1), ids(3, 4), ids(4, 3)))).with(func(o *options) { o.Demoted = ids(1) }),
			short(placement.UnevenLeaders, placement.ByDemotion, 2, 3, 4),
		},
		"demoted and cordoned": {
			on("aa", one(repeated(2, 10, ids(1, 2)))).with(func(o *options) { o.Demoted, o.Cordoned = ids(1), ids(1) }),
			short(placement.NotDemoted, placement.ByCordon, 1),
		},
		"too little capacity": {
			on("aa", one(skewed)).with(func(o *options) { o.Capacity = map[int32]int64{1: 22, 2: 22} }),
			short(placement.AlmostFull, placement.ByTotalSize, 1, 2),
		},
		"almost full within the tolerance": {
			on("aa", topics{"a": repeated(1, 91, ids(1)), "b": repeated(1, 80, ids(2))}).
				with(func(o *options) { o.Capacity = map[int32]int64{1: 100, 2: 100} }),
			short(placement.AlmostFull, placement.ByTolerance, 1),
		},
		"emptied in portions": {on("aa", one(leaving)).with(func(o *options) { o.MaxBytes = 10 }), left(placement.ByBudget)},
		"too large to leave":  {on("aa", one(leaving)).with(func(o *options) { o.MaxBytes = 9 }), left(placement.ByOversize)},
		"the other broker is down": {
			on("aa", one(leaving)).with(func(o *options) { o.Down = ids(2) }), left(placement.ByHealth),
		},
		"Kafka would wait for a replica": {
			on("aa", one(stuck)).with(func(o *options) { o.Completion = placement.AllInSync }), left(placement.ByHealth),
		},
		"the cordoned broker is the last of its rack": {
			on("baa", one(leaving)).with(func(o *options) { o.Cordoned = ids(1) }), left(placement.ByCordon),
		},
	} {
		got := c.plan(t).Shortfalls
		if !slices.ContainsFunc(got, func(s placement.Shortfall) bool { return reflect.DeepEqual(s, c.want) }) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestPlanClusterNeedsTheCapacityOfEachOpenBroker(t *testing.T) {
	s := on("aaaa", topics{"a": repeated(1, 1, ids(1))})
	s.options.Capacity, s.options.Cordoned, s.options.Down = map[int32]int64{1: 10}, ids(2), ids(3)

	_, err := placement.PlanCluster(s.topics, s.brokers, s.options)
	if missing := new(placement.MissingCapacityError); !errors.As(err, &missing) || !slices.Equal(missing.Brokers, ids(4)) {
		t.Errorf("got %v, want an error about broker 4", err)
	}
}
