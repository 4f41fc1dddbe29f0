// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// minGap is a difference between two offsets that is not worth a transfer. It is a tenth of the
// default tolerance, where a balance ends anyway.
const minGap = 0.01

// level calls transfer for pairs of brokers, those with the largest difference first, until all are
// within the aim or no transfer is possible. transfer reports whether it has made the two more even.
func (g gauge) level(aim float64, transfer func(from, to int) bool) {
	n := len(g.load)
	l := leveller{gauge: g, aim: aim, transfer: transfer, order: slices.Clone(g.brokers), offsets: make([]float64, n)}
	l.failed = newBitSets(n)

	for l.next() {
		for l.next() {
		}
		for _, receivers := range l.failed { // other transfers may have made one possible
			clear(receivers)
		}
	}
}

// leveller is the state of one call of level.
type leveller struct {
	gauge
	aim      float64
	transfer func(from, to int) bool

	order   []int // the brokers, the emptiest first
	offsets []float64
	failed  []bitSet // for each sender, the receivers that have been tried in vain
}

// next makes one transfer, and reports whether there was one.
func (l *leveller) next() bool {
	l.sort()
	receivers, isReceiver := l.order, newBitSet(len(l.load))
	for _, b := range receivers {
		isReceiver.add(b)
	}

	for _, from := range slices.Backward(l.order) {
		for len(receivers) > 0 && !l.differ(from, receivers[len(receivers)-1]) {
			isReceiver.remove(receivers[len(receivers)-1])
			receivers = receivers[:len(receivers)-1]
		}
		if l.failed[from].hasAll(isReceiver) {
			continue // With hundreds of brokers, a look at each pair would take most of the time.
		}

		for _, to := range receivers {
			if !l.failed[from].has(to) && l.transfer(from, to) {
				return true
			}
			l.failed[from].add(to)
		}
	}
	return false
}

// sort orders the brokers by their offsets. A transfer changes only a few, so it sorts by insertion.
func (l *leveller) sort() {
	for i, b := range l.order {
		l.offsets[b] = l.offset(b, 0)
		for ; i > 0 && l.isEmptier(b, l.order[i-1]); i-- {
			l.order[i-1], l.order[i] = b, l.order[i-1]
		}
	}
}

func (l *leveller) isEmptier(x, y int) bool {
	return l.offsets[x] < l.offsets[y] || l.offsets[x] == l.offsets[y] && x < y
}

// differ reports whether one broker is clearly fuller than another, and one of them is outside the aim.
func (l *leveller) differ(from, to int) bool {
	above, below := l.offsets[from], l.offsets[to]
	return above-below > min(l.aim, minGap) && (above > l.aim || below < -l.aim)
}

// bitSet is a set of broker indexes that compares 64 of them at once.
type bitSet []uint64

func newBitSet(n int) bitSet { return make(bitSet, (n+63)/64) }

// newBitSets returns an empty set for each of n brokers.
func newBitSets(n int) []bitSet {
	sets := make([]bitSet, n)
	for b := range sets {
		sets[b] = newBitSet(n)
	}
	return sets
}

func (s bitSet) add(b int)      { s[b/64] |= 1 << (b % 64) }
func (s bitSet) remove(b int)   { s[b/64] &^= 1 << (b % 64) }
func (s bitSet) has(b int) bool { return s[b/64]&(1<<(b%64)) != 0 }

func (s bitSet) hasAll(other bitSet) bool {
	for i, word := range other {
		if word&^s[i] != 0 {
			return false
		}
	}
	return true
}
