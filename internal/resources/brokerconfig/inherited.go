// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// inheritance is the planned change as all topics inherit it, with the earlier changes of the plan.
type inheritance struct {
	risk.Inheritance
	earlier riskcheck.EarlierChanges
}

func newInheritance(edit risk.Edit, brokers []plannedBroker, earlier riskcheck.EarlierChanges) inheritance {
	layers := map[int32]risk.Layers{}
	for _, broker := range brokers {
		id, _ := broker.Entity.BrokerID()
		layers[id] = configs.LayersOf(broker.EntityConfigs)
	}
	return inheritance{risk.Inheritance{Brokers: layers, Planned: edit, Others: earlier.OfBrokers}, earlier}
}

// of returns the inheritance of one topic.
func (i inheritance) of(topic kafkaapi.EntityConfigs) risk.Inheritance {
	one := i.Inheritance
	one.Topic, one.Own, one.Others = topic.Entity.Name, configs.OwnAfter(topic, nil), i.earlier.Edits(topic.Entity.Name)
	return one
}

// topicRisks judges what the change does to the topics that inherit from the concerned brokers, alone and together with
// the other changes of the plan. err is why the configs of the brokers could not be read.
func (r rules) topicRisks(ctx context.Context, planned configs.Planned, brokers described, err error) []risk.Finding {
	edit, addsUp := configs.EditOf(ctx, planned)
	switch {
	case !addsUp:
		return nil
	case err != nil && risk.Concerns(risk.DataLoss, planned.Change.Keys()):
		return []risk.Finding{lossNotChecked(planned, diagnostics.Explain(err, "", planned.Secrets...))}
	case err != nil:
		return nil // the rules about outages report it
	}

	concerned := brokers.concernedBy(planned)
	if edit.Changes(keyUnclean) && r.ignoresUnclean(ctx, planned, concerned) {
		delete(edit.Set, keyUnclean)
		edit.Reset = slices.DeleteFunc(edit.Reset, func(key string) bool { return key == keyUnclean })
	}

	shared := newInheritance(edit, concerned, r.Run.Facts().PlanBrokerEdit(edit))
	return append(r.dataLoss(ctx, planned, shared), r.tooFewTogether(ctx, shared)...)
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

// tooFewTogether judges a change of min.insync.replicas for the topics that other changes of the plan concern. The
// check of the change alone reports topics that cannot be read.
func (r rules) tooFewTogether(ctx context.Context, shared inheritance) []risk.Finding {
	if !shared.Planned.Changes(risk.MinInSync) {
		return nil
	}

	names := slices.Sorted(maps.Keys(shared.earlier.OfTopics))
	if slices.ContainsFunc(shared.Others, func(e risk.Edit) bool { return e.Changes(risk.MinInSync) }) {
		all, _ := r.Run.Kafka.TopicNames(ctx)
		names = slices.Compact(slices.Sorted(slices.Values(append(names, all...))))
	}

	entities := make([]kafkaapi.Entity, 0, len(names))
	for _, name := range names {
		entities = append(entities, kafkaapi.Topic(name))
	}
	described := r.Run.Kafka.DescribeConfigs(ctx, entities, kafkaapi.DescribeConfigsOptions{Keys: []string{risk.MinInSync}})

	var findings []risk.Finding
	for i, topic := range r.Run.Kafka.DescribeTopics(ctx, names) {
		if described[i].Err == nil {
			replication := risk.Replication{Partitions: configs.ReplicaCounts(topic), Capped: r.Run.Kafka.CapsMinInSync()}
			findings = append(findings, shared.of(described[i]).Together(replication, shared.earlier.OfTopics[names[i]].Replicas)...)
		}
	}
	return findings
}
