// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

const (
	// No client can know what has changed since its last read. pollAge is how old a poll may be at a submission,
	// and readAge how old log directories may be.
	pollAge = 2 * time.Second
	readAge = 8 * time.Second
	// measureAge is the time in which the executor measures twice, although reads fail in between.
	measureAge = time.Minute
	// applyTimeout is longer than any scenario needs.
	applyTimeout = 3 * time.Hour
)

func (p *partition) String() string {
	return fmt.Sprintf("%s-%d (replicas %v, in sync %v, adding %v, removing %v, leader %d, %d MiB)",
		p.topic, p.number, p.replicas, p.inSync, p.adding, p.removing, p.leader, p.size/mib)
}

// violate notes the first violation of an invariant.
func (c *cluster) violate(invariant, text string) {
	if c.violations[invariant] == "" {
		c.violations[invariant] = fmt.Sprintf("after %d s: %s", len(c.growth)-1, text)
	}
}

// wasSilent reports whether a broker has failed to describe its log directories within some time. The last request
// that it has ignored fails after the request timeout.
func (b *broker) wasSilent(within time.Duration) bool {
	return time.Since(b.silent) < within+kafkaapi.DefaultRequestTimeout
}

// healthyOf returns the healthy replicas. known is false if the executor cannot know them.
func (c *cluster) healthyOf(p *partition) (healthy []int32, known bool) {
	known = time.Since(p.changed) > readAge
	for _, id := range p.replicas {
		if c.isHealthy(p, id) {
			healthy = append(healthy, id)
		} else if r := p.logs[id]; r != nil && r.unnoticed && c.brokers[id].wasSilent(readAge) {
			known = false
		}
	}
	return healthy, known
}

// checkChoice fails if the provider chooses to drop a healthy replica, and keeps one that is unhealthy or incomplete.
// A replica that a reassignment was to remove anyway is no such choice.
func (c *cluster) checkChoice(r *resource) {
	defer c.look()()

	for i, p := range c.topics[r.topic] {
		healthy, known := c.healthyOf(p)
		dropped := placement.Added(r.wanted[i], p.target())
		if !known || len(dropped) == 0 {
			continue
		}

		c.counts["drops"]++
		isHealthy := func(id int32) bool { return slices.Contains(healthy, id) }
		isWorse := func(id int32) bool { return slices.Contains(p.replicas, id) && !isHealthy(id) }
		isComplete := func(id int32) bool { return isHealthy(id) && !slices.Contains(p.adding, id) }
		if slices.ContainsFunc(dropped, isComplete) && slices.ContainsFunc(r.wanted[i], isWorse) {
			c.violate("the worst replicas are dropped", fmt.Sprintf("%s with the healthy replicas %v gets %v", p, healthy, r.wanted[i]))
		}
	}
}

// checkHealth judges a submission: it must not cost a healthy replica while an unhealthy one stays, and Kafka must be
// able to complete it.
func (c *cluster) checkHealth(p *partition, to []int32) {
	healthy, known := c.healthyOf(p)
	adding, removing := placement.Added(p.replicas, to), placement.Added(to, p.replicas)
	if !known || len(adding)+len(removing) == 0 {
		return
	}

	text := fmt.Sprintf("%s with the healthy replicas %v goes to %v", p, healthy, to)
	keptUnhealthy := len(placement.Added(slices.Concat(healthy, adding), to))
	if keptUnhealthy > 0 && len(to)-keptUnhealthy < len(healthy) {
		c.violate("no healthy replica is lost", text)
	}

	if len(healthy) == 0 || slices.ContainsFunc(adding, c.isDown) || keptUnhealthy > 0 && c.awaitsAll(adding, removing) {
		c.violate("a move can complete", text)
	}
}

// checkCancellation applies the rule for healthy replicas to the way back.
func (c *cluster) checkCancellation(p *partition) {
	if healthy, known := c.healthyOf(p); known && !p.isSafeToCancel(healthy) {
		c.violate("a cancellation loses no healthy replica", fmt.Sprintf("%s with the healthy replicas %v", p, healthy))
	}
	if p.move.foreign && time.Since(p.move.began) > pollAge && !c.copiesToLostBroker(p) {
		c.violate("another tool is left alone", fmt.Sprintf("the move of %s is cancelled", p))
	}
}

func (p *partition) isSafeToCancel(healthy []int32) bool {
	left := len(placement.Added(p.adding, healthy))
	return left > 0 && (left == len(healthy) || left == len(p.former()))
}

// checkReplacement judges a submission for a partition that is being moved.
func (c *cluster) checkReplacement(p *partition, to []int32) {
	if !slices.Equal(p.target(), to) && time.Since(p.move.began) > pollAge {
		c.violate("another tool is left alone", fmt.Sprintf("%s is sent to %v", p, to))
	}
}

// copiesAt returns how many replicas a reassignment of the apply copies into or out of a broker.
func (c *cluster) copiesAt(p *partition, id int32) int {
	switch {
	case p.move == nil || p.move.known != c.apply || time.Since(p.move.idle) < measureAge:
		return 0
	case id == p.leader && time.Since(p.changed) > readAge:
		return len(placement.Added(p.inSync, p.adding))
	case slices.Contains(p.adding, id) && !slices.Contains(p.inSync, id):
		return 1
	}
	return 0
}

// checkLimit fails if a new reassignment takes one of its brokers above the limit, unless it is alone there.
func (c *cluster) checkLimit(begun *partition) {
	if c.apply.detached[begun.topic] {
		return
	}

	for _, id := range begun.replicas {
		own, all := c.copiesAt(begun, id), 0
		for _, p := range c.partitions {
			all += c.copiesAt(p, id)
		}

		if limit := c.apply.settings.MaxMovesPerBroker; own > 0 && all > own && all > limit {
			c.violate("the limit of moves holds", fmt.Sprintf("with %s, broker %d has %d copies of %d", begun, id, all, limit))
		}
	}
}

// checkThrottle fails if a reassignment that was started with a throttle copies without it. A broker that was down
// gets its rate from an apply that sees it come back.
func (c *cluster) checkThrottle(p *partition) {
	if p.move == nil || !p.move.throttled || p.leader < 0 {
		return
	}

	lists := c.configsOf(kafkaapi.Topic(p.topic), time.Now())
	expect := func(id int32, list, rate string) {
		if !slices.Contains(strings.Split(lists[list], ","), p.entry(id)) {
			c.violate("a running move has its throttle", fmt.Sprintf("%s has %s = %q", p, list, lists[list]))
		}

		b := c.brokers[id]
		isWatched := p.move.known == c.apply && !c.apply.ended && b.returned.After(c.apply.began)
		isDue := b.returned.IsZero() || isWatched && c.now.Sub(b.returned) > 2*measureAge
		if isDue && !b.down && c.configsOf(kafkaapi.BrokerEntity(id), time.Now())[rate] == "" {
			c.violate("a running move has its throttle", fmt.Sprintf("broker %d of %s has no %s", id, p, rate))
		}
	}

	for _, id := range placement.Added(p.inSync, p.adding) {
		expect(id, followerList, followerRate)
		if !slices.Contains(p.adding, p.leader) {
			expect(p.leader, leaderList, leaderRate)
		}
	}
}

// checkOtherThrottles fails if a reassignment of another tool has lost a part of its throttle.
func (c *cluster) checkOtherThrottles() {
	for _, p := range c.partitions {
		if p.move == nil || p.move.rate == 0 {
			continue
		}

		lists := c.configsOf(kafkaapi.Topic(p.topic), time.Now())
		expect := func(id int32, list, key string) {
			rate := c.configsOf(kafkaapi.BrokerEntity(id), time.Now())[key]
			if rate != strconv.FormatInt(p.move.rate, 10) || !slices.Contains(strings.Split(lists[list], ","), p.entry(id)) {
				c.violate("another tool keeps its throttle", fmt.Sprintf("%s had the rate %d. Broker %d has %s = %q, and %s = %q",
					p, p.move.rate, id, key, rate, list, lists[list]))
			}
		}

		for _, id := range p.former() {
			expect(id, leaderList, leaderRate)
		}
		for _, id := range p.adding {
			expect(id, followerList, followerRate)
		}
	}
}

// entry returns a replica as the lists of throttled replicas name it.
func (p *partition) entry(id int32) string { return fmt.Sprintf("%d:%d", p.number, id) }

// checkRate fails if a new reassignment gets another rate than the configured one. No operator sets one here.
func (c *cluster) checkRate(p *partition) {
	configured := c.apply.settings.ThrottleBytesPerSecond
	for _, id := range p.adding {
		rate := c.configsOf(kafkaapi.BrokerEntity(id), time.Now())[followerRate]
		if configured > 0 && c.isUndisturbed() && !slices.Contains(c.apply.unclaimed, id) && rate != strconv.FormatInt(configured, 10) {
			c.violate("the configured rate applies", fmt.Sprintf("broker %d of %s has the rate %q, not %d", id, p, rate, configured))
		}
	}
}

// isUndisturbed reports whether every apply could remove the throttles that it meant to. Otherwise a warning asks the
// user to do that.
func (c *cluster) isUndisturbed() bool {
	wasDown := func(b *broker) bool { return !b.returned.IsZero() }
	return !c.meddled && c.listFails.IsZero() && c.metadataFails.IsZero() && !slices.ContainsFunc(c.brokers, wasDown)
}

// checkStall fails if a reassignment is given up early, or although its copy comes closer to the end every second.
func (c *cluster) checkStall(p *partition, reason string) {
	if took := time.Since(c.apply.began); took < c.apply.settings.StallTimeout {
		c.violate("a stall takes its time", fmt.Sprintf("%s after %s: %s", p, took, reason))
	}

	m := p.move
	if m == nil && c.apply.onInterruption == reassign.Cancel {
		m = p.cancelled
	}

	// Another new replica may wait for its broker.
	isUnmeasured := slices.ContainsFunc(c.brokers, func(b *broker) bool {
		return b.wasSilent(measureAge) || b.down || time.Since(b.returned) < measureAge
	})
	if m == nil || isUnmeasured || time.Since(c.listFails) < measureAge || time.Since(c.metadataFails) < measureAge {
		return
	}
	if closer := min(time.Since(m.notCloser), time.Since(m.began)); closer > measureAge/2 {
		c.violate("a copy that catches up has not stalled", fmt.Sprintf("%s has for %s: %s", p, closer, reason))
	}
}

// checkBlame fails if an error blames another tool, and there is none.
func (c *cluster) checkBlame(failure string) {
	if strings.Contains(failure, "another tool has") && !c.meddled {
		c.violate("another tool is blamed only for its moves", failure)
	}
}

// wasCatchingUp reports whether a copy that the apply waits for gained every second until the timeout. A low rate can
// make it that slow, and the apply must not give it up.
func (c *cluster) wasCatchingUp() bool {
	timeout := c.apply.began.Add(applyTimeout)
	gained := func(p *partition, m *move) bool {
		isAwaited := m != nil && (m.known == c.apply || c.apply.review != nil && !c.isOptional(p))
		return isAwaited && timeout.Sub(m.notCloser) > measureAge && timeout.Sub(m.closer) < measureAge
	}
	return slices.ContainsFunc(c.partitions, func(p *partition) bool { return gained(p, p.move) || gained(p, p.cancelled) })
}

// checkEnd judges the cluster after the last apply. In a calm one, it must have succeeded.
func (c *cluster) checkEnd(resources []*resource, succeeded, calm bool) {
	defer c.look()()

	for _, r := range resources {
		for i, p := range c.topics[r.topic] {
			if calm && (!succeeded || !slices.Equal(p.replicas, r.wanted[i])) {
				c.violate("an apply without faults succeeds", fmt.Sprintf("%s, wanted %v", p, r.wanted[i]))
			}
		}
	}

	if succeeded {
		c.checkNoThrottle()
	}
}

func (c *cluster) checkNoThrottle() {
	for e := range c.configs {
		if left := c.configsOf(e, time.Now()); c.isUndisturbed() && len(left) > 0 {
			c.violate("no throttle is left", fmt.Sprintf("%s has %v", e, left))
		}
	}
}
