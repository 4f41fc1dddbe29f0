// SPDX-License-Identifier: MPL-2.0

// Package simulation tests the executor and kafka_cluster_balance on a simulated cluster and a fake clock. A seed
// decides the cluster, its faults and the applies. Each write is judged by the true state of the cluster, not by the
// provider's own functions. Tests with real brokers cover how Kafka behaves.
//
// Both tests share the model of Kafka and these rules:
//
//	cluster_test.go     brokers and partitions, and what Kafka does with them each second
//	disks_test.go       directories, volumes and delayed deletion, and the rules about disks
//	rates_test.go       the two throttle rates of each broker, and the replicas that share them
//	requests_test.go    the requests of the provider, with their lag and their failures
//	tiered_test.go      the tiered offsets of replicas, and the rules about new leaders
//	scenario_test.go    the faults of a seed, and the cluster for the executor
//	invariants_test.go  what must hold for every move
//	down_test.go        fixed clusters with a broker that is down during a move
//	trace_test.go       the log of a single seed
//
// The test of the executor gives it declared replicas:
//
//	apply_test.go    the applies of a seed
//	plan_test.go     the plan of several topics for one tight broker, and its apply
//	late_test.go     fixed clusters that recover while the list of reassignments is late
//	starved_test.go  fixed clusters whose traffic uses up the throttle
//
// The test of the balance refreshes, plans and applies the resource through the plugin protocol:
//
//	terraform_test.go           a provider with only this resource
//	balance_scenario_test.go    the cluster, and what changes between a plan and its apply
//	balance_test.go             the goals, plans and applies of a seed
//	maintenance_test.go         sequences of demotions, which must end with the first lists
//	wayout_test.go              the last applies, which follow the advice of errors until the plan is empty
//	ending_test.go              the measure that these applies lower, and a cluster whose shares change
//	lag_test.go                 moves that end just before an apply, while brokers still show them
//	topicmove_test.go           the move of a topic's resource, which has the same rate
//	tolerance_test.go           how even a balance must end, and a cluster that allows it
//	balance_invariants_test.go  what must hold for a balance
package simulation
