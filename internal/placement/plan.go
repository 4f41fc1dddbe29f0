// SPDX-License-Identifier: MPL-2.0

package placement

// ClusterPlan is the result of [PlanCluster].
type ClusterPlan struct {
	// Assignments has every topic, changed or not.
	Assignments map[string]Assignment
	// Shortfalls are the goals that the assignments miss, at most one of each kind.
	Shortfalls []Shortfall
}

// PlanCluster returns the assignments of [RebalanceCluster] and the goals that they miss. It has the
// same errors.
func PlanCluster(topics map[string]Topic, brokers []Broker, options Options) (ClusterPlan, error) {
	r, current, err := newRebalancer(topics, brokers, options)
	if err != nil {
		return ClusterPlan{}, err
	}

	result, err := r.rebalance(current)
	if err != nil {
		return ClusterPlan{}, err
	}
	return ClusterPlan{Assignments: r.byTopic(result.next), Shortfalls: r.explain(current, result)}, nil
}
