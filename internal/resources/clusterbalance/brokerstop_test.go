// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// withMinimum returns the configs of a topic that inherits min.insync.replicas from the brokers.
func withMinimum(minimum string) []kafkaapi.Config {
	return []kafkaapi.Config{{Name: keyMinInSync, Value: minimum, Source: kafkaapi.SourceStaticBroker}}
}

// belowMinimum returns the paragraph of the plan about min.insync.replicas, or "".
func belowMinimum(w *work) string {
	for paragraph := range strings.SplitSeq(w.summary(conditions{}).Detail(), "\n\n") {
		if strings.Contains(paragraph, "acks=all") {
			return paragraph
		}
	}
	return ""
}

func TestPlanNamesThePartitionsThatNeedADemotedBroker(t *testing.T) {
	copying := func(isOwn bool, target ...int32) func(*described, *goal) {
		return func(d *described, _ *goal) {
			move := kafkaapi.Reassignment{Replicas: []int32{1, 2, 3, 4}, Adding: []int32{4}}
			move.Removing = slices.DeleteFunc([]int32{1, 2, 3}, func(id int32) bool { return slices.Contains(target, id) })
			d.lists[0], d.moving, d.own = move.Replicas, map[int32]kafkaapi.Reassignment{0: move}, isOwn
		}
	}

	for name, tt := range map[string]struct {
		minimum string
		change  func(*described, *goal)
		isNamed bool
	}{
		"enough other replicas":         {"2", func(*described, *goal) {}, false},
		"a minimum of all replicas":     {"3", func(*described, *goal) {}, true},
		"a demoted leader":              {"3", func(_ *described, g *goal) { g.Demoted = []int32{1} }, true},
		"no demoted broker":             {"3", func(_ *described, g *goal) { g.Demoted = nil }, false},
		"no replica on that broker":     {"3", func(d *described, _ *goal) { d.lists[0] = []int32{1, 3} }, false},
		"two demoted brokers":           {"2", func(_ *described, g *goal) { g.Demoted = []int32{2, 3} }, true},
		"another broker out of sync":    {"2", func(d *described, _ *goal) { d.lagging = []int32{3} }, true},
		"another broker down":           {"2", func(d *described, _ *goal) { d.down = []int32{3} }, true},
		"the demoted broker lags":       {"3", func(d *described, _ *goal) { d.lagging = []int32{2} }, false},
		"a topic in keep":               {"3", func(_ *described, g *goal) { g.keep = []string{"t"} }, true},
		"an unknown minimum":            {"", func(d *described, _ *goal) { d.lagging = []int32{3} }, false},
		"a partition that goes offline": {"2", func(d *described, _ *goal) { d.lagging = []int32{1, 3} }, false},

		"a copy that the apply waits for": {"3", copying(true, 1, 2, 3, 4), false},
		"a copy of another tool":          {"3", copying(false, 1, 2, 3, 4), true},
		"a copy in place of another":      {"3", copying(true, 1, 2, 4), true},
		"a copy in place of the demoted":  {"3", copying(true, 1, 3, 4), false},
		"the same by another tool":        {"3", copying(false, 1, 3, 4), true},
		"the apply replaces a dead one":   {"2", func(d *described, g *goal) { d.down, g.toEmpty = []int32{3}, []int32{3} }, false},
		"the apply empties the demoted":   {"3", func(_ *described, g *goal) { g.toEmpty = []int32{2} }, false},
	} {
		t.Run(name, func(t *testing.T) {
			d, g := onBrokers(4, 1, []int32{1, 2, 3}), demoting(2)
			tt.change(&d, &g)

			r := d.reading()
			r.configs = map[string]kafkaapi.EntityConfigs{"t": {Configs: withMinimum(tt.minimum)}}
			c := newCluster(r, g.keep)
			c.topics[0].partitions[0].isOwn = d.own

			if said := belowMinimum(decided(t, c, g)); strings.Contains(said, "1 partition of 1 topic: t.") != tt.isNamed || (said != "") != tt.isNamed {
				t.Errorf("The plan says %q", said)
			}
		})
	}
}

// configReader records the topics whose configs are read.
type configReader struct {
	*busyCluster
	asked map[string]bool
}

func (c configReader) DescribeConfigs(ctx context.Context, of []kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	for _, entity := range of {
		c.asked[entity.Name] = true
	}
	return c.busyCluster.DescribeConfigs(ctx, of, options)
}

// plan returns the work for a goal, and the topics whose configs it has read.
func (c *busyCluster) plan(t *testing.T, g goal) (w *work, asked []string) {
	t.Helper()
	reader := configReader{c, map[string]bool{}}
	read, err := readCluster(t.Context(), reader, g, earlier{})
	if err != nil {
		t.Fatal(err)
	}
	return decided(t, read, g), slices.Sorted(maps.Keys(reader.asked))
}

func TestParagraphAboutTheMinimumCountsAllPartitions(t *testing.T) {
	c := hotBroker()
	for _, topic := range c.topics {
		topic.configs = withMinimum("3")
	}

	const want = "If all demoted brokers stop, producers with acks=all fail in 18 partitions of 18 topics: hot-00, hot-01, "
	w, _ := c.plan(t, demoting(2))
	if said := belowMinimum(w); !strings.HasPrefix(said, want) || strings.Contains(said, "idle-17") || !strings.Contains(said, "wait until") {
		t.Errorf("The plan says %q", said)
	}
	if title := w.summary(conditions{}).Summary(); title != planSummary {
		t.Errorf("The title is %q", title)
	}
}

func TestLargeTopicHidesNoOtherBelowTheMinimum(t *testing.T) {
	c := (&busyCluster{described: onBrokers(3, 0)}).add("audit", 1, 0, 1, 2).add("payments", 1, 0, 3, 2)
	large := c.topics[0]
	large.lists, large.sizes, large.rates = slices.Repeat(large.lists, 12), slices.Repeat(large.sizes, 12), slices.Repeat(large.rates, 12)
	for _, topic := range c.topics {
		topic.configs = withMinimum("2")
	}

	g := demoting(2)
	g.keep = []string{"*"}
	w, _ := c.plan(t, g)
	for _, want := range []string{"13 partitions of 2 topics: audit-00, payments-01.", "Since Kafka 3.7, consumers", "lower the minimum"} {
		if said := belowMinimum(w); !strings.Contains(said, want) {
			t.Errorf("The paragraph %q lacks %q", said, want)
		}
	}
}

func TestOnlyADemotionReadsTheConfigsOfKeptTopics(t *testing.T) {
	c := (&busyCluster{described: onBrokers(3, 0)}).add("kept", 1, 0, 1, 2).add("kept", 1, 0, 3, 1)
	throttled := kafkaapi.Config{Name: kafkaapi.ThrottledReplicasKeys()[0], Value: "0:1", Stored: "0:1", Source: kafkaapi.SourceDynamicTopic}
	c.topics[0].configs = append(withMinimum("2"), throttled)

	g := defaults()
	g.keep = []string{"*"}
	if _, asked := c.plan(t, g); len(asked) > 0 {
		t.Errorf("Without a demotion, the plan reads the configs of %v", asked)
	}

	g.Demoted = []int32{2}
	w, asked := c.plan(t, g)
	if !slices.Equal(asked, []string{"kept-00"}) || !strings.Contains(belowMinimum(w), "topic: kept-00.") {
		t.Errorf("The plan reads the configs of %v, and says %q", asked, belowMinimum(w))
	}
	if w.isPending() || len(w.earlierApply().Resumed) > 0 {
		t.Error("The balance takes the throttle of a kept topic for its own")
	}

	c.topics[0].configs, c.topics[0].configsErr = nil, kafkaapi.ErrNotAuthorized
	w, _ = c.plan(t, g)
	if expectSays(t, w, conditions{}, "did not check", `topic "kept-00"`); belowMinimum(w) != "" {
		t.Errorf("Without the minimum, the plan says %q", belowMinimum(w))
	}
}

func TestPlanMissesNoThrottleOfAKeptTopic(t *testing.T) {
	c := (&busyCluster{described: onBrokers(3, 0)}).add("kept", 1, 0, 1, 2).add("orders", 1, 0, 3, 2)
	for _, topic := range c.topics {
		topic.configsErr = kafkaapi.ErrNotAuthorized
	}

	g := demoting(2)
	g.keep = []string{"kept-*"}
	w, _ := c.plan(t, g)
	expectSays(t, w, conditions{}, `did not check the throttles and min.insync.replicas of topic "orders-01".`,
		`did not check min.insync.replicas of topic "kept-00".`)
}
