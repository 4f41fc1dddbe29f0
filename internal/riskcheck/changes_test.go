// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestRepeatedPlansDoNotAddUp(t *testing.T) {
	var discarded string
	f := NewFacts(nil, Settings{IsDiscarded: func(request string) bool { return request == discarded }})
	reset := risk.Edit{Reset: []string{"retention.ms"}, Request: "first"}
	seenByDefault := func() int { return len(f.planBrokerEdit(risk.Edit{Level: risk.DefaultLevel}).edits("orders")) }

	f.planTopicEdit("orders", reset)
	if earlier := f.planTopicEdit("orders", reset).edits("orders"); len(earlier) != 0 {
		t.Errorf("The second plan of a replacement sees %v", earlier)
	}
	if n := seenByDefault(); n != 1 {
		t.Errorf("The default sees %d edits", n)
	}

	// With -minimal-refresh, Terraform discards the plan that came before the refresh.
	discarded = reset.Request
	if n := seenByDefault(); n != 0 {
		t.Errorf("The default sees %d edits of a discarded plan", n)
	}
}
