// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// droppedHours needs no request, because the resource has read the brokers.
func droppedHours(_ context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	keys := risk.TopicDefaults(slices.Concat(c.Change.Keys(), c.Ignored))
	may, certainly := f.kafka.DropsRetentionHours()
	if len(keys) == 0 || !may || c.Err != nil {
		return nil
	}

	change := risk.HoursChange{Object: c.object(), Title: c.Entity.String(), Keys: keys, IsCertain: certainly}
	for _, broker := range c.Brokers {
		const key = "log.retention.ms" // it has no synonyms while it is set at no level
		if retention, _ := kafkaapi.FindConfig(broker.Configs, key); retention.Static().Name != key {
			id, _ := broker.Entity.BrokerID()
			change.Brokers = append(change.Brokers, id)
		}
	}

	// record skips the keys that have no other rule, but the earlier writes of an apply count for them as well.
	return c.inheritanceWith(f, c.earlier.forWrite(c.Written)).DroppedHours(change)
}
