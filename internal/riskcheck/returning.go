// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// returningConfigs needs no request, because the resource has read the brokers.
func returningConfigs(_ context.Context, _ *Facts, c *BrokerConfigs) []risk.Finding {
	if c.Err != nil || !c.concerns(risk.DataLoss) {
		return nil // inheritedLoss reports the error
	}

	var findings []risk.Finding
	for _, broker := range c.Brokers {
		id, _ := broker.Entity.BrokerID()
		for _, note := range c.inheritance.ReturningConfigs(id, broker.hasNoConfigAfter) {
			if !slices.Contains(findings, note) {
				findings = append(findings, note)
			}
		}
	}
	return findings
}

// hasNoConfigAfter reports whether an edit leaves its level empty. It reads the stored names from the synonyms,
// because risk.Layers also has the names that only take their value from another config.
func (b Broker) hasNoConfigAfter(edit risk.Edit) bool {
	for _, config := range b.Configs {
		for _, stored := range config.Synonyms {
			key, hasEffect := risk.LayerKey(stored.Name)
			if hasEffect && levelOf(stored.Source) == edit.Level && !slices.Contains(edit.Reset, key) {
				return false
			}
		}
	}
	return len(edit.Set) == 0
}
