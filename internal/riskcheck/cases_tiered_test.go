// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	tieredOn      = "remote.storage.enable=true"
	tieredLimited = tieredOn + " retention.bytes=1000000"
	brokerLimit   = "log.retention.bytes=1000000"
	tieredFault   = "KAFKA-20732"
)

func kafka39(c *fakeCluster) { c.overestimatesTiered = true }

// withOwnConfigs returns a change of configs by the resource that plans the moves of the request "own".
func withOwnConfigs(change string) []Change {
	own := setTopic("orders", change)
	own.Request = "own"
	return []Change{own}
}

func tieredMoveCases() cases {
	orders := func(configs string) given { return given{kafka39, ordersOn23(configs)} }
	limited, unlimited := orders(tieredLimited), orders(tieredOn)
	found := want{harm("data_loss:orders", `A move can delete the oldest records of topic "orders"`, tieredFault, `guide "Tiered storage"`)}
	noRead := []request{readTopicConfigs}
	ownMove := func() *Moves { return away(1, 2).by("own") }
	ofBalance := func(followsFirst bool) *Moves {
		moves := away(1, 2)
		moves.ByTopic["orders"][0].OfBalance, moves.ByTopic["orders"][0].FollowsFirst = true, followsFirst
		moves.ByTopic["orders"][0].WhyOneStep = "broker 2 is demoted"
		return moves
	}

	return cases{
		harm: scenarios{
			"a new first replica":     {given: limited, change: away(1, 2), want: found, unsent: []request{readSizes}},
			"an apply":                {given: limited, change: &Moves{ByTopic: away(1, 2).ByTopic, written: &Written{}}, want: found},
			"the only replica":        {given: limited, change: away(1), want: found},
			"a limit of 0":            {given: orders(tieredOn + " retention.bytes=0"), change: away(1, 2), want: found},
			"the cluster default":     {given: unlimited.and(defaultHas(brokerLimit)), change: away(1, 2), want: found},
			"a limit in the files":    {given: unlimited.and(filesHave(brokerLimit)), change: away(1, 2), want: found},
			"only the new leader has": {given: unlimited.and(brokerHas(3, brokerLimit)), change: move([]int32{1, 2}, 3, 2), want: found},
			"a balance without a present replica": {
				given: limited, change: ofBalance(false), want: want{harm("data_loss:orders", tieredFault, "partitions [0] (broker 2 is demoted)", "end the demotion", "add the topic to keep")},
			},
			"brokers describe only the topic": {
				given: unlimited.and(brokerHas(3, brokerLimit), denied(readBrokerConfigs)), change: move([]int32{1, 2}, 3, 2), want: found,
			},
			"the new leader is down":        {given: limited.and(down(1)), change: away(1, 2), want: found},
			"its resource sets a limit":     {given: unlimited, earlier: withOwnConfigs("retention.bytes=5"), change: ownMove(), want: found},
			"its resource may set a limit":  {given: unlimited, earlier: withOwnConfigs("retention.bytes=?"), change: ownMove(), want: found},
			"its resource turns tiering on": {given: orders("retention.bytes=5"), earlier: withOwnConfigs(tieredOn), change: ownMove(), want: found},
			"its resource uncovers a limit": {
				given:   orders(tieredOn + " retention.bytes=-1").and(defaultHas(brokerLimit)),
				earlier: withOwnConfigs("retention.bytes"), change: ownMove(), want: found,
			},
			"the cluster default, and the new leader is down": {
				given: unlimited.and(defaultHas(brokerLimit), down(1)), change: away(1, 2), want: found,
			},
			"its resource uncovers a limit, and the new leader is down": {
				given:   orders(tieredOn+" retention.bytes=-1").and(defaultHas(brokerLimit), down(1)),
				earlier: withOwnConfigs("retention.bytes"), change: ownMove(), want: found,
			},
			"its resource has unknown configs": {
				given: limited, earlier: withOwnConfigs("remote.storage.enable=? retention.bytes=?"), change: ownMove(), want: found,
			},
			"another resource removes the limit": {
				given: limited, earlier: []Change{setTopic("orders", "retention.bytes=-1")}, change: ownMove(), want: found,
			},
		},
		beside: scenarios{
			"another version":                      {given: given{ordersOn23(tieredLimited)}, change: away(1, 2), unsent: noRead},
			"a new follower":                       {given: limited, change: away(2, 1), unsent: noRead},
			"a copy in two steps":                  {given: limited, change: ofBalance(true), unsent: noRead},
			"another order":                        {given: limited, change: away(3, 2), unsent: noRead},
			"a new follower behind another leader": {given: limited, change: away(3, 1), unsent: noRead},
			"a new partition": {
				given: limited, change: &Moves{ByTopic: map[string][]risk.Move{"orders": risk.MovesOf(1, 2, nil, []int32{1}, nil)}}, unsent: noRead,
			},
			"a plain topic":                  {given: orders("retention.bytes=1000000"), change: away(1, 2)},
			"no limit":                       {given: unlimited, change: away(1, 2)},
			"no limit despite a default":     {given: orders(tieredOn + " retention.bytes=-1").and(defaultHas(brokerLimit)), change: away(1, 2)},
			"only another broker has":        {given: unlimited.and(brokerHas(1, brokerLimit)), change: move([]int32{1, 2}, 3, 2)},
			"its resource removes the limit": {given: limited, earlier: withOwnConfigs("retention.bytes"), change: ownMove()},
			"its resource turns tiering off": {given: limited, earlier: withOwnConfigs("remote.storage.enable=false"), change: ownMove()},
			"its resource removes the limit, and the new leader is down": {
				given: limited.and(down(1)), earlier: withOwnConfigs("retention.bytes"), change: ownMove(),
			},
			"a plain topic with unknown configs": {
				given: orders(""), earlier: withOwnConfigs("remote.storage.enable=? retention.bytes=?"), change: ownMove(),
			},
			"no records": {given: given{kafka39, topic("orders", tieredLimited, fakePartition{}.on(2, 3))}, change: away(1, 2)},
			"only another partition has records": {
				given: given{kafka39, topic("orders", tieredLimited, fakePartition{}.on(2, 3), records(10, day))}, change: away(1, 2),
			},
		},
		unread: scenarios{
			"the topic": {given: limited.and(denied(readTopicConfigs)), change: away(1, 2)},
			"offsets": {
				given: limited.and(denied(readOffsets)), change: away(1, 2), want: want{unchecked("data_loss:orders", reasonFor(readOffsets), tieredFault)},
			},
		},
	}
}

func TestEachTieredTopicOfABalanceHasARisk(t *testing.T) {
	facts, moves := given{kafka39, topic("plain", ""), topic("follows", tieredLimited)}, &Moves{ByTopic: map[string][]risk.Move{
		"plain": away(1, 2).ByTopic["orders"], "follows": away(2, 1).ByTopic["orders"],
	}}
	var names []string
	for i := range 30 {
		name := fmt.Sprint("tiered-", i)
		names, facts = append(names, name), facts.and(topic(name, tieredLimited, records(1, day)))
		moves.ByTopic[name] = away(1, 2).ByTopic["orders"]
	}
	slices.Sort(names)

	cluster := facts.cluster()
	var each want
	for _, name := range names {
		each = append(each, harm("data_loss:"+name, tieredFault))
	}
	each.check(t, Check(t.Context(), cluster.facts(), moves))
	if topics, brokers := cluster.count(readTopicConfigs), cluster.count(readBrokerConfigs); topics != len(names)+1 || brokers != 2 {
		t.Errorf("The plan has read %d topics and %d brokers, want each new leader's topic and each broker once", topics, brokers)
	}
}

func TestUnreadableTopicHidesNoOtherTieredTopic(t *testing.T) {
	facts := given{kafka39, topic("bills", tieredLimited), hidden("bills"), ordersOn23(tieredLimited)}.cluster().facts()
	moves := away(1, 2)
	moves.ByTopic["bills"] = moves.ByTopic["orders"]

	want{harm("data_loss:orders", tieredFault)}.check(t, Check(t.Context(), facts, moves))
}

func TestLimitedReplicas(t *testing.T) {
	orders := func(configs string) given { return given{kafka39, ordersOn23(configs)} }
	unlimited := orders(tieredOn)

	for name, tt := range map[string]struct {
		given   given
		limited []int32
		unsent  request
	}{
		"its own limit":                 {orders(tieredLimited), []int32{2, 3}, readBrokerConfigs},
		"the cluster default":           {unlimited.and(defaultHas(brokerLimit)), []int32{2, 3}, ""},
		"the limit of one broker":       {unlimited.and(brokerHas(3, brokerLimit)), []int32{3}, ""},
		"few rights":                    {unlimited.and(brokerHas(3, brokerLimit), denied(readBrokerConfigs)), []int32{3}, ""},
		"a broker that is down":         {unlimited.and(down(3)), nil, ""},
		"it is down, beside a default":  {unlimited.and(down(3), filesHave(brokerLimit)), []int32{2, 3}, ""},
		"unreadable configs":            {orders("").and(denied(readTopicConfigs)), []int32{2, 3}, readBrokerConfigs},
		"no limit":                      {unlimited, nil, ""},
		"no limit of its own":           {orders(tieredOn+" retention.bytes=-1").and(defaultHas(brokerLimit), down(3)), nil, readBrokerConfigs},
		"a limit without tiers":         {orders("retention.bytes=1000000"), nil, readBrokerConfigs},
		"before Kafka 3.5":              {given{ordersOn23(tieredLimited)}, nil, readTopicConfigs},
		"before a broker has shown 3.9": {given{func(c *fakeCluster) { c.mayBeTiered = true }, ordersOn23(tieredLimited)}, []int32{2, 3}, ""},
	} {
		cluster := tt.given.cluster()
		replicas := []kafkaapi.Replica{{Topic: "orders", Broker: 2}, {Topic: "orders", Broker: 3}}

		found := cluster.facts().LimitedReplicas(t.Context(), replicas)
		for _, r := range replicas {
			if found[r] != slices.Contains(tt.limited, r.Broker) {
				t.Errorf("%s: the limited replicas are %v, want those on %v", name, found, tt.limited)
			}
		}
		if cluster.count(tt.unsent) > 0 {
			t.Errorf("%s: it has read the %s", name, tt.unsent)
		}
	}
}
