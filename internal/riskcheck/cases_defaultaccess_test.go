// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"

// inDoubt is a cluster that hides allow.everyone.if.no.acl.found from a super user.
func inDoubt() given { return given{filesHave(allowEveryone+"=", superUsers+"=")} }

// bothPatterns is the advice that lets a closed cluster in doubt stop only once.
const bothPatterns = `accept "lockout:first-acl/*" and "exposure:*"`

func doubtfulFirstACLCases() cases {
	open := given{brokerHas(1, allowEveryone+"=true")}
	inApply := func(c *fakeCluster) { c.settings.IsApply = true }
	const onOrders = "Allow app Read Topic orders"
	used := topic("orders", "", records(1, day))
	noSign := func(object string) want {
		return want{unchecked("lockout:first-acl/"+object, "no sign", allowEveryone)}
	}

	return cases{
		harm: scenarios{
			"in doubt, the cluster": {
				given: inDoubt(), change: addACL("Allow app Describe Cluster"), want: want{harm("lockout:first-acl/cluster/kafka-cluster")},
			},
			"in doubt, one topic of a prefix has records": {
				given: inDoubt().and(topic("order-log", ""), used), change: addACL("Allow app Read Topic ord*"), want: want{harm("lockout:first-acl/topic/ord", bothPatterns)},
			},
			"in doubt, a group that exists": {
				given: inDoubt().and(groups(consumer("app").stopped())), change: addACL("Allow app Read Group app"), want: want{harm("lockout:first-acl/group/app")},
			},
			"open, an apply finds a topic with records": {
				given: open.and(used, inApply), change: addACL(onOrders), want: want{harm("lockout:first-acl/topic/orders", "locks out")},
			},
			"open, a transactional ID that exists": {
				given: open.and(transaction("app", day, false)), change: addACL("Allow app Write TransactionalID app"),
				want: want{harm("lockout:first-acl/transactionalid/app", "locks out")},
			},
			"in doubt, a transactional ID that exists": {
				given: inDoubt().and(transaction("app", day, false)), change: addACL("Allow app Write TransactionalID app"),
				want: want{harm("lockout:first-acl/transactionalid/app")},
			},
		},
		beside: scenarios{
			"in doubt, a group that does not exist": {
				given: inDoubt().and(used), change: addACL("Allow app Read Group app"), unsent: []request{readWrites},
			},
		},
		unread: scenarios{
			"in doubt, only another topic has records": {
				given: inDoubt().and(topic("orders", ""), topic("other", "", records(1, day))), change: addACL(onOrders), want: noSign("topic/orders"),
			},
			"in doubt, the topic with records has an ACL": {
				given:  inDoubt().and(topic("order-log", ""), used, acls(onOrders)),
				change: addACL("Allow app Read Topic ord*"), want: noSign("topic/ord"),
			},
			"open, an apply finds a topic that has had no records": {
				given: open.and(topic("orders", ""), inApply), change: addACL(onOrders), want: noSign("topic/orders"),
			},
			"open, another transactional ID": {
				given: open.and(transaction("other", day, false)), change: addACL("Allow app Write TransactionalID app"),
				want: want{unchecked("lockout:first-acl/transactionalid/app", "no sign").without("hide")},
			},
			"in doubt, another transactional ID": {
				given: inDoubt().and(transaction("other", day, false)), change: addACL("Allow app Write TransactionalID app"), want: noSign("transactionalid/app"),
			},
			"in doubt, offsets": {
				given: inDoubt().and(used, denied(readWrites)), change: addACL(onOrders),
				want: want{unchecked("lockout:first-acl/topic/orders", reasonFor(readWrites))},
			},
			"in doubt, groups": {
				given: inDoubt().and(denied(readGroups)), change: addACL("Allow app Read Group app"),
				want: want{unchecked("lockout:first-acl/group/app", reasonFor(readGroups))},
			},
		},
	}
}

func exposureCases() cases {
	const last, second, onCluster = "Allow app Read Topic orders", "Allow audit Read Topic orders", "Allow app Describe Cluster"
	open := given{filesHave(allowEveryone + "=true")}
	orders := given{topic("orders", "", records(1, day)), acls(last)}
	opened := want{harm("exposure:orders", `Everyone will get access to topic "orders"`, "in an earlier apply").without("exposure:*")}
	noOffsets := []request{readWrites, readOffsets}

	const onPrefix, onAll = "Allow app Read Topic ord*", "Allow app Read Topic *"
	unseen := open.and(topic("orders", "", records(1, day)), hidden("orders"), hidesUnknown)
	mayOpen := func(object string) expected {
		return harm("exposure:"+object, "may get access", "even if no such topic exists")
	}

	return cases{
		harm: scenarios{
			"the last ACL": {given: open.and(orders...), change: removeACL(last), want: opened},
			"in doubt":     {given: inDoubt().and(orders...), change: removeACL(last), want: want{harm("exposure:orders", "may get access", bothPatterns)}},
			"the second of two": {
				given: open.and(orders...).and(acls(second)), earlier: []Change{removeACL(second)}, change: removeACL(last), want: opened,
			},
			"another resource adds one": {given: open.and(orders...), earlier: []Change{addACL(second)}, change: removeACL(last), want: opened},
			"a replacement":             {given: open.and(orders...), change: &ACL{After: acl(last), IsInState: true}, want: opened},
			"it moves to another topic": {given: open.and(orders...), change: &ACL{Before: acl(last), After: acl("Allow app Read Topic other")}, want: opened},
			"a Deny": {
				given:  open.and(topic("orders", "", records(1, day)), acls("Deny app Read Topic orders")),
				change: removeACL("Deny app Read Topic orders"), want: opened,
			},
			"a prefix opens only the topics without another ACL": {
				given: open.and(topic("orders", "", records(1, day)), topic("order-log", "", records(1, day)), topic("order-new", ""),
					acls("Allow app Read Topic ord*", "Allow app Read Topic order-log")),
				change: removeACL("Allow app Read Topic ord*"), want: opened,
			},
			"the cluster": {
				given: open.and(acls(onCluster)), change: removeACL(onCluster), want: want{harm("exposure:cluster/kafka-cluster", "the cluster")}, unsent: noOffsets,
			},
			"a hidden topic":                {given: unseen.and(acls(last)), change: removeACL(last), want: want{mayOpen("orders").without("exposure:*")}},
			"a hidden name without a topic": {given: open.and(hidesUnknown, acls(last)), change: removeACL(last), want: want{mayOpen("orders")}},
			"a hidden prefix":               {given: unseen.and(acls(onPrefix)), change: removeACL(onPrefix), want: want{mayOpen("ord")}},
			"all topics are hidden":         {given: unseen.and(acls(onAll)), change: removeACL(onAll), want: want{mayOpen("acl/all-topics")}},
			"a topic with the name of a hidden prefix keeps its ACL": {
				given: unseen.and(acls(onPrefix, "Allow app Read Topic ord")), change: removeACL(onPrefix), want: want{mayOpen("ord")},
			},
			"a hidden topic after its prefix": {
				given: unseen.and(acls(last, onPrefix)), earlier: []Change{removeACL(onPrefix)}, change: removeACL(last), want: want{mayOpen("orders")},
			},
			"a hidden topic before its prefix": {
				given: unseen.and(acls(last, onPrefix)), earlier: []Change{removeACL(last)}, change: removeACL(onPrefix),
				want: want{mayOpen("ord"), mayOpen("orders")},
			},
			"the second of two on a hidden topic": {
				given: unseen.and(acls(last, second)), earlier: []Change{removeACL(second)}, change: removeACL(last), want: want{mayOpen("orders")},
			},
			"a hidden topic, in doubt": {
				given:  inDoubt().and(topic("orders", ""), hidden("orders"), acls(last)),
				change: removeACL(last), want: want{harm("exposure:orders", "hide the value", bothPatterns)},
			},
			"a hidden topic, and the default cannot be read": {
				given:  orders.and(hidden("orders"), denied(readBrokerConfigs)),
				change: removeACL(last), want: want{harm("exposure:orders", reasonFor(readBrokerConfigs), bothPatterns).without("hide the value")},
			},
		},
		beside: scenarios{
			"a hidden topic of a closed cluster": {given: orders.and(hidden("orders")), change: removeACL(last), unsent: noOffsets},
			"a hidden topic of a cluster that denies all names": {
				given: inDoubt().and(hidesUnknown, acls(last)), change: removeACL(last), unsent: noOffsets,
			},
			"a hidden topic keeps another ACL": {given: unseen.and(acls(last, second)), change: removeACL(last), unsent: noOffsets},
			"a hidden topic keeps a prefix":    {given: unseen.and(acls(last, onPrefix)), change: removeACL(last), unsent: noOffsets},
			"a name that no topic can have":    {given: unseen.and(acls("Deny app Read Topic a,b")), change: removeACL("Deny app Read Topic a,b")},

			"a closed cluster":  {given: orders.and(filesHave(allowEveryone + "=false")), change: removeACL(last), unsent: noOffsets},
			"Kafka's default":   {given: orders, change: removeACL(last), unsent: noOffsets},
			"one of two":        {given: open.and(orders...).and(acls(second)), change: removeACL(last), unsent: []request{readBrokerConfigs, readWrites}},
			"a prefix stays":    {given: open.and(orders...).and(acls("Allow audit Read Topic ord*")), change: removeACL(last), unsent: noOffsets},
			"an update":         {given: open.and(orders...), change: &ACL{Before: acl(last), After: acl(second)}, unsent: noOffsets},
			"no records so far": {given: open.and(topic("orders", ""), acls(last)), change: removeACL(last)},
			"no such topic":     {given: open.and(acls(last)), change: removeACL(last)},
			"a group":           {given: open.and(acls("Allow app Read Group app"), groups(consumer("app"))), change: removeACL("Allow app Read Group app")},
			"a new ACL":         {given: open.and(orders...), change: addACL(second), unsent: noOffsets},
		},
		unread: scenarios{
			"offsets": {
				given: open.and(orders...).and(failing(readWrites, kafkaapi.ErrNoLeader)), change: removeACL(last), want: want{note("Start the brokers")},
			},
			"the new ACL of a hidden topic": {
				given: unseen.and(acls(last)), change: &ACL{Before: acl(last), After: kafkaapi.ACL{ResourceType: "Topic"}},
				want: want{note("not known until the apply")},
			},
			"the default": {given: orders.and(denied(readBrokerConfigs)), change: removeACL(last), want: want{passesWithout(readBrokerConfigs)}},
			"the new ACL": {
				given: open.and(orders...), change: &ACL{Before: acl(last), After: kafkaapi.ACL{ResourceType: "Topic"}}, want: want{note("not known until the apply")},
			},
		},
	}
}
