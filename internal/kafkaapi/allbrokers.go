// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"iter"
	"maps"
	"sync"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// EachBroker calls do for all brokers at the same time, and waits for all calls. i is the place of id in ids.
func EachBroker(ids []int32, do func(i int, id int32)) {
	var all sync.WaitGroup
	for i, id := range ids {
		all.Go(func() { do(i, id) })
	}
	all.Wait()
}

// askBrokers calls ask for each live broker, for limit of them at a time, and yields the results as they arrive. To leave
// the loop cancels the other calls.
func askBrokers[Result any](ctx context.Context, cluster Cluster, limit int, ask func(context.Context, int32) Result) iter.Seq[Result] {
	return func(yield func(Result) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		results, started := make(chan Result, limit), 0
		for done := range cluster.Brokers {
			for ; started < min(done+limit, len(cluster.Brokers)); started++ {
				broker := cluster.Brokers[started].ID
				go func() { results <- ask(ctx, broker) }()
			}
			if !yield(<-results) {
				return
			}
		}
	}
}

// maxLists is how many brokers send a complete list at a time. Each can take tens of megabytes of memory.
const maxLists = 4

// atAllBrokers returns all objects that at least one live broker lists, because brokers learn of a new one
// one after the other. It skips brokers that do not answer, unless none does.
func (c *Client) atAllBrokers[Key comparable, Value any](
	ctx context.Context, list func(context.Context, transport.Target) (map[Key]Value, error),
) (map[Key]Value, error) {
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}

	type response struct {
		objects map[Key]Value
		err     error
	}
	listAt := func(ctx context.Context, broker int32) response {
		objects, err := list(ctx, transport.ToBroker(broker))
		return response{objects, err}
	}

	all, answers := map[Key]Value{}, 0
	for r := range askBrokers(ctx, cluster, maxLists, listAt) {
		switch err = r.err; {
		case err == nil:
			answers++
		case !errors.Is(err, ErrBrokerUnavailable):
			return nil, err
		}
		maps.Copy(all, r.objects)
	}
	if answers == 0 {
		return nil, err
	}
	return all, nil
}
