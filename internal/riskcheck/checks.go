// SPDX-License-Identifier: MPL-2.0

package riskcheck

// checks is the list of all checks. The findings of a change have its order.
var checks = []check{
	// TopicDeletion
	{"the records of a deleted topic", on(deletedRecords), needs("Records", "PartitionSizes", "Groups"), fails},
	{"the Streams applications of a deleted topic", on(deletedFromStreams), needs("Groups"), notes},
}
