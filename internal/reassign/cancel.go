// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

// cancel cancels reassignments in progress, restores the former order of the replicas, and waits until
// brokers show the outcome. Tasks that go on have a reason in notCancelled. These are partitions that
// another tool moves by now, and those that need their new replicas. Kafka would cancel the latter too. If
// unclean leader election is enabled, it would even lose data.
func (l *loop) cancel(ctx context.Context, tasks []*task) {
	if len(tasks) == 0 {
		return
	}
	ctx, end := context.WithTimeout(ctx, cancelTimeout)
	defer end()

	brokers := map[int32]bool{}
	for _, t := range tasks {
		for _, id := range slices.Concat(t.From, t.To) {
			brokers[id] = true
		}
	}
	limited, endReading := context.WithTimeout(ctx, cancelTimeout/5)
	defer endReading()
	health := l.readFacts(limited, brokers, nil).health
	l.readAgain(ctx, tasks)
	for _, t := range tasks {
		t.notCancelled = l.cannotCancel(t, health)
	}

	l.hasMoved.Store(true)
	l.submitCancellations(ctx, cancellable(tasks))
	l.restoreOrder(ctx, cancellable(tasks))
	for _, t := range tasks {
		if t.stage == restored {
			l.noteDeparture(t.Adding(), time.Now())
		}
		if state := l.states[t.Topic]; readError(state) == nil {
			t.job.seen = state
		}
	}
}

// submitCancellations cancels reassignments, and sets the stage that each has reached.
func (l *loop) submitCancellations(ctx context.Context, tasks []*task) {
	// After these errors a task may have ended before it was cancelled: Kafka says that nothing was in
	// progress, or its response was lost.
	unclear := l.submitWithinHalf(ctx, tasks, func(*task) []int32 { return nil })
	for t, err := range unclear {
		if isRejection(err) && !errors.Is(err, kafkaapi.ErrNoReassignment) {
			t.notCancelled = fmt.Sprintf("the brokers rejected the cancellation: %v", err)
		}
	}
	tasks = cancellable(tasks)
	for _, t := range l.awaitAll(ctx, tasks, func(t *task) bool { return atRest(t, l.states[t.Topic], unclear[t] != nil) }) {
		t.notCancelled = "the brokers did not confirm the cancellation in time"
		if err := unclear[t]; err != nil {
			t.notCancelled += fmt.Sprintf(": %v", err)
		}
	}
	for _, t := range cancellable(tasks) {
		now := l.states[t.Topic].Partition(t.Partition).Replicas
		t.stage = restored
		if unclear[t] != nil && slices.Equal(now, t.To) {
			t.stage = finished
		} else if !placement.SameSet(now, t.From) {
			t.notCancelled = fmt.Sprintf("it is not being moved any more and has the replicas %s, because another tool has moved it", display.IDs(now))
		}
	}
}

// restoreOrder submits the former replicas of cancelled tasks whose order has changed: a
// cancellation keeps the order of the reassignment (Kafka 2.8 to 4.4). The brokers are the same, so
// nothing is copied.
func (l *loop) restoreOrder(ctx context.Context, tasks []*task) {
	isRestored := func(t *task) bool { return positionOf(l.states[t.Topic], t.Partition, t.From) == arrived }
	tasks = slices.DeleteFunc(tasks, func(t *task) bool { return t.stage != restored || isRestored(t) })
	for t, err := range l.submitWithinHalf(ctx, tasks, func(t *task) []int32 { return t.From }) {
		if isRejection(err) {
			t.notCancelled = fmt.Sprintf("it was cancelled, but the brokers rejected the former order of its replicas: %v", err)
		}
	}
	for _, t := range l.awaitAll(ctx, cancellable(tasks), isRestored) {
		t.notCancelled = "it was cancelled, but its replicas do not have their former order yet"
	}
}

// submitWithinHalf is reassign with half of the time that is left, so that the cluster can still be
// asked for the outcome if no response comes.
func (l *loop) submitWithinHalf(ctx context.Context, tasks []*task, replicas func(*task) []int32) map[*task]error {
	deadline, _ := ctx.Deadline()
	ctx, end := context.WithTimeout(ctx, time.Until(deadline)/2)
	defer end()
	return reassign(ctx, l.kafka, tasks, replicas)
}

// cancellable returns the tasks without a reason against it.
func cancellable(tasks []*task) []*task {
	return slices.DeleteFunc(slices.Clone(tasks), func(t *task) bool { return t.notCancelled != "" })
}

// readAgain polls the topics of the tasks.
func (l *loop) readAgain(ctx context.Context, tasks []*task) {
	var topics []string
	for _, t := range tasks {
		topics = append(topics, t.Topic)
	}
	maps.Copy(l.states, l.readStates(ctx, topics))
}

// awaitAll polls until done is true for all tasks in enough polls in a row. If the context ends first,
// it returns the others.
func (l *loop) awaitAll(ctx context.Context, tasks []*task, done func(*task) bool) (pending []*task) {
	if len(tasks) == 0 {
		return nil
	}
	confirmed := 0
	_ = poll.Until(ctx, firstPoll/2, lastPoll/3, func() (bool, error) {
		l.readAgain(ctx, tasks)
		pending = slices.DeleteFunc(slices.Clone(tasks), func(t *task) bool { return readError(l.states[t.Topic]) == nil && done(t) })
		if confirmed++; len(pending) > 0 {
			confirmed = 0
		}
		return confirmed == neededConfirmations, nil
	})
	return pending
}

// atRest returns whether brokers show the outcome of a cancellation. For some milliseconds they
// show both the former and the new replicas. A reassignment that ended before it could be cancelled
// may have its new replicas. If it only adds replicas, only their being in sync tells that from a broker that lags.
func atRest(t *task, state kafkaapi.TopicState, ended bool) bool {
	if _, inProgress := state.Moving[t.Partition]; inProgress {
		return false
	}
	p := state.Partition(t.Partition)
	now, both := p.Replicas, slices.Concat(t.From, t.Adding())
	isDone := ended && slices.Equal(now, t.To) && len(placement.Added(p.InSyncReplicas, t.Adding())) == 0
	return len(now) > 0 && (placement.SameSet(now, t.From) || !placement.SameSet(now, both) || isDone)
}

// cannotCancel returns why a reassignment must go on, or "".
func (l *loop) cannotCancel(t *task, health kafkaapi.Health) string {
	state := l.states[t.Topic]
	if readError(state) != nil {
		return "its state could not be read"
	}
	t.seen = state.Partition(t.Partition)
	move, inProgress := state.Moving[t.Partition]
	if !inProgress {
		return "" // it has just ended, and a cancellation changes nothing
	}
	if !slices.Equal(move.Target(), t.To) {
		return fmt.Sprintf("another tool is moving it to the replicas %s", display.IDs(move.Target()))
	}

	return t.needsNewReplicas(health)
}

// CancelProblem returns why a job with CancelNow and KeepHealthy would not cancel the reassignment of a
// partition, or "" if it would.
func CancelProblem(health kafkaapi.Health, move Move, p kafkaapi.PartitionDescription) string {
	t := task{Move: move, seen: p, job: &activeJob{CancelNow: true, KeepHealthy: true}}
	return t.needsNewReplicas(health)
}

// needsNewReplicas is losesReplicas with the reason for each former replica that is not healthy.
func (t *task) needsNewReplicas(health kafkaapi.Health) string {
	healthy := map[int32]bool{}
	for _, id := range t.seen.Replicas {
		healthy[id] = health.Of(t.Topic, t.seen, id) == kafkaapi.Healthy
	}
	reason := losesReplicas(t, healthy)
	for _, id := range t.From {
		if reason != "" && !healthy[id] {
			reason += ", and " + health.Why(t.Topic, t.seen, id)
		}
	}
	return reason
}

// losesReplicas returns why a partition needs its new replicas, or "" if its reassignment can be cancelled.
// Without a healthy former replica, it would have no leader. After an interruption, it also keeps a healthy
// new replica that replaces a former one that is not: with fewer than min.insync.replicas, Kafka rejects
// producers. If healthy is nil, all replicas in sync are.
func losesReplicas(t *task, healthy map[int32]bool) string {
	good := slices.DeleteFunc(slices.Clone(t.seen.InSyncReplicas), func(id int32) bool { return healthy != nil && !healthy[id] })
	left := len(good) - len(placement.Added(t.From, good))
	switch {
	case left == 0:
		return fmt.Sprintf("none of its former replicas %s is alive and in sync, so without the new ones it would have no leader", display.IDs(t.From))
	case left < min(len(t.From), len(good)) && (!t.job.CancelNow || t.job.KeepHealthy):
		return fmt.Sprintf("it has %d replicas in sync, and with its former replicas %s it would have only %d", len(good), display.IDs(t.From), left)
	}
	return ""
}
