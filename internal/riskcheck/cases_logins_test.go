// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// login parses "app 512".
func login(text string) kafkaapi.ScramCredential {
	user, bits, _ := strings.Cut(text, " ")
	return kafkaapi.ScramCredential{User: user, Mechanism: kafkaapi.Mechanism("SCRAM-SHA-" + bits)}
}

func logins(texts ...string) fact {
	return func(c *fakeCluster) {
		c.credentials = map[kafkaapi.ScramCredential]int32{}
		for _, text := range texts {
			c.credentials[login(text)] = 4096
		}
	}
}

func damaged(user string) fact { return func(c *fakeCluster) { c.damagedUser = user } }

func deleteLogin(text string) Credentials { return Credentials{Deleted: login(text)} }

func notedLogin(text string) Credentials { return Credentials{Deleted: login(text), MustGoOn: true} }

func loginCases() map[string]cases {
	deleted, written := deleteLogin("app 512"), topic("orders", "", records(1, time.Minute))
	producer := given{logins("app 512", "green 512"), acls("Allow app Write Topic orders"), written}
	reader := given{logins("app 512"), acls("Allow app Read Topic orders", "Allow app Read Group app"), topic("orders", "")}
	shared, both := producer.and(acls("Allow green Write Topic orders")), producer.and(logins("app 256", "app 512"))
	stops := func(texts ...string) want {
		return want{harm("outage:orders", texts...).without("deletes the ACL")}
	}

	return map[string]cases{"the applications that lose their only login": merged(openLoginCases(), foundBesideUnreadCases(true), cases{
		harm: scenarios{
			"a producer": {given: producer, change: deleted, want: stops("lose their login", `credential of "User:app"`, "declare it again")},
			"a consumer": {given: reader.and(groups(consumer("app", "orders"))), change: deleted, want: stops(`Group "app"`, "stop the application")},
			"an open cluster": {
				given: producer.and(brokerHas(1, "allow.everyone.if.no.acl.found=true")), change: deleted, want: stops(),
			},
			"beside a user that cannot be listed": {given: producer.and(damaged("green")), change: deleted, want: stops()},
			"two ACLs that cover each other":      {given: producer.and(acls("Allow app All Topic ord*")), change: deleted, want: stops()},
			"beside an administrator":             {given: producer.and(acls("Allow admin All Topic *")), change: deleted, want: stops(`"User:admin"`)},
			"both mechanisms":                     {given: both, earlier: []Change{deleteLogin("app 256")}, change: deleted, want: stops()},
			"both users": {
				given: shared, earlier: []Change{deleteLogin("green 512")}, change: deleted, want: stops(`"User:app", "User:green"`),
			},
		},
		beside: scenarios{
			"the producer has stopped":  {given: producer.and(topic("orders", "", records(1, day))), change: deleted},
			"the consumer has stopped":  {given: reader.and(groups(consumer("app", "orders").stopped())), change: deleted},
			"another user has access":   {given: shared, change: deleted},
			"everyone has access":       {given: producer.and(acls("Allow * Write Topic orders")), change: deleted},
			"the other mechanism stays": {given: both, change: deleted, unsent: []request{readWrites, readGroups}},
			"the user has no ACL":       {given: producer, change: deleteLogin("green 512"), unsent: []request{readWrites, readGroups}},
			"Kafka lacks it already":    {given: producer.and(logins()), change: deleted},
			"a deletion that must go on": {
				given: producer, change: notedLogin("app 512"), want: want{note("lose their login", "declare it again")},
			},
			"after a deletion that must go on": {given: shared, earlier: []Change{notedLogin("green 512")}, change: deleted},
			"before one":                       {given: shared, earlier: []Change{deleteLogin("green 512")}, change: notedLogin("app 512")},
			"nothing is deleted":               {given: producer, change: Credentials{}, unsent: []request{readACLs, readCredentials}},
		},
		unread: scenarios{
			"ACLs": {given: producer.and(denied(readACLs)), change: deleted, want: want{unchecked("outage:credential/app", reasonFor(readACLs)).quiet()}},
			"credentials": {
				given: producer.and(denied(readCredentials)), change: deleted,
				want: want{unchecked("outage:credential/app", reasonFor(readCredentials)).quiet()},
			},
			"the user's credentials": {
				given: producer.and(damaged("app")), change: deleted, want: want{unchecked("outage:credential/app", "UNKNOWN_SERVER_ERROR").quiet()},
			},
			"records": {
				given: producer.and(denied(readWrites)), change: deleted,
				want: want{unchecked("outage:orders", "a deleted credential", reasonFor(readWrites)).without("deletes the ACL")},
			},
			"records, for a deletion that must go on": {given: producer.and(denied(readWrites)), change: notedLogin("app 512")},
		},
	})}
}

func TestDeletedLoginsHaveOneVerdictInEveryOrder(t *testing.T) {
	cluster := given{
		logins("app 256", "app 512", "green 512", "audit 512"),
		acls("Allow app Write Topic orders", "Allow green Write Topic orders", "Allow app Write Topic events", "Allow audit Write Topic events"),
		topic("orders", "", records(1, time.Minute)), topic("events", "", records(1, time.Minute)),
	}.cluster()

	all := []string{"app 256", "app 512", "green 512"}
	for _, order := range [][]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		var ids []string
		facts := cluster.facts()
		for _, i := range order {
			for _, finding := range Check(t.Context(), facts, deleteLogin(all[i])) {
				ids = append(ids, finding.ID())
			}
		}
		if !slices.Equal(ids, []string{"outage:orders"}) {
			t.Errorf("In the order %v, the risks are %q", order, ids)
		}
	}
}

// Allocations stand for the work, which must not depend on how many other users share a topic.
func TestWorkForDeletedLoginsGrowsWithTheirNumber(t *testing.T) {
	allocations := func(users int, order func([]string)) float64 {
		var names []string
		var shared given
		for i := range users {
			names = append(names, fmt.Sprintf("site-%03d 512", i))
			shared = shared.and(acls(fmt.Sprintf("Allow site-%03d All Topic meters.*", i), fmt.Sprintf("Allow site-%03d Read Group *", i)))
		}
		for i := range 20 {
			name := fmt.Sprint("meters.", i)
			shared = shared.and(topic(name, "", records(1, time.Minute)), groups(consumer(name, name)))
		}
		cluster := shared.and(logins(names...)).cluster()
		order(names)

		return testing.AllocsPerRun(1, func() {
			facts := cluster.facts()
			for i, name := range names {
				if stops := len(Check(t.Context(), facts, deleteLogin(name))) > 0; stops != (i == users-1) {
					t.Fatalf("Deletion %d of %d stops: %t", i+1, users, stops)
				}
			}
		})
	}

	for _, order := range []func([]string){slices.Sort[[]string], slices.Reverse[[]string]} {
		if few, many := allocations(25, order), allocations(100, order); many > 5*few {
			t.Errorf("Four times the users need %.1f times the allocations", many/few)
		}
	}
}

func TestDeletedLoginIsNoRemovedACL(t *testing.T) {
	facts := given{
		logins("app 512"), acls("Allow app Write Topic orders", "Allow green Write Topic orders"), topic("orders", "", records(1, time.Minute)),
		brokerHas(1, "allow.everyone.if.no.acl.found=true"),
	}.cluster().facts()

	findings := append(Check(t.Context(), facts, deleteLogin("app 512")), Check(t.Context(), facts, removeACL("Allow green Write Topic orders"))...)
	if slices.ContainsFunc(findings, func(f risk.Finding) bool { return f.Risk == risk.Exposure }) {
		t.Errorf("The topic keeps the ACL of app, but the plan has %v", findings)
	}
}
