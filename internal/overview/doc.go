// SPDX-License-Identifier: MPL-2.0

// Package overview reads the replicas of a whole cluster, for the status command, the balance, actions and data sources.
// It never writes.
//
//	snapshot.go  one reading: the load of brokers, under-replicated partitions, hidden topics
//	progress.go  how far reassignments are, and how fast they copy
//	traffic.go   the write rates of partitions, from successive readings
package overview
