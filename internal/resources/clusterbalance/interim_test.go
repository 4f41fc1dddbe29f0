// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// renewal is when a new replica has learnt its tiered offset.
const renewal = 30 * time.Second

func tieredWith(limit string) []kafkaapi.Config {
	return []kafkaapi.Config{
		{Name: "remote.storage.enable", Value: "true", Source: kafkaapi.SourceDynamicTopic},
		{Name: "retention.bytes", Value: limit, Source: kafkaapi.SourceDynamicTopic},
	}
}

// limited returns a cluster with limited topics, six for each list. The replicas of broker 3 are behind at first.
func limited(brokers int32, rate float64, lists ...[]int32) *busyCluster {
	c := &busyCluster{described: onBrokers(brokers, 0), keepsLeaders: true, overestimates: true, behindUntil: map[int32]time.Duration{3: renewal}}
	for _, list := range lists {
		c.add("tiered", 6, rate, list...)
	}
	for _, t := range c.topics {
		t.configs = tieredWith("1000000")
	}
	return c
}

func newBroker3(rate float64) *busyCluster { return limited(3, rate, []int32{1, 2}, []int32{2, 1}) }

// planned returns the work that a plan shows.
func (c *busyCluster) planned(t *testing.T, g goal) *work {
	t.Helper()
	w := decided(t, c.read(g), g)
	w.findInterimLists(t.Context(), riskcheck.NewFacts(nil, riskcheck.Settings{}))
	return w
}

// ledPartitions returns how many partitions each broker leads.
func (c *busyCluster) ledPartitions() map[int32]int64 {
	led := map[int32]int64{}
	for p := range c.read(defaults()).partitions {
		led[p.Leader]++
	}
	return led
}

func TestInterimList(t *testing.T) {
	type ids = []int32
	for name, tt := range map[string]struct {
		from, to, want   ids
		demoted, lagging ids
		change           func(*busyCluster, *busyTopic)
		// judged are the brokers that the risk checks take for new leaders. stops: one of them leads right after its copy.
		judged ids
		stops  bool
	}{
		"the leader leaves":             {from: ids{1, 2}, to: ids{4, 2}, want: ids{2, 4}, judged: ids{2, 4}},
		"the leader stays":              {from: ids{1, 2, 3}, to: ids{4, 2, 1}, want: ids{1, 2, 4}, judged: ids{4}},
		"the planned leader is there":   {from: ids{1, 2, 3}, to: ids{2, 4, 1}, want: ids{2, 1, 4}, judged: ids{2}},
		"the new one is last":           {from: ids{1, 2}, to: ids{2, 4}, judged: ids{2}},
		"no copy":                       {from: ids{1, 2}, to: ids{2, 1}, judged: ids{2}},
		"one replica":                   {from: ids{1}, to: ids{4}, judged: ids{4}, stops: true},
		"the one that stays lags":       {from: ids{1, 2}, to: ids{4, 2}, lagging: ids{2}, judged: ids{4}, stops: true},
		"the one that stays is demoted": {from: ids{1, 2}, to: ids{4, 2}, demoted: ids{2}, judged: ids{4}, stops: true},
		"one of two is demoted":         {from: ids{1, 2, 3}, to: ids{4, 1, 3}, demoted: ids{1}, want: ids{3, 1, 4}, judged: ids{3, 4}},
		"the first one does not lead yet": {
			from: ids{2, 1}, to: ids{4, 2}, want: ids{2, 4}, judged: ids{2, 4},
			change: func(_ *busyCluster, t *busyTopic) { t.formerLeaders = map[int32]int32{0: 1} },
		},
		"unreadable configs": {
			from: ids{1, 2}, to: ids{4, 1}, want: ids{1, 4}, judged: ids{4},
			change: func(_ *busyCluster, t *busyTopic) { t.configs, t.configsErr = nil, errors.New("denied") },
		},
		"no limit": {
			from: ids{1, 2}, to: ids{4, 1}, judged: ids{4}, stops: true, // the check itself finds no limit
			change: func(_ *busyCluster, t *busyTopic) { t.configs = tieredWith("-1") },
		},
		"Kafka 3.8": {
			from: ids{1, 2}, to: ids{4, 1}, judged: ids{4}, stops: true,
			change: func(c *busyCluster, _ *busyTopic) { c.overestimates = false },
		},
	} {
		c := limited(4, 0, tt.from)
		if c.lagging = tt.lagging; tt.change != nil {
			tt.change(c, c.topics[0])
		}

		w := &work{cluster: c.read(defaults()), goal: demoting(tt.demoted...)}
		p := w.topics[0].partitions[0]
		w.moves = map[*partition][]int32{p: tt.to}
		w.findInterimLists(t.Context(), riskcheck.NewFacts(nil, riskcheck.Settings{}))

		var judged ids
		stops := false
		for _, move := range w.only(w.topics).movedPartitions(t.Context()).ByTopic[p.topic.Name] {
			if move.Leads {
				judged, stops = append(judged, move.To), stops || move.IsCopy && !move.FollowsFirst
			}
		}
		if !slices.Equal(w.interim[p], tt.want) || !slices.Equal(judged, tt.judged) || stops != tt.stops {
			t.Errorf("%s: the list is %v, the judged leaders are %v, and stops is %t", name, w.interim[p], judged, stops)
		}
	}
}

func TestInterimListWithALeavingReplica(t *testing.T) {
	type ids = []int32
	threeRacks := map[int32]string{1: "a", 2: "b", 3: "c", 4: "a", 5: "b", 6: "c"}

	for name, tt := range map[string]struct {
		from, to, want ids
		racks          map[int32]string
		// cordoned are so in Kafka, and closed in the attribute.
		demoted, lagging, cordoned, closed ids
		cause                              string
	}{
		"two replicas":           {from: ids{1, 2}, to: ids{4, 5}, want: ids{1, 4}},
		"no racks":               {from: ids{1, 2, 3}, to: ids{4, 5, 6}, want: ids{1, 4, 5}},
		"the rack of the leader": {from: ids{2, 1, 3}, to: ids{4, 5, 6}, racks: threeRacks, want: ids{2, 4, 6}},
		"both leaders in a rack": {from: ids{1, 2, 3}, to: ids{4, 5, 6}, racks: threeRacks, want: ids{2, 4, 6}},
		"no other pair":          {from: ids{1, 2, 3}, to: ids{4, 6, 5}, racks: threeRacks, cordoned: ids{2, 3}, want: ids{1, 4, 6}},
		"no pair, but two racks": {from: ids{1, 2}, to: ids{4, 6}, racks: threeRacks, want: ids{2, 4}},
		"a demoted one stays":    {from: ids{3, 1, 2}, to: ids{4, 5, 3}, demoted: ids{3}, want: ids{1, 3, 4}},
		"the leader is demoted":  {from: ids{1, 2}, to: ids{4, 5}, demoted: ids{1}, want: ids{2, 4}},
		"the first one lags":     {from: ids{1, 2}, to: ids{4, 5}, lagging: ids{1}, want: ids{2, 4}},
		"the leader is cordoned": {from: ids{1, 2}, to: ids{4, 5}, cordoned: ids{1}, want: ids{2, 4}},
		"the attribute cordoned": {from: ids{1, 2}, to: ids{4, 5}, closed: ids{1, 2}, want: ids{1, 4}},

		"one replica":             {from: ids{1}, to: ids{4}, cause: "there is only one replica"},
		"the only copy must lead": {from: ids{1, 2}, to: ids{4, 2}, demoted: ids{2}, cordoned: ids{1}, cause: "broker 2 is demoted"},
		"none can be kept": {
			from: ids{2, 1}, to: ids{4, 5}, cordoned: ids{1}, lagging: ids{2},
			cause: "broker 1 is cordoned in Kafka and the replica on broker 2 is not in sync",
		},
	} {
		c := limited(6, 0, tt.from)
		c.racks, c.lagging, c.cordoned = tt.racks, tt.lagging, tt.cordoned

		w := &work{cluster: c.read(defaults()), goal: demoting(tt.demoted...)}
		w.goal.Cordoned, w.options.Cordoned = tt.closed, tt.closed
		p := w.topics[0].partitions[0]
		w.moves = map[*partition][]int32{p: tt.to}
		w.findInterimLists(t.Context(), riskcheck.NewFacts(nil, riskcheck.Settings{}))

		cause := ""
		for _, move := range w.judgedMoves(p) {
			cause += move.WhyOneStep
		}
		if !slices.Equal(w.interim[p], tt.want) || cause != tt.cause {
			t.Errorf("%s: the list is %v, and the cause %q", name, w.interim[p], cause)
		}
	}
}

// replaced returns a cluster whose limited topics are all on brokers 1 and 2.
func replaced() *busyCluster { return limited(4, 0, []int32{1, 2}, []int32{2, 1}) }

func TestOneApplyMovesLimitedTopicsInTwoSteps(t *testing.T) {
	budget := defaults()
	budget.MaxBytes = 4 * gib
	draining := func() *busyCluster { return limited(3, 0, []int32{1, 2}, []int32{2, 1}, []int32{1, 3}) }
	unwell := limited(4, 0, []int32{1, 2}, []int32{1, 3}, []int32{2, 3})
	unwell.down, unwell.volumes[5] = []int32{5}, 100
	unwell.add("plain", 1, 0, 2, 5)

	unwellAndReplaced := replaced()
	unwellAndReplaced.down, unwellAndReplaced.volumes[5] = []int32{5}, 100
	unwellAndReplaced.add("plain", 1, 0, 3, 5)

	for name, tt := range map[string]struct {
		cluster      *busyCluster
		goal         goal
		copiesRemain bool
	}{
		"a new broker":                       {cluster: newBroker3(0), goal: defaults()},
		"write rates":                        {cluster: newBroker3(hotRate), goal: defaults()},
		"max_bytes":                          {cluster: newBroker3(0), goal: budget, copiesRemain: true},
		"a broker to empty":                  {cluster: draining(), goal: emptying(1)},
		"another broker is down":             {cluster: unwell, goal: emptying(1)},
		"new machines":                       {cluster: replaced(), goal: emptying(1, 2)},
		"new machines, and a broker is down": {cluster: unwellAndReplaced, goal: emptying(1, 2)},
	} {
		t.Run(name, func(t *testing.T) {
			c, plan := tt.cluster, tt.cluster.planned(t, tt.goal)
			if len(plan.interim) == 0 {
				t.Fatal("No copy takes two steps")
			}

			said := c.apply(t, c.applying, tt.goal)
			if said.expect(t); !tt.copiesRemain {
				c.expectNoWork(t, tt.goal)
			}

			for i, topic := range c.topics {
				former := plan.topics[i].partitions[0].target
				for _, list := range topic.written {
					if !slices.Contains(former, list[0]) || len(list) != len(former) {
						t.Errorf("Topic %s went from %v to %v", topic.name, former, list)
					}
					former = list
				}
			}
			for _, l := range plan.loads() {
				if led := c.ledPartitions(); led[l.id] != l.after.Leaders {
					t.Errorf("The brokers lead %v, but the plan said:\n%s", led, plan.table(plan.loads()))
				}
			}
			if said.took < renewal {
				t.Errorf("It has not waited for broker 3, and took %s", said.took)
			}
		})
	}
}

func TestNextApplyEvensOutTheLeadersOfInterimLists(t *testing.T) {
	interrupt := func(ctx context.Context, t *testing.T, _ *applying) context.Context {
		t.Helper()
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(renewal/2, cancel)
		return ctx
	}

	for says, prepare := range map[string][]preparation{
		"The apply was interrupted":                      {interrupt},
		"broker 3 has not caught up with tiered storage": nil,
	} {
		t.Run(says, func(t *testing.T) {
			c := newBroker3(0)
			c.behindUntil[3] = 24 * time.Hour

			said := c.apply(t, c.applying, defaults(), prepare...)
			if !said.HasError() || !strings.Contains(said.String(), says) || said.took > time.Hour+time.Minute || c.ledPartitions()[3] > 0 {
				t.Errorf("After %s, the brokers lead %v:\n%s", said.took, c.ledPartitions(), said)
			}

			c.behindUntil = nil
			c.apply(t, c.applying, defaults()).expect(t)
			c.expectNoWork(t, defaults())
			if led := c.ledPartitions(); !maps.Equal(led, map[int32]int64{1: 4, 2: 4, 3: 4}) {
				t.Errorf("The brokers lead %v", led)
			}
		})
	}
}

func TestFailedCopyGetsNoSecondStep(t *testing.T) {
	c := newBroker3(0)
	w := c.planned(t, defaults())

	var results outcomes
	for _, job := range w.jobs() {
		results = append(results, notStarted(job, context.Canceled))
	}
	if jobs := w.secondJobs(results); len(jobs) > 0 {
		t.Errorf("It submits %v", jobs)
	}
}

func TestSecondStepOfAnOptionalMoveIsOptional(t *testing.T) {
	for isOptional, g := range map[bool]goal{true: defaults(), false: emptying(1, 2)} {
		w := &work{cluster: replaced().read(g), goal: g}
		p := w.topics[0].partitions[0]
		w.moves, w.interim = map[*partition][]int32{p: {3, 4}}, map[*partition][]int32{p: {1, 3}}

		jobs := w.secondJobs(outcomes{{Done: []int32{0}, job: reassign.Job{Topic: p.topic.Name}}})
		if len(jobs) != 1 || jobs[0].Optional[0] != isOptional {
			t.Errorf("The jobs are %+v, want one that is optional: %t", jobs, isOptional)
		}
	}
}

// The first step is in progress. The planner leaves its partition alone, but the apply decides again after it.
func TestPlanDoesNotDenyTheSecondCopy(t *testing.T) {
	d := onBrokers(4, 1, []int32{1, 3, 2})
	d.moving, d.own = map[int32]kafkaapi.Reassignment{0: {Replicas: []int32{1, 3, 2}, Adding: []int32{3}, Removing: []int32{2}}}, true

	w := d.decide(t, emptying(1, 2))
	if steps := w.steps(conditions{}); w.preview.Replicas > 0 || !strings.HasPrefix(steps, "Apply decides about further copies") {
		t.Errorf("It copies %d replicas, and says: %s", w.preview.Replicas, steps)
	}
}

// Broker 3 dies while the demotion of broker 1 waits for it.
func TestDeadFollowerHoldsNoElection(t *testing.T) {
	c := limited(3, 0, []int32{1, 3}).add("plain", 1, 0, 1, 2)
	c.behindUntil[3] = 24 * time.Hour
	c.events = map[time.Duration]func(){renewal: func() { c.down = []int32{3} }}

	g := demoting(1)
	g.Scope = placement.DemoteOnly

	said := c.apply(t, c.applying, g)
	if said.HasError() || said.took > 2*renewal || c.ledPartitions()[2] != 1 {
		t.Errorf("After %s, the brokers lead %v:\n%s", said.took, c.ledPartitions(), said)
	}
}

func TestLateFollowerHidesNoRejectedElection(t *testing.T) {
	c := limited(3, 0, []int32{3, 1}).add("plain", 1, 0, 2, 1)
	c.keepsLeaders, c.leaders, c.behindUntil[3] = false, map[int32]int32{0: 1}, 24*time.Hour
	g := defaults()
	g.Scope = placement.DemoteOnly

	said := c.apply(t, c.applying, g).String()
	if !strings.Contains(said, "broker 3 has not caught up") || !strings.Contains(said, "Partition plain-06-0") {
		t.Errorf("It says:\n%s", said)
	}
}
