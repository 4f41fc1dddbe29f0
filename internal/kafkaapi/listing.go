// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// listing has all objects of one kind that the cluster stores, such as its quotas. All callers of a
// refresh share one request.
type listing[Key comparable, Value any] struct {
	// one has the objects that one broker lists, all those that at least one live broker lists.
	one, all batching.Cached[map[Key]Value]
}

// listingMaxAge is how old a listing may be in a refresh. A write ends it earlier.
const listingMaxAge = time.Minute

func (c *Client) newListing[Key comparable, Value any](
	doing string, list func(context.Context, transport.Target) (map[Key]Value, error),
) *listing[Key, Value] {
	l := &listing[Key, Value]{}
	l.one.Doing, l.one.Start = doing, c.transport.Start
	l.one.Fetch = func(ctx context.Context) (map[Key]Value, error) { return list(ctx, transport.Target{}) }
	l.all.Doing, l.all.Start = doing, c.transport.Start
	l.all.Fetch = func(ctx context.Context) (map[Key]Value, error) { return c.atAllBrokers(ctx, list) }
	return l
}

// get returns an object and whether it exists. Brokers learn of a new object one after the other, so
// it is missing only if no live broker lists it.
func (l *listing[Key, Value]) get(ctx context.Context, key Key) (value Value, exists bool, err error) {
	for _, list := range []*batching.Cached[map[Key]Value]{&l.one, &l.all} {
		objects, err := list.Get(ctx, listingMaxAge)
		if value, exists = objects[key]; exists || err != nil {
			return value, exists, err
		}
	}
	return value, false, nil
}

// forget makes the next get list the objects again.
func (l *listing[Key, Value]) forget() {
	l.one.Forget()
	l.all.Forget()
}
