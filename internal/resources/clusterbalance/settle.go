// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
)

const (
	// maxLag is how long brokers may show the replicas of a reassignment that Kafka does not list any more.
	maxLag = 3 * time.Second
	// settlePause lies between two descriptions that must agree.
	settlePause = 100 * time.Millisecond
)

// readSettled is readCluster for an apply. A broker that lags shows the former and the new replicas of a finished
// reassignment like those of a partition at rest, and a move would keep that many. So it reads until no list is in
// doubt. If new doubts keep coming, it returns a cluster in which those partitions do not change.
func (a *applying) readSettled(ctx context.Context) (c *cluster, err error) {
	var deadline time.Time
	err = poll.Until(ctx, settlePause, maxLag/6, func() (isSettled bool, err error) {
		if c, err = readCluster(ctx, a.kafka, a.goal, a.earlier); err != nil {
			return false, err
		}

		now := time.Now()
		if deadline.IsZero() {
			// A doubt can show only after one lag, and then lasts for another. The third leaves time for the readings.
			deadline = now.Add(3 * maxLag)
		}

		var later []kafkaapi.TopicDescription
		err = poll.UntilAfterPause(ctx, settlePause, settlePause, func() (_ bool, err error) {
			later, err = a.kafka.AllTopics(ctx)
			return true, err
		})

		a.doubts = a.doubts.after(c, now)
		return c.markUnsettled(later, a.doubts, now) == 0 || now.After(deadline), err
	})
	return c, err
}

// doubts has the replica lists that may be outdated.
type doubts map[overview.PartitionID]doubt

type doubt struct {
	replicas []int32
	// since is when a reading first showed them without a reassignment.
	since time.Time
}

// after returns the doubts of a further reading.
func (d doubts) after(c *cluster, now time.Time) doubts {
	next := doubts{}
	for _, t := range c.topics {
		for _, p := range c.doubtful(t) {
			if earlier := d[p.id()]; slices.Equal(earlier.replicas, p.Replicas) {
				next[p.id()] = earlier
			} else {
				next[p.id()] = doubt{replicas: p.Replicas, since: now}
			}
		}
	}
	return next
}

// doubtful returns the partitions without a reassignment that have a sign of one: a replica that is not healthy, logs on
// other brokers than those of the list, or another number of replicas than a partition of the same topic.
func (c *cluster) doubtful(t *topic) []*partition {
	if t.isHidden {
		return nil
	}

	logs := map[int32][]int32{}
	for id, b := range c.brokers {
		for _, dir := range b.dirs {
			for number := range dir.Sizes[t.Name] {
				logs[number] = append(logs[number], id)
			}
		}
	}
	isUneven := slices.ContainsFunc(t.partitions, func(p *partition) bool { return len(p.target) != len(t.partitions[0].target) })

	return slices.DeleteFunc(slices.Clone(t.partitions), func(p *partition) bool {
		matchesLogs := placement.SameSet(logs[p.Partition], p.Replicas)
		return p.isMoving || len(p.unhealthy) == 0 && matchesLogs && !isUneven
	})
}

// markUnsettled marks and counts the partitions that have other replicas in a later description, or whose doubt is
// younger than maxLag. That description was requested after now.
func (c *cluster) markUnsettled(later []kafkaapi.TopicDescription, d doubts, now time.Time) (unsettled int) {
	byName := make(map[string][]kafkaapi.PartitionDescription, len(later))
	for _, described := range later {
		byName[described.Name] = described.Partitions
	}

	for p := range c.partitions {
		described := byName[p.topic.Name]
		hasChanged := int(p.Partition) < len(described) && !p.isMoving && !slices.Equal(described[p.Partition].Replicas, p.Replicas)
		found, isDoubtful := d[p.id()]

		if p.isUnsettled = hasChanged || isDoubtful && now.Sub(found.since) < maxLag; p.isUnsettled {
			unsettled++
		}
	}
	return unsettled
}
