// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"strings"
	"testing"
)

func TestObstaclesOfADeletionWithZooKeeper(t *testing.T) {
	health := NewHealth([]Broker{{ID: 1}, {ID: 2}}, nil)
	one, both := []int32{1}, []int32{1, 2}
	healthy := PartitionDescription{Replicas: both, InSyncReplicas: both}

	for name, c := range map[string]struct {
		partition PartitionDescription
		says      string
	}{
		"healthy":     {healthy, "no error"},
		"out of sync": {PartitionDescription{Replicas: both, InSyncReplicas: one}, "no error"},
		"down":        {PartitionDescription{Replicas: []int32{1, 2, 3}, InSyncReplicas: one}, "broker 3 is down"},
		"failed disk": {PartitionDescription{Replicas: both, InSyncReplicas: one, OfflineReplicas: []int32{2}}, "broker 2 is offline"},
	} {
		topic := TopicDescription{Partitions: []PartitionDescription{healthy, c.partition}}
		if got := errText(lateDeletion(topic, health)); !strings.Contains(got, c.says) {
			t.Errorf("%s: %s", name, got)
		}
	}
}
