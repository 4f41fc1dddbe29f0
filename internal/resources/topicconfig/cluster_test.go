// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// These tests need a cluster of their own, because they change the defaults that other topics
// inherit, and stop a broker. The cluster has three controllers: then brokers of Kafka 4.0.0 show
// each write up to half a second late. With a single controller they do not.
func TestChangedDefaultsLateWritesAndStoppedBroker(t *testing.T) {
	t.Parallel()
	cluster := testbed.Own(t, testbed.Options{Version: "4.0.0"})

	t.Run("plans are empty right after apply", func(t *testing.T) {
		b := benchOn(t, cluster, nil)
		if late := lateAnswers(b, 10); late == 0 {
			t.Error("No broker showed a write late, so empty plans do not prove that apply waits")
		}
		b.outside(map[string]any{"segment.ms": nil})
		emptyAtEachBroker(b, 34)
	})

	t.Run("inherited values are no drift", func(t *testing.T) {
		pinned, bare := benchOn(t, cluster, nil), benchOn(t, cluster, nil)
		// The value is the default, but it is set on the topic.
		config := pinned.declare(configs{"retention.ms": "604800000", "cleanup.policy": "delete"})
		pinned.tf.Apply(pinned.resource, config)
		bare.tf.Apply(bare.resource, bare.declare(nil))
		pinned.rec.Reset()
		bare.rec.Reset()
		steps := []func(*testing.T, *testbed.Cluster){
			defaults("", "log.retention.ms", "3600000"), defaults("", "log.cleanup.policy", "compact"),
			defaults("1", "log.retention.ms", "1800000"), defaults("2", "log.retention.ms", "1900000"), defaults("3", "log.cleanup.policy", "compact,delete"),
			defaults("", "log.retention.ms", "7200000"), defaults("", "log.retention.ms", nil), defaults("1", "log.retention.ms", nil),
		}
		for i, step := range steps {
			step(t, cluster)
			for _, broker := range cluster.Brokers() {
				at := terraform(t, broker.Address)
				at.Empty(pinned.resource.Copy(), config)
				at.Empty(bare.resource.Copy(), bare.declare(nil))
				imported := at.Resource(typeName)
				at.Walk().Import(imported, bare.topic).None(t)
				if got := imported.State()["config"]; got != nil {
					t.Errorf("Step %d: an import through broker %d has the configs %v", i, broker.ID, got)
				}
			}
		}
		pinned.has(configs{"retention.ms": "604800000", "cleanup.policy": "delete"})
		bare.has(configs{})
		pinned.tf.Empty(pinned.resource, config)
		pinned.quiet()
		bare.quiet()

		// If a config is no longer declared, the error shows the value that the topic inherits at
		// that time.
		defaults("", "log.retention.ms", "3600000")(t, cluster)
		cluster.ProduceAged(t, pinned.topic, 0, 1, 2*time.Hour)
		reset, loss := pinned.declare(configs{"cleanup.policy": "delete"}), "data_loss:"+pinned.topic
		pinned.tf.Plan(pinned.resource, reset).Diagnostics.Stop(t, loss).Expect(t, "7 days -> 1 hour")
		pinned.tf.Accepting(loss).Apply(pinned.resource, reset)
		pinned.has(configs{"cleanup.policy": "delete"})
	})

	t.Run("a stopped broker", func(t *testing.T) {
		b := benchOn(t, cluster, nil)
		b.tf = terraform(t, cluster.BootstrapServers()...)
		b.tf.Apply(b.resource, b.declare(configs{"segment.ms": "3600000"}))
		other := benchOn(t, cluster, nil)
		b.tf.Apply(other.resource, other.declare(configs{"segment.ms": "3600000"}))
		walk := b.tf.Walk() // a provider that connected while the broker was running
		walk.Refresh(other.resource).None(t)
		cluster.TakeDown(t, 1)
		walk.Refresh(b.resource).None(t)
		p := b.tf.Plan(b.resource, b.declare(configs{"segment.ms": "7200000"}))
		planned(t, p, acctest.Update, configs{"segment.ms": "7200000"})
		b.tf.ApplyPlan(p).None(t)
		b.tf.Empty(b.resource, b.declare(configs{"segment.ms": "7200000"}))
		if err := cluster.Restart(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
		b.tf.Empty(b.resource, b.declare(configs{"segment.ms": "7200000"}))
	})
}

// lateAnswers writes a config this many times. After each write it reads the config from every
// broker, and it returns the number of responses with the old value.
func lateAnswers(b bench, writes int) (late int) {
	b.t.Helper()
	admin, client := b.cluster.Admin(b.t), b.cluster.Client(b.t)
	for i := range writes {
		value := fmt.Sprint(3600000 + i)
		alteration := kadm.AlterConfig{Op: kadm.SetConfig, Name: "segment.ms", Value: &value}
		if answers, err := admin.AlterTopicConfigs(b.t.Context(), []kadm.AlterConfig{alteration}, b.topic); err != nil || answers[0].Err != nil {
			b.t.Fatalf("Write %d: %v %v", i, err, answers)
		}
		for _, broker := range b.cluster.Brokers() {
			own, err := ownAt(b.t.Context(), client.Broker(broker.ID), b.topic)
			if err != nil {
				b.t.Fatal(err)
			}
			if own["segment.ms"] != value {
				late++
			}
		}
	}
	b.t.Logf("%d of %d responses had the old value", late, writes*len(b.cluster.Brokers()))
	return late
}

// defaults returns a function that changes a config that topics inherit, on one broker or, with an
// empty name, on all brokers. A nil value resets it. The function returns when the brokers show the
// change.
func defaults(broker, key string, value any) func(*testing.T, *testbed.Cluster) {
	return func(t *testing.T, cluster *testbed.Cluster) {
		t.Helper()
		alteration := kadm.AlterConfig{Op: kadm.DeleteConfig, Name: key}
		if text, ok := value.(string); ok {
			alteration.Op, alteration.Value = kadm.SetConfig, &text
		}
		var ids []int32
		source := kmsg.ConfigSourceDynamicDefaultBrokerConfig
		if broker != "" {
			var id int32
			if _, err := fmt.Sscan(broker, &id); err != nil {
				t.Fatal(err)
			}
			ids, source = append(ids, id), kmsg.ConfigSourceDynamicBrokerConfig
		}
		answers, err := cluster.Admin(t).AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{alteration}, ids...)
		if err != nil || answers[0].Err != nil {
			t.Fatalf("Change %s of broker %q: %v %v", key, broker, err, answers)
		}
		cluster.EachBroker(t, fmt.Sprintf("%s of broker %q", key, broker), func(ctx context.Context, at *kgo.Broker) error {
			return showsDefault(ctx, at, broker, key, value, source)
		})
	}
}

// showsDefault returns an error unless the broker shows this value as the config of the named
// broker, or as the cluster default if the name is empty.
func showsDefault(ctx context.Context, at *kgo.Broker, name, key string, value any, source kmsg.ConfigSource) error {
	request := kmsg.NewPtrDescribeConfigsRequest()
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeBroker, name
	request.Resources = append(request.Resources, resource)
	response, err := at.Request(ctx, request)
	if err != nil {
		return err
	}
	described := response.(*kmsg.DescribeConfigsResponse).Resources[0]
	if name != "" && described.ErrorCode != 0 {
		return nil // only the named broker returns its configs
	}
	var got any
	for _, c := range described.Configs {
		if c.Name == key && c.Source == source && c.Value != nil {
			got = *c.Value
		}
	}
	if got != value {
		return fmt.Errorf("it is %v", got)
	}
	return nil
}
