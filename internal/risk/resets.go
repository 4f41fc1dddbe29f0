// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// objectOf returns the topic, the broker or the cluster default whose configs an edit changes.
func (c Inheritance) objectOf(e Edit) Configured {
	switch e.Level {
	case TopicLevel:
		return Configured{c.Topic, fmt.Sprintf("topic %q", c.Topic)}
	case BrokerLevel:
		return Configured{fmt.Sprint(ofBrokers, e.Broker), brokerName(e.Broker)}
	default:
		return Configured{ofDefault, "the cluster default"}
	}
}

// resetBehind returns the object without whose resets some edits would not shorten the retention that much. A write over
// the value from outside Terraform counts like a reset.
//
// A real reset comes first, because an apply does not know all such writes, and must find the ID of its plan.
func (c Inheritance) resetBehind(effect Effect, edits []Edit, judge func([]Edit) []Effect) Configured {
	if !(cause{Effect: effect}).isRetention() && effect.reach.by != bySize {
		return Configured{}
	}

	resets := func(e Edit, key string) bool { return !e.sets(key) && !slices.Contains(e.Reported, key) }
	resetsOrReplaces := func(e Edit, key string) bool { return resets(e, key) || c.replacesOutside(e, key) }
	return cmp.Or(c.objectBehind(effect, edits, judge, resets), c.objectBehind(effect, edits, judge, resetsOrReplaces))
}

// objectBehind returns the object without some of whose keys the edits would not have all of an effect. Of several, it is
// the one next to the topic, so that the risk has the same ID in every order.
func (c Inheritance) objectBehind(effect Effect, edits []Edit, judge func([]Edit) []Effect, without func(Edit, string) bool) Configured {
	edits = slices.SortedStableFunc(slices.Values(edits), func(a, b Edit) int { return cmp.Compare(a.Level, b.Level) })
	for i, e := range edits {
		if slices.ContainsFunc(edits, func(other Edit) bool { return other.IsAt(e) && other.Request != e.Request }) {
			continue // after the destroy of a rename, its create decides which configs stay
		}

		others := slices.Clone(edits)
		others[i] = e.only(func(key string) bool { return !without(e, key) })
		if len(others[i].Keys()) < len(e.Keys()) && !slices.ContainsFunc(judge(others), effect.isWithin) {
			return c.objectOf(e)
		}
	}
	return Configured{}
}

// requestsOf returns a text that differs for each combination of edits.
func requestsOf(edits []Edit) (requests string) {
	for _, e := range edits {
		requests += fmt.Sprint(e.Level, e.Request, " ")
	}
	return requests
}

// ResetsApart returns a loss for each combination of edits that has such a reset, if there are several combinations.
// In another order, Terraform plans them with different resources, so the loss of one must not hide the reset of another.
func (l Loss) ResetsApart() (parts []Loss) {
	var judged []string
	for _, c := range l.causes {
		part := l
		part.causes = slices.DeleteFunc(slices.Clone(l.causes), func(other cause) bool { return other.requests != c.requests })
		if c.resetOf != (Configured{}) && len(part.causes) < len(l.causes) && !slices.Contains(judged, c.requests) {
			parts, judged = append(parts, part), append(judged, c.requests)
		}
	}
	return parts
}

// withResets adds a risk for each reset after which Kafka deletes stored records earlier, although it deletes none now.
// The user has not chosen to give up the present value. The risk takes the place of the note about the cleanup policy.
func (l Loss) withResets(records Records, notes []Finding) []Finding {
	var objects []Configured
	for _, c := range l.causes {
		if c.resetOf != (Configured{}) && !c.hasUnknown && c.hasRecords(records) && !slices.Contains(objects, c.resetOf) {
			objects = append(objects, c.resetOf)
		}
	}
	if len(objects) == 0 {
		return notes
	}

	isSizeLocal := func(c cause) bool { return c.reach.isSizeLocal }
	mayDeleteNow := slices.ContainsFunc(l.causes, isSizeLocal) || l.has(bySize) && records.HasRemote()

	var risks []Finding
	for _, object := range objects {
		risks = append(risks, shorteningReset{of: object, topics: []string{l.Topic}, loss: l, mayDeleteNow: mayDeleteNow}.finding())
	}
	return append(risks, slices.DeleteFunc(notes, func(note Finding) bool { return note.Summary == otherCleanup })...)
}

// shorteningReset is a reset that shortens the retention of topics with records. loss is that of the first topic.
type shorteningReset struct {
	of     Configured
	topics []string
	loss   Loss
	// mayDeleteNow says that one of the topics gets a size limit, and that brokers do not report its whole size.
	mayDeleteNow bool
}

func (r shorteningReset) finding() Finding {
	summary, limit := fmt.Sprintf("Reset of the configs of %s shortens a retention", r.of.Title), "inherited"
	if slices.ContainsFunc(r.loss.keptValues(), func(v keptValue) bool { return v.of == r.of && !v.isReset }) {
		summary, limit = fmt.Sprintf("Change of %s may undo a retention set outside Terraform", r.of.Title), "new"
	}

	orRaise := "Or raise the inherited value in an earlier apply. "
	if r.of.Object == ofDefault { // it inherits from server.properties
		orRaise = "Or give these topics their own value in an earlier apply. "
	}

	kafka := "Kafka deletes no record now, but it"
	if r.mayDeleteNow {
		kafka = "Kafka"
	}

	found := Harm(Overwrite, r.of.Object, summary, fmt.Sprintf(
		"For topic %q, %s\n%s will delete the stored records of %s when they reach the %s limit.%s",
		r.topics[0], r.loss.Causes(), kafka, display.TopicList(r.topics), limit, r.loss.howToKeep(orRaise)))
	found.reset = &r
	return found
}

// joinedResets returns one risk for each reset, which names all of its topics.
func joinedResets(ofTopics []Finding) (joined []Finding) {
	var resets []shorteningReset
	for _, f := range ofTopics {
		if i := slices.IndexFunc(resets, func(r shorteningReset) bool { return r.of == f.reset.of }); i >= 0 {
			resets[i].topics = append(resets[i].topics, f.reset.topics...)
			resets[i].mayDeleteNow = resets[i].mayDeleteNow || f.reset.mayDeleteNow
		} else {
			resets = append(resets, *f.reset)
		}
	}

	for _, r := range resets {
		joined = append(joined, r.finding())
	}
	return joined
}
