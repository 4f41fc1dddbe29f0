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
}

// findRepairs returns the partitions with replicas that cannot stay and can move, the largest first.
// blocked has the reason for those that cannot move.
func (r *rebalancer) findRepairs(a Assignment) (repairs []repair, blocked map[int]Reason, err error) {
	blocked = map[int]Reason{}
	bytes := r.bytesOf(a)
	for p, replicas := range a {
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

		if pinned := r.pinnedBy(p, kept); r.repairRacks && (pinned == noReason || pinned == ByUnknownSize) {
			kept = r.withRoomForRacks(p, kept, bytes)
		}
		if len(kept) < len(replicas) {
			repairs = append(repairs, repair{partition: p, kept: kept})
		}
	}

	slices.Reverse(repairs)
	return repairs, blocked, nil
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
	case len(candidates) < len(replicas), r.repairRacks && losesARack(r.listedAndDown()):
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

// withRoomForRacks drops replicas that share a rack, until new ones can reach as many racks as
// possible. It takes those of the fullest brokers, and subtracts them from bytes.
func (r *rebalancer) withRoomForRacks(p int, kept []int32, bytes []int64) []int32 {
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

// repaired returns the assignment after the repairs.
func (r *rebalancer) repaired(a Assignment, repairs []repair) Assignment {
	if len(repairs) == 0 {
		return a
	}

	a = slices.Clone(a)
	for _, fix := range repairs {
		a[fix.partition] = fix.kept
	}
	l := r.newLayout(a)

	// Partitions that need every rack have no choice of one. They go first, so that the others can
	// fill the racks that still have room.
	racks := r.rackCount(r.withOpenBrokers(nil))
	for _, needsEveryRack := range []bool{true, false} {
		for _, fix := range repairs {
			if (r.list[fix.partition].replicas >= racks) == needsEveryRack {
				l.complete(fix.partition)
			}
		}
	}
	return l.lists
}

// complete gives a partition the replicas that its list lacks.
func (l *layout) complete(p int) {
	for len(l.lists[p]) < l.facts.list[p].replicas {
		best, lowest := -1, placeRank{}
		for _, b := range l.facts.open.brokers {
			if slices.Contains(l.lists[p], int32(b)) {
				continue
			}
			if rank := l.rankOf(p, b); best < 0 || slices.Compare(rank[:], lowest[:]) < 0 {
				best, lowest = b, rank
			}
		}

		l.lists[p] = append(l.lists[p], int32(best))
		l.count(p, best, 1)
	}
}

// placeRank orders the brokers for a new replica. The lowest is the best.
type placeRank [5]float64

// rankOf ranks a broker by the replicas of the partition in its rack, then by the limit of the topic,
// then by the bytes above its target. Among brokers with room, the spread of the topic decides.
func (l *layout) rankOf(p, broker int) placeRank {
	topic, size := l.facts.topicOf[p], l.facts.bytes(p)
	overflow := 0.0
	if size > 0 {
		overflow = max(l.bytes.offset(broker, size)-l.facts.fineAim()/3, 0) // Small replicas should not all go to one broker.
	}

	return placeRank{
		float64(l.facts.inRackOf(broker, l.lists[p])),
		float64(max(l.aboveShare(broker, topic)+1-usualSlack, 0)),
		overflow,
		float64(l.counts.of(broker, topic)+1) / l.facts.open.weights[broker],
		l.replicas.offset(broker, 1),
	}
}
