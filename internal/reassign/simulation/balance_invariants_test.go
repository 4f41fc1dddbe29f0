// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// review is what a plan of the balance has shown, and what was true at that time and at the start of its apply.
type review struct {
	goal
	shown acctest.Diagnostics
	// isInState: the resource exists. isBounded: also, its goal changes at most in the demoted brokers.
	isInState, isBounded bool
	// isDrift: the goal is the same, and the apply follows at once.
	isDrift bool
	// racks has the brokers that were live at the plan.
	racks map[int32]string
	// isUnchanged: nothing else has changed the cluster since the plan. isSteady: nothing has since the apply began.
	isUnchanged, isSteady bool

	// The rest is set when the apply begins. joined is a broker that is new, back or in another rack, or nil.
	joined     *broker
	unwell     []int32
	formerFill map[*volume]int64
	sizes      map[*partition]int64
	// isOverfilled: producers have written more than a volume holds. That would have stopped a real broker.
	isOverfilled bool
	// owedRacks has the former number of racks of the partitions whose first step has fewer.
	owedRacks map[*partition]int
	// resumes: an earlier apply has left reassignments in progress.
	resumes bool
	// copied is the size of the new replicas when the apply began. Nobody can limit what producers add to them.
	copied int64
}

// stays reports whether a broker is to keep its replicas.
func (g goal) stays(id int32) bool { return !slices.Contains(g.toEmpty, id) }

func (c *cluster) newReview(g goal) *review {
	defer c.look()()

	r := &review{goal: g, racks: map[int32]string{}, isUnchanged: c.isQuiet()}
	for _, b := range c.brokers {
		if !b.down {
			r.racks[b.id] = b.rack
		}
	}
	return r
}

// unwellBrokers returns the brokers that have a failed directory, or are down with replicas.
func (c *cluster) unwellBrokers() (ids []int32) {
	for _, b := range c.brokers {
		hasFailed := slices.ContainsFunc(b.dirs, func(dir *directory) bool { return dir.failed })
		if b.down && c.hasReplicas(b.id) || !b.down && hasFailed {
			ids = append(ids, b.id)
		}
	}
	return ids
}

func (c *cluster) hasReplicas(id int32) bool {
	return slices.ContainsFunc(c.partitions, func(p *partition) bool { return slices.Contains(p.replicas, id) })
}

// beginBalance notes the facts by which the apply is judged.
func (c *cluster) beginBalance(a *apply) {
	defer c.look()()

	c.apply, a.began, a.owedRacks = a, time.Now(), map[*partition]int{}
	a.isSteady = c.isQuiet() && a.interruptAfter == 0
	a.isUnchanged = a.isUnchanged && a.isSteady
	a.unwell, a.formerFill, a.sizes = c.unwellBrokers(), map[*volume]int64{}, map[*partition]int64{}

	for _, b := range c.brokers {
		if rack, wasLive := a.racks[b.id]; !b.down && (!wasLive || rack != b.rack) {
			a.joined = b
		}
		for _, v := range b.volumes() {
			a.formerFill[v] = v.used()
			a.isOverfilled = a.isOverfilled || v.free < 0
		}
	}
	for _, p := range c.partitions {
		a.sizes[p] = p.size

		if c.recognize(p, a.settings.ThrottleBytesPerSecond); p.move == nil {
			continue
		}
		if !p.move.foreign && !slices.Contains(a.keep, p.topic) {
			p.move.known, p.move.isNoted = a, a.isInState
		}
		a.resumes = a.resumes || p.move.known == a || !c.isOptional(p)
	}
}

// recognize decides whether a reassignment of an earlier balance still counts as its own. Private state must note it, or
// it must have the configured rate.
func (c *cluster) recognize(p *partition, configured int64) {
	if p.move == nil || !p.move.byBalance || p.move.isNoted {
		return
	}

	rate := strconv.FormatInt(configured, 10)
	live := placement.Added(c.downBrokers(), p.replicas)
	p.move.foreign = len(live) == 0 || slices.ContainsFunc(live, func(id int32) bool {
		configs := c.configsOf(kafkaapi.BrokerEntity(id), time.Now())
		return configs[leaderRate] != rate || configs[followerRate] != rate
	})
}

// isOptional reports whether a reassignment in progress is one of a balance that empties no broker.
func (c *cluster) isOptional(p *partition) bool {
	return c.apply.review != nil && !slices.ContainsFunc(p.removing, func(id int32) bool { return !c.apply.stays(id) })
}

// copiesToLostBroker reports whether a reassignment adds a broker that is down, and that the balance empties.
func (c *cluster) copiesToLostBroker(p *partition) bool {
	return c.apply.review != nil && slices.ContainsFunc(p.adding, func(id int32) bool {
		return !c.apply.stays(id) && (c.brokers[id].down || c.brokers[id].returned.After(c.apply.began))
	})
}

// checkMoveOfBalance judges a submission of a balance.
func (c *cluster) checkMoveOfBalance(p *partition, to []int32) {
	a := c.apply
	if a.review == nil {
		return
	}

	adding := placement.Added(p.replicas, to)
	text := fmt.Sprintf("with the goal %+v, %s goes to %v", a.goal, p, to)
	a.copied += a.sizes[p] * int64(len(adding))

	isClosed := func(id int32) bool { return !a.stays(id) || slices.Contains(a.cordoned, id) }
	if slices.Contains(a.keep, p.topic) || slices.ContainsFunc(adding, isClosed) || a.maxBytes > 0 && a.copied > a.maxBytes {
		c.violate("a move obeys the goal", text)
	}
	if len(to) != len(p.replicas) && (c.guardsCounts || !c.isUnforeseen(p)) {
		c.violate("the replication factor stays", text)
	}
	if a.isInState && a.joined != nil && len(adding) > 0 {
		c.violate("no copy starts after a broker has joined", fmt.Sprintf("after broker %d, %s", a.joined.id, text))
	}

	c.checkRacks(p, to, text)
	c.checkWhileNotWell(p, to, text)
}

// isUnforeseen reports whether another tool has begun to move a partition during the apply, too late for its last poll.
func (c *cluster) isUnforeseen(p *partition) bool {
	return p.meddled.After(c.apply.began) && time.Since(p.meddled) <= pollAge+c.lag
}

func (c *cluster) checkRacks(p *partition, to []int32, text string) {
	hasRack := func(b *broker) bool { return b.rack != "" && !b.down && c.apply.stays(b.id) }
	for _, id := range placement.Added(p.replicas, to) {
		if c.brokers[id].rack == "" && slices.ContainsFunc(c.brokers, hasRack) {
			c.violate("a broker without a rack gets no replica", text)
		}
	}

	isAnnounced := strings.Contains(c.apply.shown.String(), "fewer racks")
	switch {
	case !c.apply.isUnchanged || c.countRacks(to) >= c.countRacks(p.replicas) || isAnnounced:
	case c.isTiered && slices.Contains(p.replicas, to[0]):
		c.apply.owedRacks[p] = c.countRacks(p.replicas) // to[0] may leave in a second step
	default:
		c.violate("the plan announces fewer racks", text)
	}
}

// checkOwedRacks fails if an apply has ended with the fewer racks of a first step.
func (c *cluster) checkOwedRacks() {
	for p, racks := range c.apply.owedRacks {
		if c.countRacks(p.replicas) < racks {
			c.violate("the plan announces fewer racks", fmt.Sprintf("%s had %d racks", p, racks))
		}
	}
}

func (c *cluster) countRacks(replicas []int32) int {
	racks := map[string]bool{}
	for _, id := range replicas {
		racks[c.brokers[id].rack] = true
	}
	delete(racks, "")
	return len(racks)
}

// checkWhileNotWell fails if a move neither empties nor demotes, although a broker has been unwell during the whole apply.
func (c *cluster) checkWhileNotWell(p *partition, to []int32, text string) {
	a := c.apply
	matters := func(id int32) bool {
		return a.stays(id) && !slices.Contains(a.cordoned, id) && slices.Contains(c.unwellBrokers(), id) &&
			!c.brokers[id].returned.After(a.began)
	}
	if !slices.ContainsFunc(a.unwell, matters) {
		return
	}
	c.counts["moves while a broker is not well"]++

	removing := placement.Added(to, p.replicas)
	onlyReorders := len(removing) == 0
	if len(placement.Added(a.toEmpty, removing)) < len(removing) {
		removing = placement.Added(a.cordoned, removing) // Kafka would reject the new list with a cordoned broker
	}

	isDemoted := func(id int32) bool { return slices.Contains(a.demoted, id) }
	restoresOrder := p.cancelled != nil || c.isTiered && p.endedIn == a // the second step of a copy
	if slices.ContainsFunc(removing, a.stays) || onlyReorders && !slices.ContainsFunc(to, isDemoted) && !restoresOrder {
		c.violate("only emptying and demoting while a broker is not well", fmt.Sprintf("brokers %v are not well, and %s", a.unwell, text))
	}
}

// endBalance judges the result of an apply.
func (c *cluster) endBalance(said acctest.Diagnostics) {
	defer c.look()()

	a, failure := c.apply, said.Errors().String()
	a.ended = true
	for _, p := range c.partitions {
		if p.move != nil && p.move.known == a {
			p.move.isNoted = a.isInState || len(said.Errors()) == 0
		}
		c.recognize(p, a.settings.ThrottleBytesPerSecond)
	}

	c.checkBlame(failure)
	c.checkUnreadAreNamed(said.String())
	if !c.hasFaults && len(said.Errors()) == 0 {
		c.checkAwaited()
	}
	if a.interruptAfter > 0 && strings.Contains(failure, "interrupted") {
		c.counts["interrupts"]++
	}
	if a.isInState && a.joined != nil {
		c.counts["applies after a broker joined"]++
	}

	switch {
	case time.Since(a.began) >= applyTimeout && slices.ContainsFunc(c.partitions, c.isSlowlyEmptiedByOthers):
	case time.Since(a.began) >= applyTimeout && c.wasCatchingUp():
	case time.Since(a.began) >= applyTimeout:
		c.violate("an apply ends", failure)
	case a.isOverfilled:
	case strings.Contains(failure, "space") && strings.Contains(a.shown.String(), "may be one disk") && c.sharesVolume():
	case a.isUnchanged && strings.Contains(failure, "space"):
		c.violate("a plan that passes does not fail for space", failure)
	case a.isUnchanged && len(a.unwell) == 0 && len(said.Errors()) > 0:
		c.violate("an apply without faults succeeds", failure)
	case a.isDrift && !c.hasFaults && len(said.Errors()) == 0 && a.writes == 0 && !a.resumes:
		c.violate("a plan with changes has work", a.shown.String())
	}

	if a.isBounded {
		c.checkBound()
	}
	if a.isSteady {
		c.checkLostBrokers(said)
	}
	if a.isSteady && len(said.Errors()) == 0 {
		c.checkDemoted()
		c.checkOwedRacks()
	}
}

// isSlowlyEmptiedByOthers reports whether another tool moves a partition off a broker to empty, with a low throttle that still
// outruns its producers. Such a copy has not stalled, so the apply waits for it until its timeout.
func (c *cluster) isSlowlyEmptiedByOthers(p *partition) bool {
	return p.move != nil && p.move.foreign && !c.isOptional(p) && p.move.rate > p.written
}

// sharesVolume reports whether a broker has several directories on one volume.
func (c *cluster) sharesVolume() bool {
	return slices.ContainsFunc(c.brokers, func(b *broker) bool { return len(b.volumes()) < len(b.dirs) })
}

// checkAwaited fails if an apply has ended while a reassignment of any tool is still copying off a broker to empty.
func (c *cluster) checkAwaited() {
	for _, p := range c.partitions {
		if p.move != nil && !c.isOptional(p) && p.move.idle.Before(c.now) && !slices.ContainsFunc(p.replicas, c.isDown) {
			c.violate("an apply waits for the moves off a broker to empty", p.String())
		}
	}
}

func (c *cluster) isDown(id int32) bool { return c.brokers[id].down }

var shownCopies = regexp.MustCompile(`Apply copies (\d+(\.\d)?) (\w+)`)

// shownBytes returns the most bytes that the rounded number of the plan can stand for.
func (r *review) shownBytes() (bytes int64, isShown bool) {
	text := r.shown.String()
	found := shownCopies.FindStringSubmatch(text)
	if found == nil {
		return 0, strings.Contains(text, "No replica is copied") || strings.Contains(text, "about further copies") ||
			strings.Contains(text, "No replica moves")
	}

	half := "5"
	if found[2] == "" {
		half = ".5"
	}
	parsed, err := humanize.ParseBytes(found[1] + half + found[3])
	return int64(parsed), err == nil
}

func (c *cluster) checkBound() {
	c.counts["bounded applies"]++
	if shown, isShown := c.apply.shownBytes(); !isShown || c.apply.copied > shown+shown/4 {
		c.violate("an apply copies at most 1.25 times the plan", fmt.Sprintf("it has copied %d KiB after %s", c.apply.copied>>10, c.apply.shown))
	}
}

// checkLostBrokers fails if a copy to a broker that is down and to be emptied goes on, although it is safe to cancel.
func (c *cluster) checkLostBrokers(said acctest.Diagnostics) {
	for _, p := range c.partitions {
		healthy, _ := c.healthyOf(p)
		if c.copiesToLostBroker(p) && p.isSafeToCancel(healthy) && !slices.Contains(c.apply.keep, p.topic) {
			c.violate("copies to a lost broker are cancelled", fmt.Sprintf("%s after %s", p, said))
		}
	}
}

// checkDemoted fails if a demoted broker leads a partition that the balance may change and another replica could lead.
func (c *cluster) checkDemoted() {
	a := c.apply
	for _, p := range c.partitions {
		isCordoned := func(id int32) bool { return slices.Contains(a.cordoned, id) }
		mayLead := func(id int32) bool { return c.isHealthy(p, id) && !slices.Contains(a.demoted, id) }
		mayChange := p.move == nil && !slices.Contains(a.keep, p.topic) && !slices.ContainsFunc(p.replicas, isCordoned)

		if mayChange && slices.Contains(a.demoted, p.leader) && slices.ContainsFunc(p.replicas, mayLead) {
			c.violate("an apply demotes", fmt.Sprintf("%s with the goal %+v", p, a.goal))
		}
	}
}

// checkEmptyPlan fails if the last plan is empty and silent although its goal is not reached.
func (c *cluster) checkEmptyPlan(r *review) {
	defer c.look()()
	c.counts["empty plans"]++
	c.checkTolerance(r.goal)

	if slices.ContainsFunc(r.toEmpty, c.hasReplicas) && !strings.Contains(r.shown.String(), "Replicas remain") {
		c.violate("a plan names a broker that is not empty", fmt.Sprintf("the goal %+v gets %s", r.goal, r.shown))
	}
	if len(r.keep) == 0 { // the balance does not touch the throttle of a topic that was added to keep
		c.checkNoThrottle()
	}
}
