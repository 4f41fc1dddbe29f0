// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestChecksThatPassWithoutTheirFactsHaveANote(t *testing.T) {
	unchecked := func(context.Context, *Facts, Change) []risk.Finding {
		return []risk.Finding{risk.NotChecked(risk.Outage, "orders", "this", "no permission.")}
	}

	for ifUnread, isNote := range map[unread]bool{fails: false, notes: true} {
		found := check{judge: unchecked, ifUnread: ifUnread}.run(t.Context(), nil, nil)
		if len(found) != 1 || found[0].IsNote() != isNote || !strings.Contains(found[0].Detail, "no permission.") {
			t.Errorf("%v, want a note: %t", found, isNote)
		}
	}
}
