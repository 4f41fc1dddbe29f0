// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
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
	reasons := l.followers.check(round, handovers, nil)

	return slices.DeleteFunc(tasks, func(t *task) (isHeld bool) {
		for _, id := range l.newLeaders(t) {
			reason := reasons[t.on(id)]
			if reason == nil {
				continue
			}

			isHeld = true
			t.heldFor(reason, time.Now()) // for the error after an interrupt
			if isLate(reason) {
				l.refuse(t, reason)
			}
		}
		return isHeld
	})
}

// newLeaders returns the followers that can lead because of a task. A new replica cannot be asked before its copy.
func (l *loop) newLeaders(t *task) (followers []int32) {
	if l.isMoving(t) {
		return nil // submitting it changes nothing
	}

	// Kafka elects a new first replica by itself.
	first := t.To[0]
	isSkipped := t.job.SkipsOffline && placement.SameSet(t.From, t.To) && t.conditionOf(first) == kafkaapi.Offline
	if first != t.From[0] && t.isFollower(first) && !isSkipped {
		followers = append(followers, first)
	}

	if slices.Contains(t.Removing(), t.seen.Leader) {
		followers = append(followers, placement.Added(followers, t.successors())...)
	}
	return followers
}

// successors returns the followers among which Kafka chooses when a task removes the leader. It takes the first replica
// that is in sync when the copy ends. An offline follower counts only if a new replica could lead in its place.
func (t *task) successors() (followers []int32) {
	for _, id := range t.To {
		if !t.isFollower(id) {
			return followers
		}

		followers = append(followers, id)
		if t.conditionOf(id) == kafkaapi.Healthy {
			break
		}
	}
	return slices.DeleteFunc(followers, func(id int32) bool { return t.conditionOf(id) == kafkaapi.Offline })
}

func (t *task) isFollower(id int32) bool { return id != t.seen.Leader && slices.Contains(t.From, id) }

func (t *task) conditionOf(id int32) kafkaapi.Condition {
	return kafkaapi.Health{}.Of(t.Topic, t.seen, id)
}
