// SPDX-License-Identifier: MPL-2.0

package risk_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestTitleDoesNotDecideWhetherAFindingStops(t *testing.T) {
	unchecked := risk.NotChecked(risk.Outage, "orders", "its limits", risk.Reason{Text: "no answer."})
	found := risk.Harm(risk.Outage, "orders", unchecked.Summary, "Producers fail.")
	if found.IsNotChecked() || !found.StopsByDefault() || risk.Note(unchecked.AsNote().Summary, "").IsSkipped() {
		t.Errorf("A title has changed the kind of %+v", found)
	}

	skipped := unchecked.AsNote()
	unchecked.Summary, skipped.Summary = "Another title", "Another title"
	if !unchecked.IsNotChecked() || unchecked.StopsByDefault() || !skipped.IsSkipped() {
		t.Errorf("A title has changed the kind of %+v or %+v", unchecked, skipped)
	}
}
