// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

const (
	typeName = "kafka_cluster_balance"
	// recordBytes is a little more than the size of a partition with one record of Cluster.Produce.
	recordBytes = 99_000
)

type (
	values = acctest.Values
	counts = map[int32]int
)

// harness is a provider that sees only the topics of its test.
type harness struct {
	*acctest.Harness
	t      testing.TB
	prefix string
}

func newHarness(t testing.TB, cluster *testbed.Cluster) harness {
	t.Helper()
	h := harness{Harness: acctest.NewHarness(t, cluster), t: t, prefix: testbed.UniqueName(t) + "."}
	h.Requests.Imitate(testbed.OnlyTopics(h.prefix))
	return h
}

// topic creates a topic whose partitions all have the same replicas and one record, and returns its full name.
func (h harness) topic(name string, partitions int, replicas ...int32) string {
	h.t.Helper()
	name = h.prefix + name
	h.Cluster.CreateTopicOn(h.t, name, slices.Repeat([][]int32{replicas}, partitions)...)
	h.Cluster.Produce(h.t, name, int32(partitions), 1)
	return name
}

func (h harness) spread() testbed.Spread { return h.Cluster.Spread(h.t, h.prefix) }

// expectSpread waits until the brokers have these numbers of replicas and leaders. Nil accepts any.
func (h harness) expectSpread(replicas, leaders counts) {
	h.t.Helper()
	h.WaitFor("the replicas and leaders", func(context.Context) error {
		s := h.spread()
		if replicas != nil && !maps.Equal(s.Replicas, replicas) || leaders != nil && !maps.Equal(s.Leaders, leaders) {
			return fmt.Errorf("the brokers have the replicas %v and the leaders %v, want %v and %v", s.Replicas, s.Leaders, replicas, leaders)
		}
		return nil
	})
}

// expectNoChanges fails the test unless the plan is empty, and returns its warnings.
func (h harness) expectNoChanges(r *acctest.Resource, config values) acctest.Diagnostics {
	h.t.Helper()
	p := h.Plan(r, config)
	p.Expect(h.t, acctest.NoOp, "balanced", true)
	return p.Diagnostics
}

// expectNoDrift fails the test unless the plan of an empty configuration is empty, and its refresh stores what the apply
// has stored. terraform plan -refresh-only compares private state too.
func (h harness) expectNoDrift(r *acctest.Resource) {
	h.t.Helper()
	stored := r.Raw()
	if h.Empty(r, values{}); r.Raw() != stored {
		h.t.Errorf("The apply has stored %s, and the refresh %s", stored, r.Raw())
	}
}
