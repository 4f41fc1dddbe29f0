// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const (
	// gatherTime is how long a new job waits for others that start at the same moment, to share its
	// first requests. Two polls are at least so far apart.
	gatherTime = 20 * time.Millisecond
	// firstPoll and lastPoll are the shortest and the longest pause between two polls.
	firstPoll = 50 * time.Millisecond
	lastPoll  = 1500 * time.Millisecond
	// maxPollGap is the most time that one successful poll adds to the timeouts of a task.
	maxPollGap = 2 * lastPoll
	// After an interrupt, requests in progress may continue for grace: if a write were cut off, its
	// effect would be unknown. Then the clean-up has cancelTimeout and releaseTimeout.
	grace          = 5 * time.Second
	cancelTimeout  = 10 * time.Second
	releaseTimeout = 5 * time.Second
	// A job ends with the error of its reads if none has succeeded for outageTimeout and
	// outageReads reads. While a controller that hangs is replaced, a single read takes two request
	// timeouts.
	outageTimeout = time.Minute
	outageReads   = 3
)

// loop is the goroutine that serves all jobs. It owns their state, so nothing is locked while a
// request is in progress.
type loop struct {
	*Executor
	jobs  []*activeJob
	pause time.Duration
	// notBefore is the earliest time of the next poll, even if a job wakes the loop.
	notBefore time.Time
	// polledAt is when the last poll ended, with any result.
	polledAt time.Time
	// The results of the last poll by topic. lastRead is when a poll last succeeded, failedReads
	// how many have failed since.
	states      map[string]kafkaapi.TopicState
	lastRead    time.Time
	failedReads int
	meter       meter
	dirs        *dirReader
	// listed are all reassignments of the cluster, as of the last poll that has shown them.
	listed Listed
	// lacksTurns: the order of the waiting tasks is not final.
	lacksTurns bool
	// releaseBy is when unneeded throttles must be removed. It is zero if nothing has ended since the last time.
	releaseBy time.Time
	// returning are the jobs that have ended, and return when their throttle is removed.
	returning []*activeJob
	// warnings are for the next job that returns.
	warnings []string
}

func newLoop(e *Executor) *loop {
	now, interval := time.Now(), min(measureInterval, e.settings.StallTimeout/3)
	return &loop{
		Executor: e, polledAt: now, notBefore: now.Add(gatherTime),
		meter: meter{interval: interval, next: now.Add(interval), lastBegan: now, loggedAt: now},
	}
}

// run serves jobs until none is left.
func (l *loop) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l.dirs = newDirReader(ctx, l.kafka)
	for l.acceptJobs() {
		round, end := l.roundContext(ctx)
		l.runRound(ctx, round)
		end()
		l.wait()
	}
}

// acceptJobs takes in new jobs. It returns false if there are none at all, which ends the loop.
func (l *loop) acceptJobs() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.looping = len(l.jobs)+len(l.newJobs) > 0; !l.looping {
		return false
	}
	l.mu.Unlock()
	time.Sleep(time.Until(l.notBefore)) //nolint:forbidigo // no event says that no other resource will come; a reassignment takes far longer
	l.mu.Lock()
	if len(l.newJobs) > 0 {
		l.pause, l.lastRead, l.failedReads = firstPoll, time.Now(), 0
	}
	for _, j := range l.newJobs {
		l.detached = slices.DeleteFunc(l.detached, j.takesOver)
	}
	l.jobs, l.newJobs = append(l.jobs, l.newJobs...), nil
	return true
}

// roundContext returns the context for the requests of one round. It ends some time after all jobs have
// been interrupted.
func (l *loop) roundContext(ctx context.Context) (round context.Context, end context.CancelFunc) {
	round, end = context.WithCancel(ctx)
	jobs := slices.Clone(l.jobs)
	go func() {
		for _, j := range jobs {
			select {
			case <-j.ctx.Done():
			case <-round.Done():
				return
			}
		}
		time.AfterFunc(grace, end)
	}()
	return round, end
}

// wait waits for the next poll or until it is woken up.
func (l *loop) wait() {
	if len(l.jobs) == 0 {
		return
	}
	select {
	case <-time.After(l.nextPause()):
	case <-l.wake:
	}
	l.pause = min(l.pause*3/2, lastPoll)
}

// nextPause returns the time until the next poll. One that confirms the end of a reassignment waits only for notBefore.
func (l *loop) nextPause() time.Duration {
	if slices.ContainsFunc(l.tasksIn(inFlight), l.hasJustArrived) {
		return 0
	}
	return l.pause
}

func (l *loop) hasJustArrived(t *task) bool {
	return t.confirmations > 0 && readError(l.states[t.Topic]) == nil
}

// runRound reads the topics of all jobs, and then takes the next step of each partition.
func (l *loop) runRound(ctx, round context.Context) {
	awaitFirstReads := l.startFirstReads(round)
	began := time.Now()
	now := l.read(round)
	l.skipUnseenTime(now)
	l.notBefore = now.Add(gatherTime)
	l.measure(ctx, now)
	ended := map[*activeJob]error{}
	for _, j := range l.jobs {
		if ends, err := l.judge(j, now); ends {
			ended[j] = err
		}
	}
	l.updateDetached(now)
	first := awaitFirstReads()
	l.prepare(round, first)
	f := first.facts
	if cancelled := l.end(ctx, round, ended); cancelled {
		f = facts{} // replicas have left their directories
	}
	l.submit(round, f, began)
	if l.isReleaseDue() {
		l.release(round)
	}
}

// read polls the topics of all jobs, and returns the time.
func (l *loop) read(round context.Context) time.Time {
	var names []string
	for _, j := range l.jobs {
		names = append(names, j.Topic)
	}
	for _, t := range l.detached {
		names = append(names, t.Topic)
	}
	l.states = l.readStates(round, names)
	now := time.Now()
	l.failedReads++
	for _, state := range l.states {
		if err := readError(state); err == nil || isFinal(err) {
			l.lastRead, l.failedReads = now, 0 // the cluster responds
		}
	}
	return now
}

// skipUnseenTime takes the time of a failed or late poll out of the timeouts of all tasks. Their problems may have ended
// meanwhile, and a late list of reassignments comes with old metadata.
func (l *loop) skipUnseenTime(now time.Time) {
	for _, t := range slices.Concat(l.tasksIn(waiting), l.inProgress()) {
		unseen := now.Sub(l.polledAt)
		if readError(l.states[t.Topic]) == nil {
			unseen = max(unseen-maxPollGap, 0)
		}

		w := &t.watch
		for _, since := range []*time.Time{&t.divergedSince, &t.hold.since, &w.downSince, &w.lastProgress, &w.measuredAt} {
			if !since.IsZero() {
				*since = since.Add(min(unseen, now.Sub(*since)))
			}
		}
	}
	l.polledAt = now
}

// readStates describes topics and their reassignments, by name. It notes those of the whole cluster.
func (l *loop) readStates(ctx context.Context, names []string) map[string]kafkaapi.TopicState {
	slices.Sort(names)
	states := make(map[string]kafkaapi.TopicState, len(names))
	for _, state := range l.kafka.DescribeTopicStates(ctx, slices.Compact(names)) {
		if states[state.Name] = state; state.MovesErr == nil {
			l.listed = state.AllMoving
		}
	}
	return states
}

// readError returns why the topic or its reassignments are unknown. A cluster that does not support
// reassignments has none.
func readError(state kafkaapi.TopicState) error {
	if state.Err == nil && errors.Is(state.MovesErr, kafkaapi.ErrUnsupported) {
		return nil
	}
	return cmp.Or(state.Err, state.MovesErr)
}

// isFinal reports whether the cluster will give the same answer to the next read.
func isFinal(err error) bool {
	return errors.Is(err, kafkaapi.ErrUnknownTopic) || errors.Is(err, kafkaapi.ErrNotAuthorized) || errors.Is(err, kafkaapi.ErrWrongCluster)
}

// judge applies the last poll to a job. It returns whether the job ends, and the reason if it ends
// early.
func (l *loop) judge(j *activeJob, now time.Time) (ends bool, err error) {
	state := l.states[j.Topic]
	readErr := readError(state)
	if readErr == nil {
		j.seen = state
		err = l.updateTasks(j, now)
	}
	switch stalled := l.stalled(j, now); {
	case j.ctx.Err() != nil:
		return true, context.Cause(j.ctx)
	case err != nil:
		return true, err
	case len(j.tasks) > 0 && j.finished():
		return true, nil
	case errors.Is(readErr, kafkaapi.ErrUnknownTopic):
		return true, &GoneError{fmt.Errorf("topic %q was deleted during the reassignment: %w", j.Topic, readErr)}
	case readErr != nil:
		// A wait of hours must survive a short outage.
		return isFinal(readErr) || now.Sub(l.lastRead) > outageTimeout && l.failedReads >= outageReads, readErr
	case j.CancelNow:
		return true, nil
	case len(stalled.Reasons) > 0:
		return true, stalled
	case j.Until != nil:
		ends, err = j.Until(state)
		return ends || err != nil, err
	}
	return len(j.tasks) == 0, nil
}

// updateTasks applies the last poll to the partitions of a job. The error says that one does not get
// its replicas.
func (l *loop) updateTasks(j *activeJob, now time.Time) (err error) {
	if j.TopicID != "" && j.seen.ID != j.TopicID {
		return &GoneError{fmt.Errorf("topic %q was deleted and re-created during the reassignment: its id was %s and is %s", j.Topic, j.TopicID, j.seen.ID)}
	}
	for _, t := range j.tasks {
		over, diverged := t.update(j.seen, now)
		err = cmp.Or(err, diverged)
		if over && t.stage == finished {
			l.noteDeparture(t.Removing(), now)
		}
		if over {
			l.releaseSoon()
		} else if t.stage == inFlight && t.confirmations > 0 {
			l.pause = firstPoll // those that began with it may end soon
		}
	}
	return err
}

// stalled finds the stalled reassignments of a job, with their reasons.
func (l *loop) stalled(j *activeJob, now time.Time) *StalledError {
	found := &StalledError{Reasons: map[int32]string{}, IsStarved: true}
	for _, t := range j.in(inFlight) {
		if t.judgeStall(now, l.meter.last, l.settings); t.stalled != "" {
			found.Reasons[t.Partition], found.IsStarved = t.stalled, found.IsStarved && t.isStarved(l.meter.last, l.settings)
		}
	}
	return found
}

// updateDetached applies the last poll to the reassignments whose jobs have returned.
func (l *loop) updateDetached(now time.Time) {
	l.detached = slices.DeleteFunc(l.detached, func(t *task) bool {
		state := l.states[t.Topic]
		if err := readError(state); err != nil && !errors.Is(err, kafkaapi.ErrUnknownTopic) {
			return false
		}
		_, _ = t.update(state, now) // only its stalls matter
		t.judgeStall(now, l.meter.last, l.settings)

		position := positionOf(state, t.Partition, t.To)
		if !l.isMoving(t) { // a broker that lags still shows the former replicas
			l.noteDeparture(t.Removing(), now)
		}
		if position != moving {
			l.releaseSoon()
		}
		return position != moving
	})
}

// end lets jobs return. It cancels the reassignments of those with CancelNow, or with Cancel after an
// interruption. The others still count for the limit and need their throttle, unless the topic is gone. The
// throttle that nothing needs any more is removed before. It returns whether there was something to cancel.
func (l *loop) end(ctx, round context.Context, ended map[*activeJob]error) bool {
	if len(ended) == 0 {
		return false
	}
	var cancelled, left []*task
	early := false
	for j, err := range ended {
		early = early || err != nil
		if err == nil && j.CancelNow || err != nil && j.OnInterruption == Cancel && !isGone(err) {
			cancelled = append(cancelled, slices.DeleteFunc(j.in(inFlight), func(t *task) bool { return t.IsForeign })...)
		}
		if !isGone(err) && (!j.OnlyWaits || j.OnlyCounts) { // a mere wait must not keep the throttle that its owner removes
			left = append(left, j.tasks...)
		}
	}
	l.cancel(ctx, cancelled)
	l.detached = append(l.detached, slices.DeleteFunc(left, func(t *task) bool { return t.stage != inFlight })...)
	l.jobs = slices.DeleteFunc(l.jobs, func(j *activeJob) bool { _, is := ended[j]; return is })
	if early { // the time of these jobs may be over, so the clean-up has its own
		limited, cancel := context.WithTimeout(ctx, releaseTimeout)
		defer cancel()
		round = limited
	}
	for j, err := range ended {
		for _, t := range j.in(finished) {
			l.meter.returned.add(t, l.meter.last)
		}
		j.err, l.returning = err, append(l.returning, j)
	}

	if early || len(l.tasksIn(waiting)) == 0 {
		l.release(round)
	} else {
		l.postponeRelease()
	}
	return len(cancelled) > 0
}
