// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ForgottenLeaders judges a write of min.insync.replicas, with which the controller erases the eligible leader replicas
// (KIP-966). title names the written entity. offline has the partitions that depend on these replicas, by topic.
func ForgottenLeaders(title string, offline map[string][]Partition) []Finding {
	var harms []Finding
	for i, topic := range slices.Sorted(maps.Keys(offline)) {
		first, others := offline[topic][0], len(offline[topic])-1
		detail := fmt.Sprintf("%s of %s is written while partition %d on brokers %s has no leader",
			MinInSync, title, first.ID, display.IDs(first.Replicas))
		if others > 0 {
			detail += ", and the same holds for " + display.Count(others, "more partition")
		}
		detail += "."

		if i < shownTopics {
			detail += " Kafka then forgets which replica it may elect, so the partition stays offline until an unclean election, " +
				`which can lose records. Bring the brokers back first. If they are back or lost, see the guide "If a disk is lost".`
		}
		harms = append(harms, Harm(Outage, topic, fmt.Sprintf("Partitions of topic %q will stay offline", topic), detail))
	}
	return withSharedSummary(harms, "Partitions of more topics will stay offline")
}

// LeadersNotRead returns the finding for a write of min.insync.replicas whose partitions could not be read.
func LeadersNotRead(object, title string, reason Reason) Finding {
	return NotChecked(Outage, object, "whether the write of "+MinInSync+" of "+title+" keeps a partition without a leader offline", reason)
}
