// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Entity is a Kafka entity that has configs. Name is its name in Kafka's protocol.
type Entity struct {
	Type kmsg.ConfigResourceType
	Name string
}

// Topic returns the entity of a topic.
func Topic(name string) Entity { return Entity{kmsg.ConfigResourceTypeTopic, name} }

// Broker returns the entity of one broker.
func Broker(id int) Entity { return Entity{kmsg.ConfigResourceTypeBroker, strconv.Itoa(id)} }

// Group returns the entity of a consumer group.
func Group(name string) Entity { return Entity{kmsg.ConfigResourceTypeGroupConfig, name} }

// ClientMetrics returns the entity of a client metrics subscription.
func ClientMetrics(name string) Entity { return Entity{kmsg.ConfigResourceTypeClientMetrics, name} }

// ClusterDefault is the entity of the cluster-wide default of all brokers.
var ClusterDefault = Entity{kmsg.ConfigResourceTypeBroker, ""}

// String returns the entity as the provider's messages name it.
func (e Entity) String() string {
	switch {
	case e == ClusterDefault:
		return "the cluster default"
	case e.Type == kmsg.ConfigResourceTypeBroker:
		return "broker " + e.Name
	case e.Type == kmsg.ConfigResourceTypeGroupConfig:
		return fmt.Sprintf("group %q", e.Name)
	case e.Type == kmsg.ConfigResourceTypeClientMetrics:
		return fmt.Sprintf("client metrics subscription %q", e.Name)
	default:
		return fmt.Sprintf("topic %q", e.Name)
	}
}

// Source returns Kafka's source of the configs that are set on the entity itself.
func (e Entity) Source() kmsg.ConfigSource {
	switch {
	case e == ClusterDefault:
		return kmsg.ConfigSourceDynamicDefaultBrokerConfig
	case e.Type == kmsg.ConfigResourceTypeBroker:
		return kmsg.ConfigSourceDynamicBrokerConfig
	case e.Type == kmsg.ConfigResourceTypeGroupConfig:
		return kmsg.ConfigSourceGroupConfig
	case e.Type == kmsg.ConfigResourceTypeClientMetrics:
		return kmsg.ConfigSourceClientMetricsConfig
	default:
		return kmsg.ConfigSourceDynamicTopicConfig
	}
}

// Hidden stands for a value that brokers do not show.
const Hidden = "(hidden)"

// minInSyncReplicas is set to 1 on the cluster default by Kafka itself, if eligible leader replicas
// are enabled (KIP-966). It cannot be deleted there.
const minInSyncReplicas = "min.insync.replicas"

// Change is a change of configs by name: a text sets the value, nil deletes the config.
type Change map[string]any

// ExpectConfigs fails the test unless all brokers show exactly these configs as set on the entity.
// The min.insync.replicas that Kafka itself sets on the cluster default can be left out.
func (h *Harness) ExpectConfigs(e Entity, want map[string]string) {
	h.t.Helper()
	for _, broker := range h.brokersOf(e) {
		got, err := h.configsAt(h.t.Context(), broker, e)
		if _, named := want[minInSyncReplicas]; !named && e == ClusterDefault && got[minInSyncReplicas] == "1" {
			delete(got, minInSyncReplicas)
		}
		if err != nil || !maps.Equal(got, want) {
			h.t.Fatalf("Broker %d shows for %s %v (%v), want %v", broker, e, got, err, want)
		}
	}
}

// Configs returns the configs that are set on the entity.
func (h *Harness) Configs(e Entity) map[string]string {
	h.t.Helper()
	configs, err := h.configsAt(h.t.Context(), h.brokersOf(e)[0], e)
	if err != nil {
		h.t.Fatalf("Describe the configs of %s: %v", e, err)
	}
	return configs
}

// EffectiveConfig returns the value that a broker uses for one of its configs.
func (h *Harness) EffectiveConfig(broker int, key string) string {
	h.t.Helper()
	described, err := h.describe(h.t.Context(), broker, Broker(broker))
	if err != nil {
		h.t.Fatal(err)
	}
	for _, c := range described {
		if c.Name == key {
			return deref(c.Value)
		}
	}
	h.t.Fatalf("Broker %d does not describe %s", broker, key)
	return ""
}

// ChangeConfigs changes configs outside Terraform. It returns when all brokers show the change.
func (h *Harness) ChangeConfigs(e Entity, change Change) {
	h.t.Helper()
	brokers := h.brokersOf(e)
	if err := h.AlterConfigs(h.t.Context(), brokers[0], e, change); err != nil {
		h.t.Fatalf("Change the configs of %s outside Terraform: %v", e, err)
	}
	for _, broker := range brokers {
		h.WaitFor(fmt.Sprintf("broker %d to show the change of %s", broker, e), func(ctx context.Context) error {
			configs, err := h.configsAt(ctx, broker, e)
			for key, value := range change {
				if got, set := configs[key]; err == nil && (set != (value != nil) || set && got != Hidden && got != value) {
					err = fmt.Errorf("%s is %q", key, got)
				}
			}
			return err
		})
	}
}

// ResetBrokerConfigs deletes all configs that are set on brokers or on the cluster default.
func (h *Harness) ResetBrokerConfigs() {
	h.t.Helper()
	var entities []Entity
	for _, id := range h.brokersOf(ClusterDefault) {
		entities = append(entities, Broker(id))
	}
	// The brokers first, because their own values hide those of the default.
	for _, e := range append(entities, ClusterDefault) {
		change := Change{}
		for key, value := range h.Configs(e) {
			if e != ClusterDefault || key != minInSyncReplicas {
				change[key] = nil
			} else if value != "1" && h.AlterConfigs(h.t.Context(), h.brokersOf(e)[0], e, Change{key: nil}) != nil {
				change[key] = "1"
			}
		}
		if len(change) > 0 {
			h.ChangeConfigs(e, change)
		}
	}
}

// ExpectWrite fails the test unless the provider has sent exactly one write, with exactly this
// change. The configs of a broker must be sent to that broker.
func (h *Harness) ExpectWrite(e Entity, want Change) {
	h.t.Helper()
	writes := h.Requests.Writes()
	if len(writes) != 1 {
		h.t.Fatalf("%d writes, want one:\n%s", len(writes), h.Requests)
	}
	got, err := changeOf(writes[0], e)
	if err != nil {
		h.t.Fatalf("%v: %s", err, writes[0])
	}
	if !reflect.DeepEqual(got, want) {
		h.t.Fatalf("The write is %v, want %v", got, want)
	}
}

// ExpectCompleteWrite fails the test unless the provider has sent exactly one write, an
// AlterConfigs with exactly these configs.
func (h *Harness) ExpectCompleteWrite(e Entity, want map[string]string) {
	h.t.Helper()
	writes := h.Requests.Writes()
	if len(writes) != 1 {
		h.t.Fatalf("%d writes, want one:\n%s", len(writes), h.Requests)
	}
	body, ok := writes[0].Body.(*kmsg.AlterConfigsRequest)
	if !ok || len(body.Resources) != 1 || (Entity{body.Resources[0].ResourceType, body.Resources[0].ResourceName}) != e {
		h.t.Fatalf("Not an AlterConfigs of %s alone: %s", e, writes[0])
	}
	got := map[string]string{}
	for _, c := range body.Resources[0].Configs {
		got[c.Name] = deref(c.Value)
	}
	if !maps.Equal(got, want) {
		h.t.Fatalf("The write is %v, want %v", got, want)
	}
}

// changeOf returns the change that a request makes to an entity, and an error if it is about
// another one.
func changeOf(request testbed.Request, e Entity) (Change, error) {
	body, ok := request.Body.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || len(body.Resources) != 1 || (Entity{body.Resources[0].ResourceType, body.Resources[0].ResourceName}) != e {
		return nil, fmt.Errorf("the request does not change the configs of %s alone", e)
	}
	if e.Type == kmsg.ConfigResourceTypeBroker && e != ClusterDefault && e != Broker(request.Broker) {
		return nil, fmt.Errorf("the configs of %s were sent to broker %d", e, request.Broker)
	}
	change := Change{}
	for _, c := range body.Resources[0].Configs {
		switch {
		case c.Op == kmsg.IncrementalAlterConfigOpSet && c.Value != nil:
			change[c.Name] = *c.Value
		case c.Op == kmsg.IncrementalAlterConfigOpDelete && c.Value == nil:
			change[c.Name] = nil
		default:
			return nil, fmt.Errorf("%s is neither set to a value nor deleted: %s", c.Name, c.Op)
		}
	}
	return change, nil
}

// brokersOf returns the running brokers that can describe the entity: a broker describes only
// itself.
func (h *Harness) brokersOf(e Entity) []int {
	var ids []int
	for _, b := range h.Cluster.RunningBrokers() {
		if e.Type != kmsg.ConfigResourceTypeBroker || e == ClusterDefault || e == Broker(b.ID) {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

// configsAt returns the configs that are set on the entity, shown by one broker.
func (h *Harness) configsAt(ctx context.Context, broker int, e Entity) (map[string]string, error) {
	described, err := h.describe(ctx, broker, e)
	if err != nil {
		return nil, err
	}
	configs := map[string]string{}
	for _, c := range described {
		switch {
		case c.Source != e.Source():
		case c.IsSensitive:
			configs[c.Name] = Hidden
		default:
			configs[c.Name] = deref(c.Value)
		}
	}
	return configs, nil
}

func (h *Harness) describe(ctx context.Context, broker int, e Entity) ([]kmsg.DescribeConfigsResponseResourceConfig, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = e.Type, e.Name
	request.Resources = append(request.Resources, resource)
	response, err := request.RequestWith(ctx, h.Client.Broker(broker))
	if err != nil {
		return nil, err
	}
	described := response.Resources[0]
	return described.Configs, describeError(kerr.ErrorForCode(described.ErrorCode), described.ErrorMessage)
}

// AlterConfigs sends a change to one broker, and returns its error.
func (h *Harness) AlterConfigs(ctx context.Context, broker int, e Entity, change Change) error {
	if h.CompleteSets {
		return h.alterCompletely(ctx, broker, e, change)
	}
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	resource := kmsg.NewIncrementalAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = e.Type, e.Name
	for key, value := range change {
		c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		c.Name, c.Op = key, kmsg.IncrementalAlterConfigOpDelete
		if text, ok := value.(string); ok {
			c.Op, c.Value = kmsg.IncrementalAlterConfigOpSet, &text
		}
		resource.Configs = append(resource.Configs, c)
	}
	request.Resources = append(request.Resources, resource)
	response, err := request.RequestWith(ctx, h.Client.Broker(broker))
	if err != nil {
		return err
	}
	altered := response.Resources[0]
	return describeError(kerr.ErrorForCode(altered.ErrorCode), altered.ErrorMessage)
}

// alterCompletely sends all configs of the entity, changed. It returns an error if a hidden value
// would be lost.
func (h *Harness) alterCompletely(ctx context.Context, broker int, e Entity, change Change) error {
	configs, err := h.configsAt(ctx, broker, e)
	if err != nil {
		return err
	}
	for key, value := range change {
		delete(configs, key)
		if text, ok := value.(string); ok {
			configs[key] = text
		}
	}
	request := kmsg.NewPtrAlterConfigsRequest()
	resource := kmsg.NewAlterConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = e.Type, e.Name
	for key, value := range configs {
		if value == Hidden {
			return fmt.Errorf("the value of %s is hidden", key)
		}
		c := kmsg.NewAlterConfigsRequestResourceConfig()
		c.Name, c.Value = key, &value
		resource.Configs = append(resource.Configs, c)
	}
	request.Resources = append(request.Resources, resource)
	response, err := request.RequestWith(ctx, h.Client.Broker(broker))
	if err != nil {
		return err
	}
	altered := response.Resources[0]
	return describeError(kerr.ErrorForCode(altered.ErrorCode), altered.ErrorMessage)
}
