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
	text := fmt.Sprintf("Apply adds %s, so the topic has %d. Records with the same key may then go to a different partition.",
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
		return Harm(KeyOrder, topic, fmt.Sprintf("Keys of topic %q will change their partition", topic),
			fmt.Sprintf("%s The topic has up to %s, and consumers may read newer records of a key before these.",
				text, display.Count(records.Count(), "record")))
	}
}

// InternalGrowth judges partitions that are added to one of Kafka's internal topics. It needs no records: a broker reads
// the number of partitions only at its start, so records that are written after the apply get lost in the same way.
func InternalGrowth(topic string, added, total int) []Finding {
	if !WrittenByBrokers(topic) || added == 0 {
		return nil
	}
	return []Finding{Harm(Outage, topic, fmt.Sprintf("Kafka will not find its data in topic %q", topic), fmt.Sprintf(
		"Apply adds %s to this internal topic. Brokers compute the place of each entry from the number of partitions, so after "+
			"their next restart, they no longer find %s. You cannot remove partitions later. Keep %s.",
		display.Count(added, "partition"), internalTopics[topic], display.Count(total-added, "partition")))}
}

// UnknownPartitions judges a topic whose number of partitions is not known until the apply.
func UnknownPartitions(topic string, records Records) []Finding {
	if !records.NotRead.IsSet() && records.Count() == 0 {
		return nil
	}
	return []Finding{NotChecked(KeyOrder, topic, fmt.Sprintf("whether topic %q gets more partitions", topic),
		Reason{Text: "their number is not known until the apply. Set partitions to a value that is known at plan."})}
}
