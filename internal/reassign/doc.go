// SPDX-License-Identifier: MPL-2.0

// Package reassign reassigns replicas for all topics of a plan or apply. One executor limits how
// many replicas each broker copies at a time, sets and removes the throttle, follows all
// reassignments with the same requests, and reports those that have stalled.
//
//	executor.go   Executor and its API: Job, Outcome, Settings, errors
//	loop.go       the executor's one goroutine: read, judge, submit, clean up
//	prepare.go    the first reads for a new job, and the throttles that it takes over
//	task.go       the reassignment of one partition, and when it is done
//	submit.go     the steps of a submission: select, check, throttle, submit
//	release.go    when throttles are removed, and the jobs that wait for that
//	schedule.go   which reassignments may start now, by the limit of each broker
//	admit.go      the last check before a submission: health and live brokers; obstacle.go has its error
//	gate.go       whether copies fit into the directories that Kafka will choose; shortage.go says why not
//	running.go    the reassignments in progress of all tools, which the gate counts
//	room.go       the executor's use of the gate: which copies wait, and for how long
//	sequence.go   a replay of the gate: the order in which moves fit, for the preview and the executor
//	preview.go    what the moves of one resource cost, and whether they fit
//	together.go   whether the moves of all resources of a plan fit
//	health.go     whether a move costs a good copy or cannot complete, for the plan and the executor
//	logdirs.go    the log directories of brokers, and the sizes of replicas
//	silent.go     reads them, without waiting for a silent broker in every round
//	cancel.go     the only way to cancel a reassignment, without losing data
//	elect.go      the only way to elect leaders
//	followers.go  the wait for a follower that is behind on tiered storage; handovers.go: which moves need it
//	readiness.go  when such a follower may lead, and why it may not
//	progress.go   how far the copies are
//	stall.go      when a reassignment has stalled; stallreason.go says why
//	starved.go    whether new records use up the throttle of a copy, and which rate would do
//	throttle/     replication throttles, which are configs of topics and brokers
//
// Functions that decide take the time and the responses of brokers as arguments, and are tested
// with tables.
package reassign
