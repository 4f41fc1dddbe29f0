// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestSmallMoveReadsLogDirsOnceAndOnlyPausesBetweenPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{
			at:   after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: rest(1, 3)}),
			dirs: volumes(func() int64 { return 150 }, 100),
		}
		start := time.Now()

		outcome, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
		if err != nil || len(outcome.Done) != 1 {
			t.Fatalf("%+v, %v", outcome, err)
		}
		if took := time.Since(start); kafka.asked != 1 || kafka.described != 3 || took > 2*gatherTime+firstPoll {
			t.Errorf("%d reads of log directories and %d polls in %s", kafka.asked, kafka.described, took)
		}
	})
}

// Each response takes a tenth of a second.
func TestFirstSubmissionTakesOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 100 * time.Millisecond
		start, submitted := time.Now(), time.Duration(0)

		kafka := &scripted{at: after(map[int]kafkaapi.TopicState{1: rest(1, 2), 2: rest(1, 3)})}
		kafka.listing = func(int) error { <-time.After(roundTrip); return nil }
		kafka.dirs = func(ctx context.Context, id int32) kafkaapi.BrokerLogDirs {
			if id == 3 {
				<-time.After(roundTrip)
			}
			return volumes(func() int64 { return 150 }, 100)(ctx, id)
		}
		kafka.answer = func(context.Context, map[int32][]int32) map[int32]error {
			submitted = time.Since(start)
			return nil
		}

		outcome, err := New(kafka, Settings{}).Run(t.Context(), Job{Topic: "orders", Moves: swap()})
		if err != nil || len(outcome.Done) != 1 || submitted != gatherTime+roundTrip {
			t.Errorf("%+v, %v, submitted after %s of simulated time", outcome, err, submitted)
		}
	})
}

// Two topics share one slot, and each move has ended at the first poll after its submission.
func TestEndedMoveDelaysNeitherTheNextOneNorItsConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{dirs: volumes(func() int64 { return 1000 }, 100)}
		var polls []time.Time
		kafka.listing = func(int) error { polls = append(polls, time.Now()); return nil }
		kafka.at = func(topic string, _ int) kafkaapi.TopicState {
			state := rest(1, 2)
			for _, sent := range kafka.submitted {
				if sent[topic] != nil {
					state = rest(1, 3)
				}
			}
			state.Name = topic
			return state
		}

		jobs := []Job{{Topic: "a", Moves: swap(), AnyDisk: true}, {Topic: "b", Moves: swap(), AnyDisk: true}}
		for _, started := range New(kafka, Settings{MaxMovesPerBroker: 1}).Start(t.Context(), jobs...) {
			if outcome, err := started.Wait(); err != nil || len(outcome.Done) != 1 {
				t.Fatalf("%+v, %v", outcome, err)
			}
		}
		if len(kafka.submitted) != 2 || len(polls) != 4 || polls[3].Sub(polls[2]) != gatherTime {
			t.Errorf("%d submissions, and polls at %v", len(kafka.submitted), polls)
		}
	})
}
