// SPDX-License-Identifier: MPL-2.0

package platforms_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	constraintKey = "confluent.placement.constraints"
	constraint    = `{"version":1,"replicas":[{"count":2,"constraints":{"rack":"west"}}]}`
)

// withController imitates a platform whose controller gives a new topic one replica by default. The brokers' default is 3.
type withController struct {
	platformprofile.Profile
	// inherited is the constraint that new topics get from the cluster.
	inherited string
	// isBrokerDown makes the cluster list broker 2 as fenced.
	isBrokerDown bool
}

func (p withController) Imitate(e *testbed.Exchange) {
	p.Profile.Imitate(e)

	if request, ok := e.Request.(*kmsg.CreateTopicsRequest); ok {
		for i, topic := range request.Topics {
			if topic.ReplicationFactor == -1 && len(topic.ReplicaAssignment) == 0 {
				request.Topics[i].ReplicationFactor = 1
			}
		}
	}
	testbed.OnResponse(e, func(response *kmsg.CreateTopicsResponse) {
		for i, topic := range response.Topics {
			if !slices.ContainsFunc(topic.Configs, func(c kmsg.CreateTopicsResponseTopicConfig) bool { return c.Name == constraintKey }) {
				response.Topics[i].Configs = append(response.Topics[i].Configs, kmsg.CreateTopicsResponseTopicConfig{Name: constraintKey, Value: &p.inherited})
			}
		}
	})
	testbed.OnResponse(e, func(response *kmsg.DescribeClusterResponse) {
		for i, broker := range response.Brokers {
			response.Brokers[i].IsFenced = p.isBrokerDown && broker.NodeID == 2
		}
	})
}

func TestConstraintMayAskForFewerReplicasThanTheDefault(t *testing.T) {
	for name, c := range map[string]struct {
		config    values
		isUnknown bool
		inherited string
		stops     bool
	}{
		"declared":        {config: values{constraintKey: constraint}},
		"unknown at plan": {config: values{constraintKey: acctest.Unknown}},
		"unknown names":   {isUnknown: true},
		"inherited":       {inherited: constraint},
		"none":            {stops: true},
	} {
		t.Run(name, func(t *testing.T) {
			tf, _ := onFake(t, withController{Profile: platformprofile.ConfluentServer, inherited: c.inherited}, 3)

			topic := values{"name": "orders", "partitions": 1, "config": c.config}
			if c.isUnknown {
				topic["config"] = acctest.Unknown
			}
			said := tf.Plan(tf.Resource("kafka_topic"), topic).Diagnostics
			if c.stops {
				said.Stop(t, "outage:orders").Expect(t, "fewer replicas than the brokers' default")
			} else {
				said.NoErrors(t)
			}
		})
	}
}

func TestWhoChoosesTheBrokersWhileOneIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		platform     platformprofile.Profile
		config       values
		wantReplicas int // in the list that the provider sends
	}{
		"Apache Kafka":     {config: values{"replication_factor": 2}, wantReplicas: 2},
		"Confluent Server": {platform: platformprofile.ConfluentServer, config: values{"replication_factor": 2}},
		"a constraint":     {platform: platformprofile.ConfluentServer, config: values{"config": configs{constraintKey: constraint}}},
		"a declared assignment": {
			platform: platformprofile.ConfluentServer, config: values{"assignment": values{"0": []int32{0, 1}}}, wantReplicas: 2,
		},
		"a declared placement has the default of the brokers": {
			platform: platformprofile.ConfluentServer, config: values{"placement": values{"brokers": []int32{0, 1, 3}}}, wantReplicas: 3,
		},
	} {
		t.Run(name, func(t *testing.T) {
			tf, requests := onFake(t, withController{Profile: c.platform, isBrokerDown: true}, 4)
			tf.Apply(tf.Resource("kafka_topic"), c.config.With("name", "orders").With("partitions", 1)).NoErrors(t)

			create, _ := requests.Writes()[0].Body.(*kmsg.CreateTopicsRequest)
			replicas := 0
			for _, partition := range create.Topics[0].ReplicaAssignment {
				replicas += len(partition.Replicas)
			}
			if replicas != c.wantReplicas {
				t.Errorf("The provider has chosen %d replicas, want %d", replicas, c.wantReplicas)
			}
		})
	}
}

// withHiddenBrokers imitates a principal that may not describe the configs of brokers.
type withHiddenBrokers struct{ withController }

func (p withHiddenBrokers) Imitate(e *testbed.Exchange) {
	p.withController.Imitate(e)

	testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
		for i, resource := range response.Resources {
			if resource.ResourceType == kmsg.ConfigResourceTypeBroker {
				response.Resources[i].ErrorCode, response.Resources[i].Configs = kerr.ClusterAuthorizationFailed.Code, nil
			}
		}
	})
}

func TestUnreadDefaultDoesNotOverrideADeclaredCount(t *testing.T) {
	for _, count := range []string{"partitions", "replication_factor"} {
		t.Run(count, func(t *testing.T) {
			tf, _ := onFake(t, withHiddenBrokers{withController{Profile: platformprofile.ConfluentServer}}, 3)

			topic := values{"name": "orders", count: 2, "placement": values{"brokers": []int32{1, 2}}}
			tf.Plan(tf.Resource("kafka_topic"), topic).Diagnostics.NoErrors(t)
		})
	}
}

func TestConfluentServerValidatesThePlan(t *testing.T) {
	h := newHarness(t, platformprofile.ConfluentServer)
	h.plan(t, h.Resource("kafka_topic"), h.declare(configs{"retention.ms": "7d"})).Diagnostics.One(t).Expect(t, "Kafka rejected", "7d")

	both := h.declare(configs{constraintKey: constraint}).With("replication_factor", 2)
	h.plan(t, h.Resource("kafka_topic"), both).Diagnostics.One(t).Expect(t, "Kafka rejected", constraintKey)
}
