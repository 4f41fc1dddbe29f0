// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Replicas is a change of the replicas of a topic, as far as min.insync.replicas matters for it.
type Replicas struct {
	risk.ReplicaChange
	// Minimum is min.insync.replicas as any broker describes it for the topic. NotRead says why the resource could
	// not read it, with the remedy. IsExplained says that the resource has a warning about that.
	Minimum     kafkaapi.Config
	NotRead     risk.Reason
	IsExplained bool

	// Fewer has a partition that loses replicas, and PlannedMinimum the min.insync.replicas that it then has.
	Fewer          []risk.ReplicaCount
	PlannedMinimum int64

	edits []risk.Edit
}

// MovesReplicas reports whether the check needs Minimum.
func (r *Replicas) MovesReplicas() bool { return len(r.Copied)+len(r.Shrunk)+len(r.Added) > 0 }

func (r *Replicas) record(f *Facts) {
	if r.MovesReplicas() && !r.NotRead.IsSet() {
		r.edits = f.planReplicas(r.ReplicaChange).edits(r.Topic)
	}
}

// tooFewReplicas judges the change with the min.insync.replicas of each of its brokers, and with the changes that
// other resources plan for it.
func tooFewReplicas(ctx context.Context, f *Facts, r *Replicas) []risk.Finding {
	if r.NotRead.IsSet() {
		question := fmt.Sprintf("whether topic %q has enough replicas for its min.insync.replicas", r.Topic)
		finding := risk.NotChecked(risk.Outage, r.Topic, question, r.NotRead)
		finding.Quiet = r.IsExplained
		return []risk.Finding{finding}
	}

	var findings []risk.Finding
	if r.MovesReplicas() {
		described := kafkaapi.EntityConfigs{Entity: kafkaapi.Topic(r.Topic), Configs: []kafkaapi.Config{r.Minimum}}
		asked := r.Brokers
		if described.Entity.Own(r.Minimum) && len(r.edits) == 0 {
			asked = nil
		}

		inheritance, _ := f.BrokersOf(ctx, described, asked)
		inheritance.Others = r.edits
		findings = inheritance.Replicas(r.ReplicaChange, f.kafka.CapsMinInSync())
	}

	for _, p := range r.Fewer {
		findings = append(findings, risk.FewerReplicas(p, r.PlannedMinimum)...)
	}
	return findings
}

// acceptsOutage reports whether accept_risks has the entry that a plan proposes if a change of a topic's replicas and a
// higher min.insync.replicas stop producers together.
func (f *Facts) acceptsOutage(topic string) bool {
	return f.settings.Policy.AcceptedBy(risk.Finding{Risk: risk.Outage, Object: topic}) != ""
}

// ReviewedMinimum returns the number of replicas that a topic must keep. That is its present min.insync.replicas, or the
// former one if this apply has raised it. Before Kafka 3.7, fewer replicas stop producers, so that has to be accepted.
func (a *ApplyFacts) ReviewedMinimum(ctx context.Context, topic string, present int) int {
	entity := kafkaapi.Topic(topic)
	earlier, f := a.writes.addingUpWith(entity).reaching(topic), a.Recent()
	changesMinimum := func(w risk.Written) bool { return w.Changes(risk.MinInSync) }
	if !slices.ContainsFunc(earlier, changesMinimum) || !f.kafka.CapsMinInSync() && !f.acceptsOutage(topic) {
		return present
	}

	described := f.kafka.DescribeConfigs(ctx, []kafkaapi.Entity{entity}, kafkaapi.DescribeConfigsOptions{Synonyms: true})[0]
	brokers, _ := brokersOf(f.offsets().Partitions(ctx, topic))
	inheritance, _ := f.BrokersOf(ctx, described, brokers)

	former := inheritance.Before(earlier).Minimum(brokers)
	if described.Err != nil || former == 0 {
		return present
	}
	return min(present, int(former))
}

// LastReplica has the partitions of a topic that go down to one replica.
type LastReplica struct {
	alone
	Topic string
	// Partitions lists their numbers for a message.
	Partitions string
}

func lastReplica(ctx context.Context, f *Facts, r LastReplica) []risk.Finding {
	return risk.OneReplica(r.Topic, r.Partitions, f.Records(ctx, r.Topic))
}
