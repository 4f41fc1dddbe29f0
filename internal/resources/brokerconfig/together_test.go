// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	oneHour, oneDay, oneMonth = "3600000", "86400000", "2592000000"
	tenDays                   = 240 * time.Hour
	topicConfig               = "kafka_topic_config"
)

// topicOn returns a new topic with one partition on these brokers.
func (h harness) topicOn(brokers ...any) string {
	name := testbed.UniqueName(h.t)
	h.Create("kafka_topic", values{"name": name, "assignment": map[string]any{"0": brokers}})

	admin := h.Cluster.Admin(h.t)
	h.t.Cleanup(func() { _, _ = admin.DeleteTopic(context.Background(), name) })
	return name
}

// produceOld writes records to partition 0 that only the latest configs keep. With ZooKeeper, a broker describes a
// retention before it uses it, and would delete them at once.
func (h harness) produceOld(topic string, count int, age time.Duration) {
	h.Cluster.WaitConfigsApplied(h.t)
	h.Cluster.ProduceAged(h.t, topic, 0, count, age)
}

// produceLarge writes a record of 200 kB that does not compress.
func (h harness) produceLarge(topic string) {
	record := &kgo.Record{Topic: topic, Value: make([]byte, 200_000)}
	_, _ = rand.Read(record.Value)
	if err := h.Cluster.Client(h.t).ProduceSync(h.t.Context(), record).FirstErr(); err != nil {
		h.t.Fatal(err)
	}
}

// step is the change of one resource. before is nil for a create, and after for a destroy.
type step struct {
	typeName      string
	before, after values
	resource      *acctest.Resource
}

func orders(steps []step) [][]step {
	if len(steps) < 2 {
		return [][]step{steps}
	}

	var all [][]step
	for i := range steps {
		for _, rest := range orders(slices.Concat(steps[:i], steps[i+1:])) {
			all = append(all, append([]step{steps[i]}, rest...))
		}
	}
	return all
}

// risksOf plans the steps in one walk, and returns the risks of the topic that fail the plan.
func (h harness) risksOf(topic string, steps []step) string {
	var ids []string
	walk := h.Walk()
	for _, s := range steps {
		for _, said := range walk.Plan(s.resource, s.after).Diagnostics.Errors() {
			_, id, isRisk := strings.Cut(said.Detail, "\nRisk: ")
			if !isRisk {
				h.t.Errorf("Not a risk: %s", said)
			}
			if name, ok := strings.CutSuffix(id, ":"+topic); ok {
				ids = append(ids, name)
			}
		}
	}
	return strings.Join(slices.Compact(ids), " ")
}

func TestChangesOfOnePlanAddUpInEveryOrder(t *testing.T) {
	long, short := configs{"log.retention.ms": oneMonth}, configs{"log.retention.ms": oneDay}
	lowerDefault := step{typeName: typeName, before: ofDefault(long), after: ofDefault(short)}
	destroyBroker := step{typeName: typeName, before: ofBroker(1, long)}

	// The test adds the name of the topic.
	ofTopic := func(before, after configs) step {
		return step{typeName: topicConfig, before: values{"config": before}, after: values{"config": after}}
	}
	own, deleting := configs{"retention.ms": oneMonth}, configs{"cleanup.policy": "delete"}
	destroyTopic := step{typeName: topicConfig, before: values{"config": own}}
	moreReplicas := step{typeName: "kafka_topic_assignment", after: values{"replication_factor": 3}}

	for name, c := range map[string]struct {
		risk  string
		steps []step
	}{
		"default and topic":  {"data_loss", []step{lowerDefault, ofTopic(own, configs{})}},
		"two destroys":       {"data_loss", []step{{typeName: typeName, before: ofDefault(long)}, destroyTopic}},
		"default and broker": {"data_loss", []step{lowerDefault, destroyBroker}},
		"three resources":    {"data_loss", []step{lowerDefault, destroyBroker, destroyTopic}},
		"policy of a topic":  {"data_loss", []step{lowerDefault, ofTopic(configs{"cleanup.policy": "compact"}, deleting)}},
		"policy of a broker": {"data_loss", []step{
			{typeName: typeName, before: ofBroker(1, configs{"log.cleanup.policy": "compact"})},
			ofTopic(own, configs{"retention.ms": oneDay}),
		}},
		"minimum of a topic": {"outage", []step{moreReplicas, ofTopic(own, configs{"retention.ms": oneMonth, minInSyncReplicas: "2"})}},
		"minimum of all": {"outage", []step{moreReplicas, {
			typeName: typeName,
			before:   ofDefault(long),
			after:    ofDefault(configs{"log.retention.ms": oneMonth, minInSyncReplicas: "2"}),
		}}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			topic, steps := h.topicOn(1), slices.Clone(c.steps)
			for i, s := range steps {
				named := func(config values) values {
					if config == nil || s.typeName == typeName {
						return config
					}
					return config.With("topic", topic)
				}
				steps[i].after, steps[i].resource = named(s.after), h.Resource(s.typeName)
				if s.before != nil {
					h.SetUp(steps[i].resource, named(s.before))
				}
			}
			h.produceOld(topic, 5, tenDays)
			h.Provider["plan_validation"] = "off"

			for i, order := range orders(steps) {
				if got := h.risksOf(topic, order[1:]); got != "" {
					t.Errorf("Order %d has the risks %q without its first step", i, got)
				}
				if got := h.risksOf(topic, order); got != c.risk {
					t.Errorf("Order %d has the risks %q", i, got)
				}
			}
		})
	}
}

// The default's check sees the value of the broker, and the broker's check sees the former default.
func TestLimitsOfOnePlanAddUpInEveryOrder(t *testing.T) {
	h := newHarness(t)
	topic := h.topicOn(1)
	high := configs{"message.max.bytes": "1000000", "log.index.size.max.bytes": "1000000"}
	broker := h.Create(typeName, ofBroker(1, high))
	h.produceLarge(topic)
	h.Provider["plan_validation"] = "off"

	for object, lower := range map[string]configs{
		topic:      {"message.max.bytes": "102400"},
		"broker/1": {"log.index.size.max.bytes": "1"},
	} {
		steps := []step{{resource: broker}, {resource: h.Resource(typeName), after: ofDefault(lower)}}
		for i, order := range orders(steps) {
			if got := h.risksOf(object, order[1:]); got != "" {
				t.Errorf("%v: order %d has the risks %q without its first step", lower, i, got)
			}
			if got := h.risksOf(object, order); got != "outage" {
				t.Errorf("%v: order %d has the risks %q", lower, i, got)
			}
		}
	}
}

// The destroy resets the configs only if Terraform plans it before the create. The verdict is the same.
func TestRenamedConfigsHaveOneVerdict(t *testing.T) {
	h := newHarness(t)
	topic := h.topicOn(1)
	config := values{"topic": topic, "config": configs{"retention.ms": oneMonth}}
	steps := []step{{resource: h.Create(topicConfig, config)}, {resource: h.Resource(topicConfig), after: config}}
	h.produceOld(topic, 5, tenDays)

	for i, order := range orders(steps) {
		if got := h.risksOf(topic, order); got != "data_loss" {
			t.Errorf("Order %d has the risks %q", i, got)
		}
	}
}

// denyBrokerConfigs imitates a principal without DESCRIBE_CONFIGS on Cluster.
func denyBrokerConfigs(q testbed.Request) testbed.Verdict {
	request, ok := q.Body.(*kmsg.DescribeConfigsRequest)
	if !ok || request.Resources[0].ResourceType != kmsg.ConfigResourceTypeBroker {
		return testbed.Forward()
	}
	return testbed.EditAnswer(func(r kmsg.Response) {
		for i := range r.(*kmsg.DescribeConfigsResponse).Resources {
			resource := &r.(*kmsg.DescribeConfigsResponse).Resources[i]
			resource.ErrorCode, resource.Configs = kerr.ClusterAuthorizationFailed.Code, nil
		}
	})
}

// Whichever broker describes the topics, one of the two is on a broker with another default.
func TestTopicInheritsFromTheBrokersOfItsReplicas(t *testing.T) {
	h := newHarness(t)
	for _, id := range []int{1, 3} {
		h.Create(typeName, ofBroker(id, configs{"log.retention.ms": oneHour}))
	}
	onLong, onShort := h.topicOn(2), h.topicOn(1)
	kept := h.Create(topicConfig, values{"topic": onShort, "config": configs{"retention.ms": "345600000"}})
	h.Cluster.ProduceAged(t, onLong, 0, 300, 48*time.Hour)
	h.produceOld(onShort, 20, 48*time.Hour)

	check := func() {
		h.Plan(h.Resource(topicConfig), values{"topic": onLong, "config": configs{"retention.ms": oneDay}}).Diagnostics.One(t).
			Expect(t, "7 days -> 1 day. Kafka deletes up to 300 records", "Risk: data_loss:"+onLong)
		h.Plan(kept, nil).Diagnostics.One(t).Expect(t, "4 days -> 1 hour. Kafka deletes up to 20 records", "Risk: data_loss:"+onShort)
	}
	check()

	defer h.Requests.Intercept(denyBrokerConfigs)()
	check()
}

func TestDefaultOfAnUnreachableBrokerIsUnknown(t *testing.T) {
	h := newHarness(t)
	topic := h.topicOn(1, 3)
	config := values{"topic": topic, "config": configs{"retention.ms": oneDay}}
	r := h.Create(topicConfig, config)
	h.Cluster.ProduceAged(t, topic, 0, 5, 0)
	h.Provider["request_timeout"] = "2s"
	h.Walk().Plan(r, nil).Diagnostics.None(t)

	if err := h.Requests.Refuse(3); err != nil {
		t.Fatal(err)
	}
	h.Walk().Plan(r, config.With("config", configs{"retention.ms": oneMonth})).Diagnostics.None(t)
	h.Walk().Plan(r, nil).Diagnostics.Errors().Expect(t, "not checked", "1 day -> (not known yet) (broker 3)")
}

func TestUncleanElectionsOfOneBrokerGetOneWarning(t *testing.T) {
	testbed.Needs(t, testbed.Quorum)
	h := newHarness(t)
	unclean := configs{"unclean.leader.election.enable": "true"}
	h.Plan(h.Resource(typeName), ofBroker(1, unclean)).Diagnostics.OneWarning(t).Expect(t, "will have no effect")
	h.Plan(h.Resource(typeName), ofDefault(unclean)).Diagnostics.OneWarning(t).Expect(t, "Unclean elections can delete records")
}

// TEST_PLAN_REPEATS sets the number of plans for each parallelism.
func TestAccChangesOfOnePlanAddUp(t *testing.T) {
	w, h := cli.New(t), newHarness(t)
	topic := h.topicOn(1)
	write := func(inherited, own string, replicas int) {
		w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers())+fmt.Sprintf(`
resource "kafka_broker_config" "default" {
  cluster_default = true
  config          = { "log.retention.ms" = %q }
}

resource "kafka_topic_config" "orders" {
  topic  = %q
  config = { %s }
}

resource "kafka_topic_assignment" "orders" {
  topic              = %[2]q
  replication_factor = %[4]d
}
`, inherited, topic, own, replicas))
	}

	write(oneMonth, `"retention.ms" = `+oneMonth, 1)
	w.Run("apply", "-auto-approve").Succeeds()
	h.produceOld(topic, 5, tenDays)
	write(oneDay, `"min.insync.replicas" = 2`, 3)

	repeats, _ := strconv.Atoi(os.Getenv("TEST_PLAN_REPEATS"))
	for range max(repeats, 1) {
		for _, parallelism := range []string{"-parallelism=1", "-parallelism=10"} {
			var said strings.Builder
			for _, failure := range w.Run("plan", "-json", parallelism).Exits(cli.Failed).Diagnostics("error") {
				said.WriteString(failure.Detail + "\n")
			}
			if !strings.Contains(said.String(), "Risk: data_loss:"+topic) || !strings.Contains(said.String(), "Risk: outage:"+topic) {
				t.Fatalf("With %s, the plan fails with:\n%s", parallelism, &said)
			}
		}
	}
}
