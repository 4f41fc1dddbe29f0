// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// platform intercepts requests that alter broker configs. Apache Kafka handles all others.
func (h harness) platform(answer func(q testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict) (stop func()) {
	return h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		body, ok := q.Body.(*kmsg.IncrementalAlterConfigsRequest)
		if !ok || body.Resources[0].ResourceType != kmsg.ConfigResourceTypeBroker {
			return testbed.Forward()
		}
		return answer(q, body)
	})
}

// The verdict rejects an alteration with an error for each of its resources.
func refuse(body *kmsg.IncrementalAlterConfigsRequest, code *kerr.Error, message string) testbed.Verdict {
	response := body.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	for _, resource := range body.Resources {
		answer := kmsg.NewIncrementalAlterConfigsResponseResource()
		answer.ResourceType, answer.ResourceName = resource.ResourceType, resource.ResourceName
		answer.ErrorCode, answer.ErrorMessage = code.Code, &message
		response.Resources = append(response.Resources, answer)
	}
	return testbed.Answer(response)
}

// The provider tests once in each plan whether brokers support validate_only. A plan without
// changes sends nothing.
func TestValidateOnlyIsTestedOnce(t *testing.T) {
	h := newHarness(t)
	r1, r2 := h.Resource(typeName), h.Resource(typeName)
	w := h.Walk()
	for r, config := range map[*acctest.Resource]values{r1: ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}), r2: ofDefault(configs{"log.segment.delete.delay.ms": "3600000"})} {
		w.Plan(r, config).Diagnostics.None(t)
	}
	probes, others := h.validations()
	if len(probes) != 1 || len(others) != 1+3 || len(h.Requests.Writes()) != 0 {
		t.Fatalf("Not one probe, one validation of the broker, three of the default and no write:\n%s", h.Requests)
	}
	for _, name := range []acctest.Entity{acctest.Broker(1), acctest.Broker(2), acctest.Broker(3), acctest.ClusterDefault} {
		h.ExpectConfigs(name, configs{})
	}
	h.Requests.Reset()
	h.Walk().Plan(r1, ofBroker(1, nil)).Diagnostics.None(t)
	h.ExpectNoWrites()
}

func TestPlatformThatRejectsUnknownKeysGetsOneWarning(t *testing.T) {
	h := newHarness(t)
	h.platform(func(_ testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		if isProbe(body.Resources[0].Configs[0].Name) {
			return refuse(body, kerr.InvalidConfig, "Unknown config")
		}
		return testbed.Forward()
	})
	w, first, second := h.Walk(), h.Resource(typeName), h.Resource(typeName)
	config := ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"})
	p := w.Plan(first, config)
	p.Diagnostics.OneWarning(t).Expect(t, "Changes of broker configs are not checked at plan", "rejects unknown keys (INVALID_CONFIG)")
	w.Plan(second, ofBroker(2, configs{"log.dirs": "/elsewhere"})).Diagnostics.None(t)
	if probes, others := h.validations(); len(probes) != 1 || len(others) != 0 || len(h.Requests.Writes()) != 0 {
		t.Fatalf("Not one probe and nothing else:\n%s", h.Requests)
	}
	h.ApplyPlan(p).NoErrors(t)
	h.ExpectConfigs(acctest.Broker(1), configs{"log.segment.delete.delay.ms": "86400000"})
	h.Empty(first, config)
}

// carryOut answers a validation as a platform that ignores validate_only does: the broker stores
// the change. It answers when the brokers show it, which on a busy machine takes longer than the provider watches.
func (h harness) carryOut(t *testing.T, broker int, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
	stored := *body
	stored.ValidateOnly = false
	response, err := h.Client.Broker(broker).Request(context.WithoutCancel(t.Context()), &stored)
	if err != nil {
		t.Errorf("Carry a validation out: %v", err)
		return testbed.CloseConnection()
	}
	h.Cluster.WaitConfigsApplied(t)
	return testbed.Answer(response)
}

// A broker that does not delete the stored probe may quote declared secrets in its answer. The
// warning shows none of them.
func TestProbeWarningHidesSecrets(t *testing.T) {
	const secret = "s3cr3t-86412345"
	h := newHarness(t)
	h.platform(func(q testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		if !body.ValidateOnly {
			return refuse(body, kerr.PolicyViolation, "cannot delete beside "+secret)
		}
		return h.carryOut(t, q.Broker, body)
	})
	got := h.Plan(h.Resource(typeName), values{"broker_id": 1, "sensitive_config": configs{"listener.name.x.ssl.key.password": secret}}).Diagnostics.WithoutUnused().OneWarning(t)
	got.Expect(t, "POLICY_VIOLATION: cannot delete beside (sensitive value). Delete it by hand.")
}

// The probe is deleted at once, and the warning names it.
func TestPlatformThatIgnoresValidateOnlyStoresOnlyTheProbe(t *testing.T) {
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.ClusterDefault} {
		h := newHarness(t)
		h.platform(func(q testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
			if !body.ValidateOnly {
				return testbed.Forward()
			}
			return h.carryOut(t, q.Broker, body)
		})
		w := h.Walk()
		p := w.Plan(h.Resource(typeName), declare(entity, configs{"log.segment.delete.delay.ms": "86400000"}))
		got := p.Diagnostics.OneWarning(t)
		probes, others := h.validations()
		if len(probes) != 1 || len(others) != 0 {
			t.Fatalf("Not one probe and nothing else:\n%s", h.Requests)
		}
		key := probes[0].Body.(*kmsg.IncrementalAlterConfigsRequest).Resources[0].Configs[0].Name
		got.Expect(t, "ignores validate_only for brokers and has stored the probe "+key+" of "+entity.String(), "deleted again at once")
		h.ExpectWrite(entity, acctest.Change{key: nil})
		h.Cluster.WaitConfigsApplied(t)
		w.Plan(h.Resource(typeName), declare(acctest.Broker(2), configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.None(t)
		if probes, others := h.validations(); len(probes)+len(others) != 1 {
			t.Fatalf("More validations:\n%s", h.Requests)
		}
		h.ApplyPlan(p).NoErrors(t)
		h.ExpectConfigs(entity, configs{"log.segment.delete.delay.ms": "86400000"})
		h.ExpectConfigs(acctest.Broker(2), configs{})
	}
}

// The plan that Terraform repeats in an apply sends a probe too, so the check before the write can see it.
func TestStoredProbeStopsNoChange(t *testing.T) {
	h := newHarness(t)
	h.Provider["plan_validation"] = "off"
	r, config := h.Resource(typeName), configs{"log.segment.delete.delay.ms": "86400000"}
	for range 2 { // a create and an update
		h.ChangeConfigs(acctest.Broker(1), acctest.Change{"terraform.provider.kafka.probe.abc": "probe"})
		h.Apply(r, ofBroker(1, config))
		h.ExpectConfigs(acctest.Broker(1), config)
	}
}

// Values that are unknown at plan are checked by the write. An unknown key is an error before it.
func TestApplySendsNoValidations(t *testing.T) {
	h := newHarness(t).withoutTopics()
	config := func(key string, value any) values { return ofBroker(2, values{key: value}) }
	first := h.Plan(h.Resource(typeName), ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}))
	refused, late := "log.cleaner.threads", h.Resource(typeName)
	p := h.Plan(late, config(refused, acctest.Unknown))
	p.Diagnostics.NoErrors(t)
	w := h.Walk()
	w.Apply(first, nil).NoErrors(t)
	h.Requests.Reset()
	if d := w.Apply(p, config(refused, "none")).Errors().One(t); d.Path != `config["log.cleaner.threads"]` {
		t.Errorf("The error is %s", d)
	}
	if probes, others := h.validations(); len(probes)+len(others) != 0 {
		t.Errorf("It was validated:\n%s", h.Requests)
	}
	mistyped := h.Plan(late, ofBroker(3, acctest.Unknown))
	mistyped.Diagnostics.NoErrors(t)
	if d := w.Apply(mistyped, ofBroker(3, configs{"log.cleaner.treads": "2"})).Errors().One(t); d.Path != `config["log.cleaner.treads"]` {
		t.Errorf("The mistyped key is %s", d)
	}
	if len(h.Requests.Writes()) != 1 {
		t.Errorf("A mistyped key was written:\n%s", h.Requests)
	}
	h.ExpectConfigs(acctest.Broker(2), configs{})
	if late.Exists() {
		t.Error("A rejected create is in state")
	}
}

func TestWarningNamesAProbeThatCannotBeDeleted(t *testing.T) {
	h := newHarness(t)
	h.platform(func(q testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		if !body.ValidateOnly {
			return refuse(body, kerr.PolicyViolation, "No.")
		}
		return h.carryOut(t, q.Broker, body)
	})
	got := h.Plan(h.Resource(typeName), ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.OneWarning(t)
	got.Expect(t, "has stored the probe", "could not be deleted again: POLICY_VIOLATION: No.", "Delete it by hand")
}

// One warning names the missing permission. At apply it is an error.
func TestPlanNeedsNoPermissionToAlterConfigs(t *testing.T) {
	h := newHarness(t)
	h.platform(func(_ testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		return refuse(body, kerr.ClusterAuthorizationFailed, "")
	})
	w := h.Walk()
	p := w.Plan(h.Resource(typeName), ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}))
	p.Diagnostics.OneWarning(t).Expect(t, "Kafka did not validate this plan", "ALTER_CONFIGS on Cluster", `First seen at broker 1`)
	w.Plan(h.Resource(typeName), ofBroker(2, configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.None(t)
	w.Plan(h.Resource(typeName), ofDefault(configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.None(t)
	if probes, others := h.validations(); len(probes) != 1 || len(others) != 0 {
		t.Fatalf("Not one probe and nothing else:\n%s", h.Requests)
	}
	var failed acctest.Diagnostics
	for _, d := range h.ApplyPlan(p) {
		if !d.Warning {
			failed = append(failed, d)
		}
	}
	failed.One(t).Expect(t, "Cannot create the configs of broker 1", "Grant ALTER_CONFIGS on Cluster")
}

// Topic configs are not affected.
func TestPlatformWithoutBrokerConfigsIsAnErrorOfThePlan(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		switch body := q.Body.(type) {
		case *kmsg.IncrementalAlterConfigsRequest:
			if body.Resources[0].ResourceType == kmsg.ConfigResourceTypeBroker {
				return refuse(body, kerr.UnsupportedVersion, "")
			}
		case *kmsg.AlterConfigsRequest:
			response := body.ResponseKind().(*kmsg.AlterConfigsResponse)
			answer := kmsg.NewAlterConfigsResponseResource()
			answer.ResourceType, answer.ResourceName, answer.ErrorCode = body.Resources[0].ResourceType, body.Resources[0].ResourceName, kerr.UnsupportedVersion.Code
			response.Resources = append(response.Resources, answer)
			return testbed.Answer(response)
		}
		return testbed.Forward()
	})
	w := h.Walk()
	for _, entity := range []acctest.Entity{acctest.Broker(1), acctest.Broker(2), acctest.ClusterDefault} {
		got := w.Plan(h.Resource(typeName), declare(entity, configs{"log.segment.delete.delay.ms": "86400000"})).Diagnostics.One(t)
		got.Expect(t, "Cannot plan the configs of "+entity.String(), "does not support this request")
	}
	topics := h.Resource("kafka_topic_config")
	h.Apply(topics, values{"topic": topic, "config": configs{"flush.ms": "9000"}}).None(t)
	for _, request := range h.Requests.Writes() {
		if !strings.Contains(request.String(), "IncrementalAlterConfigs") {
			t.Errorf("Another write: %s", request)
		}
	}
}
