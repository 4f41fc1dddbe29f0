// SPDX-License-Identifier: MPL-2.0

package riskcheck

import "testing"

const (
	copiesStopped = "remote.log.copy.disable=true"
	// ampleLimit and ampleDefault are too high for any stop about sizes.
	ampleLimit   = "retention.bytes=1000000"
	ampleDefault = "log." + ampleLimit
)

func overestimatesWithoutCopies(c *fakeCluster) { c.configDialect.OverestimatesWithoutCopies = true }

func TestStoppedCopiesWithASizeLimit(t *testing.T) {
	set := func(change string) Change { return setTopic("orders", change) }
	has := func(configs string, partitions ...fakePartition) given {
		return given{overestimatesWithoutCopies, tieredOrders(configs, partitions...)}
	}
	advice := []string{"Leave the topic as it is", "retention.bytes = -1", "local.retention.bytes = -2", "No size then limits"}
	stop := want{harm("data_loss:orders", append(advice, "may be deleted", "restart")...)}
	estimate := unchecked("unread_data_loss:orders", "does not report their size")
	limitInTwoFiles := func(c *fakeCluster) {
		c.brokers[2].static, c.brokers[3].static = values(ampleDefault), values(ampleDefault)
	}

	scenarios{
		"the copies stop":       {given: has(ampleLimit), change: set(copiesStopped), want: stop},
		"the limit comes later": {given: has(copiesStopped), change: set(ampleLimit), want: stop},
		"both at once":          {given: has(""), change: set(copiesStopped + " " + ampleLimit), want: stop},
		"only local records":    {given: has(ampleLimit, records(10, day)), change: set(copiesStopped), want: stop},
		"an inherited limit":    {given: has("").and(filesHave(ampleDefault)), change: set(copiesStopped), want: stop},
		"a limit at one broker": {given: has("").and(brokerHas(3, ampleDefault)), change: set(copiesStopped), want: stop},
		"a new default":         {given: has(copiesStopped), change: setDefault(ampleDefault), want: stop},
		"a reset of no limit": {
			given: has(copiesStopped + " retention.bytes=-1").and(defaultHas(ampleDefault)), change: set("retention.bytes"), want: stop,
		},
		"a move to a broker with a limit": {
			given: has(copiesStopped, mostlyRemote().on(2, 3)).and(brokerHas(1, ampleDefault)), change: away(2, 1), want: stop,
		},
		"the topic is planned first":   {given: has(""), earlier: []Change{set(copiesStopped)}, change: setDefault(ampleDefault), want: stop},
		"the default is planned first": {given: has(""), earlier: []Change{setDefault(ampleDefault)}, change: set(copiesStopped), want: stop},
		"the check before a write":     {given: has(ampleLimit).and(beforeWrite), change: set(copiesStopped), want: stop},
		"unread records": {
			given:  has(ampleLimit).and(groups(consumer("app").stopped().at("orders", 1))),
			change: set(copiesStopped), want: want{harm("unread_data_loss:orders", advice...)},
		},
		"an unknown value": {given: has(ampleLimit), change: set("remote.log.copy.disable=?"), want: want{unchecked("data_loss:orders", advice...)}},
		"offsets are denied": {
			given: has(ampleLimit).and(denied(readOffsets)), change: set(copiesStopped), want: want{unchecked("unread_data_loss:orders", advice...)},
		},

		"it replaces the stop for an estimate": {given: has(copiesStopped), change: set("retention.bytes=5000"), want: stop},
		"it replaces that stop of a default":   {given: has(copiesStopped), change: setDefault("log.retention.bytes=5000"), want: stop},
		"an estimate above the limit": {
			given: has(copiesStopped), change: set("retention.bytes=700"), want: want{harm("data_loss:orders", append(advice, "is an estimate")...)},
		},
		// In the other order, the default is judged before the plan knows of the stopped copies.
		"a default that stops by itself has the same risks in each order": {
			given: has(""), earlier: []Change{set(copiesStopped)}, change: setDefault("log.retention.bytes=5000"), want: want{stop[0], estimate},
		},
		"only a broker without replicas had no limit": {
			given:  has(copiesStopped, mostlyRemote().on(2, 3)).and(limitInTwoFiles),
			change: setDefault("log.retention.bytes=5000"), want: want{estimate},
		},

		"both already, and another limit":    {given: has(copiesStopped + " retention.bytes=2000000"), change: set(ampleLimit)},
		"both already, and a close limit":    {given: has(copiesStopped + " " + ampleLimit), change: set("retention.bytes=5000"), want: want{estimate}},
		"no limit":                           {given: has(""), change: set(copiesStopped)},
		"the remedy":                         {given: has(ampleLimit), change: set(copiesStopped + " retention.bytes=-1 local.retention.bytes=-2")},
		"a default that the topic overrides": {given: has(copiesStopped + " retention.bytes=-1"), change: setDefault(ampleDefault)},
		"the copies resume":                  {given: has(copiesStopped), change: set("remote.log.copy.disable " + ampleLimit)},
		"a reset of false beside a default": {
			given: has("remote.log.copy.disable=false"), earlier: []Change{set("remote.log.copy.disable")}, change: setDefault(ampleDefault),
		},
		"no records": {given: has(ampleLimit, fakePartition{}), change: set(copiesStopped)},
		"tiering only begins": {
			given:  given{overestimatesWithoutCopies, topic("orders", ampleLimit, records(10, day))},
			change: set("remote.storage.enable=true " + copiesStopped),
		},
		"tiering ends": {
			given: has(ampleLimit, records(10, day)), change: set("remote.storage.enable=false remote.log.delete.on.disable=true " + copiesStopped),
		},
		"a Kafka without the fault": {given: given{tieredOrders(ampleLimit)}, change: set(copiesStopped)},
	}.checkRisks(t)
}
