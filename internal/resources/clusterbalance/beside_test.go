// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

type block struct {
	typeName string
	config   values
}

// planBoth plans two new resources in one walk without a cluster, in both orders.
func planBoth(t *testing.T, a, b block, expect func(acctest.Diagnostics)) {
	t.Helper()
	tf := acctest.New(t, values{"bootstrap_servers": acctest.Unknown})

	for _, order := range [][]block{{a, b}, {b, a}} {
		walk := tf.Walk()
		var said acctest.Diagnostics
		for _, next := range order {
			said = append(said, walk.Plan(tf.Resource(next.typeName), next.config).Diagnostics...)
		}
		expect(said)
	}
}

func TestDeclaredBrokersConflict(t *testing.T) {
	lists := map[string]any{"0": []any{1, 2}}

	for _, declared := range []block{
		{"kafka_topic", values{"name": "orders", "assignment": lists}},
		{"kafka_topic", values{"name": "orders", "placement": values{"racks": "spread"}}},
		{"kafka_topic_assignment", values{"topic": "orders", "assignment": acctest.Unknown}},
		{"kafka_topic_assignment", values{"topic": "orders", "placement": values{"brokers": []any{1}}}},
	} {
		planBoth(t, declared, block{typeName, values{"keep": []string{"audit.*"}}}, func(said acctest.Diagnostics) {
			said.One(t).Expect(t, `topic "orders"`, "assignment or placement", "keep")
		})
		planBoth(t, declared, block{typeName, values{"keep": []any{"ord*", acctest.Unknown}}}, func(said acctest.Diagnostics) {
			said.NoErrors(t)
		})
		planBoth(t, declared, block{typeName, values{"keep": acctest.Unknown}}, func(said acctest.Diagnostics) {
			said.NoErrors(t)
			said.Warning(t, "The balance may move a topic").Expect(t, `topic "orders"`)
		})
	}

	counted := block{"kafka_topic", values{"name": "orders", "partitions": 3, "replication_factor": 2}}
	planBoth(t, counted, block{typeName, values{}}, func(said acctest.Diagnostics) { said.NoErrors(t) })
}

func TestTwoBalancesConflict(t *testing.T) {
	planBoth(t, block{typeName, values{}}, block{typeName, values{"demoted": []any{1}}}, func(said acctest.Diagnostics) {
		said.One(t).Expect(t, "Two resources of type "+typeName)
	})
}

// Terraform plans a replacement twice, and with -minimal-refresh also a resource that changes.
func TestOneBalancePlannedTwice(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	r := h.Create(typeName, values{})

	h.Walk().Replace(r, values{}).Diagnostics.NoErrors(t)

	walk, changed := h.Walk(), values{"demoted": []any{1}}
	walk.Plan(r, changed).Diagnostics.NoErrors(t)
	walk.Refresh(r).NoErrors(t)
	walk.Plan(r, changed).Diagnostics.NoErrors(t)
}

// One apply empties broker 3, and creates, grows, replicates and deletes topics.
func TestTopicsOfTheSameApply(t *testing.T) {
	t.Parallel()
	for _, order := range []string{"balance first", "balance last", "all at once"} {
		t.Run(order, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, testbed.Shared(t))
			topic := func(name string, partitions int) values {
				return values{"name": h.prefix + name, "partitions": partitions, "replication_factor": 1, "deletion_protection": false}
			}

			adopted := h.topic("adopted", 3, 3)
			resources := []*acctest.Resource{
				h.Resource(typeName),
				h.Resource("kafka_topic"),
				h.Create("kafka_topic", topic("grown", 3)),
				h.Create("kafka_topic", topic("deleted", 3)),
				h.Create("kafka_topic_assignment", values{"topic": adopted, "replication_factor": 1}),
			}
			configs := []values{
				{"brokers_to_empty": []any{3}},
				topic("new", 3),
				topic("grown", 4),
				nil,
				{"topic": adopted, "replication_factor": 2},
			}
			t.Cleanup(func() { _, _ = h.Cluster.Admin(t).DeleteTopics(context.Background(), h.prefix+"new", h.prefix+"grown") })

			h.applyAll(resources, configs, order)

			// No topic resource has undone a move of the balance.
			for p := range 3 {
				if list := h.spread().Lists[fmt.Sprintf("%sgrown-%d", h.prefix, p)]; slices.Contains(list, 3) {
					t.Errorf("Partition %d of the grown topic is on %v", p, list)
				}
			}

			// Replicas that came after the balance need a second apply.
			if order != "balance last" {
				h.Apply(resources[0], configs[0])
			}
			if s := h.spread(); s.Replicas[3] > 0 || s.Replicas[1]+s.Replicas[2] != 3+4+3*2 {
				t.Errorf("The replicas are %v", s.Lists)
			}
			h.expectNoChanges(resources[0], configs[0])
			for _, i := range []int{1, 2, 4} {
				h.Empty(resources[i], configs[i])
			}
		})
	}
}

// applyAll plans resources in one walk and applies them in another. The first one is the balance.
func (h harness) applyAll(resources []*acctest.Resource, configs []values, order string) {
	h.t.Helper()
	planning, applying := h.Walk(), h.ApplyWalk()

	var plans []*acctest.Plan
	for i, r := range resources {
		planning.Refresh(r).NoErrors(h.t)
		plans = append(plans, planning.Plan(r, configs[i]))
		plans[i].Diagnostics.NoErrors(h.t)
	}
	if order == "balance last" {
		slices.Reverse(plans)
	}

	said := make([]acctest.Diagnostics, len(plans))
	var running sync.WaitGroup
	for i, p := range plans {
		if running.Go(func() { said[i] = applying.Apply(p, nil) }); order != "all at once" {
			running.Wait()
		}
	}
	running.Wait()
	slices.Concat(said...).NoErrors(h.t)
}

func TestNewTopicMayRefillAnEmptiedBroker(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	blocks := []block{
		{typeName, values{"brokers_to_empty": []any{3}}},
		{"kafka_topic", values{"name": h.prefix + "new", "partitions": 3, "replication_factor": 1}},
	}

	for range 2 {
		slices.Reverse(blocks)

		walk := h.Walk()
		var said acctest.Diagnostics
		for _, next := range blocks {
			said = append(said, walk.Plan(h.Resource(next.typeName), next.config).Diagnostics...)
		}
		said.Warning(t, "New topics may get replicas against brokers_to_empty").Expect(t, "brokers [3]")
	}
}
