// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestAssumedChangeCountsButIsNotJudged(t *testing.T) {
	cluster := given{topic("orders", "cleanup.policy=compact retention.ms=-1", records(10, 2*day))}.cluster()
	after := func(assumed, change string) *TopicConfigs {
		c := setTopic("orders", change)
		c.Assumed = setTopic("orders", assumed).Change
		return c
	}

	want{}.check(t, Check(t.Context(), cluster.facts(), after("flush.ms=1", "retention.ms=86400000")))
	want{harm("data_loss:orders")}.check(t, Check(t.Context(), cluster.facts(), after("cleanup.policy=delete", "retention.ms=86400000")))
	want{}.check(t, Check(t.Context(), cluster.facts(), after("cleanup.policy=delete retention.ms=1000", "retention.ms=86400000")))
}

func TestDefaultIsNoRiskForACreatedTopic(t *testing.T) {
	cluster := given{topic("old", "", records(10, 2*day)), topic("new", "", records(10, 2*day))}.cluster()
	cluster.settings.HasCreated = func(_ context.Context, topic string) bool { return topic == "new" }

	want{harm("data_loss:old")}.check(t, Check(t.Context(), cluster.facts(), cluster.planned(setDefault("log.retention.ms=86400000"))))
}

func TestWritesShareFactsForAShortTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		facts := &ApplyFacts{Start: given{}.cluster().facts()}
		first := facts.Recent()
		if facts.Recent() != first {
			t.Error("Two writes at the same time do not share their facts")
		}

		<-time.After(maxFactAge)
		second := facts.Recent()
		facts.Expire()
		if second == first || facts.Recent() == second {
			t.Error("A write gets stale facts")
		}
		if second.changes != first.changes {
			t.Error("Writes in progress no longer add up")
		}
	})
}
