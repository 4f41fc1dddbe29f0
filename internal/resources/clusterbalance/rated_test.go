// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

func TestRatedCopiesNeedTheirChecks(t *testing.T) {
	c := growing()
	if plain, chosen := c.choose(t, c.applying(defaults())); chosen == plain {
		t.Error("Rates are not used without a risk")
	}
	if plain, chosen := c.choose(t, withoutChecks(t, c.applying(defaults()))); chosen != plain {
		t.Error("Rates are used although their risks were not checked")
	}

	for _, topic := range c.topics {
		topic.configsErr = kafkaapi.ErrNotAuthorized
	}
	if plain, chosen := c.choose(t, c.applying(defaults())); chosen != plain {
		t.Error("Rates change topics whose configs are unknown")
	}
}

func TestCopiesUseTheRatesThatAreKnown(t *testing.T) {
	c := growing()
	c.topics[0].lookupErr = errors.New("no answer")

	a := c.triggered(defaults())
	c.apply(t, a)
	c.expectHot(t, 2, 2, 2)
	c.expectReport(t, a, "Each broker leads", "Some rates are missing", `"idle-00"`)
}

func TestRatesAloneChangeNothing(t *testing.T) {
	c := hotBroker()
	c.hangs = true // a reading would not end before the time limit

	a := c.applying(defaults())
	if plain, chosen := c.choose(t, a); chosen != plain || plain.isPending() || a.rating.traffic != nil {
		t.Errorf("The apply has read rates, or has the moves %v", chosen.moves)
	}
}

func TestTriggerEvensOutTheLeaders(t *testing.T) {
	c := hotBroker()
	first := decided(t, c.read(defaults()), defaults())

	a := c.triggered(defaults())
	c.apply(t, a)
	c.expectHot(t, 2, 2, 2)

	said := a.rating.report(first, decided(t, c.read(a.goal), a.goal), nil)
	const want = `Each broker leads these write rates. They are means of up to 24 hours.

  broker     before      after
       1  6.0 KiB/s  2.0 KiB/s
       2      0 B/s  2.0 KiB/s
       3      0 B/s  2.0 KiB/s`
	if said.Summary() != "Write rates of the leaders" || said.Detail() != want {
		t.Errorf("The report is %s:\n%s", said.Summary(), said.Detail())
	}
}

// The last reading comes before the elections, and Kafka can reject one.
func TestReportCountsOnlyElectedLeaders(t *testing.T) {
	c := hotBroker()
	a := c.triggered(defaults())
	first := c.apply(t, a)

	c.leaders = map[int32]int32{0: 1}
	last := decided(t, c.read(a.goal), a.goal)
	for want, elected := range map[string]kafkaapi.TopicPartitions{"6.0 KiB/s  6.0 KiB/s": nil, "6.0 KiB/s  2.0 KiB/s": last.elections()} {
		if said := a.rating.report(first, last, elected).Detail(); !strings.Contains(said, want) {
			t.Errorf("The report lacks %q:\n%s", want, said)
		}
	}
}

// Rates would elect followers that the plan has not shown, and a follower can lack records.
func TestDemotionReadsNoRates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := hotBroker(), time.Now()
		c.hangs = true

		for _, g := range []goal{demoting(2), demoting(3), defaults()} {
			plain, chosen := c.choose(t, c.applying(g))
			if c.take(chosen); chosen != plain || len(plain.moves) == 0 || time.Since(start) > 0 {
				t.Errorf("With %v demoted, the apply has read rates for %s, or has the moves %v", g.Demoted, time.Since(start), chosen.moves)
			}
		}
	})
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
			c.apply(t, c.triggered(g))
			c.expectHot(t, tt.want...)
		})
	}
}

func TestReasonsToKeepThePlainWork(t *testing.T) {
	type setUp = func(*testing.T, *busyCluster, *applying)
	for name, tt := range map[string]struct {
		setUp setUp
		want  []string
	}{
		"a broker that is down": {
			func(_ *testing.T, c *busyCluster, _ *applying) { c.down = []int32{3} },
			[]string{"Broker 3 is down. Bring it back"},
		},
		"a failed lookup": {
			func(_ *testing.T, c *busyCluster, _ *applying) {
				c.topic("hot-01").lookupErr = errors.New("the disk is offline")
			},
			[]string{"A lookup has failed", `"hot-01"`, "the disk is offline", "Check the logs"},
		},
		"no traffic": {
			func(_ *testing.T, c *busyCluster, _ *applying) {
				for _, topic := range c.topics {
					topic.rates[0] = 0
				}
			},
			[]string{"no traffic", "Wait until producers"},
		},
		"a risk that was not checked": {
			func(t *testing.T, _ *busyCluster, a *applying) { withoutChecks(t, a) },
			[]string{"could harm a topic", "did not check", `"hot-`, "add each such topic to keep"},
		},
		"a limit of the apply": {
			func(_ *testing.T, _ *busyCluster, a *applying) { a.goal.Scope = placement.DemoteOnly },
			[]string{"A limit of this apply", "Apply until the plan is empty"},
		},
		"a burst in a short log": {
			func(t *testing.T, c *busyCluster, _ *applying) {
				c.apply(t, c.triggered(defaults()))
				burst := c.topic("idle-06")
				burst.rates[0], burst.span = 4*hotRate, 15*time.Minute
			},
			[]string{`The logs of topic "idle-06" are too short`, "six hours"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker()
			a := c.triggered(defaults())
			tt.setUp(t, c, a)

			if plain, chosen := c.choose(t, a); chosen != plain || a.rating.isOwed() {
				t.Errorf("The apply has the moves %v, or tries again", chosen.moves)
			}
			c.expectReport(t, a, append(tt.want, "did not use the write rates", "give write_rate_trigger a new value")...)
		})
	}
}

func TestRatedCopiesStayWithinTheBound(t *testing.T) {
	c := growing()
	a := c.triggered(defaults())
	a.bound = bound{reviewed: &reviewed{Bytes: gib}, limitsBytes: true}

	if plain, chosen := c.choose(t, a); chosen != plain {
		t.Errorf("The apply copies %d bytes", chosen.bytesToCopy())
	}
	c.expectReport(t, a, "A limit of this apply")
}

func TestSteadyTrafficInShortLogsIsUsed(t *testing.T) {
	c := hotBroker()
	for _, topic := range c.topics {
		topic.span = time.Hour
	}
	c.apply(t, c.triggered(defaults()))
	c.expectHot(t, 2, 2, 2)
}

// Neither is a failed lookup: the first has no leader, and the second has just been deleted.
func TestRatesAreReadBesideABrokerThatWasGivenUp(t *testing.T) {
	for name, g := range map[string]goal{"cordoned": {Options: placement.Options{Cordoned: []int32{4}}}, "to be emptied": emptying(4)} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker().add("offline", 1, 0, 4).add("deleted", 1, 0, 1, 2, 3)
			c.volumes[4], c.down, c.topic("deleted-19").lookupErr = 100, []int32{4}, kafkaapi.ErrUnknownTopic
			g.MaxBytes, g.Tolerance = math.MaxInt64, 0.1

			c.apply(t, c.triggered(g))
			c.expectHot(t, 2, 2, 2)
		})
	}
}

func TestRatesLeaveSomeTopicsAlone(t *testing.T) {
	c := hotBroker()
	c.topic("hot-00").configsErr, c.topic("hot-01").configsErr = kafkaapi.ErrNotAuthorized, kafkaapi.ErrNotAuthorized
	moving := c.topic("hot-02")
	moving.lists, moving.sizes, moving.rates = append(moving.lists, []int32{2, 3, 1}), append(moving.sizes, 0), append(moving.rates, 0)
	moving.moving = map[int32]kafkaapi.Reassignment{1: {Replicas: []int32{2, 3, 1}, Adding: []int32{1}}}

	a := c.triggered(defaults())
	c.apply(t, a)
	for _, topic := range c.topics[:3] {
		if !slices.Equal(topic.lists[0], []int32{1, 2, 3}) {
			t.Errorf("%s has the lists %v", topic.name, topic.lists)
		}
	}
	if led := c.hotLeaders(); led[0] != 3 {
		t.Errorf("The brokers lead %v of the hot topics", led)
	}
	c.expectReport(t, a, `do not change the topics "hot-00", "hot-01", because the provider cannot read the configs`,
		`do not change topic "hot-02", because a reassignment is in progress`)

	t.Log("A demotion still changes them.")
	c.apply(t, c.applying(demoting(1)))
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

func TestTriggerFirstWaitsForItsOwnReassignments(t *testing.T) {
	c := hotBroker()
	c.topics[0].moving = map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{1, 2, 3}, Adding: []int32{3}}}

	a, read := c.triggered(defaults()), c.read(defaults())
	read.topics[0].partitions[0].isOwn = true
	if plain := decided(t, read, a.goal); a.withRates(t.Context(), plain) != plain || !a.rating.isOwed() {
		t.Error("The trigger is used up while the apply waits")
	}
}

func TestReportNamesAPartitionAboveItsShare(t *testing.T) {
	c := hotBroker()
	c.topic("hot-00").rates[0] = 10 * hotRate

	a := c.triggered(defaults())
	c.apply(t, a)
	c.expectReport(t, a, "its share of 5.0 KiB/s", "hot-00-0. That alone gets 10 KiB/s", "more partitions")
}

func TestReportSaysWhatKeepsABrokerHot(t *testing.T) {
	for want, change := range map[string]func(*busyCluster, *goal){
		"Its topic matches keep":    func(_ *busyCluster, g *goal) { g.keep = []string{"hot-*"} },
		placement.ByCordon.String(): func(_ *busyCluster, g *goal) { g.Cordoned = []int32{3} },
		"It needs a replica in sync": func(c *busyCluster, _ *goal) {
			for _, topic := range c.topics {
				topic.lists[0] = topic.lists[0][:1]
			}
		},
	} {
		c, g := hotBroker(), defaults()
		change(c, &g)

		a := c.triggered(g)
		c.apply(t, a)
		c.expectReport(t, a, "Broker 1 stays above its share", "hot-00-0. "+want)
	}
}

func TestReasonNamesEachTopicWithARisk(t *testing.T) {
	c := hotBroker().read(defaults())
	findings := []risk.Finding{risk.Harm(risk.DataLoss, "hot-01", "Summary", "Detail"), risk.Harm(risk.Outage, "hot-04", "", "")}

	if said := riskReason(c.topics, findings); !strings.Contains(said, `the topics "hot-01", "hot-04".`) || !strings.Contains(said, "Summary\nDetail") {
		t.Error(said)
	}
}

func TestRatesChooseOnlyReplicasInSync(t *testing.T) {
	c := hotBroker()
	c.lagging = []int32{3}

	_, chosen := c.choose(t, c.triggered(defaults()))
	c.take(chosen)
	c.expectHot(t, 3, 3, 0)
}

// Broker 3 has had a shorter retention. No config shows that any more, and its replicas are in sync.
func TestRatesChooseNoFollowerThatLacksRecords(t *testing.T) {
	for kept, want := range map[float64][]int{0.01: {6, 0, 0}, 0.9: {6, 0, 0}, 0.99: {3, 0, 3}, 2: {3, 0, 3}} {
		c := hotBroker()
		c.kept = map[int32]float64{3: kept}

		a := c.triggered(demoting(2))
		c.apply(t, a)
		if c.expectHot(t, want...); want[2] == 0 {
			c.expectReport(t, a, "Broker 1 stays above its share", "smaller on broker 3", "in five minutes")
		}
	}
}

func TestRatedCopiesMustFitOnTheDisks(t *testing.T) {
	c := growing()
	c.volumes[2], c.volumes[3] = 5, 5

	a := c.triggered(emptying(1))
	if plain, chosen := c.choose(t, a); chosen != plain {
		t.Errorf("The apply copies %d bytes", chosen.bytesToCopy())
	}
	c.expectReport(t, a, "The disks have too little room")
}

func TestDemotionWaitsTenSecondsForTheRatesAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := hotBroker(), time.Now()
		c.hangs = true

		a := c.triggered(demoting(1))
		for range 2 {
			if plain, chosen := c.choose(t, a); chosen != plain || len(plain.moves) == 0 || time.Since(start) != 10*time.Second {
				t.Errorf("After %s, the apply has the moves %v", time.Since(start), chosen.moves)
			}
		}
		c.expectReport(t, a, "A lookup has failed", "within 10s")
	})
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

func TestRatedOrderOnRandomClusters(t *testing.T) {
	const seeds = 200
	var changedFirst, changedAgain int

	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		c, g := randomBusyCluster(random)
		for w := decided(t, c.read(g), g); len(w.moves) > 0; w = decided(t, c.read(g), g) {
			c.take(w)
		}

		a := c.triggered(g)
		if seed%2 == 0 {
			g.Demoted = []int32{1 + random.Int32N(3)}
			a = c.triggered(g)
		}
		plain, rated := c.choose(t, a)
		for p := range plain.partitions {
			was, is := plain.next(p), rated.next(p)
			isFixed := p.topic.isKept || p.topic.configsErr != nil
			if len(was) != len(is) || len(placement.Added(was, is)) > 0 || isFixed && !slices.Equal(was, is) || is[0] != was[0] && plain.isDemoted(is[0]) {
				t.Fatalf("Seed %d: with the goal %+v, %s gets %v instead of %v", seed, g, p, is, was)
			}
		}
		changedFirst += min(len(rated.differingTopics(plain)), 1)

		c.take(rated)
		second := c.triggered(g)
		plain, rated = c.choose(t, second)
		if plain.isPending() {
			t.Fatalf("Seed %d: the next plan has the moves %v", seed, plain.moves)
		}

		rates := second.rating.traffic.rates
		if rated.ledRates(rates).Unevenness > plain.ledRates(rates).Unevenness {
			t.Fatalf("Seed %d: a second trigger makes the rates less even", seed)
		}
		changedAgain += min(len(rated.moves), 1)
	}

	if t.Logf("Rates change %d of %d clusters, and %d again.", changedFirst, seeds, changedAgain); changedFirst < seeds*3/4 || changedAgain > seeds/20 {
		t.Fail()
	}
}
