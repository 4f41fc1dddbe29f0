// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// throttled are settings with a throttle of 7 bytes per second.
func throttled(movesPerBroker int) Settings {
	return Settings{MaxMovesPerBroker: movesPerBroker, ThrottleBytesPerSecond: 7}
}

// leftOnBroker9 is a rate that an earlier apply left on broker 9, where it is set.
func leftOnBroker9(kafka *scripted) throttle.Rates {
	kafka.change(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(9), Set: map[string]string{"follower.replication.throttled.rate": "1"}})
	return throttle.Rates{9: {0, 1}}
}

// isClean fails the test if some throttle is still set.
func isClean(t *testing.T, kafka *scripted) {
	t.Helper()
	if left := kafka.throttled(); left != "" {
		t.Errorf("Still throttled: %s", left)
	}
}

// assignmentsOf joins topics with one partition each to a topic with several partitions.
func assignmentsOf(each ...kafkaapi.TopicState) kafkaapi.TopicState {
	all := each[0]
	all.Partitions, all.Moving = nil, map[int32]kafkaapi.Reassignment{}
	for p, state := range each {
		partition := state.Partitions[0]
		partition.Partition = int32(p)
		all.Partitions = append(all.Partitions, partition)
		if move, moving := state.Moving[0]; moving {
			all.Moving[int32(p)] = move
		}
	}
	return all
}

func twice() []Move {
	return []Move{{Partition: 0, From: []int32{1, 2}, To: []int32{1, 3}}, {Partition: 1, From: []int32{1, 2}, To: []int32{1, 3}}}
}

// Many topics have the same warning about a broker. It is given once in an apply, even if a job has
// nothing to move.
func TestWarningAboutABrokerIsGivenOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 3)})}
		for _, id := range []int32{1, 2} {
			kafka.change(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(id), Set: map[string]string{"follower.replication.throttled.rate": "50"}})
		}
		for topic, left := range map[string]string{"first": "0:1", "second": "0:1,0:2"} {
			kafka.change(kafkaapi.Alteration{Entity: kafkaapi.Topic(topic), Set: map[string]string{"follower.replication.throttled.replicas": left}})
		}
		e := New(kafka, Settings{})
		for _, c := range []struct{ topic, says string }{{"first", "Broker 1 has a"}, {"second", "Broker 2 has a"}} {
			o, err := e.Run(t.Context(), Job{Topic: c.topic})
			if err != nil || len(o.Warnings) != 1 || !strings.Contains(o.Warnings[0], c.says) {
				t.Errorf("%v, warnings %q, want %q", err, o.Warnings, c.says)
			}
		}
		idle(t, e)
	})
}

// The throttle is set before a partition is submitted, and removed when no other one needs it.
func TestThrottleIsSetBeforeTheReassignmentAndRemovedAfterIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{
			1: assignmentsOf(rest(1, 2), rest(1, 2)), 2: assignmentsOf(flight(), rest(1, 2)), 5: assignmentsOf(rest(1, 3), rest(1, 2)),
			7: assignmentsOf(rest(1, 3), flight()), 10: assignmentsOf(rest(1, 3), rest(1, 3)),
		})}
		var atSubmit []string
		kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
			atSubmit = append(atSubmit, kafka.throttled())
			return nil
		}
		left := leftOnBroker9(kafka)
		e := New(kafka, throttled(1))
		o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: twice(), Throttle: left})
		if want := []string{"1 7, 2 7, 3 7, 9 1, orders 0:3", "1 7, 2 7, 3 7, orders 0:3,1:3"}; err != nil || !slices.Equal(atSubmit, want) {
			t.Errorf("%v\n%q\nwant %q", err, atSubmit, want)
		}
		for id := int32(1); id <= 3; id++ {
			if n := kafka.writes[kafkaapi.BrokerEntity(id)]; n != 2 {
				t.Errorf("%d writes to broker %d, want one to set and one to remove its rates", n, id)
			}
		}
		if len(o.Warnings) > 0 || o.Throttle != nil {
			t.Errorf("Warnings %q, throttle %v", o.Warnings, o.Throttle)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}

// A job that is interrupted before its first read still removes the throttle of earlier applies, or
// returns it for the next one.
func TestInterruptedJobRemovesOrReturnsAnEarlierThrottle(t *testing.T) {
	for _, fails := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2)})}
			left := leftOnBroker9(kafka)
			if fails {
				kafka.alter = func(context.Context, kafkaapi.Entity) error { return kafkaapi.ErrBrokerUnavailable }
			}
			e := New(kafka, Settings{})
			ctx, interrupt := context.WithCancel(t.Context())
			interrupt()
			o, err := e.Run(ctx, Job{Topic: "orders", Moves: swap(), Throttle: left})
			if !errors.Is(err, context.Canceled) || (kafka.throttled() != "") != fails || (o.Throttle[9] == [2]int64{0, 1}) != fails {
				t.Errorf("%v, throttled %q, %+v", err, kafka.throttled(), o)
			}
			idle(t, e)
		})
	}
}

// A partition whose throttle cannot be set is not submitted. The others are.
func TestPartitionWithoutItsThrottleIsNotSubmitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: assignmentsOf(rest(1, 2), rest(1, 2)), 2: assignmentsOf(flight(), rest(1, 2)), 5: assignmentsOf(rest(1, 3), rest(1, 2))})}
		kafka.alter = func(_ context.Context, e kafkaapi.Entity) error {
			if e == kafkaapi.BrokerEntity(4) {
				return errors.New("not allowed")
			}
			return nil
		}
		moves := twice()
		moves[1].To = []int32{1, 4}
		o, err := New(kafka, throttled(5)).Run(t.Context(), Job{Topic: "orders", Moves: moves})
		if err != nil || len(kafka.submitted) != 1 || len(kafka.submitted[0]["orders"]) != 1 || !slices.Equal(o.Done, []int32{0}) {
			t.Errorf("%v, submitted %v, %+v", err, kafka.submitted, o)
		}
		if o.Rejected[1] == nil || !strings.Contains(o.Rejected[1].Error(), "not allowed") {
			t.Errorf("Rejected %v", o.Rejected)
		}
	})
}

// An interrupt while the throttle is being set submits nothing, and the throttle is removed within
// seconds.
func TestInterruptWhileThrottlingSubmitsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2)})}
		kafka.alter = func(altering context.Context, e kafkaapi.Entity) error {
			if e == kafkaapi.BrokerEntity(2) && ctx.Err() == nil {
				interrupt()
				<-altering.Done() // a broker that does not respond
			}
			return altering.Err()
		}
		start := time.Now()
		e := New(kafka, throttled(5))
		o, err := e.Run(ctx, Job{Topic: "orders", Moves: swap()})
		if took := time.Since(start); !errors.Is(err, context.Canceled) || took > 6*time.Second || !slices.Equal(o.Waiting, []int32{0}) {
			t.Errorf("%+v, %v after %s", o, err, took)
		}
		if len(kafka.submitted) > 0 || kafka.writes[kafkaapi.Topic("orders")] != 2 {
			t.Errorf("Submitted %v, %v writes", kafka.submitted, kafka.writes)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}

// A reassignment that goes on after its job keeps its throttle and counts for the limit until it is
// done.
func TestReassignmentThatOutlivesItsJobKeepsItsThrottle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 30: rest(1, 3)}), after(map[int]kafkaapi.TopicState{1: rest(1, 2), 31: flight(), 35: rest(1, 3)})
		kafka := &scripted{at: func(topic string, reading int) kafkaapi.TopicState {
			if topic == "first" {
				return first(topic, reading)
			}
			return second(topic, reading)
		}}
		e := New(kafka, throttled(1))
		o, err := e.Run(t.Context(), Job{Topic: "first", Moves: swap(), Detach: true})
		if err != nil || !slices.Equal(o.InFlight, []int32{0}) || o.Throttle[3][1] != 7 {
			t.Fatalf("%+v, %v", o, err)
		}
		kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
			if got, want := kafka.throttled(), "1 7, 2 7, 3 7, first 0:3, second 0:3"; got != want {
				t.Errorf("Throttled are %q, want %q", got, want)
			}
			return nil
		}
		_, err = e.Run(t.Context(), Job{Topic: "second", Moves: swap()})
		if err != nil || kafka.described < 36 {
			t.Errorf("%v after %d readings", err, kafka.described)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}

// A reassignment that was in progress before its job is throttled, and not submitted again.
func TestReassignmentInProgressIsThrottledAndNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: flight(), 9: rest(1, 3)})}
		moves := swap()
		moves[0].InFlight = true
		o, err := New(kafka, throttled(5)).Run(t.Context(), Job{Topic: "orders", Moves: moves})
		if err != nil || !slices.Equal(o.Done, []int32{0}) || len(kafka.submitted) > 0 || kafka.writes[kafkaapi.Topic("orders")] != 2 {
			t.Errorf("%+v, %v; submitted %v; writes %v", o, err, kafka.submitted, kafka.writes)
		}
		isClean(t, kafka)
	})
}

// A topic that is deleted during its reassignment no longer needs a throttle. Reassignments of
// other jobs do.
func TestThrottleOfADeletedTopicIsRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gone := kafkaapi.TopicState{Err: fmt.Errorf("no: %w", kafkaapi.ErrUnknownTopic)}
		orders := after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 10: gone})
		others := after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 100: rest(1, 3)})
		kafka := &scripted{at: func(topic string, reading int) kafkaapi.TopicState {
			if topic == "orders" {
				return orders(topic, reading)
			}
			return others(topic, reading)
		}}
		e := New(kafka, throttled(5))
		done := make(chan error)
		go func() {
			_, err := e.Run(t.Context(), Job{Topic: "others", TopicID: "id", Moves: swap()})
			done <- err
		}()
		_, err := e.Run(t.Context(), Job{Topic: "orders", TopicID: "id", Moves: swap()})
		if _, ok := errors.AsType[*GoneError](err); !ok {
			t.Errorf("It ends with %v", err)
		}
		if got, want := kafka.throttled(), "1 7, 2 7, 3 7, others 0:3"; got != want {
			t.Errorf("Throttled are %q, want %q", got, want)
		}
		if err := <-done; err != nil {
			t.Errorf("The other topic: %v", err)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}

// The timeout of one job ends while the throttle of another one is being set. That continues.
func TestTimeoutOfOneJobDoesNotStopAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		start := time.Now()
		kafka := &scripted{}
		kafka.alter = func(altering context.Context, e kafkaapi.Entity) error {
			if e == kafkaapi.Topic("leaves") && ctx.Err() == nil {
				time.AfterFunc(time.Second, interrupt)
				select {
				case <-time.After(20 * time.Second): // slow brokers
				case <-altering.Done():
				}
			}
			return altering.Err()
		}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := rest(1, 2)
			if since := time.Since(start); topic == "stays" && since > time.Minute {
				state = rest(1, 3)
			} else if topic == "stays" && since > 20*time.Second {
				state = flight()
			}
			state.Name = topic
			return state
		}
		e := New(kafka, throttled(5))
		done := make(chan error)
		go func() {
			_, err := e.Run(ctx, Job{Topic: "leaves", Moves: swap()})
			done <- err
		}()
		o, err := e.Run(t.Context(), Job{Topic: "stays", Moves: swap()})
		if err != nil || !slices.Equal(o.Done, []int32{0}) {
			t.Errorf("%+v, %v", o, err)
		}
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("The interrupted job: %v", err)
		}
		for _, sent := range kafka.submitted {
			if _, is := sent["leaves"]; is {
				t.Error("A reassignment of the interrupted job was submitted")
			}
		}
		idle(t, e)
	})
}

// An interrupt cuts off a submission that is not answered. The next poll shows whether it was
// accepted.
func TestInterruptWhileSubmitting(t *testing.T) {
	for name, c := range map[string]struct {
		then kafkaapi.TopicState
		want func(o Outcome) []int32
	}{
		"accepted":     {flight(), func(o Outcome) []int32 { return o.InFlight }},
		"not accepted": {rest(1, 2), func(o Outcome) []int32 { return o.Waiting }},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: c.then})}
			kafka.answer = func(ctx context.Context, _ map[int32][]int32) map[int32]error {
				interrupt()
				<-ctx.Done()
				return map[int32]error{0: fmt.Errorf("waiting for broker 1: %w", ctx.Err())}
			}
			start := time.Now()
			e := New(kafka, Settings{})
			o, err := e.Run(ctx, Job{Topic: "orders", Moves: swap()})
			if took := time.Since(start); !errors.Is(err, context.Canceled) || took > 6*time.Second || !slices.Equal(c.want(o), []int32{0}) || len(o.Rejected) > 0 {
				t.Errorf("%s: %+v, %v after %s", name, o, err, took)
			}
			idle(t, e)
		})
	}
}

func TestEarlierRateIsRemovedAlthoughItsTopicIsGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: {TopicDescription: kafkaapi.TopicDescription{Err: kafkaapi.ErrUnknownTopic}}})}

		_, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Throttle: leftOnBroker9(kafka)})
		if !isGone(err) {
			t.Errorf("It ends with %v", err)
		}
		isClean(t, kafka)
	})
}

// The throttled replicas of the topic name broker 9, whose rate is neither noted nor the configured one.
func TestUnknownRateIsRemovedOnlyByAJobThatMayResume(t *testing.T) {
	for name, c := range map[string]struct {
		job  Job
		left string
	}{
		"a create":                   {Job{Creates: true}, ""},
		"an update without moves":    {Job{}, "9 1"},
		"beside another tool's move": {Job{Creates: true, OnlyKnownRates: true}, "9 1"},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 9)})}
			leftOnBroker9(kafka)
			kafka.change(kafkaapi.Alteration{Entity: kafkaapi.Topic("orders"), Set: map[string]string{"follower.replication.throttled.replicas": "0:9"}})

			c.job.Topic = "orders"
			if _, err := New(kafka, throttled(1)).Run(t.Context(), c.job); err != nil || kafka.throttled() != c.left {
				t.Errorf("%s: %v, throttled %q, want %q", name, err, kafka.throttled(), c.left)
			}
		})
	}
}

// Three topics move one after the other, and each move ends at once.
func TestRatesStayFromOneTopicToTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := rest(1, 2)
			if slices.ContainsFunc(kafka.submitted, func(sent map[string]map[int32][]int32) bool { return sent[topic] != nil }) {
				state = rest(1, 3)
			}
			state.Name = topic
			return state
		}

		e := New(kafka, throttled(1))
		for _, job := range e.Start(t.Context(), Job{Topic: "a", Moves: swap()}, Job{Topic: "b", Moves: swap()}, Job{Topic: "c", Moves: swap()}) {
			if o, err := job.Wait(); err != nil || len(o.Done) != 1 || o.Throttle != nil {
				t.Errorf("%v, %+v", err, o)
			}
		}
		if n := kafka.writes[kafkaapi.BrokerEntity(3)]; n != 2 {
			t.Errorf("%d writes to broker 3, want one to set and one to remove its rates", n)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}

// A balance waits for the reassignment of a topic's resource, which cancels it after an interrupt.
func TestWaitingJobKeepsNoThrottleOfACancelledReassignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{}
		kafka.at = func(string, int) kafkaapi.TopicState {
			return []kafkaapi.TopicState{rest(1, 2), flight(), rest(1, 2)}[len(kafka.submitted)]
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		e := New(kafka, throttled(1))
		moving := e.Start(ctx, Job{Topic: "orders", Moves: swap(), OnInterruption: Cancel})[0]
		time.Sleep(10 * time.Second)

		awaited := swap()
		awaited[0].InFlight = true
		if _, err := e.Run(ctx, Job{Topic: "orders", Moves: awaited, OnlyWaits: true}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("The wait ends with %v", err)
		}
		if o, _ := moving.Wait(); len(o.Restored) != 1 || o.Throttle != nil {
			t.Errorf("The move ends with %+v", o)
		}
		isClean(t, kafka)
		idle(t, e)
	})
}
