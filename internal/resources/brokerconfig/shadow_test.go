// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The warning names the brokers and their values. Brokers use the default when they no longer
// override it.
func TestDefaultThatBrokersOverrideGetsAWarning(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "1000000"})
	h.ChangeConfigs(acctest.Broker(3), acctest.Change{"log.segment.delete.delay.ms": "3000000"})
	config := ofDefault(configs{"log.segment.delete.delay.ms": "86400000", "log.segment.bytes": "104857600"})
	r := h.Resource(typeName)
	p := h.Plan(r, config)
	got := p.Diagnostics.OneWarning(t)
	got.Expect(t, "override the cluster default", `log.segment.delete.delay.ms: broker 1 has "1000000"`, `log.segment.delete.delay.ms: broker 3 has "3000000"`)
	if strings.Contains(got.Detail, "broker 2") || strings.Contains(got.Detail, "log.segment.bytes") {
		t.Errorf("%s", got)
	}
	h.ApplyPlan(p).NoErrors(t)
	h.Empty(r, config)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": nil})
	h.Empty(r, config)
	if now := h.EffectiveConfig(1, "log.segment.delete.delay.ms"); now != "86400000" {
		t.Errorf("Broker 1 waits for %s ms", now)
	}
	// Only a change of this key gets the warning.
	other := ofDefault(configs{"log.segment.delete.delay.ms": "86400000", "log.segment.bytes": "209715200"})
	h.Plan(r, other).Diagnostics.None(t)
	h.Plan(r, ofDefault(configs{"log.segment.delete.delay.ms": "86400001", "log.segment.bytes": "104857600"})).Diagnostics.OneWarning(t)
	h.Plan(r, ofDefault(nil)).Diagnostics.None(t)
}

func TestOverriddenSecretIsNotShown(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "1000000", "com.example.key": topSecret})
	p := h.Plan(h.Resource(typeName), values{"cluster_default": true, "sensitive_config": configs{"log.segment.delete.delay.ms": "2000000", "com.example.key": otherSecret}})
	got := p.Diagnostics.OneWarning(t)
	got.Expect(t, "log.segment.delete.delay.ms: broker 1 has a hidden value", "com.example.key: broker 1 has a hidden value")
	if shown(t, got.String()); strings.Contains(got.Detail, "1000000") {
		t.Errorf("%s", got)
	}
}

// Without the validation, Kafka stores such a default. The next plan is empty.
func TestDefaultThatABrokerCannotUseGetsAWarning(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"num.io.threads": "8"})
	h.Provider["bootstrap_servers"] = []string{h.Requests.Address(1)} // broker 1 validates the default, and its own value hides the problem
	h.Provider["plan_validation"] = "off"
	config := ofDefault(configs{"num.io.threads": "16"})
	r := h.Resource(typeName)
	p := h.Plan(r, config)
	p.Diagnostics.OneWarning(t)
	diags := h.ApplyPlan(p)
	diags.NoErrors(t)
	warnings := diags.Warnings()
	late := warnings[len(warnings)-1]
	late.Expect(t, "Some configs of the cluster default are not in effect yet", "num.io.threads: broker 2", "num.io.threads: broker 3")
	if strings.Contains(late.Detail, "broker 1 ") {
		t.Errorf("%s", late)
	}
	if got := h.EffectiveConfig(2, "num.io.threads"); got != "4" {
		t.Errorf("Broker 2 has %s threads, so this test shows nothing", got)
	}
	h.Plan(r, config).Expect(t, acctest.NoOp, "config", config["config"])
	h.Destroy(r)
}
