// SPDX-License-Identifier: MPL-2.0

package actions_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const followerRate = "follower.replication.throttled.rate"

// TestAccRetireABroker adds broker 4 and follows the guide to retire broker 3, while clients run. The tests of
// the status command use the same cluster, because it takes long to start one.
func TestAccRetireABroker(t *testing.T) {
	w := cli.New(t)
	w.NeedsTerraform(14, "actions")
	h := newHarness(t, testbed.Own(t, testbed.Options{
		Racks:      []string{testbed.NoRack, testbed.NoRack, testbed.NoRack},
		Authorizer: true,
		Listeners:  []testbed.Listener{readerListener},
	}))
	status := newStatusCommand(h)
	watchThrottledMove(h, status)

	h.Cluster.CreateTopic(t, "orders", 12, 2, nil)
	h.Cluster.Produce(t, "orders", 12, 1<<20)
	stopClients := startClients(h, "orders")

	terraform := func(command string, blocks ...string) *cli.Result {
		provider := cli.ProviderBlock(h.Cluster.BootstrapServers(), "reassignment = { throttle_bytes_per_second = 52428800 }")
		w.Write("main.tf", provider+strings.Join(blocks, ""))
		return w.Run(strings.Fields(command)...)
	}
	const apply, plan = "apply -auto-approve", "plan -detailed-exitcode"
	cordon, empty, prove, unregister := guideBlocks(t)
	balance := strings.Replace(empty, "[3]", "[]", 1)

	// The new broker needs 6 replicas of 1.1 MB. The budget allows 3 in each apply.
	if _, err := h.Cluster.AddBroker(t.Context(), testbed.NoRack); err != nil {
		t.Fatal(err)
	}
	budget := strings.Replace(empty, "brokers_to_empty = [3]", "max_bytes = 4000000", 1)
	for _, want := range []int{3, 6} {
		terraform(apply, budget).Succeeds()
		dirs, err := h.admin.DescribeBrokerLogDirs(t.Context(), 4, nil)
		if err != nil || len(dirs.Sorted()[0].Topics["orders"]) != want {
			t.Fatalf("Broker 4 should have %d replicas of orders: %v, %v", want, dirs, err)
		}
	}

	terraform(apply, balance, cordon).Succeeds()
	terraform(apply, balance, cordon, prove).Exits(cli.Failed).Says("Broker 3 is not known to be empty")
	h.expectNotUnregistered(3, "Broker 3 is running and has", "orders-")
	terraform(apply, empty, cordon).Succeeds()
	terraform(apply, empty, cordon, prove).Succeeds()
	h.expectNotUnregistered(3, "Broker 3 is running. Stop it first")
	for _, e := range []acctest.Entity{acctest.Topic("orders"), acctest.Broker(1), acctest.Broker(2), acctest.Broker(4)} {
		h.ExpectConfigs(e, map[string]string{})
	}
	h.ExpectConfigs(acctest.Broker(3), map[string]string{"cordoned.log.dirs": "*"})

	h.Cluster.TakeDown(h.t, 3)
	terraform(apply+" -invoke=action.kafka_unregister_broker.retired", empty, cordon, unregister).
		Succeeds().Says("Unregistered broker 3")
	terraform(apply, balance).Succeeds()
	terraform(plan, balance).Exits(cli.NoChanges)
	stopClients()

	h.Cluster.TakeDown(h.t, 4)
	h.expectNotUnregistered(4, "Broker 4 has", "orders-")
	found := status.expectAgreement(throttles{})
	if len(found.Brokers) != 3 || found.Brokers[2].ID != 4 || found.Brokers[2].State != "down" || len(found.UnderReplicated) == 0 {
		t.Errorf("Broker 3 should be gone, and broker 4 down: %+v", found)
	}
	status.expectText("down", "UNDER-REPLICATED")
	status.expectCountsOfDataSource(found)
}

// guideBlocks returns the configuration of each step of the guide.
func guideBlocks(t *testing.T) (cordon, empty, prove, unregister string) {
	t.Helper()
	guide, err := os.ReadFile("../../templates/guides/retire-a-broker.md")
	blocks := regexp.MustCompile("(?s)```terraform\n(.*?)```").FindAllStringSubmatch(string(guide), -1)
	if err != nil || len(blocks) != 4 {
		t.Fatalf("The guide has %d blocks: %v", len(blocks), err)
	}
	return blocks[0][1], blocks[1][1], blocks[2][1], blocks[3][1]
}

// watchThrottledMove follows a reassignment that lasts until the test raises its rate.
func watchThrottledMove(h harness, status statusCommand) {
	topic := h.topic(1)
	h.Cluster.Produce(h.t, topic, 1, 24<<20)
	h.ChangeConfigs(acctest.Topic(topic), acctest.Change{throttledFollowers: "0:2"})
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{followerRate: "1000"})
	h.reassign(topic, 2)

	if found := status.expectAgreement(throttles{}); len(found.Reassignments) != 1 || found.Reassignments[0].Remaining == 0 {
		h.t.Errorf("One partition should be moving: %+v", found)
	}
	status.expectText("Moving 1 partition", "REASSIGNMENT")

	var waiting sync.WaitGroup
	waiting.Go(func() {
		messages, diags := h.ApplyWalk().Invoke(waitForReassignments, nil)
		diags.None(h.t)
		expectMessage(h.t, messages, "of 24 MiB copied, ")
		if h.isMoving(topic) {
			h.t.Errorf("The action ended before the reassignment: %q", messages)
		}
	})
	h.WaitFor("the action to measure a rate", func(context.Context) error {
		if n := h.Requests.Count(kmsg.DescribeLogDirs.Int16()); n < 6 {
			return fmt.Errorf("it has sent %d requests to three brokers", n)
		}
		return nil
	})
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{followerRate: "1000000000"})
	waiting.Wait()

	status.expectAgreement(throttles{Topics: []string{topic}, Brokers: []int32{2}})
	h.ChangeConfigs(acctest.Broker(2), acctest.Change{followerRate: nil})
	h.Cluster.DeleteTopic(h.t, topic)
}

// followsMoves lets a client find a new leader soon.
var followsMoves = kgo.MetadataMinAge(100 * time.Millisecond)

// startClients starts a producer with acks=all and a consumer in a group. The returned function stops them. It
// fails the test unless this consumer and a new one get every acknowledged record.
func startClients(h harness, topic string) (stop func()) {
	expectConsumed := startConsumer(h, topic, kgo.ConsumerGroup("billing"))
	producer := h.Cluster.Client(h.t, followsMoves, kgo.RequiredAcks(kgo.AllISRAcks()))

	ctx, cancel := context.WithCancel(h.t.Context())
	acknowledged := 0
	var producing sync.WaitGroup
	producing.Go(func() {
		for pace := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-pace {
			record := &kgo.Record{Topic: topic, Key: []byte(strconv.Itoa(acknowledged))}
			if producer.ProduceSync(ctx, record).FirstErr() == nil {
				acknowledged++
			}
		}
	})

	return func() {
		cancel()
		producing.Wait()
		if h.t.Logf("%d records were acknowledged", acknowledged); acknowledged == 0 {
			h.t.Error("The producer wrote nothing")
		}
		expectConsumed(acknowledged)
		startConsumer(h, topic)(acknowledged)
	}
}

// startConsumer reads a topic from its start. The returned function waits for the keys 0 to n-1, and stops.
func startConsumer(h harness, topic string, options ...kgo.Opt) (expect func(n int)) {
	consumer := h.Cluster.Client(h.t, append(options, followsMoves, kgo.ConsumeTopics(topic))...)
	ctx, cancel := context.WithCancel(h.t.Context())
	var keys sync.Map
	go func() {
		for ctx.Err() == nil {
			consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { keys.Store(string(r.Key), true) })
		}
	}()

	return func(n int) {
		defer consumer.LeaveGroup()
		defer cancel()
		h.WaitFor("all acknowledged records", func(context.Context) error {
			for i := range n {
				if _, ok := keys.Load(strconv.Itoa(i)); !ok {
					return fmt.Errorf("record %d of %d is missing", i, n)
				}
			}
			return nil
		})
	}
}
