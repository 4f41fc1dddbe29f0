// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func TestBoundCutsTheWork(t *testing.T) {
	racks := map[int32]string{1: "", 2: "", 3: ""}
	w := onBrokers(3, 6, []int32{1, 2}, []int32{1, 2}).decide(t, demoting(1))
	if w.bytesToCopy() != 8*gib {
		t.Fatalf("The work has %d bytes", w.bytesToCopy())
	}

	for name, c := range map[string]struct {
		bound
		bytes int64
		says  string
	}{
		"no refresh":        {bound{}, 8 * gib, ""},
		"another goal":      {bound{&reviewed{Racks: racks}, false}, 8 * gib, ""},
		"grown by a fifth":  {bound{&reviewed{Bytes: 6.5 * gib, Racks: racks}, true}, 8 * gib, ""},
		"grown by a third":  {bound{&reviewed{Bytes: 6 * gib, Racks: racks}, true}, 6 * gib, "at most 7.5 GiB"},
		"no copy":           {bound{&reviewed{Racks: racks}, true}, 0, "no data to copy"},
		"a broker has come": {bound{&reviewed{Racks: map[int32]string{1: "", 2: ""}}, false}, 0, "broker 3 joined"},
		"another rack":      {bound{&reviewed{Bytes: 8 * gib, Racks: map[int32]string{1: "", 2: "a", 3: ""}}, true}, 0, "broker 2"},
	} {
		part, reason, err := c.cut(w)
		if err != nil || part.bytesToCopy() != c.bytes || (reason == "") != (c.says == "") || !strings.Contains(reason, c.says) {
			t.Errorf("%s: %d bytes, %q, %v", name, part.bytesToCopy(), reason, err)
		}
		if leaders := part.loads()[0].after.Leaders; leaders > 0 {
			t.Errorf("%s: the demoted broker leads %d partitions", name, leaders)
		}
	}
}

func TestPlanSaysWhatLimitsTheApply(t *testing.T) {
	limited := defaults()
	limited.MaxBytes = gib
	some := bound{&reviewed{Bytes: 4 * gib}, true}

	for want, got := range map[string]string{
		"Nothing limits the bytes that it copies, because this is the first apply": bound{}.text(defaults(), true, false),
		"Only max_bytes (1.0 GiB) limits":                                          bound{}.text(limited, true, false),
		"because this plan has no refresh":                                         bound{}.text(defaults(), false, false),
		"because the goal has changed":                                             bound{&reviewed{}, false}.text(defaults(), false, true),
		"It copies at most 5.0 GiB.":                                               some.text(defaults(), false, true),
		"It copies at most 1.0 GiB.":                                               some.text(limited, false, true),
		"It copies no data.":                                                       bound{&reviewed{}, true}.text(defaults(), false, true),
		"the last one sets the limit: the apply copies at most 5.0 GiB":            some.text(defaults(), false, false),
		"This step has no refresh of its own":                                      some.text(defaults(), false, false),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestOnlyAnApplyThatBeginsWithFewerRacksGoesOnWithThem(t *testing.T) {
	d := onBrokers(3, 1, []int32{1, 3})
	d.racks = map[int32]string{1: "a", 2: "a", 3: "b"}
	keeps, loses := d.decide(t, emptying(1)), d.decide(t, emptying(3))

	for first, goesOn := range map[*work]bool{keeps: false, loses: true} {
		a := applying{goal: defaults()}
		if a.nextPart(first) == nil || (a.nextPart(loses) != nil) != goesOn {
			t.Errorf("After a round with %d partitions on fewer racks, the apply says %q", first.preview.FewerRacks, a.cutBy)
		}
	}
}

// The executor can reject a copy that was also to take a leader from a demoted broker.
func TestRoundThatMayNotCopyStillDemotes(t *testing.T) {
	d := onBrokers(3, 1, []int32{1, 3})
	d.racks = map[int32]string{1: "a", 2: "a", 3: "b"}
	g := emptying(3)
	g.Demoted, g.MaxBytes = []int32{1}, 4*gib

	for limit, a := range map[string]*applying{
		"max_bytes":             {goal: g, copied: g.MaxBytes},
		"the bytes of the plan": {goal: g, copied: gib, bound: bound{&reviewed{Bytes: gib, Racks: d.racks}, true}},
		"fewer racks":           {goal: g, keepsRacks: true},
	} {
		part := a.nextPart(d.decide(t, g))
		if part == nil || part.bytesToCopy() > 0 || part.loads()[0].after.Leaders > 0 {
			t.Errorf("%s: the round copies data, or leaves the leader on the demoted broker", limit)
		} else if a.nextPart(d.after(part).decide(t, g)) != nil {
			t.Errorf("%s: another round follows the demotion", limit)
		}
	}
}

// Another tool moves partition 0 off broker 1. Partition 1 is still to be copied off it, and broker 2 is to be demoted.
func TestRoundThatMayNotCopyDoesNotWaitForAnotherTool(t *testing.T) {
	d := copying([]int32{1}, []int32{2, 3})
	g := emptying(1)
	g.Demoted, g.MaxBytes = []int32{2}, 4*gib
	all, two := map[int32]string{1: "", 2: "", 3: ""}, map[int32]string{1: "", 2: ""}

	for limit, c := range map[string]struct {
		apply *applying
		waits bool
	}{
		"no limit":              {&applying{goal: g}, true},
		"max_bytes":             {&applying{goal: g, copied: g.MaxBytes}, false},
		"the bytes of the plan": {&applying{goal: g, copied: gib, bound: bound{&reviewed{Bytes: gib, Racks: all}, true}}, false},
		"the first round":       {&applying{goal: g, bound: bound{&reviewed{Racks: all}, true}}, true},
		"a broker has come":     {&applying{goal: g, copied: gib, bound: bound{&reviewed{Racks: two}, false}}, false},
	} {
		part := c.apply.nextPart(d.decide(t, g))
		if part == nil || len(part.moves) == 0 {
			t.Errorf("%s: the round does not demote", limit)
		} else if waits := len(part.waitJobs()) > 0; waits != c.waits {
			t.Errorf("%s: the round waits: %t", limit, waits)
		}
	}
}

func TestDurationNamesTheRateThatItComesFrom(t *testing.T) {
	w := onBrokers(2, 1, []int32{1}).decide(t, emptying(1))
	slow := map[int32]throttle.Limits{2: {In: 1 << 10, Out: gib, Others: true}}

	expectSays(t, w, conditions{throttle: gib}, "With the throttle of 1.0 GiB/s, this takes at least 1s.")
	expectSays(t, w, conditions{throttle: gib, limits: slow}, "(1024 bytes per second) on broker 2, this takes at least 291h")
}
