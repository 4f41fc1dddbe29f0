// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// untilSubmitted shows partition 0 as before returns it, and with the replicas of the move once that is submitted.
func untilSubmitted(kafka *scripted, move Move, before func() kafkaapi.TopicState) {
	kafka.at = func(string, int) kafkaapi.TopicState {
		if len(kafka.submitted) > 0 {
			return rest(move.To...)
		}
		return before()
	}
}

// holding returns a log directory with partition 0 of orders.
func holding(size, free int64) kafkaapi.LogDir {
	return kafkaapi.LogDir{Path: "/good", UsableBytes: free, Sizes: map[string]map[int32]int64{"orders": {0: size}}}
}

// Partition 0 is on [1, 2, 3]. Broker 7 is down.
func TestUnsafeMoveIsNotSubmitted(t *testing.T) {
	all, failed := []int32{1, 2, 3}, kafkaapi.LogDir{Path: "/bad", Err: errors.New("KAFKA_STORAGE_ERROR")}

	for name, c := range map[string]struct {
		inSync, to []int32
		failedDisk bool
		job        Job
		says       []string
	}{
		"keeps one out of sync":   {inSync: []int32{1, 3}, to: []int32{1, 2}, says: []string{"broker 2 is not in sync", "unhealthy_replica"}},
		"keeps a failed disk":     {inSync: all, to: []int32{2}, failedDisk: true, says: []string{"broker 2", "/bad", "unhealthy_replica"}},
		"does not wait":           {inSync: []int32{1, 3}, to: []int32{1, 2}, job: Job{Detach: true}, says: []string{"unhealthy_replica"}},
		"drops one out of sync":   {inSync: []int32{1, 3}, to: []int32{1, 3}},
		"drops a failed disk":     {inSync: all, to: []int32{1, 3}, failedDisk: true},
		"only the order changes":  {inSync: []int32{1}, to: []int32{3, 2, 1}},
		"the check is skipped":    {inSync: []int32{1, 3}, to: []int32{1, 2}, job: Job{AnyHealth: true}},
		"to a broker that's down": {inSync: all, to: []int32{1, 2, 7}, says: []string{"broker 7 is down", "offline_broker"}},
		"that check is skipped":   {inSync: all, to: []int32{1, 2, 7}, job: Job{AnyBroker: true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka, move := &scripted{}, Move{From: all, To: c.to}
			untilSubmitted(kafka, move, func() kafkaapi.TopicState { return assignmentOf(all, c.inSync, 1, nil) })
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				if id == 2 && c.failedDisk {
					return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: -1}, failed}}
				}
				return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{holding(100, -1)}}
			}

			c.job.Topic, c.job.Moves = "orders", []Move{move}
			o, err := New(kafka, Settings{}).Run(t.Context(), c.job)
			if err != nil || (len(kafka.submitted) == 0) != (c.says != nil) {
				t.Errorf("%s: %v, submitted %v", name, err, kafka.submitted)
			}
			for _, text := range c.says {
				obstacle, _ := errors.AsType[*ObstacleError](o.Rejected)
				if got := o.Rejected.Error() + string(obstacle.Check); !strings.Contains(got, text) || !strings.Contains(got, "partitions [0]") ||
					!strings.Contains(got, "Nothing was submitted for these partitions.") {
					t.Errorf("%s: %q does not say %q", name, got, text)
				}
			}
		})
	}
}

// A replica that stays is out of sync for two minutes. A job that ends in that time says why it has not started.
func TestMoveWaitsForAReplicaThatComesBack(t *testing.T) {
	for timeout, isDone := range map[time.Duration]bool{time.Hour: true, time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka, move := time.Now(), &scripted{}, Move{From: []int32{1, 2}, To: []int32{2}}
			untilSubmitted(kafka, move, func() kafkaapi.TopicState {
				if time.Since(start) < 2*time.Minute {
					return assignmentOf(move.From, []int32{1}, 1, nil)
				}
				return rest(1, 2)
			})

			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			o, err := New(kafka, Settings{}).Run(ctx, Job{Topic: "orders", Moves: []Move{move}})
			took := time.Since(start)
			if isDone && (err != nil || len(o.Done) != 1 || took < 2*time.Minute) {
				t.Errorf("%+v, %v after %s", o, err, took)
			}
			if !isDone && !strings.Contains(o.Rejected.Error(), "broker 2 is not in sync") {
				t.Errorf("After the timeout: %+v, %v", o, err)
			}
		})
	}
}

// Broker 3 has 100 bytes left. The brokers with the partition do not answer at first.
func TestUnreadableSizeIsNotZero(t *testing.T) {
	for says, c := range map[string]struct {
		silence time.Duration
		size    int64
	}{
		"":                           {time.Minute, 100},
		"101 B are to be copied":     {time.Minute, 101},
		"no broker reports its size": {time.Hour, 100},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, kafka := time.Now(), &scripted{}
			untilSubmitted(kafka, swap()[0], func() kafkaapi.TopicState { return rest(1, 2) })
			kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
				switch {
				case id == 3:
					return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: 100}}}
				case time.Since(start) < c.silence:
					return kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrBrokerUnavailable}
				}
				return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{holding(c.size, 0)}}
			}

			o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
			if err != nil || (len(kafka.submitted) == 1) != (says == "") || !strings.Contains(o.Rejected.Error(), says) {
				t.Errorf("%v, submitted %v, %+v; want %q", err, kafka.submitted, o, says)
			}
		})
	}
}

// Three topics go from broker 1 to broker 3, one at a time, and producers are faster than the first copy.
func TestWaitingMovesEndBehindAStalledCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, kafka := time.Now(), &scripted{}
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := rest(1, 2)
			if topic == "0" && len(kafka.submitted) > 0 {
				state = flight()
			}
			state.Name = topic
			return state
		}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			size := map[int32]int64{1: 2, 2: 2, 3: 1}[id] * time.Since(start).Milliseconds()
			sizes := map[string]map[int32]int64{"0": {0: size}, "1": {0: size}, "2": {0: size}}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{UsableBytes: -1, Sizes: sizes}}}
		}

		e := New(kafka, Settings{MaxMovesPerBroker: 1})
		var all sync.WaitGroup
		for i := range 3 {
			all.Go(func() {
				o, _ := e.Run(t.Context(), Job{Topic: fmt.Sprint(i), Moves: swap()})
				if got := o.Rejected.Error(); i > 0 && !strings.Contains(got, `max_moves_per_broker with reassignments that have stalled`) {
					t.Errorf("Topic %d: %+v", i, o)
				}
			})
		}
		all.Wait()

		if took := time.Since(start); len(kafka.submitted) != 1 || took > DefaultStallTimeout+time.Minute {
			t.Errorf("Submitted %v in %s", kafka.submitted, took)
		}
	})
}

// Kafka lists the only former replica as in sync, although its directory has failed.
func TestCancellationKeepsTheLastGoodCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		moving := &kafkaapi.Reassignment{Replicas: []int32{2, 3, 1}, Adding: []int32{2, 3}, Removing: []int32{1}}
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: assignmentOf(moving.Replicas, []int32{1, 2}, 1, moving)})}
		kafka.dirs = func(_ context.Context, id int32) kafkaapi.BrokerLogDirs {
			if id == 1 {
				return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{{}, {Path: "/bad", Err: errors.New("failed")}}}
			}
			return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{holding(100, -1)}}
		}

		moves := []Move{{From: []int32{1}, To: []int32{2, 3}, InFlight: true}}
		_, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: moves, CancelNow: true})
		if len(kafka.submitted) > 0 || !strings.Contains(fmt.Sprint(err), "/bad") {
			t.Errorf("%v, submitted %v", err, kafka.submitted)
		}
	})
}

// Partition 0 is done and partition 1 is being moved. Broker 4 has a rate that nothing needs.
func TestThrottleOfAMovingTopicIsNeeded(t *testing.T) {
	kafka := &scripted{}
	for topic, entries := range map[string]string{"orders": "0:5,1:3", "idle": "0:4"} {
		kafka.change(kafkaapi.Alteration{Entity: kafkaapi.Topic(topic), Set: map[string]string{"follower.replication.throttled.replicas": entries}})
	}
	brokers := []int32{3, 4, 5}
	for _, id := range brokers {
		kafka.change(kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(id), Set: map[string]string{"follower.replication.throttled.rate": "7"}})
	}

	moving := kafkaapi.SetPartition(nil, "orders", 1, flight().Moving[0])
	got, err := throttle.FindUnneeded(t.Context(), kafka, []string{"idle", "orders"}, brokers, moving)
	if err != nil || !slices.Equal(got.Topics, []string{"idle"}) || !slices.Equal(got.Brokers, []int32{4}) {
		t.Errorf("%+v, %v", got, err)
	}
}

// A copy to a broker that never answers starts unchecked after silentTimeout.
func TestTimeThatABrokerWasDownIsNoSilence(t *testing.T) {
	var waiting task
	start := time.Now()
	waiting.heldFor(&ObstacleError{Check: CheckOfflineBroker}, start)

	back := start.Add(2 * silentTimeout)
	waiting.heldFor(errUnanswered, back)
	if got := waiting.heldFor(errUnanswered, back.Add(time.Second)); got != time.Second {
		t.Errorf("The broker has been silent for %s", got)
	}
}
