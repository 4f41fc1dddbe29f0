// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"net/netip"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (c *cluster) indexOf(name string) int {
	return slices.IndexFunc(c.topics, func(t topic) bool { return t.name == name })
}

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
		if i := c.indexOf(*a.Topic); i < 0 {
			described.ErrorCode = kerr.UnknownTopicOrPartition.Code
		} else {
			t := c.topics[i]
			described.Partitions = []kmsg.MetadataResponseTopicPartition{{Leader: t.replicas[0], Replicas: t.replicas, ISR: t.inSync}}
		}
		response.Topics = append(response.Topics, described)
	}
	return response
}

func (c *cluster) listOffsets(request *kmsg.ListOffsetsRequest) kmsg.Response {
	const latest, newest = -1, -3

	response := request.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, asked := range request.Topics {
		oldest := time.Now().Add(-c.topics[c.indexOf(asked.Topic)].oldest).UnixMilli()
		found := kmsg.ListOffsetsResponseTopicPartition{Timestamp: time.Now().UnixMilli()}

		switch from := asked.Partitions[0].Timestamp; {
		case from == latest:
			found.Offset = records
		case from == newest:
			found.Offset = records - 1
		case from > oldest:
			found.Offset = records / 2
		default:
			found.Timestamp = oldest
		}
		response.Topics = append(response.Topics,
			kmsg.ListOffsetsResponseTopic{Topic: asked.Topic, Partitions: []kmsg.ListOffsetsResponseTopicPartition{found}})
	}
	return response
}

func (c *cluster) describeLogDirs(broker int32, request *kmsg.DescribeLogDirsRequest) kmsg.Response {
	dir := kmsg.DescribeLogDirsResponseDir{Dir: "/data"}
	for _, t := range c.topics {
		if slices.Contains(t.replicas, broker) {
			sizes := []kmsg.DescribeLogDirsResponseDirTopicPartition{{Size: t.bytes()}}
			dir.Topics = append(dir.Topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: t.name, Partitions: sizes})
		}
	}

	response := request.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	response.Dirs = append(response.Dirs, dir)
	return response
}
