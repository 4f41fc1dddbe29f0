// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"strings"
	"testing"
)

func TestKeysThatKafkaRejectsInTheirPlace(t *testing.T) {
	const needsPrefix, needsBroker, plugin = "Declare listener.name.<listener>.", "not take", "com.sasl.token"

	for s, want := range map[situation]string{
		{set: "ssl.truststore.location=/t"}:                                 needsPrefix,
		{set: "ssl.key.password=x", ofDefault: true}:                        needsPrefix,
		{set: "listener.name.tls.ssl.keystore.password=x", ofDefault: true}: needsBroker,
		{set: "ssl.client.auth=required", ofDefault: true}:                  needsBroker,
		{set: "listeners=PLAIN://:9092", ofDefault: true}:                   needsBroker,

		{set: "listener.name.tls.ssl.keystore.password=x"}:            "",
		{set: "ssl.client.auth=required"}:                             "",
		{set: "listener.name.tls.max.connections=9", ofDefault: true}: "",
		{set: "log.retention.ms=9", ofDefault: true}:                  "",
		{set: "ssl.keystore.of.plugin=x"}:                             "",
		{set: plugin + "=y", stored: plugin + "=x", ofDefault: true}:  "",
	} {
		planned, brokers := s.plan()
		for i, c := range brokers[0].Configs {
			brokers[0].Configs[i].ReadOnly = c.Name == plugin // as Kafka describes a key that it does not know
		}

		if got := misplaced(planned, planned.Change.Keys()[0], brokers); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%+v: %q, want %q", s, got, want)
		}
	}
}
