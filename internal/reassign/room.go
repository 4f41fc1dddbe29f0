// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// transfer returns a task for a sequence.
func (t *task) transfer() Transfer {
	move := t.Move
	move.InFlight = t.stage == inFlight
	return Transfer{Move: move, Size: t.size, Leader: t.seen.Leader, Ceiling: t.ceiling, MayNotEnd: t.isStuck()}
}

// isStuck reports whether a reassignment in progress has stalled, or has long waited for a broker.
func (t *task) isStuck() bool { return t.stalled != "" || t.blocked }

// giveTurns orders the waiting tasks as the plan did. The facts must cover all their brokers.
func (l *loop) giveTurns(f facts, waitingTasks, inProgress []*task) {
	tasks := slices.Concat(waitingTasks, inProgress)
	transfers := make([]Transfer, 0, len(tasks))
	for _, t := range tasks {
		t.measureSize(f.LogDirs)
		transfers = append(transfers, t.transfer())
	}

	s := newSequence(append(transfers, l.expected...), f.LogDirs)
	for turn, next := range slices.Concat(s.steps, s.stuck) {
		tasks[next.index].turn = turn
	}
	l.lacksTurns = len(f.silent) > 0
}

// queues has the waiting tasks that copy to each broker on which they may not all stay below FillLimit.
// There they start one at a time, in their turns. Only that order is known to fit, and the directory of
// each replica is then known before the next one starts.
type queues map[int32][]*task

func newQueues(s *space, waitingTasks []*task) queues {
	q, sizes := queues{}, map[int32][]int64{}
	for _, t := range waitingTasks {
		for _, id := range t.needsSpaceOn() {
			q[id], sizes[id] = append(q[id], t), append(sizes[id], max(t.size, 0))
		}
	}

	for id, tasks := range q {
		if s.shortage(id, UpToLimit, sizes[id]...) == nil {
			delete(q, id)
		} else {
			slices.SortStableFunc(tasks, func(a, b *task) int { return a.turn - b.turn })
		}
	}
	return q
}

// hasRoom decides whether the disks allow a task to start now. If they never will, it returns the reason.
func (a *admission) hasRoom(t *task, now time.Time) (bool, error) {
	if a.isMoving(t) {
		return true, nil
	}

	var reason error
	for _, id := range t.needsSpaceOn() {
		if queue := a.queues[id]; len(queue) > 0 && (queue[0] != t || a.isPlacing(id)) {
			return false, nil
		}

		size := max(t.size, 0)
		aboveLimit, tooLarge := a.space.shortage(id, UpToLimit, size), a.space.shortage(id, t.ceiling, size)
		if aboveLimit != nil && a.mayGetRoom(t, now, aboveLimit, tooLarge) {
			return false, nil
		}
		if tooLarge != nil && a.isBusy(id) {
			return false, nil // the free space is only certain when its copies have ended
		}
		if tooLarge != nil {
			reason = noRoom(tooLarge, t.ceiling)
		}
	}
	return reason == nil, reason
}

func noRoom(s *Shortage, ceiling Ceiling) error {
	problem := s.String()
	if ceiling == UpToLimit {
		problem = fmt.Sprintf("the copy may take %s of broker %d above %d %%", s.Dirs(), s.Broker, FillLimit)
	}
	return &ObstacleError{Check: CheckDiskSpace, problem: problem, remedy: "Free disk space"}
}

// isBusy reports whether a broker takes part in a reassignment that makes progress.
func (a *admission) isBusy(broker int32) bool {
	return slices.ContainsFunc(a.running, func(t *task) bool {
		return !t.isStuck() && (slices.Contains(t.From, broker) || slices.Contains(t.To, broker))
	})
}

// isPlacing reports whether a broker with several volumes has yet to show where it puts a new replica.
func (a *admission) isPlacing(broker int32) bool {
	return len(a.facts.disks[broker].volumes) > 1 && slices.ContainsFunc(a.running, func(t *task) bool {
		_, isShown := a.facts.sizes[t.on(broker)]
		return !isShown && !t.isStuck() && slices.Contains(t.Adding(), broker)
	})
}

// mayGetRoom reports whether replicas that leave a broker before the turn of a task still take up space.
// tooLarge is nil if the task could start now.
func (a *admission) mayGetRoom(t *task, now time.Time, aboveLimit, tooLarge *Shortage) bool {
	id := aboveLimit.Broker
	isAhead := func(other *task) bool {
		isBefore := other.stage == inFlight && !other.isStuck() || other.stage == waiting && other.turn < t.turn
		return isBefore && slices.Contains(other.From, id) && !slices.Contains(other.To, id)
	}
	if slices.ContainsFunc(a.running, isAhead) || slices.ContainsFunc(a.waiting, isAhead) {
		return true
	}

	// Other files come and go too, so a small rest is only worth the wait if it decides something.
	const noise = 200 // half a percent of the volume
	pending := a.deletions[id].pending(a.facts.LogDirs, id, now.Add(-max(a.settings.StallTimeout, deletionTimeout)))
	return pending > aboveLimit.volume.total/noise || pending >= aboveLimit.missing || tooLarge != nil && pending >= tooLarge.missing
}

// deletionTimeout is the least time for which a copy waits for deleted replicas, however short Settings.StallTimeout
// is. It is twice the default delay of a broker.
const deletionTimeout = 2 * time.Minute

// deletions follows the space of the replicas that moves have taken off a broker. The broker stops listing
// such a replica at once, and deletes its files after log.segment.delete.delay.ms, a minute by default.
type deletions struct {
	replicas []kafkaapi.Replica
	bytes    int64
	last     time.Time
	// fewestUnlisted are the fewest bytes in use that no listed replica explained, in all readings.
	fewestUnlisted int64
}

// pending returns the bytes that are not free yet. It is 0 if the last replica left before a time.
func (d *deletions) pending(dirs LogDirs, broker int32, since time.Time) int64 {
	if d == nil || d.last.Before(since) {
		return 0
	}

	bytes := dirs.disks[broker].unlisted() - d.fewestUnlisted
	for _, r := range d.replicas {
		bytes += dirs.sizes[r]
	}
	return min(bytes, d.bytes)
}

// noteDisks takes the bytes in use from a reading that lists all replicas.
func (l *loop) noteDisks(f facts) {
	for id, d := range f.disks {
		if known := l.deletions[id]; known != nil {
			known.fewestUnlisted = min(known.fewestUnlisted, d.unlisted())
		} else {
			l.deletions[id] = &deletions{fewestUnlisted: d.unlisted()}
		}
	}
}

// noteEnd notes the replicas that a finished task has removed.
func (l *loop) noteEnd(t *task, now time.Time) {
	for _, id := range t.Removing() {
		l.freed.Store(id, true)
		if d := l.deletions[id]; d != nil {
			d.replicas, d.bytes, d.last = append(d.replicas, t.on(id)), d.bytes+max(t.size, 0), now
		}
	}
}

// HasFreed reports whether a move of this executor has taken a replica off a broker.
func (e *Executor) HasFreed(broker int32) bool {
	_, has := e.freed.Load(broker)
	return has
}
