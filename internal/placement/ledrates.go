// SPDX-License-Identifier: MPL-2.0

package placement

import "slices"

// LeadersByRates returns the lists of all topics in an order that evens out the rates of the leaders. No
// replica moves, and a healthy one becomes the first only if mayLead allows it.
//
// The lists change only if that makes them more even and leaves [RebalanceCluster] no leader to change.
// The errors are those of that function.
func LeadersByRates(
	topics map[string]Topic, brokers []Broker, options Options, mayLead func(topic string, partition int, broker int32) bool,
) (map[string]Assignment, error) {
	r, best, err := newRebalancer(topics, brokers, options)
	if err != nil {
		return nil, err
	}

	limited := *r
	limited.list = slices.Clone(r.list)
	for i, p := range limited.list {
		limited.list[i].unhealthy = slices.DeleteFunc(r.idsAt(best[i]), func(id int32) bool {
			return !slices.Contains(p.unhealthy, id) && mayLead(r.names[p.topic], p.number, id)
		})
	}

	// One pass is usually enough. The others make the changes that a second call would make.
	const passes = 3
	for i := 0; i < passes && r.rates != nil; i++ {
		next := limited.leadersByRates(best)
		was, is := r.leadershipOf(best).ledRates(), r.leadershipOf(next).ledRates()
		if is.squares() >= was.squares() || is.peak() > was.peak() || !r.choosePreferredLeaders(next, next).Equal(next) {
			break
		}
		best = next
	}
	return r.byTopic(best), nil
}

// LedRates says how evenly the first replicas of the lists divide the rates.
type LedRates struct {
	// Shares has the fraction of the rates that each broker should lead. A broker that should not lead has no entry.
	Shares map[int32]float64
	// Unevenness is 0 if each broker has its share, and grows with the squares of the distances.
	Unevenness float64
}

// LedRatesOf judges the lists as they are. The errors are those of [RebalanceCluster].
func LedRatesOf(topics map[string]Topic, brokers []Broker, options Options) (LedRates, error) {
	r, current, err := newRebalancer(topics, brokers, options)
	if err != nil {
		return LedRates{}, err
	}

	led, l := LedRates{Shares: map[int32]float64{}}, r.leadershipOf(current)
	for _, b := range l.shares.brokers {
		led.Shares[r.ids[b]] = l.shares.of(b, 1)
	}
	if r.rates != nil {
		led.Unevenness = l.ledRates().squares()
	}
	return led, nil
}

// squares returns the sum of the squared offsets, each weighed with its target.
func (g gauge) squares() float64 { return g.excessOver(0) }
