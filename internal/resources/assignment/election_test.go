// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// The controller lists a reassignment before each broker shows its replicas, on Kafka 3.7 for up to half a second.
func TestElectionStaysPendingIfABrokerShowsTheFormerReplicas(t *testing.T) {
	former := []int32{1, 2}
	state := kafkaapi.TopicState{Moving: map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{2}}}}
	state.Partitions = []kafkaapi.PartitionDescription{{Leader: 1, Replicas: former, InSyncReplicas: former}}
	s, err := newSnapshot(state, nil, false)
	if err != nil {
		t.Fatal(err)
	}

	result := refreshed(s, placement.Assignment{{3, 1}}, Fields{}, Private{Elect: []int32{0}}, &diag.Diagnostics{})

	if !slices.Equal(result.Private.Elect, []int32{0}) {
		t.Errorf("The elections %v are pending, want that of partition 0", result.Private.Elect)
	}
}
