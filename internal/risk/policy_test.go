// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestDatedEntries(t *testing.T) {
	lastSecond := time.Date(2027, 1, 31, 23, 59, 59, 0, time.UTC)
	nextDay := lastSecond.Add(time.Second)

	for _, c := range []struct {
		entry, object string
		now           time.Time
		accepts       bool
	}{
		{"data_loss:orders@2027-01-31", "orders", lastSecond, true},
		{"data_loss:orders@2027-01-31", "orders", lastSecond.In(time.FixedZone("Tokyo", 9*3600)), true},
		{"data_loss:orders@2027-01-31", "orders", nextDay, false},
		{"data_loss:orders@2027-01-31", "orders-2", lastSecond, false},
		{"unread_data_loss:orders@2027-01-31", "orders", lastSecond, true},
		{"unread_data_loss:orders@2027-01-31", "orders", nextDay, false},
		{"*:*@2027-01-31", "orders", lastSecond, true},
		{"*:*@2027-01-31", "orders", nextDay, false},
		{"*:user/alice@EXAMPLE.COM", "user/alice@EXAMPLE.COM", nextDay, true},
		{"*:user/alice@EXAMPLE.COM", "user/alice", nextDay, false},
		{"*:user/*@*", "user/alice@EXAMPLE.COM", nextDay, true},
		{"*:user/alice@EXAMPLE.COM@2027-01-31", "user/alice@EXAMPLE.COM", lastSecond, true},
		{"*:user/alice@EXAMPLE.COM@2027-01-31", "user/alice@EXAMPLE.COM", nextDay, false},
		{"*:user/job@2020-01-01", "user/job@2020-01-01", nextDay, true},
		{"*:user/job@10.0.0.1", "user/job@10.0.0.1", nextDay, true},
		{"*:user/job@10.0.0.1", "user/job", nextDay, false},
	} {
		if err := CheckAccepted(c.entry); err != nil {
			t.Error(err)
		}
		policy := Policy{FailOn: Names(), Accept: []string{c.entry}, Now: c.now}
		if policy.Fails(Finding{Risk: DataLoss, Object: c.object}) == c.accepts {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}

func TestProposalAcceptsOnlyItsOwnObject(t *testing.T) {
	today := time.Date(2027, 1, 24, 12, 0, 0, 0, time.UTC)

	for _, c := range []struct{ object, other, want string }{
		{"quota/user=CN=*.example.com", "quota/user=CN=pay.example.com", "quota/user=CN=[*].example.com"},
		{"topic/*", "topic/orders", "topic/[*]"},
		{"user/a?[*]", "user/ab[*]", "user/a[?]_[*]_"},
	} {
		own, other := Finding{Risk: Outage, Object: c.object}, Finding{Risk: Outage, Object: c.other}
		policy := Policy{FailOn: Names(), Now: today}
		policy.Accept = []string{policy.Proposal(own)}
		if policy.Accept[0] != "outage:"+c.want+"@2027-01-31" || policy.Fails(own) || !policy.Fails(other) {
			t.Errorf("%q: the proposal is %q", c.object, policy.Accept[0])
		}

		// The ID of the Risk: line keeps its wildcard, and so does an entry that a user has copied from there.
		if policy.Accept = []string{own.ID()}; policy.Fails(own) || policy.Fails(other) {
			t.Errorf("%q no longer accepts both objects", own.ID())
		}
	}
}

func TestInvalidDatedEntries(t *testing.T) {
	for entry, want := range map[string]string{
		"data_loss:orders@2027-02-29": "2027-02-29, which is not a date",
		"data_loss:orders@2027-31-01": "2027-31-01, which is not a date",
		"data_loss:orders@2027-1-31":  "YYYY-MM-DD",
		"data_loss:@2027-01-31":       "is not <name>:<object>",
		"orders@2027-01-31":           "the entry that the error of the risk proposes",
	} {
		if err := CheckAccepted(entry); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", entry, err, want)
		}
	}
}

func TestNamesOfRisksAreChecked(t *testing.T) {
	if CheckName("outage") != nil || CheckName("outages") == nil || CheckAccepted("outages:orders") == nil {
		t.Error("Only the name of a risk is valid")
	}
}

func TestLapsedEntriesAreNamed(t *testing.T) {
	policy := Policy{Accept: []string{"outage:orders@2020-01-01", "outage:bills@2020-01-01", "outage:orders@1.1.2020"}}

	got := policy.Lapsed(Finding{Risk: Outage, Object: "orders"})
	if len(got) != 2 || !strings.Contains(got[0], "has expired") || !strings.Contains(got[1], "not YYYY-MM-DD") {
		t.Errorf("got %q", got)
	}
}

func TestNoListIsLessStrictThanTheDefault(t *testing.T) {
	names, irreversible := Names(), []Name{DataLoss, UnreadDataLoss, KeyOrder}

	for subset := range 1 << len(names) {
		var policy Policy
		for i, name := range names {
			if subset&(1<<i) != 0 {
				policy.FailOn = append(policy.FailOn, name)
			}
		}

		for _, name := range names {
			if !policy.Fails(Harm(name, "orders", "Summary", "Detail.")) {
				t.Errorf("With %q, a found %s passes", policy.FailOn, name)
			}

			stops := slices.Contains(irreversible, name) || slices.Contains(policy.FailOn, name)
			if got := policy.Fails(NotChecked(name, "orders", "this", Reason{Text: "a reason."})); got != stops {
				t.Errorf("With %q, an unchecked %s fails: %t", policy.FailOn, name, got)
			}
		}
		if policy.Fails(Note("Summary", "Detail.")) {
			t.Errorf("With %q, a note fails", policy.FailOn)
		}
	}
}
