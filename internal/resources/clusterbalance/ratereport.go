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
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const (
	reportSummary = "Write rates of the leaders"

	triggerText = "For a new write_rate_trigger, the apply evens out the write rates of the leaders, and no replica is copied " +
		"for that. A plan reads no rates, so it does not show these leaders."

	limitReason = "A limit of this apply or the free disk space has left no room for them. " +
		"Apply until the plan is empty, and free disk space if the plan asks for it."
	idleReason = "The logs show no traffic in the last 24 hours. Wait until producers have written records."

	fixedByMove  = "a reassignment is in progress. Wait until it has ended."
	fixedByTiers = "a new leader can delete records of a tiered topic with a retention.bytes. " +
		`To choose these leaders yourself, follow the guide "Tiered storage".`
)

func fixedByConfigs(err error) string { return "the provider cannot read the configs. " + explain(err) }

func fixedText(topics []string, because string) string {
	return fmt.Sprintf("Write rates do not change %s, because %s", display.TopicList(topics), because)
}

func (w *work) unwellReason() string {
	id := w.unwell(w.goal)[0]
	return fmt.Sprintf("Broker %d %s. Bring it back, or add it to brokers_to_empty if it is gone for good.", id, w.brokers[id].trouble)
}

func lookupReason(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprintf("A lookup has failed, because the brokers did not answer all requests within %s. "+
			"Check the logs of the brokers for one that is slow or hangs.", ratesTimeout)
	}
	return "A lookup has failed: " + diagnostics.Explain(err, "Check the logs of the brokers.")
}

func shortLogsReason(topics []string) string {
	return fmt.Sprintf("The logs of %s are too short to tell steady traffic from a burst, and for a burst the result would be less even. "+
		"Wait until they cover six hours, or until the retention has deleted the burst.", display.TopicList(topics))
}

// riskReason quotes the first finding. It has no line "Risk:", because the apply has not taken the risk.
func riskReason(findings []risk.Finding) string {
	return fmt.Sprintf("The changes for them would have had %s. This is the first one:\n\n%s\n%s\n\n"+
		"Remove its cause, or add the topic to keep.", display.Count(len(findings), "risk"), findings[0].Summary, findings[0].Detail)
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
	paragraphs = slices.Concat(paragraphs, r.dominant(last, after, busiest), r.gaps())
	return diag.NewWarningDiagnostic(reportSummary, strings.Join(paragraphs, "\n\n"))
}

// dominant names each partition that alone is above the share of its leader. led and busiest are by broker.
func (r rating) dominant(w *work, led map[int32]float64, busiest map[int32]*partition) (texts []string) {
	const noise = 1.02 // measured rates are off by more than that

	shares, total := w.ledRates(nil).Shares, 0.0
	for id := range shares {
		total += led[id]
	}

	for _, id := range slices.Sorted(maps.Keys(shares)) {
		if p, share := busiest[id], shares[id]*total; p != nil && r.traffic.rates[p.id()] > noise*share {
			texts = append(texts, fmt.Sprintf("Partition %s alone gets %s, and the share of broker %d is %s. "+
				"To relieve the broker, spread these records over more partitions.", p, rateText(r.traffic.rates[p.id()]), id, rateText(share)))
		}
	}
	return texts
}

// gaps names the rates that are missing, and the topics that rates have not changed.
func (r rating) gaps() (texts []string) {
	if r.traffic.err != nil {
		texts = append(texts, "Some rates are missing. "+lookupReason(r.traffic.err))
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
