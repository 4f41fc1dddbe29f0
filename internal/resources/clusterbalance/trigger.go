// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// triggered is the round of a new write_rate_trigger, with the facts for its report.
type triggered struct {
	// last is the work of the latest reading.
	last *work
	// whyNot says why the round has not used the rates, and what to do.
	whyNot string

	// rates are nil unless they were read. paused counts the partitions that have their stored rate in it.
	rates  overview.Traffic
	paused int
	before ledRates

	// fixed says for each topic that the round leaves out why that is.
	fixed map[string]string
	// hasAllRecords says whether a replica begins no later than its leader. It has no entry if that is unknown, and
	// offsetsFailure then describes the first lookup that has failed.
	hasAllRecords  map[kafkaapi.Replica]bool
	offsetsFailure string
}

// trigger makes the last round of an apply: it measures the write rates, and reorders lists to even them out. last is the
// work that the other rounds have left. Until it writes, a failure only gives the report a reason.
func (a *applying) trigger(ctx context.Context, last *work) *triggered {
	t := &triggered{last: last, whyNot: last.reasonNotToMeasure()}
	if t.whyNot == "" {
		t.whyNot = a.measure(ctx, t)
	}
	if t.whyNot != "" || len(t.before.hotBrokers()) == 0 {
		return t
	}

	var rated *work
	if rated, t.whyNot = a.ratedOrder(ctx, t); t.whyNot != "" || len(rated.moves) == 0 || ctx.Err() != nil {
		return t
	}

	if hasBegun := a.submit(ctx, rated); hasBegun {
		a.demotion = demotion{} // a restore would undo the new order
	}
	if ctx.Err() != nil {
		return t
	}
	if w := a.decide(ctx); w != nil {
		a.elect(ctx, w)
		t.last = w
	}
	return t
}

// reasonNotToMeasure returns why the present leaders are not those that will stay, or "".
func (w *work) reasonNotToMeasure() string {
	switch {
	case w.isUnwell:
		return w.unwellReason()
	case w.restore.waitReason != "":
		return waitingText + " " + w.restore.waitReason
	case len(w.moves)+len(w.cancellations) > 0:
		return movesRemainReason
	}
	return ""
}

// measure gives the round its rates and a reading that is as new as they are, or returns why it cannot.
func (a *applying) measure(ctx context.Context, t *triggered) (whyNot string) {
	rates, failure := measureRates(ctx, a.kafka, t.last.wellBrokers())
	if failure != "" {
		return failure
	}

	w, problem := a.readWork(ctx)
	if problem != nil {
		return problem.Summary() + ". " + problem.Detail()
	}
	if t.last = w; w.isUnwell {
		return w.unwellReason()
	}

	if t.paused, failure = addPausedRates(ctx, a.kafka, w.snapshot.Topics, rates); failure != "" {
		return failure
	}
	t.rates, t.before = rates, w.ledRates(rates)
	return ""
}

// ratedOrder returns the work that gives the present lists an order with more even rates, or the reason against it.
func (a *applying) ratedOrder(ctx context.Context, t *triggered) (rated *work, whyNot string) {
	// Growth during the measurement may have given the last work moves, which are for the next plan.
	present := new(*t.last)
	present.moves, present.preview = nil, reassign.Preview{}

	a.run.ApplyFacts().AskSilentBrokers()
	t.hasAllRecords, t.offsetsFailure = compareFirstOffsets(ctx, a.kafka, present)
	t.fixed = a.fixedTopics(ctx, present)

	partitions := map[string][]*partition{}
	for _, topic := range present.topics {
		partitions[topic.Name] = topic.partitions
	}
	mayLead := func(topic string, i int, id int32) bool {
		return t.fixed[topic] == "" && t.hasAllRecords[partitions[topic][i].replicaOn(id)]
	}

	lists, err := placement.LeadersByRates(present.plannerTopics(present.next, t.rates), present.listedBrokers(), present.options, mayLead)
	if err != nil {
		return nil, impossible(err).Detail()
	}

	rated = new(*present)
	rated.moves = present.changesOf(lists)
	changed := rated.differingTopics(present)

	switch findings, err := a.run.ApplyFacts().ReplaceMoves(ctx, alternative(ctx, present, rated)); {
	case err != nil:
		return nil, explain(err)
	case len(findings) > 0:
		return nil, riskReason(changed, findings)
	}
	return rated.only(changed), ""
}

// compareFirstOffsets returns the values of triggered.hasAllRecords and offsetsFailure. A follower that has had a shorter
// retention is in sync, and no config shows it. As a leader, it would delete the records of the others.
func compareFirstOffsets(ctx context.Context, kafka Kafka, w *work) (hasAllRecords map[kafkaapi.Replica]bool, failure string) {
	var followers, leaders []kafkaapi.Replica
	leaderOf := map[kafkaapi.Replica]kafkaapi.Replica{}
	for p := range w.partitions {
		if candidates := w.candidates(p); len(candidates) > 0 && w.mayChange(p) {
			leaders = append(leaders, p.replicaOn(p.Leader))
			for _, id := range candidates {
				followers, leaderOf[p.replicaOn(id)] = append(followers, p.replicaOn(id)), p.replicaOn(p.Leader)
			}
		}
	}

	// The leaders come second. Records that all replicas delete in between then do not look lost.
	ofFollowers, followersFailure := readFirstOffsets(ctx, kafka, followers)
	ofLeaders, leadersFailure := readFirstOffsets(ctx, kafka, leaders)

	hasAllRecords = map[kafkaapi.Replica]bool{}
	for _, leader := range leaders {
		hasAllRecords[leader] = true
	}
	for follower, first := range ofFollowers {
		if leaderFirst, isKnown := ofLeaders[leaderOf[follower]]; isKnown {
			hasAllRecords[follower] = first <= leaderFirst
		}
	}
	return hasAllRecords, cmp.Or(followersFailure, leadersFailure)
}

// readFirstOffsets returns the offsets that it can read in time, and describes the first lookup that has failed.
func readFirstOffsets(ctx context.Context, kafka Kafka, replicas []kafkaapi.Replica) (first map[kafkaapi.Replica]int64, failure string) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	first, err := kafka.FirstOffsets(ctx, replicas)
	for _, r := range replicas {
		if _, isKnown := first[r]; !isKnown {
			return first, lookupReason(fmt.Sprintf("partition %s-%d on broker %d", r.Topic, r.Partition, r.Broker), err)
		}
	}
	return first, ""
}

// candidates returns the followers that could take over from the leader of a partition.
func (w *work) candidates(p *partition) []int32 {
	return slices.DeleteFunc(slices.Clone(p.target), func(id int32) bool { return p.Leader < 0 || id == p.Leader || !w.mayLead(p, id) })
}

// fixedTopics returns the reason for each topic in which another leader can do a harm that no check would find, or whose
// lock could keep the round waiting for hours.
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
		case len(t.Moving) > 0 || a.run.IsBeingWritten(runstate.AssignmentKey(t.Name)):
			fixed[t.Name] = fixedByMove
		case described.Err != nil || t.configsErr != nil:
			unread = cmp.Or(unread, fixedByConfigs(cmp.Or(described.Err, t.configsErr))) // one error stands for all
			fixed[t.Name] = unread
		case facts.IsLimited(ctx, described, well):
			fixed[t.Name] = fixedByTiers
		}
	}
	return fixed
}
