// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// If createTopicVariable is set, the test binary runs no tests. It creates the topic that the
// variable names, and ends. Provisioners use it as a small Kafka client. atBrokersVariable has the
// addresses of the brokers.
const (
	createTopicVariable = "TOPICCONFIG_TEST_CREATE"
	atBrokersVariable   = "TOPICCONFIG_TEST_BROKERS"
)

func init() {
	name := os.Getenv(createTopicVariable)
	if name == "" {
		return
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv(atBrokersVariable), ",")...))
	if err == nil {
		admin := kadm.NewClient(client)
		admin.SetTimeoutMillis(testbed.ControllerTimeoutMillis)
		_, err = admin.CreateTopic(context.Background(), 1, 1, nil, name)
		client.Close()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// resourceBlock returns the HCL of a kafka_topic_config with these configs and further lines.
func resourceBlock(label, topic string, config map[string]string, lines ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "resource \"kafka_topic_config\" %q {\n  topic = %q\n  config = {\n", label, topic)
	for _, key := range slices.Sorted(maps.Keys(config)) {
		fmt.Fprintf(&b, "    %q = %q\n", key, config[key])
	}
	b.WriteString("  }\n")
	for _, line := range lines {
		b.WriteString("  " + line + "\n")
	}
	b.WriteString("}\n")
	return b.String()
}

// dynamicConfigs returns the configs that are set on a topic. It does not use the provider's
// client.
func dynamicConfigs(t testing.TB, admin *kadm.Client, topic string) map[string]string {
	t.Helper()
	own := map[string]string{}
	for _, config := range describe(t, admin, topic) {
		if config.Source == kmsg.ConfigSourceDynamicTopicConfig {
			own[config.Key] = config.MaybeValue()
		}
	}
	return own
}

func describe(t testing.TB, admin *kadm.Client, topic string) []kadm.Config {
	t.Helper()
	described, err := admin.DescribeTopicConfigs(context.Background(), topic)
	if err == nil {
		err = described[0].Err
	}
	if err != nil {
		t.Fatalf("Read the configs of topic %q: %v", topic, err)
	}
	return described[0].Configs
}

// expectConfigs fails the test unless exactly these configs are set on the topic.
func expectConfigs(t testing.TB, admin *kadm.Client, topic string, want map[string]string) {
	t.Helper()
	if got := dynamicConfigs(t, admin, topic); !maps.Equal(got, want) {
		t.Fatalf("Topic %q has the configs %v, expected %v", topic, got, want)
	}
}

// setConfigs sets configs of a topic outside Terraform. It returns when every broker shows them.
func setConfigs(t testing.TB, cluster *testbed.Cluster, topic string, configs map[string]string) {
	t.Helper()
	admin := cluster.Admin(t)
	var alter []kadm.AlterConfig
	for key, value := range configs {
		alter = append(alter, kadm.AlterConfig{Op: kadm.SetConfig, Name: key, Value: &value})
	}
	answers, err := admin.AlterTopicConfigs(context.Background(), alter, topic)
	if err == nil {
		err = answers[0].Err
	}
	if err != nil {
		t.Fatalf("Set %v of topic %q: %v", configs, topic, err)
	}
	waitConfigs(t, cluster, topic, configs)
}

// waitConfigs returns when every broker shows these configs. Brokers learn of a change one after
// the other.
func waitConfigs(t testing.TB, cluster *testbed.Cluster, topic string, configs map[string]string) {
	t.Helper()
	cluster.EachBroker(t, fmt.Sprintf("%v on topic %q", configs, topic), func(ctx context.Context, broker *kgo.Broker) error {
		request := kmsg.NewPtrDescribeConfigsRequest()
		request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic}}
		response, err := broker.Request(ctx, request)
		if err != nil {
			return err
		}
		return shows(response.(*kmsg.DescribeConfigsResponse), configs)
	})
}

func shows(response *kmsg.DescribeConfigsResponse, configs map[string]string) error {
	for _, config := range response.Resources[0].Configs {
		if want, ok := configs[config.Name]; ok && (config.Value == nil || *config.Value != want) {
			return fmt.Errorf("%s is not %q yet", config.Name, want)
		}
	}
	return nil
}

// expectTraffic fails the test unless the recorder has this many writes and validations.
func expectTraffic(t testing.TB, recorder *testbed.Recorder, writes, validations int) {
	t.Helper()
	if w, v := len(recorder.Writes()), len(recorder.Validations()); w != writes || v != validations {
		t.Fatalf("%d writes and %d validations reached the brokers, expected %d and %d:\n%s", w, v, writes, validations, recorder)
	}
}
