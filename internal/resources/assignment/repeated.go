// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

const (
	shownPerTitle = 3
	// shownTitles limits the errors whose title names their partition or its broker.
	shownTitles = 15
)

// firstErrors returns the warnings and the first errors of each title, and counts the others. One mistake in an
// expression can give each partition an error.
func firstErrors(all diag.Diagnostics) diag.Diagnostics {
	var shown diag.Diagnostics
	counts, lastShown, ofOtherTitles := map[string]int{}, map[string]int{}, 0
	for _, d := range all.Errors() {
		title := d.Summary()
		if counts[title] == 0 && len(counts) == shownTitles {
			ofOtherTitles++
			continue
		}

		counts[title]++
		if counts[title] <= shownPerTitle {
			lastShown[title] = len(shown)
			shown = append(shown, d)
		}
	}

	for title, i := range lastShown {
		if more := counts[title] - shownPerTitle; more > 0 {
			shown[i] = withParagraph(shown[i], fmt.Sprintf("This error also applies to %s.", display.Count(more, "more partition")))
		}
	}
	if last := len(shown) - 1; ofOtherTitles > 0 {
		shown[last] = withParagraph(shown[last], fmt.Sprintf("This list leaves out %s.", display.Count(ofOtherTitles, "more error")))
	}
	return append(all.Warnings(), shown...)
}

// withParagraph returns an error with one more paragraph in its detail.
func withParagraph(d diag.Diagnostic, paragraph string) diag.Diagnostic {
	longer := diag.NewErrorDiagnostic(d.Summary(), d.Detail()+"\n\n"+paragraph)
	if at, hasPath := d.(diag.DiagnosticWithPath); hasPath {
		return diag.WithPath(at.Path(), longer)
	}
	return longer
}
