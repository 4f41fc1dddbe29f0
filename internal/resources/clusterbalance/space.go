// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// maxPlans is how often the planner runs for one scope. Each run after the first gives less to the brokers whose
// directories could not take their part. The moves that still do not fit then are dropped.
const maxPlans = 4

// planMoves sets the moves that fit on the disks, and their preview. Moves that empty a broker stay even if they
// do not fit, so that the plan fails.
func (w *work) planMoves() (plan placement.ClusterPlan, err error) {
	w.options.Room = w.rooms()
	for range maxPlans {
		if plan, err = w.planOnce(); err != nil {
			return plan, err
		}
		if !w.lowerRooms() {
			break
		}
	}

	// The other moves may have taken the space, or be part of the same change of a list.
	empties := func(t reassign.Transfer) bool { return len(placement.Added(w.goal.toEmpty, t.From)) < len(t.From) }
	if w.options.Scope == placement.Everything && slices.ContainsFunc(w.preview.Stuck, empties) {
		w.options.Scope = placement.EmptyAndDemote
		return w.planMoves()
	}

	for w.dropStuckMoves() {
		w.preview = w.newPreview()
	}

	// The lowered limits depend on the directories that Kafka chooses next, so each move changes them, and the way
	// back can look better afterwards. Copies that bring the bytes closer to the shares cannot go in circles.
	if len(w.cramped) > 0 && w.onlyEvensOut() && !w.narrowsBytes() {
		return plan, w.planWithoutRoom()
	}
	return plan, nil
}

// planWithoutRoom sets the moves that need no room. The shortfalls and the rooms stay those of the real disks.
func (w *work) planWithoutRoom() error {
	rooms := w.options.Room
	w.options.Room = map[int32]placement.Room{}
	for id := range w.brokers {
		w.options.Room[id] = placement.Room{}
	}

	_, err := w.planOnce()
	w.options.Room, w.hasDropped = rooms, true
	return err
}

// planOnce sets the planner's moves and their preview.
func (w *work) planOnce() (placement.ClusterPlan, error) {
	plan, err := placement.PlanCluster(w.plannerTopics(), w.listedBrokers(), w.options)
	if err != nil {
		return plan, err
	}

	w.moves = w.changesOf(plan)
	w.dropUnsafeMoves()
	w.preview = w.newPreview()
	return plan, nil
}

// onlyEvensOut reports whether there are copies, and none of them empties a broker or repairs racks.
func (w *work) onlyEvensOut() bool {
	for p := range w.moves {
		if w.copiesByPurpose(p)[evensOut] < len(w.copies(p)) {
			return false
		}
	}
	return w.preview.Replicas > 0
}

// narrowsBytes reports whether the moves lower the sum of the squared bytes of the brokers, each divided by its
// capacity. That sum is lowest when all brokers have their shares.
func (w *work) narrowsBytes() bool {
	change, gains := 0.0, w.gains()
	for _, l := range w.loads() {
		after, gain := float64(l.after.Bytes), float64(gains[l.id])
		change += gain * (2*after - gain) / float64(max(w.options.Capacity[l.id], 1))
	}
	return change < 0
}

// rooms returns the bytes that each broker can gain when the reassignments in progress have ended.
func (w *work) rooms() map[int32]placement.Room {
	coming := map[int32]int64{}
	for p := range w.partitions {
		if !p.isMoving {
			continue
		}
		for _, id := range placement.Added(p.former, p.target) {
			coming[id] += max(p.size-max(w.brokers[id].sizeOf(p.topic.Name, p.Partition), 0), 0)
		}
		for _, id := range placement.Added(p.target, p.former) {
			if w.awaits(p) {
				coming[id] -= max(p.size, 0)
			}
		}
	}

	rooms := map[int32]placement.Room{}
	for id := range w.brokers {
		toLimit, isKnown := w.dirs.Room(id, reassign.UpToLimit)
		if toFull, _ := w.dirs.Room(id, reassign.UpToFull); isKnown {
			rooms[id] = placement.Room{ToLimit: max(toLimit-coming[id], 0), ToFull: max(toFull-coming[id], 0)}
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

// newPreview judges the moves together with all reassignments in progress.
func (w *work) newPreview() reassign.Preview {
	transfers := w.unawaited()
	for p := range w.partitions {
		if _, changes := w.moves[p]; changes || w.awaits(p) {
			transfers = append(transfers, w.transfer(p))
		}
	}
	return reassign.NewPreview(transfers, w.dirs, w.racks)
}

// unawaited returns the reassignments in progress that the apply does not wait for.
func (w *work) unawaited() (transfers []reassign.Transfer) {
	for p := range w.partitions {
		if p.isMoving && !w.awaits(p) {
			t := w.transfer(p)
			t.MayNotEnd = true
			transfers = append(transfers, t)
		}
	}
	return transfers
}

func (w *work) transfer(p *partition) reassign.Transfer {
	t := reassign.Transfer{Move: p.moveTo(w.next(p)), Size: p.size, Leader: p.Leader}
	if w.isOptional(p) {
		t.Ceiling = reassign.UpToLimit
	}
	return t
}

// fullDirs returns a text that names the directories for which the balance does less, if there are any.
func (w *work) fullDirs(planned []placement.Shortfall) []string {
	lacksRoom := slices.ContainsFunc(planned, func(s placement.Shortfall) bool { return slices.Contains(s.Reasons, placement.ByRoom) })
	if !lacksRoom && !w.hasDropped {
		return nil
	}

	largest := int64(0)
	for p := range w.partitions {
		largest = max(largest, p.size)
	}

	var places []string
	gains := w.gains()
	for _, id := range w.accepting() {
		room, isLimited := w.options.Room[id]
		if w.cramped[id] != "" || isLimited && room.ToLimit-max(gains[id], 0) < largest {
			places = append(places, fmt.Sprintf("%s of broker %d", cmp.Or(w.cramped[id], w.dirs.Fullest(id)), id))
		}
	}
	if len(places) == 0 {
		return nil
	}

	return []string{fmt.Sprintf("More copies could make these log directories more than %d %% full: %s. "+
		"Kafka puts a new replica into the directory with the fewest partitions, however full it is. "+
		"Free or add disk space there.", reassign.FillLimit, strings.Join(places, ", "))}
}
