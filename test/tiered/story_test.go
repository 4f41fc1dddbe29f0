// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/status"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Each record of the story fills a segment.
var large = testbed.Records{Count: 12, Bytes: 900_000}

func TestTieringIsTurnedOnAndOff(t *testing.T) {
	testbed.Needs(t, testbed.TieredDisablement)
	h := newHarness(t)
	orders := h.create("orders", plain)
	h.Cluster.ProduceRecords(t, orders.name, 1, large)

	h.Apply(orders.resource, orders.with(tiered)).None(t)
	orders.configs = tiered
	h.Empty(orders.resource, orders.with(nil))
	h.Cluster.WaitLocalStart(t, 10, orders.name)

	t.Log("A lower local retention deletes nothing, and brokers reject what tiered storage forbids.")
	h.Plan(orders.resource, orders.with(configs{"local.retention.ms": "60000"})).Diagnostics.None(t)
	h.Plan(orders.resource, orders.with(configs{"cleanup.policy": "compact"})).Diagnostics.Errors().Expect(t, "Remote log storage")

	t.Log("To stop copying keeps all records.")
	stop := configs{"remote.log.copy.disable": "true", "local.retention.bytes": "-2"}
	h.Plan(orders.resource, orders.with(stop)).Diagnostics.None(t)

	off := orders.with(configs{"remote.storage.enable": "false", "remote.log.delete.on.disable": "true"})
	h.Plan(orders.resource, off).Diagnostics.One(t).Expect(t, "up to 10 records (about 8.6 MiB)", "Risk: data_loss:"+orders.name)
	h.Accepting("data_loss:"+orders.name).Apply(orders.resource, off).NoErrors(t)
	h.Empty(orders.resource, off)

	h.waitStart(orders.name, 10)
}

func TestEndOfTieredStorageNeverPassesInSilence(t *testing.T) {
	h := newHarness(t)
	orders := h.create("orders", tiered)
	h.Cluster.ProduceRecords(t, orders.name, 1, large)
	h.Cluster.WaitLocalStart(t, 10, orders.name)

	want := []string{"up to 10 records", "Kafka 3.9", "Risk: data_loss:" + orders.name}
	if testbed.Has(testbed.TieredDisablement) {
		want = []string{"rejected", "remote.log.delete.on.disable"}
	}
	for _, off := range []configs{plain, with(plain, configs{"remote.storage.enable": "false"})} {
		h.Plan(orders.resource, orders.config.With("config", off)).Diagnostics.Errors().Expect(t, want...)
	}
	if testbed.Has(testbed.TieredDisablement) {
		return
	}

	h.Accepting("data_loss:"+orders.name).Apply(orders.resource, orders.config.With("config", plain)).NoErrors(t)
	if !testbed.Has(testbed.Quorum) {
		t.Log("With ZooKeeper, a running broker of Kafka 3.9 stores the change and applies it at its next start.")
		h.Cluster.Repair(t, 1)
	}
	h.waitUnreadable(orders.name)
}

// waitUnreadable waits until broker 1 no longer serves the first record of a topic.
func (h harness) waitUnreadable(topic string) {
	h.t.Helper()
	first := kmsg.NewFetchRequestTopicPartition()
	first.PartitionMaxBytes = mebibyte
	request := kmsg.NewPtrFetchRequest()
	request.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{first}}}
	broker := h.Cluster.Client(h.t, kgo.MaxVersions(kversion.V3_0_0())).Broker(1) // later versions need the ID of the topic

	h.WaitFor("the first record to be lost", func(ctx context.Context) error {
		response, err := request.RequestWith(ctx, broker)
		if err != nil {
			return err
		}
		if p := response.Topics[0].Partitions[0]; p.ErrorCode != kerr.OffsetOutOfRange.Code {
			return fmt.Errorf("the broker sends %d bytes and the code %d", len(p.RecordBatches), p.ErrorCode)
		}
		return nil
	})
}

func TestTieredStorageDeletesWithAnEmptyPolicy(t *testing.T) {
	h := newHarness(t)
	ledger := h.create("ledger", with(plain, configs{"cleanup.policy": ""}))
	h.Cluster.ProduceRecords(t, ledger.name, 1, testbed.Records{Count: 3, Bytes: large.Bytes, Age: 30 * day})
	// A new record closes the last old segment, because Kafka 3.7 keeps the active one.
	h.Cluster.ProduceRecords(t, ledger.name, 1, testbed.Records{Count: 1, Bytes: large.Bytes})

	on := ledger.with(configs{"remote.storage.enable": "true"})
	h.Plan(ledger.resource, on).Diagnostics.One(t).Expect(t, "up to 3 records", "Risk: data_loss:"+ledger.name)

	h.Accepting("data_loss:"+ledger.name).Apply(ledger.resource, on).NoErrors(t)
	h.waitStart(ledger.name, 3)
}

func (h harness) waitStart(topic string, offset int64) {
	h.t.Helper()
	admin := h.Cluster.Admin(h.t)
	h.WaitFor("Kafka to delete the records that the plan has counted", func(ctx context.Context) error {
		starts, err := admin.ListStartOffsets(ctx, topic)
		if start, _ := starts.Lookup(topic, 0); start.Offset != offset {
			return errors.Join(err, fmt.Errorf("the log begins at %d", start.Offset))
		}
		return nil
	})
}

// Each of four partitions has 10.3 MiB, of which 1.7 MiB are local.
func TestMovesCopyOnlyLocalRecords(t *testing.T) {
	h := newHarness(t)
	name := h.prefix + "orders"
	h.Cluster.CreateTopicOn(t, name, slices.Repeat([][]int32{{1}}, 4)...)
	config := values{"topic": name, "config": tiered}
	h.Empty(h.Create("kafka_topic_config", config), config)
	h.Cluster.ProduceRecords(t, name, 4, large)
	h.Cluster.WaitLocalStart(t, 10, name)

	h.Provider["reassignment"] = values{"throttle_bytes_per_second": mebibyte}
	moved := values{"topic": name, "assignment": values{"0": []any{2}, "1": []any{1}, "2": []any{1}, "3": []any{1}}}
	assignment := h.Resource("kafka_topic_assignment")
	plan := h.Plan(assignment, moved)
	t.Log(plan.Diagnostics)
	plan.Diagnostics.Expect(t, "1.7 MiB")
	h.ApplyPlan(plan).NoErrors(t)
	h.Empty(assignment, moved)

	balance := h.Resource("kafka_cluster_balance")
	plan = h.Walk().Plan(balance, values{})
	t.Log(plan.Diagnostics)
	plan.Diagnostics.Expect(t, "1.7 MiB")
	h.ApplyPlan(plan).NoErrors(t)
	h.Empty(balance, values{})
	if s := h.Cluster.Spread(t, h.prefix); s.Replicas[1] != 2 || s.Replicas[2] != 2 {
		t.Errorf("The brokers have the replicas %v", s.Replicas)
	}
	h.expectRecords(name, 4*large.Count)

	t.Log("The commands show the local sizes, and export the configs without the topic of the remote metadata.")
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(h.Requests.BootstrapServers(), ","))
	var out strings.Builder
	if code := status.Run(t.Context(), nil, &out, t.Output()); code != 0 || strings.Count(out.String(), "3.4 MiB") < 2 {
		t.Errorf("status exits with %d:\n%s", code, &out)
	}

	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(h.Cluster.BootstrapServers(), ","))
	if text := exported(t); !regexp.MustCompile(`"remote.storage.enable" += "true"`).MatchString(text) || strings.Contains(text, "__remote_log") {
		t.Errorf("export writes:\n%s", text)
	}
}

// expectRecords reads a topic from its start, and so from tiered storage.
func (h harness) expectRecords(topic string, count int) {
	h.t.Helper()
	client, err := h.Cluster.NewClient(kgo.ConsumeTopics(topic))
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()

	read := 0
	h.WaitFor("all records", func(ctx context.Context) error {
		if read += client.PollFetches(ctx).NumRecords(); read != count {
			return fmt.Errorf("the consumer got %d of %d", read, count)
		}
		return nil
	})
}

func exported(t *testing.T) (text string) {
	t.Helper()
	dir := t.TempDir()
	if code := export.Run(t.Context(), "test", []string{"-dir", dir}, t.Output(), t.Output()); code != 0 {
		t.Fatalf("export exits with %d", code)
	}

	files, _ := filepath.Glob(filepath.Join(dir, "*.tf"))
	for _, name := range files {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		text += string(content)
	}
	return text
}
