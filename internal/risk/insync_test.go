// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"strings"
	"testing"
)

// Another resource of the same plan may change the replicas or the minimum.
func TestNoteAboutAllReplicasSaysHowLongItHolds(t *testing.T) {
	raised := func(replicas int64) []Finding {
		return TopicOutage("orders", ConfigChange{
			Was: Values{MinInSync: "1"}, Will: Values{MinInSync: "2"},
			Replication: Replication{Partitions: []ReplicaCount{{Replicas: replicas, InSync: replicas}}, Capped: true},
		})
	}

	for name, found := range map[string][]Finding{"equal": raised(2), "above": raised(1), "fewer": FewerReplicas(ReplicaCount{Replicas: 2}, 2)} {
		if len(found) != 1 || !found[0].IsNote() || !strings.Contains(found[0].Detail, "only while") {
			t.Errorf("%s: %+v", name, found)
		}
	}
	if found := append(raised(3), FewerReplicas(ReplicaCount{Replicas: 3}, 2)...); len(found) > 0 {
		t.Errorf("With a replica to spare: %+v", found)
	}
}
