// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// The two sides of a copy: sending as the leader of throttled replicas, and fetching as their
// follower.
const (
	leader = iota
	follower
	sides
)

// listKeys are the configs of a topic by side.
var listKeys = [sides]string(kafkaapi.ThrottledReplicasKeys())

// replica is one partition's replica on one broker.
type replica struct{ partition, broker int32 }

// every is the entry "*", which means all replicas of the topic.
var every = replica{-1, -1}

// String returns the entry as Kafka spells it: "7:2" is partition 7 on broker 2.
func (r replica) String() string {
	if r == every {
		return "*"
	}
	return fmt.Sprintf("%d:%d", r.partition, r.broker)
}

// lists are the lists of throttled replicas of a topic, by side.
type lists [sides][]replica

// parseLists reads the lists from the configs set on a topic, by name and value.
func parseLists(own map[string]string) (lists, error) {
	var l lists
	for side, key := range listKeys {
		var err error
		if l[side], err = parseList(own[key]); err != nil {
			return lists{}, err
		}
	}
	return l, nil
}

// parseList reads a list as a broker shows it: "0:1,0:2", "*" or nothing, with any blanks. Other
// text is an error, because it must not be changed.
func parseList(text string) ([]replica, error) {
	if strings.TrimSpace(text) == every.String() {
		return []replica{every}, nil
	}
	var list []replica
	for item := range strings.SplitSeq(text, ",") {
		if strings.TrimSpace(item) == "" {
			continue
		}
		partition, broker, ok := strings.Cut(strings.TrimSpace(item), ":")
		p, errP := strconv.ParseUint(partition, 10, 31)
		b, errB := strconv.ParseUint(broker, 10, 31)
		if !ok || errP != nil || errB != nil {
			return nil, fmt.Errorf("%q is not a list of throttled replicas: %q is not of the form partition:broker", text, item)
		}
		list = append(list, replica{int32(p), int32(b)})
	}
	return list, nil
}

// listText returns a list as the value of a config.
func listText(list []replica) string {
	items := make([]string, 0, len(list))
	for _, r := range list {
		items = append(items, r.String())
	}
	return strings.Join(items, ",")
}

// entriesOf returns the entries that a reassignment needs, which are those that Kafka's own tool
// sets: all present replicas as leaders, because the leader may change, and the new replicas as
// followers.
//
// The new replicas are those that the partition lacked at the provider's last reading. If another
// tool removes a replica between that reading and the start of the move, the copy that restores it
// has no throttle.
func entriesOf(m Move) lists {
	var l lists
	for _, id := range m.Adding() {
		l[follower] = append(l[follower], replica{m.Partition, id})
	}
	for _, id := range m.From {
		if len(l[follower]) > 0 {
			l[leader] = append(l[leader], replica{m.Partition, id})
		}
	}
	return l
}

func (l lists) size() int { return len(l[leader]) + len(l[follower]) }

// where returns the entries for which keep is true.
func (l lists) where(keep func(replica) bool) lists {
	for side := range l {
		l[side] = slices.DeleteFunc(slices.Clone(l[side]), func(r replica) bool { return !keep(r) })
	}
	return l
}

// explicit returns the entries without "*".
func (l lists) explicit() lists { return l.where(func(r replica) bool { return r != every }) }

func (l lists) hasEvery() bool { return l.explicit().size() < l.size() }

// without removes the entries of other lists.
func (l lists) without(other lists) lists {
	for side := range l {
		gone := map[replica]bool{}
		for _, r := range other[side] {
			gone[r] = true
		}
		l[side] = slices.DeleteFunc(slices.Clone(l[side]), func(r replica) bool { return gone[r] })
	}
	return l
}

// missing returns the entries that the lists do not cover. A "*" covers all of its side.
func (l lists) missing(entries lists) lists {
	missing := entries.without(l)
	for side := range l {
		if slices.Contains(l[side], every) {
			missing[side] = nil
		}
	}
	return missing
}

// with appends the entries that are missing.
func (l lists) with(entries lists) lists {
	missing := l.missing(entries)
	for side := range l {
		l[side] = slices.Concat(l[side], missing[side])
	}
	return l
}

// brokers returns the brokers of the explicit entries, ascending.
func (l lists) brokers() []int32 {
	var ids []int32
	for _, entries := range l.explicit() {
		for _, r := range entries {
			ids = append(ids, r.broker)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// change returns the alteration that adds and removes entries, which is empty if there is nothing to
// change. A list that becomes empty is deleted, because an empty value counts as set.
func (l lists) change(topic string, add, remove lists) kafkaapi.Alteration {
	a := kafkaapi.Alteration{Entity: kafkaapi.Topic(topic), Set: map[string]string{}}
	after := l.without(remove.without(add)).with(add)
	for side, key := range listKeys {
		switch text := listText(after[side]); {
		case text == listText(l[side]):
		case text == "":
			a.Delete = append(a.Delete, key)
		default:
			a.Set[key] = text
		}
	}
	return a
}

// errNoLists: the cluster describes topics without the lists.
var errNoLists = errors.New("this cluster has no replication throttle: topics have no config named " + listKeys[leader])

// foundLists are the lists of a topic, or the error of reading them.
type foundLists struct {
	lists
	err error
}

// readLists reads the lists of many topics. at is the broker to ask, nil for any.
func readLists(ctx context.Context, kafka Kafka, topics []string, at *int32) map[string]foundLists {
	entities := make([]kafkaapi.Entity, 0, len(topics))
	for _, name := range topics {
		entities = append(entities, kafkaapi.Topic(name))
	}
	all := make(map[string]foundLists, len(topics))
	for _, described := range kafka.DescribeConfigs(ctx, entities, kafkaapi.DescribeConfigsOptions{Keys: listKeys[:], At: at}) {
		own, known := described.OwnValues(), 0
		for _, c := range described.Configs {
			if slices.Contains(listKeys[:], c.Name) {
				known++
			}
		}
		found := foundLists{err: described.Err}
		switch {
		case found.err != nil:
		case known < int(sides):
			found.err = errNoLists
		default:
			found.lists, found.err = parseLists(own)
		}
		all[described.Entity.Name] = found
	}
	return all
}

// rateKeys are the configs of a broker by side.
var rateKeys = [sides]string{"leader.replication.throttled.rate", "follower.replication.throttled.rate"}

// Rates are the throttle rates that an apply has set on brokers and not removed, by broker id: the
// leader's and the follower's in bytes per second, 0 for none. An apply notes them in private state.
// Nil means that no apply has noted anything, as after one that was killed. Otherwise the rates of
// other brokers belong to others.
type Rates map[int32][sides]int64

// rate is one of a broker's two rates as the broker shows it, in bytes per second.
type rate struct {
	// set: the broker has a dynamic rate of its own, which is in value. It is -1 if the broker hides
	// it (Kafka before 2.6) or it is not a number.
	set   bool
	value int64
	// inherited is the rate of the cluster default or of the broker's file, 0 if there is none.
	inherited int64
}

// wanted returns the rate to set on a broker without a rate of its own. An inherited rate is
// respected by setting the same, because not every Kafka version applies it.
func (r rate) wanted(configured int64) int64 {
	if r.inherited > 0 {
		return r.inherited
	}
	return configured
}

// mayBe reports whether the broker has this rate of its own, or one whose value it hides. 0 stands for no rate.
func (r rate) mayBe(value int64) bool {
	return r.set && value != 0 && (r.value == value || r.value < 0)
}

// decide returns the rate to set, 0 to leave the present one, and the rate to remove afterwards, 0 if
// the present one was set outside this provider and stays. noted is the rate that an earlier apply
// noted as its own, 0 for nothing. resumed: reassignments were begun under a throttle by an apply that
// was killed and noted nothing. A rate that equals the configured one is taken for a killed apply's.
func (r rate) decide(configured, noted int64, resumed bool) (set, owned int64) {
	isOurs := resumed || r.mayBe(noted)
	switch wanted := r.wanted(configured); {
	case r.set && (r.value == configured || r.value == wanted && isOurs):
		return 0, r.value
	case r.set && !isOurs:
		return 0, 0
	default:
		return wanted, wanted
	}
}

// isLeft returns whether an earlier apply has set the rate: it is the noted or the configured one.
func (r rate) isLeft(configured, noted int64) bool {
	return r.set && r.value > 0 && (r.value == noted || r.value == configured)
}

// readRates reads the rates of each broker from the broker itself.
func readRates(ctx context.Context, kafka Kafka, brokers []int32) ([][sides]rate, []error) {
	entities := make([]kafkaapi.Entity, 0, len(brokers))
	for _, id := range brokers {
		entities = append(entities, kafkaapi.BrokerEntity(id))
	}
	rates, errs := make([][sides]rate, len(brokers)), make([]error, len(brokers))
	for i, described := range kafka.DescribeConfigs(ctx, entities, kafkaapi.DescribeConfigsOptions{Keys: rateKeys[:], Synonyms: true}) {
		rates[i] = ratesOf(described)
		if described.Err != nil {
			errs[i] = fmt.Errorf("the rates of broker %d: %w", brokers[i], described.Err)
		}
	}
	return rates, errs
}

// ratesOf reads the rates from a broker's configs with their synonyms.
func ratesOf(broker kafkaapi.EntityConfigs) (rates [sides]rate) {
	for _, c := range broker.Configs {
		side := slices.Index(rateKeys[:], c.Name)
		if side < 0 {
			continue
		}
		r := &rates[side]
		if broker.Entity.Own(c) {
			r.set, r.value = true, number(c.Value)
		}
		layers := c.Synonyms
		if len(layers) == 0 {
			layers = []kafkaapi.Synonym{{Name: c.Name, Value: c.Value, Source: c.Source}}
		}
		for _, layer := range layers {
			if r.inherited == 0 && (layer.Source == kafkaapi.SourceDynamicDefaultBroker || layer.Source == kafkaapi.SourceStaticBroker) {
				r.inherited = max(number(layer.Value), 0)
			}
		}
		if r.inherited == math.MaxInt64 { // Kafka's value for no limit
			r.inherited = 0
		}
	}
	return rates
}

// number parses a rate. It returns -1 for other text.
func number(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return -1
	}
	return n
}

// setRates returns the alteration that sets a broker's rates. Those that are 0 stay as they are.
func setRates(broker int32, rates [sides]int64) kafkaapi.Alteration {
	a := kafkaapi.Alteration{Entity: kafkaapi.BrokerEntity(broker), Set: map[string]string{}}
	for side, value := range rates {
		if value != 0 {
			a.Set[rateKeys[side]] = strconv.FormatInt(value, 10)
		}
	}
	return a
}

// Limits are the rates that will apply to one broker's copies, in bytes per second.
type Limits struct {
	In, Out int64
	// Others: at least one of them was set outside this provider and is used instead of the
	// configured rate.
	Others bool
}

// EarlierApply has the signs of an earlier apply whose rates may still be set.
type EarlierApply struct {
	// Noted are the rates that it has noted, nil for none.
	Noted Rates
	// Resumed are the brokers of reassignments that it began. So are those in the throttled replicas of Topics.
	Resumed []int32
	Topics  []string
	// Moves are the reassignments that the next apply waits for.
	Moves []Move
}

// ReadLimits returns, before anything is written, the limits that brokers will have under a
// throttle of so many bytes per second. It reads more than their rates only if a broker has another
// one. Brokers that do not respond are left out.
func ReadLimits(ctx context.Context, kafka Kafka, brokers []int32, bytesPerSecond int64, earlier EarlierApply) map[int32]Limits {
	found, errs := readRates(ctx, kafka, brokers)
	differs := func(r rate) bool { return r.set && r.value != bytesPerSecond }

	resumed := map[int32]bool{}
	if earlier.Noted == nil && slices.ContainsFunc(found, func(r [sides]rate) bool { return slices.ContainsFunc(r[:], differs) }) {
		ids := earlier.Resumed
		for _, l := range readLists(ctx, kafka, earlier.Topics, nil) {
			ids = slices.Concat(ids, l.brokers())
		}
		for _, id := range ids {
			resumed[id] = true
		}
		New(kafka, bytesPerSecond).leaveRatesOfOthers(ctx, resumed, brokers, found, earlier.Moves)
	}

	limits := map[int32]Limits{}
	for i, id := range brokers {
		if errs[i] == nil {
			limits[id] = limitsOf(found[i], bytesPerSecond, earlier.Noted[id], resumed[id])
		}
	}
	return limits
}

// Applies reports whether a topic has throttled replicas, and one of the brokers has a rate for them.
func (t Throttled) Applies(ctx context.Context, kafka Kafka, topic string, brokers []int32) bool {
	found := t.lists[topic].lists
	if len(found[leader])+len(found[follower]) == 0 {
		return false
	}

	rates, _ := readRates(ctx, kafka, brokers) // a broker that does not respond has none
	return slices.ContainsFunc(rates, func(r [sides]rate) bool {
		return slices.ContainsFunc(r[:], func(side rate) bool { return side.set || side.inherited > 0 })
	})
}

func limitsOf(found [sides]rate, configured int64, noted [sides]int64, resumed bool) Limits {
	var limit [sides]int64
	var l Limits
	for side, r := range found {
		_, limit[side] = r.decide(configured, noted[side], resumed)
		l.Others = l.Others || limit[side] == 0 || r.inherited > 0
		if limit[side] == 0 {
			limit[side] = cmp.Or(max(r.value, 0), r.wanted(configured)) // a hidden one may be higher
		}
	}
	l.Out, l.In = limit[leader], limit[follower]
	return l
}

// Speed formats a rate for messages, with the number of bytes: rates are easily mistaken by a
// factor of a million.
func Speed(bytesPerSecond int64) string {
	if bytesPerSecond < 0 {
		return "a hidden value"
	}
	return fmt.Sprintf("%s/s (%d bytes per second)", humanize.Bytes(uint64(bytesPerSecond)), bytesPerSecond)
}
