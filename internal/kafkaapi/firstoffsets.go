// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
)

// FirstOffsets returns the first offsets of replicas, which may be followers, with one request for each broker
// (ListOffsets 2). It leaves out the replicas that it cannot read, and returns the error of the first one.
func (c *Client) FirstOffsets(ctx context.Context, replicas []Replica) (map[Replica]int64, error) {
	return c.NewLeaders(0).readFirstOffsets(ctx, replicas)
}

// FirstOffsetsAt is FirstOffsets for partitions of one topic on one broker.
func (c *Leaders) FirstOffsetsAt(ctx context.Context, broker int32, topic string, partitions []int32) (map[int32]int64, error) {
	found, err := c.readFirstOffsets(ctx, convert(partitions, func(p int32) Replica { return Replica{Topic: topic, Partition: p, Broker: broker} }))

	first := make(map[int32]int64, len(found))
	for replica, offset := range found {
		first[replica.Partition] = offset
	}
	return first, err
}

func (c *Leaders) readFirstOffsets(ctx context.Context, replicas []Replica) (map[Replica]int64, error) {
	byBroker := map[int32][]lookup{}
	for _, r := range replicas {
		byBroker[r.Broker] = append(byBroker[r.Broker], lookup{r.Topic, r.Partition, replicaStart})
	}
	calls := askEach(ctx, byBroker, c.listOffsets)

	var failed error
	first := make(map[Replica]int64, len(replicas))
	for _, r := range replicas {
		block, err := blockOf(calls[r.Broker], r.Topic, r.Partition)
		if err != nil {
			failed = cmp.Or(failed, err)
			continue
		}
		first[r] = block.Offset
	}
	return first, failed
}
