// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

const (
	// After logDirsThreshold reads at a broker within logDirsMaxAge of each other, further reads share one response.
	logDirsThreshold = 5
	logDirsMaxAge    = 2 * time.Second
)

// RecentLogDirs is DescribeLogDirs for some topics of many. It counts the replicas of the other topics, because Kafka
// puts a new replica into the directory with the fewest. If a broker is asked often, its response may be up to two
// seconds old. Do not use it for the last check before a write.
func (c *Client) RecentLogDirs(ctx context.Context, brokers []int32, topics ...string) []BrokerLogDirs {
	all := make([]BrokerLogDirs, len(brokers))
	EachBroker(brokers, func(i int, id int32) {
		dirs, err := c.recentReplicas(ctx, id)
		all[i] = BrokerLogDirs{Broker: id, Err: err, Dirs: convert(dirs, func(dir countedDir) LogDir { return dir.only(topics) })}
	})
	return all
}

// countedDir is a directory with the sums of all its replicas, which many reads share.
type countedDir struct {
	LogDir
	replicas int
	bytes    int64
}

// only returns the directory with the sizes of some topics.
func (d countedDir) only(topics []string) LogDir {
	part := d.LogDir
	part.Sizes = make(map[string]map[int32]int64, len(topics))
	for _, topic := range topics {
		part.Sizes[topic] = d.Sizes[topic]
	}

	part.OtherReplicas, part.OtherBytes = d.replicas-part.Replicas(), d.bytes-part.Size()
	return part
}

func (c *Client) recentReplicas(ctx context.Context, broker int32) ([]countedDir, error) {
	if list := c.replicaListOf(broker); list != nil {
		return list.Get(ctx, logDirsMaxAge)
	}
	return c.countReplicas(ctx, broker)
}

func (c *Client) countReplicas(ctx context.Context, broker int32) ([]countedDir, error) {
	response := c.DescribeAllReplicas(ctx, []int32{broker})[0]
	count := func(dir LogDir) countedDir {
		return countedDir{LogDir: dir, replicas: dir.Replicas(), bytes: dir.Size()}
	}
	return convert(response.Dirs, count), response.Err
}

// recentLogDirs has the current series of reads at each broker.
type recentLogDirs struct {
	mu     sync.Mutex
	series map[int32]*logDirReads
}

type logDirReads struct {
	count int
	last  time.Time
	list  batching.Cached[[]countedDir]
}

// replicaListOf counts a read, and returns the list of all replicas of the broker, or nil after only a few reads.
func (c *Client) replicaListOf(broker int32) *batching.Cached[[]countedDir] {
	c.recentDirs.mu.Lock()
	defer c.recentDirs.mu.Unlock()

	reads := c.recentDirs.series[broker]
	if reads == nil || time.Since(reads.last) > logDirsMaxAge {
		reads = &logDirReads{}
		reads.list.Doing, reads.list.Start = waitingFor(transport.ToBroker(broker), opDescribeLogDirs), c.transport.Start
		reads.list.Fetch = func(ctx context.Context) ([]countedDir, error) { return c.countReplicas(ctx, broker) }
		c.recentDirs.series[broker] = reads
	}

	reads.count++
	reads.last = time.Now()
	if reads.count <= logDirsThreshold {
		return nil
	}
	return &reads.list
}
