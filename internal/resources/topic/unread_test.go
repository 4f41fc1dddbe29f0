// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestShortRetentionAheadOfAStoppedGroup(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Cluster.ProduceAged(t, topic, 0, 100, 0)
	h.Cluster.Commit(t, topic, topic, 10)

	plan := func(retention time.Duration) acctest.Diagnostics {
		config := values{"retention.ms": fmt.Sprint(retention.Milliseconds())}
		return h.Plan(h.Resource("kafka_topic_config"), values{"topic": topic, "config": config}).Diagnostics
	}
	plan(30*time.Minute).One(t).Expect(t, "no record now", "within 1 hour", "has not read 90", "Risk: unread_data_loss:"+topic)
	plan(2 * time.Hour).None(t)

	h.Cluster.Commit(t, topic, topic, 100)
	plan(30 * time.Minute).None(t)
}

func TestRunningGroupsAndUnreadRecords(t *testing.T) {
	u := newInUse(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	consumer := u.Cluster.Client(t, kgo.ConsumeTopics(u.name), kgo.ConsumerGroup(u.name), kgo.DisableAutoCommit())
	if err := consumer.PollRecords(ctx, 1).Err(); err != nil {
		t.Fatal(err)
	}
	commit := func(offset int64) {
		if err := consumer.CommitRecords(ctx, &kgo.Record{Topic: u.name, Offset: offset - 1, LeaderEpoch: -1}); err != nil {
			t.Fatal(err)
		}
	}
	destroy := func() acctest.Diagnostic { return u.Plan(u.resource, nil).Diagnostics.One(t) }

	destroy().Expect(t, "(1 member) reads the topic and has committed no offset", "Risk: unread_data_loss:")

	commit(20)
	destroy().Expect(t, "has not read 20 of them", "Risk: unread_data_loss:")

	commit(40)
	u.Cluster.ProduceAged(t, u.name, 0, 3, 0)
	destroy().Expect(t, "up to 43 records (about", "Risk: data_loss:")
}

func TestGroupsThatEachReadOnePartition(t *testing.T) {
	u := newInUse(t)
	u.Accepting("key_order:"+u.name).Apply(u.resource, u.config.With("partitions", 2))
	u.Cluster.WaitTopic(t, u.name, 2)
	u.Cluster.ProduceAged(t, u.name, 1, 5, 0)
	u.Cluster.Commit(t, u.name, u.name, 40)

	u.Plan(u.resource, nil).Diagnostics.One(t).Expect(t, "no offset for partitions [1]", "Risk: data_loss:")
}

func TestTransactionMarkerIsNoUnreadRecord(t *testing.T) {
	u := newInUse(t)
	destroy := func() acctest.Diagnostic { return u.Plan(u.resource, nil).Diagnostics.One(t) }
	u.Cluster.Commit(t, u.name, u.name, 39)
	destroy().Expect(t, "has not read 1 of them", "will be deleted", "Risk: unread_data_loss:")

	producer := u.Cluster.Client(t, kgo.TransactionalID(u.name), kgo.DefaultProduceTopic(u.name))
	if err := producer.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := producer.ProduceSync(t.Context(), &kgo.Record{}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if err := producer.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
		t.Fatal(err)
	}
	u.Cluster.Commit(t, u.name, u.name, 41)
	u.WaitFor("the marker", func(context.Context) error {
		if said := destroy(); !said.Contains("up to 42 records") {
			return fmt.Errorf("the plan says %s", said)
		}
		return nil
	})
	destroy().Expect(t, "Risk: data_loss:")

	denied := func(r kmsg.Response) {
		r.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ErrorCode = kerr.TopicAuthorizationFailed.Code
	}
	u.Requests.Next(kmsg.DescribeProducers.Int16(), testbed.EditAnswer(denied))
	destroy().Expect(t, "may be transaction markers", "Risk: unread_data_loss:")
}

// imitateTiering answers as if a topic used tiered storage, and had the records before offset 30 only there.
func imitateTiering(q testbed.Request) testbed.Verdict {
	switch request := q.Body.(type) {
	case *kmsg.ListOffsetsRequest:
		if request.Topics[0].Partitions[0].Timestamp == -4 {
			return testbed.EditAnswer(func(r kmsg.Response) { r.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset = 30 })
		}
	case *kmsg.DescribeConfigsRequest:
		return testbed.EditAnswer(func(r kmsg.Response) {
			configs := r.(*kmsg.DescribeConfigsResponse).Resources[0].Configs
			for i, config := range configs {
				if config.Name == "remote.storage.enable" {
					configs[i].Value, configs[i].Source = new("true"), kmsg.ConfigSourceDynamicTopicConfig
				}
			}
		})
	}
	return testbed.Forward()
}

// The topic has less than 1000 bytes on its broker, which is a quarter of its size with tiered storage.
func TestSizesIncludeTieredStorage(t *testing.T) {
	u := newInUse(t)
	destroy := func() acctest.Diagnostic { return u.Walk().Plan(u.resource, nil).Diagnostics.One(t) }
	limit := func(bytes string) acctest.Diagnostics {
		return u.Walk().Plan(u.resource, u.config.With("config", values{"retention.bytes": bytes})).Diagnostics
	}
	destroy().Expect(t, "up to 40 records (about", " B)")
	limit("1000").None(t)

	defer u.Requests.Intercept(imitateTiering)()
	destroy().Expect(t, "up to 40 records (about", " KiB)")
	limit("1000").Stop(t, "data_loss:"+u.name).Expect(t, "The limit includes tiered storage")
	limit("100000").Stop(t, "unread_data_loss:"+u.name).Expect(t, "Kafka does not report their size")
	limit("1000000").None(t)
}
