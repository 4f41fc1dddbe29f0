// SPDX-License-Identifier: MPL-2.0

package permissions_test

import (
	"reflect"
	"slices"
	"testing"
)

// dataSources is a heading of the guide.
const dataSources = "Data sources"

func ofRegex(topic string) values { return values{"name_regex": "^" + topic + "$"} }

// With exactly the ACLs of the guide, a data source can be read. Without any one of them, the error
// names it, except for those without which the data source returns less.
func TestMinimalSetsOfDataSources(t *testing.T) {
	onCluster := func(string) []string { return []string{"DESCRIBE on Cluster"} }
	onTheTopic := func(topic string) []string { return []string{onTopic("DESCRIBE", topic)} }
	for _, c := range []struct {
		typeName string
		config   func(topic string) values
		less     func(topic string) []string
	}{
		{"kafka_brokers", nil, nil},
		{"kafka_topic", func(topic string) values { return values{"name": topic} }, onCluster},
		{"kafka_topics", ofRegex, func(topic string) []string { return append(onCluster(topic), onTheTopic(topic)...) }},
		{"kafka_configs", func(topic string) values { return values{"topic": topic} }, nil},
		{"kafka_reassignments", nil, onTheTopic},
		{"kafka_acls", nil, nil},
		{"kafka_quotas", nil, nil},
		{"kafka_user_scram_credentials", nil, nil},
		{"kafka_broker_config", func(string) values { return values{"broker_id": 1} }, nil},
	} {
		t.Run(c.typeName, func(t *testing.T) {
			h := newHarness(t)
			topic := h.Cluster.UniqueTopic(t, 1, 1)
			var config values
			var less []string
			if c.config != nil {
				config = c.config(topic)
			}
			if c.less != nil {
				less = c.less(topic)
			}
			all := set(t, dataSources, c.typeName, topic)
			h.grant(all...)
			h.Read(c.typeName, config)
			for _, missing := range all {
				h.Cluster.Revoke(t, h.user, missing)
				_, said := h.Walk().Read(c.typeName, config)
				switch {
				case slices.Contains(less, missing):
					said.None(t)
				case c.typeName == "kafka_topics":
					said.OneWarning(t).Expect(t, topic, "Grant DESCRIBE_CONFIGS")
				default:
					said.One(t).Expect(t, "missing permission: "+missing, "Grant "+missing)
				}
				h.grant(missing)
			}
		})
	}
}

func TestTopicsWithFewPermissions(t *testing.T) {
	h := newHarness(t)
	topic := h.Cluster.UniqueTopic(t, 1, 1)
	h.Read("kafka_cluster", nil)
	if got := h.Read("kafka_topics", ofRegex(topic)); !reflect.DeepEqual(got["names"], []any{}) {
		t.Errorf("A user without permissions reads the topics %v", got["names"])
	}
	h.grant(onTopic("DESCRIBE", topic), onTopic("DESCRIBE_CONFIGS", topic))
	got, _ := h.Read("kafka_topics", ofRegex(topic))["topics"].(map[string]any)[topic].(map[string]any)
	if got["partitions"] != int64(1) || got["sizes"] != nil {
		t.Errorf("Without DESCRIBE on Cluster, the topic is %v", got)
	}
}
