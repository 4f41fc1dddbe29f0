// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func (b bench) planNewTopicWith(config values) acctest.Diagnostics {
	return b.Plan(b.Resource(kafkaTopic), config.With("name", b.topic)).Diagnostics
}

func TestUnknownValueKeepsTheOtherCountsOfANewTopic(t *testing.T) {
	b := newBench(t)
	valid := values{"partitions": 5, "replication_factor": 2}

	for _, attribute := range []string{"partitions", "replication_factor", "assignment", "placement", "skip_checks"} {
		config := valid.With(attribute, acctest.Unknown)
		b.planNewTopicWith(config).None(t)
		b.planNewTopicWith(config.With("config", values{"compression.type": "zip"})).One(t).Expect(t, "zip")
	}

	tooMany := values{"partitions": acctest.Unknown, "replication_factor": 9}
	b.planNewTopicWith(tooMany).One(t).Expect(t, "INVALID_REPLICATION_FACTOR")

	b.ImitatePlanUser(false)
	b.planNewTopicWith(tooMany).OneWarning(t).Expect(t, "did not validate")
}

func TestMinimumOfANewTopicIsComparedOnlyWithKnownReplicas(t *testing.T) {
	b := newBench(t)
	config := values{"config": values{minInSync: "4"}}

	b.planNewTopicWith(config.With("replication_factor", acctest.Unknown)).None(t)
	b.planNewTopicWith(config.With("assignment", acctest.Unknown)).None(t)
	b.planNewTopicWith(config.With("assignment", values{"0": acctest.Unknown})).None(t)

	b.planNewTopicWith(config.With("partitions", acctest.Unknown)).OneWarning(t).Expect(t, minInSync)
	b.planNewTopicWith(config.With("assignment", values{"0": []any{1, acctest.Unknown}})).OneWarning(t).Expect(t, "2 replicas")
}

func TestRejectedDefaultDoesNotFailAnUnknownCount(t *testing.T) {
	b := newBench(t)
	config := values{"replication_factor": acctest.Unknown}

	// With ZooKeeper, a broker that is down has this effect, and Kafka checks the configs only afterwards.
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if request, ok := q.Body.(*kmsg.CreateTopicsRequest); ok && request.Topics[0].ReplicationFactor != 1 {
			return testbed.Answer(testbed.Rejection(q.Body, 1, kerr.InvalidReplicationFactor.Code, "Too few brokers"))
		}
		return testbed.Forward()
	})
	b.planNewTopicWith(config).None(t)
	b.planNewTopicWith(config.With("config", values{"compression.type": "zip"})).One(t).Expect(t, "zip")
	b.planNewTopicWith(values{"partitions": acctest.Unknown}).One(t).Expect(t, "Too few brokers")

	b.reject(kmsg.CreateTopics, kerr.PolicyViolation, "Replication factor must be 3")
	b.planNewTopicWith(config).OneWarning(t).Expect(t, "did not validate", "not known until the apply")
	b.planNewTopicWith(values{"partitions": acctest.Unknown}).One(t).Expect(t, "must be 3")
}

// The message may be about the known count, and the apply would delete the topic before its create fails.
func TestPolicyFailsAReplacementDespiteAnUnknownCount(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "replication_factor": 1, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	b.reject(kmsg.CreateTopics, kerr.PolicyViolation, "Each partition needs 2 replicas")

	for _, name := range []string{b.topic, b.topic + "-renamed"} {
		p := b.Walk().Replace(r, config.With("name", name).With("partitions", acctest.Unknown))
		p.Diagnostics.One(t).Expect(t, "needs 2 replicas")
	}
}
