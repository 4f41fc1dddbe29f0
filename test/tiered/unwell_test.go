// SPDX-License-Identifier: MPL-2.0

package tiered_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	planListener = "PLAN"
	planUser     = "plan"
	planPassword = "password-of-plan"
)

// Each topic has 4,000 records, of which the first half is three days old and only in tiered storage. The test stops a
// broker, so it has a cluster of its own.
func TestPlanJobThatCanOnlyReadWhileABrokerIsDown(t *testing.T) {
	cluster := testbed.Own(t, testbed.Options{
		Brokers: 2, SeparateControllers: true, Tiered: true, Authorizer: true,
		Listeners: []testbed.Listener{{
			Name: planListener, Protocol: "SASL_PLAINTEXT",
			SASL: &testbed.SASL{Mechanisms: []string{testbed.Plain}, Users: map[string]string{planUser: planPassword}},
		}},
	})
	admin := acctest.NewHarness(t, cluster)
	const replicated, single = "replicated", "single"
	for name, replicas := range map[string][]int32{replicated: {1, 2}, single: {1}} {
		cluster.CreateTopicOn(t, name, replicas)
		admin.Create("kafka_topic_config", values{"topic": name, "config": tiered})
		cluster.ProduceRecords(t, name, 1, testbed.Records{Count: 2000, Bytes: 2000, Age: 3 * day}, testbed.Records{Count: 2000, Bytes: 2000})
	}

	const stalled = "stalled"
	twoInSync := configs{"min.insync.replicas": "2"}
	cluster.CreateTopic(t, stalled, 1, 2, twoInSync)
	cluster.ProduceRecords(t, stalled, 1, testbed.Records{Count: 1, Bytes: 10_000})
	cluster.WaitLocalStart(t, 2500, replicated, single)

	servers, err := cluster.ListenerServers(planListener)
	if err != nil {
		t.Fatal(err)
	}
	job := acctest.New(t, values{
		"bootstrap_servers": servers,
		"sasl":              values{"mechanism": testbed.Plain, "username": planUser, "password": planPassword},
	})
	errorsOf := func(topic string, change configs) acctest.Diagnostics {
		return job.Plan(job.Resource("kafka_topic_config"), values{"topic": topic, "config": with(tiered, change)}).Diagnostics.Errors()
	}
	oneDay, smaller := configs{"retention.ms": "86400000"}, configs{"retention.bytes": "4000000"}
	expectVerdicts := func(topic string) {
		t.Helper()
		errorsOf(topic, configs{"retention.ms": "432000000"}).None(t)
		errorsOf(topic, configs{"retention.bytes": "900000000"}).None(t)
		errorsOf(topic, oneDay).One(t).Expect(t, "2,000 records (about 3.8 MiB)", "Risk: data_loss:"+topic)
		errorsOf(topic, smaller).One(t).Expect(t, "(about 3.9 MiB)", "Risk: data_loss:"+topic)
	}

	t.Log("Without the sizes of the logs, the plan still counts the records, and names the missing permission.")
	cluster.Grant(t, planUser, `DESCRIBE on Topic "*"`, `DESCRIBE_CONFIGS on Topic "*"`)
	errorsOf(replicated, oneDay).Expect(t, "up to 2,000 records.", "lacks DESCRIBE on Cluster", "Risk: unread_data_loss:"+replicated)
	errorsOf(replicated, smaller).One(t).Expect(t, "Grant DESCRIBE on Cluster", "Risk: unread_data_loss:"+replicated)

	cluster.Grant(t, planUser, "DESCRIBE on Cluster", "DESCRIBE_CONFIGS on Cluster", `DESCRIBE on Group "*"`)
	expectVerdicts(replicated)
	expectVerdicts(single)

	t.Log("The new leader gives the same verdicts. A topic without a leader is not taken for empty.")
	cluster.WaitInSync(t, 2)
	cluster.TakeDown(t, 1)
	cluster.WaitLocalStart(t, 2500, replicated)
	expectVerdicts(replicated)
	errorsOf(single, oneDay).One(t).Expect(t, "partition 0 has no leader", "(a running broker)", "Risk: unread_data_loss:"+single)

	t.Log("Below min.insync.replicas, records with acks=1 add bytes and leave the high watermark. They are no larger for that.")
	producer := cluster.Client(t, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite(), kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range 20 {
		if err := producer.ProduceSync(t.Context(), &kgo.Record{Topic: stalled, Value: make([]byte, 10_000)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	limited := values{"topic": stalled, "config": with(twoInSync, configs{"max.message.bytes": "100000"})}
	admin.Provider["fail_on_risks"] = []string{"outage"}
	admin.Plan(admin.Resource("kafka_topic_config"), limited).Diagnostics.NoErrors(t)
}
