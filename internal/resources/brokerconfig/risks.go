// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// hasRules reports whether any rule concerns a change. On old brokers, one concerns each default for topics.
func (r rules) hasRules(planned configs.Planned) bool {
	mayForget, _ := r.Run.Kafka.ForgetsTopicConfigs()
	mayDrop, _ := r.Run.Kafka.DropsRetentionHours()

	return mayForget || riskcheck.HasBrokerRules(planned.Change) || mayDrop && len(risk.TopicDefaults(planned.Change.Keys())) > 0
}

// Risks returns the change that Inspect checks.
func (r rules) Risks(ctx context.Context, planned configs.Planned) []riskcheck.Change {
	if !r.hasRules(planned) {
		return nil
	}

	r.Run.ApplyFacts().Expire() // the checks read all topics, which this apply may have changed
	brokers, err := r.describe(ctx, planned.Entity)
	return []riskcheck.Change{r.riskChange(ctx, planned, brokers, err)}
}

// riskChange describes the change to the risk checks. err is why the configs of the brokers could not be read.
func (r rules) riskChange(ctx context.Context, planned configs.Planned, brokers described, err error) riskcheck.Change {
	change := &riskcheck.BrokerConfigs{Configs: planned.Risks(ctx), Err: err}
	concerned := brokers.concernedBy(planned)
	for _, broker := range concerned {
		change.Brokers = append(change.Brokers, riskcheck.Broker{EntityConfigs: broker.EntityConfigs, Running: broker.dormantValues()})
	}

	if slices.Contains(planned.Change.Keys(), keyUnclean) && r.ignoresUnclean(ctx, planned, concerned) {
		change.Ignored = []string{keyUnclean}
		change.Change.Set = maps.Clone(change.Change.Set)
		delete(change.Change.Set, keyUnclean)
		change.Change.Delete = slices.DeleteFunc(slices.Clone(change.Change.Delete), func(key string) bool { return key == keyUnclean })
	}
	return change
}

// ignoresUnclean reports whether the plan warns that unclean elections for one broker have no effect. A node that is
// also a controller may become the active one, so its value counts while a partition is offline.
func (r rules) ignoresUnclean(ctx context.Context, planned configs.Planned, brokers []plannedBroker) bool {
	if len(brokers) != 1 || (plannedKey{key: keyUnclean, planned: planned, broker: brokers[0]}).ofController() == "" {
		return false
	}
	if !brokers[0].isController() {
		return true
	}

	topics, err := r.Run.Kafka.AllTopics(ctx)
	return err == nil && !slices.ContainsFunc(topics, func(topic kafkaapi.TopicDescription) bool {
		return slices.ContainsFunc(topic.Partitions, func(p kafkaapi.PartitionDescription) bool { return p.Leader < 0 })
	})
}

// dormantValues returns the values that the running network threads have for the configs which the new ones of a
// change will read. With KRaft, the threads that a broker starts with ignore dynamic configs of their listener.
func (b plannedBroker) dormantValues() risk.Values {
	running := risk.Values{}
	for _, c := range b.Configs {
		listener, name := b.cutListener(c.Name)
		if !b.isKRaft() || listener == "" || !isReadOnce(name) || !isDynamic(c.Source) || c.Sensitive {
			continue
		}

		key := configset.ListenerPrefix(listener) + keyNetworkThreads
		count := b.inherited(b.will, key)
		if threads := stepOf(b.inherited(b.was, key), count); threads.to > threads.from || count == risk.Unknown {
			running[c.Name] = b.static(c.Name).Value
		}
	}
	return running
}
