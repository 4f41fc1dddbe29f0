// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// withRates returns the work of a round, whose plain work has passed its checks. If that copies data, the result also
// evens out the stored write rates. Neither an error nor the progress of the apply may depend on a rate, so any obstacle
// keeps the plain work. The checks of later writes count the work that it returns as made.
func (a *applying) withRates(ctx context.Context, plain *work) *work {
	if plain.bytesToCopy() == 0 || plain.options.Scope != placement.Everything {
		return plain
	}

	// Copies need some choice, and the known rates are a better one than none.
	if a.storedRates == nil {
		a.storedRates, _ = readStoredRates(ctx, a.kafka, plain.snapshot.Topics, history.Rates)
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(a.storedRates)), func(rate float64) bool { return rate > 0 }) {
		return plain
	}

	g := plain.goal
	g.traffic = a.storedRates
	rated, err := decide(plain.cluster, g, plain.rates)
	if err != nil || !a.mayCopy(rated) {
		return plain
	}

	if slices.ContainsFunc(rated.differingTopics(plain), func(t *topic) bool { return t.configsErr != nil }) {
		return plain
	}

	rated.findInterimLists(ctx, a.run.ApplyFacts().Recent())
	if findings, err := a.run.ApplyFacts().ReplaceMoves(ctx, alternative(ctx, plain, rated)); err != nil || len(findings) > 0 {
		return plain
	}
	return rated
}

// mayCopy reports whether the rated work has copies that all fit on the disks, and into the bytes that the apply has left.
func (a *applying) mayCopy(rated *work) bool {
	if rated.hasDropped || a.run.CheckDisks(rated.diskCopies()).HasError() {
		return false
	}
	return rated.bytesToCopy() > 0 && rated.bytesToCopy() <= min(a.goal.MaxBytes, a.bound.mostBytes())-a.copied
}

// alternative returns the rated work for the risk checks, in the topics in which it differs from the plain one. If they
// find nothing against it, the checks of later writes count its moves instead. Only copies may have notes.
func alternative(ctx context.Context, plain, rated *work) riskcheck.Alternative {
	topics := rated.differingTopics(plain)

	other := riskcheck.Alternative{AllowsNotes: plain.bytesToCopy() > 0}
	other.Former, other.Moves = plain.only(topics).movedPartitions(ctx), rated.only(topics).movedPartitions(ctx)
	other.Changes = rated.only(topics).risks(ctx, other.Moves)
	return other
}

// differingTopics returns the topics that get other lists than with other work for the same reading.
func (w *work) differingTopics(other *work) []*topic {
	differs := func(p *partition) bool { return !slices.Equal(w.next(p), other.next(p)) }
	return slices.DeleteFunc(slices.Clone(w.topics), func(t *topic) bool { return !slices.ContainsFunc(t.partitions, differs) })
}

// only returns the moves of some topics, for the risk checks and the executor.
func (w *work) only(topics []*topic) *work {
	c := *w.cluster
	c.topics = topics
	return &work{cluster: &c, moves: w.moves, interim: w.interim}
}
