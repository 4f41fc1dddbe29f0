// SPDX-License-Identifier: MPL-2.0

// Package runstate has the state that all resources, data sources and actions of one plan or apply share.
//
//	run.go       Run: the Kafka client and the settings
//	executor.go  the executor of reassignments, with its facts about tiered storage
//	command.go   Command: all guesses about the command that Terraform runs
//	plan.go      Plan: the data that must not outlive one plan; topics.go has its names of topics
//	nextplan.go  where one plan ends and the next begins, in terraform test and Stacks
//	priorstates.go  the refreshed states, which the destroy of a deleted block lacks
//	registry.go  the objects of a plan or apply, and their keys
//	owners.go    one owner for each object, and one writer at a time
//	handover.go  the one rule for an object that one resource destroys and another declares
//	balance.go   the topics that kafka_cluster_balance and other resources of one configuration both move
//	copies.go    the disk space that the moves of several resources need together
//	brokerconfigs.go  the changes of single brokers, on which the validation of the cluster default depends
//	risks.go     the checks of package riskcheck, and their findings as warnings and errors
//	recheck.go   the check right before a write whose effect the plan may not have shown
package runstate
