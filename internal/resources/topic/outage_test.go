// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// Each way to give a topic a config gets the same result.
func TestOutageOfNewAndExistingTopics(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 3, "config": values{}}
	r := b.Create(kafkaTopic, config)
	b.Provider["fail_on_risks"] = []string{"outage"}

	plans := func(key string, value any) []*acctest.Plan {
		declared := values{key: value}
		creating := b.Walk()
		creating.Plan(b.Resource(kafkaTopic), values{"name": b.topic + "-new"}).Diagnostics.NoErrors(t)
		return []*acctest.Plan{
			b.Plan(r, config.With("config", declared)),
			b.Plan(b.Resource(kafkaTopic), config.With("config", declared).With("name", b.topic+"-new")),
			b.Plan(b.Resource("kafka_topic_config"), values{"topic": b.topic, "config": declared}),
			creating.Plan(b.Resource("kafka_topic_config"), values{"topic": b.topic + "-new", "config": declared}),
		}
	}

	for _, p := range plans("segment.index.bytes", "10") {
		p.Diagnostics.One(t).Expect(t, "segment.index.bytes", "next start", "Risk: outage:"+b.topic)
	}
	for _, p := range plans("segment.index.bytes", acctest.Unknown) {
		p.Diagnostics.One(t).Expect(t, "not checked", "Risk: outage:"+b.topic)
	}
	for _, p := range plans("segment.ms", "7") {
		p.Diagnostics.OneWarning(t).Expect(t, "segment.ms", "7 milliseconds", b.topic)
	}
	for _, p := range plans(minInSync, "3")[:3] { // the last one does not know the replicas
		p.Diagnostics.OneWarning(t).Expect(t, minInSync, "restart of one broker", b.topic)
	}
	for _, p := range plans(minInSync, "2") {
		p.Diagnostics.None(t)
	}

	for typeName, name := range map[string]string{kafkaTopic: "name", "kafka_topic_config": "topic"} {
		nameless := values{name: acctest.Unknown, "config": values{"segment.index.bytes": "10"}}
		b.Plan(b.Resource(typeName), nameless).Diagnostics.One(t).Expect(t, "Risk: outage:(unknown)")
	}
}

func TestIndexBelowThatOfStoredRecords(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 1, "config": values{}}
	r := b.Create(kafkaTopic, config)
	withIndex := func(size string) acctest.Diagnostics {
		return b.Plan(r, config.With("config", values{"segment.index.bytes": size})).Diagnostics
	}

	withIndex("2048").OneWarning(t).Expect(t, "can grow", "3145728 or more")
	b.Cluster.Produce(t, b.topic, 1, 1<<20)
	withIndex("2048").One(t).Expect(t, "segment.index.bytes", "next start", "Risk: outage:"+b.topic)
	withIndex("5242880").None(t)

	b.ChangeConfigs(acctest.Topic(b.topic), acctest.Change{"segment.index.bytes": "10"})
	b.Walk().Refresh(r).OneWarning(t).Expect(t, "keep brokers from starting", "segment.index.bytes = 10 B")
}

func TestOutageOfProducers(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 1}
	r := b.Create(kafkaTopic, config)
	produce := func(ctx context.Context) error {
		return b.Client.ProduceSync(ctx, &kgo.Record{Topic: b.topic, Value: []byte("1")}).FirstErr()
	}
	b.WaitFor("a record to be accepted", produce)

	said := b.Accepting("outage:"+b.topic).Apply(r, config.With("config", values{"max.message.bytes": "10"}))
	if detail := said.Warning(t, "Configs of topic").Detail; !strings.HasSuffix(detail, "\nRisk: outage:"+b.topic) {
		t.Errorf("The last line is not the risk: %s", detail)
	}

	b.WaitFor("a record to be rejected", func(ctx context.Context) error {
		if err := produce(ctx); !errors.Is(err, kerr.MessageTooLarge) {
			return fmt.Errorf("the result is %w", err)
		}
		return nil
	})
}
