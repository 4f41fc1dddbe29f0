// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// run lets an executor move one topic with a throttle.
func (b bench) run(e *reassign.Executor, topic string, moves ...throttle.Move) {
	b.t.Helper()
	outcome, err := e.Run(b.t.Context(), reassign.Job{Topic: topic, Moves: moves})
	if err != nil || len(outcome.Done) != len(moves) || outcome.Throttle != nil {
		b.t.Errorf("Moving %q: %+v, %v", topic, outcome, err)
	}
	b.quiet(outcome.Warnings)
}

func executor(client *kafkaapi.Client, bytesPerSecond int64) *reassign.Executor {
	return reassign.New(client, reassign.Settings{ThrottleBytesPerSecond: bytesPerSecond})
}

// Under a throttle of 10 MB/s each broker copies at 0.5 to 1.3 of that after the first 2 s, in and
// out, and nothing is left afterwards. 100 MB into each of two brokers, each from another one.
func TestBrokersCopyAtTheThrottle(t *testing.T) {
	b := newBench(t)
	const limit, bytes = 10 * mega, 100 * mega
	topic := b.topic([]int32{1}, []int32{2})
	b.cluster.Produce(t, topic, 2, bytes)
	moves := []throttle.Move{move(topic, 0, []int32{1}, []int32{3}), move(topic, 1, []int32{2}, []int32{4})}
	done := make(chan struct{})
	go func() {
		defer close(done)
		b.run(executor(b.client(), limit), topic, moves...)
	}()
	b.waitFor("the copies to begin", func() error {
		if b.size(3, topic, 0) == 0 || b.size(4, topic, 1) == 0 {
			return fmt.Errorf("nothing is copied")
		}
		return nil
	})
	b.throttled(limit, 1, 2, 3, 4)
	time.Sleep(2 * time.Second) // Kafka allows a burst at the start
	var sizes [2]int64
	measure := func() (now time.Time, all [2]int64) {
		return time.Now(), [2]int64{b.size(3, topic, 0), b.size(4, topic, 1)}
	}
	from, before := measure()
	time.Sleep(5 * time.Second)
	until, after := measure()
	for i := range sizes {
		rate := float64(after[i]-before[i]) / until.Sub(from).Seconds()
		t.Logf("Broker %d copied %.2f MB/s", 3+i, rate/mega)
		if rate < 0.5*limit || rate > 1.3*limit {
			t.Errorf("Broker %d copied at %.2f of the throttle", 3+i, rate/limit)
		}
	}
	<-done
	b.clean([]string{topic}, 1, 2, 3, 4)
	b.toolsShowNothing()
}

// Throttling T topics on B brokers takes B + T/100 requests.
func TestThrottlingManyTopicsTakesFewRequests(t *testing.T) {
	// As the only parallel test, it runs last. With ZooKeeper, its writes would delay those of all later tests.
	t.Parallel()
	b := newBench(t)
	prefix := testbed.UniqueName(t)
	var names []string
	var moves []throttle.Move
	for i := range 250 {
		name := fmt.Sprintf("%s-%d", prefix, i)
		names = append(names, name)
		moves = append(moves, move(name, 0, []int32{1}, []int32{2 + int32(i%3)}))
	}
	b.create([][]int32{{1}}, names...)
	rec := testbed.Record(t, b.cluster)
	client := b.client(rec.BootstrapServers()...)
	_, err := client.Cluster(t.Context())
	b.must(err)
	th := throttle.New(client, 10*mega)
	start := time.Now()
	b.quiet(b.covered(th.Set(t.Context(), moves)))
	t.Logf("%d topics on %d brokers: %d writes, %d describes, %v", len(names), brokerCount, rec.Count(keyIncremental), rec.Count(32), time.Since(start))
	if got := rec.Count(keyIncremental); got > brokerCount+3 {
		t.Errorf("%d writes:\n%s", got, rec)
	}
	b.throttled(10*mega, 1, 2, 3, 4)
	rec.Reset()
	b.quiet(b.covered(th.Set(t.Context(), moves)))
	if got := rec.Count(keyIncremental); got != 0 {
		t.Errorf("%d writes, although the throttle is already set", got)
	}
	rec.Reset()
	b.quiet(th.Release(t.Context(), moves))
	if got := len(rec.Requests()); got != 0 {
		t.Errorf("%d requests, although the whole throttle is still needed:\n%s", got, rec)
	}
	b.quiet(th.Release(t.Context(), nil))
	t.Logf("removed with %d writes, %d describes", rec.Count(keyIncremental), rec.Count(32))
	if got := rec.Count(keyIncremental); got > brokerCount+3 {
		t.Errorf("%d writes to remove the throttle:\n%s", got, rec)
	}
	b.clean(names, 1, 2, 3, 4)
}
