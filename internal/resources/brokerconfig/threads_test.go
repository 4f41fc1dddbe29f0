// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

func TestValuesThatAStartRejects(t *testing.T) {
	const clientAuth = "listener.name.tls.ssl.client.auth=required"

	for s, want := range map[situation]string{
		{set: "num.io.threads=16"}:                                                        "",
		{set: "num.io.threads=32"}:                                                        "", // the broker rejects it now
		{stored: "num.io.threads=16", set: "num.io.threads=17"}:                           "starts with 8 and can only go to a number from 4 to 16",
		{stored: "num.io.threads=4", set: "num.io.threads=3"}:                             "from 4 to 16",
		{stored: "num.io.threads=4", set: "num.io.threads=2"}:                             "Set the new number",
		{stored: "num.io.threads=5", set: "num.io.threads=2"}:                             "Set the former number",
		{stored: "num.io.threads=32", set: "num.io.threads=16"}:                           "",
		{stored: "num.io.threads=16", reset: "num.io.threads"}:                            "",
		{stored: "num.io.threads=16", set: "num.io.threads=32", static: "process.roles="}: "",
		{stored: "num.io.threads=32", set: "num.io.threads=9", ofDefault: true}:           "",

		{stored: threadsOfTLS + "=6", set: threadsOfTLS + "=12"}:                              "from 1 to 6",
		{stored: threadsOfTLS + "=6", set: threadsOfTLS + "=12", static: threadsOfTLS + "=6"}: "",
		{stored: "num.network.threads=6", set: threadsOfTLS + "=12"}:                          "from 1 to 6",
		{stored: "num.network.threads=6 " + threadsOfTLS + "=3", set: threadsOfTLS + "=2"}:    "from 3 to 12",
		{stored: "num.network.threads=6", set: "listener.name.none.num.network.threads=12"}:   "",

		{set: clientAuth}: "",
		{stored: "max.connections=9", set: clientAuth}:                                   "in one change with max.connections",
		{stored: "max.connections=9", set: clientAuth, static: clientAuth}:               "",
		{stored: "max.connections=9", set: "listener.name.tls.ssl.keystore.location=/k"}: "",
		{stored: "log.retention.ms=9", set: clientAuth}:                                  "",
	} {
		expect(t, s, new(runstate.Run).Report(checkNextStart(s.plan())...), want)
	}
}

func TestRejectionAtStartStopsIfTheStaticValuesKeepLess(t *testing.T) {
	const (
		week, month  = "log.retention.ms=604800000 ", "log.retention.ms=2592000000 "
		double, more = "num.io.threads=16", "num.io.threads=32"
		clientAuth   = "listener.name.tls.ssl.client.auth=required"
		stops, warns = "Risk: data_loss:broker/1", "Warning"
	)

	for s, want := range map[situation]string{
		{static: week, stored: month + double, set: more}:                                                stops,
		{static: week, stored: double, set: month + more}:                                                stops,
		{static: week, stored: month + "max.connections=9", set: clientAuth}:                             stops,
		{static: "log.retention.bytes=9", stored: "log.retention.bytes=-1 " + double, set: more}:         stops,
		{static: "log.cleanup.policy=delete", stored: "log.cleanup.policy=compact " + double, set: more}: stops,
		{static: week, stored: "log.retention.ms=-1 " + double, set: more}:                               "log.retention.ms: unlimited -> 7 days (broker 1)",

		// The static values keep as much.
		{static: month, stored: month + double, set: more}:                                              warns,
		{static: month, stored: week + double, set: more}:                                               warns,
		{static: week, stored: month + double, set: more, reset: "log.retention.ms"}:                    warns,
		{static: "log.cleanup.policy=delete", stored: "log.cleanup.policy=delete " + double, set: more}: warns,

		// The broker would reject its configs already.
		{static: week, stored: month + more, set: "num.io.threads=24"}:                              warns,
		{static: week, stored: month + "max.connections=9 " + clientAuth + " " + double, set: more}: warns,
		{static: week, stored: more, set: month}:                                                    "Warning A broker accepts this change now",
		{static: week, stored: month + more, set: "log.retention.ms=-1"}:                            "num.io.threads: A broker starts with 8",
		{static: week, stored: month + more, set: "log.retention.ms=1296000000"}:                    "",
		{static: week, stored: more, set: month + double}:                                           "",

		{static: week, stored: month, set: double}:                           "",
		{static: week + "process.roles=", stored: month + double, set: more}: "",
	} {
		expect(t, s, new(runstate.Run).Report(checkNextStart(s.plan())...), want)
	}
}

// stuck has restarted with a thread count that it cannot reach.
var stuck = situation{stored: "num.io.threads=32 log.retention.ms=9", used: "num.io.threads=8 log.retention.ms="}

func TestRejectedThreadCountBlocksOtherChanges(t *testing.T) {
	for change, want := range map[situation]string{
		{set: "log.retention.ms=10"}:                "Error",
		{set: "num.io.threads=20"}:                  "Set num.io.threads to a number from 4 to 16",
		{set: "num.io.threads=21"}:                  "set it and all other dynamic thread counts in server.properties",
		{set: "num.io.threads=16", ofDefault: true}: "Error",
		{set: "num.io.threads=16"}:                  "",
		{reset: "num.io.threads"}:                   "",
	} {
		change.stored, change.used = stuck.stored, stuck.used
		expect(t, change, blockedByStored(change.plan()), want)
	}

	planned, _ := situation{set: "log.retention.ms=10", ofDefault: true}.plan()
	brokers := described{stuck.broker(), situation{}.broker()}.concernedBy(planned)
	brokers[1].Entity = kafkaapi.BrokerEntity(2)
	expect(t, "one of two brokers", blockedByStored(planned, brokers), "Warning")

	for validation, want := range map[runstate.PlanValidation]string{runstate.ValidationWarn: "Warning", runstate.ValidationOff: ""} {
		planned.Validation = validation
		expect(t, validation, blockedByStored(planned, brokers[:1]), want)
	}
}

func TestRefreshShowsOnlyOwnValuesThatAreNoSecrets(t *testing.T) {
	broker := stuck.broker()
	expect(t, "own", warnStale(broker.Entity, broker, nil), `log.retention.ms: stores "9", uses the default`)
	expect(t, "hidden", warnStale(broker.Entity, broker, []string{"log.retention.ms"}), "  log.retention.ms\n")
	expect(t, "of another resource", warnStale(kafkaapi.ClusterDefault(), broker, nil), "  log.retention.ms\n")

	unexplained := situation{stored: "log.retention.ms=9", used: "log.retention.ms=1"}.broker()
	expect(t, "another cause", warnStale(broker.Entity, unexplained, nil), "Search its log")
	expect(t, "in effect", warnStale(broker.Entity, situation{stored: stuck.stored}.broker(), nil), "")
}
