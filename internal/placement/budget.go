// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"slices"
)

// withinBudget returns an assignment between the current one and the target that copies at most
// MaxBytes. Repairs come first, then the changes that make the bytes more even, then all others. Among
// these, large partitions come first, so that small ones use up the rest.
func (r *rebalancer) withinBudget(current, target Assignment, repairs []repair) Assignment {
	b := budget{r: r, a: slices.Clone(current), target: target, bytes: r.bytesOf(current), left: r.options.MaxBytes}
	for _, fix := range repairs {
		b.spend(fix.partition)
	}
	for p := range slices.Backward(current) {
		if b.evensBytes(p) {
			b.spend(p)
		}
	}
	for p := range slices.Backward(current) {
		b.spend(p)
	}
	return b.a
}

// budget changes an assignment towards a target while bytes are left.
type budget struct {
	r         *rebalancer
	a, target Assignment
	bytes     []int64 // of each broker
	left      int64
}

// spend gives the partition its target if the remaining bytes allow it. A partition that needs more
// than the whole budget gets its new replicas one by one.
func (b *budget) spend(p int) {
	size := b.r.list[p].bytes()
	for copies(b.a[p], b.target[p]) > 0 {
		next := b.target[p]
		if size*copies(b.a[p], next) > b.r.options.MaxBytes {
			next = b.r.replaceOne(b.a[p], next)
		}
		cost := size * copies(b.a[p], next)
		if cost > b.left {
			return
		}

		for i := range next {
			b.bytes[b.a[p][i]] -= size
			b.bytes[next[i]] += size
		}
		b.a[p], b.left = next, b.left-cost
	}
}

// evensBytes reports whether the target of the partition lowers the sum of the brokers' squared bytes.
func (b *budget) evensBytes(p int) bool {
	var gap int64
	for i := range b.a[p] {
		gap += b.bytes[b.a[p][i]] - b.bytes[b.target[p][i]]
	}
	return gap > b.r.list[p].bytes()*copies(b.a[p], b.target[p])
}

// replaceOne returns the list with one more broker of the target. A replica that cannot stay goes
// first. The new one is in the rack with the fewest of the others, so the partition loses no rack.
func (r *rebalancer) replaceOne(replicas, target []int32) []int32 {
	at := -1
	for i, id := range replicas {
		mustGo := !r.keeps[id] || slices.Index(replicas, id) < i
		if mustGo || at < 0 && !slices.Contains(target, id) {
			at = i
		}
	}

	perRack := r.perRack(r.mayStay(slices.Concat(replicas[:at], replicas[at+1:])))
	out := slices.Clone(replicas)
	out[at] = slices.MinFunc(Added(replicas, target), func(x, y int32) int {
		return cmp.Compare(perRack[r.rack[x]], perRack[r.rack[y]])
	})
	return out
}

// bytesToCopy returns the bytes of the replicas that are new in after.
func (r *rebalancer) bytesToCopy(before, after Assignment) int64 {
	var sum int64
	for p := range before {
		sum += r.list[p].bytes() * copies(before[p], after[p])
	}
	return sum
}

// sameBrokers reports whether after has no new replica.
func sameBrokers(before, after Assignment) bool {
	return slices.EqualFunc(before, after, func(x, y []int32) bool { return copies(x, y) == 0 })
}

// copies returns the number of brokers that are new in after.
func copies(before, after []int32) int64 {
	var n int64
	for _, id := range after {
		if !slices.Contains(before, id) {
			n++
		}
	}
	return n
}
