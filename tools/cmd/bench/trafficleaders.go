// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// leaderCase is a kind of cluster with a few hot partitions, whose leaders change without a copy.
type leaderCase struct {
	name            string
	brokers, topics int
}

const caseLargeTrigger = "30 brokers, 20,000 partitions"

func leaderCases() []leaderCase {
	return []leaderCase{
		{name: "6 brokers, 200 topics", brokers: 6, topics: 200},
		{name: caseLargeTrigger, brokers: 30, topics: 1920},
	}
}

// build returns a cluster in which the sizes leave nothing to do.
func (c leaderCase) build(random *rand.Rand) (trafficCluster, error) {
	// Six hot partitions get half of the traffic of a broker each.
	const hotPartitions, hotShare = 6, 0.5

	kind := trafficCases()[slices.IndexFunc(trafficCases(), func(c trafficCase) bool { return c.name == caseLongLogs })]
	kind.brokers, kind.used, kind.topics, kind.hasBackfill = c.brokers, c.brokers, c.topics, false
	cluster, err := kind.build(random)
	if err != nil {
		return cluster, err
	}

	_, led := trafficOf(cluster.topics)
	rate := hotShare * led.sum() / float64(c.brokers)
	for range hotPartitions {
		name := fmt.Sprint("single-", random.Int64())
		a, err := placement.Spread(name, 1, 3, cluster.brokers)
		if err != nil {
			return cluster, err
		}
		cluster.topics[name] = placement.Topic{Assignment: a, Rates: []float64{rate}, Sizes: []int64{int64(rate * history.Period.Seconds())}}
	}

	cluster.topics, err = cluster.balanced(noRates)
	return cluster, err
}

// leaderFigure has a number for each seed in each list.
type leaderFigure struct {
	Case string
	// Before and After are the fractions by which the busiest leader is above its share.
	Before, After []float64
	CPUSeconds    []float64
}

// measureLeaders returns a figure for each case.
func measureLeaders(cases []leaderCase, seeds int) ([]leaderFigure, error) {
	var figures []leaderFigure
	for _, c := range cases {
		f := leaderFigure{Case: c.name}
		for seed := range seeds {
			if err := f.add(c, seed); err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
		}
		figures = append(figures, f)
	}
	return figures, nil
}

// add lets the function of write_rate_trigger choose the leaders of one cluster, and adds the numbers.
func (f *leaderFigure) add(c leaderCase, seed int) error {
	cluster, err := c.build(seeded(seed))
	if err != nil {
		return err
	}

	start := ownCPU()
	next, err := placement.LeadersByRates(cluster.topics, cluster.brokers, cluster.options, func(string, int, int32) bool { return true })
	if err != nil {
		return err
	}
	f.CPUSeconds = append(f.CPUSeconds, (ownCPU() - start).Seconds())

	busiest := func(topics map[string]placement.Topic) float64 {
		_, led := trafficOf(topics)
		return slices.Max(slices.Collect(maps.Values(led)))/led.sum()*float64(c.brokers) - 1
	}
	f.Before, f.After = append(f.Before, busiest(cluster.topics)), append(f.After, busiest(reassigned(cluster.topics, next)))
	return nil
}

// leaderTable returns the second table about traffic of README.md in this directory.
func leaderTable(figures []leaderFigure) string {
	var rows []string
	for _, f := range figures {
		rows = append(rows, fmt.Sprintf("%s | %s | %s | %.2f s", f.Case, medianAndWorst(f.Before), medianAndWorst(f.After), slices.Max(f.CPUSeconds)))
	}
	return markdownTable("trigger | before | after | CPU", rows) + cpuConditions()
}
