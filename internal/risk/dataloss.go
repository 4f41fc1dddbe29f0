// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Loss is a planned change that may let Kafka delete records of one topic. Its methods say which facts it needs,
// and judge them.
type Loss struct {
	Topic string
	// State is needed if NeedsState says so.
	State State
	// InApply says that the check precedes a write of an apply.
	InApply bool

	causes []cause
	// deletesTopic says that the only cause is the deletion of the topic.
	deletesTopic bool
	// isTiered says that the topic is known to use tiered storage.
	isTiered bool
	// whyUnknown has the reason and the remedy if a cause has the value Unknown.
	whyUnknown string
	wayOut     wayOut
}

// cause is an effect on the replicas of some brokers, or on all if there are none.
type cause struct {
	Effect
	brokers []int32
	// others names the other edits of the plan that the effect needs. requests also tells those of one level apart.
	others, requests string
	// partitions are those that move to the one broker, if the cause is a move. Otherwise it leaves out arrivals.
	partitions []int32
	arrivals   Arrivals
	// resetOf is the object whose reset shortens the retention, if one does. See resetBehind.
	resetOf Configured
	kept    []keptValue
}

// isLike reports whether one sentence can stand for both causes.
func (c cause) isLike(other cause) bool {
	return c.repeats(other.Effect) && c.others == other.others && c.resetOf == other.resetOf
}

// LossByDeletion returns the loss of a whole topic. reason says in full sentences why the plan deletes it.
func LossByDeletion(topic, reason string) Loss {
	effect := Effect{Reason: reason, reach: reach{by: everyRecord}}
	return Loss{Topic: topic, causes: []cause{{Effect: effect}}, deletesTopic: true}
}

// NeedsRecords reports whether the findings depend on any fact.
func (l Loss) NeedsRecords() bool { return l.countsRecords() || l.has(byElection) || l.State.Of != "" }

// Partitions returns the only partitions whose facts the findings need, or none if they need all.
func (l Loss) Partitions() (ids []int32) {
	for _, c := range l.causes {
		ids = union(ids, c.partitions)
	}
	return ids
}

// NeedsSizes reports whether the sizes of partitions decide which records Kafka deletes.
func (l Loss) NeedsSizes() bool { return l.has(bySize) }

// IsTiered reports whether the topic is known to use tiered storage.
func (l Loss) IsTiered() bool { return l.isTiered }

// MayBeTiered reports whether the findings need Partition.Local. A deletion reads no configs.
func (l Loss) MayBeTiered() bool { return l.isTiered || l.deletesTopic }

// At returns the loss with only the causes that concern a partition.
func (l Loss) At(p Partition) Loss {
	l.causes = slices.DeleteFunc(slices.Clone(l.causes), func(c cause) bool { return !c.concerns(p) })
	return l
}

// MaxAge returns the age in milliseconds up to which all records stay, and false if no cause depends on age.
func (l Loss) MaxAge() (ms int64, ok bool) {
	return l.lowestAge(func(cause) bool { return true })
}

// lookAhead is how long a group without members is taken to stay stopped.
const lookAhead = time.Hour

// MaxAgeSoon returns the age in milliseconds of the records that reach a shorter retention in lookAhead. It is not
// positive if all do, and ok is false if the retention does not get shorter.
func (l Loss) MaxAgeSoon() (ms int64, ok bool) {
	ms, ok = l.lowestAge(cause.isRetention)
	return ms - lookAhead.Milliseconds(), ok
}

func (l Loss) lowestAge(counts func(cause) bool) (ms int64, ok bool) {
	for _, c := range l.causes {
		if c.reach.by == byAge && counts(c) && (!ok || c.reach.limit < ms) {
			ms, ok = c.reach.limit, true
		}
	}
	return ms, ok
}

// Deletes reports whether Kafka may delete any of the records now.
func (l Loss) Deletes(records Records) bool { return records.only(l.firstKept).Count() > 0 }

// DeletesSoon reports whether Kafka may delete any of the records now or within lookAhead. Only then do the findings
// need groups.
func (l Loss) DeletesSoon(records Records) bool { return records.only(l.firstKeptSoon).Count() > 0 }

func (l Loss) countsRecords() bool {
	return l.has(everyRecord) || l.has(byAge) || l.has(bySize) || l.has(byTier)
}

func (l Loss) has(by criterion) bool {
	return slices.ContainsFunc(l.causes, func(c cause) bool { return c.reach.by == by })
}

func (l Loss) hasUnknown() bool {
	return slices.ContainsFunc(l.causes, func(c cause) bool { return c.hasUnknown })
}

// firstKept returns the offset from which Kafka keeps all records of a partition.
func (l Loss) firstKept(p Partition) int64 {
	kept := p.Start
	for _, c := range l.causes {
		kept = max(kept, c.firstKept(p))
	}
	return kept
}

// firstKeptSoon is firstKept after lookAhead.
func (l Loss) firstKeptSoon(p Partition) int64 {
	kept := l.firstKept(p)

	p.Kept = p.KeptSoon
	for _, c := range l.causes {
		if c.isRetention() {
			kept = max(kept, c.firstKept(p))
		}
	}
	return kept
}

// firstKeptByRetention is firstKept for a shorter retention alone.
func (l Loss) firstKeptByRetention(p Partition) int64 {
	l.causes = slices.DeleteFunc(slices.Clone(l.causes), func(c cause) bool { return !c.isRetention() })
	return l.firstKept(p)
}

func (c cause) isRetention() bool { return c.reach.by == byAge && !c.reach.some }

// concerns reports whether a partition may have a replica on a broker of the cause.
func (c cause) concerns(p Partition) bool {
	if len(c.partitions) > 0 {
		return slices.Contains(c.partitions, p.ID)
	}

	isConcerned := func(broker int32) bool {
		return (len(c.brokers) == 0 || slices.Contains(c.brokers, broker)) && !c.arrivals.hasCopied(p.ID, broker)
	}
	return len(p.Replicas) == 0 || slices.ContainsFunc(p.Replicas, isConcerned)
}

func (c cause) firstKept(p Partition) int64 {
	switch by := c.reach.by; {
	case !c.concerns(p):
		return p.Start
	case by == byAge && p.Kept >= 0:
		return p.Kept
	case by == byTier && p.Local >= 0:
		return p.Local
	case by == bySize:
		return c.reach.firstWithinSize(p)
	case by == byAge, by == byTier, by == everyRecord:
		return p.End
	default:
		return p.Start
	}
}

// firstWithinSize returns the offset from which the records of a partition fit into the limit, if they are equally
// large. Kafka never deletes more bytes, because it keeps a segment if the log would be below the limit without it.
func (r reach) firstWithinSize(p Partition) int64 {
	count, size := float64(p.End-p.Start), float64(p.Bytes)
	if p.Bytes < 0 && r.batchBytes <= 0 {
		return p.End
	}
	if p.Bytes < 0 {
		size = count * float64(r.batchBytes)
	}

	if size <= float64(r.limit) {
		return p.Start
	}
	return p.Start + int64(math.Ceil(count*(size-float64(r.limit))/size))
}

// Findings judges the loss.
func (l Loss) Findings(records Records) []Finding {
	if len(l.causes) == 0 {
		return nil
	}

	findings := l.recordFindings(records)
	if l.deletesTopic && records.Internal {
		findings = slices.DeleteFunc(findings, Finding.IsNote)
		findings = append(findings, Harm(Outage, l.Topic, fmt.Sprintf("Internal topic %q will be deleted", l.Topic),
			"Kafka keeps the offsets of groups or the state of transactions in this internal topic, and all clients lose them. "+
				"To keep the topic, run terraform state rm ADDRESS for only this instance."))
	}
	return findings
}

func (l Loss) recordFindings(records Records) []Finding {
	isOffline := slices.ContainsFunc(records.Partitions, func(p Partition) bool { return p.Offline })

	switch {
	case isOffline && l.has(byElection):
		detail := l.causesBefore() + "A partition has no leader now, so its records cannot be counted."
		return []Finding{l.harm(UnreadDataLoss, "will", detail)}
	case records.NotRead.IsSet():
		return []Finding{l.notChecked(UnreadDataLoss, records.NotRead)}
	case !l.Deletes(records) && l.deletesTopic:
		return []Finding{Note("Topic without records will be deleted",
			fmt.Sprintf("All records of topic %q will be deleted, but it has none now. %s "+
				"Stop its producers and consumers before you apply. New records would be lost, and a client can create the topic again.",
				l.Topic, l.Causes()))}
	}

	findings := l.counted(records)
	if l.hasUnknown() && len(findings) > 0 && !findings[0].IsNote() {
		findings[0] = l.notChecked(findings[0].Risk, Reason{Text: l.whyUnknown})
	}
	switch whyUnseen, isUnseen := l.mayExceedUnseen(records); {
	case len(findings) > 0 && !findings[0].IsNote(): // a risk keeps its finding
		if isUnseen {
			findings = append(findings, l.notChecked(UnreadDataLoss, whyUnseen))
		}
	case isUnseen:
		findings = append(l.withResets(records, nil), l.notChecked(UnreadDataLoss, whyUnseen))
	default:
		findings = l.withResets(records, findings)
	}
	if !records.GroupsNotRead.IsSet() {
		return findings
	}

	reason := records.GroupsNotRead
	if len(l.Partitions()) > 0 { // the plan of a move shows no config
		reason = reason.With(l.Causes() + l.wayOut.line())
	}
	question := fmt.Sprintf("whether all consumer groups have read the records that topic %q loses", l.Topic)
	return append(findings, NotChecked(UnreadDataLoss, l.Topic, question, reason))
}

// whyUnknown returns Loss.whyUnknown.
func (c Inheritance) whyUnknown() string {
	hasUnknown := func(values Values) bool {
		for key, value := range values {
			if value == Unknown && Concerns(DataLoss, []string{key}) {
				return true
			}
		}
		return false
	}

	for _, id := range c.Down {
		if hasUnknown(c.Brokers[id][BrokerLevel]) {
			return fmt.Sprintf("broker %d does not answer. To read the value that the topic inherits there, "+
				"the broker must be running. Start it, or declare the config instead of resetting it.", id)
		}
	}
	if hasUnknown(c.Planned.Set) || slices.ContainsFunc(c.Others, func(e Edit) bool { return hasUnknown(e.Set) }) {
		return "a new value is unknown. Declare one that is known at plan."
	}
	if c.DeniesBrokers {
		return "an inherited value is unknown. To read it, the principal needs DESCRIBE_CONFIGS on Cluster. " +
			"Grant that, or declare the config instead of resetting it."
	}
	return "an inherited value is unknown, because the brokers do not show it. Declare the config instead of resetting it."
}

// counted returns one risk with the numbers of lost and unread records, or else the notes.
func (l Loss) counted(records Records) []Finding {
	lost, lags := records.only(l.firstKept), l.lags(records)

	verb := "will"
	isPartial := func(c cause) bool {
		isGuess := c.reach.by == byTier && slices.ContainsFunc(lost.Partitions, func(p Partition) bool { return p.Local < 0 })
		return (c.reach.some || isGuess) && records.only(c.firstKept).Count() > 0
	}
	if slices.ContainsFunc(l.causes, isPartial) {
		verb = "may"
	}
	estimate := l.lineOfEstimate(records)
	text := fmt.Sprintf("%sKafka deletes %s.%s", l.causesBefore(), lost.amount(), linesOfLags(lags)+estimate)

	if isUnread(lags) {
		if !slices.ContainsFunc(lags, lag.isCertain) {
			verb = "may"
		}
		return []Finding{l.harm(UnreadDataLoss, verb, text).with(lineOfAbandoned(lags))}
	}

	if soon := l.lagsSoon(records); isUnread(soon) {
		now := "no record"
		if lost.Count() > 0 {
			now = lost.amount()
		}
		text = fmt.Sprintf("%sKafka deletes %s now, and %s within %s.%s", l.causesBefore(), now,
			records.only(l.firstKeptSoon).amount(), display.Duration(lookAhead.Milliseconds()), linesOfLags(soon)+estimate)
		return []Finding{l.harm(UnreadDataLoss, "may", text).with(lineOfAbandoned(soon))}
	}

	switch {
	case lost.Count() > 0:
		return []Finding{l.harm(DataLoss, verb, text)}
	case l.startsCompaction(records):
		return []Finding{l.harm(DataLoss, "may", fmt.Sprintf("%sThe topic has %s. %s only delays their compaction: "+
			"Kafka rejects records without a key at once.", l.causesBefore(), records.amount(), minCompactionLag))}
	case l.losesState(records):
		return []Finding{l.harm(DataLoss, "will", fmt.Sprintf("%sThe topic holds the state of %s in %s, and loses each key that "+
			"is not written again in time. Keep the present %s.", l.causesBefore(), l.State.Of, records.amount(), cleanupPolicy))}
	default:
		return l.later(fmt.Sprintf("topic %q", l.Topic), records)
	}
}

// deletesBySize reports whether the reported sizes show that a size limit deletes records.
func (l Loss) deletesBySize(records Records) bool {
	return slices.ContainsFunc(l.causes, func(c cause) bool { return c.reach.by == bySize && records.only(c.firstKept).Count() > 0 })
}

// lineOfEstimate returns a line if a size limit deletes records, because firstWithinSize can count too few.
func (l Loss) lineOfEstimate(records Records) string {
	if !l.deletesBySize(records) {
		return ""
	}
	return "\nThe count for a size limit is an estimate. If the older records are smaller, Kafka can delete more, " +
		"so a group that is behind can also lose records that are not counted here."
}

// harm returns a finding whose summary has the verb "will" or "may".
func (l Loss) harm(name Name, verb, detail string) Finding {
	records := "Records"
	switch {
	case name == UnreadDataLoss:
		records = "Unread records"
	case l.deletesTopic:
		records = "All records"
	}
	return Harm(name, l.Topic, fmt.Sprintf("%s of topic %q %s be deleted", records, l.Topic, verb), detail+l.remedies())
}

// remedies returns the ways to avoid the loss. Each begins with a line break.
func (l Loss) remedies() string { return l.lineOfStoppedCopies() + l.howToKeep("") + l.wayOut.line() }

func (l Loss) notChecked(name Name, reason Reason) Finding {
	reason = reason.With(l.Causes() + l.remedies())
	finding := NotChecked(name, l.Topic, fmt.Sprintf("which records topic %q loses", l.Topic), reason)
	finding.HasUnknown = l.hasUnknown()
	return finding
}

// LossNotChecked returns the finding about a change whose configs could not be read. subject names the topic or
// broker in a sentence.
func LossNotChecked(object, subject string, reason Reason) Finding {
	return NotChecked(UnreadDataLoss, object, fmt.Sprintf("whether the change of %s may delete data", subject), reason)
}

// Causes returns a line for each cause, with the values before and after the change.
func (l Loss) Causes() string {
	var lines []string
	for _, c := range joined(l.causes) {
		line := c.Difference
		if len(c.partitions) > 0 {
			line += " (" + valuesOf(c.brokers[0], c.partitions) + ")"
		} else if len(c.brokers) > 0 {
			var names []string
			for _, id := range c.brokers {
				names = append(names, brokerName(id))
			}
			line += " (" + strings.Join(names, ", ") + ")"
		}
		if line != "" {
			line += "."
		}
		line = strings.TrimSpace(line + " " + c.Reason)
		if c.others != "" {
			line += " This includes the planned change of " + c.others + "."
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// causesBefore returns the causes for a sentence that is about all of them. After several, that begins a new line.
func (l Loss) causesBefore() string {
	causes := l.Causes()
	if strings.Contains(causes, "\n") {
		return causes + "\n"
	}
	return causes + " "
}

// brokerName names a key of Inheritance.Brokers.
func brokerName(broker int32) string {
	if broker == AnyBroker {
		return "a running broker"
	}
	return fmt.Sprint("broker ", broker)
}

// joined returns the causes with the reasons of those whose values an earlier one already shows added to that one.
func joined(causes []cause) []cause {
	var all []cause
	for _, c := range causes {
		c.Reason = cmp.Or(c.rejection, c.Reason)
		i := slices.IndexFunc(all, func(earlier cause) bool {
			return earlier.shows(c.configs) && earlier.others == c.others &&
				slices.Equal(earlier.brokers, c.brokers) && slices.Equal(earlier.partitions, c.partitions)
		})
		if i < 0 {
			all = append(all, c)
		} else {
			all[i].Reason = strings.TrimSpace(all[i].Reason + " " + c.Reason)
		}
	}
	return all
}

// shows reports whether the cause has these configs one after the other.
func (c cause) shows(configs []changedConfig) bool {
	for start := range len(c.configs) - len(configs) + 1 {
		if slices.Equal(c.configs[start:start+len(configs)], configs) {
			return true
		}
	}
	return false
}
