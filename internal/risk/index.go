// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

const (
	indexInterval = "index.interval.bytes"

	// timeIndexEntry is the bytes of an entry in the larger one of a segment's two indexes.
	timeIndexEntry = 12
	// smallestBatch is the bytes of a batch with one empty record. An index has at most one entry for each batch.
	smallestBatch = 68
	// defaultIndexInterval is Kafka's default of indexInterval.
	defaultIndexInterval = 4096
)

// ChangesIndex reports whether the edit changes the size of indexes. The floor indexSize reports an unknown one.
func (e Edit) ChangesIndex() bool {
	return e.Changes(segmentIndexBytes) && e.Set[segmentIndexBytes] != Unknown
}

// LowersIndex reports whether the planned edit may lower the size of the topic's indexes, alone or with earlier edits.
func (c Inheritance) LowersIndex() bool {
	for _, id := range c.brokerIDs() {
		for _, others := range combinations(c.Others, id) {
			if c.change(id, with(others, c.Planned)).lowersIndex() {
				return true
			}
		}
	}
	return false
}

// lowersIndex leaves the sizes that hold no entry to the floor indexSize.
func (c ConfigChange) lowersIndex() bool {
	was, _ := configset.Integer(c.was(segmentIndexBytes))
	will, _ := configset.Integer(c.will(segmentIndexBytes))
	return will >= indexSize.works && will < was
}

// SmallerIndex compares a lower size of indexes with the topic's partitions, which need ID, Replicas and Bytes.
func (c Inheritance) SmallerIndex(partitions []Partition) []Finding {
	var effects []Effect
	for _, id := range c.brokerIDs() {
		judge := func(edits []Edit) []Effect { return c.change(id, edits).outgrownIndex(largestAt(id, partitions)) }
		for edits, effect := range c.added(id, judge, Effect.isSame) {
			effects = append(effects, effect.by(edits))
		}
	}

	title := fmt.Sprintf("topic %q", c.Topic)
	if i := slices.IndexFunc(effects, Effect.isHarm); i >= 0 {
		return []Finding{Harm(Outage, c.Topic, "Indexes of "+title+" can keep brokers from starting", linesOf(effects[i:i+1], Effect.isHarm))}
	}
	return notesOf(title, effects)
}

// IndexNotRead returns the finding for a size of indexes that could not be compared with the partitions.
func IndexNotRead(object, title string, reason Reason) Finding {
	return NotChecked(Outage, object, "whether the indexes of "+title+" fit into the new size, without which brokers do not start", reason)
}

// largestAt returns the largest partition that a broker has or may have.
func largestAt(broker int32, partitions []Partition) (largest Partition) {
	for _, p := range partitions {
		if p.Bytes > largest.Bytes && (broker == AnyBroker || len(p.Replicas) == 0 || slices.Contains(p.Replicas, broker)) {
			largest = p
		}
	}
	return largest
}

// outgrownIndex: a broker that starts cuts the indexes of each active segment to the configured size, and exits if their
// entries do not fit. Until then, an active segment keeps the size and the interval with which it began.
func (c ConfigChange) outgrownIndex(largest Partition) []Effect {
	number := func(text string) int64 { n, _ := configset.Integer(text); return n }
	indexOf := func(bytes, interval int64) int64 {
		entries := bytes / max(interval, smallestBatch)
		return min(entries*timeIndexEntry, number(c.was(segmentIndexBytes)))
	}

	limit, interval := number(c.will(segmentIndexBytes)), number(c.was(indexInterval))
	active := min(largest.Bytes, number(c.was(segmentBytes)))
	stored := indexOf(active, interval)
	full := indexOf(max(active, number(c.will(segmentBytes))), min(interval, defaultIndexInterval))
	if !c.holds(ConfigChange.lowersIndex) || full <= limit {
		return nil
	}

	effect := Effect{Difference: c.difference(segmentIndexBytes), Harmless: stored <= limit, summary: mayNotStart}
	if effect.Harmless {
		effect.Reason = "The index of an active segment keeps its former limit, and can grow beyond the new one. " +
			"A broker then fails at its next start, unless the segment has rolled."
		if interval > defaultIndexInterval {
			effect.Reason += fmt.Sprintf(" The segment also keeps its former %s, which may be %d.", indexInterval, defaultIndexInterval)
		}
	} else {
		effect.Reason = fmt.Sprintf("Partition %d has %s, so its active segment can have an index of %s. A broker with a larger index "+
			"than the new size works now, but fails at its next start.", largest.ID, display.Bytes(largest.Bytes), display.Bytes(stored))
	}
	effect.Reason += fmt.Sprintf(" The unit is bytes, and %d or more is safe.", full)
	return []Effect{effect}
}
