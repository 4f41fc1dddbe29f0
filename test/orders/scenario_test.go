// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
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
	static            string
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

const (
	// The IDs below liveBrokers answer.
	liveBrokers, downBroker = 3, 3
	records                 = 20
)

// topic has one partition. Half of its records are new, and the others are the oldest.
type topic struct {
	name             string
	replicas, inSync []int32
	oldest           time.Duration
	recordBytes      int64
}

func (t topic) bytes() int64 { return records * t.recordBytes }

// scenario is a cluster with the changes of one plan.
type scenario struct {
	*rand.Rand
	// used are the configs that get values. They are few, so that the changes meet.
	used      []*config
	topics    []topic
	start     world
	resources []*resource
}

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
		t := topic{name: name, oldest: pick(s, time.Hour, 3*day, 10*day, 40*day), recordBytes: pick[int64](s, 100, 100_000, 2_000_000)}
		t.replicas = shuffled(s, []int32{0, 1, 2})[:1+s.IntN(liveBrokers)]
		t.inSync = t.replicas[:1+s.IntN(len(t.replicas))]
		s.topics = append(s.topics, t)
		s.addEntity(acctest.Topic(name))
	}
	for id := range liveBrokers {
		s.addEntity(acctest.Broker(id))
	}
	s.addEntity(acctest.ClusterDefault)
	return s
}

// addEntity gives an entity its configs, and no resource, a create, an update, a destroy or a rename.
func (s *scenario) addEntity(e acctest.Entity) {
	from := s.changed(nil)
	to := s.changed(from)
	s.start[e] = from

	create, update, destroy := &resource{entity: e, to: to}, &resource{entity: e, from: from, to: to}, &resource{entity: e, from: from}
	s.resources = append(s.resources, pick(s, [][]*resource{nil, {create}, {create}, {update}, {destroy}, {destroy, create}}...)...)
}

// handOver replaces the configs and the resources. The first resource sets a value that the records need, and the next
// one resets it on another level. A third may do either.
func (s *scenario) handOver() {
	needed := pick(s, values{retentionMs: days(30)}, values{maxBytes: "5000000"})
	t := &s.topics[0]
	t.oldest, t.recordBytes, s.topics = 10*day, 2_000_000, s.topics[:1]
	levels := shuffled(s, []acctest.Entity{acctest.Topic(t.name), acctest.Broker(int(t.replicas[0])), acctest.ClusterDefault})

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
