// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// A reassignment by another tool is not cancelled, even if this provider moved the partition
// before.
func TestReassignmentByAnotherToolIsNotCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: flight()})}
		moves := []Move{{From: []int32{1, 2}, To: []int32{1, 5}, InFlight: true}}
		e := New(kafka, Settings{})
		o, err := e.Run(t.Context(), Job{Topic: "orders", Moves: moves, OnInterruption: Cancel})
		if says := "another tool is moving it to the replicas [1, 3]"; err == nil || !strings.Contains(o.Kept[0], says) {
			t.Errorf("%v, %+v; want %q", err, o, says)
		}
		_, err = e.Run(t.Context(), Job{Topic: "orders", Moves: moves, CancelNow: true})
		var left *NotCancelledError
		if !errors.As(err, &left) || !strings.Contains(left.Reasons[0], "another tool") {
			t.Errorf("%v", err)
		}
		if len(kafka.submitted) > 0 {
			t.Errorf("Submitted %v", kafka.submitted)
		}
		idle(t, e)
	})
}

// A reassignment that cannot be cancelled stays in progress and is reported with the reason, within
// seconds. One that had ended before is done.
func TestFailedCancellationIsReportedWithItsReason(t *testing.T) {
	refusal := &kafkaapi.Error{Code: 39, CodeName: "INVALID_REPLICA_ASSIGNMENT", Message: "it would require an unclean leader election"}
	for name, c := range map[string]struct {
		untold  bool
		refusal error
		ends    bool
		says    string
	}{
		"state not readable": {untold: true, says: "its state could not be read"},
		"rejected":           {refusal: refusal, says: "the brokers rejected the cancellation"},
		"not confirmed":      {says: "did not confirm the cancellation in time"},
		"had ended":          {refusal: kafkaapi.ErrNoReassignment, ends: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			time.AfterFunc(5*time.Second, interrupt)
			kafka := &scripted{}
			kafka.at = func(string, int) kafkaapi.TopicState {
				if c.ends && ctx.Err() != nil && len(kafka.submitted) > 1 {
					return rest(1, 3)
				}
				return flight()
			}
			kafka.listing = func(int) error {
				if c.untold && ctx.Err() != nil {
					return errors.New("no controller")
				}
				return nil
			}
			kafka.answer = func(_ context.Context, sent map[int32][]int32) map[int32]error {
				if sent[0] == nil && c.refusal != nil {
					return map[int32]error{0: c.refusal}
				}
				return nil
			}
			e := New(kafka, Settings{})
			start := time.Now()
			o, err := e.Run(ctx, Job{Topic: "orders", Moves: swap(), OnInterruption: Cancel})
			if took := time.Since(start); !errors.Is(err, context.Canceled) || took > 5*time.Second+cancelTimeout+time.Second {
				t.Errorf("%s: %v after %s", name, err, took)
			}
			if c.ends {
				if !slices.Equal(o.Done, []int32{0}) || len(o.Kept) > 0 {
					t.Errorf("%s: %+v", name, o)
				}
			} else if !slices.Equal(o.InFlight, []int32{0}) || !strings.Contains(o.Kept[0], c.says) {
				t.Errorf("%s: %+v, want %q", name, o, c.says)
			}
			idle(t, e)
		})
	}
}

// If the response to a cancellation is lost, or a broker hangs, the cluster says whether the
// reassignment was cancelled, has ended before, or goes on.
func TestCancellationWithALostResponseIsConfirmed(t *testing.T) {
	lost := &kafkaapi.BrokerError{Broker: 1, Request: "AlterPartitionReassignments", Err: errors.New("EOF")}
	for name, c := range map[string]struct {
		hangs bool
		then  kafkaapi.TopicState
		check func(Outcome) bool
	}{
		"cancelled":                     {false, rest(1, 2), func(o Outcome) bool { return slices.Equal(o.Restored, []int32{0}) && len(o.Kept) == 0 }},
		"cancelled in another order":    {false, rest(2, 1), func(o Outcome) bool { return strings.Contains(o.Kept[0], "former order") }},
		"cancelled by a hanging broker": {true, rest(1, 2), func(o Outcome) bool { return slices.Equal(o.Restored, []int32{0}) && len(o.Kept) == 0 }},
		"ended before":                  {false, rest(1, 3), func(o Outcome) bool { return slices.Equal(o.Done, []int32{0}) && len(o.Kept) == 0 }},
		"in progress": {false, flight(), func(o Outcome) bool {
			return strings.Contains(o.Kept[0], "did not confirm the cancellation in time: broker 1")
		}},
		"in progress at a hanging broker": {true, flight(), func(o Outcome) bool {
			return strings.Contains(o.Kept[0], "did not confirm the cancellation in time: broker 1")
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			time.AfterFunc(5*time.Second, interrupt)
			kafka, cancelled := &scripted{}, false
			kafka.at = func(string, int) kafkaapi.TopicState {
				if cancelled {
					return c.then
				}
				return flight()
			}
			kafka.answer = func(ctx context.Context, sent map[int32][]int32) map[int32]error {
				if sent[0] != nil && !cancelled {
					return nil
				}
				cancelled = true
				if c.hangs {
					<-ctx.Done()
				}
				return map[int32]error{0: lost}
			}
			start := time.Now()
			o, err := New(kafka, Settings{}).Run(ctx, Job{Topic: "orders", Moves: swap(), OnInterruption: Cancel})
			if took := time.Since(start); !errors.Is(err, context.Canceled) || took > 5*time.Second+cancelTimeout+time.Second || !c.check(o) {
				t.Errorf("%s: %v after %s: %+v", name, err, took, o)
			}
		})
	}
}

// A reassignment to entirely different brokers that ends just before it is cancelled is done. None of
// its former replicas is in sync then.
func TestCancelAfterTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(3, 4)})}
		kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
			return map[int32]error{0: kafkaapi.ErrNoReassignment}
		}
		o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: []Move{{From: []int32{1, 2}, To: []int32{3, 4}, InFlight: true}}, CancelNow: true})
		if err != nil || !slices.Equal(o.Done, []int32{0}) || !slices.Equal(o.TopicState.Partitions[0].Replicas, []int32{3, 4}) {
			t.Errorf("%v, %+v", err, o)
		}
	})
}

func TestJobThatDoesNotWaitCancelsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: flight()})}
		o, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap(), Detach: true, OnInterruption: Cancel})
		if err != nil || len(o.InFlight) != 1 || len(kafka.submitted) != 1 {
			t.Errorf("%+v, %v after the submissions %v", o, err, kafka.submitted)
		}
	})
}
