// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const (
	// renewal is when a follower that has restarted learns its tiered offset.
	renewal = 30 * time.Second
	// patience is the stall timeout, and requestTimeout the time that a broker which hangs costs.
	patience       = 5 * time.Minute
	requestTimeout = 20 * time.Second
	never          = time.Duration(-1)
)

// tiered has topics with one partition. It completes a reassignment at once, and notes when it got each write.
type tiered struct {
	*scripted
	start      time.Time
	partitions map[string]*kafkaapi.PartitionDescription
	// offsets has the tiered offset of each broker by the time since start. Others have 100.
	offsets map[int32]func(time.Duration) int64
	// hung brokers let each lookup time out.
	hung []int32
	// limitsPlain: the topic "plain" has got a limit.
	limitsPlain bool

	moved, elected map[string]time.Duration
	// configReads and lookups count the replicas that were asked for.
	configReads int
	lookups     map[int32]int
}

// newTiered returns a cluster whose topic "orders" is limited, and whose topic "plain" is not.
func newTiered(leader int32, replicas ...int32) *tiered {
	c := &tiered{
		start: time.Now(), partitions: map[string]*kafkaapi.PartitionDescription{}, offsets: map[int32]func(time.Duration) int64{},
		moved: map[string]time.Duration{}, elected: map[string]time.Duration{}, lookups: map[int32]int{},
	}
	for _, name := range []string{"orders", "plain"} {
		c.partitions[name] = &kafkaapi.PartitionDescription{Leader: leader, Replicas: replicas, InSyncReplicas: replicas}
	}

	c.scripted = &scripted{at: func(topic string, _ int) kafkaapi.TopicState {
		if c.partitions[topic] == nil {
			return kafkaapi.TopicState{Name: topic, Err: kafkaapi.ErrUnknownTopic}
		}
		return kafkaapi.TopicState{Name: topic, Partitions: []kafkaapi.PartitionDescription{*c.partitions[topic]}}
	}}
	return c
}

// behindUntil makes a broker answer as it does after a restart.
func (c *tiered) behindUntil(broker int32, ready time.Duration) {
	c.offsets[broker] = func(now time.Duration) int64 {
		if ready == never || now < ready {
			return -1
		}
		return 100
	}
}

// later changes the cluster after some time.
func (c *tiered) later(after time.Duration, change func()) {
	time.AfterFunc(after, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		change()
	})
}

func (c *tiered) executor() *Executor { return New(c, Settings{StallTimeout: patience}) }

func (c *tiered) job(topic string, to ...int32) Job {
	return Job{Topic: topic, AnyHealth: true, Moves: []Move{{From: c.partitions[topic].Replicas, To: to}}}
}

// elections returns those of all topics.
func (c *tiered) elections() (all []Election) {
	for _, topic := range slices.Sorted(maps.Keys(c.partitions)) {
		all = append(all, Election{Topic: topic, PartitionDescription: *c.partitions[topic]})
	}
	return all
}

func (c *tiered) LimitedReplicas(_ context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	limited := map[kafkaapi.Replica]bool{}
	for _, r := range replicas {
		c.configReads++
		limited[r] = r.Topic == "orders" || c.limitsPlain
	}
	return limited
}

func (c *tiered) TieredOffsets(_ context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	offsets, hangs := map[kafkaapi.Replica]kafkaapi.TieredOffset{}, false
	for r := range replicas {
		c.lookups[r.Broker]++
		answer := kafkaapi.TieredOffset{Offset: 100}
		if at := c.offsets[r.Broker]; at != nil {
			answer.Offset = at(time.Since(c.start))
		}
		if slices.Contains(c.hung, r.Broker) {
			answer.Err, hangs = &kafkaapi.BrokerError{Broker: r.Broker, Request: "ListOffsets", Timeout: requestTimeout}, true
		}
		offsets[r] = answer
	}

	if hangs {
		time.Sleep(requestTimeout)
	}
	return offsets
}

func (c *tiered) Reassign(_ context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	c.mu.Lock()
	defer c.mu.Unlock()

	for topic, lists := range replicas {
		c.moved[topic] = time.Since(c.start)
		if p := c.partitions[topic]; lists[0] != nil {
			p.Replicas, p.InSyncReplicas = lists[0], lists[0]
		}
	}
	return nil
}

func (c *tiered) ElectPreferredLeaders(_ context.Context, of kafkaapi.TopicPartitions) (errs map[string]map[int32]error, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for topic := range of {
		if c.partitions[topic] == nil {
			errs = kafkaapi.SetPartition(errs, topic, 0, kafkaapi.ErrUnknownTopic)
		} else {
			c.elected[topic] = time.Since(c.start)
		}
	}
	return errs, nil
}
