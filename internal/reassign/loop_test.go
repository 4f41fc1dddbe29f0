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
)

// A reassignment is waited for as long as it makes progress, and a single poll does not end it.
func TestLongReassignmentIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 9000: assignmentOf([]int32{1, 3, 2}, []int32{1, 2, 3}, 1, nil), 9002: rest(1, 3), 9003: flight(), 9010: rest(1, 3)})}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			size := int64(1 << 40)
			if id == 3 {
				size = time.Since(start).Microseconds()
			}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: -1, Sizes: map[string]map[int32]int64{"orders": {0: size}}}}}
		}
		e := New(kafka, Settings{})
		o, err := e.Run(t.Context(), Job{Topic: "orders", TopicID: "id", Moves: swap()})
		if err != nil || !slices.Equal(o.Done, []int32{0}) || kafka.described < 9011 {
			t.Errorf("%+v, %v after %d readings", o, err, kafka.described)
		}
		if took := time.Since(start); took < time.Hour || took > 6*time.Hour {
			t.Errorf("It took %s", took)
		}
		if len(kafka.submitted) != 1 {
			t.Errorf("Submitted %v", kafka.submitted)
		}
		idle(t, e)
	})
}

// A job ends with an error if the brokers accept the new order of replicas but do not keep it. It
// also does so if another tool moves the partition to other brokers or cancels the reassignment.
func TestUnexpectedReplicasAreAnError(t *testing.T) {
	for says, c := range map[string]struct {
		move Move
		at   kafkaapi.TopicState
	}{
		"did not keep it":                         {Move{From: []int32{1, 2}, To: []int32{2, 1}}, rest(1, 2)},
		"another tool has moved it or cancelled":  {Move{From: []int32{1, 2}, To: []int32{1, 3}}, rest(1, 2)},
		"being moved to the replicas [1, 3], not": {Move{From: []int32{1, 2}, To: []int32{1, 5}}, flight()},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: c.at})}
			start := time.Now()
			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: []Move{c.move}, OnInterruption: Cancel})
			if err == nil || !strings.Contains(err.Error(), says) || len(o.Restored) > 0 && says[0] == 'b' {
				t.Errorf("It says %v, want %q; %+v", err, says, o)
			}
			if took := time.Since(start); took < divergedTimeout || took > 2*divergedTimeout {
				t.Errorf("It took %s", took)
			}
		})
	}
}

// If a topic is deleted or re-created during a reassignment, its job ends, and no other one.
func TestDeletedTopicEndsOnlyItsOwnJob(t *testing.T) {
	again := flight()
	again.ID = "new"
	gone := kafkaapi.TopicState{Err: fmt.Errorf("no: %w", kafkaapi.ErrUnknownTopic)}
	for says, last := range map[string]kafkaapi.TopicState{"was deleted during": gone, "its id was id and is new": again} {
		synctest.Test(t, func(t *testing.T) {
			orders := after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 10: last})
			others := after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 100: rest(1, 3)})
			kafka := &scripted{at: func(topic string, reading int) kafkaapi.TopicState {
				if topic == "orders" {
					return orders(topic, reading)
				}
				return others(topic, reading)
			}}
			e := New(kafka, Settings{})
			done := make(chan error)
			go func() {
				_, err := e.Run(t.Context(), Job{Topic: "others", TopicID: "id", Moves: swap()})
				done <- err
			}()
			_, err := e.Run(t.Context(), Job{Topic: "orders", TopicID: "id", Moves: swap(), OnInterruption: Cancel})
			var lost *GoneError
			if !errors.As(err, &lost) || !strings.Contains(err.Error(), says) {
				t.Errorf("It says %v, want %q", err, says)
			}
			if err := <-done; err != nil {
				t.Errorf("The other topic: %v", err)
			}
			for _, sent := range kafka.submitted {
				if list, cancelled := sent["orders"][0]; cancelled && list == nil {
					t.Error("The reassignment of a deleted topic was cancelled")
				}
			}
			idle(t, e)
		})
	}
}

// Reassignments of a hundred topics cost no more polls than one.
func TestPollsAreShared(t *testing.T) {
	polls := func(topics int) (count int) {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			kafka := &scripted{}
			kafka.at = func(topic string, _ int) kafkaapi.TopicState {
				state := flight()
				if time.Since(start) > time.Minute {
					state = rest(1, 3)
				}
				state.Name = topic
				return state
			}
			e := New(kafka, Settings{MaxMovesPerBroker: 1000})
			done := make(chan error)
			for i := range topics {
				go func() {
					_, err := e.Run(t.Context(), Job{Topic: fmt.Sprint("topic-", i), Moves: swap()})
					done <- err
				}()
			}
			for range topics {
				if err := <-done; err != nil {
					t.Error(err)
				}
			}
			if kafka.topics != topics || len(kafka.submitted) != 1 {
				t.Errorf("At most %d topics in one read, %d submissions", kafka.topics, len(kafka.submitted))
			}
			count = kafka.described
		})
		return count
	}
	one, hundred := polls(1), polls(100)
	if one < 30 || one > 60 || hundred > one+2 {
		t.Errorf("%d polls for one topic, %d for a hundred", one, hundred)
	}
}

// If another tool begins to move a partition before its turn has come, nothing is submitted until that
// reassignment has ended. If it was cancelled, the partition is moved as planned. Otherwise it needs a
// new plan.
func TestReassignmentByAnotherToolIsNotOverwritten(t *testing.T) {
	away := assignmentOf([]int32{1, 4, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, 4, 2}, Adding: []int32{4}, Removing: []int32{2}})
	both := rest(1, 4, 2) // for some milliseconds, brokers show the former and the new replicas
	for name, c := range map[string]struct {
		then  kafkaapi.TopicState
		moves bool
	}{"cancelled": {rest(1, 2), true}, "completed": {rest(1, 4), false}, "completed as planned": {rest(1, 3), true}} {
		synctest.Test(t, func(t *testing.T) {
			states := map[int]kafkaapi.TopicState{1: away, 19: both, 20: c.then}
			if c.moves {
				states[22], states[30] = flight(), rest(1, 3)
			}
			kafka := &scripted{at: after(states)}
			kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
				if kafka.described != 20 {
					t.Errorf("%s: submitted after %d readings", name, kafka.described)
				}
				return nil
			}
			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if err != nil || slices.Equal(o.Done, []int32{0}) != c.moves || (len(kafka.submitted) == 1) != c.moves || errors.Is(o.Rejected, ErrMoved) == c.moves {
				t.Errorf("%s: %+v, %v, submitted %v", name, o, err, kafka.submitted)
			}
		})
	}
}

// The reassignment of the other tool never ends.
func TestJobThatYieldsDoesNotWaitForAnotherTool(t *testing.T) {
	away := assignmentOf([]int32{1, 4, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, 4, 2}, Adding: []int32{4}, Removing: []int32{2}})
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()

		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: away})}
		o, err := New(kafka, Settings{}).Run(ctx, Job{Topic: "orders", Moves: swap(), Yields: true})
		if err != nil || len(kafka.submitted) > 0 || !errors.Is(o.Rejected, ErrMoved) {
			t.Errorf("%+v, %v, submitted %v", o, err, kafka.submitted)
		}
	})
}

// A submission whose response was lost, to the provider or to the broker that forwards it, counts as
// accepted if the reassignment is in progress. It is throttled to its end.
func TestSubmissionWithALostResponseIsRecognised(t *testing.T) {
	lost := &kafkaapi.BrokerError{Broker: 1, Request: "AlterPartitionReassignments", Err: errors.New("EOF")}
	spoken := &kafkaapi.Error{Code: 39, CodeName: "INVALID_REPLICA_ASSIGNMENT"}
	for name, c := range map[string]struct {
		err  error
		then kafkaapi.TopicState
		done bool
	}{
		"lost, and done": {lost, flight(), true}, "lost, and not done": {lost, rest(1, 2), false}, "rejected": {spoken, flight(), false},
		"lost to the broker, and done":     {&kafkaapi.Error{Code: 7, CodeName: "REQUEST_TIMED_OUT"}, flight(), true},
		"broker disconnected, and done":    {&kafkaapi.Error{Code: 13, CodeName: "NETWORK_EXCEPTION"}, flight(), true},
		"lost to the broker, and not done": {&kafkaapi.Error{Code: 7, CodeName: "REQUEST_TIMED_OUT"}, rest(1, 2), false},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{
				at:     after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: c.then, 9: rest(1, 3)}),
				answer: func(context.Context, map[int32][]int32) map[int32]error { return map[int32]error{0: c.err} },
			}
			var throttleRemovedAt int
			kafka.alter = func(_ context.Context, e kafkaapi.Entity) error {
				if e == kafkaapi.Topic("orders") {
					throttleRemovedAt = kafka.described
				}
				return nil
			}
			o, err := New(kafka, throttled(5)).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if err != nil || (len(o.Done) == 1) != c.done || (o.Rejected[0] != nil) == c.done {
				t.Errorf("%s: %+v, %v", name, o, err)
			}
			if c.done && throttleRemovedAt < 9 {
				t.Errorf("%s: the throttle was removed after %d readings, during the reassignment", name, throttleRemovedAt)
			}
			isClean(t, kafka)
		})
	}
}

// A missing permission ends a job at once. A short outage, such as between two controllers, does
// not.
func TestShortOutageDoesNotEndAJob(t *testing.T) {
	forbidden, trouble := fmt.Errorf("no: %w", kafkaapi.ErrNotAuthorized), errors.New("no controller")
	for name, c := range map[string]struct {
		listing func(reading int) error
		want    error
		within  time.Duration
	}{
		"not authorized": {func(int) error { return forbidden }, forbidden, time.Second},
		"a short outage": {func(reading int) error { return map[bool]error{true: trouble}[reading > 3 && reading < 15] }, nil, time.Minute},
		"a long outage":  {func(reading int) error { return map[bool]error{true: trouble}[reading > 3] }, trouble, 2 * outageTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight(), 20: rest(1, 3)}), listing: c.listing}
			_, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if !errors.Is(err, c.want) || time.Since(start) > c.within {
				t.Errorf("%s: %v after %s", name, err, time.Since(start))
			}
		})
	}
}

// watch waits until a function of the topic returns true.
func watch(ctx context.Context, e *Executor, until func(kafkaapi.TopicState) (bool, error)) error {
	_, err := e.Run(ctx, Job{Topic: "orders", Until: until})
	return err
}

// A wait shares the polls, gets the result of each one, and ends with its context.
func TestWatchSharesThePolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 5: rest(1, 3)})}
		e := New(kafka, Settings{})
		if err := watch(t.Context(), e, func(l kafkaapi.TopicState) (bool, error) { return l.Partitions[0].Replicas[1] == 3, nil }); err != nil || kafka.described != 5 {
			t.Errorf("%v after %d readings", err, kafka.described)
		}
		broken := errors.New("broken")
		if err := watch(t.Context(), e, func(kafkaapi.TopicState) (bool, error) { return false, broken }); !errors.Is(err, broken) {
			t.Errorf("%v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		start := time.Now()
		err := watch(ctx, e, func(kafkaapi.TopicState) (bool, error) { return false, nil })
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(start) > 11*time.Second {
			t.Errorf("%v after %s", err, time.Since(start))
		}
		idle(t, e)
	})
}

// A wait of hours survives an outage of less than a minute. A longer outage ends it with an error.
func TestWatchSurvivesShortOutage(t *testing.T) {
	for outage, lasts := range map[time.Duration]bool{50 * time.Second: false, time.Hour: true} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			kafka := &scripted{at: func(string, int) kafkaapi.TopicState {
				if time.Since(start) < 2*time.Hour {
					return flight()
				}
				return rest(1, 3)
			}}
			kafka.listing = func(int) error {
				if since := time.Since(start) - time.Hour; since >= 0 && since < outage {
					return kafkaapi.ErrBrokerUnavailable
				}
				return nil
			}
			e := New(kafka, Settings{})
			err := watch(t.Context(), e, func(l kafkaapi.TopicState) (bool, error) { return len(l.Moving) == 0, l.MovesErr })
			if took := time.Since(start); lasts && (!errors.Is(err, kafkaapi.ErrBrokerUnavailable) || took < time.Hour+outageTimeout-lastPoll) || !lasts && (err != nil || took < 2*time.Hour) {
				t.Errorf("An outage of %s: %v after %s", outage, err, took)
			}
			idle(t, e)
		})
	}
}

// A broker that does not return its log directories delays neither polls nor an interrupt.
func TestSilentBrokerDelaysNoPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight()})}
		kafka.dirs = func(ctx context.Context, id int32) kafkaapi.BrokerLogDirs {
			return respondAfter(ctx, kafkaapi.DefaultRequestTimeout, kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrBrokerUnavailable})
		}
		ctx, interrupt := context.WithCancel(t.Context())
		e := New(kafka, Settings{})
		time.AfterFunc(5*time.Minute, interrupt)
		start := time.Now()
		o, err := e.Run(ctx, Job{Topic: "orders", Moves: swap()})
		if took := time.Since(start); !errors.Is(err, context.Canceled) || took > 5*time.Minute+time.Second || !slices.Equal(o.InFlight, []int32{0}) {
			t.Errorf("%+v, %v after %s", o, err, took)
		}
		if kafka.described < 150 {
			t.Errorf("%d polls in five minutes", kafka.described)
		}
		idle(t, e)
	})
}

// The pauses between polls grow. When a reassignment seems to have ended, the second poll, which
// confirms it, follows soon.
func TestEndOfAReassignmentIsConfirmedSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var seen time.Time
		kafka := &scripted{at: func(string, int) kafkaapi.TopicState {
			if time.Since(start) < time.Minute {
				return flight()
			}
			if seen.IsZero() {
				seen = time.Now()
			}
			return rest(1, 3)
		}}
		_, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
		if took := time.Since(seen); err != nil || took > 2*firstPoll || seen.Sub(start) > time.Minute+lastPoll {
			t.Errorf("%v; shown after %s, and confirmed %s later", err, seen.Sub(start), took)
		}
	})
}

// If the controller hangs, the job waits for several request timeouts and goes on. If reads keep
// failing, the job ends.
func TestHangingControllerDoesNotEndAJob(t *testing.T) {
	for failing, gone := range map[int]bool{2: false, 1000: true} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 3)}), listing: func(reading int) error {
				if reading > failing {
					return nil
				}
				time.Sleep(time.Minute + time.Second)
				return kafkaapi.ErrBrokerUnavailable
			}}
			e := New(kafka, Settings{})
			o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: []Move{{From: []int32{1, 2}, To: []int32{1, 3}, InFlight: true}}})
			if errors.Is(err, kafkaapi.ErrBrokerUnavailable) != gone || (err == nil) == gone || (len(o.Done) == 1) == gone {
				t.Errorf("%d failed reads: %v, %+v", failing, err, o)
			}
			idle(t, e)
		})
	}
}
