// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// lossOfFollowers judges the followers that are to lead with their present values. The configs that their resource writes
// first protect only the records that they still have, so it is a risk if one lacks records, and a note otherwise.
func lossOfFollowers(ctx context.Context, f *Facts, topic risk.Moved) []risk.Finding {
	topic = topic.BeforeOwnConfigs()
	loss := topic.Loss()

	findings := slices.DeleteFunc(judgeLoss(ctx, f, loss), func(found risk.Finding) bool { return found.IsNote() || found.IsNotChecked() })
	if len(findings) == 0 || f.LacksRecords(ctx, topic, loss.Partitions()) {
		return findings
	}
	return []risk.Finding{loss.FollowerMayDelete()}
}

// LacksRecords reports whether the target of a move is known to begin one of the partitions later than its leader.
func (f *Facts) LacksRecords(ctx context.Context, topic risk.Moved, partitions []int32) bool {
	ofTargets := map[int32][]int32{}
	for _, move := range topic.Moves {
		if slices.Contains(partitions, move.Partition) {
			ofTargets[move.To] = append(ofTargets[move.To], move.Partition)
		}
	}

	for broker, ids := range ofTargets {
		// The leaders come second. Records that all replicas delete in between then do not look lost.
		first := f.kafka.FirstOffsetsAt(ctx, broker, topic.Topic, ids)
		leaders := f.Records(ctx, topic.Topic, ids...)
		if !leaders.NotRead.IsSet() && slices.ContainsFunc(leaders.Partitions, func(p risk.Partition) bool { return first[p.ID] > p.Start }) {
			return true
		}
	}
	return false
}
