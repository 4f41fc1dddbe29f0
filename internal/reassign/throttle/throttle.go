// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Kafka has the requests that a Throttler sends; *kafkaapi.Client implements it.
type Kafka interface {
	Cluster(ctx context.Context) (kafkaapi.Cluster, error)
	AllReassignments(ctx context.Context) (map[string]map[int32]kafkaapi.Reassignment, error)
	AlterConfigs(ctx context.Context, alterations []kafkaapi.Alteration, validateOnly bool) []kafkaapi.AlterResult
	DescribeConfigs(ctx context.Context, entities []kafkaapi.Entity, opts kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs
}

// Move is the reassignment of one partition.
type Move struct {
	Topic     string
	Partition int32
	// From are the replicas before the reassignment, To the wanted ones, preferred leader first.
	From, To []int32
	// InFlight is true if Kafka already moves the partition to To, because an earlier apply or
	// another tool began that.
	InFlight bool
	// IsForeign is true if another tool has certainly begun it. Its throttle stays as it is.
	IsForeign bool
}

// Adding returns the brokers that get a replica, in the order of To.
func (m Move) Adding() []int32 { return placement.Added(m.From, m.To) }

// Removing returns the brokers that lose their replica, in the order of From.
func (m Move) Removing() []int32 { return placement.Added(m.To, m.From) }

// Throttler sets replication throttles and removes them. It keeps account of the throttles that
// this apply owns, because it set them or took them over from an earlier one. Its methods must be
// called one at a time. It returns each warning once.
type Throttler struct {
	kafka Kafka
	// configured is the rate in bytes per second, 0 for none.
	configured int64
	topics     map[string]*topic
	brokers    map[int32]*broker
	// warned are the warnings given so far; warnedUnsupported is for the one that the cluster has no
	// throttle, whose text depends on the topic.
	warned            map[string]bool
	warnedUnsupported bool
}

// topic is the account of a topic.
type topic struct {
	// owned are the entries to remove. stale are those of them whose reassignment has ended.
	owned, stale lists
	// written and removed are the owned entries that writes have added and removed, wroteAt is the time of
	// the last one. A broker may not show them yet.
	written, removed lists
	wroteAt          time.Time
	// brokers are those that the topic's reassignments involve. idle: none is left.
	brokers map[int32]bool
	idle    bool
	// noted: an earlier apply noted its own rates, so other rates belong to others.
	noted    bool
	declared Declared
}

// broker is the account of a broker.
type broker struct {
	// owned are the rates to remove, 0 for none.
	owned [sides]int64
	// removed are the rates that this apply has removed, and that the broker may still show.
	removed [sides]int64
	// unresponsive is when the broker last did not respond. stuck: removing its rates failed.
	unresponsive time.Time
	stuck        bool
	// unrated: reassignments in progress need Set again, because the broker has come back, or has the rate of
	// an earlier apply.
	unrated bool
}

// current returns the rates as they are after the removals of this apply. With ZooKeeper, a busy broker shows a removed
// rate for seconds, and a copy that relied on it would lose its throttle.
func (b *broker) current(found [sides]rate) [sides]rate {
	for side, r := range found {
		if r.mayBe(b.removed[side]) {
			found[side] = rate{inherited: r.inherited}
		}
	}
	return found
}

// retryTime is how long a broker that did not respond is not asked again. If it hangs, each request
// costs the whole timeout.
const retryTime = time.Minute

func (b *broker) isUnresponsive() bool {
	return !b.unresponsive.IsZero() && time.Since(b.unresponsive) < retryTime
}

// New returns a Throttler that limits each broker to so many bytes per second, in and out. With 0
// it sets no throttle, but still removes those of earlier applies.
func New(kafka Kafka, bytesPerSecond int64) *Throttler {
	return &Throttler{kafka: kafka, configured: bytesPerSecond, topics: map[string]*topic{}, brokers: map[int32]*broker{}, warned: map[string]bool{}}
}

func (t *Throttler) topic(name string) *topic {
	on := t.topics[name]
	if on == nil {
		on = &topic{brokers: map[int32]bool{}}
		t.topics[name] = on
	}
	return on
}

func (t *Throttler) broker(id int32) *broker {
	b := t.brokers[id]
	if b == nil {
		b = &broker{}
		t.brokers[id] = b
	}
	return b
}

// addOwned adds entries to those that are removed at the end, except the declared ones.
func (on *topic) addOwned(entries lists) {
	on.owned, on.stale, on.idle = on.owned.with(entries).without(on.declared.lists()), on.stale.without(entries), false
	for _, id := range entries.brokers() {
		on.brokers[id] = true
	}
}

// lagTime is how long a broker may show the lists from before a write.
const lagTime = time.Minute

// current returns the lists as they are after the writes of this apply. found may come from a broker that
// lags. Each write has the whole value, so one that rests on it would undo earlier ones.
func (on *topic) current(found lists) lists {
	if time.Since(on.wroteAt) > lagTime {
		on.removed = lists{}
	}
	return found.without(on.removed).with(on.written)
}

// change returns the alteration that adds and removes entries. It writes a list if that changes, and if the
// broker that was asked shows another one.
func (on *topic) change(name string, found, add, remove lists) kafkaapi.Alteration {
	current := on.current(found)
	a := current.change(name, add, remove)

	after := current.without(remove.without(add)).with(add)
	for side, key := range listKeys {
		switch text := listText(after[side]); {
		case text == listText(found[side]), slices.Contains(a.Delete, key):
		case text == "":
			a.Delete = append(a.Delete, key)
		default:
			a.Set[key] = text
		}

		if _, isDeclared := on.declared[key]; isDeclared && slices.Contains(a.Delete, key) {
			a.Set[key], a.Delete = "", slices.DeleteFunc(a.Delete, func(other string) bool { return other == key })
		}
	}
	return a
}

// wrote notes a write that has succeeded.
func (on *topic) wrote(removed, added lists) {
	on.owned, on.stale = on.owned.without(removed), on.stale.without(removed)
	on.written = on.written.with(added).without(removed)
	on.removed, on.wroteAt = on.removed.with(removed).without(added), time.Now()
}

// Returned notes that a broker is alive again. If it lacks its rates, LacksRate says so.
func (t *Throttler) Returned(id int32) {
	if b := t.brokers[id]; b != nil && !b.unresponsive.IsZero() {
		b.unresponsive, b.unrated = time.Time{}, true
	}
}

// LacksRate reports whether Set should be called again for a reassignment, because one of its brokers can get
// the configured rate now.
func (t *Throttler) LacksRate(m Move) bool {
	return t.configured > 0 && !m.IsForeign && slices.ContainsFunc(slices.Concat(m.From, m.To), func(id int32) bool {
		return t.brokers[id] != nil && t.brokers[id].unrated
	})
}

// Held returns the rates of the topic's reassignments that are not removed yet, for its private
// state. It is nil if the topic has no throttle any more.
func (t *Throttler) Held(name string) Rates {
	on := t.topics[name]
	if on == nil || len(on.brokers) == 0 {
		return nil
	}
	held := Rates{}
	for id := range on.brokers {
		// A topic without reassignments leaves the rates to others that still need them.
		if b := t.brokers[id]; b != nil && b.owned != [sides]int64{} && (b.stuck || !on.idle) {
			held[id] = b.owned
		}
	}
	if on.idle && len(held) == 0 {
		return nil
	}
	return held
}

// LeftOn returns whether a topic has throttled replicas that nothing needs: explicit ones of
// partitions that are not being moved. own are the configs set on the topic. A "*" and lists that
// cannot be parsed do not count, because this provider never writes them.
func LeftOn(own map[string]string, moving func(partition int32) bool) bool {
	l, err := parseLists(own)
	return err == nil && l.leftBehind(moving).size() > 0
}

// leftBehind returns the explicit entries of partitions that are not being moved.
func (l lists) leftBehind(moving func(partition int32) bool) lists {
	return l.explicit().where(func(r replica) bool { return !moving(r.partition) })
}

// Earlier is a topic on which earlier applies may have left a throttle.
type Earlier struct {
	Topic string
	// Moving returns whether a partition is being moved, by this provider or another tool.
	Moving func(partition int32) bool
	// Noted are the rates that the last apply noted in private state. A broker with 0 is one that may
	// have a rate: it counts if the principal may not read whether the topic is throttled.
	Noted Rates
	// Resumes is true if the job may continue an apply that noted nothing, because it was killed or was a
	// create. Then the brokers in the entries that it left have its rates, whatever their value.
	Resumes bool
	// Moves are the reassignments of the job.
	Moves    []Move
	Declared Declared
}

// Throttled has the throttled replicas of topics, as TakeOver needs them.
type Throttled struct{ lists map[string]foundLists }

// ReadThrottled reads the throttled replicas of topics with one request.
func ReadThrottled(ctx context.Context, kafka Kafka, topics ...string) Throttled {
	return Throttled{readLists(ctx, kafka, topics, nil)}
}

// TakeOver finds the throttles that earlier applies left on topics and on the brokers that their
// entries name, for Release to remove: entries of partitions that are not being moved, and rates
// that were noted, equal the configured one, or belong to an apply that is resumed. Warnings name the other rates of these brokers, which
// stay. If nothing is left, that takes no request. throttled must have all the topics.
func (t *Throttler) TakeOver(ctx context.Context, throttled Throttled, all []Earlier) (warnings []string) {
	found, noted, resumed := throttled.lists, Rates{}, map[int32]bool{}
	var moves []Move
	for _, e := range all {
		moves = append(moves, e.Moves...)
	}
	for _, e := range all {
		on, err := t.topic(e.Topic), found[e.Topic].err
		isHidden := errors.Is(err, kafkaapi.ErrNotAuthorized)
		if err != nil && !errors.Is(err, errNoLists) && !errors.Is(err, kafkaapi.ErrUnknownTopic) && (e.Noted != nil || !isHidden) {
			warnings = append(warnings, fmt.Sprintf("The provider cannot read whether topic %q still has throttled replicas: %v. To remove them yourself when no reassignment needs them:\n\n  %s",
				e.Topic, err, removeConfigs("topics", e.Topic, listKeys[:])))
		}
		if e.Declared != nil {
			on.declared = e.Declared
		}
		left := on.current(found[e.Topic].lists).leftBehind(e.Moving).without(on.declared.lists())
		on.addOwned(left)
		on.noted = e.Noted != nil
		for _, id := range left.brokers() {
			noted[id] = cmp.Or(noted[id], e.Noted[id])
			resumed[id] = resumed[id] || e.Resumes && e.Noted == nil && t.configured > 0
		}
		for id, rates := range e.Noted {
			if isHidden || rates != [sides]int64{} {
				noted[id], on.brokers[id] = rates, true
			}
		}
	}
	return t.warnOnce(append(warnings, t.takeOverRates(ctx, noted, resumed, moves)...))
}

func (t *Throttler) takeOverRates(ctx context.Context, noted Rates, resumed map[int32]bool, moves []Move) (warnings []string) {
	ids := keysOf(noted)
	found, errs := readRates(ctx, t.kafka, ids)
	t.leaveRatesOfOthers(ctx, resumed, ids, found, moves)
	for i, id := range ids {
		if errs[i] != nil && noted[id] == [sides]int64{} {
			warnings = append(warnings, fmt.Sprintf("Broker %d may still have a replication throttle rate of an earlier apply, because its configs could not be read: %v. To remove the rate yourself when no reassignment needs it:\n\n  %s",
				id, errs[i], removeRates(id, rateKeys[:])))
			continue
		}
		for side, r := range found[i] {
			switch owned := &t.broker(id).owned[side]; {
			case *owned != 0: // this apply has set it
			case errs[i] != nil: // removing the noted rate is tried at the end; if that fails, it stays noted
				*owned = noted[id][side]
			case r.isLeft(t.configured, noted[id][side]):
				*owned = r.value
			case r.set && resumed[id]:
				*owned, t.broker(id).unrated = cmp.Or(max(r.value, 0), t.configured), true
				if side == leader || !found[i][leader].set {
					warnings = append(warnings, resumedText(id, side, r.value, r.wanted(t.configured)))
				}
			case r.set:
				warnings = append(warnings, fmt.Sprintf("Broker %d has a %s of %s. It stays, because it may have been set outside this provider. To remove it when no reassignment needs it:\n\n  %s",
					id, rateKeys[side], Speed(r.value), removeRates(id, rateKeys[side:side+1])))
			}
		}
	}
	return warnings
}

// leaveRatesOfOthers takes the brokers out of resumed whose rate a reassignment of another tool needs, or may
// need. Such a rate is more likely that tool's than an interrupted apply's. found has the rates of ids.
func (t *Throttler) leaveRatesOfOthers(ctx context.Context, resumed map[int32]bool, ids []int32, found [][sides]rate, moves []Move) {
	var doubtful []int32
	for i, id := range ids {
		if resumed[id] && slices.ContainsFunc(found[i][:], func(r rate) bool { return r.set && r.value != t.configured }) {
			doubtful = append(doubtful, id)
		}
	}
	if len(doubtful) == 0 {
		return
	}

	own := slices.Clone(moves)
	for name, on := range t.topics {
		for _, r := range on.owned[follower] {
			own = append(own, Move{Topic: name, Partition: r.partition})
		}
	}

	others, err := t.neededByOthers(ctx, own)
	for _, id := range doubtful {
		resumed[id] = err == nil && others[id] == ""
	}
}

// resumedText is the warning about a rate that the provider takes for that of an interrupted apply.
func resumedText(id int32, side int, found, wanted int64) string {
	return fmt.Sprintf("Broker %d had a %s of %s and throttled replicas of an interrupted apply. The provider assumes that this apply has set the rate. "+
		"It uses %s instead, and removes the rate when the reassignments have ended. If you set the rate yourself, set it again afterwards.",
		id, rateKeys[side], Speed(found), Speed(wanted))
}

// warnOnce returns the warnings that were not given before. Many topics have the same ones about a
// broker.
func (t *Throttler) warnOnce(warnings []string) []string {
	return slices.DeleteFunc(warnings, func(text string) bool {
		given := t.warned[text]
		t.warned[text] = true
		return given
	})
}

func keysOf[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
