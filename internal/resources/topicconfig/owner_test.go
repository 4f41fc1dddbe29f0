// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Two resources for one topic are an error of the plan, whether they are new or already exist. The
// error names the topic.
func TestTwoResourcesForOneTopicAreRejected(t *testing.T) {
	b := newBench(t, nil)
	config := b.declare(configs{"segment.ms": "3600000"})
	b.tf.Apply(b.resource, config)
	existing := [][2]bool{{false, false}, {true, false}, {false, true}, {true, true}}
	for _, exists := range existing {
		for _, second := range []values{config, b.declare(configs{"segment.ms": "7200000"})} {
			w := b.tf.Walk()
			one, two := b.tf.Resource(typeName), b.tf.Resource(typeName)
			if exists[0] {
				one = b.resource.Copy()
			}
			if exists[1] {
				two = b.resource.Copy()
			}
			w.Plan(one, config).Diagnostics.NoErrors(t)
			got := w.Plan(two, second).Diagnostics.One(t)
			if exists[0] && exists[1] {
				got.Expect(t, fmt.Sprintf("State has the configs of topic %q twice", b.topic), "terraform state rm")
				continue
			}
			if got.Summary != fmt.Sprintf("Two resources own the configs of topic %q", b.topic) || !strings.Contains(got.Detail, "destroy = false") {
				t.Errorf("%v: %s", exists, got)
			}
		}
	}
}

// Renaming a resource without a moved block plans a create and a destroy for one topic. In any
// order, the topic ends with the declared configs, and a warning of the destroy says that it has
// reset nothing.
func TestRenameWithoutMovedBlockKeepsTheConfigs(t *testing.T) {
	for _, order := range []string{"create, destroy", "destroy, create", "at once"} {
		t.Run(order, func(t *testing.T) {
			b := newBench(t, nil)
			b.tf.Apply(b.resource, b.declare(configs{"segment.ms": "3600000", "flush.ms": "5000"}))
			b = b.accepting("overwrite") // the new resource lacks flush.ms
			renamed := b.tf.Resource(typeName)
			next := configs{"segment.ms": "3600000", "segment.bytes": "1048576"}
			plan := b.tf.Walk()
			destroy, create := plan.Plan(b.resource, nil), plan.Plan(renamed, b.declare(next))
			destroy.Diagnostics.NoErrors(t)
			create.Diagnostics.NoErrors(t)
			if said := create.Diagnostics.String(); !strings.Contains(said, "move to another resource") || !strings.Contains(said, "moved block") {
				t.Errorf("The plan does not name the moved block:\n%s", said)
			}
			apply := b.tf.Walk()
			steps := map[string]func() acctest.Diagnostics{
				"create":  func() acctest.Diagnostics { return apply.Apply(create, nil) },
				"destroy": func() acctest.Diagnostics { return apply.Apply(destroy, nil) },
			}
			if order == "at once" {
				var wg sync.WaitGroup
				for _, step := range steps {
					wg.Go(func() {
						if errs := step().Errors(); len(errs) > 0 {
							t.Errorf("%s", errs)
						}
					})
				}
				wg.Wait()
			} else {
				for step := range strings.SplitSeq(order, ", ") {
					said := steps[step]()
					said.NoErrors(t)
					if order == "create, destroy" && step == "destroy" && !strings.Contains(said.OneWarning(t).Detail, "moved block") {
						t.Errorf("The destroy says %s", said)
					}
				}
			}
			b.has(next)
			b.tf.Empty(renamed, b.declare(next))
		})
	}
}

// A destroy resets nothing if it is planned after the create of another resource for the topic,
// even if it is applied before that create.
func TestDestroyKeepsTheConfigsOfANewResource(t *testing.T) {
	b := newBench(t, nil)
	set := configs{"segment.ms": "3600000", "flush.ms": "5000"}
	b.tf.Apply(b.resource, b.declare(set))
	renamed := b.tf.Resource(typeName)
	plan := b.tf.Walk()
	create := plan.Plan(renamed, b.declare(set))
	create.Diagnostics.NoErrors(t)
	destroy := plan.Plan(b.resource, nil)
	if said := destroy.Diagnostics.OneWarning(t); !strings.Contains(said.Detail, "moved block") {
		t.Errorf("The destroy says %s", said.Detail)
	}
	b.rec.Reset()
	apply := b.tf.Walk()
	if said := apply.Apply(destroy, nil).OneWarning(t); !strings.Contains(said.Summary, "left as they are") {
		t.Errorf("The destroy says %s", said.Summary)
	}
	apply.Apply(create, nil).NoErrors(t)
	if writes := b.rec.Writes(); len(writes) != 0 {
		t.Errorf("%d writes: %s", len(writes), b.rec)
	}
	b.has(set)
}

// Another topic name replaces the resource. The plan has the risks of both topics. In any
// order, the former topic is reset and the new one gets the declared configs.
func TestAnotherTopicNameReplacesTheResource(t *testing.T) {
	for name, createFirst := range map[string]bool{"destroy first": false, "create before destroy": true} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			other := benchOn(t, b.cluster, configs{"flush.ms": "5000"})
			b.tf.Apply(b.resource, b.declare(configs{"cleanup.policy": "compact"}))
			b.produceOld()
			b.tf = b.tf.Accepting("data_loss:"+b.topic, "overwrite:"+other.topic)
			p := b.tf.Plan(b.resource, declare(other.topic, configs{"segment.ms": "3600000"}))
			if p.Action != acctest.Replace || len(p.Diagnostics.Warnings()) != 2 {
				t.Fatalf("The plan is a %s and says:\n%s", p.Action, p.Diagnostics)
			}
			said := p.Diagnostics.String()
			for _, word := range []string{"Risk: data_loss:" + b.topic, fmt.Sprintf("Undeclared configs of topic %q", other.topic)} {
				if !strings.Contains(said, word) {
					t.Errorf("%q is not in\n%s", word, said)
				}
			}
			w := b.tf.Walk()
			halves := []func() acctest.Diagnostics{func() acctest.Diagnostics { return w.Destroy(p) }, func() acctest.Diagnostics { return w.Make(p, nil) }}
			if createFirst {
				halves[0], halves[1] = halves[1], halves[0]
			}
			for _, half := range halves {
				half().NoErrors(t)
			}
			b.has(configs{})
			other.has(configs{"segment.ms": "3600000"})
			b.tf.Empty(b.resource, declare(other.topic, configs{"segment.ms": "3600000"}))
		})
	}
}

// After an apply with -target, or one that failed halfway, two resources have the configs of one topic
// in state. The next apply changes one of them to another topic, and the other one still declares the
// configs. The plan fails until the former is removed from state.
func TestConfigsThatAreTwiceInStateAreKept(t *testing.T) {
	for _, planOrder := range [][]int{{0, 1}, {1, 0}} {
		for _, applyOrder := range [][]int{{0, 1}, {1, 0}} {
			t.Run(fmt.Sprint(planOrder, applyOrder), func(t *testing.T) {
				b := newBench(t, nil)
				former, next := benchOn(t, b.cluster, nil), benchOn(t, b.cluster, nil)
				set := configs{"retention.ms": "-1"}
				wanted := []values{b.declare(set), next.declare(set)}
				all := []*acctest.Resource{b.tf.Resource(typeName), b.tf.Resource(typeName)}
				b.tf.Apply(all[0], former.declare(set))
				b.tf.Apply(all[1], b.declare(set))
				b.tf.Apply(all[0], b.declare(set))
				former.has(configs{})
				b.tf.ExpectTwiceInState(all, wanted)
				all[1] = b.tf.Resource(typeName) // terraform state rm

				plans, planning, applying := make([]*acctest.Plan, len(all)), b.tf.Walk(), b.tf.Walk()
				for _, i := range planOrder {
					planning.Refresh(all[i]).NoErrors(t)
					plans[i] = planning.Plan(all[i], wanted[i])
					plans[i].Diagnostics.NoErrors(t)
				}
				b.rec.Reset()
				for _, i := range applyOrder {
					applying.Apply(plans[i], nil).NoErrors(t)
				}
				b.has(set)
				next.has(set)
				b.wroteTo(next.topic, map[string]any{"retention.ms": "-1"})
				again := b.tf.Walk()
				for i, r := range all {
					again.Refresh(r).None(t)
					planned(t, again.Plan(r, wanted[i]), acctest.NoOp, set)
				}
			})
		}
	}
}

// A forced replacement is not an error about two resources for one topic. In any order, the topic
// ends with the declared configs. A second resource for the topic is still an error.
func TestForcedReplacementKeepsTheConfigs(t *testing.T) {
	for name, createFirst := range map[string]bool{"destroy first": false, "create before destroy": true} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			config := b.declare(configs{"segment.ms": "3600000"})
			b.tf.Apply(b.resource, config)
			p := b.tf.Walk().Replace(b.resource, config)
			p.Diagnostics.NoErrors(t)
			apply := b.tf.Walk()
			if createFirst {
				apply.Make(p, nil).NoErrors(t)
				if got := apply.Destroy(p).OneWarning(t); !strings.Contains(got.Summary, "left as they are") {
					t.Errorf("%s", got)
				}
			} else {
				apply.Apply(p, nil).NoErrors(t)
			}
			b.has(configs{"segment.ms": "3600000"})
			b.tf.Empty(b.resource, config)

			w := b.tf.Walk()
			w.Replace(b.resource, config).Diagnostics.NoErrors(t)
			w.Plan(b.tf.Resource(typeName), config).Diagnostics.One(t)
		})
	}
}

// Applying a saved plan makes exactly the changes it showed. A config that was set outside
// Terraform in the meantime is in the next plan.
func TestSavedPlanMakesOnlyTheChangesItShowed(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(configs{"segment.ms": "3600000", "flush.ms": "5000"}))
	next := configs{"segment.ms": "7200000"}
	p := b.tf.Plan(b.resource, b.declare(next))
	planned(t, p, acctest.Update, next)
	b.outside(map[string]any{"segment.ms": "1800000", "flush.ms": nil, "segment.bytes": "1048576"})
	b.tf.ApplyPlan(p).OneWarning(t).Expect(t, b.topic, `segment.ms = "1800000"`)
	b.wrote(map[string]any{"segment.ms": "7200000", "flush.ms": nil})
	b.has(configs{"segment.ms": "7200000", "segment.bytes": "1048576"})
	planned(t, b.tf.Plan(b.resource, b.declare(next)), acctest.Update, next)
	b.inState(configs{"segment.ms": "7200000", "segment.bytes": "1048576"})
}

// Resources that are applied at the same time write only to their own topics.
func TestResourcesWriteOnlyToTheirOwnTopic(t *testing.T) {
	t.Parallel()
	cluster := testbed.Shared(t)
	tf := terraform(t, cluster.BootstrapServers()...)
	const n = 8
	benches := make([]bench, n)
	plan := tf.Walk()
	saved := make([]*acctest.Plan, n)
	for i := range benches {
		benches[i] = benchOn(t, cluster, nil)
		benches[i].resource = tf.Resource(typeName)
		saved[i] = plan.Plan(benches[i].resource, benches[i].declare(configs{"segment.ms": fmt.Sprint(3600000 + i)}))
		saved[i].Diagnostics.None(t)
	}
	apply := tf.Walk()
	var wg sync.WaitGroup
	for _, p := range saved {
		wg.Go(func() {
			if diags := apply.Apply(p, nil); len(diags) > 0 {
				t.Errorf("%s", diags)
			}
		})
	}
	wg.Wait()
	for i, b := range benches {
		b.has(configs{"segment.ms": fmt.Sprint(3600000 + i)})
	}
}
