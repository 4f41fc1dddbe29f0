// SPDX-License-Identifier: MPL-2.0

// Package throttle sets replication throttles (KIP-73) for reassignments and removes them. A
// throttle has two parts: lists of throttled replicas, which are configs of topics, and rates,
// which are configs of brokers. A rate applies only to the replicas in the lists.
//
//	throttle.go   Throttler, and the account of the throttles that it owns or takes over
//	set.go        set the throttle of reassignments, and wait until brokers show it
//	release.go    remove throttles that no reassignment needs any more
//	unneeded.go   find such throttles in the whole cluster, for the status command
//	demand.go     how much of each rate the listed replicas need for new records
//	declared.go   lists that a configuration declares, and the entries that reassignments add to them
//	own.go        recognise the reassignments of an apply that stored no state, by their throttle
//	configs.go    the lists of throttled replicas, and the rates of brokers: read, decide, write
//
// Entries are set before rates and removed after them. So the remains of a killed apply always show
// at the topic: there is no rate without an entry that leads to it.
package throttle
