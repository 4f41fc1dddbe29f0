// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
)

const (
	// latestTiered asks for the highest offset that a replica knows to be in tiered storage (KIP-1005).
	latestTiered        = -5
	latestTieredVersion = 9
)

// TieredOffset is the highest offset that a replica knows to be in tiered storage, or -1. It is unknown if Err is set.
type TieredOffset struct {
	Offset int64
	Err    error
	// IsBefore39 says that the reason for Err is a broker before Kafka 3.9, which lacks that lookup.
	IsBefore39 bool
}

// TieredOffsets asks replicas, which may be followers, with one request for each broker (ListOffsets 2).
func (c *Leaders) TieredOffsets(ctx context.Context, replicas map[Replica]bool) map[Replica]TieredOffset {
	byBroker := map[int32][]lookup{}
	for r := range replicas {
		byBroker[r.Broker] = append(byBroker[r.Broker], lookup{r.Topic, r.Partition, latestTiered})
	}
	calls := c.askEachSpecial(ctx, byBroker, latestTieredVersion)

	offsets := make(map[Replica]TieredOffset, len(replicas))
	for r := range replicas {
		block, err := blockOf(calls[r.Broker], r.Topic, r.Partition)
		if block.LeaderEpoch < 0 {
			block.Offset = -1 // those records have expired, and a follower that restarts never learns of them
		}
		offsets[r] = TieredOffset{Offset: block.Offset, Err: err, IsBefore39: errors.Is(calls[r.Broker].err, ErrUnsupported)}
	}
	return offsets
}
