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
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	reportSummary = "Write rates of the leaders"

	triggerText = "For a new write_rate_trigger, the apply evens out the write rates of the leaders, and no replica is copied " +
		"for that. A plan reads no rates, so it does not show these leaders."

	limitReason = "A limit of this apply does not allow the moves that they need. Apply until the plan is empty."
	diskReason  = "The disks have too little room for the copies that they need. Apply until the plan is empty, " +
		"because other leaders alone need no disk space."
	idleReason = "The logs show no traffic in the last 24 hours. Wait until producers have written records."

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
	const remedy = "Check the logs of the brokers."

	text := diagnostics.Explain(err, remedy)
	if errors.Is(err, context.DeadlineExceeded) {
		text = fmt.Sprintf("it did not end within %s. %s", ratesTimeout, remedy)
	}
	return fmt.Sprintf("A lookup has failed for %s: %s", subject, text)
}

func shortLogsReason(topics []string) string {
	return fmt.Sprintf("The logs of %s are too short to tell steady traffic from a burst, and for a burst the result would be less even. "+
		"After a burst, wait until the retention has deleted it. For steady traffic, wait until the logs cover six hours, "+
		"and raise a shorter retention for that.", display.TopicList(topics))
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

// report returns the warning of a successful apply with a new trigger. first and last are its readings, and elected are the
// partitions whose first replica has become their leader after the last one.
func (r rating) report(first, last *work, elected kafkaapi.TopicPartitions) diag.Diagnostic {
	if !r.isUsed {
		return diag.NewWarningDiagnostic(reportSummary, "The apply did not use the write rates. "+cmp.Or(r.whyPlain, limitReason)+
			"\n\nThen give write_rate_trigger a new value, because this one is used up.")
	}

	before, after, busiest := r.traffic.rates.ByBroker(first.snapshot.Topics), map[int32]float64{}, map[int32]*partition{}
	for p := range last.partitions {
		leader, rate := p.Leader, r.traffic.rates[p.id()]
		if slices.Contains(elected[p.topic.Name], p.Partition) {
			leader = p.target[0]
		}
		if after[leader] += rate; busiest[leader] == nil || rate > r.traffic.rates[busiest[leader].id()] {
			busiest[leader] = p
		}
	}

	rows := []string{"broker\tbefore\tafter"}
	for _, b := range last.sortedBrokers() {
		rows = append(rows, fmt.Sprintf("%d\t%s\t%s", b.id, rateText(before[b.id].AsLeader), rateText(after[b.id])))
	}

	paragraphs := []string{"Each broker leads these write rates. They are means of up to 24 hours.", aligned(rows)}
	paragraphs = slices.Concat(paragraphs, r.aboveShare(last, after, busiest), r.gaps())
	return diag.NewWarningDiagnostic(reportSummary, strings.Join(paragraphs, "\n\n"))
}

// aboveShare names the busiest partition of each broker that it keeps above its share. led and busiest are by broker.
func (r rating) aboveShare(w *work, led map[int32]float64, busiest map[int32]*partition) (texts []string) {
	const noise = 1.02 // measured rates are off by more than that

	shares, total := w.ledRates(nil).Shares, 0.0
	for id := range shares {
		total += led[id]
	}

	for _, id := range slices.Sorted(maps.Keys(shares)) {
		p, share := busiest[id], shares[id]*total
		if led[id] <= noise*share {
			continue
		}

		stays := fmt.Sprintf("Broker %d stays above its share of %s, and its busiest partition is %s. ", id, rateText(share), p)
		others := slices.DeleteFunc(slices.Clone(p.target), func(other int32) bool { return other == id || !w.mayLead(p, other) })
		switch rate := r.traffic.rates[p.id()]; {
		case rate > noise*share:
			texts = append(texts, stays+fmt.Sprintf("That alone gets %s, so spread its records over more partitions.", rateText(rate)))
		case p.topic.isKept:
			texts = append(texts, stays+"Its topic matches keep, so declare another leader in the assignment of that topic.")
		case w.isCordoned(p.target):
			texts = append(texts, stays+placement.ByCordon.String())
		case len(others) == 0:
			texts = append(texts, stays+"It needs a replica in sync on another broker that may lead.")
		case !slices.ContainsFunc(others, func(other int32) bool { return !w.mayLackRecords(p, other) }):
			texts = append(texts, stays+fmt.Sprintf("Its log is smaller on %s than on the leader, so records may be missing there. "+
				"Set a new write_rate_trigger in five minutes, because brokers delete old records at different times. "+
				`If the log stays smaller, follow the guide "Copy a follower again".`, brokerList(others)))
		}
	}
	return texts
}

// gaps names the rates that are missing, and the topics that rates have not changed.
func (r rating) gaps() (texts []string) {
	if r.traffic.failure != "" {
		texts = append(texts, "Some rates are missing. "+r.traffic.failure)
	}

	byReason := map[string][]string{}
	for _, topic := range slices.Sorted(maps.Keys(r.fixed)) {
		byReason[r.fixed[topic]] = append(byReason[r.fixed[topic]], topic)
	}
	for _, because := range slices.Sorted(maps.Keys(byReason)) {
		texts = append(texts, fixedText(byReason[because], because))
	}
	return texts
}

func rateText(bytesPerSecond float64) string { return display.Bytes(int64(bytesPerSecond)) + "/s" }
