// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// maxRemoteLookups is how many lookups by timestamp on tiered topics a client has in progress at one broker. Each is a
// task for the broker's remote reader, even if the record is local (KIP-1075). By default that has 10 threads and a
// queue of 100, which the fetches of consumers need too.
const maxRemoteLookups = 30

// remoteReads has what a client needs to keep to maxRemoteLookups. The zero value is ready to use.
type remoteReads struct {
	mu sync.Mutex
	// tiered has the results of mayBeTiered. An outdated one costs only time, because rejected lookups are repeated.
	tiered map[string]bool
	// turns has a channel for each broker, which is full while a request to it is in progress.
	turns map[int32]chan struct{}
}

func (r *remoteReads) turnOf(broker int32) chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.turns == nil {
		r.turns = map[int32]chan struct{}{}
	}
	if r.turns[broker] == nil {
		r.turns[broker] = make(chan struct{}, 1)
	}
	return r.turns[broker]
}

func (r *remoteReads) known(topics []string) (tiered map[string]bool, missing []Entity) {
	r.mu.Lock()
	defer r.mu.Unlock()

	tiered = make(map[string]bool, len(topics))
	for _, name := range topics {
		if is, isKnown := r.tiered[name]; isKnown {
			tiered[name] = is
		} else {
			missing = append(missing, Topic(name))
		}
	}
	return tiered, missing
}

func (r *remoteReads) remember(topic string, isTiered bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.tiered == nil {
		r.tiered = map[string]bool{}
	}
	r.tiered[topic] = isTiered
}

// mayBeTiered reports for each topic whether it uses tiered storage, or its configs cannot be read.
func (c *Client) mayBeTiered(ctx context.Context, topics []string) map[string]bool {
	const key = "remote.storage.enable"

	tiered, missing := c.remoteReads.known(topics)
	if len(missing) == 0 {
		return tiered
	}
	for i, found := range c.DescribeConfigs(ctx, missing, DescribeConfigsOptions{Keys: []string{key}}) {
		name := missing[i].Name
		config, _ := FindConfig(found.Configs, key)
		tiered[name] = found.Err != nil || configset.IsTrue(config.Value)
		c.remoteReads.remember(name, tiered[name])
	}
	return tiered
}

// splitRemote separates the lookups that may need the remote reader of a broker. If those by timestamp fit into one
// request, it reads no configs to find out.
func (c *Client) splitRemote(ctx context.Context, lookups []lookup) (direct, remote []lookup) {
	byTime := slices.DeleteFunc(slices.Clone(lookups), func(l lookup) bool { return l.at < 0 })
	fitsOneRequest := len(byTime) <= maxRemoteLookups

	var tiered map[string]bool
	if !fitsOneRequest {
		tiered = c.mayBeTiered(ctx, topicsOfLookups(byTime))
	}
	for _, l := range lookups {
		if l.at >= 0 && (fitsOneRequest || tiered[l.topic]) {
			remote = append(remote, l)
		} else {
			direct = append(direct, l)
		}
	}

	// A caller whose time ends then has some partitions of every topic.
	slices.SortStableFunc(remote, func(a, b lookup) int { return cmp.Compare(a.partition, b.partition) })
	return direct, remote
}

// listRemoteOffsets is listOffsets within maxRemoteLookups, which holds for all callers together.
func (c *Leaders) listRemoteOffsets(ctx context.Context, leader int32, lookups []lookup, into *sarama.OffsetResponse) error {
	turn := c.remoteReads.turnOf(leader)
	for chunk := range slices.Chunk(lookups, maxRemoteLookups) {
		select {
		case turn <- struct{}{}:
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", waitingFor(transport.ToBroker(leader), opListOffsets), context.Cause(ctx))
		}

		err := c.listOffsets(ctx, leader, chunk, into)
		<-turn
		if err != nil {
			return err
		}
	}
	return nil
}

// rejectedOf returns the lookups by timestamp that a broker may accept a moment later. It responds with
// UNKNOWN_SERVER_ERROR if the queue of its remote reader is full, and with REPLICA_NOT_AVAILABLE while it loads the
// metadata of remote segments.
func rejectedOf(lookups []lookup, response *sarama.OffsetResponse) []lookup {
	var rejected []lookup
	for _, l := range lookups {
		code := orZero(response.GetBlock(l.topic, l.partition)).Err
		if l.at >= 0 && (code == sarama.ErrUnknown || code == sarama.ErrReplicaNotAvailable) {
			rejected = append(rejected, l)
		}
	}
	return rejected
}
