// SPDX-License-Identifier: MPL-2.0

package placement

// Demote returns the topics with lists that give the leaders of demoted brokers to others, and that even
// out the counts of leaders. It returns the lists as they are if no demoted broker can give up a leader.
//
// Unlike [RebalanceCluster], it ignores the sizes. So its result is the same after the logs have grown,
// and it exchanges no leaders for the sake of their bytes. The errors are those of that function.
func Demote(topics map[string]Topic, brokers []Broker, options Options) (map[string]Topic, error) {
	if len(options.Demoted) == 0 {
		return topics, nil
	}

	demoted := make(map[string]Topic, len(topics))
	for name, t := range topics {
		t.Sizes, t.Rates = nil, nil
		demoted[name] = t
	}
	r, current, err := newRebalancer(demoted, brokers, options)
	if err != nil || r.withFitLeaders(current, current).Equal(current) {
		return topics, err
	}

	for name, lists := range r.byTopic(r.choosePreferredLeaders(current, current)) {
		t := topics[name]
		t.Assignment = lists
		demoted[name] = t
	}
	return demoted, nil
}
