// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// ofOtherTools returns those of the keys that are unmanaged, and that the state has not recorded as declared.
func (o *operation) ofOtherTools(keys []string) []string {
	return slices.DeleteFunc(without(keys, o.prior.DeclaredKeys), func(key string) bool { return !o.unmanaged.Match(key) })
}

// warnUnmanaged names the unmanaged configs that the diff of an update removes, because that looks like a reset. The
// state has such configs after an import, which does not know unmanaged_keys. Terraform also shows the warning for -replace.
func (o *operation) warnUnmanaged(planned Values) {
	removed := without(o.prior.Keys(), slices.Concat(planned.state().Keys(), o.Config.desired().Keys()))
	o.warnKept("The plan shows the removal of these unmanaged configs", o.ofOtherTools(removed))
}

// warnKeptByReplacement names the configs that the destroy of a replacement leaves, although the diff has removed them.
// The plan cannot always name them, because the provider does not learn of -replace while Terraform shows its warnings.
func (o *operation) warnKeptByReplacement(kept []string) {
	o.warnKept("The replacement of the resource does not reset these configs, because its unmanaged_keys matches them", kept)
}

// warnKept names the configs that leave only the state, if there are any.
func (o *operation) warnKept(introduction string, kept []string) {
	if len(kept) == 0 {
		return
	}

	var exception string
	if o.Entity.Type == kafkaapi.EntityTopic {
		exception = ", unless the plan replaces the topic itself"
	}
	o.diags.AddWarning(fmt.Sprintf("Unmanaged configs of %s keep their values", o.Entity), fmt.Sprintf(
		"%s: %s. The apply removes them only from the state, so they keep their values in Kafka%s.", introduction, display.AllNames(kept), exception))
}

// checkNoLongerDeclared reports the configs that a topic without config declared before and still has, because the plan of a
// reverted purge is empty. A * or an entry of the provider block does not say that such a value is meant to stay.
func (p *Part) checkNoLongerDeclared(ctx context.Context, r Request) diag.Diagnostics {
	state := r.State.state()
	remembered, diags := readPrivate(ctx, r.Private, state)
	if diags.HasError() || r.Config.UnmanagedKeys.IsUnknown() { // the refresh reports a damaged private state
		return nil
	}

	toStay := configset.Globs(without(stringsOf(r.Config.UnmanagedKeys.Elements()), []string{"*"}))
	names := slices.DeleteFunc(state.Keys(), func(key string) bool { return !slices.Contains(remembered.Declared, key) || toStay.Match(key) })
	if len(names) == 0 {
		return nil
	}
	return p.Run.ReportInPlan(risk.Declared{Configured: configured(r.Entity), Values: state.Values()}.NoLongerDeclared(names))
}

// checkNoLongerUnmanaged reports a retention that a resource with an unknown entity no longer leaves to other tools. If the
// entity turns out to be the former one, the create resets that retention, and cannot stop after the destroy.
func (p *Part) checkNoLongerUnmanaged(ctx context.Context, former kafkaapi.Entity, r Request) diag.Diagnostics {
	remembered, diags := readPrivate(ctx, r.Private, r.State.state())
	if !hasRisks(former) || diags.HasError() { // the refresh reports a damaged private state
		return nil
	}

	var dropped []string
	for _, key := range risk.RetentionKeys() {
		key = keyAt(former, key)
		wasUnmanaged := p.patterns(r.State).Match(key) && !slices.Contains(remembered.Declared, key)
		if wasUnmanaged && !p.patterns(r.Config).Match(key) && !slices.Contains(r.Config.desired().Keys(), key) {
			dropped = append(dropped, key)
		}
	}
	if len(dropped) == 0 {
		return nil
	}

	return p.Run.ReportInPlan(risk.LossNotChecked(riskcheck.Object(former), former.String(), risk.Reason{Text: fmt.Sprintf(
		"the topic or broker of its resource is not known until the apply, and the plan finds these configs neither in unmanaged_keys "+
			"nor among the declared ones any more: %s. If it is still %s, the apply resets them. "+
			"To keep them, leave the former unmanaged_keys in place, with known values, until a plan knows the topic or broker.",
		display.AllNames(dropped), former)}))
}
