// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const (
	// waitMemory is how long the result of a wait holds. The election after a reorder continues the wait of that reorder,
	// because a new one would have to catch up with the uploads since then.
	waitMemory = 10 * time.Minute
	// unlimitedMemory is how long a topic counts as not limited. Another resource of the apply may give it a limit.
	unlimitedMemory = 5 * time.Second
)

// followers decides when a follower of a limited topic may lead, for reassignments and elections alike. A follower
// renews its tiered offset every 30 seconds, and a restart loses it. If it leads with an old one, it counts segments twice
// against retention.bytes, and deletes records (KAFKA-20732).
type followers struct {
	kafka   Cluster
	timeout time.Duration

	mu    sync.Mutex
	waits map[kafkaapi.Replica]followerWait
}

// handover is a follower that is about to lead its partition.
type handover struct {
	follower kafkaapi.Replica
	inSync   []kafkaapi.Replica
}

func newHandover(topic string, p kafkaapi.PartitionDescription, follower int32) handover {
	h := handover{follower: kafkaapi.Replica{Topic: topic, Partition: p.Partition, Broker: follower}}
	for _, id := range p.Replicas {
		if (kafkaapi.Health{}).Of(topic, p, id) == kafkaapi.Healthy {
			h.inSync = append(h.inSync, kafkaapi.Replica{Topic: topic, Partition: p.Partition, Broker: id})
		}
	}
	return h
}

// followerWait is the wait for one follower. With the zero value, it may lead.
type followerWait struct {
	isLimited, wasOutOfSync bool
	// wanted is the offset to reach. The first answers of replicas in sync fix it, because on a busy topic a follower
	// is level for only a moment.
	wanted  int64
	isFixed bool

	// behindSince is zero if the follower is ready. updated is when the wait last went on.
	behindSince, updated time.Time
	// failure is why the follower has not answered. A broker that hangs is left alone until askAgain.
	failure  error
	askAgain time.Time
	// err is set if the follower has been behind for the whole timeout.
	err *FollowerError
}

func (w followerWait) isReady() bool { return w.behindSince.IsZero() }

// check asks the followers once, and returns the state of their waits. It asks a follower that was ready again, because
// its broker may have restarted since.
func (f *followers) check(ctx context.Context, handovers []handover) map[kafkaapi.Replica]followerWait {
	if len(handovers) == 0 {
		return nil
	}

	start := time.Now()
	waits := f.waitsOf(ctx, handovers)

	asked := map[kafkaapi.Replica]bool{}
	for _, h := range handovers {
		if w := waits[h.follower]; w.isLimited && !start.Before(w.askAgain) {
			asked[h.follower] = true
			for _, r := range h.inSync {
				if !w.isFixed {
					asked[r] = true
				}
			}
		}
	}
	offsets := f.kafka.TieredOffsets(ctx, asked)

	for _, h := range handovers {
		if w := waits[h.follower]; w.isLimited {
			waits[h.follower] = w.after(h, offsets, start, f.timeout)
		}
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	maps.Copy(f.waits, waits)
	return waits
}

// waitsOf returns the waits that go on, and begins the others.
func (f *followers) waitsOf(ctx context.Context, handovers []handover) map[kafkaapi.Replica]followerWait {
	waits := make(map[kafkaapi.Replica]followerWait, len(handovers))
	var begun []kafkaapi.Replica

	f.mu.Lock()
	for _, h := range handovers {
		w, isKnown := f.waits[h.follower]
		if age := time.Since(w.updated); !isKnown || age > waitMemory || !w.isLimited && age > unlimitedMemory {
			w = followerWait{wasOutOfSync: !slices.Contains(h.inSync, h.follower), wanted: -1, updated: time.Now()}
			begun = append(begun, h.follower)
		}
		waits[h.follower] = w
	}
	f.mu.Unlock()

	for follower, isLimited := range f.kafka.LimitedReplicas(ctx, begun) {
		w := waits[follower]
		w.isLimited = isLimited
		waits[follower] = w
	}
	return waits
}

// after returns the wait after a reading that began at start. Other replicas that do not answer are left out, so that a
// leader that hangs can still be demoted.
func (w followerWait) after(h handover, offsets map[kafkaapi.Replica]kafkaapi.TieredOffset, start time.Time, timeout time.Duration) followerWait {
	now := time.Now()
	if !w.isFixed {
		for _, r := range h.inSync {
			if answer, wasAsked := offsets[r]; wasAsked && answer.Err == nil {
				w.wanted, w.isFixed = max(w.wanted, answer.Offset), true
			}
		}
	}

	own, wasAsked := offsets[h.follower]
	if wasAsked {
		w.failure = own.Err
	}
	if _, isSilent := kafkaapi.SilentBroker(own.Err); isSilent {
		w.askAgain = now.Add(min(downTimeout, timeout/3)) // each request to it delays the other partitions
	}

	if !w.isReady() {
		w.updated = now
	}
	switch {
	case wasAsked && own.Err == nil && own.Offset >= w.wanted:
		w.behindSince, w.err = time.Time{}, nil
		return w
	case w.isReady():
		w.behindSince, w.updated = start, now
	}

	if now.Sub(w.behindSince) >= timeout {
		w.err = &FollowerError{broker: h.follower.Broker, timeout: timeout, failure: w.failure}
	}
	return w
}

// FollowerError is the reason why a follower has not got a partition.
type FollowerError struct {
	broker  int32
	timeout time.Duration
	failure error
}

func (e *FollowerError) Error() string {
	const harm = "If the topic is tiered and has a retention.bytes, that broker could delete its oldest records as the leader"

	if e.failure != nil {
		return fmt.Sprintf("broker %d is not known to have caught up with tiered storage within stall_timeout (%s): %v. %s",
			e.broker, e.timeout, e.failure, harm)
	}
	return fmt.Sprintf("broker %d has not caught up with tiered storage within stall_timeout (%s). %s", e.broker, e.timeout, harm)
}

// Remedy returns the sentences that say what to do.
func (e *FollowerError) Remedy() string {
	if e.failure != nil {
		return fmt.Sprintf("Check that broker %d is running and answers, and apply again.", e.broker)
	}
	return fmt.Sprintf(`Look for errors of tiered storage in the server.log of broker %d, and apply again. `+
		`If that does not help, see the guide "Tiered storage".`, e.broker)
}
