// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"net/netip"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (c *cluster) metadata(request *kmsg.MetadataRequest) kmsg.Response {
	response := request.ResponseKind().(*kmsg.MetadataResponse)
	response.ClusterID = new("kfake")
	for id, text := range c.addresses {
		at := netip.MustParseAddrPort(text)
		response.Brokers = append(response.Brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: at.Addr().String(), Port: int32(at.Port())})
	}

	asked := request.Topics
	if asked == nil {
		for _, t := range c.topics {
			asked = append(asked, kmsg.MetadataRequestTopic{Topic: &t.name})
		}
	}

	for _, a := range asked {
		described := kmsg.MetadataResponseTopic{Topic: a.Topic}
		if i := c.topics.indexOf(*a.Topic); i < 0 {
			described.ErrorCode = kerr.UnknownTopicOrPartition.Code
		} else {
			for number, p := range c.topics[i].partitions {
				described.Partitions = append(described.Partitions, kmsg.MetadataResponseTopicPartition{
					Partition: int32(number), Leader: p.leader(), Replicas: p.replicas, ISR: p.inSync(), OfflineReplicas: p.offline,
				})
			}
		}
		response.Topics = append(response.Topics, described)
	}
	return response
}

func (c *cluster) listOffsets(request *kmsg.ListOffsetsRequest) kmsg.Response {
	response := request.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range request.Topics {
		listed := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
		for _, asked := range t.Partitions {
			found := offsetAt(c.topics.partition(partitionID{t.Topic, asked.Partition}), asked.Timestamp)
			found.Partition = asked.Partition
			listed.Partitions = append(listed.Partitions, found)
		}
		response.Topics = append(response.Topics, listed)
	}
	return response
}

func offsetAt(p partition, from int64) kmsg.ListOffsetsResponseTopicPartition {
	const latest, newest = -1, -3

	found := kmsg.ListOffsetsResponseTopicPartition{Timestamp: time.Now().UnixMilli()}
	switch oldest := time.Now().Add(-p.oldest).UnixMilli(); {
	case from == latest:
		found.Offset = records
	case from == newest:
		found.Offset = records - 1
	case from > oldest:
		found.Offset = records / 2
	default:
		found.Timestamp = oldest
	}
	return found
}

func (c *cluster) describeLogDirs(broker int32, request *kmsg.DescribeLogDirsRequest) kmsg.Response {
	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/data", TotalBytes: 1 << 40, UsableBytes: 1 << 39}
	for _, t := range c.topics {
		var sizes []kmsg.DescribeLogDirsResponseDirTopicPartition
		for number, p := range t.partitions {
			if slices.Contains(p.replicas, broker) {
				sizes = append(sizes, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: int32(number), Size: p.bytes()})
			}
		}
		if sizes != nil {
			dir.Topics = append(dir.Topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: t.name, Partitions: sizes})
		}
	}

	response := request.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	response.Dirs = append(response.Dirs, dir)
	return response
}

// reassign accepts or rejects all partitions of a request.
func (c *cluster) reassign(fake *kfake.Cluster, request *kmsg.AlterPartitionAssignmentsRequest) kmsg.Response {
	response, asked := request.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse), moves{}
	for _, t := range request.Topics {
		results := kmsg.AlterPartitionAssignmentsResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			asked[partitionID{t.Topic, p.Partition}] = p.Replicas
			results.Partitions = append(results.Partitions, kmsg.AlterPartitionAssignmentsResponseTopicPartition{Partition: p.Partition})
		}
		response.Topics = append(response.Topics, results)
	}

	if c.receive(fake, receivedWrite{moves: asked}) != accept {
		response.ErrorCode = kerr.PolicyViolation.Code
	}
	return response
}

// showReplicas makes all brokers describe other replicas.
func (c *cluster) showReplicas(topics layout) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.topics = topics
}
