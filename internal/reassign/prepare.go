// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// firstReads are the responses that new jobs need before their first submission.
type firstReads struct {
	jobs      []*activeJob
	facts     facts
	throttled throttle.Throttled
}

// startFirstReads sends the requests for the jobs that are not prepared, and returns a function that waits for the
// responses. None of them depends on the poll, so they all take one round trip together.
func (l *loop) startFirstReads(round context.Context) (await func() firstReads) {
	var first firstReads
	var topics []string
	for _, j := range l.jobs {
		if !j.prepared && j.Until == nil && !j.CancelNow && !j.OnlyWaits {
			first.jobs, topics = append(first.jobs, j), append(topics, j.Topic)
		}
	}

	var reading sync.WaitGroup
	if len(topics) > 0 {
		reading.Go(func() { first.throttled = throttle.ReadThrottled(round, l.kafka, topics...) })
	}

	// New moves change the order of all that wait.
	if slices.ContainsFunc(first.jobs, (*activeJob).changesBrokers) {
		brokers, listed := l.brokersToAsk(l.tasksIn(waiting)), l.listed
		reading.Go(func() { first.facts = l.readFacts(round, brokers, listed) })
		l.lacksTurns = true
	}

	return func() firstReads {
		reading.Wait()
		return first
	}
}

// changesBrokers reports whether a job has yet to add or remove a replica.
func (j *activeJob) changesBrokers() bool {
	return j.ctx.Err() == nil && slices.ContainsFunc(j.in(waiting), func(t *task) bool { return !placement.SameSet(t.From, t.To) })
}

// prepare takes over the throttles that earlier applies left on the topics of new jobs, if the poll has shown these topics.
func (l *loop) prepare(round context.Context, first firstReads) {
	var earlier []throttle.Earlier
	for _, j := range first.jobs {
		deleted := errors.Is(l.states[j.Topic].Err, kafkaapi.ErrUnknownTopic) // brokers may still have its rates
		if j.seen.Name == "" && !deleted {
			continue
		}

		j.prepared = true
		earlier = append(earlier, throttle.Earlier{
			Topic:    j.Topic,
			Noted:    j.Throttle,
			Declared: j.Declared,
			Resumes:  (j.Creates || len(j.Moves) > 0) && !j.OnlyKnownRates,
			Moves:    movesOf(j.tasks),
			Moving:   func(p int32) bool { _, moves := j.seen.Moving[p]; return moves },
		})
	}
	if len(earlier) == 0 {
		return
	}

	l.warnings = append(l.warnings, l.throttler.TakeOver(round, first.throttled, earlier)...)
	l.releaseBy = time.Now()
	for _, t := range slices.Concat(l.tasksIn(waiting), l.inProgress()) {
		t.measureSize(first.facts.LogDirs)
	}
}
