// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// earlier has the two signs by which the balance tells its own reassignments from those of other tools: private state
// notes them, or they have the configured rate and keep the number of replicas. Kafka does not record who has started one.
type earlier struct {
	// rates and moving are the notes of an earlier apply, as in private.
	rates  throttle.Rates
	moving map[string][]int32
	// throttle is the configured rate, 0 for none.
	throttle int64
	// creates: there is no state, so an interrupted apply before this one has noted no rates.
	creates bool
	// demotion is no sign of a reassignment. Each reading passes it on to the decision.
	demotion demotion
}

// recognize marks the reassignments in progress that an earlier apply of the balance has begun, and those of a topic's
// resource. Both have the same rate. But the balance keeps the number of replicas, and a topic outside keep can declare
// only that number.
func (e earlier) recognize(ctx context.Context, kafka throttle.Kafka, c *cluster) {
	var moves []reassign.Move
	doubtful := map[overview.PartitionID]*partition{}
	for p := range c.partitions {
		if !p.isMoving || p.topic.isKept {
			continue
		}
		if p.isOwn = slices.Equal(e.moving[p.String()], p.target); !p.isOwn && p.isThrottled() {
			moves, doubtful[p.id()] = append(moves, p.moveTo(p.target)), p
		}
	}

	for _, move := range throttle.FindOwn(ctx, kafka, moves, e.throttle, e.rates) {
		p := doubtful[overview.PartitionID{Topic: move.Topic, Number: move.Partition}]
		p.isOfTopic = len(p.target) != len(p.former)
		p.isOwn = !p.isOfTopic
	}
}

// ownMoves returns the targets of the balance's reassignments in progress, for private state.
func (c *cluster) ownMoves() map[string][]int32 {
	moving := map[string][]int32{}
	for p := range c.partitions {
		if p.isOwn && p.isMoving {
			moving[p.String()] = p.target
		}
	}
	return moving
}

// hasForeignMoves reports whether another tool or resource is moving a partition.
func (c *cluster) hasForeignMoves() bool {
	for p := range c.partitions {
		if p.isMoving && !p.isOwn {
			return true
		}
	}
	return false
}

// runningMoves returns every reassignment that Kafka lists, also those of hidden topics, unless it counts as cancelled.
func (c *cluster) runningMoves() []reassign.Move {
	listed := reassign.Listed(c.snapshot.Moving).Changing(slices.Collect(maps.Keys(c.brokers)))
	return slices.DeleteFunc(listed, func(m reassign.Move) bool {
		return slices.ContainsFunc(c.cancellations, func(other cancellation) bool {
			return other.move.Topic == m.Topic && other.move.Partition == m.Partition
		})
	})
}

// awaits reports whether an apply waits for the reassignment of a partition.
func (w *work) awaits(p *partition) bool { return w.resumes(p) || w.follows(p) }

// resumes reports whether an apply takes over the balance's own reassignment of a partition.
func (c *cluster) resumes(p *partition) bool { return p.isMoving && p.isOwn && c.canEnd(p) }

// follows reports whether an apply waits for a reassignment that is not its own: one that takes a replica off a broker
// to empty, or one of a topic's resource that keeps the balance from emptying or demoting a broker.
func (w *work) follows(p *partition) bool {
	if !p.isMoving || p.isOwn || !w.canEnd(p) {
		return false
	}

	// The resource elects the first replica at the end of its move. No limit holds back a demotion, which copies nothing.
	if p.isOfTopic && (w.isDemoted(p.Leader) || w.isDemoted(p.target[0])) {
		return true
	}

	empties := placement.HasAny(placement.Added(p.target, p.former), w.goal.toEmpty)
	return !w.skipsOthers && (empties || p.isOfTopic && p.isOn(w.goal.toEmpty))
}

// followsTopic reports whether an apply waits for a reassignment of a topic's resource.
func (w *work) followsTopic() bool {
	return slices.ContainsFunc(slices.Collect(w.partitions), func(p *partition) bool { return p.isOfTopic && w.follows(p) })
}

// waitJobs returns a job of the executor for each topic with reassignments to follow.
func (w *work) waitJobs() []reassign.Job { return w.jobsLike(reassign.Job{OnlyWaits: true}, w.follows) }

// countJobs returns a job of the executor for each topic with own reassignments that an apply does not resume.
// They may still copy to their live brokers.
func (c *cluster) countJobs() []reassign.Job {
	return c.jobsLike(reassign.Job{OnlyCounts: true}, func(p *partition) bool { return p.isMoving && p.isOwn && !c.canEnd(p) })
}

// jobsLike returns a copy of a job for each topic with selected reassignments in progress.
func (c *cluster) jobsLike(job reassign.Job, selects func(*partition) bool) (jobs []reassign.Job) {
	for _, t := range c.topics {
		job.Topic, job.TopicID, job.Moves = t.Name, t.ID, nil
		for _, p := range t.partitions {
			if selects(p) {
				job.Moves = append(job.Moves, p.moveTo(p.target))
			}
		}
		if len(job.Moves) > 0 {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// canEnd reports whether a reassignment needs no broker that is down. To wait for another one would fail each apply.
func (c *cluster) canEnd(p *partition) bool {
	if p.Leader < 0 {
		return false
	}

	needed := placement.Added(p.former, p.target)
	if c.completion == placement.AllInSync {
		needed = p.target
	}
	return !slices.ContainsFunc(placement.Added(p.InSyncReplicas, needed), c.isDown)
}

func (c *cluster) isDown(id int32) bool { return c.brokers[id] == nil || !c.brokers[id].isLive }

// assumeCancellations gives partitions their former replicas if they are being copied to a broker that is down and
// is to be emptied. The moves are then planned for the cluster as it is after these copies were cancelled.
func (c *cluster) assumeCancellations(toEmpty []int32) {
	isGivenUp := func(id int32) bool { return c.isDown(id) && slices.Contains(toEmpty, id) }

	for p := range c.partitions {
		move := p.moveTo(p.target)
		if !p.isMoving || p.topic.isKept || !slices.ContainsFunc(move.Adding(), isGivenUp) ||
			reassign.CancelProblem(c.health, move, p.PartitionDescription) != "" {
			continue
		}

		c.cancellations = append(c.cancellations, cancellation{topic: p.topic, move: move})
		p.isMoving, p.target, p.Replicas = false, p.former, p.former
		p.InSyncReplicas = placement.Added(move.Adding(), p.InSyncReplicas)
		p.unhealthy = placement.Added(move.Adding(), p.unhealthy)
	}
}

// cancellation is a reassignment that an apply cancels before it does anything else.
type cancellation struct {
	topic *topic
	move  reassign.Move
}

// cancelJobs returns a job of the executor for each topic with cancellations.
func (c *cluster) cancelJobs() (jobs []reassign.Job) {
	for _, next := range c.cancellations {
		if len(jobs) == 0 || jobs[len(jobs)-1].Topic != next.topic.Name {
			jobs = append(jobs, reassign.Job{Topic: next.topic.Name, TopicID: next.topic.ID, CancelNow: true, KeepHealthy: true})
		}
		last := &jobs[len(jobs)-1]
		last.Moves = append(last.Moves, next.move)
	}
	return jobs
}
