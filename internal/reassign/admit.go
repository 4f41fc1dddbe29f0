// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// silentTimeout is how long a partition waits for a live broker that has never reported its free space. Then it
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
	// lapsed are the brokers that have reported their free space before, and not now.
	lapsed map[int32]bool
	// listed are the reassignments of the poll before the reading.
	listed Listed
}

// readFacts asks which brokers are alive, and some of them for their log directories, at the same time.
// It asks for all replicas, because their number decides which directory gets a new one.
func (l *loop) readFacts(ctx context.Context, brokers map[int32]bool, listed Listed) facts {
	if len(brokers) == 0 {
		return facts{}
	}

	var registered []kafkaapi.Broker
	var listing sync.WaitGroup
	listing.Go(func() { registered = registeredBrokers(ctx, l.kafka) })
	start := time.Now()
	responses := l.dirs.read(ctx, brokers, kafkaapi.EveryReplica())
	listing.Wait()
	if time.Since(start) > maxReadAge && ctx.Err() == nil { // the broker that was slow may be down by now
		registered = registeredBrokers(ctx, l.kafka)
	}

	f := facts{
		LogDirs: LogDirsOf(responses),
		at:      time.Now(),
		asked:   brokers,
		health:  kafkaapi.NewHealth(registered, responses),
		alive:   aliveOf(registered),
		lapsed:  map[int32]bool{},
		listed:  listed,
	}
	for id := range brokers {
		_, isRead := f.disks[id]
		f.lapsed[id] = !isRead && l.kafka.HasReportedSpace(id)
	}
	return f
}

// isOlderThan reports whether log directories were read, and that was more than some time ago.
func (f facts) isOlderThan(age time.Duration) bool { return len(f.asked) > 0 && time.Since(f.at) > age }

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
func (l *loop) brokersToAsk(candidates []*task) map[int32]bool {
	brokers := map[int32]bool{}
	for _, t := range candidates {
		if placement.SameSet(t.From, t.To) {
			continue
		}

		holders := t.seen.InSyncReplicas
		if len(t.seen.Replicas) == 0 {
			holders = t.From // no poll has shown it yet
		}
		for _, id := range slices.Concat(holders, t.needsSpaceOn()) {
			brokers[id] = true
		}
	}

	receiving := destinations(candidates)
	for _, id := range Sources(l.running(receiving, nil), receiving) {
		brokers[id] = true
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
	// inFlight are the tasks in progress. waiting are not submitted yet, and no other tool holds them up.
	inFlight, waiting []*task
	gate              *gate
	queues            queues
}

func (l *loop) newAdmission(f facts) *admission {
	a := &admission{loop: l, facts: f, inFlight: l.inProgress(), gate: l.newGate(f.LogDirs, f.listed)}
	a.waiting = slices.DeleteFunc(l.tasksIn(waiting), l.isMovedElsewhere)
	for _, t := range a.waiting {
		t.measureSize(f.LogDirs)
		if len(t.Adding()) > 0 {
			continue
		}
		for _, id := range t.Removing() {
			a.gate.leave(t.on(id)) // it ends at once, and may change the directory of a copy in the same request
		}
	}

	a.queues = newQueues(a.gate, a.waiting)
	return a
}

// admit returns the tasks that may start now. It rejects those that never may.
//
// It reserves no space for the tasks that it admits, because newQueues has judged them together. A broker without a queue
// has room for all waiting tasks at once. On a broker with a queue, hasRoom admits only the first.
func (a *admission) admit(tasks []*task, now time.Time) (admitted []*task) {
	for _, t := range tasks {
		if !a.ready(t, now) {
			continue
		}

		if hasRoom, reason := a.hasRoom(t); hasRoom {
			admitted = append(admitted, t)
		} else if reason != nil {
			a.refuse(t, reason)
			a.pause = firstPoll // the next task of its queue can follow
		}
	}
	return a.sendersFirst(admitted)
}

// hold is the memory of a waiting task that could start but for the state of the cluster.
type hold struct {
	reason error
	// since and last are the first and the latest check of a series that found a reason.
	since, last time.Time
}

// heldFor notes a reason not to start, and returns how long there has been one.
func (t *task) heldFor(reason error, now time.Time) time.Duration {
	// A broker that comes back gets all of silentTimeout to report its space, however long it was down.
	beginsSilence := errors.Is(reason, errUnanswered) && !errors.Is(t.hold.reason, errUnanswered)
	if t.hold.reason == nil || beginsSilence || now.Sub(t.hold.last) > downTimeout {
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
		if reason := a.missingFact(t, id); reason != nil {
			return reason
		}
	}
	return nil
}

// missingFact returns an error if the gate cannot judge a copy to a broker that is known to report its free space.
func (a *admission) missingFact(t *task, broker int32) error {
	switch space, found := a.gate.judge(broker, t.ceiling, max(t.size, 0)); {
	case a.facts.lapsed[broker]:
		return &ObstacleError{
			Check:   CheckDiskSpace,
			problem: fmt.Sprintf("broker %d has stopped reporting its free disk space, so the copy may not fit", broker),
			remedy:  "Start the broker or check its connection",
		}
	case space != spaceUnknown && t.seen.Leader >= 0 && a.facts.sizeOf(t) < 0:
		return &ObstacleError{
			Check:   CheckDiskSpace,
			problem: fmt.Sprintf("no broker reports its size, so it may not fit on broker %d", broker),
			remedy:  fmt.Sprintf("Check broker %d", t.seen.Leader),
		}
	case space == spaceLacks && found.unsized != nil:
		return noRoom(found, t.ceiling)
	}
	return nil
}

// unanswered returns an error if a live broker has not said how much space is left for a task.
func (a *admission) unanswered(t *task) error {
	for _, id := range t.needsSpaceOn() {
		if a.facts.silent[id] != nil && (a.facts.alive == nil || a.facts.alive[id]) {
			return errUnanswered
		}
	}
	return nil
}

// errUnanswered delays a task, and is never the reason to reject it.
var errUnanswered = errors.New("a broker has not answered DescribeLogDirs")
