// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// newPreview returns the cost of the moves that apply starts or waits for.
func (c comparison) newPreview(isUnchecked bool) reassign.Preview {
	ceiling := reassign.UpToFull
	if isUnchecked {
		ceiling = reassign.Unchecked
	}

	var transfers []reassign.Transfer
	for p, held := range c.held {
		move := reassign.Move{Topic: c.Name, Partition: int32(p), From: held, To: c.wanted.Replicas(p)}
		if c.isMoving(move.Partition) && slices.Equal(c.target[p], move.To) {
			move.From, move.InFlight = c.Moving[move.Partition].Former(), true
		}
		if len(move.From) > 0 && len(move.To) > 0 {
			transfers = append(transfers, reassign.Transfer{Move: move, Size: c.sizes[p], Leader: c.sender(move), Ceiling: ceiling})
		}
	}
	return reassign.NewPreview(transfers, c.logDirs, reassign.RacksOf(c.brokers))
}

// sender returns the leader of a partition, or its preferred leader if it has none.
func (c comparison) sender(move reassign.Move) int32 {
	if leader := c.Partition(move.Partition).Leader; leader >= 0 {
		return leader
	}
	return move.From[0]
}

// rejectFullDisks reports the moves that the executor would not submit for lack of space. After other moves of the
// apply, only the executor knows which space is about to become free.
func (p *operation) rejectFullDisks(c comparison) {
	for _, shortage := range c.preview.Full {
		if !p.run.Executor.HasFreed(shortage.Broker) {
			p.reject(checkDiskSpace, placement.WholeTopic, reassign.FullSummary(shortage.Broker), display.Capitalize(shortage.String())+
				". Kafka takes a full directory offline with all its replicas. Free disk space, or choose another broker.")
		}
	}
}

// checkFill warns of volumes that the copies take above the limit, and adds the copies to the others of the plan.
func (p *operation) checkFill(c comparison) {
	if p.skips(checkDiskSpace) || p.run.Command.IsApplying() {
		return
	}

	for _, overfill := range c.preview.Overfills {
		p.diags.AddWarning(fmt.Sprintf("Topic %q almost fills a disk", p.Topic),
			overfill.OverfillText()+" Free disk space, or choose another broker.")
	}
	p.diags.Append(p.run.AddCopies(p.Topic, c.preview, c.logDirs)...)
}
