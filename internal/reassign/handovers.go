// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"slices"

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
	waits := l.followers.check(round, handovers)

	return slices.DeleteFunc(tasks, func(t *task) (isHeld bool) {
		for _, id := range l.newLeaders(t) {
			w := waits[t.on(id)]
			if w.err != nil {
				l.refuse(t, w.err)
			}
			isHeld = isHeld || !w.isReady()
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
	if first := t.To[0]; first != t.From[0] && t.isFollower(first) {
		followers = append(followers, first)
	}

	if slices.Contains(t.Removing(), t.seen.Leader) {
		followers = append(followers, placement.Added(followers, t.successors())...)
	}
	return followers
}

// successors returns the followers among which Kafka chooses when a task removes the leader. It takes the first replica
// that is in sync when the copy ends.
func (t *task) successors() (followers []int32) {
	for _, id := range t.To {
		if !t.isFollower(id) {
			break
		}

		switch t.conditionOf(id) {
		case kafkaapi.Healthy:
			return append(followers, id)
		case kafkaapi.OutOfSync:
			followers = append(followers, id)
		}
	}
	return followers
}

func (t *task) isFollower(id int32) bool { return id != t.seen.Leader && slices.Contains(t.From, id) }

func (t *task) conditionOf(id int32) kafkaapi.Condition {
	return kafkaapi.Health{}.Of(t.Topic, t.seen, id)
}
