// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestVerdictOfAWrite(t *testing.T) {
	const passes, warns, stops = diag.SeverityInvalid, diag.SeverityWarning, diag.SeverityError
	harm := func(name risk.Name, object string) risk.Finding { return risk.Harm(name, object, "Summary", "Detail.") }
	loss, outage := harm(risk.UnreadDataLoss, "orders"), harm(risk.Outage, "orders")
	unread := risk.LossNotChecked("orders", "the topic", risk.Reason{Text: "a reason."})
	denied := unread
	denied.IsDenied = true
	all := risk.Names()
	doubt := risk.NotChecked(risk.Outage, "orders", "this", risk.Reason{Text: "a reason."})
	afterReset := Write{Kind: Takeover, MustGoOn: true}

	for name, c := range map[string]struct {
		write   Write
		finding risk.Finding
		failOn  []risk.Name
		accept  string
		want    diag.Severity
	}{
		"a loss":                      {Write{Kind: Takeover}, loss, nil, "", stops},
		"a loss that is not listed":   {Write{Kind: Takeover}, loss, []risk.Name{risk.Outage}, "", stops},
		"an outage":                   {Write{Kind: Takeover}, outage, nil, "", stops},
		"an accepted risk":            {Write{Kind: Takeover}, loss, all, "*:orders", passes},
		"an unknown name":             {Write{Kind: Takeover}, loss, nil, "unread_data_loss:(unknown)", stops},
		"a note":                      {Write{Kind: Takeover}, risk.Note("Summary", "Detail."), all, "", passes},
		"a missing fact":              {Write{Kind: Takeover}, unread, nil, "", stops},
		"an unchecked outage":         {Write{Kind: Takeover}, doubt, nil, "", warns},
		"a listed unchecked outage":   {Write{Kind: Takeover}, doubt, all, "", stops},
		"a missing permission":        {Write{Kind: Takeover}, denied, all, "", warns},
		"a check that may be skipped": {Write{Kind: Takeover}, unread.AsNote(), all, "", warns},
		"a create after a reset":      {afterReset, loss, all, "", warns},
		"its missing fact":            {afterReset, unread, all, "", warns},
		"an unknown entity":           {Write{Kind: AccessTakeover}, outage, nil, "outage:quota/user=unknown", stops},
		"an unknown principal":        {Write{Kind: AccessTakeover}, harm(risk.Lockout, "user/ci"), nil, "lockout:deny/*", stops},
		"an unknown resource":         {Write{Kind: AccessTakeover}, harm(risk.Lockout, "first-acl/topic/orders"), nil, "*:first-acl/unknown", stops},
		"drift with a loss":           {Write{Kind: Drift}, loss, nil, "*:(unknown)", stops},
		"drift with a missing fact":   {Write{Kind: Drift}, unread, nil, "", stops},
		"drift with an accepted loss": {Write{Kind: Drift}, loss, nil, "*:orders", warns},
		"drift with another risk":     {Write{Kind: Drift}, outage, nil, "", stops},
		"an untracked value":          {Write{Kind: Untracked}, loss, nil, "", stops},
		"its accepted risk":           {Write{Kind: Untracked}, loss, nil, "*:orders", warns},
		"moves":                       {Write{Kind: ComputedMoves}, outage, nil, "*:(unknown)", stops},
	} {
		run := &Run{Risks: risk.Policy{FailOn: c.failOn, Accept: strings.Fields(c.accept)}}
		got := passes
		if d := run.verdict(c.write, c.finding); d != nil {
			got = d.Severity()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
