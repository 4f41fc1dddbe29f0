// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// running returns the reassignments in progress of all topics on the brokers of the change, except those that the apply cancels.
func (c comparison) running() []reassign.Move {
	cancelled := c.movedByEarlierApply(c.wanted, c.state)
	return slices.DeleteFunc(reassign.Listed(c.AllMoving).Changing(c.involved()), func(m reassign.Move) bool {
		return m.Topic == c.Name && slices.Contains(cancelled, m.Partition)
	})
}

// readLogDirs reads the brokers of the change, and those that send copies to them.
func (p *operation) readLogDirs(ctx context.Context, c comparison) []kafkaapi.BrokerLogDirs {
	running, topics := c.running(), []string{c.Name}
	for _, m := range running {
		topics = append(topics, m.Topic)
	}

	brokers := c.alive(union(c.involved(), reassign.Sources(running, c.involved())))
	if len(brokers) == 0 {
		return nil
	}
	return p.kafka.RecentLogDirs(ctx, brokers, slices.Compact(topics)...)
}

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
	return reassign.NewPreview(transfers, c.logDirs.Running(c.running()), c.logDirs, reassign.RacksOf(c.brokers))
}

// sender returns the leader of a partition, or its preferred leader if it has none.
func (c comparison) sender(move reassign.Move) int32 {
	if leader := c.Partition(move.Partition).Leader; leader >= 0 {
		return leader
	}
	return move.From[0]
}

// checkDisks reports the moves that the gate would hold back.
func (p *operation) checkDisks(c comparison) {
	if p.skips(checkDiskSpace) {
		return
	}

	copies := runstate.Copies{Name: p.Topic, Subject: kafkaapi.Topic(p.Topic).String(), Alternative: "choose another broker", Preview: c.preview}
	for _, found := range p.run.CheckDisks(copies) {
		if p.declared.assignment != nil {
			found = diag.WithPath(path.Root(attrAssignment), found)
		}
		p.diags.Append(found)
	}
}

// warnOfOverfills warns of volumes that the copies take above the limit.
func (p *operation) warnOfOverfills(c comparison) {
	if p.run.Command.IsApplying() {
		return
	}

	for _, overfill := range c.preview.Overfills {
		p.diags.AddWarning(fmt.Sprintf("Topic %q almost fills a disk", p.Topic),
			overfill.OverfillText()+" Free disk space, or choose another broker.")
	}
}
