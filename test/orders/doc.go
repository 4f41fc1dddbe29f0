// SPDX-License-Identifier: MPL-2.0

// Package orders plans and applies random changes of configs and replicas in random orders, without brokers. It tests
// which risks a plan reports, and which writes an apply stops. Tests with real brokers cover how Kafka behaves.
//
//	orders_test.go      the four properties
//	scenario_test.go    the cluster and the resources of a seed
//	topic_test.go       topics with their replicas and records
//	resource_test.go    one resource and its configuration
//	apply_test.go       the plan, and an apply with writes in progress
//	harm_test.go        the effective values and their harm, without the provider's functions
//	overwrite_test.go   the resets and writes that lose a value without harming a record yet
//	verdict_test.go     the harms that a plan has to report, and those that an apply has to stop
//	cluster_test.go     the fake, and its responses about configs
//	partitions_test.go  its responses about replicas and records
package orders
