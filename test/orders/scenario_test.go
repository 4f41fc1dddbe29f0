// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// config is a config that topics inherit.
type config struct {
	ofTopic, ofBroker string
	kind              kmsg.ConfigType
	builtIn           string
	choices           []string
}

const day = 24 * time.Hour

func days(n int64) string { return strconv.FormatInt(n*day.Milliseconds(), 10) }

var (
	retentionMs    = &config{"retention.ms", "log.retention.ms", kmsg.ConfigTypeLong, days(7), []string{days(1), days(7), days(14), days(30), "-1"}}
	retentionBytes = &config{"retention.bytes", "log.retention.bytes", kmsg.ConfigTypeLong, "-1", []string{"1000", "5000000", "-1"}}
	policy         = &config{"cleanup.policy", "log.cleanup.policy", kmsg.ConfigTypeList, "delete", []string{"delete", "compact", "compact,delete"}}
	compactionLag  = &config{"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", kmsg.ConfigTypeLong, "0", []string{"0", days(5), days(60)}}
	maxBytes       = &config{"max.message.bytes", "message.max.bytes", kmsg.ConfigTypeInt, "1048588", []string{"1000", "50000", "1048588", "5000000"}}
	minInSync      = &config{"min.insync.replicas", "min.insync.replicas", kmsg.ConfigTypeInt, "1", []string{"1", "2", "3"}}

	configs = []*config{retentionMs, retentionBytes, policy, compactionLag, maxBytes, minInSync}
)

func (c *config) String() string { return c.ofTopic }

func (c *config) nameAt(e acctest.Entity) string {
	if isTopic(e) {
		return c.ofTopic
	}
	return c.ofBroker
}

func isTopic(e acctest.Entity) bool { return e.Type == kmsg.ConfigResourceTypeTopic }

// serverProperties stands for the static values of a broker. No resource changes them.
func serverProperties(broker int32) acctest.Entity {
	return acctest.Entity{Type: kmsg.ConfigResourceTypeBroker, Name: fmt.Sprint(broker, " (static)")}
}

// The IDs below liveBrokers answer.
const liveBrokers, downBroker = 3, 3

// scenario is a cluster with the changes of one plan.
type scenario struct {
	*rand.Rand
	// used are the configs that get values. They are few, so that the changes meet.
	used      []*config
	topics    layout
	start     world
	resources []*resource
}

func (s *scenario) initial() state { return state{s.start, s.topics} }

func pick[T any](s *scenario, choices ...T) T { return choices[s.IntN(len(choices))] }

func shuffled[T any](s *scenario, all []T) []T {
	all = slices.Clone(all)
	s.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (s *scenario) oneIn(n int) bool { return s.IntN(n) == 0 }

func newScenario(seed uint64) *scenario {
	s := &scenario{Rand: rand.New(rand.NewPCG(seed, 0)), start: world{}}
	s.used = pick(s, [][]*config{
		{retentionMs}, {maxBytes}, {minInSync}, {retentionMs, retentionBytes}, {retentionMs, policy}, {policy, compactionLag}, configs,
	}...)

	for _, name := range []string{"orders", "events"} {
		s.addTopic(name)
	}
	for id := range int32(liveBrokers) {
		s.addEntity(acctest.Broker(int(id)))
		s.start[serverProperties(id)] = s.changed(nil)
	}
	s.addEntity(acctest.ClusterDefault)

	for _, res := range s.resources {
		if res.imported = res.from; res.from != nil && s.oneIn(2) {
			res.imported = s.changed(res.from)
		}
		if res.stored = res.imported; res.from != nil && s.oneIn(2) {
			res.stored = s.changed(res.imported)
		}
	}
	return s
}

// usesMinimum reports whether min.insync.replicas gets values. Only then are replicas offline. None is then copied,
// because the rule about a copy with too few replicas is not the subject here.
func (s *scenario) usesMinimum() bool { return slices.Contains(s.used, minInSync) }

// addTopic adds a topic with one or two partitions, and the resources of its configs and its replicas.
func (s *scenario) addTopic(name string) {
	t, factor := topic{name: name}, 1+s.IntN(liveBrokers)
	if s.usesMinimum() && s.oneIn(2) {
		factor = liveBrokers // one replica can be offline, and another one take over
	}

	for range 1 + s.IntN(2) {
		p := partition{oldest: pick(s, time.Hour, 3*day, 10*day, 40*day), recordBytes: pick[int64](s, 100, 100_000, 2_000_000)}
		p.replicas = shuffled(s, []int32{0, 1, 2})[:factor]
		if s.usesMinimum() {
			p.offline = p.replicas[min(pick(s, 1, 2, 2, 3), factor):]
		}
		t.partitions = append(t.partitions, p)
	}
	s.topics = append(s.topics, t)

	e := acctest.Topic(name)
	mover := &resource{kind: ofReplicas, entity: e, moves: s.movesOf(t), waits: !s.usesMinimum() && s.oneIn(3)}
	switch s.IntN(5) {
	case 0:
		s.addEntity(e)
		return
	case 1:
		s.start[e] = s.changed(nil)
		mover.kind, mover.isManaged, mover.from, mover.to = ofBoth, true, s.start[e], s.changedBeforeMove(s.start[e])
	default:
		s.addEntity(e)
		mover.isManaged = s.oneIn(3)
	}

	if mover.writesConfigs() || s.topics.changesWith(mover.moves) {
		s.resources = append(s.resources, mover)
	}
}

// movesOf gives each partition another order, other brokers, one more broker, or the replicas that it has.
func (s *scenario) movesOf(t topic) moves {
	factor := len(t.partitions[0].replicas)
	if factor < liveBrokers && s.oneIn(3) {
		factor++
	}

	all := moves{}
	for number, p := range t.partitions {
		replicas := shuffled(s, []int32{0, 1, 2})[:factor]
		if s.usesMinimum() {
			inSync := p.inSync()
			replicas = slices.Concat(inSync[1:], inSync[:1], p.offline)
		}
		all[partitionID{t.name, int32(number)}] = replicas
	}
	return all
}

// changedBeforeMove is changed for a kafka_topic. It leaves out the changes of min.insync.replicas that this resource
// writes after its move.
func (s *scenario) changedBeforeMove(from values) values {
	for {
		to := s.changed(from)
		was, will := from.number(minInSync), to.number(minInSync)
		if isLater := will > max(was, 1) || will == 0 && was == 1; !isLater {
			return to
		}
	}
}

// addDownReplica gives the partitions of the first topic a replica on a broker that is down, which their moves keep.
func (s *scenario) addDownReplica() {
	t := s.topics[0]
	for i, p := range t.partitions {
		t.partitions[i].replicas = slices.Concat(p.replicas, []int32{downBroker})
		t.partitions[i].offline = slices.Concat(p.offline, []int32{downBroker})
	}

	for _, res := range s.resources {
		for id, replicas := range res.moves {
			if id.topic == t.name {
				res.moves[id], res.waits = slices.Concat(replicas, []int32{downBroker}), false
			}
		}
	}
}

// dropMoves removes the assignments, and lets each kafka_topic declare no replicas.
func (s *scenario) dropMoves() {
	s.resources = slices.DeleteFunc(s.resources, func(res *resource) bool { return !res.writesConfigs() })
	for _, res := range s.resources {
		res.moves = nil
	}
}

// dropHarmfulConfigs removes resources until no order of the others does a harm without moves. The risk of such a harm
// has the same ID as that of a move, and would stand in for it.
func (s *scenario) dropHarmfulConfigs() {
	all := s.resources
	s.resources = nil
	for _, res := range all {
		if s.resources = append(s.resources, res); len(s.harmsOfConfigs()) > 0 {
			s.resources = s.resources[:len(s.resources)-1]
		}
	}
}

// leaveMovesToBalance replaces the declared moves by a balance that demotes or empties a broker.
func (s *scenario) leaveMovesToBalance() {
	attribute, needsAllBrokers := "demoted", func(t topic) bool { return len(t.partitions[0].replicas) == liveBrokers }
	if !slices.ContainsFunc(s.topics, needsAllBrokers) && s.oneIn(2) {
		attribute = "brokers_to_empty"
	}

	s.dropMoves()
	goal := acctest.Values{attribute: []int32{s.topics[0].partitions[0].leader()}}
	s.resources = append(s.resources, &resource{kind: ofBalance, goal: goal})
}

// addEntity gives an entity its configs, and no resource, a create, an update, a destroy or a rename.
func (s *scenario) addEntity(e acctest.Entity) {
	from := s.changed(nil)
	to := s.changed(from)
	s.start[e] = from

	create, update, destroy := &resource{entity: e, to: to}, &resource{entity: e, from: from, to: to}, &resource{entity: e, from: from}
	s.resources = append(s.resources, pick(s, [][]*resource{nil, {create}, {create}, {update}, {destroy}, {destroy, create}}...)...)
}

// handOver replaces the topics, the configs and the resources. The first resource sets a value that the records need.
// The next one resets it on another level, or moves the partition to a broker that has no other such value.
func (s *scenario) handOver() {
	needed := pick(s, values{retentionMs: days(30)}, values{maxBytes: "5000000"})
	brokers := shuffled(s, []int32{0, 1, 2})
	p := partition{replicas: brokers[:1+s.IntN(liveBrokers)], oldest: 10 * day, recordBytes: 2_000_000}
	s.topics = layout{{name: "orders", partitions: []partition{p}}}

	own, leader := acctest.Topic("orders"), acctest.Broker(int(p.leader()))
	if s.oneIn(3) {
		target := slices.Concat(brokers[1:], brokers[:1])[:len(p.replicas)]
		s.start, s.resources = world{leader: needed}, []*resource{
			{entity: pick(s, own, acctest.Broker(int(target[0])), acctest.ClusterDefault), to: needed, isUnnamed: true},
			{kind: ofReplicas, entity: own, moves: moves{{own.Name, 0}: target}, isUnnamed: true},
		}
		return
	}

	levels := shuffled(s, []acctest.Entity{own, leader, acctest.ClusterDefault})
	s.start, s.resources = world{}, nil
	for i, e := range levels[:2+s.IntN(2)] {
		from, to := needed, values{}
		if i == 0 || i == 2 && s.oneIn(2) {
			from, to = to, from
		}
		s.start[e], s.resources = from, append(s.resources, &resource{entity: e, to: to, isUnnamed: true})
	}
}

// changed returns values of which some are set, some are reset and some stay.
func (s *scenario) changed(from values) values {
	to := values{}
	maps.Copy(to, from)
	for _, c := range s.used {
		if s.oneIn(2) {
			to[c] = pick(s, c.choices...)
		} else if s.oneIn(2) {
			delete(to, c)
		}
	}
	return to
}
