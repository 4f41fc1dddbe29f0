// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"math"
	"slices"
)

// shares divide a load among brokers, by their capacity or equally.
type shares struct {
	brokers []int
	weights []float64 // by broker, 0 for the others
	sum     float64
}

// sharesOf returns the shares of the brokers in the set. If there are capacities, it leaves out the
// brokers without one.
func (r *rebalancer) sharesOf(brokers set, capacity map[int32]int64) shares {
	s := shares{weights: make([]float64, len(brokers))}
	for b := range brokers.members() {
		weight := 1.0
		if len(capacity) > 0 {
			weight = float64(capacity[r.ids[b]])
		}
		if weight > 0 {
			s.brokers, s.weights[b], s.sum = append(s.brokers, b), weight, s.sum+weight
		}
	}
	return s
}

// leaderSharesOf returns the shares of the leaders for the brokers in the set.
func (r *rebalancer) leaderSharesOf(brokers set) shares {
	if r.options.EqualLeaders {
		return r.sharesOf(brokers, nil)
	}
	return r.sharesOf(brokers, r.options.Capacity)
}

func (r *rebalancer) findShares() error {
	r.open, r.all = r.sharesOf(r.accepts, r.options.Capacity), r.sharesOf(r.keeps, r.options.Capacity)
	r.openLeaders, r.allLeaders = r.leaderSharesOf(r.accepts), r.leaderSharesOf(r.keeps)

	var missing []int32
	for b := range r.accepts.members() {
		if !r.open.has(b) {
			missing = append(missing, r.ids[b])
		}
	}
	if len(missing) > 0 && r.options.Scope != DemoteOnly {
		return &MissingCapacityError{Brokers: missing}
	}
	return nil
}

// leadersDifferFromBytes reports whether a broker's share of the leaders is far from its share of the
// bytes. A small broker may then have too few replicas for its leaders.
func (r *rebalancer) leadersDifferFromBytes() bool {
	return slices.ContainsFunc(r.open.brokers, func(b int) bool {
		return math.Abs(r.open.of(b, 1)/r.openLeaders.of(b, 1)-1) > defaultTolerance
	})
}

func (s shares) has(broker int) bool { return s.weights[broker] > 0 }

// of returns the part of a total that a broker should have.
func (s shares) of(broker int, total int64) float64 {
	if !s.has(broker) {
		return 0
	}
	return float64(total) * s.weights[broker] / s.sum
}

// roundedUp returns the part of a count that a broker should have, rounded up.
func (s shares) roundedUp(broker int, total int64) int {
	return int(math.Ceil(s.of(broker, total) - 1e-9)) // a whole number may come out slightly larger
}

// gauge compares the load of each broker with its target. The load is bytes, replicas or leaders.
type gauge struct {
	brokers   []int // those with a target
	load      []int64
	target    []float64
	tolerance float64
}

// newGauge returns a gauge whose targets divide the load of the brokers with a share, and the load
// that is still to be placed.
func (r *rebalancer) newGauge(s shares, load []int64, unplaced int64) gauge {
	total := unplaced
	for _, b := range s.brokers {
		total += load[b]
	}

	g := gauge{brokers: s.brokers, load: load, target: make([]float64, len(load)), tolerance: r.options.Tolerance}
	for _, b := range s.brokers {
		g.target[b] = s.of(b, total)
	}
	return g
}

// toleratesBytes reports whether the bytes are within the tolerance. It also accepts the average of
// all listed brokers, so that a cordon or a restart does not make an even cluster uneven.
func (r *rebalancer) toleratesBytes(load []int64) bool {
	return len(r.byteOutliers(r.newGauge(r.open, load, 0))) == 0 || len(r.byteOutliers(r.newGauge(r.all, load, 0))) == 0
}

// byteOutliers returns the brokers whose bytes are outside the tolerance by a distance that matters.
func (r *rebalancer) byteOutliers(bytes gauge) []int {
	return slices.DeleteFunc(bytes.outliers(), func(b int) bool { return r.isNegligible(bytes.surplus(b)) })
}

func (r *rebalancer) isNegligible(bytes float64) bool {
	return math.Abs(bytes) < float64(r.options.NegligibleBytes)
}

// toleratesLeaders is like toleratesBytes, for the numbers of leaders.
func (r *rebalancer) toleratesLeaders(load []int64) bool {
	return r.newGauge(r.openLeaders, load, 0).isEven() || r.newGauge(r.allLeaders, load, 0).isEven()
}

// precision is the tolerance that moves stay clear of. A large tolerance makes moves rare, but does
// not make their result less even.
func (r *rebalancer) precision() float64 { return min(r.options.Tolerance, defaultTolerance) }

// fineAim is the distance from the targets at which a balance ends. It leaves most of the tolerance
// for topics to grow. Its minimum keeps a tolerance of 0 from copying data for a few bytes.
func (r *rebalancer) fineAim() float64 { return max(r.precision()/10, 1e-5) }

// looseAim is the distance from the targets for moves that are only made to get within the tolerance.
func (r *rebalancer) looseAim() float64 { return max(r.options.Tolerance*3/4, r.fineAim()) }

func (g gauge) clone() gauge {
	g.load = slices.Clone(g.load)
	return g
}

func (g gauge) transfer(from, to int, amount int64) {
	g.load[from] -= amount
	g.load[to] += amount
}

// surplus returns the load of a broker above its target. It is negative below.
func (g gauge) surplus(b int) float64 { return float64(g.load[b]) - g.target[b] }

// offset returns the surplus as a fraction of the target, after a change of the load.
func (g gauge) offset(b int, change int64) float64 {
	if g.target[b] == 0 {
		return 0
	}
	return (g.surplus(b) + float64(change)) / g.target[b]
}

// areOpposite reports whether one broker is above its target and the other below.
func (g gauge) areOpposite(above, below int) bool {
	return g.surplus(above) > 0 && g.surplus(below) < 0
}

// isBeyond reports whether a changed load differs from the target by more than a fraction of it, and
// by at least one.
func (g gauge) isBeyond(b int, change int64, fraction float64) bool {
	distance := math.Abs(g.surplus(b) + float64(change))
	return distance >= 1 && distance > g.target[b]*fraction
}

// outliers returns the brokers that are outside the tolerance.
func (g gauge) outliers() []int {
	return slices.DeleteFunc(slices.Clone(g.brokers), func(b int) bool { return !g.isBeyond(b, 0, g.tolerance) })
}

func (g gauge) isEven() bool { return len(g.outliers()) == 0 }

// deviation returns the largest relative distance of a load from its target.
func (g gauge) deviation() float64 {
	worst := 0.0
	for _, b := range g.brokers {
		worst = max(worst, math.Abs(g.offset(b, 0)))
	}
	return worst
}

// excess measures how far the loads are outside the tolerance. Each accepted step lowers it, which is
// why the loops over these steps end.
func (g gauge) excess() float64 { return g.excessOver(g.tolerance) }

// excessOver returns the sum of the squared distances beyond a fraction of the targets.
func (g gauge) excessOver(fraction float64) float64 {
	sum := 0.0
	for _, b := range g.brokers {
		if g.isBeyond(b, 0, fraction) {
			beyond := math.Abs(g.offset(b, 0)) - fraction
			sum += beyond * beyond * g.target[b]
		}
	}
	return sum
}

// isWorthAChange reports whether the loads are better than before, and are either even or differ on a
// broker by more than the tolerance. Where no result is even, small growth therefore changes nothing.
func (g gauge) isWorthAChange(before gauge) bool {
	differsMuch := func(b int) bool { return math.Abs(float64(g.load[b]-before.load[b])) > g.target[b]*g.tolerance }
	return g.excess() < before.excess()*(1-1e-9) && (g.isEven() || slices.ContainsFunc(g.brokers, differsMuch))
}

// staysWithin reports whether a transfer keeps two brokers within a fraction of their targets, or
// else brings them closer to each other. A negative amount goes the other way.
func (g gauge) staysWithin(from, to int, amount int64, fraction float64) bool {
	if amount < 0 {
		from, to, amount = to, from, -amount
	}

	less, more := g.offset(from, -amount), g.offset(to, amount)
	tooFew := less < 0 && g.isBeyond(from, -amount, fraction)
	tooMany := more > 0 && g.isBeyond(to, amount, fraction)
	return amount == 0 || less >= more || !tooFew && !tooMany
}

// levelling returns the transfer that gives two brokers the same offset.
func (g gauge) levelling(from, to int) float64 {
	f, t := g.target[from], g.target[to]
	return (float64(g.load[from])*t - float64(g.load[to])*f) / (f + t)
}

// needed returns the transfer that brings two brokers within the aim. It takes neither across its
// target if they are on different sides, because another move would have to correct that.
func (g gauge) needed(from, to int, aim float64) float64 {
	surplus, deficit := g.surplus(from), -g.surplus(to)
	inside := max(aim-minGap, 0)
	amount := min(g.levelling(from, to), max(surplus-inside*g.target[from], deficit-inside*g.target[to]))
	if g.areOpposite(from, to) {
		amount = min(amount, surplus, deficit)
	}
	return amount
}
