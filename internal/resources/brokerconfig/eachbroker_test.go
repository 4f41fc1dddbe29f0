// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The brokers start with 4 I/O threads and one fetcher.
const (
	ioThreads, fetcherThreads = "num.io.threads", "num.replica.fetchers"
	retentionMs, localMs      = "log.retention.ms", "log.local.retention.ms"
	deleteDelay, twoDays      = "log.segment.delete.delay.ms", "172800000"
)

// bootstrapAt makes a broker get the requests that any broker can process.
func (h harness) bootstrapAt(broker int) {
	h.Provider["bootstrap_servers"] = []string{h.Requests.Address(broker)}
}

// expectInEffect fails the test unless all brokers use a value.
func (h harness) expectInEffect(key, want string) {
	h.t.Helper()
	h.Cluster.WaitConfigsApplied(h.t)
	for broker := 1; broker <= 3; broker++ {
		if got := h.EffectiveConfig(broker, key); got != want {
			h.t.Errorf("Broker %d has %s = %q, want %q", broker, key, got, want)
		}
	}
}

func expectWithout(t *testing.T, said acctest.Diagnostics, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(said.String(), text) {
			t.Errorf("It says %q:\n%s", text, said)
		}
	}
}

func TestDefaultThatOneBrokerRejectsFailsThePlan(t *testing.T) {
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	own, r := h.Create(typeName, ofBroker(3, configs{retentionMs: oneDay})), h.Resource(typeName)
	config := ofDefault(configs{localMs: twoDays})

	for broker := 1; broker <= 3; broker++ {
		h.bootstrapAt(broker)
		said := h.Plan(r, config).Diagnostics.Errors()
		said.One(t).Expect(t, "Rejected by broker 3:", localMs, "change the broker first", "depends_on", "nothing was written")
		expectWithout(t, said, "broker 1", "broker 2")
	}

	h.bootstrapAt(1)
	h.Provider["plan_validation"] = "warn"
	p := h.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	p.Diagnostics.Warning(t, "Kafka rejected").Expect(t, "Rejected by broker 3:")
	h.ApplyPlan(p).Errors().One(t).Expect(t, "Cannot create the configs of the cluster default", "Rejected by broker 3:")
	h.ExpectConfigs(acctest.ClusterDefault, configs{})

	// The advice of the error: the broker comes first in the same plan.
	h.Provider["plan_validation"] = "error"
	plan, apply := h.Walk(), h.ApplyWalk()
	first, second := plan.Plan(own, ofBroker(3, configs{retentionMs: oneMonth})), plan.Plan(r, config)
	second.Diagnostics.NoErrors(t)
	second.Diagnostics.Warning(t, "Broker 3 does not accept").Expect(t, "The apply asks the broker again")
	apply.Apply(first, nil).NoErrors(t)
	apply.Apply(second, nil).NoErrors(t)
	h.expectInEffect(localMs, twoDays)
	h.Empty(r, config)
}

func TestErrorHasTheRangeOfTheBrokerThatRejects(t *testing.T) {
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	r := h.Create(typeName, ofDefault(configs{ioThreads: "8"}))
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{ioThreads: "8"})
	h.SetUp(r, ofDefault(configs{ioThreads: "16"}))
	defer h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{ioThreads: "8"}) // a reset is too large a step
	h.bootstrapAt(1)

	h.Plan(r, ofDefault(configs{ioThreads: "6"})).Diagnostics.Errors().One(t).
		Expect(t, "planned update", "Rejected by broker 2, broker 3:", "from 16 to any of 8 to 32")

	destroy := h.Plan(r, nil).Diagnostics.Errors()
	destroy.One(t).Expect(t, "planned destroy", "from 16 to any of 8 to 32", "in an apply of its own")
	expectWithout(t, destroy, "depends_on")
}

func TestRejectionByOneBrokerShowsNoSensitiveValue(t *testing.T) {
	const ofDefaultSecret, ofBrokerSecret = "172812345", "86412345"
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	ofThird := values{"broker_id": 3, "sensitive_config": configs{retentionMs: ofBrokerSecret}}
	own := h.Create(typeName, ofThird)

	h.bootstrapAt(1)
	plan := h.Walk()
	plan.Plan(own, ofThird).Diagnostics.None(t)
	said := plan.Plan(h.Resource(typeName), values{"cluster_default": true, "sensitive_config": configs{localMs: ofDefaultSecret}}).Diagnostics
	said.Errors().One(t).Expect(t, "Rejected by broker 3:", "(sensitive value)")
	expectWithout(t, said, ofDefaultSecret, ofBrokerSecret)
}

// Each broker accepts both changes in the plan. The write of the default must wait for that of broker 3.
func TestApplyStopsADefaultThatItsOwnWriteMakesInvalid(t *testing.T) {
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	h.bootstrapAt(1)
	plan, apply := h.Walk(), h.ApplyWalk()
	ofThird := plan.Plan(h.Resource(typeName), ofBroker(3, configs{retentionMs: oneDay}))
	ofSecond := plan.Plan(h.Resource(typeName), ofBroker(2, configs{deleteDelay: oneDay}))
	ofAll := plan.Plan(h.Resource(typeName), ofDefault(configs{localMs: twoDays}))
	slices.Concat(ofThird.Diagnostics, ofAll.Diagnostics).NoErrors(t)

	arrived, release := make(chan struct{}), make(chan struct{})
	hold := sync.OnceFunc(func() { close(arrived); <-release })
	h.platform(func(q testbed.Request, body *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		if q.IsWrite() && body.Resources[0].ResourceName == "3" {
			hold()
		}
		return testbed.Forward()
	})

	var said acctest.Diagnostics
	var applying sync.WaitGroup
	applying.Go(func() { apply.Apply(ofThird, nil).NoErrors(t) })
	<-arrived
	applying.Go(func() { said = apply.Apply(ofAll, nil) })
	apply.Apply(ofSecond, nil).NoErrors(t) // it waits for neither
	close(release)
	applying.Wait()

	said.Errors().One(t).Expect(t, "Rejected by broker 3:", localMs, "has changed the configs of broker 2, broker 3")
	h.ExpectConfigs(acctest.ClusterDefault, configs{})
}

func TestBrokerThatIgnoresItsStoredConfigsStopsNoDefault(t *testing.T) {
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	h.ChangeConfigs(acctest.Broker(3), acctest.Change{retentionMs: oneDay})
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{localMs: twoDays}) // through broker 1
	r := h.Resource(typeName)

	var p *acctest.Plan
	for _, c := range []struct{ first, probes int }{{1, 1}, {3, 2}} {
		h.bootstrapAt(c.first)
		h.Requests.Reset()
		p = h.Plan(r, ofDefault(configs{localMs: twoDays, deleteDelay: oneDay}))
		p.Diagnostics.NoErrors(t)
		expectWithout(t, p.Diagnostics, "rejects unknown keys")
		p.Diagnostics.Warning(t, "Broker 3 will not use").Expect(t, "already ignores its stored configs", localMs)
		if probes, _ := h.validations(); len(probes) != c.probes {
			t.Errorf("%+v: %d probes", c, len(probes))
		}
	}
	h.ApplyPlan(p).NoErrors(t) // broker 3 would reject the write

	h.Plan(r, ofDefault(configs{localMs: twoDays, fetcherThreads: "4"})).Diagnostics.Errors().Expect(t, "from 1 to any of 1 to 2")
	h.Apply(r, ofDefault(configs{localMs: oneHour, deleteDelay: oneMonth}))
	h.expectInEffect(deleteDelay, oneMonth)
}

// Kafka rejects a limit of 0 without exceptions, in other words than those about a thread count or a retention.
func TestStoredConfigsAreNotTakenForARuleOfThePlatform(t *testing.T) {
	const limit = "max.connections.per.ip"
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	for _, broker := range []int{1, 2} {
		h.ChangeConfigs(acctest.Broker(broker), acctest.Change{limit: "5000"})
	}
	h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{limit: "0"}) // through broker 1
	defer h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{limit: nil})

	h.bootstrapAt(3)
	plan := h.Walk()
	ofThird := plan.Plan(h.Resource(typeName), ofBroker(3, configs{limit: "5000"})).Diagnostics
	ofThird.OneWarning(t).Expect(t, "rejects the configs that it already stores")

	ofAll := plan.Plan(h.Resource(typeName), ofDefault(configs{limit: "0", fetcherThreads: "4"})).Diagnostics
	ofAll.Errors().One(t).Expect(t, "Rejected by broker 1, broker 2:", fetcherThreads)
}

func TestBrokerThatDoesNotValidateTheDefaultIsAskedOnce(t *testing.T) {
	h := newHarness(t)
	defer h.ResetBrokerConfigs()
	h.bootstrapAt(1)
	h.Provider["request_timeout"] = "2s"
	h.platform(func(q testbed.Request, _ *kmsg.IncrementalAlterConfigsRequest) testbed.Verdict {
		if q.Broker == 3 {
			return testbed.NoAnswer()
		}
		return testbed.Forward()
	})
	expectOneWarning := func(said acctest.Diagnostics) {
		said.OneWarning(t).Expect(t, "Broker 3 did not validate the cluster default", "within 2s")
		if asked := slices.DeleteFunc(h.Requests.Validations(), func(q testbed.Request) bool { return q.Broker != 3 }); len(asked) != 1 {
			t.Errorf("Broker 3 was not asked once:\n%s", h.Requests)
		}
		h.Requests.Reset()
	}

	p := h.Plan(h.Resource(typeName), ofDefault(configs{deleteDelay: oneDay}))
	expectOneWarning(p.Diagnostics)
	expectOneWarning(h.ApplyPlan(p))
	h.expectInEffect(deleteDelay, oneDay)
}
