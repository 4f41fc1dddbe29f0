// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// CheckSlips reports a retention or a cleanup policy that Kafka accepts, and that is seldom meant. present has the values
// that the entity is known to have. found has the results of the other checks, so that one entry has one error.
func (p *Part) CheckSlips(r Request, present map[string]string, found diag.Diagnostics) diag.Diagnostics {
	slips := r.slips(present)
	for i, slip := range slips {
		if isUnnamed(r.Entity) || runstate.StopsFor(found, slip) {
			slips[i] = slip.WithoutRisk()
		}
	}
	return append(p.Run.ReportInPlan(slips...), p.warnEmptyPolicy(r, present)...)
}

// RecheckSlips is the check of the retention right before a write, because its plan may not have known the name or the
// value. A create goes on after a destroy of the same apply, because a stop would leave the object bare.
func (p *Part) RecheckSlips(ctx context.Context, r Request, present map[string]string) diag.Diagnostics {
	object := p.Run.Managed(claimed(r.Entity))
	return p.Run.RecheckRisks(ctx, runstate.Write{
		Kind:     runstate.Untracked,
		Findings: r.slips(present),
		Effect:   r.Written,
		MustGoOn: r.Creates && (object.IsReset || object.IsReleased),
	})
}

// recheckWrittenSlips is RecheckSlips for the values that a change writes.
func (o *operation) recheckWrittenSlips(ctx context.Context, change configset.Change) error {
	declared := configset.Change{Set: o.Config.desired().Config}
	unwritten := declared.Only(without(declared.Keys(), slices.Collect(maps.Keys(change.Set))))

	var stored map[string]string
	if o.current != nil {
		stored = o.current.OwnValues()
	}
	if o.diags.Append(o.RecheckSlips(ctx, o.Request, o.withRepairs(unwritten.AppliedTo(stored)))...); o.diags.HasError() {
		return errStopped
	}
	return nil
}

// withRepairs returns the present values as they were before drift that keeps no more records. The repair of a purge by
// hand must not stop for the unit of a retention that the resource had all along.
func (o *operation) withRepairs(present map[string]string) map[string]string {
	last, declared := o.remembered.lastValues(o.prior), o.Config.desired().Config
	for _, topicKey := range risk.RetentionKeys() {
		key := keyAt(o.Entity, topicKey)
		value, isSet := present[key]
		if was := last[key]; isSet && was != nil && configset.Equal(configset.Long, *was, declared[key]) && !risk.KeepsMore(topicKey, value, *was) {
			present[key] = *was
		}
	}
	return present
}

func (r Request) slips(present map[string]string) []risk.Finding {
	declared := risk.Declared{
		Object: riskcheck.Object(r.Entity), Title: plannedObject(r.Entity),
		OfBroker: r.Entity.Type != kafkaapi.EntityTopic,
		Values:   r.Config.desired().Config,
		Present:  present,
	}
	return declared.Slips()
}

// warnEmptyPolicy warns of an empty cleanup policy, which modules produce from an empty default or an empty cell of a table.
func (p *Part) warnEmptyPolicy(r Request, present map[string]string) diag.Diagnostics {
	key := keyAt(r.Entity, "cleanup.policy")
	was, wasSet := present[key]
	planned, _ := r.Config.Config.Elements()[key].(types.String)
	if planned.IsNull() || planned.IsUnknown() || strings.TrimSpace(planned.ValueString()) != "" || wasSet && strings.TrimSpace(was) == "" {
		return nil
	}

	return p.Run.WarnInPlan("Cleanup policy is empty", fmt.Sprintf("The planned %s of %s is an empty text, which does not mean the default. "+
		"Without tiered storage, a topic with this policy ignores its retention and is not compacted, so disks can fill. "+
		"If you did not mean that, name a policy, and read the next plan before you apply it: a policy can delete stored records.",
		key, plannedObject(r.Entity)))
}

// keyAt returns the name that a topic config has at an entity. An unknown broker has no type.
func keyAt(entity kafkaapi.Entity, topicKey string) string {
	if entity.Type == kafkaapi.EntityTopic {
		return topicKey
	}
	return configset.Counterpart(topicKey)
}

// isUnnamed reports whether the name of an entity is not known until the apply.
func isUnnamed(entity kafkaapi.Entity) bool {
	return entity.Name == "" && entity != kafkaapi.ClusterDefault()
}

// plannedObject returns the entity for a message, also if its name is unknown.
func plannedObject(entity kafkaapi.Entity) string {
	if isUnnamed(entity) {
		return "this resource"
	}
	return entity.String()
}
