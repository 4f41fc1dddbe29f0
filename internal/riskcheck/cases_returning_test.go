// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func returningCases() cases {
	const (
		age, oneDay = "log.retention.ms", "log.retention.ms=86400000"
		shorter     = "log.retention.ms: 7 days -> 1 day"
	)
	short := given{brokerHas(1, oneDay)}
	secret := setBroker(1, age)
	secret.Hidden = []string{age}

	// last is the removal of all configs of broker 1.
	last := func(configs string, notes ...expected) scenario {
		change := setBroker(1, configs)
		change.Change.Set, change.Change.Delete = nil, change.Change.Keys()
		return scenario{given: given{brokerHas(1, configs)}, change: change, want: notes, unsent: []request{readBrokerConfigs, readTopicNames}}
	}

	return cases{
		harm: scenarios{
			"a shorter retention": last(oneDay, note("leaves broker 1 without", shorter, "snapshot", "an hour", "keep one config")),
			"several configs":     last(oneDay+" log.retention.bytes=1024 log.cleaner.threads=2", note(shorter, "log.retention.bytes").without("threads")),
			"compaction":          last("log.cleanup.policy=compact", note("delete -> compact")),
			"tombstones":          last("log.cleaner.delete.retention.ms=1", note("log.cleaner.delete.retention.ms")),
			"a name for topics":   last(oneDay+" segment.ms=1", note(shorter)),
			"a secret":            {given: short, change: secret, want: want{note(age).without("day", "86400000")}},
			"the default":         {given: given{defaultHas(oneDay)}, change: setDefault(age), want: want{note("leaves the cluster default without", shorter)}},
			"only the default keeps a config": {
				given: short.and(defaultHas(age + "=-1")), change: setBroker(1, age), want: want{note("unlimited -> 1 day")},
			},
		},
		beside: scenarios{
			"a longer retention":    last(age + "=-1"),
			"the inherited value":   last(age + "=604800000"),
			"another config":        last("message.max.bytes=1"),
			"unclean elections":     last("unclean.leader.election.enable=true"),
			"a config stays":        {given: given{brokerHas(1, oneDay+" log.cleaner.threads=2")}, change: setBroker(1, age)},
			"a throttle stays":      {given: given{brokerHas(1, oneDay+" leader.replication.throttled.rate=9")}, change: setBroker(1, age)},
			"a config is added":     {given: short, change: setBroker(1, age+" log.cleaner.threads=?")},
			"the default keeps one": {given: given{defaultHas(oneDay + " min.insync.replicas=1")}, change: setDefault(age)},
			"another broker's note": {given: short, earlier: []Change{setBroker(1, age)}, change: setBroker(2, oneDay)},
			"a policy that deletes nothing": {
				given: given{brokerHas(1, "log.cleanup.policy=delete"), filesHave("log.cleanup.policy=compact", age+"=-1")}, change: setBroker(1, "log.cleanup.policy"),
			},
			"a version without the fault": {
				given: short.and(func(c *fakeCluster) { c.configDialect.IgnoresSnapshotAtStart = true }), change: setBroker(1, age),
			},
		},
		unread: scenarios{"another check reports it": {change: unreadDefault(age)}},
	}
}

func TestReturningConfigsAreTheSameInAnyOrder(t *testing.T) {
	const age, oneDay, oneWeek = "log.retention.ms", "log.retention.ms=86400000", "log.retention.ms=604800000"

	for name, c := range map[string]struct {
		given     given
		ofDefault string
		want      want
	}{
		"the default rises":          {given{brokerHas(1, oneWeek)}, age + "=-1", want{note("broker 1", "unlimited -> 7 days")}},
		"the default is removed":     {given{brokerHas(1, oneDay), defaultHas(oneDay + " min.insync.replicas=1")}, age, want{note("broker 1", "7 days -> 1 day")}},
		"the removal alone has it":   {given{brokerHas(1, oneDay)}, age + "=-1", want{note("broker 1", "7 days -> 1 day")}},
		"the default is unknown":     {given{brokerHas(1, oneWeek)}, age + "=?", want{note("broker 1", risk.Unknown)}},
		"another default is unknown": {given{brokerHas(1, oneWeek)}, "log.retention.bytes=?", nil},
	} {
		t.Run(name, func(t *testing.T) {
			for _, order := range [][]*BrokerConfigs{{setBroker(1, age), setDefault(c.ofDefault)}, {setDefault(c.ofDefault), setBroker(1, age)}} {
				cluster := c.given.cluster()
				facts := cluster.facts()

				var findings []risk.Finding
				for _, change := range order {
					findings = append(findings, Check(t.Context(), facts, cluster.planned(change))...)
				}
				c.want.check(t, slices.DeleteFunc(findings, func(f risk.Finding) bool { return !note("come back").matches(f) }))
			}
		})
	}
}
