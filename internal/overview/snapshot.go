// SPDX-License-Identifier: MPL-2.0

package overview

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// Snapshot is one reading of a cluster.
type Snapshot struct {
	At time.Time
	// Brokers include those that are down since Kafka 4.0.
	Brokers []kafkaapi.Broker
	// Topics are those that the principal may describe, in order of their names.
	Topics []kafkaapi.TopicDescription
	// LogDirs has the result or the error of each live broker. Brokers hide no topics here.
	LogDirs []kafkaapi.BrokerLogDirs

	// Moving has the reassignments of all topics, unless MovingErr is set.
	Moving    map[string]map[int32]kafkaapi.Reassignment
	MovingErr error
}

// Kafka has the requests of a reading; *kafkaapi.Client implements it.
type Kafka interface {
	RegisteredBrokers(ctx context.Context) (all []kafkaapi.Broker, complete bool, err error)
	AllReassignments(ctx context.Context) (map[string]map[int32]kafkaapi.Reassignment, error)
	AllTopics(ctx context.Context) ([]kafkaapi.TopicDescription, error)
	DescribeAllReplicas(ctx context.Context, brokers []int32) []kafkaapi.BrokerLogDirs
}

// Read fails only if the cluster lists no brokers or topics. Other errors are in the snapshot.
func Read(ctx context.Context, kafka Kafka) (s Snapshot, err error) {
	if s.Brokers, _, err = kafka.RegisteredBrokers(ctx); err != nil {
		return s, err
	}

	s.Moving, s.MovingErr = kafka.AllReassignments(ctx)
	if s.Topics, err = kafka.AllTopics(ctx); err != nil {
		return s, err
	}

	s.At = time.Now()
	s.LogDirs = kafka.DescribeAllReplicas(ctx, s.LiveBrokers())
	return s, ctx.Err()
}

// LiveBrokers returns the ids of the brokers that are not fenced.
func (s Snapshot) LiveBrokers() (ids []int32) {
	for _, b := range s.Brokers {
		if !b.Fenced {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

// Load is the number of partitions that a broker stores and leads.
type Load struct{ Replicas, Leaders int }

// Loads returns the load of each broker that has replicas. Those of unlisted topics count if the broker
// reports them in its log directories. Their leaders are unknown.
func (s Snapshot) Loads() map[int32]Load {
	loads := map[int32]Load{}
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				load := loads[id]
				load.Replicas++
				if id == p.Leader {
					load.Leaders++
				}
				loads[id] = load
			}
		}
	}

	for r := range s.unlistedReplicas() {
		load := loads[r.Broker]
		load.Replicas++
		loads[r.Broker] = load
	}
	return loads
}

// UnlistedTopics returns the topics that brokers store but do not list. The principal may not describe
// them, or they were created or deleted a moment ago.
func (s Snapshot) UnlistedTopics() []string {
	names := map[string]bool{}
	for r := range s.unlistedReplicas() {
		names[r.Topic] = true
	}
	return slices.Sorted(maps.Keys(names))
}

func (s Snapshot) unlistedReplicas() map[kafkaapi.Replica]int64 {
	topics, replicas := s.topicsByName(), kafkaapi.SizesOf(s.LogDirs)
	maps.DeleteFunc(replicas, func(r kafkaapi.Replica, _ int64) bool {
		_, listed := topics[r.Topic]
		return listed
	})
	return replicas
}

func (s Snapshot) topicsByName() map[string]kafkaapi.TopicDescription {
	topics := make(map[string]kafkaapi.TopicDescription, len(s.Topics))
	for _, t := range s.Topics {
		topics[t.Name] = t
	}
	return topics
}

// Partition is a partition with replicas that are not healthy.
type Partition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Leader is -1 if there is none.
	Leader   int32   `json:"leader"`
	Replicas []int32 `json:"replicas"`
	// OutOfSync are the replicas that are not healthy. Kafka may still list one on a failed disk as in sync.
	OutOfSync []int32 `json:"out_of_sync"`
}

// UnderReplicated returns the partitions with a replica that is not healthy. Replicas that a reassignment
// is adding do not count (KIP-352), and neither do those that it has removed since the topics were read.
func (s Snapshot) UnderReplicated() []Partition {
	health, found := kafkaapi.NewHealth(s.Brokers, s.LogDirs), []Partition{}
	described := kafkaapi.NewHealth(s.Brokers, nil)

	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			move := s.Moving[t.Name][p.Partition]
			unhealthy := health.Unhealthy(t.Name, p)
			if p.Leader < 0 { // Kafka may still list the last leader of an offline partition as in sync
				unhealthy = slices.Clone(p.Replicas)
			}

			unhealthy = slices.DeleteFunc(unhealthy, func(id int32) bool {
				isRemoved := p.Leader >= 0 && slices.Contains(move.Removing, id) && !s.hasFailedDir(id) &&
					described.Of(t.Name, p, id) == kafkaapi.Healthy
				return isRemoved || slices.Contains(move.Adding, id)
			})
			if len(unhealthy) > 0 {
				found = append(found, Partition{t.Name, p.Partition, p.Leader, p.Replicas, unhealthy})
			}
		}
	}
	return found
}

func (s Snapshot) hasFailedDir(broker int32) bool {
	return slices.ContainsFunc(s.LogDirs, func(b kafkaapi.BrokerLogDirs) bool {
		return b.Broker == broker && slices.ContainsFunc(b.Dirs, func(d kafkaapi.LogDir) bool { return d.Err != nil })
	})
}
