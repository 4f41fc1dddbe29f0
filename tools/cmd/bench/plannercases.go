// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"math/rand/v2"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// plannerInput is the input of one call of the planner.
type plannerInput struct {
	topics  map[string]placement.Topic
	brokers []placement.Broker
	options placement.Options
}

// plannerCase builds one kind of cluster from a seed.
type plannerCase struct {
	name  string
	build func(random *rand.Rand) (plannerInput, error)
}

const (
	caseGrow        = "6 to 9 brokers"
	caseEmpty       = "empty 1 of 12, no racks"
	caseEmptyRacks  = "empty 1 of 12"
	caseEqualCounts = "equal counts, sizes 4:1"
	caseSmallDisks  = "6 to 9, new disks half as large"
)

// plannerCases returns the clusters of the table. The two largest come last.
func plannerCases() []plannerCase {
	unequalRacks := rackedBrokers(12, 3)
	unequalRacks[11].Rack = unequalRacks[0].Rack

	return []plannerCase{
		{caseGrow, grown(rackedBrokers(9, 3), 6, 2500)},
		{caseEmpty, emptied(rackedBrokers(12, 1))},
		{caseEmptyRacks, emptied(rackedBrokers(12, 3))},
		{"9 to 12, racks of 5, 4 and 3", grown(unequalRacks, 9, 2500)},
		{caseEqualCounts, equalCounts},
		{caseSmallDisks, smallDisks},
		{"24 to 30, 20,000 partitions", grown(rackedBrokers(30, 3), 24, 20_000)},
		{"24 to 30, 200,000 partitions", grown(rackedBrokers(30, 3), 24, 200_000)},
	}
}

func rackedBrokers(n, racks int) []placement.Broker {
	brokers := make([]placement.Broker, n)
	for i := range brokers {
		brokers[i] = placement.Broker{ID: int32(i + 1), Rack: fmt.Sprint("rack-", i%racks)}
	}
	return brokers
}

// zipfTopics returns topics with 1 to 48 partitions. 70 % have three replicas, 25 % two and 5 % one.
// The partitions of the nth topic have 1/n of 100 GiB, give or take a fifth.
func zipfTopics(random *rand.Rand, brokers []placement.Broker, partitions int) (map[string]placement.Topic, error) {
	counts := []int{1, 3, 3, 6, 6, 6, 12, 12, 24, 48}
	topics := map[string]placement.Topic{}
	for rank := 1; partitions > 0; rank++ {
		replicas := 3
		if n := random.IntN(100); n < 5 {
			replicas = 1
		} else if n < 30 {
			replicas = 2
		}

		name := fmt.Sprint("topic-", random.Int64())
		a, err := placement.Spread(name, min(counts[random.IntN(len(counts))], partitions), replicas, brokers)
		if err != nil {
			return nil, err
		}

		topic := placement.Topic{Assignment: a}
		for range a {
			topic.Sizes = append(topic.Sizes, int64(100<<30/float64(rank)*(0.8+0.4*random.Float64())))
		}
		topics[name], partitions = topic, partitions-len(a)
	}
	return topics, nil
}

// grown builds a cluster whose topics are on the first brokers.
func grown(brokers []placement.Broker, used, partitions int) func(*rand.Rand) (plannerInput, error) {
	return func(random *rand.Rand) (plannerInput, error) {
		topics, err := zipfTopics(random, brokers[:used], partitions)
		return plannerInput{topics: topics, brokers: brokers, options: placement.DefaultOptions()}, err
	}
}

// emptied builds a cluster that is within the tolerance, and whose last broker is to be emptied.
func emptied(brokers []placement.Broker) func(*rand.Rand) (plannerInput, error) {
	return func(random *rand.Rand) (plannerInput, error) {
		in, err := grown(brokers, len(brokers), 2500)(random)
		if err != nil {
			return in, err
		}

		even, err := placement.RebalanceCluster(in.topics, brokers, in.options)
		in.topics, in.brokers = reassigned(in.topics, even), brokers[:len(brokers)-1]
		return in, err
	}
}

// equalCounts builds 240 partitions on six brokers. Those on the first three are four times as large.
func equalCounts(random *rand.Rand) (plannerInput, error) {
	in := plannerInput{topics: map[string]placement.Topic{}, brokers: rackedBrokers(6, 3), options: placement.DefaultOptions()}
	for i := range 20 {
		name, brokers, size := fmt.Sprint("topic-", i), in.brokers[:3], 4e9
		if i%2 == 1 {
			brokers, size = in.brokers[3:], 1e9
		}

		a, err := placement.Spread(name, 12, 3, brokers)
		if err != nil {
			return in, err
		}
		topic := placement.Topic{Assignment: a}
		for range a {
			topic.Sizes = append(topic.Sizes, int64(size*(0.95+0.1*random.Float64())))
		}
		in.topics[name] = topic
	}
	return in, nil
}

// smallDisks builds six brokers of which the fullest is 71 % full, and three new ones with half the capacity.
func smallDisks(random *rand.Rand) (plannerInput, error) {
	in, err := grown(rackedBrokers(9, 3), 6, 2500)(random)

	var fullest int64
	for _, load := range placement.Loads(in.topics) {
		fullest = max(fullest, load.Bytes)
	}

	in.options.Capacity = map[int32]int64{}
	for i, b := range in.brokers {
		in.options.Capacity[b.ID] = fullest * 100 / 71 / int64(1+i/6)
	}
	return in, err
}

func reassigned(topics map[string]placement.Topic, next map[string]placement.Assignment) map[string]placement.Topic {
	out := make(map[string]placement.Topic, len(topics))
	for name, topic := range topics {
		out[name] = placement.Topic{Assignment: next[name], Sizes: topic.Sizes, Rates: topic.Rates}
	}
	return out
}
