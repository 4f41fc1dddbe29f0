// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// begins is wrote for a write that stays in progress.
func (a applying) begins(c Configs, replaced string) applying {
	if err := a.BeginWrite(a.t.Context(), c, values(replaced), passes); err != nil {
		a.t.Fatal(err)
	}
	return a
}

func TestWriteInProgressProtectsNothing(t *testing.T) {
	const month = "retention.ms=2592000000"
	orders, raise := given{topic("orders", month, records(10, 20*day))}, setDefault("log."+month).Configs
	loss := want{harm("data_loss:orders", "30 days -> 7 days", "if Kafka rejects a write")}

	loss.check(t, applyTo(t, orders).begins(raise, "").judgeTopic("orders", "retention.ms"))

	shown := orders.and(defaultHas("log." + month))
	loss.check(t, applyTo(t, shown).begins(raise, "").judgeTopic("orders", "retention.ms"))
	want{}.check(t, applyTo(t, shown).wrote(raise, "").judgeTopic("orders", "retention.ms"))
}

func TestHarmOfBothOutcomesIsReportedOnce(t *testing.T) {
	a := applyTo(t, given{topic("orders", "", records(10, 2*day))}).begins(setDefault("log.retention.ms=2592000000").Configs, "")
	want{harm("data_loss:orders").without("if Kafka rejects")}.check(t, a.judgeTopic("orders", "retention.ms=86400000"))
}

// The destroy of a renamed resource has reset a short retention. Whatever becomes of the create, the topic had it before.
func TestFailedCreateKeepsTheValuesBeforeTheApply(t *testing.T) {
	const short = "retention.ms=86400000"
	a := applyTo(t, given{topic("orders", "", records(10, 2*day))})
	a.wrote(setTopic("orders", "retention.ms").Configs, short).begins(setTopic("orders", short).Configs, "")
	want{}.check(t, a.judgeDefault("log."+short))

	a.DropWrite(kafkaapi.Topic("orders"))
	want{}.check(t, a.judgeDefault("log."+short))
}

func TestCopyIsJudgedWithAnApprovedMinimumInProgress(t *testing.T) {
	for _, raise := range []Configs{setTopic("orders", "min.insync.replicas=3").Configs, setDefault("min.insync.replicas=3").Configs} {
		a := applyTo(t, given{topic("orders", "")}).begins(raise, "")
		want{harm("outage:orders", "will fail during the copy")}.check(t, Check(t.Context(), a.Recent(), a.cluster.planned(copyOf(2))))
	}
}

// A broker that hangs would otherwise cost its timeout once for each outcome.
func TestOutcomesShareTheirReadings(t *testing.T) {
	marked := records(10, 2*day).then(1, time.Second).ofBytes(60_000)
	marked.endsWithMarker = true
	g := given{topic("orders", "", marked), groups(consumer("app", "orders").at("orders", 10))}

	for _, change := range []string{"retention.ms=1", "retention.ms=86400000", "max.message.bytes=100000"} {
		alone := applyTo(t, g)
		beside := applyTo(t, g).begins(setDefault("log.roll.ms=86400000").Configs, "").begins(setBroker(1, "log.roll.ms=86400000").Configs, "")
		alone.judgeTopic("orders", change)
		beside.judgeTopic("orders", change)

		for _, r := range []request{readOffsets, readOffsetsByTime, readPartitions, readProducers} {
			if once, now := alone.cluster.count(r), beside.cluster.count(r); now != once {
				t.Errorf("%s: %d readings of the %s beside two writes in progress, and %d without them", change, now, r, once)
			}
		}
	}
}
