// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// ratesTimeout limits the reading of the rates, because lookups in tiered storage can be slow. Without copies, it also
// covers the checks of the rated work.
const ratesTimeout = 10 * time.Second

// rating says what the write rates have done in the rounds of an apply.
type rating struct {
	// isTriggered: write_rate_trigger has a new value.
	isTriggered bool
	// traffic is read once, before the first move.
	traffic *traffic
	// isUsed: a round has made the rated work. whyPlain is the reason of the first one that has not.
	isUsed   bool
	whyPlain string
	// fixed says for each topic that rates may not reorder why that is.
	fixed map[string]string
}

// isOwed reports whether the trigger still needs a round.
func (r rating) isOwed() bool { return r.isTriggered && !r.isUsed && r.whyPlain == "" }

// withRates returns the work of a round, whose plain work has passed its checks. Only copies and a trigger use rates. A
// trigger alone lets the apply first wait for its reassignments, because rates leave their topics alone.
func (a *applying) withRates(ctx context.Context, plain *work) *work {
	if plain.bytesToCopy() == 0 && (!a.rating.isOwed() || slices.ContainsFunc(slices.Collect(plain.partitions), plain.awaits)) {
		return plain
	}

	rated, whyNot := a.ratedWork(ctx, plain)
	a.rating.isUsed, a.rating.whyPlain = a.rating.isUsed || rated != nil, cmp.Or(a.rating.whyPlain, whyNot)
	return cmp.Or(rated, plain)
}

// ratedWork returns the work that also evens out the write rates, or the reason to keep the plain one. Neither an error
// nor the progress of the apply may depend on a rate. The checks of later writes count the work that it returns as made.
func (a *applying) ratedWork(ctx context.Context, plain *work) (rated *work, whyNot string) {
	switch {
	case plain.isUnwell:
		return nil, plain.unwellReason()
	case plain.goal.Scope != placement.Everything:
		return nil, limitReason
	case plain.options.Scope != placement.Everything:
		return nil, diskReason
	}

	limited, cancel := context.WithTimeout(ctx, ratesTimeout)
	defer cancel()
	if a.rating.traffic == nil {
		a.rating.traffic = readTraffic(limited, a.kafka, plain.snapshot.Topics)
	}

	// Copies need some choice, and the known rates are a better one than none. Other leaders need all rates.
	switch read, hasCopies := a.rating.traffic, plain.bytesToCopy() > 0; {
	case read.failure != "" && (read.isIdle || !hasCopies):
		return nil, read.failure
	case read.isIdle:
		return nil, idleReason
	case hasCopies:
		rated, whyNot = a.ratedCopies(plain)
	default:
		ctx = limited
		rated, whyNot = a.ratedOrder(ctx, plain)
	}

	if whyNot == "" {
		whyNot = a.replaceMoves(ctx, plain, rated)
	}
	if whyNot != "" {
		return nil, whyNot
	}
	return rated, ""
}

// ratedCopies plans again with the rates. Its copies must fit on the disks, and into the bytes that the apply has left.
func (a *applying) ratedCopies(plain *work) (rated *work, whyNot string) {
	g := plain.goal
	g.traffic = a.rating.traffic.rates

	rated, err := decide(plain.cluster, g, plain.rates)
	switch {
	case err != nil:
		return nil, impossible(err).Detail()
	case rated.hasDropped || a.run.CheckDisks(rated.diskCopies()).HasError():
		return nil, diskReason
	case rated.bytesToCopy() == 0 || rated.bytesToCopy() > min(a.goal.MaxBytes, a.bound.mostBytes())-a.copied:
		return nil, limitReason
	}
	return rated, ""
}

// ratedOrder gives the lists of the plain work another order. That must also be no less even if the traffic of short logs
// is a burst.
func (a *applying) ratedOrder(ctx context.Context, plain *work) (rated *work, whyNot string) {
	fixed, read := a.fixedTopics(ctx, plain), a.rating.traffic
	if err := ctx.Err(); err != nil {
		return nil, lookupReason("the configs of the topics", err)
	}
	a.rating.fixed = fixed

	partitions := map[string][]*partition{}
	for _, t := range plain.topics {
		partitions[t.Name] = t.partitions
	}
	mayLead := func(topic string, i int, id int32) bool {
		return fixed[topic] == "" && !plain.mayLackRecords(partitions[topic][i], id)
	}

	lists, err := placement.LeadersByRates(plain.plannerTopics(plain.next, read.rates), plain.listedBrokers(), plain.options, mayLead)
	if err != nil {
		return nil, impossible(err).Detail()
	}

	rated = new(*plain)
	rated.moves = plain.changesOf(lists)
	if rated.ledRates(read.damped).Unevenness > plain.ledRates(read.damped).Unevenness {
		return nil, shortLogsReason(read.shortLogs())
	}
	return rated, ""
}

// mayLackRecords reports whether a broker's replica is clearly smaller than that of the leader. A follower that has had a
// shorter retention is in sync, and no config shows it. As a leader, it would delete the records of the others.
func (c *cluster) mayLackRecords(p *partition, id int32) bool {
	const least = 0.95 // brokers report their sizes at different moments

	return float64(c.brokers[id].sizeOf(p.topic.Name, p.Partition)) < least*float64(c.brokers[p.Leader].sizeOf(p.topic.Name, p.Partition))
}

// fixedTopics returns the reason for each topic in which another leader can do a harm that no check would find.
func (a *applying) fixedTopics(ctx context.Context, w *work) map[string]string {
	topics := slices.DeleteFunc(slices.Clone(w.topics), func(t *topic) bool { return t.isKept || t.isHidden })
	entities := make([]kafkaapi.Entity, len(topics))
	for i, t := range topics {
		entities[i] = kafkaapi.Topic(t.Name)
	}

	fixed, facts := map[string]string{}, a.run.ApplyFacts().Separate()
	options := kafkaapi.DescribeConfigsOptions{Synonyms: true, Keys: risk.TieredLimitKeys()}
	well, unread := w.wellBrokers(), ""
	for i, described := range a.kafka.DescribeConfigs(ctx, entities, options) {
		switch t := topics[i]; {
		case len(t.Moving) > 0:
			fixed[t.Name] = fixedByMove
		case described.Err != nil || t.configsErr != nil:
			unread = cmp.Or(unread, fixedByConfigs(cmp.Or(described.Err, t.configsErr))) // one error stands for all
			fixed[t.Name] = unread
		case facts.HasTieredLimit(ctx, described, well):
			fixed[t.Name] = fixedByTiers
		}
	}
	return fixed
}

// replaceMoves checks the rated work in the topics in which it differs from the plain one, and returns the reason
// against it. If there is none, the checks of later writes count its moves instead.
func (a *applying) replaceMoves(ctx context.Context, plain, rated *work) (whyNot string) {
	topics := rated.differingTopics(plain)
	for _, t := range topics {
		if t.configsErr != nil {
			return fixedText([]string{t.Name}, fixedByConfigs(t.configsErr))
		}
	}

	other := riskcheck.Alternative{AllowsNotes: plain.bytesToCopy() > 0}
	other.Former, other.Moves = plain.only(topics).movedPartitions(ctx), rated.only(topics).movedPartitions(ctx)
	other.Changes = rated.only(topics).risks(ctx, other.Moves)

	switch findings, err := a.run.ApplyFacts().ReplaceMoves(ctx, other); {
	case err != nil:
		return lookupReason("the risk checks", err)
	case len(findings) > 0:
		return riskReason(topics, findings)
	}
	return ""
}

// differingTopics returns the topics that get other lists than with other work for the same reading.
func (w *work) differingTopics(other *work) []*topic {
	differs := func(p *partition) bool { return !slices.Equal(w.next(p), other.next(p)) }
	return slices.DeleteFunc(slices.Clone(w.topics), func(t *topic) bool { return !slices.ContainsFunc(t.partitions, differs) })
}

// only returns the work of some topics, for the risk checks.
func (w *work) only(topics []*topic) *work {
	c := *w.cluster
	c.topics = topics
	return &work{cluster: &c, moves: w.moves}
}

// ledRates judges the leaders after the work. The planner has accepted the same brokers and options, so there is no error.
func (w *work) ledRates(rates overview.Traffic) placement.LedRates {
	led, _ := placement.LedRatesOf(w.plannerTopics(w.next, rates), w.listedBrokers(), w.options)
	return led
}
