// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-log/tflog"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// topicRules has the checks that only topics need.
type topicRules struct{ Defaults }

// TopicRules returns the rules for the configs of topics.
func TopicRules(run *shared.Run) Rules { return topicRules{Defaults{Run: run}} }

// Unmanaged returns the throttles of reassignments.
func (topicRules) Unmanaged(context.Context, kafkaapi.Entity) (configset.Unmanaged, error) {
	return configset.Unmanaged{Keys: kafkaapi.ThrottledReplicasKeys()}, nil
}

// Inspect warns of data that a change may delete, and of a min.insync.replicas above the replica count.
func (r topicRules) Inspect(ctx context.Context, planned Planned) diag.Diagnostics {
	diags := r.Run.Report(r.risks(ctx, planned)...)
	if text, ok := planned.Change.Set[MinInSyncReplicas]; ok {
		diags.Append(r.tooFewReplicas(ctx, planned, text)...)
	}
	return diags
}

// tooFewReplicas warns if a partition has fewer replicas than min.insync.replicas.
func (r topicRules) tooFewReplicas(ctx context.Context, planned Planned, minimum string) diag.Diagnostics {
	wanted, isNumber := configset.Integer(minimum)
	if !isNumber || wanted <= 1 {
		return nil // brokers reject text that is not a number, and every partition has one replica
	}
	topic := planned.Entity.Name
	description := r.Run.Kafka.DescribeTopics(ctx, []string{topic})[0]
	if description.Err != nil {
		tflog.Debug(ctx, "replica count not known", map[string]any{"topic": topic, "error": description.Err.Error()})
		return nil
	}
	for _, partition := range description.Partitions {
		if replicas := max(len(partition.Replicas), planned.Replicas); int64(replicas) < wanted {
			return diag.Diagnostics{BelowMinInSync(topic, int(wanted), partition.Partition, replicas)}
		}
	}
	return nil
}

// risks reads the configs of the topic if a rule concerns the change, and judges it.
func (r topicRules) risks(ctx context.Context, planned Planned) []risk.Finding {
	if !r.Run.ChecksRisks() || !risk.Concerns(risk.DataLoss, planned.Change.Keys()) {
		return nil
	}

	change, err := TopicChange(ctx, r.Run, planned)
	if errors.Is(err, kafkaapi.ErrUnknownTopic) {
		return nil
	}
	return r.dataLoss(ctx, planned, change, err)
}

// dataLoss judges the records that the change lets Kafka delete. err is why the configs could not be read.
func (r topicRules) dataLoss(ctx context.Context, planned Planned, change risk.ConfigChange, err error) []risk.Finding {
	topic := planned.Entity
	switch {
	case !risk.Concerns(risk.DataLoss, planned.Change.Keys()):
		return nil
	case err != nil:
		return []risk.Finding{risk.LossNotChecked(topic.Name, topic.String(), shared.Explain(err, "", planned.Secrets...))}
	default:
		return r.Run.CheckLoss(ctx, risk.LossByConfigs(topic.Name, change))
	}
}
