// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// undeclaredOfUpdate returns the resets that need more than a line in the diff: all after an import, and those of hidden
// values that the resource has not applied.
func (o *operation) undeclaredOfUpdate() []configset.Entry {
	var undeclared []configset.Entry
	for _, key := range without(o.updateChange().Delete, o.remembered.Declared) {
		switch isHidden := slices.Contains(o.prior.SensitiveKeys, key); {
		case isHidden && !o.Config.ignoresWriteOnly():
			undeclared = append(undeclared, configset.Entry{Name: key, Hidden: true})
		case !isHidden && o.remembered.Unapplied:
			undeclared = append(undeclared, configset.Entry{Name: key})
		}
	}
	return undeclared
}

// warnUndeclared names the undeclared configs that apply resets. A create names each once, so that its apply adds only
// those that were set after the plan. An update leaves the values to its diff, which hides those that are marked sensitive.
func (o *operation) warnUndeclared(undeclared []configset.Entry) {
	var lines []string
	var caution string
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
			caution = " A hidden value cannot be read back, so you can restore it only from your own copy."
		}
	}
	switch list := strings.Join(lines, "\n"); {
	case list == "":
	case o.planning:
		o.diags.AddWarning(fmt.Sprintf("Undeclared configs of %s will be reset", o.Entity),
			"These configs are set and not declared, so apply resets them to their inherited values:\n\n"+list+
				"\n\nDeclare them to keep them, or name them in unmanaged_keys to leave them alone."+caution)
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
	return fmt.Sprintf("  %s = %q", display.Name(entry.Name), entry.Value)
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
			"a reset can delete records. The apply stops for that if fail_on_risks lists the risk, unless accept_risks has it "+
			"for the topic or for (unknown). To review the resets, use values that are known at plan.")}
}
