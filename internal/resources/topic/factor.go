// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared/assignment"
)

// validateNewFactor returns an error if the cluster would override the new replication factor of an existing topic.
// Kafka cannot validate a reassignment, so it validates a new topic. A rejection of that topic is ignored, because
// policies and permissions for new topics do not apply to reassignments.
func (p *lifecycle) validateNewFactor(ctx context.Context, change assignment.Change) diag.Diagnostics {
	factor := change.Config.ReplicationFactor.ValueInt32()
	changes := factor > 0 && factor != change.State.ReplicationFactor.ValueInt32()
	if !changes || p.Run.Kafka == nil || p.Run.IsApplying() || p.Run.PlanValidation == shared.ValidationOff {
		return nil
	}

	standIn := kafkaapi.NewTopic{Name: standInName(change.Topic), Partitions: 1, ReplicationFactor: int16(factor)}
	validated, _ := p.Run.Kafka.ValidateTopic(ctx, standIn) // equal to standIn after an error
	return declaredTopic{Name: change.Topic, Replicas: change.Config}.checkCounts(0, int32(validated.ReplicationFactor))
}
