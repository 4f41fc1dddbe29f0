// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var opDescribeConfigs = api{name: "DescribeConfigs", key: 32, newest: 4, acl: "DESCRIBE_CONFIGS"}

// DescribeConfigsOptions are options of DescribeConfigs. By default, it returns all configs of an entity
// with their values and sources.
type DescribeConfigsOptions struct {
	Synonyms      bool
	Documentation bool
	// Keys are the names of the configs to return, none for all. A broker describes a thousand topics
	// by one key in an eighth of the time that all keys take. The response leaves out keys that the
	// entity does not have, and may contain others.
	Keys []string
	// At is the id of the broker to ask, for its own view after a write. Default: the broker itself
	// for the configs of a broker, any broker for all others.
	At *int32
	// Again is for PrefetchedConfigs after a refresh has read the entity. A prefetched response serves one
	// call, so these reads have a prefetch of their own.
	Again bool
}

// EntityConfigs is the response of DescribeConfigs for one entity.
type EntityConfigs struct {
	Entity  Entity
	Configs []Config
	Err     error
}

// DescribeConfigs returns the configs of each entity, in the same order (DescribeConfigs 32).
func (c *Client) DescribeConfigs(ctx context.Context, entities []Entity, opts DescribeConfigsOptions) []EntityConfigs {
	requests := convert(entities, func(e Entity) configsRequest { return newConfigsRequest(e, opts) })
	found, errs := c.configs.DoAll(ctx, requests)
	for i, err := range errs {
		if err != nil {
			found[i] = EntityConfigs{Entity: entities[i], Err: err}
		}
	}
	return found
}

// DescribeClusterDefault returns the cluster default. The same request asks the broker that responds for its own
// configs, which show whether it uses the default. The caller can ignore an error of these.
func (c *Client) DescribeClusterDefault(ctx context.Context) (defaults, broker EntityConfigs) {
	id, err := c.transport.AnyBroker(ctx)
	if err != nil {
		return EntityConfigs{Entity: ClusterDefault(), Err: err}, EntityConfigs{Err: err}
	}

	both := c.DescribeConfigs(ctx, []Entity{ClusterDefault(), BrokerEntity(id)}, DescribeConfigsOptions{At: &id})
	if errors.Is(both[0].Err, ErrBrokerUnavailable) { // any other broker can describe the default
		both[0] = c.DescribeConfigs(ctx, []Entity{ClusterDefault()}, DescribeConfigsOptions{})[0]
	}
	return both[0], both[1]
}

// configsRequest is one entity of a DescribeConfigs.
type configsRequest struct {
	configsKind
	entity Entity
	// keys are the configs to return, none for all.
	keys []string
}

// configsKind is the same for all entities of a DescribeConfigs. A broker rejects all of them if it
// does not know the type of one.
type configsKind struct {
	to                      transport.Target
	entities                EntityType
	synonyms, documentation bool
}

func newConfigsRequest(e Entity, opts DescribeConfigsOptions) configsRequest {
	kind := configsKind{to: targetOf(e), entities: e.Type, synonyms: opts.Synonyms, documentation: opts.Documentation}
	if opts.At != nil {
		kind.to = transport.ToBroker(*opts.At)
	}
	return configsRequest{configsKind: kind, entity: e, keys: opts.Keys}
}

func (r configsRequest) kind() any { return r.configsKind }

// maxDescribed returns how many entities a request can name that asks for these keys of each. All configs
// of 250 topics take a broker about 50 ms, two configs of a thousand topics 25 ms.
func maxDescribed(keys []string) int {
	if len(keys) > 0 && len(keys) <= 5 {
		return 1000
	}
	return 250
}

func fitConfigs(waiting []configsRequest) int {
	most := len(waiting)
	for _, r := range waiting {
		most = min(most, maxDescribed(r.keys))
	}
	return most
}

// describeConfigs sends requests of one kind together, and repeats those for entities that are not
// ready. The results are in the same order.
func (c *Client) describeConfigs(ctx context.Context, requests []configsRequest) []EntityConfigs {
	found := make(map[Entity]EntityConfigs, len(requests))
	todo := joinKeys(requests)
	c.repeat(ctx, func() bool {
		var again []configsRequest
		for i, f := range c.describeEntities(ctx, todo) {
			if found[f.Entity] = f; isTemporary(f.Err) {
				again = append(again, todo[i])
			}
		}
		todo = again
		return len(todo) > 0
	})
	return convert(requests, func(r configsRequest) EntityConfigs { return found[r.entity] })
}

// joinKeys makes one request of those for the same entity, because a DescribeConfigs can name each
// entity only once.
func joinKeys(requests []configsRequest) []configsRequest {
	joined := make([]configsRequest, 0, len(requests))
	places := make(map[Entity]int, len(requests))
	for _, r := range requests {
		i, seen := places[r.entity]
		switch {
		case !seen:
			places[r.entity] = len(joined)
			joined = append(joined, r)
		case len(joined[i].keys) == 0 || len(r.keys) == 0:
			joined[i].keys = nil
		default:
			keys := slices.Concat(joined[i].keys, r.keys)
			slices.Sort(keys)
			joined[i].keys = slices.Compact(keys)
		}
	}
	return joined
}

// describeEntities sends one request and returns a result for each entity.
func (c *Client) describeEntities(ctx context.Context, requests []configsRequest) []EntityConfigs {
	kind := requests[0].configsKind
	r := &sarama.DescribeConfigsRequest{IncludeSynonyms: kind.synonyms, IncludeDocumentation: kind.documentation}
	for _, w := range requests {
		// Only the synonyms show which text is stored on a broker.
		r.IncludeSynonyms = r.IncludeSynonyms || w.entity.Type == EntityBroker && w.entity.Name != ""
		r.Resources = append(r.Resources, &sarama.ConfigResource{Type: sarama.ConfigResourceType(w.entity.Type), Name: w.entity.Name, ConfigNames: w.keys})
	}
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeConfigsResponse]{
		Message: describeConfigsMessage(r), To: kind.to, Entities: len(requests),
	})
	if err != nil {
		return convert(requests, func(r configsRequest) EntityConfigs { return EntityConfigs{Entity: r.entity, Err: err} })
	}
	found := configsOf(response, requests)
	if response.Version <= lastWithoutAbsentTopics && kind.entities == EntityTopic {
		c.markAbsentTopics(ctx, found)
	}
	return found
}

// lastWithoutAbsentTopics is the last version of DescribeConfigs whose brokers (Kafka 1.1) return
// the defaults for a topic that does not exist.
const lastWithoutAbsentTopics = 1

// markAbsentTopics sets the error of topics that do not exist.
func (c *Client) markAbsentTopics(ctx context.Context, found []EntityConfigs) {
	names := convert(found, func(f EntityConfigs) string { return f.Entity.Name })
	for i, d := range c.describeTopics(ctx, names) {
		if found[i].Err == nil && d.Err != nil {
			found[i] = EntityConfigs{Entity: found[i].Entity, Err: d.Err}
		}
	}
}

// configsOf converts a response of DescribeConfigs. It returns one result for each request.
func configsOf(response *sarama.DescribeConfigsResponse, requests []configsRequest) []EntityConfigs {
	byEntity := make(map[Entity]sarama.ResourceResponse, len(response.Resources))
	for _, r := range response.Resources {
		byEntity[Entity{Type: EntityType(r.Type), Name: r.Name}] = *r
	}
	all := make([]EntityConfigs, 0, len(requests))
	for _, request := range requests {
		found := EntityConfigs{Entity: request.entity}
		r, ok := byEntity[found.Entity]
		if needs := requirements[found.Entity.Type]; needs != "" && (!ok || r.ErrorCode == kerr.InvalidRequest.Code && r.Name != "") {
			// Brokers do not know the type: Kafka 2.2 leaves the entity out, later versions return this
			// code. The only other reason for the code is an empty name.
			found.Err = fmt.Errorf("%s: %w", needs, ErrUnsupported)
		} else if found.Err = outcome(opDescribeConfigs, found.Entity, ok, r.ErrorCode, &r.ErrorMsg); found.Err == nil {
			found.Configs = convert(r.Configs, func(c *sarama.ConfigEntry) Config {
				return configOf(c, found.Entity, response.Version)
			})
		}
		all = append(all, found)
	}
	return all
}

func configOf(c *sarama.ConfigEntry, e Entity, version int16) Config {
	found := Config{
		Name: c.Name, Value: c.Value, Source: Source(c.Source), Type: ValueType(c.Type),
		Sensitive: c.Sensitive, ReadOnly: c.ReadOnly, Documentation: transport.TextOf(c.Documentation),
	}
	if version == 0 {
		found.Source = sourceOfVersion0(c.Default, e)
	}
	if found.Sensitive {
		found.Value = ""
	}
	for _, s := range c.Synonyms {
		found.Synonyms = append(found.Synonyms, Synonym{Name: s.ConfigName, Value: s.ConfigValue, Source: Source(s.Source)})
	}
	found.Stored = stored(found, e)
	return found
}

// stored returns the text that is stored on the entity itself. It is the first of the synonyms.
func stored(c Config, e Entity) string {
	if !e.Own(c) || c.Sensitive || len(c.Synonyms) == 0 || c.Synonyms[0].Source != c.Source {
		return c.Value
	}
	return c.Synonyms[0].Value
}

// sourceOfVersion0 returns the source of a config from the is_default flag of DescribeConfigs v0
// (Kafka 0.11 and 1.0). For a topic, the flag says whether the config is set on it. For a broker, it
// says whether the config is in its file.
func sourceOfVersion0(isDefault bool, e Entity) Source {
	switch {
	case isDefault:
		return SourceDefault
	case e.Type == EntityTopic:
		return SourceDynamicTopic
	default:
		return SourceStaticBroker
	}
}

// ConfirmMissing returns the configs that one broker found. If that broker does not know the entity, it asks
// all live brokers with the same options, because some do not know a new topic yet.
func (c *Client) ConfirmMissing(ctx context.Context, found EntityConfigs, opts DescribeConfigsOptions) EntityConfigs {
	if !errors.Is(found.Err, ErrUnknownTopic) {
		return found
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return EntityConfigs{Entity: found.Entity, Err: err}
	}

	describe := func(ctx context.Context, broker int32) EntityConfigs {
		at := opts
		at.At = &broker
		return c.DescribeConfigs(ctx, []Entity{found.Entity}, at)[0]
	}
	for again := range askBrokers(ctx, cluster, len(cluster.Brokers), describe) {
		if again.Err == nil {
			return again
		}
	}
	return found
}

// ConfigNames returns the names of the configs.
func ConfigNames(configs []Config) []string {
	return convert(configs, func(c Config) string { return c.Name })
}

// FindConfig returns the config with a name.
func FindConfig(configs []Config, name string) (Config, bool) {
	return find(configs, func(c Config) bool { return c.Name == name })
}

func describeConfigsMessage(r *sarama.DescribeConfigsRequest) transport.Message[*sarama.DescribeConfigsResponse] {
	send := func(call transport.Call) (*sarama.DescribeConfigsResponse, error) {
		r.Version = call.Version
		if mayIgnoreNamedConfigs(call) {
			for _, resource := range r.Resources {
				resource.ConfigNames = nil
			}
		}
		return call.Broker.DescribeConfigs(r)
	}
	throttle := func(r *sarama.DescribeConfigsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDescribeConfigs, send, throttle)
}

func (c *Client) newConfigsBatcher() *batching.Batcher[configsRequest, EntityConfigs] {
	b := c.newBatcher(opDescribeConfigs, c.describeConfigs)
	b.Doing = func(r configsRequest) string { return waitingFor(r.to, opDescribeConfigs) }
	b.Fit = fitConfigs
	b.Kind = configsRequest.kind
	return b
}
