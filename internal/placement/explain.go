// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"maps"
	"slices"
)

// explain returns the goals that a result misses, and why.
func (r *rebalancer) explain(current Assignment, result outcome) []Shortfall {
	e := explainer{facts: r, outcome: result, bytes: r.newGauge(r.open, r.bytesOf(result.next), 0)}
	switch {
	case sameBrokers(result.next, result.goal):
	case sameBrokers(current, result.next):
		e.budget = ByOversize // The next step is larger than the budget, so another apply would not help.
	default:
		e.budget = ByBudget
	}

	var all []Shortfall
	switch r.options.Scope {
	case Everything:
		all = []Shortfall{e.notEmptied(), e.notDemoted(), e.almostFull(), e.unevenBytes(), e.unevenLeaders(), e.tooFewRacks()}
	case EmptyAndDemote:
		all = []Shortfall{e.notEmptied(), e.notDemoted(), e.almostFull()}
	case DemoteOnly:
		all = []Shortfall{e.notDemoted()}
	}

	all = slices.DeleteFunc(all, func(s Shortfall) bool { return len(s.Brokers) == 0 })
	for i, s := range all {
		all[i].Brokers = slices.Compact(slices.Sorted(slices.Values(s.Brokers)))
		all[i].Reasons = slices.Compact(slices.Sorted(slices.Values(s.Reasons)))
	}
	return all
}

type explainer struct {
	facts *rebalancer
	outcome
	bytes gauge
	// budget is the reason if the result falls short of the goal, and noReason otherwise.
	budget Reason
}

func (e explainer) notEmptied() Shortfall {
	s := Shortfall{Kind: NotEmptied}
	for p, replicas := range e.next {
		for _, b := range replicas {
			if !e.facts.keeps[b] {
				s.Brokers, s.Reasons = append(s.Brokers, e.facts.ids[b]), append(s.Reasons, cmp.Or(e.blocked[p], e.budget))
			}
		}
	}
	return s
}

func (e explainer) notDemoted() Shortfall {
	s := Shortfall{Kind: NotDemoted}
	for p, replicas := range e.next {
		isHealthy := func(b int32) bool { return !e.facts.isUnhealthy(p, b) }
		if first := replicas[0]; e.facts.demoted[first] && slices.ContainsFunc(replicas[1:], isHealthy) {
			reason := cmp.Or(e.facts.frozenBy(p, replicas), ByDemotion)
			s.Brokers, s.Reasons = append(s.Brokers, e.facts.ids[first]), append(s.Reasons, reason)
		}
	}
	return s
}

func (e explainer) almostFull() Shortfall {
	s := Shortfall{Kind: AlmostFull}
	for b := range e.facts.keeps.members() {
		limit := FillLimit / 100.0 * float64(e.facts.options.Capacity[e.facts.ids[b]])
		if limit <= 0 || float64(e.bytes.load[b]) <= limit {
			continue
		}

		s.Brokers = append(s.Brokers, e.facts.ids[b])
		switch {
		case e.facts.cordoned[b]:
			s.Reasons = append(s.Reasons, ByCordon)
		case e.facts.offline[b]:
			s.Reasons = append(s.Reasons, ByHealth)
		case e.facts.rackless[b]:
			s.Reasons = append(s.Reasons, ByMissingRack)
		case e.bytes.target[b] > limit:
			s.Reasons = append(s.Reasons, ByTotalSize)
		case e.facts.options.Scope != Everything:
			s.Reasons = append(s.Reasons, ByHealth)
		case e.facts.toleratesBytes(e.bytes.load):
			s.Reasons = append(s.Reasons, ByTolerance)
		default:
			s.Reasons = append(s.Reasons, e.byteReasons()...)
		}
	}
	return s
}

func (e explainer) unevenBytes() Shortfall {
	if e.facts.toleratesBytes(e.bytes.load) {
		return Shortfall{}
	}

	return Shortfall{Kind: UnevenBytes, Brokers: e.idsOf(e.facts.byteOutliers(e.bytes)), Reasons: e.byteReasons()}
}

func (e explainer) unevenLeaders() Shortfall {
	r := e.facts
	l := r.newLeadership(e.next, r.leadingShares(), nil)
	if l.isTolerable() {
		return Shortfall{}
	}
	if r.rackless.size() > 0 {
		// A broker without a rack gets no replicas, so only the others can be expected to be even.
		racked := slices.Clone(r.leading)
		for b := range r.rackless.members() {
			racked[b] = false
		}
		if l = r.newLeadership(e.next, r.leaderSharesOf(racked), nil); l.isTolerable() {
			return Shortfall{}
		}
	}

	s := Shortfall{Kind: UnevenLeaders, Brokers: e.idsOf(l.totals.outliers())}
	if e.budget != noReason {
		s.Reasons = []Reason{e.budget}
		return s
	}

	// If the replicas allow even leaders, the cause is temporary, such as a demotion or a restart.
	switch {
	case r.hasBrokerDown() || r.toleratesLeaders(r.newLayout(e.next).bestLeaders().totals.load):
		s.Reasons = e.temporaryReasons()
	case r.leadersDifferFromBytes():
		return Shortfall{} // Small volumes hold few replicas, and equal leaders are no goal beyond those.
	}
	if len(s.Reasons) == 0 {
		s.Reasons = e.mainReasons(l.totals, func(p int) ([]int32, int64) { return e.next[p][:1], 1 })
	}
	return s
}

// tooFewRacks names the brokers that have no room for the repairs of racks that the goal lacks.
func (e explainer) tooFewRacks() Shortfall {
	r, s := e.facts, Shortfall{Kind: TooFewRacks, Reasons: []Reason{ByRoom}}
	if len(r.options.Room) == 0 {
		return s
	}

	repairs, _, _ := r.findRepairs(e.goal) // the errors are those of the call, which has none
	bytes, lacksRoom := r.bytesOf(e.goal), make(set, len(r.ids))
	for _, fix := range repairs {
		for _, b := range r.open.brokers {
			if len(fix.crowded) > 0 && r.inRackOf(b, fix.kept) == 0 && r.space(fix.partition) > r.limit[b]-bytes[b] {
				lacksRoom[b] = true
			}
		}
	}
	s.Brokers = r.idsAt(lacksRoom.indexes())
	return s
}

// temporaryReasons returns a reason for each temporary state that the cluster is in.
func (e explainer) temporaryReasons() (reasons []Reason) {
	if e.facts.demoted.size() > 0 {
		reasons = append(reasons, ByDemotion)
	}
	if e.facts.hasBrokerDown() {
		reasons = append(reasons, ByHealth)
	}
	for p, replicas := range e.next {
		if pinned := e.facts.pinnedBy(p, replicas); pinned == ByHealth || pinned == ByMoving {
			reasons = append(reasons, pinned)
		}
	}
	return reasons
}

func (e explainer) idsOf(brokers []int) (ids []int32) {
	for _, b := range brokers {
		ids = append(ids, e.facts.ids[b])
	}
	return ids
}

func (e explainer) byteReasons() []Reason {
	if e.budget != noReason {
		return []Reason{e.budget}
	}
	return e.mainReasons(e.bytes, func(p int) ([]int32, int64) { return e.next[p], e.facts.bytes(p) })
}

// mainReasons asks of each replica that could make the loads more even why it does not move. It returns
// the reasons that hold at least a tenth of that load. loadOf returns the brokers that a partition
// burdens, and by how much.
func (e explainer) mainReasons(g gauge, loadOf func(p int) (brokers []int32, load int64)) []Reason {
	receivers := make([][]int, len(g.load))
	for _, from := range g.brokers {
		for _, to := range g.brokers {
			if g.areOpposite(from, to) && (g.isBeyond(from, 0, g.tolerance) || g.isBeyond(to, 0, g.tolerance)) {
				receivers[from] = append(receivers[from], to)
			}
		}
	}

	held, total := map[Reason]int64{}, int64(0)
	for p := range e.next {
		brokers, load := loadOf(p)
		for _, from := range brokers {
			if len(receivers[from]) > 0 {
				held[e.obstacle(p, int(from), receivers[from])] += load
				total += load
			}
		}
	}

	maps.DeleteFunc(held, func(_ Reason, load int64) bool { return load < total/10 })
	if len(held) == 0 {
		return []Reason{ByLargePartitions}
	}
	return slices.Collect(maps.Keys(held))
}

// obstacle returns why a replica moves to none of the receivers.
func (e explainer) obstacle(p, from int, receivers []int) Reason {
	replicas := e.next[p]
	canMove := func(to int) bool { return e.facts.canMove(replicas, from, to) }
	hasRoom := func(to int) bool {
		limit := e.facts.limit[to]
		return e.facts.space(p) <= limit-e.bytes.load[to] && e.bytes.target[to] <= float64(limit)
	}

	switch pinned := e.facts.pinnedBy(p, replicas); {
	case pinned != noReason:
		return pinned
	case slices.ContainsFunc(receivers, func(to int) bool { return canMove(to) && hasRoom(to) }):
		return ByLargePartitions
	case slices.ContainsFunc(receivers, canMove):
		return ByRoom
	case slices.ContainsFunc(receivers, func(to int) bool { return !slices.Contains(replicas, int32(to)) }):
		return ByRacks
	}
	return ByReplicationFactor
}
