// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"fmt"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func aclCases() map[string]cases {
	return map[string]cases{
		"the lockouts by an ACL":                      merged(lockoutCases(), doubtfulFirstACLCases()),
		"the last ACL of a topic or the cluster":      exposureCases(),
		"the gap between a deleted ACL and a new one": gapCases(),
		"the applications that need an ACL": merged(
			consumerCases(), withoutMembersCases(), producerCases(), streamsACLCases(), transactionCases(), foundBesideUnreadCases(false),
		),
	}
}

func lockoutCases() cases {
	const own, first = "Allow terraform All Cluster", "Allow app Read Topic orders"
	orders := given{topic("orders", "")}
	hiddenDefault := orders.and(filesHave(allowEveryone + "="))
	certain, doubtful := harm("lockout:first-acl/topic/orders", "locks out its users"), harm("lockout:first-acl/topic/orders", "may lock out")
	future, noted := given{filesHave(allowEveryone + "=true"), topic("other", "")}, note(`Topic "orders"`, allowEveryone)

	return cases{
		harm: scenarios{
			"Terraform's own ACL": {
				given: given{acls(own)}, change: removeACL(own),
				want: want{harm("lockout:user/terraform", "state rm ADDRESS here for only this instance before you apply")},
			},
			"the ACL of a protected principal": {
				given:  given{acls(own, "Allow apply Alter Topic orders"), protected("User:apply")},
				change: removeACL("Allow apply Alter Topic orders"), want: want{harm("lockout:user/apply")},
			},
			"the second of two ACLs": {
				given:   given{acls(own, "Allow terraform Alter Topic *", "Allow terraform Alter Topic orders")},
				earlier: []Change{removeACL("Allow terraform Alter Topic *")},
				change:  removeACL("Allow terraform Alter Topic orders"), want: want{harm("lockout:user/terraform")},
			},
			"first ACL on an open cluster": {given: orders.and(filesHave(allowEveryone + "=true")), change: addACL(first), want: want{certain}},
			"first ACL on a group": {
				given:  given{filesHave(allowEveryone + "=true"), groups(consumer("app"))},
				change: addACL("Allow app Read Group app"), want: want{harm("lockout:first-acl/group/app")},
			},
			"first ACL on a future topic":            {given: future.and(failOn(risk.Lockout)), change: addACL(first), want: want{noted}},
			"another topic is accepted":              {given: future.and(accept("lockout:first-acl/topic/other")), change: addACL(first), want: want{noted}},
			"an unknown topic shows an open cluster": {given: hiddenDefault, change: addACL(first), want: want{certain}},
			"a super user cannot tell": {
				given: given{topic("orders", "", records(1, day)), filesHave(allowEveryone+"=", superUsers+"=")}, change: addACL(first), want: want{doubtful},
			},
			"an ACL on all topics hides the default": {
				given:  given{filesHave(allowEveryone + "="), groups(consumer("app")), acls("Allow terraform All Topic *")},
				change: addACL("Allow app Read Group app"), want: want{harm("lockout:first-acl/group/app", "may lock out")},
			},
		},
		beside: scenarios{
			"the ACL of another user":         {given: given{acls(own, first)}, change: removeACL(first), unsent: []request{readBrokerConfigs}},
			"first ACL with Kafka's default":  {given: orders, change: addACL(first), unsent: []request{readPartitions, readTopicNames}},
			"first ACL on a closed cluster":   {given: orders.and(filesHave(allowEveryone + "=false")), change: addACL(first)},
			"a denial shows a closed cluster": {given: hiddenDefault.and(hidesUnknown), change: addACL(first)},
			"an accepted future topic":        {given: future.and(accept("lockout:first-acl/topic/ord*")), change: addACL(first)},
			"first ACL on a future group": {
				given: given{filesHave(allowEveryone + "=true"), groups(consumer("other"))}, change: addACL("Allow app Read Group app"),
			},
			"no authorizer":   {given: given{failing(readACLs, kafkaapi.ErrNoAuthorizer)}, change: removeACL(own)},
			"no such request": {given: given{failing(readACLs, kafkaapi.ErrUnsupported)}, change: removeACL(own)},
		},
		unread: scenarios{
			"ACLs": {given: given{denied(readACLs)}, change: removeACL(first), want: want{unchecked("lockout:acl/topic/orders", reasonFor(readACLs))}},
			"brokers": {
				given: orders.and(denied(readBrokers)), change: addACL(first), want: want{unchecked("lockout:first-acl/topic/orders", reasonFor(readBrokers))},
			},
			"no live broker": {given: orders.and(down(1), down(2), down(3)), change: addACL(first), want: want{unchecked("lockout:first-acl/topic/orders")}},
			"broker configs": {
				given:  orders.and(denied(readBrokerConfigs)),
				change: addACL(first), want: want{unchecked("lockout:first-acl/topic/orders", reasonFor(readBrokerConfigs))},
			},
			"topics": {given: given{filesHave(allowEveryone + "=true"), denied(readTopicNames)}, change: addACL(first), want: want{certain}},
		},
	}
}

func gapCases() cases {
	const literal, prefixed = "Allow app Read Topic orders", "Allow app Read Topic ord*"
	present := given{acls(literal)}

	return cases{
		harm: scenarios{
			"the deletion comes first": {given: present, earlier: []Change{removeACL(literal)}, change: addACL(prefixed), want: want{note("has a gap")}},
			"the new ACL comes first":  {given: present, earlier: []Change{addACL(prefixed)}, change: removeACL(literal), want: want{note("has a gap")}},
		},
		beside: scenarios{
			"one resource does both": {given: present, change: &ACL{Before: acl(literal), After: acl(prefixed)}},
			"another user":           {given: present, earlier: []Change{removeACL(literal)}, change: addACL("Allow other Read Topic ord*")},
			"no authorizer": {
				given: given{failing(readACLs, kafkaapi.ErrNoAuthorizer)}, earlier: []Change{removeACL(literal)}, change: addACL(prefixed),
			},
		},
		unread: scenarios{
			"ACLs, which the check of lockouts reports": {given: given{denied(readACLs)}, earlier: []Change{removeACL(literal)}, change: addACL(prefixed)},
		},
	}
}

func consumerCases() cases {
	const onTopic, onGroup = "Allow app Read Topic orders", "Allow app Read Group app"
	allowed := given{acls(onTopic, onGroup), topic("orders", "")}
	running := allowed.and(groups(consumer("app", "orders")))

	return cases{
		harm: scenarios{
			"a consumer loses its topic": {
				given: running, change: removeACL(onTopic), unsent: []request{readWrites},
				want: want{harm("outage:orders", `Group "app" has 2 members and reads topic "orders"`)},
			},
			"a consumer loses its group": {given: running, change: removeACL(onGroup), want: want{harm("outage:orders", `Group "app" will lose`)}},
			"a consumer gets a Deny":     {given: running, change: addACL("Deny app Read Topic ord*"), want: want{harm("outage:orders", "remove the Deny")}},
			"a consumer loses an ACL for all operations": {
				given:  given{acls("Allow app All Topic orders", onGroup), groups(consumer("app", "orders"))},
				change: removeACL("Allow app All Topic orders"), want: want{harm("outage:orders", `Group "app" will lose`)},
			},
			"offsets stand in during a rebalance": {
				given:  allowed.and(groups(consumer("app").rebalancing().at("orders", 0))),
				change: removeACL(onTopic), want: want{harm("outage:orders", `has 2 members and offsets for topic "orders"`)},
			},
			"the number of members is unknown": {
				given:  allowed.and(groups(consumer("app").undescribed().at("orders", 0))),
				change: removeACL(onTopic), want: want{harm("outage:orders", `Group "app" has members and`)},
			},
			"a rebalance without offsets is a doubt": {
				given:  allowed.and(groups(consumer("app").rebalancing())),
				change: removeACL(onTopic), want: want{note("may stop a running application", "brokers show no topic of it")},
			},
			"a group without topics is a doubt": {
				given: allowed.and(groups(consumer("app"))), change: removeACL(onGroup), want: want{note("brokers show no topic of it")},
			},
			"a removed Allow and a new Deny give one risk": {
				given: running, change: &ACL{Before: acl(onTopic), After: acl("Deny app Read Topic orders")}, want: want{harm("outage:orders")},
			},
		},
		beside: scenarios{
			"the consumer has stopped":     {given: allowed.and(groups(consumer("app").stopped().at("orders", 0))), change: removeACL(onTopic)},
			"the group reads other topics": {given: allowed.and(groups(consumer("app", "other").at("orders", 0))), change: removeACL(onTopic)},
			"the group has no topics":      {given: allowed.and(groups(consumer("app"))), change: removeACL(onTopic)},
			"another ACL covers it":        {given: running.and(acls("Allow app Read Topic *")), change: removeACL(onTopic), unsent: []request{readGroups}},
			"a new Allow":                  {given: running, change: addACL("Allow other Read Topic orders"), unsent: []request{readGroups}},
			"no authorizer": {
				given: running.and(failing(readACLs, kafkaapi.ErrNoAuthorizer)), change: addACL("Deny app Read Topic orders"), unsent: []request{readGroups},
			},
		},
		unread: scenarios{
			"ACLs": {given: running.and(denied(readACLs)), change: removeACL(onTopic), want: want{unchecked("outage:acl/topic/orders").quiet()}},
			"groups": {
				given:  allowed.and(denied(readGroups)),
				change: removeACL(onTopic), want: want{unchecked("outage:orders", reasonFor(readGroups), "brokers may hide groups")},
			},
			"groups, for another reason than ACLs": {
				given:  allowed.and(failing(readGroups, &kafkaapi.Error{Code: 14, CodeName: "COORDINATOR_LOAD_IN_PROGRESS"})),
				change: removeACL(onTopic), want: want{unchecked("outage:orders", "COORDINATOR_LOAD_IN_PROGRESS").without("hide groups")},
			},
		},
	}
}

func withoutMembersCases() cases {
	const onTopic, onGroup = "Allow app Read Topic orders", "Allow app Read Group flink"
	allowed := given{acls(onTopic, onGroup), topic("orders", "", records(5, day).then(5, time.Minute))}
	flink := consumer("flink").stopped().ofType("")
	running, named := allowed.and(groups(flink.at("orders", 6))), want{note(`Group "flink" has never had members`)}

	withMembers := allowed.and(groups(consumer("flink", "orders")))
	inOnePlan := func(c *fakeCluster) { c.settings.IsOnePlan = func() bool { return true } }

	return cases{
		harm: scenarios{
			"Flink loses its topic": {given: running, change: removeACL(onTopic), want: named},
			"Flink loses its group": {given: running, change: removeACL(onGroup), want: named},
			"an apply repeats an outage": {
				given: withMembers, earlier: []Change{removeACL(onTopic)}, change: removeACL(onGroup), want: want{harm("outage:orders")},
			},
		},
		beside: scenarios{
			"Flink has read only old records": {given: allowed.and(groups(flink.at("orders", 5))), change: removeACL(onTopic)},
			"the group has had members":       {given: allowed.and(groups(flink.ofType("consumer").at("orders", 6))), change: removeACL(onTopic)},
			"Flink reads another topic": {
				given: allowed.and(groups(flink.at("bills", 6))), change: removeACL(onTopic), unsent: []request{readWrites},
			},
			"a plan has the outage already": {given: withMembers.and(inOnePlan), earlier: []Change{removeACL(onTopic)}, change: removeACL(onGroup)},
		},
		unread: scenarios{
			"the records of Flink": {given: running.and(denied(readWrites)), change: removeACL(onTopic), want: want{note(`"flink"`, reasonFor(readWrites))}},
		},
	}
}

func producerCases() cases {
	const literal, prefixed, all = "Allow app Write Topic orders", "Allow app Write Topic ord*", "Allow app Write Topic *"
	const idempotent = "Allow app IdempotentWrite Cluster"
	busy := topic("orders", "", records(1, 59*time.Minute))
	oldKafka := func(c *fakeCluster) { c.dialect.NeedsIdempotentWrite = true }

	many, firstTen := given{acls(all)}, want{}
	for i := range 12 {
		many = many.and(topic(fmt.Sprintf("t%02d", i), "", records(1, time.Minute)))
		if i < 9 {
			firstTen = append(firstTen, harm(fmt.Sprintf("outage:t%02d", i)).without("Risk:"))
		}
	}
	acceptFirst := accept("outage:t00", "outage:t01")

	return cases{
		harm: scenarios{
			"a producer loses its topic": {
				given: given{acls(literal), busy}, change: removeACL(literal), unsent: []request{readGroups, readTopicNames},
				want: want{harm("outage:orders", "Producers will lose", "got a record 59 minutes ago")},
			},
			"a producer loses a prefix": {
				given: given{acls(prefixed), busy, topic("other", "", records(1, 0))}, change: removeACL(prefixed), want: want{harm("outage:orders")},
			},
			"a producer loses an ACL for all operations": {
				given: given{acls("Allow app All Topic orders"), busy}, change: removeACL("Allow app All Topic orders"), want: want{harm("outage:orders")},
			},
			"timestamps in the future are a doubt": {
				given: given{acls(literal), topic("orders", "", records(1, -day))}, change: removeACL(literal), want: want{note("timestamps in the future")},
			},
			"IdempotentWrite on old brokers is a doubt": {
				given: given{acls(literal, idempotent), busy, oldKafka}, change: removeACL(idempotent), want: want{note("If its producer is idempotent")},
			},
			"the tenth risk has the IDs of the others": {
				given: many, change: removeACL(all),
				want: append(firstTen[:9:9], harm("outage:t09", "for 2 more topics", "\nRisk: outage:t10\nRisk: outage:t11")),
			},
			"risks that fail the plan come first": {
				given: many.and(failOn(risk.Outage), acceptFirst), change: removeACL(all),
				want: append(firstTen[2:9:9], harm("outage:t09"), harm("outage:t10"), harm("outage:t11").without("Risk:"), firstTen[0], firstTen[1]),
			},
		},
		beside: scenarios{
			"the last record is older than an hour": {given: given{acls(literal), topic("orders", "", records(1, 61*time.Minute))}, change: removeACL(literal)},
			"the topic does not exist":              {given: given{acls(literal)}, change: removeACL(literal)},
			"only brokers write the topic":          {given: given{acls(all), topic("__consumer_offsets", "", records(1, 0))}, change: removeACL(all)},
			"IdempotentWrite on new brokers":        {given: given{acls(literal, idempotent), busy}, change: removeACL(idempotent)},
			"no topic can have the name":            {given: given{acls("Allow app Write Topic a/b"), hidesUnknown}, change: removeACL("Allow app Write Topic a/b")},
			"no topic has only dots":                {given: given{acls("Allow app Write Topic .."), hidesUnknown}, change: removeACL("Allow app Write Topic ..")},
		},
		unread: scenarios{
			"records": {given: given{acls(literal), busy, denied(readWrites)}, change: removeACL(literal), want: want{unchecked("outage:orders", reasonFor(readWrites))}},
			"topics":  {given: given{acls(prefixed), denied(readTopicNames)}, change: removeACL(prefixed), want: want{unchecked("outage:ord", reasonFor(readTopicNames))}},
			"hidden topics with the prefix": {
				given: given{acls(prefixed, "Allow app Write Topic ord"), hidesUnknown}, change: removeACL(prefixed), want: want{unchecked("outage:ord", reasonFor("ord"))},
			},
			"hidden topics": {given: given{acls(all), hidesUnknown}, change: removeACL(all), want: want{unchecked("outage:acl/all-topics", `DESCRIBE on Topic "*"`)}},
		},
	}
}

func streamsACLCases() cases {
	const changelog = "shop-v1-counts-changelog"
	const writes, reads = "Allow shop Write Topic " + changelog, "Allow shop Read Topic " + changelog
	allowed := given{acls(writes, reads, "Allow shop Read Group shop"), topic(changelog, "")}
	internal := want{harm("outage:"+changelog, `application "shop" is running`)}

	return cases{
		harm: scenarios{
			"Streams cannot write its quiet changelog": {given: allowed.and(groups(streams("shop", "orders"))), change: removeACL(writes), want: internal},
			"Streams cannot read its changelog":        {given: allowed.and(groups(streams("shop", "orders"))), change: removeACL(reads), want: internal},
			"brokers show the changelog": {
				given: allowed.and(groups(streams("shop").withStreamsProtocol(changelog))), change: removeACL(writes), want: internal,
			},
			"Streams is in a rebalance": {given: allowed.and(groups(consumer("shop").rebalancing())), change: removeACL(writes), want: internal},
			"Streams is not described":  {given: allowed.and(groups(consumer("shop").undescribed())), change: removeACL(writes), want: internal},
			"other groups are hidden":   {given: allowed.and(groups(streams("shop")), denied(readGroups)), change: removeACL(writes), want: internal},
		},
		beside: scenarios{
			"Streams has stopped":           {given: allowed.and(groups(streams("shop").stopped())), change: removeACL(writes)},
			"a plain consumer has the name": {given: allowed.and(groups(consumer("shop", changelog))), change: removeACL(writes)},
			"the ACL names a changelog that does not exist": {
				given: allowed.and(groups(streams("shop", "orders")), acls("Allow shop Write Topic old-changelog")), change: removeACL("Allow shop Write Topic old-changelog"),
			},
			"brokers show other changelogs":    {given: allowed.and(groups(streams("shop").withStreamsProtocol("shop-sums-changelog"))), change: removeACL(writes)},
			"a longer name owns the changelog": {given: allowed.and(groups(streams("shop"), streams("shop-v1").stopped())), change: removeACL(writes)},
		},
		unread: scenarios{
			"groups that may write a changelog": {
				given:  allowed.and(denied(readGroups), groups(consumer("shop").undescribed())),
				change: removeACL(writes), want: want{note("whether a Kafka Streams application writes", reasonFor(readGroups))},
			},
		},
	}
}

func transaction(id string, age time.Duration, isOpen bool) fact {
	return func(c *fakeCluster) {
		c.transactions = append(c.transactions, kafkaapi.Transaction{ID: id, Began: c.now.Add(-age), IsOpen: isOpen})
	}
}

func transactionCases() cases {
	const onID = "Allow app Write TransactionalID app-*"
	allowed := given{acls(onID, "Allow app Write Topic orders"), topic("orders", "", records(1, time.Minute))}
	const (
		ofEveryone = "Allow * All TransactionalID *"
		ofApp      = "Allow app Write TransactionalID *"
	)
	busy := given{topic("orders", "", records(1, time.Minute))}
	running := busy.and(transaction("app-1", 0, true))
	besideAdmin := acls(ofEveryone, "Allow admin All TransactionalID *", "Allow app Write Topic orders")
	mayStop := want{note("may stop a running application", `"app-1" had a transaction`)}
	stops := want{harm("outage:orders", `Transactional ID "app-1" had a transaction`, "got a record")}

	return cases{
		harm: scenarios{
			"a producer loses its transactional ID": {given: allowed.and(transaction("app-1", 50*time.Minute, false)), change: removeACL(onID), want: stops},
			"an old transaction is open":            {given: allowed.and(transaction("app-1", day, true)), change: removeACL(onID), want: stops},
			"an ID without a busy topic is a doubt": {
				given: given{acls(onID), transaction("app-1", 0, false)}, change: removeACL(onID), want: want{note(`"app-1" had a transaction`)},
			},
			"all users lose all IDs, and an administrator keeps them": {given: running.and(besideAdmin), change: removeACL(ofEveryone), want: mayStop},
			"a producer loses all IDs, and another principal keeps its ID": {
				given:  running.and(acls(ofApp, "Allow other Write TransactionalID app-1", "Allow app Write Topic orders")),
				change: removeACL(ofApp), want: mayStop,
			},
			"the producer may not write the guessed topic": {
				given:  running.and(acls(onID, "Allow app Write Topic orders", "Deny app Write Topic orders")),
				change: removeACL(onID), want: mayStop,
			},
		},
		beside: scenarios{
			"the last transaction is old":                                   {given: allowed.and(transaction("app-1", 70*time.Minute, false)), change: removeACL(onID), unsent: []request{readWrites}},
			"another ID is in use":                                          {given: allowed.and(transaction("other", 0, true)), change: removeACL(onID), unsent: []request{readWrites}},
			"the IDs are hidden, and the principal may write no busy topic": {given: busy.and(acls(onID), hidesUnknown), change: removeACL(onID)},
		},
		unread: scenarios{
			"transactions":             {given: allowed.and(denied(readTransactions)), change: removeACL(onID), want: want{note("with transactions", reasonFor(readTransactions))}},
			"hidden transactional IDs": {given: allowed.and(hidesUnknown), change: removeACL(onID), want: want{note(`DESCRIBE on TransactionalID "*"`)}},
			"all users lose all IDs, and an administrator keeps them": {
				given: busy.and(besideAdmin, hidesUnknown), change: removeACL(ofEveryone), want: want{note("with transactions")},
			},
			"a Deny covers more than the IDs of the producer": {
				given: allowed.and(hidesUnknown), change: addACL("Deny app Write TransactionalID *"), want: want{note("with transactions")},
			},
			"the producer may write a topic without ACLs": {
				given:  busy.and(acls(onID, "Allow admin All TransactionalID *"), hidesUnknown, brokerHas(1, "allow.everyone.if.no.acl.found=true")),
				change: removeACL(onID), want: want{note("with transactions")},
			},
		},
	}
}

func credentialCases() map[string]cases {
	const forget = "state rm ADDRESS for only this instance, and review the next plan"
	own := func(change risk.CredentialChange) Credentials {
		return Credentials{Own: Credential{User: "terraform", Mechanism: "SCRAM-SHA-512", Change: change}}
	}
	ofApp := func(change risk.CredentialChange) Credentials {
		return Credentials{Other: Credential{User: "app", Mechanism: "SCRAM-SHA-512", Change: change}}
	}
	overwrites := func(change risk.CredentialChange) Credentials { return Credentials{Overwritten: ofApp(change).Other} }
	deleted, unlisted := ofApp(risk.DeletesCredential), overwrites(risk.OtherPassword)
	unlisted.Overwritten.Err = deniedFor("credentials")
	reader := given{acls("Allow app Read Topic orders", "Allow app Read Group app"), topic("orders", "")}
	running := reader.and(groups(consumer("app", "orders")))

	return map[string]cases{
		"Terraform's own credential": {
			harm: scenarios{
				"deleted":      {change: own(risk.DeletesCredential), want: want{harm("lockout:credential/terraform", "delete its own", forget)}},
				"new password": {change: own(risk.OtherPassword), want: want{harm("lockout:credential/terraform", "change its own password")}},
			},
			beside: scenarios{"same password": {change: own(risk.KeepsPassword)}, "another user": {change: deleted}},
			unread: scenarios{"password": {change: own(risk.UnknownPassword), want: want{unchecked("lockout:credential/terraform")}}},
		},
		"the credential of a protected principal": {
			harm: scenarios{
				"deleted":      {given: given{protected("User:app")}, change: deleted, want: want{harm("lockout:credential/app", "lose its credential", forget)}},
				"new password": {given: given{protected("User:app")}, change: ofApp(risk.OtherPassword), want: want{harm("lockout:credential/app", "new password")}},
				"overwritten":  {given: given{protected("User:app")}, change: overwrites(risk.OtherPassword), want: want{harm("lockout:credential/app")}},
			},
			beside: scenarios{
				"written again": {given: given{protected("User:app")}, change: ofApp(risk.RewritesPassword)},
				"same password": {given: given{protected("User:app")}, change: ofApp(risk.KeepsPassword)},
				"another user":  {given: given{protected("User:apply")}, change: deleted},
			},
			unread: scenarios{
				"protected_principals": {given: given{protected("")}, change: deleted, want: want{unchecked("lockout:credential/app")}},
				"credentials":          {given: given{protected("User:app")}, change: unlisted, want: want{unchecked("lockout:credential/app", reasonFor("credentials"))}},
			},
		},
		"the applications that log in with a credential": {
			harm: scenarios{
				"a consumer":    {given: running, change: deleted, want: want{note("deletes the", `Group "app" has 2 members`)}, unsent: []request{readWrites}},
				"written again": {given: running, change: ofApp(risk.RewritesPassword), want: want{note("password again", "outside Terraform")}},
				"overwritten":   {given: running, change: overwrites(risk.OtherPassword), want: want{note("a new password")}},
				"the group of another user": {
					given: reader.and(groups(consumer("billing", "orders"))), change: deleted, want: want{note(`"orders"`).without("billing")},
				},
				"also a group without members": {
					given: running.and(acls("Allow app Read Group flink"), topic("orders", "", records(1, time.Minute)),
						groups(consumer("flink").stopped().ofType("").at("orders", 1))),
					change: deleted, want: want{note(`Group "flink"`, `also run group "app"`)},
				},
				"a producer": {
					given:  given{acls("Allow app Write Topic orders"), topic("orders", "", records(1, time.Minute))},
					change: ofApp(risk.OtherPassword), want: want{note("writes a new password", "got a record")},
				},
			},
			beside: scenarios{
				"same password":            {given: running, change: ofApp(risk.KeepsPassword)},
				"reported as a lockout":    {given: running.and(protected("User:app")), change: deleted},
				"the topic is not in use":  {given: reader.and(groups(consumer("app", "other"))), change: deleted},
				"no list, and not in use":  {given: reader, change: unlisted},
				"only an ACL for everyone": {given: given{acls("Allow * Read Topic orders"), groups(consumer("app", "orders"))}, change: deleted, unsent: []request{readGroups}},
			},
			unread: scenarios{
				"credentials": {
					given: running, change: unlisted,
					want: want{note("Plan passes without one of its checks", `user "app"`, reasonFor("credentials"))},
				},
				"ACLs":   {given: running.and(denied(readACLs)), change: deleted, want: want{note("did not check", reasonFor(readACLs))}},
				"groups": {given: reader.and(denied(readGroups)), change: deleted, want: want{note("did not check", reasonFor(readGroups))}},
			},
		},
	}
}
