// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// scripted returns reads in an order that real brokers do not show on demand. A write fails the
// test.
type scripted struct {
	Kafka
	// at returns the replicas of partition 0 and its reassignment, by the number of the read.
	at    func(read int) ([]int32, *kafkaapi.Reassignment)
	reads int
	// absent is how many reads do not find the topic.
	absent int
}

func (s *scripted) DescribeTopicStates(context.Context, []string) []kafkaapi.TopicState {
	if s.reads++; s.reads <= s.absent {
		return []kafkaapi.TopicState{{Name: "orders", Err: kafkaapi.ErrUnknownTopic}}
	}
	list, move := s.at(s.reads)
	partition := kafkaapi.PartitionDescription{Replicas: list, InSyncReplicas: list, Leader: -1}
	if len(list) > 0 {
		partition.Leader = list[0]
	}
	state := kafkaapi.TopicState{Name: "orders", ID: "id", Partitions: []kafkaapi.PartitionDescription{partition}}
	if move != nil {
		state.Moving = map[int32]kafkaapi.Reassignment{0: *move}
	}
	return []kafkaapi.TopicState{state}
}

func (s *scripted) RegisteredBrokers(context.Context) ([]kafkaapi.Broker, bool, error) {
	return nil, true, nil
}

func (s *scripted) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return nil, nil
}

func (*scripted) OverestimatesTieredLogs() bool { return false }

func (*scripted) LimitedReplicas(context.Context, []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	return nil
}

func (*scripted) TieredOffsets(context.Context, map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	return nil
}

func (s *scripted) AlterConfigs(context.Context, []kafkaapi.Alteration, bool) []kafkaapi.AlterResult {
	panic("a write")
}

// Kafka removes a finished reassignment from its list before brokers show the final replicas. Until
// then, they show the former and the new replicas together, and the provider reads again.
func TestReadAfterReassignmentIsConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: func(read int) ([]int32, *kafkaapi.Reassignment) {
			if read < 2 {
				return []int32{1, 3, 2}, nil // the reassignment from 1,2 to 1,3 has just ended
			}
			return []int32{1, 3}, nil
		}}
		s, err := readConfirmed(t.Context(), kafka, "orders", placement.Assignment{{1, 2}})
		if err != nil || !s.target.Equal(placement.Assignment{{1, 3}}) {
			t.Errorf("%v, %v", s.target, err)
		}
		kafka.reads = 5
		if _, err := readConfirmed(t.Context(), kafka, "orders", placement.Assignment{{1, 3}}); err != nil || kafka.reads != 6 {
			t.Errorf("Expected replicas took %d reads, %v", kafka.reads-5, err)
		}
	})
}

// applyTo returns an apply that has read the topic once.
func applyTo(t *testing.T, kafka *scripted) *applying {
	t.Helper()
	a := &applying{
		Part: &Part{run: &runstate.Run{Executor: reassign.New(kafka, reassign.Settings{})}, kafka: kafka}, Topic: "orders",
		before: placement.Assignment{{1, 2}}, wanted: placement.Assignment{{2, 1}}, wait: true,
	}
	a.Planned.ElectPreferredLeaders = types.BoolValue(true)
	var err error
	if a.now, err = readSnapshot(t.Context(), kafka, "orders"); err != nil {
		t.Fatal(err)
	}
	return a
}

// A create finds a topic that was created a moment ago and that no broker knows yet. It soon reports
// one that does not exist.
func TestCreateAwaitsNewTopic(t *testing.T) {
	for absent, missing := range map[int]bool{5: false, 1000: true} {
		synctest.Test(t, func(t *testing.T) {
			kafka := &scripted{absent: absent, at: func(int) ([]int32, *kafkaapi.Reassignment) { return []int32{1, 2}, nil }}
			a := &applying{Part: &Part{run: &runstate.Run{}, kafka: kafka}, Topic: "orders"}
			a.declared.replicationFactor = 3 // there are no brokers for that, which ends the create once the topic is found
			start := time.Now()
			if a.prepare(t.Context()) {
				t.Error("The create goes on")
			}
			if took := time.Since(start); (a.now.ID == "") != missing || took > 2*newTopicTimeout {
				t.Errorf("Absent in %d reads: %+v after %s: %v", absent, a.now, took, a.diags)
			}
		})
	}
}

// The error of a timeout names the event that apply waited for.
func TestTimeoutNamesTheMissingEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := applyTo(t, &scripted{at: func(int) ([]int32, *kafkaapi.Reassignment) {
			return []int32{2, 1, 3}, &kafkaapi.Reassignment{Replicas: []int32{2, 1, 3}, Adding: []int32{3}}
		}})
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		err := a.waitForOthers(ctx)
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(explain(err), "Another tool is still moving partitions [0]") {
			t.Errorf("It says %v", explain(err))
		}
	})
}

// For a moment, a broker may describe a new topic without a partition. That does not end a wait.
func TestWaitSkipsIncompleteDescription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := &scripted{at: func(read int) ([]int32, *kafkaapi.Reassignment) {
			switch {
			case read < 5:
				return []int32{2, 1, 3}, &kafkaapi.Reassignment{Replicas: []int32{2, 1, 3}, Adding: []int32{3}}
			case read == 5:
				return nil, nil
			default:
				return []int32{2, 1}, nil
			}
		}}
		if err := applyTo(t, kafka).waitForOthers(t.Context()); err != nil || kafka.reads != 7 {
			t.Errorf("%v after %d reads", err, kafka.reads)
		}
	})
}

// Replicas that are not in sync after the timeout cause a warning, not an error.
func TestReplicasThatAreNotInSyncAreAWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := applyTo(t, &scripted{at: func(int) ([]int32, *kafkaapi.Reassignment) { return []int32{2}, nil }})
		a.waitInSync(t.Context(), []int32{0})
		if a.diags.WarningsCount() != 1 || a.diags.HasError() {
			t.Errorf("It says %v", a.diags)
		}
		a.waitInSync(t.Context(), nil)
		if a.diags.WarningsCount() != 1 {
			t.Error("It waits for partitions that were not moved")
		}
	})
}

// The notes of an earlier apply stay until their work is known to be done, even if this apply fails
// before it moves anything.
func TestFailedApplyKeepsNotes(t *testing.T) {
	running := kafkaapi.Reassignment{Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{1}}
	noted := throttle.Rates{1: {5, 0}}
	a := applying{
		now:     snapshotWith(placement.Assignment{{3, 1, 2}, {1, 2}}, map[int32]kafkaapi.Reassignment{0: running}),
		Private: Private{Unthrottle: true, Throttle: noted, Former: map[int32][]int32{0: {2, 1}, 1: {2, 3}}},
		State:   &Fields{},
	}
	got := a.result([]int32{1}, errors.New("no")).Private
	if !got.Unthrottle || !maps.Equal(got.Throttle, noted) || !reflect.DeepEqual(got.Former, map[int32][]int32{0: {2, 1}}) || !got.Reassigning || !slices.Equal(got.Elect, []int32{1}) || got.TopicID != "id" {
		t.Errorf("Private state is %+v", got)
	}
}

// The error of an apply that was stopped has the reason, the state of each partition, and the
// work of the next apply.
func TestStoppedApplyExplainsEachPartition(t *testing.T) {
	throttled := throttle.Rates{1: {5, 0}}
	for name, c := range map[string]struct {
		cause    error
		outcome  reassign.Outcome
		rejected map[int32]error
		says     string
	}{
		"interrupted": {context.Canceled, reassign.Outcome{InFlight: []int32{0, 2}, Waiting: []int32{3}, Done: []int32{1}, Throttle: throttled}, nil,
			"The apply was interrupted. Partitions [0, 2] are still being moved and continue in Kafka, throttled; the next apply waits for them. " +
				"Partitions [1] are done. Partitions [3] were not started; the next apply moves them."},
		"timed out, cancelled": {context.DeadlineExceeded, reassign.Outcome{Restored: []int32{0}, InFlight: []int32{2}, Kept: map[int32]string{2: "none is alive"}}, nil,
			"Timed out (see the timeouts block). Partitions [2] are still being moved and continue in Kafka; the next apply waits for them. " +
				"The reassignment of partition 2 could not be cancelled: none is alive. The reassignments of partitions [0] were cancelled; they have their previous replicas again."},
		"nothing started": {context.Canceled, reassign.Outcome{}, nil, "The apply was interrupted. Nothing was started."},
		"stalled and rejected": {&reassign.StalledError{Reasons: map[int32]string{4: "broker 5 is down"}}, reassign.Outcome{Done: []int32{4}}, map[int32]error{7: errors.New("no")},
			"The reassignment has stalled. Partitions [4]: broker 5 is down. Partitions [4] are done. Cannot start the reassignment of partitions [7]: no. Apply again when this is corrected."},
		"other errors": {errors.New("partition 1 was moved by another tool"), reassign.Outcome{Done: []int32{1}}, nil, "Partition 1 was moved by another tool. Run it again. If the error persists, check the logs of the brokers. Partitions [1] are done."},
	} {
		var err error = &stoppedError{cause: c.cause, state: describe(c.outcome)}
		if c.rejected != nil {
			err = errors.Join(err, reassign.RejectedError(c.rejected))
		}
		if got := explain(err); got != c.says {
			t.Errorf("%s: %s\nwant %s", name, got, c.says)
		}
	}
}

// Each reason for which Kafka rejects partitions is named once.
func TestRejectedPartitionsAreGroupedByReason(t *testing.T) {
	same := &kafkaapi.Error{Operation: "AlterPartitionReassignments", Code: 31, CodeName: "CLUSTER_AUTHORIZATION_FAILED", Permission: "ALTER on Cluster"}
	other := &kafkaapi.Error{Operation: "AlterPartitionReassignments", Code: 39, CodeName: "INVALID_REPLICA_ASSIGNMENT", Message: "no room"}
	text := explain(reassign.RejectedError{2: same, 0: same, 1: other})
	if strings.Count(text, "CLUSTER_AUTHORIZATION_FAILED") != 1 || !strings.Contains(text, "[0, 2]") || !strings.Contains(text, "no room") || !strings.Contains(text, "ALTER on Cluster") {
		t.Errorf("It says %s", text)
	}
}

// The reason must not be hidden behind the numbers of a thousand partitions.
func TestRejectionOfManyPartitionsIsShort(t *testing.T) {
	rejected := reassign.RejectedError{}
	for p := range int32(2000) {
		rejected[p] = errors.New("too many")
	}
	if text := explain(rejected); !strings.Contains(text, "partitions [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] and 1990 others: too many") {
		t.Errorf("%.300s", text)
	}
}

// Each error has a remedy.
func TestErrorsHaveARemedy(t *testing.T) {
	broker := func(code int16, name, permission string) error {
		return &kafkaapi.Error{Operation: "CreatePartitions", Code: code, CodeName: name, Permission: permission}
	}
	for want, err := range map[string]error{
		"Plan again.": broker(37, "INVALID_PARTITIONS", ""),
		"Apply again when the reassignment has ended": broker(60, "REASSIGNMENT_IN_PROGRESS", ""),
		"Grant ALTER on Topic":                        broker(29, "TOPIC_AUTHORIZATION_FAILED", "ALTER on Topic \"orders\""),
		"allow more brokers":                          &placement.TooFewBrokersError{Wanted: 3},
		"check the logs of the brokers":               broker(-1, "UNKNOWN_SERVER_ERROR", ""),
		"Another apply or tool may have changed":      reassign.RejectedError{0: reassign.ErrMoved},
		"Apply again when this is corrected":          reassign.RejectedError{0: errors.New("broker 3 has 1 MiB of disk space left")},
	} {
		if got := explain(err); !strings.Contains(got, want) {
			t.Errorf("It does not say %q: %s", want, got)
		}
	}
}
