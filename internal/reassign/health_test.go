// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"slices"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Brokers 3 and 4 get a replica. Only broker 1 is in sync, and broker 4 is down.
func TestOnlyANewReplicaOnALiveBrokerCatchesUp(t *testing.T) {
	moving := &kafkaapi.Reassignment{Replicas: []int32{1, 2, 3, 4}, Adding: []int32{3, 4}}
	topic := assignmentOf(moving.Replicas, []int32{1}, 1, moving)
	health := kafkaapi.NewHealth([]kafkaapi.Broker{{ID: 1}, {ID: 2}, {ID: 3}}, nil)

	got := CopiesOf(health, topic, topic.Partition(0))
	if !slices.Equal(got.CatchingUp, []int32{3}) || !slices.Equal(got.Unhealthy, []int32{2, 4}) {
		t.Errorf("%+v", got)
	}
}
