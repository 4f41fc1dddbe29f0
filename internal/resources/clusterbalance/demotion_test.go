// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const remain = "Leaders remain on demoted broker 1. "

var byMove = remain + placement.ByMoving.String()

// gainingReplica returns a cluster in which the resource of a topic adds broker 3 to a partition on these brokers.
func gainingReplica(former ...int32) *cluster {
	d := onBrokers(4, 1, append(former, 3))
	d.moving = map[int32]kafkaapi.Reassignment{0: {Replicas: d.lists[0], Adding: []int32{3}}}

	c := newCluster(d.reading(), nil)
	c.topics[0].partitions[0].isOfTopic = true
	return c
}

func TestPlanOfADemotionBesideAMove(t *testing.T) {
	byCordon := remain + placement.ByCordon.String()
	byPlatform := remain + "This cluster does not elect leaders on request. Use the tools of your platform."

	for name, tt := range map[string]struct {
		change func(*cluster, *goal)
		// want is the only shortfall, or empty if there is none.
		want string
	}{
		"a topic's move":           {func(*cluster, *goal) {}, ""},
		"a cordon of another list": {func(_ *cluster, g *goal) { g.Cordoned = []int32{4} }, ""},
		"a cordon in the goal":     {func(_ *cluster, g *goal) { g.Cordoned = []int32{3} }, byCordon},
		"a cordon in Kafka":        {func(c *cluster, _ *goal) { c.brokers[1].isCordoned = true }, byCordon},
		"no elections":             {func(c *cluster, _ *goal) { c.elects = false }, byPlatform},
	} {
		for _, former := range [][]int32{{1, 2}, {1}} {
			c, g := gainingReplica(former...), demoting(1)
			g.Tolerance = 1
			tt.change(c, &g)

			w := decided(t, c, g)
			said := w.summary(conditions{})
			if strings.Join(w.shortfalls, " ") != tt.want || (said.Summary() == planSummary) != (tt.want == "") ||
				strings.Contains(said.Detail(), "still lead") != (len(former) == 1) {
				t.Errorf("%s, from %v: %s\n%s", name, former, said.Summary(), said.Detail())
			}
			expectSays(t, w, conditions{}, "Apply waits for them", "The table leaves out what the apply does with them afterwards.")
		}
	}
}

// A limit can leave the copy off the cordoned broker to the next apply. The cordon itself needs no change.
func TestDemotionBlamesNoCordonThatEndsWithAnEmptiedBroker(t *testing.T) {
	g := demoting(1)
	g.Cordoned, g.toEmpty = []int32{2}, []int32{2}
	expectSays(t, decided(t, gainingReplica(1, 2), g), conditions{}, byMove)

	g.Cordoned = []int32{3}
	expectSays(t, decided(t, gainingReplica(1, 2), g), conditions{}, remain+placement.ByCordon.String())
}

// The copy is not in sync yet, and the same plan may revert it in the resource of the topic.
func TestPlanNamesALeaderWhoseSuccessorIsStillBeingCopied(t *testing.T) {
	expectSays(t, decided(t, gainingReplica(1), demoting(1)), conditions{},
		"still lead 1 partition", "may lead: t.", "go offline if their broker stops before another replica is in sync",
		"allow unclean elections can lose records instead")
}

// A list of partitions would be cut off within the first topic.
func TestPlanNamesTheTopicsThatGoOffline(t *testing.T) {
	single := onBrokers(2, 1, []int32{1}, []int32{1}, []int32{2})
	expectSays(t, single.decide(t, demoting(1)), conditions{}, "still lead 2 partitions of 1 topic without", "may lead: t.")
}

// The new replica cannot lead either.
func TestPlanNamesALeaderWithoutASuccessorAfterTheWait(t *testing.T) {
	expectSays(t, decided(t, gainingReplica(1), demoting(1, 3)), conditions{}, "still lead 1 partition")
}

// A move that begins in the last round of an apply is left for the next one.
func TestEndOfAnApplyNamesTheLeadersOfAMoveThatItDidNotAwait(t *testing.T) {
	a := &applying{goal: demoting(1)}
	a.warnOfRest(decided(t, gainingReplica(1, 2), a.goal))
	if len(a.diags) != 1 || !strings.Contains(a.diags[0].Detail(), byMove) {
		t.Errorf("The apply says %v", a.diags)
	}
}
