// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"maps"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Moves has the brokers that get a new replica of a partition or become its first replica, by topic.
type Moves struct {
	ByTopic map[string][]risk.Move

	// written has the earlier writes of the apply. It is nil in a plan.
	written *Written
	earlier earlierChanges
	read    lazy.Cell[movedTopics]
}

func (m *Moves) record(f *Facts) {
	if m.written == nil {
		m.earlier = f.planMoves(m.ByTopic)
	} else {
		m.earlier = earlierChanges{written: *m.written}
	}
}

// withMoves is a change that moves partitions, or that adds up with the moves of other resources.
type withMoves interface {
	Change
	// moved reads the configs once for all checks.
	moved(ctx context.Context, f *Facts) movedTopics
}

func (m *Moves) moved(ctx context.Context, f *Facts) movedTopics {
	return m.read.Value(func() movedTopics {
		return f.MovedTopics(ctx, m.ByTopic, risk.Edit{Level: risk.MoveLevel}, risk.Edit{}, m.earlier)
	})
}

func (c *TopicConfigs) moved(ctx context.Context, f *Facts) movedTopics {
	return c.moves.Value(func() movedTopics { return c.withEarlierMoves(ctx, f, c.earlier) })
}

func (c *BrokerConfigs) moved(ctx context.Context, f *Facts) movedTopics {
	return c.moves.Value(func() movedTopics { return c.withEarlierMoves(ctx, f, c.earlier) })
}

func (c Configs) withEarlierMoves(ctx context.Context, f *Facts, earlier earlierChanges) movedTopics {
	if len(earlier.moves) == 0 || !c.edit().ConcernsMoves() {
		return movedTopics{}
	}

	found := f.MovedTopics(ctx, earlier.moves, c.edit(), c.assumed(), earlier)
	found.unread = nil // the resource of the moves has that note
	return found
}

// arrivals returns the moves of a topic that an apply has begun, and that the checks of this file judge with a write.
func arrivals(ctx context.Context, f *Facts, c withMoves, topic string) risk.Arrivals {
	return slices.DeleteFunc(slices.Clone(c.moved(ctx, f).topics[topic].Moves), func(m risk.Move) bool { return !m.HasBegun })
}

func movedLoss(ctx context.Context, f *Facts, c withMoves) []risk.Finding {
	moved := c.moved(ctx, f)
	findings := risk.MoveFindings(judgeEach(moved.topics, func(_ string, topic risk.Moved) []risk.Finding {
		findings := judgeLoss(ctx, f, topic.Loss())
		if slices.ContainsFunc(findings, func(found risk.Finding) bool { return !found.IsNote() }) {
			return findings
		}
		return append(findings, lossOfFollowers(ctx, f, topic)...)
	}))

	if topics := slices.Sorted(maps.Keys(moved.unread)); len(topics) > 0 {
		findings = append(findings, risk.MovesNotRead(topics, notRead(moved.unread[topics[0]])))
	}
	return findings
}

func movedLimits(ctx context.Context, f *Facts, c withMoves) []risk.Finding {
	return risk.MoveOutages(judgeEach(c.moved(ctx, f).topics, func(_ string, topic risk.Moved) []risk.Finding {
		return append(topic.Outage(f.kafka.CapsMinInSync()), judgeLimits(ctx, f, topic.RecordLimits())...)
	}))
}
