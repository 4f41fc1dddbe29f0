// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Broker 3 is down.
func TestOnlyAPartitionWithAHealthyReplicaCanDropTheOthers(t *testing.T) {
	for _, given := range []struct {
		replicas, wanted []int32
		want, wrong      string
	}{
		{[]int32{3}, []int32{1}, "Only broker 3 has the records of partition 0", "leave"},
		{[]int32{1, 2, 3}, []int32{1, 3}, "leave", "Only broker"},
	} {
		c := comparison{wanted: placement.Assignment{given.wanted}}
		c.replicas, c.target = placement.Assignment{given.replicas}, placement.Assignment{given.replicas}
		c.Partitions = []kafkaapi.PartitionDescription{{Replicas: given.replicas, InSyncReplicas: given.replicas}}
		c.health = kafkaapi.NewHealth(brokersUpTo(2), nil)

		var p operation
		p.rejectUnhealthyReplicas(c)
		if len(p.diags) != 1 || !strings.Contains(p.diags[0].Detail(), given.want) || strings.Contains(p.diags[0].Detail(), given.wrong) {
			t.Errorf("From %v to %v: %v", given.replicas, given.wanted, p.diags)
		}
	}
}
