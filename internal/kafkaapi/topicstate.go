// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
)

// TopicState is a topic with its reassignments and throttles.
type TopicState struct {
	TopicDescription
	// Moving has the partitions that are being reassigned.
	Moving map[int32]Reassignment
	// AllMoving has the reassignments of all topics. States share it, so it must not be changed.
	AllMoving map[string]map[int32]Reassignment
	// MovesErr is why the reassignments are unknown: ErrNotAuthorized without DESCRIBE on Cluster,
	// ErrUnsupported before Kafka 2.4.
	MovesErr error
	// Awaited says when the cluster completes a reassignment.
	Awaited Awaited
	// Settled is set if earlier reads of this client show that no reassignment of the topic has just ended.
	Settled bool
	// Throttled has the configs of the topic that name its throttled replicas.
	Throttled map[string]string
	// ThrottledErr is why they are unknown: ErrNotAuthorized without DESCRIBE_CONFIGS on the topic.
	ThrottledErr error
}

// PrefetchedTopicState describes a topic for a refresh. In a large refresh, the response may have been
// prefetched. It is never from before the plan or apply, or from before a write of it.
func (c *Client) PrefetchedTopicState(ctx context.Context, topic string) TopicState {
	c.prefetchMu.Lock()
	prefetched := c.prefetchedStates
	c.prefetchMu.Unlock()
	if state, ok := prefetched.Take(ctx, topic); ok {
		return state
	}
	// Each of the requests is shared anyway. Ten topics that also go from one to the next together take 6 to 12
	// requests instead of 11 to 27.
	state, err := c.states.Do(ctx, topic)
	if err != nil {
		return TopicState{Name: topic, Err: err}
	}
	return state
}

func (c *Client) newTopicStatePrefetch() *batching.Prefetch[TopicState] {
	return c.newTopicPrefetch(topicStateThreshold, topicStateChunk, func(ctx context.Context, names []string) map[string]TopicState {
		responses := make(map[string]TopicState, len(names))
		for _, state := range c.readTopicStates(ctx, names) {
			if state.Err == nil && state.MovesErr == nil && (state.ThrottledErr == nil || errors.Is(state.ThrottledErr, ErrNotAuthorized)) {
				responses[state.Name] = state
			}
		}
		return responses
	})
}

// DescribeTopicStates describes topics with their reassignments and without their throttles. It takes two
// requests for all of them, which are sent together. If a reassignment begins or ends at this moment, only one of the
// responses may show it.
func (c *Client) DescribeTopicStates(ctx context.Context, names []string) []TopicState {
	if len(names) == 0 {
		return nil
	}

	start := time.Now()
	var moving map[string]map[int32]Reassignment
	var err error
	var listing sync.WaitGroup
	listing.Go(func() { moving, err = c.AllReassignments(ctx) })
	topics := c.DescribeTopics(ctx, names)
	listing.Wait()

	awaited := c.Awaited()
	return convert(topics, func(d TopicDescription) TopicState {
		settled := err == nil && c.moves.isSettled(d.Name, start)
		return TopicState{TopicDescription: d, Moving: moving[d.Name], AllMoving: moving, MovesErr: err, Awaited: awaited, Settled: settled}
	})
}

// readTopicStates reads the throttles last. If a reassignment ends in between, its throttles are gone by
// then, and do not look as if they had been forgotten.
func (c *Client) readTopicStates(ctx context.Context, names []string) []TopicState {
	all := c.DescribeTopicStates(ctx, names)
	var topics []Entity
	var places []int // several callers may ask for one topic
	for i, l := range all {
		if l.Err == nil {
			topics, places = append(topics, Topic(l.Name)), append(places, i)
		}
	}
	for i, found := range c.DescribeConfigs(ctx, topics, DescribeConfigsOptions{Keys: ThrottledReplicasKeys()}) {
		l := &all[places[i]]
		l.Throttled, l.ThrottledErr = map[string]string{}, found.Err
		for _, config := range found.Configs {
			if found.Entity.Own(config) && slices.Contains(ThrottledReplicasKeys(), config.Name) {
				l.Throttled[config.Name] = config.Value
			}
		}
	}
	return all
}

// ThrottledReplicasKeys returns the configs of a topic that name its throttled replicas: those whose
// leaders send slower, and those that fetch slower (KIP-73). The tool that moves replicas sets and removes
// them. To remove them earlier would end the throttle.
func ThrottledReplicasKeys() []string {
	return []string{"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"}
}

func (c *Client) newTopicStateBatcher() *batching.Batcher[string, TopicState] {
	b := c.newBatcher(opMetadata, c.readTopicStates)
	b.Fit = atMost[string](topicStateChunk)
	// A call that arrives while a request is in progress gets the response to the next one, which was sent
	// after the call.
	b.Workers = 1
	return b
}
