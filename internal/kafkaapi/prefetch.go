// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

const (
	// With fewer reads than configsThreshold, nothing is prefetched, so ten resources on a cluster of
	// thousands of topics do not list them all.
	configsThreshold = 20

	// Metadata of 5000 topics takes a broker 20 ms, so it is prefetched earlier and in larger chunks.
	topicStateThreshold = 11
	topicStateChunk     = 500

	// maxPrefetched is how many unused responses are kept. Those with configs take less than 30 MB.
	maxPrefetched = 5000
)

// PrefetchedConfigs is DescribeConfigs for a refresh of many entities. In a large refresh, the response may
// have been prefetched. It is never from before the plan or apply, or from before a write of it.
func (c *Client) PrefetchedConfigs(ctx context.Context, e Entity, opts DescribeConfigsOptions) EntityConfigs {
	if e.Type == EntityTopic && opts.At == nil {
		if found, ok := c.configsPrefetch(opts).Take(ctx, e.Name); ok {
			return found
		}
	}
	return c.DescribeConfigs(ctx, []Entity{e}, opts)[0]
}

// configsPrefetch returns the prefetch for reads with these options.
func (c *Client) configsPrefetch(opts DescribeConfigsOptions) *batching.Prefetch[EntityConfigs] {
	c.prefetchMu.Lock()
	defer c.prefetchMu.Unlock()
	key := fmt.Sprint(opts.Synonyms, opts.Documentation, opts.Again, opts.Keys)
	p := c.prefetchedConfigs[key]
	if p == nil {
		opts.Keys = slices.Clone(opts.Keys) // The caller may change the slice.
		p = c.newConfigsPrefetch(opts)
		c.prefetchedConfigs[key] = p
	}
	return p
}

func (c *Client) newConfigsPrefetch(opts DescribeConfigsOptions) *batching.Prefetch[EntityConfigs] {
	return c.newTopicPrefetch(configsThreshold, maxDescribed(opts.Keys), func(ctx context.Context, names []string) map[string]EntityConfigs {
		requests := convert(names, func(name string) configsRequest { return newConfigsRequest(Topic(name), opts) })
		responses := make(map[string]EntityConfigs, len(names))
		for _, found := range c.describeConfigs(ctx, requests) {
			if found.Err == nil {
				responses[found.Entity.Name] = found
			}
		}
		return responses
	})
}

// ExpectTopics prepares for reading all of these topics: the first read then fetches all of them, and no
// other topics.
func (c *Client) ExpectTopics(names []string) {
	c.prefetchMu.Lock()
	defer c.prefetchMu.Unlock()
	c.expected = func(context.Context) ([]string, error) { return names, nil }
	c.prefetchedStates, c.prefetchedConfigs = c.newTopicStatePrefetch(), map[string]*batching.Prefetch[EntityConfigs]{}
}

// newTopicPrefetch returns a prefetch of the expected topics, or of all if none are expected.
func (c *Client) newTopicPrefetch[Response any](threshold, chunk int, fetch func(context.Context, []string) map[string]Response) *batching.Prefetch[Response] {
	names := func(ctx context.Context) ([]string, error) { return c.topicNames.Get(ctx, batching.AnyAge) }
	if c.expected != nil {
		threshold, names = 0, c.expected
	}
	p := batching.NewPrefetch[Response](threshold, chunk, maxPrefetched)
	p.Start, p.Names, p.Fetch = c.transport.Start, names, fetch
	return p
}

// userTopics returns the names of all topics but those of Kafka itself.
func (c *Client) userTopics(ctx context.Context) ([]string, error) {
	all, err := c.AllTopics(ctx)
	var names []string
	for _, t := range all {
		if !t.Internal {
			names = append(names, t.Name)
		}
	}
	return names, err
}

// forgetPrefetched drops the prefetched responses for an entity that is about to be written.
func (c *Client) forgetPrefetched(e Entity) {
	c.prefetchMu.Lock()
	defer c.prefetchMu.Unlock()
	for _, p := range c.prefetchedConfigs {
		p.Forget(e.Name)
	}
	c.prefetchedStates.Forget(e.Name)
}
