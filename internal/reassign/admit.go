// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// silentTimeout is how long a partition waits for a live broker to report its free space. Then it
// starts without that check, because the provider may be unable to reach every broker.
const silentTimeout = 15 * time.Second

// facts are the state of the brokers right before a submission or a cancellation.
type facts struct {
	LogDirs
	at time.Time
	// asked are the brokers whose log directories were requested.
	asked  map[int32]bool
	health kafkaapi.Health
	// alive is nil if the cluster did not answer.
	alive map[int32]bool
}

// readFacts asks which brokers are alive, and some of them for their log directories, at the same time.
// It asks for all replicas, because their number decides which directory gets a new one.
func readFacts(ctx context.Context, kafka Kafka, brokers map[int32]bool, timeout time.Duration) facts {
	if len(brokers) == 0 {
		return facts{}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var registered []kafkaapi.Broker
	var listing sync.WaitGroup
	listing.Go(func() { registered = registeredBrokers(ctx, kafka) })
	responses := kafka.DescribeLogDirs(ctx, slices.Sorted(maps.Keys(brokers)), kafkaapi.EveryReplica())
	listing.Wait()

	return facts{
		LogDirs: LogDirsOf(responses),
		at:      time.Now(),
		asked:   brokers,
		health:  kafkaapi.NewHealth(registered, responses),
		alive:   aliveOf(registered),
	}
}

// covers reports whether all of the brokers were asked.
func (f facts) covers(brokers map[int32]bool) bool {
	for id := range brokers {
		if !f.asked[id] {
			return false
		}
	}
	return true
}

// brokersToAsk returns the brokers whose log directories decide whether the candidates may start. A new
// order of the same replicas needs none.
func brokersToAsk(candidates, inProgress []*task) map[int32]bool {
	brokers, destinations := map[int32]bool{}, map[int32]bool{}
	for _, t := range candidates {
		if sameSet(t.From, t.To) {
			continue
		}
		for _, id := range t.seen.InSyncReplicas {
			brokers[id] = true
		}
		for _, id := range t.needsSpaceOn() {
			brokers[id], destinations[id] = true, true
		}
	}

	for _, t := range inProgress {
		if t.seen.Leader >= 0 && slices.ContainsFunc(t.To, func(id int32) bool { return destinations[id] }) {
			brokers[t.seen.Leader] = true
		}
	}
	return brokers
}

// needsSpaceOn returns the brokers whose disk space is checked for a task.
func (t *task) needsSpaceOn() []int32 {
	if t.ceiling == Unchecked {
		return nil
	}
	return t.Adding()
}

// admission decides, from the facts of one round, which waiting tasks may be submitted.
type admission struct {
	*loop
	facts facts
	// running are the tasks in progress. waiting are not submitted yet, and no other tool holds them up.
	running, waiting []*task
	space            *space
	queues           queues
	// unsized are the brokers that receive a replica of unknown size.
	unsized map[int32]bool
}

// newAdmission reserves the space that reassignments in progress still need. A replica that stays where it
// is needs no more, however large it is.
func (l *loop) newAdmission(f facts, inProgress []*task) *admission {
	a := &admission{loop: l, facts: f, running: inProgress, space: f.newSpace(), unsized: map[int32]bool{}}
	a.waiting = slices.DeleteFunc(l.tasksIn(waiting), l.isMovedElsewhere)
	for _, t := range a.waiting {
		t.measureSize(f.LogDirs)
		if len(t.Adding()) == 0 {
			a.reserve(t.transfer()) // it ends at once, and may change the directory of a copy in the same request
		}
	}
	for _, t := range inProgress {
		t.measureSize(f.LogDirs)
		a.reserve(t.transfer())
		for _, id := range t.Adding() {
			if f.silent[t.seen.Leader] != nil && f.sizeOf(t) < 0 && t.stalled == "" {
				a.unsized[id] = true
			}
		}
	}
	for _, t := range l.expected {
		a.reserve(t)
	}

	a.queues = newQueues(a.space, a.waiting)
	return a
}

func (a *admission) reserve(t Transfer) {
	for _, id := range t.Adding() {
		a.space.reserve(t.on(id), t.Size)
	}
	for _, id := range t.Removing() {
		a.space.leave(t.on(id))
	}
}

// admit returns the tasks that may start now. It rejects those that never may.
func (a *admission) admit(tasks []*task, now time.Time) (admitted []*task) {
	for _, t := range tasks {
		if !a.ready(t, now) {
			continue
		}

		if hasRoom, reason := a.hasRoom(t, now); hasRoom {
			admitted = append(admitted, t)
		} else if reason != nil {
			a.refuse(t, reason)
			a.pause = firstPoll // the next task of its queue can follow
		}
	}
	return admitted
}

// hold is the memory of a waiting task that could start but for the state of the cluster.
type hold struct {
	reason error
	// since and last are the first and the latest check of a series that found a reason.
	since, last time.Time
}

// heldFor notes a reason not to start, and returns how long there has been one.
func (t *task) heldFor(reason error, now time.Time) time.Duration {
	if t.hold.reason == nil || now.Sub(t.hold.last) > downTimeout {
		t.hold.since = now
	}
	t.hold.reason, t.hold.last = reason, now
	return now.Sub(t.hold.since)
}

// ready reports whether the replicas of a task allow it to start, and whether the sizes are known that the
// check of disk space needs. If not, the task waits, because a broker may be restarting or a replica may have
// fallen behind for a moment. After Settings.StallTimeout it is rejected.
func (a *admission) ready(t *task, now time.Time) bool {
	if a.isMoving(t) {
		return true // Kafka has this reassignment already, so submitting it changes nothing
	}

	reason := a.obstacle(t)
	if reason != nil {
		if t.heldFor(reason, now) >= a.settings.StallTimeout {
			a.refuse(t, reason)
		}
		return false
	}

	if reason = a.unanswered(t); reason != nil {
		return t.heldFor(reason, now) >= min(silentTimeout, a.settings.StallTimeout)
	}
	t.hold = hold{}
	return true
}

// obstacle returns why a task must not be submitted now, apart from the free space.
func (a *admission) obstacle(t *task) error {
	if !t.job.AnyHealth {
		if problem := HealthProblem(a.facts.health, a.states[t.Topic], t.seen, t.To); problem != "" {
			return &ObstacleError{Check: CheckUnhealthyReplica, problem: problem, remedy: "Repair the replica or plan again without it"}
		}
	}

	for _, id := range t.Adding() {
		if !t.job.AnyBroker && a.facts.alive != nil && !a.facts.alive[id] {
			return &ObstacleError{
				Check:   CheckOfflineBroker,
				problem: fmt.Sprintf("broker %d is down and cannot receive a replica", id),
				remedy:  "Start it or choose another broker",
			}
		}
	}

	for _, id := range t.needsSpaceOn() {
		if _, known := a.facts.disks[id]; known && t.seen.Leader >= 0 && a.facts.sizeOf(t) < 0 {
			return &ObstacleError{
				Check:   CheckDiskSpace,
				problem: fmt.Sprintf("no broker reports its size, so it may not fit on broker %d", id),
				remedy:  fmt.Sprintf("Check broker %d", t.seen.Leader),
			}
		}
	}
	return nil
}

// unanswered returns an error if a live broker has not said how much space is left for a task.
func (a *admission) unanswered(t *task) error {
	for _, id := range t.needsSpaceOn() {
		if a.unsized[id] || a.facts.silent[id] != nil && (a.facts.alive == nil || a.facts.alive[id]) {
			return errUnanswered
		}
	}
	return nil
}

// errUnanswered delays a task, and is never the reason to reject it.
var errUnanswered = errors.New("a broker has not answered DescribeLogDirs")
