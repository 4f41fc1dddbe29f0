// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// replicaTimeout is the maximum time until a replica has failed or caught up, on a busy machine.
const replicaTimeout = 2 * time.Minute

// HoldOutOfSync restarts a broker so that it cannot fetch from leaders, until [Cluster.Repair]. The
// broker is live and its log directories are online, but all its followers stay out of sync. It needs
// no records and sets no config. Create the topics first, because a new replica starts in sync.
func (c *Cluster) HoldOutOfSync(t testing.TB, broker int) {
	t.Helper()
	// Only fetchers use this size, and Java opens no connection with it.
	if err := c.restart(context.Background(), broker, "--override", "replica.socket.receive.buffer.bytes=0"); err != nil {
		t.Fatalf("Restart broker %d without replication: %v", broker, err)
	}
}

// Repair undoes [Cluster.FailLogDir], [Cluster.HoldOutOfSync], [Cluster.Stop] and [Cluster.Kill] for
// a broker, so that the cluster can serve the next test. It restarts the broker, and returns when all
// its replicas are in sync.
func (c *Cluster) Repair(t testing.TB, broker int) {
	t.Helper()
	if err := c.restoreLogDirs(broker); err != nil {
		t.Fatalf("Restore the log directories of broker %d: %v", broker, err)
	}
	if err := c.Restart(context.Background(), broker); err != nil {
		t.Fatalf("Restart broker %d: %v", broker, err)
	}
	c.WaitInSync(t, broker)
}

// WaitInSync waits until all running brokers list all replicas of a broker as in sync.
func (c *Cluster) WaitInSync(t testing.TB, broker int) {
	t.Helper()
	c.waitPartitions(t, func(topic string, p kmsg.MetadataResponseTopicPartition) error {
		if slices.Contains(p.Replicas, int32(broker)) && !slices.Contains(p.ISR, int32(broker)) {
			return fmt.Errorf("broker %d is out of sync for partition %d of topic %q", broker, p.Partition, topic)
		}
		return nil
	})
}

// WaitOutOfSync waits until no running broker lists the replicas of a broker for these partitions as in
// sync. Without partitions, it waits for all of the topic.
func (c *Cluster) WaitOutOfSync(t testing.TB, broker int, topic string, partitions ...int32) {
	t.Helper()
	c.waitPartitions(t, func(name string, p kmsg.MetadataResponseTopicPartition) error {
		isMeant := name == topic && (len(partitions) == 0 || slices.Contains(partitions, p.Partition))
		if isMeant && slices.Contains(p.ISR, int32(broker)) {
			return fmt.Errorf("broker %d is in sync for partition %d of topic %q", broker, p.Partition, topic)
		}
		return nil
	})
}

// waitPartitions waits until check returns nil for all partitions in the metadata of every running
// broker.
func (c *Cluster) waitPartitions(t testing.TB, check func(string, kmsg.MetadataResponseTopicPartition) error) {
	t.Helper()
	c.eachBrokerWithin(t, replicaTimeout, "the expected replicas in sync", func(ctx context.Context, broker *kgo.Broker) error {
		metadata, err := metadataOf(ctx, broker, kmsg.NewPtrMetadataRequest())
		if err != nil {
			return err
		}
		for _, topic := range metadata.Topics {
			for _, p := range topic.Partitions {
				if err := check(*topic.Topic, p); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
