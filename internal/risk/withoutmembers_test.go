// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestGroupWithoutMembersRunsIfItHasReadARecentRecord(t *testing.T) {
	recent := Writes{Partitions: []PartitionWrites{{End: 9}, {ID: 1, End: 9, FirstRecent: Stamp{Offset: 5, Time: time.Now()}}}}

	for name, c := range map[string]struct {
		committed map[int32]int64
		writes    Writes
		// says is empty if there is no use.
		says string
	}{
		"after the record":   {map[int32]int64{1: 6}, recent, "from the last hour"},
		"at the record":      {map[int32]int64{1: 5}, recent, ""},
		"a quiet partition":  {map[int32]int64{0: 9}, recent, ""},
		"records are hidden": {map[int32]int64{1: 6}, Writes{NotRead: Reason{Text: "no permission."}}, "no permission."},
	} {
		use, isSeen := ReadWithoutMembers("enricher", "clicks", c.committed, c.writes)
		if isSeen != (c.says != "") || !strings.Contains(use.Seen, c.says) || !strings.Contains(use.Seen, `"enricher"`) {
			t.Errorf("%s: got %t, %q", name, isSeen, use.Seen)
		}
	}
}

func factsWith(unprotected Unprotected, texts ...string) ACLFacts {
	var acls []ACL
	for _, text := range texts {
		acls = append(acls, entry(text))
	}
	return ACLFacts{Authorizer: NewAuthorizer(acls, Self{}), Unprotected: unprotected}
}

func TestEachGroupWithoutMembersIsNamedOnceBesideOneOutage(t *testing.T) {
	const topic, groups = "Allow app Read Topic orders", "Allow app Read Group job-+"
	facts := factsWith(Closed, topic, groups)
	uses := []Use{{Topic: "orders", Group: "job-billing", Seen: "It has members."}}
	for _, group := range []string{"job-flink", "job-spark", "of-another"} {
		uses = append(uses, Use{Topic: "orders", Group: group, HasNoMembers: true, IsDoubtful: true, Seen: group})
	}

	plan := func(texts ...string) []Finding {
		return planOf(facts, texts, func(change ACLChange, changes *ACLChanges) []Finding {
			return changes.WithoutRepeated(change, facts.Outages(facts.Threats(change, changes)[0], uses, changes))
		})
	}

	for _, got := range [][]Finding{plan("-"+topic, "-"+groups), plan("-"+groups, "-"+topic)} {
		if text := fmt.Sprint(got); verdicts(got) != "outage:orders note note" || !strings.Contains(text, "job-flink") || !strings.Contains(text, "job-spark") {
			t.Errorf("got %v", got)
		}
	}
	if got := verdicts(plan("!"+topic, "-"+groups)); strings.Count(got, "outage:orders") != 2 {
		t.Errorf("Terraform drops the warnings of a replacement, and the next change has only %q", got)
	}
}

func TestWhoMayJoinAGroup(t *testing.T) {
	billing := Use{Group: "billing", Hosts: []string{"10.0.0.5"}}

	for name, c := range map[string]struct {
		facts ACLFacts
		use   Use
		want  bool
	}{
		"its own ACL":     {factsWith(Closed, "Allow app Read Group bill+"), billing, true},
		"another's ACL":   {factsWith(Open, "Allow two Read Group billing"), billing, false},
		"denied":          {factsWith(Closed, "Allow app Read Group *", "Deny app Read Group billing"), billing, false},
		"another host":    {factsWith(Closed, "Allow app Read Group billing 10.0.0.9"), billing, false},
		"an unknown host": {factsWith(Closed, "Allow app Read Group billing 10.0.0.9"), Use{Group: "billing"}, true},
		"no ACL":          {factsWith(Closed), billing, false},
		"it may be open":  {factsWith(MaybeOpen), billing, true},
	} {
		if got := c.facts.MayJoin("User:app", c.use); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
