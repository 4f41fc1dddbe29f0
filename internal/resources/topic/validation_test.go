// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// editResponses changes all responses of one type.
func editResponses[Response kmsg.Response](b bench, edit func(Response)) {
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		var none Response
		if q.Key != none.Key() {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) { edit(response.(Response)) })
	})
}

// reject answers all requests of one kind with an error for each of their objects.
func (b bench) reject(key kmsg.Key, code *kerr.Error, message string) {
	b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key != key.Int16() {
			return testbed.Forward()
		}
		return testbed.Answer(testbed.Rejection(q.Body, 1, code.Code, message))
	})
}

func TestUnknownPlatformDoesNotValidateTopics(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	editResponses(b, func(r *kmsg.ApiVersionsResponse) {
		r.FinalizedFeatures = nil
		r.ApiKeys = slices.DeleteFunc(r.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
			return k.ApiKey == kmsg.DescribeQuorum.Int16()
		})
	})

	r := b.Resource(kafkaTopic)
	for _, partitions := range []int{1, 2} {
		b.Requests.Reset()
		p := b.Plan(r, values{"name": b.topic, "partitions": partitions})
		b.ExpectNoWrites()
		p.Diagnostics.Warning(t, "Kafka did not validate").Expect(t, b.topic, "validate_only")
		b.ApplyPlan(p).NoErrors(t)
		b.awaitPartitions(t, partitions)
	}
}

func TestPlanSucceedsWithoutMutationQuota(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	b.Provider["client_id"] = b.topic
	quota := b.Create("kafka_quota", values{"entity": values{"client_id": b.topic}, "config": values{"controller_mutation_rate": 1}})
	defer b.Destroy(quota)

	// The quota is used up for more than six minutes. A plan that waited for it would time out.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	b.Context = ctx

	w := b.Walk()
	w.Plan(b.Resource(kafkaTopic), values{"name": b.topic, "partitions": 400}).Diagnostics.NoErrors(t)
	said := w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + "-2", "partitions": 1}).Diagnostics
	said.OneWarning(t).Expect(t, "did not validate", "controller_mutation_rate")
	w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + "-3", "partitions": 1}).Diagnostics.None(t)
	b.Context = nil
	if n := len(b.Requests.Validations()); n != 3 {
		t.Errorf("%d validations of 3 topics", n)
	}
}

func TestReplacementDoesNotFailForItsStandInName(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	b.Cluster.CreateTopic(t, b.topic+"_new", 1, 1, nil)
	b.Walk().Replace(r, config).Diagnostics.NoErrors(t)

	b.reject(kmsg.CreateTopics, kerr.PolicyViolation, "Topics must end with a version")
	b.Walk().Replace(r, config).Diagnostics.NoErrors(t)

	b.reject(kmsg.CreateTopics, kerr.PolicyViolation, "Replication factor must be 3")
	b.Walk().Replace(r, config).Diagnostics.One(t).Expect(t, "must be 3")
}

func TestReplacementDoesNotHideThatNewTopicsAreNotValidated(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)
	b.reject(kmsg.CreateTopics, kerr.ThrottlingQuotaExceeded, "")

	for _, name := range []string{b.topic, b.topic + "-renamed"} {
		w := b.Walk()
		w.Replace(r, config.With("name", name)).Diagnostics.NoErrors(t)
		said := w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + "-new"}).Diagnostics
		said.OneWarning(t).Expect(t, "did not validate", b.topic+"-new")
	}
}

func TestTaintedTopicSaysThatItsStandInNameWasRejected(t *testing.T) {
	b := newBench(t)
	config := values{"name": b.topic, "deletion_protection": false}
	r := b.Create(kafkaTopic, config)

	for _, code := range []*kerr.Error{kerr.TopicAuthorizationFailed, kerr.PolicyViolation} {
		b.reject(kmsg.CreateTopics, code, "")
		w := b.Walk()
		w.Refresh(r).None(t)
		said := w.Plan(b.Resource(kafkaTopic), config).Diagnostics
		said.NoErrors(t)
		said.Warning(t, "Kafka did not validate").Expect(t, "a suffix on its name")
	}
}

func TestTooManyPartitionsAreRejectedWithTheLimit(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic, "partitions": 1})
	large := values{"name": b.topic + "-new", "partitions": 10002, "replication_factor": 1}
	for _, p := range []*acctest.Plan{
		b.Plan(b.Resource(kafkaTopic), large),
		b.Plan(b.Resource(kafkaTopic), large.With("placement", values{"brokers": []any{1, 2}})),
		b.Plan(r, large.With("name", b.topic)),
		b.Plan(b.Resource("kafka_topic_assignment"), values{"topic": b.topic, "partitions": 10002}),
	} {
		d := p.Diagnostics.One(t)
		if d.Expect(t, "10000", "several applies"); d.Path != "partitions" {
			t.Errorf("The error is on %q", d.Path)
		}
	}
	b.ExpectNoWrites()
}

func TestNoRequestHasMoreThanTheMaximumOfPartitions(t *testing.T) {
	b := newBench(t)
	r := b.Create(kafkaTopic, values{"name": b.topic, "partitions": 1, "deletion_protection": false})
	large := values{"name": b.topic + "-new", "partitions": 250_001}

	b.Requests.Reset()
	for _, p := range []*acctest.Plan{
		b.Plan(b.Resource(kafkaTopic), large),
		b.Plan(b.Resource(kafkaTopic), large.With("replication_factor", acctest.Unknown)),
		b.Plan(b.Resource(kafkaTopic), large.With("placement", values{"brokers": []int32{1, 2}})),
		b.Plan(r, large.With("name", b.topic)),
		b.Plan(b.Resource("kafka_topic_assignment"), values{"topic": b.topic, "partitions": 250_001}),
	} {
		d := p.Diagnostics.One(t)
		d.Expect(t, "Too many new partitions", "250001 partitions are more than the maximum of 250000. Declare fewer partitions.")
		if d.Path != "partitions" {
			t.Errorf("The error is on %q", d.Path)
		}
	}
	if sent := b.Requests.Count(kmsg.CreateTopics.Int16()) + b.Requests.Count(kmsg.CreatePartitions.Int16()); sent > 0 {
		t.Errorf("The plans have sent %d requests for topics or partitions", sent)
	}
}
