// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Rates that an operator has set on a broker or at the cluster default apply to the reassignment. A
// warning names the rate of the broker. Afterwards both have the same value and source.
func TestRatesOfAnOperatorApplyAndStay(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	b.setRates(1, map[string]string{leaderRate: "7000000", followerRate: "6000000"})
	b.setRates(0, map[string]string{leaderRate: "5000000"})
	before := b.rates(1)
	atDefault := "5000000 " + kmsg.ConfigSourceDynamicDefaultBrokerConfig.String()
	th := throttle.New(b.client(), 10*mega)
	m := move(topic, 0, []int32{1}, []int32{2})
	warnings := b.covered(th.Set(t.Context(), []throttle.Move{m}))
	mentions(t, warnings, "Broker 1", leaderRate, "7.0 MB/s", "7000000 bytes per second", "already has", "stays")
	if len(warnings) != 1 {
		t.Errorf("Warnings: %q", warnings)
	}
	if got := b.rates(1); !maps.Equal(got, before) {
		t.Errorf("During the reassignment broker 1 has %v, want %v", got, before)
	}
	// The rate of the cluster default is set on a broker without a rate, because some versions of
	// Kafka ignore the cluster default.
	if got, want := b.rates(2), (map[string]string{leaderRate: ownRate(5 * mega), followerRate: ownRate(10 * mega)}); !maps.Equal(got, want) {
		t.Errorf("During the reassignment broker 2 has %v, want %v", got, want)
	}
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{m}))) // there is only one warning
	b.quiet(th.Release(t.Context(), nil))
	b.keeps(1, before)
	b.keeps(2, map[string]string{leaderRate: atDefault})
	b.clean([]string{topic})
}

// A rate in server.properties applies to the reassignment, and is in effect again afterwards.
func TestRateInServerPropertiesAppliesAndStays(t *testing.T) {
	b := benchOf(t, testbed.Own(t, testbed.Options{Brokers: 2, ServerProperties: map[string]string{followerRate: "3000000"}}))
	topic := b.topic([]int32{1})
	static := map[string]string{followerRate: "3000000 " + kmsg.ConfigSourceStaticBrokerConfig.String()}
	if got := b.rates(2); !maps.Equal(got, static) {
		t.Fatalf("Broker 2 begins with %v", got)
	}
	th := throttle.New(b.client(), 10*mega)
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{move(topic, 0, []int32{1}, []int32{2})})))
	if got, want := b.rates(2), (map[string]string{leaderRate: ownRate(10 * mega), followerRate: ownRate(3 * mega)}); !maps.Equal(got, want) {
		t.Errorf("During the reassignment broker 2 has %v, want %v", got, want)
	}
	b.quiet(th.Release(t.Context(), nil))
	for _, id := range []int32{1, 2} {
		b.keeps(id, static)
	}
	b.clean([]string{topic})
}

// A rate that is changed outside this provider during a reassignment is not removed.
func TestRateChangedDuringAReassignmentStays(t *testing.T) {
	b := newBench(t)
	topic := b.topic([]int32{1})
	th := throttle.New(b.client(), 10*mega)
	m := move(topic, 0, []int32{1}, []int32{2})
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{m})))
	b.setRates(1, map[string]string{leaderRate: "30000000", followerRate: "40000000"})
	b.setRates(2, map[string]string{followerRate: "20000000"})
	warnings := th.Release(t.Context(), nil)
	mentions(t, warnings, "broker 1", "30 MB/s", "--delete-config "+leaderRate)
	mentions(t, warnings, "broker 1", "40 MB/s", "--delete-config "+followerRate)
	mentions(t, warnings, "broker 2", followerRate, "20 MB/s", "10 MB/s", "another tool or apply has changed it", "--delete-config "+followerRate)
	if text := strings.Join(warnings, "\n"); strings.Contains(text, leaderRate+","+followerRate) {
		t.Errorf("The advice removes more than the warning names: %s", text)
	}
	for id, want := range map[int32]map[string]string{
		1: {leaderRate: ownRate(30 * mega), followerRate: ownRate(40 * mega)}, 2: {followerRate: ownRate(20 * mega)},
	} {
		b.keeps(id, want)
	}
	b.clean([]string{topic})
}

// A "*" does not change, and entries of other tools stay, even if they are added during the
// reassignment.
func TestEntriesOfOtherToolsStay(t *testing.T) {
	b := newBench(t)
	starred, shared := b.topic([]int32{1}), testbed.UniqueName(t)
	b.create([][]int32{{1}, {1}, {1}}, shared)
	b.set(starred, map[string]string{leaderList: "*"})
	b.set(shared, map[string]string{leaderList: "2:9"})
	th := throttle.New(b.client(), 10*mega)
	moves := []throttle.Move{move(starred, 0, []int32{1}, []int32{2}), move(shared, 0, []int32{1}, []int32{2}), move(shared, 1, []int32{1}, []int32{3})}
	b.quiet(b.covered(th.Set(t.Context(), moves)))
	if got, want := b.lists(starred), (map[string]string{leaderList: "*", followerList: "0:2"}); !maps.Equal(got, want) {
		t.Errorf("The lists are %v, want %v", got, want)
	}
	if got, want := b.lists(shared), (map[string]string{leaderList: "2:9,0:1,1:1", followerList: "0:2,1:3"}); !maps.Equal(got, want) {
		t.Errorf("The lists are %v, want %v", got, want)
	}
	// The topic has another reassignment in progress. The entries of the ended one are removed at once.
	b.quiet(th.Release(t.Context(), moves[2:]))
	b.set(shared, map[string]string{followerList: "0:2,1:3,2:8"}) // another tool adds one
	next := move(shared, 2, []int32{1}, []int32{4})
	b.quiet(b.covered(th.Set(t.Context(), []throttle.Move{next})))
	if got, want := b.lists(shared)[followerList], "1:3,2:8,2:4"; got != want {
		t.Errorf("The followers are %q, want %q", got, want)
	}
	b.quiet(th.Release(t.Context(), nil))
	// When a reassignment has ended, nothing needs the entries of its partition, including those of
	// other tools.
	if got, want := b.lists(starred), (map[string]string{leaderList: "*"}); !maps.Equal(got, want) {
		t.Errorf("Left are %v, want %v", got, want)
	}
	b.clean([]string{shared}, 1, 2, 3, 4)
}

// Set returns when brokers show the throttle, and Release when they no longer show it. This works
// with brokers that show a write half a second late, and with ZooKeeper.
func TestThrottleOnOlderVersionsOfKafka(t *testing.T) {
	for name, o := range map[string]testbed.Options{
		"3.9 with ZooKeeper": {Version: "3.9.2", Mode: testbed.ZooKeeper, Brokers: 2},
		"4.0":                {Version: "4.0.0", Brokers: 2},
	} {
		t.Run(name, func(t *testing.T) {
			b := benchOf(t, testbed.Own(t, o))
			topic := b.topic([]int32{1})
			m := move(topic, 0, []int32{1}, []int32{2})
			th := throttle.New(b.client(), 10*mega)
			b.setRates(1, map[string]string{leaderRate: "7000000"})
			warnings := b.covered(th.Set(t.Context(), []throttle.Move{m}))
			mentions(t, warnings, "Broker 1", "7.0 MB/s", "already has")
			b.throttled(10*mega, 2)
			b.reassign(m)
			b.ended(m)
			b.quiet(th.Release(t.Context(), nil))
			b.clean([]string{topic}, 2)
			b.keeps(1, map[string]string{leaderRate: ownRate(7 * mega)})
		})
	}
}
