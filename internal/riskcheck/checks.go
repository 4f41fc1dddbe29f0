// SPDX-License-Identifier: MPL-2.0

package riskcheck

// checks is the list of all checks. The findings of a change have its order.
var checks = []check{
	// ACL
	{"the lockouts by an ACL", on(aclLockouts), needs("ACLs", "ACLsWithDefault"), fails},
	{"the gap between a deleted ACL and a new one", on(aclGaps), needs("ACLs"), notes},
	{"the applications that need an ACL", on(aclOutages), needs("ACLs", "ACLsWithDefault", "Uses"), fails},

	// TopicDeletion
	{"the records of a deleted topic", on(deletedRecords), needs("Records", "PartitionSizes", "Groups"), fails},
	{"the Streams applications of a deleted topic", on(deletedFromStreams), needs("Groups"), notes},
}
