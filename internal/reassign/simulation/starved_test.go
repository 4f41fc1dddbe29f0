// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// onFourBrokers runs a test on a healthy cluster without topics. No invariant may be violated.
func onFourBrokers(t *testing.T, test func(*testing.T, *cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		d := dice{rand.New(rand.NewPCG(1, 0))}
		c := emptyCluster(d)
		c.lag = 0
		for id := range int32(4) {
			c.brokers = append(c.brokers, newBroker(d, id))
		}

		test(t, c)
		time.Sleep(time.Minute) // the executor's goroutines end
		if len(c.violations) > 0 {
			t.Error(c.violations)
		}
	})
}

func (c *cluster) addBusyPartition(topic string, size, written int64, replicas ...int32) {
	p := c.addPartition(topic, int32(len(c.topics[topic])), replicas, size)
	p.written, p.rests = written, false
}

// applyThrottled runs the jobs of resources together, and returns their errors.
func (c *cluster) applyThrottled(t *testing.T, rate int64, limit int, resources ...*resource) (all error) {
	settings := reassign.Settings{ThrottleBytesPerSecond: rate, MaxMovesPerBroker: limit, StallTimeout: 2 * time.Minute}
	c.change(func() { c.apply = &apply{settings: settings, began: time.Now(), wanted: map[*partition][]int32{}} })
	defer c.change(func() { c.apply.ended = true })

	jobs := make([]reassign.Job, len(resources))
	for i, r := range resources {
		jobs[i], _ = c.job(r)
	}
	for i, started := range reassign.New(c, settings).Start(t.Context(), jobs...) {
		outcome, err := started.Wait()
		if all, resources[i].noted = errors.Join(all, err), outcome.Throttle; len(outcome.Rejected) > 0 {
			all = errors.Join(all, outcome.Rejected)
		}
	}
	return all
}

// The small partitions move first. Together they get more than the rate, and five of them do not.
func TestEndedMovesLeaveTheRateToTheOthers(t *testing.T) {
	onFourBrokers(t, func(t *testing.T, c *cluster) {
		var resources []*resource
		for i := range 20 {
			r := &resource{topic: fmt.Sprint("topic-", i), wanted: [][]int32{{0, 2}, {0, 2}}}
			c.addBusyPartition(r.topic, 0, 60_000, 0, 1)
			c.addBusyPartition(r.topic, 40*mib, 4_000, 0, 1)
			resources = append(resources, r)
		}

		if err := c.applyThrottled(t, 1_000_000, 5, resources...); err != nil {
			t.Error(err)
		}
		c.checkNoThrottle()
	})
}

var advisedRate = regexp.MustCompile(`^[^.]*the throttle starves the copy.* Raise throttle_bytes_per_second to (\d+)`)

// A partition goes from [0, 1, 2] to [0, 1, 3] under 1 MB/s. Another topic is on [0, 3].
func TestStarvedCopyEndsWithTheAdvisedRate(t *testing.T) {
	for name, tt := range map[string]struct {
		written, other int64
		list, says     string
	}{
		"followers in sync take it all": {written: 700_000, says: "broker 0 needs 2.0 MiB per second just to send"},
		"they leave too little":         {written: 400_000, says: "broker 0 needs 1.1 MiB per second just to send"},
		"a topic that is not listed":    {written: 700_000, other: 3 * mib, says: "broker 0 needs 2.0 MiB per second just to send"},
		"a listed leader":               {other: 3 * mib, list: leaderList, says: "broker 0 needs 3.0 MiB per second just to send"},
		"a listed follower":             {other: 3 * mib, list: followerList, says: "broker 3 needs 3.0 MiB per second just to receive"},
	} {
		onFourBrokers(t, func(t *testing.T, c *cluster) {
			c.addBusyPartition("orders", 50*mib, tt.written, 0, 1, 2)
			c.addBusyPartition("other", 0, tt.other, 0, 3)
			if tt.list != "" {
				c.alter(kafkaapi.Alteration{Entity: kafkaapi.Topic("other"), Set: map[string]string{tt.list: "*"}})
			}
			r := &resource{topic: "orders", wanted: [][]int32{{0, 1, 3}}}

			said := fmt.Sprint(c.applyThrottled(t, 1_000_000, 5, r))
			advice := advisedRate.FindStringSubmatch(said)
			if advice == nil || !strings.Contains(said, tt.says) {
				t.Fatalf("%s: %s", name, said)
			}

			rate, _ := strconv.ParseInt(advice[1], 10, 64)
			if err := c.applyThrottled(t, rate, 5, r); err != nil || !slices.Equal(c.partitions[0].replicas, r.wanted[0]) {
				t.Errorf("%s: with %d, %s: %v", name, rate, c.partitions[0], err)
			}
		})
	}
}

func TestStarvedCopyKeepsItsSlot(t *testing.T) {
	onFourBrokers(t, func(t *testing.T, c *cluster) {
		c.addBusyPartition("first", mib, 700_000, 0, 1, 2)
		c.addBusyPartition("second", 50*mib, 0, 0, 1, 2)
		wanted := [][]int32{{0, 1, 3}}

		err := c.applyThrottled(t, 1_000_000, 1, &resource{topic: "first", wanted: wanted}, &resource{topic: "second", wanted: wanted})
		if c.counts["submissions"] != 1 || !strings.Contains(fmt.Sprint(err), "has reached max_moves_per_broker") ||
			!strings.Contains(fmt.Sprint(err), "Nothing was submitted for the waiting partitions") {
			t.Errorf("%d submissions: %v", c.counts["submissions"], err)
		}
	})
}

func TestStallBlamesOnlyTheRateThatIsTooLow(t *testing.T) {
	for says, cause := range map[string]func(*cluster){
		"nothing arrives": func(c *cluster) { c.hold(c.brokers[3], c.now.Add(2*time.Second), c.now.Add(time.Hour)) },
		"This apply has not set that rate": func(c *cluster) {
			c.alter(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(0), Set: map[string]string{leaderRate: "200000"}})
		},
	} {
		onFourBrokers(t, func(t *testing.T, c *cluster) {
			c.addBusyPartition("orders", 50*mib, 200_000, 0, 1, 2)
			cause(c)

			err := c.applyThrottled(t, 1_000_000, 5, &resource{topic: "orders", wanted: [][]int32{{0, 1, 3}}})
			if !strings.Contains(fmt.Sprint(err), says) {
				t.Errorf("%v, want %q", err, says)
			}
		})
	}
}

// The second apply does not wait for the running move either, but it waits for another topic.
func TestEndedMoveOfAnEarlierApplyLeavesTheRateToTheOthers(t *testing.T) {
	onFourBrokers(t, func(_ *testing.T, c *cluster) {
		c.addPartition("short", 0, []int32{0}, 10*mib)
		c.addPartition("long", 0, []int32{0}, 100*mib)
		resources := []*resource{{topic: "short", wanted: [][]int32{{1}}}, {topic: "long", wanted: [][]int32{{1}}}}
		a := apply{settings: reassign.Settings{ThrottleBytesPerSecond: mib, MaxMovesPerBroker: 2}, detached: map[string]bool{"short": true}}

		c.run(new(a), resources[:1])
		c.checkEnd(resources, c.run(new(a), resources), true)
	})
}
