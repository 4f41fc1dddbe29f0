// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The broker is first stopped and then removed from the cluster.
func TestStoppedBrokerDoesNotBlockOthers(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{SeparateControllers: true})
	h := newHarnessOn(t, cluster)
	one, two, def := ofBroker(1, configs{"log.segment.delete.delay.ms": "86400000"}), ofBroker(2, configs{"log.segment.delete.delay.ms": "3600000"}), ofDefault(configs{"log.segment.bytes": "104857600"})
	r1, r2, rd := h.Create(typeName, one), h.Create(typeName, two), h.Create(typeName, def)
	topic := cluster.UniqueTopic(t, 1, 3)
	cluster.TakeDown(t, 2)

	t.Run("nothing changes", func(t *testing.T) {
		tf, w := h.For(t), h.Walk()
		w.Refresh(r2).OneWarning(t).Expect(t, "The configs of broker 2 could not be refreshed", "broker 2 is not among the live brokers", "the last known state stands")
		p := w.Plan(r2, two)
		p.Diagnostics.None(t)
		if p.Action != acctest.NoOp {
			t.Errorf("The plan is a %s", p.Action)
		}
		r2.ExpectState(t, "config", two["config"])
		tf.Empty(r1, one)
		tf.Empty(rd, def)
	})
	t.Run("min.insync.replicas", func(t *testing.T) { checkMinInSyncAboveThoseInSync(t, h.For(t), topic) })
	t.Run("others change", func(t *testing.T) {
		tf := h.For(t)
		one["config"], def["config"] = configs{"log.segment.delete.delay.ms": "86400001"}, configs{"log.segment.bytes": "104857601"}
		tf.Apply(r1, one).None(t)
		said := tf.Apply(rd, def)
		said.NoErrors(t)
		said.Expect(t, "Broker 2 did not validate the cluster default", "not among the live brokers")
		tf.Empty(r1, one)
		tf.Empty(rd, def)
	})
	t.Run("a change", func(t *testing.T) {
		for _, validation := range []string{"error", "warn", "off"} {
			tf := h.For(t)
			tf.Provider["plan_validation"] = validation
			got := tf.Plan(r2, ofBroker(2, configs{"log.segment.delete.delay.ms": "1"})).Diagnostics.One(t)
			got.Expect(t, "Cannot change the configs of broker 2", "broker 2 is not among the live brokers of the cluster")
			tf.Plan(tf.Resource(typeName), two).Diagnostics.One(t).Expect(t, "Cannot plan the configs of broker 2", "not among the live brokers", "wait until it is back")
		}
	})
	t.Run("a destroy", func(t *testing.T) {
		tf := h.For(t)
		p := tf.Plan(r2, nil)
		p.Diagnostics.OneWarning(t).Expect(t, "Cannot reset the configs of broker 2 while it is down")
		begun := time.Now()
		got := tf.ApplyPlan(p).One(t)
		got.Expect(t, "Cannot destroy the configs of broker 2", "not among the live brokers", "Start broker 2", "terraform state rm ADDRESS")
		if took := time.Since(begun); took > time.Minute {
			t.Errorf("It took %s", took)
		}
		if !r2.Exists() {
			t.Error("The resource is gone from state")
		}
	})
	t.Run("an import", func(t *testing.T) {
		w := h.For(t).Walk()
		w.Import(h.Resource(typeName), "2").One(t).Expect(t, "Cannot read the configs of broker 2", "not among the live brokers")
	})
	t.Run("the other broker is still validated", func(t *testing.T) {
		w := h.For(t).Walk()
		w.Plan(r2, nil).Diagnostics.OneWarning(t)
		w.Plan(r1, ofBroker(1, configs{"log.dirs": "/elsewhere"})).Diagnostics.One(t)
	})

	h.UnregisterBroker(2)
	t.Run("destroy without refresh of a removed broker", func(t *testing.T) {
		tf, held := h.For(t), r2.Copy()
		p := tf.Walk().Plan(held, nil)
		p.Diagnostics.None(t)
		tf.ApplyPlan(p).OneWarning(t).Expect(t, "The configs of broker 2 were not reset", "does not know it any more")
		if held.Exists() {
			t.Error("The resource is still in state")
		}
	})
	t.Run("refresh of a removed broker", func(t *testing.T) {
		tf := h.For(t)
		tf.Walk().Import(tf.Resource(typeName), "2").One(t).Expect(t, "Cannot import the configs of broker 2")
		tf.Walk().Refresh(r2).None(t)
		if r2.Exists() {
			t.Error("The resource is still in state")
		}
	})
}

func TestUnreachableBrokerIsNamedWithinTheTimeout(t *testing.T) {
	h := newHarness(t)
	h.Provider["request_timeout"] = "2s"
	config := ofBroker(3, configs{"log.segment.delete.delay.ms": "86400000"})
	r := h.Create(typeName, config)
	for name, c := range map[string]struct {
		fail   func(int) error
		reason string
	}{
		"refuses": {h.Requests.Refuse, "refused"},
		"hangs":   {h.Requests.Hang, "did not answer DescribeConfigs within 2s"},
	} {
		if err := c.fail(3); err != nil {
			t.Fatal(err)
		}
		begun := time.Now()
		h.Walk().Refresh(r).OneWarning(t).Expect(t, "The configs of broker 3 could not be refreshed", "broker 3 at "+h.Requests.Address(3), c.reason)
		h.Walk().Plan(r, ofBroker(3, nil)).Diagnostics.One(t).Expect(t, "Cannot change the configs of broker 3", h.Requests.Address(3), c.reason)
		p := h.Walk().Plan(r, nil)
		p.Diagnostics.OneWarning(t).Expect(t, "while it is down", h.Requests.Address(3))
		h.ApplyPlan(p).One(t).Expect(t, "Cannot destroy the configs of broker 3", h.Requests.Address(3))
		if took := time.Since(begun); took > 2*time.Minute {
			t.Errorf("%s: it took %s", name, took)
		}
		if err := h.Requests.Heal(3); err != nil {
			t.Fatal(err)
		}
	}
	h.Empty(r, config)
	h.ExpectConfigs(acctest.Broker(3), configs{"log.segment.delete.delay.ms": "86400000"})
}
