// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The configs of the old entity are reset, and those of the new one are set.
func TestChangedEntityReplacesTheResource(t *testing.T) {
	h := newHarness(t)
	r := h.Create(typeName, ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}))
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{"log.flush.interval.ms": "7000"})
	ofSecond, accepting := ofBroker(2, configs{"log.segment.delete.delay.ms": "86400000"}), h.Accepting("overwrite:broker/2")
	h.Plan(r, ofSecond).Diagnostics.Stop(t, "overwrite:broker/2")
	p := accepting.Plan(r, ofSecond)
	p.Expect(t, acctest.Replace, "config", configs{"log.segment.delete.delay.ms": "86400000"})
	p.Diagnostics.OneWarning(t).Expect(t, "Undeclared configs of broker 2 will be reset", "log.flush.interval.ms")
	accepting.ApplyPlan(p).NoErrors(t)
	h.ExpectConfigs(acctest.Broker(1), configs{})
	h.ExpectConfigs(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "86400000"})
	p = h.Plan(r, ofDefault(configs{"log.segment.delete.delay.ms": "86400000"}))
	p.Expect(t, acctest.Replace, "config", configs{"log.segment.delete.delay.ms": "86400000"})
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectConfigs(acctest.Broker(2), configs{})
	h.ExpectConfigs(acctest.ClusterDefault, configs{"log.segment.delete.delay.ms": "86400000"})
}

func TestUnknownValuesAreAppliedWhenKnown(t *testing.T) {
	h := newHarness(t).withoutTopics()
	for _, config := range []values{
		{"broker_id": acctest.Unknown, "config": configs{"log.segment.delete.delay.ms": "86400000"}},
		{"broker_id": 1, "config": values{"log.segment.delete.delay.ms": acctest.Unknown}},
		{"broker_id": 1, "config": acctest.Unknown},
	} {
		r := h.Resource(typeName)
		p := h.Plan(r, config)
		if config["broker_id"] == acctest.Unknown {
			p.Diagnostics.OneWarning(t).Expect(t, "cannot list the configs", "the apply then stops before it resets one")
		} else {
			p.Diagnostics.None(t)
		}
		if probes, others := h.validations(); len(probes)+len(others) > 0 {
			t.Errorf("Validations:\n%s", h.Requests)
		}
		known := ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"})
		h.Walk().Apply(p, known).NoErrors(t)
		h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000"})
		h.Empty(r, known)
		h.Destroy(r)
		h.Requests.Reset()
	}
	// A secret in the plain map is an error of the apply, before anything is written.
	r := h.Resource(typeName)
	p := h.Plan(r, ofBroker(1, values{storePassword: topSecret, "log.segment.delete.delay.ms": acctest.Unknown}))
	p.Diagnostics.None(t)
	refused := h.Walk().Apply(p, ofBroker(1, configs{storePassword: topSecret, "log.segment.delete.delay.ms": "1"})).One(t)
	refused.Expect(t, "is a secret")
	h.ExpectConfigs(acctest.Broker(1), configs{})
}

func TestOnDestroyKeepSendsNothing(t *testing.T) {
	h := newHarness(t)
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		config := declare(entity, configs{"log.segment.delete.delay.ms": "86400000"}).With("on_destroy", "keep")
		config["sensitive_config"] = configs{"com.example.key": otherSecret}
		r := h.Create(typeName, config)
		h.Destroy(r).None(t)
		h.ExpectNoWrites()
		h.ExpectConfigs(entity, configs{"log.segment.delete.delay.ms": "86400000", "com.example.key": acctest.Hidden})
	}
}
