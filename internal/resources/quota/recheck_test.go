// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"maps"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestOnlyDriftedQuotasAreJudged(t *testing.T) {
	inState := kafkaapi.Quotas{"approved": 1, "done": 1, "kept": 1, "changed": 1, "removed": 1}
	present := kafkaapi.Quotas{"approved": 1, "done": 2, "kept": 3, "changed": 3, "removed": 3, "added": 3}
	declared := kafkaapi.Quotas{"approved": 2, "done": 2, "kept": 1, "changed": 2, "added": 2}

	drifted := driftedKeys(inState, present, declared)
	if !slices.Equal(drifted, []string{"added", "changed", "removed"}) {
		t.Errorf("Drifted: %v", drifted)
	}
	want := kafkaapi.Quotas{"approved": 1, "done": 2, "kept": 3, "changed": 2, "added": 2}
	if got := withValuesOf(present, drifted, declared); !maps.Equal(got, want) {
		t.Errorf("Judged: %v", got)
	}
}
