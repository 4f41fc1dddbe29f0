// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// mayLogSecrets reports whether a broker must not validate a change, and reports the problems that are the reason. A
// broker that rejects a change writes all dynamic configs of the entity to its log, also hidden values (since Kafka 3.2).
func (o *operation) mayLogSecrets(ctx context.Context, planned Planned) bool {
	if o.Entity.Type != kafkaapi.EntityBroker || !o.Run.ValidatesPlanOf(o.Entity) {
		return false
	}

	isHidden := func(c kafkaapi.Config) bool { return c.Sensitive && o.Entity.Own(c) }
	hasSecrets := len(o.Config.sensitiveNames())+len(o.prior.SensitiveKeys) > 0 || slices.ContainsFunc(o.describe(ctx).Configs, isHidden)
	if !hasSecrets {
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
