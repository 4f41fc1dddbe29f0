// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const restores = "Apply restores leaders from before a demotion."

// inMaintenance returns a cluster whose broker 2 has been demoted, and the lists before that.
func inMaintenance(t *testing.T) (c *busyCluster, first string) {
	t.Helper()
	c = hotBroker()
	first = c.lists()
	c.apply(t, c.applying, demoting(2)).expect(t)
	return c, first
}

func (c *busyCluster) expectNotes(t *testing.T, brokers ...int32) {
	t.Helper()
	if notes := c.noted.Demotion; !slices.Equal(notes.Brokers, brokers) || len(brokers) == 0 != reflect.ValueOf(notes).IsZero() {
		t.Errorf("The notes are %v, want those of the brokers %v", notes, brokers)
	}
}

func TestMaintenanceEndsWithItsFirstLists(t *testing.T) {
	for name, steps := range map[string][]goal{
		"one broker":  {demoting(2)},
		"rolling":     {demoting(1), demoting(2), demoting(3)},
		"overlapping": {demoting(1), demoting(1, 2), demoting(2)},
	} {
		t.Run(name, func(t *testing.T) {
			c := hotBroker()
			first := c.lists()
			for _, g := range steps {
				c.apply(t, c.applying, g).expect(t)
				c.expectNoWork(t, g)
				c.expectNotes(t, g.Demoted...)
			}

			expectSays(t, decided(t, c.read(defaults()), defaults()), conditions{}, "No replica is copied", restores)
			c.apply(t, c.applying, defaults()).expect(t)
			c.expectLists(t, first)
			c.expectNotes(t)
		})
	}
}

func TestRollingStepStartsFromTheFirstLists(t *testing.T) {
	c, _ := inMaintenance(t)
	c.apply(t, c.applying, demoting(3)).expect(t)

	direct := hotBroker()
	direct.apply(t, direct.applying, demoting(3)).expect(t)
	c.expectLists(t, direct.lists())
}

func TestNotesCountOnlyWhenABrokerLeavesDemoted(t *testing.T) {
	c, first := inMaintenance(t)

	// An operator exchanges two leaders by hand.
	a, b := c.topic("idle-06"), c.topic("idle-07")
	a.lists, b.lists = b.lists, a.lists
	c.expectNoWork(t, demoting(2))
	if said := decided(t, c.read(defaults()), demoting(2, 3)).summary(conditions{}).Detail(); strings.Contains(said, restores) {
		t.Error(said)
	}

	c.apply(t, c.applying, defaults()).expect(t)
	c.expectLists(t, first)
}

func TestNotesThatDoNotCount(t *testing.T) {
	for name, change := range map[string]func(c *busyCluster, noted *busyTopic, g *goal){
		"other brokers":  func(c *busyCluster, noted *busyTopic, _ *goal) { c.volumes[4], noted.lists[0] = 100, []int32{3, 4, 2} },
		"fewer replicas": func(_ *busyCluster, noted *busyTopic, _ *goal) { noted.lists[0] = []int32{3, 2} },
		"more replicas": func(c *busyCluster, noted *busyTopic, _ *goal) {
			c.volumes[4], noted.lists[0] = 100, []int32{3, 2, 1, 4}
		},
		"keep":           func(_ *busyCluster, noted *busyTopic, g *goal) { g.keep = []string{noted.name} },
		"a cordon":       func(_ *busyCluster, _ *busyTopic, g *goal) { g.Cordoned = []int32{1} },
		"Kafka's cordon": func(c *busyCluster, _ *busyTopic, _ *goal) { c.cordoned = []int32{1} },
		"a reassignment": func(_ *busyCluster, noted *busyTopic, _ *goal) {
			noted.moving = map[int32]kafkaapi.Reassignment{0: {Replicas: noted.lists[0], Adding: noted.lists[0][2:]}}
		},
		"another broker that lags": func(c *busyCluster, noted *busyTopic, _ *goal) {
			c.noted.Demotion.Orders[noted.name][0], c.lagging = []int32{1, 2, 3}, []int32{1}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := inMaintenance(t)
			g := defaults()
			change(c, c.topic("idle-06"), &g)

			w := decided(t, c.read(g), g)
			if order, counts := w.restore.orders[w.topics[6].partitions[0]]; counts || w.restore.waitReason != "" {
				t.Errorf("The planner starts from %v, or waits: %s", order, w.restore.waitReason)
			}
		})
	}
}

func TestRestoreWaits(t *testing.T) {
	for want, change := range map[string]func(*busyCluster){
		"Broker 2 is down":                                 func(c *busyCluster) { c.down = []int32{2} },
		"Broker 1 does not report":                         func(c *busyCluster) { c.silent = []int32{1} },
		"Broker 2 is not in sync for partition idle-06-0.": func(c *busyCluster) { c.lagging = []int32{2} },
	} {
		t.Run(want, func(t *testing.T) {
			c, first := inMaintenance(t)
			demoted := c.lists()

			change(c)
			c.apply(t, c.applying, defaults()).expect(t, "a later plan restores them", want)
			c.expectLists(t, demoted)
			c.expectNoWork(t, defaults())
			c.expectNotes(t, 2)

			c.down, c.silent, c.lagging = nil, nil, nil
			c.apply(t, c.applying, defaults()).expect(t)
			c.expectLists(t, first)
		})
	}
}

func TestNextBrokerIsDemotedWhileTheRestoreWaits(t *testing.T) {
	c, first := inMaintenance(t)
	c.lagging = []int32{2}
	c.apply(t, c.applying, demoting(1)).expect(t)
	c.expectHot(t, 0, 0, 6)
	c.expectNotes(t, 1, 2)

	c.lagging = nil
	c.apply(t, c.applying, demoting(1)).expect(t)
	c.expectNotes(t, 1)
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectLists(t, first)
}

// The returning broker lags only in lists that are in keep.
func TestRestoreWaitsForNoNoteThatDoesNotCount(t *testing.T) {
	c, _ := inMaintenance(t)
	g := defaults()
	c.lagging, g.keep = []int32{2}, []string{"idle-*"}

	if reason := decided(t, c.read(g), g).restore.waitReason; reason != "" {
		t.Error(reason)
	}
}

// A state of an earlier release has no notes, and neither has one after -replace.
func TestWithoutNotesThePlannerStartsFromThePresentLists(t *testing.T) {
	c, _ := inMaintenance(t)
	c.noted = private{}
	if w := decided(t, c.read(demoting(2)), demoting(2)); w.isPending() || !reflect.ValueOf(w.presentNotes()).IsZero() {
		t.Errorf("The refresh finds the moves %v, and notes %v", w.moves, w.presentNotes())
	}

	if w := decided(t, c.read(defaults()), defaults()); w.loads()[1].after.Leaders != 6 || w.restoresLeaders() {
		t.Error(w.summary(conditions{}).Detail())
	}
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectNotes(t)
}

func TestFailedApplyKeepsTheNotes(t *testing.T) {
	c := hotBroker()
	c.movesErr = errors.New("rejected")
	if said := c.apply(t, c.applying, demoting(2)); !said.HasError() {
		t.Fatal(said)
	}
	c.expectNotes(t, 2)

	c, first := inMaintenance(t)
	c.movesErr = errors.New("rejected")
	if said := c.apply(t, c.applying, demoting(3)); !said.HasError() {
		t.Fatal(said)
	}
	c.expectNotes(t, 2, 3)

	c.movesErr = nil
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectLists(t, first)
}

func TestRestoreWithoutMovesIsDone(t *testing.T) {
	c, _ := inMaintenance(t)
	w := decided(t, c.read(defaults()), defaults())
	if notes := w.presentNotes(); !reflect.DeepEqual(notes, c.noted.Demotion) {
		t.Errorf("Before the moves, a refresh leaves the notes %v", notes)
	}

	c.take(w)
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectNotes(t)
}

func TestNoteOfOtherBrokersIsReplaced(t *testing.T) {
	c, _ := inMaintenance(t)
	c.topic("idle-06").lists[0], c.topic("idle-06").sizes[0] = []int32{2, 3}, 0
	c.topics = slices.Delete(c.topics, 7, 8)

	c.apply(t, c.applying, demoting(2)).expect(t)
	if orders := c.noted.Demotion.Orders; !slices.Equal(orders["idle-06"][0], []int32{2, 3}) || orders["idle-07"] != nil {
		t.Errorf("The notes are %v", orders)
	}
}

func TestCopiesEndTheNotes(t *testing.T) {
	c, _ := inMaintenance(t)
	c.volumes[4] = 100
	c.apply(t, c.applying, demoting(2)).expect(t)
	c.expectNotes(t)

	t.Log("If the broker leaves demoted in that apply, the planner first starts from them.")
	c, _ = inMaintenance(t)
	direct := hotBroker()
	for _, c := range []*busyCluster{c, direct} {
		c.volumes[4] = 100
		c.apply(t, c.applying, defaults()).expect(t)
	}
	c.expectLists(t, direct.lists())
	c.expectNotes(t)
}

func TestOnlyATriggerThatReordersEndsTheNotes(t *testing.T) {
	c, _ := inMaintenance(t)
	c.apply(t, c.triggered, demoting(2)).expect(t)
	c.expectHot(t, 3, 0, 3)
	c.expectNotes(t)

	c.apply(t, c.applying, demoting(1, 2)).expect(t)
	c.apply(t, c.triggered, demoting(2)).expect(t, "has changed nothing")
	c.expectHot(t, 3, 0, 3)
	c.expectNotes(t, 2)
}

// A balance that has work also spreads empty partitions. The new topics give the restore such work.
func TestRestoreMovesNoEmptyPartition(t *testing.T) {
	c, _ := inMaintenance(t)
	for _, topic := range c.add("new", 12, 0, 1, 3).topics[18:] {
		topic.sizes[0] = 0
	}

	if w := decided(t, c.read(defaults()), defaults()); w.preview.Replicas > 0 || !w.restoresLeaders() {
		t.Error(w.summary(conditions{}).Detail())
	}
}

func TestPlanAnnouncesNoRestoreThatKeepsAllLeaders(t *testing.T) {
	c := hotBroker()
	c.noted.Demotion = demotion{Brokers: []int32{2}, Orders: map[string]map[int32][]int32{"hot-00": {0: {1, 3, 2}}}}

	if w := decided(t, c.read(defaults()), defaults()); len(w.moves) != 1 || w.restoresLeaders() {
		t.Errorf("The plan has the moves %v, and says:\n%s", w.moves, w.summary(conditions{}).Detail())
	}
}

// Its new replicas would come first and lead at once, which can delete the records of a tiered topic.
func TestRetiredBrokerGetsNoLeadersBack(t *testing.T) {
	for _, down := range [][]int32{nil, {2}} {
		c, _ := inMaintenance(t)
		g := emptying(2)
		c.volumes[4], c.down, g.MaxBytes = 100, down, 2*gib

		if w := decided(t, c.read(g), g); w.loads()[1].after.Leaders > 0 || w.restore.waitReason != "" || w.restoresLeaders() {
			t.Errorf("With %v down, the plan says:\n%s", down, w.summary(conditions{}).Detail())
		}
	}
}

// Broker 3 cannot be emptied without a fourth broker, so all lists are held, and the planner leaves them as it gets them.
func TestRestorePutsNoDemotedBrokerFirstInAHeldList(t *testing.T) {
	c := hotBroker()
	c.keepsLeaders = true
	first := c.lists()
	c.apply(t, c.applying, demoting(1)).expect(t)
	c.apply(t, c.applying, demoting(1, 2)).expect(t)

	g := demoting(2)
	g.toEmpty = []int32{3}
	c.apply(t, c.applying, g).expect(t)
	c.expectHot(t, 6, 0, 0)
	c.expectNoWork(t, g)
	for _, topic := range c.topics {
		if topic.lists[0][0] == 2 {
			t.Errorf("%s has the lists %v", topic.name, topic.lists)
		}
	}

	t.Log("The notes of these lists stay for the return of that broker.")
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectLists(t, first)
}

// Broker 1 leads larger partitions than the others, which a large reorder would exchange.
func TestNewTopicDoesNotSpoilTheRestore(t *testing.T) {
	c := hotBroker()
	c.topics[0].sizes[0] = 3 * gib
	c.topics[12].sizes[0] = gib / 4
	first := c.lists()
	c.apply(t, c.applying, demoting(2)).expect(t)

	lists := [][]int32{{3, 1, 2}, {3, 2, 1}, {3, 1, 2}, {3, 2, 1}, {1, 2, 3}, {2, 1, 3}}
	c.topics = append(c.topics, &busyTopic{name: "new", lists: lists, sizes: make([]int64, 6), rates: make([]float64, 6)})
	c.apply(t, c.applying, demoting(2)).expect(t)
	c.apply(t, c.applying, defaults()).expect(t)
	c.expectNoWork(t, defaults())

	c.topics = c.topics[:18]
	c.expectLists(t, first)
}
