// SPDX-License-Identifier: MPL-2.0

package export

import (
	"fmt"
	"slices"
	"strings"
)

// harmOfForce follows a sentence about the files that the directory had before.
const harmOfForce = "If you have applied them, the next apply can then delete the objects and reset the configs that the new files lack."

// warnOfVariable shows the entries of KAFKA_UNMANAGED_KEYS if no new provider block gets them.
func (e *export) warnOfVariable() {
	writesAttribute := e.providers == "" && len(e.hidden) > 0
	if len(e.unmanaged) > 0 && !writesAttribute {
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
