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

// everydayCluster is a balanced cluster with 3 to 9 brokers in three racks, and 8 to 100 topics.
type everydayCluster struct {
	random  *rand.Rand
	brokers []Broker
	topics  map[string]Topic
	options Options
}

func newEverydayCluster(t *testing.T, seed uint64) *everydayCluster {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	c := &everydayCluster{random: random, brokers: rackedBrokers(3+random.IntN(7), 3), topics: map[string]Topic{}, options: DefaultOptions()}
	c.options.NegligibleBytes, c.options.EqualLeaders = 1<<20, true // as in kafka_cluster_balance

	for i := range 8 + random.IntN(93) {
		topic, size := c.withMorePartitions(Topic{}), 1e9*math.Exp(random.NormFloat64())
		for p := range topic.Sizes {
			topic.Sizes[p] = int64(size * (0.8 + 0.4*random.Float64()))
		}
		c.topics[fmt.Sprint("topic-", i)] = topic
	}
	c.apply(t)
	return c
}

// withMorePartitions adds empty partitions as Kafka does. Each partition begins at the next rack, and takes the next broker
// of each rack. So the only broker of a rack leads a third of them. After a turn for each broker, the racks are shuffled.
func (c *everydayCluster) withMorePartitions(topic Topic) Topic {
	count, first := []int{1, 3, 6, 10, 12, 24}[c.random.IntN(6)], c.random.IntN(3)
	topic.Assignment, topic.Sizes = topic.Assignment.Clone(), slices.Concat(topic.Sizes, make([]int64, count))

	var racks [3][]int32
	for p := range count {
		if p%len(c.brokers) == 0 {
			racks = [3][]int32{}
			for _, b := range c.random.Perm(len(c.brokers)) {
				racks[b%3] = append(racks[b%3], c.brokers[b].ID)
			}
		}

		var list []int32
		for i := range racks {
			rack := racks[(first+p+i)%3]
			list = append(list, rack[p%len(rack)])
		}
		topic.Assignment = append(topic.Assignment, list)
	}
	return topic
}

// apply balances the cluster, and returns how many partitions with data get another leader. The next plan must be empty.
func (c *everydayCluster) apply(t *testing.T) (changed int) {
	t.Helper()
	before := c.topics
	c.topics = rebalanced(t, before, c.brokers, c.options)
	if !haveSameLists(before, c.topics) && !haveSameLists(c.topics, rebalanced(t, c.topics, c.brokers, c.options)) {
		t.Error("The plan after an apply has work")
	}
	return len(slices.DeleteFunc(withNewLeader(before, c.topics), func(size int64) bool { return size == 0 }))
}

// trigger chooses the leaders for write rates that have nothing to do with the sizes.
func (c *everydayCluster) trigger(t *testing.T) {
	t.Helper()
	rated := maps.Clone(c.topics)
	for _, name := range slices.Sorted(maps.Keys(rated)) {
		topic := rated[name]
		topic.Rates = slices.Repeat([]float64{math.Exp(1.5 * c.random.NormFloat64())}, len(topic.Sizes))
		rated[name] = topic
	}

	lists, err := LeadersByRates(rated, c.brokers, c.options, func(string, int, int32) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	c.topics = withLists(c.topics, lists)
}

// changeATopic deletes a topic, adds partitions to one, or creates one.
func (c *everydayCluster) changeATopic(newName string) {
	names := slices.Sorted(maps.Keys(c.topics))
	switch name := names[c.random.IntN(len(names))]; c.random.IntN(5) {
	case 0:
		empty := slices.DeleteFunc(names, func(name string) bool { return c.topics[name].Sizes[0] > 0 })
		if len(empty) > 0 {
			delete(c.topics, empty[c.random.IntN(len(empty))])
		}
	case 1:
		c.topics[name] = c.withMorePartitions(c.topics[name])
	default:
		c.topics[newName] = c.withMorePartitions(Topic{})
	}
}

// busiestLeader returns the fraction by which the broker that leads the most bytes is above its share.
func (c *everydayCluster) busiestLeader(t *testing.T) float64 {
	t.Helper()
	r, lists, err := newRebalancer(c.topics, c.brokers, c.options)
	if err != nil {
		t.Fatal(err)
	}
	return r.leadershipOf(lists).ledBytes().peak()
}

// The figure of b0d93590 is the one that this test logs with its planner, in which each reorder is a large one.
func TestEverydayWorkLeavesTheOtherLeadersAlone(t *testing.T) {
	const seeds, ofB0d93590 = 60, 485

	changed := 0
	for seed := range uint64(seeds) {
		c := newEverydayCluster(t, seed)
		c.trigger(t)
		for i := range 10 {
			c.changeATopic(fmt.Sprint("new-", i))
			changed += c.apply(t)
		}
	}

	if t.Logf("%d partitions with data get another leader.", changed); changed > ofB0d93590*15/100 {
		t.Fail()
	}
}

// If each reorder is a large one, the busiest leader of these clusters is about 2 % above its share on average.
func TestManyNewLeadersStillHaveEvenBytes(t *testing.T) {
	const seeds, most = 15, 0.03

	for name, disturb := range map[string]func(*testing.T, *everydayCluster){
		"a first balance": func(_ *testing.T, c *everydayCluster) {
			for _, topic := range c.topics {
				for _, list := range topic.Assignment {
					slices.Sort(list)
				}
			}
		},
		"the end of a demotion": func(t *testing.T, c *everydayCluster) {
			t.Helper()
			c.options.Demoted = []int32{1}
			c.apply(t)
			c.options.Demoted = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			mean := 0.0
			for seed := range uint64(seeds) {
				c := newEverydayCluster(t, seed)
				disturb(t, c)
				c.apply(t)
				mean += c.busiestLeader(t) / seeds
			}

			if t.Logf("On average, the busiest leader is %.1f %% above its share.", 100*mean); mean > most {
				t.Fail()
			}
		})
	}
}
