// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "testing"

const confluentTiering = "confluent.tier.enable=true"

// Each topic has 10 records, of which the brokers report 1,000 bytes.
func TestSizeLimitWithOnlyLocalSizes(t *testing.T) {
	limit := func(bytes string) Change { return setTopic("orders", "retention.bytes="+bytes) }
	own := given{topic("orders", confluentTiering+" max.message.bytes=1000", records(10, day))}
	inherited := given{topic("orders", "", records(10, day)), filesHave(confluentTiering)}
	stop := want{unchecked("unread_data_loss:orders", "only the local size", "tools of your platform")}
	underAnotherName := given{topic("orders", "", records(10, day)), func(c *fakeCluster) { c.onlyOfTopics = values(confluentTiering) }}

	// A retention of two days deletes the first two records.
	aged := given{topic("orders", confluentTiering, records(2, 3*day).then(8, day/2))}
	withAge := func(bytes string) Change { return setTopic("orders", "retention.ms=172800000 retention.bytes="+bytes) }
	lossByAge := harm("data_loss:orders", "up to 2 records")

	scenarios{
		"the topic turns tiering on":       {given: own, change: limit("5000"), want: stop},
		"the brokers turn it on":           {given: inherited, change: limit("5000"), want: stop},
		"a default of the cluster":         {given: inherited, change: setDefault("log.retention.bytes=5000"), want: stop},
		"a plan with a generous limit":     {given: own, change: limit("10000"), want: stop},
		"brokers have another name for it": {given: underAnotherName, change: setDefault("log.retention.bytes=5000"), want: stop},

		"beside a loss by age": {given: aged, change: withAge("5000"), want: want{lossByAge, stop[0]}},
		"beside unread records": {
			given:  aged.and(groups(consumer("app").stopped().at("orders", 1))),
			change: withAge("5000"), want: want{harm("unread_data_loss:orders", "has not read 1 of them"), stop[0]},
		},
		"beside compaction": {
			given: own, change: setTopic("orders", "cleanup.policy=compact,delete retention.bytes=5000"), want: want{harm("data_loss:orders"), stop[0]},
		},
		"beside a default's loss by age": {
			given: aged, change: setDefault("log.retention.ms=172800000 log.retention.bytes=5000"), want: want{lossByAge, stop[0]},
		},
		"a proved loss beside one by age": {given: aged, change: withAge("700"), want: want{harm("data_loss:orders", "up to 3 records")}},
		"an apply with a loss by age":     {given: aged.and(beforeWrite), change: withAge("5000"), want: want{lossByAge}},

		"an apply with records that are new": {given: own.and(beforeWrite), change: limit("5000")},
		"an apply with a proved loss":        {given: own.and(beforeWrite), change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records")}},

		"the local size proves a loss": {given: own, change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records")}},
		"the records are larger than the topic accepts now": {
			given:  given{topic("orders", confluentTiering+" max.message.bytes=70", records(10, day))},
			change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records")},
		},
		"no records":       {given: given{topic("orders", confluentTiering)}, change: limit("5000")},
		"tiering is off":   {given: given{topic("orders", "confluent.tier.enable=false", records(10, day))}, change: limit("5000")},
		"a higher limit":   {given: given{topic("orders", confluentTiering+" retention.bytes=2000", records(10, day))}, change: limit("5000")},
		"a limit of age":   {given: own, change: setTopic("orders", "retention.ms=518400000")},
		"a move that fits": {given: given{ordersOn23(confluentTiering), brokerHas(1, "log.retention.bytes=5000")}, change: away(1, 2)},
		"a move that loses records by age": {
			given:  given{ordersOn23(confluentTiering), brokerHas(1, oneDay+" log.retention.bytes=5000")},
			change: away(1, 2), want: want{harm("data_loss:orders", "20 records")},
		},
		"a move that loses records": {
			given:  given{ordersOn23(confluentTiering), brokerHas(1, "log.retention.bytes=1000")},
			change: away(1, 2), want: want{harm("data_loss:orders", "10 records")},
		},
	}.checkRisks(t)
}

func TestResetWithOnlyLocalSizesDoesNotPromiseThatRecordsStay(t *testing.T) {
	cluster := given{topic("orders", confluentTiering+" retention.bytes=-1", records(10, day)), filesHave("log.retention.bytes=5000")}.cluster()

	want{
		harm("overwrite:orders", "will delete the stored records").without("no record now"),
		unchecked("unread_data_loss:orders", "only the local size"),
	}.check(t, Check(t.Context(), cluster.facts(), cluster.planned(setTopic("orders", "retention.bytes"))))
}
