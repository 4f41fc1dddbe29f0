// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// transfer returns a task for the gate.
func (t *task) transfer() Transfer {
	move := t.Move
	move.InFlight = t.stage == inFlight
	return Transfer{Move: move, Size: t.size, Leader: t.seen.Leader, Ceiling: t.ceiling}
}

// isAwaited reports whether a reassignment in progress is one of this apply that is expected to end.
func (t *task) isAwaited() bool { return t.stalled == "" && !t.IsForeign }

// running returns the reassignments in progress that change some brokers. Those that were listed before a reading of the
// log directories count too, because that reading may not show all their bytes.
func (l *loop) running(brokers []int32, beforeReading Listed) []Move {
	all := map[kafkaapi.Replica]Move{}
	for _, m := range slices.Concat(beforeReading.Changing(brokers), l.listed.Changing(brokers), movesOf(l.inProgress())) {
		if changesAny(m, brokers) {
			all[partitionOf(m)] = m
		}
	}

	return slices.SortedFunc(maps.Values(all), func(a, b Move) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
}

func partitionOf(m Move) kafkaapi.Replica {
	return kafkaapi.Replica{Topic: m.Topic, Partition: m.Partition}
}

// newGate returns the gate for the waiting tasks. A partition that has lost its leader does not grow, so the last size
// that this apply has seen of it holds.
func (l *loop) newGate(dirs LogDirs, beforeReading Listed) *gate {
	sizes := map[kafkaapi.Replica]int64{}
	for _, t := range l.inProgress() {
		if t.measureSize(dirs); t.seen.Leader < 0 || dirs.sizeOf(t) >= 0 {
			sizes[partitionOf(t.Move)] = t.size
		}
	}

	running := dirs.Running(l.running(destinations(l.tasksIn(waiting)), beforeReading))
	for i, t := range running {
		if size, isKnown := sizes[partitionOf(t.Move)]; isKnown {
			running[i].Size = max(t.Size, size)
		}
	}
	return newGate(dirs, running)
}

// destinations returns the brokers on which tasks need space.
func destinations(tasks []*task) (brokers []int32) {
	for _, t := range tasks {
		brokers = append(brokers, placement.Added(brokers, t.needsSpaceOn())...)
	}
	return brokers
}

// giveTurns orders the waiting tasks as the plan did. The facts must cover all their brokers.
func (l *loop) giveTurns(f facts, waitingTasks []*task) {
	tasks := slices.Concat(waitingTasks, slices.DeleteFunc(l.inProgress(), func(t *task) bool { return !t.isAwaited() }))
	transfers := make([]Transfer, 0, len(tasks))
	for _, t := range tasks {
		t.measureSize(f.LogDirs)
		transfers = append(transfers, t.transfer())
	}

	s := newSequence(l.newGate(f.IfSeparate(), f.listed), transfers)
	for turn, next := range slices.Concat(s.steps, s.stuck) {
		tasks[next.index].turn = turn
	}
	l.lacksTurns = len(f.silent) > 0
}

// queues has the waiting tasks that copy to each broker on which they may not all stay below placement.FillLimit.
// There they start one at a time, in their turns. Only that order is known to fit, and the directory of
// each replica is then known before the next one starts.
type queues map[int32][]*task

func newQueues(g *gate, waitingTasks []*task) queues {
	q, sizes := queues{}, map[int32][]int64{}
	for _, t := range waitingTasks {
		for _, id := range t.needsSpaceOn() {
			q[id], sizes[id] = append(q[id], t), append(sizes[id], max(t.size, 0))
		}
	}

	for id, tasks := range q {
		switch space, _ := g.judge(id, UpToLimit, sizes[id]...); space {
		case spaceSuffices, spaceUnknown: // without a reading, no order is better than another
			delete(q, id)
		case spaceLacks:
			slices.SortStableFunc(tasks, func(a, b *task) int { return a.turn - b.turn })
		}
	}
	return q
}

// hasRoom asks the gate whether a task may start now. If waiting will not help, it returns the reason.
func (a *admission) hasRoom(t *task) (bool, error) {
	if a.isMoving(t) {
		return true, nil
	}

	var reason error
	for _, id := range t.needsSpaceOn() {
		if queue := a.queues[id]; len(queue) > 0 && (queue[0] != t || a.isPlacing(id)) {
			return false, nil
		}

		size := max(t.size, 0)
		belowLimit, _ := a.gate.judge(id, UpToLimit, size)
		switch space, tooLarge := a.gate.judge(id, t.ceiling, size); {
		case space == spaceUnknown: // ready has decided that it may start unchecked, and warnOfDisks says so
		case belowLimit == spaceSuffices:
		case a.sendsBefore(id, t), a.facts.at.Sub(a.lastDeparture[id]) < a.patience(space == spaceSuffices):
			return false, nil
		case space == spaceLacks && a.isBusy(id):
			return false, nil // the directories of its new replicas are only certain when these copies have ended
		case space == spaceLacks:
			reason = noRoom(tooLarge, t.ceiling)
		}
	}
	return reason == nil, reason
}

// deletionTime is twice the time after which a broker deletes the files of a moved replica by default.
const deletionTime = 2 * time.Minute

// patience returns how long a copy waits for space after the last move off its broker. One that does not fit would
// fail, so it waits for Settings.StallTimeout if that is longer.
func (a *admission) patience(fits bool) time.Duration {
	if fits {
		return deletionTime
	}
	return max(a.settings.StallTimeout, deletionTime)
}

// noteDeparture notes that brokers have lost a replica through this apply.
func (l *loop) noteDeparture(brokers []int32, now time.Time) {
	for _, id := range brokers {
		l.lastDeparture[id] = now
	}
}

func noRoom(s *Shortage, ceiling Ceiling) error {
	problem := s.String()
	if ceiling == UpToLimit && s.unsized == nil {
		problem = fmt.Sprintf("the copy may take %s of broker %d above %d %%", s.Dirs(), s.Broker, placement.FillLimit) + s.disk.unexplainedText()
	}
	return &ObstacleError{Check: CheckDiskSpace, problem: problem, remedy: s.Remedy()}
}

// sendsBefore reports whether a move of this apply off a broker is in progress, or has its turn before a task.
func (a *admission) sendsBefore(broker int32, t *task) bool {
	isAhead := func(other *task) bool {
		isBefore := other.stage == inFlight && other.isAwaited() || other.stage == waiting && other.turn < t.turn
		return isBefore && slices.Contains(other.From, broker) && !slices.Contains(other.To, broker)
	}
	return slices.ContainsFunc(a.inFlight, isAhead) || slices.ContainsFunc(a.waiting, isAhead)
}

// sendersFirst returns the tasks without the copies above the limit to a broker that another of them takes a replica
// off. Those wait for that space as if the other move had begun a moment earlier.
func (a *admission) sendersFirst(tasks []*task) []*task {
	starting := slices.Clone(tasks)
	for _, t := range tasks {
		getsRoom := func(id int32) bool {
			if len(a.queues[id]) == 0 {
				return false // all its copies stay below the limit
			}
			space, _ := a.gate.judge(id, UpToLimit, max(t.size, 0))
			return space == spaceLacks && slices.ContainsFunc(starting, func(other *task) bool { return slices.Contains(other.Removing(), id) })
		}
		if !a.isMoving(t) && slices.ContainsFunc(t.needsSpaceOn(), getsRoom) {
			starting = slices.DeleteFunc(starting, func(other *task) bool { return other == t })
		}
	}
	return starting
}

// isBusy reports whether a broker gets a copy of this apply that makes progress.
func (a *admission) isBusy(broker int32) bool {
	return slices.ContainsFunc(a.inFlight, func(t *task) bool { return t.isCopyingTo(broker) })
}

// isPlacing reports whether a broker with several directories has yet to show where it puts a new replica.
func (a *admission) isPlacing(broker int32) bool {
	return len(a.facts.disks[broker].dirs) > 1 && slices.ContainsFunc(a.inFlight, func(t *task) bool {
		_, isShown := a.facts.sizes[t.on(broker)]
		return !isShown && t.isCopyingTo(broker)
	})
}

func (t *task) isCopyingTo(broker int32) bool {
	return t.isAwaited() && !t.blocked && slices.Contains(t.Adding(), broker)
}

// DiskWarning is about a copy that has started although it may fill a disk.
type DiskWarning struct{ Summary, Detail string }

// warnOfDisks warns of copies that start without a reading of their broker or of their size, or that pass placement.FillLimit. It
// names a broker once in an apply.
func (l *loop) warnOfDisks(starting []*task, f facts) {
	g := l.newGate(f.IfSeparate(), f.listed)
	for _, t := range starting {
		for _, id := range t.needsSpaceOn() {
			if warning := g.warningFor(id, t.transfer()); warning != nil && !l.warnedOf[id] {
				l.warnedOf[id], t.job.diskWarnings = true, append(t.job.diskWarnings, *warning)
			}
		}
	}
}

// warningFor returns the warning about a copy to a broker, or nil.
func (g *gate) warningFor(broker int32, t Transfer) *DiskWarning {
	notChecked := fmt.Sprintf("Disk space of broker %d was not checked", broker)
	space, over := g.judge(broker, UpToLimit, max(t.Size, 0))
	if space == spaceUnknown {
		return &DiskWarning{
			Summary: notChecked,
			Detail: fmt.Sprintf("Broker %d has not reported its free disk space, so the provider has started copies to it without "+
				"knowing that they fit. Kafka reports it since version 3.3. Watch the disks of this broker.", broker),
		}
	}
	if t.Size < 0 {
		return &DiskWarning{
			Summary: notChecked,
			Detail: fmt.Sprintf("Partition %d of topic %q has no leader, so its size is unknown. The provider has started its copy to "+
				"broker %d without knowing that it fits. Watch the disks of this broker.", t.Partition, t.Topic, broker),
		}
	}
	if space == spaceLacks {
		return &DiskWarning{Summary: over.OverfillSummary(), Detail: over.OverfillText() + " Free disk space there."}
	}
	return nil
}
