// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflog"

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
	follower, leader kafkaapi.Replica
	inSync           []kafkaapi.Replica
	// needsSync gives the follower up while it is offline or out of sync, instead of waiting for it.
	needsSync bool
}

func newHandover(topic string, p kafkaapi.PartitionDescription, follower int32) handover {
	on := func(id int32) kafkaapi.Replica {
		return kafkaapi.Replica{Topic: topic, Partition: p.Partition, Broker: id}
	}

	h := handover{follower: on(follower), leader: on(p.Leader)}
	for _, id := range p.Replicas {
		if (kafkaapi.Health{}).Of(topic, p, id) == kafkaapi.Healthy {
			h.inSync = append(h.inSync, on(id))
		}
	}
	return h
}

// check asks the followers once, and returns the reason for each one that may not lead now: ErrOutOfSync or a
// *FollowerError. It asks a follower that was ready again, because its broker may have restarted since. It announces each
// broker with a new wait.
func (f *followers) check(ctx context.Context, handovers []handover, report func(string)) map[kafkaapi.Replica]error {
	if len(handovers) == 0 {
		return nil
	}

	start := time.Now()
	waits := f.waitsOf(ctx, handovers)
	offsets := f.kafka.TieredOffsets(ctx, replicasToAsk(handovers, waits, start))

	reasons, announced := map[kafkaapi.Replica]error{}, map[int32]bool{}
	for _, h := range handovers {
		w := waits[h.follower]
		if w.isLimited && (w.isReady() || ctx.Err() == nil) { // an interrupt does not replace the reason of a wait
			w.update(h, offsets, start, f.timeout)
		}

		switch {
		case !w.isNeeded():
		case h.needsSync && !slices.Contains(h.inSync, h.follower):
			reasons[h.follower] = ErrOutOfSync
		case !w.isReady():
			reason := w.reason(h.follower.Broker, f.timeout)
			if !w.isAnnounced && !announced[reason.broker] {
				announce(ctx, reason, report)
				announced[reason.broker] = true
			}
			reasons[h.follower], w.isAnnounced = reason, true
		}
		waits[h.follower] = w
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	maps.Copy(f.waits, waits)
	return reasons
}

// announce logs why a wait begins, and passes that to report unless it is nil.
func announce(ctx context.Context, reason *FollowerError, report func(string)) {
	text := "Waiting to change leaders, because " + reason.cause()

	tflog.Info(ctx, text)
	if report != nil {
		report(text)
	}
}

// waitsOf returns the waits that go on, and begins the others.
func (f *followers) waitsOf(ctx context.Context, handovers []handover) map[kafkaapi.Replica]followerWait {
	waits := make(map[kafkaapi.Replica]followerWait, len(handovers))
	var begun []kafkaapi.Replica

	f.mu.Lock()
	for _, h := range handovers {
		w := f.waits[h.follower]
		if age := time.Since(w.updated); age > waitMemory || !w.isLimited && age > unlimitedMemory {
			begun = append(begun, h.follower)
		} else {
			waits[h.follower] = w
		}
	}
	f.mu.Unlock()

	readAt := time.Now()
	limited := f.kafka.LimitedReplicas(ctx, begun)
	if !f.kafka.OverestimatesTieredLogs() {
		f.kafka.TieredOffsets(ctx, limited) // this connects to their brokers, which may be the first to show Kafka 3.9
	}
	if ctx.Err() != nil {
		return waits // all topics look unreadable, and no write can follow
	}

	for _, follower := range begun {
		waits[follower] = followerWait{isLimited: limited[follower] && f.kafka.OverestimatesTieredLogs(), wanted: -1, updated: readAt}
	}
	return waits
}

// replicasToAsk returns the followers of limited topics, and the replicas in sync of those that lack the offset to reach.
func replicasToAsk(handovers []handover, waits map[kafkaapi.Replica]followerWait, now time.Time) map[kafkaapi.Replica]bool {
	asked := map[kafkaapi.Replica]bool{}
	for _, h := range handovers {
		w := waits[h.follower]
		if !w.isLimited || w.hasNoUploads || now.Before(w.askAgain) {
			continue
		}

		asked[h.follower] = true
		if w.needsOthers() {
			for _, r := range h.inSync {
				asked[r] = true
			}
		}
	}
	return asked
}
