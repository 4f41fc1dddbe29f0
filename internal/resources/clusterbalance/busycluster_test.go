// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// busyCluster has topics with write rates. It answers only the requests that the choice of the rated work sends.
type busyCluster struct {
	Kafka
	// described has the brokers.
	described
	topics []*busyTopic
	// kept has the fraction of each log that a broker has, if that is not all.
	kept map[int32]float64
	// hangs: no lookup gets an answer.
	hangs bool
}

type busyTopic struct {
	name  string
	lists [][]int32
	sizes []int64
	rates []float64
	// span is the time that its logs cover, a day by default.
	span                  time.Duration
	configs               []kafkaapi.Config
	configsErr, lookupErr error
	moving                map[int32]kafkaapi.Reassignment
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

func (c *busyCluster) read(g goal) *cluster {
	r := c.reading()
	r.Topics, r.configs = nil, map[string]kafkaapi.EntityConfigs{}

	for _, t := range c.topics {
		d := c.described
		d.lists, d.moving = t.lists, t.moving
		described := d.reading().Topics[0]
		described.Name = t.name
		r.Topics, r.Moving[t.name], r.configs[t.name] = append(r.Topics, described), t.moving, kafkaapi.EntityConfigs{Err: t.configsErr}

		for _, b := range r.LogDirs {
			for p, list := range t.lists {
				if slices.Contains(list, b.Broker) && b.Err == nil {
					b.Dirs[0].Sizes = kafkaapi.SetPartition(b.Dirs[0].Sizes, t.name, int32(p), int64(float64(t.sizes[p])*cmp.Or(c.kept[b.Broker], 1)))
				}
			}
		}
	}
	return newCluster(r, g.keep)
}

func (c *busyCluster) History(ctx context.Context, topics []kafkaapi.TopicDescription) []kafkaapi.TopicLogs {
	all := make([]kafkaapi.TopicLogs, len(topics))
	for i, described := range topics {
		t := c.topic(described.Name)
		if c.hangs {
			<-ctx.Done()
		}
		if all[i].Err = cmp.Or(t.lookupErr, ctx.Err()); all[i].Err != nil {
			continue
		}

		span := cmp.Or(t.span, history.Period)
		for _, p := range described.Partitions {
			bytes, first := int64(t.rates[p.Partition]*span.Seconds()), history.Stamp{Time: time.Now().Add(-span)}
			if t.span == 0 {
				first.Time = first.Time.Add(-time.Minute) // so that the time of the reading changes no rate
			}
			if p.Leader < 0 {
				all[i].Err = kafkaapi.ErrNoLeader
				continue
			}
			all[i].Logs = append(all[i].Logs, history.Log{Partition: p.Partition, End: bytes, Bytes: bytes, First: first})
		}
	}
	return all
}

func (c *busyCluster) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, _ kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	all := make([]kafkaapi.EntityConfigs, len(entities))
	for i, e := range entities {
		all[i] = kafkaapi.EntityConfigs{Entity: e, Configs: c.topic(e.Name).configs, Err: c.topic(e.Name).configsErr}
	}
	return all
}

// applying returns an apply whose risk checks find nothing.
func (c *busyCluster) applying(g goal) *applying {
	return &applying{run: new(runstate.Run), kafka: c, goal: g}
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
	a.rating.isTriggered = true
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

// apply makes one round, which must leave no move, and returns its plain work.
func (c *busyCluster) apply(t *testing.T, a *applying) *work {
	t.Helper()
	plain, chosen := c.choose(t, a)
	c.take(chosen)
	if left := decided(t, c.read(a.goal), a.goal).moves; len(left) > 0 {
		t.Errorf("The next plan has the moves %v", left)
	}
	return plain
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

// expectReport fails the test unless the report for the present lists has all texts, and no line that pipelines take for a risk.
func (c *busyCluster) expectReport(t *testing.T, a *applying, texts ...string) {
	t.Helper()
	w := decided(t, c.read(a.goal), a.goal)
	said := a.rating.report(w, w, nil).Detail()
	if strings.Contains(said, "Risk:") || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(said, text) }) {
		t.Errorf("Want %q in the report:\n%s", texts, said)
	}
}
