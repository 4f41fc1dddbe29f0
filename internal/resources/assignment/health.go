// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

const unhealthySummary = "A replica is not healthy"

// rejectUnhealthyReplicas rejects a change that costs a good copy, or that Kafka cannot complete now. The executor
// applies the same rule before it submits each partition.
func (p *operation) rejectUnhealthyReplicas(c comparison) {
	problems := c.healthProblems()
	if len(problems) == 0 {
		return
	}

	remedy := "Plan again when the replicas are healthy, or leave the unhealthy ones out of assignment."
	if p.declared.assignment == nil {
		remedy = "Plan again with a refresh, so that the provider drops unhealthy replicas first. " +
			"If the error stays, repair the broker, or leave it out of placement.brokers."
	}

	partitions := slices.Concat(slices.Collect(maps.Values(problems))...)
	slices.Sort(partitions)
	for _, number := range partitions {
		if partition := c.Partitions[number]; slices.Equal(c.health.Unhealthy(c.Name, partition), partition.Replicas) {
			remedy = diagnostics.NoHealthyReplica(strconv.Itoa(number), partition.Replicas)
			break
		}
	}

	p.reject(checkUnhealthy, partitions[0], unhealthySummary, byReason(problems)+"\n\n"+remedy)
}

// healthProblems returns the partitions, ascending, for each reason against their change.
func (c comparison) healthProblems() map[string][]int {
	others := c.movedByOthers(c.wanted, c.state)

	problems := map[string][]int{}
	for _, p := range c.changed() {
		if p >= len(c.Partitions) || slices.Contains(others, int32(p)) {
			continue
		}
		if text := reassign.HealthProblem(c.health, c.TopicState, c.Partitions[p], c.wanted[p]); text != "" {
			problems[text] = append(problems[text], p)
		}
	}
	return problems
}

// reviewRunningMoves checks the reassignments that an apply without other changes waits for.
func (p *operation) reviewRunningMoves(ctx context.Context, wanted placement.Assignment) {
	if p.kafka == nil {
		return
	}
	s, err := readSnapshot(ctx, p.kafka, p.Topic)
	if err != nil || len(s.Moving) == 0 {
		return // the apply reads the topic again, and reports an error
	}

	c := comparison{snapshot: s, wanted: wanted}
	c.health = kafkaapi.NewHealth(s.brokers, p.kafka.RecentLogDirs(ctx, s.alive(c.involved()), s.Name))
	p.checkRunningMoves(c)
}

// checkRunningMoves reports reassignments in progress that have an unhealthy replica in their target. A new replica on
// a failed disk is an error. The others are a warning, because a broker that restarts is back while the apply waits.
func (p *operation) checkRunningMoves(c comparison) {
	failed, late := map[string][]int{}, map[string][]int{}
	for _, number := range c.movingTo(c.wanted) {
		partition := c.Partitions[number]
		copies := reassign.CopiesOf(c.health, c.TopicState, partition)

		for _, id := range copies.KeptUnhealthy(c.wanted[number]) {
			reasons := late
			if slices.Contains(copies.Adding, id) && c.health.Of(c.Name, partition, id) == kafkaapi.Offline {
				reasons = failed
			}
			why := c.health.Why(c.Name, partition, id)
			reasons[why] = append(reasons[why], int(number))
		}
	}

	const remedy = "Repair the broker, or plan with another one."
	if len(failed) > 0 {
		p.reject(checkUnhealthy, placement.WholeTopic, unhealthySummary,
			byReason(failed)+"\n\nKafka cannot complete the reassignments in progress without this new replica. "+remedy)
	}
	if len(late) > 0 {
		p.diags.AddWarning(fmt.Sprintf("The reassignment of topic %q may stall", p.Topic),
			byReason(late)+"\n\nThe reassignments in progress may wait for this replica. "+remedy)
	}
}

// byReason returns a line for each reason with its partitions.
func byReason(partitions map[string][]int) string {
	var lines []string
	for _, reason := range slices.Sorted(maps.Keys(partitions)) {
		lines = append(lines, fmt.Sprintf("Partitions %s: %s.", display.SomeIDs(partitions[reason]), reason))
	}
	return strings.Join(lines, "\n")
}
