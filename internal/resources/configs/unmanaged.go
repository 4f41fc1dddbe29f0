// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// ofOtherTools returns those of the keys that are unmanaged, and that the state has not recorded as declared.
func (o *operation) ofOtherTools(keys []string) []string {
	return slices.DeleteFunc(without(keys, o.prior.DeclaredKeys), func(key string) bool { return !o.unmanaged.Match(key) })
}

// warnUnmanaged names the unmanaged configs that the diff of an update removes, because that looks like a reset. The
// state has such configs after an import, which does not know unmanaged_keys. Terraform also shows the warning for -replace.
func (o *operation) warnUnmanaged(planned Values) {
	removed := without(o.prior.Keys(), slices.Concat(planned.state().Keys(), o.Config.desired().Keys()))
	if kept := o.ofOtherTools(removed); len(kept) > 0 {
		o.diags.AddWarning(fmt.Sprintf("Unmanaged configs of %s keep their values", o.Entity),
			fmt.Sprintf("The plan shows the removal of these unmanaged configs: %s. "+
				"An update removes them only from the state, so they keep their values in Kafka. "+
				"A plan that replaces the resource does not keep them, so apply the update first.", display.AllNames(kept)))
	}
}

// warnResetDespiteEntry names the configs that an update resets although unmanaged_keys matches them. A "*" counts only
// if the update adds it, because it would otherwise match every line that is removed.
func (o *operation) warnResetDespiteEntry() {
	entries := o.unmanaged.Patterns
	added := without(stringsOf(o.Config.UnmanagedKeys.Elements()), stringsOf(o.State.UnmanagedKeys.Elements()))
	if !slices.Contains(added, "*") {
		entries = without(entries, []string{"*"})
	}

	reset := slices.DeleteFunc(o.updateChange().Delete, func(key string) bool { return !entries.Match(key) })
	if o.Config.ignoresWriteOnly() { // ignoredSecrets lacks its keys while a value is unknown
		reset = without(reset, without(o.prior.SensitiveKeys, o.State.sensitiveNames()))
	}

	if len(reset) > 0 {
		o.diags.AddWarning(fmt.Sprintf("Configs of %s will be reset despite unmanaged_keys", o.Entity),
			fmt.Sprintf("These configs were declared before, so the apply resets them although unmanaged_keys matches them: %s. "+
				"A hidden value, such as a password, cannot be read back. To keep them, "+
				`follow "Hand a config over to another tool" in the guide "How configs are managed" before you apply.`, display.AllNames(reset)))
	}
}
