// SPDX-License-Identifier: MPL-2.0

// Package configs manages the dynamic configs of topics, brokers and other entities. Any resource
// can embed it.
//
//	part.go           Part, and Rules: the differences between topics, brokers and others
//	attributes.go     the attributes, their schema and validation
//	plan.go           the planned change, and its validation by brokers
//	overwrites.go     finds the resets and the empty secrets that the user may not intend
//	warnings.go       names the other values that a change resets or overwrites
//	unmanaged.go      names the configs that an update or a replacement leaves in effect, or no longer does
//	slips.go          reports a retention that is 0 or may have the wrong unit, and an empty cleanup policy
//	standin.go        validates a topic under another name, for a principal that may not write
//	described.go      checks a change that brokers did not validate against their descriptions
//	brokerlogs.go     keeps a change that a broker would reject from putting secrets into its log
//	apply.go          writes the change
//	recheck.go        judges a write whose effect the plan may not have shown
//	wait.go           waits until all live brokers report it
//	ignorechanges.go  keeps an apply to its plan if the configuration has ignore_changes
//	throttles.go      declared lists of throttled replicas, to which reassignments add entries
//	platforms.go      configs that a platform adds, drops or reports as its default, and those that a deleted topic has left
//	state.go          reads the configs into state, and has the private state
//	lastvalues.go     the values that a resource last wrote, which tell its own from those from outside Terraform
//	stored.go         warns in a refresh about stored values that keep a broker from starting
//	resource.go       Resource: a resource that has configs and nothing else
//	topicrules.go     the Rules of topics
//	risks.go          describes a change for package riskcheck
//	unknown.go        the risks of values that are not known until the apply
//	remedies.go       errors as text, on the path of the key that caused them
//
// Package configset, which is pure, computes the changes. A Part reads the current configs, writes
// the change and waits.
//
// The planned attributes depend on configuration, state and private state alone, not on live
// answers of brokers: Terraform plans a second time in the apply and compares. Live answers only
// cause errors and warnings.
package configs
