// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func topicCases() map[string]cases {
	return map[string]cases{
		"the records that a topic's configs delete": merged(retentionCases(), inheritanceCases(), sizeCases(), compactionCases(), resetCases()),
		"the values of a topic's configs":           topicValueCases(),
		"a topic's limits on records":               topicLimitCases(),
		"the indexes of a topic":                    topicIndexCases(),
		"the topics of Kafka Connect":               connectCases(),
		"the configs of a new topic":                newTopicCases(),
		"the configs of an unknown topic or broker": unnamedCases(),
	}
}

func retentionCases() cases {
	oneDay := func() Change { return setTopic("orders", "retention.ms=86400000") }
	orders := given{topic("orders", "", records(10, 2*day).then(5, time.Minute))}
	almostDue := given{topic("orders", "", records(10, day-30*time.Minute))}

	return cases{
		harm: scenarios{
			"old records":           {given: orders, change: oneDay(), want: want{harm("data_loss:orders", "7 days -> 1 day", "up to 10 records (about 1000 B)")}},
			"a group has read them": {given: orders.and(groups(consumer("app", "orders").at("orders", 10))), change: oneDay(), want: want{harm("data_loss:orders")}},
			"a group lacks one": {
				given:  orders.and(groups(consumer("app", "orders").at("orders", 9))),
				change: oneDay(), want: want{harm("unread_data_loss:orders", `Group "app" (2 members) has not read 1 of them`).without("no longer read")},
			},
			"a stopped group is about to lose some": {
				given:  almostDue.and(groups(consumer("app").stopped().at("orders", 4))),
				change: oneDay(), want: want{harm("unread_data_loss:orders", "no record now", "has not read 6")},
			},
			"a retention below an hour": {
				given: orders, change: setTopic("orders", "retention.ms=600000"), want: want{harm("data_loss:orders", "up to 10 records")},
			},
			"unclean election without a leader": {
				given:  given{topic("orders", "", records(1, 0).on(3)), down(3)},
				change: setTopic("orders", "unclean.leader.election.enable=true"), want: want{harm("unread_data_loss:orders", "has no leader now")},
			},
			"compaction while a group keeps up": {
				given:  given{topic("orders", "", records(10, day).then(2, time.Second)), groups(consumer("app", "orders").at("orders", 10))},
				change: setTopic("orders", "cleanup.policy=compact"), want: want{harm("data_loss:orders")},
			},
			"compaction while a group lags": {
				given:  given{topic("orders", "", records(10, day).then(2, time.Second)), groups(consumer("app", "orders").at("orders", 9))},
				change: setTopic("orders", "cleanup.policy=compact"), want: want{harm("unread_data_loss:orders")},
			},
		},
		beside: scenarios{
			"young records":                 {given: given{topic("orders", "", records(10, 22*time.Hour))}, change: oneDay(), unsent: []request{readGroups, readSizes}},
			"a running group has time left": {given: almostDue.and(groups(consumer("app", "orders").at("orders", 4))), change: oneDay()},
			"a longer retention":            {given: orders, change: setTopic("orders", "retention.ms=-1"), unsent: []request{readOffsets}},
			"another config":                {given: orders, change: setTopic("orders", "preallocate=true"), unsent: []request{readTopicConfigs}},
			"no such topic":                 {change: oneDay()},
		},
		unread: scenarios{
			"configs": {given: orders.and(denied(readTopicConfigs)), change: oneDay(), want: want{unchecked("unread_data_loss:orders", reasonFor(readTopicConfigs))}},
			"offsets": {given: orders.and(denied(readOffsets)), change: oneDay(), want: want{unchecked("unread_data_loss:orders", reasonFor(readOffsets))}},
			"timestamps": {
				given: orders.and(denied(readOffsetsByTime)), change: oneDay(), unsent: []request{readGroups},
				want: want{unchecked("unread_data_loss:orders", reasonFor(readOffsetsByTime))},
			},
			"groups": {
				given:  orders.and(denied(readGroups)),
				change: oneDay(), want: want{harm("data_loss:orders"), unchecked("unread_data_loss:orders", reasonFor(readGroups))},
			},
			"a partition without a leader": {
				given:  given{topic("orders", "", records(1, 0).on(3)), down(3)},
				change: oneDay(),
				want:   want{unchecked("unread_data_loss:orders", "Start the brokers", "7 days -> 1 day (a running broker)", "(broker 3)")},
			},
		},
	}
}

// inheritanceCases reset the retention of a topic, so that each of its brokers decides.
func inheritanceCases() cases {
	reset := func() Change { return setTopic("orders", "retention.ms") }
	orders := given{topic("orders", "retention.ms=604800000", records(10, 2*day).on(1, 2))}
	const oneDay = "log.retention.ms=86400000"
	atSecond := want{harm("data_loss:orders", "-> 1 day (broker 2)")}

	return cases{
		harm: scenarios{
			"a follower has a shorter default": {given: orders.and(brokerHas(2, oneDay)), change: reset(), want: atSecond},
			"brokers may only describe topics": {given: orders.and(brokerHas(2, oneDay), denied(readBrokerConfigs)), change: reset(), want: atSecond},
			"partitions may not be described":  {given: orders.and(brokerHas(2, oneDay), denied(readPartitions)), change: reset(), want: atSecond},
			"an earlier topic hides the default of a follower": {
				given: given{
					topic("audit", "retention.ms=1000"), topic("orders", "", records(10, 2*day).on(1, 2)), brokerHas(1, oneDay),
					denied(readBrokerConfigs), func(c *fakeCluster) { c.omitsOverridden = true },
				},
				earlier: []Change{setTopic("audit", "retention.ms=2000")}, change: setTopic("orders", "retention.ms=86400000"), want: atSecond,
			},
			"the plan also shortens the default": {
				given: orders, earlier: []Change{setDefault(oneDay)}, change: reset(),
				want: want{harm("data_loss:orders", "includes the planned change of the cluster default")},
			},
		},
		beside: scenarios{
			"a broker without a replica has a shorter default": {given: orders.and(brokerHas(3, oneDay)), change: reset()},
			"a broker without a replica is down":               {given: orders.and(down(3)), change: reset()},
			"Terraform has discarded the other change": {
				given: orders, change: reset(),
				earlier: []Change{&BrokerConfigs{Entity: kafkaapi.ClusterDefault(), Change: setDefault(oneDay).Change, Request: "discarded"}},
			},
		},
		unread: scenarios{
			"the default of a broker that is down": {
				given: orders.and(down(2)), change: reset(),
				want: want{unchecked("data_loss:orders", "loses: broker 2 does not answer", "the broker must be running")},
			},
			"a declared value while a broker is down": {
				given: orders.and(down(2)), change: setTopic("orders", "retention.ms=?"),
				want: want{unchecked("data_loss:orders", "loses: a new value is unknown")},
			},
			"a default that the topic hides": {
				given: orders.and(denied(readBrokerConfigs), func(c *fakeCluster) { c.omitsOverridden = true }), change: reset(),
				want: want{unchecked("data_loss:orders", "loses: an inherited value is unknown", "DESCRIBE_CONFIGS")},
			},
			"a default that the platform hides": {
				given:  orders.and(failing(readBrokerConfigs, kafkaapi.ErrUnsupported), func(c *fakeCluster) { c.omitsOverridden = true }),
				change: reset(), want: want{unchecked("data_loss:orders", "because the brokers do not show it. Declare the config")},
			},
		},
	}
}

func sizeCases() cases {
	limit := func(bytes string) Change { return setTopic("orders", "retention.bytes="+bytes) }
	orders := given{topic("orders", "", records(10, day))}
	tiered := given{topic("orders", "remote.storage.enable=true", records(10, day).localFrom(8))}

	return cases{
		harm: scenarios{
			"a partition above the size":   {given: orders, change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records")}, unsent: []request{readLocalOffsets}},
			"tiered records count as well": {given: tiered, change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records")}},
		},
		beside: scenarios{
			"a partition of that size":     {given: orders, change: limit("1000")},
			"a tiered partition far below": {given: tiered, change: limit("100000")},
		},
		unread: scenarios{
			"sizes": {given: orders.and(denied(readSizes)), change: limit("1000"), want: want{unchecked("unread_data_loss:orders", reasonFor(readSizes))}},
			"sizes that only the message needs": {
				given: orders.and(denied(readSizes)), change: setTopic("orders", "retention.ms=7200000"), want: want{harm("data_loss:orders").without("about")},
			},
			"local offsets": {
				given: tiered.and(failing(readLocalOffsets, kafkaapi.ErrUnsupported)), change: limit("1000"), want: want{harm("data_loss:orders")},
			},
		},
	}
}

func topicValueCases() cases {
	minimum := func(value string) *TopicConfigs { return setTopic("orders", "min.insync.replicas="+value) }
	withReplicas := func(change *TopicConfigs, factor int) Change {
		change.Replicas = factor
		return change
	}
	orders, lagging := given{topic("orders", "")}, given{topic("orders", ""), down(3)}

	return cases{
		harm: scenarios{
			"too few replicas in sync": {given: lagging, change: minimum("3"), want: want{harm("outage:orders", "3 replicas (2 in sync)")}},
			"every replica is needed":  {given: orders, change: minimum("3"), want: want{note("every replica in sync")}},
			"no batch fits":            {given: orders, change: setTopic("orders", "max.message.bytes=10"), want: want{harm("outage:orders", "max.message.bytes")}},
			"a new replica does not replace one that lags": {
				given: lagging, change: withReplicas(minimum("4"), 4), want: want{harm("outage:orders", "4 replicas (3 in sync)")},
			},
			"another resource copies a replica": {
				given:   given{topic("orders", "", fakePartition{}.on(1))},
				earlier: []Change{copyOf(1)}, change: minimum("2"), want: want{note("every replica"), harm("outage:orders", "during the copy")},
			},
		},
		beside: scenarios{
			"enough replicas in sync":    {given: lagging, change: minimum("2")},
			"the copies come first":      {given: given{topic("orders", "", fakePartition{}.on(1))}, change: withReplicas(minimum("2"), 3)},
			"an ordinary value":          {given: orders, change: setTopic("orders", "segment.ms=86400000"), unsent: []request{readTopicConfigs}},
			"the platform drops the key": {given: orders, change: setTopic("orders", "max.decompressed.message.bytes=1")},
		},
		unread: scenarios{
			"configs":    {given: orders.and(denied(readTopicConfigs)), change: minimum("2"), want: want{unchecked("outage:orders", reasonFor(readTopicConfigs))}},
			"partitions": {given: orders.and(denied(readPartitions)), change: minimum("2"), want: want{unchecked("outage:orders", reasonFor(readPartitions))}},
			"the value":  {given: orders, change: minimum("?"), want: want{unchecked("outage:orders").quiet()}},
		},
	}
}

func topicLimitCases() cases {
	size := func() Change { return setTopic("orders", "max.message.bytes=100000") }
	ahead := func() Change { return setTopic("orders", "message.timestamp.after.max.ms=3600000") }
	recent := records(10, time.Minute)
	large := given{topic("orders", "", recent.ofBytes(100_001))}

	// The first of these records is the newest, so only their producer shows that the others are ahead as well.
	batch := records(10, -day)
	batch.producers = []kafkaapi.Producer{{Last: time.Now().Add(day), Records: 10}}
	transactional := recent.ofBytes(60_000)
	transactional.producers = []kafkaapi.Producer{{IsTransactional: true}}

	return cases{
		harm: scenarios{
			"larger records": {given: large, change: size(), want: want{harm("outage:orders", "MESSAGE_TOO_LARGE")}},
			"larger records, mostly in tiered storage": {
				given: given{topic("orders", "remote.storage.enable=true", recent.ofBytes(100_001).localFrom(9))}, change: size(), want: want{harm("outage:orders")},
			},
			"larger records of an idle topic": {given: given{topic("orders", "", records(10, day).ofBytes(100_001))}, change: size(), want: want{note("New limit may reject")}},
			"markers may hide larger records": {given: given{topic("orders", "", recent.on(2), transactional)}, change: size(), want: want{note("Partition 1", "marker")}},
			"timestamps far ahead": {
				given: given{topic("orders", "", records(1, 0).on(2), batch)}, change: ahead(), want: want{harm("outage:orders", "INVALID_TIMESTAMP")},
				unsent: []request{readLogs},
			},
		},
		beside: scenarios{
			"records of that size": {given: given{topic("orders", "", recent.ofBytes(100_000))}, change: size()},
			"present timestamps":   {given: large, change: ahead(), unsent: []request{readProducers}},
			"a higher limit":       {given: large, change: setTopic("orders", "max.message.bytes=2000000"), unsent: []request{readWrites}},
			"another config":       {given: large, change: setTopic("orders", "retention.ms=1"), unsent: []request{readTopicConfigs}},
		},
		unread: scenarios{
			"configs":   {given: large.and(denied(readTopicConfigs)), change: size(), want: want{passesWithout(readTopicConfigs)}},
			"records":   {given: large.and(denied(readWrites)), change: size(), want: want{passesWithout(readWrites)}},
			"sizes":     {given: large.and(denied(readLogs)), change: size(), want: want{passesWithout(readLogs)}},
			"producers": {given: given{topic("orders", "", recent.ofBytes(60_000)), denied(readProducers)}, change: size(), want: want{note("marker")}},
		},
	}
}

func topicIndexCases() cases {
	index := func(bytes string) Change { return setTopic("orders", "segment.index.bytes="+bytes) }
	orders := given{topic("orders", "", records(100, day).ofBytes(4096))} // with 100 entries of 12 bytes

	return cases{
		harm: scenarios{
			"the stored index is larger": {given: orders, change: index("1199"), want: want{harm("outage:orders", "keep brokers from starting")}},
			"the index can still grow":   {given: orders, change: index("1200"), want: want{note("can grow beyond")}},
		},
		beside: scenarios{
			"a follower is down":  {given: orders.and(down(3)), change: index("4000000")},
			"a full segment fits": {given: orders, change: index("4000000")},
			"a larger index":      {given: orders, change: index("20000000"), unsent: []request{readSizes}},
			"another config":      {given: orders, change: setTopic("orders", "retention.ms=1"), unsent: []request{readTopicConfigs}},
		},
		unread: scenarios{
			"sizes": {given: orders.and(denied(readSizes)), change: index("4000000"), want: want{passesWithout(readSizes)}},
			"a partition without a leader": {
				given:  given{topic("orders", "", records(1, day), records(1, day).on(3)), down(3)},
				change: index("1199"), want: want{note("can grow beyond"), note("did not check whether the indexes", "partition 1 ")},
			},
		},
	}
}

func connectCases() cases {
	compacted := given{topic("sink-offsets", "cleanup.policy=compact"), topic("orders", "cleanup.policy=compact")}
	running := compacted.and(groups(consumer("sink").ofType("connect")))
	ends := func() Change { return setTopic("sink-offsets", "cleanup.policy=compact,delete") }

	return cases{
		harm: scenarios{
			"a worker has the name":   {given: running, change: ends(), want: want{harm("outage:sink-offsets", `Connect runs as group "sink"`)}},
			"other groups are hidden": {given: running.and(denied(readGroups)), change: ends(), want: want{harm("outage:sink-offsets")}},
		},
		beside: scenarios{
			"a consumer has the name": {given: compacted.and(groups(consumer("sink"))), change: ends()},
			"another topic":           {given: running, change: setTopic("orders", "cleanup.policy=delete"), unsent: []request{readTopicConfigs}},
			"another config":          {given: running, change: setTopic("sink-offsets", "retention.ms=1"), unsent: []request{readTopicConfigs}},
			"compaction begins":       {given: running.and(topic("sink-offsets", "")), change: setTopic("sink-offsets", "cleanup.policy=compact")},
		},
		unread: scenarios{"groups": {given: compacted.and(denied(readGroups)), change: ends(), want: want{passesWithout(readGroups)}}},
	}
}

func newTopicCases() cases {
	needsThree := NewTopic{Name: "orders", Declared: values("min.insync.replicas=3"), Replicas: 3}

	return cases{
		harm: scenarios{
			"no batch fits":           {change: NewTopic{Name: "orders", Declared: values("max.message.bytes=10")}, want: want{harm("outage:orders")}},
			"a needed broker is down": {given: given{down(3)}, change: needsThree, want: want{harm("outage:orders", "(2 in sync)")}},
			"an inherited minimum": {
				given: given{down(3)}, change: NewTopic{Name: "orders", Effective: values("min.insync.replicas=3"), Replicas: 3}, want: want{harm("outage:orders")},
			},
		},
		beside: scenarios{
			"all brokers run":  {change: needsThree, want: want{note("every replica in sync")}},
			"ordinary configs": {change: NewTopic{Name: "orders", Declared: values("retention.ms=1"), Replicas: 3}, unsent: []request{readBrokers}},
			"the platform drops the key": {
				change: NewTopic{Name: "orders", Declared: values("max.message.bytes=10"), Effective: values("retention.ms=1")},
			},
		},
		unread: scenarios{
			"the configs":  {change: NewTopic{Name: "orders", IsUnknown: true}, want: want{unchecked("outage:orders").quiet()}},
			"brokers":      {given: given{denied(readBrokers)}, change: needsThree, want: want{note("every replica in sync")}},
			"the replicas": {given: given{down(3)}, change: NewTopic{Name: "orders", Declared: needsThree.Declared}},
		},
	}
}

// unnamedCases have only findings that were not checked, because this check is about a missing fact.
func unnamedCases() cases {
	unnamed := func(ofBroker bool, configs string) UnnamedConfigs {
		keys := configsOf(kafkaapi.Entity{}, configs).Change.Keys()
		return UnnamedConfigs{Declared: values(configs), OfBroker: ofBroker, Keys: keys}
	}
	outage := unchecked("outage:" + UnknownName).quiet()

	return cases{
		harm: scenarios{
			"a retention":         {change: unnamed(false, "retention.ms=1"), want: want{unchecked("unread_data_loss:" + UnknownName).quiet()}},
			"a harmful value":     {change: unnamed(false, "max.message.bytes=10"), want: want{outage}},
			"a limit of a broker": {change: unnamed(true, "message.max.bytes=2000000"), want: want{outage}},
			"a broker's connections": {
				change: unnamed(true, "max.connections.per.ip=100"), want: want{outage, unchecked("lockout:" + UnknownName).quiet()},
			},
		},
		beside: scenarios{
			"an ordinary value":        {change: unnamed(false, "segment.ms=86400000")},
			"a config without a rule":  {change: unnamed(true, "background.threads=20")},
			"topics have no listeners": {change: unnamed(false, "max.connections.per.ip=100")},
		},
		unread: scenarios{
			"the names of configs": {change: UnnamedConfigs{NewTopic: NewTopic{IsUnknown: true}, Keys: []string{risk.MinInSync}}, want: want{outage}},
		},
	}
}
