// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const logRetentionMs = "log.retention.ms" // it has no synonyms while it is set at no level

// droppedHours needs no request, because the resource has read the brokers.
func droppedHours(_ context.Context, f *Facts, c *BrokerConfigs) []risk.Finding {
	change, mayDrop := c.hoursChange(f, slices.Concat(c.Change.Keys(), c.Ignored))
	if !mayDrop || c.Err != nil {
		return nil
	}

	// record skips the keys that have no other rule, but the earlier writes of an apply count for them as well.
	return c.inheritanceWith(f, c.earlier.forWrite(c.Written)).DroppedHours(change)
}

// LostHours returns a note if these keys of an entity may have cut the retention of brokers already. It sends no
// request. lacksOthers is that of risk.Inheritance.LostHours.
func LostHours(kafka *kafkaapi.Client, entity kafkaapi.Entity, keys []string, brokers []kafkaapi.EntityConfigs, lacksOthers bool) []risk.Finding {
	f, reported := NewFacts(kafka, Settings{}), &BrokerConfigs{Entity: entity}
	for _, broker := range brokers {
		// A broker that rejects its dynamic configs goes on using a log.retention.ms that was reset.
		// Skip it, because the note would show that value as static, and it may be sensitive.
		if inEffect, _ := kafkaapi.FindConfig(broker.Configs, logRetentionMs); inEffect.Value == "" {
			reported.Brokers = append(reported.Brokers, Broker{EntityConfigs: broker})
		}
	}

	change, mayDrop := reported.hoursChange(f, keys)
	if !mayDrop {
		return nil
	}
	return reported.inheritanceWith(f, earlierChanges{}).LostHours(change, lacksOthers)
}

// hoursChange describes a change of these keys, and reports whether it can cause KAFKA-17584 on this version of Kafka.
func (c *BrokerConfigs) hoursChange(f *Facts, keys []string) (risk.HoursChange, bool) {
	may, certainly := f.kafka.DropsRetentionHours()
	change := risk.HoursChange{Object: c.object(), Title: c.Entity.String(), Keys: risk.TopicDefaults(keys), IsCertain: certainly}

	for _, broker := range c.Brokers {
		if retention, _ := kafkaapi.FindConfig(broker.Configs, logRetentionMs); retention.Static().Name != logRetentionMs {
			id, _ := broker.Entity.BrokerID()
			change.Brokers = append(change.Brokers, id)
		}
	}
	return change, may && len(change.Keys) > 0
}
