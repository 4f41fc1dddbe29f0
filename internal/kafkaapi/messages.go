// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"errors"
	"time"

	"github.com/IBM/sarama"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// This file has the requests that sarama sends: the key of each, the newest version that sarama can encode,
// and its method. Metadata and DescribeCluster are in the package transport, the exceptions in frames.go.

func createTopicsMessage(r *sarama.CreateTopicsRequest) transport.Message[*sarama.CreateTopicsResponse] {
	return transport.Message[*sarama.CreateTopicsResponse]{
		Key:        19,
		MaxVersion: 7,
		Send: func(call transport.Call) (*sarama.CreateTopicsResponse, error) {
			r.Version, r.Timeout = call.Version, call.Timeout
			return call.Broker.CreateTopics(r)
		},
		Throttle: func(r *sarama.CreateTopicsResponse) time.Duration { return r.ThrottleTime },
	}
}

func describeACLsMessage(r *sarama.DescribeAclsRequest) transport.Message[*sarama.DescribeAclsResponse] {
	return transport.Message[*sarama.DescribeAclsResponse]{
		Key:        29,
		MaxVersion: 2,
		Send: func(call transport.Call) (*sarama.DescribeAclsResponse, error) {
			r.Version = int(call.Version)
			return call.Broker.DescribeAcls(r)
		},
		Throttle: func(r *sarama.DescribeAclsResponse) time.Duration { return r.ThrottleTime },
	}
}

func createACLsMessage(r *sarama.CreateAclsRequest) transport.Message[*sarama.CreateAclsResponse] {
	return transport.Message[*sarama.CreateAclsResponse]{
		Key:        30,
		MaxVersion: 2,
		Send: func(call transport.Call) (*sarama.CreateAclsResponse, error) {
			r.Version = call.Version
			response, err := call.Broker.CreateAcls(r)
			if errors.Is(err, sarama.ErrCreateACLs) {
				return response, nil // It has the error of each ACL. An error here would count as a lost response.
			}
			return response, err
		},
		Throttle: func(r *sarama.CreateAclsResponse) time.Duration { return r.ThrottleTime },
	}
}

func deleteACLsMessage(r *sarama.DeleteAclsRequest) transport.Message[*sarama.DeleteAclsResponse] {
	return transport.Message[*sarama.DeleteAclsResponse]{
		Key:        31,
		MaxVersion: 2,
		Send: func(call transport.Call) (*sarama.DeleteAclsResponse, error) {
			r.Version = int(call.Version)
			return call.Broker.DeleteAcls(r)
		},
		Throttle: func(r *sarama.DeleteAclsResponse) time.Duration { return r.ThrottleTime },
	}
}

func describeConfigsMessage(r *sarama.DescribeConfigsRequest) transport.Message[*sarama.DescribeConfigsResponse] {
	return transport.Message[*sarama.DescribeConfigsResponse]{
		Key:        32,
		MaxVersion: 4,
		Send: func(call transport.Call) (*sarama.DescribeConfigsResponse, error) {
			r.Version = call.Version
			return call.Broker.DescribeConfigs(r)
		},
		Throttle: func(r *sarama.DescribeConfigsResponse) time.Duration { return r.ThrottleTime },
	}
}

func alterConfigsMessage(r *sarama.AlterConfigsRequest) transport.Message[*sarama.AlterConfigsResponse] {
	return transport.Message[*sarama.AlterConfigsResponse]{
		Key:        33,
		MaxVersion: 2,
		Send: func(call transport.Call) (*sarama.AlterConfigsResponse, error) {
			r.Version = call.Version
			return call.Broker.AlterConfigs(r)
		},
		Throttle: func(r *sarama.AlterConfigsResponse) time.Duration { return r.ThrottleTime },
	}
}

func createPartitionsMessage(r *sarama.CreatePartitionsRequest) transport.Message[*sarama.CreatePartitionsResponse] {
	return transport.Message[*sarama.CreatePartitionsResponse]{
		Key:        37,
		MaxVersion: 3,
		Send: func(call transport.Call) (*sarama.CreatePartitionsResponse, error) {
			r.Version, r.Timeout = call.Version, call.Timeout
			return call.Broker.CreatePartitions(r)
		},
		Throttle: func(r *sarama.CreatePartitionsResponse) time.Duration { return r.ThrottleTime },
	}
}

func electLeadersMessage(r *sarama.ElectLeadersRequest) transport.Message[*sarama.ElectLeadersResponse] {
	return transport.Message[*sarama.ElectLeadersResponse]{
		Key:        43,
		MaxVersion: 2,
		Send: func(call transport.Call) (*sarama.ElectLeadersResponse, error) {
			r.Version, r.TimeoutMs = call.Version, int32(call.Timeout.Milliseconds())
			return call.Broker.ElectLeaders(r)
		},
		Throttle: func(r *sarama.ElectLeadersResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) },
	}
}

func incrementalAlterConfigsMessage(r *sarama.IncrementalAlterConfigsRequest) transport.Message[*sarama.IncrementalAlterConfigsResponse] {
	return transport.Message[*sarama.IncrementalAlterConfigsResponse]{
		Key:        44,
		MaxVersion: 1,
		Send: func(call transport.Call) (*sarama.IncrementalAlterConfigsResponse, error) {
			r.Version = call.Version
			return call.Broker.IncrementalAlterConfigs(r)
		},
		Throttle: func(r *sarama.IncrementalAlterConfigsResponse) time.Duration { return r.ThrottleTime },
	}
}

func describeQuotasMessage(r *sarama.DescribeClientQuotasRequest) transport.Message[*sarama.DescribeClientQuotasResponse] {
	return transport.Message[*sarama.DescribeClientQuotasResponse]{
		Key:        48,
		MaxVersion: 1,
		Send: func(call transport.Call) (*sarama.DescribeClientQuotasResponse, error) {
			r.Version = call.Version
			return call.Broker.DescribeClientQuotas(r)
		},
		Throttle: func(r *sarama.DescribeClientQuotasResponse) time.Duration { return r.ThrottleTime },
	}
}

func alterQuotasMessage(r *sarama.AlterClientQuotasRequest) transport.Message[*sarama.AlterClientQuotasResponse] {
	return transport.Message[*sarama.AlterClientQuotasResponse]{
		Key:        49,
		MaxVersion: 1,
		Send: func(call transport.Call) (*sarama.AlterClientQuotasResponse, error) {
			r.Version = call.Version
			return call.Broker.AlterClientQuotas(r)
		},
		Throttle: func(r *sarama.AlterClientQuotasResponse) time.Duration { return r.ThrottleTime },
	}
}

func describeScramMessage(r *sarama.DescribeUserScramCredentialsRequest) transport.Message[*sarama.DescribeUserScramCredentialsResponse] {
	return transport.Message[*sarama.DescribeUserScramCredentialsResponse]{
		Key:        50,
		MaxVersion: 0,
		Send: func(call transport.Call) (*sarama.DescribeUserScramCredentialsResponse, error) {
			r.Version = call.Version
			return call.Broker.DescribeUserScramCredentials(r)
		},
		Throttle: func(r *sarama.DescribeUserScramCredentialsResponse) time.Duration { return r.ThrottleTime },
	}
}

func alterScramMessage(r *sarama.AlterUserScramCredentialsRequest) transport.Message[*sarama.AlterUserScramCredentialsResponse] {
	return transport.Message[*sarama.AlterUserScramCredentialsResponse]{
		Key:        51,
		MaxVersion: 0,
		Send: func(call transport.Call) (*sarama.AlterUserScramCredentialsResponse, error) {
			r.Version = call.Version
			return call.Broker.AlterUserScramCredentials(r)
		},
		Throttle: func(r *sarama.AlterUserScramCredentialsResponse) time.Duration { return r.ThrottleTime },
	}
}

func listOffsetsMessage(r *sarama.OffsetRequest) transport.Message[*sarama.OffsetResponse] {
	return transport.Message[*sarama.OffsetResponse]{
		Key:        2,
		MaxVersion: 6,
		Send: func(call transport.Call) (*sarama.OffsetResponse, error) {
			r.Version = call.Version
			return call.Broker.GetAvailableOffsets(r)
		},
		Throttle: func(r *sarama.OffsetResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) },
	}
}

func offsetFetchMessage(r *sarama.OffsetFetchRequest) transport.Message[*sarama.OffsetFetchResponse] {
	return transport.Message[*sarama.OffsetFetchResponse]{
		Key:        9,
		MaxVersion: 8,
		Send: func(call transport.Call) (*sarama.OffsetFetchResponse, error) {
			r.Version = call.Version
			return call.Broker.FetchOffset(r)
		},
		Throttle: func(r *sarama.OffsetFetchResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) },
	}
}

func describeGroupsMessage(r *sarama.DescribeGroupsRequest) transport.Message[*sarama.DescribeGroupsResponse] {
	return transport.Message[*sarama.DescribeGroupsResponse]{
		Key:        15,
		MaxVersion: 5,
		Send: func(call transport.Call) (*sarama.DescribeGroupsResponse, error) {
			r.Version = call.Version
			return call.Broker.DescribeGroups(r)
		},
		Throttle: func(r *sarama.DescribeGroupsResponse) time.Duration { return transport.Milliseconds(r.ThrottleTimeMs) },
	}
}

func listGroupsMessage(r *sarama.ListGroupsRequest) transport.Message[*sarama.ListGroupsResponse] {
	return transport.Message[*sarama.ListGroupsResponse]{
		Key:        16,
		MaxVersion: 5,
		Send: func(call transport.Call) (*sarama.ListGroupsResponse, error) {
			r.Version = call.Version
			return call.Broker.ListGroups(r)
		},
		Throttle: func(r *sarama.ListGroupsResponse) time.Duration { return transport.Milliseconds(r.ThrottleTime) },
	}
}

func consumerGroupDescribeMessage(r *sarama.ConsumerGroupDescribeRequest) transport.Message[*sarama.ConsumerGroupDescribeResponse] {
	return transport.Message[*sarama.ConsumerGroupDescribeResponse]{
		Key:        69,
		MaxVersion: 1,
		Send: func(call transport.Call) (*sarama.ConsumerGroupDescribeResponse, error) {
			r.Version = call.Version
			return call.Broker.ConsumerGroupDescribe(r)
		},
		Throttle: func(r *sarama.ConsumerGroupDescribeResponse) time.Duration { return r.ThrottleTime },
	}
}
