// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/assignment"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// validateNewFactor returns an error if the cluster would override the new replication factor of an existing topic.
// Kafka cannot validate a reassignment, so it validates a new topic. A rejection of that topic is ignored, because
// policies and permissions for new topics do not apply to reassignments.
func (r *Resource) validateNewFactor(ctx context.Context, change assignment.Change) diag.Diagnostics {
	factor := change.Config.ReplicationFactor.ValueInt32()
	changes := factor > 0 && factor != change.State.ReplicationFactor.ValueInt32()
	if !changes || r.run.Kafka == nil || r.run.Command.IsApplying() || r.run.PlanValidation == runstate.ValidationOff {
		return nil
	}

	standIn := kafkaapi.NewTopic{Name: standInName(change.Topic), Partitions: 1, ReplicationFactor: int16(factor)}
	validated, err := r.run.Kafka.ValidateTopic(ctx, standIn) // equal to standIn after an error
	if errors.Is(err, kafkaapi.ErrNotAuthorized) {
		validated, _ = r.run.Kafka.ValidateStandIn(ctx, standIn)
	}
	return declaredTopic{Name: change.Topic, Replicas: change.Config}.checkCounts(0, int32(validated.ReplicationFactor))
}

// mayHaveConstraint reports whether Confluent Server may take the replicas of a new topic from a constraint. It rejects a
// replication factor beside one.
func (r *Resource) mayHaveConstraint(t riskcheck.NewTopic) bool {
	const key = "confluent.placement.constraints"
	return t.Declared[key] != "" || t.Effective[key] != "" || t.IsUnknown && r.run.Kafka.Abilities().HasConstraints
}

// checkDefaultFactor reports a new topic that declares no replicas and gets fewer than the brokers' default. With KRaft,
// the active controller fills in its own default, and dedicated controllers often have none but Kafka's 1.
// replicas is the number that the topic will have, 0 if it is not known.
func (r *Resource) checkDefaultFactor(ctx context.Context, t declaredTopic, replicas int) diag.Diagnostics {
	factor := t.Replicas.ReplicationFactor
	if replicas <= 0 || factor.IsUnknown() || factor.ValueInt32() > 0 || !t.Replicas.Assignment.IsNull() {
		return nil
	}

	expected := r.run.Kafka.BrokerReplicationFactor(ctx)
	if replicas >= expected {
		return nil
	}

	cause := fmt.Sprintf("Topic %q will have %s of each partition, because Kafka takes default.replication.factor and "+
		"num.partitions from the active controller. A broker has default.replication.factor = %d. Set replication_factor = %[3]d",
		t.Name, display.Count(replicas, "replica"), expected)
	const orControllers = " Or add the config to server.properties of the controllers."

	// Without partitions, the resource can leave the replicas to a kafka_topic_assignment.
	if partitions := t.Replicas.Partitions; partitions.ValueInt32() <= 0 && !partitions.IsUnknown() {
		return r.run.Report(risk.Note("New topic gets fewer replicas than the brokers' default",
			cause+", unless a kafka_topic_assignment sets the replicas of this topic."+orControllers))
	}
	return r.run.Report(risk.Harm(risk.Outage, t.Name, fmt.Sprintf("New topic %q gets fewer replicas than the brokers' default", t.Name),
		cause+"."+orControllers))
}
