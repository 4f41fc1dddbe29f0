// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const hour, day, month = "3600000", "86400000", "2592000000"

// tenDaysOld has records on broker 1 that a loss deletes if it keeps less than ten days.
func tenDaysOld(loss Loss) Records {
	p := Partition{Replicas: []int32{1}, End: 10, Bytes: -1}
	if ms, ok := loss.MaxAge(); ok && ms < 864_000_000 {
		p.Kept = -1
	}
	return Records{Partitions: []Partition{p}}
}

func orders[T any](all []T) [][]T {
	if len(all) < 2 {
		return [][]T{all}
	}

	var found [][]T
	for i := range all {
		for _, rest := range orders(slices.Concat(all[:i], all[i+1:])) {
			found = append(found, append([]T{all[i]}, rest...))
		}
	}
	return found
}

// risksOf returns the IDs of the risks that a plan reports if it sees the edits in this order.
func risksOf(c Inheritance, edits []Edit, judge func(Inheritance) []Finding) string {
	var ids []string
	for i, edit := range edits {
		c.Planned, c.Others = edit, edits[:i]
		for _, f := range slices.DeleteFunc(judge(c), Finding.IsNote) {
			ids = append(ids, f.ID())
		}
	}
	return strings.Join(slices.Compact(ids), " ")
}

func setAt(level Level, key, value string) Edit {
	return Edit{Level: level, Broker: 1, Set: Values{key: value}}
}

func resetAt(level Level, key string) Edit {
	return Edit{Level: level, Broker: 1, Reset: []string{key}}
}

func TestLossesAddUpInEveryOrder(t *testing.T) {
	long := Values{retentionMs: month}
	lowerDefault := setAt(DefaultLevel, retentionMs, day)

	for name, c := range map[string]struct {
		own, broker Values
		edits       []Edit
		loses       bool
	}{
		"topic and default":  {long, nil, []Edit{resetAt(TopicLevel, retentionMs), lowerDefault}, true},
		"two resets":         {long, nil, []Edit{resetAt(TopicLevel, retentionMs), resetAt(DefaultLevel, retentionMs)}, true},
		"broker and default": {nil, long, []Edit{resetAt(BrokerLevel, retentionMs), lowerDefault}, true},
		"three":              {long, long, []Edit{resetAt(TopicLevel, retentionMs), resetAt(BrokerLevel, retentionMs), lowerDefault}, true},
		"two of three":       {long, long, []Edit{resetAt(TopicLevel, retentionMs), lowerDefault}, false},
		"policy":             {Values{cleanupPolicy: "compact"}, nil, []Edit{resetAt(TopicLevel, cleanupPolicy), lowerDefault}, true},
		"no excuse by topic": {nil, nil, []Edit{setAt(TopicLevel, retentionMs, month), lowerDefault}, true},
		"no excuse by broker": {
			long, Values{retentionMs: day}, []Edit{resetAt(TopicLevel, retentionMs), setAt(BrokerLevel, retentionMs, month)}, true,
		},
		"another broker": {
			long, nil, []Edit{resetAt(TopicLevel, retentionMs), {Level: BrokerLevel, Broker: 2, Set: Values{retentionMs: day}}}, false,
		},
	} {
		layers := kafkaDefaults()
		layers[DefaultLevel] = long
		other := layers
		layers[BrokerLevel] = c.broker
		inheritance := Inheritance{Topic: "orders", Own: c.own, Brokers: map[int32]Layers{1: layers, 2: other}}

		for _, edits := range orders(c.edits) {
			got := risksOf(inheritance, edits, func(c Inheritance) []Finding {
				// Package riskcheck judges ResetsApart, and tests the order of those risks.
				return slices.DeleteFunc(c.Loss().Findings(tenDaysOld(c.Loss())), func(f Finding) bool { return f.Risk == Overwrite })
			})
			if got != map[bool]string{true: "data_loss:orders"}[c.loses] {
				t.Errorf("%s: %+v has the risks %q", name, edits, got)
			}
		}
	}
}

func TestValueOfAnotherResourceStaysHidden(t *testing.T) {
	secret := setAt(DefaultLevel, retentionMs, hour)
	secret.Hidden = []string{retentionMs}

	got := Inheritance{
		Own:     Values{retentionMs: day},
		Brokers: map[int32]Layers{1: kafkaDefaults()},
		Planned: resetAt(TopicLevel, retentionMs),
		Others:  []Edit{secret},
	}.Loss().Causes()
	if got != "retention.ms: (sensitive value) -> (sensitive value). This includes the planned change of the cluster default." {
		t.Errorf("got %q", got)
	}
}

func TestBrokerThatIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		own       Values
		edit      Edit
		isOffline bool
		want      string
	}{
		"raised":           {nil, setAt(TopicLevel, retentionMs, month), false, ""},
		"raised, offline":  {nil, setAt(TopicLevel, retentionMs, month), true, "retention.ms: (not known yet) -> 30 days (broker 2)."},
		"own value raised": {Values{retentionMs: day}, setAt(TopicLevel, retentionMs, month), true, ""},
		"lowered":          {nil, setAt(TopicLevel, retentionMs, day), false, "retention.ms: 7 days -> 1 day."},
		"reset":            {Values{retentionMs: day}, resetAt(TopicLevel, retentionMs), false, "retention.ms: 1 day -> (not known yet) (broker 2)."},
	} {
		inheritance := Inheritance{Own: c.own, Brokers: map[int32]Layers{1: kafkaDefaults()}, Planned: c.edit}
		inheritance.AddDownBroker(2, kafkaDefaults(), c.isOffline)
		if got := inheritance.Loss().Causes(); got != c.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestMinimumOfEachLeader(t *testing.T) {
	brokers := map[int32]Layers{1: kafkaDefaults().With(BrokerLevel, MinInSync, "3"), 2: kafkaDefaults()}

	for name, c := range map[string]struct {
		own    Values
		edit   Edit
		leader int32
		stops  bool
	}{
		"set above the leader's": {nil, setAt(TopicLevel, MinInSync, "3"), 2, true},
		"set to the leader's":    {nil, setAt(TopicLevel, MinInSync, "3"), 1, false},
		"reset to a high one":    {Values{MinInSync: "2"}, resetAt(TopicLevel, MinInSync), 1, true},
		"reset to a low one":     {Values{MinInSync: "2"}, resetAt(TopicLevel, MinInSync), 2, false},
	} {
		partitions := []ReplicaCount{{Replicas: 3, InSync: 2, Leader: c.leader}, {Partition: 1, Replicas: 3, InSync: 3, Leader: 3 - c.leader}}
		inheritance := Inheritance{Own: c.own, Brokers: brokers, Planned: c.edit}

		for answering := range brokers {
			change := inheritance.WithMinimums(inheritance.change(answering, []Edit{c.edit}), partitions)
			change.Replication = Replication{Partitions: partitions, Capped: true}
			if got := TopicOutage("orders", change); strings.Contains(fmt.Sprint(got), "will cause an outage") != c.stops {
				t.Errorf("%s, described by broker %d: got %v", name, answering, got)
			}
		}
	}
}

func TestMinimumsAddUpInEveryOrder(t *testing.T) {
	inheritance := Inheritance{Topic: "orders", Own: Values{MinInSync: "2"}, Brokers: map[int32]Layers{1: kafkaDefaults()}}

	for inSync, want := range map[int64]string{1: "", 2: "outage:orders", 3: ""} { // with 1, producers fail already
		replication := Replication{Partitions: []ReplicaCount{{Replicas: 3, InSync: inSync, Leader: 1}}, Capped: true}
		for _, edits := range orders([]Edit{resetAt(TopicLevel, MinInSync), setAt(DefaultLevel, MinInSync, "3")}) {
			if got := risksOf(inheritance, edits, func(c Inheritance) []Finding { return c.Together(replication, nil) }); got != want {
				t.Errorf("%d in sync, %+v: got %q", inSync, edits, got)
			}
		}
	}
}

func TestMinimumAndReplicasInEitherOrder(t *testing.T) {
	one := []ReplicaCount{{Topic: "orders", Replicas: 1, InSync: 1}}
	ofTopic, ofDefault := setAt(TopicLevel, MinInSync, "2"), setAt(DefaultLevel, MinInSync, "2")
	ofTopic.Request, ofDefault.Request = "topic", "default"

	for name, c := range map[string]struct {
		change ReplicaChange
		edit   Edit
		capped bool
		says   string
	}{
		"copy":                 {ReplicaChange{Copied: one}, ofTopic, true, "fail during the copy"},
		"copy and default":     {ReplicaChange{Copied: one}, ofDefault, true, "of the cluster default raises"},
		"copy, enough":         {ReplicaChange{Copied: []ReplicaCount{{Replicas: 2}}}, ofTopic, true, ""},
		"one resource":         {ReplicaChange{Copied: one, Request: "topic", Declared: 2, Waits: true}, ofTopic, true, ""},
		"one that cannot wait": {ReplicaChange{Copied: one, Request: "topic", Declared: 2}, ofTopic, true, "fail during the copy"},
		"own value comes late": {ReplicaChange{Copied: one, Request: "topic", Declared: 2, Waits: true}, ofDefault, true, "during the copy"},
		"own value protects":   {ReplicaChange{Copied: one, Request: "topic", Declared: 1, Waits: true}, ofDefault, true, ""},
		"fewer":                {ReplicaChange{Shrunk: one}, ofTopic, true, needsAllReplicas},
		"fewer, old Kafka":     {ReplicaChange{Shrunk: one}, ofTopic, false, "will fail"},
		"new partition":        {ReplicaChange{Added: []ReplicaCount{{Replicas: 2, InSync: 1}}}, ofTopic, true, "will reject producers"},
	} {
		c.change.Topic, c.change.Brokers = "orders", []int32{1}
		brokers := map[int32]Layers{1: kafkaDefaults(), 2: kafkaDefaults().With(BrokerLevel, MinInSync, "3")}

		replicasLast := Inheritance{Brokers: brokers, Others: []Edit{c.edit}}.Replicas(c.change, c.capped)
		editLast := Inheritance{Brokers: brokers, Planned: c.edit}.Together(Replication{Capped: c.capped}, []ReplicaChange{c.change})
		if !slices.Equal(replicasLast, editLast) || (len(editLast) == 0) != (c.says == "") || !strings.Contains(fmt.Sprint(editLast), c.says) {
			t.Errorf("%s: got %v and %v", name, replicasLast, editLast)
		}
	}
}

func TestUnreadRecordsOfADefaultComeFirst(t *testing.T) {
	ofTopics := []Finding{NotChecked(DataLoss, "a", "", Reason{}), Harm(DataLoss, "b", "", ""), Harm(UnreadDataLoss, "c", "", "")}
	if got := verdicts(DefaultFindings("the cluster default", Loss{}, ofTopics)); got != "unread_data_loss:c data_loss:b data_loss:a?" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyAKnownSizeChangesIndexes(t *testing.T) {
	known, unknown := setAt(TopicLevel, segmentIndexBytes, "100"), setAt(TopicLevel, segmentIndexBytes, Unknown)
	if !known.ChangesIndex() || unknown.ChangesIndex() || setAt(TopicLevel, retentionMs, "100").ChangesIndex() {
		t.Error("ChangesIndex has the wrong result")
	}
}

func TestEditsAreTheSameOnlyInAllParts(t *testing.T) {
	edit := Edit{Level: BrokerLevel, Broker: 1, Set: Values{"a": "1"}, Reset: []string{"b"}}
	for name, change := range map[string]func(*Edit){
		"request": func(e *Edit) { e.Request = "again" },
		"level":   func(e *Edit) { e.Level = DefaultLevel },
		"broker":  func(e *Edit) { e.Broker = 2 },
		"set":     func(e *Edit) { e.Set = nil },
		"reset":   func(e *Edit) { e.Reset = nil },
	} {
		other := edit
		if change(&other); edit.Same(other) != (name == "request") {
			t.Errorf("With another %s, Same is %t", name, edit.Same(other))
		}
	}
}

func TestOutageOfTwoEditsNamesBoth(t *testing.T) {
	const both = "by the planned changes of broker 1 and the cluster default"
	lower := setAt(DefaultLevel, maxMessageBytes, "10")
	c := Inheritance{Brokers: map[int32]Layers{1: {BrokerLevel: {maxMessageBytes: "1000000"}}}, Planned: lower}
	if got := c.BrokerOutageTogether(1, Self{}, ""); len(got) > 0 {
		t.Errorf("The broker keeps its own limit: %v", got)
	}

	c.Others = []Edit{resetAt(BrokerLevel, maxMessageBytes)}
	if got := c.BrokerOutageTogether(1, Self{}, ""); verdicts(got) != "outage:broker/1" || !strings.Contains(got[0].Detail, both) {
		t.Errorf("got %v", got)
	}
}

func TestOutageOfOneEditOfATopic(t *testing.T) {
	for value, want := range map[string]string{"10": "outage:t", Unknown: "outage:t?"} {
		c := Inheritance{Topic: "t", Brokers: map[int32]Layers{1: {StaticLevel: {maxMessageBytes: "1000000"}}}, Planned: setAt(TopicLevel, maxMessageBytes, value)}

		got := c.Outage(Replication{})
		if verdicts(got) != want || got[0].Quiet != (value == Unknown) || strings.Contains(got[0].Detail, "planned changes") {
			t.Errorf("%s: %v", value, got)
		}
	}
}

func TestResetAddsNoConfigThatTheBrokersLack(t *testing.T) {
	if after := (Layers{}).After(Edit{Reset: []string{retentionMs}}); after.Has(retentionMs) {
		t.Errorf("The layers are %v", after)
	}
}

func TestLossIsOnlyWithinALargerOneWithItsReason(t *testing.T) {
	small, large := Effect{Reason: "age", reach: olderThan(2000)}, Effect{Reason: "age", reach: olderThan(1000)}
	other := Effect{Reason: "tombstones", reach: large.reach}
	if !small.isWithin(large) || large.isWithin(small) || small.isWithin(other) {
		t.Errorf("In a larger one: %t, in a smaller one: %t, in another: %t", small.isWithin(large), large.isWithin(small), small.isWithin(other))
	}
}
