// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

const (
	// neededConfirmations is how many polls in a row must see a reassignment done.
	neededConfirmations = 2
	// divergedTimeout is how long polls must show unexpected replicas before an error blames another tool.
	divergedTimeout = 30 * time.Second
)

// activeJob is a job in the executor.
type activeJob struct {
	Job
	ctx   context.Context
	tasks []*task
	// seen is the topic as the last successful poll showed it.
	seen kafkaapi.TopicState
	// prepared: earlier throttles were taken over.
	prepared     bool
	diskWarnings []DiskWarning

	outcome Outcome
	err     error
	done    chan struct{}
}

func newActiveJob(ctx context.Context, job Job) *activeJob {
	if job.OnlyCounts {
		job.OnlyWaits, job.Detach = true, true
	}

	j := &activeJob{Job: job, ctx: ctx, done: make(chan struct{})}
	for _, m := range job.Moves {
		m.Topic, m.IsForeign = job.Topic, m.IsForeign || job.OnlyWaits
		t := &task{Move: m, job: j, onlyCounts: job.OnlyCounts, size: -1, seen: kafkaapi.PartitionDescription{Leader: -1}}
		if m.InFlight {
			t.stage = inFlight
		}
		if job.AnyDisk {
			t.ceiling = Unchecked
		} else if job.Optional[m.Partition] {
			t.ceiling = UpToLimit
		}
		j.tasks = append(j.tasks, t)
	}
	return j
}

// in returns the job's tasks of a stage.
func (j *activeJob) in(s stage) []*task {
	return slices.DeleteFunc(slices.Clone(j.tasks), func(t *task) bool { return t.stage != s })
}

// takesOver reports whether the job has a reassignment that was only counted so far. It must not count twice.
func (j *activeJob) takesOver(t *task) bool {
	return t.onlyCounts && t.Topic == j.Topic && slices.ContainsFunc(j.Moves, func(m Move) bool { return m.Partition == t.Partition })
}

// finished returns whether nothing is left to do. A detached job is done when its reassignments are
// accepted, and the throttler knows of them. Otherwise they would stay throttled if they end during the apply.
func (j *activeJob) finished() bool {
	return !slices.ContainsFunc(j.tasks, func(t *task) bool {
		lacksThrottle := !t.throttled && !t.IsForeign && len(t.Adding()) > 0
		return t.stage == waiting || t.stage == inFlight && (!j.Detach || t.rejection != nil || lacksThrottle)
	})
}

// close fills in the outcome and lets Run return.
func (j *activeJob) close(held throttle.Rates, warnings []string) {
	o := Outcome{Rejected: RejectedError{}, Kept: map[int32]string{}, Throttle: held, Warnings: warnings, TopicState: j.seen}
	o.DiskWarnings = j.diskWarnings
	if !j.prepared {
		o.Throttle = j.Throttle
	}
	lists := map[stage]*[]int32{waiting: &o.Waiting, inFlight: &o.InFlight, finished: &o.Done, restored: &o.Restored}
	for _, t := range j.tasks {
		if reason := t.hold.reason; t.stage == waiting && reason != nil && !errors.Is(reason, errUnanswered) {
			t.stage, t.rejection = rejected, reason // the error then says what it has waited for
		}
		if list := lists[t.stage]; list != nil {
			*list = append(*list, t.Partition)
		} else {
			o.Rejected[t.Partition] = t.rejection
		}
		if t.notCancelled != "" {
			o.Kept[t.Partition] = t.notCancelled
		}
	}
	for _, list := range lists {
		slices.Sort(*list)
	}
	if j.err == nil && j.CancelNow && len(o.InFlight) > 0 {
		j.err = &NotCancelledError{o.Kept}
	}
	j.outcome = o
	close(j.done)
}

// task is the reassignment of one partition.
type task struct {
	Move
	job   *activeJob
	stage stage
	// onlyCounts: it is left alone like one of another tool, but needs slots. See Job.OnlyCounts.
	onlyCounts bool
	// rejection is why the reassignment was not accepted. In stage inFlight no broker has said so:
	// the response was lost, and the next poll shows whether it was accepted.
	rejection error
	// notCancelled is why a task that was to be cancelled goes on, or why the partition does not
	// have its former replicas.
	notCancelled string
	// throttled: Kafka has its throttle, or setting it failed.
	throttled bool
	// confirmations counts the polls in a row that saw the task done, or its partition moved by another
	// tool while it waits.
	confirmations int
	// divergedSince is the first of the polls in a row that saw unexpected replicas, or zero.
	divergedSince time.Time
	// transient are the replicas during the last reassignment that replaced one while the task waited. A broker that
	// lags shows them after the end, and the partition does not have them then, even if they are the wanted ones.
	transient []int32
	// size is that of one replica when it was last known, -1 if it never was.
	size    int64
	ceiling Ceiling
	// turn is its place in the order in which the waiting tasks fit on the disks.
	turn int
	hold hold
	// seen is the partition as the last poll showed it.
	seen  kafkaapi.PartitionDescription
	watch stallWatch
	// stalled is why the task has stalled, or "". blocked: it waits for a broker that is down, and
	// others do not wait for it.
	stalled string
	blocked bool
}

// on returns the partition's replica on a broker.
func (t *task) on(broker int32) kafkaapi.Replica {
	return kafkaapi.Replica{Topic: t.Topic, Partition: t.Partition, Broker: broker}
}

// measureSize takes the present size of the partition, if a broker has reported it.
func (t *task) measureSize(dirs LogDirs) {
	if size := dirs.sizeOf(t); size >= 0 {
		t.size = size
	}
}

// stage is how far a task is. The stages are the lists of Outcome.
type stage int

const (
	waiting stage = iota
	inFlight
	finished
	rejected
	restored
)

// update applies one poll. It returns whether the task has just ended, so that its throttle can be
// removed, and an error if the partition does not get its replicas.
func (t *task) update(state kafkaapi.TopicState, now time.Time) (over bool, err error) {
	t.seen = state.Partition(t.Partition)
	if t.stage == waiting {
		return t.checkFormer(state, now), nil
	}
	if t.stage != inFlight {
		return false, nil
	}
	position := positionOf(state, t.Partition, t.To)
	if t.job.OnlyWaits && position == diverged {
		position = arrived // its owner may cancel or change it
	}
	if t.rejection != nil && position == diverged {
		t.stage = rejected
		if errors.Is(t.rejection, context.Canceled) {
			t.stage, t.rejection = waiting, nil // an interrupt cut it off
		}
		return true, nil
	}
	if t.rejection != nil || t.watch.lastProgress.IsZero() {
		t.submitted(now) // its response was lost, or it was in progress before the job
	}
	t.watch.poll(t, now)
	isLasting := t.staysDiverged(position == diverged, now)
	if position != arrived {
		t.confirmations = 0
		if isLasting {
			return false, t.diverged(state)
		}
		return false, nil
	}
	if t.confirmations++; t.confirmations < neededConfirmations {
		return false, nil
	}
	t.stage = finished
	return true, nil
}

// staysDiverged notes whether a poll shows unexpected replicas, and reports whether all polls have for divergedTimeout.
func (t *task) staysDiverged(isDiverged bool, now time.Time) bool {
	if !isDiverged {
		t.divergedSince = time.Time{}
	} else if t.divergedSince.IsZero() {
		t.divergedSince = now
	}
	return isDiverged && now.Sub(t.divergedSince) > divergedTimeout
}

// checkFormer rejects a waiting task if enough polls in a row show that another tool has moved its
// partition. To go on would undo that without a plan, and throttle the wrong brokers. It returns whether the
// task was rejected.
func (t *task) checkFormer(state kafkaapi.TopicState, now time.Time) (over bool) {
	move, inProgress := state.Moving[t.Partition]
	replicas := t.seen.Replicas
	if inProgress && t.job.Yields && !slices.Equal(move.Target(), t.To) {
		t.stage, t.rejection = rejected, fmt.Errorf("%w: it is being moved to %s", ErrMoved, display.IDs(move.Target()))
		return true
	}
	if len(move.Adding) > 0 && len(move.Removing) > 0 {
		t.transient = move.Replicas
	}

	hasWanted := slices.Equal(replicas, t.To) && !placement.SameSet(replicas, t.transient)
	isExpected := inProgress || len(replicas) == 0 || slices.Equal(replicas, t.From) || hasWanted
	isLasting := t.staysDiverged(!isExpected, now)
	if isExpected {
		t.confirmations = 0
		return false
	}

	// A job that yields need not be certain, because its resource decides again and reports no error.
	if t.confirmations++; t.confirmations < neededConfirmations || !isLasting && !t.job.Yields {
		return false
	}
	t.stage, t.rejection = rejected, fmt.Errorf("%w: it has the replicas %s, not %s", ErrMoved, display.IDs(replicas), display.IDs(t.From))
	return true
}

// submitted begins to watch a reassignment that the brokers have accepted.
func (t *task) submitted(now time.Time) {
	t.stage, t.rejection = inFlight, nil
	t.watch = stallWatch{
		lastProgress: now,
		lastCopied:   now,
		measuredAt:   now,
		synced:       slices.Clone(t.seen.InSyncReplicas),
		missing:      -1,
	}
}

// diverged describes a partition that has, or is being moved to, other replicas than those that the
// brokers accepted.
func (t *task) diverged(state kafkaapi.TopicState) error {
	if move, inProgress := state.Moving[t.Partition]; inProgress {
		return fmt.Errorf("partition %d is being moved to the replicas %s, not %s: another tool has changed the reassignment", t.Partition, display.IDs(move.Target()), display.IDs(t.To))
	}
	reason := "another tool has moved it or cancelled the reassignment"
	if placement.SameSet(t.seen.Replicas, t.To) {
		reason = "the brokers accepted the new order but did not keep it"
	}
	return fmt.Errorf("partition %d has the replicas %s, not %s: %s", t.Partition, display.IDs(t.seen.Replicas), display.IDs(t.To), reason)
}

// position says whether a partition has its wanted replicas.
type position int

const (
	// diverged: it has other replicas, or is being moved to others.
	diverged position = iota
	// moving: it is being moved to them.
	moving
	// arrived: it has them in order, and is not being moved.
	arrived
)

// positionOf judges one poll. One is not enough to call a reassignment done: the list of
// reassignments is empty some milliseconds before brokers show the final replicas, and if replicas
// are only added, brokers show the final list at once (Kafka 2.4 to 4.4).
func positionOf(state kafkaapi.TopicState, partition int32, wanted []int32) position {
	if move, inProgress := state.Moving[partition]; inProgress {
		if slices.Equal(move.Target(), wanted) {
			return moving
		}
		return diverged
	}
	if slices.Equal(state.Partition(partition).Replicas, wanted) {
		return arrived
	}
	return diverged
}
