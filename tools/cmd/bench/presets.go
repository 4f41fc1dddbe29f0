// SPDX-License-Identifier: MPL-2.0

package main

import (
	"slices"
	"time"
)

const network = 20 * time.Millisecond

// presets are the measurements of the make targets, in the order of topic counts, because topics
// are only added.
var presets = map[string][]series{
	// quick checks that the measurement works, without 80,000 ACLs, which take longer than the rest.
	"quick": {{subjects: slices.DeleteFunc(subjectNames(), func(name string) bool { return name == moreACLs }), sizes: []int{20}, latencies: []time.Duration{network}, parallelism: []int{10}, runs: 1}},
	// full creates the published numbers: the measurements with a goal, then the other subjects, and last
	// the one that leaves 80,000 ACLs on the cluster.
	"full": {
		{subjects: []string{topicsByCount}, sizes: []int{100}, latencies: []time.Duration{0, network}, parallelism: []int{10}, runs: 3},
		{subjects: []string{topicsByKey, brokers, layouts}, sizes: []int{100}, latencies: []time.Duration{network}, parallelism: []int{10}, runs: 1},
		{
			subjects: []string{topicsByCount}, sizes: []int{1000}, latencies: []time.Duration{0, network}, parallelism: []int{10}, runs: 1,
			commands: planAndApply,
		},
		{
			subjects: []string{wholeTopics, acls, quotas, credentials}, sizes: []int{1000}, latencies: []time.Duration{network}, parallelism: []int{10}, runs: 1,
			commands: []string{creation, "plan, unchanged", "apply, all changed"},
		},
		{
			subjects: []string{moreACLs}, sizes: []int{1000}, latencies: []time.Duration{0}, parallelism: []int{10}, runs: 1,
			commands: []string{creation, "plan, unchanged"},
		},
	},
}

// planAndApply are the commands with a goal.
var planAndApply = []string{"plan, unchanged", "plan, all changed", "apply, all changed"}
