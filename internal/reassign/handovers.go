// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// withReadyFollowers returns the tasks that give their partition to no follower that is behind on tiered storage. The
// others wait, and are rejected after Settings.StallTimeout.
func (l *loop) withReadyFollowers(round context.Context, tasks []*task) []*task {
	var handovers []handover
	for _, t := range tasks {
		for _, id := range l.newLeaders(t) {
			handovers = append(handovers, newHandover(t.Topic, t.seen, id))
		}
	}
	waits := l.followers.check(round, handovers)

	return slices.DeleteFunc(tasks, func(t *task) (isHeld bool) {
		for _, id := range l.newLeaders(t) {
			w := waits[t.on(id)]
			if isHeld = isHeld || !w.isReady(); w.err != nil {
				l.refuse(t, w.err)
			}
		}
		return isHeld
	})
}

// newLeaders returns the followers that can lead because of a task. Kafka elects a new first replica by itself. If the
// leader leaves, it takes the first replica that is in sync when the copy ends. A new replica cannot be asked before its copy.
func (l *loop) newLeaders(t *task) (followers []int32) {
	if l.isMoving(t) {
		return nil // submitting it changes nothing
	}

	losesLeader := slices.Contains(t.Removing(), t.seen.Leader)
	for i, id := range t.To {
		if id == t.seen.Leader || !slices.Contains(t.From, id) {
			break
		}

		condition := kafkaapi.Health{}.Of(t.Topic, t.seen, id)
		if i == 0 && id != t.From[0] || losesLeader && condition != kafkaapi.Offline {
			followers = append(followers, id)
		}
		if !losesLeader || condition == kafkaapi.Healthy {
			break
		}
	}
	return followers
}
