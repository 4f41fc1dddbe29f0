// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Listed has every reassignment that Kafka lists, by topic and partition, whoever has started it.
type Listed map[string]map[int32]kafkaapi.Reassignment

// Changing returns the reassignments that copy to some brokers or take a replica off them, in order of their topics.
func (l Listed) Changing(brokers []int32) (moves []Move) {
	for _, topic := range slices.Sorted(maps.Keys(l)) {
		for _, p := range slices.Sorted(maps.Keys(l[topic])) {
			r := l[topic][p]
			if m := (Move{Topic: topic, Partition: p, From: r.Former(), To: r.Target(), InFlight: true}); changesAny(m, brokers) {
				moves = append(moves, m)
			}
		}
	}
	return moves
}

func changesAny(m Move, brokers []int32) bool {
	return slices.ContainsFunc(brokers, func(id int32) bool { return slices.Contains(m.From, id) != slices.Contains(m.To, id) })
}

// Sources returns the brokers whose log directories show how much some reassignments copy to the receiving brokers.
func Sources(moves []Move, receiving []int32) (brokers []int32) {
	for _, m := range moves {
		if placement.HasAny(m.Adding(), receiving) {
			brokers = append(brokers, m.From...)
		}
	}
	slices.Sort(brokers)
	return slices.Compact(brokers)
}

// Running returns reassignments in progress with their sizes, for the gate.
func (l LogDirs) Running(moves []Move) []Transfer {
	running := make([]Transfer, 0, len(moves))
	for _, m := range moves {
		t := Transfer{Move: m, Leader: -1}
		t.Size = l.finalSize(t)
		running = append(running, t)
	}
	return running
}

// finalSize returns the bytes that the new replicas of a reassignment in progress grow to. They are -1 if no
// former replica is reported, unless all their brokers show that they have none: then the move has just ended.
func (l LogDirs) finalSize(t Transfer) int64 {
	isReported := func(id int32) bool { _, is := l.sizes[t.on(id)]; return is }
	mayHide := func(id int32) bool { return !l.responded[id] || l.offline[id] != "" }
	if !slices.ContainsFunc(t.From, isReported) && slices.ContainsFunc(t.From, mayHide) {
		return -1
	}

	largest := int64(0)
	for _, id := range slices.Concat(t.From, t.To) {
		largest = max(largest, l.sizes[t.on(id)])
	}
	return largest
}
