// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

const day = 24 * time.Hour

// given has the facts by which a cluster differs from newCluster.
type given []fact

type fact func(*fakeCluster)

func (g given) cluster() *fakeCluster {
	c := newCluster()
	for _, add := range g {
		add(c)
	}
	return c
}

// and returns the facts with more.
func (g given) and(more ...fact) given { return slices.Concat(g, more) }

// values parses "key=value key=value".
func values(text string) risk.Values {
	all := risk.Values{}
	for pair := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(pair, "=")
		all[key] = strings.ReplaceAll(value, "?", risk.Unknown)
	}
	return all
}

func denied(r request) fact { return failing(r, deniedFor(r)) }

func failing(r request, err error) fact { return func(c *fakeCluster) { c.errs[r] = err } }

func hidesUnknown(c *fakeCluster) { c.hidesUnknown = true }

func down(id int32) fact { return func(c *fakeCluster) { c.brokers[id].isDown = true } }

func brokerHas(id int32, configs string) fact {
	return func(c *fakeCluster) { c.brokers[id].configs = values(configs) }
}

func defaultHas(configs string) fact { return func(c *fakeCluster) { c.defaults = values(configs) } }

func filesHave(configs ...string) fact {
	return func(c *fakeCluster) { c.static = values(strings.Join(configs, " ")) }
}

func protected(principals ...string) fact {
	return func(c *fakeCluster) { c.settings.Protected = principals }
}

func failOn(names ...risk.Name) fact {
	return func(c *fakeCluster) { c.settings.Policy.FailOn = names }
}

func accept(entries ...string) fact {
	return func(c *fakeCluster) { c.settings.Policy.Accept = entries }
}

// topic adds a topic with configs as values takes them. Without partitions, it has an empty one.
func topic(name, configs string, partitions ...fakePartition) fact {
	return func(c *fakeCluster) {
		added := &fakeTopic{configs: values(configs), partitions: slices.Clone(partitions)}
		if len(partitions) == 0 {
			added.partitions = []fakePartition{{}}
		}
		for i, p := range added.partitions {
			if p.replicas == nil {
				added.partitions[i].replicas = []int32{1, 2, 3}
			}
		}
		c.topics[name] = added
	}
}

func hidden(topic string) fact { return func(c *fakeCluster) { c.topics[topic].isHidden = true } }

// records returns a partition with records of one age.
func records(n int, age time.Duration) fakePartition { return fakePartition{}.then(n, age) }

func (p fakePartition) then(n int, age time.Duration) fakePartition {
	p.ages = slices.Concat(p.ages, slices.Repeat([]time.Duration{age}, n))
	return p
}

func (p fakePartition) on(replicas ...int32) fakePartition {
	p.replicas = replicas
	return p
}

func (p fakePartition) ofBytes(recordBytes int64) fakePartition {
	p.recordBytes = recordBytes
	return p
}

func (p fakePartition) localFrom(offset int64) fakePartition {
	p.local = offset
	return p
}

// fakeGroup builds a group.
type fakeGroup kafkaapi.ConsumerGroup

func groups(all ...fakeGroup) fact {
	return func(c *fakeCluster) {
		for _, g := range all {
			c.groups = append(c.groups, new(kafkaapi.ConsumerGroup(g)))
		}
	}
}

// consumer returns a group with two members that read the topics.
func consumer(name string, topics ...string) fakeGroup {
	g := fakeGroup{Name: name, ProtocolType: "consumer", Members: 2, Reads: map[string][]int32{}}
	for _, topic := range topics {
		g.Reads[topic] = []int32{0}
	}
	return g
}

// streams returns a Streams application with the classic protocol.
func streams(name string, inputs ...string) fakeGroup {
	g := consumer(name, inputs...)
	g.Streams = true
	return g
}

// withStreamsProtocol returns a group whose internal topics brokers show.
func (g fakeGroup) withStreamsProtocol(internal ...string) fakeGroup {
	g.ProtocolType, g.StreamsTopics = "streams", internal
	return g
}

func (g fakeGroup) ofType(protocol string) fakeGroup {
	g.ProtocolType = protocol
	return g
}

func (g fakeGroup) stopped() fakeGroup {
	g.Members, g.Reads, g.Streams = 0, nil, false
	return g
}

// rebalancing returns a classic group that shows neither its topics nor its assignor.
func (g fakeGroup) rebalancing() fakeGroup {
	g.Reads, g.ReadsUnknown, g.Streams = nil, true, false
	return g
}

// undescribed returns a group that brokers have only listed.
func (g fakeGroup) undescribed() fakeGroup {
	g.Members = -1
	return g.rebalancing()
}

// at returns the group with committed offsets for the first partitions of a topic.
func (g fakeGroup) at(topic string, offsets ...int64) fakeGroup {
	for i, offset := range offsets {
		g.Committed = kafkaapi.SetPartition(g.Committed, topic, int32(i), offset)
	}
	return g
}

// acl parses "Allow app Read Topic orders". A name that ends with a star after other characters is a prefix.
func acl(text string) kafkaapi.ACL {
	parts := append(strings.Fields(text), "kafka-cluster")
	parsed := kafkaapi.ACL{
		Permission: parts[0], Principal: "User:" + parts[1], Operation: parts[2], ResourceType: parts[3], ResourceName: parts[4],
		Host: "*", Pattern: "Literal",
	}
	if prefix, isPrefix := strings.CutSuffix(parsed.ResourceName, "*"); isPrefix && prefix != "" {
		parsed.ResourceName, parsed.Pattern = prefix, "Prefixed"
	}
	return parsed
}

func acls(texts ...string) fact {
	return func(c *fakeCluster) {
		for _, text := range texts {
			c.acls = append(c.acls, acl(text))
		}
	}
}

func removeACL(text string) *ACL { return &ACL{Before: acl(text)} }
func addACL(text string) *ACL    { return &ACL{After: acl(text)} }

// configsOf parses a change as values does. A key without a value is reset, and the value ? is unknown.
func configsOf(entity kafkaapi.Entity, text string) Configs {
	change := configset.Change{Set: values(text)}
	for key := range strings.FieldsSeq(text) {
		if !strings.Contains(key, "=") {
			delete(change.Set, key)
			change.Delete = append(change.Delete, key)
		}
	}
	return Configs{Entity: entity, Change: change, Request: entity.String() + text}
}

func setTopic(name, change string) *TopicConfigs {
	return &TopicConfigs{Configs: configsOf(kafkaapi.Topic(name), change)}
}

func setBroker(id int32, change string) *BrokerConfigs {
	return &BrokerConfigs{Configs: configsOf(kafkaapi.BrokerEntity(id), change)}
}

func setDefault(change string) *BrokerConfigs {
	return &BrokerConfigs{Configs: configsOf(kafkaapi.ClusterDefault(), change)}
}

// unreadDefault is setDefault for a resource that could not read the brokers.
func unreadDefault(change string) *BrokerConfigs {
	unread := setDefault(change)
	unread.Err = deniedFor(readBrokerConfigs)
	return unread
}
