// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"fmt"
	"maps"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Two processes move one topic each. The first to end keeps the rates that the other reassignment
// needs. The second one removes its throttle, except for rates that an operator has changed.
func TestFirstOfTwoProcessesKeepsTheRates(t *testing.T) {
	b := newBench(t)
	const limit = 500_000
	one, two := b.topic([]int32{1}), b.topic([]int32{1})
	b.cluster.Produce(t, two, 1, 20*mega)
	first, second := throttle.New(b.client(), limit), throttle.New(b.client(), limit)
	b.quiet(b.covered(first.Set(t.Context(), []throttle.Move{move(one, 0, []int32{1}, []int32{2})})))
	long := move(two, 0, []int32{1}, []int32{2, 3})
	b.quiet(b.covered(second.Set(t.Context(), []throttle.Move{long})))
	b.reassign(long)
	mentions(t, first.Release(t.Context(), nil), "brokers [1, 2]", two, "other tools", "same throttle_bytes_per_second")
	if !b.moving(long) {
		t.Fatal("The other reassignment has ended already")
	}
	b.throttled(limit, 1, 2, 3)
	b.clean([]string{one})
	if got := len(b.lists(two)); got != 2 {
		t.Errorf("The other topic has %v", b.lists(two))
	}
	if got := first.Held(one); got != nil {
		t.Errorf("The first still holds %+v", got)
	}
	b.quiet(first.Release(t.Context(), nil))
	// An operator raises the rates. They do not belong to the second apply any more.
	for _, id := range []int32{1, 2, 3} {
		b.setRates(id, map[string]string{leaderRate: "900000000", followerRate: "900000000"})
	}
	b.ended(long)
	mentions(t, second.Release(t.Context(), nil), "broker 1", "another tool or apply has changed it")
	for _, id := range []int32{1, 2, 3} {
		b.throttled(900*mega, id)
		b.must(alterBroker(t.Context(), b.admin, id, map[string]string{leaderRate: "", followerRate: ""}))
		b.waitFor("the operator's rates to be removed", func() error {
			if got := b.rates(id); len(got) > 0 {
				return fmt.Errorf("broker %d has %v", id, got)
			}
			return nil
		})
	}
	b.clean([]string{one, two}, 1, 2, 3)
}

// The second process ends after the first one, and removes the rates that the first one has set.
func TestLastProcessRemovesTheRates(t *testing.T) {
	b := newBench(t)
	one, two := b.topic([]int32{1}), b.topic([]int32{1})
	b.cluster.Produce(t, two, 1, 2*mega)
	first, second := throttle.New(b.client(), mega), throttle.New(b.client(), mega)
	b.quiet(b.covered(first.Set(t.Context(), []throttle.Move{move(one, 0, []int32{1}, []int32{2})})))
	m := move(two, 0, []int32{1}, []int32{2})
	b.quiet(b.covered(second.Set(t.Context(), []throttle.Move{m})))
	b.reassign(m)
	mentions(t, first.Release(t.Context(), nil), "brokers [1, 2]", two)
	b.throttled(mega, 1, 2)
	b.ended(m)
	b.quiet(second.Release(t.Context(), nil))
	b.clean([]string{one, two}, 1, 2)
}

// The second process reads the rates and starts a reassignment just before the first one removes
// them. Afterwards the rates are set.
func TestRatesStayForAReassignmentThatHasJustBegun(t *testing.T) {
	b := newBench(t)
	one, two := b.topic([]int32{1}), b.topic([]int32{1})
	b.cluster.Produce(t, two, 1, 20*mega)
	const limit = 500_000
	rec := testbed.Record(t, b.cluster)
	first, second := throttle.New(b.client(rec.BootstrapServers()...), limit), throttle.New(b.client(), limit)
	b.quiet(b.covered(first.Set(t.Context(), []throttle.Move{move(one, 0, []int32{1}, []int32{2})})))
	m := move(two, 0, []int32{1}, []int32{2, 3}) // broker 3 keeps its rates, so the move outlasts the gap
	var begin sync.Once
	stop := rec.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == keyIncremental && q.Body.(*kmsg.IncrementalAlterConfigsRequest).Resources[0].ResourceType == kmsg.ConfigResourceTypeBroker {
			begin.Do(func() {
				b.quiet(b.covered(second.Set(t.Context(), []throttle.Move{m})))
				b.reassign(m)
			})
		}
		return testbed.Forward()
	})
	first.Release(t.Context(), nil)
	stop()
	b.waitFor("the rates to be there again", func() error {
		for _, id := range []int32{1, 2} {
			if got := b.rates(id); got[leaderRate] != ownRate(limit) || got[followerRate] != ownRate(limit) {
				return fmt.Errorf("broker %d has %v", id, got)
			}
		}
		return nil
	})
	if !b.moving(m) {
		t.Error("The reassignment has ended already")
	}
	b.reassign(move(two, 0, nil, nil)) // cancelled
	b.ended(m)
	b.quiet(second.Release(t.Context(), nil))
	b.clean([]string{one, two}, 1, 2, 3)
}

// A reassignment by another tool continues and keeps its entries, a "*" and the rate that it needs.
func TestReassignmentByAnotherToolKeepsItsThrottle(t *testing.T) {
	b := newBench(t)
	theirs, ours := b.topic([]int32{1}), b.topic([]int32{1})
	b.cluster.Produce(t, theirs, 1, 20*mega)
	for _, id := range []int32{1, 4} {
		b.setRates(id, map[string]string{leaderRate: "200000", followerRate: "200000"})
	}
	lists := map[string]string{leaderList: "*", followerList: "0:4"}
	b.set(theirs, lists)
	foreign := move(theirs, 0, []int32{1}, []int32{4})
	b.reassign(foreign)
	th := throttle.New(b.client(), 10*mega)
	warnings := b.covered(th.Set(t.Context(), []throttle.Move{move(ours, 0, []int32{1}, []int32{2})}))
	mentions(t, warnings, "Broker 1", "200 kB/s", "already has")
	b.quiet(th.Release(t.Context(), nil))
	if got := b.lists(theirs); !maps.Equal(got, lists) || !b.moving(foreign) {
		t.Errorf("The other reassignment is in progress: %v; their lists are %v", b.moving(foreign), got)
	}
	b.throttled(200_000, 1, 4)
	b.clean([]string{ours}, 2)
	b.set(theirs, map[string]string{leaderList: "", followerList: ""})
	b.ended(foreign)
}
