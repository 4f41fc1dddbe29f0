// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"fmt"
	"slices"
)

// repair is a partition with replicas that cannot stay.
type repair struct {
	partition int
	kept      []int32
	// crowded are the replicas that leave only because they share a rack. They stay if no broker of
	// another rack has room.
	crowded []int32
}

// findRepairs returns the partitions with replicas that cannot stay and can move, the largest first.
// blocked has the reason for those that cannot move.
func (r *rebalancer) findRepairs(a Assignment) (repairs []repair, blocked map[int]Reason, err error) {
	blocked = map[int]Reason{}
	bytes := r.bytesOf(a)
	for p, replicas := range a {
		if r.options.Scope == DemoteOnly && len(replicas) > 0 {
			continue
		}

		kept := r.listedOnce(replicas)
		if err := r.checkCount(p, kept); err != nil {
			return nil, nil, fmt.Errorf("topic %s: %w", r.names[r.topicOf[p]], err)
		}

		if len(kept) < len(replicas) {
			// Kafka rejects a new list with a cordoned broker, so its replica has to move as well.
			kept = slices.DeleteFunc(kept, func(b int32) bool { return r.cordoned[b] })
			if reason := r.obstacle(p, replicas, kept); reason != noReason {
				blocked[p] = reason
				continue
			}
		}

		spread := kept
		if r.repairsRacks(p, kept) {
			spread = r.withoutCrowdedReplicas(p, kept, bytes)
		}
		if len(spread) < len(replicas) {
			repairs = append(repairs, repair{partition: p, kept: spread, crowded: Added(spread, kept)})
		}
	}

	slices.Reverse(repairs)
	return repairs, blocked, nil
}

// repairsRacks reports whether replicas of a partition may move only to reach more racks.
func (r *rebalancer) repairsRacks(p int, replicas []int32) bool {
	pinned := r.pinnedBy(p, replicas)
	return r.options.Scope == Everything && r.knowsRacks && !r.rackless.hasAny(replicas) &&
		(pinned == noReason || pinned == ByUnknownSize)
}

// listedOnce returns the replicas that are on listed brokers, without duplicates.
func (r *rebalancer) listedOnce(replicas []int32) []int32 {
	out := make([]int32, 0, len(replicas))
	for _, b := range replicas {
		if r.keeps[b] && !slices.Contains(out, b) {
			out = append(out, b)
		}
	}
	return out
}

// checkCount returns an error if a partition has no replicas, or more than the brokers can hold even
// when all are up.
func (r *rebalancer) checkCount(p int, kept []int32) error {
	partition := r.list[p]
	if partition.replicas == 0 {
		return invalidTarget("partition %d has no replicas", partition.number)
	}
	if len(kept) == partition.replicas || partition.keep || partition.moving {
		return nil
	}

	var possible []int32
	for b := range r.keeps.members() {
		if !r.cordoned[b] || slices.Contains(kept, int32(b)) {
			possible = append(possible, r.ids[b])
		}
	}
	if len(possible) < partition.replicas {
		return &TooFewBrokersError{Partition: partition.number, Wanted: partition.replicas, Brokers: possible}
	}
	return nil
}

// obstacle returns why the replicas of a partition other than the kept ones cannot move now.
func (r *rebalancer) obstacle(p int, replicas, kept []int32) Reason {
	if frozen := r.frozenBy(p, kept); frozen != noReason {
		return frozen
	}

	// All cordoned brokers have to leave the list in one step.
	cordoned := slices.DeleteFunc(slices.Clone(replicas), func(b int32) bool { return !r.cordoned[b] })
	if r.bytes(p) > r.options.MaxBytes/int64(max(len(cordoned), 1)) {
		return ByOversize
	}

	candidates := r.withOpenBrokers(kept)
	losesARack := func(others []int32) bool {
		return r.rackCount(candidates) < min(r.rackCount(slices.Concat(candidates, others)), len(replicas))
	}
	listed := r.listedOnce(cordoned)
	switch {
	case len(listed) > 0 && (len(candidates) < len(replicas) || losesARack(listed)):
		return ByCordon
	case len(candidates) < len(replicas) && len(Added(kept, r.rackless.indexes())) >= len(replicas)-len(candidates):
		return ByMissingRack
	case len(candidates) < len(replicas), r.knowsRacks && losesARack(r.listedAndDown()):
		return ByHealth
	}

	// It does not matter for the health which of the open brokers get the new replicas.
	example := slices.Concat(kept, Added(replicas, candidates))[:len(replicas)]
	if !r.isSafe(p, replicas, example) {
		return ByHealth
	}
	return noReason
}

// withOpenBrokers returns the replicas and all other brokers that accept one.
func (r *rebalancer) withOpenBrokers(replicas []int32) []int32 {
	out := slices.Clone(replicas)
	for _, b := range r.open.brokers {
		if !slices.Contains(replicas, int32(b)) {
			out = append(out, int32(b))
		}
	}
	return out
}

func (r *rebalancer) rackCount(brokers []int32) int {
	n := 0
	for i, b := range brokers {
		if r.inRackOf(int(b), brokers[:i]) == 0 {
			n++
		}
	}
	return n
}

// withoutCrowdedReplicas drops replicas that share a rack, until new ones can reach as many racks as
// possible. It takes those of the fullest brokers, and subtracts them from bytes.
func (r *rebalancer) withoutCrowdedReplicas(p int, kept []int32, bytes []int64) []int32 {
	if racks := r.rackCount(kept); racks == len(kept) || racks == r.racks {
		return kept
	}

	wanted := r.list[p].replicas
	possible := min(wanted, r.rackCount(r.withOpenBrokers(kept)))
	for r.rackCount(kept)+wanted-len(kept) < possible {
		drop := slices.MaxFunc(kept, func(x, y int32) int {
			return cmp.Or(
				r.inRackOf(int(x), kept)-r.inRackOf(int(y), kept),
				cmp.Compare(float64(bytes[x])/r.open.weights[x], float64(bytes[y])/r.open.weights[y]),
				cmp.Compare(x, y),
			)
		})
		bytes[drop] -= r.bytes(p)
		kept = Added([]int32{drop}, kept)
	}
	return kept
}

// repaired returns the assignment after the repairs, and those of them that have changed a list.
func (r *rebalancer) repaired(a Assignment, repairs []repair) (Assignment, []repair) {
	if len(repairs) == 0 {
		return a, nil
	}

	stripped, reserved := slices.Clone(a), make([]int64, len(r.ids))
	for _, fix := range repairs {
		stripped[fix.partition] = fix.kept
		for _, b := range fix.crowded {
			reserved[b] += r.bytes(fix.partition)
		}
	}

	m := repairer{layout: r.newLayout(stripped), reserved: reserved}
	for _, fix := range r.inOrderOfNeed(repairs) {
		m.repair(fix)
	}

	isUndone := func(fix repair) bool { return copies(a[fix.partition], m.lists[fix.partition]) == 0 }
	return m.lists, slices.DeleteFunc(slices.Clone(repairs), isUndone)
}

// inOrderOfNeed returns the repairs in the order in which they choose their brokers.
//
// If room is limited, replicas that have to leave get it before those that only share a rack. Then
// partitions that need every rack go first, because they have no choice of one. The others can fill
// the racks that are still below their share.
func (r *rebalancer) inOrderOfNeed(repairs []repair) []repair {
	racks := r.rackCount(r.withOpenBrokers(nil))

	var turns [4][]repair
	for _, fix := range repairs {
		turn, wanted := 0, r.list[fix.partition].replicas
		if len(r.options.Room) > 0 && len(fix.kept)+len(fix.crowded) == wanted {
			turn += 2
		}
		if wanted < racks {
			turn++
		}
		turns[turn] = append(turns[turn], fix)
	}
	return slices.Concat(turns[:]...)
}

// repairer completes the lists of a layout.
type repairer struct {
	*layout
	// reserved are the bytes of the crowded replicas that may still have to stay on each broker.
	reserved []int64
}

// repair completes a list. If the new replicas do not fit, the crowded ones return one by one.
func (m repairer) repair(fix repair) {
	p := fix.partition
	for _, b := range fix.crowded {
		m.reserved[b] -= m.facts.bytes(p)
	}

	for _, b := range fix.crowded {
		before := len(m.lists[p])
		if m.complete(p) {
			return
		}

		for _, added := range m.lists[p][before:] {
			m.count(p, int(added), -1)
		}
		m.lists[p] = append(m.lists[p][:before], b)
		m.count(p, int(b), 1)
	}
	m.complete(p)
}

// complete gives a partition the replicas that its list lacks. It reports whether all of them are
// within the limits of their brokers.
func (m repairer) complete(p int) (fits bool) {
	fits = true
	for len(m.lists[p]) < m.facts.list[p].replicas {
		best, lowest := -1, placeRank{}
		for _, b := range m.facts.open.brokers {
			if slices.Contains(m.lists[p], int32(b)) {
				continue
			}
			if rank := m.rankOf(p, b); best < 0 || slices.Compare(rank[:], lowest[:]) < 0 {
				best, lowest = b, rank
			}
		}

		fits = fits && m.limitsPassed(p, best) == 0
		m.lists[p] = append(m.lists[p], int32(best))
		m.count(p, best, 1)
	}
	return fits
}

// limitsPassed returns 0 if a new replica is within ToLimit of a broker, 1 if it is within ToFull,
// and 2 otherwise.
func (m repairer) limitsPassed(p, broker int) int {
	switch bytes := m.bytes.load[broker] + m.reserved[broker] + m.facts.space(p); {
	case bytes <= m.facts.limit[broker]:
		return 0
	case bytes <= m.facts.full[broker]:
		return 1
	}
	return 2
}

// placeRank orders the brokers for a new replica. The lowest is the best.
type placeRank [7]float64

// rankOf ranks a broker by whether it adds a rack, then by its room, the replicas of the partition in
// its rack, the limit of the topic, and the bytes above its target. Among brokers below their
// target, the spread of the topic decides.
func (m repairer) rankOf(p, broker int) placeRank {
	topic, size := m.facts.topicOf[p], m.facts.bytes(p)
	overflow := 0.0
	if size > 0 {
		// Small replicas should not all go to one broker, so a part of the aim counts as no overflow.
		overflow = max(m.bytes.offset(broker, size)-m.facts.fineAim()/3, 0)
	}

	inRack := m.facts.inRackOf(broker, m.lists[p])
	return placeRank{
		float64(min(inRack, 1)),
		float64(m.limitsPassed(p, broker)),
		float64(inRack),
		float64(max(m.aboveShare(broker, topic)+1-usualSlack, 0)),
		overflow,
		float64(m.counts.of(broker, topic)+1) / m.facts.open.weights[broker],
		m.replicas.offset(broker, 1),
	}
}
