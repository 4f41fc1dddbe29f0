// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// scripted returns reads and responses in an order that real brokers do not show on demand, with
// lost responses and silent brokers. It moves nothing by itself. Tests with real brokers cover how
// Kafka moves replicas.
type scripted struct {
	mu sync.Mutex
	// at returns the replica assignment of a topic. The first read has the number 1.
	at func(topic string, reading int) kafkaapi.TopicState
	// answer returns the errors of a submission, or nil.
	answer func(ctx context.Context, sent map[int32][]int32) map[int32]error
	// listing returns why the reassignments are unknown, by the number of the read.
	listing func(reading int) error
	dirs    func(ctx context.Context, broker int32) kafkaapi.BrokerLogDirs

	// alter is called before configs are altered. If it returns an error, they are not.
	alter func(ctx context.Context, e kafkaapi.Entity) error
	// configs has the configs of topics and brokers. writes has the number of alterations of each.
	configs map[kafkaapi.Entity]map[string]string
	writes  map[kafkaapi.Entity]int

	// topics is the largest number of topics in one read.
	described, topics, asked int
	// allMoving are the reassignments of the cluster. reported has the brokers that have shown their free space.
	allMoving Listed
	reported  sync.Map
	submitted []map[string]map[int32][]int32
}

func (s *scripted) DescribeTopicStates(_ context.Context, names []string) []kafkaapi.TopicState {
	var err error
	if s.listing != nil {
		err = s.listing(s.described + 1)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.described++
	s.topics = max(s.topics, len(names))
	var all []kafkaapi.TopicState
	for _, name := range names {
		state := s.at(name, s.described)
		state.AllMoving = s.allMoving
		if err != nil {
			state.Moving, state.MovesErr = nil, err
		}
		all = append(all, state)
	}
	return all
}

func (s *scripted) RegisteredBrokers(context.Context) (all []kafkaapi.Broker, complete bool, err error) {
	for id := range int32(6) {
		all = append(all, kafkaapi.Broker{ID: id})
	}
	return all, false, nil
}

func (*scripted) OverestimatesTieredLogs() bool { return false }

func (*scripted) LimitedReplicas(context.Context, []kafkaapi.Replica) map[kafkaapi.Replica]bool {
	return nil
}

func (*scripted) TieredOffsets(context.Context, map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset {
	return nil
}

func (*scripted) ElectPreferredLeaders(context.Context, kafkaapi.TopicPartitions) (map[string]map[int32]error, error) {
	panic("an election")
}

func (s *scripted) Cluster(context.Context) (kafkaapi.Cluster, error) {
	var c kafkaapi.Cluster
	for id := range int32(6) {
		c.Brokers = append(c.Brokers, kafkaapi.Broker{ID: id})
	}
	return c, nil
}

func (s *scripted) DescribeLogDirs(ctx context.Context, brokers []int32, _ kafkaapi.TopicPartitions) []kafkaapi.BrokerLogDirs {
	s.mu.Lock()
	s.asked++
	s.mu.Unlock()
	all := make([]kafkaapi.BrokerLogDirs, len(brokers))
	kafkaapi.EachBroker(brokers, func(i int, id int32) {
		answer := kafkaapi.BrokerLogDirs{Broker: id}
		if s.dirs != nil {
			answer = s.dirs(ctx, id)
		}
		if slices.ContainsFunc(answer.Dirs, kafkaapi.LogDir.ReportsSpace) {
			s.reported.Store(id, true)
		}
		all[i] = answer
	})
	return all
}

func (s *scripted) HasReportedSpace(broker int32) bool {
	_, has := s.reported.Load(broker)
	return has
}

func (s *scripted) Reassign(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	sent, results := map[string]map[int32][]int32{}, map[string]map[int32]error{}
	for topic, partitions := range replicas {
		sent[topic] = maps.Clone(partitions)
		if s.answer != nil {
			results[topic] = s.answer(ctx, partitions)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.submitted = append(s.submitted, sent)
	return results
}

func (s *scripted) ReassignKeepingCounts(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	return s.Reassign(ctx, replicas)
}

// throttleKeys are the configs that a replication throttle consists of, by the type of their
// entity.
var throttleKeys = map[kafkaapi.EntityType][]string{
	kafkaapi.EntityTopic:  {"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"},
	kafkaapi.EntityBroker: {"leader.replication.throttled.rate", "follower.replication.throttled.rate"},
}

func (s *scripted) AllReassignments(context.Context) (map[string]map[int32]kafkaapi.Reassignment, error) {
	return nil, nil
}

func (s *scripted) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, _ kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []kafkaapi.EntityConfigs
	for _, e := range entities {
		found := kafkaapi.EntityConfigs{Entity: e}
		for _, key := range throttleKeys[e.Type] {
			c := kafkaapi.Config{Name: key, Source: kafkaapi.SourceDefault}
			if value, set := s.configs[e][key]; set {
				c.Value, c.Source = value, map[kafkaapi.EntityType]kafkaapi.Source{kafkaapi.EntityTopic: kafkaapi.SourceDynamicTopic, kafkaapi.EntityBroker: kafkaapi.SourceDynamicBroker}[e.Type]
			}
			found.Configs = append(found.Configs, c)
		}
		all = append(all, found)
	}
	return all
}

func (s *scripted) AlterConfigs(ctx context.Context, alterations []kafkaapi.Alteration, _ bool) []kafkaapi.AlterResult {
	var results []kafkaapi.AlterResult
	for _, a := range alterations {
		result, changes := kafkaapi.AlterResult{Entity: a.Entity}, len(a.Set)+len(a.Delete) > 0
		if s.alter != nil && changes {
			result.Err = s.alter(ctx, a.Entity)
		}
		results = append(results, result)
		if result.Err == nil && changes {
			s.change(a)
		}
	}
	return results
}

func (s *scripted) change(a kafkaapi.Alteration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.configs == nil {
		s.configs, s.writes = map[kafkaapi.Entity]map[string]string{}, map[kafkaapi.Entity]int{}
	}
	s.writes[a.Entity]++
	configs := maps.Clone(s.configs[a.Entity])
	if configs == nil {
		configs = map[string]string{}
	}
	maps.Copy(configs, a.Set)
	for _, key := range a.Delete {
		delete(configs, key)
	}
	s.configs[a.Entity] = configs
}

// throttled returns the follower entries of each topic and the follower rate of each broker that
// are set, for example "orders 0:3, 1 7, 3 7".
func (s *scripted) throttled() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []string
	for e, configs := range s.configs {
		if value, set := configs[throttleKeys[e.Type][1]]; set {
			all = append(all, e.Name+" "+value)
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

// replicaOn returns the replica of partition 0 of orders on a broker.
func replicaOn(broker int32) kafkaapi.Replica {
	return kafkaapi.Replica{Topic: "orders", Broker: broker}
}

// rest returns partition 0 without a reassignment.
func rest(list ...int32) kafkaapi.TopicState { return assignmentOf(list, list, list[0], nil) }

// flight returns partition 0 while it is moved from [1, 2] to [1, 3].
func flight() kafkaapi.TopicState {
	return assignmentOf([]int32{1, 3, 2}, []int32{1, 2}, 1, &kafkaapi.Reassignment{Replicas: []int32{1, 3, 2}, Adding: []int32{3}, Removing: []int32{2}})
}

// swap moves partition 0 from [1, 2] to [1, 3].
func swap() []Move { return []Move{{Partition: 0, From: []int32{1, 2}, To: []int32{1, 3}}} }

// after returns a function that returns each value from the read with its number on.
func after(states map[int]kafkaapi.TopicState) func(string, int) kafkaapi.TopicState {
	return func(topic string, reading int) kafkaapi.TopicState {
		var now kafkaapi.TopicState
		for _, from := range slices.Sorted(maps.Keys(states)) {
			if reading >= from {
				now = states[from]
			}
		}
		now.Name = topic
		return now
	}
}

// idle fails the test if the executor still has a goroutine or a job.
func idle(t *testing.T, e *Executor) {
	t.Helper()
	time.Sleep(time.Minute)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.looping || len(e.newJobs) > 0 {
		t.Error("The executor still runs")
	}
}
