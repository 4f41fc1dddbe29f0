// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"sync"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestConfigAddedOutsideTerraformIsResetOnThatBrokerOnly(t *testing.T) {
	h := newHarness(t)
	config := ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"})
	r := h.Create(typeName, config)
	for _, name := range []acctest.Entity{acctest.Broker(1), acctest.Broker(2), acctest.ClusterDefault} {
		h.ChangeConfigs(name, acctest.Change{"log.roll.jitter.ms": "7000"})
	}
	h.Requests.Reset()
	p := h.Plan(r, config)
	p.Expect(t, acctest.Update, "config", configs{"log.segment.delete.delay.ms": "86400000"})
	p.Diagnostics.None(t)
	r.ExpectState(t, "config", configs{"log.segment.delete.delay.ms": "86400000", "log.roll.jitter.ms": "7000"})
	h.ApplyPlan(p).None(t)
	h.ExpectWrite(acctest.Broker(1), acctest.Change{"log.roll.jitter.ms": nil})
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000"})
	h.ExpectConfigs(acctest.Broker(2), configs{"log.roll.jitter.ms": "7000"})
	h.ExpectConfigs(acctest.ClusterDefault, configs{"log.roll.jitter.ms": "7000"})
	h.Empty(r, config)
}

func TestCreateResetsUndeclaredConfigsOnlyIfAccepted(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{"log.roll.jitter.ms": "7000", storePassword: topSecret, "log.segment.delete.delay.ms": "86400000"})
	r, config := h.Resource(typeName), ofBroker(2, configs{"log.segment.delete.delay.ms": "86400000"})
	got := h.Plan(r, config).Diagnostics.Stop(t, "overwrite:broker/2")
	if got.Summary != "Undeclared configs of broker 2 will be reset" {
		t.Errorf("%s", got)
	}
	got.Expect(t, `"log.roll.jitter.ms" = "7000"`, storePassword+" (the brokers hide its value)")
	h.ExpectNoWrites()

	accepting := h.Accepting("overwrite:broker/2")
	p := accepting.Plan(r, config)
	h.Requests.Reset()
	if again := accepting.ApplyPlan(p).OneWarning(t); again != p.Diagnostics.OneWarning(t) {
		t.Errorf("Apply says something else: %s", again)
	}
	h.ExpectWrite(acctest.Broker(2), acctest.Change{"log.roll.jitter.ms": nil, storePassword: nil})
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "86400000"})
}

func TestDynamicValueOverAStaticOneCanBeRemoved(t *testing.T) {
	h := newHarness(t)
	r := h.Create(typeName, ofBroker(1, nil))
	h.Empty(r, ofBroker(1, nil))
	h.ExpectNoWrites()
	h.Apply(r, ofBroker(1, configs{"num.io.threads": "8"}))
	if got := h.EffectiveConfig(1, "num.io.threads"); got != "8" {
		t.Errorf("%s threads", got)
	}
	h.Apply(r, ofBroker(1, nil))
	if got := h.EffectiveConfig(1, "num.io.threads"); got != "4" {
		t.Errorf("%s threads", got)
	}
	h.Empty(r, ofBroker(1, nil))
}

// The cluster default returns a value as it was written, a broker returns the parsed value.
func TestAnotherSpellingIsNoChange(t *testing.T) {
	h := newHarness(t)
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		config := declare(entity, configs{"log.cleaner.min.cleanable.ratio": ".50", "log.preallocate": "TRUE", "log.segment.delete.delay.ms": " 086400000", "log.cleanup.policy": "delete , compact"})
		r := h.Create(typeName, config)
		h.Empty(r, config)
		respelled := declare(entity, configs{"log.cleaner.min.cleanable.ratio": "0.5", "log.preallocate": "true", "log.segment.delete.delay.ms": "86400000", "log.cleanup.policy": "delete,compact"})
		h.Requests.Reset()
		if p := h.Plan(r, respelled); p.Action != acctest.NoOp {
			t.Errorf("%s: the plan is a %s to %v", entity, p.Action, p.After)
		}
		h.ExpectNoWrites()
		h.Destroy(r)
	}
}

// Declared rates are managed.
func TestThrottleRatesOfAnotherToolStay(t *testing.T) {
	h := newHarness(t)
	rates := map[string]any{
		"leader.replication.throttled.rate": "1000000", "follower.replication.throttled.rate": "1000000", "replica.alter.log.dirs.io.max.bytes.per.second": "1000000",
	}
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		h.Provider["plan_validation"] = "off" // its probe takes most of a second in each plan
		h.ChangeConfigs(entity, rates)
		none, some := declare(entity, nil), declare(entity, configs{"log.roll.jitter.ms": "7000"})
		r := h.Resource(typeName)
		h.Apply(r, none).None(t)
		h.Empty(r, none)
		delete(h.Provider, "plan_validation")
		h.Apply(r, some).None(t)
		h.Destroy(r).None(t)
		h.ExpectConfigs(entity, configs{
			"leader.replication.throttled.rate": "1000000", "follower.replication.throttled.rate": "1000000", "replica.alter.log.dirs.io.max.bytes.per.second": "1000000",
		})
		declared := declare(entity, configs{"leader.replication.throttled.rate": "2000000"})
		h.Apply(r, declared)
		h.Provider["plan_validation"] = "off"
		h.Empty(r, declared)
		h.ChangeConfigs(entity, acctest.Change{"leader.replication.throttled.rate": "3000000"})
		h.Plan(r, declared).Expect(t, acctest.Update, "config", declared["config"])
		h.Apply(r, declared)
		h.Apply(r, none)
		h.ExpectConfigs(entity, configs{"follower.replication.throttled.rate": "1000000", "replica.alter.log.dirs.io.max.bytes.per.second": "1000000"})
		h.Empty(r, none)
	}
}

func TestUnmanagedKeysStay(t *testing.T) {
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"confluent.tier.enable": "true", storePassword: topSecret})
	config := ofBroker(1, configs{"log.roll.jitter.ms": "7000"}).With("unmanaged_keys", []string{"confluent.*", "*.ssl.keystore.*"})
	r := h.Resource(typeName)
	h.Apply(r, config).None(t)
	h.Empty(r, config)
	r.ExpectState(t, "sensitive_keys", []string{})
	h.Destroy(r).None(t)
	h.ExpectConfigs(acctest.Broker(1), configs{"confluent.tier.enable": acctest.Hidden, storePassword: acctest.Hidden})
}

func TestTwoAppliesAtOnceKeepBothChanges(t *testing.T) {
	testbed.Needs(t, testbed.AtomicConfigs)
	h := newHarness(t)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.roll.jitter.ms": "7000"})
	first, second := h.Create(typeName, ofBroker(1, configs{"log.roll.jitter.ms": "7000"})), h.Resource(typeName)
	h.Apply(second, ofBroker(1, configs{"log.roll.jitter.ms": "7000"}))
	plans := []*acctest.Plan{
		h.Plan(first, ofBroker(1, configs{"log.roll.jitter.ms": "7000", "log.segment.delete.delay.ms": "86400000"})),
		h.Plan(second, ofBroker(1, configs{"log.segment.bytes": "104857600"})),
	}
	var both sync.WaitGroup
	for _, p := range plans {
		p.Diagnostics.None(t)
		both.Go(func() { h.ApplyPlan(p).NoErrors(t) })
	}
	both.Wait()
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000", "log.segment.bytes": "104857600"})
}

func TestTwoResourcesOfOneEntityAreRejected(t *testing.T) {
	h := newHarness(t)
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		w := h.Walk()
		w.Plan(h.Resource(typeName), declare(entity, nil)).Diagnostics.None(t)
		got := w.Plan(h.Resource(typeName), declare(entity, nil)).Diagnostics.One(t)
		got.Expect(t, "Two resources own the configs of "+entity.String())
	}
}
