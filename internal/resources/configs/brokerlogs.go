// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// mayLogSecrets reports whether a broker must not validate a change, and reports the problems that are the reason. A
// broker that rejects a change writes all dynamic configs of the entity to its log, also hidden values (since Kafka 3.2).
func (o *operation) mayLogSecrets(ctx context.Context, planned Planned) bool {
	if o.Entity.Type != kafkaapi.EntityBroker || !o.Run.ValidatesPlanOf(o.Entity) || !o.hasSecrets(ctx) {
		return false
	}

	stops := o.diags.HasError() // brokers often reject a change that loses a secret
	if !o.Run.Kafka.Abilities().RejectsLikeKafka {
		return stops
	}

	problems, _ := o.findProblems(ctx, planned.Change.Set)
	problems = append(problems, o.Rules.Problems(ctx, planned)...)
	for _, problem := range problems {
		o.reportProblem(ctx, problem)
	}
	return stops || len(problems) > 0
}

// hasSecrets reports whether the entity has or gets a secret, declared or not.
func (o *operation) hasSecrets(ctx context.Context) bool {
	isHidden := func(c kafkaapi.Config) bool { return c.Sensitive && o.Entity.Own(c) }

	switch {
	case len(o.Config.sensitiveNames())+len(o.prior.SensitiveKeys) > 0:
		return true
	case o.planning:
		return slices.ContainsFunc(o.describe(ctx).Configs, isHidden)
	default: // an apply may have read only the keys that it changes
		return slices.ContainsFunc(o.read(ctx, kafkaapi.DescribeConfigsOptions{}).Configs, isHidden)
	}
}

// loggedSecrets returns the last paragraph of a message about a change that a broker has answered with err, or "" if
// that puts no secret into its log. A policy rejects a change only after the broker has accepted it.
func (o *operation) loggedSecrets(ctx context.Context, err error) string {
	if o.Entity.Type != kafkaapi.EntityBroker || !errors.Is(err, kafkaapi.ErrInvalidConfig) || !o.hasSecrets(ctx) {
		return ""
	}
	return fmt.Sprintf("\n\nA broker that has rejected the change may have written the secrets of %s to its log. "+
		`See "Passwords in broker logs" in the guide "Rules for broker configs".`, o.Entity)
}
