// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

func TestVerdictOfAWrite(t *testing.T) {
	const passes, warns, stops = diag.SeverityInvalid, diag.SeverityWarning, diag.SeverityError
	harm := func(name risk.Name, object string) risk.Finding { return risk.Harm(name, object, "Summary", "Detail.") }
	loss, outage := harm(risk.UnreadDataLoss, "orders"), harm(risk.Outage, "orders")
	unread := risk.LossNotChecked("orders", "the topic", risk.Reason{Text: "a reason."})
	denied := unread
	denied.IsDenied = true
	all := risk.Names()
	acl := &riskcheck.ACL{After: kafkaapi.ACL{ResourceType: "Topic", Pattern: "Literal", ResourceName: "orders"}}

	for name, c := range map[string]struct {
		kind    WriteKind
		change  riskcheck.Change
		finding risk.Finding
		failOn  []risk.Name
		accept  string
		want    diag.Severity
	}{
		"a listed risk":               {Takeover, nil, loss, all, "", stops},
		"another risk":                {Takeover, nil, loss, []risk.Name{risk.Outage}, "", passes},
		"an accepted risk":            {Takeover, nil, loss, all, "*:orders", passes},
		"an unknown name":             {Takeover, nil, loss, all, "unread_data_loss:(unknown)", warns},
		"its other risk":              {Takeover, nil, loss, all, "outage:(unknown)", stops},
		"a note":                      {Takeover, nil, risk.Note("Summary", "Detail."), all, "", passes},
		"a missing fact":              {Takeover, nil, unread, all, "", stops},
		"a missing permission":        {Takeover, nil, denied, all, "", warns},
		"a check that may be skipped": {Takeover, nil, unread.AsNote(), all, "", warns},
		"an unknown entity":           {AccessTakeover, riskcheck.Quotas{}, outage, all, "outage:quota/user=unknown", warns},
		"an unknown principal":        {AccessTakeover, acl, harm(risk.Lockout, "user/ci"), all, "lockout:deny/topic/orders", warns},
		"an unknown resource":         {AccessTakeover, acl, harm(risk.Lockout, "first-acl/topic/orders"), all, "*:first-acl/unknown", warns},
		"a Deny is no first ACL":      {AccessTakeover, acl, harm(risk.Lockout, "deny/topic/orders"), all, "lockout:first-acl/*", stops},
		"drift with a loss":           {Drift, nil, loss, nil, "*:(unknown)", stops},
		"drift with a missing fact":   {Drift, nil, unread, nil, "", stops},
		"drift with an accepted loss": {Drift, nil, loss, nil, "*:orders", warns},
		"drift with another risk":     {Drift, nil, outage, nil, "", warns},
		"drift with a listed risk":    {Drift, nil, outage, all, "", stops},
		"an untracked value":          {Untracked, nil, loss, nil, "", warns},
		"its listed risk":             {Untracked, nil, loss, all, "*:(unknown)", stops},
		"moves":                       {ComputedMoves, nil, outage, all, "*:(unknown)", stops},
	} {
		run := &Run{Risks: risk.Policy{FailOn: c.failOn, Accept: strings.Fields(c.accept)}}
		got := passes
		if d := run.verdict(Write{Kind: c.kind}, c.finding, riskcheck.UnnamedObjects(c.change, c.finding)); d != nil {
			got = d.Severity()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
