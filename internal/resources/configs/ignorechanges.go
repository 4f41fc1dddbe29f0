// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// ignoresWriteOnly reports whether the configuration of a plan has the write-only map in ignore_changes.
//
// With ignore_changes, a plan gets the value of the write-only map in state, which is always null. Validation
// rejects a version without a map, so that can only mean that the map is ignored.
func (v Values) ignoresWriteOnly() bool { return !v.Version.IsNull() && v.WriteOnly.IsNull() }

// keepIgnoredSecrets returns the planned sensitive_keys of an update. The keys of an ignored write-only map stay.
func (o *operation) keepIgnoredSecrets() types.Set {
	declared := o.Config.declaredSensitiveKeys()
	if !o.Config.ignoresWriteOnly() || declared.IsUnknown() {
		return declared
	}
	if !elementsKnown(o.Config.Config) { // it may take over one of the keys
		return types.SetUnknown(types.StringType)
	}

	o.ignoredSecrets = without(o.prior.SensitiveKeys, slices.Concat(o.State.sensitiveNames(), o.Config.desired().Keys()))
	return setValue(slices.Concat(o.Config.sensitiveNames(), o.ignoredSecrets))
}

// followPlan removes the changes that the plan has ignored from the configuration of an update.
func (o *operation) followPlan() {
	o.Config.Config = o.asPlanned(o.State.Config, o.Config.Config, o.Plan.Config)
	o.Config.Sensitive = o.asPlanned(o.State.Sensitive, o.Config.Sensitive, o.Plan.Sensitive)

	planned := stringsOf(o.Plan.SensitiveKeys.Elements())
	unplanned := without(slices.Sorted(maps.Keys(o.Config.desired().WriteOnly)), planned)
	writeOnly := elements(o.Config.WriteOnly)
	for _, key := range unplanned {
		delete(writeOnly, key)
	}
	o.Config.WriteOnly = mapValue(writeOnly)
	o.ignoredSecrets = without(planned, o.Config.sensitiveNames())

	// A plan cannot tell a single ignored element from a removed one.
	for _, key := range o.updateChange().Delete {
		if slices.Contains(unplanned, key) {
			o.diags.AddAttributeError(path.Root(attrWriteOnly), fmt.Sprintf("Cannot update the configs of %s", o.Entity),
				fmt.Sprintf("The plan resets the declared config %q, because ignore_changes hides it. %s "+
					"Remove sensitive_config_wo from ignore_changes: only a new version writes its values again.", key, runstate.NothingWritten))
		}
	}
}

// asPlanned returns the configured map, or the planned one if they differ. They differ with ignore_changes,
// which Terraform applies to the configuration of a plan, but not to that of an apply.
func (o *operation) asPlanned(prior, configured, planned types.Map) types.Map {
	if o.spelling(prior, configured).Equal(planned) {
		return configured
	}
	return planned
}

// declaredAfterApply returns the keys to record as declared. configured has the values from before followPlan. With
// ignore_changes, a plan can have unmanaged configs of an import, and the next apply would reset them if they counted.
func (o *operation) declaredAfterApply(configured Values) []string {
	planned := slices.Concat(o.Config.desired().Keys(), o.ignoredSecrets)
	return without(planned, o.ofOtherTools(without(planned, configured.desired().Keys())))
}
