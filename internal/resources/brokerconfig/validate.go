// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
)

// ValidatePlan has a named broker validate its own configs, and each live broker the cluster default. Kafka stores a
// default that the receiving broker accepts. Another broker that rejects one of its configs ignores all of them.
func (r rules) ValidatePlan(ctx context.Context, planned configs.Planned) (diag.Diagnostics, error) {
	switch can, warnings, err := r.canValidate(ctx, planned.Entity, planned.Declared); {
	case err != nil || !can:
		return warnings, err
	case planned.Entity != kafkaapi.ClusterDefault():
		return r.Defaults.ValidatePlan(ctx, planned)
	}

	all, err := r.validateAtEachBroker(ctx, planned)
	if err != nil {
		return nil, err
	}
	return all.judgePlan(planned)
}

// ValidateWrite has each live broker validate the cluster default once more, because its own configs may have changed
// since the plan. It needs no probe: a cluster that ignores validate_only stores a change that was approved.
func (r rules) ValidateWrite(ctx context.Context, planned configs.Planned) (*int32, diag.Diagnostics, error) {
	if planned.Entity != kafkaapi.ClusterDefault() || !r.Run.ValidatesBrokerWrites(ctx) {
		return nil, nil, nil
	}

	all, err := r.validateAtEachBroker(ctx, planned)
	if err != nil {
		return nil, nil, err
	}
	return all.judgeWrite(planned, r.Run.ChangedBrokers())
}

// validateAtEachBroker asks all live brokers at the same time, so those that hang cost one timeout together. The result
// also has the brokers that are down.
func (r rules) validateAtEachBroker(ctx context.Context, planned configs.Planned) (verdicts, error) {
	brokers, complete, err := r.Run.Kafka.RegisteredBrokers(ctx)
	if err != nil {
		return nil, err
	}

	live := kafkaapi.Cluster{Brokers: slices.DeleteFunc(slices.Clone(brokers), func(b kafkaapi.Broker) bool { return b.Fenced })}
	all := make(verdicts, len(live.Brokers))
	kafkaapi.EachBroker(live.BrokerIDs(), func(i int, id int32) { all[i] = r.verdictOf(ctx, id, planned) })

	for i, v := range all {
		all[i].edits = r.Run.BrokerEdits(kafkaapi.BrokerEntity(v.id))
		all[i].loggedSecrets = planned.LoggedSecrets(ctx, v.err)
	}

	var topics []kafkaapi.TopicDescription
	if !complete {
		topics, _ = r.Run.Kafka.AllTopics(ctx) // they only name brokers in a warning
	}
	var down verdicts
	for _, id := range downBrokers(brokers, topics) {
		down = append(down, verdict{id: id, err: &kafkaapi.BrokerError{Broker: id}})
	}
	return slices.Concat(all, down), nil
}

// downBrokers returns the IDs of the brokers that are down, ascending. Before Kafka 4.0, the cluster does not list them,
// and only their replicas show that they exist.
func downBrokers(listed []kafkaapi.Broker, topics []kafkaapi.TopicDescription) []int32 {
	isDown := map[int32]bool{}
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			for _, id := range p.Replicas {
				isDown[id] = true
			}
		}
	}
	for _, broker := range listed {
		isDown[broker.ID] = broker.Fenced
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(isDown)), func(id int32) bool { return !isDown[id] })
}

// verdictOf has one broker validate the cluster default. After a rejection, it finds out whether the change causes it.
func (r rules) verdictOf(ctx context.Context, id int32, planned configs.Planned) verdict {
	v := verdict{id: id, err: r.validateAt(ctx, id, planned.Alteration())}
	rejected := rejectionOf(v.err)
	if rejected == nil {
		return v
	}

	// Neither sign is a proof: a value may wait for a restart, and a message may name a config in another way.
	v.broker = r.describeBroker(ctx, id)
	if slices.ContainsFunc(v.broker.Configs, isIgnored) || blamesOtherConfigs(rejected, v.broker) {
		unchanged := kafkaapi.Alteration{Entity: planned.Entity, Delete: []string{configs.NeverSet}, Keep: planned.Declared.Values()}
		v.ignoresStored = rejectionOf(r.validateAt(ctx, id, unchanged)) != nil
	}
	return v
}

// isIgnored reports whether a broker has not applied a stored config, or the reset of a thread count.
func isIgnored(c kafkaapi.Config) bool {
	return (isDynamic(c.Source) || slices.Contains(threadCounts, c.Name)) && isStale(c)
}

func (r rules) validateAt(ctx context.Context, id int32, alteration kafkaapi.Alteration) error {
	alteration.At = &id
	return r.Run.Kafka.AlterConfigs(ctx, []kafkaapi.Alteration{alteration}, true)[0].Err
}

// describeBroker returns the configs of a broker, none if it does not describe them.
func (r rules) describeBroker(ctx context.Context, id int32) kafkaapi.EntityConfigs {
	return r.Run.Kafka.DescribeConfigs(ctx, []kafkaapi.Entity{kafkaapi.BrokerEntity(id)}, kafkaapi.DescribeConfigsOptions{Synonyms: true})[0]
}

// rejectionOf returns the response of a broker that rejects the change itself, nil for any other result.
func rejectionOf(err error) *kafkaapi.Error {
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok && configs.IsRejection(err) {
		return rejected
	}
	return nil
}
