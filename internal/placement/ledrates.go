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

// LeaderShares returns the fraction of the rates that each broker should lead. A broker that should not
// lead has no entry. The errors are those of [RebalanceCluster].
func LeaderShares(topics map[string]Topic, brokers []Broker, options Options) (map[int32]float64, error) {
	r, _, err := newRebalancer(topics, brokers, options)
	if err != nil {
		return nil, err
	}

	fractions, s := map[int32]float64{}, r.leadingShares()
	for _, b := range s.brokers {
		fractions[r.ids[b]] = s.of(b, 1)
	}
	return fractions, nil
}

// squares returns the sum of the squared offsets, each weighed with its target.
func (g gauge) squares() float64 { return g.excessOver(0) }
