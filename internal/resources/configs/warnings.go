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

// warnWrittenSecrets names the hidden values that a change overwrites although they were never declared.
func (o *operation) warnWrittenSecrets(change configset.Change) {
	neverDeclared := map[string]configset.Entry{}
	for _, key := range without(o.prior.SensitiveKeys, o.remembered.Declared) {
		neverDeclared[key] = configset.Entry{Name: key, Hidden: true}
	}
	o.warnOverwritten(change, neverDeclared)
}

// warnUnencrypted warns if a plan without TLS writes a config of a sensitive map. set has the configs that it writes.
func (p *Part) warnUnencrypted(r Request, set map[string]string) diag.Diagnostics {
	isSet := func(key string) bool { _, ok := set[key]; return ok }
	hidesWriteOnly := r.Config.WriteOnly.IsUnknown() || r.Config.ignoresWriteOnly()
	maySet := r.Config.Sensitive.IsUnknown() || hidesWriteOnly && !r.Config.Version.Equal(r.State.Version)

	// Terraform drops the warnings of a replacement's second plan, and a run has only one of this kind.
	if r.Replaces || !maySet && !slices.ContainsFunc(r.Config.sensitiveNames(), isSet) {
		return nil
	}
	return p.Run.WarnUnencrypted()
}

// entryLine returns the line for a config in a list.
func entryLine(entry configset.Entry) string {
	if entry.Hidden {
		return fmt.Sprintf("  %s (the brokers hide its value)", display.Name(entry.Name))
	}
	return fmt.Sprintf("  %s = %s", display.Name(entry.Name), diagnostics.QuoteHCL(entry.Value))
}

// warnResetSecrets names those of the resets of a destroy that are in sensitive_keys.
func (o *operation) warnResetSecrets(resets []string) {
	if secrets := o.sensitiveAmong(resets); len(secrets) > 0 {
		const remedy = "To keep them, do not apply this plan: run terraform state rm ADDRESS for only this instance, and review the next plan."
		o.diags.Append(o.Run.Report(configured(o.Entity).ResetSecrets(secrets, remedy).WithoutRisk())...)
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
			"a reset can delete records, so the apply then stops before it resets one. To review the resets, use values that are known at plan.")}
}
