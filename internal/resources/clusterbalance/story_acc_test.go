// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/testcase"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// A partition of partitionBytes takes several fetches, so that the slow throttle holds its copy.
	partitionBytes = 3 << 20
	slow, fast     = 70_000, 50 << 20
)

// TestAccClusterBalance_story follows the guides on a cluster that grows to four brokers. The other tests that set
// throttle rates or break brokers come after it, because it takes long to start a cluster.
func TestAccClusterBalance_story(t *testing.T) {
	w := cli.New(t)
	cluster := testbed.Own(t, testbed.Options{Racks: slices.Repeat([]string{testbed.NoRack}, 3), LogDirs: 2})

	followGuides(t, w, cluster)
	t.Run("interrupted create", func(t *testing.T) { interruptCreate(newHarness(t, cluster)) })
	for _, release := range acctest.Releases(t, "testdata", "settled.json") {
		t.Run("state of "+release, func(t *testing.T) { openReleasedState(newHarness(t, cluster), cli.New(t), release) })
	}
	t.Run("revert of a move", func(t *testing.T) { revertBesideBalance(newHarness(t, cluster), cli.New(t)) })
	t.Run("restore beside a shorter retention", func(t *testing.T) { restoreHarmfulLeaders(newHarness(t, cluster)) })
	t.Run("throttle of another tool", func(t *testing.T) { keepOtherThrottle(newHarness(t, cluster)) })
	t.Run("another tool empties a broker", func(t *testing.T) { awaitOtherTool(newHarness(t, cluster)) })
	t.Run("lost target", func(t *testing.T) { loseTarget(newHarness(t, cluster)) })
	t.Run("broken broker", func(t *testing.T) { breakBroker(newHarness(t, cluster)) })
}

const topics = `
resource "kafka_topic" "all" {
  for_each = toset(["orders", "payments"])

  name               = each.key
  partitions         = 12
  replication_factor = 2
}
`

// story is a configuration with topics and a balance.
type story struct {
	harness
	workspace *cli.Workspace
}

func (s story) declare(throttle int, balance string) {
	reassignment := fmt.Sprintf("reassignment = { throttle_bytes_per_second = %d }", throttle)
	s.workspace.Write("main.tf", cli.ProviderBlock(s.Cluster.BootstrapServers(), reassignment)+topics+balance)
}

func (s story) apply(balance string) *cli.Result {
	s.t.Helper()
	s.declare(fast, balance)
	return s.workspace.Run("apply", "-auto-approve").Succeeds()
}

func (s story) plan() *cli.Result { return s.workspace.Run("plan", "-detailed-exitcode") }

func followGuides(t *testing.T, w *cli.Workspace, cluster *testbed.Cluster) {
	w.FailOnRisks()
	s := story{harness{Harness: acctest.NewHarness(t, cluster), t: t}, w}
	basic := testcase.Example(t, typeName, "resource-01-basic.tf")

	s.apply("")
	cluster.Produce(t, "orders", 12, partitionBytes)
	producer := cluster.StartProducer(t, "orders", 12)
	consumed := s.startConsumer("orders")

	s.addBroker()
	s.maintainBroker(testcase.Example(t, typeName, "resource-04-demote.tf"), basic)
	s.retireBroker(testcase.Example(t, typeName, "resource-03-empty.tf"))

	acknowledged := producer.ExpectNoLoss(t)
	t.Logf("%d records were acknowledged", acknowledged)
	s.WaitFor("the running consumer", func(context.Context) error {
		if n := consumed.Load(); n < int64(acknowledged) {
			return fmt.Errorf("it has read %d of %d records", n, acknowledged)
		}
		return nil
	})

	s.expectNoThrottle("orders", "payments")
	s.plan().Exits(cli.NoChanges)
}

// startConsumer reads a topic in a group, and counts the small records, which are those of the running producer. It
// returns when the group has made Kafka create its internal topic.
func (h harness) startConsumer(topic string) *atomic.Int64 {
	client := h.Cluster.Client(h.t, kgo.ConsumeTopics(topic), kgo.ConsumerGroup("billing"))

	var consumed atomic.Int64
	go func() {
		for ctx := h.t.Context(); ctx.Err() == nil; {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
				if len(r.Value) < 100 {
					consumed.Add(1)
				}
			})
		}
	}()

	h.WaitFor("the consumer to start", func(context.Context) error {
		if consumed.Load() == 0 {
			return errors.New("it has read nothing")
		}
		return nil
	})
	return &consumed
}

// addBroker gives broker 4 its six replicas of orders with a budget for four.
func (s story) addBroker() {
	if _, err := s.Cluster.AddBroker(s.t.Context(), testbed.NoRack); err != nil {
		s.t.Fatal(err)
	}
	budget := fmt.Sprintf(`resource "kafka_cluster_balance" "this" { max_bytes = %d }`, 9*partitionBytes/2)

	s.apply(budget).Says("The balance needs another apply")
	if got := s.Cluster.Spread(s.t, "orders").Replicas; got[4] != 4 {
		s.t.Fatalf("After the first apply, the replicas of orders are %v", got)
	}
	s.plan().Exits(cli.Changes).Says("balanced = false -> true", "0 to add, 1 to change")

	s.apply(budget).SaysNot("another apply")
	if got := s.Cluster.Spread(s.t, "orders").Replicas; !maps.Equal(got, counts{1: 6, 2: 6, 3: 6, 4: 6}) {
		s.t.Fatalf("After the second apply, the replicas of orders are %v", got)
	}
	s.plan().Exits(cli.NoChanges)
}

// maintainBroker demotes, restarts and restores broker 2.
func (s story) maintainBroker(demoted, restored string) {
	before := s.spread()

	s.apply(demoted).Says("No replica is copied")
	if leaders := s.spread().Leaders; leaders[2] > 0 {
		s.t.Fatalf("After the demotion, the leaders are %v", leaders)
	}

	s.Cluster.TakeDown(s.t, 2)
	s.plan().Exits(cli.NoChanges).Says("Broker 2 is down")
	s.Cluster.Repair(s.t, 2)

	s.apply(restored).Says(restores)
	s.expectLayout(before)
}

// retireBroker empties broker 3 in an apply that is interrupted, and in one with a higher throttle.
func (s story) retireBroker(emptied string) {
	s.declare(slow, emptied)
	applying := s.workspace.Start("apply", "-auto-approve")
	s.waitForCopy("orders")
	applying.Interrupt()
	applying.Wait().Exits(cli.Failed).Says("The apply was interrupted", "still being moved")

	s.apply(emptied).Says("Apply waits for")
	if replicas := s.spread().Replicas; replicas[3] > 0 {
		s.t.Fatalf("The replicas are %v", replicas)
	}
}

// A create that is interrupted has no state. The next one finds its copies and its throttle.
func interruptCreate(h harness) {
	topic := h.topic("a", 2, 4)
	h.Cluster.Produce(h.t, topic, 2, partitionBytes)
	r, config := h.Resource(typeName), values{"brokers_to_empty": []any{4}}

	h.interrupt(r, config.With("on_interruption", "cancel"), topic).Expect(h.t, "interrupted", "2 cancelled")
	h.expectSpread(counts{4: 2}, nil)
	h.expectNoThrottle(topic)

	h.interrupt(r, config, topic).Expect(h.t, "interrupted", "2 still being moved", "removes the throttle")

	// The configured rate is the only sign of these copies. An operator then lifts it, so that the test need not wait.
	p := h.Plan(r, config)
	p.Diagnostics.Expect(h.t, "Apply waits for 2 reassignments")
	if strings.Contains(p.Diagnostics.String(), "Another tool") {
		h.t.Errorf("The plan does not recognize its own copies: %s", p.Diagnostics)
	}
	h.replaceRate(slow, fast)

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": fast}
	h.Apply(r, config)
	if replicas := h.spread().Replicas; replicas[4] > 0 {
		h.t.Errorf("The replicas are %v", replicas)
	}
	h.expectNoThrottle(topic)
	h.expectNoChanges(r, config)

	// Here the copies have ended in between, and the rate is another one than is configured now.
	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{"follower.replication.throttled.replicas": "0:1"})
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"follower.replication.throttled.rate": fmt.Sprint(slow)})
	h.Apply(h.Resource(typeName), config)
	h.expectNoThrottle(topic)
}

// interrupt applies with a slow throttle until a topic is being copied, and returns the error.
func (h harness) interrupt(r *acctest.Resource, config values, topic string) acctest.Diagnostic {
	h.Provider["reassignment"] = values{"throttle_bytes_per_second": slow}
	p := h.Plan(r, config)

	ctx, cancel := context.WithCancel(h.t.Context())
	interrupted := h.Terraform.For(h.t)
	interrupted.Context = ctx
	said := make(chan acctest.Diagnostics)
	go func() {
		defer close(said)
		said <- interrupted.ApplyPlan(p)
	}()

	h.waitForCopy(topic)
	cancel()
	return (<-said).One(h.t)
}

// Neither a failed disk nor a stop moves a replica, until the configuration gives up the broker.
func breakBroker(h harness) {
	topic := h.topic("a", 8, 1, 2)
	r := h.Create(typeName, values{})
	before := h.spread()

	onBroker := slices.IndexFunc(slices.Sorted(maps.Keys(before.Lists)), func(name string) bool {
		return slices.Contains(before.Lists[name], 4)
	})
	h.Cluster.FailLogDir(h.t, 4, topic, int32(onBroker))
	h.expectNoChanges(r, values{}).OneWarning(h.t).Expect(h.t, "Broker 4 has a failed log directory")

	h.Cluster.TakeDown(h.t, 4)
	h.expectNoChanges(r, values{}).OneWarning(h.t).Expect(h.t, "Broker 4 is down")
	h.Apply(r, values{trigger: "1"}).Warning(h.t, report).Expect(h.t, "Broker 4 is down", "brokers_to_empty")

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": fast}
	emptied := values{"brokers_to_empty": []any{4}}
	h.Apply(r, emptied)
	if after := h.spread(); after.Replicas[1]+after.Replicas[2]+after.Replicas[3] != 16 || after.Replicas[4] > 0 {
		h.t.Errorf("The replicas were %v and are %v", before.Lists, after.Lists)
	}
	h.expectNoChanges(r, emptied)
}

func (h harness) waitForCopy(topic string) {
	h.t.Helper()
	h.WaitFor("a reassignment", func(ctx context.Context) error {
		response, err := kmsg.NewPtrListPartitionReassignmentsRequest().RequestWith(ctx, h.Client)
		isTopic := func(t kmsg.ListPartitionReassignmentsResponseTopic) bool { return t.Topic == topic }
		if err == nil && !slices.ContainsFunc(response.Topics, isTopic) {
			err = errors.New("none is in progress")
		}
		return err
	})
}

func (h harness) expectNoThrottle(topics ...string) {
	h.t.Helper()
	for _, topic := range topics {
		h.ExpectConfigs(acctest.Topic(topic), map[string]string{})
	}
	for _, broker := range h.Cluster.Brokers() {
		h.ExpectConfigs(acctest.Broker(broker.ID), map[string]string{})
	}
}
