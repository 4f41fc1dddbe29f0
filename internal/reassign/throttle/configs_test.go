// SPDX-License-Identifier: MPL-2.0

package throttle

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// The entries are the same as those of Kafka's own tool: the leader list has the present replicas,
// and the follower list the new ones. A reassignment that copies nothing needs none.
func TestEntriesAreThoseOfKafkasOwnTool(t *testing.T) {
	for _, tt := range []struct {
		name             string
		from, to         []int32
		leader, follower string
	}{
		{"swap", []int32{1, 2}, []int32{1, 3}, "7:1,7:2", "7:3"},
		{"all new", []int32{1, 2}, []int32{4, 3}, "7:1,7:2", "7:4,7:3"},
		{"more replicas", []int32{1}, []int32{1, 2, 3}, "7:1", "7:2,7:3"},
		{"fewer replicas", []int32{1, 2}, []int32{1}, "", ""},
		{"order only", []int32{1, 2}, []int32{2, 1}, "", ""},
	} {
		e := entriesOf(Move{Partition: 7, From: tt.from, To: tt.to})
		if listText(e[leader]) != tt.leader || listText(e[follower]) != tt.follower {
			t.Errorf("%s: leader %q, follower %q; want %q and %q", tt.name, listText(e[leader]), listText(e[follower]), tt.leader, tt.follower)
		}
	}
}

// Each topic has one alteration. It sets the merged lists and deletes those that became empty.
// Without a change there is no alteration, and a "*" never changes.
func TestListsOfATopicChangeInOneAlteration(t *testing.T) {
	for _, tt := range []struct {
		name                string
		thereLead, thereFol string
		add, remove         lists
		set                 map[string]string
		del                 []string
		none                bool
	}{
		{name: "first", add: lists{pairs("0:1"), pairs("0:3")}, set: map[string]string{listKeys[leader]: "0:1", listKeys[follower]: "0:3"}},
		{name: "with others", thereLead: "5:1", add: lists{pairs("0:1"), pairs("0:3")}, set: map[string]string{listKeys[leader]: "5:1,0:1", listKeys[follower]: "0:3"}},
		{name: "there already", thereLead: "0:1", thereFol: "0:3", add: lists{pairs("0:1"), pairs("0:3")}, none: true},
		{name: "star", thereLead: "*", thereFol: "*", add: lists{pairs("0:1"), pairs("0:3")}, none: true},
		{name: "star on one side", thereLead: "*", add: lists{pairs("0:1"), pairs("0:3")}, set: map[string]string{listKeys[follower]: "0:3"}},
		{name: "last goes", thereLead: "0:1", thereFol: "0:3", remove: lists{pairs("0:1"), pairs("0:3")}, del: listKeys[:]},
		{name: "others stay", thereLead: "0:1,5:1", thereFol: "0:3", remove: lists{pairs("0:1"), pairs("0:3")}, set: map[string]string{listKeys[leader]: "5:1"}, del: listKeys[follower:]},
		{name: "removed already", remove: lists{pairs("0:1"), pairs("0:3")}, none: true},
		{name: "star set in the meantime", thereLead: "*", thereFol: "0:3", remove: lists{pairs("0:1"), pairs("0:3")}, del: listKeys[follower:]},
		{
			name: "next batch", thereLead: "0:1", thereFol: "0:3", add: lists{pairs("1:1"), pairs("1:3")}, remove: lists{pairs("0:1"), pairs("0:3")},
			set: map[string]string{listKeys[leader]: "1:1", listKeys[follower]: "1:3"},
		},
		{name: "again", thereLead: "0:1", thereFol: "0:3", add: lists{pairs("0:1"), pairs("0:3")}, remove: lists{pairs("0:1"), pairs("0:3")}, none: true},
	} {
		l, err := parseLists(map[string]string{listKeys[leader]: tt.thereLead, listKeys[follower]: tt.thereFol})
		if err != nil {
			t.Fatal(err)
		}
		a := l.change("orders", tt.add, tt.remove)
		if changes := len(a.Set)+len(a.Delete) > 0; changes == tt.none || a.Entity != kafkaapi.Topic("orders") || !maps.Equal(a.Set, tt.set) && !tt.none && len(a.Set)+len(tt.set) > 0 || !slices.Equal(a.Delete, tt.del) {
			t.Errorf("%s: %+v", tt.name, a)
		}
	}
}

// LeftOn is true for an explicit entry of a partition that is not being moved, and false for a "*"
// and for a list that cannot be read.
func TestUnneededEntriesAreFound(t *testing.T) {
	moving := func(p int32) bool { return p == 1 }
	for _, tt := range []struct {
		leader, follower string
		want             bool
	}{
		{"", "", false}, {"*", "*", false}, {"0:1", "", true}, {"", "0:1", true}, {"1:1,1:2", "1:3", false}, {"1:1,0:2", "1:3", true},
		{"*", "0:3", true}, {"*", "1:3", false}, {"nonsense", "0:1", false},
	} {
		if got := LeftOn(map[string]string{listKeys[leader]: tt.leader, listKeys[follower]: tt.follower}, moving); got != tt.want {
			t.Errorf("%q and %q: found unneeded entries: %v", tt.leader, tt.follower, got)
		}
	}
}

// Reassignments by other tools need the rates of these brokers.
func TestBrokersOfOtherReassignmentsAreFound(t *testing.T) {
	star, _ := parseLists(map[string]string{listKeys[leader]: "*"})
	explicit, _ := parseLists(map[string]string{listKeys[leader]: "0:1,1:2", listKeys[follower]: "0:3,1:4"})
	carriers := map[string]foundLists{"explicit": {lists: explicit}, "star": {lists: star}, "hidden": {err: kafkaapi.ErrNotAuthorized}}
	got := throttledBrokers(carriers, map[string]map[int32]kafkaapi.Reassignment{
		"explicit": {0: {Replicas: []int32{3, 1, 9}, Adding: []int32{3}}},
		"star":     {4: {Replicas: []int32{5, 6}, Adding: []int32{6}}},
		"hidden":   {0: {Replicas: []int32{7}, Adding: []int32{7}}},
	})
	if want := map[int32]string{1: "explicit", 3: "explicit", 5: "star", 6: "star", 7: "hidden"}; !maps.Equal(got, want) {
		t.Errorf("Needed: %v, want %v", got, want)
	}
}

func TestReassignmentOfADeletedTopicNeedsNoRates(t *testing.T) {
	got := throttledBrokers(map[string]foundLists{"deleted": {err: kafkaapi.ErrUnknownTopic}},
		map[string]map[int32]kafkaapi.Reassignment{"deleted": {0: {Replicas: []int32{1, 2}, Adding: []int32{2}}}})
	if len(got) > 0 {
		t.Errorf("Needed: %v", got)
	}
}

// pairs reads replicas from a text such as "0:1,0:2".
func pairs(text string) []replica {
	list, err := parseList(text)
	if err != nil {
		panic("not a list of entries: " + text)
	}
	return list
}

// Lists are read like Kafka reads them. A list that cannot be read is an error.
func TestListsAreReadLikeKafkaReadsThem(t *testing.T) {
	for _, tt := range []struct {
		text, want string
		wrong      bool
	}{
		{text: "", want: ""},
		{text: "  ", want: ""},
		{text: "*", want: "*"},
		{text: " * ", want: "*"},
		{text: "0:1", want: "0:1"},
		{text: "0:1,0:2,12:3", want: "0:1,0:2,12:3"},
		{text: " 0:1 , 0:2 ", want: "0:1,0:2"},
		{text: "0:1,,0:2,", want: "0:1,0:2"},
		{text: "7:2,0:1", want: "7:2,0:1"}, // in any order
		{text: "0:1,*", wrong: true},
		{text: "0", wrong: true},
		{text: "0:", wrong: true},
		{text: ":1", wrong: true},
		{text: "0:1:2", wrong: true},
		{text: "-1:1", wrong: true},
		{text: "0:-1", wrong: true},
		{text: "0:99999999999", wrong: true},
		{text: "none", wrong: true},
	} {
		l, err := parseList(tt.text)
		if tt.wrong {
			if err == nil || !strings.Contains(err.Error(), tt.text) {
				t.Errorf("%q is read as %q, %v; want an error that quotes it", tt.text, l, err)
			}
			continue
		}
		if err != nil || listText(l) != tt.want {
			t.Errorf("%q is read as %q, %v; want %q", tt.text, listText(l), err, tt.want)
		}
	}
}

// Entries are added to a list and removed from it without a change to the others, and never
// repeated.
func TestMergingKeepsOtherEntries(t *testing.T) {
	for _, tt := range []struct{ there, add, remove, with, without string }{
		{"", "0:1,0:2", "0:1", "0:1,0:2", ""},
		{"5:9", "0:1", "0:1", "5:9,0:1", "5:9"},
		{"0:1,5:9", "0:1,0:2", "0:1", "0:1,5:9,0:2", "5:9"},
		{"*", "0:1", "0:1", "*", "*"},
		{"0:1", "", "", "0:1", "0:1"},
	} {
		l := lists{leader: pairs(tt.there)}
		if got := listText(l.with(lists{leader: pairs(tt.add)})[leader]); got != tt.with {
			t.Errorf("%q with %q is %q, want %q", tt.there, tt.add, got, tt.with)
		}
		if got := listText(l.without(lists{leader: pairs(tt.remove)})[leader]); got != tt.without {
			t.Errorf("%q without %q is %q, want %q", tt.there, tt.remove, got, tt.without)
		}
		if got := listText(l[leader]); got != tt.there {
			t.Errorf("%q became %q", tt.there, got)
		}
	}
}

// The rates in private state are read back unchanged. No rates are something else than no notes.
func TestRatesInPrivateState(t *testing.T) {
	type private struct {
		Throttle Rates `json:"throttle,omitzero"`
	}
	for want, noted := range map[string]Rates{
		`{"throttle":{"1":[10000000,0],"3":[0,10000000]}}`: {1: {10_000_000, 0}, 3: {0, 10_000_000}}, `{"throttle":{}}`: {}, `{}`: nil,
	} {
		raw, err := json.Marshal(private{noted})
		if err != nil || string(raw) != want {
			t.Errorf("Private state has %s, %v\nwant %s", raw, err, want)
		}
		var back private
		if err := json.Unmarshal(raw, &back); err != nil || !reflect.DeepEqual(back.Throttle, noted) {
			t.Errorf("It is read as %+v, %v", back, err)
		}
	}
}

// The tool that has set a rate decides whether the rate is kept or changed.
func TestRatesOfAnOperatorAreNotChanged(t *testing.T) {
	const configured = 100
	for _, tt := range []struct {
		name    string
		rate    rate
		noted   int64
		resumed bool
		set     int64
		owned   int64
	}{
		{name: "none", set: 100, owned: 100},
		{name: "cluster default or file", rate: rate{inherited: 30}, set: 30, owned: 30},
		{name: "an operator's", rate: rate{set: true, value: 70}},
		{name: "an operator's over a default", rate: rate{set: true, value: 30, inherited: 30}},
		{name: "hidden", rate: rate{set: true, value: -1}},
		{name: "hidden, noted", rate: rate{set: true, value: -1}, noted: 100, set: 100, owned: 100},
		{name: "as configured", rate: rate{set: true, value: 100}, owned: 100},
		{name: "noted, as configured", rate: rate{set: true, value: 100}, noted: 100, owned: 100},
		{name: "noted, configuration changed", rate: rate{set: true, value: 50}, noted: 50, set: 100, owned: 100},
		{name: "noted, changed since", rate: rate{set: true, value: 60}, noted: 50},
		{name: "noted, deleted since", noted: 50, set: 100, owned: 100},
		{name: "noted, same as inherited", rate: rate{set: true, value: 30, inherited: 30}, noted: 30, owned: 30},
		{name: "of a killed apply", rate: rate{set: true, value: 50}, resumed: true, set: 100, owned: 100},
		{name: "of a killed apply, as configured", rate: rate{set: true, value: 100}, resumed: true, owned: 100},
		{name: "of a killed apply, same as inherited", rate: rate{set: true, value: 30, inherited: 30}, resumed: true, owned: 30},
	} {
		if set, owned := tt.rate.decide(configured, tt.noted, tt.resumed); set != tt.set || owned != tt.owned {
			t.Errorf("%s: set %d and remove %d, want %d and %d", tt.name, set, owned, tt.set, tt.owned)
		}
	}
}

// Rates on the brokers of unneeded entries are removed if they were noted or are as configured.
func TestOnlyOwnRatesAreRemoved(t *testing.T) {
	for _, tt := range []struct {
		rate              rate
		configured, noted int64
		ours              bool
	}{
		{rate{}, 100, 100, false},
		{rate{set: true, value: 100}, 100, 0, true},
		{rate{set: true, value: 50}, 100, 50, true},
		{rate{set: true, value: 50}, 0, 50, true},
		{rate{set: true, value: 70}, 100, 50, false},
		{rate{set: true, value: -1}, 100, 0, false},
		{rate{set: true, value: 0}, 0, 0, false},
	} {
		if ours := tt.rate.isLeft(tt.configured, tt.noted); ours != tt.ours {
			t.Errorf("%+v with %d configured and %d noted: %v", tt.rate, tt.configured, tt.noted, ours)
		}
	}
}

// A rate counts as set because of its source, not because of its value.
func TestSetAndInheritedRatesAreDistinguished(t *testing.T) {
	described := func(value string, source kafkaapi.Source, layers ...kafkaapi.Synonym) kafkaapi.Config {
		return kafkaapi.Config{Name: rateKeys[leader], Value: value, Source: source, Synonyms: layers}
	}
	layer := func(value string, source kafkaapi.Source) kafkaapi.Synonym {
		return kafkaapi.Synonym{Name: rateKeys[leader], Value: value, Source: source}
	}
	for _, tt := range []struct {
		name   string
		config kafkaapi.Config
		want   rate
	}{
		{"default", described("9223372036854775807", kafkaapi.SourceDefault, layer("9223372036854775807", kafkaapi.SourceDefault)), rate{}},
		{"own", described("70", kafkaapi.SourceDynamicBroker, layer("70", kafkaapi.SourceDynamicBroker)), rate{set: true, value: 70}},
		{"own over default and file", described("70", kafkaapi.SourceDynamicBroker, layer("70", kafkaapi.SourceDynamicBroker),
			layer("60", kafkaapi.SourceDynamicDefaultBroker), layer("50", kafkaapi.SourceStaticBroker)), rate{set: true, value: 70, inherited: 60}},
		{"cluster default", described("60", kafkaapi.SourceDynamicDefaultBroker, layer("60", kafkaapi.SourceDynamicDefaultBroker)), rate{inherited: 60}},
		{"file", described("50", kafkaapi.SourceStaticBroker, layer("50", kafkaapi.SourceStaticBroker)), rate{inherited: 50}},
		{"no limit in the file", described("9223372036854775807", kafkaapi.SourceStaticBroker, layer("9223372036854775807", kafkaapi.SourceStaticBroker)), rate{}},
		{"without synonyms", described("60", kafkaapi.SourceDynamicDefaultBroker), rate{inherited: 60}},
		{"hidden", described("", kafkaapi.SourceDynamicBroker), rate{set: true, value: -1}},
	} {
		got := ratesOf(kafkaapi.EntityConfigs{Entity: kafkaapi.BrokerEntity(1), Configs: []kafkaapi.Config{tt.config, {Name: "log.retention.ms", Value: "5"}}})
		if got[leader] != tt.want || got[follower] != (rate{}) {
			t.Errorf("%s: %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

// A broker's rate is removed with its last reassignment, and entries with the last of their topic.
func TestThrottleIsRemovedWithTheLastReassignment(t *testing.T) {
	move := func(topic string, p int32, from, to []int32) Move {
		return Move{Topic: topic, Partition: p, From: from, To: to}
	}
	first, second, other := move("a", 0, []int32{1}, []int32{2}), move("a", 1, []int32{1}, []int32{3}), move("b", 0, []int32{4}, []int32{1})
	held := func(configured int64) *Throttler {
		th := New(nil, configured)
		for _, m := range []Move{first, second, other} {
			th.topic(m.Topic).addOwned(entriesOf(m))
		}
		for id := int32(1); id <= 4; id++ {
			th.broker(id).owned = [sides]int64{100, 100}
		}
		return th
	}
	for _, tt := range []struct {
		name       string
		configured int64
		needed     []Move
		brokers    []int32
		topics     []string
	}{
		{"all go on", 100, []Move{first, second, other}, nil, nil},
		{"one ends", 100, []Move{second, other}, []int32{2}, []string{"a"}},
		{"a topic ends", 100, []Move{other}, []int32{2, 3}, []string{"a"}},
		{"all end", 100, nil, []int32{1, 2, 3, 4}, []string{"a", "b"}},
		{"throttle removed from the configuration", 0, []Move{first, second, other}, []int32{1, 2, 3, 4}, nil},
	} {
		th := held(tt.configured)
		brokers, topics := th.unneeded(tt.needed)
		if !slices.Equal(brokers, tt.brokers) || !slices.Equal(topics, tt.topics) {
			t.Errorf("%s: brokers %v, topics %v; want %v and %v", tt.name, brokers, topics, tt.brokers, tt.topics)
		}
	}
	th := held(100)
	th.unneeded([]Move{second, other})
	if got := listText(th.topics["a"].stale[follower]); got != "0:2" {
		t.Errorf("The unneeded entries are %q", got)
	}
	// Held has the rates of the topic's own reassignments, without those that only others still need.
	if got, want := th.Held("a"), (Rates{1: {100, 100}, 2: {100, 100}, 3: {100, 100}}); !maps.Equal(got, want) {
		t.Errorf("Held: %+v, want %+v", got, want)
	}
	th.unneeded([]Move{other})
	if got := th.Held("a"); got != nil {
		t.Errorf("Held of a topic that has nothing: %+v", got)
	}
	th.brokers[2].stuck = true
	if got := th.Held("a"); !maps.Equal(got, Rates{2: {100, 100}}) {
		t.Errorf("Held with a rate that could not be removed: %+v", got)
	}
	if got := th.Held("unknown"); got != nil {
		t.Errorf("Held of another topic: %+v", got)
	}
}

// The plan reports these limits.
func TestPlanKnowsTheRatesThatApply(t *testing.T) {
	const configured = 100
	both := func(r rate) [sides]rate { return [sides]rate{r, r} }
	for _, tt := range []struct {
		name    string
		found   [sides]rate
		noted   int64
		resumed bool
		want    Limits
	}{
		{"nothing set", [sides]rate{}, 0, false, Limits{100, 100, false}},
		{"an operator's", both(rate{set: true, value: 70}), 0, false, Limits{70, 70, true}},
		{"one side", [sides]rate{leader: {set: true, value: 70}}, 0, false, Limits{In: 100, Out: 70, Others: true}},
		{"cluster default", both(rate{inherited: 30}), 0, false, Limits{30, 30, true}},
		{"as configured", both(rate{set: true, value: 100}), 0, false, Limits{100, 100, false}},
		{"noted", both(rate{set: true, value: 50}), 50, false, Limits{100, 100, false}},
		{"of a killed apply", both(rate{set: true, value: 50}), 0, true, Limits{100, 100, false}},
		{"hidden", both(rate{set: true, value: -1}), 0, false, Limits{100, 100, true}},
	} {
		if got := limitsOf(tt.found, configured, [sides]int64{tt.noted, tt.noted}, tt.resumed); got != tt.want {
			t.Errorf("%s: %+v, want %+v", tt.name, got, tt.want)
		}
	}
}

func TestEntryOfACancelledCopyNeedsNoRate(t *testing.T) {
	entries, err := parseLists(map[string]string{listKeys[leader]: "0:1", listKeys[follower]: "0:2,0:3"})
	got := throttledBrokers(map[string]foundLists{"orders": {entries, err}},
		map[string]map[int32]kafkaapi.Reassignment{"orders": {0: {Replicas: []int32{3, 1}}}})
	if len(got) != 2 || got[2] != "" {
		t.Errorf("The brokers that need a rate are %v", got)
	}
}
