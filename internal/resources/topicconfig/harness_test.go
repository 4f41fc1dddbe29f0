// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const typeName = "kafka_topic_config"

// visible is how long a test waits until brokers show a change.
const visible = 2 * time.Minute

// configs has the configs of a topic by name.
type configs = map[string]string

// values has attributes by name, or elements of a map that are null or unknown.
type values = acctest.Values

// terraform returns a Terraform whose provider has these bootstrap servers.
func terraform(t testing.TB, servers ...string) *acctest.Terraform {
	return acctest.New(t, values{"bootstrap_servers": servers})
}

// declare returns the configuration of a kafka_topic_config. config is a map of any kind.
func declare(topic string, config any) values {
	return values{"topic": topic, "config": config}
}

// bench is a topic on the shared cluster, and a Terraform whose requests are recorded.
type bench struct {
	t        testing.TB
	cluster  *testbed.Cluster
	topic    string
	rec      *testbed.Recorder
	tf       *acctest.Terraform
	resource *acctest.Resource
}

// newBench creates a topic with these configs. Tests that use it run in parallel.
func newBench(t *testing.T, own configs) bench {
	t.Helper()
	t.Parallel()
	return benchOn(t, testbed.Shared(t), own)
}

func benchOn(t testing.TB, cluster *testbed.Cluster, own configs) bench {
	t.Helper()
	topic := testbed.UniqueName(t)
	cluster.CreateTopic(t, topic, 1, 2, own)
	rec := testbed.Record(t, cluster)
	tf := terraform(t, rec.BootstrapServers()...)
	return bench{t: t, cluster: cluster, topic: topic, rec: rec, tf: tf, resource: tf.Resource(typeName)}
}

// declare returns a configuration for the topic of the bench. config is a map of any kind.
func (b bench) declare(config any) values { return declare(b.topic, config) }

// applied applies a configuration and resets the recorded requests.
func (b bench) applied(config values) bench {
	b.t.Helper()
	b.tf.Apply(b.resource, config)
	b.rec.Reset()
	return b
}

// accepting returns the bench with an entry of accept_risks for one risk of its topic.
func (b bench) accepting(risk string) bench {
	b.tf = b.tf.Accepting(risk + ":" + b.topic)
	return b
}

// quiet fails the test if a write or a validation was sent.
func (b bench) quiet() {
	b.t.Helper()
	if n := len(b.rec.Writes()) + len(b.rec.Validations()); n > 0 {
		b.t.Fatalf("%d writes and validations, want none:\n%s", n, b.rec)
	}
}

// wrote fails the test unless exactly one write was sent, with exactly these configs. The value of
// a config that is deleted is nil.
func (b bench) wrote(want map[string]any) {
	b.t.Helper()
	b.wroteTo(b.topic, want)
}

// wroteTo does the same as wrote for another topic.
func (b bench) wroteTo(topic string, want map[string]any) {
	b.t.Helper()
	writes := b.rec.Writes()
	if len(writes) != 1 {
		b.t.Fatalf("%d writes, want one:\n%s", len(writes), b.rec)
	}
	if got := altered(b.t, writes[0], topic); !reflect.DeepEqual(got, want) {
		b.t.Fatalf("The write has %v, want %v", got, want)
	}
}

// altered returns the configs in an IncrementalAlterConfigs request. The value of a config that is
// deleted is nil.
func altered(t testing.TB, request testbed.Request, topic string) map[string]any {
	t.Helper()
	body, ok := request.Body.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || len(body.Resources) != 1 || body.Resources[0].ResourceName != topic {
		t.Fatalf("Not one alteration of topic %q: %s", topic, request)
	}
	got := map[string]any{}
	for _, c := range body.Resources[0].Configs {
		switch {
		case c.Op == kmsg.IncrementalAlterConfigOpSet && c.Value != nil:
			got[c.Name] = *c.Value
		case c.Op == kmsg.IncrementalAlterConfigOpDelete && c.Value == nil:
			got[c.Name] = nil
		default:
			t.Fatalf("Neither a SET with a value nor a DELETE without one: %s %s", c.Op, c.Name)
		}
	}
	return got
}

// has fails the test unless every broker shows exactly these configs as set on the topic. It asks
// each broker once, and not with the provider's client.
func (b bench) has(want configs) {
	b.t.Helper()
	client := b.cluster.Client(b.t)
	for _, broker := range b.cluster.Brokers() {
		got, err := ownAt(b.t.Context(), client.Broker(broker.ID), b.topic)
		if err != nil || !maps.Equal(got, want) {
			b.t.Fatalf("Broker %d shows %v (%v), want %v", broker.ID, got, err, want)
		}
	}
}

// ownAt returns the configs that one broker shows as set on a topic.
func ownAt(ctx context.Context, broker *kgo.Broker, topic string) (configs, error) {
	described, err := describeAt(ctx, broker, topic)
	if err != nil {
		return nil, err
	}
	own := configs{}
	for _, c := range described {
		if c.Source == kmsg.ConfigSourceDynamicTopicConfig && c.Value != nil {
			own[c.Name] = *c.Value
		}
	}
	return own, nil
}

func describeAt(ctx context.Context, broker *kgo.Broker, topic string) ([]kmsg.DescribeConfigsResponseResourceConfig, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeTopic, topic
	request.Resources = append(request.Resources, resource)
	response, err := broker.Request(ctx, request)
	if err != nil {
		return nil, err
	}
	described := response.(*kmsg.DescribeConfigsResponse).Resources[0]
	return described.Configs, kerr.ErrorForCode(described.ErrorCode)
}

// outside changes configs of the topic outside Terraform. A nil value deletes a config. It returns
// when every broker shows the change.
func (b bench) outside(change map[string]any) {
	b.t.Helper()
	alterOutside(b.t, b.cluster, b.topic, change)
}

func alterOutside(t testing.TB, cluster *testbed.Cluster, topic string, change map[string]any) {
	t.Helper()
	var alterations []kadm.AlterConfig
	for key, value := range change {
		alteration := kadm.AlterConfig{Op: kadm.DeleteConfig, Name: key}
		if text, ok := value.(string); ok {
			alteration.Op, alteration.Value = kadm.SetConfig, &text
		}
		alterations = append(alterations, alteration)
	}
	answers, err := cluster.Admin(t).AlterTopicConfigs(t.Context(), alterations, topic)
	if err != nil || answers[0].Err != nil {
		t.Fatalf("Change topic %q outside Terraform: %v %v", topic, err, answers)
	}
	cluster.EachBroker(t, fmt.Sprintf("the outside change of %q", topic), func(ctx context.Context, broker *kgo.Broker) error {
		own, err := ownAt(ctx, broker, topic)
		if err != nil {
			return err
		}
		for key, value := range change {
			if got, there := own[key]; there != (value != nil) || there && got != value {
				return fmt.Errorf("%s is %q", key, got)
			}
		}
		return nil
	})
}

// planned fails the test unless the plan has this action, this config map and no diagnostics.
func planned(t testing.TB, p *acctest.Plan, action acctest.Action, config any) {
	t.Helper()
	p.Diagnostics.None(t)
	plans(t, p, action, config)
}

// plans does the same as planned, but allows warnings.
func plans(t testing.TB, p *acctest.Plan, action acctest.Action, config any) {
	t.Helper()
	p.Diagnostics.NoErrors(t)
	if p.Action != action || !reflect.DeepEqual(p.After["config"], plain(config)) {
		t.Fatalf("The plan is a %s to %v, want a %s to %v", p.Action, p.After["config"], action, config)
	}
}

// plain returns a value in the types in which plans and states have it.
func plain(value any) any {
	switch v := value.(type) {
	case configs:
		m := map[string]any{}
		for key, text := range v {
			m[key] = text
		}
		return m
	case values:
		return map[string]any(v)
	default:
		return value
	}
}

// inState fails the test unless the resource's state has this config map.
func (b bench) inState(config any) {
	b.t.Helper()
	if got := b.resource.State()["config"]; !reflect.DeepEqual(got, plain(config)) {
		b.t.Fatalf("State has config %v, want %v", got, config)
	}
}

// topicID returns the id of the topic. A re-created topic of the same name has another id.
func (b bench) topicID() string {
	b.t.Helper()
	topics, err := b.cluster.Admin(b.t).ListTopics(b.t.Context(), b.topic)
	if err != nil || topics.Error() != nil {
		b.t.Fatalf("List topic %q: %v %v", b.topic, err, topics.Error())
	}
	return topics[b.topic].ID.String()
}

// outsideThrough sets one config outside Terraform. It sends the request through the recorder.
func (b bench) outsideThrough(key, value string) {
	b.t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(b.rec.BootstrapServers()...))
	if err != nil {
		b.t.Fatal(err)
	}
	defer client.Close()
	alteration := kadm.AlterConfig{Op: kadm.SetConfig, Name: key, Value: &value}
	if answers, err := kadm.NewClient(client).AlterTopicConfigs(b.t.Context(), []kadm.AlterConfig{alteration}, b.topic); err != nil || answers[0].Err != nil {
		b.t.Fatalf("Write through the recorder: %v %v", err, answers)
	}
}

// quietLog returns a logger that writes nothing, for servers whose TLS handshakes fail on purpose.
func quietLog() *log.Logger { return log.New(io.Discard, "", 0) }
