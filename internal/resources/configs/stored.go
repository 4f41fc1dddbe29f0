// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Describe reads the configs, and warns about those with which brokers do not start.
func (r topicRules) Describe(ctx context.Context, topic kafkaapi.Entity, hidden []string) (kafkaapi.EntityConfigs, diag.Diagnostics) {
	described, diags := r.Defaults.Describe(ctx, topic, hidden)
	return described, append(diags, WarnStoredObstacles(topic, described, hidden)...)
}

// WarnStoredObstacles warns about the values of an entity that certainly keep a broker from starting. described is the
// topic or the broker itself, or any broker for the cluster default.
func WarnStoredObstacles(entity kafkaapi.Entity, described kafkaapi.EntityConfigs, hidden []string) diag.Diagnostics {
	stored := risk.ConfigChange{OfBroker: entity.Type == kafkaapi.EntityBroker, Will: risk.Values{}, Hidden: hidden}
	var own []string
	for _, config := range described.Configs {
		stored.Will[config.Name] = config.Value
		if entity.Own(config) {
			own = append(own, config.Name)
		}
	}

	obstacles := stored.StoredObstacles(own)
	if obstacles == "" {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic(fmt.Sprintf("Stored configs of %s keep brokers from starting", entity),
		obstacles+"\n\nCorrect this and apply before a broker restarts.")}
}
