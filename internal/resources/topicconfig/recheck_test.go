// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const oneDay, twoDays = "86400000", "172800000"

func retention(ms string) configs { return configs{"retention.ms": ms} }

// savedUpdate returns the plan from one configuration to another, for a topic that then gets old records.
func (b bench) savedUpdate(from, to values) *acctest.Plan {
	b.t.Helper()
	p := b.applied(from).tf.Plan(b.resource, to)
	p.Diagnostics.NoErrors(b.t)
	b.produceOld()
	b.rec.Reset()
	return p
}

func TestLossAfterAChangeByHandStopsTheApplyUnlessItIsAccepted(t *testing.T) {
	b := newBench(t, nil)
	p := b.savedUpdate(b.declare(retention(oneDay)), b.declare(configs{"retention.ms": twoDays, "flush.ms": "5000"}))
	b.outside(map[string]any{"retention.ms": "-1"})

	b.tf.ApplyPlan(p).One(t).Expect(t, `retention.ms = "-1"`, "Nothing was written", "Plan again", "Risk: data_loss:"+b.topic)
	b.has(retention("-1"))
	b.inState(retention("-1"))

	b.tf.Provider["accept_risks"] = []string{"data_loss:" + b.topic}
	b.tf.ApplyPlan(p).Warning(t, "Apply replaced").Expect(t, `retention.ms = "-1"`)
	b.has(configs{"retention.ms": twoDays, "flush.ms": "5000"})
}

// The apply has no entry of accept_risks, and the records came after the plan.
func TestApprovedChangesAreNotJudgedAgain(t *testing.T) {
	b := newBench(t, nil)
	wanted := configs{"retention.ms": oneDay, "flush.ms": "2000"}
	p := b.savedUpdate(b.declare(configs{"retention.ms": "-01", "flush.ms": "1000"}), b.declare(wanted))
	b.outside(map[string]any{"flush.ms": "3000"})

	if got := b.tf.ApplyPlan(p).OneWarning(t); !got.Contains(`flush.ms = "3000"`) || got.Contains("retention.ms") {
		t.Errorf("The warning is %s", got)
	}
	b.has(wanted)
}

func TestStopShowsNoSecret(t *testing.T) {
	const byHand = "98765432198"
	b := newBench(t, nil)
	secret := func(ms string) values { return values{"topic": b.topic, "sensitive_config": retention(ms)} }
	p := b.savedUpdate(secret(oneDay), secret(twoDays))
	b.outside(map[string]any{"retention.ms": byHand})

	got := b.tf.ApplyPlan(p).One(t)
	got.Expect(t, "retention.ms", "Risk: data_loss:")
	if got.Contains(byHand) || got.Contains(twoDays) || strings.Contains(got.Detail, "days") {
		t.Errorf("The error shows a value: %s", got)
	}
}

func TestLaggingBrokerStopsNothing(t *testing.T) {
	for _, action := range []acctest.Action{acctest.Create, acctest.Update} {
		t.Run(string(action), func(t *testing.T) {
			b := newBench(t, retention(oneDay))
			if action == acctest.Update {
				b.applied(b.declare(retention(oneDay)))
			}
			p := b.tf.Plan(b.resource, b.declare(retention(twoDays)))
			b.produceOld()

			// The first broker that the apply asks shows a former value in its first answers.
			var late, answers atomic.Int32
			lag := stale(b.topic, func(own configs) { own["retention.ms"] = "-1" })
			b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
				if q.Key != kmsg.DescribeConfigs.Int16() {
					return testbed.Forward()
				}
				late.CompareAndSwap(0, int32(q.Broker))
				if int(late.Load()) == q.Broker && answers.Add(1) <= 5 {
					return lag(q)
				}
				return testbed.Forward()
			})

			b.tf.ApplyPlan(p).None(t)
			b.has(retention(twoDays))
		})
	}
}

func TestEntryForAnUnknownNamePassesOnlyThePlan(t *testing.T) {
	b := newBench(t, retention("-1"))
	b.produceOld()
	b.tf = b.tf.Accepting(ofUnknownName)

	config := b.declare(retention(oneDay))
	p := b.tf.Plan(b.resource, config.With("topic", acctest.Unknown))
	p.Diagnostics.NoErrors(t)
	b.tf.ApplyWalk().Apply(p, config).Stop(t, "data_loss:"+b.topic)
	b.has(retention("-1"))

	b.tf.Accepting("data_loss:"+b.topic).ApplyWalk().Apply(p, config).NoErrors(t)
	b.has(retention(oneDay))
}

func TestTopicOfTheSameApplyIsNoRisk(t *testing.T) {
	t.Parallel()
	h, name := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	topic := h.Plan(h.Resource("kafka_topic"), values{"name": name})
	config := h.Plan(h.Resource(typeName), declare(name, configs{"cleanup.policy": "compact"}))
	growth := h.Plan(h.Resource("kafka_topic_assignment"), values{"topic": name, "partitions": 5})

	w := h.ApplyWalk()
	w.Apply(topic, nil).NoErrors(t)
	defer h.Cluster.DeleteTopic(t, name)
	h.Cluster.ProduceAged(t, name, 0, 10, 0)
	w.Apply(config, nil).NoErrors(t)
	w.Apply(growth, nil).NoErrors(t)
}

// A stop between the two halves of a rename would leave the topic without its configs.
func TestCreateMayRestoreWhatTheSameApplyHasReset(t *testing.T) {
	b := newBench(t, nil)
	destroy := b.savedUpdate(b.declare(retention(oneDay)), nil)
	create := b.tf.Plan(b.tf.Resource(typeName), b.declare(retention(twoDays)))

	w := b.tf.ApplyWalk()
	w.Apply(destroy, nil).None(t)
	w.Apply(create, nil).None(t)
	b.has(retention(twoDays))
}

// The record comes after the plan.
func TestCreateAfterAResetOnlyWarnsOfALoss(t *testing.T) {
	c, former := configWrite{resource: typeName, from: declare(orders, retention(twoDays))}.start(t)
	destroy, create := c.tf.Plan(former, nil), c.tf.Plan(c.tf.Resource(typeName), declare(orders, retention("3600000")))
	c.produce()

	c.tf.ApplyPlan(create).Stop(t, "data_loss:orders")
	c.expectWrites(0)

	w := c.tf.ApplyWalk()
	w.Apply(destroy, nil).None(t)
	w.Apply(create, nil).OneWarning(t).Expect(t, "The apply does not stop for this", "Risk: data_loss:orders")
	c.expectWrites(2)
}

func TestValueOutsideTheStateIsJudgedInTheApply(t *testing.T) {
	b := newBench(t, retention("-1"))
	p := b.savedUpdate(b.declare(configs{}).With("unmanaged_keys", []string{"retention.ms"}), b.declare(retention(oneDay)))

	b.tf.ApplyPlan(p).Stop(t, "data_loss:"+b.topic).Expect(t, `retention.ms = "-1"`)
	b.tf.Accepting("data_loss:"+b.topic).ApplyPlan(p).OneWarning(t).Expect(t, "unlimited -> 1 day", "Risk: data_loss:"+b.topic)
}

func TestAccTopicConfig_deletedBlockWithAChangeThatThePlanHasShown(t *testing.T) {
	w, b := cli.New(t), newBench(t, nil)
	w.Write("main.tf", cli.ProviderBlock(b.cluster.BootstrapServers())+resourceBlock("deleted", b.topic, retention(oneDay)))
	w.Run("apply", "-auto-approve").Succeeds()
	b.outside(map[string]any{"retention.ms": "-1"})
	b.produceOld()

	w.Write("main.tf", cli.ProviderBlock(b.cluster.BootstrapServers()))
	w.AcceptRisks("data_loss:" + b.topic)
	w.Run("apply", "-auto-approve").Succeeds().Says("unlimited -> 7 days", "1 destroyed").SaysNot("Apply replaced")
	b.has(configs{})
}
