// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The answers of Kafka 4.4 while one of three brokers is in controlled shutdown.
const (
	tooFewUsable = "Unable to replicate the partition 3 time(s): The target replication factor of 3 cannot be reached because " +
		"only 2 broker(s) are registered or some brokers have all their log directories cordoned."
	noUsableLeader = "All brokers specified in the manual partition assignment for partition 1 are fenced or in controlled shutdown."
)

// rejectUntil rejects all validations of a request, and so many writes.
func (b bench) rejectUntil(writes int32, key kmsg.Key, code int16, message string) (stop func()) {
	var seen atomic.Int32
	return b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Body == nil || q.Body.Key() != int16(key) || q.IsWrite() && seen.Add(1) > writes {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 1, code, message))
	})
}

func expectPassingState(t *testing.T, said acctest.Diagnostic, texts ...string) {
	t.Helper()
	if said.Expect(t, texts...); said.Contains("configuration") {
		t.Errorf("It blames the configuration: %s", said)
	}
}

func TestCreateWaitsForAControlledShutdown(t *testing.T) {
	testbed.Needs(t, testbed.FencedBrokers)
	t.Parallel()
	b := newBench(t)
	t.Cleanup(func() { _, _ = b.admin.DeleteTopic(context.Background(), b.topic) })
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 3}
	b.Plan(b.Resource(kafkaTopic), config.With("replication_factor", 4)).Diagnostics.One(t).Expect(t, "Correct the configuration")

	stop := b.rejectUntil(1000, kmsg.CreateTopics, kerr.InvalidReplicationFactor.Code, tooFewUsable)
	p := b.Plan(b.Resource(kafkaTopic), config.With("timeouts", values{"create": "3s"}))
	expectPassingState(t, p.Diagnostics.OneWarning(t), b.topic, "controlled shutdown", "waits")
	expectPassingState(t, b.ApplyPlan(p).One(t), "controlled shutdown", "timeout", "Run it again")
	stop()

	b.rejectUntil(2, kmsg.CreateTopics, kerr.InvalidReplicationFactor.Code, tooFewUsable)
	b.Apply(b.Resource(kafkaTopic), config)
	b.expectSize(t, 1, 3)
}

func TestNewPartitionsWaitForAControlledShutdown(t *testing.T) {
	testbed.Needs(t, testbed.FencedBrokers)
	t.Parallel()
	b := newBench(t)
	t.Cleanup(func() { _, _ = b.admin.DeleteTopic(context.Background(), b.topic) })
	config := values{"name": b.topic, "partitions": 1, "replication_factor": 1}
	r := b.Create(kafkaTopic, config)

	b.rejectUntil(2, kmsg.CreatePartitions, kerr.InvalidReplicaAssignment.Code, noUsableLeader)
	expectPassingState(t, b.Apply(r, config.With("partitions", 2)).Warning(t, "New partitions wait"), "controlled shutdown")
	b.expectSize(t, 2, 1)
}

func TestErrorOfTheControllerDoesNotBlameTheConfiguration(t *testing.T) {
	t.Parallel()
	b := newBench(t)
	b.rejectUntil(0, kmsg.CreateTopics, kerr.UnknownServerError.Code, "")
	expectPassingState(t, b.Plan(b.Resource(kafkaTopic), values{"name": b.topic}).Diagnostics.One(t), "Run it again")
}
