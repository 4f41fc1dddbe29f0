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

// expectAt fails the test unless a topic got its write within a few polls after a time, or never.
func expectAt(t *testing.T, writes map[string]time.Duration, topic string, want time.Duration) {
	t.Helper()
	got, isWritten := writes[topic]
	if isWritten == (want == never) || isWritten && (got < want || got > want+3*lastPoll) {
		t.Errorf("The writes are %v, want that of %s at %s", writes, topic, want)
	}
}

// expectLate fails the test unless an error names broker 2 and some texts, and has come after one stall timeout.
func expectLate(t *testing.T, c *tiered, err error, texts ...string) {
	t.Helper()
	for _, text := range append(texts, "broker 2", "stall_timeout (5m0s)") {
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("It does not say %q: %v", text, err)
		}
	}
	if took := time.Since(c.start); took < patience || took > patience+2*requestTimeout {
		t.Errorf("It took %s", took)
	}
}

func TestMoveWaitsForTheFollowerThatCanLead(t *testing.T) {
	type ids = []int32
	for name, tt := range map[string]struct {
		leader             int32
		from, to           ids
		outOfSync, offline ids
		starts             time.Duration
		asksNothing        bool
	}{
		"it comes first":                       {leader: 1, from: ids{1, 2}, to: ids{2, 1}, starts: renewal},
		"it comes first beside a copy":         {leader: 1, from: ids{1, 2}, to: ids{2, 1, 3}, starts: renewal},
		"it comes first out of sync":           {leader: 1, from: ids{1, 2}, to: ids{2, 1}, outOfSync: ids{2}, starts: renewal},
		"the leader leaves":                    {leader: 1, from: ids{2, 1}, to: ids{2}, starts: renewal},
		"the leader leaves after a copy":       {leader: 1, from: ids{2, 1}, to: ids{2, 3}, starts: renewal},
		"it is next after one out of sync":     {leader: 1, from: ids{3, 1, 2}, to: ids{3, 2}, outOfSync: ids{3}, starts: renewal},
		"it may be in sync after the copy":     {leader: 1, from: ids{2, 1, 3}, to: ids{2, 3, 4}, outOfSync: ids{2}, starts: renewal},
		"it is down, and another one leads":    {leader: 1, from: ids{2, 1, 3}, to: ids{2, 3}, outOfSync: ids{2}, offline: ids{2}},
		"another one comes first":              {leader: 1, from: ids{1, 2, 3}, to: ids{3, 2, 1}},
		"another one succeeds the leader":      {leader: 1, from: ids{1, 2, 3}, to: ids{3, 2}},
		"it leads already":                     {leader: 2, from: ids{1, 2}, to: ids{2, 1}, asksNothing: true},
		"it stays first, and the leader stays": {leader: 1, from: ids{2, 1}, to: ids{2, 1, 3}, asksNothing: true},
		"a follower changes":                   {leader: 1, from: ids{1, 3}, to: ids{1, 2}, asksNothing: true},
		"it is new":                            {leader: 1, from: ids{1}, to: ids{2}, asksNothing: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(tt.leader, tt.from...)
				c.behindUntil(2, renewal)
				orders := c.partitions["orders"]
				orders.OfflineReplicas = tt.offline
				orders.InSyncReplicas = slices.DeleteFunc(slices.Clone(tt.from), func(id int32) bool { return slices.Contains(tt.outOfSync, id) })

				if outcome, err := c.executor().Run(t.Context(), c.job("orders", tt.to...)); err != nil || len(outcome.Done) != 1 {
					t.Fatalf("%+v, %v", outcome, err)
				}
				expectAt(t, c.moved, "orders", tt.starts)
				if tt.asksNothing && c.configReads+len(c.lookups) > 0 {
					t.Errorf("It has read %d configs, and the offsets %v", c.configReads, c.lookups)
				}
			})
		})
	}
}

func TestTopicWithoutALimitIsAskedForNoOffset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		c.behindUntil(2, never)
		delete(c.partitions, "orders")

		e := c.executor()
		_, moveErr := e.Run(t.Context(), c.job("plain", 2, 1))
		electErr := c.elect(t.Context(), e, c.elections())
		expectAt(t, c.elected, "plain", 0)
		if err := errors.Join(moveErr, electErr); err != nil || c.configReads != 1 || len(c.lookups) > 0 {
			t.Errorf("It has read %d configs, and the offsets %v: %v", c.configReads, c.lookups, err)
		}
	})
}

func TestElectionSeesALimitThatCameAfterItsReorder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		c.behindUntil(2, 2*renewal)

		e := c.executor()
		_, moveErr := e.Run(t.Context(), c.job("plain", 2, 1))
		time.Sleep(renewal)
		c.limitsPlain = true

		if err := c.elect(t.Context(), e, c.elections()); errors.Join(moveErr, err) != nil {
			t.Fatal(moveErr, err)
		}
		expectAt(t, c.elected, "plain", 2*renewal)
	})
}

func TestMoveGivesUpOnAFollowerThatStaysBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 2, 1)
		c.behindUntil(2, never)

		e := c.executor()
		outcome, err := e.Start(t.Context(), c.job("orders", 2), c.job("plain", 2))[0].Wait()
		if err != nil {
			t.Fatal(err)
		}
		expectLate(t, c, outcome.Rejected, "partitions [0]", "has not caught up with tiered storage", "server.log")
		expectAt(t, c.moved, "orders", never)
		expectAt(t, c.moved, "plain", 0)

		t.Log("An election of the same follower does not wait again.")
		err = c.elect(t.Context(), e, c.elections())
		expectLate(t, c, err, "server.log")
		expectAt(t, c.elected, "orders", never)
	})
}

func TestSilentFollowerIsNotKnownToBeReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		c.hung = []int32{2}

		outcome, _ := c.executor().Run(t.Context(), c.job("orders", 2, 1))
		expectLate(t, c, outcome.Rejected, "is not known to have caught up", "did not answer ListOffsets", "is running and answers")
		expectAt(t, c.moved, "orders", never)
		if blocked := time.Duration(c.lookups[2]) * requestTimeout; blocked > patience/3 {
			t.Errorf("It has held up the other partitions for %s", blocked)
		}
	})
}

func TestHungLeaderIsLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2, 3)
		c.hung = []int32{1}
		c.offsets[1] = func(time.Duration) int64 { return 200 }
		c.behindUntil(2, renewal)

		e := c.executor()
		_, moveErr := e.Run(t.Context(), c.job("orders", 2, 3, 1))
		electErr := c.elect(t.Context(), e, c.elections()[:1])
		expectAt(t, c.moved, "orders", renewal) // broker 3 has shown the offset
		expectAt(t, c.elected, "orders", renewal)
		if err := errors.Join(moveErr, electErr); err != nil || c.lookups[1] != 1 {
			t.Errorf("It has asked the leader %d times: %v", c.lookups[1], err)
		}
	})
}

func TestOffsetToReachNeedsAnAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 2, 1)
		c.hung = []int32{1, 2}
		c.behindUntil(2, 2*time.Minute)

		waits := &c.executor().followers
		handovers := []handover{c.elections()[0].handover()}
		waits.check(t.Context(), handovers, nil)

		c.hung = nil
		time.Sleep(downTimeout)
		reason := waits.check(t.Context(), handovers, nil)[replicaOn(2)]
		if w := waits.waits[replicaOn(2)]; reason == nil || w.wanted != 100 {
			t.Errorf("The wait is %+v", w)
		}
	})
}

// The leader uploads all the time, and the follower learns of that every 30 seconds.
func TestReorderOfABusyTopicWaitsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		c.offsets[1] = func(now time.Duration) int64 { return 100 + now.Milliseconds() }
		c.offsets[2] = func(now time.Duration) int64 { return now.Truncate(renewal).Milliseconds() }

		e := c.executor()
		_, moveErr := e.Run(t.Context(), c.job("orders", 2, 1))
		electErr := c.elect(t.Context(), e, c.elections()[:1])
		if err := errors.Join(moveErr, electErr); err != nil {
			t.Fatal(err)
		}
		expectAt(t, c.moved, "orders", renewal)
		expectAt(t, c.elected, "orders", renewal)
	})
}

func TestElectionAsksTheFollowerOfAReorderAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		pause        time.Duration
		offsetBefore int64
	}{
		"it has restarted":                     {patience + time.Minute, 100},
		"the first uploads came in some hours": {3 * time.Hour, -1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, 1, 2)
				before := func(time.Duration) int64 { return tt.offsetBefore }
				c.offsets[1], c.offsets[2] = before, before

				e := c.executor()
				_, moveErr := e.Run(t.Context(), c.job("orders", 2, 1))
				time.Sleep(tt.pause)
				clear(c.offsets)
				c.behindUntil(2, tt.pause+renewal)

				if err := c.elect(t.Context(), e, c.elections()[:1]); errors.Join(moveErr, err) != nil {
					t.Fatal(moveErr, err)
				}
				expectAt(t, c.elected, "orders", tt.pause+renewal)
			})
		})
	}
}

func TestElectionWaitsForTheFollower(t *testing.T) {
	for name, tt := range map[string]struct {
		ready   time.Duration
		change  func(*tiered)
		elected time.Duration
	}{
		"it catches up":   {ready: renewal, elected: renewal},
		"it stays behind": {ready: never, elected: never},
		"Kafka elects it": {ready: never, elected: renewal, change: func(c *tiered) { c.partitions["orders"].Leader = 2 }},
		"another one comes first": {ready: renewal + 10*time.Second, elected: 3 * renewal, change: func(c *tiered) {
			c.partitions["orders"].Replicas = []int32{3, 2, 1}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, 2, 1, 3)
				c.behindUntil(2, tt.ready)
				c.behindUntil(3, 3*renewal)
				if tt.change != nil {
					c.later(renewal, func() { tt.change(c) })
				}

				result, err := c.executor().Elect(t.Context(), c.elections(), nil)
				expectAt(t, c.elected, "plain", 0)
				expectAt(t, c.elected, "orders", tt.elected)
				if tt.elected == never {
					expectLate(t, c, result.Held, "has not changed the leader of orders-0, because", "server.log")
				} else if len(result.Held) > 0 {
					t.Error(result.Held)
				}
				if err != nil || result.Count != len(c.elected) {
					t.Errorf("The result is %+v, %v", result, err)
				}
			})
		})
	}
}

func TestElectionDoesNotWaitForADeletedTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 2, 1)
		c.behindUntil(2, never)
		c.later(renewal, func() { delete(c.partitions, "orders") })

		result, err := c.executor().Elect(t.Context(), c.elections(), nil)
		if took := time.Since(c.start); err != nil || len(result.Unknown) != 1 || took > 2*renewal {
			t.Errorf("%+v after %s: %v", result, took, err)
		}
	})
}

func TestFollowerOutOfSyncIsNotElected(t *testing.T) {
	for name, change := range map[string]func(*kafkaapi.PartitionDescription){
		"it lags":                   func(p *kafkaapi.PartitionDescription) { p.InSyncReplicas = []int32{1} },
		"it was the last one to go": func(p *kafkaapi.PartitionDescription) { p.Leader, p.OfflineReplicas = -1, []int32{1, 2} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, 2, 1)
				change(c.partitions["orders"])
				change(c.partitions["plain"])

				result, err := c.executor().Elect(t.Context(), c.elections(), nil)
				if err != nil || len(result.Rejected) != 1 || !errors.Is(result.Rejected[0].Err, kafkaapi.ErrPreferredLeaderNotAvailable) {
					t.Errorf("%+v, %v", result, err)
				}
				expectAt(t, c.elected, "orders", never)
				expectAt(t, c.elected, "plain", 0) // Kafka decides
			})
		})
	}
}

func TestInterruptEndsTheWaitForAFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 2, 1)
		c.behindUntil(2, never)
		ctx, interrupt := context.WithCancel(t.Context())
		time.AfterFunc(renewal, interrupt)

		e := c.executor()
		outcome, moveErr := e.Run(ctx, c.job("orders", 2))
		electErr := c.elect(ctx, e, c.elections()[:1])
		if !errors.Is(moveErr, context.Canceled) || !errors.Is(electErr, context.Canceled) || len(outcome.Rejected) != 1 {
			t.Fatalf("%+v, %v, %v", outcome, moveErr, electErr)
		}
		for _, said := range []string{outcome.Rejected.Error(), electErr.Error()} {
			if !strings.Contains(said, "broker 2 has not caught up with tiered storage.") {
				t.Errorf("It does not give the reason of the wait: %s", said)
			}
		}
		if took := time.Since(c.start); took > renewal+lastPoll || len(c.moved)+len(c.elected) > 0 {
			t.Errorf("After %s, it has moved %v and elected %v", took, c.moved, c.elected)
		}
	})
}

func TestCancellationDoesNotWaitForAFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2) // the order that Kafka leaves when it cancels the move
		c.behindUntil(2, never)

		cancelled := Move{From: []int32{2, 1}, To: []int32{1, 3}, InFlight: true}
		outcome, err := c.executor().Run(t.Context(), Job{Topic: "orders", Moves: []Move{cancelled}, CancelNow: true})
		if err != nil || len(outcome.Restored) != 1 || !slices.Equal(c.partitions["orders"].Replicas, cancelled.From) {
			t.Errorf("%+v, %v", outcome, err)
		}
		expectAt(t, c.moved, "orders", 0)
	})
}
