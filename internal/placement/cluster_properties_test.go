// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"pgregory.net/rapid"
)

// topicsGen draws topics on the given brokers, with sizes from 0 to most.
func topicsGen(ids []int32, most int64) *rapid.Generator[map[string]placement.Topic] {
	return rapid.Custom(func(t *rapid.T) map[string]placement.Topic {
		topics := map[string]placement.Topic{}
		for i := range rapid.IntRange(0, 12).Draw(t, "topics") {
			a := assignmentGen(ids, rapid.IntRange(1, 6).Draw(t, "n"), 3).Draw(t, "assignment")
			sizes := rapid.SliceOfN(rapid.Int64Range(-1, most), 0, len(a)).Draw(t, "sizes")
			topics[fmt.Sprint("topic-", i)] = placement.Topic{Assignment: a, Sizes: sizes}
		}
		return topics
	})
}

func rebalanceCluster(t failer, topics map[string]placement.Topic, brokers []placement.Broker) map[string]placement.Assignment {
	t.Helper()
	got, err := placement.RebalanceCluster(topics, brokers, placement.DefaultOptions())
	if err != nil {
		t.Fatalf("unexpected error: %v", err)
	}
	return got
}

// withAssignments returns the topics with other assignments. resize returns the new size of a
// partition.
func withAssignments(topics map[string]placement.Topic, all map[string]placement.Assignment, resize func(int64) int64) map[string]placement.Topic {
	next := map[string]placement.Topic{}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		sizes := slices.Clone(topics[name].Sizes)
		for p := range sizes {
			sizes[p] = resize(sizes[p])
		}
		next[name] = placement.Topic{Assignment: all[name], Sizes: sizes}
	}
	return next
}

func unchanged(size int64) int64 { return size }

func TestRebalanceClusterIsCorrectAndStable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersGen(3, 10).Draw(t, "cluster")
		topics := topicsGen(append(idsOf(brokers), 100, 101), 1000).Draw(t, "topics")
		got, racks := rebalanceCluster(t, topics, brokers), racksOf(brokers)
		without := len(placement.WithoutRack(brokers))
		for name, topic := range topics {
			none(t, "form", Malformed(got[name], racks, len(topic.Assignment), 0))
			if without == 0 || without == len(brokers) {
				none(t, "racks", TooFewRacks(got[name], racks))
			}
			for p, replicas := range topic.Assignment {
				if len(got[name][p]) != len(replicas) {
					t.Fatalf("partition %d of %s: replica count changed: %v -> %v", p, name, replicas, got[name][p])
				}
			}
		}
		again := rebalanceCluster(t, withAssignments(topics, got, unchanged), rapid.Permutation(brokers).Draw(t, "order"))
		if !maps.EqualFunc(again, got, placement.Assignment.Equal) {
			t.Fatalf("the result changed: %v -> %v", got, again)
		}
	})
}

// manyPartitions returns topics with a replication factor, whose partitions are small compared with
// the load of a broker. They are on the first brokers only.
func manyPartitions(random *rand.Rand, brokers []placement.Broker, replicas int) map[string]placement.Topic {
	topics := map[string]placement.Topic{}
	for i := range 50 * len(brokers) {
		topic := placement.Topic{Assignment: make(placement.Assignment, 1+random.IntN(4))}
		for p := range topic.Assignment {
			for _, b := range random.Perm(len(brokers))[:replicas] {
				topic.Assignment[p] = append(topic.Assignment[p], brokers[b].ID)
			}
			topic.Sizes = append(topic.Sizes, random.Int64N(1e6))
		}
		topics[fmt.Sprint("topic-", i)] = topic
	}
	return topics
}

// loads returns the bytes and the preferred leaders on each broker.
func loads(topics map[string]placement.Topic, all map[string]placement.Assignment, brokers []placement.Broker) (bytes, leaders map[int32]int) {
	bytes, leaders = map[int32]int{}, map[int32]int{}
	for _, b := range brokers {
		bytes[b.ID], leaders[b.ID] = 0, 0
	}
	for name, a := range all {
		for p, replicas := range a {
			leaders[replicas[0]]++
			for _, id := range replicas {
				bytes[id] += int(topics[name].Sizes[p])
			}
		}
	}
	return bytes, leaders
}

func TestRebalanceClusterIsEvenAndCopiesLittle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.Uint64().Draw(t, "seed")
		random := rand.New(rand.NewPCG(seed, 0))
		var brokers []placement.Broker
		for i := range rapid.IntRange(4, 9).Draw(t, "brokers") {
			brokers = append(brokers, placement.Broker{ID: int32(i)})
		}
		// Some brokers are new and have no replicas, others are removed and are not listed any more.
		used := brokers[:rapid.IntRange(3, len(brokers)).Draw(t, "used")]
		listed := brokers[rapid.IntRange(0, 1).Draw(t, "removed"):]
		topics := manyPartitions(random, used, rapid.IntRange(1, 3).Draw(t, "replicas"))
		present := map[string]placement.Assignment{}
		for name, topic := range topics {
			present[name] = topic.Assignment
		}

		got := rebalanceCluster(t, topics, listed)
		before, _ := loads(topics, present, listed)
		bytes, leaders := loads(topics, got, listed)
		total, surplus, copied := 0, 0, int64(0)
		for _, n := range bytes {
			total += n
		}
		for id, n := range before {
			if id < listed[0].ID {
				surplus += n
			} else {
				surplus += max(0, n-total/len(listed))
			}
		}
		for name, topic := range topics {
			copied += placement.CostOf(topic.Assignment, got[name], topic.Sizes).Bytes
		}
		if float64(copied) > 1.2*float64(surplus) {
			t.Fatalf("%d bytes copied, %d are above the average", copied, surplus)
		}
		limit := 0.2 // 10 % more and less than the average
		if len(used) < len(listed) {
			limit = 0.1
		}
		for what, n := range map[string]map[int32]int{"bytes": bytes, "leaders": leaders} {
			sum := 0
			for _, load := range n {
				sum += load
			}
			mean := float64(sum) / float64(len(listed))
			if float64(Gap(n)) > limit*mean {
				t.Fatalf("the %s differ by %d, the average is %.0f: %v", what, Gap(n), mean, n)
			}
		}
	})
}

// Sizes change between two plans. Replicas must not move each time.
func TestRebalanceClusterIgnoresSmallGrowth(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		random := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		racks := rapid.IntRange(1, 3).Draw(t, "racks") // of different size
		var brokers []placement.Broker
		for i := range 5 {
			brokers = append(brokers, placement.Broker{ID: int32(i), Rack: fmt.Sprint(i % racks)})
		}
		topics := manyPartitions(random, brokers[:3], rapid.IntRange(1, 3).Draw(t, "replicas"))
		got := rebalanceCluster(t, topics, brokers)
		grown := withAssignments(topics, got, func(size int64) int64 { return size + size*random.Int64N(5)/100 })
		if again := rebalanceCluster(t, grown, brokers); !maps.EqualFunc(again, got, placement.Assignment.Equal) {
			t.Fatalf("replicas move after a growth of up to 5 %%")
		}
	})
}
