// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

const gib = 1 << 30

// described is a cluster from which a test makes readings. Its one topic has partitions of 1 GiB.
type described struct {
	lists [][]int32
	// volumes has the brokers, with the GiB of their disks.
	volumes map[int32]int64
	racks   map[int32]string
	// down, silent, failed and lagging are brokers with a trouble. unlisted: Kafka does not list those that are down.
	down, silent, failed, lagging []int32
	unlisted                      bool
	cordoned                      []int32
	moving                        map[int32]kafkaapi.Reassignment
	// own: an apply of the balance has begun the reassignments.
	own bool
	// leaders has those that are not the first replica in sync.
	leaders map[int32]int32
	awaited kafkaapi.Awaited
	hidden  bool
}

// onBrokers returns a cluster of equal brokers from 1 to n, with so many partitions for each list.
func onBrokers(n int32, partitions int, lists ...[]int32) described {
	d := described{lists: slices.Repeat(lists, partitions), volumes: map[int32]int64{}}
	for id := range n {
		d.volumes[id+1] = 100
	}
	return d
}

func (d described) reading() reading {
	r := reading{awaited: d.awaited, elects: true}
	r.Moving = map[string]map[int32]kafkaapi.Reassignment{"t": d.moving}

	topic := kafkaapi.TopicDescription{Name: "t"}
	for i, list := range d.lists {
		p := kafkaapi.PartitionDescription{Partition: int32(i), Replicas: list}
		p.InSyncReplicas = placement.Added(slices.Concat(d.down, d.failed, d.lagging, d.moving[p.Partition].Adding), list)
		p.Leader = append(slices.Clone(p.InSyncReplicas), -1)[0]
		if leader, isSet := d.leaders[p.Partition]; isSet {
			p.Leader = leader
		}
		topic.Partitions = append(topic.Partitions, p)
	}
	if r.Topics = []kafkaapi.TopicDescription{topic}; d.hidden {
		r.Topics, r.hidden = nil, []string{"t"}
	}

	for _, id := range slices.Sorted(maps.Keys(d.volumes)) {
		isDown := slices.Contains(d.down, id)
		if !isDown || !d.unlisted {
			r.Brokers = append(r.Brokers, kafkaapi.Broker{ID: id, Rack: d.racks[id], Fenced: isDown})
		}
		if !isDown {
			r.LogDirs = append(r.LogDirs, d.logDirs(id))
		}
	}
	return r
}

func (d described) logDirs(id int32) kafkaapi.BrokerLogDirs {
	if slices.Contains(d.silent, id) {
		return kafkaapi.BrokerLogDirs{Broker: id, Err: kafkaapi.ErrBrokerUnavailable}
	}

	dir := kafkaapi.LogDir{Path: "/a", TotalBytes: d.volumes[id] * gib, UsableBytes: d.volumes[id] * gib, Cordoned: slices.Contains(d.cordoned, id)}
	if slices.Contains(d.failed, id) {
		return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{dir, {Path: "/b", Err: errors.New("offline")}}}
	}

	for p, list := range d.lists {
		if slices.Contains(list, id) && !slices.Contains(d.moving[int32(p)].Adding, id) {
			dir.Sizes = kafkaapi.SetPartition(dir.Sizes, "t", int32(p), gib)
		}
	}
	return kafkaapi.BrokerLogDirs{Broker: id, Dirs: []kafkaapi.LogDir{dir}}
}

func (d described) decide(t *testing.T, g goal) *work {
	t.Helper()
	c := newCluster(d.reading(), g.keep)
	for p := range c.partitions {
		p.isOwn = d.own && p.isMoving
	}
	return decided(t, c, g)
}

// decided returns the work for a goal that must be possible.
func decided(t *testing.T, c *cluster, g goal) *work {
	t.Helper()
	w, err := decide(c, g, nil)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// after returns the cluster after the work.
func (d described) after(w *work) described {
	d.lists, d.moving, d.leaders = nil, nil, map[int32]int32{}
	for p := range w.partitions {
		d.lists, d.leaders[p.Partition] = append(d.lists, w.next(p)), w.nextLeader(p)
	}
	return d
}

func defaults() goal { return goal{Options: placement.DefaultOptions()} }

func emptying(ids ...int32) goal {
	g := defaults()
	g.toEmpty = ids
	return g
}

func demoting(ids ...int32) goal {
	g := defaults()
	g.Demoted = ids
	return g
}

func expectSays(t *testing.T, w *work, c conditions, texts ...string) {
	t.Helper()
	detail := w.summary(c).Detail()
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(detail), " "), text) {
			t.Errorf("The warning lacks %q:\n%s", text, detail)
		}
	}
}

func replicasAfter(w *work) (replicas []int64) {
	for _, l := range w.loads() {
		replicas = append(replicas, l.after.Replicas)
	}
	return replicas
}

// troubled returns the cluster with each kind of trouble on one broker.
func (d described) troubled(id int32) map[string]described {
	down, unlisted, silent, failed, lagging := d, d, d, d, d
	ids := []int32{id}
	down.down, unlisted.down, unlisted.unlisted, silent.silent, failed.failed, lagging.lagging = ids, ids, true, ids, ids, ids
	return map[string]described{"down": down, "unlisted": unlisted, "silent": silent, "failed": failed, "lagging": lagging}
}

// randomCluster returns an unbalanced cluster with unequal disks, with or without racks.
func randomCluster(seed uint64) described {
	random := rand.New(rand.NewPCG(seed, 0))
	n := 4 + random.Int32N(3)
	d := onBrokers(n, 0)
	d.racks, d.awaited = map[int32]string{}, kafkaapi.Awaited(seed%3)

	for id := range n {
		d.volumes[id+1] = 200 + 200*random.Int64N(2)
		if seed%2 == 0 {
			d.racks[id+1] = fmt.Sprint("rack-", id%3)
		}
	}
	for range 40 + random.IntN(40) {
		var list []int32
		for _, i := range random.Perm(int(n) - 1)[:1+random.IntN(3)] {
			list = append(list, int32(i)+1)
		}
		d.lists = append(d.lists, list)
	}
	return d
}

// converge applies until nothing is pending.
func (d described) converge(t *testing.T, g goal, applies int) described {
	t.Helper()
	for range applies + 1 {
		w := d.decide(t, g)
		if !w.isPending() {
			return d
		}
		d = d.after(w)
	}
	t.Fatalf("The plan is not empty after %d applies: %+v", applies, d)
	return d
}

func TestTroubleOfABrokerMovesNothing(t *testing.T) {
	for seed := range uint64(30) {
		balanced := randomCluster(seed).converge(t, defaults(), 1)
		balanced.leaders = nil

		for id := range balanced.volumes {
			for name, d := range balanced.troubled(id) {
				if w := d.decide(t, defaults()); w.isPending() {
					t.Errorf("Seed %d, broker %d is %s: %v", seed, id, name, w.moves)
				}
			}
		}
	}
}

// Without broker 4, broker 3 is 12 % below the average of the others.
func TestRestartAtTheEdgeOfTheTolerance(t *testing.T) {
	edge := onBrokers(4, 91, []int32{1}, []int32{2}, []int32{3}, []int32{4})
	edge.lists = append(edge.lists, slices.Repeat([][]int32{{1}, {2}}, 18)...)

	for name, d := range edge.troubled(4) {
		if w := d.decide(t, defaults()); w.isPending() {
			t.Errorf("Broker 4 is %s: %v", name, w.moves)
		}
	}
}

func TestGoalsOnATroubledCluster(t *testing.T) {
	for seed := range uint64(30) {
		for name, d := range randomCluster(seed).troubled(1) {
			for _, g := range []goal{defaults(), emptying(1), emptying(2), demoting(2)} {
				t.Run(fmt.Sprint(seed, name, g.toEmpty, g.Demoted), func(t *testing.T) { checkGoal(t, d, g) })
			}
		}
	}
}

func checkGoal(t *testing.T, d described, g goal) {
	w := d.decide(t, g)
	for p, next := range w.moves {
		if d.lagging == nil && slices.Contains(w.copies(p), 1) {
			t.Errorf("%s gets a replica on the troubled broker: %v", p, next)
		}
		if len(next) != len(p.target) || len(p.unhealthy) == len(p.target) {
			t.Errorf("%s moves from %v to %v", p, p.target, next)
		}
	}

	if d.lagging != nil {
		return // the model keeps even the new replicas of this broker out of sync
	}
	w = d.converge(t, g, 3).decide(t, g)
	for p := range w.partitions {
		hasOther := slices.ContainsFunc(p.target, func(id int32) bool { return w.mayLead(p, id) })
		if w.isDemoted(p.Leader) && hasOther {
			t.Errorf("The demoted broker leads %s on %v", p, p.target)
		}
		if p.isOn(g.toEmpty) && w.holds[p] == notHeld {
			t.Errorf("%s stays on %v without a reason", p, p.target)
		}
	}
}

func TestDeadBrokerIsEmptied(t *testing.T) {
	for name, d := range onBrokers(3, 2, []int32{1, 3}, []int32{3, 2}).troubled(3) {
		d.awaited = kafkaapi.AwaitsAll
		w := d.decide(t, emptying(3))
		if got := replicasAfter(w); !slices.Equal(got, []int64{4, 4, 0}) || w.bytesToCopy() != 4*gib || len(w.shortfalls) > 0 {
			t.Errorf("Broker 3 is %s: the replicas are %v after %d bytes; %v", name, got, w.bytesToCopy(), w.shortfalls)
		}
	}
}

func TestHeldPartitionsAreExplained(t *testing.T) {
	for want, change := range map[string]func(*described){
		"unhealthy_replica): broker 3 is down": func(d *described) { d.lists, d.down = [][]int32{{3}}, []int32{3} },
		"unhealthy_replica): broker 1 is down": func(d *described) { d.down, d.awaited = []int32{1}, kafkaapi.AwaitsAll },
		"t-0 has an unknown size":              func(d *described) { d.lists, d.silent = [][]int32{{3}}, []int32{3} },
		"t-0 has too few other brokers":        func(d *described) { d.cordoned = []int32{2} },
		`Grant DESCRIBE on Topic "*"`:          func(d *described) { d.hidden = true },
	} {
		d := onBrokers(3, 1, []int32{1, 3})
		change(&d)

		w := d.decide(t, emptying(3))
		if w.isPending() {
			t.Errorf("%s: %v", want, w.moves)
		}
		expectSays(t, w, conditions{}, "Replicas remain on broker 3", want)
	}
}

// Broker 3 looks empty, but has as many partitions as the others.
func TestUnknownSizeIsNotZero(t *testing.T) {
	r := onBrokers(3, 6, []int32{1}, []int32{2}, []int32{3}).reading()
	r.LogDirs[2].Dirs[0].Sizes = nil

	w, err := decide(newCluster(r, nil), defaults(), nil)
	if err != nil || w.isPending() {
		t.Fatalf("%v, %v", w.moves, err)
	}
	expectSays(t, w, conditions{}, "0 B+ -> 0 B+", "Broker 3 does not report the size", "leave out 6 partitions")
}

// The replicas on the other disks of a broker with a failed one are healthy.
func TestBrokerWithAFailedDiskIsASource(t *testing.T) {
	r := onBrokers(3, 1, []int32{3}, []int32{1, 3}).reading()
	for _, i := range []int{0, 2} {
		r.LogDirs[i].Dirs = append(r.LogDirs[i].Dirs, kafkaapi.LogDir{Err: errors.New("offline")})
	}
	r.awaited = kafkaapi.AwaitsAll

	w, err := decide(newCluster(r, nil), emptying(3), nil)
	if err != nil || !slices.Equal(replicasAfter(w), []int64{1, 2, 0}) {
		t.Errorf("%v, %v", w.moves, err)
	}
}

func TestMovingPartitionKeepsItsTarget(t *testing.T) {
	d := onBrokers(3, 1, []int32{3, 1}, []int32{1})
	d.moving = map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{3, 1}, Adding: []int32{3}, Removing: []int32{1}}}

	d.own = true

	w := d.decide(t, emptying(3))
	move := w.jobs()[0].Moves[0]
	if !move.InFlight || !slices.Equal(move.From, []int32{1}) || !slices.Equal(move.To, []int32{3}) {
		t.Errorf("The job has %+v", move)
	}
	expectSays(t, w, conditions{}, "waits for 1 reassignment", "t-0 keeps the target")
}

// Broker 1 leads because broker 3 is down. An election of the first replica would fail.
func TestDemotionBehindABrokerThatIsDown(t *testing.T) {
	d := onBrokers(3, 1, []int32{3, 2, 1})
	d.down, d.leaders = []int32{3}, map[int32]int32{0: 1}

	if after := d.after(d.decide(t, demoting(1))); after.lists[0][0] != 2 || after.leaders[0] != 2 {
		t.Errorf("The replicas are %v, and the leader is %d", after.lists[0], after.leaders[0])
	}
}

func TestDemotionThatCannotBeDone(t *testing.T) {
	d := onBrokers(2, 1, []int32{1, 2})
	kept := demoting(1)
	kept.keep = []string{"t"}
	expectSays(t, d.decide(t, kept), conditions{}, "Leaders remain on demoted broker 1", "keep")

	d.cordoned = []int32{2}
	expectSays(t, d.decide(t, demoting(1)), conditions{}, "Leaders remain on demoted broker 1", "cordoned")

	single := onBrokers(2, 1, []int32{1}, []int32{2})
	expectSays(t, single.decide(t, demoting(1, 7)), conditions{}, "still lead 1 partition", "names broker 7")
}

func TestCapacity(t *testing.T) {
	d := onBrokers(3, 40, []int32{1})
	d.volumes[3] = 200
	if got := replicasAfter(d.decide(t, defaults())); got[2] < 19 {
		t.Errorf("By the volumes, the replicas are %v", got)
	}

	d.volumes[2] = -1
	if got := replicasAfter(d.decide(t, defaults())); got[2] > 14 {
		t.Errorf("Without the volume of one broker, the replicas are %v", got)
	}

	g := defaults()
	g.Capacity = map[int32]int64{1: 21 * gib, 2: 10.5 * gib, 3: 10.5 * gib}
	expectSays(t, d.decide(t, g), conditions{}, "0 -> 95", "more than 90 % of the capacity of brokers [1, 2, 3]")

	delete(g.Capacity, 3)
	if _, err := decide(newCluster(d.reading(), nil), g, nil); err == nil || !strings.Contains(impossible(err).Detail(), "[3]") {
		t.Errorf("A capacity is missing: %v", err)
	}
}

func TestTimeOfTheSlowestBroker(t *testing.T) {
	w := onBrokers(3, 6, []int32{1}).decide(t, defaults())

	expectSays(t, w, conditions{throttle: 1 << 20}, "4.0 GiB in 4 replicas", "at least 1h8m16s") // broker 1 sends all
	expectSays(t, w, conditions{isThrottleUnknown: true}, "not known yet")

	slow := map[int32]throttle.Limits{2: {In: 1 << 18, Out: 1 << 18, Others: true}}
	expectSays(t, w, conditions{throttle: 1 << 20, limits: slow}, "at least 2h16m32s", "On broker 2")
}

// The rate of a broker that is down cannot be removed, so it must not keep the plan from being empty.
func TestNotedRates(t *testing.T) {
	d := onBrokers(2, 1, []int32{1, 2}, []int32{2, 1})
	noted := throttle.Rates{2: {5, 5}}

	for _, d.down = range [][]int32{nil, {2}} {
		w, err := decide(newCluster(d.reading(), nil), defaults(), noted)
		if isDown := d.down != nil; err != nil || w.isPending() == isDown || (outcomes{}.rates(noted, w.rates) != nil) != isDown {
			t.Errorf("With the brokers %v down: %+v, %v", d.down, w.jobs(), err)
		}
	}
}
