// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

func TestDestroyOfATaintedResourceStopsForARetention(t *testing.T) {
	forever := declare(orders, retention("-1"))

	for name, tt := range map[string]struct {
		from, to values
		id       string
	}{
		"a handover":       {forever, leaving("retention.ms"), overwriteOfOrders},
		"another topic":    {forever, declare("next", retention("-1")), overwriteOfOrders},
		"an unknown topic": {forever, values{"topic": acctest.Unknown}, overwriteOfOrders},
		"old records": {
			declare(orders, configs{"cleanup.policy": "compact", "retention.ms": "3600000"}),
			declare(orders, retention("3600000")).With("unmanaged_keys", []string{"*"}), "data_loss:orders",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: tt.from}.start(t)
			c.produce()
			plan := c.tf.Walk().ReplaceTainted(r, tt.to)
			plan.Diagnostics.NoErrors(t)

			stop := c.tf.ApplyWalk().Destroy(plan).Stop(t, tt.id)
			if stop.Expect(t, "is tainted", "terraform state rm ADDRESS", "Nothing was written"); stop.Contains("on_destroy") {
				t.Errorf("A tainted resource cannot follow this advice: %s", stop)
			}
			c.expectWrites(0)

			c.tf.Accepting(tt.id).ApplyWalk().Destroy(plan).OneWarning(t).Expect(t, "Accepted by accept_risks: "+tt.id)
			c.expectWrites(1)
		})
	}
}

func TestHarmlessDestroyOfATaintedResourcePasses(t *testing.T) {
	for name, tt := range map[string]struct{ from, to values }{
		"the create declares the config": {declare(orders, retention("-1")), declare(orders, retention("-1"))},
		"the reset keeps as much":        {declare(orders, retention(twoDays)), leaving("retention.ms")},
		"another config":                 {declare(orders, configs{"segment.ms": twoDays}), leaving("segment.ms")},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: tt.from}.start(t)
			c.produce()
			c.tf.ApplyPlan(c.tf.Walk().ReplaceTainted(r, tt.to)).None(t)
		})
	}
}

// Its plan has judged the reset, on a topic without records.
func TestApplyDoesNotJudgeTheDestroyOfAnotherReplacement(t *testing.T) {
	for name, topic := range map[string]values{"known": {"topic": "next"}, "unknown": {"topic": acctest.Unknown}} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: declare(orders, retention("-1"))}.start(t)
			plan := c.tf.Plan(r, topic)
			c.produce()

			c.tf.ApplyWalk().Destroy(plan).None(t)
			c.expectWrites(1)
		})
	}
}

func TestShorterRetentionBesideATaintNeedsItsEntry(t *testing.T) {
	c, r := configWrite{resource: typeName, from: declare(orders, retention(thirtyDays))}.start(t)
	c.produce()
	c.tf.Walk().ReplaceTainted(r, declare(orders, retention(sevenDays))).Diagnostics.Stop(t, overwriteOfOrders)
}
