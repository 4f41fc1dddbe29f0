// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func partitionCases() map[string]cases {
	return map[string]cases{
		"the replicas in sync during a move":          moveCases(),
		"a topic that keeps one replica":              lastReplicaCases(),
		"the order of keys":                           keyOrderCases(),
		"the partitions of an internal topic":         internalGrowthCases(),
		"the Streams applications of a growing topic": streamsCases(func(topic string) Change { return Growth{Topic: topic, Added: 1, Total: 2} }),
		"new partitions on brokers that are down":     downReplicaCases(),
	}
}

// partitionOf returns the counts of the first partition of "orders".
func partitionOf(replicas, inSync int64) []risk.ReplicaCount {
	return []risk.ReplicaCount{{Topic: "orders", Replicas: replicas, InSync: inSync}}
}

// copyOf returns a new replica for a partition of "orders" that has so many.
func copyOf(replicas int64) *Replicas {
	return &Replicas{Topic: "orders", Brokers: []int32{1, 2}, Copied: partitionOf(replicas, replicas)}
}

func moveCases() cases {
	const two = "min.insync.replicas=2"
	orders := given{topic("orders", "")}
	duringCopy := want{harm("outage:orders", "will fail during the copy")}
	raise := func() []Change { return []Change{setTopic("orders", "min.insync.replicas=3")} }
	change := func(c risk.ReplicaChange) *Replicas {
		c.Topic, c.Brokers = "orders", []int32{1, 2}
		return &Replicas{ReplicaChange: c}
	}
	unread := func(isExplained bool) *Replicas {
		unread := copyOf(1)
		unread.NotRead, unread.IsExplained = risk.Reason{Text: "no permission."}, isExplained
		return unread
	}

	return cases{
		harm: scenarios{
			"fewer replicas than the topic's minimum": {given: given{topic("orders", two)}, change: copyOf(1), want: duringCopy, unsent: []request{readBrokerConfigs}},
			"the new broker has a higher minimum":     {given: orders.and(brokerHas(2, two)), change: copyOf(1), want: duringCopy},
			"another resource raises the minimum":     {given: orders, earlier: raise(), change: copyOf(2), want: duringCopy},
			"another resource uncovers the minimum of a broker": {
				given:   given{topic("orders", "min.insync.replicas=1"), brokerHas(2, two)},
				earlier: []Change{setTopic("orders", "min.insync.replicas")}, change: copyOf(1), want: duringCopy,
			},
			"new partitions under a raised minimum": {
				given: orders, earlier: raise(), change: change(risk.ReplicaChange{Added: partitionOf(3, 2)}), want: want{harm("outage:orders", "New partitions")},
			},
			"fewer replicas under a raised minimum": {
				given: orders, earlier: raise(), change: change(risk.ReplicaChange{Shrunk: partitionOf(2, 2)}), want: want{note("every replica in sync")},
			},
			"as many replicas as the minimum": {
				given: orders, change: &Replicas{Topic: "orders", Fewer: partitionOf(2, 2), PlannedMinimum: 2},
				want: want{note("equals min.insync.replicas")},
			},
		},
		beside: scenarios{
			"enough replicas":                     {given: given{topic("orders", two)}, change: copyOf(2)},
			"another broker has a higher minimum": {given: orders.and(brokerHas(3, two)), change: copyOf(1)},
			"no replica moves":                    {given: orders, change: change(risk.ReplicaChange{}), unsent: []request{readBrokerConfigs}},
		},
		unread: scenarios{
			"the minimum":                       {given: orders, change: unread(false), want: want{unchecked("outage:orders", "no permission.")}},
			"the minimum, with its own warning": {given: orders, change: unread(true), want: want{unchecked("outage:orders").quiet()}},
		},
	}
}

func lastReplicaCases() cases {
	last, orders := LastReplica{Topic: "orders", Partitions: "0"}, given{topic("orders", "", records(1, day))}

	return cases{
		harm:   scenarios{"a record": {given: orders, change: last, want: want{harm("outage:orders", "only one replica")}}},
		beside: scenarios{"no record": {given: given{topic("orders", "")}, change: last}, "no topic": {change: last}},
		unread: scenarios{"offsets": {given: orders.and(denied(readOffsets)), change: last, want: want{unchecked("outage:orders", reasonFor(readOffsets))}}},
	}
}

func keyOrderCases() cases {
	const placed = "The new replicas are on broker 2."
	growth := Growth{Topic: "orders", Added: 1, Total: 2, Placed: placed}
	empty, orders := given{topic("orders", "")}, given{topic("orders", "", records(1, day))}
	others := groups(consumer("other", "bills"), consumer("old").stopped().at("orders", 0), consumer("queue", "orders").ofType("share"))

	return cases{
		harm: scenarios{
			"a record":          {given: orders.and(others, accept("key_order:orders")), change: growth, want: want{harm("key_order:orders", placed).without("compacted", "Members of")}},
			"a compacted topic": {given: given{topic("orders", "cleanup.policy=compact", records(1, day))}, change: growth, want: want{harm("key_order:orders", "compacted")}},
			"records may have no keys": {
				given: orders, change: growth, want: want{harm("key_order:orders", "may change", "cannot see keys", "without keys are not affected")},
			},
			"a running consumer": {
				given: orders.and(others, groups(consumer("app", "orders"))), change: growth, want: want{harm("key_order:orders", `Members of group "app" read`)},
			},
			"an error has only the risk": {given: orders.and(failOn(risk.KeyOrder)), change: growth, want: want{harm("key_order:orders").without(placed)}},
		},
		beside: scenarios{
			"no record":                     {given: empty, change: growth, want: want{note("Topic without records", placed)}},
			"no record, and Streams":        {given: empty.and(groups(streams("shop", "orders"))), change: growth},
			"no record, and unknown growth": {given: empty, change: Growth{Topic: "orders"}},
		},
		unread: scenarios{
			"offsets":    {given: orders.and(denied(readOffsets)), change: growth, want: want{unchecked("key_order:orders", reasonFor(readOffsets))}},
			"the number": {given: orders, change: Growth{Topic: "orders"}, want: want{unchecked("key_order:orders", "not known until the apply")}},
		},
	}
}

func internalGrowthCases() cases {
	const offsets, tiered = "__consumer_offsets", "__remote_log_metadata"
	grown := func(name string, w want, partitions ...fakePartition) scenario {
		return scenario{given: given{topic(name, "", partitions...)}, change: Growth{Topic: name, Added: 1, Total: 2}, want: w}
	}
	outage := want{harm("outage:"+offsets, "committed offsets", "next restart", "Keep 1 partition.")}
	hidden := grown(offsets, outage)
	hidden.given = hidden.given.and(denied(readOffsets))

	return cases{
		harm: scenarios{
			"offsets":      grown(offsets, outage, records(1, day)),
			"no record":    grown(offsets, outage),
			"transactions": grown("__transaction_state", want{harm("outage:__transaction_state", "open transactions", "change of leaders")}),
			"share groups": grown("__share_group_state", want{harm("outage:__share_group_state", "share groups")}),
			"tiered storage": grown(tiered, want{
				harm("outage:"+tiered, "shut down at their next start", "remote.log.metadata.topic.num.partitions", "Keep 1 partition"),
			}),
		},
		beside: scenarios{
			"another topic":     grown("__consumer_offsets_copy", nil, records(1, day)),
			"an unknown number": {given: given{topic(offsets, "", records(1, day))}, change: Growth{Topic: offsets}},
			"a similar name":    grown(tiered+"_copy", nil, records(1, day)),
			"tiered, unknown":   {given: given{topic(tiered, "", records(1, day))}, change: Growth{Topic: tiered}},
		},
		unread: scenarios{"the records": hidden},
	}
}

// streamsCases are those of a change that stops the Streams applications of a topic.
func streamsCases(changeOf func(topic string) Change) cases {
	const changelog = "shop-v1-counts-changelog"
	input, state := changeOf("orders"), changeOf(changelog)
	uses := func(topic string) want { return want{harm("outage:"+topic, `Kafka Streams group "shop" use it now`)} }
	byName := want{harm("outage:"+changelog, `its name suggests an internal topic of the Kafka Streams group "shop"`)}
	rebalancing := consumer("shop").rebalancing()

	return cases{
		harm: scenarios{
			"an input":                       {given: given{groups(streams("shop", "orders"))}, change: input, want: uses("orders")},
			"an input with the new protocol": {given: given{groups(streams("shop", "orders").withStreamsProtocol())}, change: input, want: uses("orders")},
			"a changelog that brokers show":  {given: given{groups(streams("shop").withStreamsProtocol(changelog))}, change: state, want: uses(changelog)},
			"a changelog by its name":        {given: given{groups(streams("shop"))}, change: state, want: byName},
			"a changelog during a rebalance": {given: given{groups(rebalancing)}, change: state, want: byName},
			"a consumer has the longer name": {given: given{groups(streams("shop"), consumer("shop-v1"))}, change: state, want: byName},
			"offsets show Streams in a rebalance": {
				given: given{groups(rebalancing.at("orders", 0).at("shop-x-repartition", 0))}, change: input, want: uses("orders"),
			},
		},
		beside: scenarios{
			"a plain consumer":                {given: given{groups(consumer("shop", "orders"))}, change: input},
			"a plain consumer in a rebalance": {given: given{groups(rebalancing.at("orders", 0))}, change: input},
			"another input":                   {given: given{groups(streams("shop", "bills"))}, change: input},
			"another input in a rebalance":    {given: given{groups(rebalancing.at("shop-x-repartition", 0))}, change: input},
			"the application has stopped":     {given: given{groups(streams("shop").stopped())}, change: state},
			"brokers show other changelogs":   {given: given{groups(streams("shop").withStreamsProtocol("shop-x-changelog"))}, change: state},
			"a longer name owns it":           {given: given{groups(streams("shop"), streams("shop-v1").stopped())}, change: state},
			"the name is not an internal one": {given: given{groups(streams("shop"))}, change: changeOf("shop-changelog")},
		},
		unread: scenarios{"groups": {given: given{denied(readGroups)}, change: input, want: want{passesWithout(readGroups)}}},
	}
}

func downReplicaCases() cases {
	growth := func(inSync, declared int64) DownReplicas {
		return DownReplicas{Topic: "orders", Partitions: partitionOf(3, inSync), Minimum: declared}
	}
	orders := given{topic("orders", "min.insync.replicas=2")}

	return cases{
		harm: scenarios{
			"below the present minimum":  {given: orders, change: growth(1, 0), want: want{harm("outage:orders", "min.insync.replicas is 2")}},
			"below the declared minimum": {given: orders, change: growth(2, 3), want: want{harm("outage:orders", "min.insync.replicas is 3")}},
		},
		beside: scenarios{"at the minimum": {given: orders, change: growth(2, 0)}},
		unread: scenarios{
			"configs": {given: orders.and(denied(readTopicConfigs)), change: growth(2, 0), want: want{unchecked("outage:orders", reasonFor(readTopicConfigs))}},
		},
	}
}
