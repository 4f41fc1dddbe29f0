// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

var onlyLocalSizes = Reason{Text: "the topic has " + ConfluentTiering + " = true, so the brokers probably report only the local size of its logs. " +
	"Check the whole size with the tools of your platform."}

// estimateMargin is how many times its estimated size a tiered partition is taken to have at most. It is a choice:
// estimates have been too low by a factor of 10, and without a margin, even a limit far above the size would stop.
const estimateMargin = 100

// mayExceedUnseen reports whether a size limit that the known sizes fit may delete records that brokers do not measure,
// and why. A move keeps the verdict of those sizes. So does an apply: its plan was accepted, or has approved the limit
// for a topic without such records.
func (l Loss) mayExceedUnseen(records Records) (Reason, bool) {
	if l.InApply || l.deletesBySize(records) {
		return Reason{}, false
	}

	var largest Partition
	for _, c := range l.causes {
		isMove := len(c.partitions) > 0
		if c.reach.by != bySize || isMove || l.hasStoppedCopiesWith(c, records) {
			continue
		}
		if c.reach.isSizeLocal && c.hasRecords(records) {
			return onlyLocalSizes, true
		}
		for _, p := range records.Partitions {
			if c.concerns(p) && c.reach.mayExceedEstimate(p) && p.Bytes > largest.Bytes {
				largest = p
			}
		}
	}
	if largest.Bytes == 0 {
		return Reason{}, false
	}

	return Reason{Text: fmt.Sprintf("some records are only in tiered storage, and Kafka does not report their size. "+
		"If they are as large as the local records, partition %d has about %s and fits the limit, but this estimate can be far too low. "+
		"Check the size of each partition in your tiered storage.", largest.ID, display.Bytes(largest.Bytes))}, true
}

// mayExceedEstimate reports whether a partition has records that are only in tiered storage, and exceeds the limit both
// with estimateMargin and with records of the largest size.
func (r reach) mayExceedEstimate(p Partition) bool {
	withMargin, withLargest := p, p
	withMargin.Bytes, withLargest.Bytes = p.Bytes*estimateMargin, -1
	return p.Local > p.Start && r.firstWithinSize(withMargin) > p.Start && r.firstWithinSize(withLargest) > p.Start
}
