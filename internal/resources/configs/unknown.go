// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// hasRisks reports whether package risk has rules for the configs of an entity.
func hasRisks(entity kafkaapi.Entity) bool {
	return entity.Type == kafkaapi.EntityTopic || entity.Type == kafkaapi.EntityBroker
}

// inspectIncomplete reports the risks of a change whose configuration has unknown values. The validation can wait
// for the apply, but a risk must show in the plan.
func (o *operation) inspectIncomplete(ctx context.Context, change configset.Change) {
	o.recordBrokerEdit(ctx, o.Request, change.Keys())
	if !o.Run.ChecksRisks() || !hasRisks(o.Entity) {
		return
	}

	unknown := o.Config.unknownKeys(o.Entity)
	for _, key := range unknown {
		change.Set[key] = risk.Unknown
	}
	change.Delete = without(change.Delete, unknown)

	// The rules of a broker also depend on its version, so they decide for themselves whether to read anything.
	concerns := func(name risk.Name) bool { return risk.Concerns(name, change.Keys()) }
	if o.Entity.Type == kafkaapi.EntityBroker || slices.ContainsFunc(risk.Names(), concerns) {
		planned := o.planned(change)
		planned.Incomplete = true
		o.diags.Append(o.Rules.Inspect(ctx, planned)...)
	}
}

// inspectIncompleteCreate is for a create whose declared or unmanaged names are unknown, so that it may reset
// any undeclared config.
func (o *operation) inspectIncompleteCreate(ctx context.Context, change configset.Change) {
	// The plan of a replacement shows the configs of the state, and Terraform drops its warnings.
	if (o.current.Err != nil || len(change.Delete) > 0) && !o.Run.Managed(claimed(o.Entity)).IsInState() {
		o.diags.Append(o.warnUnlistedResets(o.Config)...)
	}
	if o.current.Err != nil {
		o.Config.Config = types.MapUnknown(types.StringType) // any config may change
	}
	o.inspectIncomplete(ctx, change)
}

// inspectOffline reports the risks of the changed configs of a topic in state while the provider's connection
// settings are unknown. Only their names count.
func (o *operation) inspectOffline(ctx context.Context, changed []string) {
	if o.Entity.Type == kafkaapi.EntityTopic {
		o.diags.Append(o.Rules.Inspect(ctx, o.planned(configset.Change{Delete: changed}))...)
	}
}

// unknownKeys returns the keys with unknown values. An unknown map may set each config that has a rule and that
// no other map declares.
func (v Values) unknownKeys(entity kafkaapi.Entity) []string {
	var keys []string
	if !v.mapsKnown() {
		for _, key := range risk.Keys(risk.Names()...) {
			if entity.Type == kafkaapi.EntityBroker {
				key = risk.BrokerKey(key)
			}
			keys = append(keys, key)
		}
		keys = without(keys, v.desired().Keys())
	}

	for _, m := range []types.Map{v.Config, v.Sensitive, v.WriteOnly} {
		for key, value := range m.Elements() {
			if value.IsUnknown() {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// planUnknownEntity reports the risks of configs of a topic or a broker whose name is not known until the apply.
func (p *Part) planUnknownEntity(ctx context.Context, r Request) diag.Diagnostics {
	p.recordBrokerEdit(ctx, r, r.Config.desired().Keys())
	diags := slices.Concat(noteSuccessor(ctx, r), p.warnUnlistedResets(r.Config), p.CheckSlips(r, nil, nil))
	diags.Append(p.warnUnencrypted(r, r.Config.desired().Values())...)
	isBroker := r.Entity == kafkaapi.Entity{} // an unknown one has no type
	if !hasRisks(r.Entity) && !isBroker {
		return diags
	}

	return append(diags, p.Run.CheckRisks(ctx, riskcheck.UnnamedConfigs{
		NewTopic: r.Config.NewTopic(riskcheck.UnknownName),
		OfBroker: isBroker,
		Keys:     append(r.Config.desired().Keys(), r.Config.unknownKeys(r.Entity)...),
	})...)
}
