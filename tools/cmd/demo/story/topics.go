// SPDX-License-Identifier: MPL-2.0

package story

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// spreadTimeout is the maximum time until all brokers report a change.
	spreadTimeout = 30 * time.Second
	spreadPause   = 50 * time.Millisecond
)

// configs are the configs that are set on topics, keyed by topic.
type configs map[string]map[string]string

// kafkaClient changes and reads topics without the provider.
type kafkaClient struct {
	servers []string
	client  *kgo.Client
	admin   *kadm.Client
}

func newKafkaClient(servers []string) (*kafkaClient, error) {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(servers...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
		kgo.MetadataMinAge(spreadPause), // so that the first write to a new topic does not wait for seconds
	)
	if err != nil {
		return nil, err
	}
	return &kafkaClient{servers: servers, client: client, admin: kadm.NewClient(client)}, nil
}

func (o *kafkaClient) close() { o.client.Close() }

// set sets one config of a topic.
func (o *kafkaClient) set(ctx context.Context, topic, key, value string) error {
	return alterError(o.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}}, topic))
}

// validationError returns the message with which the brokers reject a config, or "" if they accept
// it. It writes nothing.
func (o *kafkaClient) validationError(ctx context.Context, topic, key, value string) (string, error) {
	answers, err := o.admin.ValidateAlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}}, topic)
	if err != nil {
		return "", err
	}
	answer, err := answers.On(topic, nil)
	if err != nil {
		return "", err
	}

	// With ZooKeeper, it begins with the topic in Java's notation, which the provider leaves out.
	prefix := fmt.Sprintf("Invalid config value for resource ConfigResource(type=TOPIC, name='%s'): ", topic)
	return strings.TrimPrefix(answer.ErrMessage, prefix), nil
}

func alterError(answers kadm.AlterConfigsResponses, err error) error {
	if err != nil {
		return err
	}
	for _, answer := range answers {
		if answer.Err != nil {
			return fmt.Errorf("alter topic %s: %w: %s", answer.Name, answer.Err, answer.ErrMessage)
		}
	}
	return nil
}

// checkConfigs reads the configs from each broker and returns an error if they differ from want.
func (o *kafkaClient) checkConfigs(ctx context.Context, want configs) error {
	for _, server := range o.servers {
		got, err := readConfigs(ctx, server, slices.Sorted(maps.Keys(want)))
		if err != nil {
			return fmt.Errorf("read the configs from the broker at %s: %w", server, err)
		}
		for _, topic := range slices.Sorted(maps.Keys(want)) {
			if !maps.Equal(got[topic], want[topic]) {
				return fmt.Errorf("the broker at %s has the configs {%[3]s} for topic %[2]s, want {%[4]s}", server, topic, formatConfigs(got[topic]), formatConfigs(want[topic]))
			}
		}
	}
	return nil
}

// checkBrokerConfigs returns an error if the dynamic configs of a broker differ from want.
func (o *kafkaClient) checkBrokerConfigs(ctx context.Context, broker int32, want map[string]string) error {
	described, err := o.admin.DescribeBrokerConfigs(ctx, broker)
	if err == nil {
		err = described[0].Err
	}
	if err != nil {
		return fmt.Errorf("read the configs of broker %d: %w", broker, err)
	}

	got := map[string]string{}
	for _, config := range described[0].Configs {
		if config.Source == kmsg.ConfigSourceDynamicBrokerConfig {
			got[config.Key] = config.MaybeValue()
		}
	}
	if !maps.Equal(got, want) {
		return fmt.Errorf("broker %d has the configs {%s}, want {%s}", broker, formatConfigs(got), formatConfigs(want))
	}
	return nil
}

// waitForConfigs waits until all brokers report exactly these configs.
func (o *kafkaClient) waitForConfigs(ctx context.Context, want configs) error {
	ctx, cancel := context.WithTimeout(ctx, spreadTimeout)
	defer cancel()
	for {
		err := o.checkConfigs(ctx, want)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(spreadPause):
		}
	}
}

// readConfigs reads the configs that are set on the topics from one broker.
func readConfigs(ctx context.Context, server string, topics []string) (configs, error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(server))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	request := kmsg.NewPtrDescribeConfigsRequest()
	for _, topic := range topics {
		resource := kmsg.NewDescribeConfigsRequestResource()
		resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeTopic, topic
		request.Resources = append(request.Resources, resource)
	}
	answer, err := client.SeedBrokers()[0].Request(ctx, request)
	if err != nil {
		return nil, err
	}
	response, ok := answer.(*kmsg.DescribeConfigsResponse)
	if !ok {
		return nil, errors.New("the broker sent a different response")
	}
	found := configs{}
	for _, resource := range response.Resources {
		if err := kerr.ErrorForCode(resource.ErrorCode); err != nil {
			return nil, fmt.Errorf("topic %s: %w", resource.ResourceName, err)
		}
		found[resource.ResourceName] = map[string]string{}
		for _, config := range resource.Configs {
			if config.Source == kmsg.ConfigSourceDynamicTopicConfig && config.Value != nil {
				found[resource.ResourceName][config.Name] = *config.Value
			}
		}
	}
	return found, nil
}

// formatConfigs returns the configs in one line.
func formatConfigs(set map[string]string) string {
	var items []string
	for _, key := range slices.Sorted(maps.Keys(set)) {
		items = append(items, key+" = "+set[key])
	}
	return strings.Join(items, ", ")
}
