// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// ringOfSix returns even lists on brokers 1 to 6. Further brokers are empty.
func ringOfSix(brokers int32) described {
	return onBrokers(brokers, 10,
		[]int32{1, 2, 3}, []int32{2, 3, 4}, []int32{3, 4, 5}, []int32{4, 5, 6}, []int32{5, 6, 1}, []int32{6, 1, 2})
}

func ringOfThree(brokers int32, partitions int) described {
	return onBrokers(brokers, partitions, []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
}

func decideOn(t *testing.T, r reading, g goal) *work {
	t.Helper()
	w, err := decide(newCluster(r, g.keep), g, nil)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// A partition can keep its replica on a broker to empty, and still have another one moved.
func TestCopyEmptiesABrokerOnlyIfItsReplicaLeaves(t *testing.T) {
	w := onBrokers(4, 1, []int32{1, 2}).decide(t, emptying(1))
	p := w.topics[0].partitions[0]

	for kept, isOptional := range map[int32]bool{1: true, 2: false} {
		if w.moves[p] = []int32{kept, 3}; w.isOptional(p) != isOptional {
			t.Errorf("The move to %v has the purposes %v", w.moves[p], w.copiesByPurpose(p))
		}
	}
}

func TestOnlyADeclaredCapacityAttractsLeaders(t *testing.T) {
	d, g := ringOfThree(3, 10), defaults()
	d.volumes[1] = 400
	if w := d.decide(t, g); w.isPending() {
		t.Errorf("A larger volume changes %v", w.moves)
	}

	g.Capacity = map[int32]int64{1: 400 * gib, 2: 100 * gib, 3: 100 * gib}
	if leaders := d.decide(t, g).loads()[0].after.Leaders; leaders != 20 {
		t.Errorf("Broker 1 leads %d partitions, want 20", leaders)
	}
}

func TestRackRepairFillsNoDisk(t *testing.T) {
	d := ringOfSix(7)
	d.racks = map[int32]string{1: "a", 2: "b", 3: "a", 4: "b", 5: "a", 6: "b", 7: "c"}
	for id := range d.volumes {
		d.volumes[id] = 61
	}

	w := d.decide(t, defaults())
	if got := replicasAfter(w)[6]; got != 54 || diskErrors(w).HasError() {
		t.Errorf("The first broker of a third rack gets %d GiB of 61; %v", got, diskErrors(w))
	}
	expectSays(t, w, conditions{}, "to spread partitions over more racks", "90 % full: /a of broker 7")
}

func TestEachCopyHasAReason(t *testing.T) {
	d := ringOfSix(6) // the topics are older than the racks
	d.racks = map[int32]string{1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"}
	g := demoting(2)
	g.Tolerance = 1
	expectSays(t, d.decide(t, g), conditions{}, "60 GiB in 60 replicas to spread partitions over more racks.")

	uneven := onBrokers(4, 6, []int32{1}, []int32{1}, []int32{1}, []int32{1}, []int32{1}, []int32{4})
	expectSays(t, uneven.decide(t, emptying(4)), conditions{}, "24 replicas: 6.0 GiB to empty broker 4, 18 GiB to even out the brokers.")
}

func TestLostRacksAreCounted(t *testing.T) {
	d := onBrokers(4, 3, []int32{1, 2, 3})
	d.racks = map[int32]string{1: "a", 2: "b", 3: "c", 4: "a"}

	expectSays(t, d.decide(t, emptying(3)), conditions{}, "3 partitions on fewer racks than now")
}

func TestBrokerWithoutRackGetsNothing(t *testing.T) {
	d := ringOfSix(7)
	d.racks = map[int32]string{1: "a", 2: "b", 3: "c", 4: "a", 5: "b", 6: "c"}

	for _, g := range []goal{defaults(), emptying(1)} {
		w := d.decide(t, g)
		if got := replicasAfter(w)[6]; got > 0 {
			t.Errorf("Broker 7 gets %d replicas", got)
		}
		expectSays(t, w, conditions{}, "No replica moves to broker 7", "broker.rack")
	}
}

func TestTwoDirectoriesOnOneVolumeCountOnce(t *testing.T) {
	r := ringOfThree(3, 31).reading()
	for i := range r.LogDirs {
		first := &r.LogDirs[i].Dirs[0]
		first.UsableBytes = 7 * gib
		second := *first
		second.Path, second.Sizes = "/b", nil
		r.LogDirs[i].Dirs = append(r.LogDirs[i].Dirs, second)
	}

	expectSays(t, decideOn(t, r, defaults()), conditions{}, "93 -> 93", "more than 90 %")
}

// withSmallDirectory gives the last broker directories of 20 and 180 GiB.
func withSmallDirectory(d described) reading {
	r := d.reading()
	r.LogDirs[len(r.LogDirs)-1].Dirs = []kafkaapi.LogDir{
		{Path: "/small", TotalBytes: 20 * gib, UsableBytes: 20 * gib},
		{Path: "/large", TotalBytes: 180 * gib, UsableBytes: 180 * gib},
	}
	return r
}

func TestSmallDirectoryLimitsItsBroker(t *testing.T) {
	d := onBrokers(2, 96, []int32{1})
	d.volumes[1] = 200

	w := decideOn(t, withSmallDirectory(d), defaults())
	if got := replicasAfter(w)[1]; got < 30 || got > 36 || diskErrors(w).HasError() {
		t.Errorf("Broker 2 gets %d GiB, half of them in 20 GiB; %v", got, diskErrors(w))
	}
	expectSays(t, w, conditions{}, "/small of broker 2")

	if said := diskErrors(decideOn(t, withSmallDirectory(d), emptying(1))); len(said) != 1 || !strings.Contains(said[0].Detail(), "/small") {
		t.Errorf("Emptying broker 1 says %v", said)
	}
}

func TestEmptyingAvoidsASmallDirectory(t *testing.T) {
	d := onBrokers(3, 96, []int32{1})
	d.volumes[2] = 200

	if w := decideOn(t, withSmallDirectory(d), emptying(1)); replicasAfter(w)[0] > 0 || diskErrors(w).HasError() {
		t.Errorf("The replicas are %v; %v", replicasAfter(w), diskErrors(w))
	}
}

func TestEmptyingMayPassTheLimit(t *testing.T) {
	w := onBrokers(2, 95, []int32{1}).decide(t, emptying(1))
	if diskErrors(w).HasError() {
		t.Error(diskErrors(w))
	}
	expectSays(t, w, conditions{}, "/a of broker 2 up to 95 % full")
}

func TestHiddenLeadersAreNotShownAsZero(t *testing.T) {
	d, g := ringOfThree(3, 10), demoting(2)
	d.hidden, g.keep = true, configset.Globs{"t"}

	expectSays(t, d.decide(t, g), conditions{}, "0+ -> 0+", "may remain on demoted broker 2")
}

func TestRestartWithUnequalRacksCopiesNothing(t *testing.T) {
	racks := [][]int32{{1, 4, 7}, {2, 5}, {3, 6}}
	random := rand.New(rand.NewPCG(1, 1))
	d := onBrokers(7, 0)
	d.racks = map[int32]string{1: "a", 4: "a", 7: "a", 2: "b", 5: "b", 3: "c", 6: "c"}
	for p := range 140 {
		var list []int32
		for _, rack := range random.Perm(3)[:[]int{3, 3, 3, 2}[p%4]] {
			list = append(list, racks[rack][random.IntN(len(racks[rack]))])
		}
		d.lists = append(d.lists, list)
	}
	d = d.converge(t, defaults(), 1)

	for _, id := range slices.Concat(racks...) {
		d.down, d.leaders = []int32{id}, nil
		if w := d.decide(t, defaults()); w.isPending() {
			t.Errorf("While broker %d restarts, an apply changes %v", id, w.moves)
		}
	}
}

func TestUnevenClusterWaitsForABrokerThatIsDown(t *testing.T) {
	d := onBrokers(4, 10, []int32{1, 2}, []int32{1, 4})
	d.down, d.leaders = []int32{4}, map[int32]int32{0: 2}

	if w := d.decide(t, defaults()); w.isPending() {
		t.Errorf("The moves are %v, and the elections %v", w.moves, w.elections())
	}

	g := defaults()
	g.Cordoned = []int32{4}
	if w := d.decide(t, g); w.bytesToCopy() == 0 {
		t.Error("The cluster stays uneven although the broker is cordoned")
	}
}

func TestSmallClusters(t *testing.T) {
	withSizes := func(d described, size func(partition int32) int64) reading {
		r := d.reading()
		for _, broker := range r.LogDirs {
			for p := range broker.Dirs[0].Sizes["t"] {
				broker.Dirs[0].Sizes["t"][p] = size(p)
			}
		}
		return r
	}

	w := decideOn(t, withSizes(ringOfThree(6, 20), func(int32) int64 { return 0 }), defaults())
	if got := replicasAfter(w); slices.Max(got)-slices.Min(got) > 6 {
		t.Errorf("With empty partitions, the replicas are %v", got)
	}

	someRecords := func(p int32) int64 { return map[bool]int64{true: 100}[p%6 == 0] }
	if w := decideOn(t, withSizes(ringOfSix(6), someRecords), defaults()); w.isPending() {
		t.Errorf("A few records move %v", w.moves)
	}
}

func TestEmptiedBrokerThatIsDownIsKnown(t *testing.T) {
	d := onBrokers(3, 1, []int32{1, 2}, []int32{2, 1})
	d.down = []int32{3}

	if notes := d.decide(t, emptying(3)).notes(conditions{}); len(notes) > 0 {
		t.Error(notes)
	}
}

// copying returns a cluster in which partition 0 moves from broker 1 to broker 3.
func copying(lists ...[]int32) described {
	d := onBrokers(3, 1, append([][]int32{{3, 1}}, lists...)...)
	d.moving = map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{3, 1}, Adding: []int32{3}, Removing: []int32{1}}}
	return d
}

func TestMoveOfAnotherToolIsOnlyAwaitedIfItEmptiesABroker(t *testing.T) {
	d := copying([]int32{1}, []int32{2})
	if w := d.decide(t, defaults()); w.isPending() {
		t.Errorf("The jobs are %+v", w.jobs())
	}

	d = copying([]int32{2})
	w := d.decide(t, emptying(1))
	if waits := w.waitJobs(); len(w.jobs()) > 0 || len(waits) != 1 || !waits[0].OnlyWaits || len(w.shortfalls) > 0 {
		t.Errorf("The jobs are %+v and %+v; %v", w.jobs(), waits, w.shortfalls)
	}
	expectSays(t, w, conditions{}, "Apply waits for 1 reassignment", "Another tool", "leaves their throttle")

	d.down = []int32{3}
	expectSays(t, d.decide(t, emptying(1)), conditions{}, "Replicas remain on broker 1", "t-0 keeps the target", "does not wait")
}

func TestCopyToABrokerThatIsDown(t *testing.T) {
	d := copying([]int32{2})
	d.own, d.down = true, []int32{3}
	if w := d.decide(t, defaults()); w.isPending() {
		t.Errorf("Each apply would wait for broker 3: %+v", w.jobs())
	}

	w := d.decide(t, emptying(3))
	if jobs := w.cancelJobs(); len(jobs) != 1 || !jobs[0].CancelNow || !jobs[0].KeepHealthy || len(w.shortfalls) > 0 {
		t.Errorf("The cancellations are %+v; %v", jobs, w.shortfalls)
	}
	expectSays(t, w, conditions{}, "cancels 1 reassignment", "No replica is copied")

	d.down = []int32{1, 3}
	if w := d.decide(t, emptying(3)); w.isPending() {
		t.Errorf("The former replica is down too: %+v", w.cancelJobs())
	}
}

func TestOnlyBrokerWithARackCanBeEmptied(t *testing.T) {
	d := onBrokers(3, 2, []int32{3, 1}, []int32{2, 3})
	d.racks = map[int32]string{3: "a"}

	if w := d.decide(t, emptying(3)); replicasAfter(w)[2] > 0 || len(w.shortfalls) > 0 {
		t.Errorf("The replicas are %v; %v", replicasAfter(w), w.shortfalls)
	}
}
