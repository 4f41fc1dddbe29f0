// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"errors"
	"testing"
)

// rackBrokers are brokers 1 to 6 in three racks: 1 and 4 in a, 2 and 5 in b, 3 and 6 in c.
var rackBrokers = []Broker{{1, "a"}, {2, "b"}, {3, "c"}, {4, "a"}, {5, "b"}, {6, "c"}}

// plainBrokers are brokers 1 to n without racks.
func plainBrokers(n int) []Broker {
	out := make([]Broker, n)
	for i := range out {
		out[i].ID = int32(i + 1)
	}
	return out
}

// Where several assignments are equally good, the expected one also pins the hash of rank.go, which
// must not change.
func TestChange(t *testing.T) {
	for _, c := range []struct {
		name    string
		current Assignment
		target  Target
		want    Assignment
	}{
		{
			"an assignment that satisfies the target stays, even if it is uneven",
			Assignment{{1, 2, 3}, {1, 2, 3}, {1, 2, 3}},
			Target{ReplicationFactor: 3, Brokers: rackBrokers, Racks: RacksSpread},
			Assignment{{1, 2, 3}, {1, 2, 3}, {1, 2, 3}},
		},
		{
			"a new broker changes nothing",
			Assignment{{1, 2}, {2, 1}},
			Target{Partitions: 2, ReplicationFactor: 2, Brokers: rackBrokers, Allowed: []int32{1, 2, 3, 4, 5, 6}},
			Assignment{{1, 2}, {2, 1}},
		},
		{
			"only the partition count is declared: replicas on unknown brokers and uneven lists stay",
			Assignment{{99, 1}, {2}},
			Target{Partitions: 2, Brokers: rackBrokers},
			Assignment{{99, 1}, {2}},
		},
		{
			"one rack stays one rack with RacksPrefer",
			Assignment{{1, 4}},
			Target{ReplicationFactor: 2, Brokers: rackBrokers},
			Assignment{{1, 4}},
		},
		{
			"new replicas go to racks that have none",
			Assignment{{1}},
			Target{ReplicationFactor: 3, Brokers: rackBrokers[:4]},
			Assignment{{1, 3, 2}},
		},
		{
			"RacksSpread moves a follower, not the leader",
			Assignment{{4, 1}},
			Target{ReplicationFactor: 2, Brokers: []Broker{{1, "a"}, {4, "a"}, {5, "b"}}, Racks: RacksSpread},
			Assignment{{4, 5}},
		},
		{
			"RacksSpread moves a replica if adding one is not enough",
			Assignment{{1, 4}},
			Target{ReplicationFactor: 3, Brokers: []Broker{{1, "a"}, {4, "a"}, {5, "b"}, {6, "c"}}, Racks: RacksSpread},
			Assignment{{1, 6, 5}},
		},
		{
			"RacksSpread with fewer replicas on more racks",
			Assignment{{4, 1, 7}},
			Target{ReplicationFactor: 2, Brokers: []Broker{{1, "a"}, {4, "a"}, {7, "a"}, {5, "b"}}, Racks: RacksSpread},
			Assignment{{4, 5}},
		},
		{
			"four replicas on two racks, one with a single broker",
			Assignment{{1}},
			Target{ReplicationFactor: 4, Brokers: []Broker{{1, "a"}, {2, "a"}, {3, "a"}, {4, "b"}}, Racks: RacksSpread},
			Assignment{{1, 2, 4, 3}},
		},
		{
			"a lower replication factor removes a replica of a shared rack and keeps the leader",
			Assignment{{4, 1, 2}},
			Target{ReplicationFactor: 2, Brokers: rackBrokers},
			Assignment{{4, 2}},
		},
		{
			"a lower replication factor removes replicas from the most loaded broker",
			Assignment{{1, 2, 3}, {1, 2}, {3, 2}},
			Target{ReplicationFactor: 2, Brokers: plainBrokers(3)},
			Assignment{{1, 3}, {1, 2}, {3, 2}},
		},
		{
			"a lower replication factor removes replicas on fenced brokers first, also a leader",
			Assignment{{3, 1, 2}},
			Target{ReplicationFactor: 2, Brokers: plainBrokers(3), Avoid: []int32{3}},
			Assignment{{1, 2}},
		},
		{
			"a fenced broker keeps its replicas and gets no new ones",
			Assignment{{3}, {1, 2}},
			Target{ReplicationFactor: 2, Brokers: plainBrokers(4), Avoid: []int32{3}},
			Assignment{{3, 4}, {1, 2}},
		},
		{
			"a fenced broker does not become leader",
			Assignment{{4, 3, 1}, {1, 2}, {1, 2}},
			Target{Brokers: plainBrokers(3), Allowed: []int32{1, 2, 3}, ReplicationFactor: 2, Avoid: []int32{3}},
			Assignment{{1, 3}, {1, 2}, {1, 2}},
		},
		{
			"a fenced broker becomes leader if there is no other",
			Assignment{{4, 3}},
			Target{Brokers: plainBrokers(3), Allowed: []int32{1, 2, 3}, ReplicationFactor: 1, Avoid: []int32{3}},
			Assignment{{3}},
		},
		{
			"a new replica takes the place of the old one in the list",
			Assignment{{2, 4, 1}, {1, 2, 3}},
			Target{Brokers: plainBrokers(4), Allowed: []int32{1, 2, 3}},
			Assignment{{2, 3, 1}, {1, 2, 3}},
		},
		{
			"a duplicate is replaced",
			Assignment{{1, 1, 2}},
			Target{Brokers: plainBrokers(3)},
			Assignment{{1, 3, 2}},
		},
		{
			"an empty list gets as many replicas as the others have",
			Assignment{{1, 2}, {}},
			Target{Brokers: plainBrokers(4)},
			Assignment{{1, 2}, {4, 3}},
		},
		{
			"new partitions go to the least loaded brokers",
			Assignment{{1}, {1}, {2}},
			Target{Partitions: 5, Brokers: plainBrokers(4)},
			Assignment{{1}, {1}, {2}, {4}, {3}},
		},
		{
			"one broker",
			nil,
			Target{Partitions: 3, ReplicationFactor: 1, Brokers: plainBrokers(1)},
			Assignment{{1}, {1}, {1}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			before := c.current.Clone()
			got, err := Change("orders", c.current, c.target)
			if err != nil {
				t.Fatal(err)
			}
			if !got.Equal(c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
			if !c.current.Equal(before) {
				t.Errorf("Change modified its argument: %v", c.current)
			}
			if !satisfied(got, c.target) {
				t.Errorf("satisfied(%v) = false for the result of Change", got)
			}
			if satisfied(c.current, c.target) != c.current.Equal(got) {
				t.Errorf("satisfied(%v) = %v, yet Change gives %v", c.current, satisfied(c.current, c.target), got)
			}
		})
	}
}

func TestChangeErrors(t *testing.T) {
	fewer, brokers, invalid := new(*FewerPartitionsError), new(*TooFewBrokersError), new(*InvalidTargetError)
	for _, c := range []struct {
		name    string
		current Assignment
		target  Target
		as      any
		text    string
	}{
		{
			"fewer partitions", Assignment{{1}, {1}, {1}}, Target{Partitions: 2, Brokers: plainBrokers(1)}, fewer,
			"the topic has 3 partitions and cannot have 2: Kafka cannot remove partitions",
		},
		{
			"more replicas than brokers", Assignment{{1}}, Target{ReplicationFactor: 4, Brokers: plainBrokers(3)}, brokers,
			"partition 0 needs 4 replicas on different brokers, and only 3 brokers can hold them: [1, 2, 3]",
		},
		{
			"more replicas than allowed brokers", Assignment{{1}, {3, 1}},
			Target{ReplicationFactor: 2, Brokers: plainBrokers(3), Allowed: []int32{3}}, brokers,
			"partition 0 needs 2 replicas on different brokers, and only 1 broker can hold them: [3]",
		},
		{
			"fenced brokers get no new replicas", Assignment{{2}, {1}},
			Target{ReplicationFactor: 2, Brokers: plainBrokers(2), Avoid: []int32{2}}, brokers,
			"partition 1 needs 2 replicas on different brokers, and only 1 broker can hold them: [1]",
		},
		{
			"no broker at all", nil, Target{Partitions: 1, ReplicationFactor: 1}, brokers,
			"partition 0 needs 1 replica on different brokers, and only 0 brokers can hold them: []",
		},
		{"no partitions", nil, Target{ReplicationFactor: 1, Brokers: plainBrokers(1)}, invalid, "a topic needs at least one partition"},
		{
			"too many partitions", nil, Target{Partitions: 2_000_000_000, ReplicationFactor: 1, Brokers: plainBrokers(1)}, invalid,
			"2000000000 partitions are more than the maximum of 250000",
		},
		{
			"negative replication factor", nil, Target{Partitions: 1, ReplicationFactor: -1}, invalid,
			"replication factor -1 is not between 1 and 32767",
		},
		{
			"no replication factor and no replicas", Assignment{{}}, Target{Brokers: plainBrokers(1)}, invalid,
			"the replication factor is missing, and no partition has replicas to take it from",
		},
		{"broker twice", nil, Target{Partitions: 1, Brokers: []Broker{{1, "a"}, {1, "b"}}}, invalid, "broker 1 is listed more than once"},
		{"negative broker", nil, Target{Partitions: 1, Brokers: []Broker{{-1, ""}}}, invalid, "broker id -1 is negative"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Change("orders", c.current, c.target)
			if !errors.As(err, c.as) || err.Error() != c.text {
				t.Errorf("got %T %q, want %T %q", err, err, c.as, c.text)
			}
			if satisfied(c.current, c.target) {
				t.Error("Satisfied = true")
			}
		})
	}
	if _, err := Spread("orders", 1, 0, plainBrokers(1)); !errors.As(err, invalid) {
		t.Errorf("Spread with replication factor 0: %v", err)
	}
}

func TestRacksIgnore(t *testing.T) {
	brokers := []Broker{{1, "a"}, {2, "a"}, {3, "b"}}
	current := Assignment{{3, 1}, {3, 1}, {1}}
	got, err := Change("t", current, Target{ReplicationFactor: 2, Brokers: brokers, Racks: RacksIgnore})
	if want := (Assignment{{3, 1}, {3, 1}, {1, 2}}); err != nil || !got.Equal(want) {
		t.Errorf("got %v, %v, want %v: broker 2 has the fewest replicas", got, err, want)
	}
	got, err = Change("t", current, Target{ReplicationFactor: 2, Brokers: brokers})
	if want := (Assignment{{3, 1}, {3, 1}, {1, 3}}); err != nil || !got.Equal(want) {
		t.Errorf("got %v, %v, want %v: broker 3 is the only one in another rack", got, err, want)
	}
}

func TestMorePartitionsAndReplicas(t *testing.T) {
	got, err := Change("orders", Assignment{{1}, {2}, {3}}, Target{Partitions: 12, ReplicationFactor: 3, Brokers: rackBrokers})
	if err != nil {
		t.Fatal(err)
	}
	if problems := Check(got, rackBrokers); problems != nil {
		t.Error(problems)
	}
	for _, b := range CostOf(nil, got, nil).Brokers {
		if b.ReplicasAfter != 6 || b.LeadersAfter != 2 {
			t.Errorf("broker %d: %d replicas and %d leaders, want 6 and 2", b.ID, b.ReplicasAfter, b.LeadersAfter)
		}
	}
}

// satisfied reports whether Change would return the assignment unchanged.
func satisfied(current Assignment, target Target) bool {
	changed, err := Change("", current, target)
	return err == nil && changed.Equal(current)
}

func TestSatisfied(t *testing.T) {
	current := Assignment{{1, 2}, {4, 1}}
	for _, c := range []struct {
		name   string
		target Target
		want   bool
	}{
		{"empty target", Target{}, true},
		{"same partition count and replication factor", Target{Partitions: 2, ReplicationFactor: 2, Brokers: rackBrokers}, true},
		{"all brokers are allowed", Target{Allowed: []int32{1, 2, 4}}, true},
		{"a fenced broker", Target{Brokers: rackBrokers, Avoid: []int32{1}}, true},
		{"RacksPrefer", Target{Brokers: rackBrokers, Racks: RacksPrefer}, true},
		{"RacksIgnore", Target{Brokers: rackBrokers, Racks: RacksIgnore}, true},
		{"RacksSpread", Target{Brokers: rackBrokers, Racks: RacksSpread}, false},
		{"more partitions", Target{Partitions: 3}, false},
		{"fewer partitions", Target{Partitions: 1}, false},
		{"another replication factor", Target{ReplicationFactor: 3}, false},
		{"a broker is not allowed", Target{Allowed: []int32{1, 2}}, false},
	} {
		if got := satisfied(current, c.target); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
	for _, broken := range []Assignment{{{1, 1}}, {{1}, {}}, {}} {
		if satisfied(broken, Target{}) {
			t.Errorf("satisfied(%v) = true", broken)
		}
	}
}

func TestRebalance(t *testing.T) {
	for _, c := range []struct {
		name    string
		current Assignment
		brokers []Broker
		want    Assignment
	}{
		{"an even assignment", Assignment{{1, 2}, {2, 1}}, plainBrokers(2), Assignment{{1, 2}, {2, 1}}},
		{"leaders change by order only", Assignment{{1, 2}, {1, 2}}, plainBrokers(2), Assignment{{2, 1}, {1, 2}}},
		{"an empty broker", Assignment{{1}, {1}, {2}}, plainBrokers(3), Assignment{{3}, {1}, {2}}},
		{"an unknown broker", Assignment{{9}, {1}}, plainBrokers(2), Assignment{{2}, {1}}},
		{"too few racks", Assignment{{1, 4}}, []Broker{{1, "a"}, {4, "a"}, {5, "b"}}, Assignment{{1, 5}}},
		{"different numbers of replicas stay", Assignment{{1, 2}, {3}}, plainBrokers(3), Assignment{{1, 2}, {3}}},
		{"racks restrict the moves", Assignment{{1, 2}, {1, 3}}, []Broker{{1, "a"}, {2, "b"}, {3, "b"}}, Assignment{{2, 1}, {1, 3}}},
	} {
		got, err := Rebalance("orders", c.current, c.brokers)
		if err != nil || !got.Equal(c.want) {
			t.Errorf("%s: got %v, %v, want %v", c.name, got, err, c.want)
		}
	}
	if _, err := Rebalance("orders", Assignment{{1, 2}}, plainBrokers(1)); err == nil {
		t.Error("two replicas on one broker: no error")
	}
}

func TestReplaceBroker(t *testing.T) {
	current := Assignment{{1, 2, 3}, {2, 1}, {3}}
	got, err := ReplaceBroker(current, 2, 9)
	if want := (Assignment{{1, 9, 3}, {9, 1}, {3}}); err != nil || !got.Equal(want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	if !current.Equal(Assignment{{1, 2, 3}, {2, 1}, {3}}) {
		t.Error("ReplaceBroker modified its argument")
	}
	if got, err = ReplaceBroker(current, 2, 2); err != nil || !got.Equal(current) {
		t.Errorf("replaced by itself: %v, %v", got, err)
	}
	_, err = ReplaceBroker(current, 1, 3)
	if want := "partition 0 has replicas on broker 1 and on broker 3: one cannot replace the other"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
