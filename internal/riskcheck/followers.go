// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// lossOfFollowers judges the followers that are to lead with their present values. The configs that their resource writes
// first protect only the records that they still have, so it is a risk if one lacks records, and a note otherwise.
func lossOfFollowers(ctx context.Context, f *Facts, topic risk.Moved) []risk.Finding {
	topic = topic.BeforeOwnConfigs()
	loss := topic.Loss()

	findings := slices.DeleteFunc(judgeLoss(ctx, f, loss), func(found risk.Finding) bool { return found.IsNote() || found.IsNotChecked() })
	if len(findings) == 0 {
		return nil
	}

	lacks, reason := f.LacksRecords(ctx, topic, loss.Partitions())
	if lacks {
		return findings
	}
	return []risk.Finding{loss.FollowerMayDelete(reason)}
}

// LacksRecords reports whether the target of a move is known to begin one of the partitions later than its leader.
// If not, reason says why an offset is missing.
func (f *Facts) LacksRecords(ctx context.Context, topic risk.Moved, partitions []int32) (lacks bool, reason risk.Reason) {
	ofTargets := map[int32][]int32{}
	for _, move := range topic.Moves {
		if slices.Contains(partitions, move.Partition) {
			ofTargets[move.To] = append(ofTargets[move.To], move.Partition)
		}
	}

	for _, broker := range slices.Sorted(maps.Keys(ofTargets)) {
		// The leaders come second. Records that all replicas delete in between then do not look lost.
		first, err := f.kafka.FirstOffsetsAt(ctx, broker, topic.Topic, ofTargets[broker])
		leaders := f.Records(ctx, topic.Topic, ofTargets[broker]...)
		if !leaders.NotRead.IsSet() && slices.ContainsFunc(leaders.Partitions, func(p risk.Partition) bool { return first[p.ID] > p.Start }) {
			return true, risk.Reason{}
		}

		if err != nil {
			err = fmt.Errorf("the first offset at broker %d could not be read: %w", broker, err)
		}
		reason = cmp.Or(reason, notRead(err), leaders.NotRead)
	}
	return false, reason
}
