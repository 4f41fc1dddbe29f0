// SPDX-License-Identifier: MPL-2.0

// Package actions has the provider's actions, which Terraform 1.14 and later invoke. They have no state.
//
//	elect_leaders.go           kafka_elect_leaders
//	cancel_reassignment.go     kafka_cancel_reassignment
//	wait_for_reassignments.go  kafka_wait_for_reassignments
//	unregister_broker.go       kafka_unregister_broker
//	set_log_level.go           kafka_set_log_level
//	action.go                  the common parts: the client, the progress, the topics
//	plan.go                    the common parts of their plans
package actions
