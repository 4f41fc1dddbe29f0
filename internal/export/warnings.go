// SPDX-License-Identifier: MPL-2.0

package export

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
)

// harmOfForce follows a sentence about the files that the directory had before.
const harmOfForce = "If you have applied them, the next apply can then delete the objects and reset the configs that the new files lack."

// aboutThePlan returns the sentence before the command that applies. It promises a plan without changes only if
// neither an earlier state nor the environment of that plan can matter.
func (e *export) aboutThePlan() string {
	if len(e.existing) > 0 || e.needsVariable() {
		return "Read the plan and its warnings before you apply it:"
	}

	changes := "nothing in Kafka"
	if e.changed > 0 {
		changes = english.Plural(e.changed, "topic", "") + " (see the warnings)"
	}
	return fmt.Sprintf("The plan imports all resources and changes %s. Apply it:", changes)
}

// needsVariable reports whether KAFKA_UNMANAGED_KEYS has entries that no new provider block gets.
func (e *export) needsVariable() bool {
	writesAttribute := e.providers == "" && len(e.hidden) > 0
	return len(e.unmanaged) > 0 && !writesAttribute
}

// warnOfVariable shows the entries of KAFKA_UNMANAGED_KEYS if the next plan may lack them.
func (e *export) warnOfVariable() {
	if e.needsVariable() {
		e.warn("The files lack the configs that KAFKA_UNMANAGED_KEYS names. A plan that lacks these entries resets those configs. " +
			"Add them to unmanaged_keys of the provider block, which hides the variable: " + string(literal(textList(e.unmanaged)).Bytes()))
	}
}

// warnOfOldFiles says what the next apply can do if -force was needed. The export does not know the state of the directory.
func (e *export) warnOfOldFiles() {
	if len(e.existing) == 0 {
		return
	}

	sentences := []string{"With -force, the export may overwrite these files: " + strings.Join(e.existing, ", ") + ".", harmOfForce}
	for _, f := range e.found {
		if name, _ := f.kind.fileNames(); slices.Contains(e.existing, name) && f.managed > 0 && len(f.resources) > 0 {
			sentences = append(sentences, fmt.Sprintf("The new %s lacks the objects of -managed.", name))
		}
	}
	e.warn(strings.Join(sentences, " ") + " To keep an object or a config, restore its lines before you apply. " +
		"If the export has no object of a kind, the old files of that kind stay, and the apply can create deleted objects again.")
}
