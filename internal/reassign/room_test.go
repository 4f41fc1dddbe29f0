// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// onVolume returns the response of a broker with one volume of 1000 bytes.
func onVolume(id int32, free int64, sizes map[string]map[int32]int64) kafkaapi.BrokerLogDirs {
	return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{Path: "/a", TotalBytes: 1000, UsableBytes: free, Sizes: sizes}}}
}

// Broker 3 is to get 100 bytes. Broker 4 is sending it 200 bytes of another topic, of which it has 50.
func TestExecutorLeavesRoomForACopyOfAnotherTool(t *testing.T) {
	for free, says := range map[int64]string{250: "", 249: "includes the 150 B that reassignments in progress still copy"} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{allMoving: Listed{"other": {0: {Replicas: []int32{4, 3}, Adding: []int32{3}}}}}
			untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState { return rest(1, 2) })
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				sizes := map[int32]map[string]map[int32]int64{3: {"other": {0: 50}}, 4: {"other": {0: 200}}}[id]
				if id < 3 {
					sizes = map[string]map[int32]int64{"orders": {0: 100}}
				}
				return onVolume(id, free, sizes)
			}

			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if err != nil || (len(kafka.submitted) == 1) != (says == "") || !strings.Contains(o.Rejected.Error(), says) {
				t.Errorf("With %d bytes left: %v, submitted %v, %+v", free, err, kafka.submitted, o)
			}
		})
	}
}

// Broker 3 is to get 100 bytes, and does not respond at first.
func TestCopyNeedsANewReading(t *testing.T) {
	for name, c := range map[string]struct {
		hasReported     bool
		silence, starts time.Duration
		says            string
	}{
		"it comes back":         {true, 5 * time.Minute, 5 * time.Minute, ""},
		"it stays silent":       {true, time.Hour, 0, "broker 3 has stopped reporting its free disk space"},
		"it has never reported": {false, time.Hour, silentTimeout, "Broker 3 has not reported its free disk space"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka := time.Now(), &scripted{}
			if c.hasReported {
				kafka.reported.Store(int32(3), true)
			}
			untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState { return rest(1, 2) })
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				switch {
				case id != 3:
					return onVolume(id, 500, map[string]map[int32]int64{"orders": {0: 100}})
				case time.Since(start) < c.silence:
					return kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrBrokerUnavailable}
				}
				return onVolume(id, 500, nil)
			}

			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			expectStart(t, name, kafka, time.Since(start), c.starts, DefaultStallTimeout)
			if said := saidBy(o); err != nil || (said == "") != (c.says == "") || !strings.Contains(said, c.says) {
				t.Errorf("%s: %v, %q, want %q", name, err, said, c.says)
			}
		})
	}
}

// The user skips the check of health. The copy begins when a former replica comes back.
func TestCopyOfAPartitionWithoutALeaderGetsAWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{}
		untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState { return assignmentOf([]int32{1, 2}, nil, -1, nil) })
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs { return onVolume(id, 500, nil) }

		o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap(), AnyHealth: true})
		if err != nil || len(o.Done) != 1 || !strings.Contains(saidBy(o), `Partition 0 of topic "orders" has no leader`) {
			t.Errorf("%+v, %v", o, err)
		}
	})
}

// saidBy returns the warnings about disks and the rejections of an outcome.
func saidBy(o Outcome) (text string) {
	if len(o.Rejected) > 0 {
		text = o.Rejected.Error()
	}
	for _, warning := range o.DiskWarnings {
		text += warning.Detail
	}
	return text
}

// expectStart fails unless a job has ended soon after the start of its copy. With 0, it must have given that up.
func expectStart(t *testing.T, name string, kafka *scripted, took, starts, givesUp time.Duration) {
	t.Helper()
	hasStarted := slices.ContainsFunc(kafka.submitted, func(sent map[string]map[int32][]int32) bool { return sent["orders"] != nil })

	want := starts
	if starts == 0 {
		want = givesUp
	}
	if hasStarted != (starts > 0) || took < want || took > want+5*time.Second {
		t.Errorf("%s: submitted %v in %s of simulated time, want %s", name, kafka.submitted, took, want)
	}
}

// An earlier job has taken a replica off broker 3, which is then to get 100 bytes.
func TestCopyWaitsUntilAReadingHasRoom(t *testing.T) {
	for name, c := range map[string]struct {
		free, later   int64
		after, starts time.Duration
		isOptional    bool
		says          string
	}{
		"room comes":                  {99, 200, time.Minute, time.Minute, false, ""},
		"room comes late":             {99, 200, 5 * time.Minute, 5 * time.Minute, false, ""},
		"it fits above the limit":     {199, 200, time.Hour, deletionTime, false, "/a of broker 3 up to 91 % full"},
		"the disk gets emptier":       {199, 200, time.Minute, time.Minute, false, ""},
		"a stray log takes the space": {99, 200, time.Hour, 0, false, "901 B belong to no replica. That can be stray logs"},
		"an optional copy":            {199, 200, time.Hour, 0, true, "may take /a of broker 3 above 90 %"},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka := time.Now(), &scripted{}
			kafka.at = func(topic string, _ int) kafkaapi.TopicState {
				state := []kafkaapi.TopicState{rest(1, 3), rest(1), rest(1, 3)}[len(kafka.submitted)]
				if topic == "orders" && len(kafka.submitted) < 2 {
					state = rest(1, 2)
				}
				state.Name = topic
				return state
			}
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				switch {
				case id != 3:
					return onVolume(id, 500, map[string]map[int32]int64{"orders": {0: 100}})
				case time.Since(start) < c.after:
					return onVolume(id, c.free, nil)
				}
				return onVolume(id, c.later, nil)
			}

			e := New(kafka, Settings{})
			if o, err := e.Run(t.Context(), Job{Topic: "first", Moves: []Move{{From: []int32{1, 3}, To: []int32{1}}}}); len(o.Done) != 1 {
				t.Fatalf("%s: %+v, %v", name, o, err)
			}

			o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: swap(), Optional: map[int32]bool{0: c.isOptional}})
			expectStart(t, name, kafka, time.Since(start), c.starts, DefaultStallTimeout)
			if said := saidBy(o); err != nil || (said == "") != (c.says == "") || !strings.Contains(said, c.says) {
				t.Errorf("%s: %v, %q, want %q", name, err, said, c.says)
			}
		})
	}
}

// Another tool moves a partition of topic other from broker 2 to 3 for a minute, and then completes or cancels that.
func TestWaitingForAnotherToolChangesNothingAndTakesNoSlot(t *testing.T) {
	for _, end := range []kafkaapi.TopicState{rest(1, 3), rest(1, 2)} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka := time.Now(), &scripted{}
			kafka.at = func(topic string, _ int) kafkaapi.TopicState {
				state := []kafkaapi.TopicState{rest(1, 2), rest(1, 3)}[len(kafka.submitted)]
				if topic == "other" {
					state = map[bool]kafkaapi.TopicState{true: flight(), false: end}[time.Since(start) < time.Minute]
				}
				state.Name = topic
				return state
			}

			moves := swap()
			moves[0].InFlight = true
			started := New(kafka, Settings{MaxMovesPerBroker: 1, ThrottleBytesPerSecond: 7}).Start(t.Context(),
				Job{Topic: "orders", Moves: swap()}, Job{Topic: "other", Moves: moves, OnlyWaits: true})

			for i, want := range []time.Duration{0, time.Minute} {
				o, err := started[i].Wait()
				if took := time.Since(start); err != nil || len(o.Done) != 1 || took < want || took > want+5*time.Second {
					t.Errorf("Job %d: %+v, %v after %s of simulated time", i, o, err, took)
				}
			}
			if writes := kafka.writes[kafkaapi.Topic("other")]; writes > 0 {
				t.Errorf("The topic of the other tool has had %d writes: %v", writes, kafka.configs)
			}
		})
	}
}

// A copy to broker 3 is cancelled, and Kafka deletes its files a minute later. Only then does the next copy fit.
func TestCopyWaitsForTheSpaceOfACancelledOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, kafka := time.Now(), &scripted{}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := []kafkaapi.TopicState{flight(), rest(1, 2), rest(1, 3)}[len(kafka.submitted)]
			state.Name = topic
			return state
		}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			switch {
			case id != 3:
				return onVolume(id, 500, map[string]map[int32]int64{"first": {0: 100}, "orders": {0: 100}})
			case time.Since(start) < time.Minute:
				return onVolume(id, 99, nil)
			}
			return onVolume(id, 200, nil)
		}

		e, cancelled := New(kafka, Settings{}), swap()
		cancelled[0].InFlight = true
		o, err := e.Run(t.Context(), Job{Topic: "first", Moves: cancelled, CancelNow: true})
		if took := time.Since(start); len(o.Restored) != 1 || took > time.Second {
			t.Fatalf("%+v, %v after %s of simulated time", o, err, took)
		}

		if o, err = e.Run(t.Context(), Job{Topic: "orders", Moves: swap()}); err != nil {
			t.Errorf("%+v, %v", o, err)
		}
		expectStart(t, "the next copy", kafka, time.Since(start), time.Minute, DefaultStallTimeout)
	})
}

// Broker 3 is to get two partitions of 100 bytes. Each fits by itself.
func TestCopiesStartTogetherOnlyIfAllFit(t *testing.T) {
	for free, want := range map[int64]int{300: 2, 299: 1, 150: 1} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: assignmentsOf(rest(1, 2), rest(1, 2))})}
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				if id == 3 {
					return onVolume(id, free, nil)
				}
				return onVolume(id, 500, map[string]map[int32]int64{"orders": {0: 100, 1: 100}})
			}

			_, _ = New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: twice()}) // nothing arrives
			if len(kafka.submitted) == 0 || len(kafka.submitted[0]["orders"]) != want {
				t.Errorf("With %d bytes left: %v", free, kafka.submitted)
			}
		})
	}
}

// Both copies pass the limit. The second one frees space for the first, and in a circle one of them must still start.
func TestCopyAboveTheLimitWaitsForASenderOfItsBatch(t *testing.T) {
	var responses []kafkaapi.BrokerLogDirs
	for id := range int32(4) {
		responses = append(responses, kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{TotalBytes: 1000, UsableBytes: 120}}})
	}

	for _, to := range []int32{3, 1} {
		tasks := []*task{{From: []int32{1}, To: []int32{2}, size: 50}, {From: []int32{2}, To: []int32{to}, size: 60}}
		a := admission{loop: &loop{}, gate: newGate(LogDirsOf(responses), nil)}
		a.queues = newQueues(a.gate, tasks)

		if starting := a.sendersFirst(tasks); len(starting) != 1 || starting[0] != tasks[1] {
			t.Errorf("With a second copy to broker %d, %d start", to, len(starting))
		}
	}
}

// Broker 3 has just lost a replica, and deletes its files while the first list of reassignments hangs.
func TestReadingBeforeALateListDoesNotEndTheWaitForSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, kafka := time.Now(), &scripted{}
		untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState { return rest(1, 2) })
		kafka.listing = func(int) error { <-time.After(deletionTime - time.Since(start)); return nil }
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			if id != 3 {
				return onVolume(id, 500, map[string]map[int32]int64{"orders": {0: 100}})
			}
			return onVolume(id, 200*int64(time.Since(start)/time.Minute), nil)
		}

		e := New(kafka, Settings{StallTimeout: time.Minute})
		e.lastDeparture[3] = start
		if o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: swap()}); len(o.Done) != 1 {
			t.Errorf("%s, %v", saidBy(o), err)
		}
	})
}
