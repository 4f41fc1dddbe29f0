// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const overestimate = "KAFKA-20732"

var sizeLimit = configs{"retention.bytes": "1073741824"}

// expectStops fails the test unless the errors of a plan are those about the overestimate for exactly these topics.
// A Kafka without the fault has none.
func (h harness) expectStops(plan *acctest.Plan, topics ...string) {
	h.t.Helper()
	if !testbed.Has(testbed.TieredOverestimate) {
		topics = nil
	}

	stops := plan.Diagnostics.Errors()
	if len(stops) != len(topics) || strings.Count(plan.Diagnostics.String(), overestimate) != len(topics) {
		h.t.Fatalf("Not one error for each of %v:\n%s", topics, plan.Diagnostics)
	}
	for _, name := range topics {
		stops.Expect(h.t, fmt.Sprintf("A move can delete the oldest records of topic %q", name), "Risk: data_loss:"+name)
	}
}

func TestPlanStopsANewReplicaThatLeadsAtOnce(t *testing.T) {
	h := newHarness(t)
	limited, unlimited := h.create("limited", with(tiered, sizeLimit)), h.create("unlimited", tiered)
	local, second, empty := h.create("local", with(plain, sizeLimit)), h.create("second", limited.configs), h.create("empty", limited.configs)
	for _, of := range []topic{limited, unlimited, local, second} {
		h.Cluster.ProduceRecords(t, of.name, 1, testbed.Records{Count: 1})
	}

	assign := func(of topic, replicas ...int32) *acctest.Plan {
		return h.Walk().Plan(h.Resource("kafka_topic_assignment"), values{"topic": of.name, "assignment": values{"0": replicas}})
	}
	h.expectStops(assign(limited, 2, 1), limited.name)
	h.expectStops(assign(limited, 1, 2))
	h.expectStops(assign(unlimited, 2, 1))
	h.expectStops(assign(local, 2, 1))
	h.expectStops(assign(empty, 2, 1))

	t.Log("The configs that a kafka_topic plans count, because it writes them first.")
	move := func(of topic, own configs) *acctest.Plan {
		return h.Walk().Plan(of.resource, of.config.With("placement", values{"brokers": []int32{2}}).With("config", own))
	}
	h.expectStops(move(limited, limited.configs), limited.name)
	h.expectStops(move(limited, tiered))
	h.expectStops(move(unlimited, limited.configs), unlimited.name)
	h.expectStops(move(local, limited.configs), local.name)

	t.Log("A balance needs an entry for each of its topics.")
	balance, drain := h.Resource("kafka_cluster_balance"), values{"brokers_to_empty": []int32{1}}
	h.expectStops(h.Plan(balance, drain), limited.name, second.name)
	h.Accepting("data_loss:"+limited.name, "data_loss:"+second.name).Apply(balance, drain)
	if s := h.Cluster.Spread(t, h.prefix); s.Replicas[2] != 5 {
		t.Errorf("The brokers have the replicas %v", s.Replicas)
	}
}

// These are the steps of the guide. The topic has 10.3 MiB, so a leader that counted the local 1.7 MiB twice would
// delete its oldest record.
func TestReplicaThatFollowsFirstKeepsAllRecords(t *testing.T) {
	testbed.Needs(t, testbed.TieredOverestimate)
	h := newHarness(t)
	orders := h.create("orders", with(tiered, configs{"retention.bytes": fmt.Sprint(21 * mebibyte / 2)}))
	h.Cluster.ProduceRecords(t, orders.name, 1, large)
	h.Cluster.WaitLocalStart(t, 10, orders.name)

	on := func(replicas ...int32) values {
		return orders.config.With("placement", nil).With("replication_factor", nil).With("assignment", values{"0": replicas})
	}
	h.Plan(orders.resource, on(2)).Diagnostics.Stop(t, "data_loss:"+orders.name).Expect(t, "keep a present replica first", `"Tiered storage"`)

	h.Apply(orders.resource, on(1))
	h.Apply(orders.resource, on(1, 2))
	h.Accepting("outage:"+orders.name).Apply(orders.resource, on(2))
	h.Empty(orders.resource, on(2))

	waitForTieringTasks()
	h.expectRecords(orders.name, large.Count)
}

// Broker 2 answers as it does after a restart, until the test lets its real answers through.
func TestFollowerThatIsBehindGetsNoPartition(t *testing.T) {
	testbed.Needs(t, testbed.TieredOverestimate)
	h := newHarness(t)
	name := h.prefix + "orders"
	h.Cluster.CreateTopicOn(t, name, []int32{1, 2})
	h.ChangeConfigs(acctest.Topic(name), acctest.Change{"remote.storage.enable": "true", "local.retention.ms": "1000", "retention.bytes": "1073741824"})
	h.Cluster.ProduceRecords(t, name, 1, testbed.Records{Count: 1})
	h.Cluster.WaitLocalStart(t, 1, name)

	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if lookup, isLookup := q.Body.(*kmsg.ListOffsetsRequest); !isLookup || q.Broker != 2 || lookup.Topics[0].Partitions[0].Timestamp != -5 {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(r kmsg.Response) { r.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset = -1 })
	})

	assignment, reorder := h.Resource("kafka_topic_assignment"), values{"topic": name, "assignment": values{"0": []int32{2, 1}}}
	h.Provider["reassignment"] = values{"stall_timeout": "100ms"}
	h.ApplyPlan(h.Plan(assignment, reorder)).One(t).Expect(t, "broker 2 has not caught up with tiered storage")
	if lists := h.Cluster.Spread(t, h.prefix).Lists; lists[name+"-0"][0] != 1 {
		t.Errorf("The lists are %v", lists)
	}

	stop()
	delete(h.Provider, "reassignment")
	h.Apply(assignment, reorder)
	if s := h.Cluster.Spread(t, h.prefix); s.Leaders[2] != 1 {
		t.Errorf("The brokers lead %v", s.Leaders)
	}
}

// waitForTieringTasks gives a new leader the time to delete records. These brokers run the tasks each second.
func waitForTieringTasks() {
	time.Sleep(3 * time.Second) // no request shows that a task has run
}

// Broker 1 leads the two busy partitions of each topic, and broker 2 the two idle ones.
func TestWriteRatesLeaveATopicWithASizeLimitAlone(t *testing.T) {
	h := newHarness(t)
	limited, unlimited := h.prefix+"limited", h.prefix+"unlimited"
	for name, limit := range map[string]string{limited: sizeLimit["retention.bytes"], unlimited: "-1"} {
		h.Cluster.CreateTopicOn(t, name, []int32{1, 2}, []int32{1, 2}, []int32{2, 1}, []int32{2, 1})
		h.ChangeConfigs(acctest.Topic(name), acctest.Change{"remote.storage.enable": "true", "retention.bytes": limit})
		h.Cluster.ProduceRecords(t, name, 2, testbed.Records{Count: 100, Bytes: 1000})
	}

	said := h.Apply(h.Resource("kafka_cluster_balance"), values{"write_rate_trigger": "1"})
	said.Warning(t, "Write rates of the leaders").Expect(t, fmt.Sprintf("do not change topic %q", limited), "retention.bytes")

	lists := h.Cluster.Spread(t, h.prefix).Lists
	for partition, want := range map[string]int32{limited + "-0": 1, limited + "-1": 1, unlimited + "-0": 2, unlimited + "-1": 2} {
		if lists[partition][0] != want {
			t.Errorf("Broker %d is not first for %s: %v", want, partition, lists)
		}
	}
}
