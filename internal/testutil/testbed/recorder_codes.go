// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// SetCode sets the error code and the message in a response. The code is that of the whole response
// for depth 0, those of the elements of its lists for depth 1, such as topics, and those of the
// elements of the lists in these for depth 2, such as partitions.
func SetCode(response kmsg.Response, depth int, code int16, message string) {
	setCode(reflect.ValueOf(response).Elem(), depth, code, message)
}

func setCode(element reflect.Value, depth int, code int16, message string) {
	if depth == 0 {
		if field := element.FieldByName("ErrorCode"); field.IsValid() {
			field.SetInt(int64(code))
		}
		if field := element.FieldByName("ErrorMessage"); field.IsValid() {
			field.Set(reflect.ValueOf(&message))
		}
		return
	}
	for _, list := range element.Fields() {
		if list.Kind() != reflect.Slice || list.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for j := range list.Len() {
			setCode(list.Index(j), depth-1, code, message)
		}
	}
}

// Rejection returns a response to a write that has this code, as SetCode sets it. It is nil for a request
// that is not a write of the provider.
func Rejection(request kmsg.Request, depth int, code int16, message string) kmsg.Response {
	response := successOf(request)
	if response != nil {
		SetCode(response, depth, code, message)
	}
	return response
}

// successOf returns a response without errors for all objects of a write.
func successOf(request kmsg.Request) kmsg.Response {
	switch q := request.(type) {
	case *kmsg.CreateTopicsRequest:
		response := kmsg.NewPtrCreateTopicsResponse()
		for _, topic := range q.Topics {
			response.Topics = append(response.Topics, kmsg.CreateTopicsResponseTopic{Topic: topic.Topic})
		}
		return response
	case *kmsg.DeleteTopicsRequest:
		response := kmsg.NewPtrDeleteTopicsResponse()
		for _, name := range q.TopicNames {
			response.Topics = append(response.Topics, kmsg.DeleteTopicsResponseTopic{Topic: &name})
		}
		for _, topic := range q.Topics {
			response.Topics = append(response.Topics, kmsg.DeleteTopicsResponseTopic{Topic: topic.Topic, TopicID: topic.TopicID})
		}
		return response
	case *kmsg.CreatePartitionsRequest:
		response := kmsg.NewPtrCreatePartitionsResponse()
		for _, topic := range q.Topics {
			response.Topics = append(response.Topics, kmsg.CreatePartitionsResponseTopic{Topic: topic.Topic})
		}
		return response
	case *kmsg.AlterPartitionAssignmentsRequest:
		response := kmsg.NewPtrAlterPartitionAssignmentsResponse()
		for _, topic := range q.Topics {
			answer := kmsg.AlterPartitionAssignmentsResponseTopic{Topic: topic.Topic}
			for _, p := range topic.Partitions {
				answer.Partitions = append(answer.Partitions, kmsg.AlterPartitionAssignmentsResponseTopicPartition{Partition: p.Partition})
			}
			response.Topics = append(response.Topics, answer)
		}
		return response
	case *kmsg.ElectLeadersRequest:
		response := kmsg.NewPtrElectLeadersResponse()
		for _, topic := range q.Topics {
			answer := kmsg.ElectLeadersResponseTopic{Topic: topic.Topic}
			for _, p := range topic.Partitions {
				answer.Partitions = append(answer.Partitions, kmsg.ElectLeadersResponseTopicPartition{Partition: p})
			}
			response.Topics = append(response.Topics, answer)
		}
		return response
	case *kmsg.AlterConfigsRequest:
		response := kmsg.NewPtrAlterConfigsResponse()
		for _, r := range q.Resources {
			response.Resources = append(response.Resources, kmsg.AlterConfigsResponseResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName})
		}
		return response
	case *kmsg.IncrementalAlterConfigsRequest:
		response := kmsg.NewPtrIncrementalAlterConfigsResponse()
		for _, r := range q.Resources {
			response.Resources = append(response.Resources, kmsg.IncrementalAlterConfigsResponseResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName})
		}
		return response
	}
	return successOfSecurity(request)
}

// successOfSecurity is successOf for quotas, credentials and ACLs.
func successOfSecurity(request kmsg.Request) kmsg.Response {
	switch q := request.(type) {
	case *kmsg.AlterClientQuotasRequest:
		response := kmsg.NewPtrAlterClientQuotasResponse()
		for _, entry := range q.Entries {
			answer := kmsg.AlterClientQuotasResponseEntry{}
			for _, part := range entry.Entity {
				answer.Entity = append(answer.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: part.Type, Name: part.Name})
			}
			response.Entries = append(response.Entries, answer)
		}
		return response
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		response := kmsg.NewPtrAlterUserSCRAMCredentialsResponse()
		for _, d := range q.Deletions {
			response.Results = append(response.Results, kmsg.AlterUserSCRAMCredentialsResponseResult{User: d.Name})
		}
		for _, u := range q.Upsertions {
			response.Results = append(response.Results, kmsg.AlterUserSCRAMCredentialsResponseResult{User: u.Name})
		}
		return response
	case *kmsg.CreateACLsRequest:
		response := kmsg.NewPtrCreateACLsResponse()
		response.Results = make([]kmsg.CreateACLsResponseResult, len(q.Creations))
		return response
	case *kmsg.DeleteACLsRequest:
		response := kmsg.NewPtrDeleteACLsResponse()
		response.Results = make([]kmsg.DeleteACLsResponseResult, len(q.Filters))
		return response
	}
	return nil
}
