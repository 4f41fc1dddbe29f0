// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// openLoginCases are about users without an Allow of their own.
func openLoginCases() cases {
	closed := given{logins("app 512", "green 512", "blue 512", "terraform 512"), topic("orders", "", records(1, time.Minute))}
	open, idle := closed.and(brokerHas(1, allowEveryone+"=true")), topic("orders", "", records(1, day))
	read := closed.and(idle, groups(consumer("shop", "orders")), acls("Allow * Read Topic orders"))
	first, deleted := []Change{deleteLogin("green 512")}, deleteLogin("app 512")
	nothing := []request{readWrites, readGroups}

	stops := func(given given, texts ...string) scenario {
		texts = append(texts, "declare it again", "without its variables", "moved block")
		return scenario{given: given, earlier: first, change: deleted, want: want{
			harm("outage:credential/green", texts...).without("stop the", "at a time"), harm("outage:credential/app", texts...),
		}}
	}
	notes := func(given given, earlier []Change, text string) scenario {
		return scenario{given: given, earlier: earlier, change: deleted, want: want{note("may stop a running application", `"app"`, text)}}
	}

	return cases{
		harm: scenarios{
			"no authorizer":             stops(closed.and(failing(readACLs, kafkaapi.ErrNoAuthorizer)), `Topic "orders" got a record`, "is open"),
			"a topic without ACLs":      stops(open, "is open"),
			"a hidden default":          stops(closed.and(inDoubt()...), "The brokers hide the value of allow.everyone.if.no.acl.found"),
			"an unread default":         stops(closed.and(denied(readBrokerConfigs)), "did not check that config"),
			"everyone may write":        stops(closed.and(acls("Allow * Write Topic ord*")), "An Allow for User:*"),
			"everyone may read":         stops(read.and(acls("Allow * Read Group *")), `Group "shop"`, "An Allow for User:*"),
			"a consumer without ACLs":   stops(open.and(idle, groups(consumer("shop", "orders"))), `Group "shop"`),
			"a Deny is no Allow":        stops(open.and(acls("Deny app Read Topic payroll"))),
			"a producer, hidden groups": stops(open.and(denied(readGroups))),
			"a third user": {
				given: open, earlier: append(first, deleteLogin("blue 512")), change: deleted, want: want{harm("outage:credential/app")},
			},
		},
		beside: scenarios{
			"one user":                    notes(open, nil, `Topic "orders" got a record`),
			"both mechanisms of one user": notes(open.and(logins("app 256", "app 512")), []Change{deleteLogin("app 256"), deleted}, "orders"),
			"the other keeps a mechanism": notes(open.and(logins("app 512", "green 256", "green 512")), first, "orders"),
			"the other has an Allow":      notes(open.and(acls("Allow green Read Topic idle")), first, "orders"),
			"the other is protected":      notes(open.and(protected("User:green")), first, "orders"),
			"the other is Terraform":      notes(open, []Change{deleteLogin("terraform 512")}, "orders"),
			"the other must go on":        notes(open, []Change{notedLogin("green 512")}, "orders"),
			"timestamps in the future":    notes(open.and(topic("orders", "", records(1, -day))), first, "in the future"),
			"both must go on": {
				given: open, earlier: []Change{notedLogin("green 512")}, change: notedLogin("app 512"), want: want{note(`User "app" will lose`)},
			},

			"no topic is in use":         {given: open.and(idle), earlier: first, change: deleted},
			"a closed cluster":           {given: closed, earlier: first, change: deleted, unsent: nothing},
			"each topic has an ACL":      {given: open.and(acls("Allow shop Write Topic orders")), earlier: first, change: deleted, unsent: nothing},
			"everyone may only describe": {given: closed.and(acls("Allow * Describe Topic *")), earlier: first, change: deleted, unsent: nothing},
			"everyone is denied": {
				given: closed.and(acls("Allow * All Topic *", "Deny * All Topic orders")), earlier: first, change: deleted, unsent: nothing,
			},
			"a group with its own user": {given: read.and(acls("Allow shop Read Group shop")), earlier: first, change: deleted, unsent: []request{readWrites}},
			"a consumer of a topic that is not open": {
				given: open.and(idle, topic("payroll", ""), acls("Allow shop Read Topic payroll"), groups(consumer("shop", "payroll"))), earlier: first, change: deleted,
			},
			"only brokers write": {
				given: open.and(idle, topic("__consumer_offsets", "", records(1, time.Minute))), earlier: first, change: deleted,
			},
		},
		unread: scenarios{
			"records of open topics": notes(open.and(denied(readWrites)), first, reasonFor(readWrites)),
			"groups of open topics":  notes(open.and(idle, denied(readGroups)), first, reasonFor(readGroups)),
			"names of topics":        notes(open.and(denied(readTopicNames)), first, reasonFor(readTopicNames)),
		},
	}
}

func TestLoginsWithoutAllowsHaveTheSameRisksInEveryOrder(t *testing.T) {
	all := []string{"app 256", "app 512", "green 512", "blue 512"}
	cluster := given{logins(all...), topic("orders", "", records(1, time.Minute)), brokerHas(1, allowEveryone+"=true")}.cluster()
	want := []string{"outage:credential/app", "outage:credential/blue", "outage:credential/green"}

	for _, order := range [][]int{{0, 1, 2, 3}, {3, 2, 1, 0}, {0, 2, 3, 1}, {2, 0, 1, 3}, {2, 3, 0, 1}, {1, 3, 0, 2}} {
		for _, isParallel := range []bool{false, true} {
			facts, found := cluster.facts(), make([][]string, len(order))
			var planning sync.WaitGroup
			for _, i := range order {
				planning.Go(func() {
					for _, finding := range Check(t.Context(), facts, deleteLogin(all[i])) {
						if !finding.IsNote() {
							found[i] = append(found[i], finding.ID())
						}
					}
				})
				if !isParallel {
					planning.Wait()
				}
			}
			planning.Wait()

			if ids := slices.Compact(slices.Sorted(slices.Values(slices.Concat(found...)))); !slices.Equal(ids, want) {
				t.Errorf("In the order %v (parallel: %t), the risks are %q", order, isParallel, ids)
			}
		}
	}
}
