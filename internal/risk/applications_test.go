// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestConnectOutage(t *testing.T) {
	for _, c := range []struct{ topic, policy, workers, want string }{
		{"connect-offsets", "delete", "workers", "outage:connect-offsets"},
		{"docker-connect-status", "compact,delete", "workers", "outage:docker-connect-status"},
		{"etl-configs", "delete", "etl", "outage:etl-configs"},
		{"connect-offsets", "delete", "", "note"},
		{"order-status", "delete", "workers", "note"},
		{"order-status", "delete", "", ""},
		{"connect-orders", "delete", "connect", ""},
		{"connect-offsets", "compact", "workers", ""},
	} {
		var got string
		change, _ := setting(Values{cleanupPolicy: "compact"}, "cleanup.policy="+c.policy)
		if MayBeOfConnect(c.topic) && change.EndsPureCompaction() {
			got = verdicts(ConnectOutage(c.topic, change, strings.Fields(c.workers)))
		}
		if got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestHiddenGroupsAreADoubtAboutStreams(t *testing.T) {
	findings := Users{NotRead: Reason{Text: "no permission."}}.Growth("t")
	if verdicts(findings) != "outage:t?" || !strings.HasSuffix(findings[0].Detail, `uses topic "t": no permission.`) {
		t.Errorf("%v", findings)
	}
}

func TestQuotasBelowTheTraffic(t *testing.T) {
	// Half of the records came in the last 100 seconds.
	partition := func(leader int32, bytesPerSecond int64) PartitionWrites {
		return PartitionWrites{
			Leader: leader, End: 20, Bytes: 200 * bytesPerSecond, FirstRecent: stampAt(10, -100*time.Second), Newest: stampAt(19, 0),
		}
	}
	// Broker 1 gets 200 kB/s, and broker 2 gets 150 kB/s.
	writer := Writers{Topics: map[string][]string{"shop": {"a", "b", "idle"}}, Writes: map[string]Writes{
		"a":    {At: planTime, Partitions: []PartitionWrites{partition(1, 100_000), partition(2, 150_000)}},
		"b":    {At: planTime, Partitions: []PartitionWrites{partition(1, 100_000)}},
		"idle": {At: planTime, Partitions: []PartitionWrites{{Leader: 1, End: 9, Bytes: 1e9, Newest: stampAt(8, -2*time.Hour)}}},
	}}

	for _, c := range []struct {
		key       string
		was, will float64
		writers   Writers
		says      string
	}{
		{ProducerRate, 1e6, 190_000, writer, `broker 1 got about 195 KiB/s for the topics "a", "b"`},
		{ProducerRate, 0, 10_000, writer, "below the recent traffic"},
		{ProducerRate, 1e9, 250_000, writer, ""},
		{ProducerRate, 5000, 10_000, writer, ""},
		{ProducerRate, 1e6, 10_000, Writers{}, "Much lower quota"},
		{ProducerRate, 1e6, 100_000, Writers{}, ""},
		{ProducerRate, 0, 1e6, Writers{Recompressed: []string{"a"}}, "stored sizes do not show"},
		{ProducerRate, 0, 1e6, Writers{NotRead: Reason{Text: "no permission."}}, "did not check"},
		{ProducerRate, 0, 1e6, Writers{Writes: map[string]Writes{"a": {SizesNotRead: Reason{Text: "no sizes."}}}}, "no sizes."},
		{ProducerRate, 1e6, 0, writer, ""},
		{consumerRate, 1e6, 10_000, writer, "Much lower quota"},
	} {
		change := QuotaChange{Entity: "e", Was: map[string]float64{c.key: c.was}, Will: map[string]float64{c.key: c.will}}
		if got := change.TrafficFindings(c.writers); (len(got) == 0) != (c.says == "") || !strings.Contains(fmt.Sprint(got), c.says) {
			t.Errorf("%s from %v to %v: %v, want %q", c.key, c.was, c.will, got, c.says)
		}
	}
}

func TestMuchLowerQuotaShowsBothRates(t *testing.T) {
	change := QuotaChange{Was: map[string]float64{consumerRate: 1 << 20}, Will: map[string]float64{consumerRate: 1 << 10}}
	if got := change.TrafficFindings(Writers{}); len(got) != 1 || !strings.Contains(got[0].Detail, "1.0 MiB/s -> 1.0 KiB/s") {
		t.Errorf("got %v", got)
	}
}

func TestOnlyAKnownPolicyEndsPureCompaction(t *testing.T) {
	for policies, want := range map[[2]string]bool{
		{"compact", "compact,delete"}: true, {"compact", Unknown}: false, {"delete", "compact,delete"}: false, {"compact", "compact"}: false,
	} {
		change := ConfigChange{Was: Values{cleanupPolicy: policies[0]}, Will: Values{cleanupPolicy: policies[1]}}
		if got := change.EndsPureCompaction(); got != want {
			t.Errorf("%q: %t", policies, got)
		}
	}
}
