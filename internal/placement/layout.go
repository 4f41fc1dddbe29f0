// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// layout is an assignment whose replicas move, with the loads of the brokers. The order of a list
// means nothing here, unless the list is frozen.
type layout struct {
	facts           *rebalancer
	lists           Assignment
	bytes, replicas gauge
	counts          topicCounts // the replicas of each topic on each broker
	topicTotals     []int64     // the replicas of each topic that the open brokers share
	movable         []bySize    // the partitions of each broker that are not pinned
	// crossing has, by broker and by another rack, the movable partitions that may go to that rack. An
	// entry is made when a search first needs it.
	crossing []map[int]bySize
	// changedAt is, for each broker, the number of moves when one of its lists last changed.
	changedAt []int32
	moves     int32

	ceiling []int64 // the most bytes of each broker
	shares  shares  // those of the open brokers, within the ceilings
	wasFull set     // the brokers that had no room at the start
}

// newLayout returns the layout of a copy of the assignment. Replicas that the lists lack are part of
// the targets.
func (r *rebalancer) newLayout(a Assignment) *layout {
	l := &layout{
		facts:       r,
		lists:       a.Clone(),
		counts:      r.newTopicCounts(),
		topicTotals: make([]int64, len(r.names)),
		movable:     make([]bySize, len(r.ids)),
		crossing:    make([]map[int]bySize, len(r.ids)),
		changedAt:   make([]int32, len(r.ids)),
	}

	replicas := make([]int64, len(r.ids))
	var missingBytes, missingReplicas int64
	for p, list := range a {
		missing, topic := int64(r.list[p].replicas-len(list)), r.topicOf[p]
		missingBytes, missingReplicas = missingBytes+missing*r.bytes(p), missingReplicas+missing
		l.topicTotals[topic] += missing

		isMovable := r.pinnedBy(p, list) == noReason
		for _, b := range list {
			replicas[b]++
			l.counts.add(int(b), topic, 1)
			if r.accepts[b] {
				l.topicTotals[topic]++
			}
			if isMovable {
				l.movable[b] = append(l.movable[b], int32(p))
			}
		}
	}

	bytes, total := r.bytesOf(a), missingBytes
	for _, b := range r.open.brokers {
		total += bytes[b]
	}
	l.ceiling, l.wasFull = r.ceilings(bytes), make(set, len(r.ids))
	l.shares = r.open.withinCeilings(l.ceiling, total)
	l.bytes, l.replicas = r.newGauge(l.shares, bytes, missingBytes), r.newGauge(l.shares, replicas, missingReplicas)
	for _, b := range r.open.brokers {
		l.wasFull[b] = l.room(b) == 0
	}
	return l
}

func (l *layout) clone() *layout {
	c := *l
	c.lists, c.bytes, c.replicas, c.counts = l.lists.Clone(), l.bytes.clone(), l.replicas.clone(), l.counts.clone()
	c.crossing, c.changedAt = make([]map[int]bySize, len(l.crossing)), slices.Clone(l.changedAt)
	c.movable = make([]bySize, len(l.movable))
	for b, partitions := range l.movable {
		c.movable[b] = slices.Clone(partitions)
	}
	return &c
}

// count adds n replicas of a partition to the loads of a broker.
func (l *layout) count(p, broker int, n int32) {
	l.bytes.load[broker] += int64(n) * l.facts.bytes(p)
	l.replicas.load[broker] += int64(n)
	l.counts.add(broker, l.facts.topicOf[p], n)
}

// move moves a replica of a movable partition.
func (l *layout) move(p, from, to int) {
	l.updateCrossing(p, (*bySize).remove)
	l.lists[p][slices.Index(l.lists[p], int32(from))] = int32(to)
	l.updateCrossing(p, (*bySize).insert)

	l.count(p, from, -1)
	l.count(p, to, 1)
	l.movable[from].remove(p)
	l.movable[to].insert(p)

	l.moves++
	l.changedAt[from] = l.moves
	for _, b := range l.lists[p] {
		l.changedAt[b] = l.moves
	}
}

// updateCrossing inserts a partition into the entries of crossing that its list allows, or removes it.
func (l *layout) updateCrossing(p int, update func(*bySize, int)) {
	for _, b := range l.lists[p] {
		for rack, partitions := range l.crossing[b] {
			if l.facts.canCross(l.lists[p], int(b), rack) {
				update(&partitions, p)
				l.crossing[b][rack] = partitions
			}
		}
	}
}

// movableTo returns the movable partitions of a broker, without most of those that the racks keep from
// another broker. If racks differ in size, these are nearly all, and each search would try them again.
func (l *layout) movableTo(from, to int) bySize {
	rack := l.facts.rack[to]
	if rack == l.facts.rack[from] {
		return l.movable[from]
	}

	partitions, ok := l.crossing[from][rack]
	if !ok {
		for _, p := range l.movable[from] {
			if l.facts.canCross(l.lists[p], from, rack) {
				partitions = append(partitions, p)
			}
		}
		if l.crossing[from] == nil {
			l.crossing[from] = map[int]bySize{}
		}
		l.crossing[from][rack] = partitions
	}
	return partitions
}

// skippingRepeats returns a transfer that fails at once for two brokers if it has failed for them, and
// their lists have not changed since.
func (l *layout) skippingRepeats(transfer func(from, to int) bool) func(from, to int) bool {
	n := len(l.facts.ids)
	failedAt := slices.Repeat([]int32{-1}, n*n)
	return func(from, to int) bool {
		if failedAt[from*n+to] >= max(l.changedAt[from], l.changedAt[to]) {
			return false
		}
		if transfer(from, to) {
			return true
		}
		failedAt[from*n+to] = l.moves
		return false
	}
}

// aboveShare returns by how many replicas a broker exceeds its share of a topic, rounded up.
func (l *layout) aboveShare(broker, topic int) int {
	return l.counts.of(broker, topic) - l.shares.roundedUp(broker, l.topicTotals[topic])
}

// allows reports whether the racks and the limit of the topic allow a replica to move. It does not
// look at the room.
func (l *layout) allows(p, from, to, slack int) bool {
	return l.facts.canMove(l.lists[p], from, to) && l.aboveShare(to, l.facts.topicOf[p]) < slack
}

// The slack is the number of replicas of a topic that a move may put on a broker above its share,
// rounded up.
const (
	noSlack    = 0
	usualSlack = 1
	anySlack   = math.MaxInt32
)
