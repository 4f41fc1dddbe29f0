// SPDX-License-Identifier: MPL-2.0

package platformprofile

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// rejectsTopics rejects the matching topics of CreateTopics. The broker receives the others.
func rejectsTopics(code *kerr.Error, message string, matches func(kmsg.CreateTopicsRequestTopic) bool) imitation {
	return func(e *testbed.Exchange) {
		request, ok := e.Request.(*kmsg.CreateTopicsRequest)
		if !ok {
			return
		}

		var rejected []kmsg.CreateTopicsResponseTopic
		for _, topic := range request.Topics {
			if matches(topic) {
				result := kmsg.NewCreateTopicsResponseTopic()
				result.Topic, result.ErrorCode, result.ErrorMessage = topic.Topic, code.Code, &message
				rejected = append(rejected, result)
			}
		}

		request.Topics = slices.DeleteFunc(request.Topics, matches)
		testbed.OnResponse(e, func(response *kmsg.CreateTopicsResponse) { response.Topics = append(response.Topics, rejected...) })
	}
}

// requiresReplicationFactor rejects new topics that ask for another replication factor.
func requiresReplicationFactor(code *kerr.Error, message string, allowed ...int16) imitation {
	return rejectsTopics(code, message, func(topic kmsg.CreateTopicsRequestTopic) bool {
		return topic.ReplicationFactor != -1 && !slices.Contains(allowed, topic.ReplicationFactor)
	})
}

// forcesReplicationFactor replaces the replication factor of new topics without an error.
func forcesReplicationFactor(factor int16) imitation {
	return func(e *testbed.Exchange) {
		request, ok := e.Request.(*kmsg.CreateTopicsRequest)
		if !ok {
			return
		}

		for i, topic := range request.Topics {
			if len(topic.ReplicaAssignment) == 0 {
				request.Topics[i].ReplicationFactor = factor
			}
		}
	}
}

// rejectsReplicasOfNewPartitions accepts only a count in CreatePartitions.
func rejectsReplicasOfNewPartitions(e *testbed.Exchange) {
	request, ok := e.Request.(*kmsg.CreatePartitionsRequest)
	if !ok {
		return
	}

	hasReplicas := func(topic kmsg.CreatePartitionsRequestTopic) bool { return len(topic.Assignment) > 0 }
	var rejected []kmsg.CreatePartitionsResponseTopic
	for _, topic := range request.Topics {
		if hasReplicas(topic) {
			rejected = append(rejected, kmsg.CreatePartitionsResponseTopic{
				Topic:        topic.Topic,
				ErrorCode:    kerr.InvalidRequest.Code,
				ErrorMessage: new("Custom partition assignments are not supported"),
			})
		}
	}

	request.Topics = slices.DeleteFunc(request.Topics, hasReplicas)
	testbed.OnResponse(e, func(response *kmsg.CreatePartitionsResponse) { response.Topics = append(response.Topics, rejected...) })
}

// deniesReassignments offers AlterPartitionReassignments, but authorizes no principal for it.
func deniesReassignments(e *testbed.Exchange) {
	if e.Request.Key() == kmsg.AlterPartitionAssignments.Int16() {
		e.Verdict = testbed.Answer(testbed.Rejection(e.Request, 0, kerr.ClusterAuthorizationFailed.Code, "Cluster authorization failed."))
	}
}

// deniesLogDirs offers DescribeLogDirs, but authorizes no principal for it.
func deniesLogDirs(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.DescribeLogDirsResponse) {
		response.ErrorCode, response.Dirs = kerr.ClusterAuthorizationFailed.Code, nil
	})
}

// hidesReplicas reports partitions with a leader, but without replicas.
func hidesReplicas(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.MetadataResponse) {
		for _, topic := range response.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].Replicas, topic.Partitions[i].ISR = nil, nil
			}
		}
	})
}

// showsOneBroker reports a single broker with the ID 0 that leads all partitions.
func showsOneBroker(e *testbed.Exchange) {
	listsOffsetsOfAllPartitions(e)
	testbed.OnResponse(e, func(response *kmsg.MetadataResponse) {
		broker := slices.MinFunc(response.Brokers, func(a, b kmsg.MetadataResponseBroker) int {
			return cmp.Compare(a.NodeID, b.NodeID)
		})
		broker.NodeID, broker.Rack = 0, nil
		response.Brokers, response.ControllerID = []kmsg.MetadataResponseBroker{broker}, 0

		for _, topic := range response.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].Leader = 0
			}
		}
	})
}

// listsOffsetsOfAllPartitions reports partitions as empty if another real broker leads them. Clients
// cannot reach that broker.
func listsOffsetsOfAllPartitions(e *testbed.Exchange) {
	testbed.OnResponse(e, func(response *kmsg.ListOffsetsResponse) {
		for _, topic := range response.Topics {
			for i, partition := range topic.Partitions {
				if partition.ErrorCode == kerr.NotLeaderForPartition.Code {
					topic.Partitions[i].ErrorCode, topic.Partitions[i].Offset = 0, 0
				}
			}
		}
	})
}
