// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	topSecret   = "canary-Tr0ub4dor-and-3"
	otherSecret = "canary-correct-horse-battery"

	storePassword = "listener.name.external.ssl.keystore.password"
	jaasConfig    = "listener.name.external.plain.sasl.jaas.config"
	truststore    = "listener.name.external.ssl.truststore.password"
)

// shown fails the test if a text has one of the secrets.
func shown(t testing.TB, text string) {
	t.Helper()
	for _, secret := range []string{topSecret, otherSecret} {
		if strings.Contains(text, secret) {
			t.Errorf("A secret is shown: %s", text)
		}
	}
}

func TestWriteOnlySecretsFromCreateToDestroy(t *testing.T) {
	h := newHarness(t)
	jaas := fmt.Sprintf(`org.apache.kafka.common.security.plain.PlainLoginModule required username="u" password="%s";`, topSecret)
	config := values{
		"broker_id": 1, "config": configs{"log.segment.delete.delay.ms": "86400000"},
		"sensitive_config_wo": configs{storePassword: topSecret, jaasConfig: jaas}, "sensitive_config_wo_version": 1,
	}
	r := h.Create(typeName, config)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000", storePassword: acctest.Hidden, jaasConfig: acctest.Hidden})
	r.ExpectState(t, "sensitive_keys", []string{jaasConfig, storePassword})
	h.Empty(r, config)

	// Another value with the same version sends nothing, because Terraform cannot see the change.
	config["sensitive_config_wo"] = configs{storePassword: otherSecret, jaasConfig: jaas}
	h.Empty(r, config)
	h.ExpectNoWrites()

	// If another key changes, no request contains a secret or its key.
	config["config"] = configs{"log.segment.delete.delay.ms": "3600000"}
	h.Apply(r, config)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "3600000"})
	h.noSecretSent()
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "3600000", storePassword: acctest.Hidden, jaasConfig: acctest.Hidden})

	// A new version writes the secrets, and nothing else.
	h.Requests.Reset()
	config["sensitive_config_wo_version"] = 2
	h.Apply(r, config)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: otherSecret, jaasConfig: jaas})

	// A deleted secret is written again with the same version.
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{storePassword: nil})
	h.Requests.Reset()
	p := h.Plan(r, config)
	p.Diagnostics.WithoutUnused().None(t)
	r.ExpectState(t, "sensitive_keys", []string{jaasConfig})
	if p.Action != acctest.Update || !strings.Contains(fmt.Sprint(p.After["sensitive_keys"]), storePassword) {
		t.Fatalf("The plan is a %s to %v", p.Action, p.After)
	}
	h.ApplyPlan(p).WithoutUnused().None(t)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: otherSecret})
	h.Empty(r, config)

	// A secret that was added outside Terraform is deleted, if the risk is accepted.
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{truststore: otherSecret})
	h.Requests.Reset()
	h.Plan(r, config).Diagnostics.Stop(t, "overwrite:broker/1")
	h.ExpectNoWrites()
	accepting := h.Accepting("overwrite:broker/1")
	p = accepting.Plan(r, config)
	p.Diagnostics.OneWarning(t).Expect(t, "will be reset", truststore, "cannot be read back")
	if p.Action != acctest.Update || !strings.Contains(fmt.Sprint(p.Before["sensitive_keys"]), truststore) || strings.Contains(fmt.Sprint(p.After["sensitive_keys"]), truststore) {
		t.Fatalf("The plan is a %s from %v to %v", p.Action, p.Before, p.After)
	}
	accepting.ApplyPlan(p).OneWarning(t).Expect(t, "will be reset")
	h.ExpectWrite(acctest.Broker(1), acctest.Change{truststore: nil})
	h.Empty(r, config)
	shown(t, r.Raw()+fmt.Sprint(p.Before, p.After))
	h.Destroy(r)
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

// noSecretSent fails the test if a request contains a secret or its key.
func (h harness) noSecretSent() {
	h.t.Helper()
	for _, request := range h.Requests.Requests() {
		body, ok := request.Body.(*kmsg.IncrementalAlterConfigsRequest)
		if !ok {
			continue
		}
		for _, c := range body.Resources[0].Configs {
			if c.Name == storePassword || c.Name == jaasConfig || c.Value != nil && strings.Contains(*c.Value, topSecret) {
				h.t.Errorf("A request has %s", c.Name)
			}
		}
	}
}

// In the write-only map it is written again, because its value may be another one.
func TestSecretMovesToAnotherMap(t *testing.T) {
	h := newHarness(t)
	flagged := values{"broker_id": 1, "sensitive_config": configs{storePassword: topSecret}}
	writeOnly := values{"broker_id": 1, "sensitive_config_wo": configs{storePassword: otherSecret}, "sensitive_config_wo_version": 1}
	r := h.Create(typeName, flagged)
	h.Empty(r, flagged)
	h.ExpectNoWrites()
	h.Apply(r, writeOnly)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: otherSecret})
	shown(t, r.Raw())
	h.Empty(r, writeOnly)
	h.Requests.Reset()
	h.Apply(r, flagged)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: topSecret})
	h.Empty(r, flagged)

	// A value that brokers show is compared also in the sensitive map.
	plainKey := values{"broker_id": 1, "sensitive_config": configs{"log.segment.delete.delay.ms": "3600000"}}
	h.Requests.Reset()
	h.Apply(r, plainKey)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "3600000", storePassword: nil})
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "7200000"})
	h.Requests.Reset()
	if p := h.Plan(r, plainKey); p.Action != acctest.Update || fmt.Sprint(p.Before["sensitive_config"]) != "map[log.segment.delete.delay.ms:7200000]" {
		t.Fatalf("The plan is a %s from %v", p.Action, p.Before)
	}
	h.Apply(r, plainKey)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "3600000"})
}

// Brokers quote the value in their message.
func TestRejectedSecretIsNotShown(t *testing.T) {
	h := newHarness(t)
	for name, config := range map[string]values{
		"flagged":    {"broker_id": 1, "sensitive_config": configs{"ssl.client.auth": topSecret}},
		"write-only": {"broker_id": 1, "sensitive_config_wo": configs{"ssl.client.auth": topSecret}, "sensitive_config_wo_version": 1},
	} {
		for _, validation := range []string{"error", "warn", "off"} {
			h.Provider["plan_validation"] = validation
			p := h.Plan(h.Resource(typeName), config)
			said := p.Diagnostics
			if len(said.Errors()) == 0 {
				said = append(said, h.ApplyPlan(p)...)
			}
			if said = said.WithoutUnused(); len(said) == 0 {
				t.Errorf("%s, %s: no error", name, validation)
			}
			for _, d := range said {
				d.Expect(t, "Invalid value (sensitive value) for configuration ssl.client.auth")
				shown(t, d.String())
			}
		}
	}
}
