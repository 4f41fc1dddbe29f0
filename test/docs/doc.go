// SPDX-License-Identifier: MPL-2.0

// Package docs tests that the documentation is right. It applies the Terraform blocks of the pages to
// real brokers.
//
//	blocks_test.go           finds the blocks, and lists those that are not applied, with the reason
//	module_test.go           turns a block into a module, so that one apply has many blocks
//	apply_test.go            applies, imports and validates them
//	configs_test.go          compares the defaults of topic configs with those of Kafka
//	guides_test.go           follows the README and "Get started", and compares their output
//	firstexamples_test.go    checks that the first examples are complete, and that examples keep the default stops
//	secrets_test.go          follows the steps that rotate Terraform's own password
//	equalacls_test.go        follows the steps that merge equal ACLs
//	permissions_test.go      checks that the ACLs of an apply include those of the risk checks
//	pipelines_test.go        checks the topics that the examples exclude, and runs the steps for Atlantis
//	cancel_test.go           sends signals to the steps for GitHub, and to summary.sh
//	sigterm_test.go          checks that the provider outlives the SIGTERM of a cancelled job
//	filemaps_test.go         compares the maps in package comments, such as this one, with their folders
//	makefile_test.go         checks that PKG, RUN and MATCH reach the commands of make, and which Java and Maven it accepts
//	demo_test.go             runs make demo, and compares its recording
//	troubleshooting_test.go  looks for the messages of that guide in the code
package docs
