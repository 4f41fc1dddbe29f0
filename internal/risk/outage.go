// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// valueUnknown is the effect of a value that could do harm.
var valueUnknown = Effect{Reason: "The new value is not known until the apply.", unchecked: true}

// worstCase has values of a topic with which a change of other configs is most likely to matter. The size is the
// default of socket.request.max.bytes.
var worstCase = Values{cleanupPolicy: "compact", maxMessageBytes: "104857600", timestampBefore: "0"}

// MayStopTopic reports whether a change of a topic's configs needs facts for the rules about outages. Ordinary
// values need none.
func MayStopTopic(set map[string]string, reset []string) bool {
	c := ConfigChange{Was: maps.Clone(worstCase), Will: maps.Clone(worstCase)}
	for key, value := range set {
		delete(c.Was, key)
		c.Will[key] = strings.TrimSpace(value)
	}

	// This rule depends on the former values of configs that may be set too.
	largest := Values{maxMessageBytes: worstCase[maxMessageBytes], segmentBytes: worstCase[maxMessageBytes]}
	_, mayHoldLargerBatch := segmentBelowStoredBatch(ConfigChange{Was: largest, Will: c.Will})

	return Concerns(Outage, reset) || c.RaisesMinInSync() || mayHoldLargerBatch || len(c.Effects(Outage)) > 0
}

// TopicOutage judges the configs of a new topic.
func TopicOutage(topic string, c ConfigChange) []Finding {
	return interruptions(Outage, topic, fmt.Sprintf("topic %q", topic), c.Effects(Outage))
}

// Outage judges the configs of a topic at each of its brokers, in all combinations of edits that include one of the
// topic. r has its partitions.
func (c Inheritance) Outage(r Replication) []Finding {
	var effects []Effect
	if c.Planned.Level == TopicLevel && c.Planned.Changes(MinInSync) {
		r = c.AtRisk(r)
		change := c.WithMinimums(c.view(c.brokerIDs()[0], []Edit{c.Planned}, []string{MinInSync}, false), r.Partitions)
		change.Replication, change.now = r, nil // AtRisk has compared the result at each leader
		effects = change.Effects(Outage)
	}

	for _, id := range c.brokerIDs() {
		if c.Arrivals.isNewcomer(id, c.Lists) {
			continue
		}

		judge := func(edits []Edit) []Effect {
			return c.view(id, edits, layerKeys, false).withoutMinimum().Effects(Outage)
		}

		for edits, effect := range c.added(id, judge, Effect.isSame) {
			if lowestLevel(edits) == TopicLevel {
				effects = append(effects, effect.by(edits))
			}
		}
	}
	return interruptions(Outage, c.Topic, fmt.Sprintf("topic %q", c.Topic), effects)
}

// BrokerOutageTogether judges the planned edit of brokers together with the earlier ones. The risk is that of the
// broker, whichever resource is planned last. address is the one at which Terraform reaches it.
func (c Inheritance) BrokerOutageTogether(broker int32, self Self, address string) []Finding {
	judge := func(edits []Edit) []Effect {
		change := c.BrokerChange(broker, edits...).withoutMinimum()
		change.Self, change.Address = self, address
		return change.brokerEffects()
	}

	var effects []Effect
	for edits, effect := range c.added(broker, judge, Effect.isSame) {
		if len(edits) > 1 {
			effects = append(effects, effect.by(edits))
		}
	}
	return brokerFindings(fmt.Sprint(ofBrokers, broker), fmt.Sprint("broker ", broker), effects)
}

// withoutMinimum leaves out min.insync.replicas, whose combinations Inheritance.Together judges with the replicas.
func (c ConfigChange) withoutMinimum() ConfigChange {
	delete(c.Was, MinInSync)
	delete(c.Will, MinInSync)
	return c
}

func lowestLevel(edits []Edit) Level {
	return slices.MinFunc(edits, func(a, b Edit) int { return cmp.Compare(a.Level, b.Level) }).Level
}

// isSame reports whether two effects differ at most in their values.
func (e Effect) isSame(other Effect) bool {
	return e.Risk == other.Risk && e.Reason == other.Reason && e.Harmless == other.Harmless && e.summary == other.summary &&
		e.stopsStart == other.stopsStart && e.unchecked == other.unchecked && e.isDenied == other.isDenied && e.reach == other.reach
}

// repeats reports whether one line of a message can stand for two effects.
func (e Effect) repeats(other Effect) bool {
	return e.isSame(other) && e.hasUnknown == other.hasUnknown && e.Difference == other.Difference
}

// by names the edits of an effect that needs several.
func (e Effect) by(edits []Edit) Effect {
	if len(edits) > 1 {
		e.Difference += ", by the planned changes of " + placesOf(edits)
	}
	return e
}

// BrokerOutage judges a change of the configs of a broker, or of the cluster default, for outages and lockouts. It gets
// one change for each broker. title names the entity in messages.
func BrokerOutage(object, title string, changes []ConfigChange) []Finding {
	var effects []Effect
	for _, c := range changes {
		effects = append(effects, c.brokerEffects()...)
	}
	return brokerFindings(object, title, effects)
}

// brokerEffects returns the outages and the lockouts of one broker.
func (c ConfigChange) brokerEffects() []Effect {
	effects := c.Effects(Outage)
	for _, l := range c.listeners() {
		view := c.forListener(l)
		effects = append(effects, view.Effects(Outage)...)
		if l.isOwn {
			effects = append(effects, view.Effects(Lockout)...)
		}
	}
	return effects
}

func brokerFindings(object, title string, effects []Effect) []Finding {
	var findings []Finding
	for _, name := range []Name{Outage, Lockout} {
		ofRisk := slices.DeleteFunc(slices.Clone(effects), func(e Effect) bool { return e.Risk != name })
		findings = append(findings, interruptions(name, object, title, ofRisk)...)
	}
	return findings
}

// ConfigsNotRead returns the finding for a change of configs whose present values could not be read.
func ConfigsNotRead(name Name, object, title string, reason Reason) Finding {
	if name == Lockout {
		return NotChecked(name, object, "whether the configs of "+title+" lock Terraform out", reason)
	}
	return NotChecked(name, object, "whether the configs of "+title+" stop clients or brokers", reason)
}

// interruptions joins the effects on one object: one finding for those that do harm, one for those that were not
// checked, and one note of each kind.
func interruptions(name Name, object, title string, effects []Effect) []Finding {
	var findings []Finding
	switch harm := linesOf(effects, Effect.isHarm); {
	case harm == "":
	case name == Lockout:
		findings = append(findings, Harm(name, object, fmt.Sprintf("Configs of %s will lock Terraform out", title), harm))
	default:
		findings = append(findings, Harm(name, object, fmt.Sprintf("Configs of %s will cause an outage", title), harm))
	}

	if unchecked := whyUnchecked(effects); unchecked.IsSet() {
		finding := ConfigsNotRead(name, object, title, unchecked)
		finding.HasUnknown = slices.ContainsFunc(effects, func(e Effect) bool { return e.unchecked && e.hasUnknown })
		if !slices.ContainsFunc(effects, func(e Effect) bool { return e.unchecked && e.Reason != valueUnknown.Reason }) {
			finding = finding.Quietly()
		}
		findings = append(findings, finding)
	}
	return append(findings, notesOf(title, effects)...)
}

// lowLimit is the summary of a note about a value that only some clients or some load exceed.
const lowLimit = "Low limit may stop clients or brokers"

func notesOf(title string, effects []Effect) []Finding {
	bySummary := map[string][]Effect{}
	for _, e := range effects {
		summary := cmp.Or(e.summary, lowLimit)
		bySummary[summary] = append(bySummary[summary], e)
	}

	var notes []Finding
	for _, summary := range slices.Sorted(maps.Keys(bySummary)) {
		if lines := linesOf(bySummary[summary], func(e Effect) bool { return e.Harmless }); lines != "" {
			notes = append(notes, Note(summary, fmt.Sprintf("For %s, %s", title, lines)))
		}
	}
	return notes
}

func (e Effect) isHarm() bool { return !e.Harmless && !e.unchecked }

// whyUnchecked joins the reasons of the effects that lack a fact.
func whyUnchecked(effects []Effect) Reason {
	return Reason{
		Text:     linesOf(effects, func(e Effect) bool { return e.unchecked }),
		IsDenied: slices.ContainsFunc(effects, func(e Effect) bool { return e.isDenied }),
	}
}

// linesOf returns a line for each different effect that matches.
func linesOf(effects []Effect, matches func(Effect) bool) string {
	var lines []string
	for _, e := range effects {
		if line := e.Difference + ". " + e.Reason; matches(e) && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}
