// SPDX-License-Identifier: MPL-2.0

package risk

import "slices"

var onlyLocalSizes = Reason{Text: "the topic has " + ConfluentTiering + " = true, so the brokers probably report only the local size of its logs. " +
	"Check the whole size with the tools of your platform."}

// mayExceedUnseen reports whether a size limit may delete records that the reported sizes leave out. A move keeps the
// verdict of those sizes. In an apply, records that have arrived since the plan count only if they can exceed the limit.
func (l Loss) mayExceedUnseen(records Records) bool {
	return slices.ContainsFunc(l.causes, func(c cause) bool {
		mayExceed := func(p Partition) bool {
			count := p.End - p.Start
			fits := c.reach.batchBytes > 0 && count <= c.reach.limit/c.reach.batchBytes
			return c.concerns(p) && count > 0 && (!l.InApply || !fits)
		}
		return c.reach.isSizeLocal && len(c.partitions) == 0 && slices.ContainsFunc(records.Partitions, mayExceed)
	})
}
