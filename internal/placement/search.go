// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"iter"
	"math"
	"slices"
	"sort"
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
func (r *rebalancer) nearest(s bySize, ideal float64) iter.Seq[int] { return r.nearestOf(s, s, ideal) }

// nearestOf is like nearest, but it leaves out the partitions that are not in a part of the list.
func (r *rebalancer) nearestOf(s, part bySize, ideal float64) iter.Seq[int] {
	return func(yield func(int) bool) {
		inPart := func(p int) bool {
			_, found := slices.BinarySearch(part, int32(p))
			return !found || yield(p)
		}
		if len(part) == len(s) {
			inPart = yield
		}

		if len(s) < longList || len(part) > 0 && r.outwards(s, ideal, sampleGrowth, inPart) {
			r.outwards(part, ideal, 0, yield)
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

// The steps of a sample grow by a tenth, so it has about 50 of 256 partitions and 150 of 20,000. A
// shorter list is as fast to search in full.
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
	// possible is the part of larges outside of which allowLarge is false.
	possible bySize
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
		least, most := max(size*e.ratio, rejected), size+e.most
		for len(e.possible) > 0 && float64(r.sizes[e.possible[0]]) <= least {
			e.possible = e.possible[1:]
		}
		if size*e.ratio > most || len(e.possible) == 0 {
			break
		}

		// Without a partner, only the sample of a long list still depends on this partition.
		hasPartner := float64(r.sizes[e.possible[0]]) <= most
		if !hasPartner && len(e.larges) < longList || !e.allowSmall(small) {
			continue
		}

		for large := range r.nearestOf(r.between(e.larges, least, most), r.between(e.possible, least, most), size+e.ideal) {
			if e.allowLarge(large, small) {
				return large, small, true
			}
		}
		rejected = most
	}
	return 0, 0, false
}
