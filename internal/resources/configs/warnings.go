// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

const cannotReadBack = "A hidden value cannot be read back, so you can restore it only from your own copy."

// warnOfUpdate names the values that an update loses without a sign in its diff. It does not guess at unknown values,
// because Terraform plans again in the apply and shows these warnings then.
func (o *operation) warnOfUpdate(change configset.Change) {
	resets := o.knownResets(change)
	undeclared, listed := without(resets, o.remembered.Declared), o.matchedByEntry(resets)
	if o.Config.namesKnown() {
		o.warnUndeclared(o.undeclaredOfUpdate(undeclared))
	}
	o.warnResetDespiteEntry(listed)
	o.warnResetSecrets(without(resets, slices.Concat(undeclared, listed)))
	o.warnWrittenSecrets(change)
}

// warnWrittenSecrets names the hidden values that a change overwrites although they were never declared, and empty secrets.
func (o *operation) warnWrittenSecrets(change configset.Change) {
	neverDeclared := map[string]configset.Entry{}
	for _, key := range without(o.prior.SensitiveKeys, o.remembered.Declared) {
		neverDeclared[key] = configset.Entry{Name: key, Hidden: true}
	}
	o.warnOverwritten(change, neverDeclared)
	o.warnEmptySecrets(change)
}

// knownResets returns the resets of an update, without those that an unknown or ignored map may prevent.
func (o *operation) knownResets(change configset.Change) []string {
	switch {
	case !o.Config.mapsKnown():
		return nil
	case o.Config.ignoresWriteOnly(): // ignoredSecrets lacks its keys while a value is unknown
		return without(change.Delete, without(o.prior.SensitiveKeys, o.State.sensitiveNames()))
	}
	return change.Delete
}

// undeclaredOfUpdate returns those resets of undeclared configs that need more than a line in the diff: all after an
// import, and those of hidden values.
func (o *operation) undeclaredOfUpdate(resets []string) []configset.Entry {
	var undeclared []configset.Entry
	for _, key := range resets {
		if isHidden := slices.Contains(o.prior.SensitiveKeys, key); isHidden || o.remembered.Unapplied {
			undeclared = append(undeclared, configset.Entry{Name: key, Hidden: isHidden})
		}
	}
	return undeclared
}

// warnUndeclared names the undeclared configs that apply resets. A create names each once, so that its apply adds only
// those that were set after the plan. An update leaves the values to its diff, which hides those that are marked sensitive.
func (o *operation) warnUndeclared(undeclared []configset.Entry) {
	var lines []string
	var caution, ignored string
	for _, entry := range undeclared {
		if o.doing == creating && !o.Run.Once(fmt.Sprintf("%s of %s is reset", entry.Name, o.Entity)) {
			continue
		}
		if o.doing == creating || entry.Hidden {
			lines = append(lines, entryLine(entry))
		} else {
			lines = append(lines, "  "+display.Name(entry.Name))
		}
		if entry.Hidden {
			caution = " " + cannotReadBack
		}
		if o.Run.IgnoredUnmanagedKeys.Match(entry.Name) {
			ignored = "\n\nThe provider block sets unmanaged_keys, so KAFKA_UNMANAGED_KEYS is ignored."
		}
	}
	switch list := strings.Join(lines, "\n"); {
	case list == "":
	case o.planning:
		o.diags.AddWarning(fmt.Sprintf("Undeclared configs of %s will be reset", o.Entity),
			"These configs are set and not declared, so apply resets them to their inherited values:\n\n"+list+
				"\n\nTo keep them, declare them for only this instance, or name them in unmanaged_keys."+caution+ignored)
	default:
		o.diags.AddWarning(fmt.Sprintf("More undeclared configs of %s were reset", o.Entity),
			"These configs were set after the plan. Apply reset them to their inherited values:\n\n"+list)
	}
}

// entryLine returns the line for a config in a list.
func entryLine(entry configset.Entry) string {
	if entry.Hidden {
		return fmt.Sprintf("  %s (the brokers hide its value)", display.Name(entry.Name))
	}
	return fmt.Sprintf("  %s = %s", display.Name(entry.Name), diagnostics.QuoteHCL(entry.Value))
}

// matchedByEntry returns those of the keys that unmanaged_keys matches. A "*" counts only if the update adds it,
// because it would otherwise match every line that is removed.
func (o *operation) matchedByEntry(keys []string) []string {
	entries := o.unmanaged.Patterns
	added := without(stringsOf(o.Config.UnmanagedKeys.Elements()), stringsOf(o.State.UnmanagedKeys.Elements()))
	if !slices.Contains(added, "*") {
		entries = without(entries, []string{"*"})
	}
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !entries.Match(key) })
}

// warnResetDespiteEntry names the configs that an update resets although unmanaged_keys matches them.
func (o *operation) warnResetDespiteEntry(reset []string) {
	if len(reset) > 0 {
		o.diags.AddWarning(fmt.Sprintf("Configs of %s will be reset despite unmanaged_keys", o.Entity),
			fmt.Sprintf("These configs were declared before, so the apply resets them although unmanaged_keys matches them: %s. "+
				"A hidden value, such as a password, cannot be read back. To keep them, "+
				`follow "Hand a config over to another tool" in the guide "How configs are managed" before you apply.`, display.AllNames(reset)))
	}
}

// warnResetSecrets names those of the resets that are in sensitive_keys.
func (o *operation) warnResetSecrets(resets []string) {
	secrets := slices.DeleteFunc(slices.Clone(resets), func(key string) bool { return !slices.Contains(o.prior.SensitiveKeys, key) })
	if len(secrets) == 0 {
		return
	}

	remedy := "A null value counts as not declared, and an unset variable can cause one. To keep them, declare their values."
	if o.doing == destroying {
		remedy = "To keep them, do not apply this plan: run terraform state rm ADDRESS for only this instance, and review the next plan."
	}
	o.diags.AddWarning(fmt.Sprintf("Secrets of %s will be reset", o.Entity),
		fmt.Sprintf("The apply resets these sensitive configs: %s. %s %s", display.AllNames(secrets), cannotReadBack, remedy))
}

// warnEmptySecrets names the elements of the sensitive maps that a change writes as an empty text.
func (o *operation) warnEmptySecrets(change configset.Change) {
	empty := slices.DeleteFunc(without(o.Config.sensitiveNames(), o.Config.unknownKeys(o.Entity)), func(key string) bool {
		value, isWritten := change.Set[key]
		return !isWritten || value != ""
	})
	if len(empty) > 0 {
		o.warnInPlanOrWrite(fmt.Sprintf("Secrets of %s will be empty", o.Entity),
			fmt.Sprintf(`The apply writes "" to these sensitive configs: %s. An unset variable of a CI job can cause that. `+
				"If you do not intend it, set their values in both the plan and the apply. "+
				"To correct a write-only value after the apply, also change %s.", display.AllNames(empty), attrVersion))
	}
}

// warnOverwritten lists those of the present configs that a change writes. It never shows a declared value, because a
// provider cannot see sensitive(). For the same reason, a create lists nothing if the entity may be in the state.
func (o *operation) warnOverwritten(change configset.Change, present map[string]configset.Entry) {
	var lines []string
	unknown, sensitive := o.Config.unknownKeys(o.Entity), o.Config.sensitiveNames()
	for _, key := range slices.Sorted(maps.Keys(present)) {
		_, isWritten := change.Set[key]
		entry, isUnknown := present[key], slices.Contains(unknown, key)
		switch {
		case !isWritten && (entry.Hidden || !isUnknown): // for the change, an unknown value equals a visible empty one
		case entry.Hidden || isUnknown || slices.Contains(sensitive, key):
			lines = append(lines, fmt.Sprintf("  %s (its value may be the same)", display.Name(key)))
		default:
			lines = append(lines, fmt.Sprintf("  %s (now %s)", display.Name(key), diagnostics.QuoteHCL(entry.Value)))
		}
	}

	remedy := "To keep or restore a value, declare it for only this instance."
	if len(o.Config.desired().WriteOnly) > 0 || o.Config.ignoresWriteOnly() {
		remedy += " To restore a write-only value, also change " + attrVersion + "."
	}

	mayBeInState := !o.Run.ChecksRisks() || o.Run.Managed(claimed(o.Entity)).IsInState() // an apply has no refresh
	if len(lines) > 0 && (o.doing == updating || !mayBeInState) {
		o.warnInPlanOrWrite(fmt.Sprintf("Configs of %s will be overwritten", o.Entity),
			"These configs are set now, and the apply replaces their values with the declared ones:\n\n"+strings.Join(lines, "\n")+"\n\n"+remedy)
	}
}

// warnInPlanOrWrite adds a warning. A write does not repeat that of the plan that Terraform has made right before it.
func (o *operation) warnInPlanOrWrite(summary, detail string) {
	isFirst := o.Run.Once(summary + detail)
	if o.planning {
		o.diags.AddWarning(summary, detail)
	} else if isFirst { // with the summary of the plan, Terraform would fold it and hide its names
		o.diags.AddWarning(summary+" in this apply", detail)
	}
}

// warnNotResettable names keys that are not declared any more and stay nevertheless.
func (o *operation) warnNotResettable(desired configset.Desired) {
	if keys := o.prior.CannotReset(desired, o.unmanaged); len(keys) > 0 {
		o.diags.AddWarning(fmt.Sprintf("Some configs of %s cannot be reset", o.Entity),
			fmt.Sprintf("Kafka manages %s itself. It keeps its current value, and Terraform no longer manages it.", strings.Join(keys, ", ")))
	}
}

// warnUnlistedResets returns the one warning of a plan about all creates whose resets it cannot list. It names no
// object, so that it is the same in every order.
func (p *Part) warnUnlistedResets(config Values) diag.Diagnostics {
	if slices.Contains(p.patterns(config), "*") || !p.Run.Once("resets are not listed") {
		return nil
	}
	return diag.Diagnostics{diag.NewWarningDiagnostic("Plan cannot list the configs that a create resets",
		"A new resource resets all configs that are set on its object and that it does not declare. For this resource, and maybe for "+
			"others, the object, the names of the configs or the connection is not known until the apply. If the object exists, "+
			"a reset can delete records. The apply checks that before it writes. To review the resets, use values that are known at plan.")}
}
