// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func (c *busyCluster) History(ctx context.Context, topics []kafkaapi.TopicDescription) []kafkaapi.TopicLogs {
	c.lookups = append(c.lookups, "history")
	all := make([]kafkaapi.TopicLogs, len(topics))
	for i, described := range topics {
		t := c.topic(described.Name)
		if c.hangs {
			<-ctx.Done()
		}
		if all[i].Err = cmp.Or(t.lookupErr, ctx.Err()); all[i].Err != nil {
			continue
		}

		span := cmp.Or(t.span, history.Period)
		for _, p := range described.Partitions {
			bytes, first := int64(t.rates[p.Partition]*span.Seconds()), history.Stamp{Time: time.Now().Add(-span)}
			if t.span == 0 {
				first.Time = first.Time.Add(-time.Minute) // so that the time of the reading changes no rate
			}
			if p.Leader < 0 {
				all[i].Err = kafkaapi.ErrNoLeader
				continue
			}
			all[i].Logs = append(all[i].Logs, history.Log{Partition: p.Partition, End: bytes, Bytes: bytes, First: first})
		}
	}
	return all
}

func (c *busyCluster) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, _ kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	all := make([]kafkaapi.EntityConfigs, len(entities))
	for i, e := range entities {
		if all[i].Entity = e; e.Type == kafkaapi.EntityTopic {
			all[i].Configs, all[i].Err = c.topic(e.Name).configs, c.topic(e.Name).configsErr
		}
	}
	return all
}

func (c *busyCluster) LogRanges(context.Context, []kafkaapi.TopicDescription) map[kafkaapi.Replica]kafkaapi.LogRange {
	c.lookups = append(c.lookups, "ranges")
	if event, isDue := c.afterLookups[len(c.lookups)]; isDue {
		event(c)
	}
	return nil
}

func (c *busyCluster) FirstOffsets(_ context.Context, replicas []kafkaapi.Replica) (first map[kafkaapi.Replica]int64, err error) {
	c.lookups, first = append(c.lookups, fmt.Sprint(len(replicas), " first offsets")), map[kafkaapi.Replica]int64{}
	for _, r := range replicas {
		if offset := c.firstOffsets[r.Broker]; offset >= 0 {
			first[r] = offset
		} else {
			err = errors.New("the disk is offline")
		}
	}
	return first, err
}

func (c *busyCluster) OverestimatesTieredLogs() bool { return c.overestimates }

// LimitedReplicas takes each topic with configs for a limited one.
func (c *busyCluster) LimitedReplicas(_ context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	limited := map[kafkaapi.Replica]bool{}
	for _, r := range replicas {
		limited[r] = c.overestimates && c.topic(r.Topic).configs != nil
	}
	return limited
}

func (c *busyCluster) TieredOffsets(_ context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	offsets := map[kafkaapi.Replica]kafkaapi.TieredOffset{}
	for r := range replicas {
		if offsets[r] = (kafkaapi.TieredOffset{Offset: 100}); time.Since(c.since) < c.behindUntil[r.Broker] {
			offsets[r] = kafkaapi.TieredOffset{Offset: -1}
		}
	}
	return offsets
}

func (c *busyCluster) Abilities() kafkaapi.Abilities {
	return kafkaapi.Abilities{Reassigns: true, ElectsLeaders: true}
}

func (c *busyCluster) Awaited() kafkaapi.Awaited { return c.awaited }

func (c *busyCluster) MayAlterCluster(context.Context) (bool, error) { return true, nil }

func (c *busyCluster) Cluster(context.Context) (kafkaapi.Cluster, error) {
	return kafkaapi.Cluster{Brokers: c.reading().Brokers}, nil
}

func (c *busyCluster) RegisteredBrokers(context.Context) (all []kafkaapi.Broker, complete bool, err error) {
	return c.reading().Brokers, true, nil
}

func (c *busyCluster) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return c.reading().Moving, nil
}

func (c *busyCluster) AllTopics(context.Context) ([]kafkaapi.TopicDescription, error) {
	return c.reading().Topics, c.topicsErr
}

// DescribeTopics is only asked for topics that are not listed.
func (c *busyCluster) DescribeTopics(context.Context, []string) []kafkaapi.TopicDescription {
	return nil
}

func (c *busyCluster) DescribeTopicStates(_ context.Context, names []string) (states []kafkaapi.TopicState) {
	r := c.reading()
	for _, name := range names {
		for _, topic := range r.Topics {
			if topic.Name == name {
				states = append(states, kafkaapi.TopicState{TopicDescription: topic, Moving: r.Moving[name], AllMoving: r.Moving, Settled: true})
			}
		}
	}
	return states
}

func (c *busyCluster) DescribeAllReplicas(context.Context, []int32) []kafkaapi.BrokerLogDirs {
	return c.reading().LogDirs
}

func (c *busyCluster) DescribeLogDirs(context.Context, []int32, kafkaapi.TopicPartitions) []kafkaapi.BrokerLogDirs {
	return c.reading().LogDirs
}

func (c *busyCluster) HasReportedSpace(int32) bool { return true }

func (c *busyCluster) WithConfiguredCordons(_ context.Context, responses []kafkaapi.BrokerLogDirs) []kafkaapi.BrokerLogDirs {
	return responses
}

func (c *busyCluster) ReassignKeepingCounts(_ context.Context, replicas map[string]map[int32][]int32) (errs map[string]map[int32]error) {
	for topic, lists := range replicas {
		for p, list := range lists {
			if c.movesErr != nil {
				errs = kafkaapi.SetPartition(errs, topic, p, c.movesErr)
			} else {
				c.topic(topic).reorder(p, list)
			}
		}
	}
	return errs
}

func (t *busyTopic) reorder(partition int32, list []int32) {
	if t.formerLeaders == nil {
		t.formerLeaders = map[int32]int32{}
	}
	t.formerLeaders[partition] = cmp.Or(t.formerLeaders[partition], t.lists[partition][0])
	if !slices.Contains(list, t.formerLeaders[partition]) {
		t.formerLeaders[partition] = list[0]
	}
	t.lists[partition], t.written = list, append(t.written, list)
}

// ElectPreferredLeaders rejects the partitions of described.leaders. It gets others only with keepsLeaders.
func (c *busyCluster) ElectPreferredLeaders(_ context.Context, of kafkaapi.TopicPartitions) (errs map[string]map[int32]error, _ error) {
	for topic, partitions := range of {
		for _, p := range partitions {
			if c.keepsLeaders {
				delete(c.topic(topic).formerLeaders, p)
			} else {
				errs = kafkaapi.SetPartition(errs, topic, p, kafkaapi.ErrPreferredLeaderNotAvailable)
			}
		}
	}
	return errs, nil
}

func (c *busyCluster) AwaitPreferredLeaders(context.Context, kafkaapi.TopicPartitions) {}
