// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Loss returns what the planned edit lets Kafka delete at each broker, alone or together with other edits.
func (c Inheritance) Loss() Loss {
	loss := Loss{Topic: c.Topic, isTiered: configset.IsTrue(c.Own[remoteStorage]), whyUnknown: c.whyUnknown()}
	for _, id := range c.brokerIDs() {
		for _, found := range c.causesAt(id) {
			i := slices.IndexFunc(loss.causes, func(o cause) bool { return o.isLike(found) })
			if i < 0 {
				i, loss.causes = len(loss.causes), append(loss.causes, found)
			}
			loss.causes[i].brokers = append(loss.causes[i].brokers, id)
		}
	}

	// The change of a topic names brokers only if they differ.
	for i, found := range loss.causes {
		if c.Planned.Level == TopicLevel && len(found.brokers) == len(c.Brokers) {
			loss.causes[i].brokers = nil
		}
	}
	return loss
}

// causesAt returns the effects of the planned edit at a broker, each with the other edits that it needs.
func (c Inheritance) causesAt(broker int32) []cause {
	judge := func(edits []Edit) []Effect { return c.change(broker, edits).Effects(DataLoss) }

	var causes []cause
	for edits, effect := range c.added(broker, judge, Effect.isWithin) {
		causes = append(causes, cause{
			Effect: effect, others: placesOf(edits[:len(edits)-1]), arrivals: c.Arrivals,
			requests: requestsOf(edits), resetOf: c.resetBehind(effect, edits, judge), kept: c.valuesGivenUp(effect, edits),
		})
	}
	return causes
}

// isWithin reports whether another effect deletes at least the same records for the same reason.
func (e Effect) isWithin(other Effect) bool {
	return e.Reason == other.Reason && e.reach.by == other.reach.by && e.reach.limit >= other.reach.limit
}

// DefaultLoss returns how the planned edit of brokers may delete records. It has no cause if no topic can lose any,
// whichever cleanup policy it has.
func (c Inheritance) DefaultLoss() Loss {
	c.Own = nil
	loss := c.Loss()
	inherited := slices.Clone(loss.causes)

	c.Own = Values{cleanupPolicy: "compact,delete"}
	for _, found := range c.Loss().causes {
		if !slices.ContainsFunc(inherited, func(known cause) bool { return known.Reason == found.Reason }) {
			loss.causes = append(loss.causes, found)
		}
	}
	return loss
}

// shownTopics is how many findings of a default keep a summary of their own.
const shownTopics = 5

// DefaultFindings joins the findings of all topics. Each risk stays, so that it can be accepted alone. Those after the
// first five share a summary, because a default may concern thousands of topics. For that reason the default has the
// notes, and not each topic.
func DefaultFindings(subject string, loss Loss, ofTopics []Finding) []Finding {
	risks, noted := sortedLosses(ofTopics)

	var notes []Finding
	for _, note := range loss.later(subject, Records{}) {
		switch topics := noted[note.Summary]; {
		case len(topics) > 0:
			notes = append(notes, Note(note.Summary, note.Detail+appliesTo(topics)))
		case len(risks) == 0: // it applies to new topics
			notes = append(notes, note)
		}
	}
	return append(risks, notes...)
}

// sortedLosses returns the risks of many topics, the worst first, and their notes by summary.
func sortedLosses(ofTopics []Finding) (risks []Finding, noted map[string][]Finding) {
	var unread, read, resets, unchecked []Finding
	noted = map[string][]Finding{}
	for _, f := range ofTopics {
		switch {
		case f.IsNote():
			noted[f.Summary] = append(noted[f.Summary], f)
		case f.IsNotChecked():
			unchecked = append(unchecked, f)
		case f.Risk == UnreadDataLoss:
			unread = append(unread, f)
		case f.Risk == DataLoss:
			read = append(read, f)
		case f.Risk == Overwrite:
			resets = append(resets, f)
		}
	}

	losses := withSharedSummary(slices.Concat(unread, read), "Records of more topics may be deleted")
	return slices.Concat(losses, joinedResets(resets), unchecked), noted
}

// withSharedSummary gives the harms of topics after the first ones one summary, so that Terraform folds them.
func withSharedSummary(harms []Finding, summary string) []Finding {
	for i := shownTopics; i < len(harms); i++ {
		f := harms[i]
		harms[i] = Harm(f.Risk, f.Object, summary, fmt.Sprintf("Topic %q: %s", f.Object, f.Detail))
	}
	return harms
}

// appliesTo returns the end of a default's note: the topics whose notes it replaces, and what those did not check.
func appliesTo(notes []Finding) string {
	var all, unchecked []string
	var reason Reason
	for _, note := range notes {
		all = append(all, note.Object)
		if note.stateNotRead.IsSet() {
			unchecked, reason = append(unchecked, note.Object), note.stateNotRead
		}
	}

	text := " This applies to " + display.TopicList(all) + "."
	if len(unchecked) > 0 {
		text += stateNotChecked(display.TopicList(unchecked), reason)
	}
	return text
}
