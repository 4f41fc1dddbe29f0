// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// dataLoss judges the change for each topic that inherits from the concerned brokers.
func (r rules) dataLoss(ctx context.Context, planned configs.Planned, shared inheritance) []risk.Finding {
	causes := shared.DefaultCauses()
	if causes == "" {
		return nil
	}

	topics, err := r.allTopics(ctx)
	described := r.Run.Kafka.DescribeConfigs(ctx, topics, kafkaapi.DescribeConfigsOptions{Keys: risk.LayerKeys()})

	findings := make([][]risk.Finding, len(described))
	var checking sync.WaitGroup
	for i, topic := range described {
		if topic.Err == nil {
			checking.Go(func() { findings[i] = r.Run.Facts().CheckLoss(ctx, shared.of(topic).Loss()) })
		} else if !errors.Is(topic.Err, kafkaapi.ErrUnknownTopic) {
			err = cmp.Or(err, topic.Err)
		}
	}
	checking.Wait()

	all := slices.Concat(findings...)
	if err != nil {
		all = append(all, lossNotChecked(planned, diagnostics.Explain(err, "")+"\n\n"+causes))
	}
	return risk.DefaultFindings(planned.Entity.String(), causes, all)
}

// defaultsOf returns the change of each broker that the planned one concerns.
func defaultsOf(planned configs.Planned, brokers described) risk.Defaults {
	defaults := risk.Defaults{}
	for _, broker := range brokers {
		if planned.Entity == kafkaapi.ClusterDefault() || planned.Entity == broker.Entity {
			id, _ := broker.Entity.BrokerID()
			defaults[id] = configs.BrokerChange(planned, broker)
		}
	}
	return defaults
}

// allTopics returns the topics of the cluster, or those that it found and an error. Metadata leaves out the topics
// that the principal may not describe, but the log directories show them.
func (r rules) allTopics(ctx context.Context) ([]kafkaapi.Entity, error) {
	names, err := r.Run.Kafka.TopicNames(ctx)
	sizes, sizesErr := r.Run.Facts().PartitionSizes(ctx)
	names = slices.AppendSeq(names, maps.Keys(sizes))
	slices.Sort(names)

	var topics []kafkaapi.Entity
	for _, name := range slices.Compact(names) {
		topics = append(topics, kafkaapi.Topic(name))
	}
	return topics, cmp.Or(err, sizesErr)
}

func lossNotChecked(planned configs.Planned, reason string) risk.Finding {
	return risk.LossNotChecked(objectOf(planned), planned.Entity.String(), reason)
}
