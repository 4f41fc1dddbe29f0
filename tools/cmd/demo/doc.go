// SPDX-License-Identifier: MPL-2.0

// Command demo shows the provider on three real brokers, which it starts and stops: `make demo`.
//
// The steps (story.go) create topics, detect and reset a change outside Terraform, plan an invalid
// value, and try to delete the topics. Each step checks its result with Terraform's exit codes,
// the plan as JSON and a separate Kafka client. The exit code of the demo is 0 only if all steps
// succeed.
package main
