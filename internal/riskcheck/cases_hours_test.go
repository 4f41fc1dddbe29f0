// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	setsOff       = "compression.type=zstd"
	resetsMillis  = "log.retention.ms"
	monthInMillis = "log.retention.ms=2592000000"

	hoursOfDefault = "unread_data_loss:broker/default"
	hoursOfBroker  = "unread_data_loss:broker/1"
)

func kafka36(c *fakeCluster) { c.dropsHours.may, c.dropsHours.certainly = true, true }
func kafka37(c *fakeCluster) { c.dropsHours.may = true }

// staticRetentions gives the first brokers a retention in their own files, such as "hours=720".
func staticRetentions(retentions ...string) fact {
	return func(c *fakeCluster) {
		for i, retention := range retentions {
			c.brokers[int32(i+1)].static = values("log.retention." + retention)
		}
	}
}

func hoursCases() cases {
	const fixed = "3.7.2 and 3.8.1 are fixed, but the provider cannot tell"
	month := given{kafka36, staticRetentions("hours=720")}
	unequal := staticRetentions("hours=720", "hours=24", "hours=168")
	own, inherited := month.and(brokerHas(1, monthInMillis)), month.and(defaultHas(monthInMillis))
	both := own.and(defaultHas(monthInMillis))
	bothReset := want{harm(hoursOfBroker, "broker 1 and the cluster default", "broker 1: 30 days")}

	partly := setDefault(setsOff)
	partly.Assumed = setDefault(monthInMillis).Change

	return cases{
		harm: scenarios{
			"unequal brokers": {
				given: given{kafka36, unequal}, change: setDefault(setsOff + " log.cleaner.threads=2"),
				unsent: []request{readTopicNames, readTopicConfigs, readOffsets, readBrokerConfigs},
				want: want{
					harm(hoursOfDefault, "KAFKA-17584", "topics: compression.type.", "broker 1: 30 days", `"A retention in hours"`).
						without("broker 2", "broker 3", fixed),
					note("KAFKA-17584", "disks can fill", "broker 2: 1 day").without("broker 1", "broker 3", fixed),
				},
			},
			"minutes and no limit": {
				given: given{kafka36, staticRetentions("minutes=10081", "hours=-1", "minutes=-2")}, change: setDefault(setsOff),
				want: want{harm(hoursOfDefault, "broker 1: 7 days 1 minute", "broker 2: unlimited", "broker 3: unlimited")},
			},
			"one broker":              {given: month, change: setBroker(1, setsOff), want: want{harm(hoursOfBroker)}},
			"a reset":                 {given: month.and(defaultHas(setsOff)), change: setDefault("compression.type"), want: want{harm(hoursOfDefault)}},
			"the last value is reset": {given: own, change: setBroker(1, resetsMillis), want: want{harm(hoursOfBroker, "30 days")}},
			"a value that is only planned": {
				given: month, earlier: []Change{setDefault(monthInMillis)}, change: setBroker(1, "message.max.bytes=2000000"),
				want: want{harm(hoursOfBroker)},
			},
			"two resets, the broker first":  {given: both, earlier: []Change{setBroker(1, resetsMillis)}, change: setDefault(resetsMillis), want: bothReset},
			"two resets, the default first": {given: both, earlier: []Change{setDefault(resetsMillis)}, change: setBroker(1, resetsMillis), want: bothReset},
		},
		beside: scenarios{
			"another version":            {given: given{unequal}, change: setDefault(setsOff)},
			"7 days, or milliseconds":    {given: given{kafka36, staticRetentions("hours=168", "minutes=10080", "ms=-1")}, change: setDefault(setsOff)},
			"no default for topics":      {given: month, change: setBroker(1, "log.cleaner.threads=2 leader.replication.throttled.rate=1000000")},
			"another broker":             {given: month, change: setBroker(2, setsOff)},
			"the broker's value stays":   {given: both, change: setDefault(resetsMillis)},
			"the default's value stays":  {given: both, change: setBroker(1, resetsMillis)},
			"a value in the same write":  {given: month, change: setDefault(setsOff + " " + monthInMillis)},
			"a value in its other part":  {given: month, change: partly},
			"a reset of another broker":  {given: both, earlier: []Change{setBroker(2, resetsMillis)}, change: setDefault(resetsMillis)},
			"a reset that has that risk": {given: inherited, earlier: []Change{setDefault(resetsMillis)}, change: setBroker(1, "message.max.bytes=2000000")},
		},
		unread: scenarios{
			"the patch version": {
				given: given{kafka37, unequal}, change: setDefault(setsOff),
				want: want{
					harm("unread_data_loss:broker/default", "deletes older", "broker 1: 30 days", fixed, "you can accept"),
					note("disks can fill", "broker 2: 1 day", fixed),
				},
			},
			"the patch version, and at most 7 days":   {given: given{kafka37, staticRetentions("hours=168")}, change: setDefault(setsOff)},
			"the patch version, and log.retention.ms": {given: given{kafka37, unequal}, change: setDefault(setsOff + " log.retention.ms=-1")},
			"the retention": {given: given{kafka36, staticRetentions("hours=")}, change: setDefault(setsOff)},
			"brokers":       {given: month, change: unreadDefault(setsOff)},
		},
	}
}

// judgeHours returns the findings about a retention in hours for a write.
func (a applying) judgeHours(c *BrokerConfigs) []risk.Finding {
	c.Written = a.writes.addingUpWith(c.Entity)
	return slices.DeleteFunc(Check(a.t.Context(), a.Recent(), a.cluster.planned(c)), func(f risk.Finding) bool {
		return !strings.Contains(f.Detail, "KAFKA-17584")
	})
}

func TestApplyHasTheRisksOfItsPlanForARetentionInHours(t *testing.T) {
	month := given{kafka36, staticRetentions("hours=720")}

	a := applyTo(t, month).wrote(setDefault(resetsMillis).Configs, monthInMillis)
	want{}.check(t, a.judgeHours(setBroker(1, setsOff)))

	a = applyTo(t, month.and(defaultHas(monthInMillis))).wrote(setBroker(1, resetsMillis).Configs, monthInMillis)
	want{harm(hoursOfBroker)}.check(t, a.judgeHours(setDefault(resetsMillis)))

	a = applyTo(t, month.and(brokerHas(1, monthInMillis))).wrote(setDefault(resetsMillis).Configs, monthInMillis)
	want{harm(hoursOfBroker)}.check(t, a.judgeHours(setBroker(1, resetsMillis)))

	a = applyTo(t, month.and(brokerHas(2, monthInMillis))).wrote(setBroker(2, monthInMillis).Configs, "")
	want{harm(hoursOfDefault)}.check(t, a.judgeHours(setDefault(setsOff)))
}

func TestOnlyAnEndedWriteProtectsARetentionInHours(t *testing.T) {
	written := given{kafka36, staticRetentions("hours=720"), defaultHas(monthInMillis)}
	ignored := setBroker(1, "")
	ignored.Ignored = []string{"unclean.leader.election.enable"}

	for _, change := range []*BrokerConfigs{setBroker(1, setsOff), ignored} {
		a := applyTo(t, written).begins(setDefault(monthInMillis).Configs, "")
		want{harm(hoursOfBroker, "if Kafka rejects")}.check(t, a.judgeHours(change))
	}

	a := applyTo(t, written).wrote(setDefault(monthInMillis).Configs, "")
	want{}.check(t, a.judgeHours(setBroker(1, setsOff)))
}
