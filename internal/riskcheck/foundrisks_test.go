// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// foundBesideUnreadCases have a topic with one use that was read, and one that was not.
func foundBesideUnreadCases(isLogin bool) cases {
	const all, read, write = "Allow app All Topic orders", "Allow app Read Topic orders", "Allow app Write Topic orders"
	base := given{logins("app 512"), acls("Allow app Read Group app"), denied(readGroups)}
	busy, idle := topic("orders", "", records(1, time.Minute)), topic("orders", "", records(1, day))

	deleteAll, deleteWrite := Change(removeACL(all)), Change(&ACL{Before: acl(write), After: acl("Deny app Read Topic orders")})
	if isLogin {
		deleteAll, deleteWrite = deleteLogin("app 512"), deleteLogin("app 512")
	}
	producers, notChecked := want{harm("outage:orders", "Producers")}, want{unchecked("outage:orders", reasonFor(readGroups))}

	return cases{
		harm: scenarios{
			"hidden groups, and one ACL of a producer":  {given: base.and(acls(all), busy), change: deleteAll, want: producers},
			"hidden groups, and two ACLs of a producer": {given: base.and(acls(read, write), busy), change: deleteWrite, want: producers},
			"hidden records, and a consumer": {
				given:  given{logins("app 512"), acls(all, "Allow app Read Group app"), busy, denied(readWrites), groups(consumer("app", "orders"))},
				change: deleteAll, want: want{harm("outage:orders", `Group "app"`)},
			},
		},
		unread: scenarios{
			"groups, and no producer": {given: base.and(acls(all), idle), change: deleteAll, want: notChecked},
			"groups and records":      {given: base.and(acls(all), busy, denied(readWrites)), change: deleteAll, want: notChecked},
			"groups, and a producer that may be another user": {
				given: base.and(acls(all, "Allow green Write Topic orders"), busy), change: deleteAll, want: notChecked,
			},
		},
	}
}

func TestFoundOutageIsTheSameInEveryOrder(t *testing.T) {
	const app, green = "Allow app All Topic orders", "Allow green Write Topic orders"
	cluster := given{
		logins("app 512", "green 512"), acls(app, green, "Allow app Read Group app", "Allow app Read Topic events"),
		topic("orders", "", records(1, time.Minute)), topic("events", "", records(1, time.Minute)), denied(readGroups),
	}.and(func(c *fakeCluster) { c.settings.IsOnePlan = func() bool { return true } }).cluster()

	for name, changes := range map[string][]Change{
		"ACLs":   {removeACL(app), removeACL(green), removeACL("Allow app Read Group app")},
		"logins": {deleteLogin("app 512"), deleteLogin("green 512"), Credentials{}},
	} {
		for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
			var stops []string
			facts := cluster.facts()
			for _, i := range order {
				for _, finding := range Check(t.Context(), facts, changes[i]) {
					if (risk.Policy{}).Fails(finding) {
						stops = append(stops, finding.ID())
					}
				}
			}
			if !slices.Equal(stops, []string{"outage:orders"}) {
				t.Errorf("With the %s in the order %v, the plan stops for %q", name, order, stops)
			}
		}
	}
}
