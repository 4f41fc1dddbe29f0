// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"reflect"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Brokers and the cluster default are imported by id and by identity.
func TestImportPlansNoChange(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.segment.delete.delay.ms": "86400000", "leader.replication.throttled.rate": "1000000"})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"log.segment.bytes": "104857600"})
	for id, c := range map[string]struct {
		entity acctest.Entity
		own    configs
	}{"1": {acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000"}}, "default": {acctest.ClusterDefault, configs{"log.segment.bytes": "104857600"}}} {
		for _, byIdentity := range []bool{false, true} {
			r, w := h.Resource(typeName), h.Walk()
			if byIdentity {
				w.ImportIdentity(r, values{"broker": id}).None(t)
			} else {
				w.Import(r, id).None(t)
			}
			r.ExpectState(t, "config", c.own)
			r.ExpectState(t, "on_destroy", "reset")
			if got := r.Identity(w); !reflect.DeepEqual(got, map[string]any{"broker": id}) {
				t.Errorf("The identity is %v", got)
			}
			h.Empty(r, declare(c.entity, c.own))
		}
	}
	h.ExpectNoWrites()
}

// The state of armitageee/kafka has neither a broker nor cluster_default for the cluster default. It gives
// an empty plan, also without a refresh.
func TestStateOfAnotherProviderIsRead(t *testing.T) {
	h := newHarness(t)
	set := configs{"log.segment.bytes": "104857600"}
	for state, entity := range map[string]acctest.Entity{
		`{"id": "1", "broker_id": 1, "config": {"log.segment.bytes": "104857600"}}`:          acctest.Broker(1),
		`{"id": "default", "broker_id": null, "config": {"log.segment.bytes": "104857600"}}`: acctest.ClusterDefault,
	} {
		h.ChangeConfigs(entity, acctest.Change{"log.segment.bytes": "104857600"})
		r := h.Upgrade(typeName, 0, state)
		if p := h.Walk().Plan(r, declare(entity, set)); p.Action != acctest.NoOp {
			t.Errorf("Without a refresh, the plan for %s is a %s: %v, %v", state, p.Action, p.Before, p.After)
		}
		h.Empty(r, declare(entity, set))
	}
}

// A declared secret is written once, and the others are deleted.
func TestImportedSecretsAreShownByName(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{storePassword: topSecret, truststore: topSecret})
	r := h.Resource(typeName)
	h.Walk().Import(r, "1").None(t)
	r.ExpectState(t, "config", nil)
	r.ExpectState(t, "sensitive_keys", []string{storePassword, truststore})
	config := values{"broker_id": 1, "sensitive_config_wo": configs{storePassword: otherSecret}, "sensitive_config_wo_version": 1}
	h.Plan(r, config).Diagnostics.Stop(t, "overwrite:broker/1").Expect(t, truststore)

	h.Provider["accept_risks"] = []string{"overwrite:broker/1"}
	p := h.Plan(r, config)
	said := p.Diagnostics.WithoutUnused().BesidesWarning(t, "will be overwritten", storePassword)
	said.OneWarning(t).Expect(t, "will be reset", truststore, "cannot be read back")
	if got := p.After["sensitive_keys"]; p.Action != acctest.Update || !reflect.DeepEqual(got, []any{storePassword}) {
		t.Fatalf("The plan is a %s to %v", p.Action, got)
	}
	h.Requests.Reset()
	h.ApplyPlan(p).WithoutUnused().BesidesWarning(t, "will be overwritten").OneWarning(t).Expect(t, "will be reset")
	h.ExpectWrite(acctest.Broker(1), acctest.Change{storePassword: otherSecret, truststore: nil})
	h.Empty(r, config)
}

func TestInvalidImportIDIsAnError(t *testing.T) {
	h := newHarness(t)
	for _, id := range []string{"x", "-1", "01", " 1", "1 ", "+1", "1.0", "4294967297", "Default"} {
		got := h.Walk().Import(h.Resource(typeName), id).One(t)
		if got.Summary != "Invalid import id" {
			t.Errorf("%q: %s", id, got)
		}
		got.Expect(t, `or "default"`)
	}
}

// A broker that is not there cannot be imported.
func TestImportOfAnAbsentBrokerIsAnError(t *testing.T) {
	h := newHarness(t)
	got := h.Walk().Import(h.Resource(typeName), "77").One(t)
	if !testbed.Has(testbed.FencedBrokers) {
		got.Expect(t, "broker 77 is not among the live brokers", "correct its id")
		return
	}
	got.Expect(t, "Cannot import the configs of broker 77", "The cluster has no broker 77")
}

// A secret cannot be read back, and a revoked one must not stay valid.
func TestReplacementKeepsOnlyTheSecretThatWasNeverDeclared(t *testing.T) {
	h := newHarness(t)
	r := h.Create(typeName, values{"broker_id": 1, "sensitive_config": configs{"listener.name.external.ssl.truststore.password": topSecret}})
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{storePassword: otherSecret})

	h.Provider["accept_risks"] = []string{"overwrite:broker/1"}
	w, config := h.Walk(), values{"broker_id": 1, "unmanaged_keys": []string{"*.password"}}
	w.Refresh(r).NoErrors(t)
	said := h.ApplyPlan(w.Replace(r, config))
	said.NoErrors(t)
	said.Warning(t, "Unmanaged configs of broker 1 keep their values").Expect(t, ": "+storePassword+".")
	h.ExpectConfigs(acctest.Broker(1), configs{storePassword: acctest.Hidden})
	h.Empty(r, config)
}
