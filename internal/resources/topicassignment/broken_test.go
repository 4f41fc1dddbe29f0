// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func same(got, want []int32) error {
	if !slices.Equal(got, want) {
		return fmt.Errorf("%v, want %v", got, want)
	}
	return nil
}

// killed kills a broker and returns a function that restarts it. The broker also restarts when the
// test ends.
func (b bench) killed(id int) (restart func()) {
	b.t.Helper()
	if err := b.cluster.Kill(b.t.Context(), id); err != nil {
		b.t.Fatalf("Kill broker %d: %v", id, err)
	}
	down := true
	restart = func() {
		if !down {
			return
		}
		down = false
		if err := b.cluster.Restart(context.Background(), id); err != nil {
			b.t.Errorf("Restart broker %d: %v", id, err)
		}
	}
	b.t.Cleanup(restart)
	return restart
}

// If the destination of a reassignment or its only source is killed, the apply ends after
// stall_timeout and names the broker. on_interruption decides on the reassignments in progress. When the broker
// is back, the next apply finishes the work.
func TestApplyEndsIfABrokerOfAReassignmentIsDown(t *testing.T) {
	testbed.Slow(t, "it kills a broker")
	b := newBench(t)
	b.reassignment(values{"stall_timeout": "12s"})
	for name, c := range map[string]struct {
		replicas, want lists
		kill           int
		says           string
	}{
		"destination": {lists{{1, 2}}, lists{{1, 5}}, 5, "broker 5 is down and its replica is not in sync"},
		"source":      {lists{{5}}, lists{{4}}, 5, "there is no live replica to copy from; the replicas are on brokers [5]"},
	} {
		t.Run(name, func(t *testing.T) {
			b := b
			b.t, b.tf = t, b.tf.For(t)
			topic := b.held(c.replicas)
			r := b.imported(topic)
			config := explicit(topic, c.want).With("skip_checks", []string{"rack_spread", "min_insync_replicas"})
			p := b.tf.Plan(r, config)
			done := b.background(p)
			b.inFlight(topic, 0)
			restart := b.killed(c.kill)
			mentions(t, (<-done).One(t), topic, "has stalled", "Partitions [0]: ", c.says, "continue in Kafka", "next apply")
			b.inFlight(topic, 0)
			restart()
			b.release(topic)
			b.cluster.WaitInSync(t, int(c.want[0][len(c.want[0])-1])) // a broker that has just started shows the end late
			b.tf.Apply(r, config)
			b.has(topic, c.want)
			inState(t, r, c.want, false)
		})
	}
}

// Broker 2 keeps its replica and is down for longer than stall_timeout. The copy continues without
// it, and so does the apply.
func TestApplyWaitsForABrokerThatKeepsItsReplica(t *testing.T) {
	testbed.Slow(t, "it kills a broker")
	const outage, rate = 20 * time.Second, 300_000
	b := newBench(t)
	b.reassignment(values{"stall_timeout": (outage * 3 / 5).String(), "throttle_bytes_per_second": rate})
	b.unlimited()
	topic := b.topic(lists{{1, 2, 5}})
	b.cluster.Produce(t, topic, 1, rate*int64((outage+15*time.Second).Seconds()))
	r := b.imported(topic)
	want := lists{{1, 2, 3}}
	done := b.background(b.tf.Plan(r, explicit(topic, want)))
	b.inFlight(topic, 0)
	restart := b.killed(2)
	select {
	case early := <-done:
		t.Fatalf("The apply ended while broker 2 was down:\n%s", early)
	case <-time.After(outage):
	}
	b.inFlight(topic, 0)
	restart()
	(<-done).NoErrors(t) // a busy machine may start broker 2 too late to remove its throttle; then there is a warning
	b.has(topic, want)
	inState(t, r, want, false)
}

// If the only source is down, a cancellation would leave the partition without a leader, so its
// reassignment continues.
func TestReassignmentWithoutSourceIsNotCancelled(t *testing.T) {
	testbed.Slow(t, "it kills a broker")
	b := newBench(t)
	b.reassignment(values{"stall_timeout": "12s"})
	topic := b.held(lists{{5}, {1}})
	r := b.imported(topic)
	want := lists{{4}, {4}}
	done := b.background(b.tf.Plan(r, explicit(topic, want).With("on_interruption", "cancel")))
	b.inFlight(topic, 0, 1)
	restart := b.killed(5)
	mentions(t, (<-done).One(t), "Partitions [0] are still being moved and continue in Kafka", "The reassignment of partition 0 could not be cancelled: none of its former replicas [5] is alive", "The reassignments of partitions [1] were cancelled")
	b.inFlight(topic, 0)
	inState(t, r, lists{{4}, {1}}, true)
	restart()
	b.release(topic)
	b.cluster.WaitInSync(t, 4) // a broker that has just started shows the end late
	b.tf.Apply(r, explicit(topic, want))
	b.has(topic, want)
}

// An apply that contradicts an earlier one cancels its reassignments first. It does not if only a
// new replica has all data by now: with unclean leader election Kafka would accept the cancellation
// and delete this replica.
func TestCancellationNeverDeletesTheLastGoodReplica(t *testing.T) {
	testbed.Slow(t, "it kills a broker")
	b := newBench(t)
	topic := b.topic(lists{{5}})
	for range 4 { // Kafka copies a megabyte every ten seconds even with a lower throttle
		b.fillPartition(topic, 0)
	}
	b.hold(topic)
	alter := func(changes ...kadm.AlterConfig) {
		if _, err := b.admin.AlterTopicConfigs(t.Context(), changes, topic); err != nil {
			t.Fatal(err)
		}
	}
	unclean, onlyBroker4 := "true", "0:4"
	alter(kadm.AlterConfig{Name: "unclean.leader.election.enable", Value: &unclean})
	r := b.imported(topic)
	b.tf.Apply(r, explicit(topic, lists{{3, 4}}).With("wait_for_completion", false))
	b.inFlight(topic, 0)
	alter(kadm.AlterConfig{Op: kadm.DeleteConfig, Name: "leader.replication.throttled.replicas"}, kadm.AlterConfig{Name: "follower.replication.throttled.replicas", Value: &onlyBroker4})
	b.waitFor("broker 3 to be in sync", func() error {
		if inSync := b.describe(topic).Partitions[0].ISR; !containsID(inSync, 3) {
			return fmt.Errorf("%v are", inSync)
		}
		return nil
	})
	restart := b.killed(5)
	b.waitFor("broker 3 to lead", func() error { return same([]int32{b.describe(topic).Partitions[0].Leader}, []int32{3}) })
	b.rec.Reset()
	elsewhere := explicit(topic, lists{{2, 1}})
	mentions(t, b.tf.Plan(r, elsewhere).Diagnostics.One(t), topic, "broker 5 is down", "unhealthy_replica")
	elsewhere = elsewhere.With("skip_checks", []string{"unhealthy_replica"})
	mentions(t, b.tf.ApplyPlan(b.tf.Plan(r, elsewhere)).One(t), topic, "could not be cancelled", "none of its former replicas [5] is alive")
	b.sends(nil)
	b.inFlight(topic, 0)
	restart()
	b.release(topic)
	b.has(topic, lists{{3, 4}})
	b.tf.Apply(r, explicit(topic, lists{{2, 1}}))
	b.has(topic, lists{{2, 1}})
}

// The active controller is killed during a reassignment, and the apply continues.
func TestApplyContinuesWithANewController(t *testing.T) {
	testbed.Slow(t, "it kills a broker")
	b := newBench(t)
	controller := b.activeController()
	var others []int32
	for id := int32(1); id <= 5; id++ {
		if id != controller {
			others = append(others, id)
		}
	}
	topic := b.held(lists{{others[0], others[1]}})
	r := b.imported(topic)
	want := lists{{others[0], others[2]}}
	done := b.background(b.tf.Plan(r, explicit(topic, want).With("skip_checks", []string{"rack_spread"})))
	b.inFlight(topic, 0)
	b.killed(int(controller))
	b.waitFor("another controller", func() error {
		if b.activeController() == controller {
			return fmt.Errorf("it is still broker %d", controller)
		}
		return nil
	})
	b.release(topic)
	(<-done).NoErrors(t)
	b.has(topic, want)
	inState(t, r, want, false)
}

// activeController returns the leader of the metadata quorum, 0 if there is none.
func (b bench) activeController() int32 {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), 10*time.Second)
	defer cancel()
	controller, err := b.cluster.ActiveController(ctx)
	if err != nil {
		return 0
	}
	return int32(controller)
}

// Producers write faster than the throttle lets a new replica copy. The error says so and has both
// numbers. With the rate that it advises, the copy ends.
func TestErrorExplainsAThrottleBelowTheProduceRate(t *testing.T) {
	testbed.Slow(t, "it waits until a reassignment stalls")
	b := newBench(t)
	b.reassignment(values{"stall_timeout": "20s", "throttle_bytes_per_second": 70_000})
	b.unlimited()
	topic := b.topic(lists{{1, 2}})
	b.fill(topic, 1)
	ctx, stop := context.WithCancel(t.Context())
	produced := make(chan error, 1)
	go func() { produced <- b.produceSlowly(ctx, topic) }()
	defer func() {
		stop()
		if err := <-produced; err != nil {
			t.Error(err)
		}
	}()
	r := b.imported(topic)
	config := explicit(topic, lists{{1, 3}}).With("on_interruption", "cancel")
	p := b.tf.Plan(r, config)
	p.Diagnostics.NoErrors(t)
	if p.Action != acctest.Update {
		t.Fatalf("The plan is a %s", p.Action)
	}
	e := b.tf.ApplyPlan(p).One(t)
	mentions(t, e, topic, "has stalled", "per second are copied, but producers write", "The throttle is 68 KiB per second", "Raise throttle_bytes_per_second", "were cancelled")
	t.Log(e.Detail)
	b.at(topic, lists{{1, 2}})
	b.untouched()

	rate := 0
	_, advice, _ := strings.Cut(e.Detail, "Raise throttle_bytes_per_second to ")
	if _, err := fmt.Sscan(advice, &rate); err != nil {
		t.Fatalf("No rate is advised: %v", err)
	}
	b.reassignment(values{"stall_timeout": "2m", "throttle_bytes_per_second": rate})
	b.tf.Apply(r, config)
	b.has(topic, lists{{1, 3}})
	b.untouched()
}

// produceSlowly writes half a megabyte per second to partition 0 until the context ends.
func (b bench) produceSlowly(ctx context.Context, topic string) error {
	client, err := b.cluster.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		return err
	}
	defer client.Close()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: 0, Value: make([]byte, 50_000)}).FirstErr(); err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}
