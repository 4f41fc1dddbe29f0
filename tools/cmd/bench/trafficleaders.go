// SPDX-License-Identifier: MPL-2.0

package main

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// leaderCase is a kind of cluster whose leaders change without a copy.
type leaderCase struct {
	name            string
	brokers, topics int
	// isTrigger adds a few hot partitions and sets write_rate_trigger. Otherwise each broker is demoted in turn.
	isTrigger bool
	// hasBurst adds a nightly job that has just written into a short log.
	hasBurst bool
}

const caseLargeTrigger = "trigger, 30 brokers, 20,000 partitions"

func leaderCases() (cases []leaderCase) {
	for _, c := range []leaderCase{
		{name: "maintenance, 3 brokers", brokers: 3, topics: 200},
		{name: "maintenance, 9 brokers", brokers: 9, topics: 200},
		{name: "trigger, 6 brokers", brokers: 6, topics: 200, isTrigger: true},
	} {
		withBurst := c
		withBurst.name, withBurst.hasBurst = c.name+", burst", true
		cases = append(cases, c, withBurst)
	}
	return append(cases, leaderCase{name: caseLargeTrigger, brokers: 30, topics: 1920, isTrigger: true})
}

// build returns a cluster whose logs cover a day, and in which the sizes leave nothing to do.
func (c leaderCase) build(random *rand.Rand) (trafficCluster, error) {
	// Six hot partitions get half of the traffic of a broker each.
	const hotPartitions, hotShare, burstShare = 6, 0.5, 0.02

	kind := trafficCases()[slices.IndexFunc(trafficCases(), func(c trafficCase) bool { return c.name == caseLongLogs })]
	kind.brokers, kind.used, kind.topics, kind.hasBackfill = c.brokers, c.brokers, c.topics, false
	cluster, err := kind.build(random)
	if err != nil {
		return cluster, err
	}

	// addSingle adds a topic with one partition whose log has the bytes of a day, written in the last span.
	addSingle := func(rate float64, span time.Duration) {
		name, bytes := fmt.Sprint("single-", random.Int64()), int64(rate*history.Period.Seconds())
		a, spreadErr := placement.Spread(name, 1, 3, cluster.brokers)
		log := history.Log{End: bytes, Bytes: bytes, First: history.Stamp{Time: trafficTime.Add(-span)}}
		cluster.add(name, placement.Topic{Assignment: a, Rates: []float64{rate}}, []history.Log{log})
		err = cmp.Or(err, spreadErr)
	}

	_, led := trafficOf(cluster.topics)
	for i := 0; c.isTrigger && i < hotPartitions; i++ {
		addSingle(hotShare*led.sum()/float64(c.brokers), history.Period)
	}
	if _, led = trafficOf(cluster.topics); c.hasBurst {
		addSingle(burstShare*led.sum(), time.Hour)
	}
	if err != nil {
		return cluster, err
	}

	cluster.topics, err = cluster.balanced(noRates)
	return cluster, err
}

// applied returns the cluster after an apply of kafka_cluster_balance that copies nothing, and the CPU that rates add.
func (c trafficCluster) applied(source rateSource, demoted ...int32) (after trafficCluster, cpu time.Duration, err error) {
	c.options.Demoted = demoted
	if c.topics, err = c.balanced(noRates); err != nil || source == noRates {
		return c, 0, err
	}

	judged := source
	if source == storedRates {
		judged = dampedRates
	}

	start, rated := ownCPU(), c
	next, err := placement.LeadersByRates(c.read(source), c.brokers, c.options, func(string, int, int32) bool { return true })
	rated.topics = reassigned(c.topics, next)
	was, wasErr := placement.LedRatesOf(c.read(judged), c.brokers, c.options)
	is, isErr := placement.LedRatesOf(rated.read(judged), c.brokers, c.options)
	if is.Unevenness > was.Unevenness {
		rated = c
	}
	return rated, ownCPU() - start, cmp.Or(err, wasErr, isErr)
}

// leaderFigure has a number for each seed in each list.
type leaderFigure struct {
	Case  string
	Rates rateSource
	// Busiest is the fraction by which the busiest leader ends above its share, by the true rates.
	Busiest []float64
	// CPUSeconds is the most that rates add to one apply.
	CPUSeconds []float64
}

// measureLeaders returns three figures for each case: without rates, with exact ones and with stored ones.
func measureLeaders(cases []leaderCase, seeds int) (figures []leaderFigure, err error) {
	for _, c := range cases {
		rows := []leaderFigure{{Case: c.name, Rates: noRates}, {Case: c.name, Rates: exactRates}, {Case: c.name, Rates: storedRates}}
		for seed := range seeds {
			cluster, err := c.build(seeded(seed))
			for i := 0; err == nil && i < len(rows); i++ {
				err = rows[i].add(cluster, c.applies(cluster))
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.name, err)
			}
		}
		figures = append(figures, rows...)
	}
	return figures, nil
}

// applies returns the demoted brokers of each apply.
func (c leaderCase) applies(cluster trafficCluster) (demoted [][]int32) {
	if c.isTrigger {
		return [][]int32{nil}
	}
	for _, b := range cluster.brokers {
		demoted = append(demoted, []int32{b.ID}, nil)
	}
	return demoted
}

// add makes the applies on a cluster, and adds its numbers.
func (f *leaderFigure) add(cluster trafficCluster, applies [][]int32) (err error) {
	var cpu, most time.Duration
	for _, demoted := range applies {
		if cluster, cpu, err = cluster.applied(f.Rates, demoted...); err != nil {
			return err
		}
		most = max(most, cpu)
	}

	_, led := trafficOf(cluster.topics)
	busiest := slices.Max(slices.Collect(maps.Values(led))) / led.sum() * float64(len(cluster.brokers))
	f.Busiest, f.CPUSeconds = append(f.Busiest, busiest-1), append(f.CPUSeconds, most.Seconds())
	return nil
}

// leaderTable returns the second table about traffic of README.md in this directory.
func leaderTable(figures []leaderFigure) string {
	var rows []string
	for f := range slices.Chunk(figures, 3) {
		rows = append(rows, fmt.Sprintf("%s | %s | %s | %s | %.2f s", f[0].Case,
			medianAndWorst(f[0].Busiest), medianAndWorst(f[1].Busiest), medianAndWorst(f[2].Busiest), slices.Max(f[2].CPUSeconds)))
	}
	return markdownTable("without copies | no rates | exact rates | history | CPU of rates", rows) + cpuConditions()
}
