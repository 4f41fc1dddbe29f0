// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// The record of these tests is a day old, so no retention of days deletes it now.
const (
	threeDays, sevenDays, thirtyDays = "259200000", "604800000", "2592000000"

	undoesRescue = `Change of topic "orders" may undo a retention set outside Terraform`
)

// blocks has the two resources that write the retention of a topic.
var blocks = map[string]func(configs) values{
	typeName:   func(config configs) values { return declare(orders, config) },
	wholeTopic: ofWholeTopic,
}

// rescued returns a resource that has written some configs, after an operator has set others on its topic with a record.
func rescued(t *testing.T, resource string, written, byHand configs) (*fakeCluster, *acctest.Resource) {
	t.Helper()
	c, r := configWrite{resource: resource, from: blocks[resource](written)}.start(t)
	c.setOutside(byHand)
	c.produce()
	return c, r
}

func TestRepairOfARescueNeedsItsEntry(t *testing.T) {
	for name, tt := range map[string]struct{ written, byHand, declared configs }{
		"a retention":         {retention(sevenDays), retention(thirtyDays), retention(sevenDays)},
		"no limit":            {retention(sevenDays), retention("-1"), retention(sevenDays)},
		"a value between":     {retention(threeDays), retention(thirtyDays), retention(sevenDays)},
		"a size":              {configs{"retention.bytes": "5000000"}, configs{"retention.bytes": "-1"}, configs{"retention.bytes": "5000000"}},
		"compaction":          {configs{"cleanup.policy": "delete"}, configs{"cleanup.policy": "compact"}, configs{"cleanup.policy": "delete"}},
		"a key that it lacks": {configs{}, retention(thirtyDays), retention(sevenDays)},
	} {
		for resource, block := range blocks {
			t.Run(resource+"/"+name, func(t *testing.T) {
				c, r := rescued(t, resource, tt.written, tt.byHand)

				// The harness stores each refresh, as -refresh-only does.
				for range 2 {
					stop := c.tf.Plan(r, block(tt.declared)).Diagnostics.Stop(t, overwriteOfOrders)
					for key, value := range tt.byHand {
						stop.Expect(t, undoesRescue, `"`+key+`" = "`+value+`"`, "If the present value must stay")
					}
				}

				plan := c.tf.Accepting(overwriteOfOrders).Plan(r, block(tt.declared))
				plan.Diagnostics.Warning(t, undoesRescue).Expect(t, "Accepted by accept_risks: "+overwriteOfOrders)
				c.tf.ApplyPlan(plan).NoErrors(t)
				c.expectWrites(1)
				expectNoNote(t, r)
			})
		}
	}
}

func expectNoNote(t *testing.T, r *acctest.Resource) {
	t.Helper()
	var private map[string][]byte
	if err := json.Unmarshal([]byte(cmp.Or(r.Private(), "{}")), &private); err != nil {
		t.Fatal(err)
	}
	if note := string(private["entityconfig"]); strings.Contains(note, "last") {
		t.Errorf("Private state has the note %s", note)
	}
}

func TestDeclaredRescueStaysProtectedUntilItIsWritten(t *testing.T) {
	for name, written := range map[string]configs{"a raised value": retention(threeDays), "a new key": {}} {
		t.Run(name, func(t *testing.T) {
			c, r := rescued(t, typeName, written, retention(thirtyDays))
			c.tf.Empty(r, declare(orders, retention(thirtyDays)))
			c.tf.Apply(r, declare(orders, configs{"retention.ms": thirtyDays, "segment.ms": twoDays})).None(t)
			c.tf.Plan(r, declare(orders, retention(sevenDays))).Diagnostics.Stop(t, overwriteOfOrders)

			c.tf.Apply(r, declare(orders, retention("-1"))).None(t)
			c.tf.Apply(r, declare(orders, retention(sevenDays))).None(t)
		})
	}
}

func TestRescueAfterADeclaredCutNeedsItsEntry(t *testing.T) {
	const fourteenDays = "1209600000"
	size := func(bytes string) configs { return configs{"retention.bytes": bytes} }
	policy := func(items string) configs { return configs{"cleanup.policy": items} }

	for name, tt := range map[string]struct {
		written, cut configs
		// byHand has the later changes. A refresh stores each of them.
		byHand []configs
	}{
		"below the written value": {retention(thirtyDays), retention(threeDays), []configs{retention(fourteenDays)}},
		"to the written value":    {retention(thirtyDays), retention(threeDays), []configs{retention(thirtyDays)}},
		"after a removal":         {retention(thirtyDays), retention(threeDays), []configs{retention(""), retention(fourteenDays)}},
		"after a purge":           {retention(thirtyDays), retention(threeDays), []configs{retention("1000"), retention(fourteenDays)}},
		"lowered again":           {retention("-1"), retention(threeDays), []configs{retention(thirtyDays), retention(fourteenDays)}},
		"a size":                  {size("-1"), size("5000000"), []configs{size("9000000")}},
		"a policy":                {policy("compact"), policy("compact,delete"), []configs{policy("compact")}},
	} {
		for resource, block := range blocks {
			t.Run(resource+"/"+name, func(t *testing.T) {
				c, r := rescued(t, resource, tt.written, tt.cut)
				c.tf.Empty(r, block(tt.cut))
				for _, change := range tt.byHand {
					c.setOutside(change)
					c.tf.Walk().Refresh(r).None(t)
				}

				c.tf.Plan(r, block(tt.cut)).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, undoesRescue)
				c.tf.Accepting(overwriteOfOrders).Apply(r, block(tt.cut)).NoErrors(t)
				c.expectWrites(1)
				expectNoNote(t, r)
			})
		}
	}
}

func TestRescueAfterADeclaredCutStopsThePlanAndNotTheApply(t *testing.T) {
	start := func(t *testing.T) (*fakeCluster, *acctest.Resource) {
		t.Helper()
		c, r := rescued(t, typeName, retention(thirtyDays), retention(threeDays))
		c.tf.Empty(r, declare(orders, retention(threeDays)))
		return c, r
	}

	t.Run("a rescue after the plan", func(t *testing.T) {
		c, r := start(t)
		plan := c.tf.Plan(r, declare(orders, retention(twoDays)))
		c.setOutside(retention(sevenDays))
		c.tf.ApplyPlan(plan).NoErrors(t)
	})

	t.Run("an unknown value", func(t *testing.T) {
		c, r := start(t)
		c.setOutside(retention(sevenDays))
		unknown := declare(orders, values{"retention.ms": acctest.Unknown})
		c.tf.Plan(r, unknown).Diagnostics.Stop(t, "data_loss:orders").Expect(t, "outside Terraform")

		tf := c.tf.Accepting("data_loss:orders")
		tf.ApplyWalk().Apply(tf.Plan(r, unknown), declare(orders, retention(threeDays))).NoErrors(t)
	})
}

func TestStoredPurgeThatWasEndedByHand(t *testing.T) {
	c, r := rescued(t, typeName, retention(sevenDays), retention("1000"))
	c.tf.Walk().Refresh(r).None(t)
	c.setOutside(retention(sevenDays))
	c.tf.Empty(r, declare(orders, retention(sevenDays)))

	// The provider cannot tell it from a rescue after a declared cut.
	c.tf.Plan(r, declare(orders, retention(threeDays))).Diagnostics.Stop(t, overwriteOfOrders)

	c.tf.Apply(r, declare(orders, retention(thirtyDays))).None(t)
	c.tf.Apply(r, declare(orders, retention(threeDays))).None(t)
}

func TestDeclaredCutAloneNeedsNoEntry(t *testing.T) {
	c, r := rescued(t, typeName, retention(thirtyDays), retention(sevenDays))
	for range 2 {
		c.tf.Empty(r, declare(orders, retention(sevenDays)))
	}
	c.tf.Apply(r, declare(orders, retention(threeDays))).None(t)
}

func TestNoteEndsIfTheTopicHasItsValueAgain(t *testing.T) {
	c, r := rescued(t, typeName, retention(sevenDays), retention(thirtyDays))
	c.tf.Walk().Refresh(r).None(t)
	c.setOutside(retention(sevenDays))

	c.tf.Empty(r, declare(orders, retention(sevenDays)))
	if r.Private() != "" {
		t.Errorf("Private state is %s", r.Private())
	}
}

func TestNewResourceOrImportBlockFindsAnOutsideValue(t *testing.T) {
	c, shorter := startFake(t, retention(thirtyDays)), retention(sevenDays)
	c.produce()
	c.tf.Plan(c.tf.Resource(typeName), declare(orders, shorter)).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, undoesRescue)

	for resource, block := range blocks {
		r, importing := c.tf.Resource(resource), c.tf.Walk()
		importing.Import(r, orders).None(t)
		importing.Plan(r, block(shorter)).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, undoesRescue)

		// For a later plan, the import is an earlier run.
		c.tf.Plan(r, block(shorter)).Diagnostics.None(t)
	}
}

func TestImportOfAnotherResourceDoesNotTakeAValueFromItsWriter(t *testing.T) {
	c, r := rescued(t, typeName, retention(thirtyDays), nil)
	planning := c.tf.Walk()
	planning.Import(c.tf.Resource(wholeTopic), orders).None(t)
	planning.Plan(r, declare(orders, retention(sevenDays))).Diagnostics.None(t)
}

func TestUnmanagedValueIsAnOutsideValue(t *testing.T) {
	c, r := configWrite{resource: typeName, outside: retention(thirtyDays), from: leaving("retention.*")}.start(t)
	c.produce()
	c.tf.Plan(r, declare(orders, retention(sevenDays))).Diagnostics.Stop(t, overwriteOfOrders).Expect(t, undoesRescue)
	expectNoNote(t, r)
}

func TestWriteOverAValueThatIsNoRescuePasses(t *testing.T) {
	for name, tt := range map[string]struct{ written, byHand, declared configs }{
		"its own value":         {retention(thirtyDays), nil, retention(threeDays)},
		"a purge":               {retention(sevenDays), retention("1000"), retention(sevenDays)},
		"a value below its own": {retention(thirtyDays), retention(sevenDays), retention(threeDays)},
		"an inherited value":    {retention(threeDays), retention(""), retention(threeDays)},
		"a longer value":        {retention(threeDays), retention(sevenDays), retention(thirtyDays)},
		"another config":        {configs{"segment.ms": twoDays}, configs{"segment.ms": thirtyDays}, configs{"segment.ms": twoDays}},
	} {
		for resource, block := range blocks {
			t.Run(resource+"/"+name, func(t *testing.T) {
				c, r := rescued(t, resource, tt.written, tt.byHand)
				c.tf.Apply(r, block(tt.declared)).None(t)
				c.expectWrites(1)
			})
		}
	}

	t.Run("a topic without records", func(t *testing.T) {
		c, r := configWrite{resource: typeName, from: declare(orders, retention(sevenDays))}.start(t)
		c.setOutside(retention(thirtyDays))
		c.tf.Apply(r, declare(orders, retention(sevenDays))).None(t)
	})
}

func TestWriteOnlyRetentionIsAlwaysTheResourcesOwn(t *testing.T) {
	writeOnly := func(ms string, version int) values {
		return values{"topic": orders, "sensitive_config_wo": retention(ms), "sensitive_config_wo_version": version}
	}
	c := startFake(t, retention("-1"))
	c.produce()

	r := c.tf.Resource(typeName)
	c.tf.Apply(r, writeOnly(thirtyDays, 1))
	c.tf.Apply(r, writeOnly(sevenDays, 2))
	expectNoNote(t, r)
	c.tf.Apply(r, declare(orders, retention(threeDays)))
	c.expectWrites(3)
}

func TestStopShowsNoSensitiveRetention(t *testing.T) {
	block := values{"topic": orders, "sensitive_config": retention(sevenDays)}
	c, r := configWrite{resource: typeName, from: block}.start(t)
	c.setOutside(retention(thirtyDays))
	c.produce()

	if stop := c.tf.Plan(r, block).Diagnostics.Stop(t, overwriteOfOrders); stop.Contains(thirtyDays) || stop.Contains("30 days") {
		t.Errorf("The error has the value: %s", stop)
	}
}

func TestReplacementCountsAsItsUpdate(t *testing.T) {
	for _, onDestroy := range []string{"reset", "keep"} {
		t.Run(onDestroy, func(t *testing.T) {
			block := func(ms string) values { return declare(orders, retention(ms)).With("on_destroy", onDestroy) }
			c, r := configWrite{resource: typeName, from: block(thirtyDays)}.start(t)
			c.produce()

			own := c.tf.Walk().Replace(r, block(sevenDays))
			own.Diagnostics.None(t)
			c.tf.ApplyPlan(own).None(t)

			c.setOutside(retention(thirtyDays))
			planning := c.tf.Walk()
			planning.Refresh(r).None(t)
			planning.Replace(r, block(sevenDays)).Diagnostics.Stop(t, overwriteOfOrders)
		})
	}
}

func TestApplyStopsAnUpdateForARescueAfterItsPlan(t *testing.T) {
	for resource, block := range blocks {
		t.Run(resource, func(t *testing.T) {
			c, r := rescued(t, resource, retention(sevenDays), nil)
			plan := c.tf.Plan(r, block(retention(threeDays)))
			plan.Diagnostics.None(t)
			c.setOutside(retention(thirtyDays))

			c.tf.ApplyPlan(plan).Stop(t, overwriteOfOrders).Expect(t, undoesRescue, "Nothing was written")
			c.expectWrites(0)

			// The retry has the present value in its state, and needs no refresh to stop.
			c.tf.Walk().Plan(r, block(retention(threeDays))).Diagnostics.Stop(t, overwriteOfOrders)
		})
	}
}

func TestApplyDoesNotStopACreateForAnOutsideValue(t *testing.T) {
	c := startFake(t, nil)
	c.produce()
	plan := c.tf.Plan(c.tf.Resource(typeName), declare(orders, retention(sevenDays)))
	c.setOutside(retention(thirtyDays))

	c.tf.ApplyPlan(plan).NoErrors(t)
	c.expectWrites(1)
}

func TestErrorAboutLostRecordsSaysWhereThePresentValueComesFrom(t *testing.T) {
	const hour, lost, remedy = "3600000", "data_loss:orders", "If the present value must stay, declare it for only this instance"

	c, r := configWrite{resource: typeName, from: declare(orders, retention(hour))}.start(t)
	c.setOutside(retention(thirtyDays))
	c.produce()
	c.tf.Plan(r, declare(orders, retention(hour))).Diagnostics.Stop(t, lost).Expect(t, "outside Terraform", `"retention.ms" = "2592000000"`, remedy)

	c, r = rescued(t, typeName, configs{"cleanup.policy": "compact", "retention.ms": hour}, nil)
	reset := c.tf.Plan(r, declare(orders, retention(hour))).Diagnostics.Stop(t, lost)
	reset.Expect(t, `The change resets "cleanup.policy" = "compact" of topic "orders"`, remedy, `on_destroy = "keep"`)

	c, r = rescued(t, typeName, retention(thirtyDays), nil)
	if own := c.tf.Plan(r, declare(orders, retention(hour))).Diagnostics.Stop(t, lost); own.Contains(remedy) {
		t.Errorf("The user has chosen this loss: %s", own)
	}
}
