// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	// busyInterval is the time between two records of a busy topic.
	busyInterval = 2 * time.Millisecond
	// busyPast is the length of its past, and so the time in which it has a record that is just an hour old.
	busyPast = 3 * time.Minute
)

// BusyTopic returns a topic as production has it: with three replicas, an hour of steady traffic, and a producer that
// runs until the end of the test. Its last record is mostly not yet replicated. To save time, the past has only the
// minutes that begin an hour ago.
//
// age is that of the timestamps which the producer sets, also in the past. The topic accepts every timestamp.
func (c *Cluster) BusyTopic(t testing.TB, age time.Duration) string {
	t.Helper()
	configs := map[string]string{}
	if Has(StricterDefaults) {
		configs["message.timestamp.after.max.ms"] = "9223372036854775807"
	}
	topic := UniqueName(t)
	c.CreateTopic(t, topic, 1, 3, configs)

	ctx, cancel := context.WithTimeout(t.Context(), produceTimeout)
	defer cancel()
	client := c.Client(t)
	written, hourAgo := kgo.AbortingFirstErrPromise(client), time.Now().Add(-time.Hour-age)
	for at := hourAgo; at.Sub(hourAgo) < busyPast; at = at.Add(busyInterval) {
		client.Produce(ctx, &kgo.Record{Topic: topic, Timestamp: at}, written.Promise())
	}
	if err := errors.Join(client.Flush(ctx), written.Err()); err != nil {
		t.Fatalf("Write to topic %q: %v", topic, err)
	}

	c.startProducer(t, topic, 1, busyInterval, age)
	return topic
}
