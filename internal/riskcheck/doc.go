// SPDX-License-Identifier: MPL-2.0

// Package riskcheck is the one place that checks risks. A resource describes its Change, and passes it to
// runstate.Run.CheckRisks. Each check of the list reads Facts, and calls the pure rules of package risk.
//
//	checks.go         the list of all checks
//	check.go          Change, and how a check of the list runs
//	changes.go        the changes of configs and replicas that add up in one plan
//	facts.go          Facts: the data that one plan reads once
//	apply.go          ApplyFacts: the facts for the writes that an apply judges itself
//	written.go        the writes of configs and the moves that an apply has begun, and the values that they have replaced
//	replacemoves.go   the check of other moves, which an apply makes only if they have no risk
//	turns.go          which checks of an apply wait for each other
//	outcomes.go       the ways in which the writes in progress can fail
//	cluster.go        the requests that Facts may send
//
// Each kind of change has a file with the functions of its checks: topicconfigs.go, brokerconfigs.go, newconfigs.go,
// leaderless.go, deletion.go, replacement.go, replicas.go, moves.go, tieredmoves.go, partitions.go, quotas.go,
// credential.go, logins.go and acl.go. The others read facts:
//
//	layers.go         described configs as the levels of risk.Inheritance
//	inheritance.go    the values that one topic inherits from each of its brokers
//	movedtopics.go    the values that topics inherit from the brokers of their moves
//	silent.go         the brokers that the checks do not wait for again
//	followers.go      whether a follower that is to lead has deleted records already
//	alltopics.go      the names, configs and partitions of all topics
//	records.go        offsets and sizes; loss.go reads as many facts as a loss of records needs
//	keptoffsets.go    the offsets that the checks of an apply share
//	writes.go         the latest records; limits.go adds the facts that a limit on records needs
//	groups.go         consumer groups; applications.go finds Kafka Streams and Kafka Connect among them
//	index.go          the sizes of partitions, for the checks of a smaller index
//	returning.go      whether a broker or the cluster default loses its last config
//	retentionhours.go the brokers that have their retention only in hours or minutes
//	authorizer.go     ACLs; uses.go finds the applications that run on their resources
//	self.go           how brokers see Terraform
package riskcheck
