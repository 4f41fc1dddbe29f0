// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"errors"
	"fmt"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// learningTime is how long a follower without a tiered offset waits if the leader cannot show one. That covers two of its tries.
const learningTime = time.Minute

// followerWait is the wait for one follower. With the zero value, it may lead.
type followerWait struct {
	isLimited bool
	// wanted is the offset to reach. The first answers of replicas in sync fix it, because on a busy topic a follower
	// is level for only a moment.
	wanted  int64
	isFixed bool
	// hasNoUploads: the leader is among those answers, and none has an offset. hasOldLeader: its Kafka is older than 3.9.
	hasNoUploads, hasOldLeader bool

	// own is the last answer of the follower. A broker that hangs is left alone until askAgain.
	own      kafkaapi.TieredOffset
	askAgain time.Time
	// learningSince is the first of the answers in a row without an offset, if only learningTime can end the wait.
	learningSince time.Time

	// behindSince is zero if the follower is ready. updated is when the wait last went on.
	behindSince, updated time.Time
	isAnnounced          bool
}

// isNeeded reports whether the follower could count a segment twice. Kafka before 3.9 lacks that defect.
func (w *followerWait) isNeeded() bool { return w.isLimited && !w.hasNoUploads && !w.own.IsBefore39 }

func (w *followerWait) isReady() bool { return w.behindSince.IsZero() }

// needsOthers reports whether the replicas in sync have to be asked. While the follower does not answer, only a leader can
// show that there are no uploads, and that may be a later one.
func (w *followerWait) needsOthers() bool {
	return !w.isFixed || w.wanted < 0 && w.own.Err != nil && !w.isReady()
}

// update applies a reading that began at start.
func (w *followerWait) update(h handover, offsets map[kafkaapi.Replica]kafkaapi.TieredOffset, start time.Time, timeout time.Duration) {
	now := time.Now()
	if w.needsOthers() {
		w.fix(h, offsets)
	}

	if own, wasAsked := offsets[h.follower]; wasAsked {
		w.own = own
		if _, isSilent := kafkaapi.SilentBroker(own.Err); isSilent {
			w.askAgain = now.Add(min(downTimeout, timeout/3)) // each request to it delays the other partitions
		}
	}

	isLevel := w.own.Err == nil && w.own.Offset >= w.wanted
	if !isLevel || !w.hasOldLeader || w.own.Offset >= 0 {
		w.learningSince = time.Time{}
	} else if w.learningSince.IsZero() {
		w.learningSince = now
	}
	isLearning := !w.learningSince.IsZero() && now.Sub(w.learningSince) < learningTime

	if !w.isReady() {
		w.updated = now
	}
	switch {
	case !w.isNeeded() || isLevel && !isLearning:
		w.behindSince, w.isAnnounced = time.Time{}, false
	case w.isReady():
		w.behindSince, w.updated = start, now
	}
}

// fix takes the offset to reach from the replicas in sync. Those that do not answer are left out, so that a leader that
// hangs can still be demoted.
func (w *followerWait) fix(h handover, offsets map[kafkaapi.Replica]kafkaapi.TieredOffset) {
	for _, r := range h.inSync {
		if answer, wasAsked := offsets[r]; wasAsked && answer.Err == nil {
			w.wanted, w.isFixed = max(w.wanted, answer.Offset), true
		}
	}

	if leader, wasAsked := offsets[h.leader]; wasAsked {
		w.hasNoUploads, w.hasOldLeader = leader.Err == nil && w.wanted < 0, leader.IsBefore39
	}
}

var errLearning = errors.New("the leader's Kafka is older than 3.9, so the provider waits up to one minute for that broker to report a segment")

// reason says why the follower on a broker is not ready.
func (w *followerWait) reason(broker int32, timeout time.Duration) *FollowerError {
	reason := &FollowerError{broker: broker, failure: w.own.Err}
	if !w.learningSince.IsZero() {
		reason.failure = errLearning // this wait ends by itself, so the timeout does not apply
	} else if w.updated.Sub(w.behindSince) >= timeout {
		reason.timeout = timeout
	}
	return reason
}

// FollowerError is the reason why a follower has not got a partition. Like that of ObstacleError, its text ends with
// the remedy and no full stop. A method Remedy would replace the remedy of the other partitions in a message.
type FollowerError struct {
	broker int32
	// failure is why the follower cannot be compared with the other replicas.
	failure error
	// timeout is zero until the follower has been behind for all of it.
	timeout time.Duration
}

func isLate(err error) bool {
	reason, isHeld := errors.AsType[*FollowerError](err)
	return isHeld && reason.timeout > 0
}

// cause returns a clause that names the broker.
func (e *FollowerError) cause() string {
	within := ""
	if e.timeout > 0 {
		within = fmt.Sprintf(" within stall_timeout (%s)", e.timeout)
	}

	if e.failure != nil {
		return fmt.Sprintf("broker %d is not known to have caught up with tiered storage%s: %v", e.broker, within, e.failure)
	}
	return fmt.Sprintf("broker %d has not caught up with tiered storage%s", e.broker, within)
}

func (e *FollowerError) Error() string {
	text := e.cause() + ". If the topic is tiered and has a retention.bytes, that broker could delete its oldest records as the leader"

	switch {
	case errors.Is(e.failure, errLearning):
		return text
	case e.failure != nil:
		return fmt.Sprintf("%s. Check that broker %d is running and answers", text, e.broker)
	case e.timeout > 0:
		text += ". Look"
	default:
		text += ". If it stays behind for more than a minute, look"
	}
	return fmt.Sprintf(`%s for errors of tiered storage in the server.log of broker %d, and see the guide "Tiered storage"`, text, e.broker)
}
