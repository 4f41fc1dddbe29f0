// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// withoutIncremental removes IncrementalAlterConfigs from the requests that the brokers support, as
// in Kafka before 2.3.
func (h harness) withoutIncremental() {
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != int16(kmsg.ApiVersions) {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) {
			versions := r.(*kmsg.ApiVersionsResponse)
			versions.ApiKeys = slices.DeleteFunc(versions.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(kmsg.IncrementalAlterConfigs) })
		})
	})
}

// The request also contains unmanaged configs and the declared secrets.
func TestWithoutIncrementalAlterConfigsAllConfigsAreSent(t *testing.T) {
	h := newHarness(t)
	h.withoutIncremental()
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"leader.replication.throttled.rate": "1000000", "log.roll.ms": "7200000", "log.flush.interval.ms": "7000"})
	config := values{
		"broker_id": 1, "config": configs{"log.segment.delete.delay.ms": "86400000"}, "unmanaged_keys": []string{"log.roll.*"},
		"sensitive_config_wo": configs{storePassword: topSecret}, "sensitive_config_wo_version": 1,
	}
	r, accepting := h.Resource(typeName), h.Accepting("overwrite:broker/1")
	p := accepting.Plan(r, config)
	p.Diagnostics.WithoutUnused().OneWarning(t).Expect(t, `"log.flush.interval.ms" = "7000"`)
	h.Requests.Reset()
	accepting.ApplyPlan(p).NoErrors(t)
	h.ExpectCompleteWrite(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000", "leader.replication.throttled.rate": "1000000", "log.roll.ms": "7200000", storePassword: topSecret})
	h.Empty(r, config)

	config["config"] = configs{"log.segment.delete.delay.ms": "3600000"}
	h.Requests.Reset()
	h.Apply(r, config).None(t)
	h.ExpectCompleteWrite(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "3600000", "leader.replication.throttled.rate": "1000000", "log.roll.ms": "7200000", storePassword: topSecret})
	h.Requests.Reset()
	h.Destroy(r).NoErrors(t)
	h.ExpectCompleteWrite(acctest.Broker(1), configs{"leader.replication.throttled.rate": "1000000", "log.roll.ms": "7200000"})
	h.ExpectConfigs(acctest.Broker(1), configs{"leader.replication.throttled.rate": "1000000", "log.roll.ms": "7200000"})
}

// Without IncrementalAlterConfigs, a hidden value can only be kept if it is declared.
func TestHiddenValueThatWouldBeLostIsAnError(t *testing.T) {
	h := newHarness(t)
	h.withoutIncremental()
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"com.example.foreign": otherSecret})
	config := ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}).With("unmanaged_keys", []string{"com.example.*"})
	lost := []string{"would lose the hidden values of com.example.foreign", "Declare these keys with their values in a sensitive map", "nothing was written"}
	for _, settled := range []bool{false, true} { // whether the plan of another broker has tested validate_only before
		w := h.Walk()
		if settled {
			w.Plan(h.Resource(typeName), ofBroker(2, configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.None(t)
		}
		refused := w.Plan(h.Resource(typeName), config).Diagnostics.One(t)
		refused.Expect(t, append(lost, "Cannot plan the configs of broker 1")...)
		shown(t, refused.String())
	}
	h.Provider["plan_validation"] = "off"
	p := h.Plan(h.Resource(typeName), config)
	p.Diagnostics.NoErrors(t)
	failed := h.ApplyPlan(p).One(t)
	failed.Expect(t, append(lost, "Cannot create the configs of broker 1")...)
	shown(t, failed.String())
	h.ExpectConfigs(acctest.Broker(1), configs{"com.example.foreign": acctest.Hidden})
	h.Provider["plan_validation"], h.Provider["accept_risks"] = "error", []string{"overwrite:broker/1"}
	r := h.Resource(typeName)
	p = h.Plan(r, ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}))
	p.Diagnostics.NoErrors(t)
	if text := p.Diagnostics.Warnings().String(); !strings.Contains(text, "The planned configs of broker 1 are not checked") || !strings.Contains(text, "com.example.foreign, which this plan changes") {
		t.Errorf("%s", text)
	}
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000"})
}

func TestMinInsyncReplicasOfKafkaIsSentWithAllConfigs(t *testing.T) {
	testbed.Needs(t, testbed.EligibleLeaders)
	h := newHarness(t)
	h.withoutIncremental()
	config := ofDefault(configs{"log.segment.delete.delay.ms": "86400000"})
	r := h.Resource(typeName)
	h.Apply(r, config).None(t)
	h.Empty(r, config)
	h.Requests.Reset()
	h.Destroy(r).None(t)
	h.ExpectCompleteWrite(acctest.ClusterDefault, configs{minInSyncReplicas: "1"})
	if p := h.Plan(h.Resource(typeName), ofDefault(configs{"log.dirs": "/x"})); p.Action != acctest.Action("") {
		t.Errorf("The plan is a %s", p.Action)
	}
}
