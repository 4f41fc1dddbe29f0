// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// maxLowerings is how often brokers whose directories cannot take their part get less room.
const maxLowerings = 3

// planMoves sets the moves that fit on the disks, and their preview. The planner knows the room of each broker, and only
// the gate knows its directories. So the planner runs again, with less freedom, until the gate accepts its moves.
// Moves that empty a broker stay even if they do not fit, so that the plan fails.
func (w *work) planMoves() (plan placement.ClusterPlan, err error) {
	w.running = w.dirs.Running(w.runningMoves())
	w.options.Room = w.rooms()

	for lowerings := 0; ; {
		if plan, err = w.planOnce(w.options); err != nil {
			return plan, err
		}

		switch {
		case lowerings < maxLowerings && w.lowerRooms():
			lowerings++
		case w.options.Scope == placement.Everything && slices.ContainsFunc(w.preview.Stuck, w.empties):
			// The other moves may have taken the space, or be part of the same change of a list.
			w.options.Scope, w.options.Room, lowerings = placement.EmptyAndDemote, w.rooms(), 0
		default:
			for w.dropStuckMoves() {
				w.preview = w.newPreview()
			}
			return plan, nil
		}
	}
}

// empties reports whether a partition that moves has a replica on a broker to empty.
func (w *work) empties(t reassign.Transfer) bool { return placement.HasAny(t.From, w.goal.toEmpty) }

// planOnce sets the planner's moves and their preview. A demotion comes first and ignores the sizes, because these grow
// between a plan and its apply.
func (w *work) planOnce(options placement.Options) (placement.ClusterPlan, error) {
	topics, err := placement.Demote(w.plannerTopics(w.restore.startOf, w.goal.traffic), w.listedBrokers(), options)
	if err != nil {
		return placement.ClusterPlan{}, err
	}

	plan, err := placement.PlanCluster(topics, w.listedBrokers(), options)
	if err != nil {
		return plan, err
	}

	w.moves = w.changesOf(plan.Assignments)
	w.dropUnsafeMoves()
	w.preview = w.newPreview()
	return plan, nil
}

// rooms returns the bytes that each broker can gain when the reassignments in progress have ended.
func (w *work) rooms() map[int32]placement.Room {
	before := reassign.NewPreview(w.transfers(nil), w.running, w.dirs, w.racks)

	rooms := map[int32]placement.Room{}
	for id := range w.brokers {
		toLimit, isKnown := before.Room(id, reassign.UpToLimit)
		if toFull, _ := before.Room(id, reassign.UpToFull); isKnown {
			rooms[id] = placement.Room{ToLimit: toLimit, ToFull: toFull}
		}
	}
	return rooms
}

// lowerRooms limits each broker on which moves do not fit to the bytes of those that do. It reports whether
// that has changed a limit.
func (w *work) lowerRooms() (hasChanged bool) {
	if len(w.preview.Stuck) == 0 {
		return false
	}

	gains := w.gains()
	for _, t := range w.preview.Stuck {
		addGains(gains, t.From, t.To, -max(t.Size, 0))
	}

	for _, shortage := range slices.Concat(w.preview.Limited, w.preview.Full) {
		id := shortage.Broker
		room, fitting := w.options.Room[id], max(gains[id], 0)
		room.ToLimit = min(room.ToLimit, fitting)
		if slices.Contains(w.preview.Full, shortage) {
			room.ToFull = min(room.ToFull, fitting)
		}

		hasChanged = hasChanged || room != w.options.Room[id]
		w.options.Room[id], w.cramped[id] = room, shortage.Dirs()
	}
	return hasChanged
}

// gains returns the bytes that the moves add to each broker, less those that they take away.
func (w *work) gains() map[int32]int64 {
	gains := map[int32]int64{}
	for p, next := range w.moves {
		addGains(gains, p.target, next, max(p.size, 0))
	}
	return gains
}

func addGains(gains map[int32]int64, from, to []int32, size int64) {
	for _, id := range from {
		gains[id] -= size
	}
	for _, id := range to {
		gains[id] += size
	}
}

// dropStuckMoves removes the optional moves that do not fit, and reports whether there was one.
func (w *work) dropStuckMoves() bool {
	stuck := map[overview.PartitionID]bool{}
	for _, t := range w.preview.Stuck {
		if t.Ceiling == reassign.UpToLimit {
			stuck[overview.PartitionID{Topic: t.Topic, Number: t.Partition}] = true
		}
	}

	maps.DeleteFunc(w.moves, func(p *partition, _ []int32) bool { return stuck[p.id()] })
	w.hasDropped = w.hasDropped || len(stuck) > 0
	return len(stuck) > 0
}

// newPreview replays the gate for the moves.
func (w *work) newPreview() reassign.Preview {
	return reassign.NewPreview(w.transfers(w.moves), w.running, w.dirs, w.racks)
}

// transfers returns some moves, and the balance's own reassignments that the apply waits for.
func (w *work) transfers(moves map[*partition][]int32) (transfers []reassign.Transfer) {
	for p := range w.partitions {
		if _, changes := moves[p]; !changes && !w.resumes(p) {
			continue
		}

		t := reassign.Transfer{Move: p.moveTo(w.next(p)), Size: p.size, Leader: p.Leader}
		if w.isOptional(p) {
			t.Ceiling = reassign.UpToLimit
		}
		transfers = append(transfers, t)
	}
	return transfers
}
