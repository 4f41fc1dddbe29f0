// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Alternative is work that an apply would rather do than some moves that have passed BeginMoves.
type Alternative struct {
	// Former are those moves, and Moves take their place. Each may be nil.
	Former, Moves *Moves
	// Changes are judged. They include Moves.
	Changes []Change
	// AllowsNotes says that only risks rule it out. Those that are accepted or not checked count too.
	AllowsNotes bool
}

// ReplaceMoves returns the findings that rule out an alternative. Without a finding or an error, the checks of later
// writes count it as made, and no longer its former moves. Otherwise it leaves no trace.
func (a *ApplyFacts) ReplaceMoves(ctx context.Context, other Alternative) (findings []risk.Finding, err error) {
	isAllowed := func(f risk.Finding) bool { return other.AllowsNotes && f.IsNote() && !f.IsSkipped() }

	var ended error
	moves := cmp.Or(other.Moves, &Moves{})
	err = a.BeginMoves(ctx, moves, func() bool {
		facts := a.Separate()
		for _, change := range other.Changes {
			findings = append(findings, slices.DeleteFunc(Check(ctx, facts, change), isAllowed)...)
		}
		if !other.AllowsNotes && len(findings) == 0 && facts.kafka != nil {
			findings = judgeEach(moves.moved(ctx, facts).topics, func(_ string, topic risk.Moved) []risk.Finding { return topic.KeepsLess() })
		}
		if ended = ctx.Err(); ended != nil || len(findings) > 0 {
			return false
		}

		a.writes.removeMoves(cmp.Or(other.Former, &Moves{}).ByTopic)
		for _, change := range other.Changes {
			change.record(a.Start)
		}
		return true
	})
	return findings, cmp.Or(err, ended)
}

// Separate returns facts for work that may not be done. No other check sees the changes that they judge, or a reading
// that has failed because its context was short.
func (a *ApplyFacts) Separate() *Facts {
	all := a.Start.changes
	all.mu.Lock()
	defer all.mu.Unlock()

	changes := &plannedChanges{ofBrokers: slices.Clone(all.ofBrokers), ofTopics: maps.Clone(all.ofTopics)}
	for topic, c := range changes.ofTopics {
		changes.ofTopics[topic] = topicChanges{edits: slices.Clone(c.edits), replicas: slices.Clone(c.replicas)}
	}
	return &Facts{kafka: a.Start.kafka, settings: a.Start.settings, changes: changes, apply: a}
}

// removeMoves forgets moves. The same move of an earlier round stays.
func (r *writeRecord) removeMoves(byTopic map[string][]risk.Move) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for topic, moves := range byTopic {
		for _, move := range moves {
			all := r.all.moves[topic]
			for i, begun := range slices.Backward(all) {
				if begun.Partition == move.Partition && begun.To == move.To {
					r.all.moves[topic] = slices.Concat(all[:i], all[i+1:]) // a copy, because checks may have the list
					break
				}
			}
		}
	}
}
