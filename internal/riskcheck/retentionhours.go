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
		if lacksStaticMilliseconds(broker.EntityConfigs) {
			id, _ := broker.Entity.BrokerID()
			change.Brokers = append(change.Brokers, id)
		}
	}

	// record skips the keys that have no other rule, but the earlier writes of an apply count for them as well.
	return c.inheritanceWith(f, c.earlier.forWrite(c.Written)).DroppedHours(change)
}

// LostHours returns a note if these keys of an entity may have cut the retention of brokers already. It sends no
// request. lacksOthers is that of risk.Inheritance.LostHours.
func LostHours(kafka *kafkaapi.Client, entity kafkaapi.Entity, keys []string, brokers []kafkaapi.EntityConfigs, lacksOthers bool) []risk.Finding {
	may, certainly := kafka.DropsRetentionHours()
	change := risk.HoursChange{Title: entity.String(), Keys: risk.TopicDefaults(keys), IsCertain: certainly}
	if len(change.Keys) == 0 || !may {
		return nil
	}

	reported := risk.Inheritance{Brokers: map[int32]risk.Layers{}}
	for _, broker := range brokers {
		if lacksStaticMilliseconds(broker) {
			id, _ := broker.Entity.BrokerID()
			change.Brokers = append(change.Brokers, id)
			reported.Brokers[id] = layersOf(broker)
		}
	}
	return reported.LostHours(change, lacksOthers)
}

func lacksStaticMilliseconds(broker kafkaapi.EntityConfigs) bool {
	const key = "log.retention.ms" // it has no synonyms while it is set at no level
	retention, _ := kafkaapi.FindConfig(broker.Configs, key)
	return retention.Static().Name != key
}
