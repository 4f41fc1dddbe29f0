// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// loadedCluster returns fake brokers whose topics each have an old record, and a group that has not read it.
func loadedCluster(t *testing.T, topics []string) *kfake.Cluster {
	t.Helper()
	cluster := kfake.MustCluster(kfake.NumBrokers(3), kfake.SeedTopics(3, topics...))
	t.Cleanup(cluster.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	var records []*kgo.Record
	for _, topic := range topics {
		records = append(records, &kgo.Record{Topic: topic, Timestamp: time.Now().Add(-threeDays)})

		var offsets kadm.Offsets
		offsets.AddOffset(topic, 0, 0, -1)
		if err := kadm.NewClient(client).CommitAllOffsets(t.Context(), topic+"-readers", offsets); err != nil {
			t.Fatal(err)
		}
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return cluster
}

func TestRisksOfManyTopicsShareRequests(t *testing.T) {
	topics := make([]string, 1000)
	for i := range topics {
		topics[i] = fmt.Sprint("topic-", i)
	}

	cluster := loadedCluster(t, topics)
	var requests atomic.Int64
	cluster.Control(func(kmsg.Request) (kmsg.Response, error, bool) {
		requests.Add(1)
		cluster.SleepControl(func() { time.Sleep(20 * time.Millisecond) }) // the latency of a network
		return nil, nil, false
	})

	tf := acctest.New(t, values{"bootstrap_servers": cluster.ListenAddrs(), "plan_validation": "off"})
	plan := func(config values, check func(topic string, said acctest.Diagnostics)) int64 {
		w := tf.Walk()
		var planning errgroup.Group
		planning.SetLimit(10)
		for _, topic := range topics {
			planning.Go(func() error {
				check(topic, w.Plan(tf.Resource("kafka_topic_config"), values{"topic": topic, "config": config}).Diagnostics)
				return nil
			})
		}
		_ = planning.Wait()
		return requests.Swap(0)
	}

	raised := plan(values{"retention.ms": "2592000000"}, func(_ string, said acctest.Diagnostics) { said.None(t) })
	lowered := plan(oneDay, func(topic string, said acctest.Diagnostics) {
		said.Stop(t, "unread_data_loss:"+topic).Expect(t, topic+"-readers")
	})
	t.Logf("%d requests to raise the retention, %d to lower it", raised, lowered)
	if lowered > raised+100 {
		t.Error("The facts took more than 100 requests")
	}
}
