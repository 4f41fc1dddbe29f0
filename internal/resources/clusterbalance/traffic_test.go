// SPDX-License-Identifier: MPL-2.0

package clusterbalance_test

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Broker 3 is new. Small topics have all the traffic, and the busiest of them are on broker 1.
func TestBalanceEvensOutTraffic(t *testing.T) {
	testbed.Slow(t, "the apply measures the write rates for five seconds")
	t.Parallel()
	h := newHarness(t, testbed.Shared(t))

	for id := range int32(2) {
		h.Cluster.Produce(t, h.topic(fmt.Sprint("idle-", id), 6, id+1), 6, 1<<20)
	}
	weights := map[string]int{h.topic("hot", 6, 1): 8, h.topic("warm", 6, 1): 2, h.topic("cold", 6, 2): 1}
	for i := range 6 {
		weights[h.topic(fmt.Sprint("single-", i), 1, 1)] = 1 + 3*i
	}

	stop := h.startTraffic(weights)
	r := h.Create(typeName, values{})
	h.expectNoChanges(r, values{})
	stop()

	in, total := h.recordsByBroker(weights)
	t.Logf("The records of the brokers are %v", in)
	for id := range int32(3) {
		if off := math.Abs(3*float64(in[id+1])/float64(total) - 1); off > 0.15 {
			t.Errorf("Broker %d is %.0f %% from the mean", id+1, 100*off)
		}
	}

	defer h.startTraffic(map[string]int{h.prefix + "cold": 8})()
	h.expectNoChanges(r, values{})
}

// startTraffic writes so many small records to each partition of the topics, again and again.
func (h harness) startTraffic(weights map[string]int) (stop func()) {
	client, err := h.Cluster.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		h.t.Fatal(err)
	}

	partitions := h.partitionsOf(weights)
	write := func(ctx context.Context) {
		var records []*kgo.Record
		for _, p := range partitions {
			for range weights[p.topic] {
				records = append(records, &kgo.Record{Topic: p.topic, Partition: p.number, Value: make([]byte, 200)})
			}
		}
		client.ProduceSync(ctx, records...) // the test counts the records that have arrived
	}
	write(h.t.Context())

	ctx, cancel := context.WithCancel(h.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer client.Close()
		for ticks := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-ticks {
			write(ctx)
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

type placedPartition struct {
	topic    string
	number   int32
	replicas []int32
}

func (h harness) partitionsOf(topics map[string]int) (partitions []placedPartition) {
	lists := h.spread().Lists
	for topic := range topics {
		for p := int32(0); lists[fmt.Sprintf("%s-%d", topic, p)] != nil; p++ {
			partitions = append(partitions, placedPartition{topic, p, slices.Clone(lists[fmt.Sprintf("%s-%d", topic, p)])})
		}
	}
	return partitions
}

// recordsByBroker returns the records of the topics in the replicas of each broker, and in all.
func (h harness) recordsByBroker(topics map[string]int) (byBroker map[int32]int64, total int64) {
	byBroker = map[int32]int64{}
	for _, p := range h.partitionsOf(topics) {
		ends, err := h.Cluster.Admin(h.t).ListEndOffsets(h.t.Context(), p.topic)
		end, _ := ends.Lookup(p.topic, p.number)
		if err != nil || end.Err != nil {
			h.t.Fatal(err, end.Err)
		}

		for _, id := range p.replicas {
			byBroker[id], total = byBroker[id]+end.Offset, total+end.Offset
		}
	}
	return byBroker, total
}
