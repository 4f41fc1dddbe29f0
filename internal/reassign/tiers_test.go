// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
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
	// old brokers have Kafka 3.8. With hides39, only a lookup at another broker shows Kafka 3.9.
	old     []int32
	hides39 bool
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

// kill makes a broker fail its lookups, and lets Kafka notice that.
func (c *tiered) kill(broker int32) {
	for _, p := range c.partitions {
		p.OfflineReplicas, p.InSyncReplicas = []int32{broker}, placement.Added([]int32{broker}, p.InSyncReplicas)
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

// elect returns the errors of some elections, with those that are held back.
func (c *tiered) elect(ctx context.Context, e *Executor, elections []Election) error {
	result, err := e.Elect(ctx, elections, nil)
	if len(result.Held) > 0 {
		return errors.Join(err, result.Held)
	}
	return err
}

// elections returns those of all topics.
func (c *tiered) elections() (all []Election) {
	for _, topic := range slices.Sorted(maps.Keys(c.partitions)) {
		all = append(all, Election{Topic: topic, PartitionDescription: *c.partitions[topic]})
	}
	return all
}

func (c *tiered) OverestimatesTieredLogs() bool { return !c.hides39 }

func (c *tiered) LimitedReplicas(_ context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	limited := map[kafkaapi.Replica]bool{}
	for _, r := range replicas {
		c.configReads++
		if r.Topic == "orders" || c.limitsPlain {
			limited[r] = true
		}
	}
	return limited
}

func (c *tiered) TieredOffsets(ctx context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	c.mu.Lock()
	offsets, hangs := map[kafkaapi.Replica]kafkaapi.TieredOffset{}, false
	for r := range replicas {
		c.lookups[r.Broker]++
		answer := kafkaapi.TieredOffset{Offset: 100}
		if at := c.offsets[r.Broker]; at != nil {
			answer.Offset = at(time.Since(c.start))
		}

		switch {
		case slices.Contains(c.hung, r.Broker):
			answer.Err, hangs = &kafkaapi.BrokerError{Broker: r.Broker, Request: "ListOffsets", Timeout: requestTimeout}, true
		case slices.Contains(c.partitions[r.Topic].OfflineReplicas, r.Broker):
			answer.Err = kafkaapi.ErrBrokerUnavailable
		case slices.Contains(c.old, r.Broker):
			answer.Err, answer.IsBefore39 = kafkaapi.ErrUnsupported, true
		default:
			c.hides39 = false
		}
		offsets[r] = answer
	}
	c.mu.Unlock()

	if hangs {
		time.Sleep(requestTimeout)
	}
	for r := range offsets {
		if ctx.Err() != nil {
			offsets[r] = kafkaapi.TieredOffset{Err: ctx.Err()}
		}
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

func (c *tiered) ElectPreferredLeaders(ctx context.Context, of kafkaapi.TopicPartitions) (errs map[string]map[int32]error, _ error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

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
