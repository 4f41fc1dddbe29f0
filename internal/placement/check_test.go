// SPDX-License-Identifier: MPL-2.0

package placement

import (
	"reflect"
	"slices"
	"testing"
)

type found struct {
	kind ProblemKind
	text string
}

func findings(problems []Problem) []found {
	var all []found
	for _, f := range problems {
		all = append(all, found{f.Kind, f.String()})
	}
	return all
}

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		name       string
		assignment Assignment
		brokers    []Broker
		want       []found
	}{
		{"correct", Assignment{{1, 2, 3}, {4, 5, 6}}, rackBrokers, nil},
		{"no racks", Assignment{{1, 2}}, plainBrokers(2), nil},
		{"empty", nil, rackBrokers, []found{{NoPartitions, "The assignment is empty. A topic has at least one partition."}}},
		{"no replicas", Assignment{{1}, {}}, rackBrokers, []found{{NoReplicas, "Partition 1 has no replicas. A partition has at least one replica."}}},
		{
			"unknown broker", Assignment{{1, 99}}, plainBrokers(3),
			[]found{{UnknownBroker, "Broker 99 does not exist. Partition 0 lists it, but the cluster's brokers are [1, 2, 3]. Use one of these, or start the broker first."}},
		},
		{
			"negative broker id", Assignment{{1, -2}}, rackBrokers,
			[]found{{InvalidBroker, "Broker id -2 is invalid. Partition 0 lists it, but a broker id is a number from 0 up."}},
		},
		{
			"a broker listed three times is one problem", Assignment{{2, 2, 2}}, rackBrokers,
			[]found{{DuplicateReplica, "Broker 2 is listed twice. Partition 0 can have only one replica on each broker."}},
		},
		{
			"different numbers of replicas", Assignment{{1, 2, 3}, {1, 2}, {4, 5, 6}}, rackBrokers,
			[]found{{UnevenReplicationFactor, "Partitions have different numbers of replicas. 2 replicas: partitions [1]; 3 replicas: partitions [0, 2]."}},
		},
		{
			"one rack of three", Assignment{{1, 4}}, rackBrokers,
			[]found{{FewerRacks, "Replicas are on fewer racks than possible. Partition 0 is on 1 rack, although 2 replicas can be on 2."}},
		},
		{"four replicas on two racks", Assignment{{1, 2, 4, 5}}, slices.Concat(rackBrokers[:2], rackBrokers[3:5]), nil},
		{
			"brokers without a rack count as one rack", Assignment{{1, 2}, {1, 3}}, []Broker{{1, ""}, {2, ""}, {3, "a"}},
			[]found{{FewerRacks, "Replicas are on fewer racks than possible. Partition 0 is on 1 rack, although 2 replicas can be on 2."}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := findings(Check(c.assignment, c.brokers)); !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestCheckChangeReportsOnlyWhatGetsWorse(t *testing.T) {
	const racksLost = "Replicas are on fewer racks than possible. Partition 0 is on 2 racks now and would be on 1, although 2 replicas can be on 2. " +
		"If a rack fails, more replicas are lost."
	for _, c := range []struct {
		name          string
		before, after Assignment
		allowed       []int32
		want          []found
	}{
		{"an unknown broker that stays", Assignment{{99, 1}}, Assignment{{99, 2}}, nil, nil},
		{
			"an unknown broker that is added", Assignment{{1}}, Assignment{{1}, {7}}, nil,
			[]found{{UnknownBroker, "Broker 7 does not exist. Partition 1 lists it, but the cluster's brokers are [1, 2, 3, 4, 5, 6]. Use one of these, or start the broker first."}},
		},
		{"one rack stays one rack", Assignment{{1, 4}}, Assignment{{4, 1}}, nil, nil},
		{"a rack is lost", Assignment{{1, 2}}, Assignment{{1, 4}}, nil, []found{{FewerRacks, racksLost}}},
		{"a rack is lost with a replica", Assignment{{1, 2}}, Assignment{{1}}, nil, nil},
		{"the allowed brokers have one rack", Assignment{{1, 2}}, Assignment{{1, 4}}, []int32{1, 4}, nil},
		{"uneven numbers that stay", Assignment{{1, 2}, {3}}, Assignment{{1, 2}, {2}}, nil, nil},
		{"a new partition like another one", Assignment{{1, 2}, {3}}, Assignment{{1, 2}, {3}, {1}}, nil, nil},
		{
			"a new partition like no other", Assignment{{1}}, Assignment{{1}, {1, 2}}, nil,
			[]found{{UnevenReplicationFactor, "Partitions have different numbers of replicas. 1 replica: partitions [0]; 2 replicas: partitions [1]."}},
		},
		{
			"one partition gets more replicas", Assignment{{1}, {3}}, Assignment{{1, 2}, {3}}, nil,
			[]found{{UnevenReplicationFactor, "Partitions have different numbers of replicas. 1 replica: partitions [1]; 2 replicas: partitions [0]."}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := findings(CheckChange(c.before, c.after, rackBrokers, c.allowed)); !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestWithoutRack(t *testing.T) {
	if got := WithoutRack([]Broker{{7, ""}, {2, ""}, {3, "a"}}); !slices.Equal(got, []int32{2, 7}) {
		t.Errorf("got %v", got)
	}
}

func TestCostOf(t *testing.T) {
	before := Assignment{{1, 2}, {1, 4}, {2, 3}, {3, 1}, {4, 5}}
	after := Assignment{{1, 2}, {1, 2}, {3, 2}, {2, 1, 6}, {4, 5}, {6, 5}}
	got := CostOf(before, after, []int64{1, 10, 100, 1000})
	want := Cost{
		Changes: []PartitionChange{
			{Partition: 1, Before: []int32{1, 4}, After: []int32{1, 2}},
			{Partition: 2, Before: []int32{2, 3}, After: []int32{3, 2}},
			{Partition: 3, Before: []int32{3, 1}, After: []int32{2, 1, 6}},
			{Partition: 5, After: []int32{6, 5}},
		},
		Replicas: 3, Bytes: 2010, Leaders: 2,
		Brokers: []BrokerCost{
			{ID: 1, ReplicasBefore: 3, ReplicasAfter: 3, LeadersBefore: 2, LeadersAfter: 2},
			{ID: 2, ReplicasIn: 2, ReplicasBefore: 2, ReplicasAfter: 4, LeadersBefore: 1, LeadersAfter: 1},
			{ID: 3, ReplicasBefore: 2, ReplicasAfter: 1, LeadersBefore: 1, LeadersAfter: 1},
			{ID: 4, ReplicasBefore: 2, ReplicasAfter: 1, LeadersBefore: 1, LeadersAfter: 1},
			{ID: 5, ReplicasBefore: 1, ReplicasAfter: 2},
			{ID: 6, ReplicasIn: 1, ReplicasAfter: 2, LeadersAfter: 1},
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestUnknownSizesAddNoBytes(t *testing.T) {
	got := CostOf(Assignment{{1}, {1}, {1}, {1, 2}}, Assignment{{1, 2}, {2}, {1, 3}, {1}}, []int64{5, -1})
	if got.Replicas != 3 || got.Bytes != 5 {
		t.Errorf("%d replicas and %d bytes, want 3 and 5", got.Replicas, got.Bytes)
	}
}

func TestCostOfAnotherOrderIsZeroBytes(t *testing.T) {
	before := Assignment{{1, 2}, {2, 3}}
	if got := CostOf(before, before, []int64{7, 7}); len(got.Changes) != 0 || got.Bytes != 0 || got.Leaders != 0 {
		t.Errorf("no change costs %+v", got)
	}
	got := CostOf(before, Assignment{{2, 1}, {2, 3}}, []int64{7, 7})
	if len(got.Changes) != 1 || got.Bytes != 0 || got.Replicas != 0 || got.Leaders != 1 {
		t.Errorf("another order costs %+v", got)
	}
}
