// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The brokers learn of a new topic one after the other. The first one that the plan asks does not know it yet.
func TestCreateStopsForUndeclaredConfigsOfANewTopic(t *testing.T) {
	b := newBench(t, configs{"flush.ms": "5000"})
	b.rec.Next(kmsg.DescribeConfigs.Int16(), testbed.EditAnswer(func(response kmsg.Response) {
		found := &response.(*kmsg.DescribeConfigsResponse).Resources[0]
		found.ErrorCode, found.Configs = kerr.UnknownTopicOrPartition.Code, nil
	}))

	b.tf.Plan(b.resource, b.declare(configs{"segment.ms": "3600000"})).Diagnostics.Stop(t, "overwrite:"+b.topic).Expect(t, "flush.ms")
}

// A create has one error, which names the topic and lists every undeclared config with its
// value. With its entry, apply resets them in the request that sets the declared configs. It does not
// send configs that already have the declared value.
func TestCreateResetsUndeclaredConfigsOnlyWithItsEntry(t *testing.T) {
	b := newBench(t, configs{"flush.ms": "5000", "cleanup.policy": "compact", "segment.ms": "3600000", "leader.replication.throttled.replicas": "*"})
	config := b.declare(configs{"segment.ms": "03600000", "max.message.bytes": "100000", "cleanup.policy": "compact"})
	want := []string{fmt.Sprintf("Undeclared configs of topic %q will be reset", b.topic),
		"These configs are set and not declared, so apply resets them to their inherited values:\n\n  \"flush.ms\" = \"5000\"\n\n" +
			"To keep them, declare them for only this instance, or name them in unmanaged_keys.\n\n"}
	b.tf.Plan(b.resource, config).Diagnostics.Stop(t, "overwrite:"+b.topic).Expect(t, want...)

	b = b.accepting("overwrite")
	p := b.tf.Plan(b.resource, config)
	p.Diagnostics.OneWarning(t).Expect(t, want...)
	if p.Action != acctest.Create {
		t.Errorf("The plan is a %s", p.Action)
	}
	b.tf.ApplyPlan(p).NoErrors(t)
	b.wrote(map[string]any{"flush.ms": nil, "max.message.bytes": "100000"})
	b.has(configs{"cleanup.policy": "compact", "segment.ms": "3600000", "max.message.bytes": "100000", "leader.replication.throttled.replicas": "*"})
}

func TestCreateStopsForConfigsThatWereSetAfterThePlan(t *testing.T) {
	b := newBench(t, nil)
	p := b.tf.Plan(b.resource, b.declare(configs{"segment.ms": "3600000"}))
	p.Diagnostics.None(t)
	b.outside(map[string]any{"flush.ms": "5000"})
	b.tf.ApplyPlan(p).Stop(t, "overwrite:"+b.topic).Expect(t, `"flush.ms" = "5000"`, "Nothing was written")
	b.has(configs{"flush.ms": "5000"})

	b.tf.Accepting("overwrite:"+b.topic).ApplyPlan(p).OneWarning(t).Expect(t, `"flush.ms" = "5000"`)
	b.has(configs{"segment.ms": "3600000"})
}

// The config is set after Terraform has planned again.
func TestCreateStopsForConfigsThatWereSetDuringTheApply(t *testing.T) {
	b := newBench(t, nil)
	w := b.tf.Walk()
	p := w.Plan(b.resource, b.declare(configs{"segment.ms": "3600000"}))
	b.rec.Reset()
	seen := 0
	b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
		// The create sends the second DescribeConfigs of the apply.
		if q.String() == "DescribeConfigs v4" {
			if seen++; seen == 2 {
				b.outside(map[string]any{"flush.ms": "5000"})
			}
		}
		return testbed.Forward()
	})
	b.tf.ApplyPlan(p).Stop(t, "overwrite:"+b.topic).Expect(t, `"flush.ms" = "5000"`, "Nothing was written")
	b.has(configs{"flush.ms": "5000"})
}

// A refresh removes the resource of a deleted topic from state without an error. The next plan is a
// create, and its apply says that the topic does not exist. State of Terraform 1.11 has no
// identity.
func TestDeletedTopicIsPlannedAsCreate(t *testing.T) {
	for name, old := range map[string]bool{"Terraform 1.12": false, "Terraform 1.11": true} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t, nil)
			b.tf.BeforeIdentity = old
			config := b.declare(configs{"retention.ms": "3600000"})
			b.tf.Apply(b.resource, config)
			b.cluster.DeleteTopic(t, b.topic)
			p := b.tf.Plan(b.resource, config)
			plans(t, p, acctest.Create, configs{"retention.ms": "3600000"})
			expectMissing(t, p.Diagnostics, b.topic)
			if b.resource.Exists() {
				t.Error("State still has the resource")
			}
			want := acctest.Diagnostic{Summary: fmt.Sprintf("Cannot create the configs of topic %q", b.topic), Detail: fmt.Sprintf(
				"The topic %q does not exist. Check its name, or create it and run this again.", b.topic)}
			if got := b.tf.ApplyPlan(p).One(t); got != want {
				t.Errorf("%s\nwant %s", got, want)
			}
		})
	}
}

// Without a refresh, plan and apply say that the topic does not exist. A destroy has nothing to do
// and succeeds.
func TestUpdateOfADeletedTopicSaysThatItIsMissing(t *testing.T) {
	b := newBench(t, nil)
	b.tf.Apply(b.resource, b.declare(configs{"retention.ms": "3600000"}))
	p := b.tf.Plan(b.resource, b.declare(configs{"retention.ms": "7200000"}))
	destroy := b.tf.Plan(b.resource, nil)
	b.cluster.DeleteTopic(t, b.topic)
	missing := fmt.Sprintf("The topic %q does not exist. Check its name, or create it and run this again.", b.topic)
	if got := b.tf.Walk().Plan(b.resource, b.declare(configs{"retention.ms": "7200000"})).Diagnostics.One(t); got.Detail != missing {
		t.Errorf("Plan: %s", got)
	}
	if got := b.tf.ApplyPlan(p).One(t); got.Detail != missing {
		t.Errorf("Apply: %s", got)
	}
	b.tf.ApplyPlan(destroy).None(t)
	again := b.resource.Copy()
	b.tf.Walk().Plan(again, nil).Diagnostics.None(t)
}

// A topic that does not exist yet is planned with a warning and no error. If the topic exists at
// apply, the apply succeeds, even if not every broker knows the topic yet.
func TestTopicCreatedInTheSameApplyIsFound(t *testing.T) {
	t.Parallel()
	cluster := testbed.Shared(t)
	tf := terraform(t, cluster.BootstrapServers()...)
	admin := cluster.Admin(t)
	for i := range 5 {
		topic := testbed.UniqueName(t)
		resource := tf.Resource(typeName)
		config := declare(topic, configs{"segment.ms": "3600000"})
		p := tf.Plan(resource, config)
		plans(t, p, acctest.Create, configs{"segment.ms": "3600000"})
		expectMissing(t, p.Diagnostics, topic)
		// The method of the test bed would wait until every broker knows the topic.
		if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, topic); err != nil {
			t.Fatal(err)
		}
		tf.ApplyPlan(p).None(t)
		tf.Empty(resource, config)
		if _, err := admin.DeleteTopic(t.Context(), topic); err != nil {
			t.Errorf("Round %d: %v", i, err)
		}
	}
}

// For a topic that does not exist yet, the plan validates configs with CreateTopics and
// validate_only. That creates nothing.
func TestInvalidConfigOfAnAbsentTopicIsAnErrorOfThePlan(t *testing.T) {
	for _, name := range []string{"not a number", "mistyped name", "contradiction", "list item"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := testbed.Shared(t)
			rec := testbed.Record(t, cluster)
			tf := terraform(t, rec.BootstrapServers()...)
			topic, c := testbed.UniqueName(t), refusals[name]
			got := tf.Plan(tf.Resource(typeName), declare(topic, c.config)).Diagnostics.One(t)
			want := acctest.Diagnostic{Path: c.path, Summary: fmt.Sprintf("Kafka rejected the planned create of the configs of topic %q", topic), Detail: c.detail + correct}
			if got != want {
				t.Errorf("%s\nwant %s", got, want)
			}
			expectMissing(t, tf.Plan(tf.Resource(typeName), declare(topic, configs{"retention.ms": "3600000"})).Diagnostics, topic)
			topics, err := cluster.Admin(t).ListTopics(t.Context())
			if err != nil || topics.Has(topic) || len(rec.Writes()) > 0 {
				t.Errorf("The plan created the topic: %v\n%s", err, rec)
			}
		})
	}
}

// Before Kafka 3.3, brokers reject invalid configs with INVALID_REQUEST.
func TestInvalidConfigOfAnAbsentTopicOnOldBrokers(t *testing.T) {
	rec := testbed.Record(t, testbed.Shared(t))
	tf := terraform(t, rec.BootstrapServers()...)
	rec.Next(int16(kmsg.CreateTopics), testbed.EditAnswer(func(response kmsg.Response) {
		response.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode = kerr.InvalidRequest.Code
	}))
	topic := testbed.UniqueName(t)
	got := tf.Plan(tf.Resource(typeName), declare(topic, configs{"retention.ms": "soon"})).Diagnostics.One(t)
	got.Expect(t, "Kafka rejected the planned create of the configs of topic", "retention.ms")
}

// A destroy resets the configs in state. It does not change other configs or other topics.
func TestDestroyResetsOnlyConfigsInState(t *testing.T) {
	b := newBench(t, nil)
	other := benchOn(t, b.cluster, configs{"flush.ms": "5000"})
	b.tf.Apply(b.resource, b.declare(configs{"segment.ms": "3600000", "segment.bytes": "1048576"}))
	b.rec.Reset()
	p := b.tf.Plan(b.resource, nil)
	b.outside(map[string]any{"flush.ms": "1000"})
	b.tf.ApplyPlan(p).None(t)
	b.wrote(map[string]any{"segment.ms": nil, "segment.bytes": nil})
	b.has(configs{"flush.ms": "1000"})
	other.has(configs{"flush.ms": "5000"})
	if b.resource.Exists() {
		t.Error("State still has the resource")
	}
}

// With ignore_changes = [config, unmanaged_keys], an update of another attribute writes no config.
func TestIgnoredChangesAreNotWritten(t *testing.T) {
	b := newBench(t, nil)
	written := b.declare(configs{"retention.ms": "86400000"})
	b.applied(written)
	b.outside(map[string]any{"retention.ms": "31536000000", "segment.bytes": "1048576"})
	now := configs{"retention.ms": "31536000000", "segment.bytes": "1048576"}
	plan := b.tf.Plan(b.resource, b.declare(now).With("on_destroy", "keep"))
	plan.ApplyConfig = written.With("on_destroy", "keep").With("unmanaged_keys", []string{"x"})
	b.rec.Reset()
	b.tf.ApplyPlan(plan).None(t)
	b.quiet()
	b.has(now)
}

// With on_destroy = "keep", a destroy sends no validation and no write.
func TestOnDestroyKeepSendsNothing(t *testing.T) {
	b := newBench(t, nil)
	b.applied(b.declare(configs{"cleanup.policy": "compact", "retention.ms": "-1"}).With("on_destroy", "keep"))
	b.tf.Destroy(b.resource).None(t)
	b.quiet()
	b.has(configs{"cleanup.policy": "compact", "retention.ms": "-1"})
}
