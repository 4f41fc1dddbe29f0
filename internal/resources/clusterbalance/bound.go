// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"fmt"
	"math"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// reviewed is the part of a plan that bounds its apply. The refresh stores it, because Terraform plans again in
// the apply and drops the private state of the first plan. That plan decides on the reading of the refresh.
type reviewed struct {
	// Bytes are those that the goal in state needs to copy.
	Bytes int64 `json:"bytes"`
	// Racks has the rack of each live broker, and Unwell those of them that were not well.
	Racks  map[int32]string `json:"racks"`
	Unwell []int32          `json:"unwell,omitempty"`
}

func newReviewed(c *cluster) *reviewed {
	r := &reviewed{Racks: map[int32]string{}}
	r.Unwell = c.brokersWhere(func(b *broker) bool { return b.isLive && b.trouble != "" })
	for id, b := range c.brokers {
		if b.isLive {
			r.Racks[id] = b.rack
		}
	}
	return r
}

// bound is the most that an apply may do beyond its goal's own limit. The zero value allows everything.
type bound struct {
	// reviewed is nil if no refresh has come before the apply.
	*reviewed
	// limitsBytes: the goal needs the same copies as the one in state, so that Bytes are those of the plan.
	limitsBytes bool
}

// boundOf returns the bound of an update. The planner copies nothing because of a demotion.
func boundOf(noted private, plan, state model) bound {
	plan.Demoted = state.Demoted
	return bound{reviewed: noted.Reviewed, limitsBytes: noted.Reviewed != nil && plan.hasGoalOf(state)}
}

// mostBytes returns how much an apply may copy. Partitions grow after the plan, so that is a quarter more.
func (b bound) mostBytes() int64 {
	if !b.limitsBytes {
		return math.MaxInt64
	}
	return b.Bytes + b.Bytes/4
}

// changedBrokers returns the brokers that have joined, come back or changed their rack since the refresh.
func (b bound) changedBrokers(c *cluster) []int32 {
	if b.reviewed == nil {
		return nil
	}
	return c.brokersWhere(func(now *broker) bool {
		rack, wasLive := b.Racks[now.id]
		hasRecovered := now.trouble == "" && slices.Contains(b.Unwell, now.id)
		return now.isLive && (!wasLive || rack != now.rack || hasRecovered)
	})
}

// cut returns the part of some work that is within the bound. If that is not all of it, reason says why.
func (b bound) cut(w *work) (part *work, reason string, err error) {
	g := w.goal
	switch changed := b.changedBrokers(w.cluster); {
	case len(changed) > 0 && w.preview.Replicas > 0:
		g.Scope = placement.DemoteOnly
		reason = fmt.Sprintf("Since the last refresh, %s joined, came back or got another rack, so the apply starts no copy.",
			brokerList(changed))
	case w.bytesToCopy() > b.mostBytes():
		g.MaxBytes = min(g.MaxBytes, b.Bytes) // the quarter is left for the growth during the apply
		reason = b.exceededText()
	default:
		return w, "", nil
	}

	part, err = decide(w.cluster, g, w.rates)
	return part, reason, err
}

func (b bound) exceededText() string {
	if b.Bytes == 0 {
		return "The plan had no data to copy, so the apply copies none."
	}
	return fmt.Sprintf("The plan had %s to copy, so the apply copies at most %s.", display.Bytes(b.Bytes), display.Bytes(b.mostBytes()))
}

// text tells the reader of a plan what limits its apply.
func (b bound) text(g goal, creates, isRefreshed bool) string {
	const again = "Apply computes the moves again, with the topics and sizes of that moment. "

	limit := "Nothing limits the bytes that it copies, because %s. To limit them, set max_bytes."
	if g.MaxBytes < math.MaxInt64 {
		limit = "Only max_bytes (" + display.Bytes(g.MaxBytes) + ") limits the bytes that it copies, because %s."
	}
	most := "at most " + display.Bytes(min(b.mostBytes(), g.MaxBytes))
	if b.mostBytes() == 0 {
		most = "no data"
	}

	switch {
	case creates:
		return again + fmt.Sprintf(limit, "this is the first apply")
	case b.reviewed == nil:
		return again + fmt.Sprintf(limit, "this plan has no refresh")
	case !b.limitsBytes:
		limit = fmt.Sprintf(limit, "the goal has changed")
	case isRefreshed:
		limit = "It copies " + most + "."
	default: // -refresh=false, or the plan that OpenTofu repeats in an apply
		limit = "This step has no refresh of its own, so the last one sets the limit: the apply copies " + most + "."
	}
	return again + limit + " It starts no copy if a broker joins or comes back after this plan."
}
