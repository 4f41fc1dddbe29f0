// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	overwriteOfOrders = "overwrite:orders"
	shortened         = `Reset of the configs of topic "orders" shortens a retention`
)

// The record is too young for the inherited 7 days.
func TestResetThatShortensARetentionNeedsItsEntry(t *testing.T) {
	forever, compact, none := retention("-1"), configs{"cleanup.policy": "compact"}, declare(orders, configs{})

	for name, tt := range map[string]struct {
		configWrite
		drift configs
		says  string
	}{
		"a removed line": {configWrite: configWrite{typeName, forever, declare(orders, forever), none}, says: "unlimited -> 7 days"},
		"a null element": {
			configWrite: configWrite{typeName, forever, declare(orders, forever), declare(orders, values{"retention.ms": nil})}, says: "unlimited -> 7 days",
		},
		"a destroy":   {configWrite: configWrite{typeName, forever, declare(orders, forever), nil}, says: "unlimited -> 7 days"},
		"drift":       {configWrite: configWrite{typeName, nil, none, none}, drift: forever, says: "unlimited -> 7 days"},
		"an import":   {configWrite: configWrite{wholeTopic, forever, nil, ofWholeTopic(configs{})}, says: "unlimited -> 7 days"},
		"kafka_topic": {configWrite: configWrite{wholeTopic, nil, ofWholeTopic(forever), ofWholeTopic(configs{})}, says: "unlimited -> 7 days"},
		"compaction":  {configWrite: configWrite{typeName, compact, declare(orders, compact), none}, says: "compact -> delete"},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := tt.start(t)
			if tt.drift != nil {
				c.setOutside(tt.drift)
			}
			c.produce()

			c.tf.Plan(r, tt.to).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, shortened, tt.says, "If the present value must stay", `on_destroy = "keep"`)
			plan := c.tf.Accepting(overwriteOfOrders).Plan(r, tt.to)
			plan.Diagnostics.Warning(t, shortened).Expect(t, "Accepted by accept_risks: "+overwriteOfOrders)

			// The apply does not judge an approved reset again, but a null element may have been unknown in the plan.
			if name == "a null element" {
				c.tf.ApplyPlan(plan).Stop(t, overwriteOfOrders)
				c.tf = c.tf.Accepting(overwriteOfOrders)
			}
			c.tf.ApplyPlan(plan).NoErrors(t)
			c.expectWrites(1)
		})
	}
}

func TestHarmlessResetOfARetentionPasses(t *testing.T) {
	forever := declare(orders, retention("-1"))

	for name, tt := range map[string]struct {
		from, to values
		isEmpty  bool
	}{
		"the user writes the value":         {from: forever, to: declare(orders, retention("604800000"))},
		"the inherited value keeps as much": {from: declare(orders, retention("604800000")), to: declare(orders, nil)},
		"the inherited value keeps more":    {from: declare(orders, retention(twoDays))},
		"the topic has no records":          {from: forever, isEmpty: true},
		"the policy stays compact": {
			from: declare(orders, configs{"retention.ms": "-1", "cleanup.policy": "compact"}), to: declare(orders, configs{"cleanup.policy": "compact"}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: tt.from}.start(t)
			if !tt.isEmpty {
				c.produce()
			}

			c.tf.Apply(r, tt.to).None(t)
			c.expectWrites(1)
		})
	}
}

func TestCreateThatResetsARetentionHasOneError(t *testing.T) {
	c := startFake(t, retention("-1"))
	c.produce()
	c.tf.Plan(c.tf.Resource(typeName), declare(orders, nil)).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, `"retention.ms" = "-1"`)
}

func TestApplyStopsAResetThatItsPlanHasNotShown(t *testing.T) {
	short, forever := declare(orders, retention(twoDays)), declare(orders, retention("-1"))

	for name, tt := range map[string]struct {
		from, planned, applied values
		drift                  configs
	}{
		"an update after drift": {from: short, planned: declare(orders, nil), drift: retention("-1")},
		"a destroy after drift": {from: short, drift: retention("-1")},
		"an unknown value that is null": {
			from: forever, planned: declare(orders, values{"retention.ms": acctest.Unknown}), applied: declare(orders, values{"retention.ms": nil}),
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, r := configWrite{resource: typeName, from: tt.from}.start(t)
			plan := c.tf.Plan(r, tt.planned)
			plan.Diagnostics.NoErrors(t)
			if tt.drift != nil {
				c.setOutside(tt.drift)
			}
			c.produce()

			c.tf.ApplyWalk().Apply(plan, tt.applied).Stop(t, overwriteOfOrders).Expect(t, shortened, `retention.ms = "-1"`, "Nothing was written")
			c.expectWrites(0)

			c.tf.Accepting(overwriteOfOrders).ApplyWalk().Apply(plan, tt.applied).Warning(t, shortened).Expect(t, "Accepted by accept_risks:")
			c.expectWrites(1)
		})
	}
}
