// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// newEmpty returns a topic without records, whose plans also fail on each risk that was not checked.
func newEmpty(t *testing.T, name string, configs values) inUse {
	t.Helper()
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := values{"name": name, "partitions": 1, "replication_factor": 1, "deletion_protection": false, "config": configs}
	resource := h.Create("kafka_topic", config)
	admin := h.Cluster.Admin(t)
	t.Cleanup(func() { _, _ = admin.DeleteTopic(context.Background(), name) })

	h.Cluster.WaitTopic(t, name, 1)
	h.Provider["fail_on_risks"] = strings.Split(cli.AllRisks, ",")
	return inUse{h, name, config, resource}
}

// producer returns a function that sends uncompressed records with one timestamp.
func (u inUse) producer(t *testing.T) func(ctx context.Context, count, bytes int, age time.Duration) error {
	t.Helper()
	client := u.Cluster.Client(t, kgo.ProducerBatchCompression(kgo.NoCompression()))

	return func(ctx context.Context, count, bytes int, age time.Duration) error {
		records, at := make([]*kgo.Record, count), time.Now().Add(-age)
		for i := range records {
			records[i] = &kgo.Record{Topic: u.name, Value: make([]byte, bytes), Timestamp: at}
		}
		return client.ProduceSync(ctx, records...).FirstErr()
	}
}

// keepCalling calls a function until the test ends.
func keepCalling(t *testing.T, call func(context.Context)) {
	t.Helper()
	var running sync.WaitGroup
	t.Cleanup(running.Wait)

	running.Go(func() {
		for t.Context().Err() == nil {
			call(t.Context())
			select {
			case <-time.After(100 * time.Millisecond):
			case <-t.Context().Done():
			}
		}
	})
}

func TestLimitsThatRecordsExceed(t *testing.T) {
	t.Parallel()
	size := values{"max.message.bytes": "102400"}
	ahead := values{"message.timestamp.after.max.ms": "60000"}

	for name, c := range map[string]struct {
		before, after values
		bytes         int
		age           time.Duration
		keepsWriting  bool
		says          string
		rejection     error
	}{
		"size":         {values{}, size, 200_000, 0, false, "195 KiB on average", kerr.MessageTooLarge},
		"ahead":        {values{}, ahead, 10, -30 * time.Minute, false, "minutes ahead", kerr.InvalidTimestamp},
		"reset, ahead": {values{"message.timestamp.after.max.ms": "172800000"}, values{}, 10, -5 * time.Hour, true, "5 hours ahead", kerr.InvalidTimestamp},
	} {
		t.Run(name, func(t *testing.T) {
			if len(c.after) == 0 {
				testbed.Needs(t, testbed.StricterDefaults)
			}
			t.Parallel()
			u := newEmpty(t, testbed.UniqueName(t), c.before)
			produce := u.producer(t)
			u.WaitFor("records to be accepted", func(ctx context.Context) error { return produce(ctx, 3, c.bytes, c.age) })
			if c.keepsWriting {
				keepCalling(t, func(ctx context.Context) { _ = produce(ctx, 1, c.bytes, c.age) }) // rejected at the end
			}

			u.plan("config", c.after).Diagnostics.One(t).Expect(t, c.says, "\nRisk: outage:"+u.name)

			admin := u.Cluster.Admin(t)
			for key, value := range c.after {
				if _, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: key, Value: new(fmt.Sprint(value))}}, u.name); err != nil {
					t.Fatal(err)
				}
				u.WaitFor("a record to be rejected", func(ctx context.Context) error {
					if err := produce(ctx, 1, c.bytes, c.age); !errors.Is(err, c.rejection) {
						return fmt.Errorf("the result is %w", err)
					}
					return nil
				})
			}
		})
	}
}

// Stored records show neither when they arrived, nor how large they were before the broker compressed them.
func TestLimitsThatStoredRecordsCannotProve(t *testing.T) {
	t.Parallel()
	zstd := values{"compression.type": "zstd"}
	u := newEmpty(t, testbed.UniqueName(t), zstd)
	produce := u.producer(t)

	if err := produce(t.Context(), 1, 10, 24*time.Hour); err != nil {
		t.Fatal(err)
	}
	u.plan("config", zstd.With("message.timestamp.before.max.ms", "3600000")).Diagnostics.OneWarning(t).Expect(t, "is 1 day old")

	if err := produce(t.Context(), 1, 200_000, 0); err != nil {
		t.Fatal(err)
	}
	u.plan("config", zstd.With("max.message.bytes", "102400")).Diagnostics.OneWarning(t).Expect(t, "max.message.bytes", "compression.type")
}

func TestOnePlanNamesAllRisksOfATopic(t *testing.T) {
	t.Parallel()
	u := newEmpty(t, testbed.UniqueName(t), values{})
	u.Cluster.ProduceAged(t, u.name, 0, 1, 0)

	renamed := u.config.With("name", u.name+"-2").With("config", values{"max.message.bytes": "10"})
	u.Plan(u.resource, renamed).Diagnostics.Errors().Expect(t, "Risk: data_loss:"+u.name, "Risk: outage:"+u.name+"-2")

	u.Apply(u.resource, u.config.With("replication_factor", 2))
	u.plan("partitions", 2).Diagnostics.Errors().Expect(t, "only one replica", "Risk: key_order:"+u.name)
}

func TestLimitsThatRecentRecordsKeep(t *testing.T) {
	t.Parallel()
	u := newEmpty(t, testbed.UniqueName(t), values{})
	u.Cluster.ProduceAged(t, u.name, 0, 1, -30*time.Minute)
	u.Cluster.ProduceAged(t, u.name, 0, 20, 0)

	limits := values{"max.message.bytes": "102400", "message.timestamp.before.max.ms": "3600000", "message.timestamp.after.max.ms": "60000"}
	note := u.plan("config", limits).Diagnostics.OneWarning(t)
	note.Expect(t, "may reject", "an earlier record", "at offset 0")
	if note.Contains("max.message.bytes") || note.Contains("before.max.ms") {
		t.Errorf("%s", note)
	}
}

func TestDefaultLimitNamesTheTopicsThatInheritIt(t *testing.T) {
	t.Parallel()
	inherits := newEmpty(t, testbed.UniqueName(t), values{})
	overrides := newEmpty(t, testbed.UniqueName(t), values{"max.message.bytes": "300000"})
	for _, u := range []inUse{inherits, overrides} {
		if err := u.producer(t)(t.Context(), 1, 200_000, 0); err != nil {
			t.Fatal(err)
		}
	}

	config := values{"cluster_default": true, "config": values{"message.max.bytes": "102400"}}
	said := inherits.Plan(inherits.Resource("kafka_broker_config"), config).Diagnostics.String()
	if !strings.Contains(said, "Risk: outage:"+inherits.name) || strings.Contains(said, overrides.name) {
		t.Errorf("%s", said)
	}

	t.Log("A topic that loses its own limit in the same plan gets the lower default, in either order.")
	for _, defaultFirst := range []bool{true, false} {
		walk := overrides.Walk()
		steps := []func() *acctest.Plan{
			func() *acctest.Plan { return walk.Plan(overrides.resource, overrides.config.With("config", values{})) },
			func() *acctest.Plan { return walk.Plan(overrides.Resource("kafka_broker_config"), config) },
		}
		if defaultFirst {
			slices.Reverse(steps)
		}
		steps[0]()
		if said := steps[1]().Diagnostics.String(); !strings.Contains(said, "Risk: outage:"+overrides.name) {
			t.Errorf("Default first: %t\n%s", defaultFirst, said)
		}
	}
}

// namedBalancer joins a group with the name of another assignor.
type namedBalancer struct {
	kgo.GroupBalancer
	name string
}

func (b namedBalancer) ProtocolName() string { return b.name }

// join adds a member that reads the topic to a group, and waits until the group is stable.
func (u inUse) join(t *testing.T, group, protocol, assignor string) {
	t.Helper()
	u.Cluster.Client(t, kgo.ConsumerGroup(group), kgo.ConsumeTopics(u.name), kgo.GroupProtocol(protocol), kgo.DisableAutoCommit(),
		kgo.Balancers(namedBalancer{kgo.RangeBalancer(), assignor}))

	admin := u.Cluster.Admin(t)
	u.WaitFor("a stable group", func(ctx context.Context) error {
		described, err := admin.DescribeGroups(ctx, group)
		if state := described[group].State; err == nil && state != "Stable" {
			return fmt.Errorf("it is %q", state)
		}
		return err
	})
}

// The member imitates the subscription of Kafka Streams.
func TestEmptyTopicsOfAStreamsApplication(t *testing.T) {
	t.Parallel()
	application := testbed.UniqueName(t)
	input, changelog := newEmpty(t, application+".in", values{}), newEmpty(t, application+"-store-changelog", values{})
	input.join(t, application+".reader", "consumer", "range")

	input.plan("partitions", 2).Diagnostics.OneWarning(t).Expect(t, "without records", application+".reader", "auto.offset.reset=latest")
	input.Plan(input.resource, nil).Diagnostics.OneWarning(t).Expect(t, "Topic without records will be deleted")

	input.join(t, application, "consumer", "stream")
	for _, u := range []inUse{input, changelog} {
		for _, config := range []values{nil, u.config.With("partitions", 2), u.config.With("name", u.name+"-2")} {
			u.Plan(u.resource, config).Diagnostics.One(t).Expect(t, fmt.Sprintf("Streams group %q", application), "\nRisk: outage:"+u.name)
		}
	}
	changelog.Plan(changelog.resource, nil).Diagnostics.One(t).Expect(t, "its name suggests")

	t.Log("A stopped application with a longer name has the better claim to the changelog.")
	input.Cluster.Commit(t, application+"-store", input.name, 0)
	former := newEmpty(t, application+"-store-counts-changelog", values{})
	former.Plan(former.resource, nil).Diagnostics.NoErrors(t)
}

func TestChangelogLosesCompaction(t *testing.T) {
	t.Parallel()
	application := testbed.UniqueName(t)
	input, changelog := newEmpty(t, application+".in", values{}), newEmpty(t, application+"-store-changelog", values{"cleanup.policy": "compact"})
	record := &kgo.Record{Topic: changelog.name, Key: []byte("key")}
	if err := changelog.Client.ProduceSync(t.Context(), record).FirstErr(); err != nil {
		t.Fatal(err)
	}
	changelog.plan("config", values{}).Diagnostics.Stop(t, "overwrite:"+changelog.name).Expect(t, "shortens a retention")
	changelog.plan("config", values{"cleanup.policy": "delete"}).Diagnostics.OneWarning(t).Expect(t, "Compaction ends", changelog.name)

	input.join(t, application, "consumer", "stream")
	changelog.plan("config", values{}).Diagnostics.One(t).Expect(t, fmt.Sprintf("application %q", application), "\nRisk: data_loss:"+changelog.name)
	changelog.plan("config", values{"retention.ms": "-1"}).Diagnostics.OneWarning(t).Expect(t, "Compaction ends")
}

// The member imitates the protocol type of Kafka Connect.
func TestOffsetsOfConnectLoseCompaction(t *testing.T) {
	t.Parallel()
	workers := testbed.UniqueName(t)
	u := newEmpty(t, workers+"-offsets", values{"cleanup.policy": "compact"})
	u.plan("config", values{}).Diagnostics.NoErrors(t)

	u.join(t, workers, "connect", "sessioned")
	u.plan("config", values{}).Diagnostics.Expect(t, "Kafka Connect will not start", workers, "Risk: outage:"+u.name)
}

func TestErrorAboutKeysListsNoReplicas(t *testing.T) {
	t.Parallel()
	u := newEmpty(t, testbed.UniqueName(t), values{})
	u.Cluster.ProduceAged(t, u.name, 0, 1, 0)

	if said := u.plan("partitions", 24).Diagnostics.One(t); said.Contains("broker 1:") || !said.Contains("Risk: key_order:") {
		t.Errorf("%s", said)
	}
}

// Each value is the worst that is no risk. Limits on time and on connections depend on the machine, so they are missing.
func TestClientsSurviveTheWorstNotes(t *testing.T) {
	t.Parallel()
	const count = 500
	u := newEmpty(t, testbed.UniqueName(t), values{
		"segment.index.bytes": "12", "segment.ms": "1", "max.message.bytes": "16384",
		"message.timestamp.after.max.ms": "0",
	})
	u.Plan(u.Resource("kafka_topic"), u.config.With("name", u.name+"-new")).Diagnostics.OneWarning(t).Expect(t, "Low limit may stop")

	// These are the defaults of Java's producer.
	client := u.Cluster.Client(t, kgo.ProducerBatchMaxBytes(16<<10), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ConsumeTopics(u.name))
	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = &kgo.Record{Topic: u.name, Value: make([]byte, 100)}
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}

	var read int
	u.WaitFor("all records to be read", func(ctx context.Context) error {
		if read += client.PollFetches(ctx).NumRecords(); read < count {
			return fmt.Errorf("%d are", read)
		}
		return nil
	})
}

// A rule stays silent about a default of brokers if risk.BrokerKey does not know its name.
func TestRulesKnowTheBrokerConfigsThatTopicsInherit(t *testing.T) {
	t.Parallel()
	cluster := testbed.Shared(t)
	admin := cluster.Admin(t)
	ofTopic, topicErr := admin.DescribeTopicConfigs(t.Context(), cluster.UniqueTopic(t, 1, 1))
	ofBroker, brokerErr := admin.DescribeBrokerConfigs(t.Context(), 1)
	if err := errors.Join(topicErr, brokerErr); err != nil || len(ofTopic[0].Configs) == 0 {
		t.Fatalf("No configs: %v", err)
	}

	keys := slices.Concat(risk.Keys(risk.Names()...), risk.LimitKeys())
	for _, config := range ofTopic[0].Configs {
		exists := func(other kadm.Config) bool { return other.Key == risk.BrokerKey(config.Key) }
		hasNoDefault := strings.HasPrefix(config.Key, "remote.")
		if slices.Contains(keys, config.Key) && !hasNoDefault && !slices.ContainsFunc(ofBroker[0].Configs, exists) {
			t.Errorf("Brokers have no config %s. Add its name to brokerKeys.", risk.BrokerKey(config.Key))
		}
	}
}
