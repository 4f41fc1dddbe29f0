// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// The two moves need different brokers, until broker 0 becomes the leader of both during a slow reading.
func TestSlowReadingCountsTheSlotsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()

		from := map[string][]int32{"a": {1, 0}, "b": {2, 0}}
		kafka := &scripted{answer: func(context.Context, map[int32][]int32) map[int32]error { stop(); return nil }}
		kafka.at = func(topic string, reading int) kafkaapi.TopicState {
			state := assignmentOf(from[topic], from[topic], from[topic][min(reading-1, 1)], nil)
			state.Name = topic
			return state
		}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			<-time.After(2 * maxReadAge)
			return kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrNotAuthorized}
		}

		for _, started := range New(kafka, Settings{MaxMovesPerBroker: 1}).Start(ctx,
			Job{Topic: "a", Moves: []Move{{From: from["a"], To: []int32{1, 0, 3}}}},
			Job{Topic: "b", Moves: []Move{{From: from["b"], To: []int32{2, 0, 4}}}},
		) {
			_, _ = started.Wait() // the first submission interrupts them
		}
		if len(kafka.submitted) != 1 || len(kafka.submitted[0]) != 1 {
			t.Errorf("The submissions are %v", kafka.submitted)
		}
	})
}

func TestDetachedMoveFreesSpaceBeforeBrokersShowItsEnd(t *testing.T) {
	l := newLoop(New(&scripted{}, Settings{}))
	l.detached = newActiveJob(t.Context(), Job{Topic: "orders", Moves: swap()}).tasks
	l.detached[0].submitted(time.Now())
	l.states = map[string]kafkaapi.TopicState{"orders": rest(1, 3, 2)}

	if l.updateDetached(time.Now()); l.lastDeparture[2].IsZero() {
		t.Error("Copies to broker 2 do not wait for the space of its replica")
	}
}

// Silent brokers have delayed the first measurement beyond the stall timeout.
func TestOneLateMeasurementIsNoStall(t *testing.T) {
	settings, start := Settings{StallTimeout: time.Minute}, time.Now()
	moving := newActiveJob(t.Context(), Job{Topic: "orders", Moves: swap()}).tasks[0]
	moving.seen = flight().Partition(0)
	moving.submitted(start)

	var m measurement
	m.sizes = map[kafkaapi.Replica]int64{moving.on(1): 100, moving.on(3): 50}
	for i, hasStalled := range []bool{false, true} {
		m.at = start.Add(time.Duration(2+2*i) * time.Minute)
		moving.watch.measure(moving, m)
		if moving.judgeStall(m.at, m, settings); (moving.stalled != "") != hasStalled || moving.mayCopy(m, settings) == hasStalled {
			t.Errorf("After measurement %d, the stall is %q", i+1, moving.stalled)
		}
	}
}

// fencedLater is a cluster whose broker 3 is down from some time on.
type fencedLater struct {
	*scripted
	from time.Time
}

func (f fencedLater) RegisteredBrokers(context.Context) (all []kafkaapi.Broker, complete bool, err error) {
	return []kafkaapi.Broker{{ID: 1}, {ID: 3, Fenced: time.Now().After(f.from)}}, true, nil
}

func TestSlowReadingListsTheBrokersAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := fencedLater{&scripted{}, time.Now().Add(maxReadAge)}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			<-time.After(2 * maxReadAge)
			return kafkaapi.BrokerLogDirs{Broker: id}
		}
		l := newLoop(New(kafka, Settings{}))
		l.dirs = newDirReader(t.Context(), kafka)

		if alive := l.readFacts(t.Context(), map[int32]bool{1: true}, nil).alive; !alive[1] || alive[3] {
			t.Errorf("The live brokers are %v", alive)
		}
	})
}

// Each round of a balance names the reassignments that cannot end.
func TestCountedMoveCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := New(&scripted{at: after(map[int]kafkaapi.TopicState{1: flight()})}, Settings{})
		moves := swap()
		moves[0].InFlight = true
		for _, topic := range []string{"a", "b", "a"} {
			if _, err := e.Run(t.Context(), Job{Topic: topic, Moves: moves, OnlyCounts: true}); err != nil {
				t.Fatal(err)
			}
		}

		idle(t, e)
		if copies := newLoop(e).slotsOf(e.detached).load[3]; copies != 2 {
			t.Errorf("Broker 3 has %d copies of 2 topics", copies)
		}
	})
}

// Each poll after the submission shows other replicas, but none succeeds for a while.
func TestAnotherToolIsBlamedAfterAWholeTimeoutOfReadings(t *testing.T) {
	const outage = 40 * time.Second

	for name, fails := range map[string]bool{"the list fails": true, "the list is late": false} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2)})}
			kafka.listing = func(reading int) error {
				if left := outage - time.Since(start); reading > 3 && left > 0 {
					if fails {
						return kafkaapi.ErrBrokerUnavailable
					}
					<-time.After(left)
				}
				return nil
			}

			_, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if seen := time.Since(start) - outage; err == nil || (seen-divergedTimeout).Abs() > 5*time.Second {
				t.Errorf("If %s, after %s of readings: %v", name, seen, err)
			}
		})
	}
}

// Broker 3 goes down while the list hangs. That is the poll of the round, or the one that a slow poll has caused.
func TestNothingStartsOnTheReadingsBeforeALateList(t *testing.T) {
	for name, delays := range map[string]map[int]time.Duration{
		"the first poll":  {1: time.Minute},
		"the second poll": {1: 2 * maxReadAge, 2: time.Minute},
		"the third poll":  {1: 2 * maxReadAge, 2: 5 * maxReadAge, 3: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka := fencedLater{&scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1)})}, time.Now().Add(time.Minute / 2)}
			kafka.listing = func(reading int) error { <-time.After(delays[reading]); return nil }

			o, _ := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: []Move{{From: []int32{1}, To: []int32{3}}}})
			if len(kafka.submitted) > 0 || len(o.Rejected) != 1 {
				t.Errorf("If %s is late, the submissions are %v", name, kafka.submitted)
			}
		})
	}
}

func TestMoveStartsAlthoughEachPollIsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), time.Hour)
		defer stop()
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2)})}
		kafka.listing = func(int) error { <-time.After(10 * time.Second); return nil }

		if _, err := New(kafka, Settings{}).Run(ctx, Job{Topic: "orders", Moves: swap(), Detach: true}); err != nil || len(kafka.submitted) != 1 {
			t.Errorf("The submissions are %v: %v", kafka.submitted, err)
		}
	})
}

// Another tool replaces broker 2 by 3. For three seconds after the end, a broker still shows all three replicas,
// which are those that the job wants.
func TestLateEndOfAnotherMoveIsNotTakenForTheWantedReplicas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		end := time.Now().Add(time.Minute)
		kafka := &scripted{at: func(string, int) kafkaapi.TopicState {
			switch ago := time.Since(end); {
			case ago < 0:
				return flight()
			case ago < 3*time.Second:
				return rest(1, 3, 2)
			}
			return rest(1, 3)
		}}

		o, _ := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: []Move{{From: []int32{1, 2}, To: []int32{1, 3, 2}}}})
		if len(kafka.submitted) > 0 || !errors.Is(o.Rejected, ErrMoved) {
			t.Errorf("The submissions are %v, and the rejections %v", kafka.submitted, o.Rejected)
		}
	})
}

// A move off broker 4 has ended just before the job, and a broker shows it for three more seconds.
func TestBrokerThatLagsBeforeASubmissionIsNotAnotherTool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, kafka := time.Now(), &scripted{}
		untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState {
			if time.Since(start) < 3*time.Second {
				return rest(1, 2, 4)
			}
			return rest(1, 2)
		})

		if o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()}); len(o.Done) != 1 {
			t.Errorf("%s, %v", saidBy(o), err)
		}
	})
}
