// SPDX-License-Identifier: MPL-2.0

package assignment

import (
	"context"
	"fmt"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/riskcheck"
)

// deletion has the replicas that a change deletes.
type deletion struct {
	replicas int
	bytes    int64
	// unknown is how many of the replicas have an unknown size.
	unknown int
}

// deletion returns the replicas that partitions have and lose, with the bytes that their brokers report.
func (c comparison) deletion() deletion {
	var d deletion
	for p, replicas := range c.held {
		for _, id := range placement.Added(c.wanted.Replicas(p), replicas) {
			size, known := c.copied[kafkaapi.Replica{Topic: c.Name, Partition: int32(p), Broker: id}]
			d.replicas++
			d.bytes += size
			if !known {
				d.unknown++
			}
		}
	}
	return d
}

// hasData reports whether the replicas may have records.
func (d deletion) hasData() bool { return d.bytes > 0 || d.unknown > 0 }

func (d deletion) String() string {
	text := "Apply deletes " + display.Count(d.replicas, "replica")
	switch d.unknown {
	case 0:
		return fmt.Sprintf("%s, %s.", text, display.Bytes(d.bytes))
	case d.replicas:
		return text + " of unknown size."
	}
	return fmt.Sprintf("%s, %s and the data of %d of unknown size.", text, display.Bytes(d.bytes), d.unknown)
}

// reportLastReplica reports the risk if partitions go down to one replica.
func (p *operation) reportLastReplica(ctx context.Context, held placement.Assignment, wanted func(partition int) int) {
	if change, applies := p.lastReplica(held, wanted); applies {
		p.diags.Append(p.run.CheckRisks(ctx, change)...)
	}
}

// lastReplica returns the partitions that go down to one replica, and whether there are any.
func (p *operation) lastReplica(held placement.Assignment, wanted func(partition int) int) (_ riskcheck.Change, applies bool) {
	var partitions []int
	for partition, replicas := range held {
		if len(replicas) > 1 && wanted(partition) == 1 {
			partitions = append(partitions, partition)
		}
	}
	return riskcheck.LastReplica{Topic: p.Topic, Partitions: display.SomeIDs(partitions)}, len(partitions) > 0
}

// reportUnknownLastReplica is reportLastReplica while another value that decides on replicas is unknown.
func (p *operation) reportUnknownLastReplica(ctx context.Context) {
	if p.Creates || p.Topic == "" || !p.run.ChecksRisks() {
		return
	}

	if len(p.Config.Assignment.Elements()) == 0 && p.Config.ReplicaCount(0) != 1 {
		return
	}

	var held placement.Assignment
	for _, partition := range p.describeTopic(ctx).Partitions {
		held = append(held, partition.Replicas)
	}
	p.reportLastReplica(ctx, held, p.Config.ReplicaCount)
}
