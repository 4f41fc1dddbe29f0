// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// NewPartitions judges partitions that are added to a topic with this cleanup policy. Producers take the hash of
// a key modulo the number of partitions, and Kafka moves no record.
func NewPartitions(topic string, added, total int, policy string, records Records) Finding {
	text := fmt.Sprintf("Apply adds %s, so the topic has %d. Records with the same key may then go to a different partition. "+
		"The provider cannot see keys. Records without keys are not affected.",
		display.Count(added, "partition"), total)
	if configset.ListContains(policy, "compact") {
		text += " The topic is compacted: old values of a key stay in the old partition, " +
			"and Kafka Streams and Kafka Connect may reject the topic."
	}

	switch {
	case records.NotRead.IsSet():
		return NotChecked(KeyOrder, topic, fmt.Sprintf("whether topic %q has records", topic), records.NotRead.With(text))
	case records.Count() == 0:
		return Note("Topic without records gets more partitions", fmt.Sprintf("Topic %q has no records. %s", topic, text))
	default:
		return Harm(KeyOrder, topic, fmt.Sprintf("Keys of topic %q may change their partition", topic),
			fmt.Sprintf("%s The topic has up to %s. If consumers need the records of a key in order, keep %s.",
				text, display.Count(records.Count(), "record"), display.Count(total-added, "partition")))
	}
}

// InternalGrowth judges partitions that are added to a topic in which Kafka keeps its own data. It needs no records,
// because those that are written after the apply get lost in the same way.
func InternalGrowth(topic string, added, total int) []Finding {
	more, present := display.Count(added, "partition"), display.Count(total-added, "partition")

	switch {
	case added == 0:
		return nil
	case topic == tieredMetadataTopic:
		return []Finding{Harm(Outage, topic, fmt.Sprintf("More partitions of topic %q can stop brokers", topic), fmt.Sprintf(
			"Apply adds %s, so the topic has %d. Brokers can shut down at their next start unless that number equals "+
				"remote.log.metadata.topic.num.partitions, which the provider has not read. You cannot remove partitions later. Keep %s.",
			more, total, present))}
	case !WrittenByBrokers(topic):
		return nil
	}

	when := "after their next restart"
	if topic == transactionsTopic { // a broker compares the number whenever it begins to lead a partition
		when = "after the next change of leaders, even without a restart"
	}
	return []Finding{Harm(Outage, topic, fmt.Sprintf("Kafka will not find its data in topic %q", topic), fmt.Sprintf(
		"Apply adds %s to this internal topic. Brokers compute the place of each entry from the number of partitions, so "+
			"%s, they no longer find %s. You cannot remove partitions later. Keep %s.",
		more, when, internalTopics[topic], present))}
}

// UnknownPartitions judges a topic whose number of partitions is not known until the apply.
func UnknownPartitions(topic string, records Records) []Finding {
	if !records.NotRead.IsSet() && records.Count() == 0 {
		return nil
	}
	return []Finding{NotChecked(KeyOrder, topic, fmt.Sprintf("whether topic %q gets more partitions", topic),
		Reason{Text: "their number is not known until the apply. Set partitions to a value that is known at plan."})}
}
