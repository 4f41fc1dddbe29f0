// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// harmsOfAStop names the topics that suffer if the demoted brokers stop after the apply.
func (w *work) harmsOfAStop() (notes []string) {
	var lastCopies, belowMinimum []string // both have the topic of each such partition
	for p := range w.partitions {
		switch {
		case w.isDemoted(w.nextLeader(p)) && !slices.ContainsFunc(w.next(p), func(id int32) bool { return w.mayLead(p, id) }):
			lastCopies = append(lastCopies, p.topic.Name)
		case w.needsDemotedReplica(p):
			belowMinimum = append(belowMinimum, p.topic.Name)
		}
	}

	if len(lastCopies) > 0 {
		topics := slices.Compact(slices.Clone(lastCopies))
		notes = append(notes, fmt.Sprintf("Demoted brokers still lead %s of %s without a healthy replica on another broker "+
			"that may lead: %s. These partitions go offline if their broker stops before another replica is in sync. "+
			"Those that allow unclean elections can lose records instead.",
			display.Count(len(lastCopies), "partition"), display.Count(len(topics), "topic"), display.Names(topics)))
	}
	if len(belowMinimum) > 0 {
		topics := slices.Compact(slices.Clone(belowMinimum))
		notes = append(notes, fmt.Sprintf("If all demoted brokers stop, producers with acks=all fail in %s of %s: %s. "+
			"The other brokers have fewer replicas in sync than min.insync.replicas. Since Kafka 3.7, consumers also get no new "+
			"records there. Before the stop, wait until enough replicas are in sync. If a partition has too few replicas, add more "+
			"or lower the minimum.",
			display.Count(len(belowMinimum), "partition"), display.Count(len(topics), "topic"), display.Names(topics)))
	}
	return notes
}

// needsDemotedReplica reports whether a demoted broker is in sync after the apply, and the others are fewer than
// min.insync.replicas. It returns false if that minimum is unknown.
func (w *work) needsDemotedReplica(p *partition) bool {
	inSync := placement.Added(p.unhealthy, p.Replicas)
	if !p.isMoving || w.awaits(p) {
		inSync = slices.DeleteFunc(slices.Clone(w.next(p)), func(id int32) bool { return !p.endsHealthy(id) })
	}

	others := placement.Added(w.goal.Demoted, inSync)
	minimum, isKnown := configset.Integer(p.topic.minInSync.Value)
	return isKnown && len(others) < len(inSync) && int64(len(others)) < minimum
}
