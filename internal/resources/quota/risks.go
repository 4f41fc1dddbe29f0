// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"cmp"
	"context"
	"math"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// checkRisks reports quotas that stop clients. In a destroy, plan is the zero value.
func (r *Resource) checkRisks(ctx context.Context, plan, state model) diag.Diagnostics {
	if plan.target() == state.target() && plan.Config.Equal(state.Config) {
		return nil
	}

	change := riskcheck.Quotas{Name: cmp.Or(plan.target(), state.target()).String()}
	if !state.Config.IsNull() && state.target() != plan.target() {
		change.Declared = append(change.Declared, riskcheck.EntityQuotas{Entity: state.target()})
	}
	if !plan.Config.IsNull() {
		entity := plan.target()
		if plan.ID.IsUnknown() {
			entity = riskcheck.UnknownEntity()
		}
		change.Declared = append(change.Declared, riskcheck.EntityQuotas{Entity: entity, Quotas: plannedQuotas(plan)})
	}
	return r.Run.CheckRisks(ctx, change)
}

// plannedQuotas returns the declared quotas that have rules, with NaN for unknown ones.
func plannedQuotas(plan model) kafkaapi.Quotas {
	quotas := kafkaapi.Quotas{}
	for _, key := range risk.QuotaKeys() {
		switch number, _ := plan.Config.Elements()[key].(types.Number); {
		case plan.Config.IsUnknown() || number.IsUnknown():
			quotas[key] = math.NaN()
		case !number.IsNull():
			quotas[key], _ = number.ValueBigFloat().Float64()
		}
	}
	return quotas
}
