// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"fmt"
	"maps"
	"slices"
	"testing"
)

// ledBy returns a topic on the brokers 1 to 3 with a partition of one size for each leader.
func ledBy(size int64, leaders ...int32) Topic {
	topic := Topic{Sizes: slices.Repeat([]int64{size}, len(leaders))}
	for _, id := range leaders {
		topic.Assignment = append(topic.Assignment, []int32{id, id%3 + 1, (id+1)%3 + 1})
	}
	return topic
}

// leaderScene is the input of a call in which each of three brokers leads ten partitions. They lead 1300, 1000 and 700
// bytes, which is uneven but not lopsided. Only a large reorder hands over a partition of 200 bytes.
type leaderScene struct {
	topics  map[string]Topic
	brokers []Broker
	options Options
}

func newLeaderScene() *leaderScene {
	s := &leaderScene{topics: map[string]Topic{}, brokers: []Broker{{ID: 1}, {ID: 2}, {ID: 3}}, options: DefaultOptions()}
	s.add(5, 200, 1)
	s.add(5, 60, 1)
	s.add(10, 100, 2)
	s.add(5, 100, 3)
	s.add(5, 40, 3)
	return s
}

// add creates topics with one partition, whose names come after those of the earlier ones.
func (s *leaderScene) add(count int, size int64, leader int32) {
	for range count {
		s.topics[fmt.Sprintf("topic-%02d", len(s.topics))] = ledBy(size, leader)
	}
}

// addCrowded creates an empty topic with too many leaders on broker 3.
func (s *leaderScene) addCrowded() { s.topics["new"] = ledBy(0, 3, 3, 3, 3, 1, 2) }

// addOnRetiredBroker creates a partition with one replica, which has to leave broker 4.
func (s *leaderScene) addOnRetiredBroker(size int64) {
	s.topics["retired"] = Topic{Assignment: Assignment{{4}}, Sizes: []int64{size}}
}

// handedOver returns the ascending sizes of the partitions that get another leader. A second call must change nothing.
func (s *leaderScene) handedOver(t *testing.T) (sizes []int64) {
	t.Helper()
	next := rebalanced(t, s.topics, s.brokers, s.options)
	if again := rebalanced(t, next, s.brokers, s.options); !haveSameLists(next, again) {
		t.Error("A second call changes the lists")
	}
	return slices.Sorted(slices.Values(withNewLeader(s.topics, next)))
}

// rebalanced returns the topics after a call that knows no rates, like a plan.
func rebalanced(t *testing.T, topics map[string]Topic, brokers []Broker, options Options) map[string]Topic {
	t.Helper()
	lists, err := RebalanceCluster(topics, brokers, options)
	if err != nil {
		t.Fatal(err)
	}
	return withLists(topics, lists)
}

func haveSameLists(a, b map[string]Topic) bool {
	return maps.EqualFunc(a, b, func(x, y Topic) bool { return x.Assignment.Equal(y.Assignment) })
}

// withNewLeader returns the sizes of the partitions that have another leader afterwards.
func withNewLeader(before, after map[string]Topic) (sizes []int64) {
	for name, topic := range before {
		for p, replicas := range topic.Assignment {
			if replicas[0] != after[name].Assignment[p][0] {
				sizes = append(sizes, topic.Sizes[p])
			}
		}
	}
	return sizes
}

func TestRepairHandsOverOnlyTheSmallestPartitions(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*leaderScene)
		want   []int64
	}{
		"nothing to do":   {func(*leaderScene) {}, nil},
		"a crowded topic": {(*leaderScene).addCrowded, []int64{0}},
		"added partitions": {func(s *leaderScene) {
			// The broker with the fewest leaders of the topic has no replica of the added ones.
			s.topics["grown"] = Topic{Assignment: Assignment{{3, 1}, {2, 1}, {3, 2}, {3, 2}, {3, 2}, {2, 1}}, Sizes: []int64{5, 5, 0, 0, 0, 5}}
			s.add(2, 0, 1)
		}, []int64{0}},
		"uneven totals": {func(s *leaderScene) {
			s.add(3, 30, 1)
			s.add(3, 10, 1)
		}, []int64{10, 10, 10, 30}},
		"empty partitions that reach the tolerance": {func(s *leaderScene) {
			s.add(2, 10, 1)
			s.add(1, 0, 1)
		}, []int64{0}},
		"a chain of small partitions": {func(s *leaderScene) {
			s.topics["from-1"] = Topic{Assignment: Assignment{{1, 2}, {1, 2}}, Sizes: []int64{1, 1}}
			s.topics["from-2"] = Topic{Assignment: Assignment{{2, 3}}, Sizes: []int64{1}}
			s.add(1, 50, 1)
			s.add(1, 50, 2)
			s.add(1, 50, 3)
			s.options.Tolerance = 0.05
		}, []int64{1, 1}},
		"exactly a tenth of a broker's bytes": {func(s *leaderScene) {
			s.add(2, 55, 1)
			s.add(1, 190, 1)
		}, []int64{55, 55}},
		"a move of an empty partition": {func(s *leaderScene) { s.addOnRetiredBroker(0) }, []int64{0}},
		"a large new topic beside a huge partition": {func(s *leaderScene) {
			s.topics["topic-05"].Sizes[0] = 10_000
			s.topics["new"] = ledBy(0, slices.Repeat([]int32{3}, 12)...)
		}, make([]int64, 7)},
		"bytes that stay lopsided in any order": {func(s *leaderScene) {
			s.topics["topic-05"].Sizes[0] = 10_000
			s.addCrowded()
		}, []int64{0}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLeaderScene()
			tt.change(s)
			if got := s.handedOver(t); !slices.Equal(got, tt.want) {
				t.Errorf("Partitions of the sizes %v get another leader, want %v", got, tt.want)
			}
		})
	}
}

func TestLargeReorderEvensOutTheBytes(t *testing.T) {
	for name, change := range map[string]func(*leaderScene){
		"over a tenth of a broker's bytes": func(s *leaderScene) {
			s.add(2, 56, 1)
			s.add(1, 188, 1)
		},
		"a repair that misses the tolerance": func(s *leaderScene) {
			s.brokers, s.options.MaxBytes = append(s.brokers, Broker{ID: 4}), 0
			s.topics["new"] = ledBy(1, 3, 3, 3, 3, 1, 2)
		},
		"lopsided bytes": func(s *leaderScene) {
			s.topics["topic-05"].Sizes[0] = 1500
			if sizes := s.handedOver(t); len(sizes) > 0 {
				t.Errorf("The bytes alone hand over %v", sizes)
			}
			s.addCrowded()
		},
		"a broker with few leaders beside a huge partition": func(s *leaderScene) {
			s.topics["topic-05"].Sizes[0] = 10_000
			s.add(18, 1, 1)
			s.add(18, 1, 2)
		},
		"a first balance": func(s *leaderScene) {
			s.options.SkipsRepair = true
			if sizes := s.handedOver(t); len(sizes) > 0 {
				t.Errorf("Without work, it hands over %v", sizes)
			}
			s.addCrowded()
		},
		"a copy of data":         func(s *leaderScene) { s.addOnRetiredBroker(1) },
		"a copy of unknown size": func(s *leaderScene) { s.addOnRetiredBroker(-1) },
		"a demotion": func(s *leaderScene) {
			s.brokers, s.options.Demoted, s.options.MaxBytes = append(s.brokers, Broker{ID: 4}), []int32{4}, 0
			s.topics["demoted"] = Topic{Assignment: Assignment{{4, 1}}, Sizes: []int64{1}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLeaderScene()
			change(s)
			if sizes := s.handedOver(t); !slices.Contains(sizes, 200) {
				t.Errorf("Only partitions of the sizes %v get another leader", sizes)
			}
		})
	}
}
