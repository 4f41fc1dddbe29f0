// SPDX-License-Identifier: MPL-2.0

package risk

import "slices"

var onlyLocalSizes = Reason{Text: "the topic has " + ConfluentTiering + " = true, so the brokers probably report only the local size of its logs. " +
	"Check the whole size with the tools of your platform."}

// mayExceedUnseen reports whether a size limit that the reported sizes fit may delete records that they leave out. A move
// keeps the verdict of those sizes, because movedKeys lacks ConfluentTiering. So does an apply: its plan was accepted, or
// has approved the limit for a topic without records.
func (l Loss) mayExceedUnseen(records Records) bool {
	isUnseen := func(c cause) bool { return c.reach.isSizeLocal && c.hasRecords(records) }
	return !l.InApply && !l.deletesBySize(records) && slices.ContainsFunc(l.causes, isUnseen)
}
