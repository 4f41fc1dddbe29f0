// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// ReturningConfigs returns the notes about removed configs that delete records sooner if a restart of the broker
// brings them back. empties reports whether an edit leaves its level without configs.
//
// A broker starts with the dynamic configs of its last metadata snapshot (KAFKA-17431). It then replaces those of a
// level only if that level still has a config.
func (c Inheritance) ReturningConfigs(broker int32, empties func(Edit) bool) []Finding {
	if c.Dialect.IgnoresSnapshotAtStart {
		return nil
	}

	var notes []Finding
	for _, removal := range with(c.Others, c.Planned) {
		if !empties(removal) {
			continue
		}

		judge := func(edits []Edit) []Effect { return c.effectsOfReturn(broker, edits, removal) }
		byCombination := map[string][]string{}
		for edits, effect := range c.added(broker, judge, Effect.isWithin) {
			places := placesOf(edits)
			byCombination[places] = append(byCombination[places], effect.Difference)
		}
		for _, places := range slices.Sorted(maps.Keys(byCombination)) {
			notes = append(notes, returningNote(removal, byCombination[places]))
		}
	}
	return notes
}

// effectsOfReturn returns how a broker deletes records sooner if it has all edits and then loses one of them.
func (c Inheritance) effectsOfReturn(broker int32, edits []Edit, removal Edit) []Effect {
	rest := slices.DeleteFunc(slices.Clone(edits), removal.Same)

	var effects []Effect
	for _, own := range []Values{nil, {cleanupPolicy: "compact,delete"}} { // a topic may have its own policy
		c.Own = own
		change := c.change(broker, edits)
		change.Was, change.Will = change.Will, c.change(broker, rest).Will
		for key, value := range change.Will {
			if value == Unknown { // another edit sets it, so the restart does not change it
				delete(change.Was, key)
				delete(change.Will, key)
			}
		}
		effects = append(effects, change.Effects(DataLoss)...)
	}
	return slices.DeleteFunc(effects, func(e Effect) bool { return e.reach.by == noRecord || e.reach.by == byElection })
}

func returningNote(removal Edit, differences []string) Finding {
	slices.Sort(differences)
	return Note("Removed configs can come back at a restart", fmt.Sprintf(
		"This change leaves %[1]s without dynamic configs. Because of a fault in Kafka, a broker that restarts before its next "+
			"metadata snapshot can load the removed values again. It then deletes records sooner:\n\n  %[2]s\n\n"+
			"After the apply, wait for the next snapshot before a restart. That takes up to an hour by default "+
			"(metadata.log.max.snapshot.interval.ms). Or keep one config on %[1]s: for example, declare the inherited value.\n\n"+
			"Ignore this note if another resource of this plan sets the removed values at another level, so that they stay in effect.",
		placesOf([]Edit{removal}), strings.Join(slices.Compact(differences), "\n  ")))
}
