// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// replicaMover moves replicas of different sizes until the brokers have equal load. A replica takes
// the place of the old one in the list, and with it the preferred leadership.
type replicaMover struct {
	r *rebalancer
	a Assignment
	// sizes are ascending. Partitions of unknown size have -1 and do not move.
	sizes []int64

	// The load of each broker, and its partitions that are not pinned, in the order of their size.
	bytes, replicas, leaders []int64
	partitions               [][]int

	meanBytes, meanReplicas float64

	// counts are the replicas of each topic. They are nil if the mover chooses by size alone.
	counts topicCounts
	topics []int32 // of each partition; like sizes, a compact copy that is faster to search
}

// replicaTolerance is the fraction by which moves may take the number of a broker's replicas away from
// the average.
const replicaTolerance = 0.1

func newReplicaMover(r *rebalancer, a Assignment, prefer preference) *replicaMover {
	m := &replicaMover{
		r: r, a: a, sizes: make([]int64, len(a)), topics: make([]int32, len(a)),
		bytes: r.bytesOf(a), replicas: r.replicasOf(a), leaders: r.leadersOf(a), partitions: make([][]int, len(r.ids)),
	}
	m.meanBytes, m.meanReplicas = average(only(r.accepts, m.bytes)), average(only(r.accepts, m.replicas))
	if prefer == bySpread {
		m.counts = r.countTopics(a)
	}

	for p, replicas := range a {
		m.sizes[p], m.topics[p] = r.list[p].size, int32(r.list[p].topicIndex)
		if r.isPinned(p) {
			continue
		}
		for _, id := range replicas {
			b := int(id)
			m.partitions[b] = append(m.partitions[b], p)
		}
	}
	return m
}

// balanceBytes moves replicas until the bytes of brokers differ by at most a fifth of the precision.
func (m *replicaMover) balanceBytes() {
	gap := m.meanBytes / (5 / m.r.precision())
	m.balance(m.bytes, int64(gap), func(from, to int) bool { return m.moveBytes(from, to) || m.swapBytes(from, to) })
}

// balanceLeaders moves replicas that lead until the numbers of leaders differ by at most half the
// precision. It reports whether a replica has moved.
func (m *replicaMover) balanceLeaders() bool {
	gap := average(only(m.r.accepts, m.leaders)) / (2 / m.r.precision())
	return m.balance(m.leaders, max(1, int64(gap)), m.moveLeader)
}

// balance calls move for pairs of brokers, the ones with the largest difference of load first. It
// returns when no move is possible between brokers whose loads differ by more than the tolerance.
func (m *replicaMover) balance(load []int64, tolerance int64, move func(from, to int) bool) (moved bool) {
	n := len(load)
	order := slices.Collect(m.r.accepts.members())
	impossible := make([]bool, n*n)
	next := func() bool {
		slices.SortFunc(order, func(x, y int) int {
			if load[x] == load[y] {
				return x - y
			}
			return cmp.Compare(load[x], load[y])
		})
		for _, from := range slices.Backward(order) {
			for _, to := range order {
				if load[from]-load[to] <= tolerance {
					break
				}
				if impossible[from*n+to] {
					continue
				}
				if move(from, to) {
					return true
				}
				impossible[from*n+to] = true
			}
		}
		return false
	}
	for next() {
		for next() {
		}
		moved = true
		clear(impossible) // other moves may have made it possible
	}
	return moved
}

// moveBytes moves one replica. Its size is close to the average of those that have to move, so that
// the numbers of replicas become even as well.
func (m *replicaMover) moveBytes(from, to int) bool {
	less, more := m.replicas[from]-1, m.replicas[to]+1
	if less < more && (float64(less) < m.meanReplicas*(1-replicaTolerance) || float64(more) > m.meanReplicas*(1+replicaTolerance)) {
		return false
	}
	most := (m.bytes[from] - m.bytes[to]) / 2
	ideal := most
	if n := (m.replicas[from] - m.replicas[to]) / 2; n > 1 {
		ideal = most / n
	}
	list := m.partitions[from]
	larger := m.firstLarger(list, ideal)
	if m.counts != nil {
		first := m.firstLarger(list, 0)
		fitting := list[first:m.firstLarger(list, most)]
		if p, ok := m.mostCrowded(outwards(fitting, larger-first), from, to, 2, anyReplica); ok {
			return m.moveAlike(p, from, to, anyReplica)
		}
	}

	for _, p := range slices.Backward(list[:larger]) {
		if m.sizes[p] > 0 && m.move(p, from, to) {
			return true
		}
	}
	for _, p := range list[larger:m.firstLarger(list, most)] {
		if m.move(p, from, to) {
			return true
		}
	}
	return false
}

// swapBytes swaps a large replica for a small one, so that the numbers of replicas stay. The small
// one has at most a tenth of the size, because both are copied.
func (m *replicaMover) swapBytes(from, to int) bool {
	for _, small := range m.partitions[to] {
		if m.sizes[small] < 0 || !m.canMove(small, to, from) {
			continue
		}
		list := m.partitions[from]
		list = list[:m.firstLarger(list, (m.bytes[from]-m.bytes[to])/2+m.sizes[small])]
		for _, large := range slices.Backward(list) {
			if m.sizes[large] <= 10*m.sizes[small] {
				return false
			}
			if m.moveAlike(large, from, to, anyReplica) {
				return m.moveAlike(small, to, from, anyReplica)
			}
		}
		return false
	}
	return false
}

// moveLeader moves the smallest replica that leads. It keeps the bytes of both brokers even.
func (m *replicaMover) moveLeader(from, to int) bool {
	leads := func(p int) bool { return m.a[p][0] == int32(from) }
	margin := m.r.precision() / 4
	for _, p := range m.partitions[from] {
		size := m.sizes[p]
		if size < 0 || !leads(p) {
			continue
		}
		less, more := m.bytes[from]-size, m.bytes[to]+size
		if size > 0 && less < more && (float64(less) < m.meanBytes*(1-margin) || float64(more) > m.meanBytes*(1+margin)) {
			return false
		}
		if m.moveAlike(p, from, to, leads) {
			return true
		}
	}
	return false
}

func anyReplica(int) bool { return true }

// moveAlike is like move, but may take an eligible partition of the same size to spread its topic.
func (m *replicaMover) moveAlike(p, from, to int, eligible func(p int) bool) bool {
	if m.counts != nil && m.canMove(p, from, to) {
		list := m.partitions[from]
		list = list[m.firstLarger(list, m.sizes[p]-1):m.firstLarger(list, m.sizes[p])]
		at, _ := slices.BinarySearch(list, p)
		p, _ = m.mostCrowded(outwards(list, at), from, to, math.MaxInt32, eligible)
	}
	return m.move(p, from, to)
}

// mostCrowded returns the movable partition whose topic has the largest surplus of replicas on from over
// those on to, or the first with enough. From a surplus of two, a move spreads the topic.
func (m *replicaMover) mostCrowded(
	partitions iter.Seq[int], from, to int, enough int32, eligible func(p int) bool,
) (best int, ok bool) {
	most := int32(math.MinInt32)
	for p := range partitions {
		topic := m.topics[p]
		if surplus := m.counts[from][topic] - m.counts[to][topic]; surplus > most && eligible(p) && m.canMove(p, from, to) {
			best, most, ok = p, surplus, true
		}
		if most >= enough {
			break
		}
	}
	return best, ok
}

// outwards returns elements on both sides of the index start, nearest first. In a long list its steps
// grow, because a broker can have thousands of partitions.
func outwards(list []int, start int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for distance := 0; distance < len(list); distance++ {
			if len(list) > 256 {
				distance += distance / 2
			}
			for _, i := range [...]int{start - 1 - distance, start + distance} {
				if i >= 0 && i < len(list) && !yield(list[i]) {
					return
				}
			}
		}
	}
}

// firstLarger returns the index of the first partition in the list that is larger than the size.
func (m *replicaMover) firstLarger(list []int, size int64) int {
	i, _ := slices.BinarySearchFunc(list, size+1, func(p int, size int64) int { return cmp.Compare(m.sizes[p], size) })
	return i
}

// canMove reports whether the replica can move: to a broker without a replica of the partition, in
// the same rack or in one with fewer of its replicas.
func (m *replicaMover) canMove(p, from, to int) bool {
	oldRack, newRack, surplus := m.r.rack[from], m.r.rack[to], 0
	for _, id := range m.a[p] {
		b := int(id)
		if b == to {
			return false
		}
		if m.r.rack[b] == oldRack {
			surplus++
		}
		if m.r.rack[b] == newRack {
			surplus--
		}
	}
	return oldRack == newRack || surplus > 0
}

// move moves the replica of a partition if that is possible, and reports whether it is.
func (m *replicaMover) move(p, from, to int) bool {
	if !m.canMove(p, from, to) {
		return false
	}
	i := slices.Index(m.a[p], int32(from))
	m.a[p][i] = int32(to)
	size := max(m.sizes[p], 0)
	m.bytes[from] -= size
	m.bytes[to] += size
	m.replicas[from]--
	m.replicas[to]++
	if m.counts != nil {
		m.counts.move(m.r.list[p].topicIndex, from, to)
	}
	if i == 0 {
		m.leaders[from]--
		m.leaders[to]++
	}
	at, _ := slices.BinarySearch(m.partitions[from], p)
	m.partitions[from] = slices.Delete(m.partitions[from], at, at+1)
	at, _ = slices.BinarySearch(m.partitions[to], p)
	m.partitions[to] = slices.Insert(m.partitions[to], at, p)
	return true
}
