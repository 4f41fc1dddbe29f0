// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// findEarlierCreate returns the partitions that an interrupted create is moving to other replicas than wanted. A create
// stores no state after an error, so only their throttle tells its reassignments from those of another tool.
func (p *operation) findEarlierCreate(ctx context.Context, s snapshot, wanted placement.Assignment) []int32 {
	if p.hasReplicas() {
		return nil
	}

	var moves []throttle.Move
	for _, partition := range s.movingElsewhere(wanted) {
		moves = append(moves, throttle.Move{Topic: s.Name, Partition: partition, From: s.Moving[partition].Former(), To: s.target[partition]})
	}

	var partitions []int32
	for _, move := range throttle.FindOwn(ctx, p.kafka, moves, p.run.Reassignment.ThrottleBytesPerSecond, nil) {
		partitions = append(partitions, move.Partition)
	}
	return partitions
}

// isForeign reports whether another tool has begun a reassignment to the wanted replicas. That is certain if the
// former replicas satisfy the configuration too, and no apply has noted the move.
func (p *operation) isForeign(move throttle.Move) bool {
	d := p.declared
	isNeeded := d.assignment != nil || d.racks == placement.RacksSpread || len(move.From) != len(move.To) ||
		d.brokers != nil && len(placement.Added(d.brokers, move.From)) > 0
	return move.InFlight && !isNeeded && p.Private.Former[move.Partition] == nil
}

// movers names who may have started a reassignment that the provider does not recognise.
func (c Change) movers() string {
	if c.hasReplicas() {
		return "Another tool"
	}
	return "Another tool, or an interrupted apply that stored no state,"
}
