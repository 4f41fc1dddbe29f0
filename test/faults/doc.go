// SPDX-License-Identifier: MPL-2.0

// Package faults tests that the provider reaches the declared state after any fault. It has tests only.
//
//	main_test.go        the cluster of these tests
//	random_test.go      random runs: configurations, changes outside Terraform and faults from one seed
//	crash_test.go       crash points: the provider is killed before each request of each operation
//	brokers_test.go     brokers that are stopped, killed, suspended or cut off during an apply
//	balance_test.go     crash points and random faults of kafka_cluster_balance, which moves all topics that it sees
//	logdirs_test.go     log directories that fail before or during an apply that moves replicas
//	twoapplies_test.go  two applies of the same configuration at the same time
//	codes_test.go       the reaction to each error code of each request
//	codes_facts_test.go the same for the requests of risk checks
//	codes_run_test.go   the codes that Kafka can return, and the check that each has a reaction
//	declare_test.go     random configurations, with the facts that Kafka has to show for them
//	coverage_test.go    checks that they include every resource
//	topics_test.go      the same for topics, their configs and their replicas
//	observe_test.go     reads these facts from the cluster, with a client of its own
//	outside_test.go     changes outside Terraform, and the objects of other tools
//	duplicates_test.go  follows the error about an object that is twice in state
//	throttle_test.go    checks that applies set throttles and remove them
//	network_test.go     faults between the provider and the brokers
//	inprocess_test.go   Terraform in process, with 10 resources at a time
//	commandline_test.go the Terraform CLI
//
// FAULTS_RUNS, FAULTS_CLI_RUNS and FAULTS_SEED set the number of runs and the seed of the first one.
// Tests that stop brokers, or apply twice at once, run only with FAULTS_RUNS.
package faults
