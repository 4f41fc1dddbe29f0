// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// These tests imitate the ACLs of a plan user, and answers that the shared cluster does not give. test/permissions has
// those with real ACLs.

// answerStandIn rejects every request for the stand-in.
func (b bench) answerStandIn(code *kerr.Error, message string) (stop func()) {
	return b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if !acctest.NamesStandIn(q) {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 1, code.Code, message))
	})
}

// describeAs replaces the value of a config in all descriptions.
func (b bench) describeAs(key, value string, source kmsg.ConfigSource) {
	editResponses(b, func(r *kmsg.DescribeConfigsResponse) {
		for _, resource := range r.Resources {
			for i := range resource.Configs {
				if resource.Configs[i].Name == key {
					resource.Configs[i].Value, resource.Configs[i].Source = &value, source
				}
			}
		}
	})
}

func TestAnswerAboutTheStandInFailsNoValidPlan(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	b.ImitatePlanUser(true)

	for _, c := range []struct {
		code          *kerr.Error
		message, says string
	}{
		{kerr.PolicyViolation, "Names must begin with a team", "begin with a team"},
		{kerr.PolicyViolation, "Topics outside a team need 6 partitions and flush.ms", "outside a team"},
		{kerr.InvalidRequest, "Names must not begin with _", "must not begin"},
		{kerr.InvalidTopicException, "It collides with another topic", "collides"},
		{kerr.TopicAlreadyExists, "", "Delete it"},
		{kerr.ThrottlingQuotaExceeded, "", "controller_mutation_rate"},
	} {
		stop := b.answerStandIn(c.code, c.message)
		for resource, name := range map[*acctest.Resource]string{r: b.topic, b.Resource(kafkaTopic): b.topic + "-new"} {
			valid := config.With("name", name).With("config", values{"flush.ms": "1000"})
			b.Plan(resource, valid).Diagnostics.OneWarning(t).Expect(t, "did not validate", name, c.says, "names and types")
			b.Plan(resource, valid.With("config", values{"flush.ms": "1s"})).Diagnostics.One(t).Expect(t, "would reject", name, `"1s"`)
		}
		b.Walk().Replace(r, config).Diagnostics.NoErrors(t)
		stop()
	}
}

// The policy of the shared cluster is real. KRaft also applies it to new topics.
func TestPolicyOfConfigsWarnsThePlanUser(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic})
	b.ImitatePlanUser(true)

	w := b.Walk()
	for resource, retention := range map[*acctest.Resource]string{r: "999999999999999", b.Resource(kafkaTopic): "888888888888888"} {
		config := values{"name": b.topic, "config": values{"retention.ms": retention}}
		if resource != r {
			config["name"] = b.topic + "-new"
		}
		w.Plan(resource, config).Diagnostics.OneWarning(t).Expect(t, "did not validate", retention, "more than ten years")
	}
}

func TestStandInDoesNotAnswerForThePolicyOfNames(t *testing.T) {
	b := newBench(t)
	b.describeAs("create.topic.policy.class.name", "com.example.Names", kmsg.ConfigSourceStaticBrokerConfig)
	b.ImitatePlanUser(true)

	said := b.Plan(b.Resource(kafkaTopic), values{"name": b.topic}).Diagnostics
	said.OneWarning(t).Expect(t, "did not validate", "CreateTopicPolicy has not seen the real name")
}

func TestStandInDoesNotAnswerForTheStateOfTheTopic(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "config": values{}, "unmanaged_keys": []string{"remote.*"}}
	r := b.Create(kafkaTopic, config)
	b.describeAs("remote.storage.enable", "true", kmsg.ConfigSourceDynamicTopicConfig)
	b.ImitatePlanUser(true)

	t.Log("These brokers reject a new topic with tiered storage, whatever the change is.")
	said := b.Plan(r, config.With("config", values{"flush.ms": "1000"})).Diagnostics
	said.OneWarning(t).Expect(t, "did not validate", "Tiered Storage")

	said = b.Plan(r, config.With("config", values{"remote.storage.enable": "false"})).Diagnostics
	said.NoErrors(t)
	said.Warning(t, "Kafka did not validate").Expect(t, "tiered storage may be turned off")
}

// Before Kafka 4.0, a KRaft cluster does not list the brokers that are down, and assigns replicas to them.
func TestBrokersThatMayBeDownFailNoPlan(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	editResponses(b, func(r *kmsg.ApiVersionsResponse) {
		for i, api := range r.ApiKeys {
			if api.ApiKey == kmsg.DescribeCluster.Int16() {
				r.ApiKeys[i].MaxVersion = 1
			}
		}
	})
	b.ImitatePlanUser(false)

	said := b.Plan(b.Resource(kafkaTopic), values{"name": b.topic, "replication_factor": 4}).Diagnostics
	said.NoErrors(t)
	said.Warning(t, "Kafka may reject").Expect(t, "lists 3 brokers", "brokers that are down")
}

// With ZooKeeper, a new topic needs as many live brokers as its default has replicas.
func TestStandInNeedsNoMoreThanOneBroker(t *testing.T) {
	b := newBench(t)
	b.describeAs("alter.config.policy.class.name", "", kmsg.ConfigSourceDefaultConfig)
	r := b.Create(kafkaTopic, values{"name": b.topic})
	b.ImitatePlanUser(true)
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if request, ok := q.Body.(*kmsg.CreateTopicsRequest); !ok || request.Topics[0].ReplicationFactor == 1 {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 1, kerr.InvalidReplicationFactor.Code, "larger than available brokers"))
	})

	b.Plan(r, values{"name": b.topic, "config": values{"compression.type": "zstd"}}).Diagnostics.None(t)
	b.Plan(r, values{"name": b.topic, "config": values{"compression.type": "zip"}}).Diagnostics.One(t).Expect(t, "Kafka rejected", "zip")
}
