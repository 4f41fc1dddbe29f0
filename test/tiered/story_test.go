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

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/status"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Each record of the story fills a segment.
var large = testbed.Records{Count: 12, Bytes: 900_000}

func TestTieringIsTurnedOnAndOff(t *testing.T) {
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
	h.Plan(orders.resource, orders.config.With("config", plain)).Diagnostics.Errors().Expect(t, "remote.log.delete.on.disable")

	t.Log("To stop copying keeps all records.")
	stop := configs{"remote.log.copy.disable": "true", "local.retention.bytes": "-2"}
	h.Plan(orders.resource, orders.with(stop)).Diagnostics.None(t)

	off := orders.with(configs{"remote.storage.enable": "false", "remote.log.delete.on.disable": "true"})
	h.Plan(orders.resource, off).Diagnostics.One(t).Expect(t, "up to 10 records (about 8.6 MiB)", "Risk: data_loss:"+orders.name)
	h.Provider["fail_on_risks"] = []string{}
	h.Apply(orders.resource, off).NoErrors(t)
	h.Empty(orders.resource, off)

	admin := h.Cluster.Admin(t)
	h.WaitFor("Kafka to delete the records that the plan has counted", func(ctx context.Context) error {
		starts, err := admin.ListStartOffsets(ctx, orders.name)
		if start, _ := starts.Lookup(orders.name, 0); start.Offset != 10 {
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
