// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const (
	trafficTableName = "traffic"
	// trafficSeeds is higher than plannerSeeds, because a few busy topics decide each figure.
	trafficSeeds = 9
)

// trafficCase is a kind of cluster whose traffic does not follow its sizes.
type trafficCase struct {
	name string
	// brokers are all brokers, of which the first used have replicas.
	brokers, used, partitions int
	// busyAreShort gives the busy topics a retention of 1 to 6 hours.
	busyAreShort bool
}

func trafficCases() []trafficCase {
	return []trafficCase{
		{name: "6 to 9 brokers", brokers: 9, used: 6, partitions: 2500},
		{name: "busy topics keep 1 to 6 hours", brokers: 9, used: 6, partitions: 2500, busyAreShort: true},
		{name: "600 partitions", brokers: 9, used: 6, partitions: 600},
	}
}

// build returns the topics of zipfTopics with lognormal rates. A size is the rate times the retention,
// which is between an hour and 30 days. A tenth of the topics are compacted and keep ten minutes' worth.
func (c trafficCase) build(random *rand.Rand) (plannerInput, error) {
	// With this sigma, the sizes alone leave about the traffic that they left in the comparison with
	// Cruise Control.
	const medianRate, sigma = 10_000, 1.5

	in, err := grown(rackedBrokers(c.brokers, 3), c.used, c.partitions)(random)
	for _, name := range slices.Sorted(maps.Keys(in.topics)) {
		topic, deviations := in.topics[name], random.NormFloat64()
		hours := math.Pow(30*24, random.Float64())
		switch {
		case random.IntN(10) == 0:
			hours = 1.0 / 6
		case c.busyAreShort && deviations > 1:
			hours = math.Pow(6, random.Float64())
		}

		for p := range topic.Assignment {
			rate := medianRate * math.Exp(sigma*deviations) * (0.8 + 0.4*random.Float64())
			topic.Rates, topic.Sizes[p] = append(topic.Rates, rate), int64(rate*hours*3600)
		}
		in.topics[name] = topic
	}
	return in, err
}

// reading returns the rates of a topic as the planner gets them.
type reading struct {
	name string
	of   func(random *rand.Rand, rates []float64) []float64
}

func noRates(*rand.Rand, []float64) []float64 { return nil }

func exactRates(_ *rand.Rand, rates []float64) []float64 { return rates }

// noisyRates makes each rate 30 % too high or too low. A tenth of the topics seem to have no traffic.
func noisyRates(random *rand.Rand, rates []float64) []float64 {
	read := make([]float64, len(rates))
	if random.IntN(10) > 0 {
		for p, rate := range rates {
			read[p] = rate * []float64{0.7, 1.3}[random.IntN(2)]
		}
	}
	return read
}

// trafficFigure is the quality of a plan by the true rates.
type trafficFigure struct {
	Case, Rates string
	// In, LeaderIn and Bytes are the largest relative distance of a broker from its share.
	In, LeaderIn, Bytes float64
	// Copied are the bytes to copy, divided by the lower bound.
	Copied float64
}

// measureTraffic returns the medians of each case, with no rates, exact ones and noisy ones.
func measureTraffic(cases []trafficCase, seeds int) ([]trafficFigure, error) {
	var figures []trafficFigure
	for _, c := range cases {
		for _, r := range []reading{{"none", noRates}, {"exact", exactRates}, {"noisy", noisyRates}} {
			var runs []trafficFigure
			for seed := range seeds {
				before, after, err := c.balance(seed, r)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", c.name, err)
				}

				quality := before.qualityOf(after)
				in, leaderIn := trafficOf(after)
				runs = append(runs, trafficFigure{
					In: before.worst(in), LeaderIn: before.worst(leaderIn), Bytes: quality.Bytes, Copied: quality.Copied,
				})
			}

			figures = append(figures, trafficFigure{
				Case:     c.name,
				Rates:    r.name,
				In:       medianOf(runs, func(f trafficFigure) float64 { return f.In }),
				LeaderIn: medianOf(runs, func(f trafficFigure) float64 { return f.LeaderIn }),
				Bytes:    medianOf(runs, func(f trafficFigure) float64 { return f.Bytes }),
				Copied:   medianOf(runs, func(f trafficFigure) float64 { return f.Copied }),
			})
		}
	}
	return figures, nil
}

// balance returns a cluster and its topics after a balance. Both have the true rates.
func (c trafficCase) balance(seed int, r reading) (plannerInput, map[string]placement.Topic, error) {
	random := seeded(seed)
	in, err := c.build(random)
	if err != nil {
		return in, nil, err
	}

	read := maps.Clone(in.topics)
	for _, name := range slices.Sorted(maps.Keys(read)) {
		topic := read[name]
		topic.Rates = r.of(random, topic.Rates)
		read[name] = topic
	}

	next, err := placement.RebalanceCluster(read, in.brokers, in.options)
	return in, reassigned(in.topics, next), err
}

// trafficOf returns the bytes per second that each broker receives, in all and as a leader.
func trafficOf(topics map[string]placement.Topic) (in, leaderIn perBroker) {
	in, leaderIn = perBroker{}, perBroker{}
	for _, topic := range topics {
		for p, replicas := range topic.Assignment {
			leaderIn[replicas[0]] += topic.Rates[p]
			for _, id := range replicas {
				in[id] += topic.Rates[p]
			}
		}
	}
	return in, leaderIn
}

// trafficTable returns the table of README.md in this directory.
func trafficTable(figures []trafficFigure) string {
	var rows []string
	for _, f := range figures {
		rows = append(rows, fmt.Sprintf("%s | %s | %.1f %% | %.1f %% | %.1f %% | %.2f",
			f.Case, f.Rates, 100*f.In, 100*f.LeaderIn, 100*f.Bytes, f.Copied))
	}
	return markdownTable("cluster | rates | bytes in | bytes in as leader | bytes on disk | copied / bound", rows)
}
