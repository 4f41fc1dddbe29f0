// SPDX-License-Identifier: MPL-2.0

package riskcheck

func replacementCases() map[string]cases {
	configs := func(topic string) Change {
		return &TopicPart{Topic: topic, Resource: "kafka_topic_config", Manages: "configs"}
	}
	replaced := func(topic string) Change { return &TopicReplacement{Topic: topic} }

	inOrder := func(first, second func(topic string) Change) cases {
		lacks := want{note(`"orders"`, "kafka_topic_config", "second apply", "replace_triggered_by")}
		return cases{
			harm: scenarios{
				"the same topic": {earlier: []Change{first("orders")}, change: second("orders"), want: lacks},
				"planned twice":  {earlier: []Change{first("orders"), first("orders")}, change: second("orders"), want: lacks},
			},
			beside: scenarios{"another topic": {earlier: []Change{first("bills")}, change: second("orders")}},
			unread: scenarios{"it reads nothing": {
				given:   given{denied(readPartitions), denied(readTopicConfigs)},
				earlier: []Change{first("orders")}, change: second("orders"), want: lacks,
			}},
		}
	}

	return map[string]cases{
		"the other resources of a replaced topic":     inOrder(configs, replaced),
		"whether the topic of a resource is replaced": inOrder(replaced, configs),
	}
}
