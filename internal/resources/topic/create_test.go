// SPDX-License-Identifier: MPL-2.0

package topic_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// The topic never exists with other settings: one request has them all.
func TestTopicIsCreatedByOneRequest(t *testing.T) {
	b := newBench(t)
	p := b.Plan(b.Resource(kafkaTopic), values{"name": b.topic, "partitions": 4, "config": map[string]string{"cleanup.policy": "compact"}})
	p.Diagnostics.None(t)
	b.Requests.Reset()
	b.ApplyPlan(p).None(t)
	var created []*kmsg.CreateTopicsRequest
	for _, w := range b.Requests.Writes() {
		request, ok := w.Body.(*kmsg.CreateTopicsRequest)
		if !ok {
			t.Fatalf("Another write: %+v", w)
		}
		created = append(created, request)
	}
	if len(created) != 1 || len(created[0].Topics) != 1 || created[0].Topics[0].NumPartitions != 4 || *created[0].Topics[0].Configs[0].Value != "compact" {
		t.Fatalf("Sent %+v", created)
	}
}

func TestUndeclaredSettingsAreThoseOfTheBrokers(t *testing.T) {
	b := newBench(t)
	for name, config := range map[string]values{
		"no values": {"name": b.topic + "-a"}, "-1": {"name": b.topic + "-b", "replication_factor": -1, "partitions": 2},
	} {
		t.Run(name, func(t *testing.T) {
			b := bench{b.For(t), config["name"].(string), b.admin}
			r := b.Resource(kafkaTopic)
			b.Apply(r, config)
			b.Empty(r, config)
			t.Log("The state has changes from outside Terraform, and no plan undoes them.")
			b.ChangeConfigs(acctest.Topic(b.topic), acctest.Change{"segment.ms": "3600000"})
			if name == "no values" {
				if _, err := b.admin.UpdatePartitions(t.Context(), 6, b.topic); err != nil {
					t.Fatal(err)
				}
				b.awaitPartitions(t, 6)
			}
			b.Empty(r, config)
			r.ExpectState(t, "config", map[string]string{"segment.ms": "3600000"})
			t.Log("An empty map manages the configs.")
			b.Apply(r, with(config, values{"config": map[string]string{}}))
			b.ExpectConfigs(acctest.Topic(b.topic), map[string]string{})
		})
	}
}

func TestExistingTopicIsAnErrorOfThePlan(t *testing.T) {
	b := newBench(t)
	b.Cluster.CreateTopic(t, b.topic, 1, 1, nil)
	for _, validation := range []string{"error", "warn", "off"} {
		b.Provider["plan_validation"] = validation
		d := b.Plan(b.Resource(kafkaTopic), values{"name": b.topic}).Diagnostics.One(t)
		d.Expect(t, "already exists", "import {", fmt.Sprintf("id = %q", b.topic))
		if d.Path != "name" || d.Warning || strings.Contains(d.String(), "create_before_destroy") {
			t.Errorf("plan_validation %s: %s", validation, d)
		}
	}
}

func TestNewNamesThatCollideAreAnErrorOfThePlan(t *testing.T) {
	b := newBench(t)
	w := b.Walk()
	w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + ".a"}).Diagnostics.None(t)
	w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + "_a"}).Diagnostics.One(t).Expect(t, b.topic+"_a", "collides", "also creates the topic", b.topic+".a")
	w.Plan(b.Resource(kafkaTopic), values{"name": b.topic + ".a"}).Diagnostics.One(t).Expect(t, "Two resources", b.topic+".a")
}

func TestRejectedTopicIsAnErrorOnItsAttribute(t *testing.T) {
	b := newBench(t)
	b.Cluster.CreateTopic(t, b.topic+".x", 1, 1, nil)
	for at, c := range map[string]struct {
		change values
		says   string
	}{
		"name":                     {values{"name": b.topic + "_x"}, b.topic + ".x"},
		"replication_factor":       {values{"replication_factor": 99}, "99"},
		`config["retention.ms"]`:   {values{"config": map[string]string{"retention.ms": "soon"}}, "soon"},
		`config["retentoin.ms"]`:   {values{"config": map[string]string{"retentoin.ms": "1"}}, `Did you mean "retention.ms"?`},
		`assignment[1]`:            {values{"assignment": map[string]any{"0": []any{1}, "1": []any{1, 1}}}, "1"},
		"assignment":               {values{"assignment": map[string]any{"0": []any{77}}}, "77"},
		"replication_factor and b": {values{"replication_factor": 4, "partitions": 1, "placement": values{"brokers": []any{1, 2}}}, "2"},
	} {
		t.Run(at, func(t *testing.T) {
			b := b.For(t)
			d := b.Plan(b.Resource(kafkaTopic), with(values{"name": testbed.UniqueName(t)}, c.change)).Diagnostics.One(t)
			if d.Expect(t, c.says); d.Path != strings.TrimSuffix(at, " and b") {
				t.Errorf("The error is on %q: %s", d.Path, d)
			}
		})
	}
}

// The controller rejects a request above the quota. The provider sends it again until it is accepted.
func TestCreateWaitsForTheQuotaOfTheController(t *testing.T) {
	b := newBench(t)
	b.Provider["client_id"] = b.topic
	b.Provider["plan_validation"] = "off" // after a rejected validation, the write would wait before its first try
	quota := b.Create("kafka_quota", values{"entity": values{"client_id": b.topic}, "config": values{"controller_mutation_rate": 1}})
	defer b.Destroy(quota)

	// Each topic overdraws the quota, so it delays the next one. With ZooKeeper, the quota may not be in effect yet.
	b.WaitFor("a repeated CreateTopics", func(context.Context) error {
		b.Requests.Reset()
		b.Apply(b.Resource(kafkaTopic), values{"name": b.topic + "-" + rand.Text()[:8], "partitions": 14, "replication_factor": 1})
		if len(b.Requests.Writes()) < 2 {
			return fmt.Errorf("the requests were:\n%s", b.Requests)
		}
		return nil
	})
}

// If the response to a create is lost, the topic is in the state and not an error of the next plan.
func TestCreateWithoutAResponseIsASuccess(t *testing.T) {
	b := newBench(t)
	r := b.Resource(kafkaTopic)
	p := b.Plan(r, values{"name": b.topic, "partitions": 3})
	b.Requests.Next(int16(kmsg.CreateTopics), testbed.LoseAnswer())
	b.ApplyPlan(p).None(t)
	b.expectSize(t, 3, 1)
	b.Empty(r, values{"name": b.topic, "partitions": 3})
}

// The first reads of a new topic may fail, or get no answer from a broker that knows it. The state has its
// replicas and its id anyway.
func TestNewTopicIsReadAgain(t *testing.T) {
	unknown := testbed.EditAnswer(func(response kmsg.Response) {
		testbed.SetCode(response, 1, kerr.UnknownTopicOrPartition.Code, "")
	})
	for name, c := range map[string]struct {
		request kmsg.Key
		verdict testbed.Verdict
		times   int
	}{
		"brokers that do not know it yet":          {kmsg.Metadata, unknown, 4},
		"broken connections":                       {kmsg.Metadata, testbed.CloseConnection(), 12},
		"broken connections when configs are read": {kmsg.DescribeConfigs, testbed.CloseConnection(), 24},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			config := values{"name": b.topic, "partitions": 2}
			r := b.Resource(kafkaTopic)
			p := b.Plan(r, config)
			var mu sync.Mutex
			created, waiting, left := false, len(b.Cluster.Brokers()), c.times
			b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
				mu.Lock()
				defer mu.Unlock()
				switch {
				case isCreation(q):
					created = true
				case !created || q.Key != int16(c.request):
				case waiting > 0 && c.request == kmsg.Metadata: // the create ends when each broker knows the topic
					waiting--
				case left > 0:
					left--
					return c.verdict
				}
				return testbed.Forward()
			})
			b.ApplyPlan(p).None(t)
			if state := r.State(); left > 0 || state["topic_id"] == nil || state["assignment"] == nil || state["config"] == nil {
				t.Errorf("%d reads were not changed, and the state is %v", left, state)
			}
			b.Empty(r, config)
		})
	}
}

// isCreation reports whether a request creates topics, and does not only validate them.
func isCreation(q testbed.Request) bool {
	r, ok := q.Body.(*kmsg.CreateTopicsRequest)
	return ok && !r.ValidateOnly
}

// An apply that is interrupted while Kafka creates the topic has it in state. Otherwise the next plan would
// fail, because the topic exists.
func TestInterruptedCreateKeepsTheTopic(t *testing.T) {
	for name, silent := range map[string]bool{"all brokers respond": false, "one broker does not": true} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			config := values{"name": b.topic, "partitions": 3, "config": map[string]string{"retention.ms": "3600000"}}
			r := b.Resource(kafkaTopic)
			p := b.Plan(r, config)
			ctx, interrupt := context.WithCancel(t.Context())
			b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
				if !isCreation(q) {
					return testbed.Forward()
				}
				return testbed.EditAnswer(func(kmsg.Response) {
					if silent {
						if err := b.Requests.Hang(q.Broker%3 + 1); err != nil {
							t.Error(err)
						}
					}
					interrupt()
				})
			})
			b.Context = ctx
			b.ApplyPlan(p).NoErrors(t)
			b.Context = nil
			for _, broker := range b.Cluster.Brokers() {
				if err := b.Requests.Heal(broker.ID); err != nil {
					t.Error(err)
				}
			}
			b.expectSize(t, 3, 1)
			b.Empty(r, config)
		})
	}
}

// Another tool creates a topic of the same name between the plan and the apply, and the connection breaks.
func TestTopicOfAnotherToolIsNotTakenOver(t *testing.T) {
	set := map[string]string{"retention.ms": "3600000"}
	for name, config := range map[string]values{
		"other partitions": {"partitions": 3, "config": set}, "other replicas": {"replication_factor": 1, "config": set},
		"more configs": {}, "fewer configs": {"config": map[string]string{"retention.ms": "3600000", "segment.ms": "9000"}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			r := b.Resource(kafkaTopic)
			p := b.Plan(r, with(config, values{"name": b.topic}))
			var once sync.Once
			b.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
				verdict := testbed.Forward()
				if isCreation(q) {
					once.Do(func() {
						b.Cluster.CreateTopic(t, b.topic, 7, 2, set)
						verdict = testbed.CloseConnection()
					})
				}
				return verdict
			})
			b.ApplyPlan(p).One(t).Expect(t, "already exists")
			b.ExpectConfigs(acctest.Topic(b.topic), set)
		})
	}
}
