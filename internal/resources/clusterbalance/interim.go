// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// findInterimLists gives each copy of a limited topic a list with a present replica first. A new replica that leads
// right after its copy can delete records (KAFKA-20732). facts are those of the risk checks, which ask the same brokers.
func (w *work) findInterimLists(ctx context.Context, facts *riskcheck.Facts) {
	if !w.overestimates {
		return
	}

	w.interim = map[*partition][]int32{}
	for p := range w.partitions {
		list := w.presentFirst(p)
		if list != nil && facts.IsLimited(ctx, p.topic.configs, w.copies(p)) {
			w.interim[p] = list
		}
	}
}

// presentFirst returns the next replicas of a partition with the new ones last, because Kafka takes the next one in
// sync if the first drops out. It returns nil if that is the planned order, or if no present replica can be first.
func (w *work) presentFirst(p *partition) []int32 {
	next, copies := w.moves[p], w.copies(p)
	if len(copies) == 0 {
		return nil
	}

	// With the planned leader or the present one first, the leader changes once instead of twice.
	present := placement.Added(copies, next)
	choices := slices.Concat([]int32{next[0], p.Leader}, present)
	i := slices.IndexFunc(choices, func(id int32) bool { return slices.Contains(present, id) && w.mayLead(p, id) })
	if i < 0 {
		return w.leavingFirst(p)
	}

	first := []int32{choices[i]}
	if list := slices.Concat(first, placement.Added(first, present), copies); !slices.Equal(list, next) {
		return list
	}
	return nil
}

// leavingFirst returns a list that keeps a leaving replica first, in place of a copy that the second step makes. That
// copy is not the planned leader, which leads right after the second step. It returns nil without such a replica and copy.
func (w *work) leavingFirst(p *partition) []int32 {
	next, copies := w.moves[p], w.copies(p)
	leaving := slices.DeleteFunc(placement.Added(next, p.target), func(id int32) bool { return w.whyNotFirst(p, id) != "" })
	if len(leaving) == 0 || len(copies) < 2 {
		return nil
	}
	if slices.Contains(leaving, p.Leader) {
		leaving = slices.Concat([]int32{p.Leader}, leaving)
	}

	listWith := func(kept, later int32) []int32 {
		return slices.Concat([]int32{kept}, placement.Added(copies, next), placement.Added([]int32{later}, copies))
	}

	// With a pair in one rack, the first step has the planned racks.
	candidates := placement.Added(next[:1], copies)
	for _, kept := range leaving {
		for _, later := range slices.Backward(candidates) {
			if w.racks[kept] != "" && w.racks[kept] == w.racks[later] {
				return listWith(kept, later)
			}
		}
	}

	last := candidates[len(candidates)-1]
	byRacks := func(a, b int32) int { return w.racks.Count(listWith(a, last)) - w.racks.Count(listWith(b, last)) }
	return listWith(slices.MaxFunc(leaving, byRacks), last)
}

// whyNotFirst returns a clause that says why an interim list cannot begin with a present replica, or "".
func (w *work) whyNotFirst(p *partition, id int32) string {
	switch {
	case !p.isHealthy(id):
		return w.health.Why(p.topic.Name, p.PartitionDescription, id)
	case w.isDemoted(id):
		return fmt.Sprintf("broker %d is demoted", id)
	case w.brokers[id].isCordoned: // Kafka rejects a list with such a broker, but does not know the attribute cordoned
		return fmt.Sprintf("broker %d is cordoned in Kafka", id)
	}
	return ""
}

// whyOneStep returns why the copy of a partition has no interim list.
func (w *work) whyOneStep(p *partition) string {
	if len(p.target) == 1 {
		return "there is only one replica"
	}

	var causes []string
	for _, id := range slices.Sorted(slices.Values(p.target)) {
		if cause := w.whyNotFirst(p, id); cause != "" && (len(w.copies(p)) > 1 || slices.Contains(w.moves[p], id)) {
			causes = append(causes, cause)
		}
	}
	return strings.Join(causes, " and ")
}

// submitted returns the list with which the move of a partition begins.
func (w *work) submitted(p *partition) []int32 {
	if list, isInterim := w.interim[p]; isInterim {
		return list
	}
	return w.next(p)
}

// judgedMoves returns the moves of a partition for the risk checks. With an interim list, both of its leaders count.
func (w *work) judgedMoves(p *partition) []risk.Move {
	moves := risk.MovesOf(p.Partition, p.Leader, p.target, w.moves[p], p.InSyncReplicas)
	list, isInterim := w.interim[p]
	for i, move := range moves {
		moves[i].FollowsFirst = isInterim
		if !isInterim && move.IsCopy && move.Leads {
			moves[i].WhyOneStep = w.whyOneStep(p)
		}
	}
	if !isInterim || list[0] == w.moves[p][0] {
		return moves
	}

	leaderFirst := slices.Concat([]int32{p.Leader}, p.target) // a first replica that does not lead yet counts too
	first := risk.MovesOf(p.Partition, p.Leader, leaderFirst, list, p.InSyncReplicas)
	return append(slices.DeleteFunc(first, func(m risk.Move) bool { return m.IsCopy }), moves...)
}

// secondJobs returns the jobs that give the partitions which have reached their interim list the planned one.
func (w *work) secondJobs(copied outcomes) (jobs []reassign.Job) {
	done := map[string][]int32{}
	for _, o := range copied {
		done[o.job.Topic] = o.Done
	}

	for _, t := range w.topics {
		job := reassign.Job{Topic: t.Name, TopicID: t.ID, Optional: map[int32]bool{}, KeepsCounts: true, Yields: true}
		for _, p := range t.partitions {
			if list, isInterim := w.interim[p]; isInterim && slices.Contains(done[t.Name], p.Partition) {
				job.Moves = append(job.Moves, reassign.Move{Partition: p.Partition, From: list, To: w.moves[p]})
				job.Optional[p.Partition] = w.isOptional(p)
			}
		}
		if len(job.Moves) > 0 {
			jobs = append(jobs, job)
		}
	}
	return jobs
}
