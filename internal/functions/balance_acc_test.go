// SPDX-License-Identifier: MPL-2.0

package functions_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// unbalancedTopics is the number of topics of the test. It also passes with 200 and more, but then
// takes minutes.
const unbalancedTopics = 30

// loads are the bytes and the leaders of brokers 1 to 5, and the size of each replica. The key of a
// replica is its topic, partition and broker.
type loads struct {
	bytes, leaders [5]int64
	replicas       map[string]int64
}

func readLoads(t *testing.T, client *kgo.Client) loads {
	t.Helper()
	// kadm would return the leaders of up to five seconds ago.
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	dirs, err := kadm.NewClient(client).DescribeAllLogDirs(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	l := loads{replicas: map[string]int64{}}
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
			l.leaders[p.Leader-1]++
		}
	}
	dirs.Each(func(dir kadm.DescribedLogDir) {
		dir.Topics.Each(func(p kadm.DescribedLogDirPartition) {
			if !p.IsFuture && !strings.HasSuffix(p.Topic, "-delete") {
				l.bytes[p.Broker-1] += p.Size
				l.replicas[fmt.Sprint(p.Topic, "/", p.Partition, "/", p.Broker)] = p.Size
			}
		})
	})
	return l
}

// copiedSince returns the bytes of the replicas that were not there before.
func (l loads) copiedSince(before loads) int64 {
	copied := int64(0)
	for replica, size := range l.replicas {
		if _, existed := before.replicas[replica]; !existed {
			copied += size
		}
	}
	return copied
}

// expectEven fails the test unless the smallest and the largest load differ by less than 10 %, or by one.
func expectEven(t *testing.T, what string, load []int64) {
	t.Helper()
	if low, high := slices.Min(load), slices.Max(load); high-low > 1 && float64(high-low) >= 0.1*float64(high) {
		t.Errorf("The %s of the brokers are %v", what, load)
	}
}

// createUnbalanced creates topics of different sizes on brokers 1 to 3.
func createUnbalanced(t *testing.T, client *kgo.Client) {
	t.Helper()
	request := kmsg.NewPtrCreateTopicsRequest()
	for i := range unbalancedTopics {
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = fmt.Sprint("topic-", i), -1, -1
		topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{int32(i%3 + 1), int32((i+1)%3 + 1)}}}
		request.Topics = append(request.Topics, topic)
	}
	response, err := request.RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range response.Topics {
		if err := kerr.ErrorForCode(topic.ErrorCode); err != nil {
			t.Fatalf("Create topic %s: %v", topic.Topic, err)
		}
	}
	value := make([]byte, 100_000)
	_, _ = rand.Read(value)
	failed := kgo.AbortingFirstErrPromise(client)
	for i := range unbalancedTopics {
		for range 1 + i%17 {
			client.Produce(t.Context(), &kgo.Record{Topic: fmt.Sprint("topic-", i), Value: value}, failed.Promise())
		}
	}
	if err := failed.Err(); err != nil {
		t.Fatal(err)
	}
}

// cordon cordons all log directories of a broker, and returns when the broker shows it.
func cordon(t *testing.T, admin *kadm.Client, id int32) {
	t.Helper()
	const name = "cordoned.log.dirs"
	responses, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: name, Value: new("*")}}, id)
	if err != nil || responses[0].Err != nil {
		t.Fatal(responses, err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = poll.Until(ctx, 50*time.Millisecond, 200*time.Millisecond, func() (bool, error) {
		described, err := admin.DescribeBrokerConfigs(ctx, id)
		isSet := func(c kadm.Config) bool { return c.Key == name && c.MaybeValue() == "*" }
		return err == nil && slices.ContainsFunc(described[0].Configs, isSet), err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestAccBalanceModule balances a cluster with the module of the guide, demotes a broker, empties another, and
// balances beside a cordoned one.
func TestAccBalanceModule(t *testing.T) {
	w := cli.New(t)
	w.FailOnRisks()
	cluster := testbed.Own(t, testbed.Options{Brokers: 5})
	admin, client := cluster.Admin(t), cluster.Client(t)
	createUnbalanced(t, client)
	// The first commit of a group creates __consumer_offsets.
	if err := admin.CommitAllOffsets(t.Context(), "group", kadm.OffsetsFromRecords(kgo.Record{Topic: "topic-0"})); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(w.Path("."), os.DirFS("../../examples")); err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile(w.Path("balance/main.tf"))
	if err != nil {
		t.Fatal(err)
	}
	emptying := func(brokers string) {
		w.Write("balance/main.tf", strings.NewReplacer(`"kafka-1:9092", "kafka-2:9092"`, `"`+strings.Join(cluster.BootstrapServers(), `", "`)+`"`,
			"brokers_to_empty = []", "brokers_to_empty = "+brokers).Replace(string(example)))
	}
	emptying("[]")
	w.Run("-chdir=balance", "get").Succeeds()

	before := readLoads(t, client)
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds().
		Says("MiB of copies", "broker replicas leaders size", "MiB -> 2.").SaysNot("not balanced")
	after := readLoads(t, client)
	t.Logf("before: %v bytes, %v leaders; after: %v bytes, %v leaders, %d bytes copied", before.bytes, before.leaders, after.bytes, after.leaders, after.copiedSince(before))
	expectEven(t, "bytes", after.bytes[:])
	expectEven(t, "leaders", after.leaders[:])
	// Brokers 4 and 5 were empty.
	if copied, missing := after.copiedSince(before), (before.bytes[0]+before.bytes[1]+before.bytes[2])*2/5; float64(copied) > 1.2*float64(missing) {
		t.Errorf("%d bytes were copied, %d were missing", copied, missing)
	}
	w.Run("-chdir=balance", "plan", "-detailed-exitcode").Exits(cli.NoChanges).SaysNot("Check block")

	emptying("[]\ndemoted = [1]")
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds().Says("(0 B of copies)")
	if demoted := readLoads(t, client); demoted.leaders[0] > 0 || demoted.copiedSince(after) > 0 {
		t.Errorf("After the demotion, the leaders are %v, and %d bytes were copied", demoted.leaders, demoted.copiedSince(after))
	}

	emptying("[]")
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds().Says("(0 B of copies)")
	restored := readLoads(t, client)
	expectEven(t, "leaders", restored.leaders[:])

	cluster.TakeDown(t, 5)
	w.Run("-chdir=balance", "plan", "-detailed-exitcode").Exits(cli.NoChanges)
	cluster.Repair(t, 5)

	budget := after.bytes[1] / 2
	emptying(fmt.Sprintf("[2]\nmax_bytes = %d", budget))
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds().Says("replicas remain: 2.")
	if copied := readLoads(t, client).copiedSince(after); copied == 0 || copied > budget {
		t.Errorf("%d bytes were copied with max_bytes = %d", copied, budget)
	}

	emptying("[2]")
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds().SaysNot("replicas remain")
	emptied := readLoads(t, client)
	t.Logf("broker 2 is empty: %v bytes, %v leaders, %d bytes copied", emptied.bytes, emptied.leaders, emptied.copiedSince(after))
	for replica := range emptied.replicas {
		if strings.HasSuffix(replica, "/2") {
			t.Errorf("Broker 2 still has %s", replica)
		}
	}
	w.Run("-chdir=balance", "plan", "-detailed-exitcode").Exits(cli.NoChanges)

	// Broker 2 comes back, and Kafka rejects each new list with broker 3.
	cordon(t, admin, 3)
	emptying("[]")
	w.Run("-chdir=balance", "apply", "-auto-approve").Succeeds()
	if beside := readLoads(t, client); beside.bytes[1] == 0 || beside.bytes[2] != emptied.bytes[2] {
		t.Errorf("Beside the cordoned broker 3, the bytes went from %v to %v", emptied.bytes, beside.bytes)
	}
}
