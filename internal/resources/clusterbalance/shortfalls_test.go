// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestOnlyReplicaOnALostBrokerDoesNotGetInSync(t *testing.T) {
	const wait = "Apply again when its replicas are in sync"
	d := onBrokers(4, 1, []int32{3})
	d.down = []int32{3}

	w := d.decide(t, emptying(3))
	expectSays(t, w, conditions{}, "t-0 has no healthy replica", "Only broker 3 has the records")
	if text := strings.Join(w.shortfalls, " "); strings.Contains(text, wait) {
		t.Error(text)
	}

	// A partition that only has to wait must not hide it.
	d.lists, d.lagging, d.awaited = [][]int32{{1, 2, 3}, {3}}, []int32{2}, kafkaapi.AwaitsAll
	expectSays(t, d.decide(t, emptying(3)), conditions{}, "t-0 cannot move safely", wait, "t-1 has no healthy replica")
}

// Kafka 4.4 can keep the leader of an idle partition on a failed directory.
func TestNoCopyStartsFromALeaderWithoutItsLog(t *testing.T) {
	d := onBrokers(4, 1, []int32{1, 2, 3})
	d.failed = []int32{1}

	for _, toEmpty := range []int32{1, 2} {
		d.leaders = map[int32]int32{0: 1}
		w := d.decide(t, emptying(toEmpty))
		expectSays(t, w, conditions{}, "t-0 has a leader whose replica is offline", "/b of that broker has failed", "stop broker 1")
		if w.bytesToCopy() > 0 {
			t.Errorf("To empty broker %d, the apply copies from the failed leader", toEmpty)
		}
	}

	d.leaders, d.down = nil, []int32{1}
	if w := d.decide(t, emptying(1)); w.bytesToCopy() != gib {
		t.Errorf("After the advice, the apply copies %d bytes", w.bytesToCopy())
	}
}

func TestDemotionBlamesOnlyACordonThatExists(t *testing.T) {
	for _, cordoned := range [][]int32{nil, {2}} {
		d := onBrokers(2, 1, []int32{1, 2})
		d.cordoned = cordoned
		c := newCluster(d.reading(), nil)
		for p := range c.partitions {
			p.isUnsettled = true
		}

		w := decided(t, c, demoting(1))
		text, hasCordon := strings.Join(w.notDemoted(), " "), cordoned != nil
		if strings.Contains(text, "cordon") != hasCordon || strings.Contains(text, "not certain yet. Apply again.") == hasCordon {
			t.Errorf("With the cordoned brokers %v: %s", cordoned, text)
		}
	}
}
