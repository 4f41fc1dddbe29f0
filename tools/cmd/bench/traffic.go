// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const (
	trafficTableName = "traffic"
	// trafficSeeds is higher than plannerSeeds, because a few busy topics decide each figure.
	trafficSeeds = 10
)

// trafficCase is a kind of cluster whose traffic does not follow its sizes.
type trafficCase struct {
	name string
	// brokers are all brokers, of which the first used have replicas.
	brokers, used, topics int
	// sigma is the standard deviation of the logarithm of the topics' rates.
	sigma float64
	// retentionHours are drawn from for each topic.
	retentionHours []int
	// busyAreShort gives the busy topics a retention of 1 or 6 hours.
	busyAreShort bool
	// hasBackfill makes one topic of 50 write a backfill.
	hasBackfill bool
	// hasLargeSegments lets logs outlast their retention. Otherwise they end exactly there.
	hasLargeSegments bool
}

const (
	caseUsualTraffic = "200 topics"
	caseLongLogs     = "all keep a day or more"
)

func trafficCases() []trafficCase {
	usual := trafficCase{
		brokers: 9, used: 6, topics: 200, sigma: 1.5, hasBackfill: true,
		retentionHours: []int{1, 6, 24, 3 * 24, 7 * 24, 7 * 24, 14 * 24, 30 * 24},
	}
	variant := func(name string, change func(c *trafficCase)) trafficCase {
		c := usual
		c.name = name
		change(&c)
		return c
	}

	return []trafficCase{
		variant(caseUsualTraffic, func(*trafficCase) {}),
		variant("no backfill", func(c *trafficCase) { c.hasBackfill = false }),
		variant(caseLongLogs, func(c *trafficCase) { c.retentionHours = c.retentionHours[2:] }),
		variant("segments of 1 GiB", func(c *trafficCase) { c.hasLargeSegments = true }),
		variant("busy topics keep 1 or 6 hours", func(c *trafficCase) { c.busyAreShort = true }),
		variant("σ = 2", func(c *trafficCase) { c.sigma = 2 }),
		variant("50 topics", func(c *trafficCase) { c.topics = 50 }),
	}
}

// trafficCluster is a cluster whose topics have their true mean rates.
type trafficCluster struct {
	plannerInput
	// stored are the rates that the provider reads from the logs.
	stored map[string][]float64
}

// build returns a cluster with the options of kafka_cluster_balance. Busy topics tend to have more
// partitions, and the rates of a topic's partitions differ by about a fifth.
func (c trafficCase) build(random *rand.Rand) (trafficCluster, error) {
	const medianRate = 50_000
	partitionCounts := []int{1, 3, 6, 6, 12, 12, 24, 48}

	in := plannerInput{topics: map[string]placement.Topic{}, brokers: rackedBrokers(c.brokers, 3), options: placement.DefaultOptions()}
	in.options.NegligibleBytes, in.options.EqualLeaders, in.options.AvoidWithoutRack = 1<<20, true, true
	cluster := trafficCluster{plannerInput: in, stored: map[string][]float64{}}

	peakHoursAgo := 24 * random.Float64()
	for range c.topics {
		name, deviations := fmt.Sprint("topic-", random.Int64()), random.NormFloat64()
		rank := int(4 + 1.3*deviations + random.NormFloat64())
		partitions := partitionCounts[min(max(rank, 0), len(partitionCounts)-1)]

		a, err := placement.Spread(name, partitions, 3, in.brokers[:c.used])
		if err != nil {
			return cluster, err
		}
		topic := placement.Topic{Assignment: a}
		for range a {
			topic.Rates = append(topic.Rates, medianRate*math.Exp(c.sigma*deviations+0.2*random.NormFloat64())/float64(partitions))
		}

		hours := c.retentionHours
		if c.busyAreShort && deviations > 1 {
			hours = hours[:2]
		}
		traffic := newDay(random, peakHoursAgo)
		if random.IntN(50) == 0 && c.hasBackfill {
			traffic.backfill()
		}

		var logs []history.Log
		retention := 60 * hours[random.IntN(len(hours))]
		for _, rate := range topic.Rates {
			minutes := retention
			if c.hasLargeSegments {
				minutes += oldestSegmentMinutes(random, rate)
			}
			logs = append(logs, traffic.log(rate, minutes, trafficTime))
		}
		cluster.add(name, topic, logs)
	}
	return cluster, nil
}

// trafficTime is when the logs are read.
var trafficTime = time.Unix(1e9, 0)

// add gives the cluster a topic with the sizes and the history of its logs.
func (c trafficCluster) add(name string, topic placement.Topic, logs []history.Log) {
	for _, l := range logs {
		topic.Sizes = append(topic.Sizes, l.Bytes)
	}
	c.topics[name], c.stored[name] = topic, history.Rates(logs, trafficTime)
}

// rateSource says which rates the planner gets.
type rateSource string

const (
	noRates     rateSource = "none"
	exactRates  rateSource = "exact"
	storedRates rateSource = "history"
)

// read returns the topics with the rates of a source.
func (c trafficCluster) read(source rateSource) map[string]placement.Topic {
	read := make(map[string]placement.Topic, len(c.topics))
	for name, topic := range c.topics {
		topic.Rates = map[rateSource][]float64{exactRates: topic.Rates, storedRates: c.stored[name]}[source]
		read[name] = topic
	}
	return read
}

// balanced returns the topics after a balance, with their true rates.
func (c trafficCluster) balanced(source rateSource) (map[string]placement.Topic, error) {
	next, err := placement.RebalanceCluster(c.read(source), c.brokers, c.options)
	return reassigned(c.topics, next), err
}

// trafficFigure is the quality of the plans for one kind of cluster, by the true rates. Each list has a
// number for each seed.
type trafficFigure struct {
	Case  string
	Rates rateSource
	// In, LeaderIn and Bytes are the largest relative distance of a broker from its share.
	In, LeaderIn, Bytes []float64
	// Loss is how much larger In or LeaderIn is than without rates.
	Loss []float64
	// Copied are the bytes to copy, divided by those without rates, which a plan shows.
	Copied []float64
}

// measureTraffic returns three figures for each case: without rates, with exact ones and with stored ones.
func measureTraffic(cases []trafficCase, seeds int) ([]trafficFigure, error) {
	var figures []trafficFigure
	for _, c := range cases {
		rows := []trafficFigure{{Case: c.name, Rates: noRates}, {Case: c.name, Rates: exactRates}, {Case: c.name, Rates: storedRates}}
		for seed := range seeds {
			if err := c.measure(seed, rows); err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
		}
		figures = append(figures, rows...)
	}
	return figures, nil
}

// measure adds the numbers of the next seed to each figure. The first figure is the one without rates.
func (c trafficCase) measure(seed int, figures []trafficFigure) error {
	cluster, err := c.build(seeded(seed))
	if err != nil {
		return err
	}

	var planned float64
	for i := range figures {
		f, without := &figures[i], &figures[0]
		after, err := cluster.balanced(f.Rates)
		if err != nil {
			return err
		}

		quality := cluster.qualityOf(after)
		if f == without {
			planned = quality.Copied
		}
		in, leaderIn := trafficOf(after)
		f.In, f.LeaderIn = append(f.In, cluster.worst(in)), append(f.LeaderIn, cluster.worst(leaderIn))
		f.Loss = append(f.Loss, max(f.In[seed]-without.In[seed], f.LeaderIn[seed]-without.LeaderIn[seed], 0))
		f.Bytes, f.Copied = append(f.Bytes, quality.Bytes), append(f.Copied, quality.Copied/planned)
	}
	return nil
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
		rows = append(rows, fmt.Sprintf("%s | %s | %s | %s | %.1f | %s | %.2f",
			f.Case, f.Rates, medianAndWorst(f.In), medianAndWorst(f.LeaderIn), 100*slices.Max(f.Loss), medianAndWorst(f.Bytes), slices.Max(f.Copied)))
	}
	return markdownTable("cluster | rates | bytes in | bytes in as leader | worst loss | bytes on disk | copied / plan", rows)
}

func medianAndWorst(fractions []float64) string {
	return fmt.Sprintf("%.1f / %.1f %%", 100*medianOf(fractions), 100*slices.Max(fractions))
}
