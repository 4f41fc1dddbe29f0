// SPDX-License-Identifier: MPL-2.0

// Package clusterbalance is the resource kafka_cluster_balance: even loads on all brokers. It declares a goal and
// stores no replica lists. Refresh, plan and apply each read the cluster and decide what the goal needs.
//
//	resource.go    the methods that Terraform calls, and the private state
//	schema.go      the attributes, and the goal that they declare
//	kafka.go       the requests that it sends
//	read.go        reads the cluster
//	settle.go      reads it again while brokers may show outdated replicas
//	cluster.go     the facts of one reading: brokers, partitions, sizes and health
//	decide.go      the moves, elections and throttles that are pending
//	restore.go     the orders from before a demotion: when to note them, and when to start from them
//	space.go       the moves that fit on the disks
//	progress.go    drops the copies that later applies could undo
//	disks.go       the texts about disks
//	purposes.go    the reason for each copy
//	interim.go     the copies of tiered topics that take two steps
//	running.go     the reassignments in progress: its own, those of others, and those to cancel
//	traffic.go     reads the stored write rates, measures the present ones, and finds the hot brokers
//	rated.go       chooses between the copies with stored rates and the plain ones
//	trigger.go     the last round of an apply with a new write_rate_trigger
//	ratereport.go  the texts about write_rate_trigger
//	bound.go       the most that an apply may do after its plan
//	holds.go       the partitions that cannot move now
//	shortfalls.go  the parts of the goal that are not reached, with their reasons
//	checks.go      the problems that stop a plan or an apply
//	summary.go     the one warning of a plan
//	brokerstop.go  its paragraphs about the partitions that need a demoted broker
//	apply.go       moves replicas with the executor, and elects leaders
//	outcomes.go    joins the errors and warnings of the executor's jobs
//
// The planned attributes depend on the configuration alone, so Terraform's second plan always agrees with the first.
package clusterbalance
