// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	oneDay      = "log.retention.ms=86400000"
	oneWeek     = "log.retention.ms=604800000"
	oneMonth    = "log.retention.ms=2592000000"
	guide       = "Moves between brokers that differ"
	emptyBroker = "no replicas of any topic"
	smallLimit  = "message.max.bytes=100000"
)

func movedCases() map[string]cases {
	return map[string]cases{
		"the records that the new broker of a partition deletes": merged(movedLossCases(), movedLossTogetherCases()),
		"the limits of a new first replica":                      movedLimitCases(),
		"the new leader of a tiered partition":                   tieredMoveCases(),
	}
}

// move returns the moves of partition 0 of "orders", whose first replica leads, and whose replicas are in sync.
func move(from []int32, to ...int32) *Moves {
	return &Moves{ByTopic: map[string][]risk.Move{"orders": risk.MovesOf(0, from[0], from, to, from)}}
}

// away returns the moves from brokers 2 and 3.
func away(to ...int32) *Moves { return move([]int32{2, 3}, to...) }

// by returns the moves as those of one request.
func (m *Moves) by(request string) *Moves {
	for i := range m.ByTopic["orders"] {
		m.ByTopic["orders"][i].Request = request
	}
	return m
}

// ordersOn23 returns the topic with records of 3 days on brokers 2 and 3.
func ordersOn23(configs string, more ...fakePartition) fact {
	return topic("orders", configs, append([]fakePartition{records(20, 3*day).on(2, 3)}, more...)...)
}

func movedLossCases() cases {
	short := given{ordersOn23(""), brokerHas(1, oneDay)}
	loss := want{harm("data_loss:orders", "retention.ms: 7 days -> 1 day (partition 0 gets the values of broker 1)", "20 records",
		"The cause is log.retention.ms", "choose another broker", "only if the broker has no replica of this topic",
		emptyBroker, "give the broker that value first", guide)}
	noRecords := []request{readOffsets, readOffsetsByTime, readGroups, readSizes, readLogs}
	empty := fakePartition{}.on(2, 3)

	return cases{
		harm: scenarios{
			"a new leader":   {given: short, change: away(1, 2), want: loss},
			"a new follower": {given: short, change: away(2, 3, 1), want: loss},
			"another order": {
				given: given{topic("orders", "", records(20, 3*day).on(2, 1)), brokerHas(1, oneDay)}, change: move([]int32{2, 1}, 1, 2),
				want: want{harm("data_loss:orders", "broker 1", "may have deleted these records already").without("earlier apply", emptyBroker)},
			},
			"the leader keeps more than the others": {
				given: given{topic("orders", "", records(20, 10*day).on(2, 3)), brokerHas(2, oneMonth)}, change: away(3, 2),
				want: want{harm("data_loss:orders", "30 days -> 7 days", "broker 3")},
			},
			"a size": {
				given: given{ordersOn23(""), brokerHas(1, "log.retention.bytes=1000")}, change: away(1, 2),
				want: want{harm("data_loss:orders", "10 records", "log.retention.bytes")}, unsent: []request{readSizes},
			},
			"compaction": {
				given: given{ordersOn23(""), brokerHas(1, "log.cleanup.policy=compact")}, change: away(2, 1),
				want: want{harm("data_loss:orders", "delete -> compact")},
			},
			"a config whose name contains another": {
				given:  given{ordersOn23("cleanup.policy=compact"), brokerHas(1, oneMonth+" log.cleaner.delete.retention.ms=1000")},
				change: away(2, 1), want: want{harm("data_loss:orders", "The cause is log.cleaner.delete.retention.ms at").without("log.retention.ms")},
			},
			"unread records": {given: short.and(groups(consumer("app", "orders").at("orders", 5))), change: away(1, 2), want: want{harm("unread_data_loss:orders")}},
			"only the moved partition counts": {
				given: given{ordersOn23("", records(500, 3*day).on(2, 3)), brokerHas(1, oneDay)}, change: away(1, 2), want: loss,
			},
			"brokers describe only the topic": {given: short.and(denied(readBrokerConfigs)), change: away(1, 2), want: loss},
			"a follower is down":              {given: short.and(down(3)), change: away(2, 1), want: loss},
		},
		beside: scenarios{
			"equal brokers":         {given: given{ordersOn23("")}, change: away(1, 2), unsent: append(noRecords, readTopicConfigs)},
			"another broker":        {given: short, change: away(3, 2), unsent: append(noRecords, readTopicConfigs)},
			"an own value":          {given: short.and(ordersOn23("retention.ms=604800000")), change: away(1, 2), unsent: noRecords},
			"the target keeps more": {given: short.and(brokerHas(1, oneMonth)), change: away(1, 2), unsent: noRecords},
			"newer records":         {given: short.and(topic("orders", "", records(20, time.Hour).on(2, 3))), change: away(1, 2)},
			"records of another partition": {
				given: short.and(topic("orders", "", empty, records(20, 3*day).on(2, 3))), change: away(1, 2),
			},
			"each partition is newer than the retention of its own target": {
				given: short.and(topic("orders", "", records(20, time.Hour).on(2), records(20, 3*day).on(2)), brokerHas(3, "log.retention.ms=432000000")),
				change: &Moves{ByTopic: map[string][]risk.Move{
					"orders": slices.Concat(risk.MovesOf(0, 2, []int32{2}, []int32{1}, nil), risk.MovesOf(1, 2, []int32{2}, []int32{3}, nil)),
				}},
			},
			"another partition has no leader": {
				given: short.and(topic("orders", "", records(20, time.Hour).on(2), empty.on(3)), down(3)), change: move([]int32{2}, 1),
			},
			"a follower that stays": {
				given: short.and(topic("orders", "", records(20, 3*day).on(2, 1))), change: move([]int32{2, 1}, 2, 1, 3), unsent: noRecords,
			},
			"unclean elections":                {given: short.and(brokerHas(1, "unclean.leader.election.enable=true")), change: away(1, 2), unsent: noRecords},
			"equal brokers hide their configs": {given: given{ordersOn23(""), denied(readBrokerConfigs)}, change: away(1, 2), unsent: noRecords},
		},
		unread: scenarios{
			"the offsets": {
				given: short.and(denied(readOffsets)), change: away(1, 2), want: want{unchecked("unread_data_loss:orders", reasonFor(readOffsets), "broker 1")},
			},
			"the groups": {
				given:  given{topic("orders", "", records(20, time.Minute).on(2, 3)), brokerHas(1, "log.retention.ms=3600000"), denied(readGroups)},
				change: away(2, 1), want: want{unchecked("unread_data_loss:orders", reasonFor(readGroups), "retention.ms: 7 days -> 1 hour", "broker 1")},
			},
			"the topic": {given: short.and(denied(readTopicConfigs)), change: move([]int32{2, 1}, 1, 2), want: want{passesWithout(readTopicConfigs)}},
			"the topic, which the check of a copy reports": {given: short.and(denied(readTopicConfigs)), change: away(1, 2)},
			"the target": {given: short.and(down(1)), change: away(1, 2), want: want{note("Plan passes without", `topic "orders"`)}, unsent: noRecords},
		},
	}
}

// inEachOrder adds a scenario for each change as the last one.
func inEachOrder(all scenarios, name string, g given, w want, changes func() []Change) {
	for last := range changes() {
		planned := changes()
		change := planned[last]
		all[name+string(rune('A'+last))] = scenario{given: g, earlier: slices.Delete(planned, last, last+1), change: change, want: w}
	}
}

func movedLossTogetherCases() cases {
	all := cases{scenarios{}, scenarios{}, scenarios{}}
	equal, short := given{ordersOn23("")}, given{ordersOn23(""), brokerHas(1, oneDay)}
	pinned := short.and(ordersOn23("retention.ms=604800000"))
	loss := want{harm("data_loss:orders", "7 days -> 1 day", "broker 1")}

	inEachOrder(all.harm, "the target gets less", equal, loss, func() []Change { return []Change{away(1, 2), setBroker(1, oneDay)} })
	inEachOrder(all.harm, "the topic loses its value", pinned, loss, func() []Change { return []Change{away(1, 2), setTopic("orders", "retention.ms")} })
	inEachOrder(all.harm, "three changes", equal.and(brokerHas(2, oneWeek), brokerHas(1, oneWeek)), loss, func() []Change {
		return []Change{away(1, 2), setBroker(1, "log.retention.ms"), setDefault(oneDay)}
	})
	inEachOrder(all.beside, "all brokers get more", given{topic("orders", "", records(20, 10*day).on(2, 3))}, nil, func() []Change {
		return []Change{away(1, 2), setBroker(1, oneMonth), setBroker(2, oneMonth), setBroker(3, oneMonth)}
	})
	inEachOrder(all.beside, "the default reports it", equal.and(brokerHas(1, smallLimit)), nil, func() []Change {
		return []Change{away(2, 1), setDefault(oneDay)}
	})
	inEachOrder(all.unread, "an unknown value", equal, want{unchecked("data_loss:orders", "a new value is unknown")}, func() []Change {
		return []Change{away(1, 2), setBroker(1, "log.retention.ms=?")}
	})

	pin, other := setTopic("orders", "retention.ms=604800000"), setTopic("orders", "retention.bytes=-1")
	all.harm["a repair of the broker"] = scenario{given: short, earlier: []Change{setBroker(1, oneWeek)}, change: away(1, 2), want: loss}
	all.harm["another resource sets the value"] = scenario{given: short, earlier: []Change{setTopic("orders", "retention.ms=604800000")}, change: away(1, 2), want: loss}
	all.harm["its resource sets another config"] = scenario{given: short, earlier: []Change{other}, change: away(1, 2).by(other.Request), want: loss}
	all.beside["its resource sets the value first"] = scenario{given: short, earlier: []Change{pin}, change: away(1, 2).by(pin.Request)}

	follower := records(20, 3*day).on(2, 1)
	reordered := func(p fakePartition, w want) scenario {
		return scenario{given: short.and(topic("orders", "", p)), earlier: []Change{pin}, change: move([]int32{2, 1}, 1, 2).by(pin.Request), want: w}
	}
	all.beside["the follower has no such records"] = reordered(records(20, time.Hour).on(2, 1), nil)
	all.beside["the follower still has the records"] = reordered(follower, want{note("Follower may delete records", guide).without("did not check")})
	silent := reordered(follower, want{note("Follower may delete records", "did not check", "first offset at broker 1", reasonFor(readFollowers))})
	silent.given = silent.given.and(denied(readFollowers))
	all.unread["the first offset of the follower"] = silent
	follower.deletedAt = map[int32]int64{1: 20}
	all.harm["the follower has deleted the records"] = reordered(follower, want{harm("data_loss:orders", "deleted these records already")})

	all.beside["a discarded move"] = scenario{given: equal, earlier: []Change{away(1, 2).by("discarded")}, change: setBroker(1, oneDay)}
	all.beside["the move has reported it"] = scenario{given: short, earlier: []Change{away(1, 2)}, change: setBroker(1, "log.retention.ms=172800000")}
	return all
}

func movedLimitCases() cases {
	large := records(20, time.Second).on(2, 3).ofBytes(300_000)
	equal := given{topic("orders", "", large)}
	small := equal.and(brokerHas(1, smallLimit))
	rejects := want{harm("outage:orders", "max.message.bytes: 1.0 MiB -> 98 KiB (partition 0 gets the values of broker 1)", "The cause is message.max.bytes")}
	lagging := func(to ...int32) *Moves {
		return &Moves{ByTopic: map[string][]risk.Move{"orders": risk.MovesOf(0, 2, []int32{2, 1, 3}, to, []int32{2, 1})}}
	}
	strict := equal.and(brokerHas(1, "min.insync.replicas=3"))

	all := cases{
		harm: scenarios{
			"large records":           {given: small, change: away(1, 2), want: rejects},
			"a broker with a replica": {given: small, change: move([]int32{2, 1}, 1, 2), want: want{harm("outage:orders", "Give the topic").without(emptyBroker)}},
			"full batches":            {given: equal.and(brokerHas(1, "message.max.bytes=1000")), change: away(1, 2), want: want{harm("outage:orders", "16 KiB", "broker 1")}},
			"too few in sync":         {given: strict, change: lagging(1, 2, 3), want: want{harm("outage:orders", "min.insync.replicas: 1 -> 3", "(2 in sync)")}},
			"future timestamps": {
				given: given{topic("orders", "", records(1, -day).on(2, 3)), brokerHas(1, "log.message.timestamp.after.max.ms=3600000")}, change: away(1, 2),
				want: want{harm("outage:orders", "INVALID_TIMESTAMP")},
			},
		},
		beside: scenarios{
			"a follower":         {given: small, change: away(2, 1), unsent: []request{readWrites}},
			"small records":      {given: small.and(topic("orders", "", large.ofBytes(100))), change: away(1, 2)},
			"another partition":  {given: small.and(topic("orders", "", large.ofBytes(100), large)), change: away(1, 2)},
			"enough are in sync": {given: strict, change: move([]int32{2, 1, 3}, 1, 2, 3)},
			"the broker reports a value below the floor": {given: equal, earlier: []Change{setBroker(1, "message.max.bytes=1000")}, change: away(1, 2)},
		},
		unread: scenarios{"the records": {given: small.and(denied(readWrites)), change: away(1, 2), want: want{passesWithout(readWrites)}}},
	}
	for remedy, moves := range map[string]*Moves{"keep or cordoned": away(1, 2), "keep or demoted": move([]int32{2, 1}, 1, 2)} {
		moves.ByTopic["orders"][0].OfBalance = true
		all.harm["a balance with "+remedy] = scenario{given: small, change: moves, want: want{harm("outage:orders", remedy)}}
	}
	inEachOrder(all.harm, "the target gets less", equal, rejects, func() []Change { return []Change{away(1, 2), setBroker(1, smallLimit)} })
	return all
}
