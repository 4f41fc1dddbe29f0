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

// maxReadAge is how old the poll may be on which a submission rests.
const maxReadAge = time.Second

// submit checks the next reassignments, sets their throttle and submits them. It also sets the throttle of
// reassignments that were in progress before their job. f may have been read in this round.
// polled is when the poll began, because one of its two responses can be that old.
func (l *loop) submit(round context.Context, f facts, polled time.Time) {
	batch, f := l.next(round, f)
	l.setThrottle(round, batch)
	batch = slices.DeleteFunc(batch, func(t *task) bool { return t.stage != waiting || t.job.ctx.Err() != nil })

	// The allowed age doubles, so that moves also start on a cluster that is always slow.
	for age := maxReadAge; len(batch) > 0 && (time.Since(polled) > age || f.isOlderThan(age)); age *= 2 {
		if f.isOlderThan(maxReadAge) {
			f = l.readFacts(round, l.brokersToAsk(batch), l.listed)
		}
		polled = time.Now() // the poll comes last, because it is usually quick
		batch = l.checkAgain(round, batch, f)
	}
	if len(batch) == 0 || round.Err() != nil {
		return
	}

	l.warnOfDisks(batch, f)
	l.hasMoved.Store(true)
	rejected := reassign(round, l.kafka, batch, func(t *task) []int32 { return t.To })
	now := time.Now()
	for _, t := range batch {
		switch err := rejected[t]; {
		case err == nil:
			t.submitted(now)
		case isRejection(err):
			l.refuse(t, err)
		default:
			t.stage, t.rejection = inFlight, err
			l.notBefore = now.Add(firstPoll) // the next poll decides whether it was accepted
		}
	}
	l.pause = firstPoll
}

// next returns the tasks to submit now, and the facts that allow it.
func (l *loop) next(round context.Context, f facts) ([]*task, facts) {
	slots := l.slotsOf(l.inProgress())
	candidates := l.candidates(slots)
	if len(candidates) == 0 {
		return nil, f
	}

	judged := candidates
	if l.lacksTurns {
		judged = l.tasksIn(waiting)
	}
	if brokers := l.brokersToAsk(judged); !f.covers(brokers) {
		f = l.readFacts(round, brokers, l.listed)
	}
	l.noteAlive(f.alive)
	if l.lacksTurns {
		l.giveTurns(f, judged)
	}

	admitted := l.newAdmission(f).admit(candidates, time.Now())
	return slots.take(l.withReadyFollowers(round, admitted)), f
}

// candidates returns the waiting tasks for which their brokers have room under the limit. It rejects those that
// would wait for stalled reassignments.
func (l *loop) candidates(s slots) (tasks []*task) {
	for _, t := range l.tasksIn(waiting) {
		if !t.job.prepared || t.job.ctx.Err() != nil || !l.isUndisturbed(t) {
			continue
		}

		if needed := t.load(); t.job.Detach || fits(needed, s.load, s.limit) {
			tasks = append(tasks, t)
		} else if err := s.stalledAhead(needed); err != nil {
			l.refuse(t, err)
		}
	}
	return tasks
}

// checkAgain polls once more, and returns the tasks of a batch that may still start. It is for a
// round in which a slow broker has delayed the submission.
func (l *loop) checkAgain(round context.Context, batch []*task, f facts) []*task {
	l.readAgain(round, batch)

	var unchanged []*task
	for _, t := range batch {
		state := l.states[t.Topic]
		seen := state.Partition(t.Partition)
		isSame := state.ID == t.job.seen.ID && (l.isMoving(t) || slices.Equal(seen.Replicas, t.seen.Replicas))
		if isSame && l.isUndisturbed(t) && t.job.ctx.Err() == nil {
			t.seen = seen
			unchanged = append(unchanged, t)
		}
	}

	// A partition with a new leader needs a slot of that broker.
	admitted := l.newAdmission(f).admit(unchanged, time.Now())
	return l.slotsOf(l.inProgress()).take(l.withReadyFollowers(round, admitted))
}

// isUndisturbed reports whether the last poll shows that no other tool is moving the partition to other
// replicas, or has moved it. Submitting over a reassignment in progress makes Kafka 4.3 and 4.4 get stuck.
func (l *loop) isUndisturbed(t *task) bool {
	return readError(l.states[t.Topic]) == nil && t.confirmations == 0 && !l.isMovedElsewhere(t)
}

// isMovedElsewhere reports whether the last poll shows a reassignment of the partition to other replicas.
func (l *loop) isMovedElsewhere(t *task) bool {
	move, inProgress := l.states[t.Topic].Moving[t.Partition]
	return inProgress && !slices.Equal(move.Target(), t.To)
}

// isMoving reports whether the last poll shows a reassignment of the partition.
func (l *loop) isMoving(t *task) bool {
	_, is := l.states[t.Topic].Moving[t.Partition]
	return is
}

func (l *loop) refuse(t *task, err error) {
	t.stage, t.rejection = rejected, err
	l.releaseSoon()
}

// isRejection reports whether a request was certainly not carried out. After other errors it may have
// been: its response was lost, or the broker got none from the controller.
func isRejection(err error) bool {
	var fromBroker *kafkaapi.Error
	return errors.As(err, &fromBroker) && !fromBroker.Temporary()
}

// reassign submits the replicas of all tasks and returns the errors of those that were rejected. Nil
// replicas cancel. It sends a second request only if some of the jobs keep the counts.
func reassign(ctx context.Context, kafka Kafka, tasks []*task, replicas func(*task) []int32) map[*task]error {
	var anyCount, sameCount map[string]map[int32][]int32
	for _, t := range tasks {
		if to := replicas(t); t.job.KeepsCounts && len(to) == len(t.From) {
			sameCount = kafkaapi.SetPartition(sameCount, t.Topic, t.Partition, to)
		} else {
			anyCount = kafkaapi.SetPartition(anyCount, t.Topic, t.Partition, to)
		}
	}

	var ofAny, ofSame map[string]map[int32]error
	if len(anyCount) > 0 {
		ofAny = kafka.Reassign(ctx, anyCount)
	}
	if len(sameCount) > 0 {
		ofSame = kafka.ReassignKeepingCounts(ctx, sameCount)
	}

	rejected := map[*task]error{}
	for _, t := range tasks {
		err := ofSame[t.Topic][t.Partition]
		if kafkaapi.IsOtherCount(err) {
			err = fmt.Errorf("%w: %w", ErrMoved, err)
		}
		if err = cmp.Or(err, ofAny[t.Topic][t.Partition]); err != nil {
			rejected[t] = err
		}
	}
	return rejected
}

// setThrottle throttles the batch, and reassignments that were in progress before their job. Tasks
// of the batch that cannot be throttled are rejected. Those in progress go on, with a warning.
func (l *loop) setThrottle(ctx context.Context, batch []*task) {
	tasks := slices.DeleteFunc(slices.Concat(batch, l.tasksIn(inFlight)), func(t *task) bool { return t.throttled })
	for _, t := range slices.Concat(batch, l.inProgress()) {
		if t.throttled && l.throttler.LacksRate(t.Move) {
			tasks = append(tasks, t)
		}
	}
	tasks = slices.DeleteFunc(tasks, func(t *task) bool { return len(t.Adding()) == 0 || t.confirmations > 0 })
	if len(tasks) == 0 {
		return
	}
	failed, warnings := l.throttler.Set(ctx, movesOf(tasks))
	if ctx.Err() != nil {
		return // interrupted: the tasks still wait, and the throttle is removed with their jobs
	}
	for _, t := range tasks {
		t.throttled = true
		err := failed[t.Topic][t.Partition]
		switch {
		case err == nil:
		case t.stage == waiting:
			l.refuse(t, err)
		default:
			warnings = append(warnings, fmt.Sprintf("Partition %d of topic %q is being moved without a throttle, because it could not be set: %v.", t.Partition, t.Topic, errors.Unwrap(err)))
		}
	}
	l.warnings = append(l.warnings, warnings...)
}

func movesOf(tasks []*task) []Move {
	moves := make([]Move, 0, len(tasks))
	for _, t := range tasks {
		moves = append(moves, t.Move)
	}
	return moves
}

// inProgress returns all reassignments that are in progress or may be, including those whose job has
// returned.
func (l *loop) inProgress() []*task { return slices.Concat(l.detached, l.tasksIn(inFlight)) }

// tasksIn returns the tasks of a stage in all jobs.
func (l *loop) tasksIn(s stage) (tasks []*task) {
	for _, j := range l.jobs {
		for _, t := range j.tasks {
			if t.stage == s {
				tasks = append(tasks, t)
			}
		}
	}
	return tasks
}

// noteAlive tells the throttler of brokers that have come back, because it could not set their rates.
func (l *loop) noteAlive(alive map[int32]bool) {
	if alive == nil {
		return
	}
	for id, is := range alive {
		if is && l.alive != nil && !l.alive[id] {
			l.throttler.Returned(id)
		}
	}
	l.alive = alive
}
