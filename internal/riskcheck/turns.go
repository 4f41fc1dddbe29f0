// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"context"
	"fmt"
	"math"

	"golang.org/x/sync/semaphore"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/lazy"
)

// turns lets one broker, or one resource of each topic, judge and record a write.
type turns struct {
	all      lazy.Cell[*semaphore.Weighted]
	ofTopics lazy.Map[string, *semaphore.Weighted]
}

const allTurns = math.MaxInt32

// take waits for the turn of a topic, a broker or the cluster default.
func (t *turns) take(ctx context.Context, entity kafkaapi.Entity) (end func(), err error) {
	if entity.Type == kafkaapi.EntityBroker {
		return acquire(ctx, &t.all, allTurns)
	}

	endOfTopic, err := acquire(ctx, t.ofTopics.Of(entity.Name), allTurns)
	if err != nil {
		return nil, err
	}
	endOfAll, err := acquire(ctx, &t.all, 1)
	if err != nil {
		endOfTopic()
		return nil, err
	}
	return func() { endOfAll(); endOfTopic() }, nil
}

func acquire(ctx context.Context, cell *lazy.Cell[*semaphore.Weighted], needed int64) (release func(), err error) {
	free := cell.Value(func() *semaphore.Weighted { return semaphore.NewWeighted(allTurns) })
	if err := free.Acquire(ctx, needed); err != nil {
		return nil, fmt.Errorf("waiting for the risk checks of another resource: %w", err)
	}
	return func() { free.Release(needed) }, nil
}
