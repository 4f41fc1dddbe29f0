// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// recordLimits compares lower limits of brokers with the records of each topic that inherits them.
func (r rules) recordLimits(ctx context.Context, planned configs.Planned, defaults risk.Defaults) []risk.Finding {
	if !risk.LimitsByDefaults("", nil, defaults).NeedsWrites() {
		return nil
	}

	resets := r.Run.Facts().PlanLimitDefaults(defaults)
	topics, err := r.allTopics(ctx)
	described := r.Run.Kafka.DescribeConfigs(ctx, topics, kafkaapi.DescribeConfigsOptions{Keys: risk.LimitKeys()})

	findings := make([][]risk.Finding, len(described))
	var checking sync.WaitGroup
	for i, topic := range described {
		if topic.Err == nil {
			limits := risk.LimitsByDefaults(topic.Entity.Name, configs.OwnAfter(topic, resets[topic.Entity.Name]), defaults)
			checking.Go(func() { findings[i] = r.Run.Facts().CheckLimits(ctx, limits) })
		} else if !errors.Is(topic.Err, kafkaapi.ErrUnknownTopic) {
			err = cmp.Or(err, topic.Err)
		}
	}
	checking.Wait()

	all := slices.Concat(findings...)
	if err != nil {
		all = append(all, risk.LimitsNotRead(planned.Entity.String(), diagnostics.Explain(err, "")))
	}
	return all
}
