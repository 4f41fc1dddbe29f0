// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func brokerCases() map[string]cases {
	return map[string]cases{
		"the records that a default deletes":     merged(defaultLossCases(), inheritedCompactionCases()),
		"a default with the configs of topics":   defaultWithTopicCases(),
		"several changes of min.insync.replicas": severalMinimumCases(),
		"the values of a broker's configs":       brokerValueCases(),
		"default limits on records":              defaultLimitCases(),
		"the default size of indexes":            defaultIndexCases(),
		"a default on Kafka up to 2.4.0":         oldKafkaCases(),
		"a retention in hours":                   hoursCases(),
		"removed configs that come back":         returningCases(),
	}
}

func defaultLossCases() cases {
	const oneDay = "log.retention.ms=86400000"
	old := records(10, 2*day).on(1, 2)
	orders := given{topic("orders", "", old)}

	return cases{
		harm: scenarios{
			"topics that inherit it": {
				given:  orders.and(topic("audit", "retention.ms=-1", old), topic("bills", "", old)),
				change: setDefault(oneDay), want: want{harm("data_loss:bills"), harm("data_loss:orders")},
			},
			"a broker with a replica": {given: orders, change: setBroker(2, oneDay), want: want{harm("data_loss:orders", "(broker 2)")}},
			"unclean elections that the controller ignores": {
				given:  given{topic("orders", "", records(1, 0).on(3)), down(3), func(c *fakeCluster) { c.configDialect.IgnoresUnclean = true }},
				change: setDefault("unclean.leader.election.enable=true"), want: want{harm("unread_data_loss:orders", "before Kafka 3.9")},
			},
			"a reset uncovers the file": {
				given: orders.and(defaultHas("log.retention.ms=-1"), filesHave(oneDay)), change: setDefault("log.retention.ms"), want: want{harm("data_loss:orders")},
			},
			"the plan also resets the topic": {
				given: given{topic("orders", "retention.ms=604800000", old)}, earlier: []Change{setTopic("orders", "retention.ms")},
				change: setDefault(oneDay), want: want{harm("data_loss:orders", "the topic's configs")},
			},
		},
		beside: scenarios{
			"a broker without a replica": {given: orders, change: setBroker(3, oneDay)},
			"a longer retention":         {given: orders, change: setDefault("log.retention.ms=-1"), unsent: []request{readTopicNames}},
			"the name that topics have":  {given: orders, change: setDefault("retention.ms=1")},
			"a topic is being deleted":   {given: orders.and(failing(readTopicConfigs, kafkaapi.ErrUnknownTopic)), change: setDefault(oneDay)},
			"another config, unread":     {change: unreadDefault("message.max.bytes=1")},
		},
		unread: scenarios{
			"brokers":                        {change: unreadDefault(oneDay), want: want{unchecked("unread_data_loss:broker/default", reasonFor(readBrokerConfigs))}},
			"a hidden topic":                 {given: orders.and(hidden("orders")), change: setBroker(1, oneDay), want: want{unchecked("unread_data_loss:broker/1", reasonFor("orders"))}},
			"the value of a config provider": {given: orders, change: setDefault("log.retention.ms=${env:AGE}"), want: want{unchecked("data_loss:orders", "unknown")}},
		},
	}
}

// defaultWithTopicCases have a batch limit and a segment size that each fit the present value of the other.
func defaultWithTopicCases() cases {
	compacted := func(replicas ...int32) given {
		return given{topic("orders", "cleanup.policy=compact", fakePartition{}.on(replicas...))}
	}
	segments := func() []Change { return []Change{setTopic("orders", "segment.bytes=2000000")} }
	const batches = "message.max.bytes=3000000"

	return cases{
		harm: scenarios{
			"batches above the planned segments": {
				given: compacted(1, 2), earlier: segments(), change: setBroker(2, batches), want: want{note("broker 2 and the topic's configs")},
			},
		},
		beside: scenarios{
			"the broker has no replica": {given: compacted(1, 3), earlier: segments(), change: setBroker(2, batches)},
			"the topic does not change": {given: compacted(1, 2), change: setBroker(2, batches), unsent: []request{readTopicNames}},
		},
		unread: scenarios{
			"configs, which the check of the topic reports": {given: compacted(1, 2).and(hidden("orders")), earlier: segments(), change: setBroker(2, batches)},
			"partitions": {
				given: compacted(1, 3).and(denied(readPartitions)), earlier: segments(), change: setBroker(2, batches), want: want{note("broker 2 and the topic's configs")},
			},
		},
	}
}

func severalMinimumCases() cases {
	const one, three = "min.insync.replicas=1", "min.insync.replicas=3"
	lagging := given{topic("orders", ""), down(3), brokerHas(1, one)}
	resetLeader := func() []Change { return []Change{setBroker(1, "min.insync.replicas")} }
	together := want{harm("outage:orders", "Together, the planned changes")}

	return cases{
		harm: scenarios{
			"the leader loses its own value": {given: lagging, earlier: resetLeader(), change: setDefault(three), want: together},
			"the topic loses its own value": {
				given:   given{topic("orders", one), down(3)},
				earlier: []Change{setTopic("orders", "min.insync.replicas")}, change: setDefault(three), want: together,
			},
			"another resource copies a replica": {
				given:   given{topic("orders", "", fakePartition{}.on(1))},
				earlier: []Change{copyOf(1)}, change: setDefault(three), want: want{harm("outage:orders", "during the copy")},
			},
		},
		beside: scenarios{
			"enough replicas in sync": {given: lagging, earlier: resetLeader(), change: setDefault("min.insync.replicas=2")},
			"only one change":         {given: lagging, change: setDefault(three), unsent: []request{readTopicNames}},
			"another config":          {given: lagging.and(denied(readTopicNames)), earlier: resetLeader(), change: setDefault("log.roll.ms=86400000")},
			"only other topics are hidden": {
				given:   given{topic("orders", one), topic("other", ""), hidden("other")},
				earlier: []Change{setTopic("orders", "min.insync.replicas")}, change: setDefault(three),
			},
		},
		unread: scenarios{
			"topics": {given: lagging.and(denied(readTopicConfigs)), earlier: resetLeader(), change: setDefault(three), want: want{passesWithout(readTopicConfigs)}},
		},
	}
}

func brokerValueCases() cases {
	const three = "min.insync.replicas=3"
	lagging := given{topic("orders", ""), down(3)}

	return cases{
		harm: scenarios{
			"no batch fits": {change: setBroker(2, "message.max.bytes=10"), want: want{harm("outage:broker/2")}, unsent: []request{readTopicNames}},
			"no connection": {
				given:  given{filesHave("listeners=SASL_SSL://:9092", "listener.security.protocol.map=SASL_SSL:SASL_SSL")},
				change: setDefault("max.connections.per.ip=0"), want: want{harm("outage:broker/default"), harm("lockout:broker/default", "192.0.2.1")},
			},
			"too few replicas in sync":    {given: lagging, change: setDefault(three), want: want{harm("outage:broker/default", `partition 0 of topic "orders"`)}},
			"the leader gets the minimum": {given: lagging, change: setBroker(1, three), want: want{harm("outage:broker/1")}},
		},
		beside: scenarios{
			"a follower gets the minimum":   {given: lagging, change: setBroker(2, three)},
			"the topic has its own minimum": {given: given{topic("orders", "min.insync.replicas=2"), down(3)}, change: setDefault(three)},
			"a topic is being deleted":      {given: lagging.and(failing(readPartitions, kafkaapi.ErrUnknownTopic)), change: setDefault(three)},
			"a config without a rule":       {change: setDefault("background.threads=20"), unsent: []request{readBrokers}},
		},
		unread: scenarios{
			"configs": {
				change: unreadDefault("max.connections.per.ip=100"),
				want:   want{unchecked("outage:broker/default", reasonFor(readBrokerConfigs)), unchecked("lockout:broker/default")},
			},
			"brokers":    {given: given{denied(readBrokers)}, change: setDefault(three), want: want{unchecked("outage:broker/default", reasonFor(readBrokers))}},
			"partitions": {given: lagging.and(denied(readPartitions)), change: setDefault(three), want: want{unchecked("outage:broker/default", reasonFor(readPartitions))}},
		},
	}
}

func defaultLimitCases() cases {
	const lower = "message.max.bytes=100000"
	large := records(10, time.Minute).ofBytes(200_000)
	orders := given{topic("orders", "", large)}

	return cases{
		harm: scenarios{
			"larger records": {given: orders, change: setDefault(lower), want: want{harm("outage:orders", "MESSAGE_TOO_LARGE")}},
		},
		beside: scenarios{
			"the topic has its own limit": {given: given{topic("orders", "max.message.bytes=300000", large)}, change: setDefault(lower)},
			"only a follower gets it":     {given: orders, change: setBroker(2, lower)},
			"a higher limit":              {given: orders, change: setDefault("message.max.bytes=2000000"), unsent: []request{readTopicNames}},
			"another config": {
				given: orders.and(denied(readTopicNames)), earlier: []Change{setTopic("orders", "max.message.bytes=300000")}, change: setDefault("log.roll.ms=86400000"),
			},
		},
		unread: scenarios{
			"topics": {given: orders.and(denied(readTopicConfigs)), change: setDefault(lower), want: want{passesWithout(readTopicConfigs)}},
			"brokers, which the check of values reports": {given: orders, change: unreadDefault(lower)},
		},
	}
}

func defaultIndexCases() cases {
	const small = "log.index.size.max.bytes=1199"
	indexed := records(100, day).ofBytes(4096).on(1, 2) // with 100 entries of 12 bytes
	orders := given{topic("orders", "", indexed)}
	offline := given{topic("orders", "", indexed.on(3)), topic("bills", "", indexed.on(3)), down(3)}

	return cases{
		harm: scenarios{
			"the stored index is larger": {given: orders, change: setBroker(2, small), want: want{harm("outage:orders", "keep brokers from starting")}},
			"a larger default for a topic that loses its own size": {
				given:   given{topic("orders", "segment.index.bytes=10485760", indexed), defaultHas("log.index.size.max.bytes=600")},
				earlier: []Change{setTopic("orders", "segment.index.bytes")}, change: setDefault("log.index.size.max.bytes=1200"), want: want{note("can grow beyond")},
			},
		},
		beside: scenarios{
			"the broker has no replica":   {given: orders, change: setBroker(3, small)},
			"no leader on another broker": {given: offline, change: setBroker(1, small)},
			"no leader, and its own size": {given: given{topic("orders", "segment.index.bytes=10485760", indexed.on(3)), down(3)}, change: setDefault(small)},
			"a larger index":              {given: orders, change: setDefault("log.index.size.max.bytes=20000000"), unsent: []request{readTopicNames}},
			"another config": {
				given: orders.and(denied(readTopicNames)), earlier: []Change{setTopic("orders", "segment.index.bytes=20000000")}, change: setDefault("log.roll.ms=86400000"),
			},
		},
		unread: scenarios{
			"sizes": {given: orders.and(denied(readSizes)), change: setDefault("log.index.size.max.bytes=4000000"), want: want{passesWithout(readSizes)}},
			"brokers, which the check of values reports": {given: orders, change: unreadDefault(small)},
			"partitions without a leader": {
				given: offline, change: setDefault(small), want: want{note("did not check whether the indexes", `partition 0 of topic "bills"`)},
			},
		},
	}
}

func oldKafkaCases() cases {
	const forTopics = "compression.type=zstd"
	maybeOld := func(c *fakeCluster) { c.forgets.may = true }
	old := func(c *fakeCluster) { c.forgets.may, c.forgets.certainly = true, true }

	return cases{
		harm: scenarios{"Kafka 2.3": {given: given{old}, change: setDefault(forTopics), want: want{harm("data_loss:broker/default", "KAFKA-9254")}}},
		beside: scenarios{
			"Kafka 2.5":             {change: setDefault(forTopics)},
			"no default for topics": {given: given{old}, change: setDefault("background.threads=20")},
		},
		unread: scenarios{"the patch version": {given: given{maybeOld}, change: setDefault(forTopics), want: want{note("2.4.0 or 2.4.1")}}},
	}
}
