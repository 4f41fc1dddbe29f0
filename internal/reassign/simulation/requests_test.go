// SPDX-License-Identifier: MPL-2.0

package simulation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	stored "github.com/kafka-layout/terraform-provider-kafka/internal/history"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/clusterbalance"
)

var _ clusterbalance.Kafka = (*cluster)(nil)

const (
	leaderList, followerList = "leader.replication.throttled.replicas", "follower.replication.throttled.replicas"
	leaderRate, followerRate = "leader.replication.throttled.rate", "follower.replication.throttled.rate"
	minInSync                = "min.insync.replicas"
)

func isNow(until time.Time) bool { return time.Now().Before(until) }

// pause waits like a request, which its context can end.
func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

func (c *cluster) Cluster(context.Context) (live kafkaapi.Cluster, err error) {
	defer c.look()()
	live.ID = "simulated"
	for _, b := range c.brokers {
		if !b.down {
			live.Brokers = append(live.Brokers, kafkaapi.Broker{ID: b.id, Rack: b.rack})
		}
	}
	return live, nil
}

func (c *cluster) RegisteredBrokers(context.Context) (all []kafkaapi.Broker, complete bool, err error) {
	defer c.look()()
	for _, b := range c.brokers {
		all = append(all, kafkaapi.Broker{ID: b.id, Rack: b.rack, Fenced: b.down})
	}
	return all, true, nil
}

func (c *cluster) AllReassignments(ctx context.Context) (all map[string]map[int32]kafkaapi.Reassignment, err error) {
	unlock := c.look()
	delay := time.Until(c.listHangs)
	unlock()
	if delay > 0 {
		pause(ctx, delay)
	}

	defer c.look()()
	if delay > 0 {
		c.counts["late lists"]++
		if ctx.Err() != nil {
			c.listFails = slices.MaxFunc([]time.Time{c.listFails, time.Now()}, time.Time.Compare) // the caller has no list
			return nil, ctx.Err()
		}
	}
	if isNow(c.listFails) {
		return nil, kafkaapi.ErrBrokerUnavailable
	}

	for _, p := range c.partitions {
		if p.move != nil {
			r := kafkaapi.Reassignment{Replicas: p.replicas, Adding: p.adding, Removing: p.removing}
			all = kafkaapi.SetPartition(all, p.topic, p.number, r)
		}
	}
	return all, nil
}

// DescribeTopicStates returns when the list has arrived. The metadata is that old.
func (c *cluster) DescribeTopicStates(ctx context.Context, names []string) (all []kafkaapi.TopicState) {
	topics := c.DescribeTopics(ctx, names)
	moving, err := c.AllReassignments(ctx)

	for _, topic := range topics {
		all = append(all, kafkaapi.TopicState{
			TopicDescription: topic, Moving: moving[topic.Name], AllMoving: moving, MovesErr: err, Awaited: c.awaited,
		})
	}
	return all
}

func (c *cluster) describe(topic string) kafkaapi.TopicDescription {
	described := kafkaapi.TopicDescription{Name: topic}
	if isNow(c.metadataFails) {
		described.Err = kafkaapi.ErrBrokerUnavailable
		return described
	}

	for _, p := range c.topics[topic] {
		described.Partitions = append(described.Partitions, p.described.at(time.Now().Add(-c.lag)))
	}
	return described
}

func (c *cluster) DescribeTopics(_ context.Context, names []string) (all []kafkaapi.TopicDescription) {
	defer c.look()()
	for _, name := range names {
		all = append(all, c.describe(name))
	}
	return all
}

func (c *cluster) AllTopics(context.Context) (all []kafkaapi.TopicDescription, err error) {
	defer c.look()()
	if isNow(c.metadataFails) {
		return nil, kafkaapi.ErrBrokerUnavailable
	}

	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		all = append(all, c.describe(name))
	}
	return all, nil
}

func (c *cluster) Abilities() kafkaapi.Abilities {
	return kafkaapi.Abilities{Reassigns: true, ElectsLeaders: true}
}

func (c *cluster) Awaited() kafkaapi.Awaited { return c.awaited }

func (c *cluster) MayAlterCluster(context.Context) (bool, error) { return true, nil }

// WithConfiguredCordons adds nothing, because the brokers of the model always show their cordons.
func (c *cluster) WithConfiguredCordons(_ context.Context, responses []kafkaapi.BrokerLogDirs) []kafkaapi.BrokerLogDirs {
	return responses
}

func (c *cluster) DescribeAllReplicas(ctx context.Context, brokers []int32) []kafkaapi.BrokerLogDirs {
	return c.DescribeLogDirs(ctx, brokers, kafkaapi.EveryReplica())
}

// DescribeLogDirs returns when a silent broker has had its time. The answers of the others are that old.
func (c *cluster) DescribeLogDirs(ctx context.Context, brokers []int32, of kafkaapi.TopicPartitions) (all []kafkaapi.BrokerLogDirs) {
	unlock, waits := c.look(), false
	for _, id := range brokers {
		response := kafkaapi.BrokerLogDirs{Broker: id}
		if b := c.brokers[id]; b.down || isNow(b.silent) {
			response.Err, waits = kafkaapi.ErrBrokerUnavailable, waits || !b.down
		} else {
			b.reportedTo, b.reported = c.apply, time.Now()
			for _, d := range b.dirs {
				response.Dirs = append(response.Dirs, c.describeDir(id, d, of))
			}
		}
		all = append(all, response)
	}
	unlock()

	if waits {
		pause(ctx, 30*time.Second)
	}
	return all
}

func (c *cluster) HasReportedSpace(id int32) bool {
	defer c.look()()
	return c.apply != nil && c.brokers[id].reportedTo == c.apply
}

func (c *cluster) describeDir(id int32, d *directory, of kafkaapi.TopicPartitions) kafkaapi.LogDir {
	if d.failed {
		return kafkaapi.LogDir{Path: d.path, Err: errors.New("KAFKA_STORAGE_ERROR"), TotalBytes: -1, UsableBytes: -1}
	}

	dir := kafkaapi.LogDir{Path: d.path, Cordoned: d.cordoned, TotalBytes: d.volume.total, UsableBytes: max(d.volume.free, 0)}
	for _, p := range c.partitions {
		if r := p.logs[id]; r != nil && r.dir == d && (of.IsEveryReplica() || slices.Contains(of[p.topic], p.number)) {
			dir.Sizes = kafkaapi.SetPartition(dir.Sizes, p.topic, p.number, r.bytes)
		}
	}
	return dir
}

func (c *cluster) Reassign(_ context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	return c.reassign(replicas, false)
}

func (c *cluster) ReassignKeepingCounts(_ context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error {
	return c.reassign(replicas, c.guardsCounts)
}

func (c *cluster) reassign(replicas map[string]map[int32][]int32, keepsCounts bool) (errs map[string]map[int32]error) {
	defer c.look()()

	var begun []*partition
	for _, p := range c.partitions {
		to, isSent := replicas[p.topic][p.number]
		var err error
		switch {
		case !isSent:
			continue
		case to == nil:
			err, c.apply.cancelled = c.cancel(p), time.Now()
		case keepsCounts && len(to) != len(p.target()):
			err = &kafkaapi.Error{Code: 38, CodeName: "INVALID_REPLICATION_FACTOR"}
		case p.move != nil:
			c.checkReplacement(p, to)
			p.move.foreign = false
		default:
			c.checkHealth(p, to)
			c.checkMoveOfBalance(p, to)
			c.checkFirstReplica(p, to)
			isThrottled := c.apply.settings.ThrottleBytesPerSecond > 0 && !c.hasJustLost(p, to...)
			c.beginMove(p, to, &move{began: time.Now(), throttled: isThrottled, known: c.apply, byBalance: c.apply.review != nil})
			begun = append(begun, p)
		}

		c.trace("Reassignment of %s to %v", p, to)
		c.apply.writes++
		if err == nil && isNow(c.responsesAreLost) {
			err = &kafkaapi.BrokerError{Request: "AlterPartitionReassignments", Err: errors.New("EOF")}
		}
		if err != nil {
			errs = kafkaapi.SetPartition(errs, p.topic, p.number, err)
		}
	}

	for _, i := range c.random.Perm(len(c.partitions)) { // brokers create the logs in any order
		c.settle(c.partitions[i], time.Now())
	}
	for _, p := range begun {
		c.counts["submissions"]++
		c.checkLimit(p)
		c.checkSpace(p)
		c.checkRate(p)
		c.checkThrottle(p)
	}
	return errs
}

func (c *cluster) cancel(p *partition) error {
	if p.move == nil {
		return kafkaapi.ErrNoReassignment
	}

	c.counts["cancellations"]++
	c.checkCancellation(p)
	if !slices.ContainsFunc(p.former(), func(id int32) bool { return slices.Contains(p.inSync, id) }) {
		return &kafkaapi.Error{Code: 39, CodeName: "INVALID_REPLICA_ASSIGNMENT"}
	}
	p.cancelled = p.move
	c.endMove(p, p.adding)
	return nil
}

func (c *cluster) ElectPreferredLeaders(_ context.Context, of kafkaapi.TopicPartitions) (errs map[string]map[int32]error, _ error) {
	defer c.look()()

	for _, p := range c.partitions {
		switch first := p.replicas[0]; {
		case !slices.Contains(of[p.topic], p.number) || p.leader == first:
		case !p.mayLead(first, p.described.at(time.Now()).OfflineReplicas):
			errs = kafkaapi.SetPartition(errs, p.topic, p.number, kafkaapi.ErrPreferredLeaderNotAvailable)
		default:
			c.checkFollower(p, first)
			c.counts["elections"]++
			c.apply.writes++
			p.leader, p.changed = first, time.Now()
			c.settle(p, time.Now())
		}
	}
	return errs, nil
}

func (c *cluster) AwaitPreferredLeaders(ctx context.Context, _ kafkaapi.TopicPartitions) {
	pause(ctx, c.lag)
}

// configsOf returns the configs that an entity had at a time.
func (c *cluster) configsOf(e kafkaapi.Entity, when time.Time) map[string]string {
	if c.configs[e] == nil {
		return nil
	}
	return c.configs[e].at(when)
}

func (c *cluster) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, opts kafkaapi.DescribeConfigsOptions) (all []kafkaapi.EntityConfigs) {
	defer c.look()()

	for _, e := range entities {
		asked, when, source := opts.At, time.Now(), kafkaapi.SourceDynamicTopic
		if id, isBroker := e.BrokerID(); isBroker {
			asked, source = &id, kafkaapi.SourceDynamicBroker
		}
		if asked == nil {
			when = when.Add(-c.lag)
		} else if c.brokers[*asked].down {
			all = append(all, kafkaapi.EntityConfigs{Entity: e, Err: kafkaapi.ErrBrokerUnavailable})
			continue
		}

		found := kafkaapi.EntityConfigs{Entity: e}
		for _, key := range opts.Keys {
			config := kafkaapi.Config{Name: key, Source: kafkaapi.SourceDefault}
			if value, isSet := c.configsOf(e, when)[key]; isSet {
				config.Value, config.Source = value, source
			} else if key == minInSync { // if a topic inherited it, the plan would ask the client of the provider
				config.Value, config.Source = "1", source
			} else if value, isOfTiers := tieredConfigs[key]; isOfTiers && c.isTiered {
				config.Value, config.Source = value, source
			}
			found.Configs = append(found.Configs, config)
		}
		all = append(all, found)
	}
	return all
}

func (c *cluster) AlterConfigs(ctx context.Context, alterations []kafkaapi.Alteration, _ bool) (results []kafkaapi.AlterResult) {
	unlock := c.look()
	isSlow := isNow(c.writesAreSlow)
	unlock()
	if isSlow && slices.ContainsFunc(alterations, func(a kafkaapi.Alteration) bool { return len(a.Set) > 0 }) {
		pause(ctx, 12*time.Second)
	}

	defer c.look()()
	for _, a := range alterations {
		result := kafkaapi.AlterResult{Entity: a.Entity}
		if id, isBroker := a.Entity.BrokerID(); isBroker && c.brokers[id].down {
			result.Err = kafkaapi.ErrBrokerUnavailable
		} else {
			c.trace("Configs of %s: set %v, delete %v", a.Entity, a.Set, a.Delete)
			c.alter(a)
			c.apply.writes++
		}
		results = append(results, result)
	}

	c.checkOtherThrottles()
	c.checkRatesAreListed()
	return results
}

func (c *cluster) alter(a kafkaapi.Alteration) {
	configs := map[string]string{}
	maps.Copy(configs, c.configsOf(a.Entity, time.Now()))
	maps.Copy(configs, a.Set)
	for _, key := range a.Delete {
		delete(configs, key)
	}

	if c.configs[a.Entity] == nil {
		c.configs[a.Entity] = &history[map[string]string]{}
	}
	c.configs[a.Entity].add(time.Now(), configs)
}

// History shows a day of the usual writes of each partition that has a leader, in records of one byte.
func (c *cluster) History(_ context.Context, topics []kafkaapi.TopicDescription) []kafkaapi.TopicLogs {
	defer c.look()()

	all := make([]kafkaapi.TopicLogs, len(topics))
	for i, topic := range topics {
		for _, p := range c.topics[topic.Name] {
			if p.leader >= 0 {
				bytes, first := p.written*int64(stored.Period.Seconds()), stored.Stamp{Time: time.Now().Add(-stored.Period)}
				all[i].Logs = append(all[i].Logs, stored.Log{Partition: p.number, End: bytes, Bytes: bytes, First: first})
			}
		}
	}
	return all
}

// LogRanges adds nothing to the sizes, because the logs of the model lose no records.
func (c *cluster) LogRanges(context.Context, []kafkaapi.TopicDescription) map[kafkaapi.Replica]kafkaapi.LogRange {
	return nil
}

func (c *cluster) FirstOffsets(_ context.Context, replicas []kafkaapi.Replica) (first map[kafkaapi.Replica]int64, err error) {
	defer c.look()()

	first = map[kafkaapi.Replica]int64{}
	for _, r := range replicas {
		if c.isOnline(c.topics[r.Topic][r.Partition], r.Broker) {
			first[r] = 0
		} else {
			err = kafkaapi.ErrBrokerUnavailable
		}
	}
	return first, err
}
