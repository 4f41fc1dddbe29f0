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

// ProduceAged writes small records with keys to a partition. Their timestamps have this age.
func (c *Cluster) ProduceAged(t testing.TB, topic string, partition int32, count int, age time.Duration) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.BootstrapServers()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatalf("Make a producer: %v", err)
	}
	defer client.Close()

	var records []*kgo.Record
	for i := range count {
		text := []byte(strconv.Itoa(i))
		records = append(records, &kgo.Record{Topic: topic, Partition: partition, Key: text, Value: text, Timestamp: time.Now().Add(-age)})
	}

	ctx, cancel := context.WithTimeout(t.Context(), produceTimeout)
	defer cancel()
	if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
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
