// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// standInError means that brokers have validated neither the real request nor, completely, the stand-in. It matches
// kafkaapi.ErrNotValidated.
type standInError struct {
	// request is why they did not validate the real request.
	request error
	// standIn is their error about the stand-in. If it is nil, they accepted it, and gap says why that is not enough.
	standIn error
	gap     string
}

func (e *standInError) Error() string { return e.request.Error() }

func (e *standInError) Is(target error) bool { return target == kafkaapi.ErrNotValidated }

// ValidateNewTopic has the brokers validate the counts and configs of a new topic under the name of the stand-in.
// denied is why they did not validate it under its own name. The results are those of Client.ValidateTopic.
func ValidateNewTopic(ctx context.Context, run *runstate.Run, t kafkaapi.NewTopic, denied error) (kafkaapi.NewTopic, error) {
	validated, err := run.Kafka.ValidateStandIn(ctx, t)

	withoutConfigs := t
	withoutConfigs.Configs = nil
	switch {
	case err == nil && run.Kafka.Policies(ctx).OfNewTopics:
		return validated, &standInError{request: denied, gap: "the cluster's CreateTopicPolicy has not seen the real name"}
	case err == nil:
		return validated, nil
	case errors.Is(err, kafkaapi.ErrInvalidReplicas), isCausedBy(ctx, run, err, t.Configs, withoutConfigs):
		return t, aboutTopic(err, t.Name)
	default:
		return t, &standInError{request: denied, standIn: err}
	}
}

// validateAsStandIn has the brokers validate a new topic with all configs that this one has after the change. denied
// is why they did not validate the change itself.
func (o *operation) validateAsStandIn(ctx context.Context, change configset.Change, denied error) error {
	current := o.describe(ctx)
	if isMissing(current.Err) {
		return current.Err
	}
	if current.Err != nil {
		return denied
	}

	before := kafkaapi.NewTopic{Name: o.Entity.Name, Partitions: 1, Configs: o.completeSet(current.Configs)}
	after := before
	after.Configs = change.AppliedTo(before.Configs)

	_, err := o.Run.Kafka.ValidateStandIn(ctx, after)
	if errors.Is(err, kafkaapi.ErrInvalidReplicas) || errors.Is(err, kafkaapi.ErrNoDefaultCounts) {
		// Too few brokers are up for the default factor, or a cluster before Kafka 2.4 does not show it.
		before.ReplicationFactor, after.ReplicationFactor = 1, 1
		_, err = o.Run.Kafka.ValidateStandIn(ctx, after)
	}

	const tiered = "remote.storage.enable"
	switch {
	case isCausedBy(ctx, o.Run, err, change.Set, before):
		return aboutTopic(err, o.Entity.Name)
	case err != nil:
		return &standInError{request: denied, standIn: err}
	case configset.IsTrue(before.Configs[tiered]) && !configset.IsTrue(after.Configs[tiered]):
		return &standInError{request: denied, gap: "only the real topic shows whether its tiered storage may be turned off"}
	case o.Run.Kafka.Policies(ctx).OnlyOfChanges:
		return &standInError{request: denied, gap: "the cluster's AlterConfigPolicy does not check new topics"}
	default:
		return nil
	}
}

// describe returns the configs that the entity has now. It reads them once in an operation.
func (o *operation) describe(ctx context.Context) kafkaapi.EntityConfigs {
	if o.current == nil {
		o.current = new(o.Run.Kafka.PrefetchedConfigs(ctx, o.Entity, kafkaapi.DescribeConfigsOptions{Again: true}))
	}
	return *o.current
}

// completeSet returns all configs that are set on the entity, managed or not, because configs limit each other. It
// prefers the declared spelling, so that equal declarations give equal sets. It leaves out hidden values that are not
// declared.
func (o *operation) completeSet(current []kafkaapi.Config) map[string]string {
	own, _ := ownConfigs(o.Entity, current, o.remembered.ShownAsDefault...)
	declared := o.Config.desired().Values()

	set := make(map[string]string, len(own))
	for key, entry := range own {
		value, isDeclared := declared[key]
		switch {
		case isDeclared && (entry.Hidden || configset.Equal(entry.Type, value, entry.Value)):
			set[key] = value
		case !entry.Hidden:
			set[key] = entry.Value
		}
	}
	return set
}

// isCausedBy reports whether the planned configs are certainly why brokers rejected the stand-in: the error names one
// of them, or the stand-in without them has valid configs. Other errors may be about its name, or about a config that
// only a new topic must not have.
func isCausedBy(ctx context.Context, run *runstate.Run, err error, planned map[string]string, unchanged kafkaapi.NewTopic) bool {
	rejected, ok := errors.AsType[*kafkaapi.Error](err)
	if !ok || !errors.Is(err, kafkaapi.ErrInvalidConfig) {
		return false
	}
	if _, isPlanned := planned[rejected.Key]; isPlanned {
		return true
	}

	// Brokers check configs before they ask a policy.
	_, err = run.Kafka.ValidateStandIn(ctx, unchanged)
	return err == nil || errors.Is(err, kafkaapi.ErrPolicyViolation)
}

// aboutTopic returns a rejection of the stand-in as one of the real topic.
func aboutTopic(err error, name string) error {
	if rejected, ok := errors.AsType[*kafkaapi.Error](err); ok {
		rejected.Entity = kafkaapi.Topic(name)
		rejected.Message = strings.ReplaceAll(rejected.Message, kafkaapi.StandInTopic, name)
	}
	return err
}

// explain returns the sentence about the stand-in for a warning, and a blank after it.
func (e *standInError) explain(secrets []string) string {
	switch {
	case e.standIn == nil:
		return fmt.Sprintf("The brokers accept the same settings under the name %q, but %s. ", kafkaapi.StandInTopic, e.gap)
	case errors.Is(e.standIn, kafkaapi.ErrNotAuthorized):
		return fmt.Sprintf("With CREATE on Topic %q, brokers validate topics for a principal that only plans. "+
			"The provider never creates that topic. ", kafkaapi.StandInTopic)
	case errors.Is(e.standIn, kafkaapi.ErrTopicExists):
		return fmt.Sprintf("The brokers cannot validate it under the name %q, because that topic exists. Delete it. ", kafkaapi.StandInTopic)
	default:
		return fmt.Sprintf("A validation under the name %q had a result that may not hold for the real topic: %s ",
			kafkaapi.StandInTopic, diagnostics.Reason(e.standIn, secrets))
	}
}
