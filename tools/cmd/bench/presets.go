// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	network            = 20 * time.Millisecond
	defaultParallelism = 10
)

// row returns a series with a latency of 20 ms, Terraform's default parallelism and one run.
func row(size int, subjects []string, commands ...string) series {
	return series{
		subjects: subjects, commands: commands,
		sizes: []int{size}, latencies: []time.Duration{network}, parallelism: []int{defaultParallelism}, runs: 1,
	}
}

// thrice is for commands that are so short that one run says little.
func (s series) thrice() series {
	s.runs = 3
	return s
}

// full returns the tables of the pages. The order matters: simulated clusters come before the real
// brokers start, the moves need brokers without topics, and later tables only add topics, records
// and groups.
func full() []table {
	return []table{
		{name: plannerTableName},
		{name: plannerGrowthTableName},
		{name: trafficTableName},
		{name: "growth", format: inPairs, series: []series{
			row(20_000, []string{largeByResource}, planUnbalanced),
			row(200_000, []string{largeByResource}, planUnbalanced),
		}},
		{name: "module", format: inPairs, series: []series{
			row(20_000, []string{largeByResource, largeByModule}, planUnbalanced),
		}},
		{name: "large", format: alone, series: []series{
			row(100, []string{smallCluster, largeCluster}, planUnchanged, applyChanged),
		}},
		{name: "acls", format: inSteps, series: []series{
			row(5000, []string{runningACLs}, planMoreACLs, planFewerACLs).thrice(),
			row(5000, []string{crowdedACLs}, planFewerACLs),
		}},
		{name: "moves", format: inPairs, series: []series{
			row(300, []string{smallByResource, smallByModule, wideByResource, wideByModule}, creation),
		}},
		{name: guideTableName, format: withFloor, series: []series{
			row(100, []string{wholeTopics}, creation, applyChanged).thrice(),
			row(100, []string{layouts}, creation),
			row(1000, []string{topicsByCount}, planUnchanged, applyChanged),
		}},
		{name: "users", format: inPairs, series: []series{
			row(1000, []string{twentySets}, planOfApplier, planOfPlanner),
		}},
		{name: "retention", format: alone, series: []series{
			row(1000, []string{consumed}, planChanged, planLower),
			row(1000, []string{muchConsumed}, planLower),
		}},
	}
}

// quick checks that the measurement works. It leaves out the planner, which has tests, and the
// 80,000 ACLs, which take longer than the rest.
func quick() []table {
	others := []string{topicsByKey, brokers, acls, quotas, credentials}
	all := append(full(), table{name: "others", format: withFloor, series: []series{row(4, others, creation, destruction)}})

	for _, t := range all {
		for i, s := range t.series {
			t.series[i].sizes, t.series[i].runs = []int{max(s.sizes[0]/500, 4)}, 1
		}
	}
	return slices.DeleteFunc(all, func(t table) bool { return plannerTables[t.name] != nil })
}

// builds returns the applies to compare with another build. The first table also warms the brokers up, and the balance
// comes before the topics that stay.
func builds() []table {
	return []table{
		{name: "configs", format: withFloor, series: []series{row(100, []string{wholeTopics}, applyChanged).thrice()}},
		{name: "balance", format: alone, series: []series{row(1000, []string{throttledBalance}, creation)}},
		{name: "assignments", format: withFloor, series: []series{row(100, []string{layouts}, creation).thrice()}},
		{name: "minimum", format: withFloor, series: []series{row(200, []string{lowerMinimum}, planChanged, applyChanged).thrice()}},
		{name: "everyday", format: withFloor, series: []series{
			row(200, []string{wholeTopics, topicsByKey}, creation, planUnchanged, planChanged, applyChanged, destruction).thrice(),
		}},
	}
}

// presetTables returns the tables of a preset. only has names, separated by commas, or is empty for all.
func presetTables(preset, only string) ([]table, error) {
	all := map[string][]table{"full": full(), "quick": quick(), "builds": builds()}[preset]
	if all == nil {
		return nil, fmt.Errorf("-preset %s: there are full, quick and builds", preset)
	}
	if only == "" {
		return all, nil
	}

	names, wanted := namesOf(all), strings.Split(only, ",")
	for _, name := range wanted {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("-only %s: there are %s", name, strings.Join(names, ", "))
		}
	}
	return slices.DeleteFunc(all, func(t table) bool { return !slices.Contains(wanted, t.name) }), nil
}

func namesOf(all []table) (names []string) {
	for _, t := range all {
		names = append(names, t.name)
	}
	return names
}
