// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"iter"
	"math"
	"slices"
	"sort"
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
	l.lists[p][slices.Index(l.lists[p], int32(from))] = int32(to)
	l.count(p, from, -1)
	l.count(p, to, 1)
	l.movable[from].remove(p)
	l.movable[to].insert(p)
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

// bySize lists partitions in ascending order, which is also the order of their sizes.
type bySize []int32

func (s *bySize) insert(p int) {
	at, _ := slices.BinarySearch(*s, int32(p))
	*s = slices.Insert(*s, at, int32(p))
}

func (s *bySize) remove(p int) {
	at, _ := slices.BinarySearch(*s, int32(p))
	*s = slices.Delete(*s, at, at+1)
}

// between returns the partitions that are larger than least, and not larger than most.
func (r *rebalancer) between(s bySize, least, most float64) bySize {
	s = s[r.firstAbove(s, least):]
	return s[:r.firstAbove(s, most)]
}

func (r *rebalancer) firstAbove(s bySize, size float64) int {
	return sort.Search(len(s), func(i int) bool { return float64(r.sizes[s[i]]) > size })
}

// nearest returns the partitions in the order of the factor by which their size differs from the ideal.
// Of a long list it first returns a sample, because earlier moves have used up the nearest ones.
func (r *rebalancer) nearest(s bySize, ideal float64) iter.Seq[int] {
	return func(yield func(int) bool) {
		if len(s) < longList || r.outwards(s, ideal, sampleGrowth, yield) {
			r.outwards(s, ideal, 0, yield)
		}
	}
}

// someNearest is like nearest, but returns only the sample of a long list.
func (r *rebalancer) someNearest(s bySize, ideal float64) iter.Seq[int] {
	if len(s) < longList {
		return r.nearest(s, ideal)
	}
	return func(yield func(int) bool) { r.outwards(s, ideal, sampleGrowth, yield) }
}

const (
	longList     = 256
	sampleGrowth = 0.1
)

// outwards yields partitions on both sides of the ideal size. Its steps grow by a fraction of the
// distance. It reports whether it has reached both ends.
func (r *rebalancer) outwards(s bySize, ideal, growth float64, yield func(int) bool) bool {
	start := r.firstAbove(s, ideal)
	step := func(at int) int { return 1 + int(growth*math.Abs(float64(at-start))) }
	for below, above := start-1, start; below >= 0 || above < len(s); {
		var p int32
		if below < 0 || above < len(s) && float64(r.sizes[s[above]])*float64(r.sizes[s[below]]) < ideal*ideal {
			p, above = s[above], above+step(above)
		} else {
			p, below = s[below], below-step(below)
		}
		if !yield(int(p)) {
			return false
		}
	}
	return true
}

// exchange is the search for a large partition of one broker and a small one of another.
type exchange struct {
	larges, smalls bySize
	// ideal and most are differences of the two sizes.
	ideal, most float64
	// ratio is the factor that the large size must exceed the small one by.
	ratio      float64
	allowSmall func(small int) bool
	allowLarge func(large, small int) bool
}

// find returns the smallest partition that has a partner, and the partner that fits it best.
func (r *rebalancer) find(e exchange) (large, small int, ok bool) {
	rejected := 0.0 // Each large partition is tried once, so that the search takes linear time.
	for _, p := range e.smalls {
		small, size := int(p), float64(r.bytes(int(p)))
		if size*e.ratio > size+e.most {
			break
		}
		if !e.allowSmall(small) {
			continue
		}

		for large := range r.nearest(r.between(e.larges, max(size*e.ratio, rejected), size+e.most), size+e.ideal) {
			if e.allowLarge(large, small) {
				return large, small, true
			}
		}
		rejected = size + e.most
	}
	return 0, 0, false
}
