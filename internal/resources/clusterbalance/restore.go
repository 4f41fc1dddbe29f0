// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const waitingText = "The leaders from before a demotion cannot return yet, so a later plan restores them."

// demotion has the notes in private state with which a maintenance ends with the leaders that it began with.
type demotion struct {
	// Brokers are the demoted ones for which the lists have their present order.
	Brokers []int32 `json:"brokers"`
	// Orders has the former order of each list that the balance has reordered, by topic and partition.
	Orders map[string]map[int32][]int32 `json:"orders"`
}

// restore is the decision about the notes for one reading. It is empty until a broker leaves demoted, because growing
// sizes would otherwise give each plan other leaders.
type restore struct {
	// returning are the brokers of the notes that are no longer demoted.
	returning []int32
	// orders has the lists that the planner starts from in place of the present ones.
	orders map[*partition][]int32
	// waitReason says why a later plan has to make the restore, and what to do. There are no orders then.
	waitReason string
}

// findRestore decides whether the planner starts from the noted orders.
func (w *work) findRestore() restore {
	returning := placement.Added(w.goal.Demoted, w.demotion.Brokers)
	if len(returning) == 0 {
		return restore{}
	}
	if w.isUnwell {
		return restore{returning: returning, waitReason: w.unwellReason()}
	}

	orders := map[*partition][]int32{}
	for p := range w.partitions {
		switch order := w.demotion.Orders[p.topic.Name][p.Partition]; {
		case !placement.SameSet(order, p.target) || !w.mayChange(p) || w.isCordoned(order):
		case slices.Contains(w.goal.toEmpty, order[0]): // the copy that takes its place would lead at once
		case w.isDemoted(order[0]) && w.holds[p] != notHeld: // the planner would not demote it again
		case p.isHealthy(order[0]):
			orders[p] = order
		case slices.Contains(returning, order[0]):
			reason := fmt.Sprintf("Broker %d is not in sync for partition %s. Wait until it is.", order[0], p)
			return restore{returning: returning, waitReason: reason}
		}
	}
	return restore{returning: returning, orders: orders}
}

// startOf returns the list of a partition that the planner starts from.
func (r restore) startOf(p *partition) []int32 {
	if order, isNoted := r.orders[p]; isNoted {
		return order
	}
	return p.target
}

// restoresLeaders reports whether the work gives a partition the first replica that it had before a demotion.
func (w *work) restoresLeaders() bool {
	for p, order := range w.restore.orders {
		if order[0] != p.target[0] && order[0] == w.next(p)[0] {
			return true
		}
	}
	return false
}

// waitingRestore returns the shortfall for a restore that waits.
func (w *work) waitingRestore() []string {
	if w.restore.waitReason == "" {
		return nil
	}

	if w.isUnwell {
		return []string{waitingText} // the shortfall about the broker follows
	}
	return []string{waitingText + " " + w.restore.waitReason}
}

// notesDuringMoves returns the notes that fit the cluster whichever of the moves are made. It drops those of deleted topics.
func (w *work) notesDuringMoves() demotion {
	brokers := slices.Concat(w.goal.Demoted, w.restore.returning)
	slices.Sort(brokers)

	notes := demotion{Brokers: brokers, Orders: map[string]map[int32][]int32{}}
	for _, t := range w.topics {
		if orders, isNoted := w.demotion.Orders[t.Name]; isNoted {
			notes.Orders[t.Name] = maps.Clone(orders)
		}
	}
	for p, next := range w.moves {
		if placement.SameSet(next, p.target) && !placement.SameSet(notes.Orders[p.topic.Name][p.Partition], p.target) {
			kafkaapi.SetPartition(notes.Orders, p.topic.Name, p.Partition, p.target)
		}
	}
	return notes.ifNeeded()
}

// notesAfterMoves returns the notes for the cluster after all moves. Copies end them, because the leaders were chosen
// again for the new replicas.
func (w *work) notesAfterMoves() demotion {
	if w.preview.Bytes+w.preview.BytesLeft > 0 {
		return demotion{}
	}

	notes := w.notesDuringMoves()
	if w.restore.waitReason == "" {
		notes.Brokers = w.goal.Demoted
	}
	return notes.ifNeeded()
}

// presentNotes returns the notes for the reading itself. A restore that needs no move is done.
func (w *work) presentNotes() demotion {
	if len(w.moves) > 0 {
		return w.demotion
	}
	return w.notesAfterMoves()
}

// ifNeeded returns the zero value, which private state leaves out, if there is nothing to restore.
func (d demotion) ifNeeded() demotion {
	if len(d.Brokers) == 0 || len(d.Orders) == 0 {
		return demotion{}
	}
	return d
}
