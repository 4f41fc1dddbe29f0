// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// shownPartitions is how many partitions a warning lists.
const shownPartitions = 20

// warnOfCost warns of the bytes that apply copies, and how long that takes. showAll lists all
// replicas, for a plan that does not show them.
func (p *operation) warnOfCost(ctx context.Context, c comparison, showAll bool) {
	cost := placement.CostOf(c.held, c.wanted, nil)
	running, changes := c.movingTo(c.wanted), len(c.changed()) > 0
	if !changes && len(running) == 0 {
		return
	}

	var lines []string
	if changes {
		lines = append(lines, p.copiesText(ctx, c))
	}
	deleted := c.deletion()
	if deleted.replicas > 0 {
		lines = append(lines, deleted.String())
	}
	if cost.Leaders > 0 {
		lines = append(lines, fmt.Sprintf("The preferred leader of %s changes.", display.Count(cost.Leaders, "partition")))
	}
	if racks := c.preview.RacksText(); racks != "" {
		lines = append(lines, racks)
	}
	if len(running) > 0 {
		lines = append(lines, fmt.Sprintf("Partitions %s are already being moved to these replicas; apply waits for them.%s",
			display.IDs(running), c.leftToCopy()))
	}
	if earlier := c.movedByEarlierApply(c.wanted, c.state); len(earlier) > 0 {
		lines = append(lines, fmt.Sprintf("An earlier apply is still moving partitions %s to other brokers; those reassignments are cancelled first, "+
			"which discards the data that they have copied.", display.IDs(earlier)))
	}
	lines = append(lines, brokerLines(cost, c.preview.Flows)...)
	if showAll {
		lines = append(lines, allListLines(c.held, c.wanted)...)
	} else {
		lines = append(lines, changedListLines(cost.Changes)...)
	}

	copies := c.preview.Bytes > 0 || c.preview.UnknownSizes > 0 || len(c.Moving) > 0
	p.reportCost(ctx, c, strings.Join(lines, "\n"), copies || deleted.hasData())
}

// brokerLines returns a line for each broker that the change affects. It has no bytes if nothing is copied.
func brokerLines(cost placement.Cost, flows map[int32]reassign.Flow) (lines []string) {
	for _, b := range cost.Brokers {
		flow, copies := flows[b.ID]
		if b.ReplicasBefore == b.ReplicasAfter && b.LeadersBefore == b.LeadersAfter && !copies {
			continue
		}

		var bytes string
		if len(flows) > 0 {
			bytes = fmt.Sprintf("%s in, %s out; ", display.Bytes(flow.In), display.Bytes(flow.Out))
		}
		lines = append(lines, fmt.Sprintf("  broker %d: %sreplicas %d -> %d, leaders %d -> %d",
			b.ID, bytes, b.ReplicasBefore, b.ReplicasAfter, b.LeadersBefore, b.LeadersAfter))
	}
	return lines
}

// changedListLines returns a line for each of the first partitions that change.
func changedListLines(changes []placement.PartitionChange) (lines []string) {
	for _, change := range changes[:min(len(changes), shownPartitions)] {
		lines = append(lines, fmt.Sprintf("  %d: %s -> %s", change.Partition, display.IDs(change.Before), display.IDs(change.After)))
	}
	if more := len(changes) - shownPartitions; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return lines
}

// allListLines returns a line for each partition.
func allListLines(held, wanted placement.Assignment) []string {
	lines := []string{"All replicas after apply:"}
	for partition, replicas := range wanted {
		line := fmt.Sprintf("  %d: %s", partition, display.IDs(replicas))
		if now := held.Replicas(partition); len(now) > 0 && !slices.Equal(now, replicas) {
			line += fmt.Sprintf(" instead of %s", display.IDs(now))
		}
		lines = append(lines, line)
	}
	return lines
}

// leftToCopy returns a sentence with the bytes that running reassignments still have to copy, or "" if none are known.
func (c comparison) leftToCopy() string {
	if c.preview.BytesLeft == 0 {
		return ""
	}
	return fmt.Sprintf(" They have %s left to copy.", display.Bytes(c.preview.BytesLeft))
}

// reportCost gives a change its own summary only if it copies or deletes data, or meets a reassignment in progress.
func (p *operation) reportCost(ctx context.Context, c comparison, text string, movesData bool) {
	title := fmt.Sprintf("New replica assignment of topic %q", p.Topic)
	note := title + ": " + text
	if movesData {
		p.diags.AddWarning(title, text)
		note = ""
	}

	if added := len(c.wanted) - len(c.target); added > 0 {
		p.reportNewPartitions(ctx, added, len(c.wanted), note)
	} else if note != "" {
		p.diags.Append(p.run.Report(risk.Note("New replica assignment copies no data", note))...)
	}
}

func (p *operation) copiesText(ctx context.Context, c comparison) string {
	cost := c.preview
	if cost.Replicas == 0 {
		return "No data is copied."
	}
	text := fmt.Sprintf("Apply copies %s, %s", display.Count(cost.Replicas, "replica"), display.Bytes(cost.Bytes))
	if cost.UnknownSizes > 0 {
		text += fmt.Sprintf(" and the data of %s of unknown size", display.Count(cost.UnknownSizes, "partition"))
	}
	return text + ". " + p.duration(ctx, c) + progressHint(cost.Bytes, p.run.Reassignment.ThrottleBytesPerSecond)
}

// progressHint returns a line that names the status command, or nothing if the copy is likely to end before
// Terraform first prints "Still modifying".
func progressHint(bytes, bytesPerSecond int64) string {
	if bytes < 1<<30 && reassign.CopyTime(bytes, bytesPerSecond) < 10*time.Second {
		return ""
	}
	return "\nTo follow the progress, run: terraform-provider-kafka status -watch"
}

// duration describes how long copying takes with the provider's throttle.
func (p *operation) duration(ctx context.Context, c comparison) string {
	configured, copying := p.run.Reassignment.ThrottleBytesPerSecond, c.alive(c.preview.Brokers())
	switch {
	case p.run.ThrottleUnknown:
		return "The throttle is not known yet."
	case configured == 0 && p.Private.Throttle == nil && p.configs.throttled().Applies(ctx, p.kafka, p.Topic, copying):
		return "The provider sets no throttle, but the topic and its brokers have one that can slow the copy."
	case configured == 0:
		return "There is no throttle: brokers copy as fast as they can."
	}

	own := c.movesTo(c.wanted, c.state, p.Private.Former)
	var resumed []int32
	for i, move := range own {
		own[i].Topic, own[i].IsForeign = p.Topic, p.isForeign(move)
		if move.InFlight {
			resumed = union(resumed, c.replicas[move.Partition])
		}
	}
	earlier := throttle.EarlierApply{Noted: p.Private.Throttle, Resumed: resumed, Topics: []string{p.Topic}, Moves: own}
	return throttleText(c.preview, configured, throttle.ReadLimits(ctx, p.kafka, copying, configured, earlier))
}

// throttleText gives the time of the copies, and names the brokers that have another rate than the configured one.
func throttleText(preview reassign.Preview, configured int64, limits map[int32]throttle.Limits) string {
	rate := fmt.Sprintf("%s per second (%s MB/s) for each broker", display.Bytes(configured), strconv.FormatFloat(float64(configured)/1e6, 'f', -1, 64))
	lines := []string{"The throttle is " + rate + "."}
	otherRate := preview.OtherRateText(configured, limits)
	if duration := preview.Duration(configured, limits); duration > 0 && otherRate == "" {
		lines[0] = fmt.Sprintf("With the throttle of %s, this takes at least %s.", rate, duration)
	}

	for _, id := range preview.Brokers() {
		if limit := limits[id]; limit.Others {
			lines = append(lines, fmt.Sprintf("Broker %d already has a rate, which applies instead: in %s, out %s.",
				id, throttle.Speed(limit.In), throttle.Speed(limit.Out)))
		}
	}
	return strings.TrimSpace(strings.Join(append(lines, otherRate), "\n"))
}
