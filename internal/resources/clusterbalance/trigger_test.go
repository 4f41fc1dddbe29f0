// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

func TestOnlyANewTriggerNeedsAnApply(t *testing.T) {
	with := func(trigger types.String) model {
		brokers := types.SetNull(types.Int32Type)
		return model{
			BrokersToEmpty: brokers, Cordoned: brokers, Demoted: brokers, Keep: types.SetValueMust(types.StringType, []attr.Value{}),
			Capacity: types.MapNull(types.Int64Type), Balanced: types.BoolValue(true), Trigger: trigger,
		}
	}
	none, one := types.StringNull(), types.StringValue("1")

	for name, tt := range map[string]struct {
		state, plan types.String
		want        bool
	}{
		"none":      {none, none, false},
		"added":     {none, one, true},
		"empty":     {none, types.StringValue(""), true},
		"changed":   {one, types.StringValue("2"), true},
		"unknown":   {one, types.StringUnknown(), true},
		"unchanged": {one, one, false},
		"removed":   {one, none, false},
	} {
		plan, state := with(tt.plan), with(tt.state)
		if plan.hasNewTrigger(state) != tt.want || needsApply(plan, state) != tt.want {
			t.Errorf("%s: want %t", name, tt.want)
		}
		if plan.hasNewTrigger(model{}) == tt.plan.IsNull() {
			t.Errorf("%s: a create does not count as a new value", name)
		}
		if !boundOf(private{Reviewed: &reviewed{}}, plan, state).limitsBytes {
			t.Errorf("%s: the bytes have no bound", name)
		}
	}
}

func TestPlanAnnouncesTheTrigger(t *testing.T) {
	const announcement = "the apply evens out the write rates of the leaders, and no replica is copied for that"
	quiet, copying := decided(t, hotBroker().read(defaults()), defaults()), decided(t, growing().read(defaults()), defaults())

	expectSays(t, quiet, conditions{isTriggered: true}, "No replica is copied. For a new write_rate_trigger", announcement, "30 seconds")
	expectSays(t, copying, conditions{isTriggered: true}, "Apply copies", announcement)

	unwell := hotBroker()
	unwell.down = []int32{3}
	expectSays(t, decided(t, unwell.read(defaults()), defaults()), conditions{isTriggered: true}, "cannot do that, and still uses the value up")

	// Users take "No replica is copied" for a promise about the whole apply.
	if said := copying.summary(conditions{isTriggered: true}).Detail(); strings.Contains(said, "No replica is copied") {
		t.Error(said)
	}
	if said := copying.summary(conditions{}).Detail(); strings.Contains(said, "write rates") {
		t.Error(said)
	}
}
