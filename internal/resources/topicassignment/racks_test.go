// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// A broker that is removed from placement gives its replicas to others, and nothing else moves. One
// that is added changes nothing.
func TestOnlyReplicasOfARemovedBrokerMove(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1, 2, 3}, {2, 3, 4}, {3, 4, 5}, {5, 1, 3}, {1, 3, 2}})
	r := b.imported(topic)
	before := listsOf(t, r.State()["assignment"])
	config := values{"topic": topic, "placement": among(1, 3, 4, 5)} // without 2
	p := b.tf.Plan(r, config)
	after := listsOf(t, p.After["assignment"])
	want := map[int32][]int32{}
	for partition, list := range before {
		if slices.Contains(list, 2) {
			want[int32(partition)] = after[partition]
			if kept := slices.DeleteFunc(slices.Clone(list), func(id int32) bool { return id == 2 }); lost(kept, after[partition]) > 0 {
				t.Errorf("Partition %d: %v -> %v moves more than broker 2's replica", partition, list, after[partition])
			}
		} else if !slices.Equal(list, after[partition]) {
			t.Errorf("Partition %d had nothing on broker 2, and %v -> %v", partition, list, after[partition])
		}
	}
	mentions(t, warned(t, p.Diagnostics, "New replica assignment"), "copies 3 replicas", "broker 2: 0 B in")
	b.rec.Reset()
	b.tf.ApplyPlan(p).NoErrors(t)
	b.sends(want)
	b.has(topic, after)
	// If brokers are added to placement, the replicas stay, and the update sends no request.
	b.rec.Reset()
	p = b.tf.Plan(r, values{"topic": topic, "placement": among(1, 2, 3, 4, 5)})
	p.Diagnostics.None(t)
	planned(t, p, acctest.Update, after)
	b.tf.ApplyPlan(p).None(t)
	b.quiet()
}

// lost returns the number of ids in a that b does not have.
func lost(a, b []int32) int {
	return len(slices.DeleteFunc(slices.Clone(a), func(id int32) bool { return slices.Contains(b, id) }))
}

// rackCase has the expected replicas and warning for the racks of four brokers.
type rackCase struct {
	racks    map[int]string
	replicas int
	spread   int // racks of each partition
	says     []string
}

// A cluster without racks, with some, and with two: the replicas are spread as far as possible, and
// a warning names the brokers without a rack.
func TestReplicasAreSpreadOverRacks(t *testing.T) {
	none := testbed.NoRack
	cluster := testbed.Own(t, testbed.Options{Brokers: 4, SeparateControllers: true, Racks: []string{none, none, none, none}})
	t.Run("none has one", func(t *testing.T) {
		rackCase{nil, 3, 1, nil}.check(benchOn(t, cluster))
	})
	some := map[int]string{1: "x", 2: "y", 3: "z"}
	setRacks(t, cluster, some)
	t.Run("some without rack", func(t *testing.T) {
		rackCase{some, 3, 3, []string{"Brokers [4] have no broker.rack", "The racks of the others are x, y, z", `racks = "ignore"`}}.check(benchOn(t, cluster))
	})
	setRacks(t, cluster, map[int]string{2: "x", 3: "y", 4: "y"})
	t.Run("two racks", func(t *testing.T) {
		rackCase{map[int]string{1: "x", 2: "x", 3: "y", 4: "y"}, 3, 2, nil}.check(benchOn(t, cluster))
	})
	t.Run("a broker joins", func(t *testing.T) { joined(benchOn(t, cluster)) })
}

func (c rackCase) check(b bench) {
	t := b.t
	t.Helper()
	topic := b.topic(lists{{1}, {2}, {3}, {4}})
	r := b.imported(topic)
	config := computed(topic, 4, c.replicas)
	p := b.tf.Plan(r, config)
	got := listsOf(t, p.After["assignment"])
	for partition, list := range got {
		racks := map[string]bool{}
		for _, id := range list {
			racks[c.racks[int(id)]] = true
		}
		if len(list) != c.replicas || len(racks) < c.spread {
			t.Errorf("Partition %d: %v over %d racks", partition, list, len(racks))
		}
	}
	if c.says == nil {
		if len(p.Diagnostics.Warnings()) != 1 {
			t.Errorf("There are other diagnostics than the cost:\n%s", p.Diagnostics)
		}
	} else {
		mentions(t, warned(t, p.Diagnostics, "Some brokers for topic"), c.says...)
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, got)
	silent := b.tf.Plan(r, config.With("replication_factor", 1).With("placement", values{"racks": "ignore"}))
	for _, d := range silent.Diagnostics {
		if d.Summary == "Some brokers for topic \""+topic+"\" have no rack" {
			t.Errorf("racks = \"ignore\" does not remove the warning: %s", d)
		}
	}
}

// joined tests that a broker that joined the cluster since the plan does not change the planned
// replicas.
func joined(b bench) {
	t := b.t
	t.Helper()
	topic := b.topic(lists{{1}, {2}, {3}})
	r := b.imported(topic)
	p := b.tf.Plan(r, values{"topic": topic, "replication_factor": 2})
	p.Diagnostics.NoErrors(t)
	want := listsOf(t, p.After["assignment"])
	if _, err := b.cluster.AddBroker(t.Context(), "z"); err != nil {
		t.Fatal(err)
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	b.has(topic, want)
	inState(t, r, want, false)
}

// setRacks restarts brokers with other racks.
func setRacks(t testing.TB, cluster *testbed.Cluster, racks map[int]string) {
	t.Helper()
	if err := cluster.SetRacks(context.Background(), racks); err != nil {
		t.Fatalf("Change the racks of brokers: %v", err)
	}
}

// placement.racks = "spread" also moves replicas of partitions that are on fewer racks than
// possible. Without it they stay.
func TestRacksSpreadMovesExistingReplicas(t *testing.T) {
	b := newBench(t)
	topic := b.topic(lists{{1, 4}, {2, 3}})
	r := b.imported(topic)
	b.tf.Empty(r, computed(topic, 2, 2))
	b.tf.Apply(r, computed(topic, 2, 2).With("placement", values{"racks": "spread"}))
	got := listsOf(t, r.State()["assignment"])
	b.spread(got, 2, 2)
	b.has(topic, got)
	if !slices.Equal(got[1], []int32{2, 3}) {
		t.Errorf("A partition that was spread well became %v", got[1])
	}
}
