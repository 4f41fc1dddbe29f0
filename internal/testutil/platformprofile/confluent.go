// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const constraintKey = "confluent.placement.constraints"

// hasOwnMetadataVersion finalizes a feature with a scale of its own in place of metadata.version.
func hasOwnMetadataVersion(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.ApiVersionsResponse) {
		for i, feature := range response.FinalizedFeatures {
			if feature.Name == "metadata.version" {
				response.FinalizedFeatures[i] = kmsg.ApiVersionsResponseFinalizedFeature{
					Name: "confluent.metadata.version", MinVersionLevel: 130, MaxVersionLevel: 130,
				}
			}
		}
	})
}

// placesByConstraint takes each constraint of a new topic to ask for two replicas, and rejects a replication factor
// beside it. It accepts replica lists, which is unconfirmed. Kafka rejects the config, so the imitation keeps it.
func placesByConstraint() imitation {
	var kept sync.Map // the constraint of each topic that was created with one, by its name
	isConstraint := func(c newTopicConfig) bool { return c.Name == constraintKey }
	rejectsFactor := rejectsTopics(kerr.InvalidRequest, "A replication factor cannot be set together with "+constraintKey,
		func(topic kmsg.CreateTopicsRequestTopic) bool {
			return topic.ReplicationFactor != -1 && slices.ContainsFunc(topic.Configs, isConstraint)
		})

	return func(e *testbed.Exchange) {
		rejectsFactor(e)
		describesTopicConfig(e, constraintKey, kmsg.ConfigSourceDynamicTopicConfig, func(topic string) (string, bool) {
			value, _ := kept.Load(topic)
			constraint, ok := value.(string)
			return constraint, ok
		})

		request, ok := e.Request.(*kmsg.CreateTopicsRequest)
		if !ok {
			return
		}

		constraints := map[string]*string{}
		for i, topic := range request.Topics {
			if at := slices.IndexFunc(topic.Configs, isConstraint); at >= 0 {
				constraints[topic.Topic] = topic.Configs[at].Value
				request.Topics[i].Configs = slices.Delete(topic.Configs, at, at+1)
				if len(topic.ReplicaAssignment) == 0 {
					request.Topics[i].ReplicationFactor = 2
				}
			}
		}

		testbed.OnResponse(e, func(response *kmsg.CreateTopicsResponse) {
			for i, topic := range response.Topics {
				if constraint := constraints[topic.Topic]; constraint != nil && topic.ErrorCode == 0 {
					response.Topics[i].Configs = append(response.Topics[i].Configs, createdTopicConfig{
						Name: constraintKey, Value: constraint, Source: int8(kmsg.ConfigSourceDynamicTopicConfig),
					})
					if !request.ValidateOnly {
						kept.Store(topic.Topic, *constraint)
					}
				}
			}
		})
	}
}

// reportsOnlyLocalSizes has tiered storage for every topic, with a twentieth of each log on the brokers.
func reportsOnlyLocalSizes(e *testbed.Exchange) {
	describesTopicConfig(e, "confluent.tier.enable", kmsg.ConfigSourceStaticBrokerConfig, func(string) (string, bool) { return "true", true })

	testbed.OnResponse(e, func(response *kmsg.DescribeLogDirsResponse) {
		for _, dir := range response.Dirs {
			for _, topic := range dir.Topics {
				for i := range topic.Partitions {
					topic.Partitions[i].Size /= 20
				}
			}
		}
	})
}

// describesTopicConfig adds a config that Kafka lacks to the description of each topic that has a value.
func describesTopicConfig(e *testbed.Exchange, key string, source kmsg.ConfigSource, valueOf func(topic string) (string, bool)) {
	request, ok := e.Request.(*kmsg.DescribeConfigsRequest)
	if !ok {
		return
	}

	testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
		for i, resource := range response.Resources {
			isAsked := slices.ContainsFunc(request.Resources, func(asked kmsg.DescribeConfigsRequestResource) bool {
				return asked.ResourceName == resource.ResourceName && (len(asked.ConfigNames) == 0 || slices.Contains(asked.ConfigNames, key))
			})
			value, has := valueOf(resource.ResourceName)
			if has && isAsked && resource.ResourceType == kmsg.ConfigResourceTypeTopic && resource.ErrorCode == 0 {
				response.Resources[i].Configs = append(response.Resources[i].Configs, describedConfig{Name: key, Value: &value, Source: source})
			}
		}
	})
}
