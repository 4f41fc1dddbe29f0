// SPDX-License-Identifier: MPL-2.0

package brokerconfig_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	topicAssignment, clusterBalance = "kafka_topic_assignment", "kafka_cluster_balance"
	threeDays, oneWeek              = 72 * time.Hour, "604800000"
)

// newMoveHarness returns a harness that also fails for unchecked risks, and a topic with these partitions, the only one that it sees.
func newMoveHarness(t *testing.T, replicas ...[]int32) (h harness, topic string) {
	h, topic = newHarness(t), testbed.UniqueName(t)
	h.Cluster.CreateTopicOn(t, topic, replicas...)
	h.Requests.Imitate(testbed.OnlyTopics(topic))
	h.Provider["fail_on_risks"] = []string{"outage", "lockout"}
	return h, topic
}

func assigned(topic string, replicas ...[]int32) values {
	lists := values{}
	for partition, list := range replicas {
		lists[fmt.Sprint(partition)] = list
	}
	return values{"topic": topic, "assignment": lists}
}

// firstOffset returns the number of records that Kafka has deleted from partition 0.
func (h harness) firstOffset(ctx context.Context, topic string) (int64, error) {
	offsets, err := h.Cluster.Admin(h.t).ListStartOffsets(ctx, topic)
	first, _ := offsets.Lookup(topic, 0)
	return first.Offset, cmp.Or(err, first.Err)
}

func TestMoveToAShorterRetentionIsARisk(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 3})
	h.produceOld(topic, 20, threeDays)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})
	loss := []string{"7 days -> 1 day", "broker 1", "20 records", "log.retention.ms", "Risk: data_loss:" + topic}

	for _, list := range [][]int32{{1, 2}, {2, 1}} {
		h.Plan(h.Resource(topicAssignment), assigned(topic, list)).Diagnostics.Errors().One(t).Expect(t, loss...)
	}
	h.Plan(h.Resource(clusterBalance), values{"brokers_to_empty": []int32{3}}).Diagnostics.Errors().One(t).Expect(t, append(loss, "keep or cordoned")...)
	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{3, 2})).Diagnostics.NoErrors(t)

	// The harm is real.
	h.Provider["accept_risks"] = []string{"data_loss:" + topic}
	h.Apply(h.Resource(topicAssignment), assigned(topic, []int32{1, 2})).NoErrors(t)
	h.WaitFor("the deletion of the records", func(ctx context.Context) error {
		if first, err := h.firstOffset(ctx, topic); err != nil || first != 20 {
			return fmt.Errorf("the first offset is %d: %w", first, err)
		}
		return nil
	})
}

func TestNewLeaderWithoutACopyIsJudged(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 1})
	h.produceLarge(topic)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"message.max.bytes": "100000"})
	outage := []string{"max.message.bytes", "broker 1", "MESSAGE_TOO_LARGE", "Risk: outage:" + topic}

	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{1, 2})).Diagnostics.Errors().One(t).Expect(t, outage...)
	demotion := values{"demoted": []int32{2}, "cordoned": []int32{3}}
	h.Plan(h.Resource(clusterBalance), demotion).Diagnostics.Errors().One(t).Expect(t, outage...)
	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{3, 1})).Diagnostics.NoErrors(t)
}

func TestTopicWritesItsRetentionBeforeItMoves(t *testing.T) {
	h := newHarness(t)
	config := values{"name": testbed.UniqueName(t), "deletion_protection": false, "assignment": values{"0": []int32{2, 3}}, "config": configs{}}
	topic, r := fmt.Sprint(config["name"]), h.Create("kafka_topic", config)
	t.Cleanup(func() { h.Cluster.DeleteTopic(t, topic) })
	h.produceOld(topic, 20, threeDays)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})

	moved := config.With("assignment", values{"0": []int32{1, 2}})
	h.Plan(r, moved.With("config", configs{"retention.bytes": "-1"})).Diagnostics.Errors().One(t).Expect(t, "Risk: data_loss:"+topic)

	pinned := moved.With("config", configs{"retention.ms": oneWeek})
	h.Apply(r, pinned).NoErrors(t)
	h.Empty(r, pinned)
	if first, err := h.firstOffset(t.Context(), topic); err != nil || first != 0 {
		t.Errorf("The first offset is %d: %v", first, err)
	}
}

func TestTopicCannotRestoreWhatItsFollowerHasDeleted(t *testing.T) {
	h, topic := newHarness(t), testbed.UniqueName(t)
	config := values{"name": topic, "assignment": values{"0": []int32{2, 1}}, "config": configs{}}
	r := h.Create("kafka_topic", config)
	t.Cleanup(func() { h.Cluster.DeleteTopic(t, topic) })
	h.produceOld(topic, 20, threeDays)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})

	pinned := config.With("assignment", values{"0": []int32{1, 2}}).With("config", configs{"retention.ms": oneWeek})
	h.WaitFor("the follower to delete its records", func(context.Context) error {
		if said := h.Plan(r, pinned).Diagnostics; len(said.Errors()) == 0 {
			return fmt.Errorf("the plan passes: %s", said)
		}
		return nil
	})
	h.Plan(r, pinned).Diagnostics.Errors().One(t).Expect(t, "deleted these records already", "Risk: data_loss:"+topic)
}

func TestMoveAddsUpWithConfigsInEveryOrder(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 3})
	own := h.Create(topicConfig, values{"topic": topic, "config": configs{"retention.ms": oneWeek}})
	h.produceOld(topic, 20, threeDays)

	for i, order := range orders([]step{
		{resource: own},
		{resource: h.Resource(typeName), after: ofBroker(1, configs{"log.retention.ms": oneDay})},
		{resource: h.Resource(topicAssignment), after: assigned(topic, []int32{2, 1})},
	}) {
		if got := h.risksOf(topic, order[1:]); got != "" {
			t.Errorf("Order %d has the risks %q without its first step", i, got)
		}
		if got := h.risksOf(topic, order); got != "data_loss" {
			t.Errorf("Order %d has the risks %q", i, got)
		}
	}
}

// Each resource is new, so the apply judges it. The leader rejects the large record before and after the apply, and accepts
// it in between.
func TestApprovedMoveAndConfigsPassInBothOrders(t *testing.T) {
	const small, large = "100000", "1000000"
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		t.Run("the leader is raised", func(t *testing.T) {
			h, topic := newMoveHarness(t, []int32{2, 1})
			h.produceLarge(topic)
			h.ChangeConfigs(acctest.ClusterDefault, acctest.Change{"message.max.bytes": small})

			both := []*acctest.Resource{h.Resource(topicAssignment), h.Resource(typeName)}
			h.ApplyTogether(both, []values{assigned(topic, []int32{1, 2}), ofBroker(2, configs{"message.max.bytes": large})}, order, order)
		})

		t.Run("the topic keeps its limit", func(t *testing.T) {
			h, topic := newMoveHarness(t, []int32{2, 1})
			h.produceLarge(topic)
			h.ChangeConfigs(acctest.Broker(2), acctest.Change{"message.max.bytes": small})

			both := []*acctest.Resource{h.Resource(topicAssignment), h.Resource(topicConfig)}
			own := values{"topic": topic, "config": configs{"max.message.bytes": small}}
			h.ApplyTogether(both, []values{assigned(topic, []int32{1, 2}), own}, order, order)
		})
	}
}

func TestApplyStopsAMoveThatHasBecomeHarmful(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 3})
	h.produceOld(topic, 20, threeDays)
	takeover := h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{1, 2}))
	balance := h.Plan(h.Resource(clusterBalance), values{"brokers_to_empty": []int32{3}})
	append(takeover.Diagnostics, balance.Diagnostics...).NoErrors(t)

	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})
	h.Requests.Reset()
	h.ApplyPlan(takeover).Errors().One(t).Expect(t, "Nothing was written", "Risk: data_loss:"+topic)
	h.ApplyPlan(balance).Errors().One(t).Expect(t, "has moved nothing", "to keep", "to cordoned", "Risk: data_loss:"+topic)
	h.ExpectNoWrites()
}

func TestMoveAmongEqualBrokersReadsOnlyTheirConfigs(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 3}, []int32{3, 1})
	h.produceOld(topic, 20, threeDays)

	h.Requests.Reset()
	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{1, 2}, []int32{1, 3})).Diagnostics.NoErrors(t)

	asked := map[int]int{}
	for _, request := range h.Requests.Requests() {
		if asksForBroker(request) {
			asked[request.Broker]++
		}
	}
	if offsets := h.Requests.Count(kmsg.ListOffsets.Int16()); offsets > 0 || asked[1] != 1 || asked[2] != 1 || asked[3] != 1 {
		t.Errorf("The plan has sent %d ListOffsets, and asked the brokers %v times for their configs", offsets, asked)
	}
}

// asksForBroker reports whether a request asks for all configs of a broker.
func asksForBroker(request testbed.Request) bool {
	body, isDescribe := request.Body.(*kmsg.DescribeConfigsRequest)
	return isDescribe && slices.ContainsFunc(body.Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
		return r.ResourceType == kmsg.ConfigResourceTypeBroker && len(r.ConfigNames) == 0
	})
}

// Broker 3 leads the second partition, and answers neither for its configs nor for its offsets.
func TestBrokerThatHangsStopsNoMove(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 1}, []int32{3, 1})
	h.produceOld(topic, 20, time.Hour)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})
	h.Provider["request_timeout"] = "2s"

	var timeouts atomic.Int32
	defer h.Requests.Intercept(func(request testbed.Request) testbed.Verdict {
		if request.Broker == 3 && (asksForBroker(request) || request.Key == kmsg.ListOffsets.Int16()) {
			timeouts.Add(1)
			return testbed.NoAnswer()
		}
		return testbed.Forward()
	})()

	diags := h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{1, 2}, []int32{1, 3})).Diagnostics
	diags.NoErrors(t)
	diags.Warning(t, "Plan passes without one of its checks").Expect(t, topic, "broker 3")
	if timeouts.Load() != 1 {
		t.Errorf("The plan has waited %d times for broker 3", timeouts.Load())
	}
}

func TestMoveIsJudgedWithoutThePermissionForBrokers(t *testing.T) {
	h, topic := newMoveHarness(t, []int32{2, 3})
	h.produceOld(topic, 20, threeDays)
	h.ChangeConfigs(acctest.Broker(1), acctest.Change{"log.retention.ms": oneDay})

	defer h.Requests.Intercept(func(request testbed.Request) testbed.Verdict {
		if !asksForBroker(request) {
			return testbed.Forward()
		}
		return testbed.EditAnswer(func(response kmsg.Response) {
			described, _ := response.(*kmsg.DescribeConfigsResponse)
			for i := range described.Resources {
				described.Resources[i].ErrorCode, described.Resources[i].Configs = kerr.ClusterAuthorizationFailed.Code, nil
			}
		})
	})()

	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{1, 2})).Diagnostics.Errors().One(t).Expect(t, "7 days -> 1 day", "Risk: data_loss:"+topic)
	h.Plan(h.Resource(topicAssignment), assigned(topic, []int32{3, 2})).Diagnostics.NoErrors(t)
}
