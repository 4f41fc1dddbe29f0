// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"

func deletionCases() map[string]cases {
	return map[string]cases{
		"the records of a deleted topic":              deletedRecordCases(),
		"the Streams applications of a deleted topic": streamsCases(func(topic string) Change { return TopicDeletion{Topic: topic} }),
	}
}

func deletedRecordCases() cases {
	deletion := TopicDeletion{Topic: "orders", Reason: "The plan destroys it."}
	empty, orders := given{topic("orders", "")}, given{topic("orders", "", records(10, day))}
	twoPartitions := given{topic("orders", "", records(10, day), records(10, day))}
	lacksLast := groups(consumer("app").stopped().at("orders", 9))
	internal := func(c *fakeCluster) { c.topics["orders"].isInternal = true }
	withMarker := func(c *fakeCluster) { c.topics["orders"].partitions[0].endsWithMarker = true }
	unread := func(texts ...string) expected { return harm("unread_data_loss:orders", texts...) }

	return cases{
		harm: scenarios{
			"records": {given: orders, change: deletion, want: want{harm("data_loss:orders", "up to 10 records (about 1000 B)")}, unsent: []request{readProducers}},
			"beside the protection": {
				given: orders, change: TopicDeletion{Topic: "orders", IsBlocked: true}, want: want{harm("data_loss:orders").without("deletable_topics")},
			},
			"tiered records":            {given: given{topic("orders", "", records(10, day).localFrom(8))}, change: deletion, want: want{harm("data_loss:orders", "about 1000 B")}},
			"an internal topic":         {given: empty.and(internal), change: deletion, want: want{harm("outage:orders", "Internal topic", "To keep the topic, run terraform state rm ADDRESS")}},
			"an unread record":          {given: orders.and(lacksLast), change: deletion, want: want{unread("will be deleted", "has not read 1 of them").without("markers", "no longer")}},
			"only a marker is unread":   {given: orders.and(lacksLast, withMarker), change: deletion, want: want{harm("data_loss:orders")}},
			"a group has not committed": {given: orders.and(groups(consumer("app", "orders"))), change: deletion, want: want{unread("has committed no offset")}},
			"a group has moved on": {
				given: orders.and(groups(consumer("app", "bills").at("orders", 5))), change: deletion, want: want{unread("no longer read this topic")},
			},
			"a group has no topics yet": {given: orders.and(groups(consumer("app").at("orders", 5))), change: deletion, want: want{unread().without("no longer")}},
			"a group has no offset for a partition": {
				given: twoPartitions.and(groups(consumer("app").stopped().at("orders", 10))), change: deletion, want: want{unread("has not read 10")},
			},
			"a group has never had members": {
				given:  orders.and(groups(consumer("job").stopped().ofType("").at("orders", 5))),
				change: deletion, want: want{unread("may be in use", "assign()").without("abandoned")},
			},
			"groups of each type have no members": {
				given: orders.and(groups(
					consumer("app").stopped().at("orders", 5), consumer("job").stopped().ofType("").at("orders", 5),
					consumer("queue").stopped().ofType("share").at("orders", 5),
				)),
				change: deletion, want: want{unread("may be in use", `If one of the groups "app", "queue" is abandoned`)},
			},
			"a group picks its partitions": {
				given:  twoPartitions.and(groups(consumer("app").stopped().ofType("").at("orders", 10))),
				change: deletion, want: want{harm("data_loss:orders", "has no offset for partitions [1]")},
			},
			"Kafka is older than tiered storage": {
				given: orders.and(failing(readLocalOffsets, kafkaapi.ErrUnsupported)), change: deletion, want: want{harm("data_loss:orders", "about 1000 B")},
			},
		},
		beside: scenarios{
			"no record":              {given: empty, change: deletion, want: want{note("Topic without records", deletion.Reason, "producers and consumers").without("protected")}},
			"no record, and blocked": {given: empty, change: TopicDeletion{Topic: "orders", IsBlocked: true}},
			"no record, and Streams": {given: empty.and(groups(streams("shop", "orders"))), change: deletion},
			"no record in a protected topic": {
				given: empty, change: TopicDeletion{Topic: "orders", IsProtected: true}, want: want{note("All records of topic \"orders\" will be deleted\n", "deletable_topics")},
			},
		},
		unread: scenarios{
			"offsets": {given: orders.and(denied(readOffsets)), change: deletion, want: want{unchecked("unread_data_loss:orders", reasonFor(readOffsets))}},
			"offsets on another platform": {
				given: orders.and(failing(readOffsets, kafkaapi.ErrUnsupported)), change: deletion, want: want{unchecked("unread_data_loss:orders", "tools of your platform")},
			},
			"markers":       {given: orders.and(lacksLast, denied(readProducers)), change: deletion, want: want{unread("may be transaction markers")}},
			"leaders":       {given: orders.and(lacksLast, denied(readPartitions)), change: deletion, want: want{unread("may be transaction markers")}},
			"local offsets": {given: orders.and(denied(readLocalOffsets)), change: deletion, want: want{harm("data_loss:orders").without("about")}},
		},
	}
}
