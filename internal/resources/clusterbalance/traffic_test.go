// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// load is a topic with one replica on a broker. Its weight is the share of each partition in the records of the last day.
type load struct {
	partitions, broker int32
	weight             int
}

// withHistory creates topics that nobody writes to now. Large ones were idle for a day, and the busiest of the small
// ones are on broker 1. Broker 3 has none.
func (h harness) withHistory() map[string]load {
	loads := map[string]load{"idle-1": {6, 1, 0}, "idle-2": {6, 2, 0}, "hot": {6, 1, 8}, "warm": {6, 1, 2}, "cold": {6, 2, 1}}
	for i := range 6 {
		loads[fmt.Sprint("single-", i)] = load{1, 1, 1 + 3*i}
	}

	for name, l := range loads {
		old := testbed.Records{Count: 100, Bytes: 1000, Age: 48 * time.Hour}
		if l.weight == 0 {
			old.Count = 1200
		}
		h.Cluster.CreateTopicOn(h.t, h.prefix+name, slices.Repeat([][]int32{{l.broker}}, int(l.partitions))...)
		h.Cluster.ProduceRecords(h.t, h.prefix+name, l.partitions, old, testbed.Records{Count: l.weight, Bytes: 1000, Age: 9 * time.Hour})
	}
	return loads
}

func TestBalanceEvensOutTheTrafficOfTheLastDay(t *testing.T) {
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	loads := h.withHistory()

	// A new leader rejects lookups until its high watermark has caught up, as right after another apply.
	var lookups atomic.Int32
	stop := h.onLookup(func() testbed.Verdict {
		if lookups.Add(1) > 8 { // each of two brokers gets at most four in one reading
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) { testbed.SetCode(r, 2, kerr.OffsetNotAvailable.Code, "") })
	})
	r := h.Create(typeName, values{})
	stop()
	h.expectNoChanges(r, values{})

	in, total, lists := counts{}, 0, h.spread().Lists
	for name, l := range loads {
		for p := range l.partitions {
			in[lists[fmt.Sprintf("%s%s-%d", h.prefix, name, p)][0]] += l.weight
			total += l.weight
		}
	}
	for id := range int32(3) {
		if off := math.Abs(3*float64(in[id+1])/float64(total) - 1); off > 0.1 {
			t.Errorf("Broker %d is %.0f %% from the mean: %v", id+1, 100*off, in)
		}
	}

	t.Log("Traffic alone starts no balance, and a plan does not read it.")
	h.Cluster.ProduceRecords(t, h.prefix+"cold", 1, testbed.Records{Count: 50, Bytes: 1000})
	h.Requests.Reset()
	h.expectNoChanges(r, values{})
	if n := h.Requests.Count(kmsg.ListOffsets.Int16()); n > 0 {
		t.Errorf("The plan sent %d ListOffsets", n)
	}
}

func TestBalanceGoesOnWithoutRates(t *testing.T) {
	testbed.Slow(t, "the apply waits ten seconds for the rates")
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))
	h.withHistory()

	defer h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == kmsg.ListOffsets.Int16() && q.Broker == 2 {
			return testbed.NoAnswer()
		}
		return testbed.Forward()
	})()
	h.expectNoChanges(h.Create(typeName, values{}), values{})
}
