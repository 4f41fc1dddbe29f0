// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// busyCluster has topics with write rates. busyrequests_test.go has its answers. It reorders lists at once, and its first
// replica in sync leads unless described.leaders has another, or keepsLeaders is set.
type busyCluster struct {
	Kafka
	// described has the brokers.
	described
	topics []*busyTopic
	// since is when the logs had their sizes. They do not grow if it is the zero value.
	since time.Time
	// firstOffsets has the first offset of all logs on a broker. The lookup fails for a negative one.
	firstOffsets map[int32]int64
	// keepsLeaders: as in Kafka, a leader stays after a reorder until the next election.
	keepsLeaders bool
	// hangs: no lookup gets an answer. topicsErr fails the list of the topics, and movesErr each move.
	hangs               bool
	topicsErr, movesErr error
	// overestimates: it has the fault of Kafka 3.9. behindUntil is how long after since a broker lacks its tiered offsets.
	overestimates bool
	behindUntil   map[int32]time.Duration
	// events happen so long after since.
	events map[time.Duration]func()
	// afterLookups happen when the request for log ranges is that entry of lookups, counted from 1.
	afterLookups map[int]func(*busyCluster)

	// noted is the private state after the last apply. lookups has each request for offsets.
	noted   private
	lookups []string
}

type busyTopic struct {
	name  string
	lists [][]int32
	sizes []int64
	// rates are those that the logs have stored. They still grow like that, unless current is set.
	rates, current []float64
	// span is the time that its logs cover, a day by default.
	span                  time.Duration
	configs               []kafkaapi.Config
	configsErr, lookupErr error
	moving                map[int32]kafkaapi.Reassignment
	// formerLeaders have stayed after a reorder, by partition.
	formerLeaders map[int32]int32
	// written has the lists that it got, in their order.
	written [][]int32
}

func (t *busyTopic) sizeAfter(partition int, growth time.Duration) int64 {
	rates := t.current
	if rates == nil {
		rates = t.rates
	}
	return t.sizes[partition] + int64(rates[partition]*growth.Seconds())
}

// add creates topics with one partition of 1 GiB. Their names are the prefix and a number.
func (c *busyCluster) add(prefix string, count int, rate float64, list ...int32) *busyCluster {
	for range count {
		name := fmt.Sprintf("%s-%02d", prefix, len(c.topics))
		c.topics = append(c.topics, &busyTopic{name: name, lists: [][]int32{list}, sizes: []int64{gib}, rates: []float64{rate}})
	}
	return c
}

func (c *busyCluster) topic(name string) *busyTopic {
	return c.topics[slices.IndexFunc(c.topics, func(t *busyTopic) bool { return t.name == name })]
}

// reading returns the present state, after the events that are due.
func (c *busyCluster) reading() reading {
	var growth time.Duration
	if !c.since.IsZero() {
		growth = time.Since(c.since)
	}
	for _, at := range slices.Sorted(maps.Keys(c.events)) {
		if at <= growth {
			c.events[at]()
			delete(c.events, at)
		}
	}

	r := c.described.reading()
	r.Topics, r.configs, r.overestimates = nil, map[string]kafkaapi.EntityConfigs{}, c.overestimates
	for _, t := range c.topics {
		d := c.described
		d.lists, d.moving = t.lists, t.moving
		if c.keepsLeaders {
			d.leaders = t.formerLeaders
		}
		described := d.reading().Topics[0]
		described.Name = t.name
		for i, p := range described.Partitions {
			described.Partitions[i].OfflineReplicas = slices.DeleteFunc(slices.Clone(c.down), func(id int32) bool { return !slices.Contains(p.Replicas, id) })
		}
		r.Topics, r.Moving[t.name] = append(r.Topics, described), t.moving
		r.configs[t.name] = kafkaapi.EntityConfigs{Entity: kafkaapi.Topic(t.name), Configs: t.configs, Err: t.configsErr}

		for _, b := range r.LogDirs {
			for p, list := range t.lists {
				if slices.Contains(list, b.Broker) && b.Err == nil {
					b.Dirs[0].Sizes = kafkaapi.SetPartition(b.Dirs[0].Sizes, t.name, int32(p), t.sizeAfter(p, growth))
				}
			}
		}
	}
	return r
}

func (c *busyCluster) read(g goal) *cluster {
	read := newCluster(c.reading(), g.keep)
	read.demotion = c.noted.Demotion
	return read
}

// applying returns an apply whose risk checks find nothing.
func (c *busyCluster) applying(g goal) *applying {
	run := &runstate.Run{Executor: reassign.New(c, reassign.Settings{MaxMovesPerBroker: 100, StallTimeout: time.Hour})}
	return &applying{run: run, kafka: c, goal: g, earlier: earlier{demotion: c.noted.Demotion}, moved: map[string]bool{}}
}

// withoutChecks gives an apply a client without an address, so that no risk can be checked.
func withoutChecks(t *testing.T, a *applying) *applying {
	a.run.Kafka = kafkaapi.NewClient(kafkaapi.Options{})
	t.Cleanup(func() { _ = a.run.Kafka.Close() })
	return a
}

// growing returns a cluster with a new broker 3, whose sizes do not show that the topics of broker 1 are busy.
func growing() *busyCluster {
	c := &busyCluster{described: onBrokers(3, 0)}
	return c.add("idle", 9, 0, 1).add("hot", 6, hotRate, 1).add("idle", 15, 0, 2)
}

const hotRate = 1024

// hotBroker returns a cluster with even sizes and leaders, in which broker 1 leads all traffic.
func hotBroker() *busyCluster {
	c := &busyCluster{described: onBrokers(3, 0)}
	return c.add("hot", 6, hotRate, 1, 2, 3).add("idle", 6, 0, 2, 3, 1).add("idle", 6, 0, 3, 1, 2)
}

// triggered is applying with a new write_rate_trigger.
func (c *busyCluster) triggered(g goal) *applying {
	a := c.applying(g)
	a.isTriggered = true
	return a
}

// choose returns the plain work of an apply's first round, and the one that it makes.
func (c *busyCluster) choose(t *testing.T, a *applying) (plain, chosen *work) {
	t.Helper()
	plain = decided(t, c.read(a.goal), a.goal)
	return plain, a.withRates(t.Context(), plain)
}

// take gives the topics the lists of some work.
func (c *busyCluster) take(w *work) {
	for p, next := range w.moves {
		c.topic(p.topic.Name).lists[p.Partition] = next
	}
}

// apply makes a whole apply on a fake clock, and returns its messages. prepare may change the apply, and give it another context.
func (c *busyCluster) apply(t *testing.T, newApply func(goal) *applying, g goal, prepare ...preparation) (said messages) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		a, ctx := newApply(g), t.Context()
		for _, change := range prepare {
			ctx = change(ctx, t, a)
		}
		if a.run.ApplyFacts(); a.run.Kafka == nil {
			withoutChecks(t, a) // a lock needs a client, and the checks have been set up without one
		}

		c.since, c.lookups = time.Now(), nil
		a.balance(ctx)
		said, c.noted, c.since = messages{a.diags, time.Since(c.since)}, a.private(), time.Time{}
		time.Sleep(time.Minute) // the executor's goroutines end
	})
	return said
}

type preparation func(context.Context, *testing.T, *applying) context.Context

// messages are the result of an apply.
type messages struct {
	diag.Diagnostics
	took time.Duration
}

func (m messages) String() (text string) {
	for _, d := range m.Diagnostics {
		text += d.Summary() + ": " + d.Detail() + "\n"
	}
	return text
}

// expect fails the test unless the apply has succeeded with all texts, and with no line that pipelines take for a risk.
func (m messages) expect(t *testing.T, texts ...string) {
	t.Helper()
	said := m.String()
	if m.HasError() || strings.Contains(said, "Risk:") || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(said, text) }) {
		t.Errorf("Want no error, and %q in:\n%s", texts, said)
	}
}

// expectNoWork fails the test unless the next plan is empty.
func (c *busyCluster) expectNoWork(t *testing.T, g goal) {
	t.Helper()
	if w := decided(t, c.read(g), g); w.isPending() {
		t.Errorf("The next plan has the moves %v", w.moves)
	}
}

// lists returns the lists of all topics as text.
func (c *busyCluster) lists() (text string) {
	for _, t := range c.topics {
		text += fmt.Sprintln(t.name, t.lists)
	}
	return text
}

func (c *busyCluster) expectLists(t *testing.T, want string) {
	t.Helper()
	if got := c.lists(); got != want {
		t.Errorf("The lists are\n%swant\n%s", got, want)
	}
}

// hotLeaders returns how many hot topics brokers 1 to 3 lead.
func (c *busyCluster) hotLeaders() []int {
	led := make([]int, 3)
	for _, t := range c.topics {
		if strings.HasPrefix(t.name, "hot") {
			led[t.lists[0][0]-1]++
		}
	}
	return led
}

func (c *busyCluster) expectHot(t *testing.T, want ...int) {
	t.Helper()
	if led := c.hotLeaders(); !slices.Equal(led, want) {
		t.Errorf("The brokers lead %v of the hot topics, want %v", led, want)
	}
}
