// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// Load is the sum of the replicas on a broker. Leaders counts preferred leaders.
type Load struct{ Replicas, Leaders, Bytes int64 }

// Loads returns the load of each broker that has a replica. Partitions of unknown size count as empty.
func Loads(topics map[string]Topic) map[int32]Load {
	loads := map[int32]Load{}
	for _, p := range partitionsBySize(topics) {
		for i, id := range topics[p.topic].Assignment[p.number] {
			load := loads[id]
			load.Replicas++
			load.Bytes += p.bytes()
			if i == 0 {
				load.Leaders++
			}
			loads[id] = load
		}
	}
	return loads
}

// bytesOf returns the bytes on each broker.
func (r *rebalancer) bytesOf(a Assignment) []int64 {
	out := make([]int64, len(r.ids))
	for p, replicas := range a {
		for _, id := range replicas {
			out[id] += r.list[p].bytes()
		}
	}
	return out
}

// replicasOf returns the number of replicas on each broker.
func (r *rebalancer) replicasOf(a Assignment) []int64 {
	out := make([]int64, len(r.ids))
	for _, replicas := range a {
		for _, id := range replicas {
			out[id]++
		}
	}
	return out
}

// leadersOf returns the number of preferred leaders on each broker.
func (r *rebalancer) leadersOf(a Assignment) []int64 {
	out := make([]int64, len(r.ids))
	for _, replicas := range a {
		out[replicas[0]]++
	}
	return out
}

// openBytes returns the bytes of the brokers that accept replicas. Moves cannot even out the others.
func (r *rebalancer) openBytes(a Assignment) []int64 { return only(r.accepts, r.bytesOf(a)) }

// openLeaders returns the preferred leaders of the brokers that accept replicas.
func (r *rebalancer) openLeaders(a Assignment) []int64 { return only(r.accepts, r.leadersOf(a)) }

// only returns the loads of the brokers in the set.
func only(brokers set, loads []int64) []int64 {
	var out []int64
	for b := range brokers.members() {
		out = append(out, loads[b])
	}
	return out
}

// isEven reports whether each load differs from the average by at most the tolerance, or by less than one.
func (r *rebalancer) isEven(loads []int64) bool {
	mean := average(loads)
	return !slices.ContainsFunc(loads, func(load int64) bool {
		distance := math.Abs(float64(load) - mean)
		return distance >= 1 && distance > mean*r.options.Tolerance
	})
}

// isWorthwhile reports whether a change makes the loads even, or changes one by more than the tolerance.
func (r *rebalancer) isWorthwhile(before, after []int64) bool {
	much := average(before) * r.options.Tolerance
	for b := range before {
		if math.Abs(float64(after[b]-before[b])) > much {
			return true
		}
	}
	return r.isEven(after)
}

// precision is the tolerance that moves aim to stay clear of. A large tolerance makes moves rare, but
// does not make their result less even.
func (r *rebalancer) precision() float64 { return min(r.options.Tolerance, defaultTolerance) }

// deviation returns the largest distance of a load from the average, divided by the average.
func deviation(loads []int64) float64 {
	mean := average(loads)
	if mean == 0 {
		return 0
	}
	return max(float64(slices.Max(loads))-mean, mean-float64(slices.Min(loads))) / mean
}

func average(loads []int64) float64 {
	sum := 0.0
	for _, load := range loads {
		sum += float64(load)
	}
	return sum / float64(max(len(loads), 1))
}

// topicCounts has a number for each broker (first index) and topic (second index).
type topicCounts [][]int32

func (r *rebalancer) newTopicCounts() topicCounts {
	counts := make(topicCounts, len(r.ids))
	for b := range counts {
		counts[b] = make([]int32, r.topics)
	}
	return counts
}

// countTopics returns the number of replicas that each broker has of each topic.
func (r *rebalancer) countTopics(a Assignment) topicCounts {
	counts := r.newTopicCounts()
	for p, replicas := range a {
		for _, id := range replicas {
			counts[id][r.list[p].topicIndex]++
		}
	}
	return counts
}

func (c topicCounts) move(topic, from, to int) {
	c[from][topic]--
	c[to][topic]++
}

// squares returns the sum of the squared counts. It is smallest if each topic is spread evenly.
func (c topicCounts) squares() int64 {
	var sum int64
	for _, topics := range c {
		for _, n := range topics {
			sum += int64(n) * int64(n)
		}
	}
	return sum
}
