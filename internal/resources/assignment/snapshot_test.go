// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
)

// snapshotWith is a topic on five brokers with these replicas and reassignments.
func snapshotWith(replicas placement.Assignment, reassigning map[int32]kafkaapi.Reassignment) snapshot {
	s := snapshot{Name: "orders", ID: "id", replicas: replicas, registered: true}
	for id := int32(1); id <= 5; id++ {
		s.brokers = append(s.brokers, kafkaapi.Broker{ID: id, Rack: "r"})
	}
	for _, list := range replicas {
		s.Partitions = append(s.Partitions, kafkaapi.PartitionDescription{Replicas: list, InSyncReplicas: list, Leader: list[0]})
	}
	s.setReassignments(reassigning)
	return s
}

// A reassignment leads to the wanted replicas, was started by an earlier apply, or was started by
// another tool. For partitions that another tool moves, state keeps the replicas.
func TestReassignmentsOfOtherToolsAreRecognised(t *testing.T) {
	s := snapshotWith(placement.Assignment{{3, 1}, {3, 1}, {4, 2}, {5}}, map[int32]kafkaapi.Reassignment{
		0: {Replicas: []int32{3, 1}, Adding: []int32{3}, Removing: []int32{1}}, 1: {Replicas: []int32{3, 1}, Adding: []int32{3}, Removing: []int32{1}},
		2: {Replicas: []int32{4, 2}, Adding: []int32{4}, Removing: []int32{2}}, 9: {Replicas: []int32{1}},
	})
	wanted, state := placement.Assignment{{3}, {2}, {2}, {5}}, placement.Assignment{{1}, {3}, {2}, {5}}
	for name, c := range map[string]struct{ got, want []int32 }{
		"to the wanted replicas": {s.movingTo(wanted), []int32{0}},
		"elsewhere":              {s.movingElsewhere(wanted), []int32{1, 2}},
		"by another tool":        {s.movedByOthers(wanted, state), []int32{2}},
		"by an earlier apply":    {s.movedByEarlierApply(wanted, state), []int32{1}},
		"on create":              {s.movedByOthers(wanted, nil), []int32{1, 2}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: %v, want %v", name, c.got, c.want)
		}
	}
	if got, want := s.reached(wanted, state), (placement.Assignment{{3}, {3}, {2}, {5}}); !got.Equal(want) {
		t.Errorf("Reached %v, want %v", got, want)
	}
	if got := (snapshot{}).reached(wanted, state); !got.Equal(state) {
		t.Errorf("Without a read, reached %v", got)
	}
	// Partitions 1 and 2 are being moved elsewhere and are skipped.
	moves := s.movesTo(placement.Assignment{{3}, {2}, {2}, {4}}, state, nil)
	if len(moves) != 2 || moves[0].Partition != 0 || !moves[0].InFlight || moves[1].Partition != 3 || moves[1].InFlight {
		t.Errorf("Moves %v", moves)
	}
}

// A reassignment that is already in progress has its former replicas in their order: the one that
// an apply noted or the one in state, if these are the brokers that Kafka lists.
func TestMovesHaveFormerReplicas(t *testing.T) {
	running := kafkaapi.Reassignment{Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{1}}
	s := snapshotWith(placement.Assignment{{1, 2}, {3, 1, 2}, {3, 1, 2}, {3, 1, 2}, {4}}, map[int32]kafkaapi.Reassignment{1: running, 2: running, 3: running})
	wanted := placement.Assignment{{2, 1}, {3, 2}, {3, 2}, {3, 2}, {4}}
	state := placement.Assignment{{1, 2}, {2, 1}, {3, 2}, {5, 6}, {4}}
	want := []reassign.Move{
		{Partition: 0, From: []int32{1, 2}, To: []int32{2, 1}},
		{Partition: 1, From: []int32{2, 1}, To: []int32{3, 2}, InFlight: true}, // as in state
		{Partition: 2, From: []int32{2, 1}, To: []int32{3, 2}, InFlight: true}, // as noted
		{Partition: 3, From: []int32{1, 2}, To: []int32{3, 2}, InFlight: true}, // as Kafka lists them
	}
	if got := s.movesTo(wanted, state, map[int32][]int32{2: {2, 1}, 3: {7, 8}}); !reflect.DeepEqual(got, want) {
		t.Errorf("Moves %v, want %v", got, want)
	}
}

// principal implements only the check whether it may reassign partitions and elect leaders.
type principal struct {
	Kafka
	may bool
	err error
}

func (p principal) MayAlterCluster(context.Context) (bool, error) { return p.may, p.err }

// A create elects the preferred leaders of partitions that an interrupted create has moved. Without
// the permission for elections, it elects none.
func TestCreateElectsLeadersAfterAnInterruptedOne(t *testing.T) {
	s := snapshotWith(placement.Assignment{{1, 2}, {1, 2}, {1, 2}, {1, 2}, {1, 2}}, map[int32]kafkaapi.Reassignment{4: {Replicas: []int32{1, 2}, Adding: []int32{1}}})
	for p, leader := range []int32{1, 2, 2, 2, 2} {
		s.Partitions[p].Leader = leader
	}
	s.Partitions[2].InSyncReplicas = []int32{2}
	wanted := placement.Assignment{{1, 2}, {1, 2}, {1, 2}, {2, 1}, {1, 2}} // led, to elect, not in sync, to move, moving
	for name, c := range map[string]struct {
		as   principal
		want []int32
	}{
		"may":     {principal{may: true}, []int32{1}},
		"may not": {principal{}, nil},
		"unknown": {principal{may: true, err: kafkaapi.ErrUnsupported}, nil},
	} {
		if got := electAfterCreate(t.Context(), c.as, s, wanted); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	if got := electAfterCreate(t.Context(), principal{may: true}, s, wanted[:1]); len(got) > 0 {
		t.Errorf("Partitions that are not wanted: %v", got)
	}
}

// New partitions begin with the wanted replicas, or with all of them and more. A plan that is made
// before apply has finished leads to the same replicas.
func TestNewPartitionsKeepThePlan(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		brokers := brokersUpTo(rapid.IntRange(4, 7).Draw(t, "brokers"))
		now := rapid.IntRange(1, 4).Draw(t, "now")
		spread, err := placement.Spread("orders", rapid.IntRange(1, 5).Draw(t, "partitions"), now, placementBrokers(brokers))
		if err != nil {
			t.Fatal(err)
		}
		d := declaration{partitions: len(spread) + rapid.IntRange(1, 4).Draw(t, "more"), replicationFactor: rapid.IntRange(1, 4).Draw(t, "then")}
		wanted, err := computeReplicas("orders", d, spread, brokers)
		if err != nil {
			t.Fatal(err)
		}
		grown := spread.Clone()
		for i, list := range newReplicas(snapshot{Name: "orders", replicas: spread, target: spread, brokers: brokers}, wanted, now) {
			final := wanted[len(spread)+i]
			common := min(len(list), len(final))
			if len(list) != now || !slices.Equal(list[:common], final[:common]) {
				t.Fatalf("Partition %d is created as %v with %d replicas, and the plan has %v", len(spread)+i, list, now, final)
			}
			grown = append(grown, list)
		}
		if again, err := computeReplicas("orders", d, grown, brokers); err != nil || !again.Equal(wanted) {
			t.Fatalf("After %v, the plan is %v, %v; it was %v", grown, again, err, wanted)
		}
	})
}

// lagging is a cluster whose brokers show a former state of partition 0 until some time, and then the replicas 1 and 3.
// It lists no reassignment. Broker 4 is down.
type lagging struct {
	Kafka
	former    kafkaapi.PartitionDescription
	until     time.Time
	isSettled bool
	reads     int
}

func (l *lagging) DescribeTopicStates(context.Context, []string) []kafkaapi.TopicState {
	l.reads++
	state := snapshotWith(placement.Assignment{{1, 3}}, nil).TopicState
	state.Settled = l.isSettled
	if time.Now().Before(l.until) {
		state.Partitions[0] = l.former
	}
	return []kafkaapi.TopicState{state}
}

func (l *lagging) RegisteredBrokers(context.Context) ([]kafkaapi.Broker, bool, error) {
	return []kafkaapi.Broker{{ID: 1}, {ID: 2}, {ID: 3}, {ID: 4, Fenced: true}}, true, nil
}

var duringMove = kafkaapi.PartitionDescription{Replicas: []int32{1, 3, 2}, InSyncReplicas: []int32{1, 2}}

func TestReadOutlastsABrokerThatShowsAnEndedMove(t *testing.T) {
	for name, c := range map[string]struct {
		read      func(context.Context, Kafka, string, placement.Assignment) (snapshot, error)
		expected  placement.Assignment
		isSettled bool
	}{
		"state has the target":          {readConfirmed, placement.Assignment{{1, 3}}, false},
		"state has the former replicas": {readConfirmed, placement.Assignment{{1, 2}}, false},
		"plan of a create":              {readConfirmed, nil, false},
		"plan of one of many creates":   {readConfirmed, nil, true},
		"create":                        {readNew, placement.Assignment{{1, 3}}, false},
		"one of many creates":           {readNew, placement.Assignment{{1, 3}}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &lagging{former: duringMove, until: time.Now().Add(time.Second), isSettled: c.isSettled}
			if s, err := c.read(t.Context(), kafka, "orders", c.expected); err != nil || !s.target.Equal(placement.Assignment{{1, 3}}) {
				t.Errorf("%s: %v, %v", name, s.target, err)
			}
		})
	}
}

func TestReplicaThatStaysOutOfSyncIsBelieved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &lagging{former: duringMove, until: time.Now().Add(2 * time.Second)}
		if s, err := readConfirmed(t.Context(), kafka, "orders", nil); err != nil || !s.target.Equal(placement.Assignment{{1, 3, 2}}) {
			t.Errorf("%v, %v", s.target, err)
		}
	})
}

// Replicas that differ from those in state take a second read, and no more.
func TestReadWithoutSignsOfAMoveDoesNotWait(t *testing.T) {
	for name, c := range map[string]struct {
		replicas, inSync, offline, state []int32
		reads                            int
	}{
		"as in state, one is behind":    {[]int32{1, 3, 2}, []int32{1, 2}, nil, []int32{1, 3, 2}, 1},
		"as in state, one is down":      {[]int32{1, 4}, []int32{1}, nil, []int32{1, 4}, 1},
		"other replicas, one is behind": {[]int32{1, 3}, []int32{1}, nil, []int32{1, 2}, 2},
		"more replicas":                 {[]int32{1, 3, 2}, []int32{1, 3, 2}, nil, []int32{1, 2}, 2},
		"more replicas, one is down":    {[]int32{1, 4, 2}, []int32{1, 2}, nil, []int32{1, 2}, 2},
		"more replicas, one is offline": {[]int32{1, 3, 2}, []int32{1, 2}, []int32{3}, []int32{1, 2}, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			shown := kafkaapi.PartitionDescription{Replicas: c.replicas, InSyncReplicas: c.inSync, OfflineReplicas: c.offline}
			kafka := &lagging{former: shown, until: time.Now().Add(time.Hour)}
			if _, err := readConfirmed(t.Context(), kafka, "orders", placement.Assignment{c.state}); err != nil || kafka.reads != c.reads {
				t.Errorf("%s: %d reads, want %d: %v", name, kafka.reads, c.reads, err)
			}
		})
	}
}

func TestPartitionThatStateLacksShowsNoEndedMove(t *testing.T) {
	s := snapshotWith(placement.Assignment{{1, 3, 2}, {1, 3, 2}}, nil)
	s.brokers, s.Partitions[1] = []kafkaapi.Broker{{ID: 1}, {ID: 2}, {ID: 3}}, duringMove

	for factor, isMove := range map[int]bool{3: false, 2: true} {
		state := Fields{Assignment: mapOf(placement.Assignment{[]int32{1, 3, 2}[:factor]})}
		if s.mayShowEndedMove(state.expected(2)) != isMove {
			t.Errorf("With %d replicas in state, want %t", factor, isMove)
		}
	}
}

func TestStateWithOnlyCountsDoesNotWaitForAReplicaThatIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := Fields{Assignment: types.MapNull(replicaLists), Partitions: types.Int32Value(1), ReplicationFactor: types.Int32Value(3)}
		kafka := &lagging{former: duringMove, until: time.Now().Add(time.Hour)}
		if _, err := readConfirmed(t.Context(), kafka, "orders", state.expected(1)); err != nil || kafka.reads != 2 {
			t.Errorf("%d reads: %v", kafka.reads, err)
		}
	})
}
