// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// balancedTopics returns eight topics of unequal sizes in which a balance finds no work.
func balancedTopics(t *testing.T, random *rand.Rand, brokers []Broker) map[string]Topic {
	t.Helper()
	topics := map[string]Topic{}
	for i := range 8 {
		name, size := fmt.Sprint("topic-", i), 2e7*math.Exp(random.NormFloat64())
		lists, err := Spread(name, 12, 3, brokers)
		if err != nil {
			t.Fatal(err)
		}
		topics[name] = Topic{Assignment: lists, Sizes: slices.Repeat([]int64{int64(size)}, len(lists))}
	}
	return withLists(topics, demotedAndBalanced(t, topics, brokers, DefaultOptions()))
}

func withLists(topics map[string]Topic, lists map[string]Assignment) map[string]Topic {
	changed := map[string]Topic{}
	for name, topic := range topics {
		changed[name] = Topic{Assignment: lists[name], Sizes: topic.Sizes}
	}
	return changed
}

func demotedAndBalanced(t *testing.T, topics map[string]Topic, brokers []Broker, options Options) map[string]Assignment {
	t.Helper()
	topics, err := Demote(topics, brokers, options)
	if err != nil {
		t.Fatal(err)
	}
	lists, err := RebalanceCluster(topics, brokers, options)
	if err != nil {
		t.Fatal(err)
	}
	return lists
}

// The sizes still count in the few clusters in which a demotion leaves the bytes of the leaders lopsided.
func TestDemotionIsTheSameAfterGrowth(t *testing.T) {
	brokers, differing := []Broker{{ID: 1}, {ID: 2}, {ID: 3}, {ID: 4}, {ID: 5}}, 0
	for seed := range uint64(100) {
		random, options := rand.New(rand.NewPCG(seed, 0)), DefaultOptions()
		topics := balancedTopics(t, random, brokers)
		options.Demoted = []int32{1 + random.Int32N(5)}

		grown := map[string]Topic{}
		for _, name := range slices.Sorted(maps.Keys(topics)) {
			topic := Topic{Assignment: topics[name].Assignment}
			for _, size := range topics[name].Sizes {
				topic.Sizes = append(topic.Sizes, size+random.Int64N(size/20))
			}
			grown[name] = topic
		}

		planned := demotedAndBalanced(t, topics, brokers, options)
		if applied := demotedAndBalanced(t, grown, brokers, options); !maps.EqualFunc(planned, applied, Assignment.Equal) {
			differing++
		}
		if again := demotedAndBalanced(t, withLists(topics, planned), brokers, options); !maps.EqualFunc(planned, again, Assignment.Equal) {
			t.Errorf("Seed %d: a second call changes the lists from %v to %v", seed, planned, again)
		}
	}

	if differing > 3 {
		t.Errorf("Growth changes the lists of %d of 100 clusters", differing)
	}
}

// Uneven leaders are the work of RebalanceCluster, which knows the sizes.
func TestDemoteWithoutADemotedLeaderChangesNothing(t *testing.T) {
	lists, options := slices.Repeat(Assignment{{1, 2, 3}}, 6), DefaultOptions()
	options.Demoted = []int32{3}

	topics, err := Demote(map[string]Topic{"t": {Assignment: lists}}, []Broker{{ID: 1}, {ID: 2}, {ID: 3}}, options)
	if err != nil || !topics["t"].Assignment.Equal(lists) {
		t.Errorf("The result is %v, %v", topics, err)
	}
}
