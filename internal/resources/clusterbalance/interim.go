// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// findInterimLists gives each copy of a limited topic a list with the present replicas first. A new replica that leads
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
// sync if the first drops out. It returns nil if that is the planned order, or if no present replica may lead.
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
		return nil
	}

	first := []int32{choices[i]}
	if list := slices.Concat(first, placement.Added(first, present), copies); !slices.Equal(list, next) {
		return list
	}
	return nil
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
	if !isInterim {
		return moves
	}

	for i := range moves {
		moves[i].FollowsFirst = true
	}
	if list[0] == w.moves[p][0] {
		return moves
	}

	leaderFirst := slices.Concat([]int32{p.Leader}, p.target) // a first replica that does not lead yet counts too
	first := risk.MovesOf(p.Partition, p.Leader, leaderFirst, list, p.InSyncReplicas)
	return append(slices.DeleteFunc(first, func(m risk.Move) bool { return m.IsCopy }), moves...)
}

// orderJobs returns the jobs that give the finished copies with an interim list their planned order.
func (w *work) orderJobs(copied outcomes) (jobs []reassign.Job) {
	done := map[string][]int32{}
	for _, o := range copied {
		done[o.job.Topic] = o.Done
	}

	for _, t := range w.topics {
		job := reassign.Job{Topic: t.Name, TopicID: t.ID, KeepsCounts: true, Yields: true}
		for _, p := range t.partitions {
			if list, isInterim := w.interim[p]; isInterim && slices.Contains(done[t.Name], p.Partition) {
				job.Moves = append(job.Moves, reassign.Move{Partition: p.Partition, From: list, To: w.moves[p]})
			}
		}
		if len(job.Moves) > 0 {
			jobs = append(jobs, job)
		}
	}
	return jobs
}
