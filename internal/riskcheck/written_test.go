// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// applying is an apply on a cluster that already shows its writes. test/orders has the usual configs in all orders.
type applying struct {
	*ApplyFacts
	t       *testing.T
	cluster *fakeCluster
}

func applyTo(t *testing.T, g given) applying {
	cluster := g.cluster()
	return applying{&ApplyFacts{Start: cluster.facts()}, t, cluster}
}

func passes(*Written) bool { return true }

func (a applying) wrote(c Configs, replaced string) applying {
	a.begins(c, replaced).EndWrite(c.Entity)
	return a
}

func (a applying) judgeTopic(name, change string) []risk.Finding {
	c := setTopic(name, change)
	c.Written = a.writes.addingUpWith(c.Entity)
	return Check(a.t.Context(), a.Recent(), c)
}

func (a applying) judgeDefault(change string) []risk.Finding {
	c := setDefault(change)
	c.Written = a.writes.addingUpWith(c.Entity)
	return slices.DeleteFunc(Check(a.t.Context(), a.Recent(), a.cluster.planned(c)), risk.Finding.IsNote)
}

func TestOverwrittenOrFailedWriteIsNotUndone(t *testing.T) {
	for present, want := range map[string]want{"2592000000": {}, "-1": {harm("data_loss:orders", "unlimited -> 7 days")}} {
		a := applyTo(t, given{topic("orders", "", records(10, 8*day)), defaultHas("log.retention.ms=" + present)})
		a.wrote(setDefault("log.retention.ms=2592000000").Configs, "")
		want.check(t, a.judgeTopic("orders", "retention.ms=604800000"))
	}
}

func TestEachHarmIsComparedByItself(t *testing.T) {
	a := applyTo(t, given{topic("orders", "", records(100, 20*day))})
	a.wrote(setTopic("orders", "retention.ms retention.bytes").Configs, "retention.ms=2592000000 retention.bytes=1000")

	// The time is only below the former one, and the size is only below the present one.
	want{}.check(t, a.judgeTopic("orders", "retention.ms=1209600000 retention.bytes=1000"))
	want{harm("data_loss:orders").without("retention.ms")}.check(t, a.judgeTopic("orders", "retention.ms=1209600000 retention.bytes=999"))
}

func TestIndexIsComparedWithBothSizes(t *testing.T) {
	for former, want := range map[string]want{"2000": {}, "3000": {harm("outage:orders")}} {
		a := applyTo(t, given{topic("orders", "", records(10, day).ofBytes(1_000_000))})
		a.wrote(setTopic("orders", "segment.index.bytes").Configs, "segment.index.bytes="+former)
		want.check(t, a.judgeTopic("orders", "segment.index.bytes=2000"))
	}

	a := applyTo(t, given{topic("orders", "", records(10, day).ofBytes(1_000_000)), defaultHas("log.index.size.max.bytes=1500")})
	a.wrote(setTopic("orders", "segment.index.bytes").Configs, "segment.index.bytes=3000")
	want{}.check(t, a.judgeTopic("orders", "segment.index.bytes=2000"))
}

func TestStopShowsNoSecretOfAnEarlierWrite(t *testing.T) {
	secret := setDefault("log.retention.ms=2592000000").Configs
	secret.Hidden = []string{"log.retention.ms"}
	a := applyTo(t, given{topic("orders", "", records(10, 8*day)), defaultHas("log.retention.ms=2592000000")}).wrote(secret, "")

	want{harm("data_loss:orders").without("days")}.check(t, a.judgeTopic("orders", "retention.ms=86400000"))
}

func TestWriteWaitsForTheVerdictOfOneThatAddsUp(t *testing.T) {
	for _, firstPasses := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			a, verdict, sawFirst := applyTo(t, given{}), make(chan bool), make(chan bool)
			begin := func(c Configs, judge func(*Written) bool) {
				go func() { _ = a.BeginWrite(t.Context(), c, nil, judge) }()
				synctest.Wait()
			}

			begin(setTopic("orders", "retention.ms").Configs, func(*Written) bool { return <-verdict })
			a.wrote(setTopic("events", "retention.ms").Configs, "") // topics do not wait for each other
			begin(setDefault("log.retention.ms=1").Configs, func(earlier *Written) bool {
				sawFirst <- len(earlier.reaching("orders")) > 0
				return true
			})

			interrupted, cancel := context.WithCancel(t.Context())
			cancel()
			if err := a.BeginWrite(interrupted, setBroker(1, "log.retention.ms").Configs, nil, passes); !errors.Is(err, context.Canceled) {
				t.Errorf("An interrupted write got %v", err)
			}

			verdict <- firstPasses
			if got := <-sawFirst; got != firstPasses {
				t.Errorf("The first write passes: %t. It counts for the second: %t", firstPasses, got)
			}
		})
	}
}

// The plan has named the topic for the copy and the default together.
func TestDefaultMinimumDuringAnAcceptedCopy(t *testing.T) {
	for name, c := range map[string]struct {
		moved, accepted string
		want            want
	}{
		"an accepted copy":         {"orders", "outage:orders", want{}},
		"the entry of another":     {"orders", "outage:events", want{harm("outage:broker/default")}},
		"the copy of another tool": {"events", "outage:orders", want{harm("outage:broker/default")}},
	} {
		t.Run(name, func(t *testing.T) {
			a := applyTo(t, given{topic("orders", "", fakePartition{}.on(1, 2)), down(2)})
			a.Start.settings.Policy.Accept = []string{c.accepted}
			a.Start.settings.HasMoved = func(topic string) bool { return topic == c.moved }
			c.want.check(t, a.judgeDefault("min.insync.replicas=2"))
		})
	}
}

func TestReviewedMinimum(t *testing.T) {
	for name, c := range map[string]struct {
		written    string
		isUncapped bool
		accepted   []string
		want       int
	}{
		"raised by the apply":    {written: "min.insync.replicas=3", want: 2},
		"raised by another tool": {written: "log.retention.ms", want: 3},
		"raised by both":         {written: "min.insync.replicas=1", want: 3},
		"an outage":              {written: "min.insync.replicas=3", isUncapped: true, want: 3},
		"an accepted outage":     {written: "min.insync.replicas=3", isUncapped: true, accepted: []string{"outage:orders"}, want: 2},
	} {
		a := applyTo(t, given{topic("orders", ""), defaultHas("min.insync.replicas=3")})
		a.cluster.isUncapped, a.Start.settings.Policy.Accept = c.isUncapped, c.accepted
		a.wrote(setDefault(c.written).Configs, "min.insync.replicas=2")

		if got := a.ReviewedMinimum(t.Context(), "orders", 3); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestResetByAnOperatorIsNotTakenForThatOfARename(t *testing.T) {
	a := applyTo(t, given{topic("orders", "", records(10, 2*day))})
	a.wrote(setTopic("orders", "retention.ms").Configs, "retention.ms=86400000")
	want{}.check(t, a.judgeDefault("log.retention.ms=86400000"))

	a.wrote(setTopic("orders", "retention.ms=86400000").Configs, "")
	want{harm("data_loss:orders")}.check(t, a.judgeDefault("log.retention.ms=86400000"))
}
