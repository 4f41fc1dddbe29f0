// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Level is a place from which a replica takes its configs. The first one that has a value counts.
type Level int

// The levels.
const (
	TopicLevel Level = iota
	BrokerLevel
	DefaultLevel
	StaticLevel

	// MoveLevel is that of an edit which has no values, and gives a partition those of another broker.
	MoveLevel Level = -1
)

// Layers has the values of each level. A config that topics inherit has its name for topics.
type Layers [StaticLevel + 1]Values

// Has reports whether any level has a value for a config.
func (l Layers) Has(key string) bool {
	return slices.ContainsFunc(l[:], func(values Values) bool { _, isSet := values[key]; return isSet })
}

// With returns a copy in which a level has a value.
func (l Layers) With(level Level, key, value string) Layers {
	values := Values{}
	maps.Copy(values, l[level])
	values[key] = value

	l[level] = values
	return l
}

// After returns a copy with an edit. A config that no other level has is unknown after its reset.
func (l Layers) After(e Edit) Layers {
	for key, value := range e.Set {
		l = l.With(e.Level, key, value)
	}
	for _, key := range e.Reset {
		if !l.Has(key) {
			continue
		}
		l[e.Level] = maps.Clone(l[e.Level])
		delete(l[e.Level], key)
		if !l.Has(key) {
			l = l.With(StaticLevel, key, Unknown)
		}
	}
	return l
}

// IsIgnoredOnBroker reports whether a config has no effect if it is set on the broker that has these values. The
// controller elects leaders, and never reads the configs of a node that is only a broker.
func IsIgnoredOnBroker(key string, broker Values) bool {
	return key == uncleanElection && broker["process.roles"] == "broker"
}

// LayerKeys returns the configs of a topic that any rule reads.
func LayerKeys() []string { return slices.Clone(layerKeys) }

var layerKeys = slices.Compact(slices.Sorted(slices.Values(
	slices.Concat(Keys(Names()...), LimitKeys(), slices.Collect(maps.Keys(brokerKeys)), []string{ConfluentTiering}),
)))

// Edit is the planned change of one level. Its keys are names for topics.
type Edit struct {
	Level Level
	// Broker is the ID for BrokerLevel and MoveLevel.
	Broker        int32
	Set           Values
	Reset, Hidden []string
	// Reported are those of the resets that the resource itself reports as Overwrite.
	Reported []string
	// Last has the values that the resource last wrote or imported for the configs that it sets, nil if there is none.
	// A config without an entry never has a value from outside Terraform.
	Last map[string]*string
	// IsTainted says that the edit is the destroy of a tainted resource, which gets no new configuration.
	IsTainted bool
	// Request is the request to plan a resource that made the edit.
	Request string
}

// Changes reports whether the edit sets or resets a config.
func (e Edit) Changes(key string) bool { return e.sets(key) || slices.Contains(e.Reset, key) }

func (e Edit) sets(key string) bool {
	_, isSet := e.Set[key]
	return isSet
}

func (e Edit) setsUnknown() bool { return slices.Contains(slices.Collect(maps.Values(e.Set)), Unknown) }

// Keys returns the configs that the edit sets or resets.
func (e Edit) Keys() []string { return append(slices.Sorted(maps.Keys(e.Set)), e.Reset...) }

// Same reports whether two edits have the same result.
func (e Edit) Same(other Edit) bool {
	return e.IsAt(other) && maps.Equal(e.Set, other.Set) && slices.Equal(e.Reset, other.Reset)
}

// Reaches reports whether the edit may change the values at a broker.
func (e Edit) Reaches(broker int32) bool { return e.Level != BrokerLevel || e.Broker == broker }

// placesOf names the levels of edits: "broker 1 and the cluster default".
func placesOf(edits []Edit) string {
	var names []string
	for _, e := range edits {
		switch e.Level {
		case TopicLevel:
			names = append(names, "the topic's configs")
		case BrokerLevel:
			names = append(names, fmt.Sprint("broker ", e.Broker))
		default:
			names = append(names, "the cluster default")
		}
	}

	slices.Sort(names)
	return strings.Join(slices.Compact(names), " and ")
}

// AnyBroker stands for the broker that described a topic, if those with its replicas are unknown.
const AnyBroker = -1

// Inheritance has the configs of one topic at each of its brokers, and the edits that a plan has shown so far.
//
// Terraform applies resources in any order, so each combination of edits may be in effect for a time. A resource judges
// the combinations of its own edit with the earlier ones. So the plan judges each combination once, in any order.
type Inheritance struct {
	Topic   string
	Dialect ConfigDialect
	// Own are the configs of the topic, and Brokers has the levels below them, by ID.
	Own     Values
	Brokers map[int32]Layers
	// Down are the brokers that do not answer.
	Down []int32
	// DeniesBrokers says that the principal may not read the configs of brokers.
	DeniesBrokers bool
	// Planned is the edit to judge, and Others are the earlier ones.
	Planned Edit
	Others  []Edit
	// made has the earlier writes of an apply. See Before.
	made []Edit
	// Arrivals has the earlier moves of an apply. Lists has the replicas of each partition, which only Outage needs.
	Arrivals Arrivals
	Lists    map[int32][]int32
}

// AddDownBroker adds a broker that does not answer. It has the values of another one, but those that the edit uncovers
// are unknown. So is the retention that the edit replaces, if no live broker has the records.
func (c Inheritance) AddDownBroker(id int32, like Layers, hasOfflinePartition bool) {
	for _, key := range append(Keys(DataLoss), MinInSync) {
		_, isOwn := c.Own[key]
		_, isSet := c.Planned.Set[key]
		isRetention := key == retentionMs || key == retentionBytes

		if slices.Contains(c.Planned.Reset, key) && tieringDefaults[key] == "" ||
			hasOfflinePartition && isRetention && isSet && !isOwn {
			like = like.With(BrokerLevel, key, Unknown)
		}
	}
	c.Brokers[id] = like
}

func (c Inheritance) brokerIDs() []int32 { return slices.Sorted(maps.Keys(c.Brokers)) }

// value returns the effective value at a broker after some edits. If one edit of a level sets a config and another
// resets it, it is set. The reset alone is another combination.
func (c Inheritance) value(broker int32, key string, edits []Edit) string {
	broker = brokerAfter(broker, edits)
	layers := c.Brokers[broker]
	layers[TopicLevel] = c.Own

	for level, values := range layers {
		value, isSet := values[key]
		for _, e := range edits {
			if e.Level != Level(level) || !e.Reaches(broker) {
				continue
			}
			if next, sets := e.Set[key]; sets {
				return next
			}
			isSet = isSet && !slices.Contains(e.Reset, key)
		}
		if isSet {
			return value
		}
	}

	if layers.Has(key) {
		return Unknown // the broker has not reported the value below the one that is reset
	}
	return ""
}

// change returns the values of a topic at a broker before and after some edits, with the names of the planned one.
func (c Inheritance) change(broker int32, edits []Edit) ConfigChange {
	return c.view(broker, edits, layerKeys, c.Planned.Level != TopicLevel)
}

// TopicChanges returns the values of the topic before and after the planned edit, at each of its brokers.
func (c Inheritance) TopicChanges() []ConfigChange {
	edits := []Edit{c.Planned}
	if c.followsWrites() {
		edits = c.allEdits()
	}

	var changes []ConfigChange
	for _, id := range c.brokerIDs() {
		changes = append(changes, c.view(id, edits, layerKeys, false))
	}
	return changes
}

// BrokerChange returns all values of a broker before and after some edits.
func (c Inheritance) BrokerChange(broker int32, edits ...Edit) ConfigChange {
	var keys []string
	for _, values := range c.Brokers[broker] {
		keys = slices.AppendSeq(keys, maps.Keys(values))
	}
	for _, e := range slices.Concat(edits, c.made) {
		keys = slices.AppendSeq(keys, maps.Keys(e.Set))
	}
	return c.view(broker, edits, keys, true)
}

// view returns the effective values of some configs at a broker before and after some edits. It leaves out those
// that nothing has reported or set.
func (c Inheritance) view(broker int32, edits []Edit, keys []string, ofBroker bool) ConfigChange {
	change := ConfigChange{OfBroker: ofBroker, Was: Values{}, Will: Values{}, dialect: c.Dialect}
	for _, key := range keys {
		name := change.name(key)
		_, exists := c.Own[key]
		if exists = exists || c.Brokers[broker].Has(key); exists {
			change.Was[name] = c.value(broker, key, nil)
		}
		if exists || slices.ContainsFunc(edits, func(e Edit) bool { return e.sets(key) }) {
			change.Will[name] = c.value(broker, key, edits)
		}

		hides := func(e Edit) bool { return slices.Contains(e.Hidden, key) }
		if hides(c.Planned) || slices.ContainsFunc(c.Others, hides) {
			change.Hidden = append(change.Hidden, name)
		}
	}

	if c.followsWrites() {
		asPlan := c
		asPlan.made = nil
		change.now, change.result = asPlan.view(broker, c.made, keys, ofBroker).Will, asPlan.view(broker, c.allEdits(), keys, ofBroker).Will
	}
	return change
}

// added returns what judge finds at a broker for the planned edit with each combination of the earlier ones, unless it
// is within what a part of that combination has. Each result so belongs to the same edits in every order.
func (c Inheritance) added[T Effect | loweredLimit](
	broker int32, judge func([]Edit) []T, isWithin func(found, other T) bool,
) iter.Seq2[[]Edit, T] {
	if c.followsWrites() {
		return c.inResult(broker, judge, isWithin)
	}

	return func(yield func([]Edit, T) bool) {
		if !c.Planned.Reaches(broker) {
			return
		}

		for _, others := range combinations(c.Others, broker) {
			edits := with(others, c.Planned)
			results := judge(edits)
			if len(results) == 0 || !c.canOccur(edits) {
				continue
			}

			var known []T
			parts := combinations(edits, broker)
			for _, part := range parts[1 : len(parts)-1] {
				if c.canOccur(part) {
					known = append(known, judge(part)...)
				}
			}

			for _, found := range results {
				isKnown := slices.ContainsFunc(known, func(other T) bool { return isWithin(found, other) })
				if !isKnown && !yield(edits, found) {
					return
				}
			}
		}
	}
}

// inResult is added for a write of an apply, which has one result. It returns each harm with the edits that it needs,
// because these decide whether the plan has named the topic or a broker in the ID of the risk.
func (c Inheritance) inResult[T Effect | loweredLimit](
	broker int32, judge func([]Edit) []T, isWithin func(found, other T) bool,
) iter.Seq2[[]Edit, T] {
	return func(yield func([]Edit, T) bool) {
		for _, found := range judge(c.allEdits()) {
			var needed []Edit
			for _, others := range combinations(c.Others, broker) {
				needed = with(others, c.Planned)
				if slices.ContainsFunc(judge(needed), func(other T) bool { return isWithin(found, other) }) {
					break
				}
			}

			if !yield(needed, found) {
				return
			}
		}
	}
}

// combinations returns all subsets of the edits that reach a broker, each after its own subsets.
func combinations(edits []Edit, broker int32) [][]Edit {
	all := [][]Edit{nil}
	for _, e := range edits {
		if !e.Reaches(broker) {
			continue
		}
		for _, smaller := range all {
			all = append(all, with(smaller, e))
		}
	}
	return all
}

func with(edits []Edit, e Edit) []Edit { return append(slices.Clip(edits), e) }
