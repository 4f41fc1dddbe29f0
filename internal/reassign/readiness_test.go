// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"
)

type tieredChange = func(*tiered)

func dead(broker int32) tieredChange { return func(c *tiered) { c.kill(broker) } }

func hung(broker int32) tieredChange { return func(c *tiered) { c.hung = append(c.hung, broker) } }

func old(brokers ...int32) tieredChange { return func(c *tiered) { c.old = brokers } }

func hides39(c *tiered) { c.hides39 = true }

func blankUntil(ready time.Duration, brokers ...int32) tieredChange {
	return func(c *tiered) {
		for _, id := range brokers {
			c.behindUntil(id, ready)
		}
	}
}

// Broker 1 leads, and a declared list puts broker 2 first.
func TestWhenAFollowerMayLead(t *testing.T) {
	type changes = []tieredChange
	for name, tt := range map[string]struct {
		given  changes
		starts time.Duration
	}{
		"it is dead":                       {changes{dead(2)}, never},
		"it is dead, without uploads":      {changes{dead(2), blankUntil(never, 1, 3)}, 0},
		"it hangs, without uploads":        {changes{hung(2), blankUntil(never, 1, 3)}, requestTimeout},
		"it is dead, and a follower knows": {changes{dead(2), blankUntil(never, 1)}, never},
		"it is dead, and the leader hangs": {changes{dead(2), hung(1), blankUntil(never, 3)}, never},

		"it is old":                             {changes{old(2)}, 0},
		"it is dead, and the leader is old":     {changes{dead(2), old(1, 3)}, never},
		"it has an offset, the leader is old":   {changes{old(1, 3)}, 0},
		"it learns one, the leader is old":      {changes{old(1, 3), blankUntil(renewal, 2)}, renewal},
		"it learns none, the leader is old":     {changes{old(1, 3), blankUntil(never, 2)}, learningTime},
		"a follower knows, the leader is old":   {changes{old(1), blankUntil(2*learningTime, 2)}, 2 * learningTime},
		"it has none, and the leader hangs":     {changes{hung(1), blankUntil(never, 2, 3)}, requestTimeout},
		"it is the first one to show Kafka 3.9": {changes{hides39, old(1, 3), blankUntil(renewal, 2)}, renewal},

		"Kafka 3.8 alone":                       {changes{hides39, old(1, 2, 3)}, 0},
		"Kafka 3.8 alone, and it is dead":       {changes{hides39, old(1, 2, 3), dead(2)}, 0},
		"Kafka 3.8 alone, and the leader hangs": {changes{hides39, old(1, 2, 3), hung(1)}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, 1, 2, 3)
				for _, change := range tt.given {
					change(c)
				}

				e := c.executor()
				outcome, err := e.Run(t.Context(), c.job("orders", 2, 1, 3))
				expectAt(t, c.moved, "orders", tt.starts)
				if err != nil || len(outcome.Rejected) > 0 != (tt.starts == never) {
					t.Fatalf("%+v, %v", outcome, err)
				}

				if tt.starts != never { // the election neither waits again, nor holds it back
					_ = c.elect(t.Context(), e, c.elections()[:1])
					expectAt(t, c.elected, "orders", tt.starts)
				}
			})
		})
	}
}

func TestNextLeaderShowsThatNothingIsUploaded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2, 3)
		c.behindUntil(3, never)
		c.partitions["orders"].OfflineReplicas = []int32{1, 2}
		c.later(renewal, func() { c.partitions["orders"].Leader = 3 })

		_, _ = c.executor().Run(t.Context(), c.job("orders", 2, 1, 3))
		expectAt(t, c.moved, "orders", renewal)
	})
}

func TestMinuteOfAFollowerBeginsWhenItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		old(1)(c)
		c.behindUntil(2, never)
		c.later(renewal, func() { c.kill(2) })
		c.later(2*learningTime, func() { c.partitions["orders"].OfflineReplicas = nil })

		_, _ = c.executor().Run(t.Context(), c.job("orders", 2, 1))
		expectAt(t, c.moved, "orders", 3*learningTime)
	})
}

func TestShortStallTimeoutNeitherFailsNorShortensTheMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 1, 2)
		old(1)(c)
		c.behindUntil(2, never)

		_, _ = New(c, Settings{StallTimeout: renewal}).Run(t.Context(), c.job("orders", 2, 1))
		expectAt(t, c.moved, "orders", learningTime)
	})
}

// Broker 1 leads. Broker 2 is behind, and dies during the wait.
func TestOnlyAReorderOfTheBalanceSkipsAnOfflineFollower(t *testing.T) {
	type ids = []int32
	for name, tt := range map[string]struct {
		from, to  ids
		ofBalance bool
		starts    time.Duration
	}{
		"a reorder of the balance":          {ids{1, 2}, ids{2, 1}, true, renewal},
		"a declared reorder":                {ids{1, 2}, ids{2, 1}, false, never},
		"the balance removes the leader":    {ids{1, 2}, ids{2, 3}, true, never},
		"a declared move removes it":        {ids{1, 2}, ids{2, 3}, false, never},
		"it was first, and a copy is next":  {ids{2, 1}, ids{2, 3}, true, never},
		"it was first, and another is next": {ids{2, 1, 3}, ids{2, 3, 4}, true, renewal},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, tt.from...)
				c.behindUntil(2, never)
				c.later(renewal, func() { c.kill(2) })

				job := c.job("orders", tt.to...)
				job.SkipsOffline = tt.ofBalance
				_, _ = c.executor().Run(t.Context(), job)
				expectAt(t, c.moved, "orders", tt.starts)
			})
		})
	}
}

func TestElectionGivesUpAFollowerDuringTheWait(t *testing.T) {
	for name, change := range map[string]tieredChange{
		"it dies": dead(2),
		"it lags": func(c *tiered) { c.partitions["orders"].InSyncReplicas = []int32{1} },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTiered(1, 2, 1)
				c.behindUntil(2, never)
				c.later(renewal, func() { change(c) })

				result, err := c.executor().Elect(t.Context(), c.elections(), nil)
				if err != nil || len(result.Held) > 0 || len(result.Rejected) != 1 || !errors.Is(result.Rejected[0].Err, ErrOutOfSync) {
					t.Errorf("%+v, %v", result, err)
				}
				if took := time.Since(c.start); took > renewal+2*lastPoll {
					t.Errorf("It took %s", took)
				}
				expectAt(t, c.elected, "orders", never)
			})
		})
	}
}

func TestWaitIsAnnouncedOnce(t *testing.T) {
	const want = "Waiting to change leaders, because broker 2 has not caught up with tiered storage"

	for name, reportsWanted := range map[string][]string{"a move": nil, "an election": {want}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log bytes.Buffer
				ctx := tflogtest.RootLogger(t.Context(), &log)
				c := newTiered(1, 2, 1)
				c.limitsPlain = true
				c.behindUntil(2, renewal)

				var reports []string
				if reportsWanted == nil {
					for _, started := range c.executor().Start(ctx, c.job("orders", 2), c.job("plain", 2)) {
						_, _ = started.Wait()
					}
				} else {
					_, _ = c.executor().Elect(ctx, c.elections(), func(text string) { reports = append(reports, text) })
				}

				synctest.Wait()
				if strings.Count(log.String(), want) != 1 || !slices.Equal(reports, reportsWanted) {
					t.Errorf("It has reported %q, and logged:\n%s", reports, &log)
				}
			})
		})
	}
}

// After an interrupt, the configs of all topics are unreadable.
func TestInterruptBeginsNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTiered(1, 2, 1)
		c.behindUntil(2, renewal)
		ctx, interrupt := context.WithCancel(t.Context())
		interrupt()

		e := c.executor()
		if result, err := e.Elect(ctx, c.elections(), nil); !errors.Is(err, context.Canceled) || len(result.Held) > 0 {
			t.Errorf("%+v, %v", result, err)
		}

		t.Log("Another resource still waits for that follower.")
		_ = c.elect(t.Context(), e, c.elections())
		expectAt(t, c.elected, "orders", renewal)
	})
}
