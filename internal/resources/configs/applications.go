// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// applications judges a change of a topic's configs by the producers and Connect workers that use the topic.
func (r topicRules) applications(ctx context.Context, planned Planned) []risk.Finding {
	topic, keys := planned.Entity.Name, planned.Change.Keys()
	concernsLimits := risk.ConcernsLimits(keys)
	concernsConnect := slices.Contains(keys, risk.CleanupPolicy) && risk.MayBeOfConnect(topic)
	if !r.Run.ChecksRisks() || !concernsLimits && !concernsConnect {
		return nil
	}

	options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: append(risk.LimitKeys(), risk.CleanupPolicy)}
	described := r.Run.Kafka.PrefetchedConfigs(ctx, planned.Entity, options)
	if err := described.Err; err != nil && concernsLimits && !errors.Is(err, kafkaapi.ErrUnknownTopic) {
		return []risk.Finding{risk.LimitsNotRead(planned.Entity.String(), diagnostics.Explain(err, "", planned.Secrets...))}
	}

	change := effective(planned, described.Configs, kafkaapi.SourceDynamicTopic)
	findings := r.Run.Facts().CheckLimits(ctx, risk.LimitsByConfigs(topic, change))
	if reset := planned.Change.Delete; risk.ConcernsLimits(reset) {
		for _, defaults := range r.Run.Facts().PlanLimitResets(topic, reset) {
			findings = append(findings, r.Run.Facts().CheckLimits(ctx, risk.LimitsByDefaults(topic, OwnAfter(described, reset), defaults))...)
		}
	}

	if concernsConnect && change.EndsPureCompaction() {
		findings = append(findings, risk.ConnectOutage(topic, change, r.Run.Facts().ConnectGroups(ctx))...)
	}
	return findings
}

// OwnAfter returns the configs that a topic does not inherit after a reset of some.
func OwnAfter(topic kafkaapi.EntityConfigs, reset []string) risk.Values {
	own := risk.Values{}
	for _, config := range topic.Configs {
		if topic.Entity.Own(config) && !slices.Contains(reset, config.Name) {
			own[config.Name] = config.Value
		}
	}
	return own
}
