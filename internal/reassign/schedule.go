// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// slots counts the copies in progress of each broker, against Settings.MaxMovesPerBroker.
type slots struct {
	limit int
	load  map[int32]int
	// stalledLoad is the part of load that belongs to stalled reassignments, and stalled has one of them.
	stalledLoad map[int32]int
	stalled     map[int32]*task
}

// slotsOf counts reassignments in progress. One that has stalled, or has waited long for a broker, counts
// as long as it may copy data. Otherwise it counts only for brokers that are down, so that the others do
// not wait for them. One of another tool does not count, nor does one that has ended and awaits its second poll.
func (l *loop) slotsOf(inProgress []*task) slots {
	s := slots{
		limit:       l.settings.MaxMovesPerBroker,
		load:        map[int32]int{},
		stalledLoad: map[int32]int{},
		stalled:     map[int32]*task{},
	}

	m := l.meter.last
	for _, t := range inProgress {
		isOwn := !t.IsForeign || t.onlyCounts && t.mayCopy(m, l.settings)
		if !isOwn || t.confirmations > 0 {
			continue
		}

		counts := t.stalled == "" && !t.blocked || t.mayCopy(m, l.settings)
		for id, n := range t.load() {
			if _, down := m.down[id]; !counts && !down {
				continue
			}
			s.load[id] += n
			if t.stalled != "" {
				s.stalledLoad[id] += n
				s.stalled[id] = t
			}
		}
	}
	return s
}

// stalledAhead returns an error if stalled reassignments alone leave no room for these copies.
func (s slots) stalledAhead(needed map[int32]int) error {
	if fits(needed, s.stalledLoad, s.limit) {
		return nil
	}

	for _, id := range slices.Sorted(maps.Keys(needed)) {
		if t := s.stalled[id]; t != nil && s.stalledLoad[id]+needed[id] > s.limit {
			return fmt.Errorf("broker %d has reached max_moves_per_broker with reassignments that have stalled and go on in Kafka, "+
				"such as that of partition %d of topic %q. Nothing was submitted for the waiting partitions", id, t.Partition, t.Topic)
		}
	}
	return nil
}

// take returns the tasks that get a slot, in the order to submit them. Those of detached jobs need none.
func (s slots) take(waiting []*task) (picked []*task) {
	var limited []*task
	for _, t := range waiting {
		if !t.job.Detach {
			limited = append(limited, t)
			continue
		}
		picked = append(picked, t)
		for id, n := range t.load() {
			s.load[id] += n
		}
	}

	// Those that only remove replicas come first, because they change the directory that a new replica gets.
	return byPriority(append(picked, schedule(limited, s.load, s.limit)...))
}

// load returns how many replicas a reassignment copies into or out of each broker: one into each new
// broker, all of them out of the leader, and one for each broker that loses its replica, because other
// tools count those too. It is empty if nothing is copied.
func (t *task) load() map[int32]int {
	adding := t.Adding()
	if len(adding) == 0 {
		return nil
	}
	load := map[int32]int{}
	for _, id := range slices.Concat(adding, t.Removing()) {
		load[id] = 1
	}
	if t.seen.Leader >= 0 {
		load[t.seen.Leader] = len(adding)
	}
	return load
}

// fits reports whether no broker gets more copies than limit. The one exception is a reassignment that needs
// more than the limit by itself: it may start if its brokers are idle.
func fits(needed, load map[int32]int, limit int) bool {
	for id, n := range needed {
		if load[id] > 0 && load[id]+n > limit {
			return false
		}
	}
	return true
}

// schedule picks reassignments that fit, in the order to submit them. load has the copies in progress of each
// broker, to which it adds those of the picked ones. Those that copy nothing always go.
func schedule(waiting []*task, load map[int32]int, limit int) (picked []*task) {
	for _, t := range byPriority(waiting) {
		needed := t.load()
		if !fits(needed, load, limit) {
			continue
		}
		for id, n := range needed {
			load[id] += n
		}
		picked = append(picked, t)
	}
	return picked
}

// byPriority orders reassignments by how soon they should start: by rank, and then small ones first.
func byPriority(tasks []*task) []*task {
	var ranks [3][]*task
	for _, t := range tasks {
		rank := t.rank()
		ranks[rank] = append(ranks[rank], t)
	}

	for _, same := range ranks {
		slices.SortFunc(same, func(a, b *task) int {
			return cmp.Or(
				cmp.Compare(uint64(a.size), uint64(b.size)), // an unknown size, which is -1, comes last
				cmp.Compare(a.Topic, b.Topic),
				cmp.Compare(a.Partition, b.Partition),
			)
		})
	}
	return slices.Concat(ranks[:]...)
}

// rank is 0 for a reassignment that copies nothing, 1 if a replica is out of sync, so that it may be a
// repair, and 2 for others.
func (t *task) rank() int {
	switch {
	case len(t.Adding()) == 0:
		return 0
	case len(placement.Added(t.seen.InSyncReplicas, t.seen.Replicas)) > 0:
		return 1
	}
	return 2
}
