// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opCreateTopics     = api{name: "CreateTopics", key: 19, newest: 7, acl: "CREATE", forwarded: true}
	opCreatePartitions = api{name: "CreatePartitions", key: 37, newest: 3, acl: "ALTER", forwarded: true}
)

// NewTopic is a topic to create.
type NewTopic struct {
	Name string
	// Partitions and ReplicationFactor are 0 for the defaults of the cluster.
	Partitions        int32
	ReplicationFactor int16
	// Assignment has the replicas of each partition, the preferred leader first. If it is set,
	// Partitions and ReplicationFactor must be 0.
	Assignment [][]int32
	Configs    map[string]string
}

// CreateTopic creates a topic and returns when all live brokers know it. If the response to the creation
// is lost and a topic as requested exists afterwards, that is a success. After the context ends, a
// request in progress gets some seconds more, because a caller that does not know the result loses the
// topic.
//
// inherited are the configs that the response showed as not set on the topic. There are none if it was lost or has no
// configs, as before Kafka 2.4 and for a principal that may not describe them.
func (c *Client) CreateTopic(ctx context.Context, t NewTopic) (inherited []string, _ error) {
	if ctx.Err() == nil {
		var cancel context.CancelFunc
		ctx, cancel = withGrace(ctx, creationGrace)
		defer cancel()
	}

	request := creation{NewTopic: t, created: new(atomic.Bool), inherited: new([]string)}
	if err := c.create(ctx, request); err != nil {
		return nil, err
	}
	return *request.inherited, nil
}

// creationGrace is how long a creation may continue after its context has ended.
const creationGrace = 5 * time.Second

// withGrace returns a context that ends some time after ctx.
func withGrace(ctx context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		cause := context.Cause(ctx)
		time.AfterFunc(grace, func() { cancel(cause) })
	})
	return longer, func() { stop(); cancel(nil) }
}

// ValidateTopic has the brokers check whether they would create a topic, and returns it as it would
// be: with the numbers of partitions and replicas, and with all configs, defaults included. Before
// Kafka 2.4, brokers do not return the defaults. The error may be ErrNotValidated.
func (c *Client) ValidateTopic(ctx context.Context, t NewTopic) (NewTopic, error) {
	if err := c.checkValidates(ctx, opCreateTopics); err != nil {
		return t, err
	}

	complete := t
	if err := c.create(ctx, creation{NewTopic: t, complete: &complete}); err != nil {
		return t, err
	}
	return complete, nil
}

func (c *Client) create(ctx context.Context, t creation) error {
	// A text that is too long would make the broker close the connection.
	if err := checkAlteration(Alteration{Entity: Topic(t.Name), Set: t.Configs}, map[Entity]bool{}); err != nil {
		return err
	}
	if !c.transport.IsKRaft() { // also before the first connection
		if err := c.CheckLeaders(ctx, t.NewTopic); err != nil {
			return err
		}
	}

	err, timeout := c.creations.Do(ctx, t)
	if timeout != nil && (t.validateOnly() || !t.created.Load()) {
		return timeout
	}
	return err
}

// creation is a NewTopic in a batch.
type creation struct {
	NewTopic
	// complete gets the defaults of the brokers. If it is set, the topic is only validated.
	complete *NewTopic
	// created is set once the topic exists. The request then only waits until all brokers know it.
	created *atomic.Bool
	// inherited gets the result of CreateTopic, before created is set.
	inherited *[]string
}

func (t creation) validateOnly() bool { return t.complete != nil }

// fitCreations keeps a request below KRaft's limit of records: one for each topic, partition and
// config.
func fitCreations(waiting []creation) int {
	records := 0
	for i, t := range waiting {
		records += 1 + max(int(t.Partitions), len(t.Assignment), 1) + len(t.Configs)
		if i > 0 && (i == maxEntities || records > maxRecords) {
			return i
		}
	}
	return len(waiting)
}

// sendCreations returns when all live brokers know the new topics.
func (c *Client) sendCreations(ctx context.Context, todo []creation) []error {
	errs, left := map[string]error{}, todo
	c.repeat(ctx, func() bool {
		for i, err := range c.creationWriter().run(ctx, left) {
			if errs[left[i].Name] = err; err == nil && !left[i].validateOnly() {
				left[i].created.Store(true) // before the wait for others, which an interrupt may end
			}
		}
		left = c.beingDeleted(ctx, todo, errs)
		return len(left) > 0
	})
	for _, t := range left {
		errs[t.Name] = ErrBeingDeleted
	}
	var created []string
	for _, t := range todo {
		if errs[t.Name] == nil && !t.validateOnly() {
			c.forgetPrefetched(Topic(t.Name))
			created = append(created, t.Name)
		}
	}
	c.awaitTopics(ctx, created, func(d TopicDescription) bool { return !errors.Is(d.Err, ErrUnknownTopic) && !isTemporary(d.Err) })
	return convert(todo, func(t creation) error { return errs[t.Name] })
}

// beingDeleted returns the topics that exist although no live broker knows them. A ZooKeeper cluster
// deletes a topic in the background, and until then rejects a new one of its name.
func (c *Client) beingDeleted(ctx context.Context, todo []creation, errs map[string]error) (left []creation) {
	if c.transport.IsKRaft() {
		return nil
	}
	existing := slices.DeleteFunc(slices.Clone(todo), func(t creation) bool { return !errors.Is(errs[t.Name], ErrTopicExists) })
	names := convert(existing, func(t creation) string { return t.Name })
	for i, d := range c.describeTopics(ctx, names) {
		if errors.Is(d.Err, ErrUnknownTopic) {
			left = append(left, existing[i])
		}
	}
	return left
}

func (c *Client) creationWriter() writer[creation, *sarama.CreateTopicsResponse] {
	return writer[creation, *sarama.CreateTopicsResponse]{
		client: c, request: creationRequest, errorOf: creationError, older: c.createWithCounts, readBack: c.notCreated,
		repeated: func(_ creation, code int16) bool { return code == kerr.TopicAlreadyExists.Code },
	}
}

// firstWithDefaultCounts is the first version of CreateTopics that accepts -1 for the defaults of
// the cluster (KIP-464, Kafka 2.4).
const firstWithDefaultCounts = 4

func creationRequest(todo []creation) transport.Request[*sarama.CreateTopicsResponse] {
	r := &sarama.CreateTopicsRequest{ValidateOnly: todo[0].validateOnly(), TopicDetails: map[string]*sarama.TopicDetail{}}
	request := transport.Request[*sarama.CreateTopicsResponse]{
		Message: createTopicsMessage(r), To: transport.ToController, Entities: len(todo), Write: !r.ValidateOnly,
	}
	for _, t := range todo {
		if t.usesDefaultCounts() {
			request.MinVersion = firstWithDefaultCounts
		}
		r.TopicDetails[t.Name] = t.detail()
	}
	return request
}

func (t NewTopic) detail() *sarama.TopicDetail {
	assignment := make(map[int32][]int32, len(t.Assignment))
	for partition, replicas := range t.Assignment {
		assignment[int32(partition)] = replicas
	}
	// -1 stands for the defaults of the cluster, and for the counts of an assignment.
	return &sarama.TopicDetail{
		NumPartitions:     cmp.Or(t.Partitions, -1),
		ReplicationFactor: cmp.Or(t.ReplicationFactor, -1),
		ReplicaAssignment: assignment,
		ConfigEntries:     configEntries(t.Configs),
	}
}

func creationError(t creation, _ int, response *sarama.CreateTopicsResponse) error {
	found, ok := response.TopicErrors[t.Name]
	if t.validateOnly() && orZero(found).Err == sarama.ErrThrottlingQuotaExceeded {
		return errQuotaUsedUp
	}
	err := outcome(opCreateTopics, Topic(t.Name), ok, orZero(found).Err, orZero(found).ErrMsg, slices.Collect(maps.Keys(t.Configs))...)
	// Brokers return the numbers and configs since Kafka 2.4 (KIP-525).
	switch r := response.TopicResults[t.Name]; {
	case err != nil || r == nil:
	case t.validateOnly():
		t.complete.Partitions, t.complete.ReplicationFactor, t.complete.Configs = r.NumPartitions, r.ReplicationFactor, make(map[string]string, len(r.Configs))
		for name, config := range r.Configs {
			t.complete.Configs[name] = transport.TextOf(config.Value)
		}
	default:
		*t.inherited = inheritedKeys(r.Configs)
	}
	return err
}

// inheritedKeys returns the configs whose value comes from a broker or is the default. An unknown source says nothing.
func inheritedKeys(configs map[string]*sarama.CreatableTopicConfigs) (keys []string) {
	sources := []Source{SourceDynamicBroker, SourceDynamicDefaultBroker, SourceStaticBroker, SourceDefault}
	for name, config := range configs {
		if slices.Contains(sources, Source(config.ConfigSource)) && !config.IsSensitive {
			keys = append(keys, name)
		}
	}
	return keys
}

// notCreated returns the topics that do not exist yet. One that exists with other settings was created
// by another tool at the same time.
func (c *Client) notCreated(ctx context.Context, todo []*change[creation]) (left []*change[creation]) {
	names := convert(todo, func(t *change[creation]) string { return t.item.Name })
	requests := convert(names, func(name string) configsRequest { return newConfigsRequest(Topic(name), DescribeConfigsOptions{}) })
	described := c.describeConfigs(ctx, requests)
	for i, d := range c.describeTopics(ctx, names) {
		switch t := todo[i]; {
		case d.Err != nil:
			left = append(left, t)
		case t.item.isLike(d, described[i]):
			t.err = nil
		default:
			t.err = newError(opCreateTopics, Topic(d.Name), kerr.TopicAlreadyExists.Code, "", nil)
		}
	}
	return left
}

// isLike reports whether a topic has the requested replicas, and the requested configs and no others.
// It does not compare values, because brokers may write them differently.
func (t NewTopic) isLike(d TopicDescription, configs EntityConfigs) bool {
	partitions := max(int(t.Partitions), len(t.Assignment))
	if partitions > 0 && len(d.Partitions) != partitions {
		return false
	}
	hidden := d.HidesReplicas()
	for i, p := range d.Partitions {
		otherFactor := t.ReplicationFactor > 0 && len(p.Replicas) != int(t.ReplicationFactor) && !hidden
		if otherFactor || t.Assignment != nil && !slices.Equal(p.Replicas, t.Assignment[i]) {
			return false
		}
	}
	set := 0
	for _, config := range configs.Configs {
		if _, requested := t.Configs[config.Name]; configs.Entity.Own(config) {
			if !requested {
				return false
			}
			set++
		}
	}
	return configs.Err != nil || set == len(t.Configs)
}

// NewPartitions are partitions to add to a topic.
type NewPartitions struct {
	Topic string
	// Count is how many partitions the topic will have.
	Count int32
	// Replicas has the replicas of each partition that is added, the preferred leader first. Each list
	// must be as long as those that the topic has. Nil lets the cluster choose.
	Replicas [][]int32
}

// AddPartitions adds partitions to a topic (CreatePartitions 37, KIP-195), and returns when all live brokers show them.
// With validateOnly, the brokers check the request and change nothing, or the error is ErrNotValidated.
func (c *Client) AddPartitions(ctx context.Context, added NewPartitions, validateOnly bool) error {
	if !validateOnly {
		c.forgetPrefetched(Topic(added.Topic))
	} else if err := c.checkValidates(ctx, opCreatePartitions); err != nil {
		return err
	}

	err := c.partitionsWriter(validateOnly).run(ctx, []NewPartitions{added})[0]
	if err == nil && !validateOnly {
		c.awaitTopics(ctx, []string{added.Topic}, func(d TopicDescription) bool {
			return d.Err != nil || len(d.Partitions) >= int(added.Count)
		})
	}
	return err
}

func (c *Client) partitionsWriter(validateOnly bool) writer[NewPartitions, *sarama.CreatePartitionsResponse] {
	return writer[NewPartitions, *sarama.CreatePartitionsResponse]{
		client: c, readBack: c.withoutPartitions,
		// "Topic already has N partitions."
		repeated: func(_ NewPartitions, code int16) bool { return code == kerr.InvalidPartitions.Code },
		request: func(todo []NewPartitions) transport.Request[*sarama.CreatePartitionsResponse] {
			r := &sarama.CreatePartitionsRequest{ValidateOnly: validateOnly, TopicPartitions: map[string]*sarama.TopicPartition{}}
			for _, t := range todo {
				r.TopicPartitions[t.Topic] = &sarama.TopicPartition{Count: t.Count, Assignment: t.Replicas}
			}
			return transport.Request[*sarama.CreatePartitionsResponse]{
				Message: createPartitionsMessage(r), To: transport.ToController, Entities: len(todo), Write: !validateOnly,
			}
		},
		errorOf: func(t NewPartitions, _ int, response *sarama.CreatePartitionsResponse) error {
			found, ok := response.TopicPartitionErrors[t.Topic]
			r := orZero(found)
			if validateOnly && r.Err == sarama.ErrThrottlingQuotaExceeded {
				return errQuotaUsedUp
			}
			return outcome(opCreatePartitions, Topic(t.Topic), ok, r.Err, r.ErrMsg)
		},
	}
}

// withoutPartitions returns the topics that do not have the wanted partitions yet. Brokers may take
// half a second to show new ones.
func (c *Client) withoutPartitions(ctx context.Context, todo []*change[NewPartitions]) (left []*change[NewPartitions]) {
	names := convert(todo, func(t *change[NewPartitions]) string { return t.item.Topic })
	for i, d := range c.describeTopics(ctx, names) {
		t := todo[i]
		switch count, wanted := len(d.Partitions), int(t.item.Count); {
		case d.Err == nil && count == wanted:
			t.err = nil
		case d.Err == nil && count > wanted && errors.Is(t.err, ErrInvalidReplicas):
			// Another client has added more: Kafka's error stands.
		default:
			left = append(left, t)
		}
	}
	return left
}

func createTopicsMessage(r *sarama.CreateTopicsRequest) transport.Message[*sarama.CreateTopicsResponse] {
	send := func(call transport.Call) (*sarama.CreateTopicsResponse, error) {
		r.Version, r.Timeout = call.Version, call.Timeout
		return call.Broker.CreateTopics(r)
	}
	throttle := func(r *sarama.CreateTopicsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opCreateTopics, send, throttle)
}

func createPartitionsMessage(r *sarama.CreatePartitionsRequest) transport.Message[*sarama.CreatePartitionsResponse] {
	send := func(call transport.Call) (*sarama.CreatePartitionsResponse, error) {
		r.Version, r.Timeout = call.Version, call.Timeout
		return call.Broker.CreatePartitions(r)
	}
	throttle := func(r *sarama.CreatePartitionsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opCreatePartitions, send, throttle)
}

func (c *Client) newCreationBatcher() *batching.Batcher[creation, error] {
	b := c.newBatcher(opCreateTopics, c.sendCreations)
	b.Fit = fitCreations
	b.Kind = func(t creation) any { return t.validateOnly() }
	b.Key = func(t creation) any { return t.Name }
	return b
}
