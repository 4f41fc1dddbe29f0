// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"strings"
	"testing"
)

type offsets = map[int32]int64

func TestFiveWorstGroupsAreNamed(t *testing.T) {
	records := Records{Partitions: []Partition{{Start: 10, End: 20, Recent: -1}, {ID: 1, End: 100, Recent: -1}}}
	for i := range int64(7) {
		records.Groups = append(records.Groups, Group{Name: fmt.Sprint("g", i), Members: -1, Committed: offsets{0: 20 - 2*i}})
	}

	lines := strings.Split(LossByDeletion("orders", "Reason.").Findings(records)[0].Detail, "\n")[1:]
	if len(lines) != 6 || lines[0] != `Group "g5" has not read 110 of them.` || !strings.Contains(lines[5], "2 more groups") {
		t.Errorf("got %q", lines)
	}
}

func TestWhichRecordsAreUnread(t *testing.T) {
	for name, c := range map[string]struct {
		group Group
		risk  Name
		says  string
	}{
		"keeps up":            {Group{Members: 1, Committed: offsets{0: 90, 1: 95}}, DataLoss, "All records"},
		"has just stopped":    {Group{Committed: offsets{0: 90, 1: 95}}, UnreadDataLoss, "abandoned, delete it"},
		"is minutes behind":   {Group{Members: 1, Committed: offsets{0: 79, 1: 100}}, UnreadDataLoss, "has not read 21"},
		"is far behind":       {Group{Members: 1, Committed: offsets{0: 100, 1: 10}}, UnreadDataLoss, "has not read 90"},
		"reads other topics":  {Group{Members: 1, ReadsOthers: true, Committed: offsets{0: 90, 1: 100}}, UnreadDataLoss, "no longer read"},
		"commits nothing":     {Group{Members: 1}, UnreadDataLoss, "may be deleted"},
		"picks one partition": {Group{PicksPartitions: true, Committed: offsets{0: 100}}, DataLoss, "no offset for partitions [1]"},
		"lags in its pick":    {Group{PicksPartitions: true, Committed: offsets{0: 60}}, UnreadDataLoss, "has not read 40"},
		"had all partitions":  {Group{Committed: offsets{0: 100}}, UnreadDataLoss, "has not read 100"},
	} {
		t.Run(name, func(t *testing.T) {
			records := Records{Partitions: []Partition{{End: 100, Recent: 80}, {ID: 1, End: 100}}, Groups: []Group{c.group}}
			expectLoss(t, LossByDeletion("orders", "Reason.").Findings(records), c.risk, c.says)
		})
	}
}

// Kafka deletes a group without members even while consumers with assign() commit to it.
func TestAdviceToDeleteNamesOnlyGroupsThatHaveHadMembers(t *testing.T) {
	const inUse = "It has never had members, so it may be in use, for example with assign()."
	stopped := func(name string, next int64) Group { return Group{Name: name, Committed: offsets{0: next}} }
	job := Group{Name: "job", PicksPartitions: true, Committed: offsets{0: 10}}
	running := Group{Name: "app", Members: 1, Committed: offsets{0: 10}}

	for name, c := range map[string]struct {
		groups   []Group
		advised  string
		hasInUse bool
	}{
		"never had members":  {[]Group{job}, "", true},
		"has members":        {[]Group{running}, "", false},
		"has stopped":        {[]Group{stopped("old", 10)}, `group "old"`, false},
		"one of each":        {[]Group{running, job, stopped("old", 10)}, `group "old"`, true},
		"stopped at the end": {[]Group{job, stopped("old", 100)}, "", true},
		"two have stopped":   {[]Group{job, stopped("a", 20), stopped("b", 10)}, `one of the groups "b", "a"`, true},
		"too many to name": {
			[]Group{job, stopped("a", 16), stopped("b", 15), stopped("c", 14), stopped("d", 13), stopped("e", 12), stopped("f", 11)},
			`one of the groups "f", "e", "d", "c", "b"`, true,
		},
	} {
		for when, found := range map[string][]Finding{
			"now":  LossByDeletion("orders", "Reason.").Findings(Records{Partitions: []Partition{{End: 100, Recent: -1}}, Groups: c.groups}),
			"soon": lossOf(nil, Values{retentionMs: "7200000"}).Findings(Records{Partitions: []Partition{{End: 100, KeptSoon: 50, Recent: -1}}, Groups: c.groups}),
		} {
			if when == "soon" && name == "has members" { // only a stopped group counts in advance
				continue
			}
			t.Run(name+", "+when, func(t *testing.T) {
				expectLoss(t, found, UnreadDataLoss)
				detail := found[0].Detail
				if c.advised == "" && strings.Contains(detail, "delete it") ||
					c.advised != "" && !strings.HasSuffix(detail, "\nIf "+c.advised+" is abandoned, delete it and plan again.") {
					t.Errorf("The advice must name only %q: %s", c.advised, detail)
				}
				if strings.Contains(detail, inUse) != c.hasInUse {
					t.Errorf("A group may be in use: %t, but the error is %s", c.hasInUse, detail)
				}
			})
		}
	}
}

func TestMarkersAreNoRecords(t *testing.T) {
	loss := LossByDeletion("orders", "Reason.")
	records := Records{Partitions: []Partition{{End: 10}}, Groups: []Group{{Committed: offsets{0: 9}}}}
	expectLoss(t, loss.Findings(records), UnreadDataLoss, "will be deleted", "has not read 1 of them")

	records.MarkersNotRead = true
	expectLoss(t, loss.Findings(records), UnreadDataLoss, "may be deleted", "needs READ on the topic")

	records.MarkersNotRead, records.Partitions[0].EndsWithMarker = false, true
	expectLoss(t, loss.Findings(records), DataLoss)
}

func TestShortRetentionAheadOfAGroup(t *testing.T) {
	loss := lossOf(nil, Values{retentionMs: "7200000"})
	if ms, ok := loss.MaxAgeSoon(); ms != 3_600_000 || !ok {
		t.Errorf("Records of %d ms reach the retention in an hour", ms)
	}

	for name, c := range map[string]struct {
		kept, keptSoon int64
		group          Group
		risk           Name
		says           string
	}{
		"stopped":               {0, 500, Group{Committed: offsets{0: 10}}, UnreadDataLoss, "no record now, and up to 500 records within 1 hour"},
		"stopped, after a loss": {5, 500, Group{Committed: offsets{0: 10}}, UnreadDataLoss, "up to 5 records now, and up to 500"},
		"stopped, with time":    {0, 500, Group{Committed: offsets{0: 500}}, "", ""},
		"stopped at the end":    {0, -1, Group{Committed: offsets{0: 1000}}, "", ""},
		"perhaps at a marker":   {0, -1, Group{Committed: offsets{0: 999}}, "", ""},
		"running":               {0, -1, Group{Members: 1, Committed: offsets{0: 10}}, "", ""},
		"without commits":       {0, -1, Group{Members: 1}, "", ""},
		"running, and too late": {950, -1, Group{Members: 1, Committed: offsets{0: 900}}, UnreadDataLoss, "has not read 50"},
	} {
		t.Run(name, func(t *testing.T) {
			partition := Partition{Kept: c.kept, KeptSoon: c.keptSoon, End: 1000, Bytes: -1}
			records := Records{Partitions: []Partition{partition}, Groups: []Group{c.group}, MarkersNotRead: true}
			expectLoss(t, loss.Findings(records), c.risk, c.says)
		})
	}
}
