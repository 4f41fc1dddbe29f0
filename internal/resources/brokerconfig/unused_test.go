// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"os"
	"strings"
	"testing"
)

func TestConfigsWithoutEffect(t *testing.T) {
	const zooKeeper, added = "process.roles=", "listeners=" + testListeners + ",NEW://:9095"

	for s, want := range map[situation]string{
		{set: "log.retention.ms=1 max.connections=9 num.network.threads=4 log.cleaner.threads=2"}:  "",
		{set: "listener.name.tls.max.connections=9 " + threadsOfTLS + "=4"}:                        "",
		{set: "listener.name.tls.ssl.keystore.location=/k listener.name.login.ssl.key.password=x"}: "",
		{set: "listener.name.controller.ssl.keystore.location=/k"}:                                 "",
		{set: "listener.name.controller.max.connections=9", ofDefault: true}:                       "",
		{set: "com.example.ssl.keystore.password=x listener.name.tls.com.example.key=x"}:           "",
		{static: "listener.name.tls.example.key=a", set: "listener.name.tls.example.key=b"}:        "",
		{static: "listeners=", set: "listener.name.any.max.connections=9"}:                         "",

		// Kafka rejects these itself.
		{set: "ssl.keystore.location=/k"}:                              "",
		{set: "ssl.client.auth=required", ofDefault: true}:             "",
		{set: "listener.name.x.ssl.client.auth=none", ofDefault: true}: "",

		{set: "listener.name.Tls.ssl.keystore.location=/k"}:   "Use listener.name.tls.ssl.keystore.location",
		{set: "listener.name.ssl.ssl.keystore.location=/k"}:   "no listener SSL on broker 1",
		{set: "listener.name.controller.max.connections=9"}:   "Only the controllers",
		{set: "listener.name.tls.connections.max.idle.ms=9"}:  "without the prefix",
		{set: "listener.name.plain.ssl.keystore.location=/k"}: "does not use TLS",
		{set: "listener.name.tls.plain.sasl.jaas.config=x"}:   "does not use SASL",
		{set: "listener.name.login.sasl.jaas.config=x"}:       "listener.name.login.<mechanism>.sasl.jaas.config",
		{set: "listener.name.login.PLAIN.sasl.jaas.config=x"}: "Set listener.name.login.plain.sasl.jaas.config",
		{set: "sasl.jaas.config=x"}:                           "without a prefix",
		{set: "plain.sasl.jaas.config=x"}:                     "listener.name.<listener>.<mechanism>",
		{set: "listeners.name.tls.ssl.keystore.password=x"}:   "begins with listener.name.",
		{set: "retention.ms=1"}:                               `Did you mean "log.retention.ms"`,

		{set: "listener.name.login.plain.sasl.jaas.config=x"}:                                              "does not read it either",
		{set: "listener.name.login.plain.sasl.jaas.config=x", static: zooKeeper}:                           "Restart the broker after",
		{set: "principal.builder.class=Other"}:                                                             "metadata snapshot",
		{set: "ssl.client.auth=none"}:                                                                      "",
		{stored: "ssl.client.auth=required", set: "ssl.client.auth=none"}:                                  "Running listeners",
		{stored: "ssl.client.auth=required", reset: "ssl.client.auth"}:                                     "keep the value",
		{stored: "listener.name.tls.ssl.client.auth=required", reset: "listener.name.tls.ssl.client.auth"}: "",

		{set: added}: "does not advertise listener NEW, so its clients find no brokers. " +
			"Add it to listeners, advertised.listeners and listener.security.protocol.map in server.properties",
		{set: added + " listener.name.new.ssl.client.auth=required", static: zooKeeper}: "",
		{set: added, static: zooKeeper + " advertised.listeners=PLAIN://a:9092"}:        "Add it to advertised.listeners",
		{set: "listeners=PLAIN://a:9092"}:                                               "Listener PLAIN keeps its address",
		{set: "listeners=PLAIN://:9092"}:                                                "",
		{set: "listeners=${env:L} listener.name.new.max.connections=9"}:                 "",

		{set: "log.local.retention.ms=1"}:                                                  "remote.log.storage.system.enable = false",
		{set: "log.local.retention.ms=1", static: "remote.log.storage.system.enable=true"}: "",
		{set: "log.cleaner.threads=2", static: "log.cleaner.enable=false"}:                 "log.cleaner.enable = false",
		{set: "log.flush.interval.ms=1000"}:                                                "never checks",
		{set: "log.flush.interval.ms=1000", static: "log.flush.scheduler.interval.ms=500"}: "",

		{set: "unclean.leader.election.enable=true"}:                                            "active controller",
		{set: "unclean.leader.election.enable=false"}:                                           "",
		{set: "unclean.leader.election.enable=true", ofDefault: true}:                           "",
		{set: "unclean.leader.election.enable=true", static: zooKeeper}:                         "",
		{set: "unclean.leader.election.enable=true", static: "process.roles=broker,controller"}: "",

		{set: "num.network.threads=4", static: threadsOfTLS + "=2"}:                       "",
		{set: "num.network.threads=4", static: threadsOfTLS + "=2 listeners=TLS://:9093"}: "a value of its own",
	} {
		planned, brokers := s.plan()
		expect(t, s, warnUnused(planned, brokers, described{s.broker()}.types()), want)
	}
}

func TestDefaultThatOneBrokerUsesHasAnEffect(t *testing.T) {
	s := situation{set: "listener.name.tls.max.connections=9", ofDefault: true}
	planned, _ := s.plan()
	brokers := described{situation{static: "listeners=PLAIN://:9092"}.broker(), s.broker()}

	expect(t, "both", warnUnused(planned, brokers.concernedBy(planned), brokers.types()), "")
	expect(t, "the first", warnUnused(planned, brokers[:1].concernedBy(planned), brokers.types()), "no listener TLS")
}

func TestBrokerCannotOverrideUncleanElectionsOfTheController(t *testing.T) {
	for roles, want := range map[string]string{"broker": "", "broker,controller": "broker 1 has", "": "broker 1 has"} {
		s := situation{static: keyRoles + "=" + roles, stored: keyUnclean + "=false", set: keyUnclean + "=true", ofDefault: true}
		planned, _ := s.plan()
		expect(t, s, shadows(planned, described{s.broker()}), want)
	}
}

func TestAdviceToResetAnOwnValueHasACondition(t *testing.T) {
	const section = "Change a retention"

	s := situation{stored: "log.retention.ms=-1", set: "log.retention.ms=1000", ofDefault: true}
	planned, _ := s.plan()

	for _, want := range []string{`broker 1 has "-1"`, "reset their own values", "can delete records", section} {
		expect(t, s, shadows(planned, described{s.broker()}), want)
	}

	guide, err := os.ReadFile("../../../templates/guides/change-a-broker-config.md")
	if err != nil || !strings.Contains(string(guide), "# "+section+"\n") {
		t.Errorf("The guide lacks the section %q: %v", section, err)
	}
}

func TestSensitiveListenersAreNotNamed(t *testing.T) {
	for _, s := range []situation{
		{set: "listeners=" + testListeners + ",NEW://:9095"},
		{set: "listeners=LOGIN://:9999"},
		{set: "listener.name.other.max.connections=9"},
	} {
		planned, brokers := s.plan()
		planned.Hidden, planned.Secrets = []string{keyListeners}, []string{planned.Change.Set[keyListeners]}

		said := warnUnused(planned, brokers, described{s.broker()}.types())
		if len(said) != 1 || strings.Contains(said[0].Detail(), "NEW") || strings.Contains(strings.ToUpper(said[0].Detail()), "LOGIN") {
			t.Errorf("%+v: %v", s, said)
		}
	}
}
