// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// tieredOrders is a tiered topic. Without partitions, it has mostlyRemote.
func tieredOrders(configs string, partitions ...fakePartition) fact {
	if len(partitions) == 0 {
		partitions = []fakePartition{mostlyRemote()}
	}
	return topic("orders", "remote.storage.enable=true "+configs, partitions...)
}

// mostlyRemote has 10 records, of which 2 are local. Its estimated size is 1,000 bytes.
func mostlyRemote() fakePartition { return records(10, day).localFrom(8) }

func beforeWrite(c *fakeCluster) { c.settings.IsApply = true }

// checkRisks compares the risks that all checks find for the last change of each scenario.
func (all scenarios) checkRisks(t *testing.T) {
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			cluster := s.given.cluster()
			facts := cluster.facts()
			for _, change := range s.earlier {
				Check(t.Context(), facts, cluster.planned(change))
			}
			s.want.check(t, slices.DeleteFunc(Check(t.Context(), facts, cluster.planned(s.change)), risk.Finding.IsNote))
		})
	}
}

func TestSizeLimitWithAnEstimatedSize(t *testing.T) {
	limit := func(bytes string) Change { return setTopic("orders", "retention.bytes="+bytes) }
	tiered := given{tieredOrders("")}
	stop := unchecked("unread_data_loss:orders", "partition 0 has about 1000 B", "Kafka does not report their size")
	reset := harm("overwrite:orders", "will delete the stored records").without("no record now")
	onTwo := given{tieredOrders("", mostlyRemote().on(2, 3), mostlyRemote().on(2, 3))}

	scenarios{
		"a first limit":            {given: tiered, change: limit("5000"), want: want{stop}},
		"a lower limit":            {given: given{tieredOrders("retention.bytes=9000")}, change: limit("5000"), want: want{stop}},
		"a default of the cluster": {given: tiered, change: setDefault("log.retention.bytes=5000"), want: want{stop}},
		"a default of a broker":    {given: onTwo, change: setBroker(3, "log.retention.bytes=5000"), want: want{stop}},
		"a reset": {
			given:  given{tieredOrders("retention.bytes=-1"), filesHave("log.retention.bytes=5000")},
			change: setTopic("orders", "retention.bytes"), want: want{reset, stop},
		},
		"a reset of a default that also reaches a plain topic": {
			given:  tiered.and(topic("audit", "", records(10, day)), defaultHas("log.retention.bytes=-1"), filesHave("log.retention.bytes=5000")),
			change: setDefault("log.retention.bytes"), want: want{harm("overwrite:broker/default", "audit", "orders").without("no record now"), stop},
		},
		"the largest estimate is shown": {
			given:  given{tieredOrders("", mostlyRemote().ofBytes(60), mostlyRemote(), mostlyRemote().ofBytes(70), records(10, day).ofBytes(400))},
			change: limit("5000"), want: want{unchecked("unread_data_loss:orders", "partition 1 has about 1000 B")},
		},
		"beside a loss by age": {
			given:  given{tieredOrders("", records(2, 3*day).then(8, day/2).localFrom(8))},
			change: setTopic("orders", "retention.ms=172800000 retention.bytes=5000"), want: want{harm("data_loss:orders", "up to 2 records"), stop},
		},

		"just below 100 times the estimate": {given: tiered, change: limit("99999"), want: want{stop}},
		"100 times the estimate":            {given: tiered, change: limit("100000")},
		"just below the largest records":    {given: given{tieredOrders("max.message.bytes=500")}, change: limit("4999"), want: want{stop}},
		"the largest records fit":           {given: given{tieredOrders("max.message.bytes=500")}, change: limit("5000")},
		"each partition fits in another way": {
			given:  given{tieredOrders("max.message.bytes=500", mostlyRemote(), records(20, day).localFrom(8).ofBytes(2))},
			change: limit("5000"),
		},

		"an estimate above the limit": {
			given: tiered, change: limit("700"), want: want{harm("data_loss:orders", "up to 3 records", "is an estimate")},
		},
		"all records are local":     {given: given{tieredOrders("", records(10, day))}, change: limit("5000")},
		"a higher limit":            {given: given{tieredOrders("retention.bytes=2000")}, change: limit("5000")},
		"a limit of age":            {given: tiered, change: setTopic("orders", "retention.ms=518400000")},
		"a broker without replicas": {given: onTwo, change: setBroker(1, "log.retention.bytes=5000")},
		"a broker with only a local partition": {
			given:  given{tieredOrders("", mostlyRemote().on(2, 3), records(10, day).on(1, 2))},
			change: setBroker(1, "log.retention.bytes=5000"),
		},

		"a move that fits": {given: onTwo.and(brokerHas(1, "log.retention.bytes=5000")), change: away(1, 2)},
		"a move that loses records": {
			given: onTwo.and(brokerHas(1, "log.retention.bytes=500")), change: away(1, 2), want: want{harm("data_loss:orders", "up to 5 records")},
		},
		"the check before a write": {given: tiered.and(beforeWrite), change: limit("5000")},
	}.checkRisks(t)
}
