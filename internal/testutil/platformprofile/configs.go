// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Each message has a type of its own for a config.
type (
	newTopicConfig     = kmsg.CreateTopicsRequestTopicConfig
	createdTopicConfig = kmsg.CreateTopicsResponseTopicConfig
	alteredConfig      = kmsg.IncrementalAlterConfigsRequestResourceConfig
	replacedConfig     = kmsg.AlterConfigsRequestResourceConfig
	describedConfig    = kmsg.DescribeConfigsResponseResourceConfig
)

// addsTopicConfig sets a config on every new topic. It replaces the value of the client.
func addsTopicConfig(key, value string) imitation {
	return func(e *testbed.Exchange) {
		request, ok := e.Request.(*kmsg.CreateTopicsRequest)
		if !ok {
			return
		}

		for i := range request.Topics {
			topic := &request.Topics[i]
			topic.Configs = slices.DeleteFunc(topic.Configs, func(c newTopicConfig) bool { return c.Name == key })
			topic.Configs = append(topic.Configs, newTopicConfig{Name: key, Value: &value})
		}
	}
}

// rejectsAtCreation rejects new topics that have a config.
func rejectsAtCreation(key string) imitation {
	return rejectsTopics(kerr.PolicyViolation, "Cannot set "+key, func(topic kmsg.CreateTopicsRequestTopic) bool {
		return slices.ContainsFunc(topic.Configs, func(c newTopicConfig) bool { return c.Name == key })
	})
}

// locksTopicConfigs rejects changes that set or reset one of the configs on an existing topic.
func locksTopicConfigs(keys ...string) imitation {
	return func(e *testbed.Exchange) {
		request, ok := e.Request.(*kmsg.IncrementalAlterConfigsRequest)
		if !ok {
			return
		}

		var accepted []kmsg.IncrementalAlterConfigsRequestResource
		var rejected []kmsg.IncrementalAlterConfigsResponseResource
		for _, resource := range request.Resources {
			locked := slices.IndexFunc(resource.Configs, func(c alteredConfig) bool { return slices.Contains(keys, c.Name) })
			if locked < 0 || resource.ResourceType != kmsg.ConfigResourceTypeTopic {
				accepted = append(accepted, resource)
				continue
			}
			rejected = append(rejected, kmsg.IncrementalAlterConfigsResponseResource{
				ResourceType: resource.ResourceType,
				ResourceName: resource.ResourceName,
				ErrorCode:    kerr.PolicyViolation.Code,
				ErrorMessage: new("The service can't alter topic configuration " + resource.Configs[locked].Name),
			})
		}

		request.Resources = accepted
		testbed.OnResponse(e, func(response *kmsg.IncrementalAlterConfigsResponse) {
			response.Resources = append(response.Resources, rejected...)
		})
	}
}

// dropsTopicConfigs accepts the configs, but neither stores nor describes them.
func dropsTopicConfigs(keys ...string) imitation {
	dropped := func(key string) bool { return slices.Contains(keys, key) }

	return func(e *testbed.Exchange) {
		switch request := e.Request.(type) {
		case *kmsg.CreateTopicsRequest:
			for i, t := range request.Topics {
				request.Topics[i].Configs = slices.DeleteFunc(t.Configs, func(c newTopicConfig) bool { return dropped(c.Name) })
			}
		case *kmsg.IncrementalAlterConfigsRequest:
			for i, r := range request.Resources {
				request.Resources[i].Configs = slices.DeleteFunc(r.Configs, func(c alteredConfig) bool { return dropped(c.Name) })
			}
		case *kmsg.AlterConfigsRequest:
			for i, r := range request.Resources {
				request.Resources[i].Configs = slices.DeleteFunc(r.Configs, func(c replacedConfig) bool { return dropped(c.Name) })
			}
		}

		testbed.OnResponse(e, func(response *kmsg.CreateTopicsResponse) {
			for i, t := range response.Topics {
				response.Topics[i].Configs = slices.DeleteFunc(t.Configs, func(c createdTopicConfig) bool { return dropped(c.Name) })
			}
		})
		testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
			for i, r := range response.Resources {
				response.Resources[i].Configs = slices.DeleteFunc(r.Configs, func(c describedConfig) bool { return dropped(c.Name) })
			}
		})
	}
}

// hidesBrokerConfigs rejects the description of a broker.
func hidesBrokerConfigs(code *kerr.Error) imitation {
	return func(e *testbed.Exchange) {
		testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
			for i, resource := range response.Resources {
				if resource.ResourceType == kmsg.ConfigResourceTypeBroker {
					response.Resources[i].ErrorCode, response.Resources[i].Configs = code.Code, nil
				}
			}
		})
	}
}

// hidesSynonyms describes a topic without the values that it overrides.
func hidesSynonyms(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
		for _, resource := range response.Resources {
			for i := range resource.Configs {
				resource.Configs[i].ConfigSynonyms = nil
			}
		}
	})
}

// reportsAsDefault describes a config as not set if it is set to its default value.
func reportsAsDefault(key, value string) imitation {
	return func(e *testbed.Exchange) {
		testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
			for _, resource := range response.Resources {
				for i, c := range resource.Configs {
					if c.Name == key && c.Value != nil && *c.Value == value {
						resource.Configs[i].Source, resource.Configs[i].ConfigSynonyms = kmsg.ConfigSourceDefaultConfig, nil
					}
				}
			}
		})
	}
}

// describesPolicyAsString describes cleanup.policy as a string and not as a list, with compact before delete.
func describesPolicyAsString(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.DescribeConfigsResponse) {
		for _, resource := range response.Resources {
			for i, c := range resource.Configs {
				if c.Name != "cleanup.policy" {
					continue
				}

				resource.Configs[i].ConfigType = kmsg.ConfigTypeString
				putCompactFirst(c.Value)
				for _, synonym := range c.ConfigSynonyms {
					putCompactFirst(synonym.Value)
				}
			}
		}
	})
}

func putCompactFirst(policy *string) {
	if policy != nil && *policy == "delete,compact" {
		*policy = "compact,delete"
	}
}
