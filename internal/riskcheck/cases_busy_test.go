// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"testing"
	"testing/synctest"
	"time"
)

// The topic has one record for each second of two hours, and gets more while the plan runs.
func TestGroupKeepsUpAsWhenItsOffsetsWereRead(t *testing.T) {
	const past = 7200
	steady := func(seconds int) fact {
		var p fakePartition
		for age := seconds; age > 0; age-- {
			p.ages = append(p.ages, time.Duration(age)*time.Second)
		}
		return topic("orders", "", p)
	}
	behind := func(seconds int64) fakeGroup { return consumer("app", "orders").at("orders", past-seconds) }

	for name, c := range map[string]struct {
		group fakeGroup
		want  string
	}{
		"up to date":         {behind(0), "data_loss:orders"},
		"two minutes behind": {behind(120), "data_loss:orders"},
		"a second more":      {behind(121), "unread_data_loss:orders"},
		"without members":    {behind(5).stopped(), "unread_data_loss:orders"},
		"with assign()":      {behind(5).stopped().ofType(""), "unread_data_loss:orders"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, seconds := range []int{0, 1, 29, 135, 1200} {
				synctest.Test(t, func(t *testing.T) {
					cluster := given{groups(c.group)}.cluster()
					facts := cluster.facts()
					facts.Groups(t.Context())

					synctest.Sleep(time.Duration(seconds) * time.Second)
					steady(past + seconds)(cluster)
					want{harm(c.want)}.check(t, Check(t.Context(), facts, setTopic("orders", "cleanup.policy=compact")))
				})
			}
		})
	}
}

func TestRecordAtTheCutOffIsRecentAfterASlowReading(t *testing.T) {
	slow := func(c *fakeCluster) { c.delay = time.Minute }
	lastAt := func(age time.Duration) given {
		return given{topic("orders", "", records(10, age).ofBytes(200_000)), acls("Allow app Write Topic orders"), slow}
	}
	removal, limit := removeACL("Allow app Write Topic orders"), setTopic("orders", "max.message.bytes=102400")

	for name, s := range map[string]scenario{
		"an ACL":                 {given: lastAt(time.Hour), change: removal, want: want{harm("outage:orders")}},
		"a size limit":           {given: lastAt(time.Hour), change: limit, want: want{harm("outage:orders")}},
		"an ACL, and idle":       {given: lastAt(time.Hour + time.Millisecond), change: removal},
		"a size limit, and idle": {given: lastAt(time.Hour + time.Millisecond), change: limit, want: want{note("may reject")}},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := s.given.cluster()
			s.want.check(t, Check(t.Context(), cluster.facts(), s.change))
		})
	}
}
