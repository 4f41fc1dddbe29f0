// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// harmsOfAStop names the partitions that suffer if the demoted brokers stop after the apply.
func (w *work) harmsOfAStop() (notes []string) {
	var lastCopies []string
	for p := range w.partitions {
		if w.isDemoted(w.nextLeader(p)) && !slices.ContainsFunc(w.next(p), func(id int32) bool { return w.mayLead(p, id) }) {
			lastCopies = append(lastCopies, p.String())
		}
	}

	if len(lastCopies) > 0 {
		notes = append(notes, fmt.Sprintf("Demoted brokers still lead %s without a healthy replica on another broker "+
			"that may lead: %s. These partitions go offline if their broker stops before another replica is in sync.",
			display.Count(len(lastCopies), "partition"), display.Names(lastCopies)))
	}
	return notes
}
