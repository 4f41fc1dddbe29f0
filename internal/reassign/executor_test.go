// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func assignmentOf(replicas, inSync []int32, leader int32, move *kafkaapi.Reassignment) kafkaapi.TopicState {
	state := kafkaapi.TopicState{
		Name: "orders", ID: "id", Partitions: []kafkaapi.PartitionDescription{{Partition: 0, Leader: leader, Replicas: replicas, InSyncReplicas: inSync}},
	}
	if move != nil {
		state.Moving = map[int32]kafkaapi.Reassignment{0: *move}
	}
	return state
}

// The positions of a partition that is being moved from [1, 2] to [1, 3].
func TestPositionOf(t *testing.T) {
	for name, c := range map[string]struct {
		replicas []int32
		move     *kafkaapi.Reassignment
		want     position
	}{
		"before":                             {[]int32{1, 2}, nil, diverged},
		"being moved":                        {[]int32{1, 3, 2}, &kafkaapi.Reassignment{Replicas: []int32{1, 3, 2}, Adding: []int32{3}, Removing: []int32{2}}, moving},
		"no longer listed, but not finished": {[]int32{1, 3, 2}, nil, diverged},
		"done":                               {[]int32{1, 3}, nil, arrived},
		"in another order":                   {[]int32{3, 1}, nil, diverged},
		"another tool moves it elsewhere":    {[]int32{1, 4, 2}, &kafkaapi.Reassignment{Replicas: []int32{1, 4, 2}, Adding: []int32{4}, Removing: []int32{2}}, diverged},
		"another tool moves it afterwards":   {[]int32{1, 3}, &kafkaapi.Reassignment{Replicas: []int32{1, 3, 4}, Adding: []int32{4}, Removing: []int32{3}}, diverged},
	} {
		if got := positionOf(assignmentOf(c.replicas, c.replicas, 1, c.move), 0, []int32{1, 3}); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
	if got := positionOf(assignmentOf([]int32{1, 3}, nil, 1, nil), 7, []int32{1, 3}); got != diverged {
		t.Errorf("The position of an absent partition is %d", got)
	}
}

// A cancelled reassignment has ended when brokers show its outcome. While they show the replicas of
// both lists, it has not.
func TestEndOfACancelledReassignmentIsRecognised(t *testing.T) {
	moving := &kafkaapi.Reassignment{Replicas: []int32{1, 3, 2}, Adding: []int32{3}, Removing: []int32{2}}
	for name, c := range map[string]struct {
		from, to, now []int32
		move          *kafkaapi.Reassignment
		ended, want   bool
	}{
		"listed":                       {[]int32{1, 2}, []int32{1, 3}, []int32{1, 3, 2}, moving, false, false},
		"both lists":                   {[]int32{1, 2}, []int32{1, 3}, []int32{1, 3, 2}, nil, false, false},
		"back":                         {[]int32{1, 2}, []int32{1, 3}, []int32{1, 2}, nil, false, true},
		"back in another order":        {[]int32{2, 1}, []int32{1, 3}, []int32{1, 2}, nil, false, true},
		"more replicas, not shown yet": {[]int32{1, 2}, []int32{1, 2, 3}, []int32{1, 2, 3}, nil, false, false},
		"more replicas, ended before the cancellation": {[]int32{1, 2}, []int32{1, 2, 3}, []int32{1, 2, 3}, nil, true, true},
		"ended before the cancellation":                {[]int32{1, 2}, []int32{1, 3}, []int32{1, 3}, nil, true, true},
		"moved by another tool":                        {[]int32{1, 2}, []int32{1, 3}, []int32{4, 5}, nil, false, true},
	} {
		tr := &task{Topic: "orders", From: c.from, To: c.to}
		if got := atRest(tr, assignmentOf(c.now, c.now, 1, c.move), c.ended); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// A reassignment is cancelled only if a former replica is alive and in sync. After an interrupt, it also
// continues if a new replica in sync replaces a former one that is not.
func TestReassignmentWithoutFormerReplicasInSyncIsNotCancelled(t *testing.T) {
	for name, c := range map[string]struct {
		inSync []int32
		alive  map[int32]bool
		now    bool
		kept   bool
	}{
		"alive":                    {[]int32{1}, map[int32]bool{1: true}, false, false},
		"not known":                {[]int32{1}, nil, false, false},
		"down, last in sync":       {[]int32{1}, map[int32]bool{1: false, 3: true}, false, true},
		"alive and not in sync":    {[]int32{3}, map[int32]bool{1: true, 2: true, 3: true}, false, true},
		"one of two":               {[]int32{1, 2}, map[int32]bool{2: true}, false, false},
		"no replica is in sync":    {nil, map[int32]bool{1: true}, false, true},
		"removed from the cluster": {[]int32{2}, map[int32]bool{1: true}, false, true},
		"only the new one alive":   {[]int32{1, 3}, map[int32]bool{3: true}, false, true},
		"a new one replaces one":   {[]int32{1, 3}, map[int32]bool{1: true, 3: true}, false, true},
		"replaced, cancelled now":  {[]int32{1, 3}, nil, true, false},
		"a new one is one more":    {[]int32{1, 2, 3}, nil, false, false},
	} {
		tr := &task{Topic: "orders", From: []int32{1, 2}, To: []int32{3}, job: &activeJob{CancelNow: c.now}, seen: kafkaapi.PartitionDescription{InSyncReplicas: c.inSync}}
		if got := losesReplicas(tr, c.alive); (got != "") != c.kept {
			t.Errorf("%s: %q", name, got)
		}
	}
}
