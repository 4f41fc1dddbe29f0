// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// rebalancer has the constant facts of one call of RebalanceCluster. Its methods take one assignment
// for the partitions of all topics, in the order of list, with the indexes of brokers in place of ids.
type rebalancer struct {
	*cluster
	options Options
	// knowsRacks is false if a listed broker has no rack and is not one of rackless.
	knowsRacks bool

	names []string         // of the topics, sorted
	list  []topicPartition // smallest first
	// sizes and topicOf are columns of list. They are apart because the searches read little else.
	sizes   []int64 // -1 if unknown
	topicOf []int   // indexes of names
	rates   []int64 // in a unit of their own, nil without traffic

	cordoned, offline, demoted set
	// rackless are the brokers that would accept replicas if they had a rack.
	rackless set
	// leading are the brokers that should lead: the open ones, and the rackless ones that have a
	// replica, unless they are demoted.
	leading set

	// open are the brokers that accept replicas, and all are the listed ones whose capacity is known.
	open, all shares
	// openLeaders and allLeaders divide the leaders among the same brokers.
	openLeaders, allLeaders shares

	// limit and full are the bytes with which a broker has used up the two parts of its Room.
	limit, full []int64
}

// topicPartition is a partition of one of several topics.
type topicPartition struct {
	topic, number int
	size          int64
	replicas      int
	keep, moving  bool
	unhealthy     []int32 // ids, those of brokers that are down included
}

// newRebalancer returns the facts of a call, and the current assignment in the form of its methods.
func newRebalancer(topics map[string]Topic, brokers []Broker, options Options) (*rebalancer, Assignment, error) {
	r := &rebalancer{options: options, names: slices.Sorted(maps.Keys(topics))}
	current := r.join(topics)
	if err := r.checkTotalSize(); err != nil {
		return nil, nil, err
	}

	var rackless []int32
	withoutRack := WithoutRack(brokers)
	if options.AvoidWithoutRack && len(withoutRack) < len(brokers) {
		rackless = Added(slices.Concat(options.Cordoned, options.Down, options.Faulty), withoutRack)
	}

	target := Target{
		Partitions: max(len(current), 1),
		Brokers:    brokers,
		Allowed:    idsOf(brokers),
		Avoid:      slices.Concat(options.Cordoned, options.Down, options.Faulty, rackless),
	}
	if _, err := target.resolve(current); err != nil {
		return nil, nil, err
	}
	r.cluster = newCluster(current, target)
	r.cordoned, r.demoted = r.setOf(options.Cordoned), r.setOf(options.Demoted)
	r.offline, r.rackless = r.setOf(slices.Concat(options.Down, options.Faulty)), r.setOf(rackless)

	// If only some brokers have a rack, an administrator is adding racks to the brokers one by one.
	r.knowsRacks = len(withoutRack) == len(rackless)

	if err := r.findShares(); err != nil {
		return nil, nil, err
	}

	for _, replicas := range current {
		for i, id := range replicas {
			replicas[i] = int32(r.index[id])
		}
	}
	r.findRates(topics)
	r.findLimits(current)
	r.findLeading(current)
	return r, current, nil
}

func (r *rebalancer) findLeading(current Assignment) {
	r.leading = slices.Clone(r.accepts)
	for _, replicas := range current {
		for _, b := range replicas {
			r.leading[b] = r.leading[b] || r.rackless[b]
		}
	}
	for b := range r.demoted.members() {
		r.leading[b] = false
	}
}

// withoutRestrictions returns the facts for a choice of replicas without Room, NegligibleBytes and
// AvoidWithoutRack.
func (r *rebalancer) withoutRestrictions(current Assignment) (*rebalancer, error) {
	plain, brokers := *r, *r.cluster
	plain.options.Room, plain.options.NegligibleBytes = nil, 0
	plain.findLimits(current)

	brokers.accepts = slices.Clone(r.accepts)
	for b := range r.rackless.members() {
		brokers.accepts[b], plain.knowsRacks = true, false
	}
	plain.cluster, plain.rackless = &brokers, make(set, len(r.ids))

	err := plain.findShares()
	return &plain, err
}

// join lists the partitions of all topics, and returns a copy of their replicas.
func (r *rebalancer) join(topics map[string]Topic) Assignment {
	for t, name := range r.names {
		topic, first := topics[name], len(r.list)
		for p, replicas := range topic.Assignment {
			isHealthy := func(id int32) bool {
				return !slices.Contains(r.options.Down, id) && !slices.Contains(topic.Unhealthy[p], id)
			}
			r.list = append(r.list, topicPartition{
				topic: t, number: p, size: topic.size(p), replicas: len(replicas), keep: topic.Keep,
				unhealthy: slices.DeleteFunc(slices.Clone(replicas), isHealthy),
			})
		}
		for _, p := range topic.Moving {
			if p >= 0 && p < len(topic.Assignment) {
				r.list[first+p].moving = true
			}
		}
	}

	// Partitions of equal size alternate between topics, so that moves take some of each topic.
	slices.SortFunc(r.list, func(a, b topicPartition) int {
		if a.size != b.size {
			return cmp.Compare(a.size, b.size)
		}
		return cmp.Or(a.number-b.number, a.topic-b.topic)
	})

	current := make(Assignment, len(r.list))
	r.sizes, r.topicOf = make([]int64, len(r.list)), make([]int, len(r.list))
	for i, p := range r.list {
		current[i], r.sizes[i], r.topicOf[i] = topics[r.names[p.topic]].Assignment[p.number], p.size, p.topic
	}
	return current.Clone()
}

// checkTotalSize returns an error if the sums of the sizes could overflow.
func (r *rebalancer) checkTotalSize() error {
	const most = 1 << 62

	total := 0.0
	for p, partition := range r.list {
		if total += float64(r.bytes(p)) * float64(partition.replicas); total > most {
			return fmt.Errorf("topic %s: %w", r.names[partition.topic],
				invalidTarget("with partition %d, all replicas have more than 4 EiB; give the sizes in bytes", partition.number))
		}
	}
	return nil
}

// byTopic returns the assignment of each topic, with the ids of the brokers.
func (r *rebalancer) byTopic(a Assignment) map[string]Assignment {
	partitions := r.partitionsByTopic()
	out := make(map[string]Assignment, len(r.names))
	for t, name := range r.names {
		lists := make(Assignment, len(partitions[t]))
		for _, p := range partitions[t] {
			lists[r.list[p].number] = r.idsAt(a[p])
		}
		out[name] = lists
	}
	return out
}

// partitionsByTopic returns the partitions of each topic, smallest first.
func (r *rebalancer) partitionsByTopic() [][]int {
	partitions := make([][]int, len(r.names))
	for p, t := range r.topicOf {
		partitions[t] = append(partitions[t], p)
	}
	return partitions
}

// idsAt returns the ids of the brokers with these indexes.
func (r *rebalancer) idsAt(brokers []int32) []int32 {
	ids := make([]int32, len(brokers))
	for i, b := range brokers {
		ids[i] = r.ids[b]
	}
	return ids
}

func (r *rebalancer) setOf(ids []int32) set {
	s := make(set, len(r.ids))
	for b, id := range r.ids {
		s[b] = slices.Contains(ids, id)
	}
	return s
}

// indexes returns the members in the form of a replica list.
func (s set) indexes() (brokers []int32) {
	for b := range s.members() {
		brokers = append(brokers, int32(b))
	}
	return brokers
}

// hasAny reports whether one of the brokers is a member.
func (s set) hasAny(brokers []int32) bool {
	return slices.ContainsFunc(brokers, func(b int32) bool { return s[b] })
}

// listedAndDown returns the listed brokers that are down.
func (r *rebalancer) listedAndDown() (brokers []int32) {
	for b := range r.offline.members() {
		if r.keeps[b] {
			brokers = append(brokers, int32(b))
		}
	}
	return brokers
}

func (r *rebalancer) hasBrokerDown() bool { return len(r.listedAndDown()) > 0 }

// bytes returns the size of a partition, or 0 if it is unknown.
func (r *rebalancer) bytes(p int) int64 { return max(r.sizes[p], 0) }

func (r *rebalancer) isUnhealthy(p int, broker int32) bool {
	return slices.Contains(r.list[p].unhealthy, r.ids[broker])
}

func (r *rebalancer) hasUnhealthy(p int, replicas []int32) bool {
	return slices.ContainsFunc(replicas, func(b int32) bool { return r.isUnhealthy(p, b) })
}

// isSafe reports whether the health of its current replicas allows a partition to get the wanted ones.
func (r *rebalancer) isSafe(p int, current, wanted []int32) bool {
	copies := Copies{Replicas: r.idsAt(current), Unhealthy: r.list[p].unhealthy}
	return copies.Judge(r.idsAt(wanted), r.options.Completion) == Safe
}

// noReason means that nothing prevents a change.
const noReason Reason = 0

// frozenBy returns why the list of a partition must stay as it is, its order included.
func (r *rebalancer) frozenBy(p int, replicas []int32) Reason {
	switch {
	case r.list[p].keep:
		return ByKeep
	case r.list[p].moving:
		return ByMoving
	case r.cordoned.hasAny(replicas):
		return ByCordon
	}
	return noReason
}

// pinnedBy returns why no replica of a partition may move for a better balance.
func (r *rebalancer) pinnedBy(p int, replicas []int32) Reason {
	switch frozen := r.frozenBy(p, replicas); {
	case frozen != noReason:
		return frozen
	case r.hasUnhealthy(p, replicas):
		return ByHealth
	case r.sizes[p] > r.options.MaxBytes:
		return ByOversize
	case r.sizes[p] < 0:
		return ByUnknownSize
	}
	return noReason
}

// canMove reports whether a replica of the list can move: to a broker without one, in the same rack
// or in one with fewer of the replicas.
func (r *rebalancer) canMove(replicas []int32, from, to int) bool {
	return (r.rack[from] == r.rack[to] || r.canCross(replicas, from, r.rack[to])) && !slices.Contains(replicas, int32(to))
}

// canCross reports whether a rack has fewer replicas of the list than the rack of one of them.
func (r *rebalancer) canCross(replicas []int32, from, rack int) bool {
	surplus := 0
	for _, b := range replicas {
		switch r.rack[b] {
		case r.rack[from]:
			surplus++
		case rack:
			surplus--
		}
	}
	return surplus > 0
}

// inRackOf returns the number of replicas in the rack of a broker.
func (r *rebalancer) inRackOf(broker int, replicas []int32) int {
	n := 0
	for _, b := range replicas {
		if r.rack[b] == r.rack[broker] {
			n++
		}
	}
	return n
}
