// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

// LogRange has the offset of the first record of a partition, and the offset after the last one that consumers can read.
type LogRange struct{ Start, End int64 }

// logRangesTimeout limits the wait for a leader that hangs.
const logRangesTimeout = 2 * time.Second

// LogRanges returns the offsets of all partitions of the topics, by the replica of their leader (ListOffsets 2). It
// leaves out those that it cannot read, and does not ask again if a leader has changed.
func (c *Client) LogRanges(ctx context.Context, topics []TopicDescription) map[Replica]LogRange {
	ctx, cancel := context.WithTimeout(ctx, logRangesTimeout)
	defer cancel()

	leaders := c.NewLeaders(0)
	var starts map[int32]*leaderCall
	var asking sync.WaitGroup
	asking.Go(func() { starts = leaders.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetOldest)) })
	ends := leaders.askLeaders(ctx, topics, sameTime(topics, sarama.OffsetNewest))
	asking.Wait()

	ranges := map[Replica]LogRange{}
	for _, topic := range topics {
		for _, p := range topic.Partitions {
			if p.Leader < 0 {
				continue
			}
			start, startErr := blockOf(starts[p.Leader], topic.Name, p.Partition)
			if end, err := blockOf(ends[p.Leader], topic.Name, p.Partition); err == nil && startErr == nil {
				ranges[Replica{Topic: topic.Name, Partition: p.Partition, Broker: p.Leader}] = LogRange{Start: start.Offset, End: end.Offset}
			}
		}
	}
	return ranges
}
