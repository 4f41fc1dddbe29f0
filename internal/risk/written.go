// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
)

// Written is an edit that an apply has made or is making.
type Written struct {
	Edit
	// Replaced has the values that were set on its level before.
	Replaced Values
	// HasEnded says that brokers show the edit, unless another tool has overwritten it.
	HasEnded bool
	// Fails chooses the outcome of an edit in progress. It is made unless this is set.
	Fails bool
}

// Before turns the present values into those without the earlier writes of an apply, and these writes into edits. That
// is the view of the plan, with two differences: only the result of all edits counts, and a harm counts only if that
// result also does it to the values after the earlier writes.
func (c Inheritance) Before(earlier []Written) Inheritance {
	// A config that another tool has overwritten stays as it is, even if an older write had the same value.
	var overwritten []Edit

	for _, w := range slices.Backward(earlier) {
		if w.Fails { // as if it had not begun, also if a broker shows it already
			c = c.After(w.only(func(key string) bool { return c.isInEffect(w, key) }).undo(w.Replaced))
			continue
		}

		overwritten = append(overwritten, w.only(func(key string) bool { return !c.isInEffect(w, key) }))
		edit := w.only(func(key string) bool {
			return !slices.ContainsFunc(overwritten, func(e Edit) bool { return e.IsAt(w.Edit) && e.Changes(key) })
		})
		if len(edit.Keys()) == 0 {
			continue
		}

		c = c.After(edit.undo(w.Replaced))
		c.made = withEarlier(c.made, edit)
		if edit.IsAt(c.Planned) {
			c.Planned = edit.then(c.Planned)
		} else {
			c.Others = withEarlier(c.Others, edit)
		}
	}
	return c
}

// Now returns the planned edit alone, on the values after the earlier writes.
func (c Inheritance) Now() Inheritance {
	for _, edit := range c.made {
		c = c.After(edit)
	}
	c.Others, c.made = nil, nil
	return c
}

// isInEffect reports whether a config has the value of a write, or is about to get it.
func (c Inheritance) isInEffect(w Written, key string) bool {
	for id, layers := range c.Brokers {
		if !w.Reaches(id) || w.Level == BrokerLevel && IsIgnoredOnBroker(key, layers[StaticLevel]) {
			continue
		}

		layers[TopicLevel] = c.Own
		shown, isSet := layers[w.Level][key]
		value, sets := w.Set[key]
		if !w.HasEnded && !w.Fails || isSet == sets && configset.Equal(configset.Unknown, value, shown) {
			return true
		}
	}
	return false
}

// After returns a copy whose values have an edit.
func (c Inheritance) After(e Edit) Inheritance {
	if e.Level == TopicLevel {
		c.Own = Layers{TopicLevel: c.Own}.After(e)[TopicLevel]
		return c
	}

	c.Brokers = maps.Clone(c.Brokers)
	for id, layers := range c.Brokers {
		if e.Reaches(id) {
			c.Brokers[id] = layers.After(e)
		}
	}
	return c
}

// followsWrites reports whether Before has found an earlier write.
func (c Inheritance) followsWrites() bool { return len(c.made) > 0 }

func (c Inheritance) allEdits() []Edit { return with(c.Others, c.Planned) }

// IsAt reports whether two edits change the same level, and of brokers the same one.
func (e Edit) IsAt(other Edit) bool { return e.Level == other.Level && e.Broker == other.Broker }

// only returns the part of the edit whose configs match.
func (e Edit) only(matches func(key string) bool) Edit {
	set := Values{}
	for key, value := range e.Set {
		if matches(key) {
			set[key] = value
		}
	}

	e.Set, e.Reset = set, slices.DeleteFunc(slices.Clone(e.Reset), func(key string) bool { return !matches(key) })
	return e
}

// undo returns the edit that restores the replaced values.
func (e Edit) undo(replaced Values) Edit {
	undo := Edit{Level: e.Level, Broker: e.Broker, Set: Values{}}
	for _, key := range e.Keys() {
		if value, wasSet := replaced[key]; wasSet {
			undo.Set[key] = value
		} else {
			undo.Reset = append(undo.Reset, key)
		}
	}
	return undo
}

// then returns one edit with the result of this one and a later one of the same entity.
func (e Edit) then(later Edit) Edit {
	e = e.only(func(key string) bool { return !later.Changes(key) })
	maps.Copy(e.Set, later.Set)
	e.Reset, e.Hidden, e.Request = append(e.Reset, later.Reset...), slices.Concat(e.Hidden, later.Hidden), later.Request
	e.Reported, e.Last = slices.Concat(e.Reported, later.Reported), later.Last
	return e
}

// withEarlier adds an edit that came before the others. The result has one edit for each entity.
func withEarlier(edits []Edit, earlier Edit) []Edit {
	i := slices.IndexFunc(edits, earlier.IsAt)
	if i < 0 {
		return with(edits, earlier)
	}

	edits = slices.Clone(edits)
	edits[i] = earlier.then(edits[i])
	return edits
}

// fromNow returns the change that a write makes to the values after the earlier writes. Without those, that is the
// change itself.
func (c ConfigChange) fromNow() ConfigChange {
	if c.now != nil {
		c.Was, c.Will = c.now, c.result
	}
	return c
}

// results returns the changes that must have a harm too, for it to stop a write: those to its result, from the values
// with and without the earlier writes. There are none in a plan.
func (c ConfigChange) results() []ConfigChange {
	if c.now == nil {
		return nil
	}
	c.Will = c.result
	return []ConfigChange{c.fromNow(), c}
}

// holds reports whether a condition holds for the change and for its results.
func (c ConfigChange) holds(condition func(ConfigChange) bool) bool {
	return condition(c) && !slices.ContainsFunc(c.results(), func(result ConfigChange) bool { return !condition(result) })
}

// effectOf returns the effect of a rule, as far as the results of the change have it too.
func (c ConfigChange) effectOf(rule configRule) (Effect, bool) {
	effect, applies := rule.judge(c)
	for _, result := range c.results() {
		other, appliesToo := rule.judge(result)
		differs := func(key string) bool { return result.was(key) != result.will(key) }

		applies = applies && appliesToo && slices.ContainsFunc(rule.keys, differs)
		effect.Harmless = effect.Harmless || other.Harmless
		effect.reach.needsKeys = effect.reach.needsKeys && other.reach.needsKeys
		effect.reach.dropsKeys = effect.reach.dropsKeys && other.reach.dropsKeys
	}
	return effect, applies
}

// AtRisk returns the partitions that the planned edit of min.insync.replicas has to be judged for. After earlier writes,
// these are the ones that reject producers in the result, and neither with nor without those writes.
func (c Inheritance) AtRisk(r Replication) Replication {
	hasArrived := func(p ReplicaCount) bool { return c.Arrivals.hasMadeLeader(p.Partition, p.Leader) }
	r.Partitions = slices.DeleteFunc(slices.Clone(r.Partitions), hasArrived)
	if !c.followsWrites() {
		return r
	}

	r.Partitions = slices.DeleteFunc(r.Partitions, func(p ReplicaCount) bool {
		if _, isKnown := c.Brokers[p.Leader]; !isKnown {
			p.Leader = c.brokerIDs()[0]
		}
		rejects := func(edits []Edit) bool { return r.rejects(p, c.minimum(p.Leader, edits)) }
		return !rejects(c.allEdits()) || rejects(c.made) || rejects(nil)
	})
	return r
}
