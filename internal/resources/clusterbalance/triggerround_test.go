// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

func TestTriggerEvensOutTheMeasuredRates(t *testing.T) {
	c := hotBroker()
	for _, topic := range c.topics[:6] {
		topic.rates, topic.current = []float64{0}, []float64{hotRate} // as in a compacted topic
	}

	said := c.apply(t, c.triggered, defaults())
	c.expectHot(t, 2, 2, 2)
	c.expectNoWork(t, defaults())

	const want = `Write rates of the leaders: Each broker leads these write rates, measured for 30 seconds. ` +
		`For 12 partitions without growth in that time, the table has the stored rate, averaged over at least six hours.

  broker     before      after
       1  6.0 KiB/s  2.0 KiB/s
       2      0 B/s  2.0 KiB/s
       3      0 B/s  2.0 KiB/s
`
	if said.String() != want || said.took < 30*time.Second || said.took >= 35*time.Second {
		t.Errorf("After %s, the apply says:\n%s", said.took, said)
	}

	// The followers come first, and all brokers get their lookups in one call.
	if want := append(slices.Repeat([]string{"ranges"}, 7), "history", "36 first offsets", "18 first offsets"); !slices.Equal(c.lookups, want) {
		t.Errorf("The apply has read %q", c.lookups)
	}
}

// A new order alone changes no leader, and the report has those after the election.
func TestTriggerElectsItsLeaders(t *testing.T) {
	c := hotBroker()
	c.keepsLeaders = true

	c.apply(t, c.triggered, defaults()).expect(t, "1  6.0 KiB/s  2.0 KiB/s", "3      0 B/s  2.0 KiB/s")
	c.expectNoWork(t, defaults())
}

// The meter of status -watch forgets the readings before the last half minute.
func TestTriggerCountsABurstInTheFirstSeconds(t *testing.T) {
	c := hotBroker()
	for _, topic := range c.topics {
		topic.rates[0] = 0
	}
	c.events = map[time.Duration]func(){
		2 * time.Second:  func() { c.topics[0].sizes[0] += 31 * hotRate },
		30 * time.Second: func() { time.Sleep(time.Second) }, // a slow response
	}

	c.apply(t, c.triggered, defaults()).expect(t, "1  1.0 KiB/s")
}

func TestTriggerComesAfterTheOtherMoves(t *testing.T) {
	c := hotBroker()
	c.apply(t, c.triggered, demoting(1)).expect(t, "1      0 B/s      0 B/s")
	c.expectHot(t, 0, 3, 3)
	c.expectNoWork(t, demoting(1))
}

func TestTriggerFollowsTheGoal(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*goal)
		want   []int
	}{
		"keep":      {func(g *goal) { g.keep = []string{"hot-0[0-3]"} }, []int{4, 1, 1}},
		"cordoned":  {func(g *goal) { g.Cordoned = []int32{3} }, []int{6, 0, 0}},
		"demoted":   {func(g *goal) { g.Demoted = []int32{3} }, []int{3, 3, 0}},
		"max_bytes": {func(g *goal) { g.MaxBytes = 0 }, []int{2, 2, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			c, g := hotBroker(), defaults()
			tt.change(&g)
			c.apply(t, c.triggered, g).expect(t)
			c.expectHot(t, tt.want...)
			c.expectNoWork(t, g)
		})
	}
}

func TestTriggerDoesNotMeasureLeadersThatWillChange(t *testing.T) {
	down := hotBroker()
	down.down = []int32{3}

	waiting := hotBroker()
	waiting.apply(t, waiting.applying, demoting(3)).expect(t)
	waiting.lagging = []int32{3}

	limited := defaults()
	limited.MaxBytes = 2 * gib

	for want, tt := range map[string]struct {
		cluster *busyCluster
		goal    goal
	}{
		"Broker 3 is down. Bring it back":                                   {down, defaults()},
		"Broker 3 is not in sync for partition idle-12-0. Wait until it is": {waiting, defaults()},
		"Moves remain for a later plan. Apply until the plan is empty":      {growing(), limited},
	} {
		said := tt.cluster.apply(t, tt.cluster.triggered, tt.goal)
		report := messages{Diagnostics: said.Diagnostics[len(said.Diagnostics)-1:]}
		report.expect(t, "did not use the write rates", want, "give write_rate_trigger a new value")
		if slices.Contains(tt.cluster.lookups, "ranges") {
			t.Errorf("%s: the apply has measured", want)
		}
	}
}

// Broker 1 has six steady topics. Each other broker has one of a batch job with as much traffic, which pauses.
func TestPausedPartitionCountsWithItsStoredRate(t *testing.T) {
	for name, tt := range map[string]struct {
		span time.Duration
		want string
	}{
		"a long log":  {0, "2  6.0 KiB/s  6.0 KiB/s"},
		"a short log": {time.Hour, "2  1.0 KiB/s"},
		// Timestamps far in the future leave the rate unknown.
		"no stored rate": {-2 * time.Hour, "2      0 B/s"},
	} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker()
			for _, batch := range []*busyTopic{c.topic("idle-06"), c.topic("idle-12")} {
				batch.rates, batch.current, batch.span = []float64{6 * hotRate}, []float64{0}, tt.span
			}
			c.apply(t, c.triggered, defaults()).expect(t, tt.want, "six hours")
		})
	}
}

// The planner would give it the mean of its topic.
func TestPausedPartitionWithoutAStoredRateIsIdle(t *testing.T) {
	c := hotBroker()
	c.topics[0].span, c.topics[0].rates[0] = -2*time.Hour, 0

	rates := overview.Traffic{}
	addPausedRates(t.Context(), c, c.reading().Topics, rates)
	if rate, isKnown := rates[overview.PartitionID{Topic: "hot-00"}]; !isKnown || rate != 0 {
		t.Errorf("The rates are %v", rates)
	}
}

func TestTriggerLeavesBrokersWithinTenPercentAlone(t *testing.T) {
	for rate, isHot := range map[float64]bool{1150: false, 1170: true} { // 9.5 and 10.7 % above the share
		c := (&busyCluster{described: onBrokers(3, 0)}).add("hot", 12, rate, 1, 2, 3).add("warm", 12, 1000, 2, 3, 1).add("warm", 12, 1000, 3, 1, 2)
		before := c.lists()

		said := c.apply(t, c.triggered, defaults()).String()
		if c.lists() != before != isHot || strings.Contains(said, "No broker is over 10 % above its share") == isHot || strings.Contains(said, "six hours") {
			t.Errorf("With the rate %v, the apply says:\n%s", rate, said)
		}
	}
}

// Broker 3 has had a shorter retention. No config shows that any more, and its replicas are in sync.
func TestTriggerElectsNoFollowerThatMayLackRecords(t *testing.T) {
	for name, tt := range map[string]struct {
		first map[int32]int64
		want  []int
		says  []string
	}{
		"the same offset": {map[int32]int64{1: 7, 2: 7, 3: 7}, []int{2, 2, 2}, nil},
		"a later offset": {
			map[int32]int64{3: 1}, []int{3, 3, 0},
			[]string{
				"Broker 1 stays above", "Broker 2 stays above", "later on broker 3", "in two minutes",
				"healthy follower can stay later for hours", `"Copy a follower again" only for a broker that has had a shorter retention`,
			},
		},
		"an unknown offset": {
			map[int32]int64{3: -1}, []int{3, 3, 0},
			[]string{"could not compare its first offset on broker 3", "partition hot-00-0 on broker 3", "the disk is offline"},
		},
		"an unknown offset of the leader": {map[int32]int64{1: -1}, []int{6, 0, 0}, []string{"could not compare", "on broker 1"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker()
			c.firstOffsets = tt.first
			c.apply(t, c.triggered, defaults()).expect(t, tt.says...)
			c.expectHot(t, tt.want...)
			c.expectNoWork(t, defaults())
		})
	}
}

func TestFollowerWithAnEarlierFirstOffsetMayLead(t *testing.T) {
	c := hotBroker()
	c.firstOffsets = map[int32]int64{1: 7}

	w := decided(t, c.read(defaults()), defaults())
	hasAllRecords, failure := compareFirstOffsets(t.Context(), c, w)
	if !hasAllRecords[kafkaapi.Replica{Topic: "hot-00", Broker: 2}] || hasAllRecords[kafkaapi.Replica{Topic: "idle-06", Broker: 1}] || failure != "" {
		t.Errorf("The result is %v, %q", hasAllRecords, failure)
	}
}

func TestTriggerElectsOnlyReplicasInSync(t *testing.T) {
	c := hotBroker()
	c.lagging = []int32{3}
	c.apply(t, c.triggered, defaults()).expect(t, "It needs a replica in sync")
	c.expectHot(t, 3, 3, 0)
}

func TestTriggerLeavesSomeTopicsAlone(t *testing.T) {
	c := hotBroker()
	c.topic("hot-00").configsErr = kafkaapi.ErrNotAuthorized
	moving := c.topic("hot-01")
	moving.lists, moving.sizes, moving.rates = append(moving.lists, []int32{2, 3, 1}), append(moving.sizes, 0), append(moving.rates, 0)
	moving.moving = map[int32]kafkaapi.Reassignment{1: {Replicas: []int32{2, 3, 1}, Adding: []int32{1}}}

	// To wait for this lock would be a deadlock.
	locks := func(ctx context.Context, t *testing.T, a *applying) context.Context {
		t.Helper()
		a.run.ApplyFacts()
		if _, err := withoutChecks(t, a).run.Begin(ctx, runstate.AssignmentKey("hot-02")); err != nil {
			t.Fatal(err)
		}
		return ctx
	}

	c.apply(t, c.triggered, defaults(), locks).expect(t, `do not change topic "hot-00", because the provider cannot read the configs`,
		`do not change the topics "hot-01", "hot-02", because a reassignment is in progress`, "It keeps the busy partition hot-00-0. Write rates do not")
	for _, topic := range c.topics[:3] {
		if !slices.Equal(topic.lists[0], []int32{1, 2, 3}) {
			t.Errorf("%s has the lists %v", topic.name, topic.lists)
		}
	}
	if led := c.hotLeaders(); led[0] != 3 {
		t.Errorf("The brokers lead %v of the hot topics", led)
	}

	t.Log("A demotion still changes them.")
	c.apply(t, c.applying, demoting(1)).expect(t)
	if led := c.hotLeaders(); led[0] != 0 {
		t.Errorf("The brokers lead %v of the hot topics", led)
	}
}

func TestRatesLeaveATieredTopicWithALimitAlone(t *testing.T) {
	c := hotBroker()
	c.topic("hot-00").configs = []kafkaapi.Config{
		{Name: "remote.storage.enable", Value: "true", Source: kafkaapi.SourceDynamicTopic},
		{Name: "retention.bytes", Value: "1000000", Source: kafkaapi.SourceDynamicTopic},
	}

	a := withoutChecks(t, c.applying(defaults()))
	if fixed := a.fixedTopics(t.Context(), decided(t, c.read(a.goal), a.goal)); !maps.Equal(fixed, map[string]string{"hot-00": fixedByTiers}) {
		t.Errorf("The fixed topics are %v", fixed)
	}
}

func TestTriggerAddsNoFinding(t *testing.T) {
	c := hotBroker()
	unchecked := func(ctx context.Context, t *testing.T, a *applying) context.Context {
		t.Helper()
		withoutChecks(t, a)
		return ctx
	}

	c.apply(t, c.triggered, defaults(), unchecked).expect(t, "Broker 1 stays above its share", "did not use the write rates",
		"could harm a topic", "did not check", `"hot-`, "add each such topic to keep", "give write_rate_trigger a new value")
	c.expectHot(t, 6, 0, 0)
}

func TestFailedReadingOfRatesChangesNothing(t *testing.T) {
	// A measurement has seven readings. Their times depend on the jitter of the pauses before them.
	const during, after = 3, 7

	for name, tt := range map[string]struct {
		at   int
		fail func(*busyCluster)
		want []string
	}{
		"the topics": {
			during, func(c *busyCluster) { c.topicsErr = errors.New("no answer") },
			[]string{"The measurement has failed for the topics", "no answer"},
		},
		"a silent broker":     {during, func(c *busyCluster) { c.silent = []int32{2} }, []string{"has failed for the sizes on broker 2"}},
		"a broker that stops": {during, func(c *busyCluster) { c.down = []int32{2} }, []string{"rates. Broker 2 is down"}},
		"the last reading": {
			after, func(c *busyCluster) { c.topicsErr = errors.New("no answer") },
			[]string{"Cannot read the balance", "No answer"},
		},
		"a stored rate": {
			during, func(c *busyCluster) { c.topic("idle-07").lookupErr = errors.New("the disk is offline") },
			[]string{"A lookup has failed", `"idle-07"`, "the disk is offline", "Check the logs"},
		},
		"a lookup that hangs": {during, func(c *busyCluster) { c.hangs = true }, []string{"A lookup has failed", "within 10s"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker()
			c.afterLookups = map[int]func(*busyCluster){tt.at: tt.fail}

			c.apply(t, c.triggered, defaults()).expect(t, append(tt.want, "did not use the write rates", "this one is used up")...)
			c.expectHot(t, 6, 0, 0)
		})
	}
}

// Neither is a failed reading: the first partition has no leader, the second has just been deleted, and the silent broker
// has no share.
func TestRatesAreReadBesideABrokerThatWasGivenUp(t *testing.T) {
	for name, g := range map[string]goal{"cordoned": {Options: placement.Options{Cordoned: []int32{4, 5}}}, "to be emptied": emptying(4, 5)} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker().add("offline", 1, 0, 4).add("deleted", 1, 0, 1, 2, 3)
			c.volumes[4], c.down, c.topic("deleted-19").lookupErr = 100, []int32{4}, kafkaapi.ErrUnknownTopic
			c.volumes[5], c.silent = 100, []int32{5}
			g.MaxBytes, g.Tolerance = math.MaxInt64, 0.1

			c.apply(t, c.triggered, g).expect(t)
			c.expectHot(t, 2, 2, 2)
		})
	}
}

// The error keeps the former value in the state.
func TestEndOfTheContextFailsTheTrigger(t *testing.T) {
	c := hotBroker()
	timeout := func(ctx context.Context, t *testing.T, _ *applying) context.Context {
		t.Helper()
		ctx, cancel := context.WithTimeout(ctx, 12*time.Second)
		t.Cleanup(cancel)
		return ctx
	}

	said := c.apply(t, c.triggered, defaults(), timeout)
	if !said.HasError() || len(said.Diagnostics) != 1 || !strings.Contains(said.String(), "not used up") || said.took != 12*time.Second {
		t.Errorf("After %s, the apply says:\n%s", said.took, said)
	}
	c.expectHot(t, 6, 0, 0)
}

// A topic that grows fast leaves the bytes uneven by the end of the measurement.
func TestTriggerLeavesNewCopiesToTheNextPlan(t *testing.T) {
	c := hotBroker().add("single", 1, 0, 1)
	c.events = map[time.Duration]func(){time.Second: func() { c.add("large", 8, 0, 2) }}

	c.apply(t, c.triggered, defaults()).expect(t, "The balance needs another apply", "Each broker leads")
	for _, topic := range c.topics[19:] {
		if !slices.Equal(topic.lists[0], []int32{2}) {
			t.Errorf("%s has the lists %v", topic.name, topic.lists)
		}
	}
}

// randomBusyCluster returns a cluster with skewed rates and a few topics that rates must leave alone, and its goal.
func randomBusyCluster(random *rand.Rand) (*busyCluster, goal) {
	brokers := 3 + random.IntN(5)
	c, g := &busyCluster{described: onBrokers(int32(brokers), 0)}, defaults()
	g.Tolerance = []float64{0.1, 0.1, 0.02, 0.5}[random.IntN(4)]
	g.keep = [][]string{nil, {"topic-1"}}[random.IntN(2)]

	for i := range 4 + random.IntN(20) {
		topic, rate, replicas := &busyTopic{name: fmt.Sprint("topic-", i)}, 1000*math.Exp(1.5*random.NormFloat64()), 1+random.IntN(3)
		for range 1 + random.IntN(12) {
			var list []int32
			for _, b := range random.Perm(brokers)[:replicas] {
				list = append(list, int32(b+1))
			}
			topic.lists, topic.sizes = append(topic.lists, list), append(topic.sizes, random.Int64N(gib/8))
			topic.rates = append(topic.rates, math.Round(rate*(0.5+random.Float64())))
		}
		if random.IntN(10) == 0 {
			topic.configsErr = kafkaapi.ErrNotAuthorized
		}
		c.topics = append(c.topics, topic)
	}
	return c, g
}

func TestTriggerOnRandomClusters(t *testing.T) {
	const seeds = 100
	var changedFirst, changedAgain int

	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		c, g := randomBusyCluster(random)
		if seed%2 == 0 {
			g.Demoted = []int32{1 + random.Int32N(3)}
		}
		for w := decided(t, c.read(g), g); len(w.moves) > 0; w = decided(t, c.read(g), g) {
			c.take(w)
		}

		before, lists := decided(t, c.read(g), g), c.lists()
		c.apply(t, c.triggered, g).expect(t)
		c.expectNoWork(t, g)
		for p := range before.partitions {
			was, is := p.target, c.topic(p.topic.Name).lists[p.Partition]
			isFixed := p.topic.isKept || p.topic.configsErr != nil
			if !placement.SameSet(was, is) || isFixed && !slices.Equal(was, is) || is[0] != was[0] && before.isDemoted(is[0]) {
				t.Fatalf("Seed %d: with the goal %+v, %s gets %v instead of %v", seed, g, p, is, was)
			}
		}
		if c.lists() != lists {
			changedFirst++
		}

		lists, peak := c.lists(), c.peak(t, g)
		if c.apply(t, c.triggered, g).expect(t); c.lists() != lists {
			changedAgain++
		}
		if c.peak(t, g) > peak+0.001 {
			t.Fatalf("Seed %d: a second trigger makes the rates less even", seed)
		}
	}

	if t.Logf("Rates change %d of %d clusters, and %d again.", changedFirst, seeds, changedAgain); changedFirst < seeds*2/3 || changedAgain > seeds/20 {
		t.Fail()
	}
}

// peak returns the highest ratio of the rate that a broker leads to its share.
func (c *busyCluster) peak(t *testing.T, g goal) (peak float64) {
	t.Helper()
	w, rates := decided(t, c.read(g), g), overview.Traffic{}
	for p := range w.partitions {
		rates[p.id()] = c.topic(p.topic.Name).rates[p.Partition]
	}

	l := w.ledRates(rates)
	for id, share := range l.shares {
		peak = max(peak, l.led[id]/share)
	}
	return peak
}

func TestTriggerAsksNothingAboutKeptTopics(t *testing.T) {
	c, g := hotBroker(), defaults()
	c.topic("idle-06").configsErr, g.keep = kafkaapi.ErrNotAuthorized, []string{"idle-06"}

	if said := c.apply(t, c.triggered, g).String(); strings.Contains(said, "do not change") || !slices.Contains(c.lookups, "34 first offsets") {
		t.Errorf("After the lookups %q, the apply says:\n%s", c.lookups, said)
	}
}

func TestTriggerLeavesATopicAloneWhoseConfigsFailOnce(t *testing.T) {
	c := hotBroker()
	a, w := c.applying(defaults()), decided(t, c.read(defaults()), defaults())
	c.topic("hot-00").configsErr, w.topics[1].configsErr = kafkaapi.ErrNotAuthorized, kafkaapi.ErrNotAuthorized

	if fixed := slices.Sorted(maps.Keys(a.fixedTopics(t.Context(), w))); !slices.Equal(fixed, []string{"hot-00", "hot-01"}) {
		t.Errorf("The fixed topics are %v", fixed)
	}
}
