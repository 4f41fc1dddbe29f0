// SPDX-License-Identifier: MPL-2.0

// Package display formats numbers, names and sentences for messages and for the terminal.
//
//	numbers.go    sizes, counts and durations
//	names.go      names from the cluster, and lists of names and IDs
//	sentences.go  sentences, and texts from brokers or users that a terminal must not take as commands
package display
