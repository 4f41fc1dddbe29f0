// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// behind has a limited topic that broker 1 leads, and whose other replicas never learn its tiered offset. A write fails the test.
type behind struct {
	Kafka
	replicas, inSync []int32
}

func (b behind) DescribeTopicStates(context.Context, []string) []kafkaapi.TopicState {
	partition := kafkaapi.PartitionDescription{Leader: 1, Replicas: b.replicas, InSyncReplicas: b.inSync}
	return []kafkaapi.TopicState{{Name: "orders", ID: "id", Partitions: []kafkaapi.PartitionDescription{partition}}}
}

func (behind) RegisteredBrokers(context.Context) ([]kafkaapi.Broker, bool, error) {
	return nil, true, nil
}

func (behind) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, _ kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	return make([]kafkaapi.EntityConfigs, len(entities))
}

func (behind) OverestimatesTieredLogs() bool { return true }

func (behind) LimitedReplicas(_ context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	limited := map[kafkaapi.Replica]bool{}
	for _, r := range replicas {
		limited[r] = true
	}
	return limited
}

func (behind) TieredOffsets(context.Context, map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	return map[kafkaapi.Replica]kafkaapi.TieredOffset{{Topic: "orders", Broker: 1}: {Offset: 100}, {Topic: "orders", Broker: 2}: {Offset: -1}}
}

func TestStateAfterAFollowerThatIsNotReady(t *testing.T) {
	const late = "broker 2 has not caught up with tiered storage within stall_timeout (10m0s)"
	const remedy = `in the server.log of broker 2, and see the guide "Tiered storage". Apply again`

	for name, tt := range map[string]struct {
		kafka   behind
		pending []int32
		fails   bool
		says    []string
	}{
		"a reorder":   {kafka: behind{replicas: []int32{1, 2}, inSync: []int32{1, 2}}, fails: true, says: []string{late, remedy}},
		"an election": {kafka: behind{replicas: []int32{2, 1}, inSync: []int32{1, 2}}, pending: []int32{0}, fails: true, says: []string{late, remedy}},
		"an election out of sync": {
			kafka: behind{replicas: []int32{2, 1}, inSync: []int32{1}}, pending: []int32{0}, says: []string{"Apply again when that replica is in sync."},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				run := &runstate.Run{Executor: reassign.New(tt.kafka, reassign.Settings{})}
				a := &applying{
					Part: &Part{run: run, kafka: tt.kafka}, Topic: "orders", State: &Fields{},
					before: placement.Assignment{tt.kafka.replicas}, wanted: placement.Assignment{{2, 1}}, wait: true,
				}
				a.State.setAssignment(a.before)
				a.Planned.ElectPreferredLeaders = types.BoolValue(true)
				a.now, _ = readSnapshot(t.Context(), tt.kafka, "orders")

				result := a.result(a.reconcile(t.Context(), tt.pending))
				if stored := assignmentOf(result.Fields.Assignment); !stored.Equal(a.before) || !slices.Equal(result.Private.Elect, tt.pending) {
					t.Errorf("State has %v, and the pending elections %v", stored, result.Private.Elect)
				}

				said := a.diags[len(a.diags)-1].Detail()
				isMissing := func(text string) bool { return !strings.Contains(said, text) }
				if a.diags.HasError() != tt.fails || slices.ContainsFunc(tt.says, isMissing) || !isMissing("skip_checks") {
					t.Errorf("It says %v", a.diags)
				}
			})
		})
	}
}

func TestHeldElectionHidesNoOtherRejection(t *testing.T) {
	held := reassign.HeldError{{Topic: "orders", Err: errors.New("broker 2 is behind")}}
	rejected := reassign.RejectedError{1: &kafkaapi.Error{Permission: "ALTER on Cluster"}}

	for _, ended := range []error{nil, context.Canceled, context.DeadlineExceeded} {
		said := explain(errors.Join(withHeld(ended, held), rejected))
		for _, text := range []string{"broker 2 is behind", "reassignment of partitions [1]", "Grant ALTER on Cluster", reassign.StopText(ended)} {
			if !strings.Contains(said, text) {
				t.Errorf("After %v, it does not say %q: %s", ended, text, said)
			}
		}
	}
}
