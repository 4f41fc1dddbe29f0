// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// topicRules has the checks that only topics need.
type topicRules struct{ Defaults }

// TopicRules returns the rules for the configs of topics.
func TopicRules(run *runstate.Run) Rules { return topicRules{Defaults{Run: run}} }

// Unmanaged returns the throttles of reassignments.
func (topicRules) Unmanaged(context.Context, kafkaapi.Entity) (configset.Unmanaged, error) {
	return configset.Unmanaged{Keys: kafkaapi.ThrottledReplicasKeys()}, nil
}

// Inspect reports the risks of a change.
func (r topicRules) Inspect(ctx context.Context, planned Planned) diag.Diagnostics {
	return r.Run.Report(append(r.risks(ctx, planned), r.applications(ctx, planned)...)...)
}

// risks reads the configs of the topic if a rule concerns the change, and judges it.
func (r topicRules) risks(ctx context.Context, planned Planned) []risk.Finding {
	if !r.Run.ChecksRisks() || !risk.Concerns(risk.DataLoss, planned.Change.Keys()) && !planned.mayStopTopic() {
		return nil
	}

	described := describeForRisks(ctx, r.Run, planned)
	if errors.Is(described.Err, kafkaapi.ErrUnknownTopic) {
		return nil
	}

	change := effective(planned, described.Configs, kafkaapi.SourceDynamicTopic)
	edit, addsUp := EditOf(ctx, planned)
	if described.Err != nil || !addsUp {
		return append(lossNotChecked(planned, described.Err), r.outage(ctx, planned, change, described.Err)...)
	}

	name := planned.Entity.Name
	earlier, topic := r.Run.Facts().PlanTopicEdit(name, edit), r.Run.Facts().Partitions(ctx, name)
	inheritance := topicInheritance(ctx, r.Run, described, topic, edit)
	inheritance.Others = earlier.Edits(name)

	for _, key := range edit.Reset {
		if change.Will[key] == risk.Unknown {
			change.Will[key] = inheritance.ValueAfter(key)
		}
	}
	replication := risk.Replication{Partitions: ReplicaCounts(topic), Capped: r.Run.Kafka.CapsMinInSync()}

	return slices.Concat(
		r.Run.Facts().CheckLoss(ctx, inheritance.Loss()),
		r.outage(ctx, planned, inheritance.WithMinimums(change, replication.Partitions), nil),
		inheritance.Together(replication, earlier.OfTopics[name].Replicas),
	)
}

// lossNotChecked returns a finding if the change may delete records, and err says why the configs could not be read.
func lossNotChecked(planned Planned, err error) []risk.Finding {
	if err == nil || !risk.Concerns(risk.DataLoss, planned.Change.Keys()) {
		return nil
	}

	topic := planned.Entity
	return []risk.Finding{risk.LossNotChecked(topic.Name, topic.String(), diagnostics.Explain(err, "", planned.Secrets...))}
}
