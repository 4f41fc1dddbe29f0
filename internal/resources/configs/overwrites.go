// SPDX-License-Identifier: MPL-2.0

package configs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// ProbePrefix begins the made-up config with which a plan tests validate_only. A cluster that ignores that flag stores
// it, and brokers show it for a moment after its deletion.
const ProbePrefix = "terraform.provider.kafka.probe."

func isProbe(key string) bool { return strings.HasPrefix(key, ProbePrefix) }

func configured(entity kafkaapi.Entity) risk.Configured {
	return risk.Configured{Object: riskcheck.Object(entity), Title: entity.String()}
}

// overwritesOfCreate returns the findings about the values that a create loses. undeclared are its resets.
func (o *operation) overwritesOfCreate(change configset.Change, undeclared []configset.Entry) []risk.Finding {
	findings := o.emptySecrets(change)
	if len(undeclared) == 0 {
		return findings
	}

	// The former resource of a replacement may have declared a value as sensitive.
	isInState := o.Run.Managed(claimed(o.Entity)).IsInState()

	var lines []string
	for _, entry := range undeclared {
		line := "  " + diagnostics.QuoteHCL(entry.Name) + " = " + diagnostics.QuoteHCL(entry.Value)
		switch {
		case entry.Hidden:
			line = fmt.Sprintf("  # %s (the brokers hide its value)", display.Name(entry.Name))
		case isInState:
			line = fmt.Sprintf("  # %s (see the state for its value)", display.Name(entry.Name))
		case o.isNullSecret(entry.Name) || configset.Scrub(entry.Value, o.Config.secrets()) != entry.Value:
			line = fmt.Sprintf("  # %s (its value is sensitive)", display.Name(entry.Name))
		}
		lines = append(lines, line)
	}

	reset := o.undeclaredReset(undeclared, lines)
	if o.isOfReplacedTopic() || !slices.ContainsFunc(undeclared, func(entry configset.Entry) bool { return !isProbe(entry.Name) }) {
		reset = reset.WithoutRisk()
	}
	return append(findings, reset)
}

// isOfReplacedTopic reports whether an earlier resource of the plan creates the topic, so that its present values go anyway.
func (o *operation) isOfReplacedTopic() bool {
	return o.Entity.Type == kafkaapi.EntityTopic && o.Run.Plan().Topics.Creates(o.Entity.Name)
}

// reportOverwrites reports the overwrites of a planned update. The plan that Terraform repeats in an apply has only the
// notes, because the check before the write reports the risks.
func (o *operation) reportOverwrites(overwrites []risk.Finding) {
	for _, finding := range overwrites {
		if finding.IsNote() {
			o.diags.Append(o.Run.Report(finding)...)
		} else {
			o.diags.Append(o.Run.ReportInPlan(finding)...)
		}
	}
}

// overwritesOfUpdate returns the findings about the values that an update loses without a sign in its diff. It does not
// guess at unknown values, because the apply calls it again. reported are the resets that are a risk among them.
func (o *operation) overwritesOfUpdate(change configset.Change) (findings []risk.Finding, reported []string) {
	resets := o.knownResets(change)
	undeclared, listed := without(resets, o.remembered.Declared), o.matchedByEntry(resets)

	if named := o.undeclaredOfUpdate(undeclared); len(named) > 0 && o.Config.namesKnown() {
		// Kafka also hides each config of a topic that it does not know, and those are no secrets.
		finding := o.undeclaredReset(named, nameLines(named))
		if o.Entity.Type != kafkaapi.EntityBroker || len(slices.DeleteFunc(o.sensitiveAmong(undeclared), isProbe)) == 0 {
			finding = finding.WithoutRisk()
		}
		findings = append(findings, finding)
	}

	secrets := o.sensitiveAmong(without(resets, undeclared))
	handedOver := slices.DeleteFunc(slices.Clone(listed), func(key string) bool { return !o.addedEntries().Match(key) })
	null := slices.DeleteFunc(without(secrets, handedOver), func(key string) bool { return !o.isNullSecret(key) })
	reported = slices.Concat(handedOver, null)

	object := configured(o.Entity)
	if len(handedOver) > 0 {
		findings = append(findings, object.ResetDespiteEntry(handedOver))
	}
	if len(null) > 0 {
		findings = append(findings, object.NullSecrets(null))
	}

	// The user has given up the others by removing their lines.
	if older := without(listed, reported); len(older) > 0 {
		findings = append(findings, object.ResetDespiteEntry(older).WithoutRisk())
	}
	if removed := without(secrets, slices.Concat(listed, null)); len(removed) > 0 {
		findings = append(findings, object.ResetSecrets(removed, "To keep them, declare their values.").WithoutRisk())
	}
	return append(findings, o.emptySecrets(change)...), reported
}

// sensitiveAmong returns those of the keys that are in sensitive_keys.
func (o *operation) sensitiveAmong(keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !slices.Contains(o.prior.SensitiveKeys, key) })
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

// nameLines returns the lines for the resets of an update. Its diff has the values, and hides those that are sensitive.
func nameLines(entries []configset.Entry) (lines []string) {
	for _, entry := range entries {
		if entry.Hidden {
			lines = append(lines, entryLine(entry))
		} else {
			lines = append(lines, "  "+display.Name(entry.Name))
		}
	}
	return lines
}

func (o *operation) undeclaredReset(undeclared []configset.Entry, lines []string) risk.Finding {
	var more string
	if slices.ContainsFunc(undeclared, func(entry configset.Entry) bool { return entry.Hidden }) {
		more = " " + risk.CannotReadBack
		if o.doing == updating {
			more += risk.DestroyPlansFirst
		}
	}
	if slices.ContainsFunc(undeclared, func(entry configset.Entry) bool { return o.Run.IgnoredUnmanagedKeys.Match(entry.Name) }) {
		more += "\n\nThe provider block sets unmanaged_keys, so KAFKA_UNMANAGED_KEYS is ignored."
	}
	return configured(o.Entity).UndeclaredReset(lines, more)
}

// addedEntries returns the entries that an update adds to the unmanaged_keys of its resource.
func (o *operation) addedEntries() configset.Globs {
	return without(stringsOf(o.Config.UnmanagedKeys.Elements()), stringsOf(o.State.UnmanagedKeys.Elements()))
}

// matchedByEntry returns those of the keys that unmanaged_keys matches. A "*" counts only if the update adds it,
// because it would otherwise match every line that is removed.
func (o *operation) matchedByEntry(keys []string) []string {
	entries := o.unmanaged.Patterns
	if !slices.Contains(o.addedEntries(), "*") {
		entries = without(entries, []string{"*"})
	}
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !entries.Match(key) })
}

// isNullSecret reports whether a sensitive map has a null element for a key.
func (o *operation) isNullSecret(key string) bool {
	return isNullElement(o.Config.Sensitive, key) || isNullElement(o.Config.WriteOnly, key)
}

// emptySecrets returns the finding about the elements of the sensitive maps that a change writes as an empty text.
func (o *operation) emptySecrets(change configset.Change) []risk.Finding {
	empty := slices.DeleteFunc(without(o.Config.sensitiveNames(), o.Config.unknownKeys(o.Entity)), func(key string) bool {
		value, isWritten := change.Set[key]
		return !isWritten || value != ""
	})
	if len(empty) == 0 {
		return nil
	}

	// The reload of a keystore writes its unchanged password again.
	stored := o.prior.Values()
	isNew := func(key string) bool { was, isKnown := stored[key]; return !isKnown || was != "" }

	finding := configured(o.Entity).EmptySecrets(empty)
	if !slices.ContainsFunc(empty, isNew) {
		finding = finding.WithoutRisk()
	}
	return []risk.Finding{finding}
}
