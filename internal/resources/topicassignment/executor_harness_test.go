// SPDX-License-Identifier: MPL-2.0

package topicassignment_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// reassignment configures the provider block for the following plans and applies.
func (b bench) reassignment(settings values) { b.tf.Provider["reassignment"] = settings }

// together applies plans in one apply, so many at a time.
func (b bench) together(plans []*acctest.Plan, parallelism int) []acctest.Diagnostics {
	b.t.Helper()
	all := make([]acctest.Diagnostics, len(plans))
	turns, running, w := make(chan struct{}, parallelism), sync.WaitGroup{}, b.tf.Walk()
	for i, p := range plans {
		running.Go(func() {
			turns <- struct{}{}
			defer func() { <-turns }()
			all[i] = w.Apply(p, nil)
		})
	}
	running.Wait()
	return all
}

// unlimited removes the rates that limitThrottled has set, until the test ends.
func (b bench) unlimited() {
	b.t.Helper()
	var ids []int32
	for _, broker := range b.cluster.Brokers() {
		ids = append(ids, int32(broker.ID))
	}
	changes := []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "leader.replication.throttled.rate"}, {Op: kadm.DeleteConfig, Name: "follower.replication.throttled.rate"}}
	if _, err := b.admin.AlterBrokerConfigs(b.t.Context(), changes, ids...); err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() {
		if err := limitThrottled(b.cluster); err != nil {
			b.t.Error(err)
		}
		b.cluster.WaitConfigsApplied(b.t)
	})
	b.cluster.WaitConfigsApplied(b.t)
}

// copiesAt counts the running copies of each broker: to new replicas, from the leader, which is the
// first replica, and of replicas that are removed.
type copiesAt map[int32]int

// watchMoves reads all reassignments of the cluster until stop is called. That returns the most
// copies that each broker had at a time, and the number of reads.
func (b bench) watchMoves(leaders map[string][]int32) (stop func() (most copiesAt, samples int)) {
	b.t.Helper()
	ctx, cancel := context.WithCancel(b.t.Context())
	most, samples, done := copiesAt{}, 0, make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			request := kmsg.NewPtrListPartitionReassignmentsRequest()
			request.TimeoutMillis = 10_000
			answer, err := request.RequestWith(ctx, b.client)
			if err != nil {
				continue
			}
			now := copiesAt{}
			for _, topic := range answer.Topics {
				for _, p := range topic.Partitions {
					if len(p.AddingReplicas) == 0 || leaders[topic.Topic] == nil {
						continue
					}
					at := copiesAt{}
					for _, id := range slices.Concat(p.AddingReplicas, p.RemovingReplicas) {
						at[id] = 1
					}
					at[leaders[topic.Topic][p.Partition]] = len(p.AddingReplicas)
					for id, n := range at {
						now[id] += n
					}
				}
			}
			if len(now) > 0 {
				samples++
			}
			for id, n := range now {
				most[id] = max(most[id], n)
			}
			time.Sleep(5 * time.Millisecond)
		}
	}()
	return func() (copiesAt, int) { cancel(); <-done; return most, samples }
}

// throttleKeys returns the replication throttles that are set on any broker or topic, one on a line.
func (b bench) throttleKeys() string {
	b.t.Helper()
	ctx := b.t.Context()
	// The metadata of the admin client may be a few seconds old.
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, b.client.SeedBrokers()[0])
	if err != nil {
		b.t.Fatalf("List the topics: %v", err)
	}

	var topics []string
	for _, topic := range metadata.Topics {
		topics = append(topics, *topic.Topic)
	}
	var brokers []int32
	for _, broker := range metadata.Brokers {
		brokers = append(brokers, broker.NodeID)
	}
	ofTopics, topicsErr := b.admin.DescribeTopicConfigs(ctx, topics...)
	ofBrokers, brokersErr := b.admin.DescribeBrokerConfigs(ctx, brokers...)
	if err := errors.Join(topicsErr, brokersErr); err != nil {
		b.t.Fatalf("Describe the configs: %v", err)
	}

	var all []string
	for _, described := range slices.Concat(ofTopics, ofBrokers) {
		if described.Err != nil && !errors.Is(described.Err, kerr.UnknownTopicOrPartition) {
			b.t.Fatalf("Describe the configs of %s: %v", described.Name, described.Err)
		}
		for _, c := range described.Configs {
			if strings.Contains(c.Key, "replication.throttled") && c.Source != kmsg.ConfigSourceDefaultConfig {
				all = append(all, described.Name+": "+c.Key+"="+c.MaybeValue())
			}
		}
	}
	return strings.Join(all, "\n")
}
