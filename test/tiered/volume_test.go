// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// shorter is a retention that deletes none of the records of these tests.
var shorter = configs{"retention.ms": "172800000"}

func TestRejectedLookupsAreRepeated(t *testing.T) {
	h := newHarness(t)
	orders := h.create("orders", remote)
	h.Cluster.ProduceRecords(t, orders.name, 1, testbed.Records{Count: 1})

	reject := func(r kmsg.Response) { testbed.SetCode(r, 2, kerr.UnknownServerError.Code, "") }
	var once sync.Once
	wasRejected := false
	defer h.Requests.Intercept(func(q testbed.Request) (verdict testbed.Verdict) {
		if r, ok := q.Body.(*kmsg.ListOffsetsRequest); ok && r.Topics[0].Partitions[0].Timestamp >= 0 {
			once.Do(func() {
				verdict, wasRejected = testbed.EditAnswer(reject), true
			})
		}
		return verdict
	})()

	h.Plan(orders.resource, orders.with(shorter)).Diagnostics.None(t)
	if once.Do(func() {}); !wasRejected {
		t.Error("The plan sent no lookup by timestamp")
	}
}

// Broker 1 has one topic with 1,000 partitions, and broker 2 has as many in 100 topics. Their records stay local, which
// saves time: a broker queues the lookups all the same. This test comes last, because the partitions slow down the cluster.
func TestThousandPartitionsOnABroker(t *testing.T) {
	testbed.Slow(t, "it fills a thousand tiered partitions")
	h := newHarness(t)
	assignments := map[string][][]int32{h.prefix + "large": slices.Repeat([][]int32{{1}}, 1000)}
	for i := range 100 {
		assignments[fmt.Sprint(h.prefix, "small-", i)] = slices.Repeat([][]int32{{2}}, 10)
	}
	h.createWithRecords(assignments)

	for range 10 {
		h.planTogether(slices.Collect(maps.Keys(assignments))).None(t)
	}
	ofDefault := values{"cluster_default": true, "config": configs{"log.retention.ms": shorter["retention.ms"]}}
	h.Plan(h.Resource("kafka_broker_config"), ofDefault).Diagnostics.NoErrors(t)

	if most, all := h.lookupsByTimestamp(); most > 50 || all < 11*2000 {
		t.Errorf("The plans sent %d lookups by timestamp, and up to %d in one request", all, most)
	}
	for _, b := range h.Cluster.Brokers() {
		log, err := os.ReadFile(filepath.Join(h.Cluster.LogDir(b.ID), "server.log"))
		if n := strings.Count(string(log), "RejectedExecutionException"); n > 0 || err != nil {
			t.Errorf("Broker %d has rejected %d lookups: %v", b.ID, n, err)
		}
	}
}

// createWithRecords creates tiered topics in one request, and writes a record to each partition.
func (h harness) createWithRecords(assignments map[string][][]int32) {
	h.t.Helper()
	request := kmsg.NewPtrCreateTopicsRequest()
	var records []*kgo.Record
	for name, assignment := range assignments {
		created := kmsg.CreateTopicsRequestTopic{
			Topic: name, NumPartitions: -1, ReplicationFactor: -1,
			Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "remote.storage.enable", Value: new("true")}},
		}
		for p, replicas := range assignment {
			created.ReplicaAssignment = append(created.ReplicaAssignment,
				kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: replicas})
			records = append(records, &kgo.Record{Topic: name, Partition: int32(p)})
		}
		request.Topics = append(request.Topics, created)
	}

	client, err := h.Cluster.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1), kgo.DisableIdempotentWrite())
	if err != nil {
		h.t.Fatal(err)
	}
	defer client.Close()

	response, err := request.RequestWith(h.t.Context(), client)
	if err != nil {
		h.t.Fatal(err)
	}
	for _, created := range response.Topics {
		if err := kerr.ErrorForCode(created.ErrorCode); err != nil {
			h.t.Fatal(created.Topic, err)
		}
	}
	if err := client.ProduceSync(h.t.Context(), records...).FirstErr(); err != nil {
		h.t.Fatal(err)
	}
}

// planTogether plans a shorter retention for all topics in one plan, ten at a time as Terraform does.
func (h harness) planTogether(topics []string) acctest.Diagnostics {
	walk, said, slots := h.Walk(), make([]acctest.Diagnostics, len(topics)), make(chan struct{}, 10)
	config := with(shorter, configs{"remote.storage.enable": "true"})

	var planning sync.WaitGroup
	for i, name := range topics {
		slots <- struct{}{}
		planning.Go(func() {
			defer func() { <-slots }()
			said[i] = walk.Plan(h.Resource("kafka_topic_config"), values{"topic": name, "config": config}).Diagnostics
		})
	}
	planning.Wait()
	return slices.Concat(said...)
}

// lookupsByTimestamp returns the most that one recorded request had, and those of all.
func (h harness) lookupsByTimestamp() (most, all int) {
	for _, q := range h.Requests.Requests() {
		request, ok := q.Body.(*kmsg.ListOffsetsRequest)
		if !ok {
			continue
		}

		count := 0
		for _, of := range request.Topics {
			if of.Partitions[0].Timestamp >= 0 {
				count += len(of.Partitions)
			}
		}
		most, all = max(most, count), all+count
	}
	return most, all
}
