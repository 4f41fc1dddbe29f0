// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// The rule for new topics and new partitions while a broker is down: they have no data to copy, so they do not wait.
// They get a replica on that broker only if the live brokers are too few or lack its rack, and a warning says so.

const waitSummary = "New replicas of topic %q wait for a broker"

// downWarning returns the warning about new replicas on brokers that are down. finding is a sentence that names them.
func downWarning(topic, finding string) diag.Diagnostic {
	return diag.NewWarningDiagnostic(fmt.Sprintf(waitSummary, topic),
		finding+" These replicas are out of sync until their broker is back, and producers with acks=all fail if fewer "+
			"than min.insync.replicas are left. Start the broker. If it is gone for good, leave it out of the topic's "+
			"assignment or placement.brokers.")
}

// needsDownBrokers is downWarning for replicas that Kafka with ZooKeeper does not create at all.
func (p *operation) needsDownBrokers(finding string) diag.Diagnostic {
	if !p.kafka.Abilities().HasZooKeeper {
		return downWarning(p.Topic, finding)
	}
	return diag.NewWarningDiagnostic(fmt.Sprintf("New replicas of topic %q need running brokers", p.Topic),
		finding+" With ZooKeeper, unlike KRaft, Kafka rejects that. "+startOrAvoid)
}

const startOrAvoid = "Start the broker before you apply. If it is gone for good, declare replicas that do not need it."

// WarnOfAwayBrokers returns the warning that takes the place of a rejected validation if the apply waits for its cause,
// and otherwise nil. A plan still fails for brokers that are down, because nothing says that they come back.
func (p *Part) WarnOfAwayBrokers(topic string, err error) diag.Diagnostics {
	away, ok := errors.AsType[*kafkaapi.BrokersAwayError](err)
	if !ok || away.MayBeDown && !p.run.Command.ExpectsApply() && !p.run.Command.IsApplying() {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic("New partitions wait for a broker", fmt.Sprintf(
		"For topic %q, %s The apply waits for that within its timeout.", topic, display.Sentence(away.Error())))}
}

// areDown returns the finding for the result of downAmong. Without the registered brokers, a mistyped ID looks the same.
func areDown(brokers []int32, registered bool) string {
	if !registered {
		return fmt.Sprintf("Brokers %s are down or do not exist, and get replicas.", display.IDs(brokers))
	}
	return fmt.Sprintf("Brokers %s are down and get replicas.", display.IDs(brokers))
}

// downAmong returns the brokers of the lists that are down. If the cluster lists all registered brokers, an unlisted
// one does not exist.
func downAmong(lists placement.Assignment, brokers []kafkaapi.Broker, registered bool) []int32 {
	return slices.DeleteFunc(union(slices.Concat(lists...), nil), func(id int32) bool {
		b, listed := findBroker(brokers, id)
		return listed && !b.Fenced || !listed && registered
	})
}

// warnOfNewTopic warns if a planned topic gets replicas on brokers that are down.
func (p *operation) warnOfNewTopic(ctx context.Context) {
	if p.kafka == nil || p.run.Command.IsApplying() {
		return
	}
	brokers, registered, err := p.kafka.CachedBrokers(ctx)
	if err != nil || registered && len(fenced(brokers)) == 0 {
		return // the validation of the topic reports an error
	}

	lists := p.declared.assignment
	if registered {
		planned, err := p.NewTopic(ctx, p.Topic, p.Config)
		if err != nil {
			return
		}
		lists = planned.Assignment
	}

	down := downAmong(lists, brokers, registered)
	leaderless := slices.IndexFunc(lists, func(replicas []int32) bool { return len(placement.Added(down, replicas)) == 0 })

	switch {
	case len(down) > 0 && leaderless >= 0:
		p.diags.AddWarning(fmt.Sprintf(waitSummary, p.Topic), fmt.Sprintf(
			"%s Partition %d has no running broker. An apply waits for one within timeouts.create, and otherwise fails "+
				"before it creates the topic. %s", areDown(down, registered), leaderless, startOrAvoid))
	case len(down) > 0:
		p.diags.Append(downWarning(p.Topic, areDown(down, registered)))
	case lists != nil:
	case registered:
		p.diags.Append(downWarning(p.Topic, fmt.Sprintf("Brokers %s are down, and Kafka may give them replicas.", display.IDs(fenced(brokers)))))
	case p.declared.replicationFactor > len(brokers) && p.kafka.Abilities().AcceptsReplicaLists:
		p.diags.Append(p.needsDownBrokers(fmt.Sprintf("The live brokers %s are too few for %d replicas, so Kafka needs brokers that are down.",
			display.IDs(idsOf(brokers)), p.declared.replicationFactor)))
	}
}

// createdOnDownBrokers warns if Kafka has created a topic with replicas on brokers that are down.
func createdOnDownBrokers(s snapshot) diag.Diagnostics {
	outOfSync := make(placement.Assignment, 0, len(s.Partitions))
	for _, p := range s.Partitions {
		outOfSync = append(outOfSync, placement.Added(p.InSyncReplicas, p.Replicas))
	}

	if down := downAmong(outOfSync, s.brokers, s.registered); len(down) > 0 {
		return diag.Diagnostics{downWarning(s.Name, areDown(down, s.registered))}
	}
	return nil
}

// aroundDownBrokers gives a new topic replica lists while a broker is down, because Kafka would use that broker even
// if others are enough. It returns the topic as it is if the cluster or its policy rejects lists, or if lists could
// override a placement constraint.
func (p *Part) aroundDownBrokers(ctx context.Context, counts kafkaapi.NewTopic, d declaration) kafkaapi.NewTopic {
	brokers, _, err := p.kafka.CachedBrokers(ctx)
	if err != nil || len(fenced(brokers)) == 0 || !p.kafka.Abilities().AcceptsReplicaLists || p.kafka.Abilities().HasConstraints {
		return counts
	}

	listed, err := p.withLists(ctx, counts, d)
	if err != nil {
		return counts
	}
	if _, err := p.kafka.ValidateTopic(ctx, listed); errors.Is(err, kafkaapi.ErrNotAuthorized) || err == nil {
		return listed
	}
	return counts
}

// warnOfNewPartitions warns if new partitions get replicas on brokers that are down, and reports the risk if too few
// are left for producers.
func (p *operation) warnOfNewPartitions(ctx context.Context, c comparison) {
	if change, down := p.downReplicas(c); len(down) > 0 {
		p.diags.Append(p.needsDownBrokers(areDown(down, c.registered)))
		p.diags.Append(p.run.CheckRisks(ctx, change)...)
	}
}

// downReplicas returns the new partitions for the risk checks, and those of their brokers that are down.
func (p *operation) downReplicas(c comparison) (_ riskcheck.Change, down []int32) {
	added := c.wanted[min(len(c.target), len(c.wanted)):]
	counts := make([]risk.ReplicaCount, 0, len(added))
	for i, replicas := range added {
		counts = append(counts, risk.ReplicaCount{
			Topic: p.Topic, Partition: int32(len(c.target) + i), Replicas: int64(len(replicas)), InSync: int64(len(c.alive(replicas))),
		})
	}
	return riskcheck.DownReplicas{Topic: p.Topic, Partitions: counts, Minimum: int64(p.MinInSync)}, downAmong(added, c.brokers, c.registered)
}

// startsWithoutCopy reports whether Kafka can create a new partition with its wanted replicas at once. It needs a live
// one, and as many replicas as the other partitions have. Otherwise a reassignment follows.
func (c comparison) startsWithoutCopy(partition int) bool {
	wanted := c.wanted[partition]
	return partition >= len(c.target) && len(c.alive(wanted)) > 0 && slices.Contains(replicaCounts(c.replicas), len(wanted))
}
