// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

// renewal is how long a follower lacks its tiered offset after its creation, or after the start of its broker.
const renewal = 30 * time.Second

var tieredConfigs = map[string]string{"remote.storage.enable": "true", "retention.bytes": "1000000000000"}

func (c *cluster) OverestimatesTieredLogs() bool { return c.isTiered }

func (c *cluster) LimitedReplicas(_ context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	limited := map[kafkaapi.Replica]bool{}
	for _, r := range replicas {
		limited[r] = c.isTiered
	}
	return limited
}

func (c *cluster) TieredOffsets(_ context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	defer c.look()()

	offsets := map[kafkaapi.Replica]kafkaapi.TieredOffset{}
	for r := range replicas {
		switch p := c.topics[r.Topic][r.Partition]; {
		case !c.isOnline(p, r.Broker):
			offsets[r] = kafkaapi.TieredOffset{Err: kafkaapi.ErrBrokerUnavailable}
		case c.isBehind(p, r.Broker):
			c.counts["followers that are behind"]++
			offsets[r] = kafkaapi.TieredOffset{Offset: -1}
		default:
			offsets[r] = kafkaapi.TieredOffset{Offset: 100}
		}
	}
	return offsets
}

func (c *cluster) isBehind(p *partition, id int32) bool {
	return id != p.leader && p.logs[id] != nil && (time.Since(p.logs[id].created) < renewal || time.Since(c.brokers[id].returned) < renewal)
}

// checkFollower fails if a follower that is behind gets a partition. After a fault, no replica may have shown the offset.
func (c *cluster) checkFollower(p *partition, id int32) {
	if c.isTiered && !c.hasFaults && p.leader >= 0 && c.isBehind(p, id) {
		c.violate("no follower leads while it is behind", fmt.Sprintf("broker %d gets %s", id, p))
	}
}

// checkFirstReplica judges the head of a submitted list. A new replica may be there only if no present one can.
func (c *cluster) checkFirstReplica(p *partition, to []int32) {
	if !c.isTiered {
		return
	}

	copies := placement.Added(p.replicas, to)
	if len(copies) > 0 && !c.apply.stays(to[0]) {
		c.counts["copies behind a leaving replica"]++
	}
	if to[0] == p.replicas[0] && slices.Contains(to, p.leader) {
		return
	}
	c.checkFollower(p, to[0])

	// A leaving replica can take the place of a second copy.
	canBeFirst := func(id int32) bool {
		return c.isHealthy(p, id) && !slices.Contains(c.apply.demoted, id) && (slices.Contains(to, id) || len(copies) > 1)
	}
	if c.apply.isSteady && slices.Contains(copies, to[0]) && slices.ContainsFunc(p.replicas, canBeFirst) {
		c.violate("a new replica follows first", fmt.Sprintf("%s goes to %v", p, to))
	}
}
