// SPDX-License-Identifier: MPL-2.0

package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

type values = acctest.Values

// facts describe the objects of a cluster, keyed by object. [anything] stands for every value.
type facts map[string]string

const anything = "*"

// declaration is a resource block.
type declaration struct {
	address string // such as kafka_quota.r1
	config  values
	needs   string // the address in depends_on, or empty
	want    facts
	// droppedConfig is set for a kafka_topic without config that had one in an earlier round.
	droppedConfig bool
}

func (d declaration) typeName() string { return typeOf(d.address) }

func typeOf(address string) string {
	typeName, _, _ := strings.Cut(address, ".")
	return typeName
}

// world has the objects of one run. Their names begin with the prefix.
type world struct {
	random *rand.Rand
	prefix string
	// brokers chooses broker configs. It is nil while another run manages them.
	brokers *rand.Rand
	changes int              // by disturb
	topics  map[string]shape // the topics that the last configuration declared
	// keepsPartitions is set if no configuration replaces a topic to remove partitions. If another apply
	// has added them, that is an error.
	keepsPartitions bool
}

// newWorld returns a world whose configurations depend on the seed alone.
func newWorld(seed uint64, prefix string, withBrokers bool) *world {
	w := &world{random: rand.New(rand.NewPCG(seed, 0)), prefix: prefix}
	if withBrokers {
		w.brokers = rand.New(rand.NewPCG(seed, 1))
	}
	return w
}

// name returns the name of the object number i.
func (w *world) name(i int) string { return fmt.Sprintf("%s-%c", w.prefix, 'a'+i) }

func (w *world) one(of ...string) string { return of[w.random.IntN(len(of))] }

// chance is true in this share of the calls.
func (w *world) chance(percent int) bool { return w.random.IntN(100) < percent }

// kind declares the objects of one resource type.
type kind struct {
	typeName string
	objects  int
	declare  func(w *world, i int) (values, facts)
}

var kinds = []kind{
	{"kafka_quota", 6, (*world).quota},
	{"kafka_user_scram_credential", 4, (*world).credential},
	{"kafka_group_config", 3, (*world).groupConfig},
	{"kafka_client_metrics_config", 3, (*world).clientMetrics},
	{"kafka_topic_config", existingTopics, (*world).existingConfig},
	{"kafka_topic_assignment", existingTopics, (*world).existingAssignment},
	{"kafka_acl", 8, (*world).acl},
}

const brokerConfig = "kafka_broker_config"

// kinds returns the types whose objects no other run manages.
func (w *world) kinds() []kind {
	all := slices.Clone(kinds)
	if w.brokers != nil {
		all = append(all, kind{brokerConfig, 4, (*world).brokerConfig})
	}
	return all
}

// takeovers is the accept_risks of random configurations. Their resources take over objects with other configs, and
// with passwords that a failed apply has left out of the state.
const takeovers = "overwrite:*"

// configuration returns a random configuration. From one to the next, resources take over the objects
// of each other, as with count.
func (w *world) configuration() []declaration {
	all := w.newTopics()
	for _, k := range w.kinds() {
		random := w.random
		if k.typeName == brokerConfig {
			random = w.brokers
		}
		order := random.Perm(k.objects)
		for i, object := range order[:random.IntN(k.objects+1)] {
			config, want := k.declare(w, object)
			all = append(all, declaration{address: fmt.Sprintf("%s.r%d", k.typeName, i), config: config, want: want})
		}
	}
	return all
}

// some returns a random part of the settings, at least one.
func (w *world) some(settings map[string]string) map[string]string {
	chosen := map[string]string{}
	keys := slices.Sorted(maps.Keys(settings))
	for _, i := range w.random.Perm(len(keys))[:1+w.random.IntN(len(keys))] {
		chosen[keys[i]] = settings[keys[i]]
	}
	return chosen
}

// text returns settings as a fact.
func text(settings map[string]string) string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		all = append(all, key+"="+settings[key])
	}
	return strings.Join(all, " ")
}

func (w *world) quota(i int) (values, facts) {
	user, client := w.name(i/3), w.name(i/3)
	entity, fact := values{"user": user}, "user="+user
	switch i % 3 {
	case 1:
		entity, fact = values{"client_id": client}, "client-id="+client
	case 2:
		entity, fact = values{"user": user, "client_id": client}, "client-id="+client+",user="+user
	}
	config, numbers := values{}, map[string]string{}
	for key, value := range w.some(map[string]string{
		"producer_byte_rate": strconv.Itoa(1e6 + w.random.IntN(1e6)), "consumer_byte_rate": strconv.Itoa(1e6 + w.random.IntN(1e6)), "request_percentage": w.one("50", "12.5", "0.1"),
	}) {
		number, _ := strconv.ParseFloat(value, 64)
		config[key], numbers[key] = number, value
	}
	return values{"entity": entity, "config": config}, facts{"quotas of " + fact: text(numbers)}
}

func (w *world) credential(i int) (values, facts) {
	user, mechanism := w.name(i/2), []string{"SCRAM-SHA-256", "SCRAM-SHA-512"}[i%2]
	iterations := 4096 + w.random.IntN(3)
	return values{"username": user, "scram_mechanism": mechanism, "scram_iterations": iterations, "password_wo": "canary-" + w.prefix, "password_wo_version": w.one("1", "2")},
		facts{fmt.Sprintf("%s of %s", mechanism, user): strconv.Itoa(iterations)}
}

func (w *world) groupConfig(i int) (values, facts) {
	config := w.some(map[string]string{
		"consumer.session.timeout.ms": w.one("46000", "50000", "60000"), "consumer.heartbeat.interval.ms": w.one("6000", "7000"), "share.session.timeout.ms": w.one("46000", "50000"),
	})
	return values{"group": w.name(i), "config": config}, facts{configsOf(acctest.Group(w.name(i))): text(config)}
}

func (w *world) clientMetrics(i int) (values, facts) {
	config := w.some(map[string]string{"interval.ms": w.one("60000", "90000"), "match": "client_id=" + w.one("a", "b")})
	config["metrics"] = w.one("org.apache.kafka.producer.", "org.apache.kafka.consumer.")
	return values{"name": w.name(i), "config": config}, facts{configsOf(acctest.ClientMetrics(w.name(i))): text(config)}
}

func (w *world) acl(i int) (values, facts) {
	principal, operation, pattern := "User:"+w.name(i%2), []string{"Read", "Write"}[i/2%2], []string{"Literal", "Prefixed"}[i/4]
	return values{
		"acl_principal": principal, "acl_operation": operation, "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": w.prefix, "resource_pattern_type_filter": pattern,
	}, facts{aclFact(principal, operation, pattern): "ALLOW"}
}

func aclFact(principal, operation, pattern string) string {
	return strings.ToLower(fmt.Sprintf("acl of %s to %s topics by %s name", principal, operation, pattern))
}

// brokerConfig declares the configs of a broker, or those of the cluster default as number 0.
func (w *world) brokerConfig(i int) (values, facts) {
	all := []map[string]string{{"max.connections.per.ip": "100000"}, {"max.connections.per.ip": "200000", "max.connections": "300000"}, {"max.connections": "400000"}}
	config := all[w.brokers.IntN(len(all))]
	if i == 0 {
		return values{"cluster_default": true, "config": config}, facts{configsOf(acctest.ClusterDefault): text(config)}
	}
	return values{"broker_id": i, "config": config}, facts{configsOf(acctest.Broker(i)): text(config)}
}
