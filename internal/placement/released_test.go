// SPDX-License-Identifier: MPL-2.0

package placement_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// Each line of the file is a cluster that the released RebalanceCluster returns unchanged. Sizes or racks
// keep many of them from being even, so another choice of moves could find something to copy.
func TestBalancedClustersCopyNothingAfterTheUpgrade(t *testing.T) {
	text, err := os.ReadFile("testdata/balanced-by-76c035a.jsonl")
	if err != nil {
		t.Fatal(err)
	}

	for i, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		var cluster struct {
			Brokers []placement.Broker
			Topics  map[string]placement.Topic
		}
		if err := json.Unmarshal([]byte(line), &cluster); err != nil {
			t.Fatal(err)
		}

		before := scene{topics: cluster.Topics, brokers: cluster.Brokers, options: placement.DefaultOptions()}
		after, _ := before.settled(t, 2)
		if replicas, _ := before.copiedFor(after); replicas > 0 {
			t.Errorf("line %d: %d replicas are copied", i+1, replicas)
		}
		if len(before.crowdedTopics()) == 0 && !after.equal(before) {
			t.Errorf("line %d: leaders change although each topic was spread", i+1)
		}
	}
}
