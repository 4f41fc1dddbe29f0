// SPDX-License-Identifier: MPL-2.0

// Package export is the command "terraform-provider-kafka export": it writes the configuration of an
// existing cluster, with import blocks. The next terraform plan imports everything. With -list, it
// only prints the objects.
//
//	export.go     the command: progress and exit codes
//	options.go    its arguments
//	cluster.go    the provider's server in this process, which lists the objects
//	kinds.go      the kinds of objects, and which of their attributes are written
//	statefile.go  the formats and encodings of a state
//	managed.go    the objects that states manage
//	check.go      whether Terraform can import an object
//	names.go      names of resources
//	files.go      HCL, and the files
//	warnings.go   warns of what the next apply can reset or delete
//	list.go       the lines and the exit code of -list
package export
