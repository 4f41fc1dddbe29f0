// SPDX-License-Identifier: MPL-2.0

package throttle_test

import (
	"context"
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

// untiered is a cluster without limited topics.
type untiered struct{ *kafkaapi.Leaders }

func (untiered) LimitedReplicas(context.Context, []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	return nil
}

func executor(client *kafkaapi.Client, bytesPerSecond int64) *reassign.Executor {
	return reassign.New(untiered{client.NewLeaders(0)}, reassign.Settings{ThrottleBytesPerSecond: bytesPerSecond})
}

// Brokers copy no faster than the throttle, and nothing is left afterwards. A busy machine only slows the copy, so the
// test has no lower limit for the rate.
func TestBrokersCopyAtTheThrottle(t *testing.T) {
	b := newBench(t)
	const limit, bytes = 10 * mega, 100 * mega
	topic := b.topic([]int32{1}, []int32{2})
	b.cluster.Produce(t, topic, 2, bytes)

	start := time.Now()
	b.run(executor(b.client(), limit), topic, move(topic, 0, []int32{1}, []int32{3}), move(topic, 1, []int32{2}, []int32{4}))

	// Kafka allows a burst at the start.
	rate := bytes / time.Since(start).Seconds()
	t.Logf("Each broker copied %.2f MB/s", rate/mega)
	if rate > 1.5*limit {
		t.Errorf("The brokers copied at %.2f of the throttle", rate/limit)
	}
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
