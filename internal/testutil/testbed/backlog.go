// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ProduceAged writes count small records with keys to a partition, for each age of timestamps. Up to 1 MB are one batch,
// which retention keeps as long as its newest record.
func (c *Cluster) ProduceAged(t testing.TB, topic string, partition int32, count int, ages ...time.Duration) {
	t.Helper()
	client, err := c.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ManualFlushing())
	if err != nil {
		t.Fatalf("Make a producer: %v", err)
	}
	defer client.Close()

	ctx, cancel := context.WithTimeout(t.Context(), produceTimeout)
	defer cancel()
	written := kgo.AbortingFirstErrPromise(client)
	for _, age := range ages {
		for i := range count {
			text := []byte(strconv.Itoa(i))
			record := &kgo.Record{Topic: topic, Partition: partition, Key: text, Value: text, Timestamp: time.Now().Add(-age)}
			client.Produce(ctx, record, written.Promise())
		}
	}
	if err := errors.Join(client.Flush(ctx), written.Err()); err != nil {
		t.Fatalf("Write to topic %q: %v", topic, err)
	}
}

// Commit stores the offsets of a group without members, for the partitions from 0 on.
func (c *Cluster) Commit(t testing.TB, group, topic string, offsets ...int64) {
	t.Helper()
	var all kadm.Offsets
	for partition, offset := range offsets {
		all.AddOffset(topic, int32(partition), offset, -1)
	}

	admin := c.Admin(t)
	committed, err := admin.CommitOffsets(t.Context(), group, all)
	if err = errors.Join(err, committed.Error()); err != nil {
		t.Fatalf("Commit the offsets of group %q: %v", group, err)
	}
	t.Cleanup(func() { _, _ = admin.DeleteGroup(context.Background(), group) }) // it may have members by then
}

// Records describes equal records without keys.
type Records struct {
	// Count is their number in each partition, and Bytes the size of each value.
	Count, Bytes int
	// Age is that of their timestamps.
	Age time.Duration
}

// ProduceRecords writes records without compression to each of the partitions 0 to partitions-1.
func (c *Cluster) ProduceRecords(t testing.TB, topic string, partitions int32, records ...Records) {
	t.Helper()
	client, err := c.NewClient(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		t.Fatalf("Make a producer: %v", err)
	}
	defer client.Close()

	ctx, cancel := context.WithTimeout(t.Context(), produceTimeout)
	defer cancel()
	for _, r := range records { // one after the other, so that no batch has two ages
		var all []*kgo.Record
		value, at := make([]byte, r.Bytes), time.Now().Add(-r.Age)
		for p := range partitions {
			for range r.Count {
				all = append(all, &kgo.Record{Topic: topic, Partition: p, Value: value, Timestamp: at})
			}
		}
		if err := client.ProduceSync(ctx, all...).FirstErr(); err != nil {
			t.Fatalf("Write to topic %q: %v", topic, err)
		}
	}
}
