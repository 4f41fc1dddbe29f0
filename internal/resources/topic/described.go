// SPDX-License-Identifier: MPL-2.0

package topic

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// checkName returns an error if a topic that exists has the name, or one that collides with it.
func (r *Resource) checkName(ctx context.Context, name string) error {
	if r.run.Kafka.DescribeTopics(ctx, []string{name})[0].Err == nil {
		return kafkaapi.ErrTopicExists
	}
	if r.run.PlanValidation == runstate.ValidationOff || !r.run.Kafka.Abilities().RejectsLikeKafka {
		return nil
	}

	if other := r.run.Kafka.CollidingTopic(ctx, name); other != "" {
		return collisionError{other}
	}
	return nil
}

// collisionError names the topic that exists. It matches kafkaapi.ErrInvalidTopic.
type collisionError struct{ existing string }

func (e collisionError) Error() string {
	return fmt.Sprintf(`The name collides with the topic %q. Kafka does not allow names that differ only in "." and "_"`, e.existing)
}

func (collisionError) Is(target error) bool { return target == kafkaapi.ErrInvalidTopic }

// checkDescribed checks a new topic that brokers did not validate against the configs and brokers that they describe.
// Unless it finds an error, it warns. replaced is the name of the topic that it replaces, and reason is the error of the
// validation.
func (r *Resource) checkDescribed(ctx context.Context, t declaredTopic, planned kafkaapi.NewTopic, replaced string, reason error) diag.Diagnostics {
	if !t.Replicas.IsKnown(ctx) {
		planned.ReplicationFactor = 0 // the apply counts the brokers, so that one that is down now does not fail the plan
	}
	brokers, diags := r.checkBrokers(ctx, t.Name, planned)
	declared, known := t.Configs.Declared()
	if !known {
		declared = nil
	}

	return r.configs.CheckUnvalidatedTopic(ctx, t.Request(), configs.Unvalidated{
		Kind: "new topics " + replaced, IsReplacement: replaced != "",
		Reason: reason, Set: declared, Checked: brokers, Found: diags,
	})
}

// checkBrokers returns an error if the cluster certainly lacks the brokers for the replicas of a new topic. checked has
// the words for the check, none if it has no certain result.
func (r *Resource) checkBrokers(ctx context.Context, name string, t kafkaapi.NewTopic) (checked []string, diags diag.Diagnostics) {
	brokers, complete, err := r.run.Kafka.RegisteredBrokers(ctx)
	abilities := r.run.Kafka.Abilities()
	if err != nil || !abilities.RejectsLikeKafka || t.ReplicationFactor <= 0 && len(t.Assignment) == 0 {
		return nil, nil
	}

	at, problem := missingBrokers(t, brokers)
	summary := fmt.Sprintf("Kafka would reject the planned topic %q", name)
	switch {
	case problem == "":
	case complete:
		diags.AddAttributeError(at, summary, problem+" Correct the configuration; nothing was written.")
	case abilities.HasZooKeeper && len(t.Assignment) == 0:
		diags.AddAttributeError(at, summary, problem+" "+brokerMayBeDown)
	default:
		// Before Kafka 4.0, brokers do not list those that are down. KRaft counts them, and ZooKeeper accepts any ID.
		diags.AddAttributeWarning(at, fmt.Sprintf("Kafka may reject the planned topic %q", name),
			problem+" The cluster does not list brokers that are down. If none is down, correct the configuration.")
	}
	return []string{"the number of brokers"}, diags
}

// missingBrokers returns a sentence and its attribute if a topic needs other brokers than these.
func missingBrokers(t kafkaapi.NewTopic, brokers []kafkaapi.Broker) (path.Path, string) {
	if int(t.ReplicationFactor) > len(brokers) {
		return path.Root("replication_factor"),
			fmt.Sprintf("replication_factor is %d, but the cluster lists %s.", t.ReplicationFactor, display.Count(len(brokers), "broker"))
	}

	for partition, replicas := range t.Assignment {
		for _, id := range replicas {
			if !slices.ContainsFunc(brokers, func(b kafkaapi.Broker) bool { return b.ID == id }) {
				return path.Root("assignment"), fmt.Sprintf("Partition %d has a replica on broker %d, which the cluster does not list.", partition, id)
			}
		}
	}
	return path.Empty(), ""
}
