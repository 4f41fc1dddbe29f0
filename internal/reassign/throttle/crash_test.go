// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

func noneMoves(int32) bool { return false }

// next returns the Throttler of the next apply, which has taken over the throttles of a topic.
func (b bench) next(bytesPerSecond int64, topic string, noted throttle.Rates, moving func(int32) bool) (*throttle.Throttler, []string) {
	client := b.client()
	th, throttled := throttle.New(client, bytesPerSecond), throttle.ReadThrottled(b.t.Context(), client, topic)
	return th, th.TakeOver(b.t.Context(), throttled, []throttle.Earlier{{Topic: topic, Moving: moving, Noted: noted}})
}

// The throttle that a killed apply left is found by its entries and removed, with the rates that
// equal the configured one. Another rate stays and is named.
func TestThrottleOfAKilledApplyIsRemoved(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	killed := throttle.New(b.client(), 10*mega)
	b.quiet(b.covered(killed.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2})})))
	b.setRates(2, map[string]string{followerRate: "11000000"})
	if !throttle.LeftOn(b.lists(topic), noneMoves) {
		t.Errorf("The throttle is not found in %v", b.lists(topic))
	}
	next, warnings := b.next(10*mega, topic, nil, noneMoves)
	mentions(t, warnings, "Broker 2", followerRate, "11 MB/s", "stays")
	if held := next.Held(topic); len(warnings) != 1 || !maps.Equal(held, throttle.Rates{1: {10 * mega, 10 * mega}, 2: {10 * mega, 0}}) {
		t.Errorf("Found %+v, and %q", held, warnings)
	}
	b.quiet(next.Release(t.Context(), nil))
	b.keeps(2, map[string]string{followerRate: ownRate(11 * mega)})
	b.clean([]string{topic}, 1)
	next, warnings = b.next(10*mega, topic, nil, noneMoves)
	if held := next.Held(topic); held != nil || len(warnings) > 0 {
		t.Errorf("Found %+v, %q where nothing is left", held, warnings)
	}
}

// A throttle that is raised between an interrupt and the next apply applies to reassignments in
// progress. An operator's rate stays, because it was not noted. If the throttle is removed from the
// configuration, apply removes it at once.
func TestRaisedThrottleAppliesToReassignmentsInProgress(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	b.cluster.Produce(t, topic, 1, 20*mega)
	b.setRates(1, map[string]string{leaderRate: "150000"})
	m := move(topic, 0, []int32{1}, []int32{2})
	first := throttle.New(b.client(), 100_000)
	b.covered(first.Set(t.Context(), []throttle.Move{m}))
	b.reassign(m)
	noted := first.Held(topic) // as in private state
	if want := (throttle.Rates{1: {0, 100_000}, 2: {100_000, 100_000}}); !maps.Equal(noted, want) {
		t.Fatalf("Noted is %+v, want %+v", noted, want)
	}
	moves := func(int32) bool { return true }
	raised, warnings := b.next(200_000, topic, noted, moves)
	warnings = append(warnings, b.covered(raised.Set(t.Context(), []throttle.Move{inFlight(m)}))...)
	mentions(t, warnings, "Broker 1", "150 kB/s", "already has")
	b.throttled(200_000, 2)
	noted = raised.Held(topic)
	if !b.moving(m) {
		t.Fatal("The reassignment has ended already, in spite of a very low throttle")
	}
	none, _ := b.next(0, topic, noted, moves)
	b.covered(none.Set(t.Context(), []throttle.Move{inFlight(m)}))
	none.Release(t.Context(), []throttle.Move{inFlight(m)})
	b.clean(nil, 2)
	if len(b.lists(topic)) != 2 {
		t.Errorf("The entries of a reassignment in progress were removed: %v", b.lists(topic))
	}
	b.must(alterBroker(t.Context(), b.admin, 1, map[string]string{leaderRate: "100000000"}))
	b.ended(m)
	b.quiet(none.Release(t.Context(), nil))
	b.clean([]string{topic}, 2)
	b.keeps(1, map[string]string{leaderRate: ownRate(100 * mega)})
}

// Reassignments of a killed apply are taken over with the configured rate. A warning names the old
// one.
func TestReassignmentsOfAKilledApplyGetTheConfiguredRate(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	m := move(topic, 0, []int32{1}, []int32{2})
	killed := throttle.New(b.client(), 100_000)
	b.quiet(b.covered(killed.Set(t.Context(), []throttle.Move{m})))
	next := throttle.New(b.client(), 10*mega)
	warnings := b.covered(next.Set(t.Context(), []throttle.Move{inFlight(m)}))
	mentions(t, warnings, "Broker 1 had", "100 kB/s", "interrupted apply", "10 MB/s", "set it again")
	mentions(t, warnings, "Broker 2 had", "100 kB/s")
	b.throttled(10*mega, 1, 2)
	b.quiet(next.Release(t.Context(), nil))
	b.clean([]string{topic}, 1, 2)
	if got := strings.Count(strings.Join(warnings, "\n"), "Broker"); got != 2 {
		t.Errorf("%d warnings: %q", got, warnings)
	}
}

// dying is a client whose process is killed after some writes.
type dying struct {
	*kafkaapi.Client
	writes int
}

func (d *dying) AlterConfigs(ctx context.Context, all []kafkaapi.Alteration, validateOnly bool) (results []kafkaapi.AlterResult) {
	if d.writes -= len(all); d.writes >= 0 {
		return d.Client.AlterConfigs(ctx, all, validateOnly)
	}
	for _, a := range all {
		results = append(results, kafkaapi.AlterResult{Entity: a.Entity, Err: context.Canceled})
	}
	return results
}

// Partition 0 has arrived on broker 2, partition 1 goes on, and partition 2 waits to go to broker 2. Another tool moves
// partition 3. The next apply has nothing to move.
func TestApplyThatIsKilledWhileItShortensTheListsLeavesNothing(t *testing.T) {
	b := newBench(t)
	topic, one := b.topic([]int32{1}, []int32{1}, []int32{1}, []int32{1}), []int32{1}
	moves := []throttle.Move{move(topic, 0, one, []int32{2}), move(topic, 1, one, []int32{3}), move(topic, 2, one, []int32{2})}
	ofOthers := map[string]string{leaderList: "3:1", followerList: "3:4"}
	b.set(topic, ofOthers)

	for writes, followers := range []string{"3:4,0:2,1:3", "3:4,0:2,1:3", "3:4,1:3"} {
		client := &dying{Client: b.client(), writes: 100}
		killed := throttle.New(client, 10*mega)
		b.quiet(b.covered(killed.Set(t.Context(), moves[:2])))
		client.writes = writes
		killed.Release(t.Context(), moves[1:2], moves[2])
		b.shows(topic, map[string]string{followerList: followers})

		next, warnings := b.next(10*mega, topic, nil, func(p int32) bool { return p == 3 })
		b.quiet(append(warnings, next.Release(t.Context(), nil)...))
		b.clean(nil, 1, 2, 3)
		b.shows(topic, ofOthers)
	}
}
