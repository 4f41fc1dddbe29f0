// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// fakeCluster has the facts of a small cluster in memory. It tests what the checks make of facts. That Kafka has such
// facts is for the tests on real brokers to show.
type fakeCluster struct {
	now time.Time
	// delay is the time that a reading of timestamps takes.
	delay time.Duration

	brokers map[int32]*fakeBroker
	// static are the configs in the files of all brokers, and defaults those of the cluster default.
	static, defaults risk.Values
	// onlyOfTopics are inherited configs that brokers describe for each topic, and for themselves under another name.
	onlyOfTopics risk.Values
	topics       map[string]*fakeTopic
	groups       []*kafkaapi.ConsumerGroup
	acls         []kafkaapi.ACL
	credentials  map[kafkaapi.ScramCredential]int32
	quotas       allQuotas
	transactions []kafkaapi.Transaction
	// damagedUser has an error in the list of credentials.
	damagedUser string

	dialect       kafkaapi.ACLDialect
	configDialect kafkaapi.ConfigDialect
	features      map[string]int16
	isUncapped    bool
	// forgets has the results of ForgetsTopicConfigs, and dropsHours those of DropsRetentionHours.
	forgets, dropsHours struct{ may, certainly bool }
	// overestimatesTiered is the result of OverestimatesTieredLogs. mayBeTiered: a broker has at least Kafka 3.5.
	overestimatesTiered, mayBeTiered bool
	// hidesUnknown says that Terraform may describe no other topics and transactional IDs than the existing ones.
	hidesUnknown bool
	// omitsOverridden says that the description of a topic lacks the values that its own configs override.
	omitsOverridden bool
	settings        Settings

	// errs has the requests that fail, and sent all that the checks have made.
	errs map[request]error
	mu   sync.Mutex
	sent map[request]int
}

type fakeBroker struct {
	configs risk.Values
	// static are the configs that only its own file has.
	static risk.Values
	isDown bool
}

// request is a kind of facts.
type request string

const (
	readACLs          request = "ACLs"
	readBrokers       request = "brokers"
	readBrokerConfigs request = "broker configs"
	readCredentials   request = "credentials"
	readFollowers     request = "followers"
	readGroups        request = "groups"
	readLocalOffsets  request = "local offsets"
	readLogs          request = "logs"
	readOffsets       request = "offsets"
	readOffsetsByTime request = "offsets by time"
	readPartitions    request = "partitions"
	readProducers     request = "producers"
	readQuotas        request = "quotas"
	readSizes         request = "sizes"
	readTopicConfigs  request = "topic configs"
	readTopicNames    request = "topic names"
	readTransactions  request = "transactions"
	readWrites        request = "writes"
)

// newCluster returns three brokers without topics. Terraform is the user "terraform".
func newCluster() *fakeCluster {
	return &fakeCluster{
		now:      time.Now(),
		brokers:  map[int32]*fakeBroker{1: {}, 2: {}, 3: {}},
		topics:   map[string]*fakeTopic{},
		quotas:   allQuotas{},
		errs:     map[request]error{},
		sent:     map[request]int{},
		settings: Settings{IsDiscarded: func(request string) bool { return request == "discarded" }},
	}
}

// deniedFor returns Kafka's error for a missing ACL. Messages then say "permission for" and the subject.
func deniedFor[S ~string](subject S) error {
	return &kafkaapi.Error{Code: 29, CodeName: "TOPIC_AUTHORIZATION_FAILED", Permission: "permission for " + string(subject)}
}

// send records a request, and returns its error.
func (c *fakeCluster) send(r request) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent[r]++
	return c.errs[r]
}

// count returns how often the checks have made a request.
func (c *fakeCluster) count(r request) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sent[r]
}

func (c *fakeCluster) Features(context.Context) (map[string]int16, error) { return c.features, nil }

func (c *fakeCluster) ACLDialect() kafkaapi.ACLDialect { return c.dialect }
func (c *fakeCluster) CapsMinInSync() bool             { return !c.isUncapped }

func (c *fakeCluster) ConfigDialect() kafkaapi.ConfigDialect { return c.configDialect }

func (c *fakeCluster) ForgetsTopicConfigs() (may, certainly bool) {
	return c.forgets.may, c.forgets.certainly
}

func (c *fakeCluster) DropsRetentionHours() (may, certainly bool) {
	return c.dropsHours.may, c.dropsHours.certainly
}

func (c *fakeCluster) OverestimatesTieredLogs() bool { return c.overestimatesTiered }

func (c *fakeCluster) MayHaveTieredLogs() bool { return c.overestimatesTiered || c.mayBeTiered }

func (c *fakeCluster) Identity(context.Context) kafkaapi.Identity {
	return kafkaapi.Identity{Names: []string{"terraform"}, ClientID: "provider", Protocol: "SASL_SSL", Address: "192.0.2.1"}
}

func (c *fakeCluster) Cluster(context.Context) (cluster kafkaapi.Cluster, err error) {
	if err := c.send(readBrokers); err != nil {
		return cluster, err
	}
	for _, id := range c.live() {
		cluster.Brokers = append(cluster.Brokers, kafkaapi.Broker{ID: id, Address: fmt.Sprintf("broker-%d.example:9092", id)})
	}
	return cluster, nil
}

func (c *fakeCluster) live() []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.brokers)), func(id int32) bool { return c.brokers[id].isDown })
}

func (c *fakeCluster) AllACLs(context.Context) ([]kafkaapi.ACL, error) {
	return c.acls, c.send(readACLs)
}

func (c *fakeCluster) ScramSnapshot(context.Context) (kafkaapi.ScramLookup, error) {
	return func(credential kafkaapi.ScramCredential) (int32, error) {
		if credential.User == c.damagedUser {
			return 0, &kafkaapi.Error{Code: -1, CodeName: "UNKNOWN_SERVER_ERROR"}
		}
		return c.credentials[credential], nil
	}, c.send(readCredentials)
}

func (c *fakeCluster) AllQuotas(context.Context) (allQuotas, error) {
	if err := c.send(readQuotas); err != nil {
		return nil, err
	}
	return c.quotas, nil
}

// ConsumerGroups returns the groups also with an error, which then stands for other groups.
func (c *fakeCluster) ConsumerGroups(context.Context) ([]*kafkaapi.ConsumerGroup, error) {
	return slices.Clone(c.groups), c.send(readGroups)
}

func (c *fakeCluster) TransactionalIDs(context.Context) (map[int32][]string, error) {
	ids := map[int32][]string{}
	for _, t := range c.transactions {
		ids[1] = append(ids[1], t.ID)
	}
	return ids, c.send(readTransactions)
}

func (c *fakeCluster) LastTransactions(_ context.Context, _ int32, ids []string) ([]kafkaapi.Transaction, error) {
	return slices.DeleteFunc(slices.Clone(c.transactions), func(t kafkaapi.Transaction) bool { return !slices.Contains(ids, t.ID) }), nil
}

func (c *fakeCluster) MayDescribeTransactionalID(context.Context, string) (bool, error) {
	return !c.hidesUnknown, nil
}

// kafkaDefaults has the configs that the fake describes, with their names for brokers.
var kafkaDefaults = risk.Values{
	"compression.type":                    "producer",
	"log.cleaner.delete.retention.ms":     "86400000",
	"log.cleaner.min.compaction.lag.ms":   "0",
	"log.cleanup.policy":                  "delete",
	"log.index.interval.bytes":            "4096",
	"log.index.size.max.bytes":            "10485760",
	"log.message.timestamp.after.max.ms":  "9223372036854775807",
	"log.message.timestamp.before.max.ms": "9223372036854775807",
	"log.message.timestamp.type":          "CreateTime",
	"log.retention.bytes":                 "-1",
	"log.retention.ms":                    "604800000",
	"log.roll.ms":                         "604800000",
	"log.segment.bytes":                   "1073741824",
	"max.connections.per.ip":              "2147483647",
	"message.max.bytes":                   "1048588",
	"min.insync.replicas":                 "1",
	"unclean.leader.election.enable":      "false",
}

func (c *fakeCluster) PrefetchedConfigs(ctx context.Context, e kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) kafkaapi.EntityConfigs {
	return c.DescribeConfigs(ctx, []kafkaapi.Entity{e}, options)[0]
}

func (c *fakeCluster) DescribeConfigs(_ context.Context, entities []kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) []kafkaapi.EntityConfigs {
	found := make([]kafkaapi.EntityConfigs, len(entities))
	for i, entity := range entities {
		at, isBroker := entity.BrokerID()
		var err error
		if isBroker {
			err = c.send(readBrokerConfigs)
		} else {
			at = *cmp.Or(options.At, &c.live()[0])
			_, err = c.topic(readTopicConfigs, entity.Name)
		}
		if c.brokers[at].isDown {
			err = kafkaapi.ErrBrokerUnavailable
		}

		found[i] = kafkaapi.EntityConfigs{Entity: entity, Err: err}
		if err == nil {
			found[i].Configs = c.configsAt(at, entity, options)
		}
	}
	return found
}

// configsAt returns the configs of a topic or a broker as one broker describes them.
func (c *fakeCluster) configsAt(broker int32, entity kafkaapi.Entity, options kafkaapi.DescribeConfigsOptions) []kafkaapi.Config {
	layers := map[string][]kafkaapi.Synonym{}
	if entity.Type == kafkaapi.EntityTopic {
		for name, value := range c.topics[entity.Name].configs {
			layers[name] = []kafkaapi.Synonym{layer(name, value, kafkaapi.SourceDynamicTopic)}
		}
		for name, value := range c.onlyOfTopics {
			layers[name] = append(layers[name], layer(name, value, kafkaapi.SourceStaticBroker))
		}
	}

	static := risk.Values{}
	maps.Copy(static, c.static)
	maps.Copy(static, c.brokers[broker].static)

	sources := []kafkaapi.Source{kafkaapi.SourceDynamicBroker, kafkaapi.SourceDynamicDefaultBroker, kafkaapi.SourceStaticBroker, kafkaapi.SourceDefault}
	for i, values := range []risk.Values{c.brokers[broker].configs, c.defaults, static, kafkaDefaults} {
		for brokerName, value := range values {
			name := strings.NewReplacer(".hours", ".ms", ".minutes", ".ms").Replace(brokerName)
			if entity.Type != kafkaapi.EntityBroker {
				name, _ = risk.LayerKey(name)
			}
			if !c.omitsOverridden || len(layers[name]) == 0 || layers[name][0].Source != kafkaapi.SourceDynamicTopic {
				layers[name] = append(layers[name], layer(brokerName, value, sources[i]))
			}
		}
	}

	var configs []kafkaapi.Config
	for _, name := range slices.Sorted(maps.Keys(layers)) {
		first := layers[name][0]
		config := kafkaapi.Config{Name: name, Value: milliseconds(first.Name, first.Value), Source: first.Source}
		if options.Synonyms {
			config.Synonyms = layers[name]
		}
		if entity.Type == kafkaapi.EntityBroker && first.Name != name { // Kafka describes only the hours or minutes then
			configs = append(configs, kafkaapi.Config{Name: first.Name, Value: first.Value, Source: first.Source})
			config = kafkaapi.Config{Name: name, Source: kafkaapi.SourceDefault}
		}
		if len(options.Keys) == 0 || slices.Contains(options.Keys, name) {
			configs = append(configs, config)
		}
	}
	return configs
}
