// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Errors of writes that a cluster neither makes nor rejects. Some managed services do so with objects that only
// their own API manages.
var (
	ErrNeverShown   = errors.New("the cluster accepted the change, but no broker shows it")
	ErrWriteIgnored = errors.New("the cluster ignores the change: its response has no result")
)

// A batch may have to wait for the one before it. Both end within a minute.
const (
	lastWriteTimeout   = 20 * time.Second
	otherWritesTimeout = 5 * time.Second
)

// confirmation checks that brokers show the accepted writes of a batch.
type confirmation[T any] struct {
	client *Client
	// read asks a broker for the objects of some writes. It returns a function that reports whether one shows.
	read func(ctx context.Context, broker transport.Target, writes []T) (isShown func(T) bool, err error)
	// repeats, if set, reports whether brokers showed a write before it was made.
	repeats func(T) bool

	mu     sync.Mutex
	writes []T
	// shown has the writes that a broker was asked for by their index, and whether any broker showed them.
	shown map[int]bool
}

// run waits for the writes that have no error, and sets ErrNeverShown for those that no broker shows. Brokers apply
// changes in the order of the request, so all are asked for the last write, and one for the others. If no broker
// responds, or if the last read is denied, the response to the write stands.
func (c *confirmation[T]) run(ctx context.Context, writes []T, errs []error) {
	c.writes, c.shown = writes, map[int]bool{}

	accepted := c.pending(errs)
	for _, i := range slices.Backward(accepted) {
		if c.repeats == nil || !c.repeats(writes[i]) {
			c.awaitLast(ctx, i, accepted)
			break
		}
	}

	if pending := c.pending(errs); len(pending) > 0 {
		c.awaitOthers(ctx, pending)
	}

	for i, shown := range c.shown {
		if !shown {
			errs[i] = ErrNeverShown
		}
	}
}

// pending returns the indexes of the accepted writes that no broker has shown.
func (c *confirmation[T]) pending(errs []error) (indexes []int) {
	for i, err := range errs {
		if err == nil && !c.shown[i] {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// awaitLast waits until all live brokers show the last write. One of them is asked for all accepted writes, which
// saves a round trip.
func (c *confirmation[T]) awaitLast(ctx context.Context, last int, accepted []int) {
	ctx, cancel := context.WithTimeout(ctx, lastWriteTimeout)
	defer cancel()

	var first atomic.Pointer[transport.Target]
	c.client.awaitShown(ctx, func(ctx context.Context, broker transport.Target) (bool, error) {
		indexes := []int{last}
		if first.CompareAndSwap(nil, &broker); *first.Load() == broker {
			indexes = accepted
		}
		missing, err := c.check(ctx, broker, indexes)
		return !slices.Contains(missing, last), err
	})
}

// awaitOthers waits until all live brokers show the writes.
func (c *confirmation[T]) awaitOthers(ctx context.Context, indexes []int) {
	ctx, cancel := context.WithTimeout(ctx, otherWritesTimeout)
	defer cancel()

	c.client.awaitShown(ctx, func(ctx context.Context, broker transport.Target) (bool, error) {
		missing, err := c.check(ctx, broker, indexes)
		return len(missing) == 0, err
	})
}

// check records which of the writes a broker shows, and returns the others.
func (c *confirmation[T]) check(ctx context.Context, broker transport.Target, indexes []int) (missing []int, err error) {
	isShown, err := c.read(ctx, broker, convert(indexes, func(i int) T { return c.writes[i] }))

	c.mu.Lock()
	defer c.mu.Unlock()

	// A write can take the principal's own access before a read shows it, so the earlier reads may have been too early.
	if errors.Is(err, ErrNotAuthorized) {
		maps.DeleteFunc(c.shown, func(_ int, shown bool) bool { return !shown })
	}
	if err != nil {
		return indexes, err
	}

	for _, i := range indexes {
		shown := isShown(c.writes[i])
		if c.shown[i] = c.shown[i] || shown; !shown {
			missing = append(missing, i)
		}
	}
	return missing, nil
}

// common returns a field if it is the same in all writes, and otherwise nil, which matches all in a filter.
func common[T any, Field comparable](writes []T, field func(T) Field) *Field {
	if distinct := slices.Compact(convert(writes, field)); len(distinct) == 1 {
		return &distinct[0]
	}
	return nil
}
