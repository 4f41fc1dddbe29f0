// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A broker would store the key and hide its value.
func TestMistypedKeyIsAnErrorWithASuggestion(t *testing.T) {
	h := newHarness(t)
	for key, nearest := range map[string]string{
		"num.io.thread":                           `"num.io.threads"`,
		"listener.name.external.max.conections":   `"listener.name.external.max.connections"`,
		"listener.name.external.sasl.oauthbearer": "",
		"something.else.altogether":               "",
		"listener.name":                           "",
	} {
		for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
			got := h.Plan(h.Resource(typeName), declare(entity, configs{key: "4"})).Diagnostics.One(t)
			if got.Path != `config["`+key+`"]` {
				t.Errorf("%s", got)
			}
			got.Expect(t, "No broker knows the config", nearest, "sensitive map")
		}
	}
	h.ExpectNoWrites()
	// A key is still unknown after it was stored.
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"num.io.thread": "4"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"num.io.thread": "4"})
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.Broker(2), acctest.ClusterDefault} {
		h.Plan(h.Resource(typeName), declare(entity, configs{"num.io.thread": "5"})).Diagnostics.One(t).Expect(t, `"num.io.threads"`)
	}
}

func TestMistypedKeyIsAWarningWithPlanValidationWarn(t *testing.T) {
	h := newHarness(t)
	h.Provider["plan_validation"] = "warn"
	r := h.Resource(typeName)
	p := h.Plan(r, ofBroker(1, configs{"num.io.thread": "4"}))
	p.Diagnostics.OneWarning(t).Expect(t, `"num.io.threads"`)
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectConfigs(acctest.Broker(1), configs{"num.io.thread": acctest.Hidden})
	h.Apply(r, ofBroker(1, nil))
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// The error names the sensitive maps and does not show the value.
func TestSecretInThePlainMapIsAnError(t *testing.T) {
	h := newHarness(t)
	for _, key := range []string{"listener.name.external.ssl.keystore.password", "listener.name.external.plain.sasl.jaas.config", "ssl.key.password"} {
		for _, validation := range []string{"error", "warn", "off"} {
			h.Provider["plan_validation"] = validation
			got := h.Plan(h.Resource(typeName), ofBroker(1, configs{key: topSecret})).Diagnostics.One(t)
			got.Expect(t, "is a secret", "sensitive_config")
			if got.Path != `config["`+key+`"]` {
				t.Errorf("%s", got)
			}
			shown(t, got.String())
		}
	}
	h.ExpectNoWrites()
}

func TestKeyOfAPluginInASensitiveMap(t *testing.T) {
	h := newHarness(t)
	config := values{"broker_id": 1, "sensitive_config": configs{"com.example.plugin.endpoint": "https://example.com"}}
	r := h.Create(typeName, config)
	h.ExpectConfigs(acctest.Broker(1), configs{"com.example.plugin.endpoint": acctest.Hidden})
	h.Empty(r, config)
	h.ExpectNoWrites()
	config["sensitive_config"] = configs{"com.example.plugin.endpoint": "https://example.org"}
	h.Apply(r, config)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"com.example.plugin.endpoint": "https://example.org"})
	h.Plan(r, config).Expect(t, acctest.NoOp, "config", nil)
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// For a principal that may only read, the provider checks types itself.
func TestHintsForUnitsAndARemovedConfig(t *testing.T) {
	h := newHarness(t)
	for _, mayOnlyRead := range []bool{false, true} {
		if mayOnlyRead {
			h.ImitatePlanUser(false)
		}
		for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
			h.Plan(h.Resource(typeName), declare(entity, configs{"log.retention.ms": "7d"})).Diagnostics.One(t).
				Expect(t, `provider::kafka::milliseconds("7d")`)
			if testbed.Has(testbed.StricterDefaults) { // Kafka 4.0 has also removed this config
				h.Plan(h.Resource(typeName), declare(entity, configs{"log.message.timestamp.difference.max.ms": "86400000"})).Diagnostics.One(t).
					Expect(t, `"log.message.timestamp.before.max.ms"`, `"log.message.timestamp.after.max.ms"`)
			}
		}
	}
}
