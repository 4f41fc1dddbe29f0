// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// purpose is the reason for a copy.
type purpose int

const (
	emptiesBroker purpose = iota
	repairsRacks
	evensOut
	purposes
)

// copiesByPurpose divides the new replicas of a partition by their reasons.
func (w *work) copiesByPurpose(p *partition) (copies [purposes]int) {
	rest := len(w.copies(p))
	if rest == 0 {
		return copies
	}

	// Kafka rejects a new list with a cordoned broker, so its replica leaves with that of a broker to empty.
	kept := p.target
	if leaving := placement.Added(w.moves[p], p.target); placement.HasAny(leaving, w.goal.toEmpty) {
		mustLeave := placement.Added(w.moves[p], slices.Concat(w.goal.toEmpty, w.options.Cordoned))
		kept = placement.Added(mustLeave, p.target)
	}
	copies[emptiesBroker] = min(len(p.target)-len(kept), rest)
	rest -= copies[emptiesBroker]

	gained := w.racks.Count(w.moves[p]) - w.racks.Count(kept) - copies[emptiesBroker]
	copies[repairsRacks] = min(max(gained, 0), rest)
	copies[evensOut] = rest - copies[repairsRacks]
	return copies
}

// isOptional reports whether a move has a copy that is not needed to empty a broker.
func (w *work) isOptional(p *partition) bool {
	return w.copiesByPurpose(p)[emptiesBroker] < len(w.copies(p))
}

// purposesText returns the end of the sentence about the copies, with the bytes of each reason.
func (w *work) purposesText() string {
	var bytes, replicas [purposes]int64
	for p := range w.moves {
		for reason, copies := range w.copiesByPurpose(p) {
			bytes[reason] += int64(copies) * max(p.size, 0)
			replicas[reason] += int64(copies)
		}
	}

	texts := [purposes]string{
		emptiesBroker: "to empty " + brokerList(w.goal.toEmpty),
		repairsRacks:  "to spread partitions over more racks",
		evensOut:      "to even out the brokers",
	}
	var parts []string
	for reason, text := range texts {
		switch {
		case replicas[reason] == int64(w.preview.Replicas):
			return " " + text
		case replicas[reason] > 0:
			parts = append(parts, fmt.Sprintf("%s %s", display.Bytes(bytes[reason]), text))
		}
	}
	return ": " + strings.Join(parts, ", ")
}
