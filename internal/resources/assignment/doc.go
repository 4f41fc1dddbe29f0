// SPDX-License-Identifier: MPL-2.0

// Package assignment manages the partitions and replicas of a topic. Any resource can use it: a
// resource embeds Fields in its model, adds Attributes to its schema, and calls Part.Plan,
// Part.Apply and Part.Refresh with the values that Terraform gave it.
//
//	fields.go    Fields, their schema and validation; the declared numbers, brokers and replicas
//	part.go      Part, the values that it takes and returns, and the refresh
//	private_old.go  reads and writes the private state, and upgrades its old format
//	plan.go      the planned replicas, and the errors and warnings of a plan
//	ignorechanges.go  the declared values that ignore_changes keeps from taking effect
//	compute.go   the replicas that a declaration leads to, for an existing and for a new topic
//	layout.go    the facts that these are computed from: replicas, brokers, and which replicas are unhealthy
//	count.go     plan and apply on clusters that assign replicas themselves, or hide them
//	apply.go     the steps of an apply: cancel, wait, add partitions, reassign, elect leaders
//	recheck.go   the risks of a create, right before its first write
//	interrupted.go  the reassignments of a create that stored no state
//	balance.go   plan and apply beside a kafka_cluster_balance of the same configuration
//	prefetch.go  the reads of a plan that share a round trip
//	remedies.go  the words of errors
//	repeated.go  shows the first of the errors that many partitions have, and counts the others
//	snapshot.go  a topic as brokers describe it: its reassignments, and the partitions to add
//	checks.go    the checks that skip_checks can name
//	disks.go     the preview of the moves, and whether they fit on the disks
//	health.go    the check of unhealthy replicas
//	down.go      new topics and partitions while a broker is down
//	fewer.go     the replicas that a change deletes, and the risk of a single one
//	moves.go     the partitions that inherit configs from other brokers, for the risk checks
//	keyorder.go  the risk of new partitions to the order of keys
//	cost.go      the cost of a plan: the bytes to copy, and the time that this takes
//
// The planned replicas follow from configuration, state and private state alone, because Terraform
// plans again at apply and compares. Brokers are read for errors and warnings. There are two exceptions
// for a change: log directories that are cordoned or have failed, which a refresh does not read, and whether the
// cluster accepts replica lists.
package assignment
