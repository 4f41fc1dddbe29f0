// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// FillLimit is the percentage of a disk that a balance may fill. The rest is for producers, because Kafka takes a full
// directory offline.
const FillLimit = 90

// Room is the number of bytes that a broker may gain, less those that it gives away.
type Room struct {
	// ToLimit takes a volume to FillLimit. Only the replicas of brokers that are emptied may exceed it.
	ToLimit int64
	// ToFull fills a volume. Those replicas exceed it only if the racks leave no other broker.
	ToFull int64
}

// findLimits turns Options.Room into the most bytes that each broker may have.
func (r *rebalancer) findLimits(current Assignment) {
	r.limit = slices.Repeat([]int64{math.MaxInt64}, len(r.ids))
	r.full = slices.Clone(r.limit)

	for b, bytes := range r.bytesOf(current) {
		if room, ok := r.options.Room[r.ids[b]]; ok {
			plus := func(n int64) int64 { return bytes + min(max(n, 0), math.MaxInt64-bytes) }
			r.limit[b], r.full[b] = plus(room.ToLimit), plus(max(room.ToLimit, room.ToFull))
		}
	}
}

// ceilings returns the most bytes that a better balance may leave on each broker. A broker that is
// above its limit may stay there.
func (r *rebalancer) ceilings(bytes []int64) []int64 {
	out := slices.Clone(r.limit)
	for b := range out {
		out[b] = max(out[b], bytes[b])
	}
	return out
}

// withinCeilings returns the shares of a total in which no broker gets more than its ceiling. The
// others divide the rest. If the total is too large for all ceilings, the shares stay as they are.
func (s shares) withinCeilings(ceiling []int64, total int64) shares {
	capped := make(set, len(s.weights))
	rest, weight := float64(total), s.sum
	for changed := true; changed; {
		changed = false
		for _, b := range s.brokers {
			if !capped[b] && float64(ceiling[b])*weight < rest*s.weights[b] {
				capped[b], changed = true, true
				rest, weight = rest-float64(ceiling[b]), weight-s.weights[b]
			}
		}
	}
	if n := capped.size(); n == 0 || n == len(s.brokers) {
		return s
	}

	out := shares{weights: slices.Clone(s.weights)}
	for _, b := range s.brokers {
		if capped[b] {
			out.weights[b] = float64(ceiling[b]) * weight / rest
		}
		if out.has(b) {
			out.brokers, out.sum = append(out.brokers, b), out.sum+out.weights[b]
		}
	}
	return out
}

// isShortOfRoom reports whether a broker that has its share, or more, may lack the room for a replica.
func (r *rebalancer) isShortOfRoom(bytes gauge) bool {
	largest := float64(r.space(len(r.list) - 1))
	return slices.ContainsFunc(bytes.brokers, func(b int) bool {
		return max(bytes.target[b], float64(bytes.load[b]))+largest > float64(r.limit[b])
	})
}

// space returns the room that a new replica needs. An empty partition needs some, because it will
// grow, and so does one of unknown size.
func (r *rebalancer) space(p int) int64 { return max(r.sizes[p], 1) }

// room returns the bytes that a broker can still take.
func (l *layout) room(broker int) int64 { return l.ceiling[broker] - l.bytes.load[broker] }

// fits reports whether a broker has room for a replica before it gives another one away. Each move
// has to fit, so that the executor can find an order in which no volume passes its limit.
func (l *layout) fits(p, broker int) bool { return l.facts.space(p) <= l.room(broker) }

// canMove reports whether the racks and the room allow a replica to move.
func (l *layout) canMove(p, from, to int) bool {
	return l.fits(p, to) && l.facts.canMove(l.lists[p], from, to)
}
