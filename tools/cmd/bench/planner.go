// SPDX-License-Identifier: MPL-2.0

package main

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const plannerTableName = "planner"

// plannerTables measure the tables that need neither brokers nor Terraform, by their names.
var plannerTables = map[string]func() (string, error){
	plannerTableName: func() (string, error) {
		figures, err := measurePlanner(plannerCases(), plannerSeeds)
		return plannerTable(figures), err
	},
	plannerGrowthTableName: func() (string, error) {
		figures, err := measurePlanner(plannerGrowthCases(), plannerSeeds)
		return plannerGrowthTable(figures), err
	},
	trafficTableName: func() (string, error) {
		figures, err := measureTraffic(trafficCases(), trafficSeeds)
		ofLeaders, leadersErr := measureLeaders(leaderCases(), trafficSeeds)
		return trafficTable(figures) + leaderTable(ofLeaders), cmp.Or(err, leadersErr)
	},
}

// plannerSeeds is the number of clusters of each kind.
const plannerSeeds = 3

// plannerFigure is the quality of the plan for one kind of cluster. Each number is the median of the seeds.
type plannerFigure struct {
	Case string
	// Copied are the bytes to copy, divided by the lower bound.
	Copied float64
	// These four are the largest relative distance of a broker from its share.
	Bytes    float64
	Leaders  float64
	Replicas float64
	LedBytes float64
	// Spread is the most replicas of a topic on one broker, divided by its share rounded up. It is the
	// mean of the ten largest topics.
	Spread float64
	// Fullest is the fraction of the fullest disk that is in use, or 0 without capacities.
	Fullest    float64
	CPUSeconds float64
	HeapMiB    float64
}

// measurePlanner runs the planner on each case with the seeds from 1 up.
func measurePlanner(cases []plannerCase, seeds int) ([]plannerFigure, error) {
	var figures []plannerFigure
	for _, c := range cases {
		var runs []plannerFigure
		for seed := range seeds {
			in, err := c.build(seeded(seed))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}

			f, err := in.measure()
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
			runs = append(runs, f)
		}
		figures = append(figures, medianFigure(c.name, runs))
	}
	return figures, nil
}

func seeded(seed int) *rand.Rand {
	return rand.New(rand.NewPCG(uint64(seed)+1, 0)) //nolint:gosec // The clusters must be repeatable.
}

// medianOf returns the middle number, or the mean of the two in the middle.
func medianOf(numbers []float64) float64 {
	sorted := slices.Sorted(slices.Values(numbers))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func medianFigure(name string, runs []plannerFigure) plannerFigure {
	of := func(number func(plannerFigure) float64) float64 {
		var numbers []float64
		for _, f := range runs {
			numbers = append(numbers, number(f))
		}
		return medianOf(numbers)
	}

	return plannerFigure{
		Case:       name,
		Copied:     of(func(f plannerFigure) float64 { return f.Copied }),
		Bytes:      of(func(f plannerFigure) float64 { return f.Bytes }),
		Leaders:    of(func(f plannerFigure) float64 { return f.Leaders }),
		Replicas:   of(func(f plannerFigure) float64 { return f.Replicas }),
		LedBytes:   of(func(f plannerFigure) float64 { return f.LedBytes }),
		Spread:     of(func(f plannerFigure) float64 { return f.Spread }),
		Fullest:    of(func(f plannerFigure) float64 { return f.Fullest }),
		CPUSeconds: of(func(f plannerFigure) float64 { return f.CPUSeconds }),
		HeapMiB:    of(func(f plannerFigure) float64 { return f.HeapMiB }),
	}
}

// qualityOf returns the figure of a result, without its cost.
func (in plannerInput) qualityOf(after map[string]placement.Topic) (f plannerFigure) {
	bytes, leaders, replicas, led := perBroker{}, perBroker{}, perBroker{}, perBroker{}
	for name, topic := range after {
		f.Copied += float64(placement.CostOf(in.topics[name].Assignment, topic.Assignment, topic.Sizes).Bytes)
		for p, list := range topic.Assignment {
			leaders[list[0]]++
			led[list[0]] += float64(topic.Sizes[p])
			for _, id := range list {
				replicas[id]++
				bytes[id] += float64(topic.Sizes[p])
			}
		}
	}

	f.Copied /= in.lowerBound(bytes.sum())
	f.Bytes, f.Leaders, f.Replicas, f.LedBytes = in.worst(bytes), in.worst(leaders), in.worst(replicas), in.worst(led)
	f.Spread = in.spread(after)
	for id, capacity := range in.options.Capacity {
		f.Fullest = max(f.Fullest, bytes[id]/float64(capacity))
	}
	return f
}

type perBroker map[int32]float64

func (loads perBroker) sum() (total float64) {
	for _, load := range loads {
		total += load
	}
	return total
}

// share returns the part of a total that a broker should have.
func (in plannerInput) share(id int32, total float64) float64 {
	if len(in.options.Capacity) == 0 {
		return total / float64(len(in.brokers))
	}

	var all int64
	for _, capacity := range in.options.Capacity {
		all += capacity
	}
	return total * float64(in.options.Capacity[id]) / float64(all)
}

// lowerBound returns the bytes of the broker to empty. Without one, it returns the bytes that brokers
// lack to their share, whatever the racks allow.
func (in plannerInput) lowerBound(total float64) float64 {
	before := placement.Loads(in.topics)
	lacking := 0.0
	for _, b := range in.brokers {
		lacking += max(in.share(b.ID, total)-float64(before[b.ID].Bytes), 0)
		delete(before, b.ID)
	}

	unlisted := 0.0
	for _, load := range before {
		unlisted += float64(load.Bytes)
	}
	return cmp.Or(unlisted, lacking)
}

func (in plannerInput) worst(loads perBroker) (distance float64) {
	for _, b := range in.brokers {
		distance = max(distance, math.Abs(loads[b.ID]/in.share(b.ID, loads.sum())-1))
	}
	return distance
}

func (in plannerInput) spread(topics map[string]placement.Topic) float64 {
	const largest = 10

	bytes := map[string]int64{}
	for name, topic := range topics {
		for p, replicas := range topic.Assignment {
			bytes[name] += topic.Sizes[p] * int64(len(replicas))
		}
	}
	names := slices.SortedFunc(maps.Keys(topics), func(x, y string) int { return cmp.Compare(bytes[y], bytes[x]) })

	sum := 0.0
	for _, name := range names[:largest] {
		counts := perBroker{}
		for _, id := range slices.Concat(topics[name].Assignment...) {
			counts[id]++
		}

		most := 0.0
		for id, n := range counts {
			most = max(most, n/math.Ceil(in.share(id, counts.sum())-1e-9))
		}
		sum += most
	}
	return sum / largest
}

// plannerTable returns the table of README.md in this directory.
func plannerTable(figures []plannerFigure) string {
	var rows []string
	for _, f := range figures {
		bytes := fmt.Sprintf("%.1f %%", 100*f.Bytes)
		if f.Fullest > 0 {
			bytes += fmt.Sprintf(", fullest disk %.0f %%", 100*f.Fullest)
		}
		rows = append(rows, fmt.Sprintf("%s | %.2f | %s | %.0f %% | %.0f %% | %.0f %% | %.2f | %.2f s",
			f.Case, f.Copied, bytes, 100*f.Replicas, 100*f.Leaders, 100*f.LedBytes, f.Spread, f.CPUSeconds))
	}
	return markdownTable("cluster | copied / bound | bytes | replicas | leaders | bytes led | spread | CPU", rows) +
		cpuConditions()
}

func cpuConditions() string {
	return fmt.Sprintf("CPU was measured on %s, on `%s`.\n\n", time.Now().Format(time.DateOnly), machine())
}
