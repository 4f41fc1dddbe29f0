// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

const (
	planSummary      = "Balance of the cluster"
	shortfallSummary = "The balance falls short of its goal"
)

// conditions are the facts about the apply that a plan mentions.
type conditions struct {
	// throttle is the configured rate, 0 for none. limits has the rates that brokers will have.
	throttle          int64
	isThrottleUnknown bool
	limits            map[int32]throttle.Limits
	// limit says what limits the apply. It is empty if the plan has no change.
	limit string
	// isDenied: the principal may not move replicas.
	isDenied bool
	// isTriggered: write_rate_trigger has a new value.
	isTriggered bool
}

// load is a broker before and after the work. Its leaders are the real ones, not the first replicas of the lists.
type load struct {
	id            int32
	before, after placement.Load
	// isIncomplete: it has a replica of unknown size, which adds no bytes.
	isIncomplete bool
	// hasHidden: it has a replica of a hidden topic, and may be its leader.
	hasHidden bool
}

// leadersText returns the leaders before and after.
func (l *load) leadersText() string {
	if l.hasHidden {
		return fmt.Sprintf("%d+ -> %d+", l.before.Leaders, l.after.Leaders)
	}
	return fmt.Sprintf("%d -> %d", l.before.Leaders, l.after.Leaders)
}

// bytesText returns the bytes before and after.
func (l *load) bytesText() string {
	if l.isIncomplete {
		return fmt.Sprintf("%s+ -> %s+", display.Bytes(l.before.Bytes), display.Bytes(l.after.Bytes))
	}
	return display.Bytes(l.before.Bytes) + " -> " + display.Bytes(l.after.Bytes)
}

// loads returns the loads of all brokers, by ID.
func (w *work) loads() []*load {
	var loads []*load
	byID := map[int32]*load{}
	for _, b := range w.sortedBrokers() {
		byID[b.id] = &load{id: b.id}
		loads = append(loads, byID[b.id])
	}

	// The lists of a reassignment can name a broker that the description of the topic does not have yet.
	of := func(id int32) *load { return cmp.Or(byID[id], &load{}) }

	for p := range w.partitions {
		size, next := max(p.size, 0), w.next(p)
		of(p.Leader).before.Leaders++
		of(w.nextLeader(p)).after.Leaders++

		for _, id := range p.former {
			of(id).before.Replicas++
			of(id).before.Bytes += size
			of(id).isIncomplete = of(id).isIncomplete || p.size < 0
			of(id).hasHidden = of(id).hasHidden || p.topic.isHidden
		}
		for _, id := range next {
			of(id).after.Replicas++
			of(id).after.Bytes += size
		}
	}
	return loads
}

// summary returns the one warning of a plan. Its length depends on the brokers, not on the topics.
func (w *work) summary(c conditions) diag.Diagnostic {
	paragraphs := slices.Concat([]string{w.steps(c), w.table(w.loads())}, w.shortfalls, w.notes(c))
	if c.limit != "" {
		paragraphs = append(paragraphs, c.limit)
	}

	title := planSummary
	if len(w.shortfalls) > 0 {
		title = shortfallSummary
	}
	return diag.NewWarningDiagnostic(title, strings.Join(paragraphs, "\n\n"))
}

// steps says what the apply does, and how long it takes.
func (w *work) steps(c conditions) string {
	if !w.isPending() && !c.isTriggered {
		return "No replica moves, and no leader changes."
	}

	var moving, leaders int64
	hasThrottle := false
	for p := range w.partitions {
		if w.awaits(p) {
			moving++
		}
		if p.Leader != w.nextLeader(p) {
			leaders++
		}
		hasThrottle = hasThrottle || p.topic.hasLeftThrottle
	}

	sentences := []string{w.copiesText(moving)}
	if racks := w.preview.RacksText(); racks != "" {
		sentences = append(sentences, racks)
	}
	if n := len(w.cancellations); n > 0 {
		sentences = append(sentences, fmt.Sprintf("Apply cancels %s to a broker that is down and in brokers_to_empty.",
			display.Count(n, "reassignment")))
	}
	if moving > 0 {
		sentences = append(sentences, fmt.Sprintf("Apply waits for %s in progress.", display.Count(moving, "reassignment")))
	}
	if leaders > 0 {
		sentences = append(sentences, fmt.Sprintf("The leader of %s changes.", display.Count(leaders, "partition")))
	}
	if w.restoresLeaders() {
		sentences = append(sentences, "Apply restores leaders from before a demotion.")
	}
	if len(w.rates) > 0 || hasThrottle && w.removesThrottles() {
		sentences = append(sentences, "Apply removes the throttle of earlier reassignments, but rates that another tool has left can stay.")
	}
	if w.preview.Bytes+w.preview.BytesLeft > 0 {
		sentences = append(sentences, w.durationText(c))
	}
	if c.isTriggered {
		sentences = append(sentences, triggerText)
	}
	if c.isTriggered && (w.isUnwell || w.restore.waitReason != "") {
		sentences = append(sentences, "While a broker is not well, or leaders wait to return to it, the apply cannot do that, and still uses the value up.")
	}
	return strings.Join(sentences, " ")
}

func (w *work) copiesText(moving int64) string {
	switch {
	case w.preview.Replicas == 0 && moving > 0:
		return "Apply decides about further copies when the reassignments in progress have ended."
	case w.preview.Replicas == 0:
		return "No replica is copied."
	}
	return fmt.Sprintf("Apply copies %s in %s%s.",
		display.Bytes(w.bytesToCopy()), display.Count(w.preview.Replicas, "replica"), w.purposesText())
}

// durationText gives the time of the copies.
func (w *work) durationText(c conditions) string {
	switch {
	case c.isThrottleUnknown:
		return "The throttle is not known yet."
	case c.throttle == 0:
		return "The provider sets no throttle: brokers copy as fast as they can, unless another tool has set one."
	}

	text := fmt.Sprintf("With the throttle of %s/s, this takes at least %s.",
		display.Bytes(c.throttle), w.preview.Duration(c.throttle, c.limits))
	otherRate := w.preview.OtherRateText(c.throttle, c.limits)
	if otherRate != "" {
		text = fmt.Sprintf("The throttle is %s/s.", display.Bytes(c.throttle))
	}

	if others := slices.DeleteFunc(w.preview.Brokers(), func(id int32) bool { return !c.limits[id].Others }); len(others) > 0 {
		text += fmt.Sprintf(" On %s, an existing rate applies instead.", brokerList(others))
	}
	return strings.TrimSpace(text + " " + otherRate)
}

// table returns a line for each broker.
func (w *work) table(loads []*load) string {
	rows := []string{"broker\treplicas\tleaders\tbytes\t% full"}
	for _, l := range loads {
		rows = append(rows, fmt.Sprintf("%d\t%d -> %d\t%s\t%s\t%s", l.id, l.before.Replicas, l.after.Replicas,
			l.leadersText(), l.bytesText(), w.fullestText(l)))
	}
	return aligned(rows)
}

// aligned returns rows with tabs as a table. The lines begin with a space, so Terraform does not wrap them.
func aligned(rows []string) string {
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, row := range rows {
		fmt.Fprintln(columns, row+"\t")
	}

	_ = columns.Flush() // a strings.Builder does not fail
	return strings.TrimRight(text.String(), "\n")
}

// notes returns the facts that a reader of the table needs, and that are no shortfall.
func (w *work) notes(c conditions) (notes []string) {
	for _, overfill := range w.preview.Overfills {
		notes = append(notes, overfill.OverfillText()+" Free disk space, or add a broker.")
	}
	notes = append(notes, w.relievedDisks()...)

	var unknownSizes, foreign, followed int64
	for p := range w.partitions {
		if w.follows(p) {
			followed++
		} else if p.isMoving && !p.isOwn {
			foreign++
		}
		if p.size < 0 {
			unknownSizes++
		}
	}

	if unknownSizes > 0 {
		notes = append(notes, fmt.Sprintf("The bytes with a + leave out %s of unknown size.", display.Count(unknownSizes, "partition")))
	}
	if foreign > 0 {
		notes = append(notes, fmt.Sprintf("Another tool or resource seems to be moving %s. The table counts the new replicas. "+
			"The balance does not wait for them, and leaves their throttle.", display.Count(foreign, "partition")))
	}
	if followed > 0 {
		notes = append(notes, fmt.Sprintf("Another tool or resource seems to be moving %s of a broker to empty or demote. "+
			"Apply waits for them, and leaves their throttle. The table leaves out what the apply does with them afterwards.",
			display.Count(followed, "partition")))
	}
	notes = append(notes, w.harmsOfAStop()...)
	if absent := w.absentBrokers(); len(absent) > 0 {
		notes = append(notes, fmt.Sprintf("The configuration names %s, which the cluster shows neither as live nor with "+
			"replicas. Remove the ID of a broker that you have retired, and correct any other.", brokerList(absent)))
	}
	if c.isDenied {
		notes = append(notes, deniedText+" The apply needs it.")
	}
	return append(notes, w.unreadConfigs()...)
}

// absentBrokers returns the IDs of the goal that the cluster does not know.
func (w *work) absentBrokers() []int32 {
	named := slices.Concat(w.goal.toEmpty, w.goal.Cordoned, w.goal.Demoted)
	slices.Sort(named)

	return slices.DeleteFunc(slices.Compact(named), func(id int32) bool {
		return w.brokers[id] != nil || slices.ContainsFunc(w.snapshot.Brokers, func(b kafkaapi.Broker) bool { return b.ID == id })
	})
}

func (w *work) unreadConfigs() []string {
	var balanced, kept []string
	var first error
	for _, t := range w.topics {
		switch {
		case t.configsErr == nil:
		case t.isKept: // the balance never looks at its throttle
			kept = append(kept, t.Name)
		default:
			balanced = append(balanced, t.Name)
		}
		first = cmp.Or(first, t.configsErr)
	}
	if first == nil {
		return nil
	}

	var text string
	if len(balanced) > 0 {
		text = fmt.Sprintf("The provider did not check the throttles and min.insync.replicas of %s. ", display.TopicList(balanced))
	}
	if len(kept) > 0 {
		text += fmt.Sprintf("The provider did not check min.insync.replicas of %s. ", display.TopicList(kept))
	}
	return []string{text + explain(first)}
}
