// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"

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

// checkTakeover reports the quotas that an entity loses if it is new to the resource. The diff shows none of them.
func (r *Resource) checkTakeover(ctx context.Context, plan, state model) (diags diag.Diagnostics) {
	e := plan.target()
	if e == state.target() || plan.ID.IsUnknown() || plan.Config.IsUnknown() || r.Run.Kafka == nil {
		return nil
	}

	present, _ := listedQuotas(ctx, r.Run, e) // check reports the error, at the latest before the write
	declared := numbersOf(plan.Config)

	var removed, replaced []string
	for _, key := range slices.Sorted(maps.Keys(present)) {
		switch element := plan.Config.Elements()[key]; {
		case element == nil || element.IsNull():
			removed = append(removed, key)
		case !element.IsUnknown() && declared[key] != present[key]:
			replaced = append(replaced, key)
		}
	}

	if len(removed) > 0 { // Report, because an apply has to warn about values that its plan did not know
		diags = r.Run.Report(risk.UndeclaredQuotas(e.String(), entityKey(e).String(), valueLines(removed, present)))
	}
	if len(replaced) > 0 {
		diags.AddWarning("Apply replaces "+entityKey(e).String(), "The declared values replace these, which another state or tool may have set:\n\n"+
			strings.Join(valueLines(replaced, present), "\n")+"\n\nTo keep a value, declare it for only this instance.")
	}
	return diags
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
