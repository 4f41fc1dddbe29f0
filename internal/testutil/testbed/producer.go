// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"maps"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// produceInterval is the time between two records of a Producer for one partition.
const produceInterval = 100 * time.Millisecond

// Producer is a running application: it writes with acks=all, and remembers the records that Kafka has
// acknowledged.
type Producer struct {
	cluster *Cluster
	topic   string
	// age is that of its timestamps.
	age  time.Duration
	stop func()

	mu sync.Mutex
	// acknowledged has the values of the records.
	acknowledged map[position]string
}

// position is the place of a record in a topic.
type position struct {
	partition int32
	offset    int64
}

// StartProducer writes to the partitions 0 to partitions-1 until [Producer.ExpectNoLoss] or the end of
// the test. It returns when each of them has an acknowledged record.
func (c *Cluster) StartProducer(t testing.TB, topic string, partitions int32) *Producer {
	t.Helper()
	return c.startProducer(t, topic, partitions, produceInterval, 0)
}

func (c *Cluster) startProducer(t testing.TB, topic string, partitions int32, interval, age time.Duration) *Producer {
	t.Helper()
	client, err := c.NewClient(kgo.DefaultProduceTopic(topic),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.DisableIdempotentWrite(), kgo.ProducerLinger(0), kgo.MetadataMinAge(time.Second))
	if err != nil {
		t.Fatalf("Make a producer: %v", err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	p := &Producer{cluster: c, topic: topic, age: age, acknowledged: map[position]string{}}
	p.stop = sync.OnceFunc(func() {
		cancel()
		client.Close()
		running.Wait()
	})
	t.Cleanup(p.stop)

	first, cancelFirst := context.WithTimeout(ctx, replicaTimeout)
	defer cancelFirst()
	for partition := range partitions {
		if err := p.write(first, client, partition, 0); err != nil {
			t.Fatalf("Write to partition %d of topic %q: %v", partition, topic, err)
		}
		running.Go(func() {
			ticker := time.NewTicker(interval)
			defer ticker.Stop()
			for number := 1; ctx.Err() == nil; number++ {
				_ = p.write(ctx, client, partition, number) // a partition may be unavailable
				<-ticker.C
			}
		})
	}
	return p
}

func (p *Producer) write(ctx context.Context, client *kgo.Client, partition int32, number int) error {
	record := &kgo.Record{Partition: partition, Value: []byte(strconv.Itoa(number)), Timestamp: time.Now().Add(-p.age)}
	if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
		return err
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.acknowledged[position{partition, record.Offset}] = string(record.Value)
	return nil
}

// ExpectNoLoss stops the producer. It fails the test unless a consumer finds each acknowledged record at
// its offset, and returns the number of these records.
func (p *Producer) ExpectNoLoss(t testing.TB) int {
	t.Helper()
	p.stop()
	client, err := p.cluster.NewClient(kgo.ConsumeTopics(p.topic))
	if err != nil {
		t.Fatalf("Make a consumer: %v", err)
	}
	defer client.Close()

	ctx, cancel := context.WithTimeout(t.Context(), replicaTimeout)
	defer cancel()
	missing := maps.Clone(p.acknowledged)
	for len(missing) > 0 && ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if at := (position{r.Partition, r.Offset}); missing[at] == string(r.Value) {
				delete(missing, at)
			}
		})
	}

	if len(missing) > 0 {
		t.Errorf("Topic %q has lost %d of %d acknowledged records", p.topic, len(missing), len(p.acknowledged))
	}
	return len(p.acknowledged)
}
