// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// work is the decision for one reading of the cluster.
type work struct {
	*cluster
	goal goal
	// options are those of the goal with the facts of the cluster.
	options placement.Options
	// mostCapacity is the capacity of the options if equal, empty directories are separate disks.
	mostCapacity map[int32]int64
	// isUnwell: a broker is not well, so the work only empties and demotes.
	isUnwell bool
	// skipsOthers: a limit keeps the work from copying, so the apply waits for the reassignments of others only to demote.
	skipsOthers bool
	restore     restore

	// moves has the new replicas of the partitions that change. holds has those that cannot move now.
	moves map[*partition][]int32
	holds map[*partition]hold
	// interim has the lists with which some copies begin. It is nil until findInterimLists has asked the brokers.
	interim map[*partition][]int32
	// running has all reassignments in progress. preview has the cost of the moves, and of those that the apply resumes.
	running []reassign.Transfer
	preview reassign.Preview
	// cramped has the directories that could not take the part of their broker. hasDropped: moves did not fit even
	// after the planner had given these brokers less.
	cramped    map[int32]string
	hasDropped bool
	// lacksProgress: the copies of the planner were dropped, because later applies could undo them.
	lacksProgress bool
	// rates are the throttle rates of earlier applies that can be removed, because their brokers are live.
	rates throttle.Rates
	// shortfalls say which parts of the goal the moves do not reach, and why.
	shortfalls []string
}

// decide returns the work that a goal needs. noted are the throttle rates that earlier applies have left. The error
// says why the goal is impossible.
func decide(c *cluster, g goal, noted throttle.Rates) (*work, error) {
	c.assumeCancellations(g.toEmpty)
	options := optionsFor(c, g)
	w, err := newWork(c, g, options, noted)
	if err != nil || !w.guessesCapacity() || !w.onlyEvensOut() && !w.lacksProgress {
		return w, err
	}

	// Disks look like one when moves have emptied them, and the smaller share would undo these moves. So a cluster stays
	// as it is if it is even for separate disks.
	options.Capacity = w.mostCapacity
	if other, err := newWork(c, g, options, noted); err != nil || other.isAsEvenAsFits() {
		return other, err
	}
	return w, nil
}

// isAsEvenAsFits reports whether the planner has found no copy, or the disks cannot take those that would help.
func (w *work) isAsEvenAsFits() bool {
	return w.preview.Replicas == 0 && (!w.lacksProgress || len(w.cramped) > 0)
}

// newWork returns the work for the planner's options.
func newWork(c *cluster, g goal, options placement.Options, noted throttle.Rates) (*work, error) {
	w := &work{cluster: c, goal: g, options: options, rates: maps.Clone(noted), cramped: map[int32]string{}}
	maps.DeleteFunc(w.rates, func(id int32, _ [2]int64) bool { return c.isDown(id) })

	w.mostCapacity = g.Capacity
	if len(g.Capacity) == 0 {
		w.mostCapacity = c.volumes(g.toEmpty, func(b *broker) int64 { return b.volumeIfSeparate })
	}

	w.isUnwell, w.holds = len(c.unwell(g)) > 0, w.findHolds()
	w.restore = w.findRestore()
	w.options.EndsDemotion = len(w.restore.returning) > 0

	plan, err := w.planMoves()
	if err != nil {
		return nil, err
	}

	if w.lacksProgress = !w.makesProgress(); w.lacksProgress {
		if plan.Shortfalls, err = w.dropCopies(plan.Shortfalls); err != nil {
			return nil, err
		}
	}

	w.demoteLeaders()
	w.shortfalls = w.explain(plan.Shortfalls)
	return w, nil
}

// negligibleBytes is a distance from a broker's share that is worth no move. Without it, a few records would
// take a new cluster out of any tolerance.
const negligibleBytes = 1 << 20

// optionsFor adds the brokers that are cordoned in Kafka or not well, and the sizes of the volumes.
func optionsFor(c *cluster, g goal) placement.Options {
	options := g.Options
	options.Down = c.brokersWhere(func(b *broker) bool { return !b.isLive })
	options.Faulty = c.brokersWhere(func(b *broker) bool { return b.isLive && b.trouble != "" })
	options.Cordoned = slices.Concat(g.Cordoned, c.brokersWhere(func(b *broker) bool { return b.isCordoned }))
	options.Completion, options.SkipsRepair = c.completion, c.isFirst
	options.NegligibleBytes, options.AvoidWithoutRack = negligibleBytes, true
	if len(g.Capacity) == 0 {
		options.Capacity, options.EqualLeaders = c.volumes(g.toEmpty, func(b *broker) int64 { return b.volume }), true
	}

	// The others would be evened out for a cluster that is another one after a restart.
	if options.Scope == placement.Everything && len(c.unwell(g)) > 0 {
		options.Scope = placement.EmptyAndDemote
	}
	return options
}

// unwell returns the brokers that are not well, unless the goal has taken them out of the balance.
func (c *cluster) unwell(g goal) []int32 {
	return placement.Added(slices.Concat(g.toEmpty, g.Cordoned), c.brokersWhere(func(b *broker) bool { return b.trouble != "" }))
}

// wellBrokers returns the brokers that can take replicas.
func (c *cluster) wellBrokers() []int32 {
	return c.brokersWhere(func(b *broker) bool { return b.trouble == "" })
}

// listedBrokers returns the brokers that may keep their replicas.
func (w *work) listedBrokers() (listed []placement.Broker) {
	for _, b := range w.sortedBrokers() {
		if !slices.Contains(w.goal.toEmpty, b.id) {
			listed = append(listed, placement.Broker{ID: b.id, Rack: b.rack})
		}
	}
	return listed
}

// plannerTopics returns the planner's input. It leaves a partition that is held as it leaves one that is moving. rates
// may be nil.
func (w *work) plannerTopics(listOf func(*partition) []int32, rates overview.Traffic) map[string]placement.Topic {
	topics := make(map[string]placement.Topic, len(w.topics))
	for _, t := range w.topics {
		input := placement.Topic{Keep: t.isKept, Unhealthy: map[int][]int32{}}

		for i, p := range t.partitions {
			input.Assignment = append(input.Assignment, listOf(p))
			input.Sizes = append(input.Sizes, p.size)
			if rate, isKnown := rates[p.id()]; isKnown {
				input.Rates = append(input.Rates, rate)
			} else if rates != nil {
				input.Rates = append(input.Rates, -1)
			}
			if w.holds[p] != notHeld {
				input.Moving = append(input.Moving, i)
			}
			if len(p.unhealthy) > 0 {
				input.Unhealthy[i] = p.unhealthy
			}
		}
		topics[t.Name] = input
	}
	return topics
}

func (w *work) changesOf(lists map[string]placement.Assignment) map[*partition][]int32 {
	changes := map[*partition][]int32{}
	for _, t := range w.topics {
		for i, p := range t.partitions {
			if next := lists[t.Name][i]; !slices.Equal(next, p.target) {
				changes[p] = next
			}
		}
	}
	return changes
}

// dropUnsafeMoves holds the partitions whose move the executor would not submit.
func (w *work) dropUnsafeMoves() {
	for p, next := range w.moves {
		if len(p.unhealthy) > 0 && reassign.HealthProblem(w.health, p.topic.TopicState, p.PartitionDescription, next) != "" {
			delete(w.moves, p)
			w.holds[p] = heldByHealth
		}
	}
}

// demoteLeaders puts a healthy replica first in each list whose partition a demoted broker would still lead. The
// planner knows only the lists. It does not see a demoted broker that leads because the first replica is down.
func (w *work) demoteLeaders() {
	for p := range w.partitions {
		next := w.next(p)
		successor := w.successor(p)
		if successor < 0 || !w.mayChange(p) || w.isCordoned(next) {
			continue
		}

		reordered := append([]int32{successor}, placement.Added([]int32{successor}, next)...)
		if w.moves[p] = reordered; slices.Equal(reordered, p.target) {
			delete(w.moves, p)
		}
	}
}

// successor returns a healthy replica that could lead in place of a demoted broker. It returns -1 if there is none,
// or if no demoted broker leads the partition after the apply.
func (w *work) successor(p *partition) int32 {
	if !w.isDemoted(w.nextLeader(p)) {
		return -1
	}
	for _, id := range w.next(p) {
		if w.mayLead(p, id) || w.awaits(p) && p.endsHealthy(id) && !w.isDemoted(id) {
			return id
		}
	}
	return -1
}

// next returns the replicas of a partition after the apply.
func (w *work) next(p *partition) []int32 {
	if next, changes := w.moves[p]; changes {
		return next
	}
	return p.target
}

// nextLeader returns the leader of a partition after the apply, -1 if it has none.
func (w *work) nextLeader(p *partition) int32 {
	next := w.next(p)

	switch {
	case w.isUnwell && w.interim[p] != nil && slices.Contains(next, w.interim[p][0]) && !slices.Contains(next, p.Leader):
		return w.interim[p][0] // no election follows
	case w.mayElect(p) && (!p.isMoving || w.awaits(p)) && p.endsHealthy(next[0]) && !w.isDemoted(next[0]):
		return next[0]
	case p.Leader < 0 || slices.Contains(next, p.Leader):
		return p.Leader
	}
	return next[max(slices.IndexFunc(next, p.endsHealthy), 0)] // Kafka's choice when it removes the leader
}

// mayElect reports whether an apply makes the first replica of a partition its leader.
func (w *work) mayElect(p *partition) bool {
	return w.elects && !p.topic.isKept && !p.topic.isHidden && (!w.isUnwell || w.isDemoted(p.Leader))
}

func (w *work) isDemoted(id int32) bool { return slices.Contains(w.goal.Demoted, id) }

func (w *work) mayLead(p *partition, id int32) bool { return p.isHealthy(id) && !w.isDemoted(id) }

// mayChange reports whether the balance may give a partition another list or leader now.
func (w *work) mayChange(p *partition) bool {
	return !p.topic.isKept && !p.topic.isHidden && !p.isMoving && !p.isUnsettled
}

// isCordoned reports whether a list has a cordoned broker. Kafka rejects such a list even in another order.
func (w *work) isCordoned(replicas []int32) bool {
	return placement.HasAny(replicas, w.options.Cordoned)
}

// elections returns the partitions whose first replica could lead them now, and does not.
func (w *work) elections() (elections []reassign.Election) {
	for p := range w.partitions {
		if first := p.target[0]; w.mayElect(p) && !p.isMoving && p.Leader != first && w.mayLead(p, first) {
			elections = append(elections, reassign.Election{Topic: p.topic.Name, PartitionDescription: p.PartitionDescription})
		}
	}
	return elections
}

// jobs returns a job of the executor for each topic that has moves, reassignments to wait for or a throttle to remove.
func (w *work) jobs() (jobs []reassign.Job) {
	removesThrottles := w.removesThrottles()
	for _, t := range w.topics {
		if t.isKept || t.isHidden {
			continue
		}

		job := reassign.Job{Topic: t.Name, TopicID: t.ID, Optional: map[int32]bool{}, KeepsCounts: true, Yields: true}
		for _, p := range t.partitions {
			if _, changes := w.moves[p]; changes || w.resumes(p) {
				job.Moves, job.Optional[p.Partition] = append(job.Moves, p.moveTo(w.submitted(p))), w.isOptional(p)
			}
		}
		if len(w.rates) > 0 {
			job.Throttle = w.rates
		}

		// The executor removes rates for the job of any topic.
		if len(job.Moves) > 0 || t.hasLeftThrottle && removesThrottles || len(jobs) == 0 && len(w.rates) > 0 {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// removesThrottles reports whether throttled replicas that nothing needs are work. Another tool removes those of its
// finished partitions when all have ended.
func (w *work) removesThrottles() bool { return len(w.rates) > 0 || !w.hasForeignMoves() }

// isPending reports whether an apply has something to do.
func (w *work) isPending() bool {
	return len(w.cancellations) > 0 || len(w.jobs()) > 0 || len(w.waitJobs()) > 0 || len(w.elections()) > 0
}

// copies returns the brokers that get a new replica of a partition by a move of this apply.
func (w *work) copies(p *partition) []int32 { return placement.Added(p.target, w.moves[p]) }

// bytesToCopy returns the size of the new replicas, without those of reassignments in progress.
func (w *work) bytesToCopy() int64 { return w.preview.Bytes }
