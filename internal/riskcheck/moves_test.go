// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// judgeMoves returns the risks of moves, which begin if they have none.
func (a applying) judgeMoves(m *Moves) (findings []risk.Finding) {
	err := a.BeginMoves(a.t.Context(), m, func() bool {
		findings = Check(a.t.Context(), a.Recent(), m)
		return len(findings) == 0
	})
	if err != nil {
		a.t.Fatal(err)
	}
	return findings
}

// moved records moves that the plan has shown.
func (a applying) moved(m *Moves) applying {
	if err := a.BeginMoves(a.t.Context(), m, func() bool { return true }); err != nil {
		a.t.Fatal(err)
	}
	return a
}

func TestMoveDoesNotStopForTheRaiseOfItsLeader(t *testing.T) {
	raised := given{topic("orders", "", records(20, 10*day).on(2, 3)), brokerHas(2, oneMonth)}

	want{}.check(t, applyTo(t, raised).wrote(setBroker(2, oneMonth).Configs, "").judgeMoves(away(1, 2)))
	want{harm("data_loss:orders", "30 days -> 7 days")}.check(t, applyTo(t, raised).judgeMoves(away(1, 2)))
}

func TestRepairInProgressDoesNotProtectAMove(t *testing.T) {
	repaired, repair := given{ordersOn23(""), brokerHas(1, oneWeek)}, setBroker(1, oneWeek).Configs

	want{harm("data_loss:orders", "if Kafka rejects")}.check(t, applyTo(t, repaired).begins(repair, oneDay).judgeMoves(away(1, 2)))
	want{}.check(t, applyTo(t, repaired).wrote(repair, oneDay).judgeMoves(away(1, 2)))
}

func TestSecondMoveIsComparedWithBothLeaders(t *testing.T) {
	for target, want := range map[string]want{oneWeek: {}, oneDay: {harm("data_loss:orders", "30 days -> 1 day")}} {
		a := applyTo(t, given{topic("orders", "", records(20, 10*day).on(1)), brokerHas(1, oneMonth), brokerHas(3, target)})
		want.check(t, a.moved(move([]int32{2}, 1)).judgeMoves(move([]int32{1}, 3)))
	}
}

func TestWriteAfterAMoveIsComparedWithTheFormerLeader(t *testing.T) {
	old := records(20, 10*day).on(1)
	generous := given{topic("orders", "", old), brokerHas(1, oneMonth)}
	after := func(g given) applying { return applyTo(t, g).moved(move([]int32{2}, 1)) }

	want{}.check(t, after(generous).judgeTopic("orders", "retention.ms=604800000"))
	want{harm("data_loss:orders", "30 days -> 1 day").without("choose another")}.check(t, after(generous).judgeTopic("orders", "retention.ms=86400000"))

	// The second partition has had the longer retention before.
	both := generous.and(topic("orders", "", old, records(5, 10*day).on(1)))
	want{harm("data_loss:orders", "5 records")}.check(t, after(both).judgeTopic("orders", "retention.ms=604800000"))
}

func TestLimitAfterAMoveIsComparedWithTheFormerLeader(t *testing.T) {
	for _, limit := range []string{"100000", "1000"} {
		g := given{topic("orders", "", records(20, time.Second).on(1).ofBytes(300_000)), brokerHas(2, "message.max.bytes="+limit)}

		want{}.check(t, applyTo(t, g).moved(move([]int32{2}, 1)).judgeTopic("orders", "max.message.bytes="+limit))
		want{harm("outage:orders")}.check(t, applyTo(t, g).judgeTopic("orders", "max.message.bytes="+limit))
	}
}

func TestWriteMeetsAMoveThatBrokersDoNotShowYet(t *testing.T) {
	g := given{ordersOn23("retention.ms=604800000"), brokerHas(1, oneDay)}

	want{harm("data_loss:orders", "broker 1")}.check(t, applyTo(t, g).moved(away(1, 2)).judgeTopic("orders", "retention.ms"))
	want{}.check(t, applyTo(t, g).judgeTopic("orders", "retention.ms"))
}

func TestStoppedMoveCountsForNoWrite(t *testing.T) {
	a := applyTo(t, given{ordersOn23(""), brokerHas(1, "log.retention.ms=172800000")})

	want{harm("data_loss:orders")}.check(t, a.judgeMoves(away(1, 2)))
	if moves := a.writes.all.moves; len(moves) > 0 {
		t.Errorf("The record has %v", moves)
	}
}

func TestManyHarmedTopicsShareASummary(t *testing.T) {
	for _, configs := range []string{oneDay, "message.max.bytes=1000"} {
		expectSharedSummary(t, given{brokerHas(1, configs)})
	}
}

// expectSharedSummary moves 500 topics to broker 1.
func expectSharedSummary(t *testing.T, g given) {
	t.Helper()
	moves := &Moves{ByTopic: map[string][]risk.Move{}}
	for i := range 500 {
		name := fmt.Sprint("topic-", i)
		g, moves.ByTopic[name] = g.and(topic(name, "", records(1, 3*day).on(2))), risk.MovesOf(0, 2, []int32{2}, []int32{1}, []int32{2})
	}

	var summaries []string
	for _, f := range Check(t.Context(), g.cluster().facts(), moves) {
		summaries = append(summaries, f.Summary)
	}
	if risks := len(summaries); risks != 500 || len(slices.Compact(summaries)) != 6 {
		t.Errorf("%d risks have the summaries %q", risks, slices.Compact(summaries))
	}
}

// The move has begun with all replicas in sync, and broker 3 has stopped since.
func TestWriteAfterAMoveCountsThePresentReplicasInSync(t *testing.T) {
	for name, differs := range map[string]fact{"unequal brokers": brokerHas(1, oneMonth), "few rights": denied(readBrokerConfigs)} {
		t.Run(name, func(t *testing.T) {
			a := applyTo(t, given{topic("orders", ""), differs, down(3)}).moved(move([]int32{2, 1, 3}, 1, 2, 3))
			want{harm("outage:orders", "(2 in sync)")}.check(t, a.judgeTopic("orders", "min.insync.replicas=3"))
		})
	}

	a := applyTo(t, given{topic("orders", ""), brokerHas(1, oneMonth), down(3)}).moved(move([]int32{2, 1, 3}, 1, 2, 3))
	want{harm("outage:broker/default", "(2 in sync)")}.check(t, a.judgeDefault("min.insync.replicas=3"))
}

// hanging is a cluster whose broker 2 takes a timeout to fail.
type hanging struct {
	*fakeCluster
	timeouts atomic.Int32
}

func (h *hanging) DescribeConfigs(ctx context.Context, entities []kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	if options.At == nil || *options.At != 2 {
		return h.fakeCluster.DescribeConfigs(ctx, entities, options)
	}

	h.timeouts.Add(1)
	<-time.After(kafkaapi.DefaultRequestTimeout)
	return []kafkaapi.EntityConfigs{{Entity: entities[0], Err: kafkaapi.ErrBrokerUnavailable}}
}

func TestMovesOfAnApplyWaitOnceForABrokerThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := applyTo(t, given{ordersOn23("")})
		cluster := &hanging{fakeCluster: a.cluster}
		a.Start.kafka = cluster

		for round := range int32(2) {
			for range 3 {
				want{note("Plan passes without")}.check(t, a.judgeMoves(away(3, 2)))
			}
			if got := cluster.timeouts.Load(); got != round+1 {
				t.Errorf("%d timeouts in %d rounds", got, round+1)
			}
			a.AskSilentBrokers()
			a.Expire()
		}
	})
}

// The plan has reported the value under the ID of its resource, and the entry for that must cover the move.
func TestMoveToALimitOfTheSameApplyHasTheIDOfThatResource(t *testing.T) {
	const tiny = "message.max.bytes=1000"
	a := applyTo(t, given{ordersOn23(""), brokerHas(1, tiny)}).wrote(setBroker(1, tiny).Configs, "")
	want{harm("outage:broker/1", "16 KiB")}.check(t, a.judgeMoves(away(1, 2)))

	a = applyTo(t, given{ordersOn23(""), brokerHas(2, smallLimit), defaultHas(tiny)}).wrote(setDefault(tiny).Configs, "")
	want{harm("outage:broker/default", "16 KiB")}.check(t, a.judgeMoves(away(1, 2)))
}
