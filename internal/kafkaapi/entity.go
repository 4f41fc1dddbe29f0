// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"fmt"
	"strconv"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// EntityType is Kafka's type of a config resource.
type EntityType int8

// The types of entities that have configs (KIP-133; loggers KIP-412, client metrics
// KIP-714, groups KIP-848).
const (
	EntityTopic         EntityType = 2
	EntityBroker        EntityType = 4
	EntityBrokerLogger  EntityType = 8
	EntityClientMetrics EntityType = 16
	EntityGroup         EntityType = 32
)

// Entity is one thing that has configs.
type Entity struct {
	Type EntityType
	// Name is the name of the topic or the id of the broker. For EntityBroker, the empty name
	// stands for the default of all brokers.
	Name string
}

// Topic returns the entity of a topic.
func Topic(name string) Entity { return Entity{Type: EntityTopic, Name: name} }

// BrokerEntity returns the entity of one broker.
func BrokerEntity(id int32) Entity {
	return Entity{Type: EntityBroker, Name: strconv.FormatInt(int64(id), 10)}
}

// BrokerLoggers returns the entity of the loggers of one broker. Its configs are their levels by the
// name of the logger.
func BrokerLoggers(id int32) Entity {
	return Entity{Type: EntityBrokerLogger, Name: strconv.FormatInt(int64(id), 10)}
}

// ClusterDefault returns the entity with the dynamic configs that all brokers inherit.
func ClusterDefault() Entity { return Entity{Type: EntityBroker} }

// ClientMetrics returns the entity of a subscription to metrics of clients.
func ClientMetrics(name string) Entity { return Entity{Type: EntityClientMetrics, Name: name} }

// Group returns the entity of a consumer, share or streams group.
func Group(name string) Entity { return Entity{Type: EntityGroup, Name: name} }

// String returns the entity as messages name it: `topic "orders"`, `broker 1`, `the cluster
// default`.
func (e Entity) String() string {
	switch {
	case e.Type == EntityTopic:
		return fmt.Sprintf("topic %q", e.Name)
	case e.Type == EntityBroker && e.Name == "":
		return "the cluster default"
	case e.Type == EntityBroker:
		return "broker " + e.Name
	case e.Type == EntityBrokerLogger:
		return "the loggers of broker " + e.Name
	case e.Type == EntityClientMetrics:
		return fmt.Sprintf("client metrics subscription %q", e.Name)
	case e.Type == EntityGroup:
		return fmt.Sprintf("group %q", e.Name)
	default:
		return fmt.Sprintf("entity of type %d %q", e.Type, e.Name)
	}
}

// requirements has the clusters that have configs for a type of entity. Topics and brokers have them on all.
var requirements = map[EntityType]string{
	EntityClientMetrics: "client metrics subscriptions need Kafka 3.7 or later in KRaft mode",
	EntityGroup:         "configs of groups need Kafka 4.0 or later",
	EntityBrokerLogger:  "log levels need Kafka 2.4 or later",
}

// BrokerID returns the id of a broker, also for its loggers. For every other entity, ok is false.
func (e Entity) BrokerID() (id int32, ok bool) {
	n, err := strconv.ParseInt(e.Name, 10, 32)
	return int32(n), err == nil && (e.Type == EntityBroker || e.Type == EntityBrokerLogger)
}

// Source is where the value of a config comes from, as in DescribeConfigs v1 (KIP-226).
type Source int8

// The config sources.
const (
	SourceDynamicTopic         Source = 1
	SourceDynamicBroker        Source = 2
	SourceDynamicDefaultBroker Source = 3
	SourceStaticBroker         Source = 4
	SourceDefault              Source = 5
	SourceDynamicBrokerLogger  Source = 6
	SourceClientMetrics        Source = 7
	SourceGroup                Source = 8
)

// ValueType is the type of a config, as in DescribeConfigs v3 (KIP-569, Kafka 2.6).
type ValueType int8

// The types of configs. Brokers return TypeUnknown before Kafka 2.6, and for configs that they do
// not know.
const (
	TypeUnknown  ValueType = 0
	TypeBoolean  ValueType = 1
	TypeString   ValueType = 2
	TypeInt      ValueType = 3
	TypeShort    ValueType = 4
	TypeLong     ValueType = 5
	TypeDouble   ValueType = 6
	TypeList     ValueType = 7
	TypeClass    ValueType = 8
	TypePassword ValueType = 9
)

// Config is a config of an entity.
type Config struct {
	Name string
	// Value is the effective value as the broker formats it. It is empty for a Sensitive config,
	// because brokers do not return these.
	Value string
	// Stored is the text that is stored on the entity itself, or else Value. It can differ from
	// Value on a broker, which parses the text and resolves references to config providers.
	Stored    string
	Source    Source
	Type      ValueType
	Sensitive bool
	// ReadOnly is a flag of the broker. Some configs with this flag can be set.
	ReadOnly bool
	// Synonyms are the values that the effective one was chosen from, the first wins. They are
	// returned with DescribeConfigsOptions.Synonyms.
	Synonyms []Synonym
	// Documentation is Kafka's description. It is returned with DescribeConfigsOptions.Documentation.
	Documentation string
}

// Synonym is a value for a config on one level. Its name can differ: retention.ms of a topic is
// log.retention.ms of a broker.
type Synonym struct {
	Name   string
	Value  string
	Source Source
}

// Static returns the synonym that is in effect without dynamic configs, or the zero value if there is none.
func (c Config) Static() Synonym {
	for _, synonym := range c.Synonyms {
		if synonym.Source == SourceStaticBroker || synonym.Source == SourceDefault {
			return synonym
		}
	}
	return Synonym{}
}

// ownSources has the sources of configs that are set on an entity, by its type.
var ownSources = map[EntityType]Source{
	EntityTopic: SourceDynamicTopic, EntityBroker: SourceDynamicBroker, EntityBrokerLogger: SourceDynamicBrokerLogger,
	EntityClientMetrics: SourceClientMetrics, EntityGroup: SourceGroup,
}

// Own reports whether the config is set on the entity itself and not inherited. It may be set to
// the default value.
func (e Entity) Own(c Config) bool {
	if e == ClusterDefault() {
		return c.Source == SourceDynamicDefaultBroker
	}
	own, ok := ownSources[e.Type]
	return ok && c.Source == own
}

// targetOf returns who can read and alter the configs of an entity: the broker itself for its own and
// for its loggers, any broker for all others. Any broker also rejects a name that is not an id.
func targetOf(e Entity) transport.Target {
	if id, only := e.BrokerID(); only {
		return transport.ToBroker(id)
	}
	return transport.Target{}
}
