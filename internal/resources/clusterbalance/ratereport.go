// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	reportSummary = "Write rates of the leaders"

	triggerText = "For a new write_rate_trigger, the apply evens out the write rates of the leaders, and no replica is copied " +
		"for that. The apply ends by measuring them for 30 seconds, so the plan does not show these leaders."

	movesRemainReason = "Moves remain for a later plan. Apply until the plan is empty."
	brokerLogsRemedy  = "Check the logs of the brokers."

	fixedByMove  = "a reassignment is in progress. Wait until it has ended."
	fixedByTiers = "a new leader can delete records of a tiered topic with a retention.bytes. " +
		"To choose these leaders yourself, add the topic to keep, and declare its assignment."
)

func fixedByConfigs(err error) string { return "the provider cannot read the configs. " + explain(err) }

func fixedText(topics []string, because string) string {
	return fmt.Sprintf("Write rates do not change %s, because %s", display.TopicList(topics), because)
}

func (w *work) unwellReason() string {
	id := w.unwell(w.goal)[0]
	return fmt.Sprintf("Broker %d %s. Bring it back, or add it to brokers_to_empty if it is gone for good.", id, w.brokers[id].trouble)
}

// lookupReason returns the reason for a failed lookup. subject completes "A lookup has failed for".
func lookupReason(subject string, err error) string {
	text := diagnostics.Explain(err, brokerLogsRemedy)
	if errors.Is(err, context.DeadlineExceeded) {
		text = fmt.Sprintf("it did not end within %s. %s", lookupTimeout, brokerLogsRemedy)
	}
	return fmt.Sprintf("A lookup has failed for %s: %s", subject, text)
}

func measuringReason(subject string, err error) string {
	return fmt.Sprintf("The measurement has failed for %s: %s", subject, diagnostics.Explain(err, brokerLogsRemedy))
}

// riskReason names the changed topics that have a finding, and quotes the first one. It has no line "Risk:", because the
// apply has not taken the risk.
func riskReason(changed []*topic, findings []risk.Finding) string {
	var names []string
	for _, t := range changed {
		if slices.ContainsFunc(findings, func(f risk.Finding) bool { return f.Object == t.Name }) {
			names = append(names, t.Name)
		}
	}

	subject := "a topic" // some findings name it only in their text
	if len(names) > 0 {
		subject = display.TopicList(names)
	}
	return fmt.Sprintf("The moves that they need could harm %s. A check of these moves says:\n\n%s\n%s\n\n"+
		"To even out the other topics, add each such topic to keep. It then takes no part in a demotion either.",
		subject, findings[0].Summary, findings[0].Detail)
}

// report returns the warning of a successful apply with a new trigger.
func (t *triggered) report() diag.Diagnostic {
	var paragraphs []string
	if t.rates != nil {
		paragraphs = slices.Concat(t.brokersTexts(), t.gaps())
	}
	if t.whyNot != "" {
		paragraphs = append(paragraphs, "The apply did not use the write rates. "+t.whyNot,
			"Then give write_rate_trigger a new value, because this one is used up.")
	}
	return diag.NewWarningDiagnostic(reportSummary, strings.Join(paragraphs, "\n\n"))
}

// brokersTexts returns the table of the brokers, and a paragraph for each one that stays hot.
func (t *triggered) brokersTexts() []string {
	introduction := "Each broker leads these write rates, measured for 30 seconds."
	if t.paused > 0 {
		introduction += fmt.Sprintf(" For %s without growth in that time, the table has the stored rate, averaged over at least six hours.",
			display.Count(t.paused, "partition"))
	}

	after, rows := t.last.ledRates(t.rates), []string{"broker\tbefore\tafter"}
	for _, b := range t.last.sortedBrokers() {
		rows = append(rows, fmt.Sprintf("%d\t%s\t%s", b.id, rateText(t.before.led[b.id]), rateText(after.led[b.id])))
	}

	texts := []string{introduction, aligned(rows)}
	if len(t.before.hotBrokers()) == 0 {
		return append(texts, "No broker is over 10 % above its share, so the trigger has changed nothing.")
	}
	for _, id := range after.hotBrokers() {
		texts = append(texts, fmt.Sprintf("Broker %d stays above its share of %s. %s", id, rateText(after.shares[id]), t.whyHot(id, after)))
	}
	return texts
}

// whyHot says what keeps a broker above its share, and what to do.
func (t *triggered) whyHot(id int32, after ledRates) string {
	if t.whyNot != "" {
		return "The reason follows below."
	}

	busy := t.busyPartitions(id)
	busiest := fmt.Sprintf("Its busiest partition is %s. ", busy[0])

	var reasons []string
	if rate := t.rates[busy[0].id()]; rate > after.shares[id] {
		reasons = append(reasons, busiest+fmt.Sprintf("That alone gets %s, so spread its records over more partitions.", rateText(rate)))
	}
	for _, p := range busy {
		if why := t.whyLeftOut(p, after); why != "" {
			reasons = append(reasons, fmt.Sprintf("It keeps the busy partition %s. %s", p, why))
			break
		}
	}

	return cmp.Or(strings.Join(reasons, " "), busiest+"The balance keeps the counts of leaders even, and has found no better "+
		"exchange within them. To relieve the broker, spread the records of that partition over more partitions.")
}

// busyPartitions returns the busiest partition that a hot broker leads, and then its others that are above the mean of
// the cluster. Only those are worth an exchange.
func (t *triggered) busyPartitions(id int32) (busy []*partition) {
	total := 0.0
	for _, rate := range t.rates {
		total += rate
	}
	mean := total / float64(len(t.rates))

	for p := range t.last.partitions {
		if p.Leader == id {
			busy = append(busy, p)
		}
	}
	slices.SortStableFunc(busy, func(a, b *partition) int { return cmp.Compare(t.rates[b.id()], t.rates[a.id()]) })
	return slices.Concat(busy[:1], slices.DeleteFunc(busy[1:], func(p *partition) bool { return t.rates[p.id()] <= mean }))
}

// whyLeftOut returns why no broker below its share could take over a partition, or "" if one could.
func (t *triggered) whyLeftOut(p *partition, after ledRates) string {
	others := slices.DeleteFunc(t.last.candidates(p), func(id int32) bool { return after.led[id] >= after.shares[id] })
	beginLater := slices.DeleteFunc(slices.Clone(others), func(id int32) bool {
		hasAll, isKnown := t.hasAllRecords[p.replicaOn(id)]
		return hasAll || !isKnown
	})

	switch {
	case p.topic.isKept:
		return "Its topic matches keep, so declare another leader in the assignment of that topic."
	case t.fixed[p.topic.Name] != "":
		return fixedText([]string{p.topic.Name}, t.fixed[p.topic.Name])
	case t.last.isCordoned(p.target):
		return placement.ByCordon.String()
	case p.Leader != p.target[0] && t.last.mayLead(p, p.target[0]):
		return fmt.Sprintf("Kafka has not elected its first replica, broker %d.", p.target[0])
	case len(others) == 0:
		return "It needs a replica in sync on a broker that may lead and is below its share."
	case slices.ContainsFunc(others, func(id int32) bool { return t.hasAllRecords[p.replicaOn(id)] }):
		return ""
	case len(beginLater) > 0:
		return fmt.Sprintf("Its first offset is later on %s than on the leader, so records may be missing there. "+
			"Give write_rate_trigger a new value in two minutes, because brokers delete old records at different times. "+
			"Even a healthy follower can stay later for hours. "+
			`Follow the guide "Copy a follower again" only for a broker that has had a shorter retention.`, brokerList(beginLater))
	}
	return fmt.Sprintf("The provider could not compare its first offset on %s with that of the leader.", brokerList(others))
}

// gaps names the first offsets that are missing, and the topics that the round has left out.
func (t *triggered) gaps() (texts []string) {
	if t.offsetsFailure != "" {
		texts = append(texts, "Some first offsets are unknown, so the trigger has not elected those followers. "+t.offsetsFailure+
			" Then give write_rate_trigger a new value.")
	}

	byReason := map[string][]string{}
	for _, topic := range slices.Sorted(maps.Keys(t.fixed)) {
		byReason[t.fixed[topic]] = append(byReason[t.fixed[topic]], topic)
	}
	for _, because := range slices.Sorted(maps.Keys(byReason)) {
		texts = append(texts, fixedText(byReason[because], because))
	}
	return texts
}

func rateText(bytesPerSecond float64) string { return display.Bytes(int64(bytesPerSecond)) + "/s" }
