// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// otherTopicDefaults has the dynamic defaults for topics up to Kafka 3.8 that are not in brokerKeys.
var otherTopicDefaults = []string{
	"compression.type", MinInSync, uncleanElection, flushInterval, "log.flush.interval.messages", "log.segment.delete.delay.ms",
	"log.message.downconversion.enable", "compression.gzip.level", "compression.lz4.level", "compression.zstd.level",
}

// TopicDefaults returns those of a broker's configs that topics inherit, as far as Kafka 3.8 has them.
func TopicDefaults(keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		for _, inherited := range brokerKeys {
			if key == inherited {
				return false
			}
		}
		return !slices.Contains(otherTopicDefaults, key)
	})
}

// ForgottenTopicConfigs returns the finding about a change of TopicDefaults on Kafka up to 2.4.0. The first such change
// after its start makes a broker forget which configs a topic has itself, and the second one replaces them
// (KAFKA-9254). isCertain is false if the brokers may be 2.4.1, which has the same requests as 2.4.0.
func ForgottenTopicConfigs(object, title string, keys []string, isCertain bool) Finding {
	detail := fmt.Sprintf("The change of %s concerns a default for topics: %s. At the second such change since its start, a broker "+
		"up to Kafka 2.4.0 replaces the configs of all topics by its defaults (KAFKA-9254). It then deletes records according to the "+
		"default retention, even in compacted topics. The provider cannot see whether this change is the first. "+
		"Upgrade to Kafka 2.4.1 or later, or restart the brokers before each such change.", title, display.Names(keys))

	if !isCertain {
		return Note("Kafka 2.4.0 may forget the configs of topics", detail+" These brokers are 2.4.0 or 2.4.1.")
	}
	return Harm(DataLoss, object, fmt.Sprintf("Configs of %s can make brokers forget those of topics", title), detail)
}
