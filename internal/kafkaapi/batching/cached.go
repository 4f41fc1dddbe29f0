// SPDX-License-Identifier: MPL-2.0

package batching

import (
	"context"
	"fmt"
	"math"
	"sync"
	"time"
)

// AnyAge is a maximum age for values that do not change.
const AnyAge = time.Duration(math.MaxInt64)

// Cached is one value that all callers need. It is fetched when a caller needs it newer than it is.
// Concurrent callers share one fetch. Errors are not kept.
type Cached[Value any] struct {
	// Doing describes a fetch for the error of a caller whose context ends: "listing the topics".
	Doing string
	// Start runs a fetch in the background.
	Start func(fetch func())
	Fetch func(ctx context.Context) (Value, error)

	mu        sync.Mutex
	value     Value
	fetchedAt time.Time
	// current is the fetch in progress, nil if there is none.
	current *fetch[Value]
}

type fetch[Value any] struct {
	value Value
	err   error
	done  chan struct{}
}

// Get returns the value if it is newer than maxAge, and fetches it otherwise.
func (c *Cached[Value]) Get(ctx context.Context, maxAge time.Duration) (Value, error) {
	c.mu.Lock()
	if !c.fetchedAt.IsZero() && time.Since(c.fetchedAt) < maxAge {
		defer c.mu.Unlock()
		return c.value, nil
	}
	f := c.current
	if f == nil {
		f = &fetch[Value]{done: make(chan struct{})}
		c.current = f
		// The fetch serves other callers too, so it outlives the context of this one.
		c.Start(func() { c.run(context.WithoutCancel(ctx), f) })
	}
	c.mu.Unlock()
	select {
	case <-f.done:
		return f.value, f.err
	case <-ctx.Done():
		var none Value
		return none, fmt.Errorf("%s: %w", c.Doing, context.Cause(ctx))
	}
}

// Forget makes the next Get fetch the value again. A fetch in progress only serves its callers.
func (c *Cached[Value]) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fetchedAt, c.current = time.Time{}, nil
}

func (c *Cached[Value]) run(ctx context.Context, f *fetch[Value]) {
	f.value, f.err = c.Fetch(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == f {
		c.current = nil
		if f.err == nil {
			c.value, c.fetchedAt = f.value, time.Now()
		}
	}
	close(f.done)
}

// Last returns the value that was fetched last, however old it is, and whether there is one.
func (c *Cached[Value]) Last() (Value, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.value, !c.fetchedAt.IsZero()
}
