// SPDX-License-Identifier: MPL-2.0

// Package status is the command "terraform-provider-kafka status". It only reads.
//
//	status.go  the options, and the loop of -watch
//	report.go  reads the report, which is also the output of -json
//	text.go    the report as text
//	screen.go  tables, bars and colors for a terminal or a pipe
package status
