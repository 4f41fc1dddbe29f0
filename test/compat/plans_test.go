// SPDX-License-Identifier: MPL-2.0

package compat

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

var planCases = []testCase{
	{name: "a plan changes nothing", run: plansChangeNothing, core: true},
	{name: "apply makes the planned topic", run: plannedTopicIsApplied, core: true},
}

// plansChangeNothing plans each kind of change, and so sends each request that has validate_only.
func plansChangeNothing(h *harness) {
	name, absent, set := h.topic(configs{"flush.ms": "1000"}), testbed.UniqueName(h), configs{"segment.ms": "3600000"}
	config := values{"name": testbed.UniqueName(h), "partitions": 2, "replication_factor": 1, "deletion_protection": false}
	topic, newTopic := h.Create("kafka_topic", config), h.Resource("kafka_topic")
	topicConfig := h.Create(topicType, ofTopic(name, configs{"flush.ms": "1000"}))
	threads := configs{"log.cleaner.threads": "2"}
	before := h.describeCluster()

	for change, c := range map[string]struct {
		resource *acctest.Resource
		config   values
	}{
		"new topic":                  {newTopic, values{"name": absent, "config": set}},
		"new topic with placement":   {newTopic, values{"name": absent + "-placed", "placement": values{"brokers": []any{1}}}},
		"more partitions":            {topic, config.With("partitions", 3)},
		"configs of kafka_topic":     {topic, config.With("config", set)},
		"new assignment":             {h.Resource("kafka_topic_assignment"), values{"topic": name, "partitions": 2}},
		"topic configs":              {topicConfig, ofTopic(name, set)},
		"reset of topic configs":     {topicConfig, nil},
		"configs of an absent topic": {h.Resource(topicType), ofTopic(absent+"-later", set)},
		"broker configs":             {h.Resource(brokerType), ofBroker(1, threads)},
		"cluster default":            {h.Resource(brokerType), ofDefault(threads)},
	} {
		h.Requests.Reset()
		said := h.Plan(c.resource.Copy(), c.config).Diagnostics
		validated, warned := len(h.Requests.Validations()) > 0, strings.Contains(said.String(), "did not validate")
		if len(said.Errors())+len(h.Requests.Writes()) > 0 || validated != h.platform.validates() || warned == validated {
			h.Errorf("%s: validated: %t, %d writes\n%s", change, validated, len(h.Requests.Writes()), said)
		}
	}

	// Some versions reject these plans. Only their effect on the cluster counts.
	h.Plan(topic.Copy(), config.With("partitions", 1))
	h.Plan(topic.Copy(), config.With("name", absent+"-renamed"))
	h.Plan(topic.Copy(), config.With("replication_factor", 2))
	h.Plan(topic.Copy(), nil)
	h.Plan(newTopic, values{"name": absent + "-typo", "config": configs{"retention.mss": "1"}})
	for typeName, config := range map[string]values{
		"kafka_quota":                 {"entity": values{"client_id": planned}, "config": values{"producer_byte_rate": 1000000}},
		"kafka_group_config":          {"group": planned, "config": configs{"consumer.session.timeout.ms": "50000"}},
		"kafka_client_metrics_config": {"name": planned, "config": configs{"interval.ms": "60000", "metrics": "*"}},
		"kafka_user_scram_credential": {"username": planned, "scram_mechanism": "SCRAM-SHA-256", "password": "canary-plan"},
		"kafka_acl": {
			"acl_principal": "User:" + planned, "acl_operation": "Read", "acl_permission_type": "Allow",
			"resource_type": "Topic", "resource_name": name,
		},
	} {
		h.Walk().Validate(typeName, config).NoErrors(h)
		h.Plan(h.Resource(typeName), config)
	}
	h.Walk().PlanAction("kafka_set_log_level", values{"levels": configs{plannedLogger: "TRACE"}})

	if after := h.describeCluster(); after != before || len(h.Requests.Writes()) > 0 {
		h.Errorf("%d writes. The cluster before the plans:\n%s\nand after them:\n%s", len(h.Requests.Writes()), before, after)
	}
}

const (
	// planned is the name of the client, the group, the subscription and the user in plans.
	planned       = "planned"
	plannedLogger = "kafka.server.KafkaApis"
)

// describeCluster returns the topics, replicas, configs and quotas of the cluster as sorted lines.
func (h *harness) describeCluster() string {
	h.Helper()

	// Brokers learn of changes in order. Once they show this topic, they show all earlier changes.
	const barrier = "barrier-"
	h.Cluster.CreateTopic(h, barrier+testbed.UniqueName(h), 1, 1, nil)

	admin := h.Cluster.Admin(h)
	topics, err := admin.ListTopics(h.Context())
	if err != nil {
		h.Fatal(err)
	}
	lines := []string{fmt.Sprint("brokers: ", h.Configs(acctest.ClusterDefault), h.Configs(acctest.Broker(1)))}
	for name, topic := range topics {
		if strings.HasPrefix(name, barrier) {
			continue
		}
		lines = append(lines, fmt.Sprint(name, ": ", topic.ID, h.Configs(acctest.Topic(name))))
		for _, p := range topic.Partitions {
			lines = append(lines, fmt.Sprint(name, "/", p.Partition, p.Replicas))
		}
	}

	// For objects that the version does not have, the error is the description.
	quotas, err := admin.DescribeClientQuotas(h.Context(), false, nil)
	lines = append(lines, fmt.Sprint("quotas: ", quotas, err),
		h.describeConfig(kmsg.ConfigResourceTypeBrokerLogger, "1", plannedLogger),
		h.describeConfig(kmsg.ConfigResourceTypeGroupConfig, planned, "consumer.session.timeout.ms"),
		h.describeConfig(kmsg.ConfigResourceTypeClientMetrics, planned, "interval.ms"))

	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// describeConfig returns one config as broker 1 describes it.
func (h *harness) describeConfig(kind kmsg.ConfigResourceType, name, key string) string {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kind, ResourceName: name}}
	response, err := request.RequestWith(h.Context(), h.Client.Broker(1))
	if err != nil {
		return key + " cannot be described"
	}

	for _, config := range response.Resources[0].Configs {
		if config.Name == key && config.Value != nil {
			return key + " = " + *config.Value
		}
	}
	return key + " has no value"
}

func plannedTopicIsApplied(h *harness) {
	r, config := h.Resource("kafka_topic"), values{"name": testbed.UniqueName(h), "placement": values{"brokers": []any{2}}}
	h.Apply(r, config)
	h.Empty(r, config)
	h.Plan(h.Resource("kafka_topic"), config).Diagnostics.One(h).Expect(h, "already exists")

	config = config.With("partitions", 2)
	h.Apply(r, config)
	r.ExpectState(h, "assignment", values{"0": []any{int64(2)}, "1": []any{int64(2)}})
}
