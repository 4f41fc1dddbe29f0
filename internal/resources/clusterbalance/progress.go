// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// maxForeseen is how many further applies a plan looks ahead at most. Each costs a run of the planner.
const maxForeseen = 10

// makesProgress reports whether the moves bring repeated applies closer to an empty plan.
//
// The planner cannot know that. It takes the shares and the room of the brokers for fixed, but both depend on the
// directories that Kafka chooses for new replicas. After a move, the way back can therefore look better.
func (w *work) makesProgress() bool {
	if !w.onlyEvensOut() || w.narrowsBytes() {
		return true
	}

	// With a guessed capacity, the next plan may have other shares than any that this one could try.
	return len(w.cramped) == 0 && !w.guessesCapacity() && w.leadsToTheEnd()
}

// guessesCapacity reports whether equal, empty directories may be one disk or several.
func (w *work) guessesCapacity() bool { return !maps.Equal(w.options.Capacity, w.mostCapacity) }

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
// capacity. That sum is lowest when all brokers have their shares. A broker that gains counts with its smallest possible
// capacity and one that loses with its largest, so the sum falls whichever is true.
func (w *work) narrowsBytes() bool {
	change, gains := 0.0, w.gains()
	for _, l := range w.loads() {
		after, gain, capacity := float64(l.after.Bytes), float64(gains[l.id]), w.options.Capacity[l.id]
		if gain < 0 {
			capacity = w.mostCapacity[l.id]
		}
		change += gain * (2*after - gain) / float64(max(capacity, 1))
	}
	return change < 0
}

// leadsToTheEnd reports whether the planner finds no copy after the moves, or after the applies that can be foreseen.
// It gets unlimited room, because less room gives it no work in a cluster that has none.
func (w *work) leadsToTheEnd() bool {
	options := w.options
	options.Room = nil

	topics := w.plannerTopics(w.next, w.goal.traffic)
	for range 1 + w.foreseeableApplies() {
		next, err := placement.RebalanceCluster(topics, w.listedBrokers(), options)
		if err != nil {
			return false
		}
		if hasCopies := advance(topics, next); !hasCopies {
			return true
		}
	}
	return false
}

// advance gives the topics their next assignments, and reports whether these have a new replica.
func advance(topics map[string]placement.Topic, next map[string]placement.Assignment) (hasCopies bool) {
	for name, t := range topics {
		for i, replicas := range next[name] {
			hasCopies = hasCopies || len(placement.Added(t.Assignment[i], replicas)) > 0
			t.Assignment[i] = replicas
		}
	}
	return hasCopies
}

// foreseeableApplies returns how many further applies the disks cannot steer: Kafka has no choice of directories, and
// each broker has room for all their bytes.
func (w *work) foreseeableApplies() int64 {
	applies := int64(maxForeseen)
	for id, room := range w.options.Room {
		if len(w.brokers[id].dirs) > 1 {
			return 0
		}
		applies = min(applies, max(room.ToLimit-w.bytesToCopy(), 0)/max(w.options.MaxBytes, 1))
	}
	return applies
}

// dropCopies replaces the moves of a plan with new orders of the present replicas, and returns their shortfalls.
func (w *work) dropCopies(dropped []placement.Shortfall) ([]placement.Shortfall, error) {
	withoutRoom := w.options
	withoutRoom.Room = map[int32]placement.Room{}
	for id := range w.brokers {
		withoutRoom.Room[id] = placement.Room{}
	}

	plan, err := w.planOnce(withoutRoom)
	w.hasDropped = len(w.cramped) > 0

	// The planner blames the room that it was denied here.
	for i, s := range plan.Shortfalls {
		if at := slices.Index(s.Reasons, placement.ByRoom); at >= 0 && s.Kind != placement.TooFewRacks {
			s.Reasons[at] = w.reasonToDrop(dropped)
			plan.Shortfalls[i].Reasons = slices.Compact(slices.Sorted(slices.Values(s.Reasons)))
		}
	}
	return plan.Shortfalls, err
}

// reasonToDrop returns why the moves of a plan with these shortfalls make no progress.
func (w *work) reasonToDrop(dropped []placement.Shortfall) placement.Reason {
	switch {
	case len(w.cramped) > 0 || hasReason(dropped, placement.ByRoom):
		return placement.ByRoom
	case hasReason(dropped, placement.ByBudget):
		return placement.ByOversize
	case w.guessesCapacity():
		return placement.ByUnknownCapacity
	}
	return placement.ByLargePartitions
}

func hasReason(shortfalls []placement.Shortfall, reason placement.Reason) bool {
	return slices.ContainsFunc(shortfalls, func(s placement.Shortfall) bool { return slices.Contains(s.Reasons, reason) })
}
