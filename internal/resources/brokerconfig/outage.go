// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func concernsOutage(planned configs.Planned) bool {
	keys := planned.Change.Keys()
	return risk.Concerns(risk.Outage, keys) || risk.Concerns(risk.Lockout, keys) ||
		slices.ContainsFunc(keys, func(key string) bool { return strings.HasSuffix(key, keyNetworkThreads) })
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
		if threads := stepOf(b.inherited(b.was, key), b.inherited(b.will, key)); threads.to > threads.from {
			running[c.Name] = b.static(c.Name).Value
		}
	}
	return running
}

// outage judges whether the change stops clients or brokers, or locks Terraform out. err is why the configs of the
// brokers could not be read.
func (r rules) outage(ctx context.Context, planned configs.Planned, brokers described, err error) []risk.Finding {
	var cluster kafkaapi.Cluster
	if err == nil {
		cluster, err = r.Run.Kafka.Cluster(ctx)
	}
	if err != nil {
		return outageNotChecked(planned, diagnostics.Explain(err, "", planned.Secrets...))
	}

	defaults := defaultsOf(planned, brokers)
	for _, broker := range brokers.concernedBy(planned) {
		id, _ := broker.Entity.BrokerID()
		maps.Copy(defaults[id].Was, broker.dormantValues())
	}

	var replication risk.Replication
	if slices.ContainsFunc(slices.Collect(maps.Values(defaults)), risk.ConfigChange.RaisesMinInSync) {
		replication = r.inheritingPartitions(ctx, defaults)
	}

	var changes []risk.ConfigChange
	for _, broker := range cluster.Brokers {
		if change, isConcerned := defaults[broker.ID]; isConcerned {
			change.Replication, change.Self, change.Address = replication, r.Run.Facts().Self(ctx), broker.Address
			changes = append(changes, change)
		}
	}
	findings := risk.BrokerOutage(objectOf(planned), planned.Entity.String(), changes)
	return append(findings, r.recordLimits(ctx, planned, defaults)...)
}

// inheritingPartitions returns the partitions that get a higher min.insync.replicas from the broker that leads them.
func (r rules) inheritingPartitions(ctx context.Context, defaults risk.Defaults) risk.Replication {
	topics, err := r.allTopics(ctx)
	options := kafkaapi.DescribeConfigsOptions{Keys: []string{risk.MinInSync}}
	failed := func(reason error) bool {
		if !errors.Is(reason, kafkaapi.ErrUnknownTopic) {
			err = cmp.Or(err, reason)
		}
		return reason != nil
	}

	var inheriting []string
	for _, topic := range r.Run.Kafka.DescribeConfigs(ctx, topics, options) {
		if !failed(topic.Err) && configs.OwnAfter(topic, nil)[risk.MinInSync] == "" {
			inheriting = append(inheriting, topic.Entity.Name)
		}
	}

	replication := risk.Replication{Capped: r.Run.Kafka.CapsMinInSync()}
	keepsValue := func(p kafkaapi.PartitionDescription) bool { return !defaults[p.Leader].RaisesMinInSync() }
	for _, topic := range r.Run.Kafka.DescribeTopics(ctx, inheriting) {
		if !failed(topic.Err) {
			topic.Partitions = slices.DeleteFunc(slices.Clone(topic.Partitions), keepsValue)
			replication.Partitions = append(replication.Partitions, configs.ReplicaCounts(topic)...)
		}
	}

	if err != nil {
		replication.Unread = diagnostics.Explain(err, "")
	}
	return replication
}

func outageNotChecked(planned configs.Planned, reason string) (findings []risk.Finding) {
	for _, name := range []risk.Name{risk.Outage, risk.Lockout} {
		if risk.Concerns(name, planned.Change.Keys()) {
			findings = append(findings, risk.ConfigsNotRead(name, objectOf(planned), planned.Entity.String(), reason))
		}
	}
	return findings
}

// objectOf returns the name of the entity in accept_risks.
func objectOf(planned configs.Planned) string {
	return "broker/" + cmp.Or(planned.Entity.Name, configs.DefaultName)
}
