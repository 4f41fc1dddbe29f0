// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
	"time"
)

// For an object of any name, the entry that a plan proposes is valid and accepts the finding for a week. An entry of
// a user that accepts a finding today has also accepted it before. Without a pattern, it accepts only its own object.
func FuzzAcceptRisks(f *testing.F) {
	for _, entry := range []string{"data_loss:orders", "*:*@2027-01-31", "outage:user/[a-z]*@EXAMPLE.COM", "*:a@2027-1-31", `lockout:\`, ":", "a,b"} {
		for _, object := range []string{"orders", "user/CN=a, O=b", `user/a\[b]@2020-01-01`, "user/CN=?.*"} {
			f.Add(entry, object, uint8(0))
		}
	}
	today := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	failsOn := func(finding Finding, entry string, days int) bool {
		return Policy{FailOn: Names(), Accept: []string{entry}, Now: today.AddDate(0, 0, days)}.Fails(finding)
	}

	f.Fuzz(func(t *testing.T, entry, object string, number uint8) {
		if object == "" {
			t.Skip("did not run: each object has a name")
		}
		finding := Finding{Risk: Names()[int(number)%len(Names())], Object: object}

		proposal := Policy{Now: today}.Proposal(finding)
		switch err := CheckAccepted(proposal); {
		case err != nil:
			t.Errorf("The proposal for %q is invalid: %v", object, err)
		case failsOn(finding, proposal, 7):
			t.Errorf("%q does not accept %q on its last day", proposal, object)
		case !failsOn(finding, proposal, 8):
			t.Errorf("%q accepts %q after its last day", proposal, object)
		}

		if CheckAccepted(entry) != nil || failsOn(finding, entry, 0) {
			return
		}
		if failsOn(finding, entry, -1) {
			t.Errorf("%q accepts %q today, but did not yesterday", entry, finding.ID())
		}
		isLiteral := !strings.ContainsAny(entry, `*?[\`)
		if isLiteral && !strings.HasPrefix(strings.TrimPrefix(entry, "unread_"), strings.TrimPrefix(finding.ID(), "unread_")) {
			t.Errorf("%q accepts %q, which it does not name", entry, finding.ID())
		}
	})
}
