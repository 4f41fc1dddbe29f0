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
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// submit sets the throttle of the next reassignments and submits them. It also sets that of
// reassignments that were in progress before their job.
func (l *loop) submit(round context.Context, dirs LogDirs) {
	batch := l.withDiskSpace(round, l.next(), dirs)
	l.setThrottle(round, batch)
	batch = slices.DeleteFunc(batch, func(t *task) bool { return t.stage != waiting || t.job.ctx.Err() != nil })
	if len(batch) == 0 || round.Err() != nil {
		return
	}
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

func (l *loop) refuse(t *task, err error) {
	t.stage, t.rejection = rejected, err
	l.releasable = true
}

// isRejection reports whether a request was certainly not carried out. After other errors it may have
// been: its response was lost, or the broker got none from the controller.
func isRejection(err error) bool {
	var fromBroker *kafkaapi.Error
	return errors.As(err, &fromBroker) && !fromBroker.Temporary()
}

// reassign submits the replicas of all tasks with one request and returns the errors of those that
// were rejected. Nil replicas cancel.
func reassign(ctx context.Context, kafka Kafka, tasks []*task, replicas func(*task) []int32) map[*task]error {
	var byTopic map[string]map[int32][]int32
	for _, t := range tasks {
		byTopic = kafkaapi.SetPartition(byTopic, t.Topic, t.Partition, replicas(t))
	}
	if len(byTopic) == 0 {
		return nil
	}
	errs := kafka.Reassign(ctx, byTopic)
	rejected := map[*task]error{}
	for _, t := range tasks {
		if err := errs[t.Topic][t.Partition]; err != nil {
			rejected[t] = err
		}
	}
	return rejected
}

// setThrottle throttles the batch, and reassignments that were in progress before their job. Tasks
// of the batch that cannot be throttled are rejected. Those in progress go on, with a warning.
func (l *loop) setThrottle(ctx context.Context, batch []*task) {
	tasks := slices.Clone(batch)
	for _, j := range l.jobs {
		tasks = append(tasks, j.in(inFlight)...)
	}
	tasks = slices.DeleteFunc(tasks, func(t *task) bool { return t.throttled || len(t.Adding()) == 0 || t.confirmations > 0 })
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

// release removes the throttle that no reassignment needs any more.
func (l *loop) release(ctx context.Context) {
	if !l.releasable {
		return
	}
	l.releasable = false
	needed := l.inProgress()
	for _, j := range l.jobs {
		needed = append(needed, j.in(waiting)...)
	}
	l.warnings = append(l.warnings, l.throttler.Release(ctx, movesOf(needed))...)
}

// next returns the tasks to submit now: those that the limit allows, those that copy nothing, and
// all of detached jobs. Stalled reassignments do not count for the limit, and blocked ones only for the
// brokers that are down. Otherwise the others would wait as long as a broker is down.
func (l *loop) next() []*task {
	var tasks, candidates []*task
	load := map[int32]int{}
	for _, t := range l.inProgress() {
		for id, n := range t.load() {
			if t.stalled == "" && (!t.blocked || !l.meter.last.down[id].IsZero()) {
				load[id] += n
			}
		}
	}
	for _, j := range l.jobs {
		for _, t := range j.in(waiting) {
			switch {
			case !j.prepared || j.ctx.Err() != nil || l.movedByOthers(t):
			case j.Detach:
				tasks = append(tasks, t)
				for id, n := range t.load() {
					load[id] += n
				}
			default:
				candidates = append(candidates, t)
			}
		}
	}
	return append(tasks, schedule(candidates, load, l.settings.MaxMovesPerBroker)...)
}

// inProgress returns all reassignments that are in progress or may be, including those whose job has
// returned.
func (l *loop) inProgress() []*task {
	tasks := slices.Clone(l.detached)
	for _, j := range l.jobs {
		tasks = append(tasks, j.in(inFlight)...)
	}
	return tasks
}

// movedByOthers returns whether another tool is moving the partition to other replicas, or seems to have
// moved it. Submitting over a reassignment in progress makes Kafka 4.3 and 4.4 get stuck.
func (l *loop) movedByOthers(t *task) bool {
	move, inProgress := l.states[t.Topic].Moving[t.Partition]
	return inProgress && !slices.Equal(move.Target(), t.To) || t.confirmations > 0
}

// load returns how many replicas a reassignment copies into or out of each broker: one into each new
// broker, all of them out of the leader, and one for each broker that loses its replica, because other
// tools count those too. It is empty if nothing is copied.
func (t *task) load() map[int32]int {
	adding := t.Adding()
	if len(adding) == 0 {
		return nil
	}
	load := map[int32]int{}
	for _, id := range slices.Concat(adding, t.Removing()) {
		load[id] = 1
	}
	if t.seen.Leader >= 0 {
		load[t.seen.Leader] = len(adding)
	}
	return load
}

// schedule picks reassignments to submit now, in the order to submit them. load has the copies in
// progress of each broker, to which it adds those of the picked ones. No broker gets more copies than
// limit. The one exception is a reassignment that needs more than the limit by itself: it may start if
// its brokers are idle. Those that copy nothing always go.
func schedule(waiting []*task, load map[int32]int, limit int) (picked []*task) {
	for _, t := range slices.SortedFunc(slices.Values(waiting), compare) {
		needed, fits := t.load(), true
		for id, n := range needed {
			fits = fits && (load[id] == 0 || load[id]+n <= limit)
		}
		if !fits {
			continue
		}
		for id, n := range needed {
			load[id] += n
		}
		picked = append(picked, t)
	}
	return picked
}

// compare orders reassignments by how soon they should start.
func compare(a, b *task) int {
	return cmp.Or(
		cmp.Compare(a.rank(), b.rank()),
		cmp.Compare(uint64(a.size), uint64(b.size)), // an unknown size, which is -1, comes last
		cmp.Compare(a.Topic, b.Topic),
		cmp.Compare(a.Partition, b.Partition),
	)
}

// rank is 0 for a reassignment that copies nothing, 1 if a replica is out of sync, so that it may be a
// repair, and 2 for others.
func (t *task) rank() int {
	switch {
	case len(t.Adding()) == 0:
		return 0
	case len(placement.Added(t.seen.InSyncReplicas, t.seen.Replicas)) > 0:
		return 1
	}
	return 2
}
