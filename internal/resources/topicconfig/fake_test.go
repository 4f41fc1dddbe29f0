// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

const (
	orders       = "orders"
	wholeTopic   = "kafka_topic"
	brokerConfig = "kafka_broker_config"
)

func ofWholeTopic(config configs) values { return values{"name": orders, "config": config} }
func ofDefault(config configs) values    { return values{"cluster_default": true, "config": config} }

// fakeCluster has eligible leader replicas, and the topic orders with one partition.
type fakeCluster struct {
	t  *testing.T
	tf *acctest.Terraform
	// isOffline says that the partition has no leader and no replica in sync.
	isOffline atomic.Bool
	// isSilent says that a Metadata request which names the topic gets no response.
	isSilent atomic.Bool
	// refusal is the response to a write of the topic's configs, and to its validation.
	refusal atomic.Pointer[kerr.Error]
	writes  atomic.Int32

	addresses []string
	offline   *kmsg.MetadataResponse
	defaults  map[string]*string
}

// startFake creates the topic with these configs.
func startFake(t *testing.T, own configs) *fakeCluster {
	t.Helper()
	fake := kfake.MustCluster(kfake.NumBrokers(3))
	t.Cleanup(fake.Close)
	c := &fakeCluster{t: t, tf: terraform(t, fake.ListenAddrs()...), addresses: fake.ListenAddrs(), defaults: map[string]*string{}}

	c.offline = createOrders(t, fake, own)
	partition := &c.offline.Topics[0].Partitions[0]
	partition.Leader, partition.ISR = -1, nil

	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		if read, ok := request.(*kmsg.MetadataRequest); ok && len(read.Topics) > 0 && c.isSilent.Load() {
			return nil, nil, true
		}
		response := c.respond(request)
		return response, nil, response != nil
	})
	return c
}

// respond returns nil for the requests that kfake answers itself. It would store the cluster default for only one broker.
func (c *fakeCluster) respond(request kmsg.Request) kmsg.Response {
	switch request := request.(type) {
	case *kmsg.MetadataRequest:
		if c.isOffline.Load() {
			response := *c.offline
			response.Version = request.Version
			return &response
		}
	case *kmsg.DescribeConfigsRequest:
		if request.Resources[0].ResourceType == kmsg.ConfigResourceTypeBroker {
			return c.describeDefault(request)
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		if !request.ValidateOnly {
			c.writes.Add(1)
		}
		if request.Resources[0].ResourceType == kmsg.ConfigResourceTypeBroker {
			return c.alterDefault(request)
		}
		if refusal := c.refusal.Load(); refusal != nil {
			denied := kmsg.IncrementalAlterConfigsResponseResource{
				ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: orders, ErrorCode: refusal.Code,
			}
			return &kmsg.IncrementalAlterConfigsResponse{Version: request.Version, Resources: []kmsg.IncrementalAlterConfigsResponseResource{denied}}
		}
	}
	return nil
}

func (c *fakeCluster) describeDefault(request *kmsg.DescribeConfigsRequest) kmsg.Response {
	response := &kmsg.DescribeConfigsResponse{Version: request.Version}
	for _, asked := range request.Resources {
		described := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		for _, key := range []string{minimumKey, "log.cleaner.threads"} {
			config := kmsg.DescribeConfigsResponseResourceConfig{Name: key, Value: new("1"), Source: kmsg.ConfigSourceDefaultConfig, ConfigType: kmsg.ConfigTypeInt}
			if value := c.defaults[key]; value != nil {
				config.Value, config.Source = value, kmsg.ConfigSourceDynamicDefaultBrokerConfig
			}
			described.Configs = append(described.Configs, config)
		}
		response.Resources = append(response.Resources, described)
	}
	return response
}

func (c *fakeCluster) alterDefault(request *kmsg.IncrementalAlterConfigsRequest) kmsg.Response {
	if !request.ValidateOnly {
		for _, config := range request.Resources[0].Configs {
			c.defaults[config.Name] = config.Value
		}
	}
	altered := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker}
	return &kmsg.IncrementalAlterConfigsResponse{Version: request.Version, Resources: []kmsg.IncrementalAlterConfigsResponseResource{altered}}
}

func createOrders(t *testing.T, fake *kfake.Cluster, own configs) *kmsg.MetadataResponse {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(fake.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	set := map[string]*string{}
	for key, value := range own {
		set[key] = &value
	}
	if _, err := kadm.NewClient(client).CreateTopic(t.Context(), 1, 3, set, orders); err != nil {
		t.Fatal(err)
	}

	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	return metadata
}

// produce gives the topic a record that is a day old.
func (c *fakeCluster) produce() {
	c.t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.addresses...))
	if err != nil {
		c.t.Fatal(err)
	}
	defer client.Close()

	record := &kgo.Record{Topic: orders, Key: []byte("key"), Timestamp: time.Now().Add(-24 * time.Hour)}
	if err := client.ProduceSync(c.t.Context(), record).FirstErr(); err != nil {
		c.t.Fatal(err)
	}
}

func (c *fakeCluster) expectWrites(want int32) {
	c.t.Helper()
	if got := c.writes.Load(); got != want {
		c.t.Fatalf("%d writes of configs, want %d", got, want)
	}
}

// setOutside sets configs of the topic without the provider, and deletes those with an empty value.
func (c *fakeCluster) setOutside(change configs) {
	c.t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.addresses...))
	if err != nil {
		c.t.Fatal(err)
	}
	defer client.Close()

	var alterations []kadm.AlterConfig
	for key, value := range change {
		alteration := kadm.AlterConfig{Name: key, Value: &value}
		if value == "" {
			alteration.Op = kadm.DeleteConfig
		}
		alterations = append(alterations, alteration)
	}
	results, err := kadm.NewClient(client).AlterTopicConfigs(c.t.Context(), alterations, orders)
	if err != nil || results[0].Err != nil {
		c.t.Fatal(err, results)
	}
	c.writes.Store(0)
}
