// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// earlier has the signs by which the balance tells its own reassignments from those of other tools. Kafka does
// not record who has started one.
type earlier struct {
	// rates and moving are the notes of an earlier apply, as in private.
	rates  throttle.Rates
	moving map[string][]int32
	// throttle is the configured rate, 0 for none.
	throttle int64
	// creates: there is no state, so an interrupted apply before this one has noted nothing.
	creates bool
}

// recognize marks the reassignments in progress that an earlier apply of the balance has begun.
func (e earlier) recognize(ctx context.Context, kafka throttle.Kafka, c *cluster, g goal) {
	var moves []reassign.Move
	doubtful := map[overview.PartitionID]*partition{}
	for p := range c.partitions {
		if !p.isMoving || p.topic.isKept {
			continue
		}
		if p.isOwn = e.hasBegun(p, g); !p.isOwn && p.isThrottled() {
			moves, doubtful[p.id()] = append(moves, p.moveTo(p.target)), p
		}
	}

	for _, move := range throttle.FindOwn(ctx, kafka, moves, e.throttle, e.rates) {
		doubtful[overview.PartitionID{Topic: move.Topic, Number: move.Partition}].isOwn = true
	}
}

// hasBegun reports whether a reassignment counts as the balance's whatever the rates of its brokers are. Without a
// note, it takes two of three signs: there is no state, the move empties a listed broker, and no throttle is involved.
func (e earlier) hasBegun(p *partition, g goal) bool {
	if slices.Equal(e.moving[p.String()], p.target) {
		return true
	}

	empties := slices.ContainsFunc(placement.Added(p.target, p.former), func(id int32) bool { return slices.Contains(g.toEmpty, id) })
	isUnthrottled := e.throttle == 0 && !p.isThrottled()
	return e.creates && (empties || isUnthrottled) || empties && isUnthrottled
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

// hasForeignMoves reports whether another tool is moving a partition.
func (c *cluster) hasForeignMoves() bool {
	for p := range c.partitions {
		if p.isMoving && !p.isOwn {
			return true
		}
	}
	return false
}

// awaits reports whether an apply waits for the reassignment of a partition. It does not for one that cannot end
// before a broker is back, because that would fail each apply.
func (c *cluster) awaits(p *partition) bool {
	if !p.isMoving || !p.isOwn || p.Leader < 0 {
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
