// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestBalanceAndDrift(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("a", 6, 1, 2)
	r := h.Resource(typeName)

	p := h.Plan(r, values{})
	p.Expect(t, acctest.Create, "balanced", true)
	p.Diagnostics.OneWarning(t).Expect(t, "Balance of the cluster", "in 4 replicas", "no throttle", "% full", "0 -> 4", "6 -> 2")
	h.ExpectNoWrites()

	h.ApplyPlan(p).Errors().None(t)
	h.expectSpread(counts{1: 4, 2: 4, 3: 4}, counts{1: 2, 2: 2, 3: 2})
	h.expectNoDrift(r)
	small := len(r.Raw())

	h.topic("b", 12, 3)
	p = h.Plan(r, values{})
	p.Expect(t, acctest.Update, "balanced", true)
	r.ExpectState(t, "balanced", false)
	h.ApplyPlan(p).Errors().None(t)
	h.expectSpread(counts{1: 8, 2: 8, 3: 8}, counts{1: 6, 2: 6, 3: 6})
	h.expectNoDrift(r)
	if len(r.Raw()) != small {
		t.Errorf("The state has grown with the cluster: %s", r.Raw())
	}

	// Neither a new timeout nor a destroy moves the replicas of a new topic.
	slower := values{"timeouts": values{"update": "48h"}}
	p = h.Plan(r, slower)
	p.Diagnostics.None(t)
	h.topic("c", 3, 1)
	h.Requests.Reset()
	h.ApplyPlan(p).None(t)
	h.Destroy(r).None(t)
	h.ExpectNoWrites()
}

func TestMaxBytesLimitsEachApply(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("a", 4, 3)
	r, config := h.Resource(typeName), values{"brokers_to_empty": []any{3}, "max_bytes": 2 * recordBytes}

	// The topic grows between plan and apply.
	p := h.Plan(r, config)
	p.Diagnostics.OneWarning(t).Expect(t, "in 2 replicas", "Replicas remain on broker 3", "max_bytes")
	h.Cluster.Produce(t, h.prefix+"a", 4, 1)
	said := h.ApplyPlan(p)
	said.NoErrors(t)
	said.Warning(t, "The balance needs another apply").Expect(t, "max_bytes", "Replicas remain on broker 3")
	if left := h.spread().Replicas[3]; left != 3 {
		t.Fatalf("Broker 3 has %d replicas, want 3", left)
	}

	for range 3 {
		before := h.spread()
		h.Apply(r, config)
		if copies := h.spread().CopiesSince(before); copies != 1 {
			t.Fatalf("An apply copied %d replicas, want 1", copies)
		}
	}
	h.expectSpread(counts{1: 2, 2: 2}, nil)
	h.Empty(r, config)
}

func TestUnreachableGoalEndsInAnEmptyPlan(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("free", 2, 3)
	kept, wide := h.topic("kept", 2, 3), h.topic("wide", 3, 1, 2, 3)
	r, config := h.Resource(typeName), values{"brokers_to_empty": []any{3}, "keep": []string{"*.kept"}}

	h.Apply(r, config)
	h.expectSpread(counts{1: 4, 2: 4, 3: 5}, nil)
	if list := h.spread().Lists[kept+"-0"]; !slices.Equal(list, []int32{3}) {
		t.Errorf("The kept topic is on %v", list)
	}
	h.expectNoChanges(r, config).OneWarning(t).Expect(t, "Replicas remain on broker 3", "keep", wide+"-0", "too few other brokers")
}

func TestDemotionAndReturn(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("a", 6, 1, 2, 3)
	r := h.Create(typeName, values{})
	before := h.spread()

	demoted := values{"demoted": []any{2}}
	h.Apply(r, demoted).Warning(t, "Balance of the cluster").Expect(t, "No replica is copied", "2 -> 0")
	h.expectSpread(before.Replicas, counts{1: 3, 3: 3})
	h.Empty(r, demoted)

	h.Apply(r, values{})
	h.expectSpread(before.Replicas, counts{1: 2, 2: 2, 3: 2})
	h.Empty(r, values{})
}

// An apply that ended before its last steps has left a throttle and a leader that is not the preferred one.
func TestElectionsAndThrottlesArePending(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	topic := h.topic("a", 3, 1, 2, 3)

	r := h.Resource(typeName)
	p := h.Plan(r, values{})
	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != kmsg.ElectLeaders.Int16() {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 0, kerr.ClusterAuthorizationFailed.Code, ""))
	})
	h.ApplyPlan(p).One(t).Expect(t, "leaders were not elected")
	stop()
	h.expectSpread(nil, counts{1: 3})

	h.Apply(r, values{}).Warning(t, "Balance of the cluster").Expect(t, "The leader of 2 partitions changes")
	h.expectSpread(nil, counts{1: 1, 2: 1, 3: 1})

	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{"leader.replication.throttled.replicas": "0:1"})
	h.Apply(r, values{}).Warning(t, "Balance of the cluster").Expect(t, "removes the throttle", "another tool has left can stay")
	h.ExpectConfigs(acctest.Topic(topic), map[string]string{})
	h.Empty(r, values{})
}

func TestCopyThatStopsProducersIsARisk(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	topic := h.topic("a", 3, 1)

	// The risk comes up after the plan.
	p := h.Plan(h.Resource(typeName), values{})
	p.Diagnostics.NoErrors(t)
	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{"min.insync.replicas": "2"})
	h.ApplyPlan(p).One(t).Expect(t, "will fail during the copy", "Plan again")
	h.Plan(h.Resource(typeName), values{}).Diagnostics.One(t).Expect(t, "will fail during the copy", "Risk: outage:"+topic)
	h.ExpectNoWrites()
}

func TestUnknownValues(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.topic("a", 2, 3)

	for name, value := range map[string]any{
		"brokers_to_empty": []any{acctest.Unknown},
		"keep":             []any{"a", acctest.Unknown},
		"max_bytes":        acctest.Unknown,
		"tolerance":        acctest.Unknown,
		"cordoned":         acctest.Unknown,
		"demoted":          acctest.Unknown,
		"capacity":         map[string]any{"1": acctest.Unknown},
	} {
		h.Plan(h.Resource(typeName), values{name: value}).Diagnostics.OneWarning(t).Expect(t, "not known until the apply")
	}

	offline := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	p := offline.Plan(h.Resource(typeName), values{"brokers_to_empty": acctest.Unknown})
	p.Diagnostics.OneWarning(t).Expect(t, "not known until the apply", "bootstrap_servers")
	h.ApplyWalk().Apply(p, values{"brokers_to_empty": []any{3}}).NoErrors(t)
	h.expectSpread(counts{1: 1, 2: 1}, nil)
}

func TestInvalidAttributes(t *testing.T) {
	walk := acctest.New(t, values{}).Start()
	for _, c := range []struct {
		name  string
		value any
	}{
		{"brokers_to_empty", []any{-1}},
		{"cordoned", []any{nil}},
		{"demoted", []any{-1}},
		{"keep", []string{"a[b"}},
		{"keep", []string{""}},
		{"max_bytes", -1},
		{"tolerance", 1.5},
		{"capacity", map[string]any{"one": 1}},
		{"capacity", map[string]any{"01": 1}},
		{"capacity", map[string]any{"1": 0}},
		{"capacity", map[string]any{"1": nil}},
		{"on_interruption", "stop"},
		{"timeouts", values{"create": "0s"}},
	} {
		if got := walk.Validate(typeName, values{c.name: c.value}).One(t); !strings.HasPrefix(got.Path, c.name) {
			t.Errorf("%s = %v: %s", c.name, c.value, got)
		}
	}
}

func TestImportIsRejected(t *testing.T) {
	tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})
	tf.Walk().Import(tf.Resource(typeName), "this").One(t).Expect(t, "needs no import")
}

// A proxy imitates the clusters.
func TestClustersThatCannotBeBalanced(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string]func(kmsg.Response){
		"cannot move replicas": func(response kmsg.Response) {
			if r, ok := response.(*kmsg.ApiVersionsResponse); ok {
				r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
					return k.ApiKey == kmsg.AlterPartitionAssignments.Int16() || k.ApiKey == kmsg.ListPartitionReassignments.Int16()
				})
			}
		},
		"sizes of the replicas are unknown": func(response kmsg.Response) {
			if r, ok := response.(*kmsg.DescribeLogDirsResponse); ok {
				r.ErrorCode, r.Dirs = kerr.ClusterAuthorizationFailed.Code, nil
			}
		},
		"too little disk space": func(response kmsg.Response) {
			if r, ok := response.(*kmsg.DescribeLogDirsResponse); ok {
				r.Dirs[0].UsableBytes = 1000
			}
		},
	} {
		t.Run(want, func(t *testing.T) {
			h := newHarness(t, testbed.Shared(t))
			h.topic("a", 1, 3)
			h.Requests.Intercept(func(testbed.Request) testbed.Verdict { return testbed.EditAnswer(edit) })

			h.Plan(h.Resource(typeName), values{"brokers_to_empty": []any{3}}).Diagnostics.One(t).Expect(t, want)
		})
	}
}
